package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.functions.Types;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Token;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares generated expressions with PostgreSQL 15: their values, column names, types, modifiers
/// and SQLSTATEs. `docs/internals/sql-engine.md` describes the properties for longer runs.
@Tag("slow")
class ExpressionJudgeTest {
  private static final long SEED = Long.getLong("engine.seed", 1);
  private static final int ROUNDS = Integer.getInteger("engine.rounds", 3);
  private static final Pattern ONLY = Pattern.compile(System.getProperty("engine.only", ""));
  private static final List<String> ZONES = List.of("UTC", "America/New_York", "Asia/Kolkata");
  private static final int QUERIES_PER_ROUND = 1_000;
  private static final int ULPS_MAX = 3;

  private static Oracle oracle;
  private final Verdicts verdicts = new Verdicts();
  private final RandomGenerator random = new SplittableRandom(SEED);

  @BeforeAll
  static void start() throws IOException, SQLException {
    oracle = new Oracle();
  }

  @AfterAll
  static void stop() throws IOException, SQLException {
    if (oracle != null) {
      oracle.close();
    }
  }

  @Test
  void everyRowOfTheFunctionTableAgrees() {
    List<Overload> rows =
        FunctionTable.SELF_CONTAINED_ROWS.stream()
            .filter(row -> ONLY.matcher(row.toString()).find())
            .toList();
    judge(
        () ->
            rows.forEach(
                row -> compare(new ExpressionGenerator(random).callOf(row), tolerance(row))));
  }

  @Test
  void nestedExpressionsAgree() {
    judgeEach(ExpressionGenerator::nested);
  }

  @Test
  void damagedTextFormsAreReadAlike() {
    judgeEach(ExpressionGenerator::input);
  }

  @Test
  void overloadsAreResolvedAlike() {
    judgeEach(generator -> random.nextBoolean() ? generator.resolution() : generator.nested());
  }

  @Test
  void binaryFormsAgree() {
    oracle.setZone("UTC");
    for (Type<?> scalar : Types.SCALARS) {
      for (Type<Object> type : List.of(scalar.erased(), scalar.array().erased())) {
        String send =
            oracle
                .rows("SELECT typsend FROM pg_type WHERE oid = " + type.oid())
                .getFirst()
                .getFirst();
        for (String text : Samples.valid(type)) {
          String sql =
              "SELECT encode(%s(%s::\"%s\"), 'hex')"
                  .formatted(send, Token.literal(text), type.name());
          String hex = oracle.answer(sql).rows().getFirst();
          Context context = oracle.context();
          Object value = type.parse(text, context);
          // PostgreSQL ignores the scale that it sends with an infinity, and the sign of NaN.
          if (!text.matches("(?i).*(inf|nan).*") || scalar.category() != Category.NUMERIC) {
            assertEquals(hex, HexFormat.of().formatHex(type.toBinary(value, context)), sql);
          }
          assertEquals(
              type.format(value, context),
              type.format(type.fromBinary(HexFormat.of().parseHex(hex), context), context),
              sql);
        }
      }
    }
  }

  @Test
  void recordedCasesHavePostgresAnswers() throws IOException {
    for (Path file : Resources.files("cases")) {
      List<String> answered =
          Cases.answered(
              file,
              (sql, zone) -> {
                oracle.setZone(zone);
                return oracle.answer(sql);
              });
      if (Resources.IS_RECORDING) {
        Files.write(file, answered);
      }
      assertEquals(Resources.lines(file), answered, "run with -Dengine.record=true");
    }
  }

  @Test
  void theListOfSignaturesIsPostgres() throws IOException {
    Path list = Path.of("src/main/resources/meridian/sql/engine/functions/postgresql-15.tsv");
    List<String> lines =
        oracle.rows(Files.readString(Resources.DIRECTORY.resolve("signatures.sql"))).stream()
            .map(List::getFirst)
            .toList();
    if (Resources.IS_RECORDING) {
      Files.write(list, lines);
    }
    assertEquals(
        Set.of(),
        lines.stream()
            .filter(Predicate.not(Set.copyOf(Resources.lines(list))::contains))
            .collect(Collectors.toSet()));
  }

  /// Overload resolution and constant folding depend on every one of these properties.
  @Test
  void everyRowIsDeclaredAsInPostgres() throws IOException {
    requireDeclared(FunctionTable.ROWS, oracle);
  }

