package meridian.program;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.model.Write;

/// Internal: the interpreter for one run of a program. No program can make it loop forever or
/// throw.
final class ProgramInterpreter {
  private static final long NO_NUMBER = 0;

  private final ProgramCall call;

  /// The input values, which this class never modifies.
  private final Map<Key, Optional<Value>> held;

  private final SortedMap<Key, Optional<Value>> written = new TreeMap<>();
  private final SortedMap<Key, Lifetime> lifetimes = new TreeMap<>();
  private final Map<String, Optional<Value>> names = new TreeMap<>();
  private final List<ProgramEnd.Returning> returned = new ArrayList<>();
  private int returnedBytes;
  private int steps;
  private long workBytes;

  ProgramInterpreter(ProgramCall call, Map<Key, Optional<Value>> held) {
    this.call = call;
    this.held = held;
  }

  ProgramEnd end() {
    call.arguments().forEach((name, value) -> names.put(name, Optional.of(value)));
    try {
      int version = call.program().version();
      if (version != Program.VERSION && version != Program.VERSION_IN_BATCHES) {
        throw new ProgramAbort("version " + version + " of the language is unknown");
      }
      run(call.program().steps());
      return new ProgramEnd.Returned(returned);
    } catch (ProgramAbort gaveUp) {
      written.clear();
      lifetimes.clear();
      return gaveUp.end();
    }
  }

  /// Returns the program's puts and deletes; empty if it aborted.
  SortedMap<Key, Optional<Value>> written() {
    return written;
  }

  /// Returns the new lifetimes of the written keys. Keys that the program has only added to keep
  /// their lifetimes, and are omitted.
  SortedMap<Key, Lifetime> lifetimes() {
    return lifetimes;
  }

  private void run(List<Step> list) throws ProgramAbort {
    for (Step step : list) {
      run(step);
    }
  }

  private void run(Step step) throws ProgramAbort {
    count();
    switch (step) {
      case Step.Put(Datum key, Datum value) -> put(key(key), value(value), Lifetime.none());
      case Step.Expire(Datum key, Datum ttlMillis) ->
          expire(key(key), new Lifetime.Ttl(numberOf(value(ttlMillis))));
      case Step.Add(Datum key, Datum delta) -> {
        Key counter = key(key);
        write(counter, number(sum(numberOf(get(counter)), numberOf(value(delta)))));
      }
      case Step.Let(String name, Datum value) -> names.put(name, value(value));
      case Step.If(Condition condition, List<Step> then, List<Step> otherwise) ->
          run(holds(condition) ? then : otherwise);
      case Step.For(String name, List<Datum> items, List<Step> body) -> {
        for (Datum item : items) {
          count();
          names.put(name, value(item));
          run(body);
        }
      }
      case Step.Require(Condition condition, Datum otherwise) -> {
        if (!holds(condition)) {
          throw new ProgramAbort(
              value(otherwise).map(Value::toUtf8).orElse("a requirement was not met"));
        }
      }
      case Step.Return(String name, Datum datum) -> {
        Optional<Value> value = value(datum);
        returnedBytes += name.length() + value.map(Value::size).orElse(0);
        if (returnedBytes > Limits.PROGRAM_RETURN_BYTES_MAX) {
          throw new ProgramAbort(
              "it returns more than "
                  + Limits.PROGRAM_RETURN_BYTES_MAX
                  + " bytes: return less, and read the rest afterwards");
        }
        returned.add(new ProgramEnd.Returning(name, value));
      }
    }
  }

  private void count() throws ProgramAbort {
    if (++steps > Limits.PROGRAM_STEPS_MAX) {
      throw new ProgramAbort(
          "it takes more than " + Limits.PROGRAM_STEPS_MAX + " steps: split it into several");
    }
  }

  private void work(long bytes) throws ProgramAbort {
    workBytes += bytes;
    if (workBytes > Limits.PROGRAM_WORK_BYTES_MAX) {
      throw new ProgramAbort(
          "it joins, compares and writes more than "
              + Limits.PROGRAM_WORK_BYTES_MAX
              + " bytes: split it into several");
    }
  }

  // --- keys ---

  private Key key(Datum datum) throws ProgramAbort {
    Key key = value(datum).map(value -> Key.wrap(value.unsafeBytes())).orElse(Key.EMPTY);
    Optional<String> complaint = Limits.complaintAbout(new Write.Computed(key));
    if (complaint.isPresent()) {
      throw new ProgramAbort(complaint.get());
    }
    return key;
  }

  private Optional<Value> get(Key key) throws ProgramAbort {
    Optional<Value> own = written.get(key);
    if (own != null) {
      return own;
    }
    if (!call.footprint().reads().contains(key)) {
      throw new ProgramAbort(new ProgramEnd.Strayed(key, false));
    }
    Optional<Value> found = held.get(key);
    if (found == null) {
      throw new IllegalStateException("no input value for " + key);
    }
    return found;
  }

  private void expire(Key key, Lifetime ttl) throws ProgramAbort {
    Optional<String> complaint = Limits.complaintAboutLifetime(ttl);
    if (complaint.isPresent()) {
      throw new ProgramAbort(complaint.get());
    }
    Optional<Value> value = get(key);
    if (value.isPresent()) {
      put(key, value, ttl);
    }
  }

  private void put(Key key, Optional<Value> value, Lifetime lifetime) throws ProgramAbort {
    write(key, value);
    lifetimes.put(key, lifetime);
  }

