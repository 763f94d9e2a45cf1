package meridian.sql.engine.functions;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// All functions, operators, casts, aggregates and window functions that Meridian implements.
public final class FunctionTable {
  private static final List<Consumer<Rows>> FAMILIES =
      List.of(
          BooleanFunctions::declare,
          IntegerFunctions::declare,
          TextFunctions::declare,
          RegexFunctions::declare,
          PictureFunctions::declare,
          ByteaFunctions::declare,
          UuidFunctions::declare,
          NetworkFunctions::declare,
          DateTimeOperators::declare,
          DateTimeFunctions::declare,
          IntervalFunctions::declare,
          TimeFrames::declare,
          JsonFunctions::declare,
          JsonbFunctions::declare,
          JsonBuilders::declare,
          FloatFunctions::declare,
          NumericFunctions::declare,
          FormatFunctions::declare,
          LikePattern::declare,
          ArrayFunctions::declare,
          OtherFunctions::declare,
          AggregateFunctions::declare,
          StatisticsFunctions::declare,
          WindowFunctions::declare);

  /// The families that need a session or its catalog, whose results differ between databases.
  private static final List<Consumer<Rows>> SYSTEM_FAMILIES =
      List.of(
          CatalogTypeFunctions::declare,
          CatalogFunctions::declare,
          SessionFunctions::declare,
          PrivilegeFunctions::declare);

  /// The rows whose results depend only on their arguments, the settings, the clock and chance.
  public static final List<Overload> SELF_CONTAINED_ROWS = declare(FAMILIES);

  private static final List<Overload> SYSTEM_ROWS = declare(SYSTEM_FAMILIES);

  /// These need a session, but not its catalog, so a schema change does not conflict with them.
  private static final List<Overload> COORDINATION_ROWS =
      declare(List.of(CoordinationFunctions::declare, ActivityFunctions::declare));

  public static final List<Overload> ROWS =
      Stream.of(SELF_CONTAINED_ROWS, SYSTEM_ROWS, COORDINATION_ROWS).flatMap(List::stream).toList();

  /// The additions of PostgreSQL 16 to 18, which the catalogs do not list.
  public static final List<Overload> LATER_ROWS = declare(List.of(LaterFunctions::declare));

  private static final Set<String> SYSTEM_NAMES =
      SYSTEM_ROWS.stream()
          .filter(row -> row.kind() == Overload.Kind.FUNCTION)
          .map(Overload::name)
          .filter(name -> !name.equals("meridian_home")) // It tells when it needs the catalog.
          .collect(Collectors.toSet());

  private static final Map<String, List<Overload>> BY_NAME =
      ROWS.stream().collect(Collectors.groupingBy(Overload::name));

  private static final Map<String, List<Overload>> COMPLETED = new ConcurrentHashMap<>();

  private FunctionTable() {}

  private static List<Overload> declare(List<Consumer<Rows>> families) {
    var rows = new Rows();
    families.forEach(family -> family.accept(rows));
    return rows.toList();
  }

  /// Whether a built-in function may depend on the session or on the stored definitions.
  public static boolean isOfSystem(Overload function) {
    return SYSTEM_NAMES.contains(function.name()) && SYSTEM_ROWS.contains(function);
  }

  /// Returns the rows of every kind that have this name.
  public static List<Overload> named(String name) {
    return BY_NAME.getOrDefault(name, List.of());
  }

  public static List<Overload> namedLater(String name) {
    return LATER_ROWS.stream().filter(row -> row.name().equals(name)).toList();
  }

  /// Returns the rows of [#named], and after them those that only PostgreSQL has.
  public static List<Overload> namedInPostgres(String name) {
    List<Overload> known = COMPLETED.get(name);
    if (known != null) {
      return known;
    }
    var all = new ArrayList<>(named(name));
    all.addAll(MissingRows.named(name, named(name)));
    // Unknown names are not remembered, so that the map stays bounded.
    return all.isEmpty() ? List.of() : COMPLETED.computeIfAbsent(name, _ -> List.copyOf(all));
  }
}
