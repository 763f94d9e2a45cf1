package meridian.sql.h2;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.sql.bind.Binder;
import meridian.sql.bind.BoundDefinition;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexDeclaration;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.define.CatalogNames;
import meridian.sql.define.DefinitionChange;
import meridian.sql.lower.BoundKeys;
import meridian.sql.syntax.ConstraintTiming;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;
import meridian.sql.types.Type;
import org.h2.api.ErrorCode;
import org.h2.constraint.Constraint;
import org.h2.message.DbException;
import org.h2.table.Column;
import org.h2.table.Table;
import org.h2.util.HasSQL;
import org.h2.value.DataType;
import org.h2.value.Value;

/// Applies a [DefinitionChange] to an engine, and maintains the partial and expression indexes,
/// which H2 does not know how to create or copy.
final class DefinitionRun {
  private final Engine engine;
  private final DefinitionChange change;

  DefinitionRun(Engine engine, BoundDefinition bound) {
    this.engine = engine;
    this.change =
        new DefinitionChange(
            bound,
            new CatalogNames(engine.searchPath()),
            engine.environment().profile(),
            engine.placement().namesDefaultTablespace());
  }

  /// Does the work that precedes H2's statement.
  void prepare(KeyConstraintDropHandler keys) throws SQLException {
    engine.placement().beginChange(change.bound().statement().actions());
    for (String sql : change.prerequisites()) {
      keys.prepare(sql);
      engine.execute(sql);
    }
    change.bound().index().ifPresent(this::create);
    refuseCircularView();
    if (change.bound().statement().actions().contains(new SchemaAction.Materialize(true))
        && !change.bound().statement().createsSubject()) {
      checkRefreshedTypes(engine.table(change.bound().subject()).orElseThrow());
    }
  }

  /// H2 lets a replaced view read itself, and then overflows the stack whenever it loads the view.
  private void refuseCircularView() {
    BoundDefinition bound = change.bound();
    if (bound.query().isEmpty()
        || bound.statement().parts(Statement.Words.class).stream()
            .noneMatch(part -> part.text().toUpperCase(Locale.ROOT).contains("REPLACE"))
        || !(engine.catalog().named(bound.subject()).orElse(null) instanceof ViewDefinition old)) {
      return;
    }
    String query = engine.session().prepare(bound.query()).getPlanSQL(HasSQL.DEFAULT_SQL_FLAGS);
    var pending =
        new ArrayDeque<>(
            List.of(new ViewDefinition(0, "", List.of(), query, List.of(), "", List.of())));
    var reached = new HashSet<ViewDefinition>();
    while (!pending.isEmpty()) {
      engine.catalog().viewsReadBy(pending.remove()).stream()
          .filter(reached::add)
          .forEach(pending::add);
    }
    if (reached.contains(old)) {
      throw new SqlError("42P17", "view " + old.name() + " would read itself");
    }
  }

  Catalog completed(Catalog extracted) {
    return change.completed(extracted);
  }

  private void create(BoundDefinition.ComputedIndex index) {
    String name = change.bound().subject();
    KvTable table =
        engine.table(name).orElseThrow(() -> new SqlError("42809", name + " is not a table"));
    if (table.getSchema().findIndex(engine.session(), index.name()) == null) {
      IndexDefinition.Kind kind =
          switch (index.written().uniqueness()) {
            case "" -> IndexDefinition.Kind.PLAIN;
            case "UNIQUE NULLS NOT DISTINCT" -> IndexDefinition.Kind.UNIQUE_WITH_NULL;
            case "UNIQUE NULLS ALL DISTINCT" -> IndexDefinition.Kind.UNIQUE_BUT_ALL_NULL;
            default -> IndexDefinition.Kind.UNIQUE;
          };
      engine.withMeta(
          () ->
              table
                  .indexes()
                  .add(
                      index.name(),
                      IndexTerms.stored(table, index.keys(), engine.searchPath()),
                      kind));
    } else if (!index.written().ifNotExists()) {
      throw DbException.get(ErrorCode.INDEX_ALREADY_EXISTS_1, index.name());
    }
  }

  /// Gives the copy that ALTER TABLE has made the indexes of the original, except those on dropped
  /// columns.
  void copyIndexes() throws SQLException {
    for (TableDefinition old : engine.catalog().table(change.bound().subject()).stream().toList()) {
      KvTable table = engine.table(old.name()).orElseThrow();
      for (IndexDefinition index : old.indexes()) {
        if (index.computed().isPresent()
            && table.getSchema().findIndex(engine.session(), index.name()) == null
            && index.places().stream()
                .allMatch(place -> table.doesColumnExist(old.columnAt(place).name()))) {
          copy(index, old, table);
        }
      }
    }
  }

