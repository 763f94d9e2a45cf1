package meridian.sql.define;

import java.util.List;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Ddl;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;

/// Refuses a gateway's schema change that would drop or reuse an object which PostgreSQL would
/// leave alone. H2 matches names in any letter case, and its DROP TABLE also drops views.
public record TargetCheck(DefinitionChange change) {
  void run() {
    var statement = change.bound().statement();
    if (statement.createsSubject() && statement.isConditional()) {
      checkTable(change.subject());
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
    } else if (action instanceof SchemaAction.DropColumn drop) {
      checkTable(change.subject());
      change
          .before()
          .table(change.subject())
          .flatMap(table -> table.columnNamed(drop.name()))
          .filter(TargetCheck::isFromGateway)
          .ifPresent(column -> checkCase(drop.name(), column.name()));
    } else if (action instanceof SchemaAction.DropAuxiliary drop
        && drop.kind() == SchemaAction.ObjectKind.SCHEMA) {
      checkSchema(drop.name().getLast());
    } else if (action instanceof SchemaAction.CreateSchema(String name) && change.isConditional()) {
      checkSchema(name);
    }
  }

  private void checkSchema(String name) {
    change.before().schema(name).ifPresent(existing -> checkCase(name, existing));
  }

  private void checkTable(String name) {
    change.before().table(name).ifPresent(table -> checkName(name, table));
  }

  /// Refuses a name that has found a gateway's table only because letter case is ignored.
  public static void checkName(String name, TableDefinition table) {
    // The first column shows who has created the table; either interface may have added others.
    if (table.columns().stream().limit(1).anyMatch(TargetCheck::isFromGateway)) {
      checkCase(name, table.name());
    }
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
