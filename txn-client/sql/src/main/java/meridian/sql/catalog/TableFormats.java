package meridian.sql.catalog;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import meridian.model.Loops;

/// Decides which tables are stored in format 2, which the drivers of release 0.3.0 refuse by name.
/// Those of release 0.4.0 refuse format 3 likewise, and all without tablespaces format 4. All other
/// tables stay in format 1.
public final class TableFormats {
  /// The functions that a table may call although release 0.3.0 could not load or alter it.
  public static final Set<String> ADDED_FUNCTIONS =
      Set.of(
"""
STARTS_WITH REVERSE INITCAP SPLIT_PART STRPOS MD5 ENCODE MAKE_DATE CLOCK_TIMESTAMP JSON_TYPEOF
JSON_ARRAY_LENGTH MERIDIAN_CALL MERIDIAN_BYTEA MERIDIAN_SUBSTRING MERIDIAN_IN_ZONE MERIDIAN_LOCAL_TIME
MERIDIAN_JSON_GET MERIDIAN_JSON_TEXT MERIDIAN_JSON_CONCAT MERIDIAN_JSON_CONTAINS MERIDIAN_ROUND_EVEN
MERIDIAN_JSON_EQUAL MERIDIAN_JSON_KEY MERIDIAN_JSON_ORDER MERIDIAN_LEFT MERIDIAN_RIGHT MERIDIAN_SECONDS
MERIDIAN_WITH_OFFSET MERIDIAN_WITHOUT_OFFSET MERIDIAN_DOMAIN MERIDIAN_HOME"""
              .split("\\s+"));

  private static final Pattern CALL_OR_QUOTED =
      Pattern.compile("\\b(\\w++)\\(|'[^']*+'|\"[^\"]*+\"");

  private TableFormats() {}

  /// Returns the format of each definition of a catalog. Format 3 has the layout of format 2. It
  /// keeps a driver that would not run a table's triggers or functions, or would discard the
  /// timings of its constraints, from using the table.
  static ToIntFunction<Definition> of(Collection<Definition> definitions) {
    Set<Long> second = second(definitions);
    Set<Long> third = connected(definitions, any -> false);
    Set<Long> fourth = connected(definitions, Set.of(), TableFormats::isPlaced);
    return definition ->
        switch (definition) {
          case Definition.Tablespace tablespace -> 4;
          case Definition.Dropped dropped ->
              dropped.isOfCopy() || !dropped.tablespaces().equals(Definition.Dropped.IN_DEFAULT)
                  ? 4
                  : 1;
          case TableDefinition table when fourth.contains(table.number()) -> 4;
          case Definition.Routine routine -> 3;
          case Definition.Trigger trigger -> 3;
          case Definition.Auxiliary auxiliary -> 2;
          default ->
              third.contains(definition.number())
                  ? 3
                  : second.contains(definition.number()) ? 2 : 1;
        };
  }

  /// Whether any definition has format 3. A trigger, or a table with a call, needs a function.
  static boolean hasThird(Collection<Definition> definitions) {
    return definitions.stream()
        .anyMatch(
            one ->
                one instanceof Definition.Routine
                    || (one instanceof TableDefinition table && table.hasDeferrableConstraint()));
  }

  /// Whether any definition is or needs a tablespace.
  static boolean hasFourth(Collection<Definition> definitions) {
    return definitions.stream()
        .anyMatch(
            one ->
                one instanceof Definition.Tablespace
                    || (one instanceof TableDefinition table && isPlaced(table)));
  }

  private static boolean isPlaced(TableDefinition table) {
    return !table.placement().isDefault()
        || table.expressions().anyMatch(sql -> sql.contains("MERIDIAN_HOME("));
  }

  /// Returns the numbers of the tables of format 2 or later.
  public static Set<Long> second(Collection<Definition> definitions) {
    return connected(definitions, TableFormats::needsSecond);
  }

  /// Returns the numbers of the tables that run code, can defer or pass a test, and of those
  /// connected to them.
  private static Set<Long> connected(
      Collection<Definition> definitions, Predicate<TableDefinition> test) {
    return connected(
        definitions,
        RoutineCatalog.tablesWithCode(definitions),
        test.or(TableDefinition::hasDeferrableConstraint));
  }

  /// Adds to some tables those that pass a test, and those connected to any. An earlier driver
  /// would ignore the foreign key of a child that it cannot read, and could not load a table whose
  /// parent or subquery it cannot read.
  private static Set<Long> connected(
      Collection<Definition> definitions, Set<Long> given, Predicate<TableDefinition> test) {
    List<TableDefinition> tables =
        definitions.stream()
            .filter(TableDefinition.class::isInstance)
            .map(TableDefinition.class::cast)
            .toList();
    var numbers = new TreeSet<>(given);
    tables.stream().filter(test).forEach(table -> numbers.add(table.number()));
    if (numbers.isEmpty()) {
      return numbers;
    }
    tables.stream()
        .filter(TableDefinition::readsTables)
        .forEach(table -> numbers.add(table.number()));
    for (int known = 0; known < numbers.size(); ) {
      known = numbers.size();
      for (TableDefinition table : tables) {
        for (ConstraintDefinition constraint : table.constraints()) {
          if (constraint instanceof ConstraintDefinition.ForeignKey key
              && (numbers.contains(table.number()) || numbers.contains(key.parent()))) {
            numbers.add(table.number());
            numbers.add(key.parent());
          }
        }
      }
    }
    return numbers;
  }

  private static boolean needsSecond(TableDefinition table) {
    for (ColumnDefinition column : table.columns()) {
      if (column.isArray()
          || column.declared().network().isPresent()
          || column.declared().userType().isPresent()
          || (column.type().startsWith("DECFLOAT")
              && Loops.any(table.indexes(), index -> index.places().contains(column.place())))) {
        return true;
      }
    }
    return Loops.any(table.indexes(), index -> index.computed().isPresent())
        || isPlaced(table)
        || table.isMaterializedView()
        || table
            .expressions()
            .anyMatch(sql -> Definition.UserType.isAnyUsedIn(sql) || callsAddedFunction(sql));
  }

  private static boolean callsAddedFunction(String sql) {
    return sql.contains("(")
        && CALL_OR_QUOTED
            .matcher(sql)
            .results()
            .anyMatch(call -> call.group(1) != null && ADDED_FUNCTIONS.contains(call.group(1)));
  }

  /// Returns why a change is refused unless the catalog [is upgraded][Catalog#isUpgraded].
  public static Optional<String> refusal(Catalog before, Catalog after) {
    List<String> converted = converted(before, after);
    return converted.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "after this change, drivers and gateways of release 0.3.0 could not use %s: upgrade them all, and run ALTER CATALOG UPGRADE"
                .formatted(String.join(", ", converted)));
  }

  /// Returns the names of the existing tables that a change takes from format 1 to format 2.
  private static List<String> converted(Catalog before, Catalog after) {
    Set<Long> old = second(before.definitions().values());
    return second(after.definitions().values()).stream()
        .flatMap(number -> after.table(number).stream())
        .map(TableDefinition::name)
        .filter(
            name -> before.named(name).filter(table -> !old.contains(table.number())).isPresent())
        .toList();
  }
}
