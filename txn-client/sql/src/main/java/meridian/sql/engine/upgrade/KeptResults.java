package meridian.sql.engine.upgrade;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.FloatType.FLOAT4;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.TextType.VARCHAR;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.FloatType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.upgrade.former.Expr;
import meridian.sql.syntax.Token;

/// Prints an expression of a table so that it has the results that H2 gave. It accepts only the
/// operations of which that is known, and refuses all others.
final class KeptResults extends FormerText {
  private static final Set<String> COMPARISONS =
      Set.of("=", "<>", "<", "<=", ">", ">=", "IS DISTINCT FROM", "IS NOT DISTINCT FROM");
  private static final Set<String> ON_TEXTS =
      Token.words(
          "substr split_part strpos char_length length octet_length trim btrim ltrim rtrim replace lpad rpad repeat md5 reverse starts_with translate meridian_left meridian_right meridian_substring");
  private static final Set<String> ON_NUMBERS = Token.words("mod bitand bitor bitxor");
  private static final Set<String> ON_DECIMALS =
      Token.words("floor ceiling ceil round trunc truncate");
  private static final Set<String> FIELDS =
      Token.words(
          "year quarter month day hour minute second millisecond microsecond isodow doy week isoyear");

  /// The most digits that every `double precision` keeps.
  private static final int FLOAT_DIGITS = 15;

  /// The functions of the old engine's library that have PostgreSQL's results.
  private static final String SAME_IN_LIBRARY =
      "float[-+*/]|float_to_whole|inet|cidr|network_\\w+|host|masklen|family|like|bytea_like|element"
          + "|md5|split_part|strpos|starts_with|translate|reverse|[blr]trim|num_(non)?nulls"
          + "|array_(length|contains_all|contained|overlap)|json_exists_(any|all)";

  /// The formats of TO_CHAR that have only numbers of a fixed width.
  private static final String PLAIN_FORMAT = "(YYYY|MM|DD|HH24|MI|SS|[-/:. ])+";

  private final Function<String, Scalar> binder;
  private final KeptJson json = new KeptJson(this);

  /// @param binder binds a translated part
  KeptResults(Names names, Function<String, Scalar> binder) {
    super(names);
    this.binder = binder;
  }

  /// Prints a value for a column.
  String assigned(Expr value, Field column) {
    return converted(value, column.type().base());
  }

  @Override
  String translate(Expr expression) {
    Optional<KeptJson.Member> member = KeptJson.Member.of(expression);
    if (member.isPresent()) {
      return json.print(member.get());
    }
    return switch (expression) {
      case Expr.Literal _,
          Expr.Name _,
          Expr.Logical _,
          Expr.Prefix _,
          Expr.Ambiguous _,
          Expr.Keyword _ ->
          super.translate(expression);
      case Expr.Test test when test.predicate().matches("IS (NOT )?NULL") ->
          "(" + json.printLoosely(test.operand()) + " " + test.predicate() + ")";
      case Expr.Test test -> checked(test, !test.predicate().contains("JSON"));
      case Expr.Between range when !range.isSymmetric() ->
          infix(
              comparison(range.operand(), ">=", range.low()),
              "AND",
              comparison(range.operand(), "<=", range.high()));
      case Expr.In in ->
          checked(
              in, in.values().stream().allMatch(value -> areAlike(List.of(in.operand(), value))));
      case Expr.Case choice ->
          checked(
              choice,
              areAlike(Relation.concat(choice.results(), choice.otherwise().stream().toList()))
                  && choice
                      .operand()
                      .map(value -> areAlike(Relation.concat(List.of(value), choice.tests())))
                      .orElse(true));
      case Expr.Quantified test when test.set() instanceof Expr.Array array -> anyOf(test, array);
      case Expr.Quantified test when type(test.set()) instanceof ArrayType array ->
          checked(
              test,
              test.operator().matches("=|<>")
                  && (array.element().equals(type(test.operand()))
                      || (array.element().category() == Category.STRING
                          && isText(test.operand()))));
      case Expr.Subscript element -> checked(element, type(element.operand()) instanceof ArrayType);
      case Expr.Array array -> checked(array, areAlike(array.elements()));
      case Expr.Infix infix when FormerText.comparesJsonKeys(infix) -> super.translate(infix);
      case Expr.Infix infix -> operation(infix);
      case Expr.Cast cast -> cast(cast);
      case Expr.Call call -> call(call);
      default -> throw untranslatable(expression);
    };
  }

