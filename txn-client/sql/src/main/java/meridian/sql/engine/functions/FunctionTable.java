package meridian.sql.engine.functions;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// All functions, operators, casts, aggregates and window functions that Meridian implements.
public final class FunctionTable {
  private static final List<Consumer<Rows>> FAMILIES =
      List.of(
          BooleanFunctions::declare,
          IntegerFunctions::declare,
          TextFunctions::declare);

  public static final List<Overload> ROWS = declare();

  private static final Map<String, List<Overload>> BY_NAME =
      ROWS.stream().collect(Collectors.groupingBy(Overload::name));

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
}
