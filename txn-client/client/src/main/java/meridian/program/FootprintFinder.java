package meridian.program;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.model.Write;

/// Internal: finds the keys that a program accesses in any branch, as far as they can be determined
/// without reading values.
final class FootprintFinder {
  /// The value of an expression, if it is statically known.
  private sealed interface Guess {
    record Known(Optional<Value> value) implements Guess {}

    record Unknown() implements Guess {}
  }

  private static final Guess UNKNOWN = new Guess.Unknown();

  /// Bounds recursion to avoid a stack overflow. A program with deeper nesting cannot be sent
  /// anyway.
  private static final int DEPTH_MAX = 200;

  private final SortedSet<Key> reads = new TreeSet<>();
  private final SortedSet<Key> writes = new TreeSet<>();
  private final SortedSet<Key> deletions = new TreeSet<>();
  private Map<String, Guess> names = new TreeMap<>();
  private int steps;
  private int depth;
  private boolean isComplete = true;

  FootprintFinder(SortedMap<String, Value> arguments) {
    arguments.forEach((name, value) -> names.put(name, new Guess.Known(Optional.of(value))));
  }

  Footprint find(Program program) {
    walk(program.steps());
    SortedSet<Key> changed = new TreeSet<>(writes);
    changed.addAll(deletions);
    return new Footprint(reads, changed);
  }

  /// Returns the keys that the program may delete, and to which no run can give a value.
  Set<Key> onlyDeleted() {
    SortedSet<Key> keys = new TreeSet<>(deletions);
    keys.removeIf(key -> !isComplete() || writes.contains(key));
    return keys;
  }

  /// Whether the footprint contains every key that the program can access, for any inputs.
  boolean isComplete() {
    return isComplete && steps <= Limits.PROGRAM_STEPS_MAX;
  }

  /// Returns the number of steps analyzed, which is an upper bound for any run.
  int steps() {
    return Math.min(steps, Limits.PROGRAM_STEPS_MAX);
  }

  /// Counts a step, and returns whether the analysis has exceeded the step limit of a run.
  private boolean exceedsStepLimit() {
    return ++steps > Limits.PROGRAM_STEPS_MAX;
  }

  private void walk(List<Step> list) {
    for (Step step : list) {
      if (exceedsStepLimit()) {
        return;
      }
      walk(step);
    }
  }

  private void walk(Step step) {
    switch (step) {
      case Step.Put(Datum key, Datum value) -> {
        boolean deletes = guess(value).equals(new Guess.Known(Optional.empty()));
        touch(key, deletes ? deletions : writes);
      }
      case Step.Add(Datum key, Datum delta) -> {
        guess(delta);
        touch(key, reads);
        touch(key, writes);
      }
      case Step.Expire(Datum key, Datum ttlMillis) -> {
        guess(ttlMillis);
        touch(key, reads);
        touch(key, writes);
      }
      case Step.Let(String name, Datum value) -> names.put(name, guess(value));
      case Step.If(Condition condition, List<Step> then, List<Step> otherwise) -> {
        visit(condition);
        Map<String, Guess> before = new TreeMap<>(names);
        walk(then);
        Map<String, Guess> afterThen = names;
        names = before;
        walk(otherwise);
        afterThen.forEach((name, guess) -> names.merge(name, guess, FootprintFinder::either));
      }
      case Step.For(String name, List<Datum> items, List<Step> body) -> {
        for (Datum item : items) {
          if (exceedsStepLimit()) {
            return;
          }
          names.put(name, guess(item));
          walk(body);
        }
      }
      case Step.Require(Condition condition, Datum otherwise) -> {
        visit(condition);
        guess(otherwise);
      }
      case Step.Return(String name, Datum value) -> guess(value);
    }
  }

  private static Guess either(Guess one, Guess other) {
    return one.equals(other) ? one : UNKNOWN;
  }

  private void touch(Datum key, SortedSet<Key> where) {
    switch (guess(key)) {
      case Guess.Known(Optional<Value> value) -> {
        Key touched = value.map(v -> Key.wrap(v.unsafeBytes())).orElse(Key.EMPTY);
        if (Limits.complaintAbout(new Write.Computed(touched))
            .isEmpty()) { // an invalid key aborts the program instead
          where.add(touched);
        }
      }
      case Guess.Unknown unknown -> isComplete = false;
    }
  }

  private void visit(Condition condition) {
    if (exceedsStepLimit() || depth > DEPTH_MAX) {
      return;
    }
    depth++;
    switch (condition) {
      case Condition.Equal(Datum left, Datum right) -> guess(left, right);
      case Condition.Less(Datum left, Datum right) -> guess(left, right);
      case Condition.Before(Datum left, Datum right) -> guess(left, right);
      case Condition.Not(Condition inner) -> visit(inner);
      case Condition.And(Condition left, Condition right) -> {
        visit(left);
        visit(right);
      }
      case Condition.Or(Condition left, Condition right) -> {
        visit(left);
        visit(right);
      }
    }
    depth--;
  }

  private void guess(Datum left, Datum right) {
    guess(left);
    guess(right);
  }

  private Guess guess(Datum datum) {
    if (exceedsStepLimit() || depth > DEPTH_MAX) {
      return UNKNOWN;
    }
    depth++;
    Guess guess = evaluate(datum);
    depth--;
    return guess;
  }

  private Guess evaluate(Datum datum) {
    return switch (datum) {
      case Datum.Constant(Optional<Value> value) -> new Guess.Known(value);
      case Datum.Name(String name) -> names.getOrDefault(name, UNKNOWN);
      case Datum.Get(Datum key) -> {
        touch(key, reads);
        yield UNKNOWN;
      }
      case Datum.Arithmetic(Datum.Operator operator, Datum left, Datum right) ->
          combine(new Datum.Arithmetic(operator, known(left), known(right)));
      case Datum.Join(Datum left, Datum right) ->
          combine(new Datum.Join(known(left), known(right)));
      case Datum.Tuple(List<TuplePart> parts) ->
          combine(
              new Datum.Tuple(
                  parts.stream()
                      .map(part -> new TuplePart(part.type(), known(part.value())))
                      .toList()));
      case Datum.Choice(Condition condition, Datum then, Datum otherwise) -> {
        visit(condition);
        yield either(guess(then), guess(otherwise));
      }
    };
  }

  /// Returns the expression as a constant if its value is statically known. Otherwise returns an
  /// undefined variable, so that evaluating it fails.
  private Datum known(Datum datum) {
    return guess(datum) instanceof Guess.Known(Optional<Value> value)
        ? new Datum.Constant(value)
        : new Datum.Name("");
  }

  /// Evaluates an expression over constants with the interpreter.
  private static Guess combine(Datum datum) {
    ProgramCall call =
        new ProgramCall(
            Program.of(new Step.Return("", datum)), new java.util.TreeMap<>(), Footprint.NONE);
    return new ProgramInterpreter(call, new TreeMap<>()).end()
            instanceof ProgramEnd.Returned(var values)
        ? new Guess.Known(values.getFirst().value())
        : UNKNOWN;
  }
}
