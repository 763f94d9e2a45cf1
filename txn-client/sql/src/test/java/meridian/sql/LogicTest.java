package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.JarURLConnection;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs SQLite's sqllogictest suite. Each result must match either the suite's expected result or
/// PostgreSQL's.
///
/// `-Dlogic.files=test/index/in/100/slt_good_0.test,...` runs the given files in full. A folder
/// selects all files in it, so `test/` is the whole suite. `-Dlogic.list=true` prints each query
/// that PostgreSQL refuses or answers differently.
@Tag("slow")
class LogicTest {
  private static final List<String> SELECTION =
      List.of(
          "test/evidence/in1.test",
          "test/evidence/in2.test",
          "test/evidence/slt_lang_createview.test",
          "test/evidence/slt_lang_dropview.test",
          "test/evidence/slt_lang_update.test",
          "test/index/between/10/slt_good_0.test",
          "test/index/commute/10/slt_good_0.test",
          "test/index/delete/10/slt_good_0.test",
          "test/index/in/10/slt_good_0.test",
          "test/index/orderby/10/slt_good_0.test",
          "test/index/orderby_nosort/10/slt_good_0.test",
          "test/index/random/10/slt_good_0.test",
          "test/random/aggregates/slt_good_0.test",
          "test/random/expr/slt_good_0.test",
          "test/random/groupby/slt_good_0.test",
          "test/random/select/slt_good_0.test",
          "test/select1.test",
          "test/select4.test",
          "test/select5.test");

  private static final int QUERIES_EACH = 120;

  @Test
  void givesNoWrongAnswer() throws Exception {
    String named = System.getProperty("logic.files", "");
    List<String> files = named.isEmpty() ? SELECTION : startingWith(named.split(","));
    int most = named.isEmpty() ? QUERIES_EACH : Integer.MAX_VALUE;
    int right = 0;
    var wrong = new ArrayList<String>();
    assumeTrue(Postgres.programs().isPresent(), "PostgreSQL is not installed");
    try (var server = new Postgres(Postgres.programs().orElseThrow());
        Connection theirs = server.connect()) {
      for (String file : files) {
        Local.each(theirs, "drop schema public cascade", "create schema public");
        try (var local = new Local(1_000);
            Connection ours = local.connect()) {
          var run = new FileRun(file, ours, theirs, most);
          run.all();
          run.wrong.forEach(one -> wrong.add(file + ": " + one));
          System.out.printf(
              "%-45s %5d right, %4d as PostgreSQL%n", file, run.right, run.asPostgres);
          right += run.right;
        }
      }
    }
    assertEquals("", String.join("\n", wrong));
    assertTrue(right > 0, "nothing was tested");
  }

  private static List<String> startingWith(String... prefixes) throws IOException {
    var suite =
        (JarURLConnection) LogicTest.class.getResource("/test/select1.test").openConnection();
    return suite.getJarFile().stream()
        .map(ZipEntry::getName)
        .filter(name -> name.endsWith(".test") && Stream.of(prefixes).anyMatch(name::startsWith))
        .sorted()
        .toList();
  }

  /// Runs one sqllogictest file on a fresh store.
  private static final class FileRun {
    private final String file;
    private final Connection ours;
    private final Connection theirs;
    private final int queriesMax;
    private final List<String> wrong = new ArrayList<>();
    private int right;

    /// The number of queries whose result matches PostgreSQL's but not the suite's.
    private int asPostgres;

    FileRun(String file, Connection ours, Connection theirs, int queriesMax) {
      this.file = file;
      this.ours = ours;
      this.theirs = theirs;
      this.queriesMax = queriesMax;
    }

    void all() throws IOException {
      try (var in =
          new BufferedReader(
              new InputStreamReader(
                  Objects.requireNonNull(getClass().getResourceAsStream("/" + file), file),
                  StandardCharsets.UTF_8))) {
        var block = new ArrayList<String>();
        boolean goesOn = true;
        for (String line = in.readLine();
            line != null && goesOn && right + asPostgres < queriesMax;
            line = in.readLine()) {
          if (!line.isBlank()) {
            if (!line.startsWith("#")) {
              block.add(line);
            }
          } else if (!block.isEmpty()) {
            goesOn = one(block);
            block.clear();
          }
        }
        if (goesOn && !block.isEmpty()) {
          one(block);
        }
      }
    }

