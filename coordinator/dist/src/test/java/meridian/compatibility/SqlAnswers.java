package meridian.compatibility;

import static meridian.compatibility.Checks.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Records a release's answers to SQL statements, and compares the current answers with them.
///
/// A line of `answers.txt` has the driver, the statement and the answer, separated by tabs. Row
/// order and the notation of numbers are ignored, and errors are compared by SQLSTATE class.
/// Fractions that a view computes may differ from the tenth digit on.
final class SqlAnswers {
  private static final Pattern NAMED =
      Pattern.compile("(?:^create table|^create view|rename to) (\"[^\"]+\"|\\w+)");

  private SqlAnswers() {}

  private static List<String> statements(Path file, String prefix) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("--"))
        .map(line -> line.replace("X_", prefix))
        .toList();
  }

  static void define(SqlSession sql, Path sources, String prefix) throws IOException {
    for (String statement : statements(sources.resolve("schema.sql"), prefix)) {
      try {
        sql.run(statement);
      } catch (SQLException refused) {
        System.out.printf("refused: %.70s: %.200s%n", statement, refused.getMessage());
      }
    }
  }

  static List<String> record(SqlSession sql, String driver, Path sources, String... prefixes)
      throws Exception {
    var lines = new ArrayList<String>();
    Path schema = sources.resolve("schema.sql");
    for (String prefix : prefixes) {
      for (String definition :
          Files.exists(schema) ? statements(schema, prefix) : List.<String>of()) {
        Matcher name = NAMED.matcher(definition);
        if (!name.find()) {
          continue;
        }
        String query = "select * from " + name.group(1);
        String answer = answer(sql, query);
        if (answer.startsWith("error")) {
          System.out.println("left out: " + driver + ": " + query + ": " + answer);
        } else {
          lines.add(driver + "\t" + query + "\t" + answer);
        }
      }
      for (String probe : statements(sources.resolve("probes.sql"), prefix)) {
        String answer = answer(sql, probe);
        if (answer.startsWith("error")) {
          System.out.printf("%s: %.70s: %.200s%n", driver, probe, answer);
        }
        lines.add(driver + "\t" + probe + "\t" + withoutMessage(answer));
      }
    }
    return lines;
  }

  /// @param driver whose recorded answers to expect. JDBC has the same dialect as a gateway, and so
  ///   must give that one's answers.
  static void compare(SqlSession sql, String driver, Path file) throws Exception {
    int count = 0;
    for (String line : Files.readAllLines(file)) {
      String[] recorded = line.split("\t", -1);
      if (!recorded[0].equals(driver)) {
        continue;
      }
      String current = answer(sql, recorded[1]);
      count++;
      if (!(recorded[2].startsWith("error")
          ? current.startsWith(recorded[2])
          : current.equals(recorded[2]) || isClose(recorded[1], recorded[2], current))) {
        System.out.printf("%s%n  recorded %s%n  current %s%n", recorded[1], recorded[2], current);
        Checks.reportDifference(driver + ": " + recorded[1] + " => " + withoutMessage(current));
      }
    }
    check(count > 0, "no answers were recorded through " + driver);
  }

  /// Stores the definitions in the newest format, as the first schema change after an upgrade does.
  static void convert(SqlSession sql) throws SQLException {
    sql.run("create table converted(id int check (id > 0))");
    sql.run("drop table converted");
  }

  /// Requires that CHECK TABLE finds no problem in any table.
  static void checkTables(SqlSession sql) throws SQLException {
    List<List<String>> tables =
        sql.run(
            "select oid::regclass::text from pg_class where relkind in ('r', 'm') and relnamespace::regnamespace::text not in ('pg_catalog', 'information_schema')");
    check(tables.size() > 1, "the database has tables");
    for (List<String> table : tables.subList(1, tables.size())) {
      List<List<String>> findings = sql.run("check table " + table.getFirst());
      check(
          findings.size() == 2 && findings.getLast().getLast().endsWith("all well"), "" + findings);
    }
  }

  private static String withoutMessage(String answer) {
    return answer.replaceFirst("^(error ..).*", "$1");
  }

  private static boolean isClose(String statement, String recorded, String current) {
    String[] a = recorded.split(" \\|\\|? ", -1);
    String[] b = current.split(" \\|\\|? ", -1);
    if (!statement.contains("_v_") || a.length != b.length) {
      return false;
    }
    for (int i = 0; i < a.length; i++) {
      if (a[i].equals(b[i])) {
        continue;
      }
      if (!a[i].matches("-?\\d+\\.\\d{8,}")
          || !b[i].matches("-?[\\d.]+")
          || Math.abs(Double.parseDouble(b[i]) / Double.parseDouble(a[i]) - 1) > 1e-9) {
        return false;
      }
    }
    return true;
  }

  static String answer(SqlSession sql, String statements) throws Exception {
    boolean writes = !statements.startsWith("select");
    for (int attempt = 1; ; attempt++) {
      try {
        if (writes) {
          sql.run("begin");
        }
        List<List<String>> rows = List.of();
        for (String statement : statements.split(" ;; ", -1)) {
          rows = sql.run(statement);
        }
        if (rows.isEmpty()) {
          return "done";
        }
        var lines = new ArrayList<>(rows.stream().map(row -> String.join(" | ", row)).toList());
        Collections.sort(lines.subList(1, lines.size()));
        return String.join(" || ", lines).replace("\n", "\\n").replace("\t", "\\t");
      } catch (SQLException failure) {
        if (!"40001".equals(failure.getSQLState()) || attempt == 5) {
          return "error "
              + failure.getSQLState()
              + " "
              + failure.getMessage().replaceAll("\\s+", " ");
        }
      } finally {
        if (writes) {
          sql.run("rollback");
        }
      }
    }
  }
}
