package meridian.checker;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the most common kind of history: clients read and write registers with few distinct
/// values.
@Tag("slow")
class LinearizationSearchTest {
  private static final int CLIENTS = 5;

  /// One read or write, which takes effect at `moment`. `wrote` is -1 for a read.
  private record Call(int client, long invoked, long moment, long completed, int key, long wrote) {}

  /// Generates a history of registers that is linearizable up to `staleFrom`.
  ///
  /// @param staleFrom the index of the call from which reads return a wrong value
  private static History history(int calls, int keys, int staleFrom) {
    var random = new Random(1);
    var all = new ArrayList<Call>();
    var free = new long[CLIENTS];
    for (int i = 0; i < calls; i++) {
      int client = i % CLIENTS;
      long invoked = free[client] + random.nextInt(5);
      long moment = invoked + 1 + random.nextInt(10);
      long completed = moment + 1 + random.nextInt(10);
      free[client] = completed + 1;
      long wrote = random.nextBoolean() ? random.nextInt(4) : -1;
      all.add(new Call(client, invoked, moment, completed, random.nextInt(keys), wrote));
    }
    all.sort(Comparator.comparingLong(Call::moment));
    var held = new long[keys];
    var builder = new HistoryBuilder().startingAt(0);
    for (int i = 0; i < calls; i++) {
      var call = all.get(i);
      var key = "k" + call.key();
      builder.begin("t" + i, call.client(), call.invoked());
      if (call.wrote() >= 0) {
        held[call.key()] = call.wrote();
        builder.write(key, call.wrote());
      } else {
        // From `staleFrom` on, a read returns a value that the register does not hold.
        builder.read(key, i >= staleFrom ? (held[call.key()] + 1) % 4 : held[call.key()]);
      }
      builder.commit(call.completed());
    }
    return builder.build();
  }

  @Test
  void thousandsOfOperationsAreDecidedAtOnce() {
    for (int keys : List.of(1, 7)) {
      var history = history(5_000, keys, Integer.MAX_VALUE);
      var report = assertTimeoutPreemptively(ofSeconds(60), () -> Proofs.check(history, ALL));
      assertEquals(List.of(Level.STRICT_SERIALIZABLE), report.strongest());
    }
  }

  private static final Options ALL = Options.all();

  /// The weaker levels may stay undecided, but the check must finish quickly.
  @Test
  @Tag("extended")
  void unknownIsSaidInTimeAndWithWhatWouldHelp() {
    for (int calls : List.of(200, 5_000)) {
      var history = history(calls, 1, calls / 2);
      var report = assertTimeoutPreemptively(ofSeconds(100), () -> Checker.check(history, ALL));
      assertTrue(report.violates(Level.STRICT_SERIALIZABLE));
      assertTrue(report.holds(Level.READ_UNCOMMITTED));
      for (var level : Level.weakestFirst()) {
        if (report.verdict(level) instanceof Verdict.Unknown(var why)) {
          assertTrue(why.contains("write unique values"), why);
        }
      }
    }
  }

  @Test
  void whatNoOrderExplainsIsProvedWithoutAWordOnWhoWroteIt() {
    var history = history(2_000, 2, 1_000);
    var options = Options.of(Level.STRICT_SERIALIZABLE);
    var report = Proofs.check(history, options);
    var why = report.explain(Level.STRICT_SERIALIZABLE);
    assertTrue(why.contains("no linearization of the transactions on k"), why);
    // The explanation must also name other transactions, so that the user sees which value was
    // expected.
    assertTrue(report.involved(Level.STRICT_SERIALIZABLE).size() > 1, why);
  }

  @Test
  void whoNeverAnsweredMayHaveWrittenWhatWasRead() {
    var builder = new HistoryBuilder();
    builder.begin("w1", 1, 0).write("x", 1).commit(9);
    builder.begin("lost", 2, 0).write("x", 2).unknown();
    builder.begin("w2", 1, 10).write("x", 1).commit(19);
    builder.begin("r2", 3, 20).read("x", 2).commit(29);
    builder.begin("empty", 3, 30).commit(39);
    assertEquals(List.of(Level.STRICT_SERIALIZABLE), Proofs.check(builder).strongest());
    builder.begin("r1", 3, 40).read("x", 1).commit(49);
    assertTrue(Proofs.check(builder).violates(Level.STRICT_SERIALIZABLE));
  }
}
