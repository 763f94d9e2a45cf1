package meridian.gateway.pg.generated;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads PostgreSQL's own functions, as templates of the [Grammar].
final class Overloads {
  /// The functions whose results depend only on their arguments and the settings.
  private static final String QUERY =
      """
      select proname, prokind, coalesce(aggkind, 'n'), coalesce(aggnumdirectargs, 0),
        array_to_string(array(select typname from unnest(proargtypes) with ordinality a(id, n)
          join pg_type t on t.oid = id order by n), ' ')
      from pg_proc p left join pg_aggregate on aggfnoid = p.oid
      where pronamespace = 'pg_catalog'::regnamespace and provolatile <> 'v' and proname !~ '^(pg_|_)'
        and (pronargs > 0 or provolatile = 'i')
      order by p.oid
      """;

  private static final Map<String, String> TYPES =
      Map.ofEntries(
          Map.entry("bpchar", "char(3)"),
          Map.entry("varchar", "varchar(9)"),
          Map.entry("json", "jsonb"),
          Map.entry("_text", "text[]"),
          Map.entry("_int4", "int4[]"),
          Map.entry("any", "@E"),
          Map.entry("anyelement", "@E"),
          Map.entry("anynonarray", "@E"),
          Map.entry("anycompatible", "@E"),
          Map.entry("anyarray", "@E[]"),
          Map.entry("anycompatiblearray", "@E[]"),
          Map.entry("anyenum", "mood"));

  private Overloads() {}

  static List<String> names(Connection postgres) {
    return rows(postgres, "select distinct proname from pg_proc").stream()
        .map(List::getFirst)
        .toList();
  }

  /// Returns a query for each overload whose types the grammar has.
  static List<String> queries(Connection postgres, Grammar grammar) {
    var queries = new ArrayList<String>();
    for (List<String> row : rows(postgres, QUERY)) {
      List<String> types =
          Stream.of(row.get(4).split(" "))
              .filter(type -> !type.isEmpty())
              .map(type -> TYPES.getOrDefault(type, type))
              .toList();
      if (types.stream().allMatch(type -> type.startsWith("@") || grammar.hasType(type))) {
        queries.add(query(row, types));
      }
    }
    return queries;
  }

  private static String query(List<String> row, List<String> types) {
    String name = row.getFirst();
    // A large count would only exhaust the memory.
    String call =
        "\"%s\"(%s)"
            .formatted(name, places(types))
            .replaceAll(
                "«int[48]»",
                name.matches("repeat|.pad|generate_series|factorial|array_fill")
                    ? "‹small›"
                    : "$0");
    if (row.get(2).equals("h")) {
      return "select %s(‹0;2;12›) within group (order by «int4») x from t".formatted(name);
    }
    if (row.get(2).equals("o")) {
      int direct = Integer.parseInt(row.get(3));
      return "select %s(%s) within group (order by %s) x from t"
          .formatted(name, "‹0;0.3;1›".repeat(direct), places(types.subList(direct, types.size())));
    }
    return row.get(1).equals("f")
        ? "select id, " + call + " x from t"
        : "select id, " + call + " over (order by id) x from t";
  }

  private static String places(List<String> types) {
    return types.stream().map(type -> "«" + type + "»").collect(Collectors.joining(", "));
  }

  private static List<List<String>> rows(Connection postgres, String query) {
    return ((Answer.Rows) Answer.of(postgres, query)).cells();
  }
}
