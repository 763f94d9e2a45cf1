package meridian.sql.bind;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Signatures;
import meridian.sql.types.Type;

/// Resolves a function call: by a rule of its own, by the table of signatures, or as one of the
/// [H2Functions].
record Calls(Binder binder) {
  private static final Set<String> VOLATILE =
      Token.words("random rand random_uuid gen_random_uuid uuid secure_rand clock_timestamp");

  /// The functions that see the padding of a CHAR.
  private static final Set<String> SEE_BLANKS =
      Token.words("~~ ~~* concat concat_ws format octet_length");

  private static final Pattern PLAIN_NAME = Pattern.compile("\\w+");

  /// The functions that a definition stores together with a guard.
  private static final Set<String> GUARDED = Token.words("nullif concat_ws left right");

  /// Maps synonyms to one name. JSON and JSONB are one type, so their functions are the same.
  static String canonical(String name) {
    return name.equals("uuid_generate_v4") || name.equals("uuidv4")
        ? "gen_random_uuid"
        : name.replace("jsonb", "json");
  }

  Typed bind(Expr.Call call, Scope scope) {
    String name = canonical(call.name());
    if (!call.clauses().equals(Expr.Clauses.NONE)
        || AggregateCall.ADDED.contains(name)
        || binder.environment.isAggregate(name)) {
      return new AggregateCall(binder, call, scope).bind();
    }
    if (name.equals(H2Conventions.MARKER) && call.arguments().size() == 1) {
      return binder.expressions.withH2Result(call.arguments().getFirst(), scope);
    }
    List<Expr> written =
        name.equals("nextval") || name.equals("currval")
            ? call.arguments().stream().map(Calls::withoutRegclass).toList()
            : call.arguments();
    List<Typed> arguments = binder.expressions.bind(written, scope);
    if (call.layout().isPresent()) {
      return Typed.of(Type.JSON, name + "(" + call.layout().get() + ")", arguments.toArray());
    }
    if (SetCalls.NAMES.contains(name)) {
      if (scope.sets.isEmpty()) {
        throw SqlError.unsupported(
            "the set-returning function " + call.name() + " in this place",
            "call it in FROM or in the select list");
      }
      return scope.sets.get().add(name, arguments);
    }
    Typed result = new RoutineCalls(binder).call(call, arguments, () -> scalar(name, arguments));
    return binder.hasGuards && GUARDED.contains(name)
        ? Typed.of(result.type(), template(name, arguments.size()), arguments.toArray())
        : result;
  }

  private static Expr withoutRegclass(Expr value) {
    return value instanceof Expr.Cast cast && cast.type().name().equals("regclass")
        ? cast.operand()
        : value;
  }

  Typed scalar(String name, List<Typed> arguments) {
    if (name.equals("uuidv7") && arguments.isEmpty()) {
      return unlisted("random_uuid", List.of(Constants.number("7")));
    }
    if (binder.isGateway()) {
      H2Functions.refuseOtherOverloads(name, arguments);
    }
    return new SessionCalls(binder)
        .call(name, arguments)
        .or(() -> binder.json.call(name, arguments))
        .or(() -> arguments.isEmpty() ? Optional.empty() : special(name, arguments))
        .or(() -> listed(name, arguments))
        .orElseGet(() -> unlisted(name, arguments));
  }

