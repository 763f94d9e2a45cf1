package meridian.sql.syntax;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Parses CREATE INDEX, and the keys that ON CONFLICT shares with it.
record IndexParser(Tokens in, ExpressionParser expressions) {
  /// The operator classes that have the default order under the collation C.
  private static final Pattern CLASSES =
      Pattern.compile(
          "(?i)((text|varchar|bpchar)(_pattern)?|int[248]|float[48]|numeric|bool|uuid|date|time|timestamp(tz)?|bytea|enum|array|jsonb(_path)?)_ops");

  /// Reads the statement after CREATE.
  void create(UtilityBuilder out) {
    String unique = in.takeAny("UNIQUE");
    String nulls = nulls();
    in.takeAny("HASH", "SPATIAL");
    in.expect("INDEX");
    if (!in.isJdbc() || !in.peek(1).is("ON")) {
      in.take("CONCURRENTLY");
    }
    boolean ifNotExists = in.take("IF", "NOT", "EXISTS");
    Optional<String> name =
        in.is("ON") ? Optional.empty() : Optional.of(in.qualifiedName().getLast());
    in.expect("ON");
    out.subject(false);
    if (in.take("COMMENT")) {
      in.take("IS");
      in.next();
    }
    String method = in.take("USING") ? method(out) : "";
    boolean hasEntries = !method.startsWith("gi");
    if (!hasEntries && !unique.isEmpty()) {
      throw SqlError.unsupported("a unique " + method + " index", "use btree");
    }
    List<Statement.Term> keys = keys();
    if (in.take("INCLUDE")) {
      in.names(); // every lookup reads the row anyway
    }
    nulls = nulls.isEmpty() ? nulls() : nulls;
    if (in.take("WITH")) {
      out.storageParameters();
    }
    if (in.take("TABLESPACE")) {
      out.act(new SchemaAction.PlaceIndex(in.name(), List.of()));
    }
    UnsupportedFeatures.checkTableClause(in);
    out.replaceAll(
        new Statement.Index(
            name,
            unique.isEmpty() ? "" : (unique + " " + nulls).strip(),
            ifNotExists,
            method,
            new Statement.IndexKeys(keys, predicate(), hasEntries ? "" : method)));
    in.expectEnd();
  }

  /// Reads an index method, whose searches an ordered index answers unless it is GIN or GiST.
  private String method(UtilityBuilder out) {
    String method =
        in.takeAny("BTREE", "HASH", "BRIN", "RTREE", "GIN", "GIST").toLowerCase(Locale.ROOT);
    if (method.isEmpty()) {
      throw SqlError.unsupported("the index method " + in.peek().value(), "use btree")
          .at(in.offset());
    }
    if (method.startsWith("gi")) {
      out.warn(
          "a "
              + method
              + " index is recorded in the catalog, but has no entries: queries give the same results, and are no faster");
    } else if (!method.equals("btree")) {
      out.warn("a btree index is created in place of a " + method + " index");
    }
    return method;
  }

  private String nulls() {
    return in.takeAny("NULLS DISTINCT", "NULLS NOT DISTINCT", "NULLS ALL DISTINCT");
  }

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
