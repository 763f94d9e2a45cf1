package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.Test;

/// Tests that queries, views, checks and generated columns all have PostgreSQL's results, without
/// any option.
class OneDialectTest extends Cases {
  @Test
  void definitionsComputeWhatQueriesDo() throws IOException, SQLException {
    var differences = new ArrayList<String>();
    for (List<String> one : cases()) {
      String answer = answer(List.of(one.getFirst().split("; ", -1)));
      if (!answer.equals(one.getLast())) {
        differences.add("%s: %s, not %s".formatted(one.getFirst(), answer, one.getLast()));
      }
    }
    assertEquals(List.of(), differences);
  }

  private static List<List<String>> cases() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(OneDialectTest.class.getResourceAsStream("one-dialect.txt"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .gather(Gatherers.windowFixed(2))
          .toList();
    }
  }

  private String answer(List<String> statements) throws SQLException {
    var parts = new ArrayList<String>();
    for (String sql : statements.subList(0, statements.size() - 1)) {
      parts.add(Local.state(c, sql));
    }
    parts.removeIf("ok"::equals);
    parts.add(Local.rows(c, statements.getLast()));
    return String.join("; ", parts);
  }
}
