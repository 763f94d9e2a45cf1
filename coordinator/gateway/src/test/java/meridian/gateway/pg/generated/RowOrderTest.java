package meridian.gateway.pg.generated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import meridian.gateway.pg.TestGateway;
import meridian.sql.Local;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Puts calls of users' functions into each position of a change, as `row-order.txt` lists them. A
/// gateway must do what PostgreSQL does.
///
/// `-Dpostgres.first` and `-Dpostgres.seeds` choose the seeds.
@Tag("slow")
class RowOrderTest {
  private static final int FIRST = Integer.getInteger("postgres.first", 0);
  private static final int SEEDS = Integer.getInteger("postgres.seeds", 600);

  private static final String STATE =
      "select 't', id, v from t union all select 'c', id, v from c"
          + " union all select 'log', id, v from log union all select 'tally', id, v from tally";

  private final List<String> lines;
  private final List<String> failures = new ArrayList<>();

  RowOrderTest() throws IOException {
    lines = Grammar.lines(Grammar.class, "row-order.txt");
  }

  /// A line of the list: a kind, which is not kept, and its text.
  private record Entry(String text) {}

  private record Case(Entry form, Entry first, Entry second, int rows, Entry trigger) {
    String sql() {
      return form.text
          .replace("@N", "" + rows)
          .replace("@F", first.text)
          .replace("@G", second.text);
    }
  }

  private interface Trial {
    void run(Connection gateway, Connection postgres) throws SQLException;
  }

  @Test
  void eachGeneratedCaseIsEqual() throws Exception {
    run(
        (gateway, postgres) -> {
          for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            var random = new SplittableRandom(seed);
            List<Entry> forms = entries("form");
            var one =
                new Case(
                    forms.get(seed % forms.size()),
                    pick("call", random),
                    pick("call", random),
                    random.nextInt(4),
                    random.nextBoolean() ? entries("trigger").getFirst() : pick("trigger", random));
            compare("seed " + seed, one, gateway, postgres);
          }
        });
  }

  /// The cases that differed silently while the binder judged calls by their syntax.
  @Test
  void countingRowsIsEqualInEachPosition() throws Exception {
    Entry count = entries("call").getFirst();
    run(
        (gateway, postgres) -> {
          for (Entry form : entries("form")) {
            var one = new Case(form, count, count, 3, entries("trigger").getFirst());
            compare("recorded", one, gateway, postgres);
          }
        });
  }

  private void run(Trial trial) throws IOException, SQLException {
    assumeTrue(Postgres.programs().isPresent(), "PostgreSQL is not installed");
    try (var server = new Postgres(Postgres.programs().orElseThrow());
        Connection postgres = server.connect();
        var started = new TestGateway();
        Connection gateway = started.connect("&preferQueryMode=simple")) {
      // The order of a join's rows is the planner's choice, so take plans that keep the order of a
      // table.
      Local.each(postgres, "set enable_hashjoin = off", "set enable_mergejoin = off");
      // Statistics would change those plans during a long run.
      Local.each(postgres, "alter system set autovacuum = off", "select pg_reload_conf()");
      for (Connection one : List.of(postgres, gateway)) {
        Local.each(one, entries("schema").stream().map(Entry::text).toArray(String[]::new));
      }
      trial.run(gateway, postgres);
    }
    assertEquals("", String.join("\n", failures));
  }

  private void compare(String name, Case one, Connection gateway, Connection postgres)
      throws SQLException {
    String theirs = answer(postgres, one);
    String ours = answer(gateway, one);

    if (theirs.startsWith("42") || !ours.equals(theirs)) {
      failures.add(
          "%s: %s [%s]%n  PostgreSQL %s%n  gateway    %s"
              .formatted(name, one.sql(), one.trigger.text, theirs, ours));
    }
  }

  private static String answer(Connection connection, Case one) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("begin; " + one.trigger.text);
      var result = new StringBuilder();
      for (String sql : one.sql().split("; ", -1)) {
        result.append(
            statement.execute(sql) ? sorted(statement.getResultSet()) : statement.getUpdateCount());
      }
      return result + " " + sorted(statement.executeQuery(STATE));
    } catch (SQLException failed) {
      return failed.getSQLState();
    } finally {
      Local.each(connection, "rollback");
    }
  }

  private static List<String> sorted(ResultSet rows) throws SQLException {
    return Local.rows(rows).stream().map(Object::toString).sorted().toList();
  }

  private Entry pick(String kind, SplittableRandom random) {
    List<Entry> all = entries(kind);
    return all.get(random.nextInt(all.size()));
  }

  private List<Entry> entries(String kind) {
    return lines.stream()
        .map(line -> line.split(" +", 2))
        .filter(parts -> parts[0].equals(kind))
        .map(parts -> new Entry(parts[1]))
        .toList();
  }
}
