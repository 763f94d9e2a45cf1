package meridian.sql.engine.define;

import java.util.List;
import java.util.stream.Stream;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.TableDefinition.Contents;
import meridian.sql.catalog.Temporary;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.system.KeyTexts;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StorageParameters;
import meridian.sql.syntax.TableAction;
import meridian.sql.syntax.Tuning;

/// Checks the actions that have no effect on the rows, so that none succeeds where PostgreSQL's
/// fails.
record Tunings(Draft draft) {
  void apply(SchemaStatement.Tune statement) {
    SchemaStatement.Target target = statement.target();
    draft
        .lookup()
        .ifFound(target, statement.ifExists(), _ -> check(target.name(), statement.tuning()));
  }

  /// @param name that of a relation, unless the action changes an owner
  void check(List<String> name, Tuning tuning) {
    Lookup lookup = draft.lookup();
    switch (tuning) {
      case Tuning.Owner(var role) -> role.ifPresent(lookup::requireRole);
      case Tuning.Parameters(var names) ->
          StorageParameters.requireOwner(names, owner(lookup.relation(name)));
      case Tuning.Cluster(String index) -> checkCluster(lookup.table(name, "CLUSTER ON"), index);
      case Tuning.Logging(boolean isLogged) ->
          checkLogging(lookup.relation(name).definition(), isLogged);
    }
  }

  private static String owner(Names.Entry relation) {
    if (relation.index().isPresent()) {
      return KeyTexts.method(relation.index().get());
    }
    return switch (relation.definition()) {
      case TableDefinition table ->
          table.isPartitioned() ? StorageParameters.PARTITIONED : StorageParameters.TABLE;
      case ViewDefinition _ -> StorageParameters.VIEW;
      default ->
          throw SqlState.WRONG_OBJECT_TYPE.error(
              "\"%s\" has no storage parameters", relation.name().name());
    };
  }

  private void checkCluster(TableDefinition table, String name) {
    Names.Entry entry =
        draft
            .names()
            .relation(new QualifiedName(draft.names().of(table).schema(), name))
            .orElseThrow(
                () ->
                    SqlState.UNDEFINED_OBJECT.error(
                        "index \"%s\" for table \"%s\" does not exist", name, table.name()));
    IndexDefinition index =
        entry
            .index()
            .filter(_ -> entry.definition().number() == table.number())
            .orElseThrow(
                () ->
                    SqlState.WRONG_OBJECT_TYPE.error(
                        "\"%s\" is not an index for table \"%s\"", name, table.name()));
    if (table.isPartitioned()
        || !index.isFilled()
        || !KeyTexts.method(index).matches("btree|gist")
        || index.computed().flatMap(IndexExpressions::predicate).isPresent()) {
      throw SqlError.unsupported("CLUSTER ON the index " + name, "leave it out");
    }
  }

  /// PostgreSQL lets no logged table reference an unlogged one.
  private void checkLogging(Definition relation, boolean isLogged) {
    if (Temporary.has(relation.number())) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "cannot change logged status of a temporary relation");
    }
    if (relation instanceof ViewDefinition
        || (relation instanceof TableDefinition table && table.isMaterializedView())) {
      throw SqlState.WRONG_OBJECT_TYPE.error("cannot change logged status of a view");
    }
    if (!(relation instanceof TableDefinition table) || table.isUnlogged() != isLogged) {
      return;
    }
    draft.stored().require(Extent.WHOLE);
    for (TableDefinition other : draft.stored().all(TableDefinition.class)) {
      if (other.number() != table.number()
          && other.isUnlogged() == isLogged
          && (isLogged
              ? new Tables(draft).references(table, other)
              : new Tables(draft).references(other, table))) {
        throw SqlState.INVALID_TABLE_DEFINITION.error(
            "could not change table \"%s\" to %s table \"%s\"",
            table.name(),
            isLogged
                ? "logged because it references unlogged"
                : "unlogged because it is referenced by logged",
            other.name());
      }
    }
  }

  /// Records SET LOGGED or SET UNLOGGED. As in PostgreSQL, the other actions of the statement do
  /// not see it, and a partitioned table ignores it.
  void recordLogging(SchemaStatement.AlterTable statement) {
    List<Boolean> changes =
        statement.actions().stream()
            .flatMap(
                action ->
                    action instanceof TableAction.Tune(Tuning.Logging(boolean isLogged))
                        ? Stream.of(isLogged)
                        : Stream.empty())
            .toList();
    if (changes.size() > 1) {
      throw SqlError.unsupported("changing the logged status twice", "use two statements");
    }
    if (!changes.isEmpty()
        && draft.lookup().relation(statement.name()).definition() instanceof TableDefinition table
        && !table.isPartitioned()) {
      draft.put(table.holding(changes.getFirst() ? Contents.WRITTEN : Contents.UNLOGGED));
    }
  }

  /// Checks SET STORAGE or SET COMPRESSION.
  void requireVariableLength(ColumnDefinition column) {
    Type<?> type = draft.catalog().field(column).type().base();
    boolean isVariable =
        switch (type.category()) {
          case ARRAY, COMPOSITE -> true;
          default ->
              type.name().matches("text|varchar|bpchar|citext|bytea|numeric|jsonb?|inet|cidr");
        };
    if (!isVariable) {
      throw SqlError.unsupported("TOAST storage for the type " + type, "leave it out");
    }
  }
}
