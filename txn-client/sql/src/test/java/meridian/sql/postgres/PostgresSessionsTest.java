package meridian.sql.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.Local;
import meridian.sql.postgres.PostgresDifferentialTest.Outcome;
import meridian.sql.postgres.Sessions.Step;
import meridian.sql.postgres.Statements.Sql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the same random [Sessions] on Meridian and on a real PostgreSQL. This finds bugs in state
/// that outlives one execution: plans, cached results, buffered writes and the effects of failed
/// statements.
///
/// `-Dpostgres.first=SEED -Dpostgres.seeds=COUNT` runs other seeds.
@Tag("slow")
class PostgresSessionsTest {
  private static final int STEPS = 60;

  private int accepted;
  private int refused;
  private final List<String> wrong = new ArrayList<>();

  /// A connection whose statements stay prepared.
  private static final class Session {
    private final Connection connection;
    private final Map<String, PreparedStatement> prepared = new HashMap<>();
    private boolean isInTransaction;

    Session(Connection connection) {
      this.connection = connection;
    }

    /// Lets a transaction continue after a failed step.
    Outcome take(Step step) throws SQLException {
      if (step instanceof Step.Boundary(String text)) {
        isInTransaction = !text.matches("commit|rollback");
      }
      if (!isInTransaction || step instanceof Step.Boundary) {
        return attempt(step);
      }
      Local.each(connection, "savepoint step");
      Outcome outcome = attempt(step);
      if (!outcome.state().isEmpty()) {
        Local.each(connection, "rollback to step");
      }
      Local.each(connection, "release step");
      return outcome;
    }

    private Outcome attempt(Step step) {
      try {
        return switch (step) {
          case Step.Execute(Sql sql) -> PostgresDifferentialTest.outcome(prepare(sql.text()), sql);
          case Step.Batch(String text, List<Sql> rows) -> batch(prepare(text), rows);
          case Step.Boundary(String text) -> {
            Local.each(connection, text);
            yield new Outcome("", "");
          }
        };
      } catch (SQLException refused) {
        return Outcome.of(refused);
      }
    }

    private PreparedStatement prepare(String text) throws SQLException {
      if (!prepared.containsKey(text)) {
        prepared.put(text, connection.prepareStatement(text));
      }
      return prepared.get(text);
    }

    private static Outcome batch(PreparedStatement statement, List<Sql> rows) throws SQLException {
      for (Sql row : rows) {
        for (int i = 0; i < row.parameters().size(); i++) {
          statement.setObject(i + 1, row.parameters().get(i));
        }
        statement.addBatch();
      }
      return new Outcome("", Arrays.toString(statement.executeBatch()));
    }
  }

  @Test
  void sessionsEndAsInPostgres() throws IOException, SQLException {
    Optional<Path> programs = Postgres.programs();
    assumeTrue(
        programs.isPresent(),
        "PostgreSQL is not installed: apt-get install postgresql, or set -Dpostgres.bin");
    long first = Long.getLong("postgres.first", 1);
    try (var server = new Postgres(programs.get());
        Connection theirs = server.connect("")) {
      for (long seed = first; seed < first + Long.getLong("postgres.seeds", 40); seed++) {
        run(seed, theirs);
      }
    }
    System.out.println("sessions: " + accepted + " steps accepted, " + refused + " refused");
    wrong.forEach(System.out::println);
    assertTrue(
        wrong.isEmpty(), () -> wrong.size() + " seeds differ, the first: " + wrong.getFirst());
    assertTrue(accepted > 2 * refused, "refusals test little");
  }

  private void run(long seed, Connection postgres) throws SQLException {
    String tables = String.join(", ", Sessions.TABLES);
    Local.each(postgres, "rollback", "drop table if exists " + tables + " cascade");
    var random = new Sessions(seed);
    try (var local = new Local(1 + (int) (seed % 7));
        Connection meridian = local.connect()) {
      for (String sql : random.schema()) {
        Local.each(meridian, sql);
        Local.each(postgres, sql);
      }
      var pair = new Pair(seed, new Session(meridian), new Session(postgres));
      for (int i = 0; i < STEPS && pair.agrees; i++) {
        pair.take(random.next());
      }
      Optional<String> commit = random.end("commit");
      if (commit.isPresent()) {
        pair.take(new Step.Boundary(commit.get()));
      }
      for (String table : Sessions.TABLES) {
        pair.take(new Step.Execute(new Sql("select * from " + table, List.of())));
      }
      if (pair.agrees) {
        assertEquals("", Local.problems(meridian, tables), "seed " + seed);
      }
    }
  }

  /// Takes steps in both databases until they differ.
  private final class Pair {
    private final long seed;
    private final Session ours;
    private final Session theirs;
    private final List<Step> history = new ArrayList<>();
    private boolean agrees = true;

    Pair(long seed, Session ours, Session theirs) {
      this.seed = seed;
      this.ours = ours;
      this.theirs = theirs;
    }

    void take(Step step) throws SQLException {
      if (!agrees) {
        return;
      }
      history.add(step);
      Outcome our = ours.take(step);
      boolean isAccepted = our.state().isEmpty();
      if (!our.state().equals("0A000")) {
        Outcome their = theirs.take(step);
        agrees = isAccepted ? our.equals(their) : our.state().equals(their.state());
        if (!agrees) {
          history.forEach(System.out::println);
          wrong.add(
              "-Dpostgres.first=%d -Dpostgres.seeds=1: %s\n  Meridian   %s\n  PostgreSQL %s"
                  .formatted(seed, step, our, their));
        }
      }
      accepted += isAccepted ? 1 : 0;
      refused += isAccepted ? 0 : 1;
    }
  }
}
