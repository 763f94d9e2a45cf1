package meridian.sql.engine.routine;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The variables, blocks and loops that are visible at one place, from the innermost outwards.
record Names(@Nullable Names outer, String name, Meaning meaning) {
  sealed interface Meaning {}

  private record Declared(Variable variable) implements Meaning {}

  /// The start of a block or a loop, whose name is its label. The label can be empty.
  ///
  /// @param exit leaves it; absent for the routine itself
  /// @param next starts its next round; absent unless it is a loop
  record Level(Optional<Jump> exit, Optional<Jump> next) implements Meaning {}

  static Names outermost(String label) {
    return new Names(null, label, new Level(Optional.empty(), Optional.empty()));
  }

  Names inBlock(String label, Jump exit) {
    return new Names(this, label, new Level(Optional.of(exit), Optional.empty()));
  }

  Names inLoop(String label, Jump exit, Jump next) {
    return new Names(this, label, new Level(Optional.of(exit), Optional.of(next)));
  }

  Names with(Variable variable) {
    return with(variable.name(), variable);
  }

  Names with(String alias, Variable variable) {
    return new Names(this, alias, new Declared(variable));
  }

  private Stream<Names> all() {
    return Stream.iterate(this, Objects::nonNull, Names::outer);
  }

  /// Whether the innermost block already has a variable of this name.
  boolean declares(String wanted) {
    return all()
        .takeWhile(one -> one.meaning instanceof Declared)
        .anyMatch(one -> one.name.equals(wanted));
  }

  /// Finds the variable that `name` or `label.name` stands for.
  Optional<Variable> variable(List<String> parts) {
    if (parts.size() > 2) {
      return Optional.empty();
    }
    Optional<Variable> inLevel = Optional.empty();
    for (Names one = this; one != null; one = one.outer) {
      if (!(one.meaning instanceof Declared(Variable variable))) {
        if (inLevel.isPresent() && one.name.equals(parts.getFirst())) {
          return inLevel;
        }
        inLevel = Optional.empty();
      } else if (parts.size() == 1 && one.name.equals(parts.getFirst())) {
        return Optional.of(variable);
      } else if (variable.isComposite() && one.name.equals(parts.getFirst())) {
        // The second part is a field of this variable.
        return Optional.empty();
      } else if (inLevel.isEmpty() && one.name.equals(parts.getLast())) {
        inLevel = Optional.of(variable);
      }
    }
    return Optional.empty();
  }

  /// Finds the level with a label, or without one, the innermost loop.
  Optional<Level> level(Optional<String> label) {
    return all()
        .filter(one -> one.meaning instanceof Level)
        .filter(one -> label.map(one.name::equals).orElse(((Level) one.meaning).next().isPresent()))
        .map(one -> (Level) one.meaning)
        .findFirst();
  }
}
