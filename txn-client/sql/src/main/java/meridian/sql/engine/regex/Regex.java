package meridian.sql.engine.regex;

import java.util.List;
import meridian.sql.engine.types.Context;
import meridian.sql.syntax.SqlError;

/// A compiled regular expression, which threads can share.
public final class Regex {
  /// PostgreSQL removes the empty transitions of a pattern, and fails if that leaves a few million.
  private static final int TRANSITIONS_MAX = 1_000_000;

  final Part root;
  final int groups;
  final Options options;

  /// Finds the ends of all matches.
  final Automaton ends;

  /// Finds the starts of all matches, from the end of the text.
  final Automaton starts;

  /// For each lookaround, finds the positions at which its body matches.
  final List<Automaton> lookarounds;

  public Regex(String pattern, Options options) {
    var parser = new Parser(pattern, options);
    Node tree = parser.parse();
    root = Part.of(tree);
    groups = parser.groups;
    this.options = parser.options;
    ends = new Automaton(tree, false, false);
    if (ends.program.directTransitions(TRANSITIONS_MAX) > TRANSITIONS_MAX) {
      throw tooComplex();
    }
    starts = new Automaton(tree, true, false);
    lookarounds =
        parser.lookarounds.stream()
            .map(look -> new Automaton(look.body(), look.isAhead(), false))
            .toList();
  }

  static SqlError tooComplex() {
    return SqlError.unsupported("a regular expression of this size", "split it into several");
  }

  public Matcher matcher(String text, Context context) {
    return new Matcher(this, text, context);
  }
}
