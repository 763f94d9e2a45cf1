package meridian.sql.engine;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.OidType.OID;
import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.PseudoType.ANYARRAY;
import static meridian.sql.engine.types.PseudoType.ANYCOMPATIBLEARRAY;
import static meridian.sql.engine.types.PseudoType.ANYENUM;
import static meridian.sql.engine.types.RecordType.RECORD;
import static meridian.sql.engine.types.TextType.TEXT;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.functions.Overload.Kind;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.PseudoType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Token;

/// Writes one random query around an expression.
///
/// A value is written as a constant or as a column, so that both folding and compiled code are
/// judged. Now and then it is untyped or has another type, which tests overload resolution.
final class ExpressionGenerator {
  /// The scalar functions whose value can be compared exactly.
  private static final List<Overload> NESTABLE =
      FunctionTable.SELF_CONTAINED_ROWS.stream().filter(ExpressionGenerator::canNest).toList();

  private static final Map<Type<?>, List<Overload>> BY_RESULT =
      NESTABLE.stream().collect(Collectors.groupingBy(Overload::result));

  private static final List<String> COMPARISONS = List.of("=", "<>", "<", "<=", ">", ">=");

  private static final Map<String, List<String>> MODIFIERS =
      Map.of(
          "numeric", List.of("(5,2)", "(3)", "(2,-1)", "(2,4)", "(38,10)"),
          "varchar", List.of("(1)", "(3)"),
          "bpchar", List.of("(1)", "(5)"),
          "timestamp", List.of("(0)", "(3)"),
          "timestamptz", List.of("(0)", "(2)"),
          "time", List.of("(0)", "(3)"),
          "interval", List.of("(0)", " day", " hour to second(1)", " year to month"));

  private final RandomGenerator random;
  private final List<String> columns = new ArrayList<>();
  private boolean mayUseColumns = true;

  ExpressionGenerator(RandomGenerator random) {
    this.random = random;
  }

  /// Whether two servers can give the same value for a call.
  static boolean isComparable(Overload row) {
    return row.volatility() != Overload.Volatility.VOLATILE
        && !(row.parameters().isEmpty() && row.result().category() == Category.STRING);
  }

  /// Whether PostgreSQL leaves the result to its C library, whose last bits vary among systems.
  static boolean isApproximate(Overload row) {
    return row.result().equals(FLOAT8)
        && row.name().matches("a?(sin|cos|tan|cot)[h2]?|exp|ln|log(10)?|pow(er)?|\\^|cbrt|\\|\\|/");
  }

  /// Untyped arguments can turn a call into one of any other row that has its name.
  private static boolean canNest(Overload row) {
    return isComparable(row)
        && FunctionTable.named(row.name()).stream().noneMatch(ExpressionGenerator::isApproximate)
        && !(row.body() instanceof Body.Aggregate
            || row.body() instanceof Body.Window
            || row.body() instanceof Body.SetReturning);
  }

  /// Calls one row of the function table.
  String callOf(Overload row) {
    if (row.body() instanceof Body.Aggregate || row.body() instanceof Body.Window) {
      return overRows(row);
    }
    String call = call(row, anyType(), 0);
    return row.body() instanceof Body.SetReturning ? select(call) + " LIMIT 20" : select(call);
  }

  String nested() {
    return select(expression(anyType(), 1 + random.nextInt(3)));
  }

  /// Reads a damaged text form.
  String input() {
    Type<?> type = pick(Samples.TYPES);
    Type<?> chosen = oneIn(4) && !Samples.all(type.array()).isEmpty() ? type.array() : type;
    return select(
        Token.literal(Samples.mutated(chosen, random))
            + (oneIn(2) ? "::text::" : "::")
            + typeName(chosen));
  }

  /// Calls a name with arguments of any types.
  String resolution() {
    Overload row = pick(NESTABLE);
    return select(
        write(
            row,
            row.parameters().stream()
                .map(_ -> oneIn(4) ? untyped(anyType()) : constant(anyType()))
                .toList()));
  }

  private String select(String expression) {
    return "SELECT "
        + expression
        + (columns.isEmpty() ? "" : " FROM (SELECT " + String.join(", ", columns) + " OFFSET 0) t");
  }