  private void write(Key key, Optional<Value> value) throws ProgramAbort {
    if (!call.footprint().writes().contains(key)) {
      throw new ProgramAbort(new ProgramEnd.Strayed(key, true));
    }
    Optional<String> complaint = value.flatMap(Limits::complaintAbout);
    if (complaint.isPresent()) {
      throw new ProgramAbort(complaint.get());
    }
    work(value.map(Value::size).orElse(0));
    written.put(key, value);
  }

  // --- data ---

  private Optional<Value> value(Datum datum) throws ProgramAbort {
    count();
    return switch (datum) {
      case Datum.Constant(Optional<Value> value) -> value;
      case Datum.Name(String name) -> {
        Optional<Value> value = names.get(name);
        if (value == null) {
          throw new ProgramAbort("it has no argument '" + name + "': give it one");
        }
        yield value;
      }
      case Datum.Get(Datum key) -> get(key(key));
      case Datum.Arithmetic(Datum.Operator operator, Datum left, Datum right) ->
          number(calculate(operator, numberOf(value(left)), numberOf(value(right))));
      case Datum.Join(Datum left, Datum right) -> join(value(left), value(right));
      case Datum.Tuple(List<TuplePart> parts) -> Optional.of(tuple(parts));
      case Datum.Choice(Condition condition, Datum then, Datum otherwise) ->
          value(holds(condition) ? then : otherwise);
    };
  }

  private Value tuple(List<TuplePart> parts) throws ProgramAbort {
    List<Key> all = new ArrayList<>();
    int bytes = 0;
    for (TuplePart part : parts) {
      Optional<Value> value = value(part.value());
      // Check the size before encoding as well as after, to avoid encoding an oversized value.
      checkTupleSize(value.map(Value::size).orElse(0));
      Optional<Key> encoded = part.type().encode(value);
      if (encoded.isEmpty()) {
        throw new ProgramAbort(
            "a tuple part of type %s cannot be %s: correct the value, or state its type, as in text(...)"
                .formatted(part.type().label(), value.map(v -> "'" + v + "'").orElse("nothing")));
      }
      all.add(encoded.get());
      bytes += encoded.get().size();
      checkTupleSize(bytes);
    }
    work(bytes);
    return TuplePart.concatenate(all);
  }

  private static void checkTupleSize(int bytes) throws ProgramAbort {
    if (bytes > Limits.KEY_BYTES_MAX) {
      throw new ProgramAbort(
          "a tuple has more than " + Limits.KEY_BYTES_MAX + " bytes: shorten it");
    }
  }

  private Optional<Value> join(Optional<Value> left, Optional<Value> right) throws ProgramAbort {
    byte[] first = left.map(Value::unsafeBytes).orElse(new byte[0]);
    byte[] second = right.map(Value::unsafeBytes).orElse(new byte[0]);
    if (first.length + second.length > Limits.PORTABLE_VALUE_BYTES_MAX) {
      throw new ProgramAbort("it joins more than " + Limits.PORTABLE_VALUE_BYTES_MAX + " bytes");
    }
    work(first.length + second.length);
    byte[] both = java.util.Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return Optional.of(Value.wrap(both));
  }

  private boolean holds(Condition condition) throws ProgramAbort {
    count();
    return switch (condition) {
      case Condition.Equal(Datum left, Datum right) -> {
        Optional<Value> first = value(left);
        Optional<Value> second = value(right);
        workOnBoth(first, second);
        yield first.equals(second);
      }
      case Condition.Less(Datum left, Datum right) ->
          numberOf(value(left)) < numberOf(value(right));
      case Condition.Before(Datum left, Datum right) -> {
        Optional<Value> first = value(left);
        Optional<Value> second = value(right);
        workOnBoth(first, second);
        yield java.util.Arrays.compareUnsigned(
                first.orElse(Value.EMPTY).unsafeBytes(), second.orElse(Value.EMPTY).unsafeBytes())
            < 0;
      }
      case Condition.Not(Condition inner) -> !holds(inner);
      case Condition.And(Condition left, Condition right) -> holds(left) && holds(right);
      case Condition.Or(Condition left, Condition right) -> holds(left) || holds(right);
    };
  }

  /// Counts the work of a comparison, which stops at the end of the shorter value.
  private void workOnBoth(Optional<Value> left, Optional<Value> right) throws ProgramAbort {
    work(Math.min(left.map(Value::size).orElse(0), right.map(Value::size).orElse(0)));
  }

  // --- numbers ---

  private static Optional<Value> number(long number) {
    return Optional.of(Value.number(number));
  }

  private static long numberOf(Optional<Value> value) throws ProgramAbort {
    if (value.isEmpty()) {
      return NO_NUMBER;
    }
    var number = value.get().asNumber();
    if (number.isEmpty()) {
      throw new ProgramAbort("'" + value.get() + "' is not a number of 64 bits");
    }
    return number.getAsLong();
  }

  private static long sum(long left, long right) throws ProgramAbort {
    return calculate(Datum.Operator.PLUS, left, right);
  }

  private static long calculate(Datum.Operator operator, long left, long right)
      throws ProgramAbort {
    try {
      return switch (operator) {
        case PLUS -> Math.addExact(left, right);
        case MINUS -> Math.subtractExact(left, right);
        case TIMES -> Math.multiplyExact(left, right);
        case DIVIDED_BY -> Math.divideExact(left, right);
        case MODULO -> left % right;
      };
    } catch (ArithmeticException impossible) {
      String why =
          right == 0 && operator != Datum.Operator.TIMES ? "there is no" : "64 bits do not hold";
      throw new ProgramAbort(why + " " + left + " " + operator.symbol() + " " + right);
    }
  }
}
