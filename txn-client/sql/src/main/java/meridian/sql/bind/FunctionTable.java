package meridian.sql.bind;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.lower.Field;
import meridian.sql.lower.Lowering;
import meridian.sql.lower.Place;
import meridian.sql.lower.Relation;
import meridian.sql.lower.Source;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.TypeName;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Binds a function in a FROM clause.
final class FunctionTable {
  private static final Set<String> OF_H2 =
      Token.words("system_range table table_distinct csvread link_schema");

  private final Binder binder;
  private final From.Functions written;
  private final Scope scope;
  private final String name;
  private final Source source;

  FunctionTable(Binder binder, From.Functions written, Scope scope) {
    this.binder = binder;
    this.written = written;
    this.scope = scope;
    this.name = written.alias().name().orElse(ColumnNames.of(written.calls().getFirst()));
    this.source = binder.lowering.source(name);
  }

  FromBinder.Item bind() {
    String function =
        written.calls().getFirst() instanceof Expr.Call call ? Calls.canonical(call.name()) : "";
    if (function.equals("pg_get_keywords") && !written.hasOrdinality()) {
      var table =
          new From.Table(
              written.at(),
              List.of(function + "()"),
              new From.Alias(Optional.of(name), written.alias().columns(), List.of()));
      return FromBinder.stored(table, binder.tables.lookUp(table), source);
    }
    if (OF_H2.contains(function)) {
      return item(ofH2((Expr.Call) written.calls().getFirst()), List.of());
    }
    List<Lowering.SetCall> calls =
        written.calls().stream().flatMap(call -> resolve(call).stream()).toList();
    List<Type.Member> columns = calls.stream().flatMap(call -> call.columns().stream()).toList();
    Relation rows = builtIn(calls).orElseGet(() -> binder.lowering.expand(calls, source));
    if (function.startsWith("json_to_record")) {
      return item(rows.with(record(rows.fields().getFirst().value())), List.of());
    }
    var fields = new ArrayList<Field>();
    var synonyms = new ArrayList<Field>();
    for (int i = 0; i < columns.size() + (written.hasOrdinality() ? 1 : 0); i++) {
      boolean isOrdinal = i == columns.size();
      String own = isOrdinal ? "ordinality" : columns.get(i).name();
      String standard = !own.isEmpty() ? own : columns.size() == 1 ? name : function;
      // H2's names for the columns remain the labels through JDBC.
      String label =
          switch (binder.isGateway() ? "" : function) {
            case "generate_series" -> isOrdinal ? standard : "X";
            case "unnest" -> isOrdinal ? "NORD" : "C" + (i + 1);
            default -> standard;
          };
      Typed value = rows.fields().get(i).value();
      fields.add(new Field(label, label.equals("NORD") ? value.cast(Type.INT4) : value));
      synonyms.add(
          new Field(
              columns.size() == 1 && !isOrdinal && !written.hasOrdinality() ? name : standard,
              value));
    }
    boolean hasRows =
        fields.size() == 1
            && fields.getFirst().type().kind() == Kind.ROW
            && (binder.isGateway() || written.alias().columns().size() > 1);
    return item(
        rows.with(hasRows ? binder.expressions.fields(fields.getFirst().value()) : fields),
        synonyms);
  }

  private FromBinder.Item item(Relation rows, List<Field> synonyms) {
    return FromBinder.item(written.at(), name, rows, written.alias(), synonyms);
  }

  private List<Lowering.SetCall> resolve(Expr expression) {
    if (expression instanceof Expr.Call call) {
      String function =
          Calls.canonical(call.name()).replace("json_to_recordset", "json_array_elements");
      if (SetCalls.NAMES.contains(function)) {
        return binder.setCalls.resolve(function, binder.expressions.bind(call.arguments(), scope));
      }
      if (function.equals("json_to_record") && call.arguments().size() == 1) {
        return oneRow(
            binder.coercion.implicit(
                binder.expressions.bind(call.arguments().getFirst(), scope), Type.JSON));
      }
    }
    return oneRow(binder.coercion.resolved(binder.expressions.bind(expression, scope)));
  }

  private static List<Lowering.SetCall> oneRow(Typed value) {
    return List.of(
        new Lowering.SetCall("row", List.of(value), List.of(new Type.Member("", value.type()))));
  }

