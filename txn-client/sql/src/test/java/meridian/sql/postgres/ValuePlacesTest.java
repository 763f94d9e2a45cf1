package meridian.sql.postgres;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Date;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.Local;
import meridian.sql.postgres.PostgresDifferentialTest.Outcome;
import meridian.sql.postgres.Statements.Sql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests values of every type in every position listed in `postgres-places.txt`, as parameters and
/// as literals. Meridian must return and store the same values as PostgreSQL, or refuse the
/// statement.
///
/// By default the test takes a fixed sample. `-Dpostgres.allCalls=true` runs all statements.
@Tag("slow")
class ValuePlacesTest {
  private static final boolean IS_COMPLETE = Boolean.getBoolean("postgres.allCalls");
  private static final Path PLACES = Path.of("src/test/resources/postgres-places.txt");
  private static final Pattern VALUE = Pattern.compile("§([12])");

  /// A type, with sample values that an intermediate conversion to another type would change or
  /// reorder.
  private record Type(String name, Function<String, Object> parse, List<String> texts) {
    Type(String name, Function<String, Object> parse, String... texts) {
      this(name, parse, List.of(texts));
    }
  }

  private static final List<Type> TYPES =
      List.of(
          new Type("int", Integer::valueOf, "9", "10", "-1"),
          new Type("bigint", Long::valueOf, "9", "10000000000000001", "7"),
          new Type("numeric(8, 3)", BigDecimal::new, "9", "10.125", "2.5"),
          new Type("float8", Double::valueOf, "9", "10.125", "1e-7"),
          new Type("boolean", Boolean::valueOf, "false", "true", "true"),
          new Type("text", text -> text, "09", "1e1 ", "é"),
          new Type(
              "bytea",
              text -> HexFormat.of().parseHex(text.substring(2)),
              "\\x00ff",
              "\\x805c78",
              "\\x41"),
          new Type("date", LocalDate::parse, "2024-02-29", "2024-10-01", "1999-12-31"),
          new Type("time", LocalTime::parse, "09:00:00", "10:00:00.123456", "00:00:01"),
          new Type(
              "timestamp",
              LocalDateTime::parse,
              "2024-01-01T09:00:00",
              "2024-03-10T02:30:00.123456",
              "1999-12-31T00:00:00"),
          new Type(
              "timestamptz",
              OffsetDateTime::parse,
              "2024-01-01T12:00:00+05:30",
              "2024-01-01T09:00:00.123456Z",
              "1999-12-31T00:00:00Z"),
          new Type(
              "uuid",
              UUID::fromString,
              "7fffffff-0000-4000-8000-000000000001",
              "80000000-0000-4000-8000-00000000000a",
              "00000000-0000-4000-8000-000000000000"),
          new Type("jsonb", text -> text, "{\"a\":1}", "[true]", "\"x\""));

  /// Parameters of another type than the column.
  private static final List<Type> MIXED =
      List.of(
          new Type("int", BigDecimal::new, "9", "10.5", "10"),
          new Type("int", Long::valueOf, "9", "10000000000", "10"),
          new Type("smallint", Double::valueOf, "9", "9.75", "10"),
          new Type("numeric(8, 1)", BigDecimal::new, "9", "10.125", "10.1"),
          new Type("numeric(8, 3)", Integer::valueOf, "9", "10", "9.5"),
          new Type("float8", BigDecimal::new, "9", "10.125", "10"),
          new Type("varchar(3)", text -> text, "abc", "abcde", "ab"),
          new Type(
              "date",
              text -> LocalDateTime.parse(text.contains("T") ? text : text + "T00:00"),
              "2024-01-01",
              "2024-01-02T09:00:00",
              "2024-01-02"),
          new Type("timestamp", LocalDate::parse, "2024-01-01", "2024-01-02", "2024-01-02 09:00"),
          new Type(
              "timestamptz",
              LocalDateTime::parse,
              "2024-01-01T22:00:00",
              "2024-07-02T09:00:00",
              "2024-07-02 09:00"),
          new Type(
              "timestamptz", LocalDate::parse, "2024-01-01", "2024-07-02", "2024-07-02 01:00Z"),
          new Type(
              "timestamptz",
              Timestamp::valueOf,
              "2024-01-01 22:00:00",
              "2024-07-02 09:00:00.5",
              "2024-07-02 09:00"),
          new Type(
              "timestamp",
              Timestamp::valueOf,
              "2024-01-01 22:00:00",
              "2024-07-02 09:00:00.5",
              "2024-07-02 09:00"),
          new Type("date", Date::valueOf, "2024-01-01", "2024-07-02", "2024-03-02"),
          new Type("int", text -> text.equals("9") ? 9 : null, "9", "null", "10"));

