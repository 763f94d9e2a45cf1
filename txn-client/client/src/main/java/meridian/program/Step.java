package meridian.program;

import java.util.List;

/// A statement in a [Program].
public sealed interface Step {
  /// Sets the value of a key, or deletes the key if the value is absent.
  record Put(Datum key, Datum value) implements Step {}

  /// Adds `delta` to the counter stored under a key.
  record Add(Datum key, Datum delta) implements Step {}

  /// Makes a key expire `ttlMillis` after the commit. It does nothing if the key is absent.
  record Expire(Datum key, Datum ttlMillis) implements Step {}

  /// Binds a variable to the current value of an expression.
  record Let(String name, Datum value) implements Step {}

  /// Runs `then` if the condition is true, and `otherwise` if it is false.
  record If(Condition condition, List<Step> then, List<Step> otherwise) implements Step {
    public If {
      then = List.copyOf(then);
      otherwise = List.copyOf(otherwise);
    }
  }

  /// Runs `steps` once for each item, with the variable `name` bound to that item.
  record For(String name, List<Datum> items, List<Step> steps) implements Step {
    public For {
      items = List.copyOf(items);
      steps = List.copyOf(steps);
    }
  }

  /// Aborts the program unless the condition is true. An aborted program has no effect, and the
  /// caller receives `otherwise` as the reason.
  record Require(Condition condition, Datum otherwise) implements Step {}

  /// Adds a named value to the result that the caller receives. Execution continues.
  record Return(String name, Datum value) implements Step {}
}
