package meridian.bench.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import meridian.bench.BenchmarkException;
import org.junit.jupiter.api.Test;

class EtcdBenchmarkToolTest {
  @Test
  void aRateCountsOnlyIfNoRequestHasFailed() throws BenchmarkException {
    String summary = "Summary:\n  Total:\t2.0 secs.\n  Requests/sec:\t1234.5000\n";
    assertEquals(1234.5, EtcdBenchmarkTool.rateIn(summary));
    assertThrows(
        BenchmarkException.class,
        () -> EtcdBenchmarkTool.rateIn(summary + "Error distribution:\n  [3]\ttimed out\n"));
    assertThrows(BenchmarkException.class, () -> EtcdBenchmarkTool.rateIn("usage"));
  }
}
