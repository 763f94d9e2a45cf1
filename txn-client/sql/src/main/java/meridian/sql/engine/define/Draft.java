package meridian.sql.engine.define;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.engine.Execution;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// The catalog that one statement is editing, and what else it has decided so far.
final class Draft {
  /// The SQLSTATEs of an object that already exists, which the notice of IF NOT EXISTS keeps.
  private static final List<String> DUPLICATES =
      Stream.of(
              SqlState.DUPLICATE_COLUMN,
              SqlState.DUPLICATE_OBJECT,
              SqlState.DUPLICATE_SCHEMA,
              SqlState.DUPLICATE_TABLE)
          .map(SqlState::code)
          .toList();

  /// The SQLSTATE of a notice that is a warning.
  static final String WARNING = "01000";

  final BoundCatalog before;
  final Context context;
  final SchemaChange.Sizes sizes;
  final List<RowWork> work = new ArrayList<>();
  final List<SqlError> notices = new ArrayList<>();

  /// The tables whose rows must be copied, each with the values of its [RowWork.Copy].
  final Map<Long, Map<Integer, Scalar>> copies = new TreeMap<>();

  /// How the columns with new types or values can get them without a copy.
  final Map<Part.Column, ColumnWork> columnWork = new LinkedHashMap<>();

  /// The stored names that constraints have got, each with the constraint's earlier one.
  final Map<String, Optional<String>> constraintNames = new TreeMap<>();

  /// The new number of each object that has got one, by its earlier number.
  final Map<Long, Long> newNumbers = new TreeMap<>();

  /// Whether the statement changes only how expressions are written, and not what they mean.
  boolean onlyRenames;

  /// The column that a new table names as that which places its rows.
  Optional<String> placingColumn = Optional.empty();

  /// Whether the statement says ONLY, so that partitions do not get its indexes.
  boolean leavesPartitions;

  /// Whether the statement says OR REPLACE, and so replaces the triggers of partitions too.
  boolean replacesTriggers;

  /// The partitions whose rows, and the foreign keys whose parents, a change of partitions has put
  /// in doubt.
  final Set<Part> rechecked = new LinkedHashSet<>();

  private BoundCatalog catalog;

  Draft(BoundCatalog before, Context context, SchemaChange.Sizes sizes) {
    this.before = before;
    this.catalog = before;
    this.context = context;
    this.sizes = sizes;
  }

  BoundCatalog catalog() {
    return catalog;
  }

  Catalog stored() {
    return catalog.stored();
  }

  Names names() {
    return catalog.names();
  }

  PartitionTree tree() {
    return new PartitionTree(stored());
  }

  Lookup lookup() {
    return new Lookup(this);
  }

  Naming naming() {
    return new Naming(this);
  }

  Normalizer normalizer() {
    return new Normalizer(catalog, context);
  }

  Binder binder() {
    return new Binder(catalog.withSystem(), context, List.of());
  }

  /// Returns the number for the next definition, which [#put] uses up.
  long nextNumber() {
    return stored().numberLast() + 1;
  }

  /// Like [#nextNumber()], for an object that is temporary if its schema is.
  long nextNumber(QualifiedName name) {
    return Temporary.has(name) ? nextTemporaryNumber() : nextNumber();
  }

  /// Like [#nextNumber()], for an object that is temporary if another one is.
  long nextNumberBeside(long other) {
    return Temporary.has(other) ? nextTemporaryNumber() : nextNumber();
  }

  /// These numbers are used again, because a session may create any number of temporary tables.
  private long nextTemporaryNumber() {
    long first = Temporary.first(stored().database());
    return LongStream.range(first, first + Temporary.COUNT_MAX)
        .filter(
            number ->
                !stored().definitions().containsKey(number)
                    && !before.stored().definitions().containsKey(number))
        .findFirst()
        .orElseThrow(
            () ->
                SqlState.PROGRAM_LIMIT_EXCEEDED.error(
                    "a session may have %d temporary objects: drop some", Temporary.COUNT_MAX));
  }

  TableDefinition table(long number) {
    return stored().table(number).orElseThrow();
  }

  TableDescription description(long table) {
    return catalog.description(table(table));
  }

  /// Puts a schema at the front of the search path for the rest of the statement.
  void prefer(String schema) {
    catalog = catalog.preferring(schema);
  }

  void set(Catalog stored) {
    catalog = catalog.with(stored);
  }

  void put(Definition definition) {
    set(stored().with(definition));
  }

  void edit(long table, UnaryOperator<TableDefinition> change) {
    put(change.apply(table(table)));
  }

  void editColumn(long table, int place, UnaryOperator<ColumnDefinition> change) {
    edit(table, old -> old.with(change.apply(old.columnAt(place))));
  }

  /// Changes every definition. A change may give one another number.
  void editAll(UnaryOperator<Definition> change) {
    var changed = new TreeMap<Long, Definition>();
    stored().definitions().values().stream()
        .map(change)
        .forEach(one -> changed.put(one.number(), one));
    long last =
        changed.headMap(Temporary.first(stored().database())).keySet().stream()
            .reduce(stored().numberLast(), Math::max);
    set(new Catalog(stored().version(), last, changed, stored().extent()));
  }

  /// Requires that a table's rows are copied, and returns the values of that copy.
  Map<Integer, Scalar> copy(long table) {
    return copies.computeIfAbsent(table, _ -> new TreeMap<>());
  }

  /// As PostgreSQL does, refuses to change a table that a cursor or the calling statement uses.
  void requireUnused(TableDefinition table, String command) {
    if (context instanceof Execution running && running.isInUse(table.number())) {
      throw SqlState.OBJECT_IN_USE.error(
          "cannot %s \"%s\" because it is being used by active queries in this session",
          command, names().of(table).name());
    }
  }

  boolean hasDeferredChecks(TableDefinition table) {
    return context instanceof Execution running
        && tree().family(table).stream()
            .map(TableDefinition::number)
            .anyMatch(running.storage().deferred()::isPendingFor);
  }

  /// Like [#requireUnused], for the partitions too, and also if the rows have deferred checks.
  void requireSettled(TableDefinition table, String command) {
    tree().family(table).forEach(one -> requireUnused(one, command));
    if (hasDeferredChecks(table)) {
      throw SqlState.OBJECT_IN_USE
          .error(
              "cannot %s \"%s\" because it has pending trigger events",
              command, names().of(table).name())
          .with(SqlError.Part.HINT, "Run SET CONSTRAINTS ALL IMMEDIATE first.");
    }
  }

  /// Throws an error, or only reports it if the statement has IF EXISTS or IF NOT EXISTS.
  void failUnless(boolean isConditional, SqlError error) {
    if (!isConditional) {
      throw error;
    }
    notices.add(
        new SqlError(
            DUPLICATES.contains(error.state()) ? error.state() : "00000",
            error.getMessage() + ", skipping"));
  }

  void warn(String message) {
    notices.add(new SqlError(WARNING, message));
  }

  void notice(String message) {
    notices.add(new SqlError("00000", message));
  }
}
