package meridian.sql.engine.session;

import java.math.BigInteger;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.UnknownOutcomeException;
import meridian.model.Value;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.Temporary;
import meridian.sql.coordination.SharedSequences;
import meridian.sql.engine.table.Draws;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.types.Sequences;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Draws the values of sequences for one transaction. Except for the sequences that it has created
/// or restarted, that happens outside the transaction, and is never undone.
///
/// @param drawn the session's latest value of each sequence, with the most recent last
record SequenceValues(
    Database kv,
    SharedSequences shared,
    SequencedMap<Long, Long> drawn,
    TransactionState transaction,
    Storage storage)
    implements Sequences {

  /// A block has at most this fraction of a sequence's values, so that the unused blocks of idle
  /// processes do not exhaust a small sequence.
  private static final int BLOCKS_MIN = 4_096;

  @Override
  public long next(long number) {
    Definition.Sequence sequence = changeable(number, "nextval");
    long taken = storage.isRehearsal() ? foresee(sequence) : draw(sequence);
    BigInteger value = valueAt(sequence, taken);
    if (value.bitLength() >= Long.SIZE || !isWithin(sequence, value.longValue())) {
      throw SqlState.SEQUENCE_GENERATOR_LIMIT_EXCEEDED.error(
          "nextval: reached %s value of sequence \"%s\" (%d)",
          sequence.step() > 0 ? "maximum" : "minimum", sequence.name(), sequence.last());
    }
    drawn.putLast(number, value.longValue());
    return value.longValue();
  }

  private long draw(Definition.Sequence sequence) {
    long number = sequence.number();
    Long own = transaction.counters.computeIfPresent(number, (_, taken) -> taken + 1);
    return own != null
        ? own
        : transaction
            .attempt
            .map(attempt -> attempt.draw(number, () -> reserve(sequence)))
            .orElseGet(() -> reserve(sequence));
  }

  /// Reserves the value that a later run will draw, if that comes from the store. A mere guess
  /// could be another session's value, and reading its keys would conflict with that session.
  private long foresee(Definition.Sequence sequence) {
    long number = sequence.number();
    if (Temporary.has(number)
        || transaction.counters.containsKey(number)
        || transaction.draws.isRepeating(number)
        || transaction.attempt.filter(Attempt::isRepeating).isPresent()) {
      throw Rehearsal.end();
    }
    return reserveNext(sequence);
  }

  /// Returns the value whose draw has left the counter at `taken`. It may be beyond the bounds.
  private static BigInteger valueAt(Definition.Sequence sequence, long taken) {
    return BigInteger.valueOf(taken - 1)
        .multiply(BigInteger.valueOf(sequence.step()))
        .add(BigInteger.valueOf(sequence.first()));
  }

  private long reserve(Definition.Sequence sequence) {
    if (Temporary.has(sequence.number())) {
      return transaction.temporary.counters.merge(sequence.number(), 1L, Long::sum);
    }
    return transaction.draws.draw(sequence.number(), () -> reserveNext(sequence));
  }

  private long reserveNext(Definition.Sequence sequence) {
    return storage
        .draws()
        .take(
            sequence.number(),
            () -> {
              SharedSequences.Taken taken = reserveFresh(sequence);
              return new Draws.Draw(taken.end(), () -> taken.returner().accept(1));
            });
  }

  private SharedSequences.Taken reserveFresh(Definition.Sequence sequence) {
    double all = ((double) sequence.most() - sequence.least()) / Math.abs((double) sequence.step());
    long blockMax = (long) Math.max(1, all / BLOCKS_MIN);
    return transaction
        .idleDraws
        .flatMap(draws -> draws.take(shared, sequence.number(), 1))
        .or(() -> shared.takeReserved(sequence.number(), 1))
        .orElseGet(
            () ->
                outside(
                    () ->
                        SqlError.unchecked(() -> shared.take(kv, sequence.number(), 1, blockMax))));
  }

  @Override
  public long current(long number) {
    Long value = drawn.get(number);
    if (value == null) {
      throw notDrawn("currval of sequence \"" + definition(number).name() + '"');
    }
    return value;
  }

  @Override
  public long last() {
    if (drawn.isEmpty() || find(drawn.lastEntry().getKey()).isEmpty()) {
      throw notDrawn("lastval");
    }
    return drawn.lastEntry().getValue();
  }

  @Override
  public void set(long number, long value, boolean isCalled) {
    if (storage.isRehearsal()) {
      throw Rehearsal.end();
    }
    Definition.Sequence sequence = changeable(number, "setval");
    if (!isWithin(sequence, value)) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
          "setval: value %d is out of bounds for sequence \"%s\" (%d..%d)",
          value, sequence.name(), sequence.least(), sequence.most());
    }
    BigInteger position = sequence.positionOf(value);
    BigInteger taken = isCalled ? position.add(BigInteger.ONE) : position;
    if (taken.bitLength() >= Long.SIZE
        || position.longValue() * sequence.step() + sequence.first() != value) {
      throw SqlError.unsupported(
          "setval to a value that sequence " + sequence.name() + " never has",
          "use ALTER SEQUENCE ... RESTART");
    }
    storage.draws().discard(number);
    if (transaction.counters.replace(number, taken.longValue()) == null
        && transaction.temporary.counters.replace(number, taken.longValue()) == null) {
      transaction.hasActedOutside = true;
      outside(() -> kv.put(SqlKeyLayout.counter(number), Value.number(taken.longValue())));
      shared.discard(number);
    }
    if (isCalled && drawn.replace(number, value) == null) {
      drawn.putFirst(number, value);
    }
  }

  @Override
  public OptionalLong lastReserved(long number) {
    Definition.Sequence sequence = definition(number);
    long taken =
        Objects.requireNonNullElseGet(transaction.counters.get(number), () -> stored(number));
    return taken == 0
        ? OptionalLong.empty()
        : OptionalLong.of(
            valueAt(sequence, taken)
                .max(BigInteger.valueOf(sequence.least()))
                .min(BigInteger.valueOf(sequence.most()))
                .longValue());
  }

  /// A transaction that validated this read would conflict with every reservation.
  private long stored(long number) {
    if (Temporary.has(number)) {
      return transaction.temporary.counters.getOrDefault(number, 0L);
    }
    Optional<Value> counter =
        storage.isSnapshot()
            ? storage.counter(number)
            : kv.get(SqlKeyLayout.counter(number), ReadOptions.STRICT);
    return counter.map(value -> value.asNumber().orElse(0)).orElse(0L);
  }

  /// The unknown outcome of this separate write must not be taken for that of the statement.
  private static <T> T outside(Supplier<T> write) {
    try {
      return write.get();
    } catch (UnknownOutcomeException unanswered) {
      throw SqlState.SERIALIZATION_FAILURE.error("timed out changing a sequence: try again");
    }
  }

  private Definition.Sequence changeable(long number, String function) {
    if (storage.isReadOnly() && !Temporary.has(number)) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "cannot execute %s() in a read-only transaction", function);
    }
    return definition(number);
  }

  private Definition.Sequence definition(long number) {
    return find(number)
        .orElseThrow(() -> SqlState.UNDEFINED_TABLE.error("the sequence has been dropped"));
  }

  private Optional<Definition.Sequence> find(long number) {
    Map<Long, Definition> all =
        Temporary.has(number)
            ? transaction.temporary.definitions()
            : transaction.catalog.definitions();
    return all.get(number) instanceof Definition.Sequence sequence
        ? Optional.of(sequence)
        : Optional.empty();
  }

  private static boolean isWithin(Definition.Sequence sequence, long value) {
    return value >= sequence.least() && value <= sequence.most();
  }

  private static SqlError notDrawn(String what) {
    return SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
        "%s is not yet defined in this session", what);
  }
}
