package meridian.sql.engine.schema;

import static meridian.sql.engine.types.TextType.BPCHAR;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.sql.catalog.CollateClause;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.engine.functions.Types;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.CitextType;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.EnumType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Tokens;
import meridian.sql.syntax.TypeName;

/// Converts between the engine's types and the two texts that describe a stored column's type: one
/// for its encoding, such as `CHARACTER VARYING(20)`, and the declared type, which tells apart the
/// types that share an encoding.
public final class ColumnTypes {
  private static final Pattern ARRAY = Pattern.compile(" ARRAY(\\[\\d+])?$");
  private static final Pattern SIZE = Pattern.compile("\\((\\d+)(?:, ?(-?\\d+))?\\)");

  /// PostgreSQL's limits. No stored number has more digits, and no row holds a longer text.
  private static final int DIGITS_MAX = 1_000;

  private static final int LENGTH_MAX = 10_485_760;
  private static final int FRACTION_DIGITS_MAX = 6;
  private static final int REAL_BITS = 24;
  private static final String ROW = "ROW(";

  private ColumnTypes() {}

  static boolean isArray(String encoding) {
    return ARRAY.matcher(encoding).find();
  }

  /// Returns the built-in type of a column, as a field without a name.
  public static Field of(String encoding, String declared) {
    Field element =
        element(
            ARRAY.matcher(encoding).replaceFirst(""),
            declared.toLowerCase(Locale.ROOT).replace(ColumnDeclaration.SCHEMA, ""));
    Field field =
        isArray(encoding) ? new Field("", element.type().array(), element.modifier()) : element;
    return field.collated(CollateClause.nameIn(declared));
  }

  private static Field element(String encoding, String declared) {
    if (encoding.startsWith(ROW)) {
      return composite(encoding.substring(ROW.length(), encoding.length() - 1), declared);
    }
    Matcher size = SIZE.matcher(encoding);
    Optional<Integer> precision =
        size.find() ? Optional.of(Integer.valueOf(size.group(1))) : Optional.empty();
    int scale =
        precision.isPresent() && size.group(2) != null ? Integer.parseInt(size.group(2)) : 0;
    return switch (size.replaceFirst("")) {
      case "BOOLEAN" -> field("bool");
      case "SMALLINT" -> field("int2");
      case "INTEGER" -> field("int4");
      case "BIGINT" -> field("int8");
      case "NUMERIC", "DECIMAL" ->
          field("numeric", Math.min(precision.orElse(DIGITS_MAX), DIGITS_MAX), scale);
      case "DECFLOAT" -> field("numeric");
      case "REAL" -> field("float4");
      case "DOUBLE PRECISION" -> field("float8");
      case "FLOAT" ->
          field(precision.filter(bits -> bits <= REAL_BITS).isPresent() ? "float4" : "float8");
      case "CHARACTER" -> field("bpchar", precision.orElse(1));
      case "CHARACTER VARYING" -> text(precision.filter(length -> length <= LENGTH_MAX), declared);
      case "BINARY", "BINARY VARYING" -> field("bytea");
      case "JSON" -> field(declared.matches("\"?json\\b.*") ? "json" : "jsonb");
      case "CITEXT" -> new Field("", CitextType.ENCODING);
      case "UUID" -> field("uuid");
      case "DATE" -> field("date");
      case "TIME" -> time("time", precision.orElse(0), declared);
      case "TIMESTAMP" -> time("timestamp", precision.orElse(FRACTION_DIGITS_MAX), declared);
      case "TIMESTAMP WITH TIME ZONE" ->
          time("timestamptz", precision.orElse(FRACTION_DIGITS_MAX), declared);
      default -> named(encoding);
    };
  }

  /// Splits the encodings of the attributes at the commas outside all parentheses.
  private static Field composite(String list, String declared) {
    var fields = new ArrayList<Field>();
    for (int start = 0, end = 0, depth = 0; !list.isEmpty() && end <= list.length(); end++) {
      char next = end < list.length() ? list.charAt(end) : ',';
      depth += next == '(' ? 1 : next == ')' ? -1 : 0;
      if (next == ',' && depth == 0) {
        fields.add(of(list.substring(start, end).strip(), declared));
        start = end + 1;
      }
    }
    return new Field("", RecordType.of(fields));
  }

