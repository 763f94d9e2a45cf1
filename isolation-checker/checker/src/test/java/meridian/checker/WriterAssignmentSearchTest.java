package meridian.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests ambiguous reads: several transactions wrote the value, and the read names no version.
class WriterAssignmentSearchTest {
  private static final long HISTORIES = Long.getLong("meridian.histories.random", 20_000) / 20;
  private static final int VALUES = 2;

  /// Stands for a register's initial value, which transactions may also write.
  private static final int START = 0;

  /// The key number of the only list. Its elements are encoded as the digits of a number.
  private static final int LIST = 9;

  /// An operation on a key. A register read has a nonzero version if it identifies its writer.
  private record Op(boolean write, int key, long value, int version) {}

  private record Txn(int session, int outcome, List<Op> ops) {}

  private static List<Txn> random(Random random) {
    var txns = new ArrayList<Txn>();
    int keys = 1 + random.nextInt(2);
    var latest = new long[LIST + 1];
    int count = 2 + random.nextInt(4);
    int least = random.nextInt(4) == 0 ? START : START + 1;
    boolean list = random.nextInt(3) == 0;
    for (int txn = 0; txn < count; txn++) {
      var ops = new ArrayList<Op>();
      for (int i = 1 + random.nextInt(4); i > 0; i--) {
        if (list && random.nextInt(3) == 0) {
          ops.add(onList(random, txn, latest));
          continue;
        }
        int key = random.nextInt(keys);
        boolean write = random.nextInt(2) == 0;
        long any = (long) least + random.nextInt(VALUES);
        long value = write || random.nextInt(4) == 0 ? any : latest[key];
        int version = write || random.nextInt(12) > 0 ? 0 : 1 + random.nextInt(count);
        ops.add(new Op(write, key, value, version));
        latest[key] = write ? value : latest[key];
      }
      txns.add(new Txn(random.nextInt(3), random.nextInt(6), ops));
    }
    return txns;
  }

  /// Returns a random list operation. Some appends repeat an element, and some reads see the list
  /// reversed.
  private static Op onList(Random random, int txn, long[] latest) {
    long seen = latest[LIST];
    if (random.nextInt(2) == 0) {
      long element = random.nextInt(6) == 0 ? 1 : txn + 1;
      latest[LIST] = 10 * seen + element;
      return new Op(true, LIST, element, 0);
    }
    boolean odd = random.nextInt(3) == 0;
    var digits = new StringBuilder(Long.toString(seen));
    return new Op(false, LIST, odd ? Long.parseLong(digits.reverse().toString()) : seen, 0);
  }

  /// Builds the history for the checker.
  ///
  /// @param initial the registers' initial value, which is equivalent to being absent
  private static History history(List<Txn> txns, long initial) {
    return history(
        txns,
        new HistoryBuilder().startingAt(initial),
        (op, builder) -> {
          int key = builder.key("k" + op.key());
          long value = op.value() == START ? initial : op.value();
          builder.add(op.write() ? History.Kind.WRITE : History.Kind.READ, key, value);
          if (op.version() > 0) {
            builder.ofVersion(0, op.version());
          }
        });
  }

  /// Builds a history in which each read identifies its writer. A read without a version saw the
  /// initial value, which is never written again.
  private static History named(List<Txn> txns) {
    return history(
        txns,
        new HistoryBuilder(),
        (op, builder) -> {
          var key = "k" + op.key();
          long value = op.value() == START ? VALUES + 1 : op.value();
          if (op.write()) {
            builder.write(key, value);
          } else if (op.value() == START && op.version() == 0) {
            builder.readAbsent(key);
          } else {
            builder.read(key, value, op.version());
          }
        });
  }

  private static History history(
      List<Txn> txns, HistoryBuilder builder, BiConsumer<Op, HistoryBuilder> onRegister) {
    for (int at = 0; at < txns.size(); at++) {
      var txn = txns.get(at);
      builder.begin("t" + at, txn.session(), 10L * at).timestamp(at + 1);
      for (var op : txn.ops()) {
        if (op.key() != LIST) {
          onRegister.accept(op, builder);
        } else if (op.write()) {
          builder.append("list", op.value());
        } else {
          var digits = Long.toString(op.value()).chars().mapToLong(digit -> digit - '0');
          builder.readList("list", digits.filter(digit -> digit > 0).toArray());
        }
      }
      switch (txn.outcome()) {
        case 0 -> builder.unknown();
        case 1 -> builder.abort(10L * at + 15);
        default -> builder.commit(10L * at + 15);
      }
    }
    return builder.build();
  }

