package meridian.simulate.ledger;

import meridian.simulate.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The ledger in simulated clusters. For more seeds, run `meridian simulate --swarm --workload
/// ledger`.
class LedgerRunsTest {
  @Test
  @Tag("slow")
  void chainsVerifyAndReplayAcrossReshardingAndFaults() {
    Seeds.runUntil(
        3,
        Seeds.resharding(LedgerChecks.WORKLOAD),
        Seeds.reached(
                "ledger handovers",
                "ledger authors",
                "learner snapshots checked",
                "learner named the liar")
            .and(counts -> counts.getOrDefault("ledger blocks verified", 0L) > 100));
  }
}
