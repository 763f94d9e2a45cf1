package meridian.simulate;

import static meridian.simulate.Operator.SECONDS;
import static meridian.simulate.StalledChangeTest.join;
import static meridian.simulate.StalledChangeTest.move;
import static meridian.simulate.StalledChangeTest.play;
import static meridian.simulate.StalledChangeTest.rebuild;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.directory.ClusterMap.State;
import meridian.directory.Cutter;
import meridian.model.Cessions;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import org.junit.jupiter.api.Test;

/// Splits and merges whose shards lose their leader or their majority (rules H13, N11).
class HeirRacesTest {
  private static final ShardId S1 = new ShardId(1);
  private static final ShardId S2 = new ShardId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final List<NodeId> LOST = List.of(new NodeId(1), new NodeId(2));

  @Test
  void aMergePassesAnIsolatedFormerLeader() {
    play(
        (cluster, operator) -> {
          move(operator, S1, join(operator, 1));
          cluster.site(N3).setWithheld(Optional.of(S2));
          operator.pause(3 * SECONDS);
          operator.insist(
              "a merge",
              server ->
                  Operator.changed(
                      server, "a test", map -> server.admin().cutter(map).merge(S1, S2)));
          operator.await("the end of the merge", () -> !operator.map().cuts().isChanging());
          cluster.site(N3).setWithheld(Optional.empty());
          assertEquals(1, operator.map().shardMap().shards().size());
        });
  }

  @Test
  void aRebuildVoidsAnEarlierCancellation() {
    play(
        (cluster, operator) -> {
          List<NodeId> other = join(operator, 1);
          List.of(ShardId.DIRECTORY, S1).forEach(id -> move(operator, id, other));
          cluster.interference().begin();
          cluster.interference().withholdMaps(N3, 20 * SECONDS);
          LOST.forEach(id -> cluster.interference().withholdMaps(id, 20 * SECONDS));
          operator.pause(SECONDS);
          NodeId via = other.getFirst();
          assertTrue(
              operator
                  .ask(
                      via,
                      server ->
                          server
                              .local()
                              .change(
                                  map ->
                                      Cutter.cancelled(
                                          Cutter.withdrawable(
                                              server
                                                  .admin()
                                                  .cutter(map)
                                                  .split(S2, Key.utf8("t"))))))
                  .isPresent());
          LOST.forEach(cluster::remove);
          operator.pause(SECONDS);
          assertTrue(rebuild(operator, via, S2).isPresent());
          assertEquals(
              Cessions.Withdrawal.IF_STALLED,
              operator.map().cuts().cessions().plan().orElseThrow().withdrawal());
          cluster.interference().end();
          operator.insist("a cancellation", server -> server.admin().cancelSplit(false));
          operator.await("the end of the split", () -> !operator.map().cuts().isChanging());
          LOST.forEach(id -> operator.set(id, State.RETIRED));
        });
  }
}
