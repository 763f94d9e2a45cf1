package meridian.sql.engine.upgrade;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.DistinctNames;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.StoredQuery;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// Gives a changed catalog the form that release 0.5.0 reads, if it has one.
///
/// Only [PlainDefaults] can be printed in H2's dialect, so each other text is replaced by the
/// stored one that it came from. The result is then translated again, and must be the changed
/// catalog. That check refuses every other new expression, and every rename that would leave a
/// stored text behind.
final class Downgrade {
  /// The encodings that release 0.5.0 knows.
  private static final Pattern TYPE =
      Pattern.compile(
          "(BOOLEAN|SMALLINT|INTEGER|BIGINT|NUMERIC|DECFLOAT|REAL|DOUBLE PRECISION|CHARACTER"
              + "|CHARACTER VARYING|BINARY VARYING|JSON|UUID|DATE|TIME|TIMESTAMP)"
              + "(\\(\\d+(, \\d+)?\\))?((?<!TIME\\(\\d\\)) WITH TIME ZONE)?( ARRAY)?");

  private final Catalog stored;
  private final Catalog translated;
  private final Catalog changed;
  private final PlainDefaults defaults;

  Downgrade(Catalog stored, Catalog changed) {
    this.stored = stored;
    this.translated = new Upgrade(stored).catalog();
    this.changed = withoutHistory(changed);
    this.defaults = new PlainDefaults(this.changed, stored);
  }

  /// Format 4 has no room for the numbers of dropped columns, the count of renamed labels, the type
  /// of a sequence or UNLOGGED. No stored row depends on them.
  private static Catalog withoutHistory(Catalog catalog) {
    Catalog plain = catalog.mapTables(table -> table.withDroppedColumns(List.of()));
    plain =
        plain.mapTables(
            table -> table.isUnlogged() ? table.holding(TableDefinition.Contents.WRITTEN) : table);
    for (Definition.EnumType type : catalog.all(Definition.EnumType.class)) {
      plain =
          plain.with(
              new Definition.EnumType(type.number(), type.name(), type.labels(), type.orders(), 0));
    }
    for (Definition.Sequence sequence : catalog.all(Definition.Sequence.class)) {
      plain = plain.with(sequence.withImpliedType());
    }
    return plain;
  }

  /// @throws SqlError if release 0.5.0 would misread the change
  Catalog catalog() {
    var definitions = new TreeMap<>(changed.definitions());
    definitions.replaceAll((_, one) -> former(one));
    Catalog former =
        FormatGate.withFormerCopies(
            stored,
            DistinctNames.relinked(
                new Catalog(
                    changed.version(), changed.numberLast(), definitions, changed.extent())));
    Catalog reread = new Upgrade(former).catalog();
    for (Definition wanted : changed.definitions().values()) {
      Definition written = former.get(wanted.number());
      boolean isUnchanged = written.equals(stored.definitions().get(wanted.number()));
      if (!(isUnchanged || isUnderstood(written))
          || !areSame(wanted, reread.get(wanted.number()))) {
        throw refusal(wanted);
      }
    }
    return former;
  }

  private static SqlError refusal(Definition definition) {
    String name =
        switch (definition) {
          case Definition.Named named -> named.name();
          case Definition.Auxiliary auxiliary -> auxiliary.name();
          case Definition.Dropped _ -> "dropped data";
        };
    return new SqlError(
        "0A000",
        "release 0.5.0 would misread the new definition of %s, and the cluster can still be rolled back to it: upgrade all gateways and drivers, and run `meridian admin upgrade finish` first"
            .formatted(name));
  }

  // --- the stored forms of the changed definitions ---

  private Definition former(Definition definition) {
    Definition old = stored.definitions().get(definition.number());
    if (definition.equals(translated.definitions().get(definition.number()))) {
      return stored.get(definition.number());
    }
    return switch (definition) {
      case TableDefinition table when isOnlyStamped(table) ->
          stored.table(table.number()).orElseThrow().stamped(table.stamp());
      case TableDefinition table ->
          defaults.rewritten(predecessor(table).map(was -> table(table, was)).orElse(table));
      case ViewDefinition view when old instanceof ViewDefinition was ->
          was.commented(view.comment())
              .reading(was.query(), was.tables().stream().map(this::successor).toList());
      case Definition.Domain _, Definition.Trigger _ when old != null -> old;
      default -> definition;
    };
  }

