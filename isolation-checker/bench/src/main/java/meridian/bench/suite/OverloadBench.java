package meridian.bench.suite;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import meridian.bench.BenchmarkException;
import meridian.bench.cluster.MeridianStore;
import meridian.bench.cluster.ServerProcesses;
import meridian.bench.load.Loop;
import meridian.bench.load.Records;
import meridian.bench.load.Tally;
import meridian.bench.load.Workload;
import meridian.bench.report.AlternatingComparison;
import meridian.bench.report.AlternatingComparison.Side;
import meridian.client.Options;
import meridian.model.Loops;

/// Compares the acknowledged puts of many impatient clients with those of a moderate load. A
/// refused client sends its next put at once.
public record OverloadBench(int clients, int connections, Duration timeout) {
  private static final Records RECORDS = new Records(100_000, 100);
  private static final int MODERATE_CLIENTS = 64;

  public void run(ServerProcesses servers, AlternatingComparison results)
      throws BenchmarkException, IOException, InterruptedException {
    List<Tally> overloads = new ArrayList<>();
    try (MeridianStore store =
        MeridianStore.connectEach(
            Collections.nCopies(connections, String.join(",", servers.endpoints())),
            Options.defaults().withTimeout(timeout))) {
      var overload =
          new Side(
              "overload",
              time -> {
                overloads.add(Loop.run(store, RECORDS, Workload.PUT, clients, time));
                return overloads.getLast().perSecond();
              });
      var moderate =
          new Side(
              "moderate",
              time -> Loop.run(store, RECORDS, Workload.PUT, MODERATE_CLIENTS, time).perSecond());
      results.compare("puts", List.of(overload, moderate));
    }
    List<Tally> measured = overloads.subList(overloads.size() - results.rounds(), overloads.size());
    double unknown = Loops.sum(measured, Tally::unknown);
    // Refused puts are left out, since their number would make any share look small.
    results.put(
        "unknownPercent",
        100 * unknown / Math.max(1, unknown + Loops.sum(measured, Tally::committed)));
  }
}
