package meridian.gateway.pg.command;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;

/// Reads the tokens of a statement in order, for a parser.
final class CommandTokenReader {
  private final List<Node> nodes;
  private int at;

  CommandTokenReader(List<Node> nodes) {
    this.nodes = nodes;
  }

  Node peek() {
    return SqlTree.at(nodes, at);
  }

  int remaining() {
    return nodes.size() - at;
  }

  Node next() throws SQLException {
    if (remaining() == 0) {
      throw unexpected();
    }
    return nodes.get(at++);
  }

  /// Consumes a sequence of keywords if it comes next.
  boolean accept(String... words) {
    boolean isNext = SqlTree.has(nodes, at, words);
    at += isNext ? words.length : 0;
    return isNext;
  }

  boolean acceptAny(String... words) {
    return Stream.of(words).anyMatch(this::accept);
  }

  void expect(String... words) throws SQLException {
    if (!accept(words)) {
      throw unexpected();
    }
  }

  String name() throws SQLException {
    if (!peek().isName() || peek().text().isEmpty()) {
      throw unexpected();
    }
    return next().text();
  }

  /// Consumes a name, a string or a signed number, and returns its text.
  String value() throws SQLException {
    String sign = peek().is("-") || peek().is("+") ? next().text() : "";
    return switch (peek().kind()) {
      case WORD, QUOTED, STRING, NUMBER -> sign + next().text();
      case BYTES, PARAMETER, SIGN, END -> throw unexpected();
    };
  }

  /// The contents of parentheses, or an empty list if none come next.
  List<Node> group() throws SQLException {
    return peek().is("(") ? next().children() : List.of();
  }

  /// The remaining nodes, which must start with one of the keywords.
  List<Node> statement(Set<String> verbs) throws SQLException {
    if (!peek().isAny(verbs)) {
      throw unexpected();
    }
    List<Node> rest = SqlTree.tail(nodes, at);
    at = nodes.size();
    return rest;
  }

  void end() throws SQLException {
    if (remaining() > 0) {
      throw unexpected();
    }
  }

  SQLException unexpected() {
    return new SQLException(
        "syntax error at "
            + (remaining() == 0 ? "end of input" : "or near \"" + peek().text() + '"'),
        "42601");
  }
}