  static void requireDeclared(List<Overload> rows, Oracle oracle) throws IOException {
    var declared = new HashMap<String, String>();
    oracle
        .rows(Files.readString(Resources.DIRECTORY.resolve("properties.sql")))
        .forEach(row -> declared.put(row.getFirst(), row.getLast()));
    var wrong = new ArrayList<String>();
    var seen = new HashSet<String>();
    for (Overload row : rows) {
      String key = row.kind() + " " + row;
      String properties = properties(row);
      boolean isOwn = row.name().startsWith("meridian_");
      if (!seen.add(key)
          || !properties.equals(declared.getOrDefault(key, isOwn ? properties : ""))) {
        wrong.add(key + " is `" + properties + "`, and in PostgreSQL `" + declared.get(key) + "`");
      }
    }
    assertEquals("", String.join("\n", wrong));
  }

  private static String properties(Overload row) {
    String result = row.result().name();
    return switch (row.body()) {
      case Body.Aggregate<?> _ -> "aggregate " + result;
      case Body.Window<?> _ -> "window " + result;
      default ->
          Stream.of(
                  row.body() instanceof Body.SetReturning ? "setof" : "",
                  result,
                  row.volatility().name().substring(0, 1),
                  row.isStrict() ? "strict" : "",
                  row.isVariadic() ? "variadic" : "",
                  row.defaults().isEmpty() ? "" : row.defaults().size() + " defaults",
                  row.kind() == Overload.Kind.FUNCTION
                      ? String.join(",", row.parameterNames())
                      : "")
              .filter(word -> !word.isEmpty())
              .collect(Collectors.joining(" "));
    };
  }

  private void judgeEach(Function<ExpressionGenerator, String> query) {
    judge(
        () ->
            Stream.generate(() -> query.apply(new ExpressionGenerator(random)))
                .limit(QUERIES_PER_ROUND)
                .filter(ONLY.asPredicate())
                .forEach(sql -> compare(sql, (_, _) -> false)));
  }

  private void judge(Runnable round) {
    for (int i = 0; i < ROUNDS; i++) {
      oracle.setZone(ZONES.get(i % ZONES.size()));
      round.run();
    }
    verdicts.check();
  }

  /// Returns the test for different values that are both right for a call.
  private static BiPredicate<Outcome, Outcome> tolerance(Overload row) {
    if (!ExpressionGenerator.isComparable(row)) {
      return (_, _) -> true;
    }
    boolean isApproximate =
        FunctionTable.named(row.name()).stream().anyMatch(ExpressionGenerator::isApproximate);
    return (expected, actual) ->
        isApproximate
            && expected.header().endsWith("float8")
            && isNear(expected.rows(), actual.rows());
  }

  /// The C library's errors are up to a few units in the last place.
  private static boolean isNear(List<String> expected, List<String> actual) {
    if (actual.isEmpty() || expected.contains("∅") || actual.contains("∅")) {
      return false;
    }
    double value = Double.parseDouble(expected.getFirst());
    return Double.isFinite(value)
        && value != 0
        && Math.abs(value - Double.parseDouble(actual.getFirst())) <= ULPS_MAX * Math.ulp(value);
  }

  private void compare(String sql, BiPredicate<Outcome, Outcome> isTolerated) {
    Outcome expected = oracle.answer(sql);
    if (expected.header().equals("ERROR 57014")) {
      return; // PostgreSQL took too long
    }
    Outcome actual = Outcome.ofEngine(sql, TestCatalog.WITHOUT_TABLES, oracle.context());
    if (!expected.isError() && !actual.isError() && !expected.header().equals(actual.header())) {
      // This result has the modifiers of the folded plan. Those of the statement show from outside.
      expected = oracle.answer("WITH w AS MATERIALIZED (" + sql + ") TABLE w");
      actual = Outcome.ofEngine(sql, TestCatalog.WITHOUT_TABLES, oracle.context());
    }
    expected = oracle.orLater(sql, expected, actual);
    boolean takesValues = !actual.isError() && isTolerated.test(expected, actual);
    verdicts.add(
        sql, expected, takesValues ? new Outcome(actual.header(), expected.rows(), "") : actual);
  }
}
