package meridian.sql.engine.deparse;

import java.util.List;

/// A part of a text. It is written only when all names are known.
interface Piece {
  Piece NONE = _ -> {};

  void write(Layout out);

  /// @param parts strings and pieces
  static Piece of(Object... parts) {
    return out -> {
      for (Object part : parts) {
        if (part instanceof Piece piece) {
          piece.write(out);
        } else {
          out.add((String) part);
        }
      }
    };
  }

  static Piece joined(String separator, List<? extends Piece> pieces) {
    return out -> {
      for (int i = 0; i < pieces.size(); i++) {
        out.add(i > 0 ? separator : "");
        pieces.get(i).write(out);
      }
    };
  }

  static Piece list(List<? extends Piece> pieces) {
    return joined(", ", pieces);
  }

  /// Returns a clause of a query, which starts a line.
  static Piece clause(String keyword, int extra, Piece body) {
    return out -> {
      out.clause(extra);
      out.add(" " + keyword + " ");
      body.write(out);
    };
  }

  /// Returns the piece in parentheses, which a pretty text lacks.
  default Piece explicit() {
    return out -> (out.isPretty ? this : of("(", this, ")")).write(out);
  }

  /// Returns the piece in parentheses, which only a pretty text needs.
  default Piece enclosedIfPretty() {
    return out -> (out.isPretty ? of("(", this, ")") : this).write(out);
  }
}
