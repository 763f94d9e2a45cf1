package meridian.sql.bind;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.sql.lower.H2Text;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// The functions on strings that need more than a signature, and LIKE.
final class TextCalls {

  /// The functions that would see an `inet` without the mask that its cast to TEXT has.
  private static final Pattern NEEDS_TEXT =
      Pattern.compile(
          "~~\\*?|regexp_\\w+|((char|character|octet|bit)_)?length|[blr]?trim|[lr]pad|upper|lower|replace|reverse|translate|md5");

  private final Binder binder;
  private final String name;
  private final List<Typed> arguments;
  private final Typed first;
  private final Typed last;

  TextCalls(Binder binder, String name, List<Typed> arguments) {
    this.binder = binder;
    this.name = name;
    this.arguments = arguments;
    this.first = arguments.getFirst();
    this.last = arguments.getLast();
  }

  Optional<Typed> bind() {
    boolean isStatement = binder.isIn(Place.STATEMENT);
    int count = arguments.size();
    if (first.kind() == Kind.INET && NEEDS_TEXT.matcher(name).matches()) {
      throw Operators.undefined(name, arguments);
    }
    if (binder.isGateway()
        && NEEDS_TEXT.matcher(name).matches()
        && arguments.stream().noneMatch(one -> one.kind() == Kind.BYTEA)) {
      arguments.stream()
          .limit(name.endsWith("pad") ? 1 : name.endsWith("replace") ? 3 : 2)
          .forEach(one -> binder.parameters.expect(one, Type.TEXT));
    }
    if (name.startsWith("concat") || name.equals("array_to_string")) {
      binder.dependsOnSession(name);
    }
    return Optional.ofNullable(
        switch (name) {
          case "~~", "~~*" -> count > 1 ? like(name.endsWith("*")) : null;
          case "regexp_like", "regexp_replace", "regexp_substr" ->
              versioned(
                  binder.isIn(Place.TABLE)
                      && H2Conventions.affectsRegex(
                          name, arguments.stream().map(Typed::literal).toList())
                      && binder.isGateway());
          case "concat" ->
              Typed.of(Type.TEXT, count == 1 ? "CONCAT(#, '')" : "CONCAT(#)", outputs());
          case "concat_ws" ->
              isStatement
                  ? binder.library(name, Type.TEXT, outputs())
                  : Typed.of(
                      Type.TEXT,
                      first.literal().isPresent()
                              || (binder.isIn(Place.TABLE) && !binder.isGateway())
                          ? "CONCAT_WS(#1)"
                          : "CASE WHEN #2 IS NOT NULL THEN CONCAT_WS(#1) END",
                      outputs(),
                      first);
          case "format" -> binder.library(name, Type.TEXT, outputs());
          case "quote_literal", "quote_nullable" ->
              count == 1 ? binder.library(name, Type.TEXT, binder.casts.text(first)) : null;
          case "quote_ident" ->
              binder.isGateway() ? binder.library(name, Type.TEXT, outputs()) : null;
          case "array_to_string" ->
              first.type().isArray() && count > 1 && binder.prefersLibrary()
                  ? binder.library(
                      name, Type.TEXT, binder.casts.padded(first), arguments.subList(1, count))
                  : null;
          case "octet_length", "bit_length" ->
              count == 1
                  ? Typed.of(
                      Type.INT8.as(Kind.INT4),
                      Calls.template(name, 1),
                      name.startsWith("o") ? binder.casts.padded(first) : first)
                  : null;
          case "substring" ->
              count == 2
                      && (last.kind().isText()
                          || (last.isUnknown()
                              && first.kind() != Kind.BYTEA
                              && (last.literal().isPresent() || binder.isGateway())))
                  ? Typed.of(
                      Type.TEXT,
                      "MERIDIAN_SUBSTRING(#, #)",
                      binder.coercion.implicit(first, Type.TEXT),
                      binder.casts.text(last))
                  : binder.calls.scalar("substr", arguments);
          case "position" ->
              binder
                  .calls
                  .listed(name, arguments)
                  .orElseGet(() -> binder.calls.ofH2("locate", arguments));
          case "left", "right" ->
              count == 2
                  ? end(binder.casts.text(first), binder.coercion.implicit(last, Type.INT4))
                  : null;
          case "trim", "btrim", "ltrim", "rtrim" -> trim(name.equals("trim") ? "btrim" : name);
          case "hash" -> count == 3 ? iteratedHash() : null;
          default -> null;
        });
  }

  private List<Typed> outputs() {
    return arguments.stream().map(binder.casts::output).toList();
  }

  /// Calls a function that has a frozen variant for the definitions of tables.
  ///
  /// @param isExact whether a table gets the function of queries instead
  Typed versioned(boolean isExact) {
    Typed call =
        binder.calls.ofH2((binder.isIn(Place.TABLE) ? "meridian_stored_" : "") + name, arguments);
    return isExact && binder.isIn(Place.TABLE)
        ? binder.library(name, call.type(), arguments)
        : call;
  }

