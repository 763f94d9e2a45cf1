package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Kind.ASSIGNMENT_CAST;
import static meridian.sql.engine.functions.Overload.Kind.IMPLICIT_CAST;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.NetworkType.INET;
import static meridian.sql.engine.types.TextType.BPCHAR;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.TextType.VARCHAR;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import meridian.sql.engine.types.CitextType;
import meridian.sql.engine.types.Type;

/// The operators, functions and casts of the extension `citext`, version 1.6. They are declared
/// once, and get the type of a database when they are looked up.
public final class CitextFunctions {
  private static final CitextType CITEXT = CitextType.ENCODING;

  /// Some flags, with the flag that ignores case unless they ask to respect it.
  private static final String FLAGS = "regexp_replace(%s, '^([^c]*)$', '\\1i')";

  /// The text `b` as a regular expression.
  private static final String QUOTED = "regexp_replace(b::text, '([^a-zA-Z_0-9])', '\\\\\\1', 'g')";

  private static final Map<String, List<Overload>> BY_NAME =
      declare().stream().collect(Collectors.groupingBy(Overload::name));

  private CitextFunctions() {}

  private static List<Overload> declare() {
    var rows = new Rows();
    rows.comparisons(CITEXT);
    rows.minAndMax(CITEXT);
    for (Type<?> pattern : List.of(CITEXT, TEXT)) {
      for (String name : List.of("~", "!~", "~~", "!~~")) {
        rows.operator(name + " " + name + "*", CITEXT, pattern)
            .add(BOOL, body(name + "*", TEXT, TEXT));
      }
    }

    // These are no relabelings, so that no plan takes a comparison of texts for one of citext.
    rows.cast(IMPLICIT_CAST, CITEXT).returns(TEXT, text -> text);
    rows.cast(IMPLICIT_CAST, CITEXT).returns(VARCHAR, text -> text);
    for (Type<?> source : List.of(BPCHAR, BOOL, INET)) {
      rows.cast(ASSIGNMENT_CAST, source).add(CITEXT, body("text", source));
    }

    declarePatterns(rows);
    rows.function("strpos", CITEXT, CITEXT).means(INT4, "strpos(lower(a::text), lower(b::text))");
    rows.function("replace", CITEXT, CITEXT, CITEXT)
        .means(TEXT, "regexp_replace(a::text, " + QUOTED + ", c::text, 'gi')");
    rows.function("split_part", CITEXT, CITEXT, INT4)
        .means(TEXT, "(regexp_split_to_array(a::text, " + QUOTED + ", 'i'))[c]");

    var missing = new Body.Missing();
    rows.function("translate", CITEXT, CITEXT, TEXT).add(TEXT, missing);
    rows.operator("~<~ ~<=~ ~>~ ~>=~", CITEXT, CITEXT).add(BOOL, missing);
    rows.function(
            "citext_eq citext_ne citext_lt citext_le citext_gt citext_ge citext_cmp citext_smaller citext_larger",
            CITEXT,
            CITEXT)
        .add(BOOL, missing);
    rows.function("citext_hash", CITEXT).add(INT4, missing);
    return rows.toList();
  }

  private static void declarePatterns(Rows rows) {
    Map.<String, Type<?>>of(
            "regexp_match",
            TEXT.array(),
            "regexp_matches",
            TEXT.array(),
            "regexp_split_to_array",
            TEXT.array(),
            "regexp_split_to_table",
            TEXT)
        .forEach(
            (name, result) -> {
              rows.function(name, CITEXT, CITEXT).means(result, name + "(a::text, b::text, 'i')");
              rows.function(name, CITEXT, CITEXT, TEXT)
                  .means(result, name + "(a::text, b::text, " + FLAGS.formatted("c") + ")");
            });
    rows.function("regexp_replace", CITEXT, CITEXT, TEXT)
        .means(TEXT, "regexp_replace(a::text, b::text, c, 'i')");
    rows.function("regexp_replace", CITEXT, CITEXT, TEXT, TEXT)
        .means(TEXT, "regexp_replace(a::text, b::text, c, " + FLAGS.formatted("d") + ")");
  }

  private static Body body(String name, Type<?>... parameters) {
    return FunctionTable.named(name).stream()
        .filter(row -> row.parameters().equals(List.of(parameters)))
        .findFirst()
        .orElseThrow()
        .body();
  }

  /// Whether the extension has an operator or a function of this name.
  public static boolean has(String name) {
    return BY_NAME.getOrDefault(name, List.of()).stream().anyMatch(row -> !row.kind().isCast());
  }

  /// Returns the rows of every kind that have this name.
  public static List<Overload> named(String name, CitextType type) {
    UnaryOperator<Type<?>> own = one -> one.equals(CITEXT) ? type : one;
    return BY_NAME.getOrDefault(name, List.of()).stream()
        .map(
            row ->
                new Overload(
                    row.kind(),
                    row.name(),
                    row.parameters().stream().<Type<?>>map(own).toList(),
                    own.apply(row.result()),
                    row.volatility(),
                    row.isStrict(),
                    row.isVariadic(),
                    row.parameterNames(),
                    row.defaults(),
                    row.body()))
        .toList();
  }
}
