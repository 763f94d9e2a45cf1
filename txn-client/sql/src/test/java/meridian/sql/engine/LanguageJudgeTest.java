package meridian.sql.engine;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import meridian.sql.engine.LanguageGenerator.Language;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Compares the expressions of a [LanguageGenerator] with PostgreSQL 15, under several settings. It
/// takes the same properties as [ExpressionJudgeTest].
@Tag("slow")
class LanguageJudgeTest {
  private static final long SEED = Long.getLong("engine.seed", 1);
  private static final int ROUNDS = Integer.getInteger("engine.rounds", 4);
  private static final int QUERIES_PER_ROUND = 500;

  private static final List<String> ZONES =
      List.of(
          "UTC", "America/New_York", "Australia/Lord_Howe", "America/Sao_Paulo", "Europe/London");
  private static final List<String> DATE_STYLES = List.of("ISO, MDY", "ISO, DMY", "ISO, YMD");
  private static final List<String> INTERVAL_STYLES =
      List.of("postgres", "iso_8601", "sql_standard", "postgres_verbose");

  private static Oracle oracle;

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

  @ParameterizedTest
  @EnumSource
  void generatedTextsAreReadAlike(Language language) {
    var generator = new LanguageGenerator(new SplittableRandom(SEED));
    var verdicts = new Verdicts();
    for (int round = 0; round < ROUNDS; round++) {
      Map<String, String> settings =
          Map.of(
              "datestyle",
              DATE_STYLES.get(round % DATE_STYLES.size()),
              "intervalstyle",
              INTERVAL_STYLES.get(round % INTERVAL_STYLES.size()));
      settings.forEach((name, value) -> oracle.define("SET " + name + " = '" + value + "'"));
      oracle.setZone(ZONES.get(round % ZONES.size()));
      for (int i = 0; i < QUERIES_PER_ROUND; i++) {
        String sql = generator.query(language);
        Outcome expected = oracle.answer(sql);
        if (!expected.header().equals("ERROR 57014")) {
          verdicts.add(
              sql + " -- round " + round,
              expected,
              Outcome.ofEngine(sql, TestCatalog.WITHOUT_TABLES, oracle.context().with(settings)));
        }
      }
    }
    verdicts.check();
  }
}