  private String anyOf(Expr.Quantified test, Expr.Array array) {
    if (array.elements().isEmpty()) {
      throw untranslatable(test);
    }
    return array.elements().stream()
        .map(value -> comparison(test.operand(), test.operator(), value))
        .collect(Collectors.joining(test.isAll() ? " AND " : " OR ", "(", ")"));
  }

  private String checked(Expr expression, boolean hasSameResult) {
    if (!hasSameResult) {
      throw untranslatable(expression);
    }
    return super.translate(expression);
  }

  Scalar bound(Expr value) {
    return binder.apply(print(value));
  }

  Type<?> type(Expr value) {
    return bound(value).type().base();
  }

  boolean isJson(Expr value) {
    return type(value).name().startsWith("json");
  }

  private boolean isExact(Expr value) {
    return type(value) instanceof IntegerType || type(value).equals(NUMERIC);
  }

  private boolean isText(Expr value) {
    return type(value).equals(TEXT) || type(value).equals(VARCHAR);
  }

  private boolean isFloat(Expr value) {
    return type(value) instanceof FloatType;
  }

  /// Whether values are compared and combined without a conversion in which the engines differ.
  private boolean areAlike(List<Expr> values) {
    List<Expr> typed =
        values.stream()
            .filter(
                one ->
                    !(one.uncast() instanceof Expr.Literal(_, Token token)
                        && (token.is("NULL")
                            || (token.category() == Token.Category.STRING
                                && !isExact(one)
                                && !isFloat(one)))))
            .toList();
    Set<Type<?>> types = typed.stream().map(this::type).collect(Collectors.toSet());
    return typed.stream().allMatch(this::isExact)
        || typed.stream().allMatch(this::isText)
        || types.stream().allMatch(type -> type.category() == Category.DATETIME)
        || (types.size() == 1
            && types.stream()
                .noneMatch(type -> type.name().startsWith("json") || type instanceof ArrayType));
  }

  /// H2 compared a float with an exact number as the decimal number that it prints.
  private String comparison(Expr left, String operator, Expr right) {
    boolean isEquality = operator.equals("=") || operator.equals("<>") || operator.startsWith("IS");
    if (isEquality && Stream.of(left, right).allMatch(this::isJson)) {
      return infix(json.text(left, false), operator, json.text(right, false));
    }
    if (isEquality && KeptJson.Member.of(left).isPresent() && KeptJson.isWord(right)) {
      return infix(json.printLoosely(left), operator, print(right));
    }
    // Enums and addresses were compared as texts, unless a function gave their order.
    if (areAlike(List.of(left, right))
        && (isEquality
            || Stream.of(left, right)
                .noneMatch(
                    one ->
                        one instanceof Expr.Name
                            && Set.of(Category.ENUM, Category.NETWORK)
                                .contains(type(one).category())))) {
      return infix(print(left), operator, print(right));
    }
    if (Stream.of(left, right).allMatch(one -> isFloat(one) || isShortConstant(one))
        && (Stream.of(left, right).allMatch(this::isFloat)
            || Stream.of(left, right).noneMatch(one -> type(one).equals(FLOAT4)))) {
      return infix(print(left), operator, print(right));
    }
    if (Stream.of(left, right)
            .allMatch(one -> isFloat(one) || type(one).equals(NUMERIC) || isZero(one))
        && isFloat(left) != isFloat(right)) {
      return infix(decimal(left), operator, decimal(right));
    }
    throw untranslatable(operator);
  }

  private static Optional<BigDecimal> number(Expr value) {
    return switch (value.uncast()) {
      case Expr.Literal(_, Token token) when token.category() == Token.Category.NUMBER ->
          Optional.of(new BigDecimal(token.value()));
      case Expr.Prefix(_, String sign, Expr operand) when sign.equals("-") -> number(operand);
      default -> Optional.empty();
    };
  }

