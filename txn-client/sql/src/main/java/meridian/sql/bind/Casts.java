package meridian.sql.bind;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Literals;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.TypeName;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Explicit conversions.
record Casts(Binder binder) {
  /// PostgreSQL's types that no value can have.
  private static final Set<String> MISSING_TYPES =
      Token.words(
          "macaddr xml point polygon varbit hstore citext int4range int8range numrange daterange tsrange tstzrange");

  Type resolve(TypeName written) {
    TypeName name = binder.domains.base(written);
    Type type =
        switch (name.name()) {
          case "regclass", "regtype", "regnamespace", "regrole", "oid", "name" ->
              binder.isGateway()
                  ? Type.of(Kind.valueOf(name.name().toUpperCase(Locale.ROOT)))
                  : ofH2(name.element());

          case "text" -> Type.TEXT;
          case "inet" -> Type.INET;
          case "cidr" -> Type.of(Kind.CIDR);
          case "\"char\"" -> binder.isGateway() ? Type.of(Kind.CHAR) : Type.TEXT;
          case "regproc", "regprocedure" -> binder.isGateway() ? Type.of(Kind.REGPROC) : Type.TEXT;

          case "smallserial", "serial2" -> Type.of(Kind.INT2);
          case "serial", "serial4" -> Type.INT4;
          case "bigserial", "serial8", "identity" -> Type.INT8;
          default -> name.element().equals("INTERVAL") ? Type.INTERVAL : named(name);
        };
    binder.spend((long) name.dimensions() * name.dimensions());
    for (int i = 0; i < name.dimensions(); i++) {
      type = type.array();
    }
    return type;
  }

  private Type named(TypeName name) {
    Optional<StoredNames.EnumLabels> found = binder.environment.names().enumType(name.parts());
    if (found.isPresent()) {
      return Type.ofEnum(found.get().name());
    }
    if (binder.isGateway() && MISSING_TYPES.contains(name.name())) {
      throw SqlError.unsupported("the type " + name.name(), "use text or jsonb");
    }
    return binder.isExactGateway() && name.element().matches("(?i)VARCHAR|CHAR\\w* VARYING")
        ? Type.VARCHAR
        : ofH2(name.element());
  }

  private Type ofH2(String name) {
    return binder.environment.describe("SELECT CAST(?1 AS " + name + ")").getFirst().type();
  }

  /// Binds a cast of the user's statement.
  Typed written(Typed value, TypeName name, boolean isLiteral) {
    Optional<StoredNames.Domain> domain = binder.domains.find(name);
    if (domain.isPresent()) {
      return binder.domains.checked(written(value, domain.get().base(), isLiteral), domain.get());
    }
    if (name.name().equals("regclass") && !binder.isGateway()) {
      // H2 would ignore the database in the name.
      value
          .literal()
          .filter(text -> text.indexOf('.') < text.lastIndexOf('.'))
          .ifPresent(binder::relationIn);
      return binder.typedByH2("(#::REGCLASS)", List.of(value));
    }
    if (name.name().equals("regproc") && !binder.isGateway()) {
      return text(value).wrapped("REPLACE(#, 'pg_catalog.', '')");
    }
    Type type = resolve(name);
    binder.parameters.expect(value, type);
    if (type.isCheckedText()) {
      return convert(value, type);
    }
    if (name.name().equals("character") && value.sql().startsWith("MERIDIAN_ENUM(")) {
      return value.cast(value.type()); // a dump has this for a cast to an enum
    }
    if (value.sql().startsWith("MERIDIAN_CALL(") || value.sql().startsWith("MERIDIAN_DOMAIN(")) {
      return value.cast(type);
    }
    if (type.kind() == Kind.BYTEA && !name.name().equals("bytea")) {
      return value.cast(type, name.sql()); // H2's binary types encode a text, rather than parse it
    }
    if (type.kind() == Kind.INTERVAL) {
      return interval(value, name, type, isLiteral);
    }
    if (type.kind() == Kind.TIME
        && (type.scale() < 6 || value.literal().orElse("").contains("59.999999"))
        && binder.isExactGateway()
        && binder.mayBeExtreme(value)) {
      Type exact = Type.of(Kind.TIME);
      return binder
          .library("time_for_rounding", exact, convert(value, exact), type.scale())
          .cast(type, name.sql());
    }
    if (type.kind().hasDate()
        && name.element().matches(".*\\([0-5]\\).*")
        && binder.isGateway()
        && binder.mayBeExtreme(value)) {
      Type exact = Type.of(type.kind());
      return binder
          .library("timestamp_for_rounding", exact, convert(value, exact))
          .cast(type, name.sql());
    }
    if (isLiteral
        && !binder.isGateway()
        && value.literal().filter(text -> text.matches(".*:\\d\\d\\.\\d{7}.*")).isPresent()
        && name.element().matches("TIME(\\(6\\))?[A-Z ]*")) {
      // Keep the nanoseconds, for columns that store them.
      return Constants.read(value.literal().get(), resolve(new TypeName("", type.sql(), 0)))
          .cast(type);
    }
    boolean isOwn =
        !name.element().contains("(")
            && !name.name().matches("timestamp.*|n?char.*|national|binary|datetime.*");
    return convert(value, type, isOwn || type.equals(Type.TEXT) ? type.sql() : name.sql());
  }

