package meridian.sql.routine;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The variables of a call, with those of the innermost block last.
final class Variables {
  private final List<Map.Entry<String, Variable>> all = new ArrayList<>();

  /// The function's name, and how many of the first variables it can qualify.
  private final String label;

  private int parameters;

  /// A variable. Its value always has its type.
  static final class Variable {
    Datum value = Datum.Scalar.NULL;
    boolean isConstant;

    /// Whether it is a RECORD, which takes the fields of each row that is assigned.
    boolean takesAnyRow;
  }

  /// A variable, or one of its fields.
  ///
  /// @param field the position of the field; -1 for the whole variable
  record Slot(Variable variable, int field) {
    Datum value() {
      return field < 0 ? variable.value : variable.value.field(field);
    }
  }

  Variables(String label) {
    this.label = label;
  }

  Variable declare(String name, Datum value) {
    var variable = new Variable();
    variable.value = value;
    alias(name, variable);
    return variable;
  }

  void alias(String name, Variable variable) {
    all.add(Map.entry(name, variable));
  }

  void endParameters() {
    parameters = all.size();
  }

  int count() {
    return all.size();
  }

  /// Forgets all but the first variables.
  void keep(int count) {
    all.subList(count, all.size()).clear();
  }

  /// Resolves a name, which may begin with its function's, and end with a field.
  Optional<Slot> find(List<String> name) {
    Optional<Slot> slot = find(name, all.size());
    return slot.isEmpty() && name.size() > 1 && name.getFirst().equals(label)
        ? find(name.subList(1, name.size()), parameters)
        : slot;
  }

  private Optional<Slot> find(List<String> name, int count) {
    for (Map.Entry<String, Variable> one : all.subList(0, count).reversed()) {
      if (one.getKey().equals(name.getFirst())) {
        int field =
            name.size() == 2 && one.getValue().value instanceof Datum.Composite row
                ? row.indexOf(name.getLast())
                : -1;
        if (name.size() == 1 || field >= 0) {
          return Optional.of(new Slot(one.getValue(), field));
        }
      }
    }
    return Optional.empty();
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
