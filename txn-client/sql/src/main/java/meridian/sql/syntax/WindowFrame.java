package meridian.sql.syntax;

import java.util.Arrays;
import java.util.List;

/// The frame clause of a window, without its offsets.
public record WindowFrame(Unit unit, Bound start, Bound end, Exclusion exclusion) {
  public static final WindowFrame DEFAULT =
      new WindowFrame(Unit.RANGE, Bound.UNBOUNDED_PRECEDING, Bound.CURRENT_ROW, Exclusion.NONE);

  /// What an offset counts.
  public enum Unit {
    ROWS,
    RANGE,
    GROUPS
  }

  /// An end of the frame, from the earliest to the latest.
  public enum Bound {
    UNBOUNDED_PRECEDING,
    PRECEDING,
    CURRENT_ROW,
    FOLLOWING,
    UNBOUNDED_FOLLOWING;

    public boolean hasOffset() {
      return this == PRECEDING || this == FOLLOWING;
    }
  }

  /// The rows around the current row that are left out.
  public enum Exclusion {
    NONE,
    CURRENT_ROW,
    GROUP,
    TIES
  }

  /// @param layout see [Expr.Window#frame]
  static WindowFrame of(String layout) {
    if (layout.isEmpty()) {
      return DEFAULT;
    }
    List<String> words =
        Arrays.asList(
            layout
                .replaceAll("(BETWEEN|AND|#) |EXCLUDE NO OTHERS", "")
                .replaceAll("(UNBOUNDED|CURRENT) ", "$1_")
                .split(" "));
    int exclude = words.indexOf("EXCLUDE");
    return new WindowFrame(
        Unit.valueOf(words.getFirst()),
        Bound.valueOf(words.get(1)),
        layout.contains("BETWEEN") ? Bound.valueOf(words.get(2)) : Bound.CURRENT_ROW,
        exclude < 0 ? Exclusion.NONE : Exclusion.valueOf(words.getLast()));
  }
}