  private Typed interval(Typed value, TypeName name, Type type, boolean isLiteral) {
    if (!type.isMixedInterval()) {
      if (binder.isGateway() && value.kind().isText() && !name.element().contains("SECOND")) {
        throw SqlError.unsupported(
            "a cast of a computed text to " + name.element(),
            "put the unit into the text, and cast it to INTERVAL");
      }
      boolean countsDays =
          value.kind() == Kind.INT4 && value.type().equals(DateArithmetic.DAY_COUNT);
      return isLiteral && value.literal().isPresent()
          ? Intervals.standard(value.literal().get(), name, type, binder.isGateway())
          : (countsDays ? Intervals.ofDays(value) : value).cast(type, name.sql());
    }
    if (value.isNull()) {
      return value.cast(Type.of(Kind.DAYS));
    }
    if (value.kind() == Kind.INTERVAL) {
      return value;
    }
    return value.literal().isPresent() && !value.kind().isNumber()
        ? Constants.read(value.literal().get(), type)
        : convert(value, type);
  }

  Typed convert(Typed value, Type type) {
    return convert(value, type, type.sql());
  }

  /// @param name H2's name of the type, with the limits to enforce
  private Typed convert(Typed value, Type type, String name) {
    Kind from = value.kind();
    Kind to = type.kind();
    if (value.isNull()) {
      return value.cast(type, name);
    }
    if (type.isArray()) {
      return array(value, type, name);
    }
    if (to == Kind.ENUM) {
      return binder.enums.checked(value, type);
    }
    if (to.isNetwork()) {
      return binder.networks.converted(value, type);
    }
    if ((to.hasDate() || to.isTime())
        && !value.isUnknown()
        && (from.isText() || (from == Kind.TIMESTAMPTZ) != (to == Kind.TIMESTAMPTZ))) {
      binder.dependsOnSession("a cast from " + value.type() + " to " + type);
    }
    if (to.isText()) {
      return limitedText(value, type, name);
    }
    if (type.isMixedInterval()) {
      return binder.library("interval", type, Intervals.exact(value));
    }
    if (to == Kind.FLOAT4
        && (from.isText() || value.isUnknown() || from == Kind.FLOAT8 || from == Kind.NUMERIC)
        && binder.isGateway()
        && binder.mayBeExtreme(value)) {
      return binder.library("float_to_real", type, from.isText() ? value.cast(Type.TEXT) : value);
    }
    if (from.isText() || value.isUnknown()) {
      return fromText(to == Kind.BYTEA ? padded(value) : value, type, name);
    }
    if (from == Kind.JSON && (to.isNumber() || to == Kind.BOOL)) {
      return binder
          .library(
              "json_scalar",
              to == Kind.BOOL ? type : Type.NUMERIC,
              value,
              Typed.string(to == Kind.BOOL ? "boolean" : "number"))
          .cast(type, name);
    }
    if (to == Kind.JSON && from != Kind.JSON && from != Kind.BYTEA) {
      return fromText(value.cast(Type.TEXT), type, name);
    }
    if (from.isFloat() && to == Kind.NUMERIC && binder.isGateway()) {
      return value
          .cast(type, from == Kind.FLOAT4 ? "DECFLOAT(6)" : "DECFLOAT(15)")
          .cast(type, name);
    }

    boolean isRounded = to.isInteger() && roundedToEven(value).isPresent();
    return (isRounded ? binder.library("float_to_whole", Type.FLOAT8, value) : value)
        .cast(type, name);
  }

