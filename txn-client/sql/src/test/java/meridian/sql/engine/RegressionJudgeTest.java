package meridian.sql.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import meridian.sql.Local;
import meridian.sql.engine.RegressionFile.Statement;
import meridian.sql.engine.session.Session;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs PostgreSQL's regression files on the engine and on PostgreSQL, and compares rows, column
/// names, types and SQLSTATEs. PostgreSQL skips what the engine refuses, so both keep equal data.
///
/// The score is the share of the statements that succeed in an undisturbed PostgreSQL, for which
/// the engine gives the same answer.
@Tag("extended")
class RegressionJudgeTest {
  private static final double SCORE_MIN = 0.85;
  private static final Path REPORTS = Path.of("target/regression");

  /// Statements that a savepoint around them would disturb.
  private static final Pattern CONTROL =
      Pattern.compile(
          "(?is)(begin|start|commit|end|rollback|abort|savepoint|release|set\\s+transaction"
              + "|copy\\b.*\\bfreeze)\\b");

  private static final Pattern PARENTHESES = Pattern.compile("\\([^()]*\\)");

  private final Map<String, Excuse> excuses = new HashMap<>();
  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<String> differences = new ArrayList<>();
  private int valid;
  private int answered;

  @Test
  void answersLikePostgresOrRefuses() throws IOException {
    String directory = System.getProperty("regression.dir", "");
    assumeTrue(
        !directory.isEmpty(), "-Dregression.dir does not name PostgreSQL's regression files");
    assumeTrue(Oracle.programsOf15().isPresent(), "PostgreSQL 15 is not installed");
    String only = System.getProperty("regression.only", "");
    var names = new ArrayList<String>();
    for (String line : Resources.lines(Resources.DIRECTORY.resolve("regression/files.txt"))) {
      List<String> words = List.of(line.strip().split(" +"));
      if (line.startsWith(" ")) {
        excuses.put(names.getLast() + " " + words.get(0), Excuse.valueOf(words.get(1)));
      } else if (!line.startsWith("#")) {
        names.add(line);
      }
    }
    Files.createDirectories(REPORTS);
    try (var server = new Postgres(Oracle.programsOf15().orElseThrow(), "password")) {
      for (String name : only.isEmpty() ? names : List.of(only.split(","))) {
        compare(name, RegressionFile.read(Path.of(directory), name), server);
      }
    }
    System.out.printf("score %.1f %% of %d: %s%n", 100.0 * answered / valid, valid, counts);
    assertEquals(0, differences.size(), () -> String.join("", differences));
    assertTrue(!only.isEmpty() || answered >= SCORE_MIN * valid, "the score is too low");
  }

  private void compare(String name, RegressionFile file, Postgres server) throws IOException {
    String validity = validity(name, file, server);
    var report = new StringBuilder();
    int answeredBefore = answered;
    int validBefore = valid;
    long start = System.nanoTime();
    try (var store = new Local(1000);
        var client = new Client(store.database());
        WireOracle oracle = emptyDatabase(server, file)) {
      client.session.setClientTimeout(Duration.ofSeconds(30));
      for (Statement statement : file.setup()) {
        assertFalse(run(client, statement).isError(), statement.sql());
      }
      for (int i = 0; i < file.statements().size(); i++) {
        Statement statement = file.statements().get(i);
        boolean isValid = validity.charAt(i) == '+';
        String place = name + " " + statement.fingerprint();
        Optional<Excuse> excuse = Optional.ofNullable(excuses.get(place));
        Answers answers =
            excuse.equals(Optional.of(Excuse.EVALUATION))
                ? undone(statement, client, oracle)
                : answer(statement, client, oracle);
        String verdict = answers.verdict(statement.sql(), isValid, excuse);
        counts.merge(verdict, 1, Integer::sum);
        valid += isValid ? 1 : 0;
        answered += isValid && !answers.actual.isError() && !verdict.equals("DIFFERENT") ? 1 : 0;
        String entry =
            "%s %s: %s\n%s"
                .formatted(verdict, place, statement.sql(), verdict.equals("same") ? "" : answers);
        report.append(entry);
        if (verdict.equals("DIFFERENT")) {
          differences.add(entry);
        }
      }
    }
    Files.writeString(REPORTS.resolve(name + ".txt"), report);
    System.out.printf(
        "%s: %d of %d, in %d s%n",
        name,
        answered - answeredBefore,
        valid - validBefore,
        Duration.ofNanos(System.nanoTime() - start).toSeconds());
  }

