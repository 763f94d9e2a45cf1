package meridian.simulate.federation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import meridian.exit.ExitCode;
import meridian.latency.LatencyRow;
import meridian.simulate.SimulateCommand;
import meridian.simulate.report.Summary;
import meridian.simulate.workload.CeilingProbe;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("slow")
class FederatedSimulationTest {
  @Test
  void aSeedPassesAndReproducesItsRun() {
    Summary first = FederatedSimulation.run(1, 4, true, Optional.empty());
    assertTrue(first.commits() > 5, first::line);
    assertTrue(first.counts().containsKey(CeilingProbe.CHECKED), first::line);
    assertEquals(first, FederatedSimulation.run(1, 4, true, Optional.empty()));
  }

  /// A watch fails between a garbage collection and the oracle's next poll of the chains, or the
  /// next sync.
  @ParameterizedTest
  @ValueSource(longs = {239, 885})
  void aWatchMayFailAsSoonAsItsChangesAreCollected(long seed) {
    Summary run = FederatedSimulation.run(seed, 4, true, Optional.empty());
    assertTrue(run.commits() > 0, run::line);
  }

  @Test
  void twoFederationsExchangeMessagesAndReproduceTheirRun() {
    Summary first = SendingSimulation.run(1, 4, 7, true, Optional.empty());
    assertTrue(first.commits() > 5, first::line);
    assertEquals(first, SendingSimulation.run(1, 4, 7, true, Optional.empty()));
  }

  @Test
  void latencyIsWithinATenthOfTheNetworkDelays() {
    List<LatencyRow> rows = FederatedLatency.table(4, List.of(), 1);
    assertEquals(20, rows.size());
    rows.forEach(
        row ->
            assertTrue(
                row.medianOverBoundLeader() >= 1 && row.medianOverBoundLeader() <= 1.1, row::line));
  }

  @ParameterizedTest
  @CsvSource({"3, use 4 to 16", "4 --nodes 5, omit --nodes", "7 --latency, one region per member"})
  void badOptionsAreRefused(String options, String remedy) {
    var errors = new StringWriter();
    var command = new CommandLine(new SimulateCommand()).setErr(new PrintWriter(errors));
    assertEquals(ExitCode.USAGE, command.execute(("--federation " + options).split(" ", -1)));
    assertTrue(errors.toString().contains(remedy), errors::toString);
  }
}
