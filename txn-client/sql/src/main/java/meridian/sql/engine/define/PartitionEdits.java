package meridian.sql.engine.define;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.Partitioning;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.schema.PartitionBounds;
import meridian.sql.engine.schema.RowExpression;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.CitextType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.PartitionClause;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;

/// Gives tables their partition keys, and attaches and detaches partitions.
record PartitionEdits(Draft draft) {
  private static final int TERMS_MAX = 32;

  void setKey(long number, PartitionClause.Key key) {
    if (key.terms().size() > TERMS_MAX) {
      throw SqlState.TOO_MANY_COLUMNS.error(
          "cannot partition using more than %d columns", TERMS_MAX);
    }
    if (key.strategy() == PartitionClause.Strategy.LIST && key.terms().size() > 1) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "cannot use \"list\" partition strategy with more than one column");
    }
    List<String> terms =
        key.terms().stream()
            .map(sql -> term(draft.description(number), sql, key.strategy()))
            .toList();
    draft.edit(
        number,
        table ->
            table.with(
                new Partitioning(
                    Optional.of(new Partitioning.Key(key.strategy(), terms)),
                    table.partitioning().bound())));
  }

  private String term(TableDescription table, String sql, PartitionClause.Strategy strategy) {
    Normalizer.Expression term =
        draft.normalizer().expression(sql, List.of(TableRules.row(table)), Optional.empty());
    Scalar value = term.value();
    var field = new Field("partition key", value.type(), value.modifier());
    Columns.requireConcrete(field);
    Columns.requireImmutable(value, "partition key expression");
    if (Scalars.columns(value).isEmpty()
        || Scalars.columns(value).stream()
            .anyMatch(
                position ->
                    table.columns().get(position).stored().filling()
                        instanceof ColumnDefinition.Filling.Generated)) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "cannot use a constant or a generated column in partition key");
    }

    new Indexes(draft).checkKeys(List.of(field));
    if (value.type().base() instanceof CitextType) {
      throw SqlError.unsupported("partitioning by citext", "partition by lower() of the column");
    }
    if (strategy == PartitionClause.Strategy.HASH && !PartitionBounds.canHash(value.type())) {
      throw SqlError.unsupported(
          "partitioning by the hash of type " + value.type(), "use an integer, a text or a UUID");
    }
    return term.stored();
  }

  TableDefinition partitioned(List<String> name) {
    if (draft.lookup().relation(name).index().isPresent()) {
      throw SqlError.unsupported(
          "naming an index as a partitioned table", "use ALTER INDEX ... ATTACH PARTITION");
    }
    TableDefinition table = draft.lookup().table(name);
    if (!table.isPartitioned()) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "table \"%s\" is not partitioned", table.name());
    }
    return table;
  }

  void apply(SchemaStatement.Attach statement) {
    draft
        .lookup()
        .optional(statement.ifExists(), () -> partitioned(statement.parent()))
        .ifPresent(
            parent -> {
              TableDefinition table = draft.lookup().table(statement.partition());
              draft.requireUnused(parent, "ALTER TABLE");
              if (draft.hasDeferredChecks(parent)) {
                throw SqlError.unsupported(
                    "attaching or detaching a partition while a partition has deferred checks",
                    "run SET CONSTRAINTS ALL IMMEDIATE first");
              }
              statement
                  .bound()
                  .ifPresentOrElse(
                      written -> {
                        Partitioning.Bound bound = bound(parent, written);
                        checkFit(parent, table);
                        attach(parent, table, bound);
                      },
                      () -> detach(parent, table));
            });
  }

  private void checkFit(TableDefinition parent, TableDefinition table) {
    if (table.isPartition()) {
      throw SqlState.WRONG_OBJECT_TYPE.error("\"%s\" is already a partition", table.name());
    }
    if (draft.tree().family(table).contains(parent)) {
      throw SqlState.DUPLICATE_TABLE.error("circular inheritance not allowed");
    }
    List<Long> family = draft.tree().family(table).stream().map(TableDefinition::number).toList();
    for (var key : parent.constraints(ConstraintDefinition.ForeignKey.class)) {
      if (family.contains(key.parent())) {
        throw SqlState.FEATURE_NOT_SUPPORTED.error(
            "cannot attach table \"%s\" as a partition because it is referenced by foreign key \"%s\"",
            table.name(), Names.of(key));
      }
    }
    for (ColumnDefinition column : parent.visibleColumns()) {
      Field wanted = draft.catalog().field(column);
      if (Lookup.findColumn(table, column.name())
          .map(draft.catalog()::field)
          .filter(own -> own.equals(wanted) && own.collation() != wanted.collation())
          .isPresent()) {
        throw SqlState.COLLATION_MISMATCH.error(
            "child table \"%s\" has different collation for column \"%s\"",
            table.name(), column.name());
      }
    }
    if (table.visibleColumns().size() != parent.visibleColumns().size()
        || !parent.visibleColumns().stream()
            .allMatch(
                column ->
                    Lookup.findColumn(table, column.name())
                        .filter(own -> fits(column, own))
                        .isPresent())) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "table \"%s\" must have exactly the columns of \"%s\", with their types, NOT NULL and generated values",
          table.name(), parent.name());
    }
    for (ConstraintDefinition one : PartitionTree.constraints(parent)) {
      if (one instanceof ConstraintDefinition.Check check
          && !(PartitionTree.copyOf(parent, check, table).orElse(null)
                  instanceof ConstraintDefinition.Check own
              && Inheritance.areSame(draft, check, own)
              && (own.isValid() || !check.isValid()))) {
        throw SqlState.DATATYPE_MISMATCH.error(
            "child table is missing constraint \"%s\", or defines it differently", Names.of(check));
      }
    }
  }

  private boolean fits(ColumnDefinition wanted, ColumnDefinition own) {
    return draft.catalog().field(wanted).equals(draft.catalog().field(own))
        && (wanted.isNullable() || !own.isNullable())
        && (!(wanted.filling() instanceof ColumnDefinition.Filling.Generated)
            || wanted.filling().equals(own.filling()));
  }

  void attach(TableDefinition parent, TableDefinition table, PartitionClause.Bound written) {
    attach(parent, table, bound(parent, written));
  }

  private Partitioning.Bound bound(TableDefinition parent, PartitionClause.Bound written) {
    var bounds = new PartitionBounds(draft.catalog(), parent);
    return new Partitioning.Bound(
        parent.number(), data(parent.partitioning().key().orElseThrow(), written, bounds));
  }

  private void attach(TableDefinition parent, TableDefinition table, Partitioning.Bound bound) {
    if (parent.isTemporary() != table.isTemporary()) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "a partition must be temporary if and only if its parent is");
    }
    new PartitionBounds(draft.catalog(), parent).checkNew(table.name(), bound);
    // The default partition loses the rows that the new one admits.
    Stream.concat(
            Stream.of(table),
            draft.tree().children(parent).stream()
                .filter(one -> one.partitioning().bound().orElseThrow().isDefault()))
        .flatMap(one -> draft.tree().leaves(one).stream())
        .filter(leaf -> draft.before.stored().table(leaf.number()).isPresent())
        .forEach(leaf -> draft.rechecked.add(new Part.Whole(leaf.number())));
    draft.put(table.with(table.partitioning().with(Optional.of(bound))));
  }

  private List<Partitioning.Datum> data(
      Partitioning.Key key, PartitionClause.Bound written, PartitionBounds bounds) {
    PartitionClause.Strategy strategy = key.strategy();
    if (!written
        .strategy()
        .map(strategy::equals)
        .orElse(strategy != PartitionClause.Strategy.HASH)) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "invalid bound specification for a %s partition", Ascii.toLowerCase(strategy.name()));
    }
    int width = key.terms().size();
    boolean isRange = written.strategy().equals(Optional.of(PartitionClause.Strategy.RANGE));
    if (isRange && (written.first().size() != width || written.second().size() != width)) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "FROM and TO must specify exactly one value per partitioning column");
    }
    var data = new ArrayList<Partitioning.Datum>();
    for (Expr value : Relation.concat(written.first(), written.second())) {
      Partitioning.Datum datum = datum(value, bounds.fieldAt(data.size()), isRange);
      if (isRange
          && data.size() % width > 0
          && data.getLast().infinity() != 0
          && data.getLast().infinity() != datum.infinity()) {
        throw SqlState.DATATYPE_MISMATCH.error(
            "every bound following MINVALUE or MAXVALUE must be the same");
      }
      data.add(datum);
    }
    if (strategy == PartitionClause.Strategy.HASH
        && Integer.parseInt(data.getLast().text().orElseThrow())
            >= Integer.parseInt(data.getFirst().text().orElseThrow())) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "remainder for hash partition must be less than modulus");
    }
    return strategy == PartitionClause.Strategy.LIST ? data.stream().distinct().toList() : data;
  }

  private Partitioning.Datum datum(Expr written, Field key, boolean isRange) {
    if (written instanceof Expr.Name(_, List<String> name)) {
      if (!isRange || !(name.equals(List.of("minvalue")) || name.equals(List.of("maxvalue")))) {
        throw columnInBound();
      }
      return new Partitioning.Datum(name.getFirst().equals("minvalue") ? -1 : 1, Optional.empty());
    }
    Object value =
        new RowExpression(constant(written, key), List.of()).evaluate(Frame.NO_ROW, draft.context);
    if (value == null && isRange) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error("cannot specify NULL in range bound");
    }
    return new Partitioning.Datum(
        0,
        Optional.ofNullable(value)
            .map(one -> key.type().erased().format(one, NeutralContext.INSTANCE)));
  }

  private Scalar constant(Expr written, Field key) {
    try {
      return draft.binder().expression(written, List.of(), key);
    } catch (SqlError invalid) {
      throw invalid.state().equals(SqlState.UNDEFINED_COLUMN.code()) ? columnInBound() : invalid;
    }
  }

  private static SqlError columnInBound() {
    return SqlState.FEATURE_NOT_SUPPORTED.error(
        "cannot use column reference in partition bound expression");
  }

  /// The table keeps its copies of the indexes and constraints, but not those of the triggers.
  private void detach(TableDefinition parent, TableDefinition table) {
    if (!table.partitioning().parent().equals(Optional.of(parent.number()))) {
      throw SqlState.UNDEFINED_TABLE.error(
          "relation \"%s\" is not a partition of relation \"%s\"", table.name(), parent.name());
    }
    List<Long> referenced =
        draft.tree().ancestors(table).stream().map(TableDefinition::number).toList();
    List<Part> triggers =
        draft.lookup().triggers(table).stream()
            .filter(one -> draft.tree().original(table, one).isPresent())
            .<Part>map(one -> new Part.Whole(one.number()))
            .toList();
    for (TableDefinition child : draft.stored().all(TableDefinition.class)) {
      child.constraints(ConstraintDefinition.ForeignKey.class).stream()
          .filter(key -> referenced.contains(key.parent()))
          .forEach(key -> draft.rechecked.add(new Part.Constraint(child.number(), key.name())));
    }
    draft.put(
        table
            .with(table.partitioning().with(Optional.empty()))
            .mapIndexes(IndexDefinition::detached));
    new Drops(draft).drop(triggers, false);
  }

  void apply(SchemaStatement.AttachIndex statement) {
    Names.Entry parent = draft.lookup().relation(statement.parent(), SchemaStatement.Kind.INDEX);
    Names.Entry child = draft.lookup().relation(statement.partition());
    var table = (TableDefinition) parent.definition();
    if (!table.isPartitioned() || child.index().isEmpty()) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "ATTACH PARTITION needs a partitioned index and an index");
    }
    if (!draft.tree().children(table).contains(child.definition())) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "index \"%s\" is not an index on any partition of table \"%s\"",
          child.name().name(), table.name());
    }
    attach(
        table,
        parent.index().orElseThrow(),
        (TableDefinition) child.definition(),
        child.index().orElseThrow());
  }

  private void attach(
      TableDefinition parent,
      IndexDefinition original,
      TableDefinition child,
      IndexDefinition index) {
    Optional<IndexDefinition> present = PartitionTree.copyOf(parent, original, child);
    if (present.equals(Optional.of(index))) {
      return;
    }
    if (present.isPresent() || index.isAttached()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "cannot attach index \"%s\": it is attached to another index, or another is attached in its place",
          index.name());
    }
    if (!index.isFilled()) {
      throw SqlError.unsupported("attaching an invalid index", "run REINDEX first");
    }
    IndexDefinition attached =
        PartitionTree.attachable(parent, original, child).stream()
            .filter(one -> one.number() == index.number())
            .findFirst()
            .orElseThrow(
                () ->
                    SqlState.INVALID_OBJECT_DEFINITION.error(
                        "cannot attach index \"%s\" as a partition of index \"%s\"",
                        index.name(), original.name()));
    draft.put(child.replacing(index, attached));
    if (!PartitionTree.copyOf(parent, original, draft.table(child.number()))
        .equals(Optional.of(attached))) {
      throw SqlError.unsupported(
          "attaching equal indexes in another order than that of their creation",
          "create the index again");
    }
  }
}
