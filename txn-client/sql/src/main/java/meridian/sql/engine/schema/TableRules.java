package meridian.sql.engine.schema;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.ByteaType.BYTEA;

import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.Partitioning;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.codec.TupleReader;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.functions.GinTerms;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.tree.Trigger;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.TriggerSource;
import org.jspecify.annotations.Nullable;

/// Describes a stored table to the engine. Its expressions are bound when they are first needed.
public final class TableRules {
  /// What a check or another condition is assigned to.
  public static final Field CONDITION = new Field("a condition", BOOL);

  private final BoundCatalog catalog;
  private final TableDefinition table;
  private final Provider provider;
  private final TableDescription description;
  private TableDescription.@Nullable Rules rules;

  TableRules(BoundCatalog catalog, TableDefinition table, Provider provider) {
    this.catalog = catalog;
    this.table = table;
    this.provider = provider;
    List<TableDescription.Column> columns =
        table.columns().stream()
            .sorted(Comparator.comparing(column -> SchemaChangeGuards.isGuard(column.name())))
            .map(column -> new TableDescription.Column(column, catalog.field(column)))
            .toList();
    List<Field> visible =
        columns.stream()
            .limit(table.visibleColumns().size())
            .map(TableDescription.Column::field)
            .toList();
    description =
        new TableDescription(
            table,
            catalog.names().of(table).schema(),
            catalog.rowType(table, visible),
            columns,
            this::rules,
            table.partitioning().equals(Partitioning.NONE)
                ? Optional.empty()
                : Optional.of(new PartitionRules(catalog, table)));
  }

  TableDescription description() {
    return description;
  }

  /// Returns the row that a table's expressions read, which includes its hidden columns.
  public static RecordType row(TableDescription table) {
    return renamed(
        table, table.name(), table.columns().stream().map(TableDescription.Column::field).toList());
  }

  /// Returns the rows that the condition of a trigger reads.
  public static List<RecordType> oldAndNew(TableDescription table) {
    List<Field> fields = table.rowType().fields().orElseThrow();
    return List.of(renamed(table, "old", fields), renamed(table, "new", fields));
  }

  private static RecordType renamed(TableDescription table, String name, List<Field> fields) {
    int oid = table.rowType().oid();
    return RecordType.named(oid, oid + 1, name, fields);
  }

  /// Binds a stored expression of a table.
  public static Scalar bind(
      BoundCatalog catalog, TableDescription table, String sql, Optional<Field> target) {
    return bind(catalog, table, sql, List.of(row(table)), target);
  }

  private static Scalar bind(
      BoundCatalog catalog,
      TableDescription table,
      String sql,
      List<RecordType> rows,
      Optional<Field> target) {
    if (!StoredSql.isCurrent(sql)) {
      throw BoundCatalog.untranslated(
          "the table " + table.definition().name() + ", " + sql + ",",
          "drop what has this expression, and add it again");
    }
    Binder binder = catalog.storedBinder();
    Scalar value = binder.expression(StatementParser.expression(sql), rows);
    return target.map(field -> binder.assigned(value, field)).orElse(value);
  }

  /// Returns the value that a column gets if a statement gives none, unless that is a plain NULL.
  public static Optional<Scalar> initial(
      BoundCatalog catalog, TableDescription table, TableDescription.Column column) {
    Optional<Field> target = Optional.of(column.field());
    if (column.stored().filling() instanceof Filling.Identity(long sequence, _)) {
      return Optional.of(
          catalog.storedBinder().assigned(SequenceFunctions.next(sequence), column.field()));
    }
    // The comment of a hidden column is the time zone of its conversion.
    String zone =
        SchemaChangeGuards.isGuard(column.stored().name()) ? column.stored().comment() : "";
    return initialText(catalog, column.stored())
        .map(sql -> bind(catalog, table, sql, target))
        .map(value -> zone.isEmpty() ? value : ZonedContext.pinned(value, table, ZoneId.of(zone)));
  }

  /// Returns the stored text of that value, unless the column is an identity.
  public static Optional<String> initialText(BoundCatalog catalog, ColumnDefinition column) {
    return switch (column.filling()) {
      case Filling.Default(String sql) -> Optional.of(sql);
      case Filling.Generated(String sql) -> Optional.of(sql);
      case Filling.Nothing() when catalog.field(column).type() instanceof DomainType -> {
        var domain =
            (Definition.Domain) catalog.userType(column.declared().userType().orElseThrow());
        // Even NULL has to pass the domain's constraints.
        yield Optional.of(
            domain.initial().map(IndexExpressions.Term::sql).orElse(StoredSql.MARK + "NULL"));
      }
      case Filling.Nothing _, Filling.Identity _ -> Optional.empty();
    };
  }