    /// @return whether to continue with the file
    private boolean one(List<String> block) {
      int at = 0;
      for (; block.get(at).matches("(skipif|onlyif) .*"); at++) {
        String[] words = block.get(at).split("\\s+", -1);
        if (words[0].equals("onlyif") != words[1].equals("postgresql")) {
          return true; // run the PostgreSQL variants
        }
      }
      String[] head = block.get(at).split("\\s+", -1);
      if (head[0].equals("halt")) {
        return false;
      }
      int end = block.indexOf("----");
      String sql = String.join("\n", block.subList(at + 1, end < 0 ? block.size() : end));
      switch (head[0]) {
        case "statement" -> {
          String our = Local.state(ours, sql);
          String its = Local.state(theirs, sql);
          if (!our.equals(its)) {
            wrong.add(sql + ": " + our + ", PostgreSQL: " + its);
          }
        }
        case "query" -> {
          String expected = end < 0 ? "" : String.join("\n", block.subList(end + 1, block.size()));
          String sort = head.length > 2 ? head[2] : "nosort";
          query(sql, head[1], sort, expected);
        }
        default -> {} // ignore directives for printing long results
      }
      return true;
    }

    private void query(String sql, String types, String sort, String expected) {
      String answer = answer(ours, sql, types, sort);
      if (isSame(answer, expected)) {
        right++;
      } else if (agrees(answer, answer(theirs, sql, types, sort))) {
        asPostgres++;
        if (Boolean.getBoolean("logic.list")) {
          System.out.println(Local.state(theirs, sql) + " " + sql);
        }
      } else {
        wrong.add(sql + "\n" + answer + "\nnot\n" + expected);
      }
    }

    /// A refusal of a missing feature can come before the error that PostgreSQL finds.
    private static boolean agrees(String ours, String theirs) {
      return ours.equals(theirs) || (ours.equals("error 0A000") && theirs.startsWith("error "));
    }

    private static boolean isSame(String answer, String expected) {
      if (!expected.matches("\\d+ values hashing to \\w+")) {
        return answer.equals(expected);
      }
      String[] words = expected.split(" ", -1);
      int count = answer.isEmpty() ? 0 : answer.split("\n", -1).length;
      return count == Integer.parseInt(words[0]) && md5(answer + "\n").equals(words[4]);
    }

    private static String answer(Connection c, String sql, String types, String sort) {
      var rows = new ArrayList<List<String>>();
      try (Statement s = c.createStatement();
          ResultSet set = s.executeQuery(sql)) {
        while (set.next()) {
          var row = new ArrayList<String>();
          for (int i = 1; i <= types.length(); i++) {
            row.add(value(set, i, types.charAt(i - 1)));
          }
          rows.add(row);
        }
      } catch (SQLException e) {
        return "error " + e.getSQLState();
      }
      if (sort.equals("rowsort")) {
        rows.sort(Comparator.comparing(row -> String.join("\u0001", row)));
      }
      List<String> values = new ArrayList<>(rows.stream().flatMap(List::stream).toList());
      if (sort.equals("valuesort")) {
        Collections.sort(values);
      }
      return String.join("\n", values);
    }

    private static String value(ResultSet set, int column, char type) throws SQLException {
      Object value = set.getObject(column);
      if (value == null) {
        return "NULL";
      }
      return switch (type) {
        case 'I' ->
            value instanceof Number n ? Long.toString(n.longValue()) : set.getString(column);
        case 'R' -> "%.3f".formatted(set.getDouble(column));
        default -> set.getString(column).isEmpty() ? "(empty)" : set.getString(column);
      };
    }

    private static String md5(String text) {
      try {
        byte[] digest =
            MessageDigest.getInstance("MD5").digest(text.getBytes(StandardCharsets.ISO_8859_1));
        return HexFormat.of().formatHex(digest);
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
