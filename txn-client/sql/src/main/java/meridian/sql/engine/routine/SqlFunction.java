package meridian.sql.engine.routine;

import static meridian.sql.engine.types.PseudoType.VOID;
import static meridian.sql.engine.types.RecordType.RECORD;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import org.jspecify.annotations.Nullable;

/// Compiles a function in SQL. Its result is the first row of its last statement, or all rows if it
/// returns a set.
final class SqlFunction {
  private SqlFunction() {}

  static Program compile(String body, Compilation unit) {
    unit.yieldsToColumns = true;
    Names names = unit.arguments();
    Signature signature = unit.signature;
    var statements = new ArrayList<Sql>();
    var calls = new ArrayList<Sql>();
    for (String text : Source.statements(body)) {
      Token first = Lexer.tokens(text).getFirst();
      Source.refuseTransactionControl(first);
      statements.add(unit.sql(text, names));
      if (first.is("CALL")) {
        calls.add(statements.getLast());
      }
    }
    boolean hasResult = !signature.result().equals(VOID);
    if (hasResult && !calls.isEmpty() && calls.getLast().equals(statements.getLast())) {
      throw callWithOutputs();
    }
    if (hasResult && (statements.isEmpty() || !statements.getLast().returnsRows())) {
      throw mismatch(
          signature,
          "Function's final statement must be SELECT or INSERT/UPDATE/DELETE RETURNING.");
    }
    var steps = new ArrayList<Step>();
    for (Sql statement : statements) {
      boolean isResult = hasResult && steps.size() == statements.size() - 1;
      steps.add(
          Step.of(
              call ->
                  statement.run(
                      call,
                      result -> isResult ? deliver(result, signature, call) : Into.count(result))));
    }
    List<Type<?>> types = unit.types();
    Catalog catalog = unit.catalog;
    return unit.finish(
        Step.sequence(steps),
        context -> {
          List<Field> last = List.of();
          for (Sql statement : statements) {
            last = statement.isData() ? statement.bind(types, catalog, context) : List.of();
            if (!last.isEmpty() && calls.contains(statement)) {
              throw callWithOutputs();
            }
          }
          if (hasResult) {
            var _ = isOneColumn(last, signature);
          }
        });
  }

  private static SqlError callWithOutputs() {
    return SqlError.unsupported("a result of CALL in an SQL function", "use PL/pgSQL");
  }

  private static StatementResult deliver(
      StatementResult result, Signature signature, Activation call) {
    List<Field> fields = result.fields().orElseThrow();
    boolean isOneColumn = isOneColumn(fields, signature);
    RecordType type = RecordType.of(fields);
    Function<@Nullable Object[], @Nullable Object> value =
        row ->
            call.convert(
                isOneColumn
                    ? Conversions.valueOf(fields.getFirst(), row[0])
                    : new Scalar.Constant(type, new RecordValue(fields, Arrays.asList(row))),
                signature.result());
    if (signature.returnsSet()) {
      result.rows().forEach(row -> call.returnNext(value.apply(row)));
    } else {
      result.rows().next(1).forEach(row -> call.result = value.apply(row));
    }
    return result;
  }

  /// Checks the columns of the last statement, and returns whether one of them is the whole result.
  /// Otherwise each is a field of it.
  private static boolean isOneColumn(List<Field> columns, Signature signature) {
    Optional<List<Field>> fields = signature.resultFields();
    if (columns.size() == 1
        && !signature.result().equals(RECORD)
        && Binder.isAssignable(columns.getFirst().type(), signature.result())) {
      return true;
    }
    if (columns.size() == 1
        && signature.result().equals(RECORD)
        && columns.getFirst().type().base() instanceof RecordType
        && fields.filter(all -> all.size() > 1).isPresent()) {
      throw SqlError.unsupported(
          "returning the OUT parameters as one row value", "select them as columns");
    }
    if (fields.isEmpty() || fields.get().size() != columns.size()) {
      throw mismatch(
          signature,
          columns.stream()
              .map(column -> column.type().sqlName())
              .collect(Collectors.joining(", ", "Final statement returns (", ").")));
    }
    for (int i = 0; i < columns.size(); i++) {
      Type<?> wanted = fields.get().get(i).type();
      if (!Binder.isAssignable(columns.get(i).type(), wanted)) {
        throw mismatch(
            signature,
            "Final statement returns %s instead of %s at column %d."
                .formatted(columns.get(i).type(), wanted, i + 1));
      }
    }
    return false;
  }

  private static SqlError mismatch(Signature signature, String detail) {
    return new SqlError(
            "42P13", "return type mismatch in function declared to return " + signature.result())
        .with(SqlError.Part.DETAIL, detail);
  }
}
