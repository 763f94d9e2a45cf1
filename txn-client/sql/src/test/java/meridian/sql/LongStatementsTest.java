package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.engine.Client;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Parsing, binding and planning a statement take time in proportion to its length.
@Tag("slow")
class LongStatementsTest {
  /// Templates of long statements. The part in braces is repeated.
  private static final List<String> LONG =
      List.of(
          "select 1 from t where n = 1{ or n = 1}",
          "select 1 from t where j = j{ and j = '1'}",
          "select 1 from t where s like 'a'{ or s ilike s}",
          "select 1 from t where n in (1{, 1})",
          "select 1 from t where j in ('1'{, '1'})",
          "select n{, round(u, 2)} from t",
          "select n{, n a} from t order by a",
          "select n{, sum(n) over (order by n)} from t",
          "select n{, n + 1} from t group by n{, n + 1}",
          "select distinct n{, j} from t order by n{, j}",
          "select coalesce(n{, n}) from t",
          "select case{ when n = 1 then 'a'} end from t",
          "select 1{ union all select n from t}",
          "insert into t(n, s) values (1, 'a'){, ($1, 'a')} on conflict (n) do nothing",
          "update t set n = 1 returning n{, n}");

  /// Templates in which each repetition adds a level to the tree.
  private static final List<String> CHAINS =
      List.of(
          "update t set n = n{ + n}",
          "select d{ + (d - d)} - d, interval '1 day' from t",
          "select n{ * 2 / 3 + n} from t",
          "select s{ || s} from t",
          "select 1 from t where {not }true",
          "select 1 from t where true{ and n in (select n from t)}",
          "select 1 from t where true{ and exists (select 1 from t a where a.n = t.n)}",
          "select 1 from t{ cross join (select 1) a#}",
          "select j{ -> 'a'} from t",
          "select n{::int8::int} from t");

  /// Templates of deeply nested statements. The parts in braces are repeated around the inner
  /// expression.
  private static final List<String> DEEP =
      List.of(
          "select {(}n{ + 1)} from t",
          "select {(}u{ / 3)} from t",
          "select {(2 / }u{)} from t",
          "select {(}n{ % 7)} from t",
          "select {(7 % }n{)} from t",
          "select {(}x{ + interval '1 day')} from t",
          "select {(}d{ - d + d)} from t",
          "select {round(}u{, 2)} from t",
          "select {round(}n{, n)} from t",
          "select {mod(}u{, 2)} from t",
          "select {coalesce(}n{, '1')} from t",
          "select {greatest(}d{, d)} from t",
          "select {cast(}u{ as text)} from t",
          "select {cast(}u{ as int)} from t",
          "select {substring(}s{ from 1 for 2)} from t",
          "select {left(}s{, 2)} from t",
          "select {concat(}u{, 2)} from t",
          "select {extract(year from }d{)} from t",
          "select {date_trunc('day', }d{)} from t",
          "select {case when n = 1 then }n{ end} from t",
          "select {(select }n{ from t)}",
          "select * from {(select n / 2 n from }t{) q}",
          "select * from {(select distinct j from }t{ order by j) q}",
          "select 1 from t where {n in (select n from t where }true{)}",
          "select 1 from t where {(n, n) in (select n, n from t where }true{)}",
          "select {(}z{ + interval '1 day')} from t",
          "select * from {(select *, * from }t{) q}",
          "select n / 2 from {(select n + n n, u / u u from }t{) q}",
          "select d - d from {(select d from }t{ union select d from t) q}",
          "select {(select distinct }j{ from t)}",
          "select {(select distinct on (1) }n{ from t)}",
          "select {(select n + 1 from t group by 1 + }n{)}",
          "select {nullif(}j{, j)} from t",
          "select {lag(n, 1, }n{) over ()} from t",
          "select {(}(n, n){ not in (select n, n from t), n)} from t",
          "select {((n, n) not in (select n, }n{ from t))} from t",
          "select {percentile_disc(0.3) within group (order by }n{)} from t",
          "select {(u * }interval '1 month'{ / 2)} from t",
          "{with w as (}select 1{) select * from w}");

  @AutoClose private final Local local = new Local(100);
  @AutoClose private final Client client = new Client(local.database());

  @BeforeEach
  void create() {
    client.each(
        "create table t(n int primary key, u numeric, d date, z timestamptz, s text, j jsonb, x timestamp)");
  }

  @Test
  void longListsArePlanned() {
    assertAll(LONG.stream().map(shape -> () -> assertEquals("", state(shape, 1_500), shape)));
    assertEquals("", state("select 1 from t where n = 1{ or n = 1}", 200_000));
  }

  @Test
  void chainsArePlannedUpToTheLimitOfDepth() {
    assertAll(CHAINS.stream().map(shape -> () -> assertEquals("", state(shape, 90), shape)));
    assertAll(
        CHAINS.stream().map(shape -> () -> assertEquals("54001", state(shape, 10_000), shape)));
  }

  /// A stage whose cost doubled with each level would time out. Some templates have wrong types.
  @Test
  void deepNestingIsPlannedOrRefused() {
    assertAll(
        DEEP.stream()
            .map(
                shape -> () -> assertTrue(state(shape, 100).matches("|540..|42...|0A000"), shape)));
  }

  /// Expands and plans a template, in which `#` numbers the repetitions. Returns the SQLSTATE of
  /// the refusal, or an empty string on success.
  private String state(String shape, int count) {
    String sql =
        Pattern.compile("\\{(.*?)}")
            .matcher(shape)
            .replaceAll(
                part ->
                    IntStream.range(0, count)
                        .mapToObj(i -> Matcher.quoteReplacement(part.group(1).replace("#", "" + i)))
                        .collect(Collectors.joining()));
    return assertTimeoutPreemptively(
        Duration.ofSeconds(60),
        () -> {
          try {
            client.session.prepare(sql, List.of());
            return "";
          } catch (SqlError refused) {
            return refused.state();
          }
        },
        shape);
  }
}
