package meridian.gateway.pg.catalog;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.bind.H2Conventions;
import meridian.sql.syntax.Expr;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Keeps a restored dump from computing other values where H2's rule differs for only some inputs.
/// An operation gets operands for which both rules agree, or else [H2Conventions#MARKER].
record DumpedConventions(ExpressionPrinter printer, KeptResults types) {
  private static final String SUPPLEMENTARY = "[^\\u0001-\\uFFFF]";

  /// Replaces each character beyond U+FFFF by two noncharacters, since H2 counts it twice.
  private static final String CODE_UNITS =
      "regexp_replace(#, '" + SUPPLEMENTARY + "', chr(65535) || chr(65535), 'g')";

  Expr rewritten(Expr expression) {
    return switch (expression) {
      case Expr.Infix like when like.operator().startsWith("~~") && hasWildcard(like.right()) ->
          new Expr.Infix(like.at(), like.operator(), inCodeUnits(like.left()), like.right());
      case Expr.Call call when !call.arguments().isEmpty() -> call(call);
      default -> expression;
    };
  }

  private Expr call(Expr.Call call) {
    List<Expr> arguments = call.arguments();
    Expr first = arguments.getFirst();
    return switch (call.name()) {
      case "~~", "~~*" ->
          hasWildcard(arguments.get(1)) ? withFirst(call, inCodeUnits(first)) : call;
      case "power", "exp", "sqrt", "ln", "log", "log10" ->
          call.mapArguments(
              one ->
                  types.type(one).stored().isFloat() ? one : filled("(#)::double precision", one));
      case "meridian_json_get", "meridian_json_text" ->
          types.type(arguments.getLast()).kind().isInteger()
                  && !constant(arguments.getLast()).orElse("0").matches("[1-9]\\d*")
                  && !isCall(first, "json_enclose_scalar")
                  && !isArrayOrNull(first)
              ? withFirst(
                  call, filled("CASE WHEN jsonb_typeof((#)::jsonb) = 'array' THEN # END", first))
              : call;
      default -> call;
    };
  }

  /// A restored dump already has the replacement, and must not get another with each dump.
  private Expr inCodeUnits(Expr text) {
    return text.uncast() instanceof Expr.Call call
            && call.arguments().stream()
                .flatMap(one -> constant(one).stream())
                .toList()
                .containsAll(List.of(SUPPLEMENTARY, "\uFFFF\uFFFF", "g"))
        ? text
        : filled(CODE_UNITS, text);
  }

  private static boolean isArrayOrNull(Expr json) {
    if (json.uncast() instanceof Expr.Call call && call.name().equals("coalesce")) {
      return call.arguments().stream().allMatch(one -> one.isNull() || isArrayOrNull(one));
    }
    return json.uncast() instanceof Expr.Case choice
        && choice.otherwise().filter(one -> !one.isNull()).isEmpty()
        && choice.tests().size() == 1
        && choice.tests().getFirst() instanceof Expr.Infix(_, String sign, Expr test, Expr type)
        && sign.equals("=")
        && isCall(test, ".*json.*typeof")
        && constant(type).orElse("").equals("array");
  }

  /// Marks the text of an expression if PostgreSQL has no equivalent for it.
  String marked(Expr expression, String text) {
    return differs(expression) ? H2Conventions.MARKER + "(" + text + ")" : text;
  }

  private boolean differs(Expr expression) {
    return switch (expression) {
      case Expr.Infix like when like.operator().startsWith("~~") ->
          maySplitCharacters(like.right());
      case Expr.Infix infix when infix.operator().matches("=|<>|IS.*") ->
          // These values have only one text.
          isJson(infix.left())
              && Stream.of(infix.left(), infix.right())
                  .noneMatch(one -> constant(one).orElse("").matches("\\{}|\\[]|null|true|false"));
      case Expr.Infix infix -> infix.operator().matches("[<>]=?") && isJson(infix.left());
      case Expr.In in -> isJson(in.operand());
      case Expr.Between range -> isJson(range.operand());
      case Expr.Quantified some -> isJson(some.operand());
      case Expr.Case choice ->
          choice.operand().filter(this::isJson).isPresent()
              || mixesPadding(
                  Stream.concat(choice.results().stream(), choice.otherwise().stream()).toList());
      case Expr.Cast cast -> castDiffers(cast.operand(), types.type(cast));
      case Expr.Call call -> callDiffers(call.name(), call.arguments());
      default -> false;
    };
  }

  private boolean callDiffers(String name, List<Expr> arguments) {
    return switch (name) {
      case "~~", "~~*" -> maySplitCharacters(arguments.get(1));
      case "left", "right", "quote_ident" -> true;
      case "regexp_like", "regexp_replace", "regexp_substr" ->
          types.isInTable()
              && H2Conventions.affectsRegex(
                  name, arguments.stream().map(DumpedConventions::constant).toList());
      case "coalesce", "greatest", "least" -> mixesPadding(arguments);
      case "nullif" ->
          isJson(arguments.getFirst())
              && !arguments.getLast().isNull()
              && !(arguments.getLast() instanceof Expr.Case);
      default -> false;
    };
  }

  /// The named calls are those with which the binder applies PostgreSQL's rule.
  private boolean castDiffers(Expr value, Type target) {
    if (constant(value).isPresent() || !types.type(value).kind().isText()) {
      return false;
    }
    return switch (target.kind()) {
      case DATE, TIMESTAMP, TIMESTAMPTZ -> !isCall(value, "meridian_with(out)?_offset");
      case TIME ->
          !(value instanceof Expr.Call call
              && call.arguments().stream()
                  .anyMatch(one -> constant(one).orElse("").contains("Z|UTC")));
      default ->
          types.isInTable()
              && target.kind().isText()
              && target.precision() > 0
              && !isCall(value, "scalar_text|meridian_text");
    };
  }

  private boolean mixesPadding(List<Expr> values) {
    return values.stream().anyMatch(one -> types.type(one).stored() == Kind.BPCHAR)
        && values.stream().filter(one -> !one.isNull()).map(this::fixedLength).distinct().count()
            > 1;
  }

  private long fixedLength(Expr value) {
    Type type = types.type(value);
    return type.stored() == Kind.BPCHAR
        ? type.precision()
        : constant(value).filter(text -> !text.endsWith(" ")).map(String::length).orElse(-1);
  }

  private boolean isJson(Expr value) {
    return types.type(value).kind() == Kind.JSON;
  }

  private static boolean hasWildcard(Expr pattern) {
    return constant(pattern).orElse("").contains("_") && !maySplitCharacters(pattern);
  }

  /// Whether a pattern of LIKE is beyond [#CODE_UNITS].
  private static boolean maySplitCharacters(Expr pattern) {
    return constant(pattern)
        .map(text -> text.contains("_") && text.codePoints().anyMatch(one -> one >= 0xFFFF))
        .orElse(!isCall(pattern, "like_prefix"));
  }

  private static boolean isCall(Expr value, String names) {
    return value.uncast() instanceof Expr.Call call
        && (call.name().matches(names) || CallPrinter.isLibraryCall(call, names));
  }

  private static Optional<String> constant(Expr value) {
    return value.uncast() instanceof Expr.Literal literal
        ? Optional.of(literal.token().value())
        : Optional.empty();
  }

  private Expr filled(String form, Expr value) {
    return new Expr.Verbatim(value.at(), form.replace("#", printer.print(value)));
  }

  private static Expr withFirst(Expr.Call call, Expr first) {
    return new Expr.Call(
        call.at(),
        call.name(),
        Stream.concat(Stream.of(first), call.arguments().stream().skip(1)).toList());
  }
}
