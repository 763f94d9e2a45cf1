package meridian.sql.engine.deparse;

import java.util.List;

/// A text that is being written, with PostgreSQL's indentation.
final class Layout {
  /// The indentation of a nested query.
  static final int STEP = 8;

  /// The indentation of the later items of a list, of a join, and of the branches of CASE.
  static final int HALF_STEP = 4;

  /// Beyond this depth, lines are indented less, so that a text does not grow with its square.
  private static final int DEPTH_MAX = 40;

  /// Whether parentheses are left out where precedence makes them redundant.
  final boolean isPretty;

  private StringBuilder text = new StringBuilder();
  private int depth;

  Layout(boolean isPretty) {
    this.isPretty = isPretty;
  }

  void add(String words) {
    text.append(words);
  }

  void indent(int columns) {
    depth = Math.max(0, depth + columns);
  }

  /// Starts a line, which is indented by `extra` more columns than the present depth.
  void newLine(int extra) {
    trim();
    int columns = depth < DEPTH_MAX ? depth : (depth - DEPTH_MAX) / HALF_STEP % DEPTH_MAX;
    text.append('\n').repeat(' ', columns + extra);
  }

  /// Starts a line with the indentation of the enclosing SELECT.
  void clause(int extra) {
    indent(-STEP);
    newLine(extra);
    indent(STEP);
  }

  /// Writes a query, whose indentation ends with it.
  void nested(Piece query) {
    int outer = depth;
    query.write(this);
    depth = outer;
  }

  /// Writes a list with each item after the first on a line of its own.
  void lines(List<? extends Piece> items) {
    for (int i = 0; i < items.size(); i++) {
      add(i > 0 ? "," : "");
      String item = captured(items.get(i));
      if (item.startsWith("\n")) {
        trim();
      } else if (i > 0) {
        clause(HALF_STEP);
      }
      add(item);
    }
  }

  /// Returns the text of a piece at the present depth, instead of adding it.
  String captured(Piece piece) {
    StringBuilder outer = text;
    text = new StringBuilder();
    piece.write(this);
    String result = text.toString();
    text = outer;
    return result;
  }

  private void trim() {
    while (!text.isEmpty() && text.charAt(text.length() - 1) == ' ') {
      text.setLength(text.length() - 1);
    }
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
