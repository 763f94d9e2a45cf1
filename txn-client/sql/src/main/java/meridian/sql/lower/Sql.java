package meridian.sql.lower;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import meridian.sql.types.Type;

/// A tree of H2 syntax. Equal trees compute equal values, unless they are volatile.
public sealed interface Sql {
  static Sql empty() {
    return new Text("");
  }

  /// What a node is. A tree also reports the traits of its descendants, except that a subquery
  /// hides those that concern only itself.
  enum Trait {
    NONE,
    COLUMN,
    PARAMETER,
    SUBQUERY,
    AGGREGATE,
    WINDOW,
    GROUPING,
    ROW_NUMBER,
    VOLATILE,
    SEQUENCE,
    /// A value that is constant within a statement, but that H2 does not fold.
    STABLE,
    /// A read of the previous iteration of a recursive query.
    ITERATION,
    // Operations that are printed in parentheses, except as the left operand of their own kind.
    SUM,
    PRODUCT,
    CONCATENATION;

    @SuppressWarnings("EnumOrdinal") // a bit set that is never stored
    int bit() {
      return this == NONE || isChain() ? 0 : 1 << ordinal();
    }

    boolean isChain() {
      return compareTo(SUM) >= 0;
    }
  }

  /// Text that is printed as it is.
  record Text(String text) implements Sql {}

  /// A reference to a column.
  record Column(Source source, String name, Type type) implements Sql {}

  /// The text that brings a source into scope.
  record Declaration(Source source, String text) implements Sql {}

  /// A parameter of the user's statement or, if negative, an argument of an [Operator] or an
  /// upsert.
  record Parameter(int number) implements Sql {}

  /// A sequence of trees. It caches its properties, because subtrees are shared.
  record Node(Trait trait, List<Sql> parts, int traits, long size, int hash) implements Sql {
    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Node node
          && hash == node.hash
          && trait == node.trait
          && parts.equals(node.parts);
    }
  }

  static Sql node(Trait trait, List<Sql> parts) {
    int traits = trait.bit();
    long size = 1;
    for (Sql part : parts) {
      traits |= part.traits();
      size = Math.min(size + part.size(), Integer.MAX_VALUE);
    }
    if (trait == Trait.SUBQUERY) {
      traits &=
          ~(Trait.AGGREGATE.bit()
              | Trait.WINDOW.bit()
              | Trait.ROW_NUMBER.bit()
              | Trait.SEQUENCE.bit());
    }
    return new Node(trait, parts, traits, size, parts.hashCode());
  }

  /// Fills a template, in which `#` stands for the next argument, and `#1` for the first one.
  ///
  /// @param arguments trees, [Typed] values, H2 text, or lists of these, which are joined by commas
  static Sql of(String template, Object... arguments) {
    var parts = new ArrayList<Sql>();
    int done = 0;
    int next = 0;
    for (int at = template.indexOf('#'); at >= 0; at = template.indexOf('#', done)) {
      if (at > done) {
        parts.add(new Text(template.substring(done, at)));
      }
      boolean isNumbered = at + 1 < template.length() && Character.isDigit(template.charAt(at + 1));
      parts.add(part(arguments[isNumbered ? template.charAt(at + 1) - '1' : next++]));
      done = at + (isNumbered ? 2 : 1);
    }
    if (done < template.length()) {
      parts.add(new Text(template.substring(done)));
    }
    return parts.size() == 1 ? parts.getFirst() : node(Trait.NONE, parts);
  }

  static Sql join(String separator, Collection<?> items) {
    var parts = new ArrayList<Sql>();
    var between = new Text(separator);
    for (Object item : items) {
      if (!parts.isEmpty()) {
        parts.add(between);
      }
      parts.add(part(item));
    }
    return parts.size() == 1 ? parts.getFirst() : node(Trait.NONE, parts);
  }

  /// Returns a keyword followed by a list, or nothing if the list is empty.
  static Sql clause(String keyword, String separator, Collection<?> items) {
    return items.isEmpty() ? empty() : of(" # #", keyword, join(separator, items));
  }

  private static Sql part(Object argument) {
    return switch (argument) {
      case Sql tree -> tree;
      case Typed value -> value.sql();
      case Collection<?> list -> join(", ", list);
      case String text -> new Text(text);
      case Integer number -> new Text(number.toString());
      default -> throw new IllegalArgumentException("not SQL: " + argument);
    };
  }

  default Sql marked(Trait trait) {
    return node(
        trait, this instanceof Node node && node.trait == Trait.NONE ? node.parts : List.of(this));
  }

  default Trait trait() {
    return this instanceof Column
        ? Trait.COLUMN
        : this instanceof Parameter ? Trait.PARAMETER : Trait.NONE;
  }

  default List<Sql> parts() {
    return List.of();
  }

  default int traits() {
    return trait().bit();
  }

  /// The number of nodes that printing visits, in which long text counts as several.
  default long size() {
    return this instanceof Text(String text) ? 1 + text.length() / 64 : 1;
  }

  default boolean has(Trait trait) {
    return (traits() & trait.bit()) != 0;
  }

  default boolean isConstant() {
    return traits() == 0;
  }

  /// The first piece of text that is printed.
  default String head() {
    return this instanceof Text(String text)
        ? text
        : trait().isChain() || parts().isEmpty() ? "" : parts().getFirst().head();
  }

  default boolean startsWith(String prefix) {
    return head().regionMatches(true, 0, prefix, 0, prefix.length());
  }

  /// Replaces the outermost subtrees for which a rule has a replacement.
  default Sql replace(Function<Sql, Optional<Sql>> rule) {
    Optional<Sql> replacement = rule.apply(this);
    if (replacement.isPresent() || parts().isEmpty()) {
      return replacement.orElse(this);
    }
    var replaced = new ArrayList<Sql>();
    for (Sql part : parts()) {
      replaced.add(part.replace(rule));
    }
    return node(trait(), replaced);
  }

  /// Visits the tree, and descends into the nodes for which the visitor returns true.
  default void visit(Predicate<Sql> visitor) {
    var pending = new ArrayList<Sql>(List.of(this));
    while (!pending.isEmpty()) {
      Sql next = pending.removeLast();
      if (visitor.test(next)) {
        pending.addAll(next.parts().reversed());
      }
    }
  }

  default Set<Source> sources() {
    var declared = new HashSet<Source>();
    visit(node -> !(node instanceof Declaration declaration) || declared.add(declaration.source));
    return declared;
  }

  /// Returns the columns that the tree reads from sources outside it.
  default List<Column> freeColumns() {
    Set<Source> declared = sources();
    var free = new LinkedHashSet<Column>();
    visit(
        node ->
            node instanceof Column column
                ? !declared.contains(column.source) && free.add(column)
                : node.has(Trait.COLUMN));
    return List.copyOf(free);
  }
}
