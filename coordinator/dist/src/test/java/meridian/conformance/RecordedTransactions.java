package meridian.conformance;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.checker.Checker;
import meridian.checker.HistoryBuilder;
import meridian.checker.Level;
import meridian.checker.Options;
import meridian.checker.Range;
import meridian.conformance.Driver.Failed;
import meridian.conformance.Driver.Handle;

/// Random transactions on lists and on a scanned range, recorded for the isolation checker.
final class RecordedTransactions {
  private static final int KEYS = 4;

  private final String run;
  private final HistoryBuilder history = new HistoryBuilder();
  private final AtomicLong lastNumber = new AtomicLong();
  private final long startNanos = System.nanoTime();

  private record Attempt(long invoked, List<Consumer<HistoryBuilder>> operations) {}

  RecordedTransactions(String run) {
    this.run = run;
  }

  void runOne(Handle db) {
    List<Attempt> attempts = new ArrayList<>();
    Consumer<HistoryBuilder> ending = builder -> builder.commit(now());
    try {
      db.transact(
          tx -> {
            attempts.add(new Attempt(now(), new ArrayList<>()));
            operate(tx, attempts.getLast().operations);
            operate(tx, attempts.getLast().operations);
          });
    } catch (Failed failed) {
      ending =
          failed.reason.equals("UNKNOWN")
              ? HistoryBuilder::unknown
              : builder -> builder.abort(now());
      throw failed;
    } finally {
      record(attempts, ending);
    }
  }

  private void operate(Handle tx, List<Consumer<HistoryBuilder>> operations) {
    var random = ThreadLocalRandom.current();
    long number = lastNumber.incrementAndGet();
    String rows = "load/" + run + "/rows";
    switch (random.nextInt(5)) {
      case 0 -> {
        List<String> found = tx.scan("prefix", rows + "/");
        operations.add(builder -> builder.scan(Range.of(rows + "/", rows + "0")));
        for (String row : found) {
          String[] sides = row.split("=", 2);
          operations.add(builder -> builder.row(sides[0], Long.parseLong(sides[1])));
        }
      }
      case 1 -> {
        String key = rows + "/" + random.nextInt(10 * KEYS);
        tx.put(key, String.valueOf(number));
        operations.add(builder -> builder.write(key, number));
      }
      default -> {
        String key = "load/" + random.nextInt(KEYS) + "/" + run;
        String list = tx.call("get", "key", key, "forUpdate", random.nextInt(4) == 0).asString();
        // The first word of every list is "absent".
        long[] elements = Stream.of(list.split(" ")).skip(1).mapToLong(Long::parseLong).toArray();
        operations.add(builder -> builder.readList(key, elements));
        if (random.nextInt(4) > 0) {
          tx.put(key, list + " " + number);
          operations.add(builder -> builder.append(key, number));
        }
      }
    }
  }

  /// A client that runs the function again thereby claims that the earlier attempt has aborted.
  private synchronized void record(List<Attempt> attempts, Consumer<HistoryBuilder> ending) {
    for (int i = 0; i < attempts.size(); i++) {
      long session = lastNumber.incrementAndGet();
      history.begin("t" + session, session, attempts.get(i).invoked);
      attempts.get(i).operations.forEach(operation -> operation.accept(history));
      if (i < attempts.size() - 1) {
        history.abort(now());
      } else {
        ending.accept(history);
      }
    }
  }

  private long now() {
    return System.nanoTime() - startNanos;
  }

  synchronized void check() {
    Level level = Level.STRICT_SERIALIZABLE;
    var report = Checker.check(history.build(), Options.of(level));
    assertTrue(report.holds(level), () -> "isolation: " + report.explain(level));
  }
}
