package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Adds cancellation checks to window frames that take quadratic time: those with a large offset or
/// with EXCLUDE. RANGE frames get their check later, when their query is planned.
final class WindowFrameRewriter {
  private static final Set<String> UNITS = Set.of("ROWS", "GROUPS", "RANGE");
  private static final Set<String> DIRECTIONS = Set.of("PRECEDING", "FOLLOWING");

  private WindowFrameRewriter() {}

  static List<SyntaxNode> cancellable(List<SyntaxNode> level) throws SQLException {
    int units = level.size() - 1;
    while (units >= 0 && !level.get(units).isAny(UNITS)) {
      units--;
    }
    if (units < 0
        || SyntaxNode.from(level, units).stream().noneMatch(node -> node.isAny(DIRECTIONS))) {
      return level;
    }
    var frame = new ArrayList<>(SyntaxNode.from(level, units));
    boolean excludes = SyntaxNode.find(frame, 0, "EXCLUDE") < frame.size();
    // Skip RANGE frames, which get their cancellation check during planning, and windows without
    // ORDER BY, for which H2 accepts no frame offset.
    if (frame.getFirst().is("RANGE") || SyntaxNode.find(level, 0, "ORDER", "BY") > units) {
      return level;
    }
    for (int i = frame.size() - 2; i > 0; i--) {
      SyntaxNode offset = frame.get(i);
      if (!frame.get(i + 1).isAny(DIRECTIONS)
          || !(i == 1 || frame.get(i - 1).isAny(Set.of("BETWEEN", "AND")))) {
        continue;
      }
      if (offset.is("UNBOUNDED") && !(excludes && frame.get(i + 1).is("PRECEDING"))) {
        continue;
      }
      if (!offset.text().matches("\\d{1,3}")) {
        List<SyntaxNode> rows =
            offset.is("UNBOUNDED") ? SyntaxNode.sql("2147483647") : List.of(offset);
        frame.remove(i);
        frame.addAll(i, SyntaxNode.sql("MERIDIAN_OFFSET(#)", rows));
      }
    }
    return SyntaxNode.sql("# #", level.subList(0, units), frame);
  }
}