  private Typed trim(String function) {
    if (first.kind() == Kind.BYTEA && binder.isGateway()) {
      throw SqlError.unsupported("trim of BYTEA", "use substring, or convert_from");
    }
    // H2 removes blanks if the set of characters is empty.
    return arguments.size() == 2
            && (binder.isIn(Place.STATEMENT)
                || (binder.isGateway() && last.literal().orElse("").isEmpty()))
        ? binder.library(function, Type.TEXT, arguments)
        : Typed.of(
            Type.TEXT,
            Calls.template(arguments.size() == 1 ? name : function, arguments.size()),
            arguments.toArray());
  }

  private Typed end(Typed text, Typed length) {
    boolean isPositive = Constants.integer(length).orElse(-1) >= 0;
    if (isPositive && name.equals("left")) {
      return Typed.of(Type.TEXT, "SUBSTR(#, 1, #)", text, length);
    }
    if (!binder.isIn(Place.TABLE) || (binder.isGateway() && binder.mayBeExtreme(text))) {
      return Typed.of(Type.TEXT, Calls.template("meridian_" + name, 2), text, length);
    }
    return Typed.of(
        Type.TEXT,
        isPositive
            ? "#3(#1, #2)"
            : "#3(#1, CASE WHEN #2 < 0 THEN GREATEST(CHAR_LENGTH(#1) + #2, 0) ELSE #2 END)",
        text,
        length,
        name);
  }

  /// H2 cannot be cancelled while it iterates, so the count is limited to seven digits.
  private Typed iteratedHash() {
    if (last.literal().orElse("").length() > 7) {
      throw SqlError.unsupported(
          "HASH with 10,000,000 iterations or more", "derive keys in the application");
    }
    return Typed.of(
        Type.BYTEA, "HASH(#, #)", arguments.subList(0, 2), last.cast(Type.numeric(7, 0)));
  }

  /// Matches byte by byte.
  private Typed likeOfBytes() {
    if (name.endsWith("*")) {
      throw Operators.undefined("ILIKE", arguments);
    }
    return binder
        .calls
        .listed("bytea_like", arguments)
        .orElseThrow(() -> Operators.undefined("LIKE", arguments));
  }

  private Typed like(boolean ignoresCase) {
    // Through JDBC, a string as the pattern reads the bytes as UTF-8.
    if (arguments.get(1).kind() == Kind.BYTEA
        || (first.kind() == Kind.BYTEA
            && arguments.get(1).isUnknown()
            && binder.isGateway()
            && !ignoresCase)) {
      return likeOfBytes();
    }
    Typed text =
        first.isUnknown() || first.kind().isNamedOid()
            ? binder.casts.text(first)
            : binder.casts.padded(first);
    Typed pattern = binder.casts.text(arguments.get(1));
    Typed escape = arguments.size() > 2 ? binder.casts.text(last) : Typed.string("\\");
    Sql clause = arguments.size() > 2 ? Sql.of(" ESCAPE #", escape) : Sql.empty();
    // Only H2's operator can use an index. But its `_` matches half of a character beyond U+FFFF,
    // and it would evaluate a subquery while it plans.
    boolean mayUseIndex =
        text.isColumn()
            && !ignoresCase
            && (binder.isIn(Place.STATEMENT)
                || (binder.isIn(Place.VIEW) && pattern.literal().isPresent()))
            && !pattern.has(Sql.Trait.SUBQUERY)
            && !pattern.has(Sql.Trait.VOLATILE)
            && !pattern.has(Sql.Trait.COLUMN);
    if ((binder.isIn(Place.STATEMENT)
            || (pattern.literal().orElse("_").contains("_") && binder.isGateway()))
        && (!mayUseIndex
            || pattern
                .literal()
                .map(known -> known.contains("_"))
                .orElse(escape.literal().isPresent()))) {
      Typed match =
          binder.library(ignoresCase ? "ilike" : "like", Type.BOOL, text, pattern, escape);
      return mayUseIndex && escape.literal().filter(mark -> !mark.matches("[_%]")).isPresent()
          ? Typed.of(
              Type.BOOL,
              "(# LIKE ## AND #)",
              text,
              binder.library("like_prefix", Type.TEXT, pattern, escape),
              clause,
              match)
          : match;
    }
    // H2 turns ILIKE without a wildcard into a comparison with a type that no definition can
    // contain.
    return ignoresCase && !hasWildcard(pattern, escape)
        ? Typed.of(
            Type.BOOL,
            "(# || '.' ILIKE # || ##)",
            text,
            pattern,
            escape.literal().orElse("").equals("_") ? "'.%'" : "'_'",
            clause)
        : Typed.of(
            Type.BOOL, "(# # ##)", text, ignoresCase ? "ILIKE" : "LIKE", pattern.bare(), clause);
  }

  /// Also recognizes the wildcard that a dumped definition has got from [#like].
  private static boolean hasWildcard(Typed pattern, Typed escape) {
    String mark = escape.literal().orElse("");
    if (pattern.literal().isPresent() && escape.literal().isPresent()) {
      String unescaped =
          mark.isEmpty()
              ? pattern.literal().get()
              : pattern.literal().get().replaceAll("(?s)" + Pattern.quote(mark) + ".", "");
      return unescaped.contains("%") || unescaped.contains("_");
    }
    return pattern.sql().trait() == Sql.Trait.CONCATENATION
        && H2Text.of(pattern.sql())
            .sql()
            .matches(mark.equals("\\") ? "(?s).*[^\\\\][%_]'\\)" : "(?s).*'(_|\\.%)'\\)");
  }
}
