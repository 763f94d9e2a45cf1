package meridian.sql.h2;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import meridian.sql.catalog.Definition;
import meridian.sql.h2.internals.H2Field;
import org.h2.engine.SessionLocal;
import org.h2.schema.Sequence;
import org.h2.value.Value;
import org.h2.value.ValueBigint;
import org.h2.value.ValueNull;
import org.jspecify.annotations.Nullable;

/// Saves and restores the results of `lastval` and `currval`. A statement may run several times,
/// and must not see the sequence values of a discarded run.
public final class LastSequenceValues {
  private static final H2Field<Map<Sequence, Value>> CURRENT =
      H2Field.of(SessionLocal.class, "currentValueFor");

  private final Engine engine;
  private Value last;
  private final Optional<Long> lastUsed;

  /// By sequence number, since installing a catalog replaces H2's sequences.
  private final Map<Long, Value> saved = new HashMap<>();

  /// H2's results of `currval`. H2 itself does not record which sequence `lastval` refers to.
  private static final class CurrentValues extends WeakHashMap<Sequence, Value> {
    Optional<Sequence> lastUsed = Optional.empty();

    @Override
    public @Nullable Value put(Sequence sequence, Value value) {
      lastUsed = Optional.of(sequence);
      return super.put(sequence, value);
    }
  }

  public LastSequenceValues(Engine engine) {
    this.engine = engine;
    last = engine.session().getLastIdentity();
    Optional<Map<Sequence, Value>> current = CURRENT.find(engine.session());
    Map<Sequence, Value> values = current.orElse(Map.of());
    values.forEach(
        (sequence, value) -> numberOf(sequence).ifPresent(number -> saved.put(number, value)));
    lastUsed =
        values instanceof CurrentValues tracked
            ? tracked.lastUsed.flatMap(this::numberOf)
            : Optional.empty();
  }

  private Optional<Long> numberOf(Sequence sequence) {
    return engine.sequences().definition(sequence).map(Definition.Sequence::number);
  }

  /// The numbers of the sequences for which `currval` has a result.
  Set<Long> sequences() {
    return saved.keySet();
  }

  /// Sets the result of `currval`, and that of `lastval` if the last value came from this sequence.
  public static void setCurrent(Engine engine, long sequence, long value) {
    var values = new LastSequenceValues(engine);
    values.saved.put(sequence, ValueBigint.get(value));
    if (values.lastUsed.equals(Optional.of(sequence))) {
      values.last = ValueBigint.get(value);
    }
    values.restore();
  }

  /// Makes `currval` and `lastval` undefined for some sequences.
  public static void forget(Engine engine, Set<Long> sequences) {
    var values = new LastSequenceValues(engine);
    values.saved.keySet().removeAll(sequences);
    if (values.lastUsed.filter(sequences::contains).isPresent()) {
      values.last = ValueNull.INSTANCE;
    }
    values.restore();
  }

  public void restore() {
    engine.session().setLastIdentity(last);
    if (saved.isEmpty()
        && CURRENT.find(engine.session()).orElse(null) instanceof CurrentValues now
        && now.lastUsed.isEmpty()
        && now.isEmpty()) {
      return;
    }
    var values = new CurrentValues();
    if (!saved.isEmpty()) {
      engine
          .sequences()
          .forEach(
              (sequence, definition) ->
                  Optional.ofNullable(saved.get(definition.number()))
                      .ifPresent(value -> values.put(sequence, value)));
      values.lastUsed =
          values.keySet().stream().filter(one -> numberOf(one).equals(lastUsed)).findAny();
    }
    CURRENT.set(engine.session(), values);
  }
}
