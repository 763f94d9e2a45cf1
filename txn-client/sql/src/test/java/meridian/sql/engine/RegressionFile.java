package meridian.sql.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// One of PostgreSQL's regression files, without its comments and psql commands.
///
/// @param setup creates the shared tables that the file mentions, with at most 1,000 rows each
record RegressionFile(List<Statement> setup, List<Statement> statements) {
  private static final int ROWS_MAX = 1000;

  private static final Pattern TOKEN =
      Pattern.compile(
          "--[^\\n]*|/\\*.*?\\*/|[eE]'(?:[^'\\\\]++|\\\\.|'')*+'|'[^']*'|\"[^\"]*\""
              + "|(\\$(?:[A-Za-z_]\\w*)?\\$).*?\\1|\\\\;|\\\\[^\\n]*|\\w+|\\s+|.",
          Pattern.DOTALL);
  private static final Pattern DATA_FILE =
      Pattern.compile(
          "(?i)\\\\set filename :abs_srcdir '/(data/[\\w.]+)'\\s+(copy \\w+) from :'filename';");
  private static final Pattern SHARED_TABLE =
      Pattern.compile("(?i)(?:create table|insert into|copy) ((?!point)\\w+_tbl|onek|tenk)");
  private static final Pattern COPY_IN = Pattern.compile("(?is)copy\\b.*\\bfrom\\s+std(in|out).*");

  /// Statements about PostgreSQL's planner, and about roles, which belong to Meridian's cluster.
  private static final Pattern SKIPPED =
      Pattern.compile(
          "(?is)(explain|analyze|vacuum|grant|revoke|(create|drop|alter) (role|user))\\b"
              + "|(re)?set\\s+(local\\s+|session\\s+)?(enable_|\\w*_mem|\\w*parallel|jit|geqo"
              + "|\\w*_cost|\\w*collapse_limit|role|authorization)|.*\\bowner to regress_");

  /// @param input the data of a `COPY FROM STDIN`
  record Statement(String sql, String input) {
    /// Names the statement without quoting it.
    String fingerprint() {
      return "%08x".formatted(sql.replaceAll("\\s+", " ").hashCode());
    }
  }

  /// @param directory `src/test/regress` of PostgreSQL's sources
  static RegressionFile read(Path directory, String name) {
    String text = script(directory, name);
    String lowerCase = text.toLowerCase(Locale.ROOT);
    var setup = new ArrayList<Statement>();
    for (Statement statement : split(script(directory, "test_setup"))) {
      Matcher table = SHARED_TABLE.matcher(statement.sql());
      if (table.lookingAt() && lowerCase.contains(table.group(1).toLowerCase(Locale.ROOT))) {
        setup.add(statement);
      }
    }
    for (String table : List.of("onek", "onek2", "tenk1", "tenk2")) {
      if (lowerCase.contains(table) && !name.equals("create_index")) {
        for (String column : List.of("unique1", "unique2", "hundred", "thousand")) {
          setup.add(new Statement("CREATE INDEX ON %s (%s)".formatted(table, column), ""));
        }
        setup.add(new Statement("ANALYZE " + table, ""));
      }
    }
    return new RegressionFile(
        setup,
        split(text).stream().filter(one -> !SKIPPED.matcher(one.sql()).lookingAt()).toList());
  }

  /// Reads a script, and puts the data files that it loads into it.
  private static String script(Path directory, String name) {
    return DATA_FILE
        .matcher(text(directory.resolve("sql/" + name + ".sql")))
        .replaceAll(
            copy ->
                Matcher.quoteReplacement(
                    "%s FROM STDIN;\n%s\\.\n"
                        .formatted(copy.group(2), data(directory.resolve(copy.group(1))))));
  }

  private static String data(Path file) {
    // The queries of tenk expect that its first column has no gaps.
    boolean isNumbered = file.endsWith("tenk.data");
    return text(file)
        .lines()
        .filter(row -> !isNumbered || Integer.parseInt(row.split("\t", 2)[0]) < ROWS_MAX)
        .limit(ROWS_MAX)
        .collect(Collectors.joining("\n", "", "\n"));
  }

  private static String text(Path file) {
    try {
      return new String(Files.readAllBytes(file), UTF_8);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static List<Statement> split(String script) {
    var statements = new ArrayList<Statement>();
    var sql = new StringBuilder();
    Matcher tokens = TOKEN.matcher(script);
    int depth = 0;
    boolean isAtomic = false;
    for (int at = 0; tokens.find(at); ) {
      String token = tokens.group();
      at = tokens.end();
      isAtomic |= token.equalsIgnoreCase("atomic");
      switch (token.toLowerCase(Locale.ROOT)) {
        case "(", "atomic" -> depth++;
        case ")" -> depth--;
        case "case" -> depth += isAtomic ? 1 : 0;
        case "end" -> depth -= isAtomic ? 1 : 0;
        default -> {}
      }
      if (!(token.endsWith(";") && token.length() <= 2 && depth <= 0) && !token.startsWith("\\g")) {
        boolean isComment =
            token.startsWith("--") || token.startsWith("/*") || token.startsWith("\\");
        sql.append(isComment ? " " : token);
        continue;
      }
      String text = sql.toString().strip();
      String input = "";
      int end = COPY_IN.matcher(text).matches() ? script.indexOf("\n\\.", at) : -1;
      // A COPY that is meant to fail has no data, and the next statement follows at once.
      if (end >= 0 && !script.substring(at, end).matches("(?is).*\\bfrom\\s+stdin\\b.*")) {
        input = script.substring(script.indexOf('\n', at) + 1, end + 1);
        at = end + "\n\\.".length();
      }
      if (!text.isEmpty()) {
        statements.add(new Statement(text, input));
      }
      sql.setLength(0);
      depth = 0;
      isAtomic = false;
    }
    return statements;
  }
}
