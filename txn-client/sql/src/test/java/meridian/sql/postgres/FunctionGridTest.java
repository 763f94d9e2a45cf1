package meridian.sql.postgres;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.Local;
import meridian.sql.h2.BoundTypes;
import meridian.sql.types.IntervalValue;
import org.h2.api.Interval;
import org.h2.util.IntervalUtils;
import org.h2.value.ValueInterval;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests every call in the [Grid], with literals and with columns. Meridian must return
/// PostgreSQL's result, refuse the call, or differ as documented. It may accept more than
/// PostgreSQL.
///
/// By default the test takes a fixed sample of the calls of each template.
/// `-Dpostgres.allCalls=true` runs all of them.
@Tag("slow")
class FunctionGridTest {
  private static final boolean IS_COMPLETE = Boolean.getBoolean("postgres.allCalls");
  private static final Set<String> UNKNOWN = Set.of("90022", "42001", "42000", "07001");

  /// The form in which JDBC returns an interval that may have both months and days.
  private static final Pattern INTERVAL_TEXT =
      Pattern.compile("([+-]?\\d+( (year|mon|day)s? ?|:[0-5]\\d:[0-5]\\d(\\.\\d+)?))+");

  private static final MathContext DIGITS_COMPARED = new MathContext(10);

  private final List<String> wrong = new ArrayList<>();
  private int compared;

  @Test
  void noCallDiffersSilently() throws IOException, SQLException {
    Optional<Path> programs = Postgres.programs();
    assumeTrue(programs.isPresent(), "PostgreSQL is not installed");
    try (var server = new Postgres(programs.get());
        Connection theirs = server.connect();
        var local = new Local(3);
        Connection ours = local.connect()) {
      var grid = new Grid(theirs);
      String manual = Files.readString(Path.of("../../docs/sql/differences.md"));
      grid.listed.forEach(one -> assertTrue(manual.contains(one.quotation()), one.quotation()));
      for (Connection connection : List.of(ours, theirs)) {
        Local.each(connection, "set time zone 'America/New_York'");
        grid.createTable(connection);
      }
      ours.setAutoCommit(false); // so that the row is fetched only once
      int templates = 0;
      var names = new TreeSet<String>();
      for (String template : grid.templates) {
        int before = compared;
        compare(grid, template, ours, theirs);
        templates += compared > before ? 1 : 0;
        if (compared > before) {
          Pattern.compile("(\\w+)\\(")
              .matcher(template)
              .results()
              .limit(1)
              .forEach(name -> names.add(name.group(1)));
        }
      }
      System.out.printf(
          "compared %d calls of %d templates, with %d functions%n",
          compared, templates, names.size());
    }
    wrong.forEach(System.out::println);
    assertTrue(
        wrong.isEmpty(), () -> wrong.size() + " calls differ, the first: " + wrong.getFirst());
    assertTrue(compared > 2_000, "refusals test little: " + compared);
  }

  private void compare(Grid grid, String template, Connection ours, Connection theirs)
      throws SQLException {
    boolean isFromCatalog = grid.isFromCatalog(template);
    var calls = new ArrayList<>(grid.calls(template).toList());
    Collections.shuffle(calls, new Random(1));
    int sample = isFromCatalog ? 2 : Math.max(120, calls.size() / 4);
    for (String call : IS_COMPLETE ? calls : calls.subList(0, Math.min(sample, calls.size()))) {
      Answer our = answer(ours, call);
      if (isFromCatalog && UNKNOWN.contains(our.state)) {
        return;
      }
      String overColumns = grid.overColumns(call);
      Answer stored = overColumns.equals(call) ? our : answer(ours, overColumns + " from v");
      if (our.isRefusal() && stored.isRefusal()) {
        continue;
      }
      Answer their = answer(theirs, call);
      if (their.isRefusal()) {
        continue;
      }
      compared++;
      if (!stored.isRefusal() && !overColumns.equals(call)) {
        wrong.addAll(BoundTypes.mismatches(ours, "select " + overColumns + " from v"));
      }
      if (Stream.of(our, stored).anyMatch(one -> !one.isRefusal() && !one.equals(their))
          && grid.listed.stream().noneMatch(one -> one.calls().matcher(call).find())) {
        wrong.add(
            "%s: %s, over columns %s, in PostgreSQL %s"
                .formatted(call, our.value, stored.value, their.value));
      }
    }
  }

  /// @param state the SQLSTATE, or empty if the query succeeded
  private record Answer(String state, String value) {
    boolean isRefusal() {
      return !state.isEmpty();
    }
  }

  private static Answer answer(Connection connection, String query) {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("select " + query)) {
      return new Answer("", rows.next() ? value(rows) : "no row");
    } catch (SQLException refused) {
      return new Answer(String.valueOf(refused.getSQLState()), "");
    } catch (DateTimeException unreadable) {
      return new Answer("22008", ""); // PostgreSQL's driver cannot read a leap day BC
    }
  }

  /// Returns the value as text, normalized to hide formatting differences between the drivers.
  private static String value(ResultSet rows) throws SQLException {
    String type = rows.getMetaData().getColumnTypeName(1).toLowerCase(Locale.ROOT);
    String text = rows.getString(1);
    if (text == null) {
      return "NULL";
    }
    return switch (type) {
      case "timestamptz", "timestamp with time zone" ->
          rows.getObject(1, OffsetDateTime.class).toInstant().toString();
      case "timestamp" -> rows.getObject(1, LocalDateTime.class).toString();
      case "date" -> rows.getObject(1, LocalDate.class).atStartOfDay().toString();
      case "time" -> rows.getObject(1, LocalTime.class).toString();
      case "json", "jsonb" -> text.replace(" ", "");
      case "bool", "boolean" -> Boolean.toString(rows.getBoolean(1));
      case "bytea", "binary varying" -> HexFormat.of().formatHex(rows.getBytes(1));
      case "text", "varchar", "character varying", "character" ->
          INTERVAL_TEXT.matcher(text).matches()
              ? number(IntervalValue.parse(text).length())
              : "'" + text + "'";
      case String other when other.startsWith("_") || other.endsWith("array") ->
          Arrays.deepToString((Object[]) rows.getArray(1).getArray());
      case String other when other.startsWith("interval") -> interval(rows.getObject(1));
      default -> text.matches("-?\\d[\\d.]*([eE].*)?") ? number(new BigDecimal(text)) : text;
    };
  }

  private static String number(BigDecimal number) {
    return number.round(DIGITS_COMPARED).stripTrailingZeros().toPlainString();
  }

  private static String interval(Object value) {
    if (value instanceof Interval ours) {
      var standard =
          ValueInterval.from(
              ours.getQualifier(), ours.isNegative(), ours.getLeading(), ours.getRemaining());
      var size = new BigDecimal(IntervalUtils.intervalToAbsolute(standard));
      return number(
          ours.getQualifier().isYearMonth()
              ? size.multiply(BigDecimal.valueOf(30 * 86_400))
              : size.movePointLeft(9));
    }
    long[] seconds = {360 * 86_400, 30 * 86_400, 86_400, 3_600, 60, 1};
    List<String> units = List.of("years", "mons", "days", "hours", "mins", "secs");
    String[] words = value.toString().split(" ", -1);
    BigDecimal sum = BigDecimal.ZERO;
    for (int i = 0; i < words.length; i += 2) {
      var unit = BigDecimal.valueOf(seconds[units.indexOf(words[i + 1])]);
      sum = sum.add(new BigDecimal(words[i]).multiply(unit));
    }
    return number(sum);
  }
}
