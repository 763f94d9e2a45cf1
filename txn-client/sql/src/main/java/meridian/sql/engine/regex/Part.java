package meridian.sql.engine.regex;

import java.util.ArrayList;
import java.util.List;
import meridian.sql.engine.regex.Node.Greed;
import org.jspecify.annotations.Nullable;

/// A part of a pattern, with the rule by which a text that it matches is divided among its own
/// parts. These are PostgreSQL's "Regular Expression Matching Rules": earlier parts choose first,
/// and each takes the longest or the shortest text that its first quantifier asks for.
final class Part {
  private static final int HEIGHT_MAX = 500;

  enum Rule {
    /// There is nothing to divide.
    PLAIN,
    /// A [Node.Group], which captures the text of its one part.
    CAPTURE,
    /// Two parts, one after the other.
    PAIR,
    /// The first part that matches.
    CHOICE,
    /// A [Node.Repeat] of one part, of which the last repetition captures.
    LOOP,
    /// A [Node.Repeat] of a [Node.BackReference].
    REFERENCE
  }

  final Rule rule;
  final Node node;
  final List<Part> parts;
  final Greed greed;

  /// Whether it has quantifiers of both kinds.
  private final boolean isMixed;

  final boolean captures;
  final boolean refersBack;
  private final int height;

  // Threads may race to build these, which only costs time.
  private @Nullable Automaton forward;
  private @Nullable Automaton backward;

  private Part(Rule rule, Node node, Greed own, List<Part> parts) {
    Greed first = own;
    boolean mixed = false;
    for (Part part : parts) {
      mixed |= part.isMixed || clash(first, part.greed);
      first = first == Greed.NONE ? part.greed : first;
    }
    this.node = node;
    this.greed = first;
    this.isMixed = mixed;
    this.captures = rule == Rule.CAPTURE || parts.stream().anyMatch(part -> part.captures);
    this.refersBack = rule == Rule.REFERENCE || parts.stream().anyMatch(part -> part.refersBack);
    this.rule = captures || refersBack ? rule : Rule.PLAIN;
    this.parts = this.rule == Rule.PLAIN ? List.of() : parts;
    this.height = 1 + this.parts.stream().mapToInt(part -> part.height).max().orElse(0);
    if (height > HEIGHT_MAX) {
      throw Regex.tooComplex();
    }
  }

  static Part of(Node node) {
    return switch (node) {
      case Node.Characters _, Node.Anchor _, Node.Lookaround _ -> plain(node, Greed.NONE);
      case Node.Group group -> new Part(Rule.CAPTURE, node, Greed.NONE, List.of(of(group.body())));
      case Node.BackReference _ -> of(new Node.Repeat(node, 1, 1, Greed.NONE));
      case Node.Choice(List<Node> branches) ->
          new Part(Rule.CHOICE, node, Greed.LONGEST, branches.stream().map(Part::of).toList());
      case Node.Sequence(List<Node> items) -> sequence(items);
      case Node.Repeat repeat -> repeat(repeat);
    };
  }

  private static Part plain(Node node, Greed greed) {
    return new Part(Rule.PLAIN, node, greed, List.of());
  }

  private static Part pair(Part left, Part right) {
    return new Part(
        Rule.PAIR,
        new Node.Sequence(List.of(left.node, right.node)),
        Greed.NONE,
        List.of(left, right));
  }

  /// Neighbors that capture nothing and agree in their greed choose together, as one part.
  private static Part sequence(List<Node> items) {
    var pieces = new ArrayList<Part>();
    int start = 0;
    Greed greed = Greed.NONE;
    for (int i = 0; i < items.size(); i++) {
      Part item = of(items.get(i));
      if (item.rule == Rule.PLAIN && !item.isMixed && !clash(greed, item.greed)) {
        greed = greed == Greed.NONE ? item.greed : greed;
        continue;
      }
      if (start < i) {
        pieces.add(plain(new Node.Sequence(items.subList(start, i)), greed));
      }
      pieces.add(i == items.size() - 1 ? asLast(item) : item);
      start = i + 1;
      greed = Greed.NONE;
    }
    if (start < items.size() || pieces.isEmpty()) {
      pieces.add(plain(new Node.Sequence(items.subList(start, items.size())), greed));
    }
    return pieces.reversed().stream().reduce((rest, piece) -> pair(piece, rest)).orElseThrow();
  }

  /// At the end of a branch, `{1,1}` gives no greed to a part that has none.
  private static Part asLast(Part item) {
    boolean isOnce =
        item.rule == Rule.PAIR && item.node instanceof Node.Repeat repeat && repeat.max() == 1;
    return (isOnce && item.parts.getLast().greed == Greed.NONE) ? item.parts.getLast() : item;
  }

  private static Part repeat(Node.Repeat repeat) {
    if (repeat.max() == 0) {
      return plain(repeat, Greed.NONE);
    }
    if (repeat.body() instanceof Node.BackReference) {
      return new Part(Rule.REFERENCE, repeat, repeat.greed(), List.of());
    }
    Part body = of(repeat.body());
    if (repeat.min() == 0 || body.refersBack) {
      return new Part(Rule.LOOP, repeat, repeat.greed(), List.of(body));
    }
    // Only the last repetition captures, so the others choose together.
    int max = repeat.max() == Node.UNBOUNDED ? Node.UNBOUNDED : repeat.max() - 1;
    var others = new Node.Repeat(repeat.body(), repeat.min() - 1, max, repeat.greed());
    Greed greed = repeat.greed() == Greed.NONE ? body.greed : repeat.greed();
    return new Part(Rule.PAIR, repeat, greed, List.of(plain(others, greed), body));
  }

  private static boolean clash(Greed a, Greed b) {
    return a != b && a != Greed.NONE && b != Greed.NONE;
  }

  boolean prefersShortest() {
    return greed == Greed.SHORTEST;
  }

  /// Finds the ends of the matches that begin at a position.
  Automaton forward() {
    Automaton known = forward;
    if (known == null) {
      known = new Automaton(node, false, true);
      forward = known;
    }
    return known;
  }

  /// Finds the starts of the matches that end at a position.
  Automaton backward() {
    Automaton known = backward;
    if (known == null) {
      known = new Automaton(node, true, true);
      backward = known;
    }
    return known;
  }
}