  private static Field text(Optional<Integer> length, String declared) {
    if (declared.matches("(inet|cidr)\\b.*")) {
      return field(declared.startsWith("inet") ? "inet" : "cidr");
    }
    return length
        .map(limit -> field("varchar", limit))
        .orElseGet(() -> field(declared.matches(".*(varchar|varying).*") ? "varchar" : "text"));
  }

  private static Field time(String name, int digits, String declared) {
    return digits < FRACTION_DIGITS_MAX || declared.contains("(6)")
        ? field(name, Math.min(digits, FRACTION_DIGITS_MAX))
        : field(name);
  }

  /// The types that are new in format 5 have PostgreSQL's names.
  private static Field named(String encoding) {
    TypeName type = parse(encoding);
    return field(type.name(), type.modifiers().toArray(Integer[]::new));
  }

  public static TypeName parse(String text) {
    var in = new Tokens(Lexer.tokens(text));
    TypeName type = TypeName.parse(in);
    in.expectEnd();
    return type;
  }

  private static Field field(String name, Integer... modifiers) {
    Type<?> type =
        Types.named(name)
            .orElseThrow(
                () -> SqlError.unsupported("the stored type " + name, "upgrade this program"));
    return new Field(
        "", type, modifiers.length == 0 ? NO_MODIFIER : type.modifier(List.of(modifiers)));
  }

  /// Returns the text for the encoding of a type, which may be a user's.
  public static String encoding(Type<?> type, int modifier) {
    if (type instanceof DomainType<?> domain) {
      return encoding(domain.base(), domain.baseModifier());
    }
    if (type instanceof ArrayType array && array.element().category() != Category.ARRAY) {
      return encoding(array.element(), modifier) + " ARRAY";
    }
    if (type instanceof RecordType record && Oids.isOfUserType(type.oid())) {
      return record.fields().orElseThrow().stream()
          .map(field -> encoding(field.type(), field.modifier()))
          .collect(Collectors.joining(", ", ROW, ")"));
    }
    if (type instanceof CitextType) {
      return "CITEXT";
    }
    if (type instanceof EnumType) {
      return "CHARACTER VARYING";
    }
    if (!Types.SCALARS.contains(type)) {
      throw SqlError.unsupported("a column of type " + type, "store the value as text or jsonb");
    }
    String name = declared(type, modifier);
    String upper = name.toUpperCase(Locale.ROOT);
    return switch (type.name()) {
      case "bool",
          "int2",
          "int4",
          "int8",
          "float4",
          "float8",
          "uuid",
          "date",
          "varchar",
          "timestamptz" ->
          upper;
      case "text", "inet", "cidr" -> "CHARACTER VARYING";
      case "bpchar" -> modifier == NO_MODIFIER ? name : upper;
      case "numeric" -> modifier == NO_MODIFIER ? "DECFLOAT" : upper.replace(",", ", ");
      case "bytea" -> "BINARY VARYING";
      case "json", "jsonb" -> "JSON";
      case "time" -> modifier == NO_MODIFIER ? "TIME(6)" : upper.replace(" WITHOUT TIME ZONE", "");
      case "timestamp" -> upper.replace(" WITHOUT TIME ZONE", "");
      default -> name;
    };
  }

  /// Returns a built-in type's name in SQL.
  public static String declared(Type<?> type, int modifier) {
    if (type instanceof ArrayType array) {
      return declared(array.element(), modifier) + "[]";
    }
    // Without a length, `character` would mean a length of 1.
    return modifier != NO_MODIFIER
        ? type.sqlName(modifier)
        : type.equals(BPCHAR) ? type.name() : type.sqlName();
  }

  /// Returns the type of an array's elements, and any other type itself.
  public static Type<?> element(Type<?> type) {
    return type instanceof ArrayType array ? array.element() : type;
  }

  /// Returns the name of a type's default operator class.
  public static String operatorClass(Type<?> type) {
    String family =
        switch (type) {
          case ArrayType _ -> "array";
          case EnumType _ -> "enum";
          case RecordType _ -> "record";
          default -> type.name().replace("varchar", "text").replace("cidr", "inet");
        };
    return family + "_ops";
  }
}
