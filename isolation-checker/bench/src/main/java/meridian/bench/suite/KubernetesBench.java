package meridian.bench.suite;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import meridian.bench.BenchmarkException;
import meridian.bench.Progress;
import meridian.bench.cluster.LiveHeap;
import meridian.bench.cluster.ServerProcesses;
import meridian.bench.peer.EtcdCluster;
import meridian.bench.peer.EtcdExecutable;
import meridian.bench.peer.KubeApiProcess;
import meridian.bench.peer.KubeConfigMaps;
import meridian.bench.report.AlternatingComparison;
import meridian.bench.report.AlternatingComparison.Side;

/// Loads objects through a kube-apiserver on each store, lists them in pages, and creates more.
///
/// @param program the executable of kube-apiserver
public record KubernetesBench(
    ServerProcesses servers,
    Path program,
    Setup setup,
    AlternatingComparison results,
    Progress progress) {
  private static final int CLIENTS = 32;
  private static final int LOAD_STEPS = 10;

  public record Setup(int objects, int objectBytes, int pageSize) {}

  private interface Figure {
    double measure(KubeConfigMaps objects, Duration time)
        throws BenchmarkException, IOException, InterruptedException;
  }

  /// @param etcd the executable of the etcd to compare with, if any
  public void run(Optional<Path> etcd)
      throws BenchmarkException, IOException, InterruptedException {
    progress.startPhase("starting a gateway and kube-apiserver");
    Map<String, KubeConfigMaps> stores = new LinkedHashMap<>();
    try (KubeApiProcess ours = start(MeridianUnderTest.NAME, List.of(servers.startEtcdGateway()))) {
      stores.put(MeridianUnderTest.NAME, load(MeridianUnderTest.NAME, ours));
      if (etcd.isEmpty()) {
        measure(stores);
        return;
      }
      try (EtcdCluster cluster = EtcdCluster.start(etcd.get(), servers.folder());
          KubeApiProcess theirs = start(EtcdExecutable.NAME, cluster.endpoints())) {
        stores.put(EtcdExecutable.NAME, load(EtcdExecutable.NAME, theirs));
        measure(stores);
      }
    }
  }

  private KubeApiProcess start(String store, List<String> urls)
      throws BenchmarkException, IOException, InterruptedException {
    try {
      return new KubeApiProcess(
          program,
          servers.folder().resolve("kube-" + store),
          urls,
          "--watch-cache-sizes=configmaps#0");
    } catch (GeneralSecurityException failure) {
      throw new BenchmarkException("kube-apiserver's keys are unusable: " + failure, failure);
    }
  }

  private KubeConfigMaps load(String store, KubeApiProcess server)
      throws BenchmarkException, IOException, InterruptedException {
    var objects = new KubeConfigMaps(server, setup.objectBytes());
    long startNanos = System.nanoTime();
    long loaded = 0;
    for (long step = 1; step <= LOAD_STEPS; step++) {
      progress.startPhase(
          "%s: loaded %,d of %,d objects".formatted(store, loaded, setup.objects()));
      var left = new AtomicLong(setup.objects() * step / LOAD_STEPS - loaded);
      loaded += left.get();
      Runnable client =
          () -> {
            while (left.getAndDecrement() > 0) {
              objects.create();
            }
          };
      new WorkerThreads(CLIENTS, client).await();
    }
    results.put("loadSeconds." + store, secondsSince(startNanos));
    return objects;
  }

  private void measure(Map<String, KubeConfigMaps> stores)
      throws BenchmarkException, IOException, InterruptedException {
    compare("listSeconds", stores, (objects, _) -> listSeconds(objects));
    compare("creates", stores, KubernetesBench::createsPerSecond);
    List<ProcessHandle> processes = servers.processes();
    results.put(
        "liveHeapMiBPerServer",
        LiveHeap.kibibytes(processes, servers.folder()) / 1024 / processes.size());
  }

  private void compare(String name, Map<String, KubeConfigMaps> stores, Figure figure)
      throws BenchmarkException, IOException, InterruptedException {
    List<Side> sides = new ArrayList<>();
    stores.forEach(
        (store, objects) -> sides.add(new Side(store, time -> figure.measure(objects, time))));
    results.compare(name, sides);
  }

  private double listSeconds(KubeConfigMaps objects)
      throws BenchmarkException, IOException, InterruptedException {
    long startNanos = System.nanoTime();
    objects.list(setup.pageSize());
    return secondsSince(startNanos);
  }

  private static double createsPerSecond(KubeConfigMaps objects, Duration time)
      throws BenchmarkException, InterruptedException {
    var created = new AtomicLong();
    long startNanos = System.nanoTime();
    Runnable client =
        () -> {
          do {
            objects.create();
            created.incrementAndGet();
          } while (System.nanoTime() - startNanos < time.toNanos());
        };
    new WorkerThreads(CLIENTS, client).await();
    return created.get() / secondsSince(startNanos);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
