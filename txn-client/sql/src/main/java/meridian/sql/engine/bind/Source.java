package meridian.sql.engine.bind;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.engine.tree.Scalar;

/// An item of FROM, as names see it.
///
/// @param name its alias, or its name with any schema; empty for a join without an alias
/// @param wholeRow the value of its bare name
/// @param showsColumns false within a join, whose own source then has the unqualified names
/// @param primaryKey the columns on which all its others depend; empty if there are none
record Source(
    List<String> name,
    List<Output> columns,
    Optional<Scalar> wholeRow,
    boolean showsColumns,
    List<Scalar> primaryKey) {

  static Source unnamed(List<Output> columns) {
    return new Source(List.of(), columns, Optional.empty(), true, List.of());
  }

  Source withinJoin() {
    return new Source(name, columns, wholeRow, false, primaryKey);
  }

  boolean isNamed(List<String> qualifier) {
    return !name.isEmpty()
        && name.getLast().equals(qualifier.getLast())
        && (qualifier.size() == 1 || name.equals(qualifier));
  }

  Stream<Scalar> find(String column) {
    return columns.stream().filter(one -> one.name().equals(column)).map(Output::value);
  }
}
