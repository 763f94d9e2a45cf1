package meridian.sql.engine.deparse;

import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.PseudoType.ANY;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.engine.deparse.Term.Form;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.Token;
import org.jspecify.annotations.Nullable;

/// Prints calls, with their windows and sort keys.
record CallText(ExpressionText expressions) {
  private static final Set<String> OF_SEQUENCES = Token.words("nextval currval setval");
  private static final Set<String> SEPARATORS = Token.words("FROM FOR SIMILAR PLACING");

  private Subject subject() {
    return expressions.subject();
  }

  Term call(Expr.Call call, Scalar value) {
    if (call.name().matches("json_(array|object)(agg)?")
        && call.qualifier().isEmpty()
        && !(value instanceof Scalar.Call ordinary
            && FunctionTable.named("json_object").contains(ordinary.function()))) {
      throw new Unprintable("a JSON constructor");
    }

    List<Expr> arguments = call.arguments();
    if (value instanceof Scalar.Call bound && bound.is(Forms.FIELD)) {
      return expressions.field(arguments.getFirst(), call.name());
    }
    if (isCast(call, value)) {
      return expressions.cast(arguments.getFirst(), value);
    }
    return new Term(Form.CALL, standard(call).orElseGet(() -> ordinary(call, value)));
  }

  /// Whether it names a type, and PostgreSQL has no function of that name for the argument.
  private boolean isCast(Expr.Call call, Scalar value) {
    boolean isFunction =
        value instanceof Scalar.Call bound
            && bound.function().kind() == Overload.Kind.FUNCTION
            && bound.function().name().equals(call.name());
    return call.arguments().size() == 1
        && call.name().equals(value.type().name())
        && !isFunction
        && !ValueText.callsFunction(value);
  }

  /// Prints a call that is written in a special form of the standard.
  private Optional<Piece> standard(Expr.Call call) {
    List<Expr> all = call.arguments();
    String keyword =
        call.name().equals("overlaps") ? "OVERLAPS" : subject().tokenAt(call.at()).key();
    return Optional.ofNullable(
        switch (keyword) {
          case "AT" ->
              all.size() == 1
                  ? Piece.of("(", at(all, 0).operand(), " AT LOCAL)")
                  : Piece.of(
                      "(", at(all, 1).operand(), " AT TIME ZONE ", at(all, 0).operand(), ")");
          case "OVERLAPS" ->
              Piece.of(
                  "((",
                  at(all, 0),
                  ", ",
                  at(all, 1),
                  ") OVERLAPS (",
                  at(all, 2),
                  ", ",
                  at(all, 3),
                  "))");
          case "EXTRACT" -> Piece.of("EXTRACT(", word(all.getFirst()), " FROM ", at(all, 1), ")");
          case "POSITION" -> Piece.of("POSITION((", at(all, 1), ") IN (", at(all, 0), "))");
          case "NORMALIZE" ->
              Piece.of(
                  "NORMALIZE(", at(all, 0), all.size() > 1 ? ", " + word(all.get(1)) : "", ")");
          case "TRIM" ->
              Piece.of(
                  switch (call.name()) {
                    case "ltrim" -> "TRIM(LEADING";
                    case "rtrim" -> "TRIM(TRAILING";
                    default -> "TRIM(BOTH";
                  },
                  after(" ", all, 1),
                  after(" FROM ", all, 0),
                  ")");
          case String name when name.equals("OVERLAY") && hasSeparator(call) ->
              Piece.of(
                  "OVERLAY(",
                  at(all, 0),
                  after(" PLACING ", all, 1),
                  after(" FROM ", all, 2),
                  after(" FOR ", all, 3),
                  ")");
          case String name when name.equals("SUBSTRING") && hasSeparator(call) -> substring(all);
          default -> null;
        });
  }

  private @Nullable Piece substring(List<Expr> all) {
    Scalar start = subject().bindings.value(all.get(1));
    if (subject().bindings.converted(start).orElse(start).type().equals(INT4)) {
      return Piece.of(
          "SUBSTRING(", at(all, 0), after(" FROM ", all, 1), after(" FOR ", all, 2), ")");
    }
    return all.size() == 3
        ? Piece.of("SUBSTRING(", at(all, 0), " SIMILAR ", at(all, 1), " ESCAPE ", at(all, 2), ")")
        : null;
  }

  /// Whether keywords separate the arguments, and not commas.
  private boolean hasSeparator(Expr.Call call) {
    int depth = 0;
    for (Token token : (Iterable<Token>) subject().tokensFrom(call.at()).skip(1)::iterator) {
      depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
      if (depth == 0 || (depth == 1 && token.isAny(SEPARATORS))) {
        return depth == 1;
      }
    }
    return false;
  }

  private Term at(List<Expr> arguments, int index) {
    return expressions.hidden(arguments.get(index));
  }

  private Piece after(String keyword, List<Expr> arguments, int index) {
    return index < arguments.size() ? Piece.of(keyword, at(arguments, index)) : Piece.NONE;
  }

  private static String word(Expr literal) {
    String word = ((Expr.Literal) literal).token().value();
    if (!word.matches("\\w+")) {
      throw new Unprintable("a field that is no word");
    }
    return word;
  }

