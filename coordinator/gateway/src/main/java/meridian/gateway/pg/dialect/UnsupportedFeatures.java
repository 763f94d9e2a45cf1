package meridian.gateway.pg.dialect;

import static meridian.gateway.pg.dialect.SqlTree.at;
import static meridian.gateway.pg.dialect.SqlTree.find;
import static meridian.gateway.pg.dialect.SqlTree.has;
import static meridian.gateway.pg.dialect.SqlTree.split;
import static meridian.gateway.pg.dialect.SqlTree.tail;

import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Rejects, with specific messages, the PostgreSQL features that the SQL engine would misread or
/// report as syntax errors.
public final class UnsupportedFeatures {
  private static final String MANUAL = "see docs/sql/clients.md";
  private static final Set<String> COMMANDS =
      SqlTree.words(
          """
      ( select values table with insert update delete merge explain create alter drop truncate comment
      grant revoke reindex check show set vacuum analyze analyse
      """);
  private static final Set<String> OTHER_COMMANDS =
      SqlTree.words("do call lock cluster checkpoint load refresh reassign security import");
  private static final Set<String> OTHER_OBJECTS =
      SqlTree.words(
          """
      database schema extension function procedure routine trigger type domain rule policy aggregate
      publication subscription tablespace collation statistics server language operator cast system
      """);
  private static final Set<String> OTHER_RELATIONS =
      SqlTree.words("materialized temp temporary unlogged foreign");
  private static final Set<String> OTHER_TYPES =
      SqlTree.words(
          """
          interval inet cidr macaddr xml tsvector tsquery point polygon bit varbit hstore citext
          int4range int8range numrange daterange tsrange tstzrange
          """);
  private static final Map<String, String[]> OTHER_CLAUSES =
      Stream.of("uescape", "inherits (", "match full", "owner to", "exclude using", "partition of")
          .map(clause -> clause.split(" "))
          .collect(Collectors.toMap(words -> words[0], words -> words));

  private UnsupportedFeatures() {}

  static void checkCommand(List<Node> statement) throws SQLException {
    Node verb = at(statement, 0);
    if (verb.isAny(OTHER_COMMANDS)) {
      throw named(verb.text());
    }
    if (!verb.isAny(COMMANDS)) {
      throw SqlStates.syntaxAt(verb.text());
    }
    if (has(statement, 0, "explain", "(") && statement.size() > 2) {
      throw SqlStates.unsupported("EXPLAIN with options", "write EXPLAIN or EXPLAIN ANALYZE");
    }
    if (!verb.isAny(Set.of("create", "alter", "drop"))) {
      return;
    }
    Node object = at(statement, has(statement, 1, "or", "replace") ? 3 : 1);
    if (object.is("user") || object.is("role")) {
      throw SqlStates.unsupported(
          "managing users and roles in SQL", "see `meridian admin user --help`");
    }
    if (object.isAny(OTHER_OBJECTS)) {
      throw named(verb.text(), object.text());
    }
    if (object.isAny(OTHER_RELATIONS)) {
      throw named(verb.text(), object.text(), at(statement, 2).text());
    }
    if (has(statement, 0, "create", "table")
        && find(statement, 0, "partition", "by") < statement.size()) {
      throw named("partition by");
    }
  }

  static void checkClause(List<Node> level, int index) throws SQLException {
    Node node = level.get(index);
    String[] clause = node.kind() == Node.Kind.WORD ? OTHER_CLAUSES.get(node.text()) : null;
    if (clause != null
        && has(level, index, clause)
        && !at(level, index - 1).isAny(Set.of("column", "rename", "table", "into", "on"))) {
      throw named(clause);
    }
  }

  /// Checks the columns that CREATE TABLE or ALTER TABLE defines.
  static void checkColumns(List<Node> statement) throws SQLException {
    List<Node> definitions =
        has(statement, 0, "create")
            ? at(statement, find(statement, 0, "(")).children()
            : tail(statement, find(statement, 0, "add"));
    for (List<Node> column : split(has(definitions, 0, "select") ? List.of() : definitions, ",")) {
      int type = has(column, 0, "add", "column") ? 3 : has(column, 0, "add") ? 2 : 1;
      boolean isArray = has(column, OperandBoundaries.endOfType(column, type) - 1, "[");
      if ((isArray || at(column, type).isAny(OTHER_TYPES))
          && !has(column, type - 1, "constraint")) {
        throw SqlStates.unsupported(
            "a column of type " + at(column, type).text() + (isArray ? "[]" : ""),
            "use text or jsonb");
      }
    }
  }

  static void checkIndex(List<Node> statement) throws SQLException {
    int columns = find(statement, 0, "(");
    if (has(statement, columns - 2, "using")) {
      throw SqlStates.unsupported(
          "the index method " + statement.get(columns - 1).text(), "use btree");
    }
    if (find(statement, columns, "where") < statement.size()) {
      throw SqlStates.unsupported("a partial index", "index all rows");
    }
    if (has(statement, columns + 1, "include")) {
      throw SqlStates.unsupported("INCLUDE", "add the columns to the key");
    }
    if (at(statement, columns).children().stream().anyMatch(node -> node.is("("))) {
      throw SqlStates.unsupported("an index on an expression", "index a generated column");
    }
  }

  private static SQLException named(String... words) {
    return SqlStates.unsupported(
        String.join(" ", words).replace(" (", "").toUpperCase(Locale.ROOT), MANUAL);
  }
}
