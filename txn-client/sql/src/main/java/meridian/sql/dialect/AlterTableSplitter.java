package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.StatementText;
import meridian.sql.syntax.Token;

/// Splits an ALTER TABLE with several actions, because H2 takes one at a time.
public final class AlterTableSplitter {

  private static final Set<String> CLAUSES =
      Token.words("constraint references unique check primary default null generated");
  private static final Set<String> VOLATILE =
      Token.words(
          "random rand random_uuid gen_random_uuid uuid_generate_v4 uuidv4 uuidv7 clock_timestamp nextval next");
  private static final Set<String> VERBS = Set.of("add", "drop", "alter");

  /// The kinds of actions, in the order in which PostgreSQL runs them regardless of their written
  /// order.
  private enum Pass {
    DROP,
    TYPE,
    COLUMN,
    NOT_NULL,
    KEY,
    OTHER
  }

  private AlterTableSplitter() {}

  /// Splits an ALTER TABLE with several actions into one statement per action, in execution order.
  /// Returns an empty list for any other statement.
  public static List<String> of(StatementText text) throws SQLException {
    List<Node> nodes = ifAlter(text);
    if (!SqlTree.has(nodes, 0, "ALTER", "TABLE")) {
      return List.of();
    }
    int start = SqlTree.has(nodes, 2, "IF", "EXISTS") ? 5 : 3;
    if (SqlTree.at(nodes, start - 1).is("ONLY") && !SqlTree.at(nodes, start).isAny(VERBS)) {
      start++;
    }
    while (SqlTree.at(nodes, start).is(".")) {
      start += 2;
    }
    var actions = new ArrayList<>(SqlTree.split(SqlTree.tail(nodes, start), ","));
    if (actions.size() < 2 || !actions.stream().allMatch(AlterTableSplitter::isCombinable)) {
      return List.of();
    }
    refuseDependent(actions.stream().filter(action -> pass(action) == Pass.TYPE).toList());
    actions.sort(Comparator.comparing(AlterTableSplitter::pass));
    String head = SqlTree.text(nodes.subList(0, start));
    return actions.stream().map(action -> head + " " + SqlTree.text(action)).toList();
  }

  private static List<Node> ifAlter(StatementText text) throws SQLException {
    return text.verb().equals("ALTER")
        ? SqlTree.of(text.sql(), text.tokens(), Dialect.DEPTH_MAX)
        : List.of();
  }

  /// Splits ADD COLUMN into the plain column and one statement for each of its checks, unique keys
  /// and foreign keys. A default that differs by row becomes an UPDATE. Returns an empty list if
  /// there is nothing to split.
  ///
  /// @param selfUpdating supplies the table's columns with ON UPDATE, unless the table is missing
  public static List<String> ofNewColumn(
      StatementText text, SqlError.Checked<Optional<List<String>>> selfUpdating)
      throws SQLException {
    List<Node> nodes = ifAlter(text);
    List<Node> action = nodes.stream().dropWhile(node -> !node.is("ADD")).toList();
    Node name = SqlTree.at(action, columnAt(action));
    if (!name.isName() || name.is("IF") || pass(action) != Pass.COLUMN) {
      return List.of();
    }
    String head = SqlTree.text(nodes.subList(0, nodes.size() - action.size())) + " ";
    String columnList = "(" + SqlTree.text(List.of(name)) + ")";
    var column = new ArrayList<Node>();
    var statements = new ArrayList<String>();
    Optional<List<String>> kept =
        clauses(action).stream().anyMatch(AlterTableSplitter::isVolatileDefault)
            ? selfUpdating.get()
            : Optional.empty();
    String alter = head + "ALTER COLUMN " + SqlTree.text(List.of(name)) + " SET ";
    for (List<Node> clause : clauses(action)) {
      int kind = clause.getFirst().is("CONSTRAINT") && clause.size() > 2 ? 2 : 0;
      String start = head + "ADD " + SqlTree.text(clause.subList(0, kind)) + " ";
      String rest = SqlTree.text(SqlTree.tail(clause, kind));
      if (clause.get(kind).is("REFERENCES")) {
        statements.add(start + "FOREIGN KEY " + columnList + " " + rest);
      } else if (clause.get(kind).isAny(Set.of("unique", "check"))) {
        statements.add(start + rest + (clause.get(kind).is("UNIQUE") ? columnList : ""));
      } else if (kept.isPresent() && isVolatileDefault(clause)) {
        List<Node> table =
            nodes.subList(
                SqlTree.has(nodes, 2, "IF", "EXISTS") ? 4 : 2, nodes.size() - action.size());
        statements.addAll(0, List.of(alter + rest, backfill(table, name, kept.get())));
      } else if (kept.isPresent() && SqlTree.has(clause, kind, "NOT", "NULL")) {
        statements.add(alter + rest);
      } else if (kept.isPresent() && clause.get(kind).is("PRIMARY")) {
        statements.add(start + rest + columnList);
      } else {
        column.addAll(clause);
      }
    }
    if (!statements.isEmpty()) {
      statements.addFirst(head + SqlTree.text(column));
    }
    return statements;
  }

