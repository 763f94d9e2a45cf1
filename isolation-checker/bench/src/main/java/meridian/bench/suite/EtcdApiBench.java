package meridian.bench.suite;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import meridian.bench.BenchmarkException;
import meridian.bench.Progress;
import meridian.bench.cluster.ServerProcesses;
import meridian.bench.load.Loop;
import meridian.bench.load.Plan;
import meridian.bench.load.Records;
import meridian.bench.load.Tally;
import meridian.bench.load.WatchLoad;
import meridian.bench.load.Workload;
import meridian.bench.peer.EtcdBenchmarkTool;
import meridian.bench.peer.EtcdCluster;
import meridian.bench.peer.EtcdExecutable;
import meridian.bench.peer.PeerBuild;
import meridian.bench.peer.PeerClientProcess;
import meridian.bench.report.AlternatingComparison;
import meridian.bench.report.AlternatingComparison.Side;

/// Runs the same client against one gateway's etcd port and against etcd's leader.
public record EtcdApiBench(
    ServerProcesses servers, int clients, AlternatingComparison results, Progress progress) {
  private static final Records RECORDS = new Records(10_000, 100);

  /// What jetcd can measure.
  public static final List<String> WITH_JETCD = List.of("get", "put", "event");

  /// What etcd's `benchmark` can measure.
  public static final List<String> WITH_TOOL = List.of("get", "put", "put-one-key");

  private static final String VALUE = "--val-size=" + RECORDS.valueBytes();

  /// The key that the tool reads.
  private static final String TOOL_KEY = "@";

  private interface Figure {
    double measure(PeerClientProcess client, Duration time) throws BenchmarkException, IOException;
  }

  /// @param etcd the executable of the etcd to compare with
  /// @param wanted some of [#WITH_JETCD]
  public void runJetcd(Path etcd, List<String> wanted)
      throws BenchmarkException, IOException, InterruptedException {
    progress.startPhase("starting a gateway and etcd");
    PeerBuild jetcd = PeerBuild.of("etcd");
    String gateway = servers.startEtcdGateway();
    try (EtcdCluster cluster = EtcdCluster.start(etcd, servers.folder());
        PeerClientProcess ours = PeerClientProcess.start(jetcd, servers.folder());
        PeerClientProcess theirs = PeerClientProcess.start(jetcd, servers.folder())) {
      ours.open(List.of(gateway), RECORDS);
      theirs.open(cluster.endpoints(), RECORDS);
      ours.load();
      theirs.load();
      for (Workload workload : List.of(Workload.GET, Workload.PUT)) {
        if (wanted.contains(workload.title())) {
          compare(
              workload.title(), ours, theirs, (client, time) -> perSecond(client, workload, time));
        }
      }
      if (wanted.contains("event")) {
        compare(
            "eventMillis",
            ours,
            theirs,
            (client, time) ->
                WatchBench.figure(WatchLoad.LATENCY, client.watch(WatchLoad.LATENCY, time)));
      }
    }
  }

  /// @param tool the executable of etcd's `benchmark`
  /// @param wanted some of [#WITH_TOOL]
  public void runTool(Path etcd, Path tool, List<String> wanted)
      throws BenchmarkException, IOException, InterruptedException {
    progress.startPhase("starting a gateway and etcd");
    List<String> gateway = List.of(servers.startEtcdGateway());
    try (EtcdCluster cluster = EtcdCluster.start(etcd, servers.folder())) {
      for (List<String> urls : List.of(gateway, cluster.endpoints())) {
        // The tool writes 2n as the key of the number n, so these include the key that it reads.
        var load =
            List.of("put", "--key-size=1", "--key-space-size=64", "--sequential-keys", VALUE);
        new EtcdBenchmarkTool(tool, urls, 1, load, servers.folder()).send(64);
      }
      for (String name : wanted) {
        var ours = new EtcdBenchmarkTool(tool, gateway, clients, loadOf(name), servers.folder());
        var theirs =
            new EtcdBenchmarkTool(
                tool, cluster.endpoints(), clients, loadOf(name), servers.folder());
        results.compare(
            name,
            List.of(
                new Side(MeridianUnderTest.NAME, ours::measure),
                new Side(EtcdExecutable.NAME, theirs::measure)));
      }
    }
  }

  private static List<String> loadOf(String name) {
    return switch (name) {
      case "get" -> List.of("range", TOOL_KEY, "--consistency=l");
      case "put" -> List.of("put", "--key-space-size=" + RECORDS.loaded(), VALUE);
      default -> List.of("put", "--key-space-size=1", VALUE);
    };
  }

  private void compare(String name, PeerClientProcess ours, PeerClientProcess theirs, Figure figure)
      throws BenchmarkException, IOException, InterruptedException {
    results.compare(
        name,
        List.of(
            new Side(MeridianUnderTest.NAME, time -> figure.measure(ours, time)),
            new Side(EtcdExecutable.NAME, time -> figure.measure(theirs, time))));
  }

  private double perSecond(PeerClientProcess client, Workload workload, Duration time)
      throws BenchmarkException, IOException {
    var plan = new Plan(workload, clients, 0, time.toMillis(), System.nanoTime());
    Tally tally = client.run(plan, Loop.Watcher.until(() -> false));
    if (tally.unknown() > 0) {
      throw new BenchmarkException(
          "%d calls of %s failed".formatted(tally.unknown(), workload.title()));
    }
    return tally.perSecond();
  }
}
