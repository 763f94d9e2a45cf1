package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;

/// Keeps H2 from moving an outer condition into a subquery or a view whose rows would change. H2
/// would apply the condition before the limit of a set operation and before ROWNUM, and in place of
/// QUALIFY. It moves none into a SELECT with an offset, or into a set operation with such an
/// operand, so `OFFSET 0 ROWS` serves as a fence.
final class PredicatePushdownFence {
  private static final Set<String> QUERIES = Set.of("select", "table", "values", "(");
  private static final Set<String> OPERATORS = Set.of("union", "except", "intersect");
  private static final Set<String> QUANTIFIERS = Set.of("all", "distinct");
  static final Set<String> LIMITS = Set.of("limit", "offset", "fetch");

  /// Whether a query's context requires a pushdown fence, regardless of the query's own clauses.
  private enum Need {
    NONE,
    /// A limit follows the parenthesized query, which therefore needs a fence if it is a set
    /// operation.
    IF_SET_OPERATION,
    /// The query is the first operand of a set operation with a limit, and always needs a fence.
    ALWAYS
  }

  private PredicatePushdownFence() {}

  /// Adds pushdown fences, where needed, to a statement's subqueries and to the query of CREATE
  /// VIEW.
  static List<Node> fenced(List<Node> statement) throws SQLException {
    var level = new ArrayList<Node>(statement.size());
    for (Node node : statement) {
      level.add(node.is("(") || node.is("[") ? node.with(ofQuery(node.children())) : node);
    }
    int query = SqlTree.find(level, 0, "AS") + 1;
    if (SqlTree.at(level, 0).is("CREATE") && SqlTree.find(level, 0, "VIEW") < query - 1) {
      List<Node> fenced = fenced(SqlTree.tail(level, query), Need.NONE);
      level.subList(Math.min(query, level.size()), level.size()).clear();
      level.addAll(fenced);
    }
    return level;
  }

  /// Adds pushdown fences, where needed, to a query itself as well as to its subqueries.
  static List<Node> ofQuery(List<Node> query) throws SQLException {
    return fenced(fenced(query), Need.NONE);
  }

  private static List<Node> fenced(List<Node> level, Need outer) throws SQLException {
    int start = afterWith(level);
    if (!SqlTree.at(level, start).isAny(QUERIES)) {
      return List.copyOf(level);
    }
    int lock = SqlTree.find(level, start, "FOR", "UPDATE");
    int limit = start;
    while (limit < lock && !level.get(limit).isAny(LIMITS)) {
      limit++;
    }
    boolean isLimited = limit < lock;
    int tail = Math.min(limit, SqlTree.find(level, start, "ORDER", "BY"));
    var out = new ArrayList<>(level);
    if (operandEnd(level, start, tail) < tail) {
      List<Node> operands = level.subList(start, tail);
      out.subList(start, tail).clear();
      out.addAll(start, ofOperands(operands, isLimited || outer != Need.NONE));
    } else if (level.get(start).is("(")) {
      Need need = isLimited ? Need.IF_SET_OPERATION : outer;
      if (need != Need.NONE) {
        out.set(start, level.get(start).with(fenced(level.get(start).children(), need)));
      }
    } else if (!isLimited && (outer == Need.ALWAYS || numbersRows(SqlTree.tail(level, start)))) {
      out.addAll(lock, SqlTree.sql("OFFSET 0 ROWS"));
    }
    return out;
  }

  private static List<Node> ofOperands(List<Node> operands, boolean isLimited) throws SQLException {
    var out = new ArrayList<Node>();
    for (int start = 0; start < operands.size(); ) {
      int end = operandEnd(operands, start, operands.size());
      List<Node> operand = operands.subList(start, end);
      if (!operand.isEmpty() && ((start == 0 && isLimited) || numbersRows(operand))) {
        List<Node> fenced = fenced(operand, Need.ALWAYS);
        operand = operand.getFirst().is("(") ? fenced : SqlTree.sql("($1)", fenced);
      }
      out.addAll(operand);
      start = end + (SqlTree.at(operands, end + 1).isAny(QUANTIFIERS) ? 2 : 1);
      out.addAll(operands.subList(end, Math.min(start, operands.size())));
    }
    return out;
  }

  private static int afterWith(List<Node> level) {
    int start = 0;
    for (int i = 0; i < level.size() && level.getFirst().is("WITH"); i++) {
      start = CteRenamer.isBody(level, i) ? i + 1 : start;
    }
    return start;
  }

  /// Returns the end of a set operation's operand. `* EXCEPT (a)` excludes a column, and is not a
  /// set operator.
  private static int operandEnd(List<Node> level, int start, int tail) {
    int end = start;
    while (end < tail && (!level.get(end).isAny(OPERATORS) || SqlTree.at(level, end - 1).is("*"))) {
      end++;
    }
    return end;
  }

  private static boolean numbersRows(List<Node> select) {
    return SqlTree.find(select, 0, "QUALIFY") < select.size()
        || SqlTree.anyNode(select, node -> node.is("ROWNUM"));
  }
}
