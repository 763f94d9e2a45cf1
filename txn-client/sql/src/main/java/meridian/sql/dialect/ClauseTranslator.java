package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Translates or rejects clauses that H2 spells differently, or would accept and ignore.
final class ClauseTranslator {
  private static final Set<String> COLUMN_CONSTRAINTS =
      Set.of("PRIMARY", "UNIQUE", "REFERENCES", "CHECK", "CONSTRAINT");

  private static final List<List<String>> LOCKS =
      List.of(
          List.of("FOR", "UPDATE"),
          List.of("FOR", "NO", "KEY", "UPDATE"),
          List.of("FOR", "SHARE"),
          List.of("FOR", "KEY", "SHARE"));

  /// Words after which TIME is a name, or part of TIME ZONE.
  private static final Set<String> BEFORE_NAME =
      Set.of(
          "ADD ALTER AT CASE COLUMN CONSTRAINT DROP EXISTS REFERENCES RENAME TABLE TO WITH WITHOUT AFTER BEFORE"
              .split(" "));

  private ClauseTranslator() {}

  /// Replaces JDBC's escapes, such as `{d '2024-01-01'}` and `{fn ucase(s)}`.
  static List<SyntaxNode> escapes(List<SyntaxNode> level) throws SQLException {
    var out = new ArrayList<SyntaxNode>(level.size());
    for (SyntaxNode node : level) {
      if (!node.is("{")) {
        out.add(node);
        continue;
      }
      List<SyntaxNode> rest = SyntaxNode.from(node.children(), 1);
      out.addAll(
          switch (SyntaxNode.at(node.children(), 0).word()) {
            case "D" -> SyntaxNode.sql("DATE #", rest);
            case "T" -> SyntaxNode.sql("TIME #", rest);
            case "TS" -> SyntaxNode.sql("TIMESTAMP #", rest);
            case "FN", "OJ" -> SyntaxNode.sql("#", rest);
            case "ESCAPE", "LIMIT" -> SyntaxNode.sql("#", node.children());
            default ->
                throw SyntaxNode.unsupported(
                    "the JDBC escape " + SyntaxNode.written(List.of(node)),
                    "use d, t, ts, fn, oj, escape or limit");
          });
    }
    return out;
  }

  /// Translates the clauses of queries: row locks, index hints, limits, and the name of the
  /// information schema.
  static List<SyntaxNode> ofQueries(List<SyntaxNode> level) throws SQLException {
    var out = new ArrayList<SyntaxNode>(level.size());
    for (int i = 0; i < level.size(); i++) {
      SyntaxNode node = level.get(i);
      int lock = node.is("FOR") ? lockLength(level, i) : 0;
      if (lock > 0) {

        out.addAll(SyntaxNode.sql("FOR UPDATE"));
        i += lock - 1;
      } else if (SyntaxNode.startsWith(level, i, "USE", "INDEX", "(")) {
        throw SyntaxNode.unsupported(
            "USE INDEX", "leave the hint out; EXPLAIN shows the chosen index");
      } else if (node.is("LIMIT") && SyntaxNode.at(level, i + 1).isAny(Set.of("ALL", "NULL"))) {
        i++;
      } else if (node.is("OFFSET")
          && SyntaxNode.at(level, i + 2).is("LIMIT")
          && i + 3 < level.size()) {
        out.addAll(
            ofQueries(SyntaxNode.sql("# #", level.subList(i + 2, i + 4), level.subList(i, i + 2))));
        i += 3;
      } else if (SyntaxNode.at(level, i + 1).is(".")
          && node.isName()
          && node.key().equals("INFORMATION_SCHEMA")) {
        out.add(SyntaxNode.quoted(node.key()).after(node.space()));
      } else {
        out.add(node);
      }
    }
    return out;
  }

  private static int lockLength(List<SyntaxNode> level, int at) {
    return LOCKS.stream()
        .filter(words -> SyntaxNode.startsWith(level, at, words.toArray(String[]::new)))
        .mapToInt(List::size)
        .findFirst()
        .orElse(0);
  }

  /// Translates PostgreSQL's `SET timezone` and `SET search_path`.
  static List<SyntaxNode> ofSettings(List<SyntaxNode> statement, String schema)
      throws SQLException {
    List<SyntaxNode> values = SyntaxNode.from(statement, 3);
    if (SyntaxNode.startsWith(statement, 0, "SET", "TIMEZONE")) {
      return SyntaxNode.sql("SET TIME ZONE #", values);
    }
    if (!SyntaxNode.startsWith(statement, 0, "SET", "SEARCH_PATH")) {
      return statement;
    }
    if (!SyntaxNode.any(
        values, name -> name.key().equals("PUBLIC") || name.value().equalsIgnoreCase(schema))) {
      throw SyntaxNode.unsupported("another schema", "all tables are in " + schema);
    }
    return SyntaxNode.sql("SET SCHEMA #", SyntaxNode.quoted(schema));
  }