  private static boolean isShortConstant(Expr value) {
    return number(value).filter(one -> one.precision() <= FLOAT_DIGITS).isPresent();
  }

  private static boolean isZero(Expr value) {
    return number(value).filter(one -> one.signum() == 0).isPresent();
  }

  /// A float with all its digits, of which PostgreSQL's own cast keeps only 15.
  String decimal(Expr value) {
    return isFloat(value) ? "former_text(" + print(value) + ")::numeric" : print(value);
  }

  private String operation(Expr.Infix infix) {
    Expr left = infix.left();
    Expr right = infix.right();
    String operator = infix.operator();
    if (COMPARISONS.contains(operator)) {
      return comparison(left, operator, right);
    }
    boolean areExact = isExact(left) && isExact(right);
    boolean areDoubles =
        Stream.of(left, right).anyMatch(one -> type(one).equals(FLOAT8))
            && Stream.of(left, right).allMatch(one -> type(one).name().matches("float8|int[24]"));
    // H2 combined a float with a wider exact number as the decimal number that it prints.
    boolean areDecimals =
        !areDoubles
            && Stream.of(left, right).allMatch(one -> isExact(one) || type(one).equals(FLOAT8));
    if (areDecimals && !areExact && operator.matches("[-+*]")) {
      return infix(decimal(left), operator, decimal(right));
    }
    return switch (operator) {
      case "||" -> infix(text(left), operator, text(right));
      case "~~", "~~*" -> like(operator, left, right, "'\\'");
      case "+", "-" -> checked(infix, areExact || areDoubles || isShift(left, right));
      case "*" -> checked(infix, areExact || areDoubles);
      case "%" -> checked(infix, areExact);
      case "/" ->
          areDecimals && !Stream.of(left, right).allMatch(one -> type(one) instanceof IntegerType)
              ? new KeptQuotients(this).print(left, right)
              : checked(infix, areExact || areDoubles);
      default -> throw untranslatable(operator);
    };
  }

  /// H2 gave each day of an instant 24 hours, whatever the session's time zone.
  private boolean isShift(Expr time, Expr interval) {
    return type(interval).category() == Category.TIMESPAN
        && interval.uncast() instanceof Expr.Literal(_, Token text)
        && (type(time).name().equals("timestamp")
            || (type(time).name().equals("timestamptz") && text.value().matches("-?0 .*")));
  }

  /// In H2, `_` matched half of a character beyond U+FFFF.
  private String like(String operator, Expr text, Expr pattern, String escape) {
    boolean isSame =
        operator.equals("~~")
            && pattern.uncast() instanceof Expr.Literal(_, Token token)
            && !token.value().matches("(?s).*_.*|.*[^%\\p{Alnum}]");
    return isSame
        ? "(%s LIKE %s ESCAPE %s)".formatted(text(text), text(pattern), escape)
        : "former_like(%s, %s, %s, %s)"
            .formatted(text(text), text(pattern), escape, operator.equals("~~*"));
  }

  private String cast(Expr.Cast cast) {
    if (isRepresentation(cast)
        || cast.operand() instanceof Expr.Literal
        || number(cast).isPresent()) {
      return super.translate(cast);
    }
    Field type = target(cast.type());
    if (type.type().name().equals("jsonb") && isJson(cast.operand())) {
      return print(cast.operand());
    }
    if (type.type() instanceof IntegerType
        && cast.operand() instanceof Expr.Infix(_, String sign, Expr left, Expr right)
        && sign.equals("-")
        && Stream.of(left, right).allMatch(one -> type(one).name().equals("date"))) {
      return infix(print(left), sign, print(right));
    }

    return "("
        + converted(cast.operand(), type.type())
        + ")::"
        + ColumnTypes.declared(type.type(), type.modifier());
  }

