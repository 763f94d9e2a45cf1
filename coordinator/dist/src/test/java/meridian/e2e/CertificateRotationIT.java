package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import meridian.cert.Authority;
import meridian.cli.CertCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.RetriableException;
import meridian.harness.cluster.Processes;
import meridian.model.Key;
import meridian.model.Value;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Replaces the authority with the manual's commands, on three servers under load. Each process has
/// its own copy of the files, and gets the new ones at another time than the others.
@Timeout(180)
class CertificateRotationIT {
  private static final List<String> NODES = List.of("node1", "node2", "node3");
  private static final List<String> ACCOUNTS = List.of("alice", "zoe");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private List<Integer> ports = List.of();
  private final AtomicLong commits = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();
  private volatile boolean isDone;

  @Test
  @Tag("extended")
  void noTransactionFailsAndTheOldCertificatesStopWorking() throws Exception {
    List<String> steps = stepsOfTheManual();
    assertEquals(3, steps.size(), steps::toString);
    try (var processes = new Processes(folder)) {
      start(processes);
      try (Database db = connect("ana", Options.defaults())) {
        var load = new FutureTask<>(() -> write(db));
        Thread.ofPlatform().start(load);
        awaitCommits(load);
        slowestNanos.set(0);
        try {
          cert(steps.get(0));
          distribute(load, tls -> tls.getJsonArray("trusts").size() == 2);
          cert(steps.get(1));
          String signer = Authority.open(folder.resolve("certs")).name();
          distribute(load, tls -> tls.getString("signedBy").equals(signer));
          cert(steps.get(2));
          distribute(load, tls -> tls.getJsonArray("trusts").size() == 1);
          processes.awaitSaid(NODES.getFirst(), "closing the connection");
          awaitCommits(load);
        } finally {
          isDone = true;
        }
        Optional<Value> total = Optional.of(Value.number(load.get()));
        ACCOUNTS.forEach(account -> assertEquals(total, db.get(Key.utf8(account))));
        System.out.printf(
            "%s commits, the slowest in %d ms%n", commits, slowestNanos.get() / 1_000_000);
      }
      copy("ca.crt", "old");
      Options hurried = Options.defaults().withConnectTimeout(Duration.ofSeconds(1));
      assertThrows(RetriableException.class, () -> connect("old", hurried));
    }
  }

  private static List<String> stepsOfTheManual() throws IOException {
    return new Page("operate/certificates.md")
        .takeSection("Replace the authority").stream()
            .map(line -> line.replace("./meridian cert ", ""))
            .toList();
  }

  private void start(Processes processes) throws Exception {
    ports = Processes.freePorts(2 * NODES.size());
    Path cluster =
        Files.writeString(
            folder.resolve("cluster.yaml"),
            """
            cluster: shop
            nodes:
              - {id: 1, region: oregon, host: 127.0.0.1, port: %d}
              - {id: 2, region: belgium, host: 127.0.0.1, port: %d}
              - {id: 3, region: taiwan, host: 127.0.0.1, port: %d}
            """
                .formatted(ports.get(0), ports.get(1), ports.get(2)));
    cert("ca --cluster " + cluster);
    cert("node --cluster " + cluster);
    cert("client ana");
    cert("client old");
    deliver("ana");
    deliver("old");
    for (int i = 0; i < NODES.size(); i++) {
      String node = NODES.get(i);
      deliver(node);
      processes.start(
          node,
          "server",
          "--cluster=cluster.yaml",
          "--node=" + (i + 1),
          "--data=" + node + "/data",
          "--tls=" + node + "/" + node,
          "--health=" + healthAddress(node));
    }
    processes.createCluster(NODES.getFirst(), healthAddress(NODES.getFirst()));
    for (String node : NODES) {
      processes.awaitSaid(node, "health at");
      while (!health(node).getBoolean("fit")) {
        Thread.sleep(100);
      }
    }
  }

  private Database connect(String holder, Options options) {
    return Meridian.connect(
        "meridian://127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d"
            .formatted(ports.get(0), ports.get(1), ports.get(2)),
        options.withTls(TlsFiles.parse(holder + "/" + holder, folder)));
  }

  private long write(Database db) {
    while (!isDone) {
      long start = System.nanoTime();
      db.transact(
          tx -> {
            ACCOUNTS.forEach(account -> tx.add(Key.utf8(account), 1));
            return true;
          });
      slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
      commits.incrementAndGet();
      LockSupport.parkNanos(5_000_000);
    }
    return commits.get();
  }

  private void awaitCommits(FutureTask<Long> load) throws Exception {
    for (long goal = commits.get() + 20; commits.get() < goal; Thread.sleep(20)) {
      if (load.isDone()) {
        throw new AssertionError("the load ended after " + load.get());
      }
    }
  }

  /// Delivers the new certificate files to one node before the others, so that it must work with
  /// peers that still have the old ones.
  private void distribute(FutureTask<Long> load, Predicate<JsonObject> isLoaded) throws Exception {
    deliver("ana");
    for (List<String> batch : List.of(NODES.subList(0, 1), NODES.subList(1, 3))) {
      for (String node : batch) {
        deliver(node);
      }
      for (String node : batch) {
        while (!isLoaded.test(health(node).getJsonObject("tls"))) {
          Thread.sleep(100);
        }
      }
      awaitCommits(load);
    }
  }

  private void cert(String words) {
    String all = "--in " + folder.resolve("certs") + " " + words;
    assertEquals(0, new CommandLine(new CertCommand()).execute(all.split(" ")), words);
  }

  private void deliver(String holder) throws IOException {
    for (String file : List.of("ca.crt", holder + ".key", holder + ".crt")) {
      copy(file, holder);
    }
  }

  private void copy(String file, String holder) throws IOException {
    Files.copy(
        folder.resolve("certs").resolve(file),
        Files.createDirectories(folder.resolve(holder)).resolve(file),
        StandardCopyOption.REPLACE_EXISTING,
        StandardCopyOption.COPY_ATTRIBUTES);
  }

  private String healthAddress(String node) {
    return "127.0.0.1:" + ports.get(NODES.size() + NODES.indexOf(node));
  }

  private JsonObject health(String node) throws Exception {
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var request =
          HttpRequest.newBuilder(URI.create("http://" + healthAddress(node) + "/healthz"));
      return new JsonObject(http.send(request.build(), BodyHandlers.ofString()).body());
    }
  }
}
