package meridian.sql.h2;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexDeclaration;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.ConstraintTiming;
import org.h2.command.ddl.SequenceOptions;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintCheck;
import org.h2.constraint.ConstraintReferential;
import org.h2.constraint.ConstraintUnique;
import org.h2.engine.DbObject;
import org.h2.message.DbException;
import org.h2.schema.Sequence;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.Table;
import org.h2.table.TableView;
import org.h2.util.HasSQL;
import org.h2.value.ValueNull;

/// Converts H2's in-memory schema into catalog definitions after a schema change.
///
/// @param before the catalog before the schema change
record CatalogExtractor(Engine engine, KvSchema schema, Catalog before, Sequences sequences) {
  List<Definition.Named> describe() {
    nameSequencesOfColumns();
    if (engine.isAltering()) {
      nameUnfilledIndexes();
    }
    var all = new ArrayList<Definition.Named>();
    for (Sequence sequence : schema.getAllSequences()) {
      refuseComment(sequence);
      all.add(
          sequences
              .definition(sequence)
              .or(() -> describeRetyped(sequence))
              .orElseGet(() -> describeNew(sequence)));
    }
    var tables = new ArrayList<>(schema.getAllTablesAndViews(engine.session()));
    tables.sort(Comparator.comparingInt(DbObject::getId));
    for (Table table : tables) {
      switch (table) {
        case KvTable kv -> all.add(describe(kv));
        case TableView view -> all.add(describe(view));
        default -> throw DbException.getUnsupportedException(table.getSQLTableType());
      }
    }
    return all;
  }

  /// Replaces H2's random names for identity sequences with names such as `city_id_seq`, as in
  /// PostgreSQL.
  private void nameSequencesOfColumns() {
    for (Table table : schema.getAllTablesAndViews(engine.session())) {
      for (Column column : table.getColumns()) {
        Sequence sequence = column.getSequence();
        if (sequence != null && sequences.definition(sequence).isEmpty()) {
          String name = table.getName() + "_" + column.getName() + "_seq";
          String free = name;
          for (int i = 2; schema.findSequence(free) != null; i++) {
            free = name + i;
          }
          engine.database().renameSchemaObject(engine.session(), sequence, free);
        }
      }
    }
  }

  /// Restores the names of unfilled indexes. H2 runs ALTER TABLE by copying the table, and gives
  /// the copy's indexes temporary names. Afterwards it restores only the names of the indexes that
  /// queries can read.
  private void nameUnfilledIndexes() {
    for (TableDefinition old : before.all(TableDefinition.class)) {
      for (KvIndex index : engine.table(old.name()).map(KvTable::namedIndexes).orElse(List.of())) {
        old.index(index.number())
            .map(IndexDefinition::name)
            .filter(name -> !index.isFilled() && index.getName().endsWith("_" + name))
            .ifPresent(name -> engine.database().renameSchemaObject(engine.session(), index, name));
      }
    }
  }

  /// Returns the original sequence definition, adapted to the new type, if H2 made `copy` while
  /// changing an identity column's type. The column must keep its stored counter, because the copy
  /// holds only this connection's reserved values.
  private Optional<Definition.Sequence> describeRetyped(Sequence copy) {
    // A cache size of 1 identifies a copy of an existing sequence. A sequence created from the
    // statement's identity options has a larger cache.
    if (!engine.isAltering() || copy.getCacheSize() != 1) {
      return Optional.empty();
    }
    for (Table table : schema.getAllTablesAndViews(engine.session())) {
      for (Column column : table.getColumns()) {
        if (copy.equals(column.getSequence())
            && before.named(table.getName()).orElse(null) instanceof TableDefinition old
            && old.columnNamed(column.getName()).map(ColumnDefinition::filling).orElse(null)
                instanceof Filling.Identity identity) {
          var kept = retyped((Definition.Sequence) before.get(identity.sequence()), copy);
          sequences.add(copy, kept);
          return Optional.of(kept);
        }
      }
    }
    return Optional.empty();
  }

  /// Adapts a sequence to a new type. A bound equal to an integer type's limit becomes the new
  /// type's limit, as in PostgreSQL.
  private static Definition.Sequence retyped(Definition.Sequence old, Sequence copy) {
    long[] bounds = SequenceOptions.getBounds(copy.getDataType());
    boolean wasLowest = old.least() == Short.MIN_VALUE || old.least() == Integer.MIN_VALUE;
    boolean wasHighest = old.most() == Short.MAX_VALUE || old.most() == Integer.MAX_VALUE;
    long least = wasLowest ? bounds[0] : Math.max(old.least(), bounds[0]);
    long most = wasHighest ? bounds[1] : Math.min(old.most(), bounds[1]);
    if (old.first() < least || old.first() > most) {
      throw DbException.fromUser(
          "22003", "%s starts at %d, beyond the new type".formatted(old.name(), old.first()));
    }
    return new Definition.Sequence(
        old.number(), copy.getName(), old.first(), old.step(), least, most, true);
  }

