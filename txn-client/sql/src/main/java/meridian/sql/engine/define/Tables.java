package meridian.sql.engine.define;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.TableDefinition.Contents;
import meridian.sql.catalog.Temporary;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.schema.StoredQuery;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.From;
import meridian.sql.syntax.PlacementClause;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SchemaStatement.Kind;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TableElement;

/// Creates, fills and empties tables and materialized views.
record Tables(Draft draft) {
  void create(SchemaStatement.CreateTable statement) {
    QualifiedName name = draft.naming().created(statement.name());
    if (statement.ifNotExists() && !draft.naming().isFree(name, true)) {
      return;
    }
    var columns = new Columns(draft);
    var written = new ArrayList<TableElement.Column>();
    var constraints = new ArrayList<TableElement.Constraint>();
    var templates = new ArrayList<TableTemplate>();
    Optional<TableDefinition> parent =
        statement.parent().map(clause -> new PartitionEdits(draft).partitioned(clause.name()));
    parent.ifPresent(one -> draft.requireUnused(one, "CREATE TABLE .. PARTITION OF"));
    for (TableElement element :
        parent.map(one -> inherited(one, statement.elements())).orElse(statement.elements())) {
      switch (element) {
        case TableElement.Column column -> {
          written.add(column);
          constraints.addAll(column.constraints());
        }
        case TableElement.Constraint constraint -> constraints.add(constraint);
        case TableElement.Like like -> {
          TableTemplate template = TableTemplate.of(draft, like);
          templates.add(template);
          written.addAll(template.columns());
          constraints.addAll(template.constraints());
        }
      }
    }
    List<Field> fields = written.stream().map(columns::field).toList();
    Constraints.checkKeys(constraints, fields.stream().map(Field::name).toList());
    long table =
        empty(
            name,
            fields,
            contents(name, statement.isUnlogged(), statement.onCommit()),
            statement.placement());
    // An expression must know which of the other columns are generated.
    written.forEach(column -> columns.declare(table, column));
    written.forEach(column -> columns.bindValue(table, column));
    statement.key().ifPresent(key -> new PartitionEdits(draft).setKey(table, key));
    if (parent.isPresent()) {
      if (statement.placement().isEmpty()
          && draft.context.setting("default_tablespace").orElse("").isEmpty()) {
        draft.edit(table, created -> created.placed(parent.get().placement()));
      }
      new PartitionEdits(draft)
          .attach(parent.get(), draft.table(table), statement.parent().orElseThrow().bound());
    }
    new Constraints(draft).addAll(table, constraints);
    templates.forEach(template -> template.complete(table));
    draft.edit(table, empty -> empty.mapConstraints(one -> one.valid(true)));
  }

  /// Returns the elements of a new partition: its parent's columns with its own clauses, and its
  /// constraints.
  private List<TableElement> inherited(TableDefinition parent, List<TableElement> own) {
    var columns = new LinkedHashMap<String, TableElement.Column>();
    TableTemplate.ofParent(draft, parent)
        .columns()
        .forEach(column -> columns.put(column.name(), column));
    List<TableElement.Column> clauses =
        own.stream()
            .filter(TableElement.Column.class::isInstance)
            .map(TableElement.Column.class::cast)
            .toList();
    Naming.requireDistinctColumns(clauses.stream().map(TableElement.Column::name).toList());
    for (TableElement.Column clause : clauses) {
      TableElement.Column base =
          Objects.requireNonNull(columns.get(Lookup.column(parent, clause.name()).name()));
      if (clause.value().isPresent()
          && (!(clause.value().get() instanceof TableElement.Default)
              || base.value().orElse(null) instanceof TableElement.Generated)) {
        throw SqlError.unsupported(
            "an identity or another generated value in a partition",
            "give it to the partitioned table");
      }
      columns.put(
          base.name(),
          new TableElement.Column(
              base.name(),
              base.type(),
              base.collation(),
              clause.isNotNull().filter(isSet -> isSet).or(base::isNotNull),
              clause.value().or(base::value),
              clause.constraints()));
    }
    return Relation.concat(
        List.copyOf(columns.values()), own.stream().filter(one -> !clauses.contains(one)).toList());
  }

  private long empty(
      QualifiedName name, List<Field> fields, Contents contents, List<PlacementClause> placement) {
    Naming.requireDistinctColumns(fields.stream().map(Field::name).toList());
    var columns = new ArrayList<ColumnDefinition>();
    fields.forEach(field -> columns.add(new Columns(draft).definition(field, columns.size())));
    draft.naming().requireFreeRelation(name);
    draft.naming().requireFreeType(name);
    long number = draft.nextNumber(name);
    boolean isView = contents == Contents.MATERIALIZED || contents == Contents.UNPOPULATED;
    draft.put(
        new TableDefinition(
            number,
            name.stored(),
            0,
            columns,
            columns.size(),
            List.of(),
            IndexDefinition.ROWS,
            List.of(),
            "",
            contents,
            Temporary.has(name) && placement.isEmpty()
                ? Placement.Copies.in(Placement.DEFAULT_TABLESPACE)
                : new Placements(draft).ofNewTable(placement, isView)));
    return number;
  }

