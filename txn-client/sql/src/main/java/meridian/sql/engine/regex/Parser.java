package meridian.sql.engine.regex;

import static meridian.sql.engine.regex.Scanner.invalid;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import meridian.sql.engine.regex.Node.Anchor;
import meridian.sql.engine.regex.Node.Greed;
import meridian.sql.engine.types.Ascii;

/// Parses a pattern, as "Regular Expression Details" in PostgreSQL's manual describes it.
final class Parser {
  private static final int BOUND_MAX = 255;
  private static final int DEPTH_MAX = 100;

  /// PostgreSQL runs out of stack on a literal that is not much longer.
  private static final int LENGTH_MAX = 30_000;

  private static final List<Anchor> ESCAPED_ANCHORS =
      List.of(
          Anchor.TEXT_START,
          Anchor.TEXT_END,
          Anchor.WORD_START,
          Anchor.WORD_END,
          Anchor.WORD_BOUNDARY,
          Anchor.NO_WORD_BOUNDARY);

  private final Scanner in;
  private final Map<Integer, Node.Group> closedGroups = new HashMap<>();
  private int depth;
  private boolean isInLookaround;

  /// The options, including those that the pattern sets.
  Options options;

  int groups;
  final List<Node.Lookaround> lookarounds = new ArrayList<>();

  Parser(String pattern, Options options) {
    if (pattern.length() > LENGTH_MAX) {
      throw Regex.tooComplex();
    }
    this.in = new Scanner(pattern);
    this.options = options;
  }

  Node parse() {
    if (options.isLiteral()
        && (options.isExpanded() || options.stopsAtNewline() || options.anchorsAtNewline())) {
      throw invalid("the flag q cannot be combined with these flags");
    }
    if (options.isLiteral() || in.skip("***=") || readOptions()) {
      var characters = new ArrayList<Node>();
      while (in.peek() >= 0) {
        characters.add(literal(in.next()));
      }
      return new Node.Sequence(characters);
    }
    Node root = choice();
    if (in.peek() >= 0) {
      throw invalid("parentheses () not balanced");
    }
    return root;
  }

  /// Reads options such as `(?i)`, and returns whether they make the rest literal.
  private boolean readOptions() {
    in.skip("***:");
    int start = in.position();
    if (!in.skip("(?") || !Ascii.isLetter(in.peek())) {
      in.moveTo(start);
      return false;
    }
    while (!in.skip(")")) {
      options = options.with(in.next()).orElseThrow(() -> invalid("invalid embedded option"));
    }
    return options.isLiteral();
  }

  private Node choice() {
    var branches = new ArrayList<Node>();
    do {
      var items = new ArrayList<Node>();
      while (skipComments() >= 0 && !in.sees("|") && !in.sees(")")) {
        Node atom = atom();
        items.add(
            atom instanceof Anchor || atom instanceof Node.Lookaround ? atom : quantified(atom));
      }
      branches.add(new Node.Sequence(items));
    } while (in.skip("|"));
    return branches.size() == 1 ? branches.getFirst() : new Node.Choice(branches);
  }

  private Node atom() {
    if (in.skip("[[:<:]]")) {
      return Anchor.WORD_START;
    }
    if (in.skip("[[:>:]]")) {
      return Anchor.WORD_END;
    }
    if (skipBrace() || "*+?".indexOf(in.peek()) >= 0) {
      throw invalid("quantifier operand invalid");
    }
    int c = in.next();
    return switch (c) {
      case '^' -> options.anchorsAtNewline() ? Anchor.LINE_START : Anchor.TEXT_START;
      case '$' -> options.anchorsAtNewline() ? Anchor.LINE_END : Anchor.TEXT_END;
      case '.' ->
          new Node.Characters(options.stopsAtNewline() ? other -> other != '\n' : _ -> true);
      case '[' -> new Node.Characters(in.bracket(options));
      case '(' -> parenthesized();
      case '\\' -> escape();
      default -> literal(c);
    };
  }

  private Node literal(int c) {
    return new Node.Characters(Scanner.literal(c, options));
  }

  private Node parenthesized() {
    for (String opening : List.of("?=", "?!", "?<=", "?<!")) {
      if (in.skip(opening)) {
        boolean outer = isInLookaround;
        isInLookaround = true;
        Node body = body();
        isInLookaround = outer;
        lookarounds.add(
            new Node.Lookaround(
                lookarounds.size(), body, !opening.contains("<"), opening.endsWith("!")));
        return lookarounds.getLast();
      }
    }
    if (in.skip("?:") || isInLookaround) {
      return body();
    }
    int number = ++groups;
    var group = new Node.Group(number, body());
    closedGroups.put(number, group);
    return group;
  }

  private Node body() {
    if (++depth > DEPTH_MAX) {
      throw Regex.tooComplex();
    }
    Node body = choice();
    if (!in.skip(")")) {
      throw invalid("parentheses () not balanced");
    }
    depth--;
    return body;
  }

  private Node escape() {
    int anchor = "AZmMyY".indexOf(in.peek());
    if (anchor >= 0) {
      in.next();
      return ESCAPED_ANCHORS.get(anchor);
    }
    OptionalInt reference = in.backReference(groups);
    if (reference.isEmpty()) {
      return in.classEscape(options)
          .<Node>map(Node.Characters::new)
          .orElseGet(() -> literal(in.characterEscape()));
    }
    Node.Group group = closedGroups.get(reference.getAsInt());
    if (group == null || isInLookaround) {
      throw invalid("invalid backreference number");
    }
    return new Node.BackReference(group);
  }

  private Node quantified(Node atom) {
    skipComments();
    if (in.skip("*")) {
      return new Node.Repeat(atom, 0, Node.UNBOUNDED, greed());
    }
    if (in.skip("+")) {
      return new Node.Repeat(atom, 1, Node.UNBOUNDED, greed());
    }
    if (in.skip("?")) {
      return new Node.Repeat(atom, 0, 1, greed());
    }
    if (!skipBrace()) {
      return atom;
    }
    int min = bound();
    boolean isRange = in.skip(",");
    int max = !isRange ? min : Ascii.isDigit(skipBlanks()) ? bound() : Node.UNBOUNDED;
    if (min > max || !in.skip("}")) {
      throw invalid("invalid repetition count(s)");
    }
    Greed greed = greed();
    return new Node.Repeat(atom, min, max, isRange ? greed : Greed.NONE);
  }

  private Greed greed() {
    return in.skip("?") ? Greed.SHORTEST : Greed.LONGEST;
  }

  /// Skips a brace that begins a bound. Any other brace is an ordinary character.
  private boolean skipBrace() {
    int start = in.position();
    if (in.skip("{") && Ascii.isDigit(skipBlanks())) {
      return true;
    }
    in.moveTo(start);
    return false;
  }

  private int bound() {
    int bound = 0;
    while (Ascii.isDigit(skipBlanks())) {
      bound = 10 * bound + in.next() - '0';
      if (bound > BOUND_MAX) {
        throw invalid("invalid repetition count(s)");
      }
    }
    return bound;
  }

  private int skipComments() {
    while (skipBlanks() >= 0 && in.skip("(?#")) {
      in.skipPast(')');
    }
    return in.peek();
  }

  /// Skips what the expanded syntax ignores, and returns the next character.
  private int skipBlanks() {
    while (options.isExpanded() && (in.sees("#") || options.alphabet().isSpace(in.peek()))) {
      if (in.next() == '#') {
        in.skipPast('\n');
      }
    }
    return in.peek();
  }
}