  private Definition.Sequence describeNew(Sequence sequence) {
    if (sequence.getCycle() == Sequence.Cycle.CYCLE) {
      throw DbException.getUnsupportedException("a sequence that wraps around (CYCLE)");
    }
    var definition =
        new Definition.Sequence(
            engine.nextNumber(),
            sequence.getName(),
            sequence.getBaseValue(),
            sequence.getIncrement(),
            sequence.getMinValue(),
            sequence.getMaxValue(),
            sequence.getBelongsToTable());
    sequences.addNew(sequence, definition);
    return definition;
  }

  // --- tables ---

  private TableDefinition describe(KvTable table) {
    List<IndexDefinition> indexes =
        table.namedIndexes().stream()
            .map(index -> describe(table, index))
            .sorted(Comparator.comparingInt(IndexDefinition::number))
            .toList();
    var constraints = new ArrayList<ConstraintDefinition>();
    for (Constraint constraint : table.getConstraints()) {
      if (constraint.getTable().equals(table)) {
        refuseComment(constraint);
        constraints.add(withTiming(table, describe(table, constraint)));
      }
    }
    return new TableDefinition(
        table.layout().number(),
        table.getName(),
        table.stamp(),
        Arrays.stream(table.getColumns()).map(column -> describe(table, column)).toList(),
        table.layout().placesUsed(),
        indexes,
        table.indexes().numberLast(),
        constraints,
        Objects.requireNonNullElse(table.getComment(), ""),
        before
            .table(table.layout().number())
            .map(TableDefinition::contents)
            .orElse(TableDefinition.Contents.WRITTEN),
        table.layout().placement());
  }

  private ColumnDefinition describe(KvTable table, Column column) {
    org.h2.value.Value added = table.layout().added()[column.getColumnId()];
    return new ColumnDefinition(
        column.getName(),
        table.place(column),
        type(column),
        column.isNullable(),
        filling(column),
        Optional.ofNullable(column.getOnUpdateSQL()).map(FunctionAliases::inTable),
        Objects.requireNonNullElse(column.getComment(), ""),
        added.equals(ValueNull.INSTANCE) ? Optional.empty() : Optional.of(element(column, added)),
        declared(table, column));
  }

  /// Returns a column's earlier declaration. A rename keeps the column's position, and a rewrite of
  /// the table keeps its name.
  private ColumnDeclaration declared(KvTable table, Column column) {
    int place = table.place(column);
    Optional<TableDefinition> same = before.table(table.layout().number());
    Optional<ColumnDefinition> old =
        same.isPresent()
            ? same.get().columns().stream().filter(one -> one.place() == place).findFirst()
            : before.table(table.getName()).flatMap(one -> one.columnNamed(column.getName()));
    return old.map(ColumnDefinition::declared).orElse(ColumnDeclaration.NONE);
  }

  /// Gives a constraint its earlier timing. A renamed one differs only in its name from one that is
  /// gone.
  private ConstraintDefinition withTiming(KvTable table, ConstraintDefinition now) {
    Optional<TableDefinition> old =
        before.table(table.layout().number()).or(() -> before.table(table.getName()));
    for (ConstraintDefinition one : old.map(TableDefinition::constraints).orElse(List.of())) {
      if (one.timing().isDeferrable()
          && (one.name().equals(now.name())
              || (schema.findConstraint(engine.session(), one.name()) == null
                  && old.orElseThrow().constraint(now.name()).isEmpty()
                  && one.named(now.name()).timed(ConstraintTiming.NOT_DEFERRABLE).equals(now)))) {
        return now.timed(one.timing());
      }
    }
    return now;
  }

  static String type(Column column) {
    return column.getType().getSQL(HasSQL.DEFAULT_SQL_FLAGS);
  }

  private static Value element(Column column, org.h2.value.Value value) {
    var out = new TupleWriter();
    RowCodec.writeRow(out, value, column.getType());
    return Value.wrap(out.toBytes());
  }

  private Filling filling(Column column) {
    if (column.getSequence() != null) {
      long number = sequences.definition(column.getSequence()).orElseThrow().number();
      return new Filling.Identity(number, column.isGeneratedAlways());
    }
    String expression = column.getDefaultSQL();
    if (expression == null) {
      return new Filling.Nothing();
    }
    return column.isGenerated()
        ? new Filling.Generated(FunctionAliases.inTable(expression))
        : new Filling.Default(FunctionAliases.inTable(expression));
  }

