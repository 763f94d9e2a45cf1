package meridian.harness.workload;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import meridian.checker.Level;

/// Writes and reads a few registers in each transaction, some twice. A third of the transactions
/// are sent as programs.
///
/// Its invariant: a committed transaction reads either its own write, or a value written by a
/// transaction that neither aborted nor overwrote that value itself. Also, a register's final value
/// must not be stale: no other committed write to the register may have begun after the transaction
/// that wrote the final value completed.
final class Registers extends Workload {
  private static final int REGISTERS = 6;
  private static final int OPS_MAX = 5;
  private static final int PROGRAM_EVERY = 3;

  /// A register is replaced by a new one after about this many writes.
  private static final int WRITES_MAX = 200;

  private final AtomicLong writes = new AtomicLong();

  /// A logical clock that ticks at each invocation and completion.
  private final AtomicLong logicalClock = new AtomicLong();

  private final Map<String, Written> written = new ConcurrentHashMap<>();

  /// Every value that a committed transaction has read, and did not write itself.
  private final Map<String, String> seen = new ConcurrentHashMap<>();

  Registers(RunNamespace run) {
    super(run);
  }

  /// @param isLast whether the transaction wrote nothing else to the key afterwards
  private record Written(
      String key, long begun, long ended, boolean isLast, AttemptTracker.AttemptOutcome fate) {}

  /// The reads and writes of one attempt.
  private record RegisterAttemptLog(
      long begun, Map<String, String> own, List<String[]> writes, List<String[]> reads) {
    RegisterAttemptLog(long begun) {
      this(begun, new HashMap<>(), new ArrayList<>(), new ArrayList<>());
    }
  }

  @Override
  public String name() {
    return "register";
  }

  @Override
  public String description() {
    return "registers that are written and read: values of aborted writes, half-done ones, stale"
        + " ones";
  }

  @Override
  public Client client(Random random) {
    return store -> {
      int ops = 1 + random.nextInt(OPS_MAX);
      if (random.nextInt(PROGRAM_EVERY) == 0) {
        program(random, store, ops);
        return;
      }
      AttemptTracker.transact(
          store,
          () -> new RegisterAttemptLog(logicalClock.incrementAndGet()),
          (txn, notes) -> {
            for (int i = 0; i < ops; i++) {
              touch(random, txn, notes);
            }
          },
          this::ended);
    };
  }

  private void program(Random random, Store store, int ops) {
    RegisterAttemptLog notes = new RegisterAttemptLog(logicalClock.incrementAndGet());
    Set<String> reads = new TreeSet<>();
    for (int i = 0; i < ops; i++) {
      if (random.nextBoolean()) {
        nextValue(anyKey(random), notes);
      } else {
        reads.add(anyKey(random));
      }
    }
    ClientOutcome<Map<String, String>> ended = store.readThenWrite(reads, notes.own);
    if (ended instanceof ClientOutcome.Committed(Map<String, String> held)) {
      held.forEach((key, value) -> notes.reads.add(new String[] {key, value}));
    }
    ended(notes, AttemptTracker.fate(ended));
  }

  private String anyKey(Random random) {
    long generation = writes.get() / (REGISTERS * WRITES_MAX);
    return key(generation * REGISTERS + random.nextInt(REGISTERS));
  }

  private String nextValue(String key, RegisterAttemptLog notes) {
    String value = String.valueOf(run().unique());
    writes.incrementAndGet();
    notes.writes.add(new String[] {key, value});
    notes.own.put(key, value);
    return value;
  }

  private void touch(Random random, Txn txn, RegisterAttemptLog notes) {
    String key = anyKey(random);
    if (random.nextBoolean()) {
      txn.write(key, nextValue(key, notes));
      return;
    }
    Optional<String> value = txn.read(key);
    Optional<String> own = Optional.ofNullable(notes.own.get(key));
    if (own.isEmpty()) {
      value.ifPresent(read -> notes.reads.add(new String[] {key, read}));
    } else if (!own.equals(value)) {
      findings()
          .add(Level.READ_COMMITTED, "%s was set to %s and read as %s".formatted(key, own, value));
    }
  }

  private String key(long number) {
    return run().key("register", number);
  }

  private void ended(RegisterAttemptLog notes, AttemptTracker.AttemptOutcome fate) {
    long ended = logicalClock.incrementAndGet();
    for (String[] write : notes.writes) {
      boolean isLast = write[1].equals(notes.own.get(write[0]));
      written.put(write[1], new Written(write[0], notes.begun, ended, isLast, fate));
    }
    if (fate == AttemptTracker.AttemptOutcome.COMMITTED) {
      notes.reads.forEach(read -> seen.put(read[1], read[0]));
    }
  }

  @Override
  void checkState(Store last) {
    seen.forEach((value, key) -> inspect(key, value));
    long end = (writes.get() / (REGISTERS * WRITES_MAX) + 1) * REGISTERS;
    Map<String, Long> youngest = youngest();
    for (long number = 0; number < end; number++) {
      String key = key(number);
      Optional<Optional<String>> value = finalRead(last, key, txn -> txn.read(key));
      if (value.isEmpty()) {
        return;
      }
      value.get().ifPresent(there -> inspect(key, there));
      long begun =
          value
              .get()
              .flatMap(there -> Optional.ofNullable(written.get(there)))
              .filter(by -> by.fate == AttemptTracker.AttemptOutcome.COMMITTED)
              .map(Written::ended)
              .orElse(value.get().isPresent() ? Long.MAX_VALUE : 0L);
      if (youngest.getOrDefault(key, 0L) > begun) {
        findings()
            .add(
                Level.STRONG_SNAPSHOT,
                "%s is %s, which was overwritten".formatted(key, value.get()));
      }
    }
  }

  /// Returns, by key, the latest start time among its committed writers.
  private Map<String, Long> youngest() {
    Map<String, Long> youngest = new HashMap<>();
    written.values().stream()
        .filter(by -> by.fate == AttemptTracker.AttemptOutcome.COMMITTED)
        .forEach(by -> youngest.merge(by.key, by.begun, Math::max));
    return youngest;
  }

  private void inspect(String key, String value) {
    Written by = written.get(value);
    if (by == null || !by.key.equals(key)) {
      findings()
          .add(
              Level.READ_COMMITTED,
              "%s was %s, which no transaction wrote there".formatted(key, value));
    } else if (by.fate == AttemptTracker.AttemptOutcome.ABORTED) {
      findings().add(Level.READ_COMMITTED, "%s was %s, whose writer aborted".formatted(key, value));
    } else if (!by.isLast) {
      findings()
          .add(
              Level.READ_COMMITTED,
              "%s was %s, which its writer then replaced".formatted(key, value));
    }
  }
}