  void create(SchemaStatement.CreateFromQuery statement) {
    boolean isView = statement.kind() == Kind.MATERIALIZED_VIEW;
    Normalizer.Selection query = draft.normalizer().query(statement.query(), !isView);
    QualifiedName name = draft.naming().created(statement.name());
    if (!draft.naming().isFree(name, statement.ifNotExists())) {
      return;
    }
    List<Field> fields = Views.renamed(query.fields(), statement.columns());

    long table =
        empty(
            name,
            fields,
            isView
                ? contents(statement.hasData())
                : contents(name, statement.isUnlogged(), statement.onCommit()),
            statement.placement());
    if (isView) {
      draft.put(
          new ViewDefinition(
              draft.nextNumber(name),
              MaterializedViews.queryName(name.stored()),
              fields.stream().map(Field::name).toList(),
              query.stored(),
              query.relations(),
              "",
              List.of()));
    }
    if (statement.hasData()) {
      draft.work.add(new RowWork.Fill(table, StoredQuery.parse(query.stored()), false));
    }
  }

  private static Contents contents(
      QualifiedName table, boolean isUnlogged, Optional<SchemaStatement.OnCommit> onCommit) {
    if (onCommit.isPresent() && !Temporary.has(table)) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "ON COMMIT can only be used on temporary tables");
    }
    if (isUnlogged && Temporary.has(table)) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "only temporary relations may be created in temporary schemas");
    }
    return switch (onCommit.orElse(SchemaStatement.OnCommit.PRESERVE_ROWS)) {
      case PRESERVE_ROWS -> isUnlogged ? Contents.UNLOGGED : Contents.WRITTEN;
      case DELETE_ROWS -> Contents.DELETED_ON_COMMIT;
      case DROP -> Contents.DROPPED_ON_COMMIT;
    };
  }

  private static Contents contents(boolean hasData) {
    return hasData ? Contents.MATERIALIZED : Contents.UNPOPULATED;
  }

  /// Returns the view that holds the query of a materialized view.
  static Optional<ViewDefinition> query(Catalog stored, TableDefinition table) {
    String name = MaterializedViews.queryName(table.name());
    return stored.all(ViewDefinition.class).stream()
        .filter(view -> table.isMaterializedView() && view.name().equals(name))
        .findFirst();
  }

  void refresh(SchemaStatement.Refresh statement) {
    Names.Entry entry = draft.lookup().relation(statement.name());
    if (Lookup.kindOf(entry) == Kind.TABLE) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "\"%s\" is not a materialized view", entry.name().name());
    }
    var table =
        (TableDefinition)
            draft.lookup().relation(statement.name(), Kind.MATERIALIZED_VIEW).definition();
    if (statement.isConcurrent()) {
      checkConcurrent(table, statement.hasData());
    }
    ViewDefinition view =
        query(draft.stored(), table)
            .orElseThrow(
                () ->
                    SqlError.unsupported(
                        "refreshing " + table.name() + ", which has lost its query,",
                        "create it again"));
    var _ = draft.catalog().view(view);
    draft.put(table.holding(contents(statement.hasData())));
    long emptied = clear(table);
    if (statement.hasData()) {
      draft.work.add(
          new RowWork.Fill(emptied, StoredQuery.parse(view.query()), statement.isConcurrent()));
    }
  }

  private static void checkConcurrent(TableDefinition table, boolean hasData) {
    if (table.contents() == Contents.UNPOPULATED) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "CONCURRENTLY cannot be used when the materialized view is not populated");
    }
    if (!hasData) {
      throw SqlState.SYNTAX_ERROR.error(
          "CONCURRENTLY and WITH NO DATA options cannot be used together");
    }
    if (table.indexes().stream()
        .noneMatch(
            index -> index.kind() != IndexDefinition.Kind.PLAIN && index.computed().isEmpty())) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "cannot refresh materialized view \"%s\" concurrently without a unique index",
          table.name());
    }
  }

  void truncate(SchemaStatement.Truncate statement) {
    var tables =
        new ArrayList<>(
            statement.tables().stream()
                .flatMap(this::truncated)
                .map(TableDefinition::number)
                .distinct()
                .toList());
    for (int i = 0; i < tables.size(); i++) {
      for (TableDefinition child : draft.stored().all(TableDefinition.class)) {
        if (references(child, draft.table(tables.get(i))) && !tables.contains(child.number())) {
          if (!statement.cascades()) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                "cannot truncate a table referenced in a foreign key constraint: truncate %s at the same time, or use CASCADE",
                child.name());
          }
          draft.notice("truncate cascades to table \"" + child.name() + '"');
          tables.add(child.number());
        }
      }
    }
    draft.onlyRenames = true;
    for (long number : tables) {
      TableDefinition table = draft.table(number);
      draft.requireSettled(table, "TRUNCATE");
      if (statement.restartsIdentity()) {
        SequenceEdits.ownedBy(draft.stored(), table.columns())
            .forEach(new SequenceEdits(draft)::restart);
      }
      var _ = clear(table);
    }
  }

  private Stream<TableDefinition> truncated(From.Table written) {
    TableDefinition table = draft.lookup().table(written.name());
    if (written.isOnly() && table.isPartitioned()) {
      throw SqlState.WRONG_OBJECT_TYPE.error("cannot truncate only a partitioned table");
    }
    return draft.tree().family(table).stream();
  }

  /// Whether a foreign key references a table, directly or as a partition of another.
  boolean references(TableDefinition child, TableDefinition table) {
    return child.parents().contains(table.number())
        || draft.tree().ancestors(table).stream()
            .anyMatch(one -> child.parents().contains(one.number()));
  }

  /// Empties a table, and returns the number that it then has.
  private long clear(TableDefinition table) {
    if (draft.sizes.isTooLargeToClear(table)) {
      return Renumbering.apply(draft, table.number());
    }
    draft.work.add(new RowWork.Clear(table.number()));
    return table.number();
  }
}