  /// Adds to `named` every assignment of writers to the reads, starting at operation `op` of
  /// transaction `at`.
  private static void name(List<Txn> txns, int at, int op, List<List<Txn>> named) {
    if (at == txns.size()) {
      named.add(List.copyOf(txns));
      return;
    }
    if (op == txns.get(at).ops().size()) {
      name(txns, at + 1, 0, named);
      return;
    }
    var read = txns.get(at).ops().get(op);
    boolean open = !read.write() && read.key() != LIST && read.version() == 0;
    for (int writer = 0; writer < txns.size() && open; writer++) {
      if (txns.get(writer).ops().contains(new Op(true, read.key(), read.value(), 0))) {
        var ops = new ArrayList<>(txns.get(at).ops());
        ops.set(op, new Op(false, read.key(), read.value(), writer + 1));
        var other = new ArrayList<>(txns);
        other.set(at, new Txn(txns.get(at).session(), txns.get(at).outcome(), ops));
        name(other, at, op + 1, named);
      }
    }
    if (!open || read.value() == START || isUnwritten(txns, read)) {
      name(txns, at, op + 1, named);
    }
  }

  private static boolean isUnwritten(List<Txn> txns, Op read) {
    var write = new Op(true, read.key(), read.value(), 0);
    return txns.stream().noneMatch(txn -> txn.ops().contains(write));
  }

  /// The definitions require each read's writer to be known. A level therefore holds if it holds
  /// for at least one assignment of writers.
  @Test
  @Tag("slow")
  void agreeWithTheDefinitionsForSomeWayToSayWhoseWriteWasRead() {
    int ambiguous = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      var txns = random(new Random(seed));
      var named = new ArrayList<List<Txn>>();
      name(txns, 0, 0, named);
      var history = history(txns, seed % 2 == 0 ? History.ABSENT : START);
      var report = Proofs.check(history, Options.all());
      ambiguous += named.size() > 1 ? 1 : 0;
      var found = new TreeSet<Level>();
      for (var level : Level.values()) {
        if (report.holds(level)) {
          found.add(level);
        }
        assertTrue(!(report.verdict(level) instanceof Verdict.Unknown), Histories.text(history));
      }
      if (named.size() <= 200) {
        var expected = new TreeSet<Level>();
        named.forEach(each -> expected.addAll(BruteForce.judge(named(each), true).levels()));
        int shown = seed;
        assertEquals(expected, found, () -> "seed " + shown + "\n" + Histories.text(history));
      }
    }
    assertTrue(ambiguous > HISTORIES / 5, "only " + ambiguous + " with several ways");
  }

  /// A flag that is switched on and off again and again.
  @Test
  void manyReadsOfAFlagAreDecidedWithoutVersions() {
    var builder = new HistoryBuilder();
    for (int at = 0; at < 100; at++) {
      builder.begin("w" + at, 1, 10L * at).write("flag", at % 2).commit(10L * at + 5);
      builder.begin("r" + at, 2, 10L * at + 6).read("flag", at % 2).commit(10L * at + 9);
    }
    assertEquals(List.of(Level.STRICT_SERIALIZABLE), Proofs.check(builder).strongest());
    builder.begin("stale", 3, 2_000).read("flag", 0).commit(2_001);
    assertEquals(List.of(Level.SESSION_SERIALIZABLE), Proofs.check(builder).strongest());
  }

  @Test
  void unknownIsSaidWithItsBudget() {
    var builder = new HistoryBuilder();
    builder.begin("a", 1, 0).write("x", 1).commit(1);
    builder.begin("b", 1, 2).write("x", 1).commit(3);
    builder.begin("c", 1, 4).write("x", 2).commit(5);
    builder.begin("d", 1, 6).read("x", 1).commit(7);
    var options = Options.of(Level.SESSION_SERIALIZABLE);
    var verdict = Checker.check(builder.build(), options.withBudget(1));
    assertInstanceOf(Verdict.Unknown.class, verdict.verdict(Level.SESSION_SERIALIZABLE));
    assertTrue(verdict.explain(Level.SESSION_SERIALIZABLE).contains("budget"));
    assertTrue(Proofs.check(builder).violates(Level.SESSION_SERIALIZABLE));
  }
}
