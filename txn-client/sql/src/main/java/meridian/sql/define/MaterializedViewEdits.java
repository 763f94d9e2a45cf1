package meridian.sql.define;

import java.util.List;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;

/// Creates, refreshes and drops [MaterializedViews], and keeps other statements from treating them
/// as tables.
record MaterializedViewEdits(DefinitionChange change) {
  void checkTargets() {
    Statement.Utility statement = change.statement();
    boolean altersStructure =
        !statement.createsSubject()
            && !statement.parts().stream().allMatch(Statement.Index.class::isInstance);
    for (SchemaAction action : statement.actions()) {
      if (action instanceof SchemaAction.DropTable(List<String> name)) {
        refuse(change.names().relation(name), "use DROP MATERIALIZED VIEW");
      } else if (action instanceof SchemaAction.Reference key) {
        refuse(change.names().relation(key.parent()), "a foreign key must reference a table");
      }
      altersStructure &=
          !(action instanceof SchemaAction.Rename || action instanceof SchemaAction.RenameColumn);
      altersStructure |= action instanceof SchemaAction.KeyFromIndex;
    }
    if (altersStructure) {
      refuse(change.subject(), "drop it, and create it again");
    }
  }

  private boolean isMaterialized(String name) {
    return change.before().table(name).filter(TableDefinition::isMaterializedView).isPresent();
  }

  private void refuse(String name, String remedy) {
    if (isMaterialized(name)) {
      throw new SqlError("42809", Token.quoted(name) + " is a materialized view: " + remedy);
    }
  }

  private void require(String name) {
    if (!isMaterialized(name)) {
      throw new SqlError("42809", Token.quoted(name) + " is not a materialized view");
    }
  }

  private static String query(String name) {
    return Token.quoted(MaterializedViews.queryName(name));
  }

  Stream<String> materialize(boolean hasData) {
    String name = change.subject();
    if (change.statement().createsSubject()) {
      // H2 reports a name that is taken.
      return change.before().named(name).isPresent()
          ? Stream.empty()
          : Stream.of("CREATE VIEW " + query(name) + " AS " + change.bound().query());
    }
    require(name);
    String clear = "DELETE FROM " + Token.quoted(name);
    return hasData
        ? Stream.of(clear, "INSERT INTO " + Token.quoted(name) + " SELECT * FROM " + query(name))
        : Stream.of(clear);
  }

  Stream<String> drop(String name) {
    if (!change.before().hasRelation(name)) {
      return Stream.empty();
    }
    require(name);
    return Stream.of("DROP VIEW IF EXISTS " + query(name));
  }

  Stream<String> rename(String from, String to) {
    return isMaterialized(from) && !from.equalsIgnoreCase(to)
        ? Stream.of("ALTER VIEW " + query(from) + " RENAME TO " + query(to))
        : Stream.empty();
  }

  Catalog completed(Catalog catalog) {
    for (SchemaAction action : change.actions()) {
      if (action instanceof SchemaAction.Materialize(boolean hasData)) {
        TableDefinition table =
            CatalogNames.table(catalog, change.subject())
                .holding(
                    hasData
                        ? TableDefinition.Contents.MATERIALIZED
                        : TableDefinition.Contents.UNPOPULATED);
        return change.statement().createsSubject() ? created(catalog, table) : catalog.with(table);
      }
    }
    return catalog;
  }

  private static Catalog created(Catalog catalog, TableDefinition table) {
    var view =
        (ViewDefinition) catalog.named(MaterializedViews.queryName(table.name())).orElseThrow();
    List<ColumnDeclaration> declared =
        table.columns().stream().map(ColumnDefinition::declared).toList();
    // CREATE TABLE AS marks columns by comments, against values that this query cannot give.
    return catalog
        .with(table.mapColumns(ColumnDefinition::withoutComment))
        .with(
            declared.stream().allMatch(ColumnDeclaration.NONE::equals)
                ? view
                : view.with(declared));
  }
}
