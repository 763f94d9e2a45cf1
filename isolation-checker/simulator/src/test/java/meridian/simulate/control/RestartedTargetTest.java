package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static meridian.simulate.control.StalledChangeTest.play;
import static meridian.simulate.control.StalledChangeTest.rebuild;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.commit.ParticipantMessage;
import meridian.directory.ClusterMap.State;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.paxos.PaxosMessage;
import meridian.shard.Tuning;
import meridian.simulate.kernel.SimNetwork;
import meridian.state.StateMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Only the unflushed log of a target shows a split to a rebuilt directory (rule N9).
class RestartedTargetTest {
  private static final ShardId SOURCE = new ShardId(2);
  private static final ShardId TARGET = new ShardId(3);
  private static final NodeId SURVIVOR = new NodeId(3);
  private static final List<NodeId> LOST = List.of(new NodeId(1), new NodeId(2));
  private static final Key KEY = Key.utf8("t-kept");

  @Test
  @Tag("slow")
  void theTargetKeepsItsCommits() {
    loseMajorityAfterSplit(message -> message instanceof ParticipantMessage.ParcelStored);
  }

  /// The survivor has missed the seal, and so has no parcel (rule H18).
  @Test
  @Tag("slow")
  void theTargetKeepsTheKeysThatItHasFetched() {
    loseMajorityAfterSplit(_ -> false);
  }

  private static void loseMajorityAfterSplit(Predicate<Message> isLost) {
    play(
        3,
        Tuning.builder().flushMicros(86_400 * SECONDS).build(),
        (cluster, operator) -> {
          var client = new ScriptedClient(cluster, LOST.getFirst());
          client.call(operator, db -> db.add(KEY, 1));
          operator.pause(SECONDS);
          SimNetwork network = cluster.world().network();
          network.tamper(
              (from, to, message) -> {
                boolean isCut = from.equals(SURVIVOR) != to.equals(SURVIVOR) && isMissed(message);
                return cluster.admits(from, to) && !isCut && !isLost.test(message)
                    ? List.of(0L)
                    : List.of();
              });
          cluster.messageFaults().begin();
          cluster.messageFaults().withholdMaps(SURVIVOR, 90 * SECONDS);
          operator.pause(4 * SECONDS);
          operator.ask(
              LOST.getFirst(),
              server ->
                  server.changeMap(
                      "a test",
                      map -> server.admin().splitPlanner(map).split(SOURCE, Key.utf8("t"))));
          operator.await("the end of the split", () -> !operator.map().cuts().isChanging());
          client.call(operator, db -> db.add(KEY, 1));
          operator.pause(SECONDS);

          LOST.forEach(cluster::remove);
          network.tamper((from, to, message) -> cluster.admits(from, to) ? List.of(0L) : List.of());
          operator.restart(List.of(SURVIVOR));
          cluster.messageFaults().end();
          operator.pause(4 * SECONDS);
          for (ShardId id : List.of(ShardId.DIRECTORY, SOURCE, new ShardId(1), TARGET)) {
            assertTrue(rebuild(operator, SURVIVOR, id).isPresent(), "the rebuild of " + id);
            operator.pause(3 * SECONDS);
          }
          var reader = new ScriptedClient(cluster, SURVIVOR);
          assertEquals(Optional.of(Value.number(2)), reader.call(operator, db -> db.get(KEY)));
          LOST.forEach(id -> operator.set(id, State.RETIRED));
        });
  }

  private static boolean isMissed(Message message) {
    List<ShardId> missed = List.of(ShardId.DIRECTORY, SOURCE);
    return (message instanceof PaxosMessage paxos && missed.contains(paxos.shard()))
        || (message instanceof StateMessage state && missed.contains(state.shard()));
  }
}
