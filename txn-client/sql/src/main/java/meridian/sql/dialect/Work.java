package meridian.sql.dialect;

import java.util.List;

/// Bounds the translation of a statement by a multiple of its length. Some rules read all of a
/// chain of operators for each operator, or a select list for each key. They count those steps.
final class Work {
  private static final long BASE_STEPS = 5_000_000;
  private static final long STEPS_PER_CHAR = 20;

  /// Unchecked, because types are computed lazily.
  static final class Exceeded extends RuntimeException {
    private static final long serialVersionUID = 1;

    private Exceeded() {
      super(
          "the statement is too complex: use at most 1,000 operators in one expression, and at"
              + " most 1,000 keys in GROUP BY and ORDER BY");
    }
  }

  private long stepsLeft;

  Work(String statement) {
    stepsLeft = BASE_STEPS + STEPS_PER_CHAR * statement.length();
  }

  void spend(long steps) {
    stepsLeft -= steps;
    if (stepsLeft < 0) {
      throw new Exceeded();
    }
  }

  /// Counts the comparisons of the keys of each query on a level with its select list.
  List<Node> spendOnKeys(List<Node> level) {
    for (Select select : Select.allOf(level)) {
      long keys = commas(level.subList(select.afterFrom(), select.end()));
      if (Node.startsWith(level, select.start() + 1, "DISTINCT", "ON", "(")) {
        keys += commas(level.get(select.start() + 3).children());
      }
      spend(keys * (keys + select.items().size()) / 2);
    }
    return level;
  }

  private static long commas(List<Node> level) {
    return level.stream().filter(node -> node.is(",")).count();
  }
}
