package meridian.bench.suite;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.bench.BenchmarkException;
import meridian.bench.Progress;
import meridian.bench.cluster.MeridianStore;
import meridian.bench.cluster.ServerProcesses;
import meridian.bench.load.Loop;
import meridian.bench.load.Plan;
import meridian.bench.load.Records;
import meridian.bench.load.Runner;
import meridian.bench.load.Workload;
import meridian.bench.peer.EtcdCluster;
import meridian.bench.peer.EtcdExecutable;
import meridian.bench.peer.PeerBuild;
import meridian.bench.peer.PeerClientProcess;
import meridian.bench.report.AlternatingComparison;
import meridian.bench.report.AlternatingComparison.Side;
import meridian.client.Options;
import meridian.net.FreePorts;
import meridian.server.GatewaySupervisor;

/// Compares gets and puts through a gateway, pipelined and unary, with the Java client and etcd.
/// The clients of each side share one connection.
public record KeyValueGatewayBench(
    ServerProcesses servers, int clients, AlternatingComparison results, Progress progress) {
  private static final Records RECORDS = new Records(10_000, 100);

  /// @param etcd the executable of the etcd to compare with
  public void run(Optional<Path> etcd)
      throws BenchmarkException, IOException, InterruptedException {
    if (etcd.isEmpty()) {
      compare(Optional.empty());
      return;
    }
    progress.startPhase("starting etcd");
    try (PeerClientProcess peer = PeerClientProcess.start(PeerBuild.of("etcd"), servers.folder());
        EtcdCluster cluster = EtcdCluster.start(etcd.get(), servers.folder())) {
      peer.open(cluster.endpoints(), RECORDS);
      peer.load();
      compare(Optional.of(peer));
    }
  }

  private void compare(Optional<PeerClientProcess> etcd)
      throws BenchmarkException, IOException, InterruptedException {
    progress.startPhase("starting a gateway");
    int port = FreePorts.take(1).getFirst();
    servers.startClient(GatewaySupervisor.READY, "gateway", "--http=127.0.0.1:" + port);
    try (var grpc = new GrpcRunner(port);
        MeridianStore java =
            MeridianStore.shared(servers.endpoints().subList(0, 1), Options.defaults())) {
      java.fill(RECORDS);

      for (Workload workload : List.of(Workload.GET, Workload.PUT)) {
        List<Side> sides = new ArrayList<>();
        sides.add(new Side("pipeline", time -> pipelined(grpc, workload, time)));
        sides.add(new Side("unary", time -> perSecond(grpc, workload, time)));
        sides.add(new Side("java", time -> perSecond(java, workload, time)));
        etcd.ifPresent(
            peer -> sides.add(new Side(EtcdExecutable.NAME, time -> onEtcd(peer, workload, time))));
        results.compare(workload.title(), sides);
      }
    }
  }

  /// Uses a new stream each time, since the gateway closes a connection that has been idle during
  /// the other measurements.
  private double pipelined(GrpcRunner grpc, Workload workload, Duration time)
      throws InterruptedException {
    try (PipelineRunner pipeline = grpc.openPipeline()) {
      return perSecond(pipeline, workload, time);
    }
  }

  private double perSecond(Runner runner, Workload workload, Duration time)
      throws InterruptedException {
    return Loop.run(runner, RECORDS, workload, clients, time).perSecond();
  }

  private double onEtcd(PeerClientProcess peer, Workload workload, Duration time)
      throws BenchmarkException, IOException {
    var plan = new Plan(workload, clients, 0, time.toMillis(), 1);
    return peer.run(plan, Loop.Watcher.until(() -> false)).perSecond();
  }
}
