package meridian.sql.postgres;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import meridian.sql.Local;
import meridian.sql.postgres.PostgresDifferentialTest.Outcome;
import meridian.sql.postgres.Statements.Sql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Where both Meridian and PostgreSQL evaluate an expression of [Chains], its values agree.
///
/// `-Dchains.first=SEED -Dchains.seeds=COUNT` runs other expressions, and `-Dchains.list=true`
/// prints those that only Meridian refuses.
@Tag("slow")
class OperatorChainsTest {
  @Test
  void valuesAgree() throws IOException, SQLException {
    Optional<Path> programs = Postgres.programs();
    assumeTrue(programs.isPresent(), "PostgreSQL is not installed");
    long first = Long.getLong("chains.first", 1);
    long seeds = Long.getLong("chains.seeds", 400);
    var counts = new TreeMap<String, Integer>();
    var wrong = new ArrayList<String>();
    try (var server = new Postgres(programs.get());
        Connection theirs = server.connect();
        var local = new Local(100);
        Connection ours = local.connect()) {
      create(theirs);
      create(ours);
      for (long seed = first; seed < first + seeds; seed++) {
        List<Sql> statements = new Chains(seed).statements();
        Outcome their = outcome(theirs, statements);
        if (!their.state().isEmpty()) {
          counts.merge("invalid", 1, Integer::sum);
          continue;
        }
        Outcome our = outcome(ours, statements);
        counts.merge(our.state().isEmpty() ? "compared" : our.state(), 1, Integer::sum);
        Sql sql = statements.getFirst();
        String report =
            "-Dchains.first=%d -Dchains.seeds=1: %s %s\n  Meridian   %s\n  PostgreSQL %s"
                .formatted(seed, sql.text(), sql.parameters(), our, their);
        if (!our.state().equals("0A000") && !our.equals(their)) {
          wrong.add(report);
        } else if (!our.state().isEmpty() && Boolean.getBoolean("chains.list")) {
          System.out.println(report);
        }
      }
    }
    System.out.println("chains of operators: " + counts);
    wrong.forEach(System.out::println);
    assertTrue(wrong.isEmpty(), () -> wrong.size() + " differ, the first: " + wrong.getFirst());
    assertTrue(counts.getOrDefault("compared", 0) >= seeds * 4 / 5, "too few values: " + counts);
  }

  private static void create(Connection c) throws SQLException {
    Local.each(
        c,
        "create table t(%s, to_float8 float8, to_date date, to_timestamp timestamp, to_boolean boolean, to_text text)"
            .formatted(Chains.COLUMNS));
    Local.each(c, "insert into t(id, s, i, b, n, u, r, f, d, ts) values " + Chains.ROWS);
  }

  private static Outcome outcome(Connection c, List<Sql> statements) throws SQLException {
    Outcome first = PostgresDifferentialTest.outcome(c, statements.getFirst());
    if (statements.size() == 1 || !first.state().isEmpty()) {
      return first;
    }
    Outcome last = PostgresDifferentialTest.outcome(c, statements.getLast());
    boolean isView = statements.getFirst().text().startsWith("create view");
    Local.each(c, isView ? "drop view v" : "drop table other");
    return last.state().equals("23514") ? new Outcome("", "the check fails") : last;
  }
}
