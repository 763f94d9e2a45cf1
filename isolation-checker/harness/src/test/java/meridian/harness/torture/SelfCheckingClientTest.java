package meridian.harness.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import meridian.harness.workload.ClientOutcome;
import meridian.harness.workload.Findings;
import org.junit.jupiter.api.Test;

class SelfCheckingClientTest {
  private final TortureResult.WorkloadResult workload =
      new TortureResult.WorkloadResult("test", new OutcomeCounters(), new Findings());
  private int steps;
  private final SelfCheckingClient commitsItsFifthStep =
      () ->
          ++steps != 5 ? new ClientOutcome.Aborted<>("down") : new ClientOutcome.Committed<>(steps);

  @Test
  void theRecoveryTimeoutDoesNotRunDuringTheLastFault() {
    commitsItsFifthStep.awaitRecovery(workload, () -> steps == 4, Duration.ZERO);

    assertEquals(5, steps);
    assertEquals(0, workload.findings().unknowns().size());
  }

  @Test
  void noCommitOnASettledClusterMakesTheResultUnknown() {
    commitsItsFifthStep.awaitRecovery(workload, () -> steps == 3, Duration.ZERO);

    assertEquals(4, steps);
    assertEquals(1, workload.findings().unknowns().size());
  }

  @Test
  void aCommitDuringTheLastFaultIsNotARecovery() {
    commitsItsFifthStep.awaitRecovery(workload, () -> steps == 6, Duration.ZERO);
    assertEquals(7, steps);
    assertEquals(1, workload.findings().unknowns().size());
  }
}
