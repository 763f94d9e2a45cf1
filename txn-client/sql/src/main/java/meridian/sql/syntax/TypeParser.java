package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import meridian.sql.syntax.Token.Category;

/// Parses a type. The standard's spellings become the names in `pg_type`.
record TypeParser(Tokens in) {
  private static final Set<String> KEYWORDS =
      Token.words(
          """
      SMALLINT INT INTEGER BIGINT REAL FLOAT DEC DECIMAL NUMERIC BOOLEAN BIT CHAR CHARACTER NCHAR
      NATIONAL VARCHAR TIME TIMESTAMP INTERVAL
      """);

  // An interval's first modifier has a bit for each of its fields.
  private static final List<String> FIELDS =
      List.of("YEAR", "MONTH", "DAY", "HOUR", "MINUTE", "SECOND");
  private static final List<Integer> FIELD_BITS = List.of(2, 1, 3, 10, 11, 12);
  private static final int ALL_FIELDS = 0x7FFF;

  private static final int REAL_BITS = 24;
  private static final int DOUBLE_BITS = 53;

  boolean isAtKeyword() {
    return in.peek().isAny(KEYWORDS) || in.is("DOUBLE", "PRECISION");
  }

  TypeName type() {
    TypeName element = element(false);
    boolean hasKeyword = in.take("ARRAY");
    int brackets = 0;
    for (; !(hasKeyword && brackets > 0) && in.take("["); brackets++) {
      if (hasKeyword || !in.is("]")) {
        integer(); // PostgreSQL ignores the size too
      }
      in.expect("]");
    }
    int dimensions = hasKeyword ? 1 : brackets;
    return new TypeName(element.parts(), element.modifiers(), dimensions);
  }

  /// Reads a type without array dimensions.
  ///
  /// @param isOfLiteral whether a string follows, for which `char` has no default length
  TypeName element(boolean isOfLiteral) {
    if (!isAtKeyword()) {
      if (!Keywords.isFunctionName(in.peek())) {
        throw in.expected("a type");
      }
      in.typeOffsets.add(in.offset());
      List<String> parts = in.dottedLabels();
      return new TypeName(parts, modifiers(), 0);
    }
    String keyword = in.next().key();
    return switch (keyword) {
      case "SMALLINT" -> builtIn("int2", List.of());
      case "INT", "INTEGER" -> builtIn("int4", List.of());
      case "BIGINT" -> builtIn("int8", List.of());
      case "REAL" -> builtIn("float4", List.of());
      case "BOOLEAN" -> builtIn("bool", List.of());
      case "DOUBLE" -> {
        in.next();
        yield builtIn("float8", List.of());
      }
      case "FLOAT" -> floating(size().stream().findFirst().orElse(DOUBLE_BITS));
      case "DEC", "DECIMAL", "NUMERIC" -> builtIn("numeric", modifiers());
      case "BIT" -> builtIn(in.take("VARYING") ? "varbit" : "bit", modifiers());
      case "TIME", "TIMESTAMP" -> {
        List<Integer> precision = size();
        boolean hasZone = in.takeAny("WITH TIME ZONE", "WITHOUT TIME ZONE").startsWith("WITH ");
        yield builtIn(Lexer.folded(keyword) + (hasZone ? "tz" : ""), precision);
      }
      case "INTERVAL" ->
          in.is("(")
              ? builtIn("interval", List.of(ALL_FIELDS, size().getFirst()))
              : intervalWithFields();
      default -> {
        if (keyword.equals("NATIONAL")) {
          in.expectAny("CHARACTER", "CHAR");
        }
        yield keyword.equals("VARCHAR") || in.take("VARYING")
            ? builtIn("varchar", size())
            : builtIn("bpchar", in.is("(") || isOfLiteral ? size() : List.of(1));
      }
    };
  }

  /// Reads fields such as `DAY TO SECOND(3)`, if they come next.
  TypeName intervalWithFields() {
    int first = FIELDS.indexOf(in.peek().key());
    if (first < 0) {
      return builtIn("interval", List.of());
    }
    in.next();
    int last = first;
    if (in.take("TO")) {
      last = FIELDS.indexOf(in.peek().key());
      int day = FIELDS.indexOf("DAY");
      if (last <= first || (first < day) != (last < day)) {
        throw in.unexpected();
      }
      in.next();
    }
    var modifiers = new ArrayList<Integer>();
    modifiers.add(FIELD_BITS.subList(first, last + 1).stream().mapToInt(bit -> 1 << bit).sum());
    if (FIELDS.get(last).equals("SECOND")) {
      modifiers.addAll(size());
    }
    return builtIn("interval", modifiers);
  }

  private static TypeName floating(int bits) {
    if (bits < 1 || bits > DOUBLE_BITS) {
      throw new SqlError("22023", "precision for type float must be between 1 and 53 bits");
    }
    return builtIn(bits <= REAL_BITS ? "float4" : "float8", List.of());
  }

  static TypeName builtIn(String name, List<Integer> modifiers) {
    return new TypeName(List.of("pg_catalog", name), modifiers, 0);
  }

  /// Reads one unsigned number in parentheses, if it comes next.
  List<Integer> size() {
    return in.is("(") ? List.of(in.enclosed(this::integer)) : List.of();
  }

  private List<Integer> modifiers() {
    if (in.is("(") && Keywords.isColumnName(in.peek(1))) {
      throw SqlError.unsupported("a name as the modifier of a type", "write a number")
          .at(in.offset());
    }
    return in.is("(")
        ? in.enclosed(() -> in.list(() -> in.take("-") ? -integer() : integer()))
        : List.of();
  }

  private int integer() {
    String digits = in.peek().value();
    if (!in.is(Category.NUMBER)
        || !digits.matches("\\d{1,10}")
        || Long.parseLong(digits) > Integer.MAX_VALUE) {
      throw in.expected("an integer");
    }
    return Integer.parseInt(in.next().value());
  }
}
