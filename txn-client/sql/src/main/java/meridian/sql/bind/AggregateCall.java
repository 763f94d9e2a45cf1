package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Binds one call of an aggregate or window function.
final class AggregateCall {
  /// The aggregates that H2 lacks.
  static final Set<String> ADDED = Token.words("json_agg json_object_agg");

  /// The window functions that ignore a frame, and for which H2 refuses one.
  private static final Set<String> FRAMELESS =
      Token.words("row_number rank dense_rank percent_rank cume_dist ntile lag lead");

  private final Binder binder;
  private final Expr.Call call;
  private final Expr.Clauses clauses;
  private final Scope scope;
  private final String name;
  private final String distinct;
  private final List<Sql> filters = new ArrayList<>();

  AggregateCall(Binder binder, Expr.Call call, Scope scope) {
    this.binder = binder;
    this.call = call;
    this.clauses = call.clauses();
    this.scope = scope;
    this.name = Calls.canonical(call.name());
    this.distinct = clauses.isDistinct() ? "DISTINCT " : "";
  }

  Typed bind() {
    Optional<SetCalls.InSelectList> sets = scope.sets;
    scope.sets = Optional.empty();
    clauses
        .filter()
        .ifPresent(condition -> filters.add(binder.expressions.filter(condition, scope)));
    boolean countsRows =
        name.equals("count")
            && call.arguments().size() == 1
            && call.arguments().getFirst() instanceof Expr.Star star
            && star.table().isEmpty();
    Typed result =
        countsRows
            ? finish(Type.INT8, "COUNT(*)")
            : resolve(binder.expressions.bind(call.arguments(), scope));
    scope.sets = sets;
    List<Sql.Column> read = result.sql().freeColumns();
    if (clauses.over().isEmpty() && !read.isEmpty() && read.stream().noneMatch(scope::owns)) {
      // It belongs to the outer query, but H2 would compute it in the subquery.
      throw SqlError.unsupported(
          "an aggregate in a subquery that reads only columns of an outer query",
          "compute it in a FROM subquery");
    }
    return result;
  }

  private Typed resolve(List<Typed> arguments) {
    if (call.layout().isPresent()) {
      return finish(
          name.startsWith("json") ? Type.JSON : Type.TEXT,
          "#(#)#",
          name,
          Sql.of(call.layout().get(), arguments.toArray()),
          withinGroup(clauses.withinGroup()));
    }
    Typed value = arguments.isEmpty() ? Typed.NULL : binder.coercion.resolved(arguments.getFirst());
    return switch (name + "/" + arguments.size()) {
      case "count/1" ->
          simple(Type.INT8, clauses.isDistinct() ? binder.comparisons.equalityKey(value) : value);
      case "sum/1", "avg/1", "min/1", "max/1" -> {
        if (value.type().isMixedInterval()) {
          yield binder.library("interval_" + name, Type.INTERVAL, array(value));
        }
        if (name.startsWith("m") && Networks.occurIn(value.type())) {
          yield binder.networks.ofSortKey(simple(Type.BYTEA, binder.networks.sortKey(value)));
        }
        if (name.startsWith("m") && Enums.occurIn(value.type())) {
          yield Enums.ofRank(simple(Type.INT4, Enums.rank(value)), value.type());
        }
        if (name.startsWith("m") && binder.arrayKeys.sorts(value.type())) {
          Typed key = binder.arrayKeys.of(value);
          yield binder.arrayKeys.array(simple(key.type(), key), value.type());
        }
        yield name.startsWith("m")
            ? simple(value.type(), value)
            : total(binder.coercion.implicit(arguments.getFirst(), Type.NUMERIC));
      }
      case "array_agg/1" -> array(value.kind().isNamedOid() ? binder.casts.text(value) : value);
      case "string_agg/2" -> joined(value, arguments.getLast());
      case "json_agg/1" -> jsonArray(value);
      case "json_object_agg/2" ->
          clauses.order().isEmpty()
              ? finish(Type.JSON, "JSON_OBJECTAGG(#)", binder.json.members(name, arguments))
              : binder.library(
                  "json_merge",
                  Type.JSON,
                  jsonArray(binder.calls.scalar("json_build_object", arguments)));
      case "any_value/1", "first_value/1", "last_value/1" -> simple(value.type(), value);
      case "nth_value/2" ->
          finish(
              value.type(),
              "NTH_VALUE(#, #)",
              value,
              binder.coercion.implicit(arguments.getLast(), Type.INT4));
      case "lag/1", "lag/2", "lag/3", "lead/1", "lead/2", "lead/3" -> neighbor(arguments);
      case "ntile/1" ->
          simple(
              Type.INT8.as(Kind.INT4), binder.coercion.implicit(arguments.getFirst(), Type.INT4));
      case "percentile_disc/1", "percentile_cont/1" ->
          percentile(binder.coercion.implicit(arguments.getFirst(), Type.NUMERIC));
      default -> {
        H2Functions.require(name, binder.environment);
        yield ofH2(arguments.stream().map(this::finiteIfStatistical).toList());
      }
    };
  }

