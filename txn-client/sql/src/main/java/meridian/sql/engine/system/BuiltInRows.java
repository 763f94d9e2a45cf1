package meridian.sql.engine.system;

import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.ObjectNameType.REGPROC;
import static meridian.sql.engine.types.OidType.OID;

import java.util.List;
import java.util.stream.Stream;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.functions.PostgresCatalog;
import meridian.sql.engine.functions.ResourceFiles;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.Type;

/// The rows that every database has: those of `rows.txt`, the function table, and the system
/// relations themselves.
final class BuiltInRows {
  /// Built-in functions, operators and casts are numbered from here on. Their numbers are not
  /// PostgreSQL's, but lie in the range that it reserves for such objects.
  private static final int FIRST_OID = 7_000;

  private static final Contents ROWS = new BuiltInRows().collect();

  private final Contents rows = new Contents();

  private BuiltInRows() {}

  static Contents copy() {
    return ROWS.copy();
  }

  private Contents collect() {
    // ActiveRecord finds the array types by the signature of their input function.
    function("array_in", List.of(PostgresCatalog.type("cstring").orElseThrow(), OID, INT4));
    for (String family : List.of("array", "enum", "record")) {
      Stream.of("_in", "_out", "_recv", "_send").forEach(suffix -> support(family + suffix));
    }
    Stream.of("domain_in", "domain_out", "domain_recv", "domain_send").forEach(this::support);
    ResourceFiles.entries(SystemRelation.class, "rows.txt").forEach(this::addListed);
    List.copyOf(rows.of("pg_type")).stream()
        .filter(type -> type.number("typarray") != 0)
        .forEach(rows::arrayType);
    for (Overload row : FunctionTable.ROWS) {
      switch (row.kind()) {
        case FUNCTION -> addFunction(row);
        case OPERATOR -> addOperator(row);
        case IMPLICIT_CAST, ASSIGNMENT_CAST, EXPLICIT_CAST -> addCast(row);
      }
    }
    for (SystemRelation relation : SystemRelation.all()) {
      Row row =
          rows.relation(
              relation.oid(),
              rows.schema(relation.schema()),
              relation.name(),
              relation.isViewInPostgres() ? "v" : "r");
      relation.columns().forEach(column -> rows.attribute(row, column));
    }
    return rows;
  }

  private void addListed(String entry) {
    List<String[]> lines = entry.lines().map(line -> line.strip().split("\\|")).toList();
    String[] heading = lines.getFirst();
    for (String[] line : lines.subList(1, lines.size())) {
      Row row = rows.add(heading[0]);
      for (int i = 0; i < line.length; i++) {
        Type<?> type = row.relation().columns().get(row.relation().position(heading[i + 1])).type();
        row.set(heading[i + 1], type.equals(REGPROC) ? (Object) support(line[i]) : line[i]);
      }
    }
  }

  /// Returns the oid of a function that a type names, but that SQL cannot call.
  private int support(String name) {
    if (name.equals("-")) {
      return 0;
    }
    List<Row> known = rows.with("pg_proc", "proname", name);
    return (known.isEmpty() ? function(name, List.of()) : known.getFirst()).oid();
  }

  private Row numbered(String table) {
    return rows.add(table).set("oid", FIRST_OID + rows.of(table).size());
  }

  private Row function(String name, List<Type<?>> parameters) {
    return numbered("pg_proc")
        .set("proname", name)
        .set("prosrc", name)
        .set("pronargs", parameters.size())
        .set("proargtypes", parameters.stream().map(Type::oid).toList());
  }

  private void addFunction(Overload function) {
    Body body = function.body();
    Row row =
        describe(function(function.name(), function.parameters()), function)
            .set(
                "prokind",
                body instanceof Body.Aggregate ? "a" : body instanceof Body.Window ? "w" : "f")
            .set("pronargdefaults", function.defaults().size());
    if (function.isVariadic()) {
      Type<?> last = function.parameters().getLast();
      row.set("provariadic", (last instanceof ArrayType array ? array.element() : last).oid());
    }
  }

  /// Sets the columns of `pg_proc` that built-in functions and the user's derive alike.
  static Row describe(Row row, Overload function) {
    List<String> names =
        function.parameterNames().stream().limit(function.parameters().size()).toList();
    if (!names.stream().allMatch(String::isEmpty)) {
      row.set("proargnames", names);
    }
    return row.set("prorettype", function.result().oid())
        .set("proretset", function.body() instanceof Body.SetReturning)
        .set("proisstrict", function.isStrict())
        .set("provolatile", Ascii.toLowerCase(function.volatility().name().substring(0, 1)));
  }

  private void addOperator(Overload operator) {
    boolean isPrefix = operator.parameters().size() == 1;
    numbered("pg_operator")
        .set("oprname", operator.name())
        .set("oprkind", isPrefix ? "l" : "b")
        .set("oprleft", isPrefix ? 0 : operator.parameters().getFirst().oid())
        .set("oprright", operator.parameters().getLast().oid())
        .set("oprresult", operator.result().oid());
  }

  private void addCast(Overload cast) {
    numbered("pg_cast")
        .set("castsource", cast.parameters().getFirst().oid())
        .set("casttarget", cast.result().oid())
        .set("castcontext", Ascii.toLowerCase(cast.kind().name().substring(0, 1)))
        .set("castmethod", cast.body() instanceof Body.Same ? "b" : "f");
  }
}
