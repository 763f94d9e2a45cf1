package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.sql.catalog.Ddl;
import meridian.sql.syntax.StatementText;

/// Splits an ALTER TABLE with several actions, because H2 takes one at a time.
public final class AlterTableSplitter {

  private static final Set<String> CLAUSES =
      Set.of(
          "CONSTRAINT", "REFERENCES", "UNIQUE", "CHECK", "PRIMARY", "DEFAULT", "NULL", "GENERATED");
  private static final Set<String> VOLATILE =
      Set.of(
          "RANDOM",
          "RAND",
          "RANDOM_UUID",
          "GEN_RANDOM_UUID",
          "UUID_GENERATE_V4",
          "UUIDV4",
          "UUIDV7",
          "CLOCK_TIMESTAMP",
          "NEXTVAL",
          "NEXT");
  private static final Set<String> VERBS = Set.of("ADD", "DROP", "ALTER");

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
    List<SyntaxNode> nodes = ifAlter(text);
    if (!SyntaxNode.startsWith(nodes, 0, "ALTER", "TABLE")) {
      return List.of();
    }
    int start = SyntaxNode.startsWith(nodes, 2, "IF", "EXISTS") ? 5 : 3;
    if (SyntaxNode.at(nodes, start - 1).is("ONLY") && !SyntaxNode.at(nodes, start).isAny(VERBS)) {
      start++;
    }
    while (SyntaxNode.at(nodes, start).is(".")) {
      start += 2;
    }
    var actions =
        new ArrayList<>(
            SyntaxNode.split(SyntaxNode.from(nodes, Math.min(start, nodes.size())), ","));
    if (actions.size() < 2 || !actions.stream().allMatch(AlterTableSplitter::isCombinable)) {
      return List.of();
    }
    refuseDependent(actions.stream().filter(action -> pass(action) == Pass.TYPE).toList());
    actions.sort(Comparator.comparing(AlterTableSplitter::pass));
    String head = SyntaxNode.written(nodes.subList(0, start));
    return actions.stream().map(action -> head + " " + SyntaxNode.written(action)).toList();
  }

  private static List<SyntaxNode> ifAlter(StatementText text) throws SQLException {
    return text.verb().equals("ALTER") ? SyntaxNode.parse(text.sql(), text.tokens()) : List.of();
  }

  /// Supplies the columns with ON UPDATE of the table that a statement alters, unless it is
  /// missing.
  public interface SelfUpdatingColumns {
    Optional<List<String>> get() throws SQLException;
  }

  /// Splits ADD COLUMN into the plain column and one statement for each of its checks, unique keys
  /// and foreign keys. A default that differs by row becomes an UPDATE. Returns an empty list if
  /// there is nothing to split.
  public static List<String> ofNewColumn(StatementText text, SelfUpdatingColumns selfUpdating)
      throws SQLException {
    List<SyntaxNode> nodes = ifAlter(text);
    List<SyntaxNode> action = nodes.stream().dropWhile(node -> !node.is("ADD")).toList();
    SyntaxNode name = SyntaxNode.at(action, columnAt(action));
    if (!name.isName() || name.is("IF") || pass(action) != Pass.COLUMN) {
      return List.of();
    }
    String head = SyntaxNode.written(nodes.subList(0, nodes.size() - action.size())) + " ";
    String columnList = "(" + SyntaxNode.written(List.of(name)) + ")";
    var column = new ArrayList<SyntaxNode>();
    var statements = new ArrayList<String>();
    Optional<List<String>> kept =
        clauses(action).stream().anyMatch(AlterTableSplitter::isVolatileDefault)
            ? selfUpdating.get()
            : Optional.empty();
    String alter = head + "ALTER COLUMN " + SyntaxNode.written(List.of(name)) + " SET ";
    for (List<SyntaxNode> clause : clauses(action)) {
      int kind = clause.getFirst().is("CONSTRAINT") && clause.size() > 2 ? 2 : 0;
      String start = head + "ADD " + SyntaxNode.written(clause.subList(0, kind)) + " ";
      String rest = SyntaxNode.written(SyntaxNode.from(clause, kind));
      if (clause.get(kind).is("REFERENCES")) {
        statements.add(start + "FOREIGN KEY " + columnList + " " + rest);
      } else if (clause.get(kind).isAny(Set.of("UNIQUE", "CHECK"))) {
        statements.add(start + rest + (clause.get(kind).is("UNIQUE") ? columnList : ""));
      } else if (kept.isPresent() && isVolatileDefault(clause)) {
        List<SyntaxNode> table =
            nodes.subList(
                SyntaxNode.startsWith(nodes, 2, "IF", "EXISTS") ? 4 : 2,
                nodes.size() - action.size());
        statements.addAll(0, List.of(alter + rest, backfill(table, name, kept.get())));
      } else if (kept.isPresent() && SyntaxNode.startsWith(clause, kind, "NOT", "NULL")) {
        statements.add(alter + rest);
      } else if (kept.isPresent() && clause.get(kind).is("PRIMARY")) {
        statements.add(start + rest + columnList);
      } else {
        column.addAll(clause);
      }
    }
    if (!statements.isEmpty()) {
      statements.addFirst(head + SyntaxNode.written(column));
    }
    return statements;
  }

  private static boolean isVolatileDefault(List<SyntaxNode> clause) {
    return clause.getFirst().is("DEFAULT") && SyntaxNode.any(clause, node -> node.isAny(VOLATILE));
  }

  /// @param kept the columns to assign to themselves, which keeps ON UPDATE from applying
  private static String backfill(List<SyntaxNode> table, SyntaxNode column, List<String> kept) {
    int start = table.size() > 1 && table.getFirst().is("ONLY") ? 1 : 0;
    return "UPDATE %1$s SET %2$s = DEFAULT%3$s WHERE %2$s IS NULL"
        .formatted(
            SyntaxNode.written(SyntaxNode.from(table, start)),
            SyntaxNode.written(List.of(column)),
            kept.stream()
                .map(name -> ", %1$s = %1$s".formatted(Ddl.quoted(name)))
                .collect(Collectors.joining()));
  }

  private static List<List<SyntaxNode>> clauses(List<SyntaxNode> column) {
    var clauses = new ArrayList<List<SyntaxNode>>();
    for (int i = 0; i < column.size(); i++) {
      boolean isKeyword =
          column.get(i).isAny(CLAUSES) || SyntaxNode.startsWith(column, i, "NOT", "NULL");
      if (i == 0
          || (i > 1
              && isKeyword
              && !column.get(i - 1).isAny(Set.of("SET", "NOT", "THEN", "ELSE", "IS"))
              && !column.get(i - 2).is("CONSTRAINT"))) {
        clauses.add(new ArrayList<>());
      }
      clauses.getLast().add(column.get(i));
    }
    return clauses;
  }

  /// Whether an action may be combined with others. RESTART may not, because restarting a sequence
  /// cannot be rolled back.
  private static boolean isCombinable(List<SyntaxNode> action) {
    return action.size() > 1
        && action.getFirst().isAny(VERBS)
        && !(action.getFirst().is("ALTER")
            && action.stream()
                .skip(columnAt(action) + 1L)
                .anyMatch(node -> node.is("RESTART") || node.is("RENAME")));
  }

  private static int columnAt(List<SyntaxNode> action) {
    return SyntaxNode.at(action, 1).is("COLUMN") ? 2 : 1;
  }

  private static Pass pass(List<SyntaxNode> action) {
    if (action.getFirst().is("ADD")) {
      SyntaxNode what = SyntaxNode.at(action, SyntaxNode.at(action, 1).is("CONSTRAINT") ? 3 : 1);
      if (what.is("PRIMARY") || what.is("UNIQUE")) {
        return Pass.KEY;
      }
      return what.is("FOREIGN") || what.is("CHECK") ? Pass.OTHER : Pass.COLUMN;
    }
    int change = columnAt(action) + 1;
    if (action.getFirst().is("DROP") || SyntaxNode.at(action, change).is("DROP")) {
      return Pass.DROP;
    }
    if (SyntaxNode.at(action, change).is("TYPE")
        || SyntaxNode.startsWith(action, change, "SET", "DATA")) {
      return Pass.TYPE;
    }
    return SyntaxNode.startsWith(action, change, "SET", "NOT") ? Pass.NOT_NULL : Pass.OTHER;
  }

  /// Rejects type conversions that read a column converted earlier in the same statement. In
  /// PostgreSQL every conversion reads the original row; here it would read the earlier results.
  private static void refuseDependent(List<List<SyntaxNode>> conversions) throws SQLException {
    var changed = new ArrayList<String>();
    for (List<SyntaxNode> action : conversions) {
      SyntaxNode column = action.get(columnAt(action));
      var read = new ArrayList<>(action.stream().dropWhile(node -> !node.is("USING")).toList());
      read.add(column);
      if (SyntaxNode.any(read, node -> node.isName() && changed.contains(node.key()))) {
        throw SyntaxNode.unsupported(
            "a change of type that reads a column which the same ALTER TABLE converts",
            "write one statement for each, in one transaction");
      }
      changed.add(column.key());
    }
  }
}