  /// Prints a value so that PostgreSQL converts it to a type as H2 did.
  private String converted(Expr value, Type<?> target) {
    Type<?> source = type(value);
    if (source.equals(target) || value.uncast() instanceof Expr.Literal) {
      return print(value);
    }
    if (target.category() == Category.STRING) {
      return text(value);
    }
    // Where both engines accept a text, they read the same value from it.
    if (isText(value) && target.name().matches("int[248]|numeric|float8|bool|uuid")) {
      return "(" + json.printLoosely(value) + ")::" + target.sqlName();
    }
    if (isJson(value) && target.name().equals("jsonb")) {
      return "(" + print(value) + ")::jsonb";
    }
    if (isFloat(value) && target instanceof IntegerType) {
      return "floor(" + decimal(value) + " + 0.5)";
    }
    if (isFloat(value) && target.equals(NUMERIC)) {
      return decimal(value);
    }
    if ((isExact(value) && target.category() == Category.NUMERIC)
        || (source.name().equals("timestamp") && target.name().equals("date"))) {
      return print(value);
    }
    throw untranslatable("a conversion from " + source + " to " + target);
  }

  /// Prints the text that H2 made of a value.
  private String text(Expr value) {
    Scalar bound = binder.apply(print(value));
    Type<?> type = bound.type().base();
    if (isText(value)) {
      return print(value);
    }
    if (isJson(value)) {
      return json.text(value, false);
    }
    if (type.equals(BOOL)) {
      return "upper(" + print(value) + "::text)";
    }
    boolean isDecimalColumn = type.equals(NUMERIC) && value instanceof Expr.Name;
    if (isFloat(value)
        || (isDecimalColumn
            && bound.modifier() == NO_MODIFIER
            && !(bound.type() instanceof DomainType))) {
      return "former_text(" + print(value) + ")";
    }
    if ((isDecimalColumn && bound.modifier() != NO_MODIFIER)
        || type instanceof IntegerType
        || type.category() == Category.ENUM
        || type.name().equals("uuid")
        || type.name().equals("bpchar")
        || type.name().equals("date")) {
      return "(" + print(value) + ")::text";
    }
    throw untranslatable("the text of a " + type);
  }

  /// Prints the text that a function of the old engine made of a value, as PostgreSQL would. That
  /// engine did not keep the trailing zeros of a NUMERIC without a scale.
  private String plainText(Expr value) {
    Scalar bound = binder.apply(print(value));
    Type<?> type = bound.type();
    if (type.equals(NUMERIC) && value instanceof Expr.Name) {
      return (bound.modifier() == NO_MODIFIER ? "trim_scale" : "") + "(" + print(value) + ")::text";
    }
    return type.equals(BOOL) || isFloat(value) ? "(" + print(value) + ")::text" : text(value);
  }

  private String libraryCall(Expr.Call call) {
    List<Expr> arguments = call.arguments().subList(1, call.arguments().size());
    Expr first = arguments.getFirst();
    Expr last = arguments.getLast();
    return switch (FormerCalls.constant(call)) {
      case "scalar_text" -> plainText(first);
      case "json_output" -> json.text(first, true);
      case "json_enclose_scalar" -> print(first);
      case "ilike" ->
          "(former_lower(%s) LIKE former_lower(%s) ESCAPE %s)"
              .formatted(text(first), text(arguments.get(1)), text(last));
      case "float_pow" -> power(first, last);
      // The zeros make PostgreSQL compute more digits than are kept.
      case "power" ->
          "former_rounded_power(power(%s + 0.%s, %s), %1$s, %3$s)"
              .formatted(decimal(first), "0".repeat(50), decimal(last));
      default -> checked(call, FormerCalls.isLibraryCall(call, SAME_IN_LIBRARY));
    };
  }

  private String power(Expr base, Expr exponent) {
    return "former_power((%s)::float8, (%s)::float8)".formatted(print(base), print(exponent));
  }

