package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that an expression has the same value however its column is referenced, even if other
/// objects have the column's name.
class NamesTest extends Cases {
  /// @param expression an expression in which `#` is a placeholder for the column
  /// @param expected PostgreSQL's result
  private record Case(String type, String value, String expression, String expected) {}

  private static final List<Case> CASES =
      List.of(
          new Case("jsonb", "'{\"a\": 1}'", "(# in ('{\"a\":1.0}', '[]'))::text", "true"),
          new Case("char(4)", "'ab'", "(# in ('ab ', 'c '))::text", "true"),
          new Case("boolean", "true", "# || '/' || concat(#)", "true/t"),
          new Case("date", "'2024-03-11'", "((# - date '2024-03-01') / 4)::text", "2"),
          new Case("date", "'2024-03-11'", "(interval '1 hour' + #)::text", "2024-03-11 01:00:00"),
          new Case("numeric", "10", "(length((# / 3)::text) < 50)::text || #", "true10"),
          new Case("numeric(4, 1)", "1.5", "round(#, 2)::text", "1.50"),
          new Case("float8", "5", "# || '%'", "5%"),
          new Case("text", "'2'", "substring('a12' from #)", "2"),
          new Case("int", "2", "substring('a12' from #)", "12"),
          new Case("bytea", "'\\x00ff'", "(# = '\\x00ff')::text", "true"),
          new Case(
              "timestamptz",
              "'2024-07-01 12:00:00+00'",
              "(# = '2024-07-01 13:00:00 CET')::text",
              "true"));

  /// Query templates, in which `{x}` is the expression over column `x`. Column `v` has the case's
  /// type only in table `a`.
  private static final List<String> QUERIES =
      List.of(
          "select {v} from a",
          "select {a.v} from a join b on a.id = b.id",
          "select {b.v} from b a, a b",
          "select {public.a.v} from b left join public.a using (id)",
          "select {a.v} from (b join a on true) join b c on true",
          "select {v} from a where exists (select 1 from b where v is null)",
          "select (select {v} from a) from b",
          "select (select {a.v} from b) from a",
          "select (select {w} from b) from (select v w from a) s",
          "select {id} from (select v, id from a) s(id, v)",
          "select {w} from a s(v, w)",
          "select {v} from (select a.* from b, a) s",
          "select {w} from (select * from (select (select v from a) as w from b) s) u",
          "select {w} from (select case when id = 1 then v end w from a) s",
          "select {w} from (select first_value(v) over () w from a) s",
          "select {w} from (select v w from a union all select null from b where false) s",
          "select {w} from ((select v w from a where false) union all (select v from a)) s",
          "select {w} from (values ((select v from a))) s(w)",
          "with b(id) as (select v from a) select {id} from b",
          "with x as (select v w from a), y as (select w v from x) select {y.v} from y, b",
          "with recursive r(w, n) as (select v, 1 from a union all select w, 2 from r where n = 1)"
              + " select {w} from r where n = 2",
          "select v::text from b where false union all select {v} from a",
          "update a set id = 1 where id in (select id from b where v is null) returning {v}",
          "update b set note = {a.v} from a where a.id = b.id returning note",
          "update b a set note = (select {a.v} from a) returning note",
          "insert into b(id) values (1) on conflict (id) do update set note = (select {v} from a)"
              + " returning note");

  @Test
  void aColumnKeepsItsTypeInEveryScope() throws SQLException {
    run("create table b(id int primary key, v uuid, note text)", "insert into b(id) values (1)");
    var wrong = new ArrayList<String>();
    for (Case one : CASES) {
      run(
          "create table a(id int primary key, v " + one.type + ")",
          "insert into a values (1, " + one.value + ")");
      for (String query : QUERIES) {
        String column = query.substring(query.indexOf('{') + 1, query.indexOf('}'));
        String sql = query.replace("{" + column + "}", one.expression.replace("#", column));
        try {
          String result = Local.rows(c, sql);
          if (!result.equals(one.expected)) {
            wrong.add(sql + ": " + result.substring(0, Math.min(40, result.length())));
          }
        } catch (SQLException refused) {
          wrong.add(sql + ": " + refused.getSQLState());
        }
      }
      run("drop table a");
    }
    assertEquals("", String.join("\n", wrong));
  }

  @Test
  void aCheckOfANewTableCountsTheDaysBetweenItsDates() throws SQLException {
    run(
        "create table stay(a date, b date, weeks int generated always as ((b - a) / 7) stored, check (b - a < 30))");
    gives("1", "insert into stay(a, b) values ('2024-01-01', '2024-01-14') returning weeks");
    fails("23514", "", "insert into stay(a, b) values ('2024-01-01', '2024-02-14')");
  }
}
