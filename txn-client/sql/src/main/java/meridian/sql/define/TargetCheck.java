package meridian.sql.define;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Checks a gateway's schema change that drops or reuses an object which PostgreSQL would leave
/// alone. H2 matches names in any letter case, and its DROP TABLE also drops views.
///
/// Release 0.3.0 documented both, so by default they only cause a warning. A statement is refused
/// if it would delete stored values, or names a schema or an enum, which that release lacked.
///
/// Without IF EXISTS or IF NOT EXISTS, PostgreSQL rejects a name in another case. No application
/// can then mean anything but the existing object, so the name matches, with a warning if it is
/// dropped.
record TargetCheck(DefinitionChange change, Consumer<String> warnings) {
  void run() {
    var statement = change.statement();
    statement.actions().forEach(this::check);
    checkTable(change.subject(), this::tolerateCase);
    if (!statement.createsSubject()) {
      change.bound().columns().stream()
          .filter(column -> column.written().isNew())
          .forEach(column -> checkColumn(column.written().column(), this::tolerateCase));
    }
  }

  private void check(SchemaAction action) {
    if (action instanceof SchemaAction.DropTable(List<String> name)) {
      String stored = change.names().relation(name);
      if (change.before().named(stored).filter(ViewDefinition.class::isInstance).isPresent()) {

        warnings.accept("DROP TABLE applies to the view " + Token.quoted(name.getLast()));
      }
      checkTable(stored, TargetCheck::checkCase);
      warnOfRelation(stored);
    } else if (action instanceof SchemaAction.Expect target
        && target.kind() != SchemaAction.ObjectKind.TABLE) {
      warnOfRelation(change.names().relation(target.name()));
    } else if (action instanceof SchemaAction.DropColumn drop) {
      checkTable(change.subject(), TargetCheck::checkCase);
      if (drop.ifExists()) {
        checkColumn(drop.name(), TargetCheck::checkCase);
      }
      warnOfRelation(change.subject());
      change.oldColumn(drop.name()).ifPresent(column -> warnOfCase(drop.name(), column.name()));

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

  private void checkColumn(String name, BiConsumer<String, String> compare) {
    change
        .oldColumn(name)
        .filter(TargetCheck::isFromGateway)
        .ifPresent(column -> compare.accept(name, column.name()));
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

  private void checkTable(String name, BiConsumer<String, String> compare) {
    // The first column shows who has created the table; either interface may have added others.
    change
        .before()
        .table(name)
        .filter(
            table ->
                change.isConditional()
                    && table.columns().stream().limit(1).anyMatch(TargetCheck::isFromGateway))
        .ifPresent(table -> compare.accept(name, table.name()));
  }

  /// JDBC keeps the case of unquoted names, which a gateway folds, so those must match in any case.
  private static boolean isFromGateway(ColumnDefinition column) {
    return !column.declared().type().isEmpty() || column.declared().userType().isPresent();
  }

  private void tolerateCase(String written, String existing) {
    if (change.names().path().hasPostgresConventions()) {
      checkCase(written, existing);
    } else {
      warnOfCase(written, existing);
    }
  }

  private void warnOfRelation(String name) {
    change.before().named(name).ifPresent(existing -> warnOfCase(name, existing.name()));
  }

  private void warnOfCase(String written, String existing) {
    if (!written.equals(existing)) {
      warnings.accept(
          "the name %s refers to the existing %s, because letter case is ignored"
              .formatted(Token.quoted(written), Token.quoted(existing)));
    }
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
