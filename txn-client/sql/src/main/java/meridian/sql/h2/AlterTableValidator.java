package meridian.sql.h2;

import java.util.Set;
import java.util.stream.Collectors;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.TableDefinition;
import org.h2.constraint.Constraint;
import org.h2.engine.SessionLocal;
import org.h2.schema.Schema;
import org.h2.table.Table;

/// Validates existing rows against the constraints that apply after an ALTER TABLE.
///
/// H2 does so for ADD CONSTRAINT, but not when a constraint comes with a new column, nor when a
/// column is converted to another type.
///
/// @param before the catalog before the change
record AlterTableValidator(SessionLocal session, Schema schema, Catalog before) {
  /// @throws org.h2.message.DbException if a row violates a constraint
  void check() {
    Set<String> known =
        before.all(TableDefinition.class).stream()
            .flatMap(table -> table.constraints().stream().map(ConstraintDefinition::name))
            .collect(Collectors.toSet());
    for (Table table : schema.getAllTablesAndViews(session)) {
      if (table instanceof KvTable kv) {
        // Converted rows are stored under a new table number.
        boolean isRewritten = !before.definitions().containsKey(kv.layout().number());
        for (Constraint constraint : kv.getConstraints()) {
          if (isRewritten || !known.contains(constraint.getName())) {
            constraint.checkExistingData(session);
          }
        }
      }
    }
  }
}
