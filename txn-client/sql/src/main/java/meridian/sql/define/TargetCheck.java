package meridian.sql.define;

import java.util.List;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Ddl;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;

/// Refuses a gateway's schema change that would drop or reuse an object which PostgreSQL would
/// leave alone. H2 matches names in any letter case, and its DROP TABLE also drops views.
///
/// Without IF EXISTS or IF NOT EXISTS, PostgreSQL rejects a name in another case. No application
/// can then mean anything but the existing object, so the name matches.
record TargetCheck(DefinitionChange change) {
  void run() {
    var statement = change.bound().statement();
    checkTable(change.subject());
    if (!statement.createsSubject()) {
      change.bound().columns().stream()
          .filter(column -> column.written().isNew())
          .forEach(column -> checkColumn(column.written().column()));
    }
    statement.actions().forEach(this::check);
  }

  private void check(SchemaAction action) {
    if (action instanceof SchemaAction.DropTable(List<String> name)) {
      String stored = change.names().relation(name);
      if (change.before().named(stored).filter(ViewDefinition.class::isInstance).isPresent()) {
        throw new SqlError("42809", Ddl.quoted(name.getLast()) + " is not a table: use DROP VIEW");
      }
      checkTable(stored);
    } else if (action instanceof SchemaAction.DropColumn drop && drop.ifExists()) {
      checkColumn(drop.name());
    } else if (action instanceof SchemaAction.DropAuxiliary drop
        && drop.kind() == SchemaAction.ObjectKind.SCHEMA) {
      checkSchema(drop.name().getLast());
    } else if (action instanceof SchemaAction.CreateSchema(String name) && change.isConditional()) {
      checkSchema(name);
    }
  }

  private void checkColumn(String name) {
    change
        .before()
        .table(change.subject())
        .flatMap(table -> table.columnNamed(name))
        .filter(TargetCheck::isFromGateway)
        .ifPresent(column -> checkCase(name, column.name()));
  }

  private void checkSchema(String name) {
    change.before().schema(name).ifPresent(existing -> checkCase(name, existing));
  }

  private void checkTable(String name) {
    // The first column shows who has created the table; either interface may have added others.
    change
        .before()
        .table(name)
        .filter(
            table ->
                change.isConditional()
                    && table.columns().stream().limit(1).anyMatch(TargetCheck::isFromGateway))
        .ifPresent(table -> checkCase(name, table.name()));
  }

  /// JDBC keeps the case of unquoted names, which a gateway folds, so those must match in any case.
  private static boolean isFromGateway(ColumnDefinition column) {
    return !column.declared().type().isEmpty() || column.declared().enumType().isPresent();
  }

  private static void checkCase(String written, String existing) {
    if (!written.equals(existing)) {
      throw SqlError.unsupported(
          "the name %s beside %s, which differs only in letter case,"
              .formatted(Ddl.quoted(written), Ddl.quoted(existing)),
          "quote the existing name exactly, or choose another");
    }
  }
}