  private void copy(IndexDefinition index, TableDefinition old, KvTable table) throws SQLException {
    boolean keepsTypes =
        index.places().stream()
            .map(old::columnAt)
            .allMatch(
                column ->
                    withoutLength(column.type())
                        .equals(
                            withoutLength(CatalogExtractor.type(table.getColumn(column.name())))));
    if (keepsTypes && table.layout().number() == old.number()) {
      engine.withMeta(() -> table.indexes().load(index));
      return;
    }
    IndexExpressions expressions =
        keepsTypes
            ? index.computed().orElseThrow()
            : rebound(index.computed().orElseThrow(), table);
    engine.withMeta(() -> table.indexes().add(index.name(), expressions, index.kind()));
  }

  private static String withoutLength(String type) {
    return type.replaceFirst("VARYING\\(\\d+\\)", "VARYING");
  }

  private IndexExpressions rebound(IndexExpressions old, KvTable table) throws SQLException {
    BoundKeys keys =
        Binder.translate(
                "CREATE INDEX ON main." + Token.quoted(table.getName()) + old.source(),
                engine.environment(),
                number -> Type.UNKNOWN)
            .definition()
            .flatMap(BoundDefinition::index)
            .orElseThrow()
            .keys();
    return IndexTerms.stored(table, keys, engine.searchPath());
  }

  /// Validates existing rows against the constraints that apply after an ALTER TABLE.
  ///
  /// H2 does so for ADD CONSTRAINT, but not when a constraint comes with a new column, nor when a
  /// column is converted to another type.
  ///
  /// @throws DbException if a row violates a constraint
  void checkExistingRows(KvSchema schema) {
    Catalog before = engine.catalog();
    Set<String> known =
        before.all(TableDefinition.class).stream()
            .flatMap(table -> table.constraints().stream().map(ConstraintDefinition::name))
            .collect(Collectors.toSet());
    for (Table table : schema.getAllTablesAndViews(engine.session())) {
      if (table instanceof KvTable kv) {
        // Converted rows are stored under a new table number.
        boolean isRewritten = !before.definitions().containsKey(kv.layout().number());
        for (Constraint constraint : kv.getConstraints()) {
          if (isRewritten || !known.contains(constraint.getName())) {
            constraint.checkExistingData(engine.session());
          }
        }
      }
    }
  }

  /// Whether two catalogs are the same to H2, which knows neither declarations nor auxiliary
  /// objects.
  static boolean areSameToH2(Catalog one, Catalog other) {
    List<Long> same =
        one.definitions().keySet().stream()
            .filter(number -> one.get(number).equals(other.definitions().get(number)))
            .toList();
    return knownToH2(one.without(same)).equals(knownToH2(other.without(same)));
  }

  private static List<Definition.Named> knownToH2(Catalog catalog) {
    return catalog
        .mapTables(table -> table.mapColumns(column -> column.with(ColumnDeclaration.NONE)))
        .mapTables(table -> table.mapIndexes(index -> index.with(IndexDeclaration.NONE)))
        .mapTables(table -> table.mapConstraints(one -> one.timed(ConstraintTiming.NOT_DEFERRABLE)))
        .all(Definition.Named.class);
  }

  /// Drops one materialized view whose query CASCADE has dropped, and returns whether there was
  /// one.
  boolean dropMaterializedOrphan() throws SQLException {
    for (TableDefinition old : engine.catalog().all(TableDefinition.class)) {
      Optional<KvTable> table = engine.table(old.name());
      String query = MaterializedViews.queryName(old.name());
      if (MaterializedViews.hasQuery(engine.catalog(), old)
          && table.isPresent()
          && table.get().getSchema().findTableOrView(engine.session(), query) == null) {
        engine.execute("DROP TABLE " + Token.quoted(old.name()) + " CASCADE");
        return true;
      }
    }
    return false;
  }

  /// Refuses a refresh that would round values, because a view that the query reads has been
  /// replaced.
  private void checkRefreshedTypes(KvTable table) {
    Table query =
        table
            .getSchema()
            .getTableOrView(engine.session(), MaterializedViews.queryName(table.getName()));
    for (Column given : query.getColumns()) {
      Column column = table.getColumn(given.getColumnId());
      int type = column.getType().getValueType();
      boolean isWider =
          Value.getHigherOrder(type, given.getType().getValueType()) != type
              || (type == Value.NUMERIC
                  && given.getType().getScale() > column.getType().getScale());
      if (isWider && !DataType.isCharacterStringType(type)) {
        throw new SqlError(
            "0A000",
            "the query of materialized view %s now gives column %s the wider type %s: drop the materialized view, and create it again"
                .formatted(table.getName(), column.getName(), given.getType().getTraceSQL()));
      }
    }
  }
}