  /// Tells with a sign for each statement whether it succeeds if PostgreSQL runs the whole file.
  /// That depends on the file alone, so it is recorded for later runs.
  private static String validity(String name, RegressionFile file, Postgres server)
      throws IOException {
    Path recorded = REPORTS.resolve("%s-%08x.valid".formatted(name, file.hashCode()));
    if (!Files.exists(recorded)) {
      var signs = new StringBuilder();
      try (WireOracle oracle = emptyDatabase(server, file)) {
        for (Statement statement : file.statements()) {
          signs.append(oracle.run(statement.sql(), statement.input()).isError() ? '-' : '+');
        }
      }
      Files.writeString(recorded, signs);
    }
    return Files.readString(recorded);
  }

  private static WireOracle emptyDatabase(Postgres server, RegressionFile file) throws IOException {
    try (var admin = new WireOracle(server, "postgres")) {
      for (String sql :
          List.of(
              "DROP DATABASE IF EXISTS meridian WITH (FORCE)",
              "CREATE DATABASE meridian STRATEGY file_copy")) {
        assertFalse(admin.run(sql, "").isError(), sql);
      }
    }
    var oracle = new WireOracle(server, "meridian");
    file.setup()
        .forEach(one -> assertFalse(oracle.run(one.sql(), one.input()).isError(), one.sql()));
    return oracle;
  }

  private static Answers undone(Statement statement, Client client, WireOracle oracle) {
    boolean isIdle = client.session.status() == Session.Status.IDLE;
    Consumer<String> both =
        sql -> {
          client.each(sql);
          assertFalse(oracle.run(sql, "").isError(), sql);
        };
    both.accept(isIdle ? "BEGIN" : "SAVEPOINT undone");
    Answers answers = answer(statement, client, oracle);
    both.accept(isIdle ? "ROLLBACK" : "ROLLBACK TO undone");
    return answers;
  }

  /// A savepoint keeps a refusal from aborting the engine's transaction.
  private static Answers answer(Statement statement, Client client, WireOracle oracle) {
    boolean isGuarded =
        client.session.status() == Session.Status.IN_TRANSACTION
            && !CONTROL.matcher(statement.sql()).lookingAt();
    if (isGuarded) {
      client.each("SAVEPOINT judge");
    }
    Outcome actual = run(client, statement);
    boolean isRefused = actual.isRefusal() || actual.header().equals("ERROR 54001");
    if (isGuarded && isRefused) {
      client.each("ROLLBACK TO judge");
    }
    if (isGuarded && client.session.status() == Session.Status.IN_TRANSACTION) {
      client.each("RELEASE judge");
    }
    if (!isRefused) {
      return new Answers(Optional.of(oracle.run(statement.sql(), statement.input())), actual);
    }
    if (client.session.status() == Session.Status.FAILED) {
      var _ = oracle.run("SELECT 1 / 0", "");
    }
    return new Answers(Optional.empty(), actual);
  }

  private static Outcome run(Client client, Statement statement) {
    client.copyData = statement.input().getBytes(UTF_8);
    try {
      Outcome outcome = client.outcome(statement.sql());
      return outcome.isError() || client.copyData.length == 0 || !statement.input().isEmpty()
          ? outcome
          : outcome.withCopied(client.copyData);
    } catch (RuntimeException defect) {
      return Outcome.error("XX000", defect + " at " + List.of(defect.getStackTrace()));
    }
  }

  /// @param expected empty if the engine has refused
  private record Answers(Optional<Outcome> expected, Outcome actual) {
    String verdict(String sql, boolean isValid, Optional<Excuse> excuse) {
      if (expected.isEmpty()) {
        return isValid ? "refused" : "refused and invalid";
      }
      Outcome wanted = expected.get();
      if (isSorted(sql) ? actual.agreesWith(wanted) : actual.sorted().agreesWith(wanted.sorted())) {
        return !actual.isError() ? "same" : isValid ? "blocked by a refusal" : "same error";
      }
      return excuse
          .filter(one -> one.covers(wanted, actual))
          .map(one -> "excused for " + one)
          .orElse("DIFFERENT");
    }

    private static boolean isSorted(String sql) {
      String outer = PARENTHESES.matcher(sql).replaceAll(" ");
      return outer.equals(sql) ? sql.matches("(?is).*\\border\\s+by\\b.*") : isSorted(outer);
    }

    /// Leaves out the rows that both have, unless only their order differs.
    @Override
    public String toString() {
      return expected
          .map(
              wanted ->
                  "    PostgreSQL: %s\n    engine:     %s\n"
                      .formatted(without(wanted, actual), without(actual, wanted)))
          .orElse("    " + actual + "\n");
    }

    private static Outcome without(Outcome one, Outcome other) {
      if (one.sorted().rows().equals(other.sorted().rows())) {
        return one;
      }
      var rows = new ArrayList<>(one.rows());
      other.rows().forEach(rows::remove);
      return new Outcome(one.header(), rows, one.message());
    }
  }
}
