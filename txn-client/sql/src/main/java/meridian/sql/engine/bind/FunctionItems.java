package meridian.sql.engine.bind;

import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.RecordType.RECORD;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Definition;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TypeName;

/// Binds the functions that stand in FROM.
record FunctionItems(ScalarBinder scalars) {
  FromBinder.Item bind(From.Functions written, FromBinder from) {
    Binder binder = scalars.binder();
    List<Expr> calls = written.calls().stream().flatMap(FunctionItems::oneUnnestEach).toList();
    From.Alias alias = written.alias();
    var definitions = new ArrayList<Definition>();
    var outputs = new ArrayList<Output>();
    for (Expr call : calls) {
      if (!(call instanceof Expr.Call
          || call instanceof Expr.Special
          || call instanceof Expr.Cast)) {
        throw SqlState.SYNTAX_ERROR.error("only a function call can stand here").at(call.at());
      }
      Scalar value =
          withColumnList(
              binder.coercions.resolved(scalars.bind(call)),
              alias,
              calls.size() == 1 && !written.hasOrdinality());
      if (value.operands().stream().anyMatch(operand -> operand.contains(Scalars::returnsSet))) {
        throw SqlError.unsupported(
            "a set-returning function below the top level of FROM", "use a LATERAL item");
      }
      Column column = binder.newColumn(value);
      definitions.add(new Definition(column, value));
      String name =
          resultName(value)
              .or(() -> alias.name().filter(_ -> calls.size() == 1))
              .orElseGet(() -> binder.names.of(call));
      outputs.addAll(Selections.fields(column).orElse(List.of(new Output(name, column))));
    }
    requireRunTogether(definitions);
    Optional<Column> ordinality =
        Optional.of(binder.newColumn(INT8, NO_MODIFIER)).filter(_ -> written.hasOrdinality());
    ordinality.ifPresent(column -> outputs.add(new Output("ordinality", column)));
    String name = alias.name().orElseGet(() -> binder.names.of(calls.getFirst()));
    List<Output> columns = FromBinder.renamed(outputs, alias.columns(), name);
    boolean isSingle = calls.size() == 1 && ordinality.isEmpty();
    Column first = definitions.getFirst().column();
    // The name of a single function means its result, but a NULL row is a row of NULLs.
    Scalar wholeRow =
        !isSingle || first.type().equals(RECORD)
            ? Constructors.row(columns)
            : first.type() instanceof RecordType type ? Constructors.row(columns, type) : first;
    return from.withWholeRow(
        new Relation.Expand(Relation.Values.UNIT, definitions, ordinality),
        List.of(name),
        columns,
        wholeRow,
        List.of());
  }

  /// PostgreSQL calls each function again only when its own arguments change.
  private static void requireRunTogether(List<Definition> calls) {
    var all = new BitSet();
    calls.forEach(call -> all.or(Scalars.columns(call.value())));
    if (calls.stream()
        .map(Definition::value)
        .anyMatch(call -> Scalars.isVolatile(call) && !Scalars.columns(call).equals(all))) {
      throw SqlError.unsupported(
          "ROWS FROM with a volatile function, and another that reads further outer columns",
          "declare it STABLE, or give it its own item of FROM");
    }
  }

  /// In FROM, `unnest(a, b)` stands for `unnest(a)` and `unnest(b)`.
  private static Stream<Expr> oneUnnestEach(Expr written) {
    return written instanceof Expr.Call call
            && call.name().equals("unnest")
            && call.qualifier().isEmpty()
            && call.arguments().size() > 1
        ? call.arguments().stream().map(array -> new Expr.Call(call.at(), "unnest", List.of(array)))
        : Stream.of(written);
  }

  /// Gives a function that returns `record` the fields that the alias lists.
  private Scalar withColumnList(Scalar value, From.Alias alias, boolean isAlone) {
    // A polymorphic function returns records that already have their own fields.
    if (value.type().equals(RECORD)
        && !alias.types().isEmpty()
        && !(value instanceof Scalar.Call own && own.function().result().equals(RECORD))) {
      throw SqlError.unsupported(
          "a column definition list for this function", "cast its argument to a table's type");
    }
    boolean needsList = value.type() instanceof RecordType record && record.fields().isEmpty();
    if (needsList == alias.types().isEmpty()
        || (needsList && (!isAlone || alias.types().size() != alias.columns().size()))) {
      throw SqlState.SYNTAX_ERROR.error(
          "a column definition list is required for functions returning \"record\", and only for them");
    }
    if (!needsList || !(value instanceof Scalar.Call call)) {
      return value;
    }
    if (Set.copyOf(alias.columns()).size() < alias.columns().size()) {
      throw SqlState.DUPLICATE_COLUMN.error("a column name is specified more than once");
    }
    var fields = new ArrayList<Field>();
    for (TypeName written : alias.types()) {
      Field type = scalars.binder().type(written);
      fields.add(new Field(alias.columns().get(fields.size()), type.type(), type.modifier()));
    }
    return new Scalar.Call(call.function(), call.arguments(), RecordType.of(fields), NO_MODIFIER);
  }

  private static Optional<String> resultName(Scalar value) {
    return value instanceof Scalar.Call call
        ? call.function().parameterNames().stream()
            .skip(call.function().parameters().size())
            .findFirst()
        : Optional.empty();
  }
}