  /// Through a gateway, rounds a float as PostgreSQL does.
  Optional<Typed> roundedToEven(Typed value) {
    boolean isWhole =
        value.stored().isInteger()
            || Stream.of("MERIDIAN_ROUND_EVEN(", "FLOOR(", "CEIL")
                .anyMatch(value.sql()::startsWith);
    return value.kind().isFloat()
            && (binder.isIn(Place.STATEMENT) || !isWhole)
            && binder.isGateway()
        ? Optional.of(Typed.of(Type.FLOAT8, "MERIDIAN_ROUND_EVEN(#)", value))
        : Optional.empty();
  }

  private Typed fromText(Typed value, Type type, String name) {
    Kind to = type.kind();
    if (to.isNamedOid()) {
      return Typed.of(type, "#in(#)", to.lowerName(), value);
    }
    if (value.literal().isPresent() && !to.isNumber()) {
      Typed read = Constants.read(value.literal().get(), type);
      return name.equals(read.type().sql()) && !to.hasDate() ? read : read.cast(type, name);
    }
    if (to.isNumber() && !to.isInteger() && !to.isFloat()) {
      return Arithmetic.inRange(binder, value).cast(type, name);
    }
    String template =
        switch (to) {
          case BYTEA -> "MERIDIAN_BYTEA(#)";
          case JSON ->
              "CAST(# AS VARBINARY)"; // H2 parses bytes, but turns a text into a JSON string
          case TIMESTAMP ->
              binder.isIn(Place.TABLE) && !binder.isGateway() ? "#" : "MERIDIAN_WITHOUT_OFFSET(#)";
          case TIMESTAMPTZ ->
              binder.isIn(Place.TABLE) && !binder.isGateway() ? "#" : "MERIDIAN_WITH_OFFSET(#)";
          case TIME ->
              binder.prefersLibrary()
                  ? "REGEXP_REPLACE(#, '(:[0-9.]+) *(Z|UTC|[+-][0-9:]+) *$', '\\1')"
                  : "#";
          case DATE ->
              binder.prefersLibrary() ? "CAST(MERIDIAN_WITHOUT_OFFSET(#) AS TIMESTAMP(9))" : "#";
          default -> "#";
        };
    return value.wrapped(value.sql().startsWith("MERIDIAN_WITH") ? "#" : template).cast(type, name);
  }

  private Typed array(Typed value, Type type, String name) {
    if (dimensions(value.type()) > dimensions(type)) {
      return array(
          value, type.array(), name + " ARRAY"); // a PostgreSQL type has any number of dimensions
    }
    List<Typed> elements = value.type().isArray() ? value.members() : List.of();
    if (value.literal().isPresent()) {
      elements =
          SqlError.unchecked(() -> Literals.array(value.literal().get())).stream()
              .map(one -> one.map(Constants::untyped).orElse(Typed.NULL))
              .toList();
    } else if (elements.isEmpty()) {
      if (type.hasAddresses()) {
        return binder.networks.converted(value, type);
      }
      if (value.type().equals(Type.INET.array())) {
        throw SqlError.unsupported("a cast of inet[] to " + type, "cast its elements");
      }
      if (value.kind().isText() && binder.prefersLibrary()) {
        // Where H2 computes the cast itself, as for a constant, it takes the text for one element.
        return array(binder.library("text_array", Type.TEXT.array(), value), type, name);
      }
      return type.enumName().isPresent() && !value.sql().startsWith("ARRAY[")
          ? binder.enums.checked(value, type)
          : value.cast(type, name);
    }

    return Typed.of(
            type, "ARRAY[#]", elements.stream().map(one -> convert(one, type.element())).toList())
        .cast(type, name);
  }

  static int dimensions(Type type) {
    return type.isArray() ? 1 + dimensions(type.element()) : 0;
  }

  private Typed limitedText(Typed value, Type type, String name) {
    Typed text = text(value);
    if (name.equals(Type.TEXT.sql())) {
      return text.literal().isPresent()
          ? new Typed(type, text.cast(type).sql(), text.literal(), List.of())
          : text.cast(type);
    }
    // H2 counts UTF-16 code units. With a length, the function refuses to cut at the wrong place.
    if (type.precision() > 0
        && binder.isIn(Place.TABLE)
        && value.kind().isText()
        && binder.isGateway()
        && binder.mayBeExtreme(value)) {
      return binder.library("scalar_text", Type.TEXT, text, type.precision()).cast(type, name);
    }
    boolean isChecked =
        type.precision() > 0
            && !binder.isIn(Place.TABLE)
            && !text.sql().startsWith("MERIDIAN_TEXT(");
    return (isChecked ? Typed.of(type, "MERIDIAN_TEXT(#, #)", text, type.precision()) : text)
        .cast(type, name);
  }

