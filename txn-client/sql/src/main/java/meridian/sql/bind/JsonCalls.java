package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.lower.Field;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// The functions that build JSON, and JSON subscripts.
record JsonCalls(Binder binder) {
  Optional<Typed> call(String name, List<Typed> arguments) {
    return Optional.ofNullable(
        switch (name) {
          case "json_build_object" ->
              Typed.of(Type.JSON, "JSON_OBJECT(#)", members(name, arguments));
          case "json_build_array" ->
              Typed.of(
                  Type.JSON,
                  arguments.isEmpty() ? "JSON_ARRAY()" : "JSON_ARRAY(# NULL ON NULL)",
                  arguments.stream().map(this::arrayElement).toList());
          case "to_json", "row_to_json", "array_to_json" ->
              arguments.size() == 1 ? converted(arguments.getFirst()) : null;
          case "json_extract_path", "json_extract_path_text" ->
              arguments.size() < 2
                  ? null
                  : binder.operators.infix(
                      name.endsWith("text") ? "#>>" : "#>",
                      arguments.getFirst(),
                      binder.expressions.array(arguments.subList(1, arguments.size())));
          default -> null;
        });
  }

  /// H2 would read a single subquery as the list of elements.
  private Typed arrayElement(Typed value) {
    boolean isQuery = value.sql().trait() == Sql.Trait.SUBQUERY;
    return element(isQuery ? value.wrapped("NULLIF(#, NULL)") : value);
  }

  List<Sql> members(String function, List<Typed> arguments) {
    if (arguments.size() % 2 != 0) {
      throw new SqlError("22023", function + " needs a value after each key");
    }
    return IntStream.range(0, arguments.size() / 2)
        .mapToObj(
            i ->
                Sql.of(
                    "(#) : #", memberName(arguments.get(2 * i)), element(arguments.get(2 * i + 1))))
        .toList();
  }

  private Typed memberName(Typed key) {
    return key.kind().isNetwork() ? binder.casts.output(key) : binder.casts.text(key);
  }

  /// Prepares a value for H2's JSON constructors, which convert only simple types correctly.
  Typed element(Typed value) {
    Kind stored = value.stored();
    if (binder.isIn(Place.TABLE) && stored.isNumber() && !stored.isExact() && binder.isGateway()) {
      return binder.casts.convert(binder.casts.text(value), Type.JSON);
    }
    Kind scalar =
        value.type().isArray() && binder.isIn(Place.TABLE)
            ? value.type().element().stored()
            : stored;
    boolean usesLibrary =
        binder.isIn(Place.STATEMENT)
            || ((stored == Kind.BYTEA || value.kind() == Kind.INTERVAL)
                && binder.isGateway()
                && binder.isIn(Place.VIEW))
            || (((scalar.isNumber() && !scalar.isExact())
                    || scalar == Kind.TIMESTAMPTZ
                    || scalar == Kind.ARRAY)
                && binder.isGateway());
    boolean isSimple =
        stored.isText()
            || stored.isExact()
            || stored == Kind.JSON
            || stored == Kind.BOOL
            || value.isUnknown();
    return !value.kind().isOid() && (isSimple || (!usesLibrary && stored != Kind.ROW))
        ? binder.casts.padded(value)
        : converted(value);
  }

  Typed converted(Typed value) {
    List<Typed> names = fieldNames(value.type());
    return value.kind() == Kind.JSON
        ? value
        : binder.library("to_json", Type.JSON, shown(value), Sql.of("ROW(#)", names));
  }

  /// Gives OIDs their names and a CHAR(n) its blanks, also within a row constructor.
  private Typed shown(Typed value) {
    if (value.kind() == Kind.ROW && !value.members().isEmpty()) {
      return Typed.row(List.of(), value.members().stream().map(this::shown).toList());
    }
    if (value.kind() == Kind.ROW
        && !value.has(Sql.Trait.VOLATILE)
        && value.type().members().stream().anyMatch(field -> field.type().stored() == Kind.BPCHAR)
        && binder.isGateway()) {
      Typed row = shown(Typed.row(List.of(), Field.values(binder.expressions.fields(value))));
      return Typed.of(row.type(), "CASE WHEN # IS DISTINCT FROM NULL THEN # END", value, row);
    }
    return value.kind().isOid() ? binder.casts.text(value) : binder.casts.padded(value);
  }

  /// Lists the name of each field of a row, followed by a row with the same list for that field.
  private static List<Typed> fieldNames(Type type) {
    if (type.isArray()) {
      return fieldNames(type.element());
    }
    var names = new ArrayList<Typed>();
    for (Type.Member field : type.members()) {
      names.add(Typed.string(field.name()));
      names.add(Typed.row(List.of(), fieldNames(field.type())));
    }
    return names;
  }

  /// Binds a subscript, which is a name, or a position from 0.
  ///
  /// @param isQuoted whether the value is written with a quoted column, as in a dump
  Typed subscript(Typed value, Typed index, boolean isQuoted) {
    if (!binder.isIn(Place.TABLE)) {
      return Typed.of(
          Type.JSON, "CAST(MERIDIAN_JSON_GET(#, ARRAY[#]) AS JSON)", value, index.cast(Type.TEXT));
    }
    String step = index.literal().orElse("");
    // Reject duplicate names: H2 would take the first, and PostgreSQL the last.
    Sql member =
        Sql.of("((JSON_OBJECT('v' : # WITH UNIQUE KEYS)).\"v\").#", value, Token.quoted(step));
    if (!index.kind().isNumber() && !step.matches("\\s*[-+]?\\d*")) {
      return Typed.of(Type.JSON, "CAST(# AS JSON)", member);
    }
    if (!step.matches("0|[1-9]\\d{0,8}")) {
      throw new SqlError(
          "0A000",
          "this subscript of JSON is not supported in a table definition: use a constant name or position from 0, or [ORDINAL(n)], which counts from 1");
    }
    if (index.kind().isNumber() && isQuoted) {
      throw new SqlError(
          "0A000",
          "the JSON subscript [%1$s] of a quoted column is ambiguous in a table definition: write ['%1$s'] to count from 0, or [ORDINAL(%1$s)] to count from 1, as old dumps do"
              .formatted(step));
    }
    return Typed.of(
        Type.JSON, "CAST(COALESCE((#)[#], #) AS JSON)", value, Integer.parseInt(step) + 1, member);
  }
}
