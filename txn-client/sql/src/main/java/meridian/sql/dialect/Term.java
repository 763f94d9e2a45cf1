package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// An operand with its casts and other suffixes, or one operator or keyword.
///
/// @param lazyType a column's type takes a search, which few rules need
record Term(List<Node> nodes, Supplier<SqlType> lazyType) {
  static final Term NONE = of(List.of(Node.NONE), SqlType.UNKNOWN);

  /// As much of a type as the text and the definitions show.
  enum SqlType {
    UNKNOWN,
    INTEGER,
    NUMERIC,
    DATE,
    TIMESTAMP,
    TIMESTAMPTZ,
    INTERVAL,
    BOOLEAN,
    BINARY,
    /// CHAR(n), whose trailing blanks do not count.
    PADDED,
    JSON;

    boolean isPoint() {
      return this == DATE || this == TIMESTAMP || this == TIMESTAMPTZ;
    }

    /// Whether a text stands for other bytes than its own.
    boolean isEncoded() {
      return this == JSON || this == BINARY;
    }

    /// The type that several values share; integers beside a NUMERIC do not count, nor do dates and
    /// timestamps beside a TIMESTAMPTZ.
    static SqlType common(List<SqlType> types) {
      Set<SqlType> distinct = Set.copyOf(types);
      if (distinct.equals(Set.of(NUMERIC, INTEGER))) {
        return NUMERIC;
      }
      if (distinct.contains(TIMESTAMPTZ) && distinct.stream().allMatch(SqlType::isPoint)) {
        return TIMESTAMPTZ;
      }
      return distinct.size() == 1 ? types.getFirst() : UNKNOWN;
    }

    /// The type that a name in SQL stands for.
    ///
    /// @param name in capitals
    static SqlType named(String name) {
      if (name.contains(" ARRAY")) {
        return UNKNOWN;
      }
      return switch (name.split("[ (]", 2)[0]) {
        case "SMALLINT", "INT", "INTEGER", "BIGINT", "INT2", "INT4", "INT8" -> INTEGER;
        case "NUMERIC", "DECIMAL", "DEC" -> NUMERIC;
        case "DATE" -> DATE;
        case "TIMESTAMP", "DATETIME" -> name.contains("WITH TIME") ? TIMESTAMPTZ : TIMESTAMP;
        case "TIMESTAMPTZ" -> TIMESTAMPTZ;
        case "INTERVAL" -> INTERVAL;
        case "BOOLEAN", "BOOL" -> BOOLEAN;
        case "BYTEA", "BINARY", "VARBINARY", "BLOB" -> BINARY;
        case "CHAR", "CHARACTER" -> name.matches("\\w+ ?\\(\\d+\\)") ? PADDED : UNKNOWN;
        case "JSON", "JSONB" -> JSON;
        default -> UNKNOWN;
      };
    }
  }

  static Term of(List<Node> nodes, SqlType type) {
    return new Term(nodes, () -> type);
  }

  SqlType type() {
    return lazyType.get();
  }

  Node first() {
    return nodes.getFirst();
  }

  boolean is(String word) {
    return nodes.size() == 1 && first().is(word);
  }

  boolean isAny(Set<String> words) {
    return nodes.size() == 1 && first().isAny(words);
  }

  boolean is(Node.Kind kind) {
    return nodes.size() == 1 && first().kind() == kind;
  }

  static Term at(List<Term> terms, int index) {
    return index >= 0 && index < terms.size() ? terms.get(index) : NONE;
  }

  /// Some terms with commas between them.
  static List<Node> joined(List<Term> terms) throws SQLException {
    var nodes = new ArrayList<>(terms.getFirst().nodes());
    for (Term term : terms.subList(1, terms.size())) {
      nodes.addAll(Node.sql(", #", term.nodes()));
    }
    return nodes;
  }

  static List<Node> nodes(List<Term> terms) {
    return terms.stream().flatMap(term -> term.nodes.stream()).toList();
  }
}