  private Optional<Typed> special(String name, List<Typed> arguments) {
    if (Arithmetic.FUNCTIONS.contains(name)) {
      return binder.arithmetic.call(name, arguments);
    }
    Typed first = arguments.getFirst();
    return switch (name) {
      case "coalesce", "ifnull", "nvl", "greatest", "least" -> Optional.of(choice(name, arguments));
      case "enum_range", "enum_first", "enum_last" -> Enums.function(name, arguments);

      case "nullif" ->
          arguments.size() == 2
              ? Optional.of(nullIf(first, arguments.getLast()))
              : Optional.empty();
      // A dump has the calls of the library, each within the cast that gives its type.
      case "meridian_call", "meridian_domain" ->
          Optional.of(Typed.of(Type.OTHER, checked(name) + "(#)", arguments));
      case "meridian_enum", "meridian_enum_at" ->
          first
              .literal()
              .filter(any -> arguments.size() == 2)
              .map(Type::ofEnum)
              .map(type -> arguments.getLast().type().isArray() ? type.array() : type)
              .map(type -> Typed.of(type, checked(name) + "(#)", arguments));
      // The operand stays, because it may be an aggregate.
      case "pg_typeof" ->
          Optional.of(
                  Typed.of(
                      Type.TEXT,
                      "CASE WHEN #1 IS NULL THEN #2 ELSE #2 END",
                      first,
                      Typed.string(first.type().postgresName())))
              .filter(any -> arguments.size() == 1);
      case "grouping" ->
          Optional.of(
              new Typed(
                  Type.INT4,
                  Sql.node(Sql.Trait.GROUPING, arguments.stream().map(Typed::sql).toList())));
      // In a definition, this form needs no library.
      case "array_length" ->
          binder.isIn(Place.TABLE) && arguments.size() == 2 && Casts.dimensions(first.type()) == 1
              ? Optional.of(
                  Typed.of(
                      Type.INT4,
                      "CASE WHEN #2 = 1 THEN NULLIF(CARDINALITY(#1), 0) END",
                      first,
                      arguments.getLast()))
              : Optional.empty();
      case "array_upper", "array_lower" ->
          listed(name, arguments)
              .map(bound -> bound.wrapped(first.kind() == Kind.VECTOR ? "(# - 1)" : "#"));
      case "array_cat", "array_append" ->
          binder.prefersLibrary() ? Optional.empty() : Optional.of(ofH2(name, arguments));
      case "substr" ->
          first.kind() == Kind.BYTEA && binder.prefersLibrary()
              ? listed("bytea_substr", arguments)
              : Optional.empty();
      default -> new DateCalls(binder, name, arguments).bind().or(() -> ofText(name, arguments));
    };
  }

  private Optional<Typed> ofText(String name, List<Typed> given) {
    List<Typed> arguments =
        SEE_BLANKS.contains(name) ? given : given.stream().map(binder.casts::unpadded).toList();
    return new TextCalls(binder, name, arguments).bind();
  }

  /// Concatenation takes an array with one dimension less for a single element.
  private static List<Typed> withEqualDimensions(List<Typed> arrays) {
    int most = arrays.stream().mapToInt(one -> Casts.dimensions(one.type())).max().orElse(0);
    return arrays.stream()
        .map(
            one ->
                most > 1 && Casts.dimensions(one.type()) == most - 1
                    ? Typed.of(
                        one.type().array(), "CASE WHEN CARDINALITY(#1) > 0 THEN ARRAY[#1] END", one)
                    : one)
        .toList();
  }

  Optional<Typed> listed(String name, List<Typed> written) {
    List<Typed> given = binder.coercion.withArrayParameters(written);
    List<Typed> arguments =
        name.equals("||") || name.equals("array_cat") ? withEqualDimensions(given) : given;
    return Signatures.resolve(name, arguments.stream().map(Typed::type).toList())
        .map(match -> lowered(name, match, arguments));
  }

  private Typed lowered(String name, Signatures.Match match, List<Typed> arguments) {
    String lowering = match.lowering();
    var converted = new ArrayList<Typed>();
    for (Type parameter : match.parameters()) {
      Typed value = binder.coercion.implicit(arguments.get(converted.size()), parameter);
      boolean isExact =
          parameter.kind().hasDate() || (parameter.kind().isInteger() && !lowering.isEmpty());
      boolean needsCast = isExact && value.stored() != parameter.stored();
      converted.add(needsCast ? value.cast(parameter) : value);
    }
    if (lowering.equals("!")) {
      return new SessionCalls(binder).effect(name, match.result(), converted);
    }
    if (lowering.startsWith("@")) {
      String function = binder.arrayKeys.variant(lowering.substring(1), match.parameters());
      return binder.library(function, match.result(), converted);
    }
    String template = lowering.isEmpty() ? template(name, converted.size()) : lowering;
    return Typed.of(match.result(), template, converted.toArray());
  }

  private Typed unlisted(String name, List<Typed> arguments) {
    try {
      H2Functions.require(name, binder.environment);
      Typed call = ofH2(name, arguments);
      return VOLATILE.contains(name) ? call.marked(Sql.Trait.VOLATILE) : call;
    } catch (SqlError refused) {
      throw refused.state().equals("90022") && Signatures.has(name)
          ? Operators.undefined(name, arguments)
          : refused;
    }
  }

  Typed ofH2(String name, List<Typed> arguments) {
    return binder.typedByH2(template(name, arguments.size()), arguments);
  }

  static String template(String name, int arguments) {
    return checked(name) + "(" + String.join(", ", Collections.nCopies(arguments, "#")) + ")";
  }

  /// Returns a function's name for use in a template.
  static String checked(String name) {
    if (!PLAIN_NAME.matcher(name).matches()) {
      throw notFound(name);
    }
    return name.toUpperCase(Locale.ROOT);
  }