  /// Converts a value to its text. H2 would write `TRUE`, `5.0` or `1E+2`.
  Typed text(Typed value) {
    if (value.isUnknown()) {
      return binder.coercion.implicit(value, Type.TEXT);
    }
    if (value.kind() == Kind.INET) {
      return binder.library("inet_text", Type.TEXT, value);
    }
    Kind stored = value.stored();
    if (stored.isText()) {
      return unpadded(value);
    }
    if (value.kind().isNamedOid()) {
      return Typed.of(Type.TEXT, "#out(#)", value.kind().lowerName(), value);
    }
    if (value.kind() == Kind.VECTOR) {
      return Typed.of(Type.TEXT, "ARRAY_TO_STRING(#, ' ')", value);
    }
    if (value.kind() == Kind.JSON && binder.isGateway() && !binder.isIn(Place.VIEW)) {
      return binder.library("json_output", Type.TEXT, value); // the same in every session
    }
    if (binder.isIn(Place.TABLE)) {
      return textInTable(value);
    }
    boolean differs =
        stored == Kind.BOOL
            || (stored.isNumber() && !stored.isInteger())
            || (binder.isGateway()
                && !stored.isInteger()
                && stored != Kind.UUID
                && stored != Kind.DATE
                && stored != Kind.TIMESTAMP);
    return differs ? Typed.of(Type.TEXT, "MERIDIAN_TEXT(#)", padded(value)) : value.cast(Type.TEXT);
  }

  /// MERIDIAN_TEXT depends on the session's profile, and a table must get the same text from every
  /// writer.
  private Typed textInTable(Typed value) {
    boolean differs =
        switch (value.stored()) {
          case BOOL, FLOAT4, FLOAT8, DECFLOAT, BYTEA, MONTHS, DAYS, HOURS, ARRAY, ROW -> true;
          case TIMESTAMPTZ -> value.has(Sql.Trait.COLUMN);
          default -> false;
        };
    if (value.kind().hasDate() || value.type().isArray()) {
      binder.dependsOnSession("the text of " + value.type());
    }
    if (!differs || !binder.isGateway()) {
      return value.cast(Type.TEXT);
    }
    return switch (value.kind()) {
      case BYTEA -> Typed.of(Type.TEXT, "('\\x' || ENCODE(#, 'hex'))", value);
      case INTERVAL -> binder.library("interval", Type.TEXT, value);
      case TIMESTAMPTZ -> value.wrapped("(# AT LOCAL)").cast(Type.TEXT);
      case ARRAY, ROW ->
          throw SqlError.unsupported(
              "the text of an array or a row in a table's definition",
              "use array_to_string, or the fields");
      default -> binder.library("scalar_text", Type.TEXT, value);
    };
  }

  /// Restores the blanks of a CHAR(n), which H2 does not store.
  Typed padded(Typed value) {
    Type element = value.type().isArray() ? value.type().element() : value.type();
    if (element.equals(Type.UNPADDED)) {
      throw PaddedStrings.refusal("an array or a set operation with values of other lengths");
    }
    if (value.type().isArray()) {
      return element.stored() == Kind.BPCHAR && binder.isGateway()
          ? binder.library("array_pad", Type.of(Kind.BPCHAR).array(), value, element.precision())
          : value;
    }
    return value.stored() == Kind.BPCHAR && binder.isGateway()
        ? Typed.of(Type.TEXT, "RPAD(#, #)", value, value.type().precision())
        : value;
  }

  /// Converts a value to the text that a client would receive, as `concat` and `format` do.
  Typed output(Typed value) {
    if (value.kind().isNetwork()) {
      return value.as(Type.TEXT);
    }
    return value.kind() == Kind.BOOL && (!binder.isIn(Place.TABLE) || binder.isGateway())
        ? text(value).wrapped("LEFT(#, 1)")
        : text(value.kind() == Kind.BPCHAR ? padded(value).as(Type.TEXT) : value);
  }

  /// Removes the blanks from a CHAR of no fixed length, which H2 holds as a text.
  Typed unpadded(Typed value) {
    return value.kind() == Kind.BPCHAR && value.stored() == Kind.TEXT && binder.isGateway()
        ? Typed.of(Type.TEXT, "RTRIM(#)", value)
        : value;
  }
}
