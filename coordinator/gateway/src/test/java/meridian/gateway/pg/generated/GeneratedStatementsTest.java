package meridian.gateway.pg.generated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.pg.TestGateway;
import meridian.gateway.pg.generated.Comparison.Mode;
import meridian.gateway.pg.generated.Comparison.Outcome;
import meridian.gateway.pg.generated.Comparison.Verdict;
import meridian.sql.Local;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.engine.dump.Dump;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares a gateway with PostgreSQL on one statement of the [Grammar] for each seed. The gateway
/// must give PostgreSQL's result, or refuse the statement with 0A000.
///
/// `-Dpostgres.first` and `-Dpostgres.seeds` choose the seeds.
@Tag("slow")
class GeneratedStatementsTest {
  private static final int FIRST = Integer.getInteger("postgres.first", 0);
  private static final int SEEDS = Integer.getInteger("postgres.seeds", 1_000);
  private static final int CALLS_PER_OVERLOAD = 4;
  private static final String OPTIONS = "&preferQueryMode=simple&stringtype=unspecified";

  private final Grammar grammar;

  private final Map<Verdict, Integer> counts = new EnumMap<>(Verdict.class);
  private int differences;

  GeneratedStatementsTest() throws IOException {
    grammar = new Grammar();
  }

  private record Target(Connection gateway, Connection postgres) {}

  private interface Trial {
    void run(Target target) throws SQLException;
  }