  private String overRows(Overload row) {
    mayUseColumns = false;
    Type<?> element = anyType();
    List<Type<?>> types =
        row.parameters().stream().<Type<?>>map(type -> actual(type, element)).toList();
    var rows = new StringJoiner(", ");
    int count = 1 + random.nextInt(5);
    for (int n = 0; n < count; n++) {
      var values = new ArrayList<>(List.of("" + n, "" + random.nextInt(3)));
      IntStream.range(0, types.size()).forEach(i -> values.add(argument(row, i, types.get(i))));
      rows.add("(" + String.join(", ", values) + ")");
    }
    List<String> names =
        IntStream.range(0, types.size()).mapToObj(i -> "column" + (i + 3)).toList();
    String arguments = String.join(", ", names);
    String call;
    if (row.body() instanceof Body.OrderedSet) {
      call =
          "%s(%s) WITHIN GROUP (ORDER BY %s%s)"
              .formatted(
                  row.name(),
                  types.size() > 1 ? argument(row, 0, types.getFirst()) : "",
                  names.getLast(),
                  oneIn(3) ? " DESC" : "");
    } else if (row.body() instanceof Body.Window) {
      call =
          "%s(%s) OVER (ORDER BY column2%s)"
              .formatted(row.name(), arguments, oneIn(2) ? ", column1" : "");
    } else {
      call =
          row.name()
              + "("
              + (names.isEmpty() ? "*" : arguments + (oneIn(4) ? " ORDER BY column1 DESC" : ""))
              + ")";
    }
    return "SELECT "
        + call
        + " FROM (VALUES "
        + rows
        + ") t"
        + (oneIn(15) ? " WHERE column1 < 0" : "");
  }

  private String expression(Type<?> type, int depth) {
    if (depth <= 0) {
      return leaf(constant(type));
    }
    List<Overload> rows = BY_RESULT.getOrDefault(type, List.of());
    if (!rows.isEmpty() && !oneIn(3)) {
      return call(pick(rows), anyType(), depth - 1);
    }
    return type.equals(BOOL) && !oneIn(4) ? predicate(anyType(), depth - 1) : form(type, depth - 1);
  }

  /// An expression that is usually of this type.
  private String about(Type<?> type, int depth) {
    return switch (random.nextInt(12)) {
      case 0 -> untyped(type);
      case 1, 2 ->
          expression(
              pick(
                  Samples.TYPES.stream()
                      .filter(
                          other ->
                              other.category() == type.category()
                                  || oneIn(30)
                                  || other.equals(TEXT))
                      .toList()),
              depth);
      default -> expression(type, random.nextInt(depth + 1));
    };
  }

  private String form(Type<?> type, int depth) {
    Supplier<String> value = () -> about(type, depth);
    Type<?> other = anyType();
    return switch (random.nextInt(9)) {
      case 0 ->
          "CASE WHEN %s THEN %s%s END"
              .formatted(about(BOOL, depth), value.get(), oneIn(3) ? "" : " ELSE " + value.get());
      case 1 ->
          "CASE %s WHEN %s THEN %s ELSE %s END"
              .formatted(about(other, depth), about(other, 0), value.get(), value.get());
      case 2 -> pick(List.of("coalesce", "greatest", "least")) + "(" + several(value) + ")";
      case 3 -> "nullif(%s, %s)".formatted(value.get(), value.get());
      case 4 -> "(ROW(1, %s)).f2".formatted(expression(type, depth));
      case 5 ->
          type instanceof ArrayType array
              ? "ARRAY[" + several(oneIn(4) ? value : () -> about(array.element(), depth)) + "]"
              : "(%s)[%s]".formatted(expression(type.array(), depth), subscript());
      case 6 ->
          type instanceof ArrayType
              ? "(%s)[%s:%s]%s"
                  .formatted(
                      expression(type, depth),
                      oneIn(3) ? "" : subscript(),
                      oneIn(3) ? "" : subscript(),
                      oneIn(4) ? "[" + subscript() + "]" : "")
              : "(%s)::%s".formatted(expression(other, depth), typeName(type));
      default -> "(%s)::%s".formatted(value.get(), typeName(type));
    };
  }

  private String predicate(Type<?> type, int depth) {
    Supplier<String> value = () -> about(type, depth);
    String not = oneIn(3) ? "NOT " : "";
    Supplier<String> row = () -> "ROW(%s, %s)".formatted(value.get(), about(INT4, 0));
    return "("
        + switch (random.nextInt(11)) {
          case 0 -> not + about(BOOL, depth) + pick(List.of(" AND ", " OR ")) + about(BOOL, depth);
          case 1 -> (oneIn(3) ? row : value).get() + " IS " + not + "NULL";
          case 2 -> about(BOOL, depth) + " IS " + not + pick(List.of("TRUE", "FALSE", "UNKNOWN"));
          case 3 -> value.get() + " IS " + not + "DISTINCT FROM " + value.get();
          case 4 ->
              "%s %sBETWEEN %s%s AND %s"
                  .formatted(
                      value.get(), not, oneIn(3) ? "SYMMETRIC " : "", value.get(), value.get());
          case 5 -> "%s %sIN (%s)".formatted(value.get(), not, several(value));
          case 6 ->
              "%s %s %s (%s)"
                  .formatted(
                      value.get(),
                      pick(COMPARISONS),
                      pick(List.of("ANY", "ALL")),
                      about(type.hasArray() ? type.array() : type, depth));
          case 7 -> row.get() + " " + pick(COMPARISONS) + " " + row.get();
          case 8 ->
              row.get()
                  + " "
                  + pick(COMPARISONS)
                  + " "
                  + leaf(row.get().replaceAll("\\bc\\d+\\b", "NULL") + "::record");
          default -> value.get() + " " + pick(COMPARISONS) + " " + value.get();
        }
        + ")";
  }