  /// Appends FILTER and OVER to a call.
  private Typed finish(Type type, String template, Object... arguments) {
    return Typed.of(
            type,
            "# ###",
            Sql.of(template, arguments),
            clauses.options(),
            filters.isEmpty()
                ? Sql.empty()
                : Sql.of(" FILTER (WHERE #)", Sql.join(" AND ", filters)),
            clauses.over().map(this::window).orElse(Sql.empty()))
        .marked(clauses.over().isPresent() ? Sql.Trait.WINDOW : Sql.Trait.AGGREGATE);
  }

  private Typed simple(Type type, Typed value) {
    return finish(type, "#(##)", name, distinct, value);
  }

  private Typed ofH2(List<Typed> arguments) {
    List<Typed> keys =
        clauses.withinGroup().stream()
            .map(order -> binder.expressions.bind(order.key(), scope))
            .toList();
    if (keys.stream()
        .anyMatch(key -> !binder.comparisons.sortKey(key).equals(key) && !key.type().isArray())) {
      throw SqlError.unsupported(
          name
              + " of JSON, of an enum, of a network address, or of an interval with months and days,",
          "aggregate a number or a text");
    }
    String sample =
        Calls.template(name, arguments.size())
            + (keys.isEmpty()
                ? ""
                : " WITHIN GROUP (ORDER BY #" + ", #".repeat(keys.size() - 1) + ")")
            + (binder.environment.isAggregate(name) && !(FRAMELESS.contains(name) && keys.isEmpty())
                ? ""
                : name.equals("ratio_to_report") ? " OVER ()" : " OVER (ORDER BY RAND())");
    Type type =
        binder.typedByH2(sample, Stream.concat(arguments.stream(), keys.stream()).toList()).type();
    boolean isExact = name.matches("stddev.*|var.*") && arguments.getFirst().kind().isExact();
    // These return a sort key.
    boolean returnsKey =
        name.matches("mode|percentile_disc") && keys.size() == 1 && binder.arrayKeys.sorts(type);
    Typed result =
        finish(
            isExact ? type.as(Kind.NUMERIC) : type,
            "#(###)#",
            name,
            distinct,
            arguments,
            name.equals("mode") ? order(clauses.order()) : "",
            withinGroup(clauses.withinGroup()));
    if (returnsKey) {
      return binder.arrayKeys.array(result, type);
    }
    return name.equals("any") || name.equals("some") ? result.wrapped("(#)") : result;
  }

  private Typed total(Typed given) {
    boolean isSum = name.equals("sum");
    Typed value = given;
    if (!isSum && value.stored() == Kind.DECFLOAT) {
      value = Arithmetic.limited(value);
    } else if (!isSum
        && value.stored().isExact()
        && value.type().scale() < 6
        && binder.isGateway()) {
      value =
          binder.arithmetic.apply(
              "+", value, Constants.number("0.000000")); // H2 adds 10 places, PostgreSQL has 16
    }
    // H2 may fold a computed constant to a NULL without a type, which it cannot add up.
    boolean isWidened = given.stored().isInteger() && !given.isColumn() && !value.equals(given);
    boolean mayLoseType =
        (value.sql().isConstant() || isWidened)
            && value.literal().isEmpty()
            && !value.sql().startsWith("CAST(");
    Typed result = ofH2(List.of(mayLoseType ? value.cast(value.type()) : value));
    Kind kind = value.kind();
    if (kind.isFloat()) {
      return binder.isGateway()
          ? result.cast(isSum ? Type.of(kind) : Type.FLOAT8)
          : result.as(result.type().as(Kind.FLOAT8));
    }
    if (!isSum && binder.isGateway() && result.type().sql().endsWith("TO SECOND(9)")) {
      // A client would receive the nanoseconds cut off, instead of rounded.
      return binder.library("interval_rounded", result.type(), result);
    }
    if (isSum && (kind == Kind.INT2 || kind == Kind.INT4)) {
      return result.stored() == Kind.INT8 ? result : result.cast(Type.INT8);
    }
    return kind.isExact() ? result.as(result.type().as(Kind.NUMERIC)) : result;
  }

  private Typed canonical(Typed value) {
    return clauses.isDistinct() && value.kind() == Kind.JSON
        ? binder.comparisons.equalityKey(value).cast(Type.JSON)
        : value;
  }

