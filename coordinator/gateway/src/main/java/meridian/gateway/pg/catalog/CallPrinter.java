package meridian.gateway.pg.catalog;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.bind.H2Conventions;
import meridian.sql.syntax.Expr;

/// Prints the calls of stored expressions in PostgreSQL's dialect, mostly by `calls.txt`.
record CallPrinter(ExpressionPrinter expressions, QueryPrinter queries) {
  private static final Pattern ARGUMENT = Pattern.compile("\\$(\\d)");
  private static final Map<String, String> FORMS = new HashMap<>();

  static {
    for (String entry : Resources.entries("calls.txt")) {
      String[] sides = entry.split(" = ", 2);
      Stream.of(sides[0].split(" ")).forEach(name -> FORMS.put(name, sides[1]));
    }
  }

  String print(Expr.Call call) {
    Expr.Clauses clauses = call.clauses();
    return head(call)
        + (clauses.withinGroup().isEmpty() || call.name().equals("listagg")
            ? ""
            : queries.order(" WITHIN GROUP (ORDER BY ", clauses.withinGroup()) + ")")
        + clauses.filter().map(test -> " FILTER (WHERE " + expressions.print(test) + ")").orElse("")
        + (clauses.options().isBlank() ? "" : " " + clauses.options())
        + clauses.over().map(window -> " OVER " + queries.window(window)).orElse("");
  }

  private String head(Expr.Call call) {
    List<Expr> arguments = call.arguments();
    if (call.layout().isPresent()) {
      return withKeywords(call, call.layout().get().strip());
    }
    if (call.clauses().isDistinct() || !call.clauses().order().isEmpty()) {
      return FORMS.getOrDefault(call.name(), call.name())
          + (call.clauses().isDistinct() ? "(DISTINCT " : "(")
          + expressions.list(arguments)
          + queries.order(" ORDER BY ", call.clauses().order())
          + ")";
    }
    if (call.name().equals("meridian_enum_range")
        && arguments.getFirst() instanceof Expr.Literal type) {
      return "enum_range(NULL::" + expressions.userType(type.token().value()) + ")";
    }
    if (call.name().equals("meridian_routine")
        && arguments.getFirst() instanceof Expr.Literal signature) {
      return expressions.function(signature.token().value())
          + "("
          + expressions.list(arguments.subList(1, arguments.size()))
          + ")";
    }
    if (arguments.size() < 2) {
      return listed(call.name(), arguments);
    }
    String constant =
        arguments.getFirst() instanceof Expr.Literal literal ? literal.token().value() : "";
    Expr last = arguments.getLast();
    if (isLibraryCall(call, "inet_at")) {
      return NetworkCasts.ofSortKey(last, expressions);
    }
    return switch (call.name()) {
      case "meridian_call" ->
          constant.equals("to_json") && last instanceof Expr.Row labels
              ? json(arguments.get(1), labels)
              : listed(constant, arguments.subList(1, arguments.size()));
      // PostgreSQL has no equivalent of Oracle's formats, so it must refuse the call.
      case "to_char", "to_date", "to_timestamp" ->
          listed(
              expressions.isInTable()
                      && !(last instanceof Expr.Literal format
                          && H2Conventions.isCommonFormat(format.token().value()))
                  ? "meridian_stored_" + call.name()
                  : call.name(),
              arguments);
      case "meridian_domain", "meridian_enum", "meridian_enum_rank" ->
          expressions.userCast(call, isArray(last));
      case "extract" -> extract(field(constant), expressions.print(last));
      case "date_trunc" ->
          "date_trunc('"
              + field(constant)
              + "', "
              + expressions.list(arguments.subList(1, arguments.size()))
              + ")";
      case "dateadd" ->
          constant.equalsIgnoreCase("DAY")
              ? expressions.fill("(# + #)", List.of(last, arguments.get(1)))
              : listed("dateadd", arguments);

      // The binder uses this call to keep H2 from simplifying or misreading its operand.
      case "nullif" ->
          last instanceof Expr.Literal literal && literal.token().is("NULL")
              ? expressions.print(arguments.getFirst())
              : listed("nullif", arguments);
      default -> listed(call.name(), arguments);
    };
  }

