package meridian.sql.engine.functions;

import static meridian.sql.engine.types.PseudoType.VOID;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import meridian.sql.engine.functions.Overload.Kind;
import meridian.sql.engine.types.Type;

/// Makes rows with a [Body.Missing] for what PostgreSQL has and the function table lacks.
final class MissingRows {
  private MissingRows() {}

  static List<Overload> named(String name, List<Overload> present) {
    var rows = new ArrayList<Overload>();
    for (List<String> fields : PostgresCatalog.entries("function", name)) {
      int defaults = fields.get(2).isEmpty() ? 0 : Integer.parseInt(fields.get(2));
      rows.add(
          row(
              Kind.FUNCTION,
              name,
              fields.get(0),
              !fields.get(1).isEmpty(),
              defaults,
              fields.get(3)));
    }
    for (List<String> fields : PostgresCatalog.entries("operator", name)) {
      rows.add(row(Kind.OPERATOR, name, fields.get(0), false, 0, ""));
    }
    for (List<String> fields : PostgresCatalog.entries("cast", name)) {
      Kind kind =
          switch (fields.get(1)) {
            case "i" -> Kind.IMPLICIT_CAST;
            case "a" -> Kind.ASSIGNMENT_CAST;
            default -> Kind.EXPLICIT_CAST;
          };
      rows.add(row(kind, name, fields.get(0), false, 0, ""));
    }
    rows.removeIf(
        row ->
            present.stream()
                .anyMatch(
                    one -> one.kind() == row.kind() && one.parameters().equals(row.parameters())));
    return rows;
  }

  private static Overload row(
      Kind kind, String name, String types, boolean isVariadic, int defaults, String names) {
    return new Overload(
        kind,
        name,
        split(types).stream()
            .<Type<?>>map(type -> PostgresCatalog.type(type).orElseThrow())
            .toList(),
        VOID,
        Overload.Volatility.VOLATILE,
        true,
        isVariadic,
        split(names),
        Collections.nCopies(defaults, ""),
        new Body.Missing());
  }

  private static List<String> split(String list) {
    return list.isEmpty() ? List.of() : List.of(list.split(","));
  }
}