  /// Translates DDL syntax: `TRUNCATE t`, the actions of ALTER TABLE, and the order of a column's
  /// clauses.
  static List<SyntaxNode> ofDefinitions(List<SyntaxNode> statement) throws SQLException {
    if (SyntaxNode.at(statement, 0).is("TRUNCATE") && !SyntaxNode.at(statement, 1).is("TABLE")) {
      return SyntaxNode.sql("TRUNCATE TABLE #", SyntaxNode.from(statement, 1));
    }
    if (SyntaxNode.startsWith(statement, 0, "CREATE", "INDEX")
        || SyntaxNode.startsWith(statement, 0, "CREATE", "UNIQUE", "INDEX")) {
      return SyntaxNode.everywhere(statement, ClauseTranslator::withoutPatternClasses);
    }
    if (!definesColumns(statement)) {
      return statement;
    }
    int drop = SyntaxNode.find(statement, 0, "DROP", "COLUMN");
    if (statement.size() - drop == (SyntaxNode.at(statement, drop + 2).is("IF") ? 6 : 4)
        && statement.getLast().isAny(Set.of("CASCADE", "RESTRICT"))) {
      // Remove CASCADE or RESTRICT. H2 refuses the statement anyway if the column has a dependent
      // object that would not be dropped with it.
      return ofDefinitions(statement.subList(0, statement.size() - 1));
    }
    for (List<SyntaxNode> part : SyntaxNode.split(statement, ",")) {
      if (SyntaxNode.at(part, 0).isAny(Set.of("ADD", "DROP", "ALTER"))
          && !SyntaxNode.at(part, 1).is("TABLE")
          && part.size() > 1) {
        throw SyntaxNode.unsupported(
            "this combination of actions in ALTER TABLE", "write one statement for each");
      }
    }
    return SyntaxNode.everywhere(statement, ClauseTranslator::columns);
  }

  /// Removes operator classes such as `text_pattern_ops`. They request the C collation, which every
  /// index already uses.
  private static List<SyntaxNode> withoutPatternClasses(List<SyntaxNode> level) {
    return level.stream()
        .filter(
            node ->
                !node.isAny(
                    Set.of("TEXT_PATTERN_OPS", "VARCHAR_PATTERN_OPS", "BPCHAR_PATTERN_OPS")))
        .toList();
  }

  static boolean definesColumns(List<SyntaxNode> statement) {
    return SyntaxNode.at(statement, 0).isAny(Set.of("CREATE", "ALTER"))
        && SyntaxNode.at(statement, 1).is("TABLE")
        && SyntaxNode.find(statement, 0, "SELECT") == statement.size();
  }

  /// Whether the type TIME at a position has no precision. H2 would then round to whole seconds.
  static boolean lacksPrecision(List<SyntaxNode> level, int at) {
    return !SyntaxNode.at(level, at + 1).is("(")
        && SyntaxNode.at(level, at + 1).kind() != SyntaxNode.Kind.STRING;
  }

  private static List<SyntaxNode> withPrecision(List<SyntaxNode> level) throws SQLException {
    var out = new ArrayList<SyntaxNode>();
    for (int i = 0; i < level.size(); i++) {
      SyntaxNode before = SyntaxNode.at(level, i - 1);
      out.add(level.get(i));
      if (level.get(i).is("TIME")
          && TermParser.isFunction(before)
          && !before.isAny(BEFORE_NAME)
          && lacksPrecision(level, i)) {
        out.add(SyntaxNode.sql("(6)").getFirst().after(""));
      }
    }
    return out;
  }

  private static List<SyntaxNode> columns(List<SyntaxNode> written) throws SQLException {
    List<SyntaxNode> level = withPrecision(written);
    var out = new ArrayList<SyntaxNode>();
    int start = 0;
    for (List<SyntaxNode> column : SyntaxNode.split(level, ",")) {
      out.addAll(column(column));
      start += column.size() + 1;
      if (start <= level.size()) {
        out.add(level.get(start - 1));
      }
    }
    return out;
  }

  /// Translates a column definition. H2 requires a default or a generation clause before the
  /// constraints, and does not support the keyword STORED.
  private static List<SyntaxNode> column(List<SyntaxNode> column) throws SQLException {
    if (SyntaxNode.at(column, 1).is("SMALLSERIAL")) {
      return SyntaxNode.sql(
          "# SMALLINT GENERATED BY DEFAULT AS IDENTITY #",
          column.getFirst(),
          SyntaxNode.from(column, 2));
    }
    int start = SyntaxNode.find(column, 1, "GENERATED");
    int as = SyntaxNode.find(column, start, "AS");
    if (as == column.size() || !column.get(start + 1).isAny(Set.of("ALWAYS", "BY"))) {
      return withDefaultFirst(column);
    }
    int end = SyntaxNode.at(column, as + 1).is("IDENTITY") ? as + 2 : as + 1;
    end += SyntaxNode.at(column, end).is("(") ? 1 : 0;
    int first = Math.min(start, nextConstraint(column, 1));
    return SyntaxNode.sql(
        "# # # #",
        column.subList(0, first),
        column.subList(start, end),
        column.subList(first, start),
        SyntaxNode.from(column, SyntaxNode.at(column, end).is("STORED") ? end + 1 : end));
  }

  private static List<SyntaxNode> withDefaultFirst(List<SyntaxNode> column) throws SQLException {
    int first = nextConstraint(column, 1);
    for (int start = first; start < column.size(); start++) {
      // SET DEFAULT is a foreign key's action, not the column's default.
      if (column.get(start).is("DEFAULT") && !column.get(start - 1).is("SET")) {
        int end = nextConstraint(column, start);
        return SyntaxNode.sql(
            "# # # #",
            column.subList(0, first),
            column.subList(start, end),
            column.subList(first, start),
            SyntaxNode.from(column, end));
      }
    }
    return column;
  }

  private static int nextConstraint(List<SyntaxNode> column, int from) {
    int at = from;
    while (at < column.size() && !column.get(at).isAny(COLUMN_CONSTRAINTS)) {
      at++;
    }
    return at;
  }
}
