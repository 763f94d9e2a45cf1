package meridian.sql.bind;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import meridian.sql.lower.Field;
import meridian.sql.lower.Typed;

/// An item of a FROM clause, as its name makes it visible.
///
/// @param at its offset in the statement
/// @param hidden the columns that `*` does not select
/// @param key the columns of its primary key, if it is a table with one
/// @param witness a column that is NULL only where an outer join has found no row
/// @param isOptional whether an outer join may find no row
record Range(
    int at,
    String name,
    List<Field> fields,
    List<Field> hidden,
    List<Field> key,
    Optional<Typed> witness,
    boolean isOptional) {
  Range(int at, String name, List<Field> fields, List<Field> hidden) {
    this(at, name, fields, hidden, List.of(), Optional.empty(), false);
  }

  Range optional() {
    return new Range(at, name, fields, hidden, key, witness, true);
  }

  Range witnessedBy(Typed column) {
    return new Range(at, name, fields, hidden, key, Optional.of(column), false);
  }

  Range map(UnaryOperator<Typed> change) {
    return new Range(
        at,
        name,
        map(fields, change),
        map(hidden, change),
        map(key, change),
        witness.map(change),
        isOptional);
  }

  static List<Field> map(List<Field> fields, UnaryOperator<Typed> change) {
    return fields.stream().map(field -> field.with(change.apply(field.value()))).toList();
  }
}
