package meridian.server.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.coordinate.commit.CommitCounts;
import meridian.coordinate.commit.ContentionStats;
import meridian.coordinate.read.TurnStats;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import org.junit.jupiter.api.Test;

class ShardEventLoggerTest {
  private static final ContentionStats.ProgramCounts NOTHING =
      new ContentionStats.ProgramCounts(0, 0, 0, 0, 0);
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);

  private final List<String> lines = new ArrayList<>();
  private final ShardEventLogger news =
      new ShardEventLogger((level, line) -> lines.add((level == Level.WARNING ? "! " : "") + line));
  private long chosen;
  private long damagesOfFirstShard;

  /// Shows the logger `looks` views in which `leader` leads two shards, and returns the logged
  /// lines.
  private List<String> after(int looks, int ballot, NodeId leader, boolean commits) {
    lines.clear();
    for (int look = 0; look < looks; look++) {
      chosen += commits ? 1 : 0;
      var replicas =
          IntStream.of(1, 2)
              .mapToObj(id -> replica(new ShardId(id), new Ballot(ballot, leader)))
              .toList();
      news.observe(
          new NodeView(
              SELF,
              new RegionId("a"),
              replicas,
              0,
              CommitCounts.NOTHING,
              NOTHING,
              List.of(),
              0,
              new TurnStats(0, 0, 0, List.of()),
              0,
              true,
              Optional.empty()));
    }
    return List.copyOf(lines);
  }

  private NodeView.Replica replica(ShardId shard, Ballot ballot) {
    return new NodeView.Replica(
        shard,
        KeyRange.ALL,
        ballot,
        false,
        false,
        chosen,
        chosen,
        chosen,
        0,
        0,
        shard.number() == 1 ? damagesOfFirstShard : 0,
        0,
        Optional.empty(),
        Configuration.first(List.of(SELF, OTHER)),
        false,
        NodeView.Changes.NONE,
        false,
        Optional.empty());
  }

  @Test
  void aChangeOfLeaderIsALineAndAnAttemptIsNone() {
    assertEquals(List.of("n1: n2 leads s1, s2"), after(60, 1, OTHER, true));
    assertEquals(List.of(), after(1_000, 1, OTHER, true));
    assertEquals(List.of(), after(10, 2, SELF, true));
    assertEquals(List.of(), after(60, 3, OTHER, true));
    assertEquals(List.of("n1: n1 leads s1, s2"), after(60, 4, SELF, true));
  }

  @Test
  void whatStandsStillIsSaidOnceAndThatItGoesOn() {
    after(60, 1, OTHER, true);
    assertEquals(
        List.of(
            "! n1: commits are stalled on s1, s2: too few replicas are up, or this server"
                + " does not reach them"),
        after(1_000, 1, OTHER, false));
    assertEquals(List.of("n1: commits have resumed: s1, s2"), after(60, 1, OTHER, true));
  }

  @Test
  void aStallNamesDamageOnlyIfItHasBeenMetSinceTheLastCommit() {
    after(60, 1, SELF, true);
    damagesOfFirstShard++;
    List<String> stalled = after(1_000, 1, SELF, false);
    assertEquals(2, stalled.size());
    assertTrue(stalled.get(0).contains("on s2: too few replicas"), stalled.get(0));
    assertTrue(stalled.get(1).contains("on s1: this server's copy is damaged"), stalled.get(1));

    after(60, 1, SELF, true);
    assertTrue(after(1_000, 1, SELF, false).getFirst().contains("on s1, s2: too few replicas"));
  }
}