  private List<Field> record(Typed object) {
    From.Alias alias = written.alias();
    if (alias.types().isEmpty() || alias.types().size() != alias.columns().size()) {
      throw new SqlError(
          "42601", "a column definition list is required, as in AS r(a int, b text)");
    }
    var fields = new ArrayList<Field>();
    for (String column : alias.columns()) {
      TypeName type = alias.types().get(fields.size());
      String operator = type.name().startsWith("json") ? "->" : "->>";
      Typed member = binder.operators.infix(operator, object, Typed.string(column));
      Typed value = member.kind() == Kind.JSON ? member.wrapped("NULLIF(#, JSON 'null')") : member;
      fields.add(new Field(column, binder.casts.written(value, type, false)));
    }
    return fields;
  }

  private Relation ofH2(Expr.Call call) {
    List<Typed> arguments = binder.expressions.bind(call.arguments(), scope);
    String template =
        call.layout()
            .map(layout -> call.name() + "(" + layout + ")")
            .orElse(Calls.template(call.name(), arguments.size()));
    List<Type.Member> columns =
        call.name().equals("system_range")
            ? List.of(new Type.Member("X", Type.INT8))
            : binder.describe("SELECT * FROM " + template, arguments);
    return new Relation(
        Sql.of("##", Sql.of(template, arguments.toArray()), source.declaration()),
        columns.stream().map(column -> source.field(column.name(), column.type())).toList());
  }

  /// Uses H2's own table function for a constant series, which it can search, and in a view, which
  /// cannot have operators.
  private Optional<Relation> builtIn(List<Lowering.SetCall> calls) {
    List<Typed> arguments = calls.stream().flatMap(call -> call.arguments().stream()).toList();
    var fields = new ArrayList<Field>();
    for (Lowering.SetCall call : calls) {
      fields.add(new Field("c" + fields.size(), Typed.NULL.as(call.columns().getFirst().type())));
    }
    boolean isSeries =
        calls.size() == 1
            && calls.getFirst().function().equals("generate_series")
            && !written.hasOrdinality();
    if (isSeries
        && arguments.stream()
            .allMatch(one -> one.stored().isInteger() && one.literal().isPresent())) {
      if (binder.isGateway()
          && arguments.size() == 2
          && arguments.stream()
              .map(one -> one.literal().orElseThrow())
              .filter(Constants::isNumber)
              .map(BigDecimal::new)
              .reduce(BigDecimal::subtract)
              .filter(span -> span.compareTo(BigDecimal.valueOf(-Long.MAX_VALUE)) <= 0)
              .isPresent()) {
        throw SqlError.unsupported("a series of 2^63 or more rows", "use closer bounds");
      }
      return Optional.of(Lowering.renamed(Sql.of("SYSTEM_RANGE(#)", arguments), fields, source));
    }
    if (binder.isIn(Place.STATEMENT) || !Sql.join("", arguments).freeColumns().isEmpty()) {
      return Optional.empty();
    }
    if (isSeries
        && arguments.stream().allMatch(one -> one.stored().isExact() && one.type().scale() == 0)) {
      // H2 takes a series for constant, and fails on NULL. The condition shows it what the bounds
      // read.
      return Optional.of(
          Lowering.renamed(
              Sql.of(
                  "(SELECT * FROM SYSTEM_RANGE(COALESCE(#1, #2, 0), COALESCE(#2, #1, 0), COALESCE(#3, 1)) WHERE ROW(#1, #2, #3) IS NOT NULL)",
                  arguments.get(0),
                  arguments.get(1),
                  arguments.size() > 2 ? arguments.get(2) : "1"),
              fields,
              source));
    }
    if (!written.calls().stream().allMatch(call -> ColumnNames.of(call).equals("unnest"))) {
      return Optional.empty();
    }
    if (written.hasOrdinality()) {
      fields.add(new Field("ordinality", Typed.NULL.as(Type.INT4)));
    }
    return Optional.of(
        Lowering.renamed(
            Sql.of(
                "UNNEST(#)#",
                arguments.stream().map(array -> array.cast(array.type())).toList(),
                written.hasOrdinality() ? " WITH ORDINALITY" : ""),
            fields,
            source));
  }
}