  private static boolean isVolatileDefault(List<Node> clause) {
    return clause.getFirst().is("DEFAULT") && SqlTree.anyNode(clause, node -> node.isAny(VOLATILE));
  }

  /// @param kept the columns to assign to themselves, which keeps ON UPDATE from applying
  private static String backfill(List<Node> table, Node column, List<String> kept) {
    int start = table.size() > 1 && table.getFirst().is("ONLY") ? 1 : 0;
    return "UPDATE %1$s SET %2$s = DEFAULT%3$s WHERE %2$s IS NULL"
        .formatted(
            SqlTree.text(SqlTree.tail(table, start)),
            SqlTree.text(List.of(column)),
            kept.stream()
                .map(name -> ", %1$s = %1$s".formatted(Token.quoted(name)))
                .collect(Collectors.joining()));
  }

  private static List<List<Node>> clauses(List<Node> column) {
    var clauses = new ArrayList<List<Node>>();
    for (int i = 0; i < column.size(); i++) {
      boolean isKeyword = column.get(i).isAny(CLAUSES) || SqlTree.has(column, i, "NOT", "NULL");
      if (i == 0
          || (i > 1
              && isKeyword
              && !column.get(i - 1).isAny(Set.of("set", "not", "then", "else", "is"))
              && !column.get(i - 2).is("CONSTRAINT"))) {
        clauses.add(new ArrayList<>());
      }
      clauses.getLast().add(column.get(i));
    }
    return clauses;
  }

  /// Whether an action may be combined with others. RESTART may not, because restarting a sequence
  /// cannot be rolled back.
  private static boolean isCombinable(List<Node> action) {
    return action.size() > 1
        && action.getFirst().isAny(VERBS)
        && !(action.getFirst().is("ALTER")
            && action.stream()
                .skip(columnAt(action) + 1L)
                .anyMatch(node -> node.is("RESTART") || node.is("RENAME")));
  }

  private static int columnAt(List<Node> action) {
    return SqlTree.at(action, 1).is("COLUMN") ? 2 : 1;
  }

  private static Pass pass(List<Node> action) {
    if (action.getFirst().is("ADD")) {
      Node what = SqlTree.at(action, SqlTree.at(action, 1).is("CONSTRAINT") ? 3 : 1);
      if (what.is("PRIMARY") || what.is("UNIQUE")) {
        return Pass.KEY;
      }
      return what.is("FOREIGN") || what.is("CHECK") ? Pass.OTHER : Pass.COLUMN;
    }
    int change = columnAt(action) + 1;
    if (action.getFirst().is("DROP") || SqlTree.at(action, change).is("DROP")) {
      return Pass.DROP;
    }
    if (SqlTree.at(action, change).is("TYPE") || SqlTree.has(action, change, "SET", "DATA")) {
      return Pass.TYPE;
    }
    return SqlTree.has(action, change, "SET", "NOT") ? Pass.NOT_NULL : Pass.OTHER;
  }

  /// Rejects type conversions that read a column converted earlier in the same statement. In
  /// PostgreSQL every conversion reads the original row; here it would read the earlier results.
  private static void refuseDependent(List<List<Node>> conversions) throws SQLException {
    var changed = new ArrayList<String>();
    for (List<Node> action : conversions) {
      Node column = action.get(columnAt(action));
      var read = new ArrayList<>(action.stream().dropWhile(node -> !node.is("USING")).toList());
      read.add(column);
      if (SqlTree.anyNode(read, node -> node.isName() && changed.contains(node.key()))) {
        throw SqlError.unsupported(
                "a change of type that reads a column which the same ALTER TABLE converts",
                "write one statement for each, in one transaction")
            .in("");
      }
      changed.add(column.key());
    }
  }
}