  private boolean isOnlyStamped(TableDefinition table) {
    return translated
        .table(table.number())
        .filter(old -> old.stamped(table.stamp()).equals(table))
        .isPresent();
  }

  /// TRUNCATE and some changes of columns give a table a new number.
  private Optional<TableDefinition> predecessor(TableDefinition table) {
    return stored
        .table(table.number())
        .or(() -> translated.table(table.name()).flatMap(old -> stored.table(old.number())));
  }

  private long successor(long number) {
    return changed.table(number).isPresent()
        ? number
        : translated
            .table(number)
            .flatMap(old -> changed.table(old.name()))
            .map(TableDefinition::number)
            .orElse(number);
  }

  private TableDefinition table(TableDefinition table, TableDefinition old) {
    return table
        .named(spelled(table.name(), old.name()))
        .mapColumns(
            column ->
                old.columns().stream()
                    .filter(was -> was.place() == column.place())
                    .findAny()
                    .map(was -> column(column, was))
                    .orElse(column))
        .mapConstraints(one -> constraint(one, table, old))
        .mapIndexes(index -> old.index(index.number()).map(was -> index(index, was)).orElse(index));
  }

  private static String spelled(String name, String old) {
    return name.equalsIgnoreCase(old) ? old : name;
  }

  private ColumnDefinition column(ColumnDefinition column, ColumnDefinition old) {
    boolean hasText =
        column.filling() instanceof Filling.Generated
            || (column.filling() instanceof Filling.Default
                && defaults.rewritten(column).equals(column));
    return column
        .named(spelled(column.name(), old.name()))
        .with(hasText ? old.filling() : column.filling())
        .updatedTo(column.onUpdate().flatMap(_ -> old.onUpdate()));
  }

  /// The name of an [unnamed constraint][UnnamedConstraints] is derived from those of its table and
  /// columns, so it has to be stored when one of them changes.
  private ConstraintDefinition constraint(
      ConstraintDefinition constraint, TableDefinition table, TableDefinition old) {
    List<ConstraintDefinition> known = translated.table(old.number()).orElseThrow().constraints();
    boolean isRenamed =
        !table.name().equalsIgnoreCase(old.name()) || !renamesNoColumn(table.number());
    return IntStream.range(0, known.size())
        .filter(i -> known.get(i).name().equals(constraint.name()))
        .mapToObj(old.constraints()::get)
        .findAny()
        .map(
            was ->
                (constraint instanceof ConstraintDefinition.Check ? was : constraint)
                    .named(isRenamed ? spelled(constraint.name(), was.name()) : was.name()))
        .orElse(constraint);
  }

  private static IndexDefinition index(IndexDefinition index, IndexDefinition old) {
    return index.computed().isEmpty() ? index : old.named(spelled(index.name(), old.name()));
  }

  // --- whether they have the wanted meaning in both releases ---

  private boolean isUnderstood(Definition written) {
    return Catalog.fitsFormerLayout(written)
        && switch (written) {
          case TableDefinition table -> isUnderstood(table) && isDistinct(table);
          case ViewDefinition view -> !StoredSql.isCurrent(view.query());
          case Definition.Sequence _, Definition.Schema _, Definition.EnumType _ ->
              isDistinct(written);
          case Definition.Extension _, Definition.Tablespace _, Definition.Dropped _ -> true;
          default -> false;
        };
  }

  private boolean isUnderstood(TableDefinition table) {
    Optional<TableDefinition> old = predecessor(table);
    return !table.columns().isEmpty()
        && table.deferrableKeys().isEmpty()
        && areDistinct(table.columns().stream().map(ColumnDefinition::name))
        && table.expressions().noneMatch(StoredSql::isCurrent)
        && table.columns().stream()
            .allMatch(
                column ->
                    old.filter(was -> hasType(was, column)).isPresent() || isUnderstood(column))
        && table.indexes().stream()
            .filter(index -> index.computed().isEmpty())
            .flatMap(index -> index.places().stream())
            .noneMatch(place -> table.columnAt(place).type().startsWith("JSON"));
  }

