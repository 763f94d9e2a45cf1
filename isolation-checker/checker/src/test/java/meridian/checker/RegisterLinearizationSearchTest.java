package meridian.checker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import meridian.checker.format.Recording;
import meridian.checker.verifier.Verifier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Linearizability of Jepsen register histories, from their text to a verified certificate.
class RegisterLinearizationSearchTest {
  private static final Level STRICT = Level.STRICT_SERIALIZABLE;
  private static final int NIL = -1;
  private static final String REFUTATION =
      """
      {"internalReads":true,"levels":{"strict-serializable":{"holds":false,"proof":0}},
       "executions":[],"refutations":[{"register":0}]}
      """;

  private record Call(String f, int seen, int written, String type, long from, long to) {}

  /// Generates calls on one register. Before `faults` percent of them, the register changes to a
  /// random value.
  private static List<Call> calls(Random random, int count, int values, int timeouts, int faults) {
    var calls = new ArrayList<Call>();
    int value = NIL;
    for (int i = 0; i < count; i++) {
      value = random.nextInt(100) < faults ? random.nextInt(values) : value;
      var f = List.of("read", "write", "cas").get(random.nextInt(3));
      int seen = f.equals("cas") && random.nextBoolean() ? random.nextInt(values) : value;
      int written = random.nextInt(values);
      boolean applied = seen == value && random.nextInt(8) > 0;
      var type = random.nextInt(100) < timeouts ? "info" : applied ? "ok" : "fail";
      long from = (long) count * (i - random.nextInt(3)) + i;
      long to = (long) count * (i + 1 + random.nextInt(3)) + i;
      calls.add(new Call(f, seen, written, type, from, to));
      value = applied && !f.equals("read") ? written : value;
    }
    return calls;
  }

  private static History history(List<Call> calls) throws IOException {
    var lines = new TreeMap<Long, String>();
    for (var call : calls) {
      var seen = call.seen() == NIL ? "nil" : ":v" + call.seen();
      var value =
          switch (call.f()) {
            case "read" -> seen;
            case "write" -> ":v" + call.written();
            default -> "[" + seen + " :v" + call.written() + "]";
          };
      var start = "{:process " + lines.size() + " :f :" + call.f() + " :value " + value;
      lines.put(call.from(), start + " :type :invoke}");
      lines.put(call.to(), start + " :type :" + call.type() + "}");
    }
    return Recording.of(String.join("\n", lines.values()).getBytes(UTF_8)).history();
  }

  /// Tries every order.
  private static boolean isLinearizable(List<Call> left, int value) {
    var due = left.stream().filter(call -> call.type().equals("ok")).mapToLong(Call::to).min();
    if (due.isEmpty()) {
      return true;
    }
    for (var call : left) {
      boolean fits = call.f().equals("write") || call.seen() == value;
      if (fits && !call.type().equals("fail") && call.from() < due.getAsLong()) {
        var rest = left.stream().filter(other -> !other.equals(call)).toList();
        if (isLinearizable(rest, call.f().equals("read") ? value : call.written())) {
          return true;
        }
      }
    }
    return false;
  }

  @Test
  @Tag("slow")
  void checkerAndVerifierAgreeWithBruteForce() throws IOException {
    int seeds = Integer.getInteger("meridian.histories.random", 20_000) / 40;
    int violated = 0;
    for (int seed = 0; seed < seeds; seed++) {
      var calls = calls(new Random(seed), 6 + seed % 13, 2 + seed % 3, 25, 35);
      var history = history(calls);
      boolean expected = isLinearizable(calls, NIL);
      var verdict = Proofs.check(history, Options.of(STRICT)).verdict(STRICT);
      assertEquals(expected ? "holds" : "violated", verdict.label(), "seed " + seed);
      assertEquals(
          !expected, Verifier.verify(history, REFUTATION).containsValue(""), "seed " + seed);
      violated += expected ? 0 : 1;
    }
    assertTrue(violated > seeds / 5 && violated < seeds * 4 / 5, violated + " violated");
  }

  @Test
  void decidesAHistoryWithManyTimeouts() throws IOException {
    var calls = calls(new Random(1), 600, 5, 15, 0);
    assertTrue(Proofs.check(history(calls), Options.of(STRICT)).holds(STRICT));
    calls.add(new Call("read", NIL, 0, "ok", 1_000_000, 1_000_001));
    assertTrue(Proofs.check(history(calls), Options.of(STRICT)).violates(STRICT));
  }

  @Test
  void aTimedOutWriteTakesEffectAtMostOnce() throws IOException {
    var calls = new ArrayList<Call>();
    for (long i = 0; i < 40; i++) {
      calls.add(new Call("write", NIL, 1, "info", i, 50 + i));
    }
    for (long time = 100; time <= 500; time += 10) {
      calls.add(new Call("write", NIL, 0, "ok", time, time + 1));
      calls.add(new Call("read", 1, 0, "ok", time + 2, time + 3));
    }
    assertTrue(Proofs.check(history(calls), Options.of(STRICT)).violates(STRICT));
    calls.removeLast();
    assertTrue(Proofs.check(history(calls), Options.of(STRICT)).holds(STRICT));
  }

  @Test
  void aTimedOutCasThatCannotHaveSucceededIsNoAnomaly() throws IOException {
    var calls =
        List.of(
            new Call("cas", 7, 1, "info", 0, 1),
            new Call("write", NIL, 1, "ok", 2, 3),
            new Call("write", NIL, 2, "ok", 4, 5),
            new Call("read", 1, 0, "ok", 6, 7));
    assertEquals(1, Anomalies.of(Proofs.check(history(calls), Options.of(STRICT))).size());
  }
}
