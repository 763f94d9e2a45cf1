package meridian.sql.h2;

import java.sql.SQLException;
import java.util.List;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.Unique;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintReferential;
import org.h2.index.Index;
import org.h2.index.IndexType;
import org.h2.message.DbException;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.util.StringUtils;

/// Drops an index or key constraint on which a foreign key, or the order of the rows, depends.
///
/// H2 lets a foreign key share any index on its columns. It then refuses to drop that index, and
/// keeps the index of a dropped key, which continues to reject duplicates.
record KeyConstraintDropHandler(Engine engine, KvSchema schema) {
  /// Before DROP INDEX, gives the foreign keys that use the index their own indexes.
  void prepare(String sql) {
    if (sql.regionMatches(true, 0, "DROP INDEX ", 0, 11)
        && schema.findIndex(
                engine.session(), Lexer.tokens(sql, Profile.JDBC).reversed().get(1).value())
            instanceof KvIndex index
        && !index.getIndexType().getBelongsToConstraint()) {
      engine.withMeta(() -> moveForeignKeysOff(index));
    }
  }

  /// After a statement, drops the indexes of dropped key constraints that H2 has kept for foreign
  /// keys.
  void dropIndexes() {
    for (TableDefinition old : engine.catalog().all(TableDefinition.class)) {
      for (KvTable table : kept(old)) {
        for (KvIndex index : table.namedIndexes()) {
          if (index.getIndexType().getBelongsToConstraint()
              && old.constraints(Unique.class).stream()
                  .anyMatch(key -> key.index() == index.number())
              && table.keyOf(index).isEmpty()) {
            engine.withMeta(
                () -> {
                  moveForeignKeysOff(index);
                  engine.database().removeSchemaObject(engine.session(), index);
                });
          }
        }
      }
    }
  }

  /// Rejects a statement without CASCADE that dropped a referenced column. H2 silently drops the
  /// foreign keys that reference it.
  void refuseLostForeignKeys() {
    for (TableDefinition old : engine.catalog().all(TableDefinition.class)) {
      for (var key : old.constraints(ConstraintDefinition.ForeignKey.class)) {
        if (schema.findConstraint(engine.session(), key.name()) == null
            && key.places().stream().allMatch(place -> hasColumn(old, place))) {
          throw DbException.fromUser(
              "2BP01",
              "foreign key %s of table %s references the column: drop it first, or add CASCADE"
                  .formatted(key.name(), old.name()));
        }
      }
    }
  }

  private boolean hasColumn(TableDefinition old, int place) {
    String name = old.columnAt(place).name();
    return engine.table(old.name()).filter(table -> table.doesColumnExist(name)).isPresent();
  }

  /// Returns the tables that must be rewritten because their PRIMARY KEY constraint was dropped:
  /// either their rows are still keyed by it, or a UNIQUE constraint has inherited its index.
  List<KvTable> tablesToCopy() {
    return engine.catalog().all(TableDefinition.class).stream()
        .filter(old -> old.primaryKey().isPresent())
        .flatMap(old -> kept(old).stream())
        .filter(table -> !table.hasPrimaryKey())
        .filter(table -> table.primary().isPresent() || table.findPrimaryKey() != null)
        .toList();
  }

  /// Rewrites a table so that its rows are keyed by row number. An ALTER COLUMN with USING makes H2
  /// copy the rows, although no type changes.
  void copy(KvTable table) throws SQLException {
    Column column =
        table.primary().map(Index.class::cast).orElseGet(table::getPrimaryKey).getColumns()[0];
    for (Column one : table.getColumns()) {
      one.setPrimaryKey(false);
    }
    String name = StringUtils.quoteIdentifier(column.getName());
    engine.execute(
        "ALTER TABLE %s ALTER COLUMN %s SET DATA TYPE %s USING %s"
            .formatted(
                StringUtils.quoteIdentifier(table.getName()),
                name,
                CatalogExtractor.type(column),
                name));
  }

  /// Returns the table for an earlier definition, or an empty list if the statement has dropped,
  /// renamed or copied it.
  private List<KvTable> kept(TableDefinition old) {
    return engine.table(old.name()).stream()
        .filter(table -> table.layout().number() == old.number())
        .toList();
  }

  /// Gives each foreign key that uses an index a plain index of its own.
  private void moveForeignKeysOff(KvIndex shared) {
    var table = (KvTable) shared.getTable();
    for (Constraint constraint : table.getConstraints()) {
      if (constraint instanceof ConstraintReferential key && key.usesIndex(shared)) {
        IndexType type = IndexType.createNonUnique(true);
        type.setBelongsToConstraint(true);
        String name = schema.getUniqueIndexName(engine.session(), table, key.getName() + "_INDEX_");
        int id = engine.database().allocateObjectId();
        IndexColumn[] columns = key.getColumns();
        key.setIndex(table.indexes().add(engine.session(), name, id, columns, 0, type), true);
        schema.freeUniqueName(name);
      }
    }
  }
}
