package meridian.sql.engine.catalog;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// Finds a user's objects by their names, which may be qualified. Built-in ones take precedence.
public interface Catalog {
  Optional<Type<?>> type(List<String> name);

  Optional<Table> table(List<String> name);

  default Optional<View> view(List<String> name) {
    return Optional.empty();
  }

  /// Returns the columns that a table or a view had when the stored query that names it was
  /// written. It is empty if the name stands for the present columns.
  default Optional<List<FormerColumn>> formerColumns(List<String> name) {
    return Optional.empty();
  }

  /// A column's former name, and its present position unless it has been dropped.
  record FormerColumn(String name, OptionalInt position) {}

  /// Returns the value of the hidden column `tableoid` for the table whose rows have a type.
  default Optional<Integer> tableOid(Type<?> rowType) {
    return Optional.empty();
  }

  /// Returns the function that gives `tableoid` for a whole row, if that is of a partitioned table.
  default Optional<Overload> partitionOid(Type<?> rowType) {
    return Optional.empty();
  }

  /// Returns the oid of the table or the view whose rows have a type, or 0 if it has none.
  default int relationOid(Type<?> rowType) {
    return 0;
  }

  /// Returns the user's functions that have this name.
  List<Overload> functions(List<String> name);

  boolean hasSchema(String name);

  /// Whether names without a schema are looked up in this one.
  default boolean searches(String schema) {
    return true;
  }

  /// Returns a name without its database, which must be this catalog's.
  default List<String> local(List<String> name) {
    if (name.size() > 2) {
      throw SqlError.unsupported("the database in " + String.join(".", name), "leave it out");
    }
    return name;
  }
}