  private String listed(String name, List<Expr> arguments) {
    boolean hasArray = !arguments.isEmpty() && isArray(arguments.getLast());
    String form =
        FORMS.getOrDefault(
            name + (hasArray ? "[]/" : "/") + arguments.size(),
            FORMS.get(name + "/" + arguments.size()));
    return form == null
        ? FORMS.getOrDefault(name, name) + "(" + expressions.list(arguments) + ")"
        : ARGUMENT
            .matcher(form)
            .replaceAll(
                found ->
                    Matcher.quoteReplacement(
                        expressions.print(arguments.get(Integer.parseInt(found.group(1)) - 1))));
  }

  /// @param labels the name of each field, followed by the labels of its own fields
  private String json(Expr value, Expr.Row labels) {
    if (!(value instanceof Expr.Row row) || labels.fields().size() != 2 * row.fields().size()) {
      return labels.fields().isEmpty()
          ? expressions.fill("to_jsonb(#)", List.of(value))
          : expressions.fill("meridian_call('to_json', #, #)", List.of(value, labels));
    }
    return IntStream.range(0, row.fields().size())
        .mapToObj(
            i ->
                expressions.print(labels.fields().get(2 * i))
                    + ", "
                    + (row.fields().get(i) instanceof Expr.Row inner
                            && labels.fields().get(2 * i + 1) instanceof Expr.Row innerLabels
                        ? json(inner, innerLabels)
                        : expressions.print(row.fields().get(i))))
        .collect(Collectors.joining(", ", "jsonb_build_object(", ")"));
  }

  private String withKeywords(Expr.Call call, String layout) {
    String plain = layout.replace(" NULL ON NULL", "").replaceAll(" (:|,|VALUE)", ",");
    boolean keepsNulls = layout.isEmpty() || layout.endsWith("NULL ON NULL");
    if (call.name().equals("listagg")) {
      return "string_agg("
          + expressions.fill(plain, call.arguments())
          + queries.order(" ORDER BY ", call.clauses().withinGroup())
          + ")";
    }
    boolean isSame =
        call.name().startsWith("json_array")
            ? keepsNulls
            : call.name().startsWith("json_object") && plain.matches("[#, ]*");
    return (isSame ? FORMS.get(call.name()) : call.name())
        + "("
        + expressions.fill(isSame ? plain : layout, call.arguments())
        + ")";
  }

  /// H2's fields of a second are integers that exclude the larger units.
  private String extract(String field, String value) {
    String call = "EXTRACT(" + field + " FROM " + value + ")";
    return switch (expressions.isSource() ? "" : field) {
      case "second" -> "trunc(" + call + ")";
      case "millisecond" -> "(trunc(" + call + ") % 1000)";
      case "microsecond" -> "(" + call + " % 1000000)";
      default -> call;
    };
  }

  private static String field(String ofH2) {
    return switch (ofH2.toUpperCase(Locale.ROOT)) {
      case "ISO_WEEK" -> "week";
      case "ISO_WEEK_YEAR" -> "isoyear";
      case "ISO_DAY_OF_WEEK" -> "isodow";
      case "DAY_OF_YEAR" -> "doy";
      default -> ofH2.toLowerCase(Locale.ROOT);
    };
  }

  private static boolean isArray(Expr value) {
    return value instanceof Expr.Array
        || (value instanceof Expr.Cast cast && cast.type().dimensions() > 0);
  }

  /// Whether a call is that of a library function whose name matches a pattern.
  static boolean isLibraryCall(Expr.Call call, String names) {
    return call.name().equals("meridian_call")
        && !call.arguments().isEmpty()
        && call.arguments().getFirst() instanceof Expr.Literal name
        && name.token().value().matches(names);
  }
}
