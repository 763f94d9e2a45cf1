package meridian.sql.engine;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import meridian.sql.Local;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Runs scripts of schema changes on PostgreSQL and on the engine, and compares each statement's
/// SQLSTATE, and the columns and rows that later statements see.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DefinitionJudgeTest {
  private static final long SEED = Long.getLong("engine.seed", 1);
  private static final int SCRIPTS = 5 * Integer.getInteger("engine.rounds", 3);
  private static final int SHOWN = Integer.getInteger("engine.shown", 10);

  private final List<String> differences = new ArrayList<>();
  private final List<String> refusals = new ArrayList<>();
  private int statements;
  private int successes;
  private int scripts;
  private Oracle oracle;

  static List<String> lines(String resource) {
    try (InputStream in =
        requireNonNull(DefinitionJudgeTest.class.getResourceAsStream("definitions/" + resource))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("--"))
          .toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  @BeforeAll
  void start() throws IOException, SQLException {
    oracle = new Oracle();
  }

  @AfterAll
  void stop() throws IOException, SQLException {
    if (oracle != null) {
      oracle.close();
    }
  }

  @Test
  void writtenScriptsGiveTheAnswersOfPostgres() {
    reset();
    for (String line : lines("scripts.sql")) {
      judge(List.of(line.split("; ", -1)), List.of());
      judge(List.of(line.split("; ", -1)), List.of());
    }
    assertEquals(
        "", String.join("\n", Stream.concat(differences.stream(), refusals.stream()).toList()));
  }

  @Test
  void anIndexNeedsAnOperatorClassOfItsMethod() {
    reset();
    String types =
        "int2,int4,int8,float8,numeric,date,timetz,timestamptz,interval,text,varchar,char(2),citext,bytea,uuid,inet,cidr,bool,mood,pair,json,jsonb,int[],json[]";
    for (String extension : List.of("pgcrypto", "btree_gin", "btree_gist")) {
      var script =
          new ArrayList<>(
              List.of(
                  "CREATE EXTENSION citext",
                  "CREATE EXTENSION " + extension,
                  "CREATE TYPE mood AS ENUM ('ok')",
                  "CREATE TYPE pair AS (a int)"));
      for (String type : types.split(",", -1)) {
        script.add("CREATE TABLE t (k %s)".formatted(type));
        for (String method :
            extension.equals("pgcrypto")
                ? List.of("btree", "hash", "brin", "gin", "gist")
                : List.of(extension.substring("btree_".length()))) {
          for (String name :
              "|int4_ops|varchar_ops|bpchar_ops|text_pattern_ops|array_ops|jsonb_path_ops"
                  .split("\\|", -1)) {
            script.add("CREATE INDEX ON t USING %s (k %s)".formatted(method, name));
          }
        }
        script.addAll(List.of("BEGIN", "DROP EXTENSION " + extension, "ROLLBACK", "DROP TABLE t"));
      }
      judge(script, List.of());
    }
    report();
  }

  @Test
  void generatedScriptsGiveTheAnswersOfPostgres() {
    reset();
    for (int i = 0; i < SCRIPTS; i++) {
      judge(
          new DefinitionGenerator(SEED * 1_000_000 + i).script(60), DefinitionGenerator.RELATIONS);
    }
    report();
  }

  @Test
  void damagedStatementsGiveTheErrorsOfPostgres() {
    reset();
    for (int i = 0; i < SCRIPTS; i++) {
      judge(new DefinitionGenerator(SEED * 1_000_000 + i).damagedScript(60), List.of());
    }
    report();
  }

  private void report() {
    String counts =
        "seed %d: %d statements, %d succeeded, %d refused, %d differ"
            .formatted(SEED, statements, successes, refusals.size(), differences.size());
    System.out.println(counts);
    if (Boolean.getBoolean("engine.refusals")) {
      refusals.stream().limit(SHOWN).forEach(System.out::println);
    }
    assertEquals("", String.join("\n", differences.stream().limit(SHOWN).toList()), counts);
    assertTrue(refusals.size() * 10 < statements && successes * 5 > statements, counts);
  }

  private void reset() {
    differences.clear();
    refusals.clear();
    statements = 0;
    successes = 0;
  }

  /// A script ends at its first difference, after which the two databases may differ.
  ///
  /// @param watched the relations that are read after each change
  private void judge(List<String> script, List<String> watched) {
    oracle.define(
        "DROP SCHEMA IF EXISTS public, s, r CASCADE; CREATE SCHEMA public; RESET search_path; SET TIME ZONE 'UTC'");
    var done = new ArrayList<String>();
    try (var store = new Local(100);
        var session = new Client(store.database())) {
      // Every other script changes its tables in stages.
      session.session.steps().setRows(scripts++ % 2 == 0 ? 1 : 5_000);
      for (String sql : script) {
        statements++;
        Outcome actual = session.outcome(sql);
        if (actual.isRefusal()) {
          refusals.add(sql + " → " + actual);
          continue;
        }
        if (!agrees(sql, actual, done)) {
          return;
        }
        if (!actual.isError()) {
          successes++;
          done.add(sql);
          if (!watched.stream()
              .map(name -> "SELECT * FROM " + name)
              .allMatch(query -> agrees(query, session.outcome(query), done))) {
            return;
          }
        }
      }
      for (String table :
          session
              .rows(
                  "SELECT oid::regclass FROM pg_class WHERE relkind = 'r' AND relnamespace::regnamespace::text NOT IN ('pg_catalog', 'information_schema')")
              .split(";", -1)) {
        if (!table.isEmpty() && done.stream().noneMatch(sql -> sql.contains("NOT VALID"))) {
          String found = session.rows("CHECK TABLE " + table);
          assertTrue(found.endsWith("all well"), () -> found + " after " + String.join("; ", done));
        }
      }
    } catch (RuntimeException defect) {
      throw new AssertionError("after " + String.join("; ", done), defect);
    }
  }

  private boolean agrees(String sql, Outcome actual, List<String> done) {
    Outcome expected = oracle.run(sql);
    if (!expected.isError() && sql.matches("(?is)(CREATE|ALTER) TYPE .*")) {
      oracle.define("SELECT");
    }
    boolean agrees = actual.sorted().agreesWith(expected.sorted());
    if (!agrees) {
      differences.add(
          "%s%n  PostgreSQL: %s%n  engine: %s%n  after: %s"
              .formatted(sql, expected.sorted(), actual.sorted(), String.join("; ", done)));
    }
    return agrees;
  }
}
