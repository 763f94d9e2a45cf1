package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;

/// Adds cancellation checks to window frames that take quadratic time: those with a large offset or
/// with EXCLUDE. RANGE frames get their check later, when their query is planned.
final class WindowFrameRewriter {
  private static final Set<String> UNITS = Set.of("rows", "groups", "range");
  private static final Set<String> DIRECTIONS = Set.of("preceding", "following");

  private WindowFrameRewriter() {}

  static List<Node> cancellable(List<Node> level) throws SQLException {
    int units = level.size() - 1;
    while (units >= 0 && !level.get(units).isAny(UNITS)) {
      units--;
    }
    if (units < 0
        || SqlTree.tail(level, units).stream().noneMatch(node -> node.isAny(DIRECTIONS))) {
      return level;
    }
    var frame = new ArrayList<>(SqlTree.tail(level, units));
    boolean excludes = SqlTree.find(frame, 0, "EXCLUDE") < frame.size();
    // Skip RANGE frames, which get their cancellation check during planning, and windows without
    // ORDER BY, for which H2 accepts no frame offset.
    if (frame.getFirst().is("RANGE") || SqlTree.find(level, 0, "ORDER", "BY") > units) {
      return level;
    }
    for (int i = frame.size() - 2; i > 0; i--) {
      Node offset = frame.get(i);
      if (!frame.get(i + 1).isAny(DIRECTIONS)
          || !(i == 1 || frame.get(i - 1).isAny(Set.of("between", "and")))) {
        continue;
      }
      if (offset.is("UNBOUNDED") && !(excludes && frame.get(i + 1).is("PRECEDING"))) {
        continue;
      }
      if (!offset.text().matches("\\d{1,3}")) {
        List<Node> rows = offset.is("UNBOUNDED") ? SqlTree.sql("2147483647") : List.of(offset);
        frame.remove(i);
        frame.addAll(i, SqlTree.sql("MERIDIAN_OFFSET($1)", rows));
      }
    }
    return SqlTree.sql("$1 $2", level.subList(0, units), frame);
  }
}