  @Test
  void noStatementDiffers() throws IOException, SQLException {
    run(
        target -> {
          for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            compare(seed, target);
          }
        });
    assertTrue(
        counts.getOrDefault(Verdict.SAME_ROWS, 0) >= SEEDS * 3 / 4,
        "errors test little: " + counts);
  }

  /// Functions, triggers, DO, deferred constraints and indexes on JSONB.
  @Test
  void noScriptDiffers() throws IOException, SQLException {
    int scripts = SEEDS / 5;
    run(
        target -> {
          for (int seed = FIRST; seed < FIRST + scripts; seed++) {
            var comparison = new Comparison(target.gateway(), target.postgres(), Mode.SCRIPT);
            Term.Form script = grammar.form("script", 1, new SplittableRandom(seed));
            judge(seed, Mode.SCRIPT, comparison.of(script));
          }
        });
    assertTrue(
        counts.getOrDefault(Verdict.SAME_ROWS, 0) >= scripts * 2 / 3,
        "errors test little: " + counts);
  }

  /// Restores the text that pg_dump gets for a view or a check. The first time may change it.
  @Test
  void aDumpedDefinitionDoesNotGrowAndKeepsJsonConstants() throws IOException, SQLException {
    int restored = 0;
    try (var gateway = new TestGateway();
        Connection client = gateway.connect(OPTIONS)) {
      Local.each(client, grammar.schema().toArray(String[]::new));
      for (int seed = FIRST; seed < FIRST + SEEDS / 10; seed++) {
        String value = value(seed);
        List<String> texts = dumps(client, value, seed % 2 == 0);
        restored += texts.size() / 3;
        if (hasGrown(texts)
            || (!value.matches(".*(bytea|convert_|decode|sha\\d).*")
                && texts.toString().contains("'::bytea"))) {
          report(seed, value, texts);
        }
      }
    }
    assertEquals(0, differences, "definitions, printed above with their seeds");
    assertTrue(restored >= SEEDS / 20, "few definitions: " + restored);
  }

  /// Restores the text that the shell's `.dump` has for a view or a check from a gateway.
  @Test
  void aDefinitionDoesNotGrowInTheShellsDump() throws IOException, SQLException {
    int restored = 0;
    try (var store = new Local(1_000);
        var gateway =
            new TestGateway(new CallerConnectionPool((_, _) -> store.database().newSession()));
        Connection client = gateway.connect(OPTIONS);
        Connection driver = store.connect()) {
      Local.each(client, grammar.schema().toArray(String[]::new));
      for (int seed = FIRST; seed < FIRST + SEEDS / 10; seed++) {
        String value = value(seed);
        boolean isView = seed % 2 == 0;
        String text = create(isView) + definition(value, isView);
        var texts = new ArrayList<String>();
        var results = new HashSet<String>();
        while (texts.size() < 3
            && Local.state(texts.isEmpty() ? client : driver, text).equals("ok")) {
          text = dumped(store, isView);
          texts.add(text);
          if (isView) {
            results.add(
                Answer.of(client, "select x from v") instanceof Answer.Rows rows
                    ? rows.cells().toString()
                    : "error");
          }
          Local.each(driver, isView ? "drop view v" : "alter table t drop constraint k");
        }
        restored += texts.size() / 3;
        if (!texts.isEmpty() && (texts.size() < 3 || hasGrown(texts) || results.size() > 1)) {
          texts.addAll(results);
          report(seed, value, texts);
        }
      }
    }
    assertEquals(0, differences, "definitions, printed above with their seeds");
    assertTrue(restored >= SEEDS / 20, "few definitions: " + restored);
  }

  /// Returns the statement that restores the view or the check.
  private static String dumped(Local store, boolean isView) {
    String statement =
        Stream.of(Dump.text(store.database(), DatabaseId.DEFAULT).split(";\n", -1))
            .filter(one -> one.contains(isView ? "CREATE VIEW" : "CONSTRAINT k "))
            .findFirst()
            .orElseThrow();
    return statement.replaceFirst(
        "(?s)^.*CREATE TABLE.*?(CONSTRAINT k .*)\n\\)", "ALTER TABLE t ADD $1");
  }

  private String value(int seed) {
    var random = new SplittableRandom(seed);
    String type =
        List.of("bool", "bool", "text", "int4", "numeric", "jsonb").get(random.nextInt(6));
    return grammar.form(type, random.nextInt(2), random).sql(UnaryOperator.identity());
  }

  private static String create(boolean isView) {
    return isView ? "create view public.v as " : "alter table public.t add constraint k ";
  }

  private static String definition(String value, boolean isView) {
    return isView ? "select " + value + " x from t" : "check (id >= 0 or " + value + " is null)";
  }

  private static boolean hasGrown(List<String> texts) {
    return texts.size() == 3 && texts.get(2).length() > texts.get(1).length();
  }

  private void report(int seed, String value, List<String> texts) {
    differences++;
    System.out.println("seed " + seed + ": " + value + "\n  " + String.join("\n  ", texts));
  }

  /// Returns the texts of three successive dumps, or of fewer if a definition is refused.
  private static List<String> dumps(Connection client, String value, boolean isView)
      throws SQLException {
    String show =
        isView
            ? "select pg_get_viewdef('public.v'::regclass)"
            : "select pg_get_constraintdef(oid) from pg_constraint where conname = 'k'";
    String text = definition(value, isView);
    var texts = new ArrayList<String>();
    while (texts.size() < 3) {
      Answer answer =
          Answer.of(
              client,
              "begin; "
                  + create(isView)
                  + text.replaceFirst(";$", "")
                  + "; set local search_path = ''; "
                  + show);
      Local.each(client, "rollback");
      if (!(answer instanceof Answer.Rows rows)) {
        break;
      }
      text = rows.cells().getFirst().getFirst().replaceAll("\\n *", " ");
      texts.add(text);
    }
    return texts;
  }

  /// Starts from PostgreSQL's catalog, and so also calls the functions that Meridian lacks.
  @Test
  void everyOverloadOfPostgresIsRightOrRefused() throws IOException, SQLException {
    run(
        target -> {
          Connection postgres = target.postgres();
          for (String query : Overloads.queries(postgres, grammar)) {
            compareOverload(query, target);
          }
        });
    assertTrue(counts.getOrDefault(Verdict.SAME_ROWS, 0) >= 1_000, "few calls: " + counts);
  }

  private void compareOverload(String query, Target target) throws SQLException {
    for (int seed = 0; seed < CALLS_PER_OVERLOAD; seed++) {
      Outcome outcome =
          new Comparison(target.gateway(), target.postgres(), Mode.QUERY)
              .of(grammar.filled(query, 0, new SplittableRandom(seed)));
      if (outcome.verdict() == Verdict.REFUSED) {
        return;
      }
      judge(seed, Mode.QUERY, outcome);
    }
  }

  private void run(Trial trial) throws IOException, SQLException {
    assumeTrue(Postgres.programs().isPresent(), "PostgreSQL is not installed");
    try (var server = new Postgres(Postgres.programs().orElseThrow());
        Connection postgres = server.connect("&preferQueryMode=simple");
        var gateway = new TestGateway();
        Connection ours = gateway.connect(OPTIONS)) {
      for (Connection connection : List.of(postgres, ours)) {
        Local.each(connection, "set time zone 'America/New_York'");
        Local.each(connection, grammar.schema().toArray(String[]::new));
      }
      trial.run(new Target(ours, postgres));
    }
    System.out.println(counts + ", differences " + differences);
    assertEquals(0, differences, "differences, printed above with their seeds");
  }

  private void compare(int seed, Target target) throws SQLException {
    var random = new SplittableRandom(seed);
    int way = random.nextInt(10);
    Mode mode = way == 0 ? Mode.VIEW : way < 4 ? Mode.PREPARED : Mode.QUERY;
    int shape = random.nextInt(20);
    Term.Form statement =
        shape < 12
            ? grammar.form("projection", 1 + random.nextInt(2), random)
            : grammar.form(
                shape == 12 && mode != Mode.VIEW ? "change" : "query", random.nextInt(2), random);
    judge(seed, mode, new Comparison(target.gateway(), target.postgres(), mode).of(statement));
  }

  private void judge(int seed, Mode mode, Outcome outcome) {
    counts.merge(outcome.verdict(), 1, Integer::sum);
    if (outcome.verdict().differs()) {
      differences++;
      System.out.printf(
          "seed %d: %s %s %s%n  %s%n",
          seed, outcome.verdict(), mode, outcome.template(), outcome.detail());
    }
  }
}