  private Typed array(Typed value) {
    // PostgreSQL removes duplicates by sorting, so the elements have the order of ORDER BY.
    boolean isSorted =
        (value.kind() == Kind.ENUM
                || value.kind().isNetwork()
                || (binder.isGateway() && isSortable(value) && !value.sql().isConstant()))
            && clauses.isDistinct()
            && clauses.order().isEmpty();
    Typed element = canonical(value);
    Sql order = isSorted ? Sql.of(" ORDER BY #", orderKey(value)) : order(clauses.order());
    return finish(value.type().array(), "ARRAY_AGG(###)", distinct, element, order);
  }

  private Typed joined(Typed value, Typed separator) {
    if (value.kind() == Kind.BYTEA && !separator.kind().isText() && binder.isGateway()) {
      // H2 would read the bytes as UTF-8.
      Typed hex = Typed.string("hex");
      Typed digits =
          joined(
              binder.calls.scalar("encode", List.of(value, hex)),
              binder.calls.scalar("encode", List.of(separator, hex)));
      return binder.calls.scalar("decode", List.of(digits, hex));
    }
    Typed text = value.kind() == Kind.BYTEA ? value : binder.casts.text(value);
    Optional<Typed> constant =
        separator.isNull() ? Optional.of(Typed.string("")) : separator.literal().map(Typed::string);
    if (constant.isEmpty() && separator.parameter().isEmpty()) {
      return binder.library(
          "string_agg", Type.TEXT, array(Typed.row(List.of(), List.of(text, separator))));
    }
    return finish(
        Type.TEXT,
        "LISTAGG(##, #)#",
        distinct,
        text,
        constant.orElse(separator.bare()),
        withinGroup(clauses.order().isEmpty() ? clauses.withinGroup() : clauses.order()));
  }

  private Typed jsonArray(Typed value) {
    if (clauses.isDistinct()
        && clauses.order().isEmpty()
        && binder.isGatewayStatement()
        && isSortable(value)) {
      // PostgreSQL removes duplicates by sorting the values, and H2 by sorting their texts.
      Typed elements =
          finish(
              Type.TEXT,
              "LISTAGG(DISTINCT #, ',') WITHIN GROUP (ORDER BY #)",
              jsonText(value),
              orderKey(canonical(value)));
      return bracketed(elements);
    }
    if (clauses.order().isEmpty()) {
      return finish(
          Type.JSON,
          "JSON_ARRAYAGG(## NULL ON NULL)",
          distinct,
          canonical(binder.json.element(value)));
    }
    // H2 cannot parse its own text for JSON_ARRAYAGG with an order.
    return bracketed(joined(jsonText(value), Typed.string(",")));
  }

  /// Whether a value has a sort key, and may be evaluated again to compute it.
  private static boolean isSortable(Typed value) {
    return !value.has(Sql.Trait.VOLATILE)
        && value.type().members().stream()
            .map(Type.Member::type)
            .allMatch(
                type ->
                    type.members().isEmpty()
                        && type.kind() != Kind.JSON
                        && !Enums.occurIn(type)
                        && !Networks.occurIn(type));
  }

  private Typed jsonText(Typed value) {
    // The blank keeps SQL's NULL distinct from JSON's null.
    String ofNull = clauses.isDistinct() ? "' null'" : "'null'";
    return Typed.of(
        Type.TEXT,
        "COALESCE(CAST(# AS VARCHAR), #)",
        canonical(binder.json.converted(value)),
        ofNull);
  }

  private Typed bracketed(Typed elements) {
    return binder.casts.convert(elements.wrapped("('[' || # || ']')"), Type.JSON);
  }

  private Typed neighbor(List<Typed> arguments) {
    Typed offset =
        arguments.size() > 1
            ? binder.coercion.implicit(arguments.get(1), Type.INT4)
            : Constants.number("1");
    boolean isBackward = Constants.integer(offset).orElse(0) < 0;
    Coercion.Unified both =
        binder.coercion.unifyAlternatives(
            List.of(arguments.getFirst(), arguments.size() > 2 ? arguments.get(2) : Typed.NULL));
    Typed value = both.values().getFirst();
    // H2 converts the default to the type of the value, which it may fold to a NULL without a type.
    boolean hasDefault = arguments.size() > 2;
    if (hasDefault && (both.type().stored() == Kind.TEXT || both.type().isArray())) {
      value = value.cast(both.type().unlimited());
    }
    return finish(
        both.type(),
        "#(#, #, #)",
        name.equals("lag") != isBackward ? "LAG" : "LEAD",
        !hasDefault && value.type().equals(both.type())
            ? value
            : Coercion.widened(value, both.type()),
        isBackward ? Constants.number(offset.literal().orElseThrow().substring(1)) : offset,
        both.values().getLast());
  }

