package meridian.sql.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.Local;
import meridian.sql.postgres.Statements.Sql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the same random statements on Meridian and on a real PostgreSQL. For each statement, the
/// results match, or both refuse it, or Meridian refuses it with 0A000.
///
/// `-Dpostgres.first=SEED -Dpostgres.seeds=COUNT` runs other seeds; with `-Dpostgres.nested=1` all
/// of them generate nested queries.
@Tag("slow")
class PostgresDifferentialTest {
  private static final int STATEMENTS = 25;

  /// One in this many seeds runs [Structures] instead of [Statements].
  private static final int NESTED_EVERY = Integer.getInteger("postgres.nested", 5);

  private static final MathContext DIGITS_COMPARED = new MathContext(15);

  /// The end of a query of [Structures] that sorts by all its columns.
  private static final Pattern TOTAL_ORDER =
      Pattern.compile("order by ([absd] [a-z ]+, ){3}[a-z0-9 ]+$");

  private enum Verdict {
    SAME,
    BOTH_REFUSE,
    UNSUPPORTED,

    WRONG
  }

  /// @param state the SQLSTATE, or empty if the statement succeeded
  record Outcome(String state, String text) {
    static Outcome of(SQLException refused) {
      return new Outcome(
          refused.getSQLState(), refused.getMessage().lines().findFirst().orElse(""));
    }
  }

  private final Map<Verdict, Integer> verdicts = new EnumMap<>(Verdict.class);
  private final Map<String, Integer> refusals = new TreeMap<>();
  private final List<String> wrong = new ArrayList<>();

  @Test
  void answersAsPostgresDoes() throws IOException, SQLException {
    Optional<Path> programs = Postgres.programs();
    assumeTrue(
        programs.isPresent(),
        "PostgreSQL is not installed: apt-get install postgresql, or set -Dpostgres.bin");
    long first = Long.getLong("postgres.first", 1);
    try (var server = new Postgres(programs.get());
        Connection theirs = server.connect()) {
      for (long seed = first; seed < first + Long.getLong("postgres.seeds", 200); seed++) {
        if (seed % NESTED_EVERY == 0) {
          runNested(seed, theirs);
        } else {
          run(seed, theirs);
        }
      }
    }
    System.out.println("compared with PostgreSQL: " + verdicts + ", both refuse: " + refusals);
    wrong.forEach(System.out::println);
    assertTrue(
        wrong.isEmpty(), () -> wrong.size() + " seeds differ, the first: " + wrong.getFirst());
    int all = verdicts.values().stream().mapToInt(count -> count).sum();
    assertTrue(verdicts.get(Verdict.SAME) > all * 2 / 3, "refusals test little: " + verdicts);
  }

  private void run(long seed, Connection theirs) throws SQLException {
    Local.each(theirs, "drop table if exists " + String.join(", ", Statements.TABLES));
    var random = new Statements(seed);
    try (var local = new Local(1 + random.pick(7));
        Connection ours = local.connect()) {
      local.transport().lagAndCatchUp(seed % 3);
      var statements = new ArrayList<>(random.schema());
      for (int i = 0; i < STATEMENTS; i++) {
        statements.add(random.next());
      }
      for (String table : Statements.TABLES) {
        String columns = table.equals("v") ? "id, i, d, s, dt, ts, tz, b, j->>'a', ok" : "*";
        statements.add(new Sql("select " + columns + " from " + table, List.of()));
      }
      for (Sql sql : statements) {
        Verdict verdict = judge(seed, sql, outcome(ours, sql), theirs);
        verdicts.merge(verdict, 1, Integer::sum);
        if (verdict == Verdict.WRONG) {
          return;
        }
      }
      assertEquals("", Local.problems(ours, String.join(", ", Statements.TABLES)), "seed " + seed);
    }
  }