  private String call(Expr.Call call) {
    List<Expr> arguments = call.arguments();
    String name = call.name();
    // Release 0.3.0 put this call around each substring.
    if (name.equals("substring")
        && arguments.size() == 2
        && print(arguments.getLast()).equals("1")) {
      return text(arguments.getFirst());
    }
    if (arguments.isEmpty() || call.layout().isPresent()) {
      return checked(
          call, name.equals("trim") && arguments.size() == 1 && isText(arguments.getFirst()));
    }
    Expr first = arguments.getFirst();
    return switch (name) {
      case "lower", "upper" -> "former_" + name + "(" + text(first) + ")";
      case "regexp_like" ->
          "former_matches(%s, %s, %s)"
              .formatted(
                  text(first),
                  text(arguments.get(1)),
                  arguments.size() > 2 ? text(arguments.getLast()) : "''");
      case "regexp_replace" ->
          "former_replace(%s, %s, %s, %s)"
              .formatted(
                  text(first),
                  text(arguments.get(1)),
                  text(arguments.get(2)),
                  arguments.size() > 3 ? text(arguments.getLast()) : "''");
      case "~~", "~~*" -> like(name, first, arguments.get(1), text(arguments.getLast()));
      case "left", "right" ->
          "former_%s(%s, %s)".formatted(name, text(first), print(arguments.getLast()));
      case "locate" ->
          checked(call, arguments.size() == 2 && arguments.stream().allMatch(this::isText));
      case "power" -> power(first, arguments.getLast());
      case "meridian_json_get" -> json.get(first, arguments.getLast());
      case "meridian_json_contains",
          "meridian_json_equal",
          "json_typeof",
          "jsonb_typeof",
          "json_array_length",
          "jsonb_array_length" ->
          checked(call, arguments.stream().allMatch(this::isJson));
      case "meridian_local_time", "meridian_in_zone" ->
          checked(
              call,
              print(arguments.getLast()).matches("'(?i:UTC|GMT|\\p{Alpha}+/[\\p{Alpha}_/]+)'"));
      case "to_char" ->
          type(first).name().matches("date|timestamp")
                  && arguments.size() == 2
                  && print(arguments.getLast()).matches("'" + PLAIN_FORMAT + "'")
              ? "to_char((%s)::timestamp, %s)".formatted(print(first), print(arguments.getLast()))
              : checked(call, false);
      case "datediff" ->
          checked(
              call,
              FormerCalls.constant(call).equalsIgnoreCase("DAY")
                  && arguments.stream()
                      .skip(1)
                      .allMatch(one -> type(one).name().matches("date|timestamp")));
      case "concat", "concat_ws" ->
          arguments.stream().map(this::text).collect(Collectors.joining(", ", name + "(", ")"));
      case "coalesce", "nullif", "greatest", "least" -> checked(call, areAlike(arguments));

      case "abs", "sqrt" ->
          checked(
              call,
              isFloat(first)
                  || type(first) instanceof IntegerType
                  || (name.equals("abs") && isExact(first)));
      case "date_trunc" ->
          checked(
              call,
              FIELDS.contains(FormerCalls.field(FormerCalls.constant(call)))
                  && type(arguments.getLast()).name().equals("timestamp"));
      case "round" ->
          isFloat(first) && arguments.size() == 1
              ? "round(" + decimal(first) + ")::double precision"
              : checked(call, type(first).equals(NUMERIC));
      case "extract" ->
          checked(
              call,
              FIELDS.contains(FormerCalls.field(FormerCalls.constant(call)))
                  && Set.of("date", "time", "timestamp")
                      .contains(type(arguments.getLast()).name()));
      case "meridian_text" -> plainText(first);
      case "meridian_call" -> libraryCall(call);
      case "meridian_round_even" -> checked(call, isFloat(first));
      case "meridian_seconds" -> checked(call, type(first).category() == Category.DATETIME);
      case "dateadd" ->
          checked(call, Set.of("date", "timestamp").contains(type(arguments.getLast()).name()));
      case "cardinality" -> checked(call, type(first) instanceof ArrayType);
      case "meridian_routine", "meridian_domain", "meridian_enum", "meridian_enum_rank" ->
          super.translate(call);
      default ->
          checked(
              call,
              (ON_TEXTS.contains(name) && isText(first))
                  || (name.matches("length|rpad") && type(first).name().equals("bpchar"))
                  || (name.matches("(octet_)?length") && type(first).name().equals("bytea"))
                  || (ON_NUMBERS.contains(name) && arguments.stream().allMatch(this::isExact))
                  || (ON_DECIMALS.contains(name) && type(first).equals(NUMERIC)));
    };
  }
}
