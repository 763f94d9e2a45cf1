package meridian.sql.engine;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.Local;
import meridian.sql.engine.session.Session;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs scripts on PostgreSQL and on a session, and compares rows, counts and SQLSTATEs.
@Tag("slow")
class ChangeJudgeTest {
  private static Oracle oracle;

  @BeforeAll
  static void start() throws Exception {
    oracle = new Oracle();
  }

  @AfterAll
  static void stop() throws Exception {
    if (oracle != null) {
      oracle.close();
    }
  }

  private static void emptyOracle() {
    var _ = oracle.run("ROLLBACK");
    oracle.define(
        "DISCARD TEMP; SET search_path = DEFAULT; DROP SCHEMA public CASCADE; CREATE SCHEMA public");
  }

  /// After a refusal the two databases may differ, so a script must not contain one that succeeds
  /// in PostgreSQL and changes something.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "catalogs",
        "changes",
        "citext",
        "collations",
        "constraints",
        "corners",
        "definition-texts",
        "gin",
        "keys",
        "later-names",
        "partitions",
        "partition-conditions",
        "rarities",
        "session",
        "subscripts",
        "temporary",
        "types",
        "utilities"
      })
  void answersAScriptLikePostgres(String name) throws IOException {
    emptyOracle();
    compareScript(name, oracle);
  }

  static void compareScript(String name, Oracle oracle) throws IOException {
    var differences = new ArrayList<String>();
    try (var store = new Local(3);
        var client = new Client(store.database())) {
      for (String sql : script(name)) {
        Outcome expected = oracle.run(sql).sorted();
        Outcome actual = client.outcome(sql).sorted();
        if (sql.matches("CREATE (TABLE|EXTENSION).*")
            && !expected.isError()
            && client.session.status() == Session.Status.IDLE) {
          oracle.define("SELECT 1");
        }
        if (!actual.agreesWith(expected)) {
          differences.add("%s\n  expected %s\n  actual   %s\n".formatted(sql, expected, actual));
        }
      }
    }
    assertEquals("", String.join("", differences));
  }

  private static List<String> script(String name) throws IOException {
    try (InputStream in =
        requireNonNull(ChangeJudgeTest.class.getResourceAsStream("scripts/" + name + ".sql"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().skip(1).toList();
    }
  }

  /// A statement with several faults may report any of them.
  @Test
  void acceptsADamagedChangeOnlyIfPostgresDoes() throws IOException {
    emptyOracle();
    var random = new SplittableRandom(Long.getLong("engine.seed", 1));
    List<String> lines =
        script("changes").stream().takeWhile(sql -> !sql.startsWith("CREATE TABLE mail")).toList();
    var differences = new ArrayList<String>();
    try (var store = new Local(3);
        var client = new Client(store.database())) {
      lines.subList(0, 3).forEach(oracle::define);
      lines.subList(0, 3).forEach(client::each);
      for (int i = 0; i < 100 * Integer.getInteger("engine.rounds", 8); i++) {
        String sql = damaged(lines.get(random.nextInt(2, lines.size())), random);
        oracle.run("BEGIN");
        client.each("BEGIN");
        Outcome expected = oracle.run(sql).sorted();
        Outcome actual = client.outcome(sql).sorted();
        if (!actual.isRefusal()
            && !(actual.isError() && expected.isError())
            && !actual.agreesWith(expected)) {
          differences.add("%s\n  expected %s\n  actual   %s\n".formatted(sql, expected, actual));
        }
        oracle.run("ROLLBACK");
        client.each("ROLLBACK");
      }
    }
    assertEquals("", String.join("", differences));
  }

  /// Drops one token, or puts another of the same statement before it or in its place.
  private static String damaged(String sql, RandomGenerator random) {
    var tokens =
        new ArrayList<>(
            Pattern.compile("'[^']*'|[\\w.]+|\\S")
                .matcher(sql)
                .results()
                .map(MatchResult::group)
                .toList());
    String other = tokens.get(random.nextInt(tokens.size()));
    int at = random.nextInt(tokens.size());
    switch (random.nextInt(3)) {
      case 0 -> tokens.remove(at);
      case 1 -> tokens.add(at, other);
      default -> tokens.set(at, other);
    }
    return String.join(" ", tokens);
  }

  @Test
  void answersGeneratedChangesLikePostgres() throws SQLException {
    long firstSeed = Long.getLong("engine.seed", 1);
    int succeeded = 0;
    int rounds = Integer.getInteger("engine.rounds", 8);
    for (long seed = firstSeed; seed < firstSeed + rounds; seed++) {
      succeeded += compare(seed);
    }
    assertTrue(succeeded > 50 * rounds, "only " + succeeded + " statements have succeeded");
  }

  private static int compare(long seed) throws SQLException {
    emptyOracle();
    var generator = new ChangeGenerator(new SplittableRandom(seed));
    List<String> schema = generator.schema();
    int succeeded = 0;
    try (var store = new Local(3);
        var client = new Client(store.database())) {
      schema.forEach(oracle::define);
      schema.forEach(client::each);
      for (int i = 0; i < 250; i++) {
        boolean hasFailed = client.session.status() == Session.Status.FAILED;
        String sql =
            hasFailed ? (i % 2 == 0 ? "ROLLBACK TO s" : "ROLLBACK") : generator.statement();
        String place = "seed %d, statement %d of %s: %s".formatted(seed, i, schema, sql);
        succeeded += agree(sql, client, place) ? 1 : 0;
        for (String table :
            client.session.status() == Session.Status.FAILED
                ? List.<String>of()
                : ChangeGenerator.TABLES) {
          if (!table.equals("audit") || i % 25 == 24) {
            assertTrue(agree("SELECT * FROM " + table, client, place));
          }
        }
      }
    }
    return succeeded;
  }

  /// Returns whether the statement has succeeded.
  private static boolean agree(String sql, Client client, String place) {
    Outcome expected = oracle.run(sql).sorted();
    Outcome actual = client.outcome(sql).sorted();
    // If several rows are invalid, the plan decides which is found first.
    boolean dependsOnPlan =
        !sql.contains(" AS t VALUES ")
            && Stream.of(expected, actual).allMatch(one -> one.header().matches("ERROR 2[123]..."));
    assertTrue(
        dependsOnPlan || actual.agreesWith(expected),
        () ->
            "%s\n%s\n  expected %s\n  actual   %s".formatted(place, sql, expected.line(), actual));
    return !actual.isError();
  }
}