  /// Returns the value of a column in the rows that predate it.
  public static Scalar added(ColumnDefinition column, Field field) {
    return new Scalar.Constant(
        field.type(),
        field.modifier(),
        column
            .added()
            .map(bytes -> field.type().load(new TupleReader(bytes.unsafeBytes()), field.modifier()))
            .orElse(null));
  }

  /// Threads may race to bind the rules, which is harmless.
  private TableDescription.Rules rules() {
    TableDescription.Rules known = rules;
    if (known == null) {
      known = bindRules();
      rules = known;
    }
    return known;
  }

  private TableDescription.Rules bindRules() {
    var defaults = new TreeMap<Integer, Scalar>();
    var generated = new TreeMap<Integer, Scalar>();
    for (TableDescription.Column column : description.columns()) {
      boolean isGenerated = column.stored().filling() instanceof Filling.Generated;
      if (!isGenerated && SchemaChangeGuards.isGuard(column.stored().name())) {
        // No statement sees this column yet, so new rows get the value of the old ones.
        generated.put(
            description.position(column.stored().place()), added(column.stored(), column.field()));
        continue;
      }
      var values = isGenerated ? generated : defaults;
      initial(catalog, description, column)
          .ifPresent(value -> values.put(description.position(column.stored().place()), value));
    }
    var indexes = new TreeMap<Integer, TableDescription.ComputedIndex>();
    for (IndexDefinition index : table.indexes()) {
      index
          .computed()
          .filter(IndexExpressions::hasEntries)
          .ifPresent(terms -> indexes.put(index.number(), index(terms)));
    }
    return new TableDescription.Rules(
        defaults, generated, checks(), indexes, triggers(), updates());
  }

  private List<TableDescription.OnUpdate> updates() {
    return description.columns().stream()
        .flatMap(column -> column.stored().onUpdate().map(sql -> update(column, sql)).stream())
        .toList();
  }

  private TableDescription.OnUpdate update(TableDescription.Column column, String sql) {
    var value =
        new RowExpression(bind(catalog, description, sql, Optional.of(column.field())), List.of());
    return new TableDescription.OnUpdate(
        description.position(column.stored().place()),
        context -> value.evaluate(new Object[0], context));
  }

  private List<TableDescription.Check> checks() {
    String expiry = ExpiryPolicy.of(table).map(ExpiryPolicy::constraint).orElse("");
    return table.constraints(ConstraintDefinition.Check.class).stream()
        .filter(check -> !check.name().equals(expiry))
        .map(check -> new TableDescription.Check(Names.of(check), condition(check.expression())))
        .sorted(Comparator.comparing(TableDescription.Check::name))
        .toList();
  }

  private TableDescription.ComputedIndex index(IndexExpressions terms) {
    return new TableDescription.ComputedIndex(
        terms.keys().stream()
            .map(key -> bind(catalog, description, key.sql(), Optional.empty()))
            .map(key -> terms.isInverted() ? inverted(key, terms.classes().getFirst()) : key)
            .toList(),
        terms.predicate().map(term -> condition(term.sql())));
  }

  /// Only a change of a column's type can leave a key without terms.
  private static Scalar inverted(Scalar key, String operatorClass) {
    return new Scalar.Call(
        GinTerms.ofStored(key.type(), operatorClass)
            .orElseThrow(
                () ->
                    SqlError.unsupported(
                        "the type " + key.type() + " under this gin index",
                        "drop the index first")),
        BYTEA,
        key);
  }

  private Scalar condition(String sql) {
    return bind(catalog, description, sql, Optional.of(CONDITION));
  }

  private List<Trigger> triggers() {
    return catalog.stored().all(Definition.Trigger.class).stream()
        .filter(one -> one.isEnabled() && one.table().equals(table.name()))
        .sorted(Comparator.comparing(Definition.Trigger::name))
        .map(this::trigger)
        .toList();
  }

  private Trigger trigger(Definition.Trigger trigger) {
    TriggerSource source = trigger.source();

    return new Trigger(
        source.name(),
        source.isBefore(),
        source.isForEachRow(),
        source.events(),
        source.columns().stream()
            .map(
                description.rowType().fields().orElseThrow().stream().map(Field::name).toList()
                    ::indexOf)
            .toList(),
        source
            .condition()
            .map(
                sql ->
                    bind(
                        catalog, description, sql, oldAndNew(description), Optional.of(CONDITION))),
        provider.trigger(trigger, description, catalog));
  }
}