  static SqlError notFound(String name) {
    return new SqlError("90022", "Function \"" + name + "\" not found");
  }

  private Typed choice(String name, List<Typed> arguments) {
    List<Typed> values = arguments.stream().filter(one -> !one.isNull()).toList();
    if (values.size() == 1 && values.getFirst().parameter().isPresent()) {
      return values.getFirst();
    }
    Coercion.Unified unified = binder.coercion.unifyAlternatives(arguments);
    boolean isExtreme = name.equals("greatest") || name.equals("least");
    Type type = unified.type();
    if (Enums.occurIn(type) && isExtreme) {
      return Enums.ofRank(extremeKey(name, unified, Enums::rank), type);
    }
    if (Networks.occurIn(type) && isExtreme) {
      Typed key = extremeKey(name, unified, binder.networks::sortKey);
      return binder.networks.converted(binder.networks.ofSortKey(key), type);
    }
    if (type.isMixedInterval() && isExtreme) {
      return binder.library(
          "interval_" + name, Type.INTERVAL, Sql.of("ARRAY[#]", unified.values()));
    }
    if (isExtreme && type.equals(Type.of(Kind.BPCHAR)) && binder.isGatewayStatement()) {
      return binder.library("char_" + name, type, unified.values());
    }
    if (isExtreme && binder.arrayKeys.appliesTo(type)) {
      return binder.arrayKeys.array(extremeKey(name, unified, binder.arrayKeys::of), type);
    }
    if (isExtreme && type.kind() == Kind.JSON && binder.isGateway()) {
      throw SqlError.unsupported(name + " of JSON", "use CASE with a comparison");
    }
    Typed call = Typed.of(type, template(name, arguments.size()), unified.values().toArray());
    if (call.stored() == Kind.BPCHAR
        && !call.has(Sql.Trait.COLUMN)
        && binder.isGateway()
        && binder.isIn(Place.VIEW)) {
      return call.cast(call.type()); // H2 would store the constant result as a VARCHAR
    }
    // A dump has the COALESCE that a CASE gets anyway.
    return arguments.size() == 2
            && name.equals("coalesce")
            && arguments.getFirst().sql().startsWith("COALESCE(")
            && arguments.getLast().sql().equals(Typed.NULL.cast(arguments.getFirst().type()).sql())
        ? arguments.getFirst()
        : call;
  }

  /// Returns the greatest or the least of the sort keys of some values.
  private static Typed extremeKey(String name, Coercion.Unified unified, UnaryOperator<Typed> key) {
    List<Typed> keys =
        unified.values().stream().map(one -> key.apply(one.as(unified.type()))).toList();
    return Typed.of(keys.getFirst().type(), checked(name) + "(#)", keys);
  }

  private Typed nullIf(Typed first, Typed second) {
    if (first.kind() == Kind.CIDR) {
      return nullIf(binder.casts.convert(first, Type.INET), second); // only inet has an equality
    }
    Coercion.Unified both = binder.coercion.unify(List.of(first, second));
    Typed value = first.kind() == Kind.BPCHAR ? first : both.values().getFirst();
    Typed other = both.values().getLast();
    // A dumped grouping key is compared with NULL, and must not double with each reload.
    if (value.type().isArray() && !value.has(Sql.Trait.VOLATILE) && !second.isNull()) {
      Typed differs =
          binder.arrayKeys.hasElementKeys(value.type())
              ? binder.comparisons.compare("IS DISTINCT FROM", value, other)
              : Typed.of(Type.BOOL, "# IS DISTINCT FROM #", value, other);
      return Typed.of(value.type(), "CASE WHEN # THEN # END", differs, value).cast(value.type());
    }
    if (!binder.comparisons.equalityKey(value).equals(value) && !other.isNull()) {
      return Typed.of(
          value.type(),
          "NULLIF(#1, CASE WHEN #2 THEN #1 END)",
          value,
          binder.comparisons.compare("=", value, other));
    }
    if (value.kind() == Kind.TEXT && binder.isExactGateway()) {
      value = value.as(Type.TEXT); // VARCHAR has no equality of its own
    }
    // H2 would return an integer even if the other argument has a fraction.
    Typed wide =
        value.kind().isInteger() && other.kind().isNumber() && !other.kind().isInteger()
            ? Coercion.widened(value, both.type())
            : value;
    Typed call = Typed.of(wide.isNull() ? both.type() : wide.type(), "NULLIF(#, #)", wide, other);
    // H2 would fold it to a constant without a length.
    return call.stored() == Kind.BPCHAR && call.sql().isConstant() && binder.isGateway()
        ? call.cast(call.type())
        : call;
  }
}
