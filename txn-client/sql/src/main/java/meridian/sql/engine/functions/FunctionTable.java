package meridian.sql.engine.functions;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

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

  public static final List<Overload> ROWS = declare();

  private static final Map<String, List<Overload>> BY_NAME =
      ROWS.stream().collect(Collectors.groupingBy(Overload::name));

  private static final Map<String, List<Overload>> COMPLETED = new ConcurrentHashMap<>();

  private FunctionTable() {}

  private static List<Overload> declare() {
    var rows = new Rows();
    FAMILIES.forEach(family -> family.accept(rows));
    return rows.toList();
  }

  /// Returns the rows of every kind that have this name.
  public static List<Overload> named(String name) {
    return BY_NAME.getOrDefault(name, List.of());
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
