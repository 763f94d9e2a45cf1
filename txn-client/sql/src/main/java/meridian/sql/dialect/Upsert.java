package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// `INSERT ... ON CONFLICT (k) DO UPDATE SET n = excluded.n` as a MERGE: the rows to insert are a
/// table called `excluded`, which is compared with the other by `k`.
final class Upsert {
  private final String sql;
  private final List<Token> tokens;
  private final List<Dialect.Column> all;
  private final String merge;

  /// @param tokens up to RETURNING
  /// @param conflict where ON CONFLICT is
  Upsert(
      String sql,
      List<Token> tokens,
      int conflict,
      Function<String, List<Dialect.Column>> columnsOf)
      throws SQLException {
    this.sql = sql;
    this.tokens = tokens;
    int target = conflict + 2;
    boolean hasTarget = target < tokens.size() && tokens.get(target).is("(");
    int action = Dialect.find(tokens, target, "DO");
    boolean isUpdate = action >= 0 && Dialect.find(tokens, action, "DO", "UPDATE", "SET") == action;
    if (!isUpdate && (action < 0 || Dialect.find(tokens, action, "DO", "NOTHING") != action)) {
      throw wrong("ON CONFLICT is followed by DO NOTHING or DO UPDATE SET");
    }
    if (!isUpdate && !hasTarget) {
      this.all = List.of();
      this.merge = text(0, tokens.size()); // H2 knows this one
      return;
    }
    if (!hasTarget) {
      throw wrong("ON CONFLICT DO UPDATE wants the columns in conflict: ON CONFLICT (id)");
    }
    this.all = columnsOf.apply(unquoted(tableName()));
    this.merge = merge(conflict, Dialect.parts(sql, tokens, target), action, isUpdate);
  }

  private String merge(int conflict, List<String> keys, int action, boolean isUpdate)
      throws SQLException {
    String alias = Dialect.alias(sql, tokens);
    int source = Math.max(Dialect.find(tokens, 0, "VALUES"), 0);
    source = source == 0 ? Math.max(Dialect.find(tokens, 0, "SELECT"), 0) : source;
    if (source == 0) {
      throw wrong("ON CONFLICT follows VALUES or SELECT");
    }
    int list = 2;
    while (list < source && !tokens.get(list).is("(")) {
      list++;
    }
    List<String> columns =
        list < source
            ? Dialect.parts(sql, tokens, list)
            : all.stream().map(column -> '"' + column.name() + '"').toList();
    String rows =
        tokens.get(source).is("VALUES")
            ? values(source, conflict, columns)
            : text(source, conflict);
    var same = new ArrayList<String>();
    for (String key : keys) {
      same.add("%s.%s = excluded.%s".formatted(alias, key, key));
    }
    var given = new ArrayList<String>();
    columns.forEach(column -> given.add("excluded." + column));
    return "MERGE INTO %s USING (%s) AS excluded(%s) ON %s%s WHEN NOT MATCHED THEN INSERT (%s) VALUES (%s)"
        .formatted(
            text(2, list < source ? list : source),
            rows,
            String.join(", ", columns),
            String.join(" AND ", same),
            isUpdate ? update(action) : "",
            String.join(", ", columns),
            String.join(", ", given));
  }

  private String update(int action) throws SQLException {
    int where = Dialect.find(tokens, action, "WHERE");
    if (where < 0) {
      return " WHEN MATCHED THEN UPDATE SET " + text(action + 3, tokens.size());
    }
    if (tokens.subList(action, tokens.size()).stream().anyMatch(token -> token.is("?"))) {
      throw new SQLException(
          "parameters of ON CONFLICT DO UPDATE with a WHERE: write the values out", "0A000");
    }
    return " WHEN MATCHED AND (%s) THEN UPDATE SET %s"
        .formatted(text(where + 1, tokens.size()), text(action + 3, where));
  }

  /// The rows, in which a parameter has the type of its column: H2 could not tell it here.
  private String values(int source, int end, List<String> columns) throws SQLException {
    var rows = new ArrayList<String>();
    for (int i = source + 1; i < end; i++) {
      if (tokens.get(i).is("(") && tokens.get(i).depth() == 1) {
        List<String> values = new ArrayList<>(Dialect.parts(sql, tokens, i));
        for (int k = 0; k < Math.min(values.size(), columns.size()); k++) {
          if (values.get(k).equalsIgnoreCase("DEFAULT")) {
            throw new SQLException(
                "DEFAULT with ON CONFLICT: leave the column " + columns.get(k) + " out", "0A000");
          }
          if (values.get(k).equals("?")) {
            values.set(k, "CAST(? AS " + type(columns.get(k)) + ")");
          }
        }
        rows.add("(" + String.join(", ", values) + ")");
      } else if (tokens.get(i).depth() == 0 && !Set.of(",", "ROW").contains(tokens.get(i).word())) {
        throw wrong(
            "ON CONFLICT wants each row in parentheses, and %s is not".formatted(text(i, i + 1)));
      }
    }
    return "VALUES " + String.join(", ", rows);
  }

  private String type(String column) throws SQLException {
    return all.stream()
        .filter(one -> one.name().equalsIgnoreCase(unquoted(column)))
        .findFirst()
        .orElseThrow(() -> new SQLException("there is no column " + column, "42S22"))
        .type();
  }

  private String tableName() throws SQLException {
    int name = 2;
    while (name + 2 < tokens.size() && tokens.get(name + 1).is(".")) {
      name += 2;
    }
    return text(name, name + 1);
  }

  private static String unquoted(String name) {
    return name.length() > 1 && name.startsWith("\"") ? name.substring(1, name.length() - 1) : name;
  }

  /// The text from one token up to another.
  private String text(int from, int to) throws SQLException {
    if (from >= to || to > tokens.size()) {
      throw wrong(
          "a part is missing: write INSERT INTO t VALUES (...) ON CONFLICT (id) DO UPDATE SET n = 1");
    }
    return sql.substring(tokens.get(from).start(), tokens.get(to - 1).end());
  }

  private static SQLException wrong(String message) {
    return new SQLException(message, "42601");
  }

  @Override
  public String toString() {
    return merge;
  }
}