  private String call(Overload row, Type<?> element, int depth) {
    var arguments = new ArrayList<String>();
    int count = row.parameters().size() - random.nextInt(row.defaults().size() + 1);
    for (int i = 0; i < count + (row.isVariadic() ? random.nextInt(4) : 0); i++) {
      int position = Math.min(i, row.parameters().size() - 1);
      Type<?> declared = row.parameters().get(position);
      boolean isSpread = row.isVariadic() && position == row.parameters().size() - 1;
      Type<?> type =
          isSpread && declared instanceof ArrayType array
              ? array.element()
              : actual(declared, element);
      arguments.add(
          oneIn(8) || (depth > 0 && !oneIn(3))
              ? about(type, depth)
              : leaf(argument(row, position, type)));
    }
    return write(row, arguments);
  }

  private static String write(Overload row, List<String> arguments) {
    if (row.kind() == Kind.FUNCTION) {
      return Identifiers.quoteIdent(row.name()) + "(" + String.join(", ", arguments) + ")";
    }
    if (row.kind().isCast()) {
      return "(" + arguments.getFirst() + ")::" + Identifiers.quoteIdent(row.name());
    }
    return "("
        + (arguments.size() > 1 ? arguments.getFirst() + " " : "")
        + row.name()
        + " "
        + arguments.getLast()
        + ")";
  }

  private Type<?> actual(Type<?> declared, Type<?> element) {
    if (declared.equals(ANYARRAY) || declared.equals(ANYCOMPATIBLEARRAY)) {
      return element.hasArray() ? element.array() : element;
    }
    if (declared.equals(ANYENUM) || declared.equals(RECORD)) {
      return declared.equals(RECORD) ? TestCatalog.PAIR : TestCatalog.MOOD;
    }
    if (declared.equals(ANY)) {
      return anyType();
    }
    return declared instanceof PseudoType
        ? (element instanceof ArrayType array && !oneIn(5) ? array.element() : element)
        : declared;
  }

  private String argument(Overload row, int position, Type<?> type) {
    List<String> special = Samples.forArgument(row.name(), position + 1, type);
    return special.isEmpty() || oneIn(6) ? constant(type) : typed(pick(special), type);
  }

  /// Returns a value as it is, or as a column that holds it.
  private String leaf(String value) {
    if (!mayUseColumns || oneIn(2)) {
      return value;
    }
    columns.add(value + " AS c" + columns.size());
    return "c" + (columns.size() - 1);
  }

  private String constant(Type<?> type) {
    List<String> samples = Samples.valid(type);
    if (oneIn(12)) {
      return "NULL::" + plainName(type);
    }
    if (type instanceof ArrayType array && (samples.isEmpty() || oneIn(2))) {
      return "ARRAY["
          + (oneIn(8) ? "" : several(() -> constant(array.element())))
          + "]::"
          + plainName(type);
    }
    assertFalse(samples.isEmpty(), () -> "add samples of the type " + type.name());
    return typed(
        type.category() == Category.NUMERIC && oneIn(3) ? number(type) : pick(samples), type);
  }

  private String number(Type<?> type) {
    if (type instanceof IntegerType || type.base().equals(INT4) || type.equals(OID)) {
      return "" + random.nextInt(-3, 30);
    }
    return BigDecimal.valueOf(random.nextLong() >> random.nextInt(30, 63), random.nextInt(-2, 12))
        .toPlainString();
  }

  private static String typed(String text, Type<?> type) {
    return Token.literal(text) + "::" + plainName(type);
  }

  private String untyped(Type<?> type) {
    List<String> samples = Samples.valid(type);
    if (samples.isEmpty() || oneIn(4)) {
      return "NULL";
    }
    String text = pick(samples);
    return type.category() == Category.NUMERIC && text.matches("-?\\d+(\\.\\d+)?") && oneIn(2)
        ? "(" + text + ")"
        : Token.literal(text);
  }

  private String subscript() {
    return oneIn(8) ? about(INT4, 0) : "" + random.nextInt(-1, 4);
  }

  private static String plainName(Type<?> type) {
    return type instanceof ArrayType array ? plainName(array.element()) + "[]" : type.name();
  }

  private String typeName(Type<?> type) {
    if (type instanceof ArrayType array) {
      return typeName(array.element()) + "[]";
    }
    return plainName(type)
        + (MODIFIERS.containsKey(type.name()) && oneIn(2) ? pick(MODIFIERS.get(type.name())) : "");
  }

  private Type<?> anyType() {
    Type<?> type = oneIn(3) ? pick(List.of(INT4, TEXT, NUMERIC, BOOL)) : pick(Samples.TYPES);
    return oneIn(6) ? type.array() : type;
  }

  private String several(Supplier<String> item) {
    return Stream.generate(item)
        .limit(oneIn(20) ? 9 : 1 + random.nextInt(3))
        .collect(Collectors.joining(", "));
  }

  private boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  private <T> T pick(List<? extends T> items) {
    return items.get(random.nextInt(items.size()));
  }
}
