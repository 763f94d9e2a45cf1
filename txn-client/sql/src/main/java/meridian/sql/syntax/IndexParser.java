package meridian.sql.syntax;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Parses the keys that CREATE INDEX and ON CONFLICT share.
record IndexParser(Tokens in, ExpressionParser expressions) {
  /// The operator classes that have the default order under the collation C.
  private static final Pattern CLASSES =
      Pattern.compile(
          "(?i)((text|varchar|bpchar)(_pattern)?|int[248]|float[48]|numeric|bool|uuid|date|time|timestamp(tz)?|bytea|enum|array|jsonb(_path)?)_ops");

  List<Statement.Term> keys() {
    return in.enclosed(() -> in.list(this::key));
  }

  Optional<Statement.Term> predicate() {
    return in.after("WHERE", expressions::term);
  }

  private Statement.Term key() {
    Statement.Term term = expressions.term();
    var key = new Statement.Term(term.value(), term.source(), operatorClass());
    // Every index ascends, and is read in either direction.
    in.takeAny("ASC", "DESC");
    in.takeAny("NULLS FIRST", "NULLS LAST");
    return key;
  }

  /// Reads the operator class of a key. It is empty if none comes next.
  String operatorClass() {
    if (!in.isName() || in.peek().isAny(Set.of("ASC", "DESC", "NULLS"))) {
      return "";
    }
    int at = in.offset();
    String name = in.qualifiedName().getLast();
    if (!CLASSES.matcher(name).matches()) {
      throw SqlError.unsupported("the operator class " + name, "omit it").at(at);
    }
    return name.toLowerCase(Locale.ROOT);
  }
}
