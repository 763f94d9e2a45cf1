package meridian.sql.engine.regex;

import java.util.List;
import java.util.function.IntPredicate;

/// The syntax tree of a pattern.
sealed interface Node {
  int UNBOUNDED = Integer.MAX_VALUE;

  /// Whether a quantifier asks for the longest or the shortest match. `{m}` does neither.
  enum Greed {
    NONE,
    LONGEST,
    SHORTEST
  }

  /// One character of a set.
  record Characters(IntPredicate set) implements Node {}

  /// A condition on the characters on both sides of a position.
  enum Anchor implements Node {
    TEXT_START,
    TEXT_END,
    LINE_START,
    LINE_END,
    WORD_START,
    WORD_END,
    WORD_BOUNDARY,
    NO_WORD_BOUNDARY
  }

  /// A lookahead or lookbehind.
  ///
  /// @param number counts the lookarounds of the pattern from 0
  record Lookaround(int number, Node body, boolean isAhead, boolean isNegated) implements Node {}

  record Sequence(List<Node> items) implements Node {}

  record Choice(List<Node> branches) implements Node {}

  record Repeat(Node body, int min, int max, Greed greed) implements Node {}

  record Group(int number, Node body) implements Node {}

  record BackReference(Group group) implements Node {}
}
