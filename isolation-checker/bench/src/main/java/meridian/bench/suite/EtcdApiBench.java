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
import meridian.bench.peer.EtcdCluster;
import meridian.bench.peer.EtcdExecutable;
import meridian.bench.peer.PeerBuild;
import meridian.bench.peer.PeerClientProcess;
import meridian.bench.report.AlternatingComparison;
import meridian.bench.report.AlternatingComparison.Side;
import meridian.net.FreePorts;
import meridian.server.GatewaySupervisor;

/// Runs the same client, jetcd, against one gateway's etcd port and against etcd's leader.
public record EtcdApiBench(
    ServerProcesses servers, int clients, AlternatingComparison results, Progress progress) {
  private static final Records RECORDS = new Records(10_000, 100);

  private interface Figure {
    double measure(PeerClientProcess client, Duration time) throws BenchmarkException, IOException;
  }

  /// @param etcd the executable of the etcd to compare with
  public void run(Path etcd) throws BenchmarkException, IOException, InterruptedException {
    progress.startPhase("starting a gateway and etcd");
    PeerBuild jetcd = PeerBuild.of("etcd");
    String gateway = "127.0.0.1:" + FreePorts.takeOne();
    servers.startClient(GatewaySupervisor.READY, "gateway", "--etcd=" + gateway);
    try (EtcdCluster cluster = EtcdCluster.start(etcd, servers.folder());
        PeerClientProcess ours = PeerClientProcess.start(jetcd, servers.folder());
        PeerClientProcess theirs = PeerClientProcess.start(jetcd, servers.folder())) {
      ours.open(List.of("http://" + gateway), RECORDS);
      theirs.open(cluster.endpoints(), RECORDS);
      ours.load();
      theirs.load();
      for (Workload workload : List.of(Workload.GET, Workload.PUT)) {
        compare(
            workload.title(), ours, theirs, (client, time) -> perSecond(client, workload, time));
      }
      compare(
          "eventMillis",
          ours,
          theirs,
          (client, time) ->
              WatchBench.figure(WatchLoad.LATENCY, client.watch(WatchLoad.LATENCY, time)));
    }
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
