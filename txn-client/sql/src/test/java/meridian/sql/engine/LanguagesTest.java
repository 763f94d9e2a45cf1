package meridian.sql.engine;

import static meridian.sql.engine.json.JsonType.JSON;
import static meridian.sql.engine.json.JsonbType.JSONB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.SplittableRandom;
import meridian.sql.engine.LanguageGenerator.Language;
import meridian.sql.engine.json.Jsonb;
import meridian.sql.engine.regex.Alphabet;
import meridian.sql.engine.regex.Options;
import meridian.sql.engine.regex.Regex;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The parsers of dates, formats, JSON and patterns end every input with a value or an SQL error.
class LanguagesTest {
  private static final long SEED = Long.getLong("meridian.fuzz.seed", 1);
  private static final int QUERIES = Integer.getInteger("engine.queries", 150);

  private final FixedContext context = new FixedContext();

  @ParameterizedTest
  @EnumSource
  void noTextCausesAnInternalError(Language language) {
    var generator = new LanguageGenerator(new SplittableRandom(SEED));
    for (int i = 0; i < QUERIES; i++) {
      String sql = generator.query(language);
      Outcome outcome = Outcome.ofEngine(sql, TestCatalog.WITHOUT_TABLES, context);
      assertNotEquals(
          "ERROR XX000", outcome.header(), () -> "seed " + SEED + ": " + sql + ": " + outcome);
    }
  }

  @Test
  void jsonCannotBeReadOrBuiltTooDeep() {
    String deepest = "[".repeat(1000) + "]".repeat(1000);
    Jsonb value = JSONB.parse(deepest, context);
    assertEquals(deepest, value.toString());
    assertFails("54001", () -> JSON.parse("[" + deepest + "]", context));
    assertFails("54001", () -> JSONB.parse("{\"a\":".repeat(1_000_000), context));
    assertFails("54001", () -> Jsonb.array(List.of(value)));
  }

  @Test
  void jsonbCannotGrowBySharingItsParts() {
    assertFails(
        "54000",
        () -> {
          Jsonb value = Jsonb.NULL;
          for (int i = 0; i < 100; i++) {
            value = Jsonb.array(List.of(value, value));
          }
        });
  }

  @Test
  void aHugePatternIsRefused() {
    for (String pattern :
        List.of(
            "((a{255}){255}){255}",
            "(".repeat(10_000),
            "(a)".repeat(10_000),
            "(?:(?:(?:(?:){255}){255}){255}){255}")) {
      assertFails("0A000", () -> new Regex(pattern, new Options(Alphabet.UNICODE)));
    }
  }

  private static void assertFails(String state, Executable action) {
    assertEquals(state, assertThrows(SqlError.class, action).state());
  }
}