  /// Statements stay prepared, so that a repeated one reuses its plan. Some stream their rows.
  private void runNested(long seed, Connection theirs) throws SQLException {
    String tables = String.join(", ", Structures.TABLES);
    Local.each(theirs, "drop table if exists " + tables + " cascade");
    try (var local = new Local(100);
        Connection ours = local.connect()) {
      var prepared = new HashMap<String, PreparedStatement>();
      for (Sql sql : new Structures(seed).statements(STATEMENTS)) {
        Outcome our;
        try {
          if (!prepared.containsKey(sql.text())) {
            prepared.put(sql.text(), ours.prepareStatement(sql.text()));
          }
          prepared.get(sql.text()).setFetchSize(sql.text().length() % 3 == 0 ? 2 : 0);
          our = outcome(prepared.get(sql.text()), sql);
        } catch (SQLException refused) {
          our = Outcome.of(refused);
        }
        Verdict verdict = judge(seed, sql, our, theirs);
        verdicts.merge(verdict, 1, Integer::sum);
        if (verdict == Verdict.WRONG
            || (verdict != Verdict.SAME && sql.text().startsWith("create"))) {
          return;
        }
      }
      assertEquals("", Local.problems(ours, tables), "seed " + seed);
    }
  }

  private Verdict judge(long seed, Sql sql, Outcome our, Connection theirs) {
    if (our.state.equals("0A000")) {
      return Verdict.UNSUPPORTED;
    }
    Outcome their = outcome(theirs, sql);
    if (!our.state.isEmpty() && !their.state.isEmpty()) {
      refusals.merge(our.state + "/" + their.state, 1, Integer::sum);
      return Verdict.BOTH_REFUSE;
    }
    if (our.equals(their)) {
      return Verdict.SAME;
    }
    wrong.add(
        "-Dpostgres.first=%d -Dpostgres.seeds=1: %s %s\n  Meridian   %s\n  PostgreSQL %s"
            .formatted(seed, sql.text(), sql.parameters(), our, their));
    return Verdict.WRONG;
  }

  static Outcome outcome(Connection c, Sql sql) {
    try (PreparedStatement s = c.prepareStatement(sql.text())) {
      return outcome(s, sql);
    } catch (SQLException refused) {
      return Outcome.of(refused);
    }
  }

  static Outcome outcome(PreparedStatement s, Sql sql) throws SQLException {
    for (int i = 0; i < sql.parameters().size(); i++) {
      s.setObject(i + 1, sql.parameters().get(i));
    }
    if (!s.execute()) {
      return new Outcome("", s.getUpdateCount() + " changed");
    }
    var lines = new ArrayList<List<String>>();
    for (ResultSet rows = s.getResultSet(); rows.next(); ) {
      lines.add(new ArrayList<>());
      for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
        lines.getLast().add(value(rows, i));
      }
    }
    Stream<String> texts = lines.stream().map(Object::toString);
    boolean isOrdered = TOTAL_ORDER.matcher(sql.text()).find();
    return new Outcome("", (isOrdered ? texts : texts.sorted()).toList().toString());
  }

  /// Returns the value as text, without a number's type and scale, which differ between the
  /// drivers.
  private static String value(ResultSet rows, int column) throws SQLException {
    String type = rows.getMetaData().getColumnTypeName(column).toLowerCase(Locale.ROOT);
    return switch (rows.getObject(column)) {
      case null -> "NULL";
      case Object any when type.startsWith("json") -> rows.getString(column);
      case Long whole -> whole.toString();
      case Number number ->
          new BigDecimal(number.toString())
              .round(DIGITS_COMPARED)
              .stripTrailingZeros()
              .toPlainString();
      case byte[] bytes -> HexFormat.of().formatHex(bytes);
      case String text -> "'" + text + "'";
      case Object any when type.matches("timestamptz|timestamp with time zone") ->
          rows.getObject(column, OffsetDateTime.class).toInstant().toString();
      case Object any when type.equals("timestamp") ->
          rows.getObject(column, LocalDateTime.class).toString();
      case Object any when type.equals("time") ->
          rows.getObject(column, LocalTime.class).toString();
      case Object other -> other.toString();
    };
  }
}
