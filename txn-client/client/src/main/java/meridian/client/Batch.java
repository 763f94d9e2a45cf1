package meridian.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.SqlSpace;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.program.Datum;
import meridian.program.Program;
import meridian.program.Step;
import meridian.program.Syntax;
import meridian.txn.NoEffectDetector;

/// A group of atomic writes and their preconditions, declared in advance. Writes are applied in
/// order; a later write to a key replaces an earlier one.
///
/// A batch does not fail because of concurrent transactions: one that only puts and deletes
/// performs no reads, and any other runs on the servers as a program, unless it exceeds the size
/// limits for programs.
///
/// ```java
/// boolean isMine = db.batch(new Batch().require(lock, Optional.empty()).put(lock, me));
/// ```
public final class Batch {
  private static final String HOLDS = "holds";

  /// The size limit for running a batch as a program; a larger batch runs as a transaction, which
  /// has higher limits. This limit is well below that of programs, because each key is sent twice:
  /// in the program's steps, and in the list of keys that the program accesses.
  private static final int PROGRAM_BYTES_MAX = Limits.PROGRAM_BYTES_MAX / 4;

  private static final int PROGRAM_WRITES_MAX = Limits.PROGRAM_KEYS_MAX / 2;

  private sealed interface Write {
    Key key();

    record Put(Key key, Optional<Value> value, Lifetime lifetime) implements Write {
      @SuppressWarnings(
          "EffectivelyPrivate") // kept public for compatibility with released class files
      public Put(Key key, Optional<Value> value) {
        this(key, value, Lifetime.none());
      }
    }

    record Add(Key key, long delta) implements Write {}
  }

  private record Requirement(Key key, Optional<Value> expected) {}

  private final List<Requirement> required = new ArrayList<>();
  private final List<Write> writes = new ArrayList<>();

  /// Adds a precondition: the batch writes nothing unless the key has the expected value at commit
  /// time. This needs no additional round trip.
  ///
  /// @param expected the required value, or empty if the key must be absent
  public Batch require(Key key, Optional<Value> expected) {
    required.add(new Requirement(key, expected));
    return this;
  }

  /// Sets the value of a key.
  public Batch put(Key key, Value value) {
    writes.add(new Write.Put(key, Optional.of(value)));
    return this;
  }

  /// Sets the value of a key that expires; see [Transaction#put(Key,Value,Duration)].
  public Batch put(Key key, Value value, Duration ttl) {
    writes.add(new Write.Put(key, Optional.of(value), Lifetime.of(ttl)));
    return this;
  }

  /// Sets the value of a key that expires at a deadline. Such a batch never runs as a program.
  public Batch putUntil(Key key, Value value, Timestamp deadline) {
    writes.add(new Write.Put(key, Optional.of(value), new Lifetime.Deadline(deadline)));
    return this;
  }

  /// Deletes a key if it exists.
  public Batch delete(Key key) {
    writes.add(new Write.Put(key, Optional.empty()));
    return this;
  }

  /// Adds `delta` to a counter. The batch fails if the current value is not a number.
  public Batch add(Key key, long delta) {
    writes.add(new Write.Add(key, delta));
    return this;
  }

  /// @return whether all preconditions hold in the transaction's reads; only then are the writes
  ///   applied
  boolean applyTo(Transaction tx) {
    Map<Key, Value> held =
        required.isEmpty() ? Map.of() : tx.getAll(required.stream().map(Requirement::key).toList());
    boolean holds =
        required.stream()
            .allMatch(one -> Optional.ofNullable(held.get(one.key())).equals(one.expected()));
    if (holds) {
      for (Write write : writes) {
        switch (write) {
          case Write.Put(Key key, Optional<Value> value, Lifetime lifetime) ->
              value.ifPresentOrElse(set -> tx.write(key, set, lifetime), () -> tx.delete(key));
          case Write.Add(Key key, long delta) -> tx.increment(key, delta);
        }
      }
    }
    return holds;
  }

  /// Returns the batch as an operation for the session, if it is one unconditional put or deletion.
  Optional<SingleOperation<Boolean>> asSingleWrite() {
    if (!required.isEmpty()
        || writes.size() != 1
        || !(writes.getFirst() instanceof Write.Put put)) {
      return Optional.empty();
    }
    return Optional.of(
        SingleOperation.writing(
            attempt -> {
              attempt.requireWritable(put.key());
              put.value()
                  .ifPresentOrElse(
                      value -> attempt.put(put.key(), value, put.lifetime()),
                      () -> attempt.delete(put.key()));
            }));
  }

  /// Returns the batch as a program, if that is cheaper: preconditions then need no earlier read
  /// and cannot become outdated, and additions to contended keys on several shards wait only once.
  /// A batch that only puts and deletes gains nothing.
  Optional<Program> program() {
    boolean gains =
        !required.isEmpty() || writes.stream().anyMatch(write -> write instanceof Write.Add);
    boolean hasDeadline =
        writes.stream()
            .anyMatch(
                write -> write instanceof Write.Put put && put.lifetime().deadline().isPresent());
    if (!gains || !isSmall() || hasDeadline || writesToTablespace()) {
      return Optional.empty();
    }
    List<Step> steps = new ArrayList<>();
    steps.add(Syntax.let(HOLDS, Syntax.number(1)));
    required.forEach(
        one ->
            steps.add(
                Syntax.when(
                    Syntax.not(Syntax.get(one.key()).is(new Datum.Constant(one.expected()))),
                    Syntax.let(HOLDS, Syntax.number(0)))));
    steps.add(
        Syntax.when(
            Syntax.name(HOLDS).is(Syntax.number(1)),
            writes.stream().flatMap(Batch::steps).toList(),
            List.of()));
    steps.add(Syntax.returning(NoEffectDetector.BATCH_HOLDS, Syntax.name(HOLDS)));
    return Optional.of(new Program(Program.VERSION, steps));
  }

  /// Returns whether the program's result reports that all preconditions held.
  static boolean held(Returned returned) {
    return returned.number(NoEffectDetector.BATCH_HOLDS) == 1;
  }

  /// Every shard of a program logs all of it, which would take rows out of their tablespace.
  private boolean writesToTablespace() {
    return Loops.any(
        writes,
        write ->
            write.key().startsWith(SqlSpace.ROOT)
                && SqlSpace.outsideTablespace(KeyRange.point(write.key())).isPresent());
  }

  private static Stream<Step> steps(Write write) {
    return switch (write) {
      case Write.Put(Key key, Optional<Value> value, Lifetime lifetime) -> {
        Step put = Syntax.put(key, new Datum.Constant(value));
        yield lifetime instanceof Lifetime.Ttl(long millis)
            ? Stream.of(put, Syntax.expire(key, Duration.ofMillis(millis)))
            : Stream.of(put);
      }
      case Write.Add(Key key, long delta) -> Stream.of(Syntax.add(key, Syntax.number(delta)));
    };
  }

  private boolean isSmall() {
    if (required.size() + writes.size() > PROGRAM_WRITES_MAX) {
      return false;
    }
    long bytes = 0;
    for (Requirement one : required) {
      bytes += one.key().size() + one.expected().map(Value::size).orElse(0);
    }
    for (Write write : writes) {
      bytes += write.key().size();
      bytes += write instanceof Write.Put put ? put.value().map(Value::size).orElse(0) : 0;
    }
    return bytes <= PROGRAM_BYTES_MAX;
  }
}
