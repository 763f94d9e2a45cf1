package meridian.sql.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.Local;

/// Generates calls from the templates in `postgres-calls.txt` and PostgreSQL's catalog, with every
/// combination of sample arguments.
final class Grid {
  private static final Path CALLS = Path.of("src/test/resources/postgres-calls.txt");
  private static final Pattern DEFINITION = Pattern.compile("([a-z0-9(), ]+) =( .*)");
  private static final Pattern PLACE = Pattern.compile("«(.*?)»");

  private static final List<String> TYPES =
      List.of(
          ("smallint;integer;bigint;numeric(12,3);real;double precision;text;boolean;bytea;date;time;"
                  + "timestamp;timestamp with time zone;uuid;jsonb")
              .split(";"));

  /// A query that lists each function, aggregate, window function, operator and cast whose result
  /// depends only on its arguments and the session's settings.
  private static final String CATALOG =
      """
      with types(id, place) as (
        select to_regtype(name)::oid, '«' || name || '»' from unnest(string_to_array('TYPES', ';')) name
        union all values ('anyelement'::regtype::oid, '«integer»'), ('anycompatible'::regtype, '«integer»'),
          ('"any"'::regtype, '«integer»'), ('interval'::regtype, '«interval»'),
          ('anyarray'::regtype, '«array»'), ('anycompatiblearray'::regtype, '«array»'),
          ('anynonarray'::regtype, '«double precision»'), ('json'::regtype, '«jsonb»')),
      calls as (
        select prokind, proname || '(' || coalesce((select string_agg(place, ', ' order by n)
          from unnest(proargtypes) with ordinality a(id, n) join types using (id)), '') || ')' call
        from pg_proc where proargtypes::oid[] <@ array(select id from types) and provolatile <> 'v' and not proretset
          and (pronargs > 0 or prokind = 'w') and proname !~ '^(pg_|has_|to_char|to_date)'
          and pronargs < 5 and oid not in (select oprcode from pg_operator where oprcode::text ~ '[0-9_]'))
      select call || case prokind when 'f' then '' when 'a' then ' filter (where true)' else ' over (order by 1 + 1)' end from calls
      union select concat(l.place, ' ', oprname, ' ', r.place) from pg_operator
        left join types l on l.id = oprleft join types r on r.id = oprright where oprleft = 0 or l.id is not null
      union select '(select ' || regexp_replace(regexp_replace(call, '«(.*?)»', 'cast(a as \\1)'), '«(.*?)»', 'cast(b as \\1)')
        || case prokind when 'w' then ' over (order by a nulls first, b nulls first)' else '' end
        || ' from (values «rows») r(a, b) order by 1 desc nulls last limit 1)' from calls where prokind in ('a', 'w')
      union select 'cast(' || a.place || ' as ' || btrim(b.place, '«»') || ')' from types a, types b
      order by 1
      """;

  private final Map<String, List<String>> values = new HashMap<>();

  /// The name of the column of table `v` that holds each typed literal.
  private final Map<String, String> columns = new LinkedHashMap<>();

  private final List<String> catalog;

  final List<String> templates = new ArrayList<>();

  Grid(Connection postgres) throws IOException, SQLException {
    for (String line : Files.readAllLines(CALLS)) {
      Matcher definition = DEFINITION.matcher(line);
      if (definition.matches()) {
        define(definition.group(1), definition.group(2));
      } else if (!line.isEmpty() && !line.startsWith("--")) {
        templates.add(line);
      }
    }
    values.put("zone", list(postgres, "select abbrev from pg_timezone_abbrevs"));
    catalog = list(postgres, CATALOG.replace("TYPES", String.join(";", TYPES)));
    templates.addAll(catalog);
  }

  boolean isFromCatalog(String template) {
    return catalog.contains(template);
  }

  private static List<String> list(Connection connection, String query) throws SQLException {
    return List.of(Local.rows(connection, query).split(";"));
  }

  private void define(String name, String list) {
    Stream<String> all = Stream.of(list.split("¦", -1)).map(String::strip);
    if (TYPES.contains(name)) {
      values.put(name, all.map(one -> "cast(" + one + " as " + name + ")").toList());
      values.get(name).forEach(literal -> columns.put(literal, "c" + columns.size()));
    } else {
      values.put(name, all.toList());
    }
  }

  /// The template with each combination of values.
  Stream<String> calls(String template) {
    Matcher place = PLACE.matcher(template);
    if (!place.find()) {
      return Stream.of(template);
    }
    String before = template.substring(0, place.start());
    String after = template.substring(place.end());
    return values.get(place.group(1)).stream().flatMap(value -> calls(before + value + after));
  }

  /// Creates the table `v`, whose one row has every typed value.
  void createTable(Connection connection) throws SQLException {
    String definitions =
        columns.entrySet().stream()
            .map(one -> one.getValue() + one.getKey().replaceAll(".* as( .*)\\)", "$1"))
            .collect(Collectors.joining(", "));
    Local.each(
        connection,
        "create table v (" + definitions + ")",
        "insert into v values (" + String.join(", ", columns.keySet()) + ")");
  }

  /// The call with columns of `v` in place of its typed literals.
  String overColumns(String call) {
    String result = call;
    for (Map.Entry<String, String> column : columns.entrySet()) {
      result = result.replace(column.getKey(), column.getValue());
    }
    return result;
  }
}