  private Piece ordinary(Expr.Call call, Scalar value) {
    String name =
        subject()
            .definition(call.qualifier())
            .map(subject().catalog.printer()::name)
            .or(
                () ->
                    call.arguments().stream()
                        .findFirst()
                        .filter(subject().bindings::isBound)
                        .flatMap(
                            first ->
                                subject()
                                    .extensionPrefix(call.name(), subject().bindings.value(first)))
                        .map(prefix -> prefix + call.name()))
            .orElseGet(
                () ->
                    Stream.concat(
                            call.qualifier().stream()
                                .filter(schema -> !schema.equals("pg_catalog")),
                            Stream.of(call.name()))
                        .map(Identifiers::quoteIdent)
                        .collect(Collectors.joining(".")));
    Expr.Clauses clauses = call.clauses();
    return Piece.of(
        name,
        clauses.isDistinct() ? "(DISTINCT " : "(",
        Piece.list(arguments(call, value)),
        clauses.order().isEmpty() ? "" : Piece.of(" ", order(clauses.order(), call.arguments())),
        clauses.withinGroup().isEmpty()
            ? ""
            : Piece.of(") WITHIN GROUP (", order(clauses.withinGroup(), List.of())),
        clauses
            .filter()
            .map(one -> Piece.of(") FILTER (WHERE ", expressions.hidden(one)))
            .orElse(Piece.NONE),
        ")",
        clauses.over().map(window -> Piece.of(" OVER ", window(window))).orElse(Piece.NONE));
  }

  private List<Piece> arguments(Expr.Call call, Scalar value) {
    var printed = new ArrayList<Piece>();
    for (Expr argument : call.arguments()) {
      printed.add(
          switch (argument) {
            case Expr.Star star when star.table().isEmpty() -> Piece.of("*");
            case Expr.Literal(_, Token token)
                when printed.isEmpty()
                    && OF_SEQUENCES.contains(call.name())
                    && token.category() == Token.Category.STRING ->
                sequence(token.value());
            case Expr.Argument(_, Optional<String> name, boolean isVariadic, Expr given) ->
                Piece.of(
                    isVariadic ? "VARIADIC " : "",
                    name.map(one -> Identifiers.quoteIdent(one) + " => ").orElse(""),
                    expressions.shown(given));
            default -> expressions.shown(argument);
          });
    }
    if (value instanceof Scalar.Call(Overload function, _, _, _)
        && function.isVariadic()
        && !function.parameters().getLast().equals(ANY)
        && printed.size() >= function.parameters().size()
        && !(call.arguments().getLast() instanceof Expr.Argument)) {
      List<Piece> collected = printed.subList(function.parameters().size() - 1, printed.size());
      Piece array = Piece.of("VARIADIC ARRAY[", Piece.list(List.copyOf(collected)), "]");
      collected.clear();
      printed.add(array);
    }
    return printed;
  }

  private Piece sequence(String stored) {
    String name =
        subject()
            .definition(Identifiers.parts(stored))
            .map(subject().catalog.printer()::name)
            .orElse(stored);
    return Piece.of(Token.literal(name), "::regclass");
  }

  Piece window(Expr.Window window) {
    var parts = new ArrayList<Piece>();
    window.base().ifPresent(name -> parts.add(Piece.of(Identifiers.quoteIdent(name))));
    if (window.isReference()) {
      return parts.getFirst();
    }
    if (!window.partition().isEmpty()) {
      parts.add(
          Piece.of(
              "PARTITION BY ",
              Piece.list(
                  window.partition().stream().map(one -> key(expressions.shown(one))).toList())));
    }
    if (!window.order().isEmpty()) {
      parts.add(order(window.order(), List.of()));
    }
    String frame = window.frame().replace("EXCLUDE NO OTHERS", "").strip();
    var offsets = window.offsets().iterator();
    for (String word : frame.isEmpty() ? List.<String>of() : List.of(frame.split(" "))) {
      parts.add(word.equals("#") ? expressions.hidden(offsets.next()) : Piece.of(word));
    }
    return Piece.of("(", Piece.joined(" ", parts), ")");
  }

  /// @param arguments those of an aggregate. A key that equals one has its implicit cast too.
  private Piece order(List<Query.Order> order, List<Expr> arguments) {
    Bindings bindings = subject().bindings;
    var keys = new ArrayList<Piece>();
    for (Query.Order one : order) {
      Expr key =
          arguments.stream()
              .filter(
                  argument ->
                      bindings.isBound(argument)
                          && bindings.value(argument).equals(bindings.value(one.key())))
              .findFirst()
              .orElse(one.key());
      keys.add(directed(key(expressions.shown(key)), one));
    }
    return Piece.of("ORDER BY ", Piece.list(keys));
  }

  /// Prints a key of a sort or a grouping so that it is taken neither for a position nor for CUBE.
  Piece key(Term key) {
    if (key.constant().isPresent()) {
      return expressions.values().labeled(key.constant().get());
    }
    return switch (key.form()) {
      case COLUMN -> key;
      case CALL -> Piece.of("(", key, ")");
      default -> key.enclosedIfPretty();
    };
  }

  static Piece directed(Piece key, Query.Order order) {
    String nulls = order.hasNullsFirst() ? " NULLS FIRST" : " NULLS LAST";
    return Piece.of(
        key,
        order.isDescending() ? " DESC" : "",
        order.hasNullsFirst() == order.isDescending() ? "" : nulls);
  }
}