  private static boolean hasType(TableDefinition table, ColumnDefinition column) {
    return table.columns().stream()
        .anyMatch(
            was ->
                was.place() == column.place()
                    && was.type().equals(column.type())
                    && was.declared().collation().equals(column.declared().collation())
                    && was.declared().userType().isPresent()
                        == column.declared().userType().isPresent());
  }

  /// Release 0.5.0 expects a copy of a domain's default in each of its columns.
  private boolean isUnderstood(ColumnDefinition column) {
    return TYPE.matcher(column.type()).matches()
        && column.declared().collation().isEmpty()
        && hasFormerValue(column)
        && column
            .declared()
            .userType()
            .map(name -> changed.enumType(name).isPresent())
            .orElse(true);
  }

  /// Whether release 0.5.0 could have stored the value that the column has in the earlier rows.
  private static boolean hasFormerValue(ColumnDefinition column) {
    Field field = ColumnTypes.of(column.type(), column.declared().type());
    Type<Object> type = field.type().erased();
    boolean[] hasNewForm = {false};
    var out = new TupleWriter(() -> hasNewForm[0] = true);
    column
        .added()
        .ifPresent(
            value ->
                type.store(
                    out,
                    type.load(new TupleReader(value.unsafeBytes()), field.modifier()),
                    field.modifier()));
    return !hasNewForm[0];
  }

  /// Release 0.5.0 ignores the case of names.
  private boolean isDistinct(Definition definition) {
    return areDistinct(
        definition instanceof Definition.Named
            ? changed.all(Definition.Named.class).stream().map(Definition.Named::name)
            : changed.all(Definition.Auxiliary.class).stream()
                .filter(definition.getClass()::isInstance)
                .map(Definition.Auxiliary::name));
  }

  private static boolean areDistinct(Stream<String> names) {
    var seen = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    return names.allMatch(seen::add);
  }

  private boolean areSame(Definition wanted, Definition reread) {
    if (wanted instanceof TableDefinition table && reread instanceof TableDefinition other) {
      TableDefinition named = withDerivedNames(table, other);
      return named.equals(other) || defaults.rewritten(named).equals(defaults.rewritten(other));
    }
    if (!(wanted instanceof ViewDefinition view && reread instanceof ViewDefinition other)) {
      return wanted.equals(reread);
    }
    if (!StoredSql.isCurrent(view.query())) {
      return view.tables().stream().allMatch(this::keepsNames);
    }
    // A translation lists the present columns of each table, and so also those that are new.
    return StoredSql.isCurrent(other.query())
        && view.reading("", List.of()).equals(other.reading("", List.of()))
        && StoredQuery.parse(view.query()).sql().equals(StoredQuery.parse(other.query()).sql())
        && view.tables().stream().allMatch(this::renamesNoColumn);
  }

  /// An unnamed constraint gets PostgreSQL's name once no other constraint would have the same.
  private static TableDefinition withDerivedNames(TableDefinition table, TableDefinition reread) {
    return table.mapConstraints(
        one ->
            UnnamedConstraints.isGenerated(one.name().toUpperCase(Locale.ROOT))
                ? reread
                    .constraints()
                    .get(table.constraints().indexOf(one))
                    .name()
                    .transform(one::named)
                : one);
  }

  /// Whether a text that could not be translated still finds everything that it may name.
  private boolean keepsNames(long number) {
    Optional<TableDefinition> table = changed.table(number);
    return table
        .flatMap(this::predecessor)
        .map(
            old ->
                old.name().equalsIgnoreCase(table.get().name())
                    && old.columns().stream()
                        .allMatch(was -> table.get().columnNamed(was.name()).isPresent()))
        .orElse(true);
  }

  private boolean renamesNoColumn(long number) {
    return changed.table(number).stream()
        .allMatch(
            table ->
                predecessor(table).stream()
                    .flatMap(old -> old.columns().stream())
                    .allMatch(
                        was ->
                            table.columns().stream()
                                .allMatch(
                                    now ->
                                        (now.place() == was.place())
                                            == now.name().equalsIgnoreCase(was.name()))));
  }
}