  private enum Form {
    PARAMETER,
    TEXT_PARAMETER,
    LITERAL,
    CAST_LITERAL,
    CAST_PARAMETER
  }

  private final List<String> wrong = new ArrayList<>();
  private final Random sample = new Random(1);
  private int compared;

  @Test
  void noValueChangesSilently() throws IOException, SQLException {
    Optional<Path> programs = Postgres.programs();
    assumeTrue(programs.isPresent(), "PostgreSQL is not installed");
    List<String> places =
        Files.readAllLines(PLACES).stream().filter(line -> !line.startsWith("--")).toList();
    // Mixed types are tested only in conditions and changes. Elsewhere the result has the type that
    // each driver gives the parameter.
    List<String> conditionsAndChanges =
        places.stream()
            .filter(place -> place.matches("(select id from|insert|update|delete|merge) .*"))
            .toList();
    try (var server = new Postgres(programs.get());
        Connection theirs = server.connect()) {
      for (Type type : TYPES) {
        compare(type, places, List.of(Form.values()), theirs);
      }
      for (Type type : MIXED) {
        compare(type, conditionsAndChanges, List.of(Form.PARAMETER), theirs);
      }
    }
    System.out.println("compared " + compared + " statements");
    wrong.forEach(System.out::println);
    assertTrue(wrong.isEmpty(), () -> wrong.size() + " differ, the first: " + wrong.getFirst());
    assertTrue(compared > 2_500, "refusals test little: " + compared);
  }

  private void compare(Type type, List<String> places, List<Form> forms, Connection theirs)
      throws SQLException {
    try (var local = new Local(100);
        Connection ours = local.connect()) {
      createTables(ours, type);
      createTables(theirs, type);
      for (String place : places) {
        for (Form form : forms) {
          if (IS_COMPLETE || sample.nextInt(3) == 0) {
            compare(type, form, filled(place, type, form), ours, theirs);
          }
        }
      }
    }
  }

  private static void createTables(Connection connection, Type type) throws SQLException {
    Local.each(connection, "set time zone 'America/New_York'", "drop table if exists t, u");
    for (String table : List.of("t", "u")) {
      Local.each(
          connection,
          "create table %s(id int primary key, x %s)".formatted(table, type.name),
          "insert into %s values (1, '%s'), (2, '%s'), (3, null)"
              .formatted(table, type.texts.get(2), type.texts.get(0)));
    }
    if (!type.name.equals("jsonb")) {
      Local.each(connection, "create index on u(x)");
    }
  }

  private static Sql filled(String place, Type type, Form form) {
    var parameters = new ArrayList<Object>();
    String sql =
        VALUE
            .matcher(place)
            .replaceAll(
                found -> {
                  String text = type.texts.get(Integer.parseInt(found.group(1)) - 1);
                  switch (form) {
                    case PARAMETER -> parameters.add(type.parse.apply(text));
                    case TEXT_PARAMETER, CAST_PARAMETER -> parameters.add(text);
                    case LITERAL, CAST_LITERAL -> {}
                  }
                  return Matcher.quoteReplacement(
                      switch (form) {
                        case PARAMETER, TEXT_PARAMETER -> "?";
                        case CAST_PARAMETER -> "?::" + type.name;
                        case LITERAL -> "'" + text + "'";
                        case CAST_LITERAL -> "'" + text + "'::" + type.name;
                      });
                });
    return new Sql(sql, parameters);
  }

  private void compare(Type type, Form form, Sql sql, Connection ours, Connection theirs)
      throws SQLException {
    Optional<String> their = effect(theirs, sql);
    Optional<String> our = their.isPresent() ? effect(ours, sql) : Optional.empty();
    if (our.isPresent()) {
      compared++;
      if (!our.equals(their)) {
        wrong.add(
            "%s %s: %s: %s, in PostgreSQL %s"
                .formatted(type.name, form, sql.text(), our.get(), their.get()));
      }
    }
  }

  /// The result of a statement, and the table after a change; empty if it is refused.
  private static Optional<String> effect(Connection connection, Sql sql) throws SQLException {
    Local.each(connection, "begin");
    Outcome outcome = PostgresDifferentialTest.outcome(connection, sql);
    String effect = outcome.text();
    if (outcome.state().isEmpty() && sql.text().matches(".*(insert|update|delete) .*")) {
      var all = new Sql("select * from t", List.of());
      effect += PostgresDifferentialTest.outcome(connection, all).text();
    }
    Local.each(connection, "rollback");
    return Optional.of(effect).filter(any -> outcome.state().isEmpty());
  }
}
