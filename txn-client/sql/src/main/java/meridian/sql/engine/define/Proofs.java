package meridian.sql.engine.define;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.client.Snapshot;
import meridian.model.Key;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.Definer;
import meridian.sql.engine.Execution;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.RowExpression;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.table.Backfill;
import meridian.sql.engine.table.StoredRow;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.syntax.SqlError;

/// Establishes requirements for the rows that were stored before their guards. Each method returns
/// false if another session has removed the guard.
record Proofs(Definer definer, Catalog catalog, TableDefinition table) {
  boolean prove(Requirement requirement, String guard) {
    return switch (requirement) {
      case Requirement.Values values ->
          compute(Lookup.column(table, guard), values.column().name());
      case Requirement.Entries entries ->
          fill(table.indexNamed(guard).orElseThrow(), entries.index().name());
      case Requirement.Condition condition ->
          validate(guard, condition.subject(), then -> checker(condition, then));
      case Requirement.Parents(ConstraintDefinition.ForeignKey key) ->
          validate(
              guard,
              "foreign key " + Names.of(key),
              _ -> (rows, page) -> rows.checkForeignKey(key, page));
    };
  }

  /// A hidden column that is not generated has its constant in the rows that predate it.
  private boolean compute(ColumnDefinition hidden, String name) {
    return !(hidden.filling() instanceof ColumnDefinition.Filling.Generated)
        || new RowPass(definer, table.number(), now -> now.columnNamed(hidden.name()).isPresent())
            .run(
                "computing " + table.name() + "." + name,
                Optional.of(SqlKeyLayout.conversionPosition(table.number(), hidden.place())),
                Backfill::regenerate);
  }

  /// Writes the entries of an index. All sessions maintain it and none reads it, so each row gets
  /// the same entry from this pass as from its next writer.
  boolean fill(IndexDefinition index, String name) {
    var pass = new RowPass(definer, table.number(), now -> now.index(index.number()).isPresent());
    String activity =
        "indexing %s(%s)"
            .formatted(table.name(), String.join(", ", table.columnNames(index.places())));
    RowPass.PageWork enter = (rows, page) -> rows.enter(page, index.number());
    try {
      // The build may have been begun by release 0.5.0, which overwrites the entries of duplicates.
      return pass.run(
              activity,
              Optional.of(SqlKeyLayout.fillPosition(table.number(), index.number())),
              enter)
          && (index.kind() == IndexDefinition.Kind.PLAIN
              || pass.run(activity + ", verifying", Optional.empty(), enter));
    } catch (SqlError failed) {
      throw RowErrors.ofStoredRow(failed, _ -> catalog.qualified(name).name());
    }
  }

  /// Checks all rows in one snapshot that has the guard. In several, a row could move to a key that
  /// the check has passed.
  private boolean validate(
      String guard, String subject, Function<Execution, RowPass.PageWork> checks) {
    try (Snapshot snapshot = definer.database().snapshotOfSession()) {
      Key from = Key.EMPTY;
      for (long done = 0; ; ) {
        Key start = from;
        Optional<Page> page = definer.read(snapshot, then -> validate(start, guard, checks, then));
        if (page.isEmpty() || page.get().rows() == 0) {
          return page.isPresent();
        }
        done += page.get().rows();
        from = page.get().next();
        definer.steps().advance("validating " + subject, done);
      }
    }
  }

  private record Page(int rows, Key next) {}

  private Optional<Page> validate(
      Key from, String guard, Function<Execution, RowPass.PageWork> checks, Execution then) {
    if (then.catalog()
        .stored()
        .table(table.number())
        .flatMap(one -> one.constraint(guard))
        .isEmpty()) {
      return Optional.empty();
    }
    var rows = new Backfill(then.catalog().table(table.number()), then);
    List<StoredRow> page = rows.page(from, Math.min(Batches.SIZE, definer.steps().rows()));
    checks.apply(then).accept(rows, page);
    return Optional.of(
        new Page(page.size(), page.isEmpty() ? from : rows.key(page.getLast()).next()));
  }

  private RowPass.PageWork checker(Requirement.Condition condition, Execution then) {
    TableDescription description = then.catalog().table(table.number()).description();
    var holds =
        new RowExpression(
            TableRules.bind(
                SchemaRunner.bound(then),
                description,
                condition.sql(),
                Optional.of(TableRules.CONDITION)),
            TableRules.row(description).fields().orElseThrow());
    return (_, page) -> {
      for (StoredRow row : page) {
        if (holds.evaluate(row.values(), then) instanceof Boolean result && !result) {
          throw condition.refusal().of(description, row.values(), then);
        }
      }
    };
  }
}
