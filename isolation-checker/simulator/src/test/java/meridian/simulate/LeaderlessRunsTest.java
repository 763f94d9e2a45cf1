package meridian.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Leaderless shards under faults. For more seeds, run `meridian simulate --swarm --leaderless 5`.
@Tag("slow")
class LeaderlessRunsTest {
  @Test
  void runsKeepEveryPromiseAndCommitWithoutALeader() {
    List<Summary> runs = List.of(run(3, 1), run(3, 11), run(5, 1));

    for (var event :
        List.of(
            LeaderlessCounts.Event.PROOFS_WITHOUT_A_LEADER,
            LeaderlessCounts.Event.CLAIMS_OF_TRANSACTIONS,
            LeaderlessCounts.Event.QUORUM_READS)) {
      assertTrue(
          runs.stream().anyMatch(run -> run.counts().containsKey(event.label())), "no " + event);
    }
  }

  @Test
  void aPolicyInTheDirectoryMakesShardsLeaderless() {
    Summary run = run(3, 720);

    assertTrue(run.counts().containsKey("fault: " + PolicyEpisode.SET));
    assertTrue(run.counts().containsKey(LeaderlessCounts.Event.PROOFS.label()));
  }

  private static Summary run(int replicas, long seed) {
    return Swarm.run(seed, Optional.of(replicas), Optional.empty());
  }
}