  private IndexDefinition describe(KvTable table, KvIndex index) {
    refuseComment(index);
    var type = index.getIndexType();
    IndexDefinition.Kind kind =
        type.isPrimaryKey()
            ? IndexDefinition.Kind.PRIMARY
            : !type.isUnique()
                ? IndexDefinition.Kind.PLAIN
                : switch (type.getNullsDistinct()) {
                  case DISTINCT -> IndexDefinition.Kind.UNIQUE;
                  case NOT_DISTINCT -> IndexDefinition.Kind.UNIQUE_WITH_NULL;
                  case ALL_DISTINCT -> IndexDefinition.Kind.UNIQUE_BUT_ALL_NULL;
                };

    return new IndexDefinition(
        index.number(),
        index.getName(),
        kind,
        places(table, index.getIndexColumns()),
        type.getBelongsToConstraint(),
        index.isFilled(),
        index.terms().map(IndexTerms::definition),
        // A statement may change the name or the number of a table or an index, but not both.
        before
            .table(table.layout().number())
            .flatMap(old -> old.indexNamed(index.getName()).or(() -> old.index(index.number())))
            .or(() -> before.table(table.getName()).flatMap(old -> old.indexNamed(index.getName())))
            .map(IndexDefinition::declared)
            .orElse(IndexDeclaration.NONE));
  }

  private static ConstraintDefinition describe(KvTable table, Constraint constraint) {
    String name = constraint.getName();
    return switch (constraint) {
      case ConstraintUnique unique ->
          new ConstraintDefinition.Unique(
              name,
              places(table, unique.getColumns()),
              ((KvIndex) unique.getIndex()).number(),
              unique.getConstraintType() == Constraint.Type.PRIMARY_KEY);
      case ConstraintCheck check ->
          new ConstraintDefinition.Check(
              name,
              FunctionAliases.inTable(
                  check
                      .getExpression()
                      .getUnenclosedSQL(new StringBuilder(), HasSQL.DEFAULT_SQL_FLAGS)
                      .toString()));
      case ConstraintReferential key -> {
        var parent = (KvTable) key.getRefTable();
        yield new ConstraintDefinition.ForeignKey(
            name,
            places(table, key.getColumns()),
            ((KvIndex) key.getIndex()).number(),
            parent.layout().number(),
            places(parent, key.getRefColumns()),
            key.getReferencedConstraint().getName(),
            ConstraintDefinition.Action.valueOf(key.getDeleteAction().name()),
            ConstraintDefinition.Action.valueOf(key.getUpdateAction().name()),
            ConstraintTiming.NOT_DEFERRABLE);
      }
      default -> throw DbException.getUnsupportedException("constraint " + name);
    };
  }

  private static List<Integer> places(KvTable table, IndexColumn[] columns) {
    return Arrays.stream(columns).map(column -> table.place(column.column)).toList();
  }

  // --- views ---

  private ViewDefinition describe(TableView view) {
    Optional<ViewDefinition> old =
        Optional.ofNullable(before.definitions().get(number(view)))
            .filter(ViewDefinition.class::isInstance)
            .map(ViewDefinition.class::cast);
    if (view.isInvalid()) {
      view.recompile(engine.session(), true, false); // its dependencies may exist again
      if (view.isInvalid() && old.isPresent()) {
        return old.get(); // H2 discards the columns of an invalid view
      }
    }
    return new ViewDefinition(
        number(view),
        view.getName(),
        Arrays.stream(view.getColumns()).map(Column::getName).toList(),
        FunctionAliases.inView(view.getQuerySQL()),
        List.copyOf(read(view)),
        Objects.requireNonNullElse(view.getComment(), ""),
        old.map(ViewDefinition::declared)
            .filter(all -> all.size() == view.getColumns().length)
            .orElse(List.of()));
  }

  /// Returns a view's number. H2 drops and recreates a view when it copies a table, so the view is
  /// then identified by name.
  private long number(TableView view) {
    long number =
        schema
            .number(view)
            .or(
                () ->
                    before
                        .named(view.getName())
                        .filter(ViewDefinition.class::isInstance)
                        .map(Definition::number))
            .orElseGet(engine::nextNumber);
    schema.number(view, number);
    return number;
  }

  /// The numbers of the tables that a view reads, wherever in its query, and of the views that it
  /// reads them through.
  private Set<Long> read(TableView view) {
    var objects = new HashSet<DbObject>();
    if (!view.isInvalid()) {
      engine.session().prepare(view.getQuerySQL()).collectDependencies(objects);
    }
    var numbers = new TreeSet<Long>();
    for (DbObject object : objects) {
      if (object instanceof KvTable kv) {
        numbers.add(kv.layout().number());
      } else if (object instanceof TableView other && !other.equals(view)) {
        numbers.add(number(other));
        numbers.addAll(read(other));
      }
    }
    return numbers;
  }

  /// Rejects a comment on this object. Only comments on tables, columns and views are stored.
  private static void refuseComment(DbObject object) {
    if (object.getComment() != null) {
      throw DbException.getUnsupportedException("a comment on " + object.getName());
    }
  }
}
