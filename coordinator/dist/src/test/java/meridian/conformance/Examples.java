package meridian.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.harness.cluster.Processes;
import meridian.launch.ChildProcess;
import meridian.model.Key;
import meridian.model.Value;

/// The services of the three READMEs, as candidates of one election.
final class Examples implements AutoCloseable {
  private static final long TOTAL = 1_000_000;
  private static final Key ALICE = Key.utf8("alice");
  private static final Key BOB = Key.utf8("bob");
  private static final Key AMOUNT = Key.utf8("config/amount");
  private static final Key ELECTION = Key.utf8("payer");
  private static final Pattern MOVED_SEVEN = Pattern.compile("moved 7|transfer of 7 error: <nil>");

  private final Database java;
  private final Processes processes;
  private final List<ChildProcess> services = new ArrayList<>();

  Examples(SecureCluster cluster, Database java) throws IOException, InterruptedException {
    this.java = java;
    processes = cluster.processes;
    java.batch(
        new Batch()
            .put(ALICE, Value.number(TOTAL))
            .put(BOB, Value.number(0))
            .put(AMOUNT, Value.number(5)));
    for (Installation installation : Installation.all()) {
      services.add(cluster.startExample(installation));
    }
    for (ChildProcess service : services) {
      service.awaitOutput("amount 5", Tasks.PATIENCE);
    }
  }

  /// Changes the configuration, and deposes leaders until each service has moved the new amount.
  void check() throws IOException, InterruptedException {
    java.put(AMOUNT, Value.number(7));
    var transfers = new AtomicLong();
    ChildProcess.await(
        services,
        "lead",
        Tasks.PATIENCE,
        () -> {
          List<Long> counts = new ArrayList<>();
          for (Language language : Language.values()) {
            counts.add(MOVED_SEVEN.matcher(processes.said(language.toString())).results().count());
          }
          long sum = counts.stream().mapToLong(Long::longValue).sum();
          if (transfers.getAndSet(sum) < sum) {
            java.delete(ELECTION);
          }
          return !counts.contains(0L);
        });
    services.forEach(service -> assertTrue(service.isAlive(), service::logTail));
    Map<Key, Value> balances = java.getAll(List.of(ALICE, BOB));
    assertNotEquals(Value.number(0), balances.get(BOB));
    assertEquals(
        TOTAL, balances.values().stream().mapToLong(value -> value.asNumber().orElseThrow()).sum());
  }

  @Override
  public void close() {
    services.forEach(ChildProcess::kill);
  }
}
