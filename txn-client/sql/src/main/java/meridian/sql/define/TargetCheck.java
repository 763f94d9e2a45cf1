package meridian.sql.define;

import java.util.List;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.SearchPath;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Refuses a gateway's schema change that would drop or reuse an object whose name differs in
/// letter case. PostgreSQL would leave that object alone, but H2 matches names in any case.
record TargetCheck(DefinitionChange change) {
  void run() {
    var statement = change.statement();
    statement.actions().forEach(this::check);
    checkTable(change.subject());
    if (!statement.createsSubject()) {
      change.bound().columns().stream()
          .filter(column -> column.written().isNew())
          .forEach(column -> checkNewColumn(column.written().column()));
    }
  }

  private void check(SchemaAction action) {
    if (action instanceof SchemaAction.DropColumn drop) {
      change.oldColumn(drop.name()).ifPresent(column -> checkCase(drop.name(), column.name()));
    } else if (action instanceof SchemaAction.DropAuxiliary drop) {
      if (drop.kind() == SchemaAction.ObjectKind.SCHEMA) {
        checkSchema(drop.name().getLast());
      } else if (drop.kind() == SchemaAction.ObjectKind.TYPE) {
        checkType(drop.name());
      }
    } else if (action instanceof SchemaAction.CreateSchema(String name) && change.isConditional()) {
      checkSchema(name);
    }
  }

  private void checkNewColumn(String name) {
    change
        .oldColumn(name)
        .filter(TargetCheck::isFromGateway)
        .ifPresent(column -> checkCase(name, column.name()));
  }

  private void checkType(List<String> name) {
    SearchPath path = change.names().path();
    path.userType(name)
        .filter(type -> !path.candidates(name).contains(type.name()))
        .ifPresent(type -> checkCase(String.join(".", name), type.name()));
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
    return !column.declared().type().isEmpty() || column.declared().userType().isPresent();
  }

  private static void checkCase(String written, String existing) {
    if (!written.equals(existing)) {
      throw SqlError.unsupported(
          "the name %s beside %s, which differs only in letter case,"
              .formatted(Token.quoted(written), Token.quoted(existing)),
          "quote the existing name exactly, or choose another");
    }
  }
}
