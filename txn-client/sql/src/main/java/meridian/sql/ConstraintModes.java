package meridian.sql;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.dialect.ConstraintNames;
import meridian.sql.syntax.Control;

/// Resolves the names of SET CONSTRAINTS.
record ConstraintModes(SqlSession session) {
  /// Returns the stored names of the constraints; none for ALL.
  List<String> names(Control.SetConstraints statement) throws SQLException {
    var stored = new ArrayList<String>();
    if (!statement.names().isEmpty()) {
      session.refresh();
    }
    for (List<String> name : statement.names()) {
      stored.addAll(matches(name, statement.defers()));
    }
    return stored;
  }

  /// Returns the constraints of that name in the first schema that has any.
  private List<String> matches(List<String> name, boolean defers) throws SQLException {
    SearchPath path = session.searchPath();
    Catalog catalog = path.catalog();
    var found = new ArrayList<String>();
    for (String schema : path.searched(name)) {
      for (TableDefinition table : catalog.all(TableDefinition.class)) {
        if (catalog.qualified(table.name()).schema().equals(catalog.schema(schema).orElse(""))) {
          for (String one : ConstraintNames.stored(table, name.getLast()).stream().toList()) {
            if (defers && !table.constraint(one).orElseThrow().timing().isDeferrable()) {
              throw new SQLException(
                  "constraint \"" + name.getLast() + "\" is not deferrable", "42809");
            }
            found.add(one);
          }
        }
      }
      if (!found.isEmpty()) {
        return found;
      }
    }
    throw new SQLException("constraint \"" + name.getLast() + "\" does not exist", "42704");
  }
}