  /// For PERCENTILE_DISC, H2 takes the nearest value, and PostgreSQL the first that reaches the
  /// fraction.
  private Typed percentile(Typed fraction) {
    if (name.endsWith("cont")
        || clauses.withinGroup().size() != 1
        || fraction.literal().orElse("").matches("0?\\.50*|[01]")) {
      Typed result = ofH2(List.of(fraction));
      return name.endsWith("cont") && result.kind().isNumber() && binder.isGateway()
          ? result.cast(Type.FLOAT8)
          : result;
    }
    Typed value = binder.expressions.bind(clauses.withinGroup().getFirst().key(), scope);
    filters.add(Sql.of("# IS NOT NULL", value));
    return Typed.of(
        value.type(),
        "(#1)[CASE WHEN #2 = 0 THEN 1 ELSE NULLIF(CEIL(#2 * #3), 0) END]",
        finish(value.type().array(), "ARRAY_AGG(##)", value, order(clauses.withinGroup())),
        fraction,
        finish(Type.INT8, "COUNT(*)"));
  }

  private Sql withinGroup(List<Query.Order> keys) {
    return keys.isEmpty() ? Sql.empty() : Sql.of(" WITHIN GROUP (#)", order(keys));
  }

  private Sql order(List<Query.Order> keys) {
    return Sql.clause(
        "ORDER BY",
        ", ",
        keys.stream()
            .map(
                key ->
                    Sql.of(
                        "##", orderKey(binder.expressions.bind(key.key(), scope)), key.direction()))
            .toList());
  }

  /// A row stays as it is where the aggregate returns its key, or a dump must repeat the argument.
  private Typed orderKey(Typed value) {
    boolean keepsRows =
        name.equals("mode")
            || !clauses.withinGroup().isEmpty()
            || (clauses.isDistinct() && !binder.isIn(Place.STATEMENT));
    return keepsRows ? binder.comparisons.sortKey(value) : binder.comparisons.orderKey(value);
  }

  private Sql window(Expr.Window written) {
    Expr.Window window = written;
    for (int depth = 0; window.base().isPresent(); depth++) {
      Expr.Window base = scope.windows.get(window.base().get());
      if (base == null || depth > scope.windows.size()) {
        throw new SqlError("42704", "window \"" + window.base().get() + "\" does not exist");
      }
      Expr.Window framed = window.frame().isEmpty() ? base : window;
      window =
          new Expr.Window(
              base.base(),
              window.partition().isEmpty() ? base.partition() : window.partition(),
              window.order().isEmpty() ? base.order() : window.order(),
              framed.frame(),
              framed.offsets());
    }
    List<Typed> partition =
        binder.expressions.bind(window.partition(), scope).stream()
            .map(binder.comparisons::equalityKey)
            .toList();
    // H2 requires an order for some functions and frames.
    boolean needsOrder =
        window.order().isEmpty()
            && (FRAMELESS.contains(name)
                ? !name.equals("row_number")
                : window.frame().startsWith("ROWS"));
    return Sql.of(
        " OVER (## #)",
        Sql.clause("PARTITION BY", ", ", partition),
        needsOrder ? " ORDER BY CURRENT_DATE" : order(window.order()),
        FRAMELESS.contains(name) ? "" : frame(window));
  }

  /// Frames with a large offset or with EXCLUDE take quadratic time, so their offsets check for
  /// cancellation. A RANGE frame gets its check when H2 has planned it.
  private Sql frame(Expr.Window window) {
    String frame = window.frame();
    List<Typed> offsets = binder.expressions.bind(window.offsets(), scope);
    if (frame.startsWith("RANGE")) {
      boolean isTime =
          !offsets.isEmpty()
              && window.order().stream()
                  .anyMatch(
                      key -> DateArithmetic.applies(binder.expressions.bind(key.key(), scope)));
      return Sql.of(
          frame,
          offsets.stream()
              .map(
                  one ->
                      one.isUnknown()
                          ? binder.coercion.implicit(one, isTime ? Type.INTERVAL : Type.NUMERIC)
                          : one)
              .toArray());
    }
    return Sql.of(
        frame.contains("EXCLUDE")
            ? frame.replace("UNBOUNDED PRECEDING", "MERIDIAN_OFFSET(2147483647) PRECEDING")
            : frame,
        offsets.stream()
            .map(
                one ->
                    Constants.integer(one).orElse(1_000) < 1_000
                        ? one
                        : binder.coercion.implicit(one, Type.INT8).wrapped("MERIDIAN_OFFSET(#)"))
            .toArray());
  }

  /// H2's statistics would turn NaN or Infinity into 0 or NULL.
  private Typed finiteIfStatistical(Typed value) {
    return name.matches("(stddev|var|covar|corr|regr_(?!count)).*")
            && (value.stored().isFloat() || value.stored() == Kind.DECFLOAT)
            && binder.isGateway()
        ? binder.library("statistical_input", value.type(), value)
        : value;
  }
}
