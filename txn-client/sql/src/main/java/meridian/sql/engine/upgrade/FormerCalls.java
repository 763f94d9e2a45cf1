package meridian.sql.engine.upgrade;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.engine.upgrade.former.Expr;
import meridian.sql.syntax.Token;

/// Prints the calls of H2's dialect in PostgreSQL's, mostly by `calls.txt`.
record FormerCalls(FormerText text) {
  private static final Pattern ARGUMENT = Pattern.compile("\\$(\\d)");
  private static final Map<String, String> FORMS = forms();

  private static Map<String, String> forms() {
    try (InputStream in = requireNonNull(FormerCalls.class.getResourceAsStream("calls.txt"))) {
      var forms = new HashMap<String, String>();
      new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("--"))
          .map(line -> line.split(" = ", 2))
          .forEach(
              sides -> Stream.of(sides[0].split(" ")).forEach(name -> forms.put(name, sides[1])));
      return forms;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /// Whether a call is that of a function of the old engine's library whose name matches a pattern.
  static boolean isLibraryCall(Expr.Call call, String names) {
    return call.name().equals("meridian_call") && constant(call).matches(names);
  }

  /// Returns the first argument if it is a literal, as one that names a function, a type or a field
  /// is.
  static String constant(Expr.Call call) {
    return call.arguments().stream().findFirst().orElse(null) instanceof Expr.Literal literal
        ? literal.token().value()
        : "";
  }

  String print(Expr.Call call) {
    Expr.Clauses clauses = call.clauses();
    if (!clauses.options().isBlank()) {
      throw FormerText.untranslatable(clauses.options());
    }
    var queries = new FormerQueries(text);
    return head(call, queries)
        + (clauses.withinGroup().isEmpty() || call.name().equals("listagg")
            ? ""
            : queries.order(" WITHIN GROUP (ORDER BY ", clauses.withinGroup()) + ")")
        + clauses.filter().map(test -> " FILTER (WHERE " + text.print(test) + ")").orElse("")
        + clauses.over().map(window -> " OVER " + queries.window(window)).orElse("");
  }

  private String head(Expr.Call call, FormerQueries queries) {
    List<Expr> arguments = call.arguments();
    if (call.layout().isPresent()) {
      return withKeywords(call, call.layout().get().strip(), queries);
    }
    if (call.clauses().isDistinct() || !call.clauses().order().isEmpty()) {
      return FORMS.getOrDefault(call.name(), call.name())
          + (call.clauses().isDistinct() ? "(DISTINCT " : "(")
          + text.list(arguments)
          + queries.order(" ORDER BY ", call.clauses().order())
          + ")";
    }
    if (arguments.isEmpty()) {
      return listed(call.name(), arguments);
    }
    String constant = constant(call);
    List<Expr> rest = arguments.subList(1, arguments.size());
    Expr last = arguments.getLast();
    return switch (call.name()) {
      case "meridian_call" -> listed(constant, rest);
      case "meridian_routine" -> function(constant) + "(" + text.list(rest) + ")";
      case "meridian_enum_range" -> "enum_range(NULL::" + text.names().split(constant).sql() + ")";
      case "meridian_domain", "meridian_enum", "meridian_enum_rank" ->
          "("
              + text.print(last)
              + ")::"
              + text.names().split(constant).sql()
              + (isArray(last) ? "[]" : "");
      case "extract" -> extract(field(constant), text.print(last));
      case "date_trunc" ->
          "date_trunc(" + Token.literal(field(constant)) + ", " + text.list(rest) + ")";
      case "datediff" -> {
        if (!constant.equalsIgnoreCase("DAY")) {
          throw FormerText.untranslatable("DATEDIFF of " + constant);
        }
        yield text.fill("((#)::date - (#)::date)::bigint", rest.reversed());
      }
      case "dateadd" ->
          "("
              + text.print(last)
              + " + "
              + text.print(rest.getFirst())
              + (constant.equalsIgnoreCase("DAY")
                  ? "::integer)"
                  : " * " + Token.literal("1 " + constant) + "::interval)");
      // The old binder used this call to keep H2 from simplifying or misreading its operand.
      case "nullif" ->
          last instanceof Expr.Literal literal && literal.token().is("NULL")
              ? text.print(arguments.getFirst())
              : listed("nullif", arguments);

      default -> listed(call.name(), arguments);
    };
  }

  private String function(String signature) {
    return text.names()
        .of(
            new RoutineCatalog(text.names().stored())
                .withSignature(signature)
                .orElseThrow(() -> FormerText.untranslatable(signature)))
        .sql();
  }

  private String listed(String name, List<Expr> arguments) {
    boolean hasArray = !arguments.isEmpty() && isArray(arguments.getLast());
    String form =
        FORMS.getOrDefault(
            name + (hasArray ? "[]/" : "/") + arguments.size(),
            FORMS.get(name + "/" + arguments.size()));
    return form == null
        ? FORMS.getOrDefault(name, name) + "(" + text.list(arguments) + ")"
        : ARGUMENT
            .matcher(form)
            .replaceAll(
                found ->
                    Matcher.quoteReplacement(
                        text.print(arguments.get(Integer.parseInt(found.group(1)) - 1))));
  }

  private String withKeywords(Expr.Call call, String layout, FormerQueries queries) {
    String plain = layout.replace(" NULL ON NULL", "").replaceAll(" (:|,|VALUE)", ",");
    if (call.name().equals("listagg")) {
      return "string_agg("
          + text.fill(plain, call.arguments())
          + queries.order(" ORDER BY ", call.clauses().withinGroup())
          + ")";
    }
    boolean isSame =
        call.name().startsWith("json_array")
            ? layout.isEmpty() || layout.endsWith("NULL ON NULL")
            : call.name().startsWith("json_object") && plain.matches("[#, ]*");
    return (isSame ? FORMS.get(call.name()) : call.name())
        + "("
        + text.fill(isSame ? plain : layout, call.arguments())
        + ")";
  }

  /// H2's fields are integers, and those of a second exclude the larger units.
  private static String extract(String field, String value) {
    String call = "EXTRACT(" + field + " FROM " + value + ")";
    return switch (field) {
      case "epoch" -> call;
      case "second" -> "trunc(" + call + ")::integer";
      case "millisecond" -> "(trunc(" + call + ") % 1000)::integer";
      case "microsecond" -> "(" + call + " % 1000000)::integer";
      default -> call + "::integer";
    };
  }

  static String field(String ofH2) {
    return switch (ofH2.toUpperCase(Locale.ROOT)) {
      case "ISO_WEEK" -> "week";
      case "ISO_WEEK_YEAR" -> "isoyear";
      case "ISO_DAY_OF_WEEK" -> "isodow";
      case "DAY_OF_YEAR" -> "doy";
      // H2's weeks depend on the locale.
      case "WEEK" -> throw FormerText.untranslatable(ofH2);
      default -> ofH2.toLowerCase(Locale.ROOT);
    };
  }

  private static boolean isArray(Expr value) {
    return value instanceof Expr.Array
        || (value instanceof Expr.Cast cast && cast.type().dimensions() > 0);
  }
}
