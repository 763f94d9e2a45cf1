package meridian.sql.routine;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The variables of a block, and through it those of the enclosing blocks.
final class Variables {
  private final Optional<Variables> outer;
  private final String label;
  private final Map<String, Variable> byName = new HashMap<>();

  /// A variable. Its value always has its type.
  static final class Variable {
    final String name;
    Datum value;
    boolean isConstant;

    /// Whether it is a RECORD, which takes the fields of each row that is assigned.
    boolean takesAnyRow;

    private Variable(String name, Datum value) {
      this.name = name;
      this.value = value;
    }
  }

  /// A variable, or one of its fields.
  ///
  /// @param field the position of the field; -1 for the whole variable
  record Slot(Variable variable, int field) {
    Datum value() {
      return field < 0 ? variable.value : ((Datum.Composite) variable.value).fields().get(field);
    }
  }

  Variables(String label) {
    this(Optional.empty(), label);
  }

  private Variables(Optional<Variables> outer, String label) {
    this.outer = outer;
    this.label = label;
  }

  Variables inner() {
    return new Variables(Optional.of(this), "");
  }

  Variable declare(String name, Datum value) {
    var variable = new Variable(name, value);
    alias(name, variable);
    return variable;
  }

  void alias(String name, Variable variable) {
    byName.put(name, variable);
  }

  /// Resolves a name, which may begin with its function's, and end with a field.
  Optional<Slot> find(List<String> name) {
    return own(name)
        .or(
            () ->
                name.size() > 1 && name.getFirst().equals(label)
                    ? own(name.subList(1, name.size()))
                    : Optional.empty())
        .or(() -> outer.flatMap(variables -> variables.find(name)));
  }

  private Optional<Slot> own(List<String> name) {
    Variable variable = byName.get(name.getFirst());
    if (variable == null || name.size() > 2) {
      return Optional.empty();
    }
    if (name.size() == 1) {
      return Optional.of(new Slot(variable, -1));
    }
    int field = variable.value instanceof Datum.Composite row ? row.indexOf(name.getLast()) : -1;
    return field < 0 ? Optional.empty() : Optional.of(new Slot(variable, field));
  }

  Slot require(List<String> name) throws SQLException {
    Optional<Slot> slot = find(name);
    if (slot.isPresent()) {
      return slot.get();
    }
    throw name.size() > 1 && find(name.subList(0, 1)).isPresent()
        ? new SQLException(
            "record \"%s\" has no field \"%s\"".formatted(name.getFirst(), name.getLast()), "42703")
        : new SQLException('"' + String.join(".", name) + "\" is not a known variable", "42601");
  }
}
