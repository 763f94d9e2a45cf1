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
import java.util.regex.Pattern;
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
  private static final Pattern NUMBER = Pattern.compile("-?[\\d.]+");

  /// Matches statements in which a REAL may differ from the seventh digit on, as
  /// docs/sql/differences.md documents.
  private static final Pattern INEXACT =
      Pattern.compile(
          "(?=.*\\b(r|real)\\b|.*\\?).*([/?]|sum|coalesce|case|greatest|nullif|numeric).*");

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
        if (our.state().isEmpty() && !agree(sql, our.text(), their.text())) {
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
    // SQLSTATE 23514 does not identify a violation: in Meridian it means that the check could not
    // be evaluated.
    boolean isViolated = last.state().equals("23513") || last.text().contains("violates check");
    return isViolated ? new Outcome("", "the check fails") : last;
  }

  private static boolean agree(Sql sql, String our, String their) {
    if (!sql.parameters().isEmpty()) {
      // A documented difference: in an expression with a parameter, a number of days may be
      // returned as an interval, and a midnight timestamp as a date.
      return agreeInValues(
          sql,
          our.replaceAll("INTERVAL '(-?\\d+)' DAY", "$1").replaceAll("T00:00(?!:)", ""),
          their.replaceAll("T00:00(?!:)", ""));
    }
    return agreeInValues(sql, our, their);
  }

  private static boolean agreeInValues(Sql sql, String our, String their) {
    String[] ours = our.split("[\\[\\], ]+", -1);
    String[] theirs = their.split("[\\[\\], ]+", -1);
    double tolerance = INEXACT.matcher(sql.text()).matches() ? 1e-5 : 1e-9;
    boolean agree = ours.length == theirs.length;
    for (int i = 0; agree && i < ours.length; i++) {
      if (NUMBER.matcher(ours[i]).matches() && NUMBER.matcher(theirs[i]).matches()) {
        double expected = Double.parseDouble(theirs[i]);
        agree =
            Math.abs(Double.parseDouble(ours[i]) - expected)
                <= tolerance * (1 + Math.abs(expected));
      } else {
        agree = ours[i].equals(theirs[i]);
      }
    }
    return agree;
  }
}
