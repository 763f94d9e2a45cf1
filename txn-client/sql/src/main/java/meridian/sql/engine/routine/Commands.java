package meridian.sql.engine.routine;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;
import org.jspecify.annotations.Nullable;

/// Compiles the statements of PL/pgSQL that run SQL: PERFORM, EXECUTE, and SQL statements with or
/// without INTO.
record Commands(BlockParser blocks) {
  private static final Set<String> CURSOR_VERBS = Token.words("OPEN FETCH MOVE CLOSE");

  static SqlError cursorRefusal() {
    return SqlError.unsupported("a cursor in PL/pgSQL", "use FOR with a query");
  }

  /// Returns the columns of a statement that stands where only a query can.
  static List<Field> fieldsOf(StatementResult result) {
    return result
        .fields()
        .orElseThrow(
            () -> new SqlError("42P11", "cannot open " + result.command() + " query as cursor"));
  }

  Step parse(Names names) {
    Tokens in = blocks.in();
    Source.refuseTransactionControl(in.peek());
    if (in.peek().isAny(CURSOR_VERBS)) {
      throw cursorRefusal();
    }
    if (in.take("PERFORM")) {
      Sql query = blocks.source().expression(names);
      return Step.of(call -> counted(call, query.run(call, Into::count)));
    }
    if (in.is("CALL")) {
      Sql procedure = blocks.source().unit.sql(blocks.source().until(in.offset()), names);
      return Step.of(call -> call(procedure, call));
    }
    return in.take("EXECUTE") ? execute(names) : statement(names);
  }

  private static void call(Sql procedure, Activation call) {
    List<Target> targets = procedure.outputs(call);
    for (@Nullable Object[] values : procedure.run(call, result -> result.rows().next(1))) {
      var row = new RecordValue(procedure.fields(call), Arrays.asList(values));
      for (int i = 0; i < targets.size(); i++) {
        targets.get(i).assign(call, Conversions.fieldOf(row, i));
      }
    }
  }

  private void counted(Activation call, long rows) {
    call.rowCount = rows;
    call.store(blocks.found(), rows > 0);
  }

  /// INTO can stand before or after USING.
  private Step execute(Names names) {
    Source source = blocks.source();
    DynamicSql start = DynamicSql.parse(source, names, "INTO");
    Optional<Into> into = source.in.after("INTO", () -> Into.parse(source, names));
    DynamicSql sql =
        start.parameters().isEmpty()
            ? new DynamicSql(start.text(), DynamicSql.using(source, names))
            : start;
    return Step.of(
        call ->
            call.rowCount =
                sql.run(
                    call,
                    result ->
                        into.isEmpty()
                            ? Into.count(result)
                            : into.get().assignFirst(call, result, true, false)));
  }

  /// INTO can stand anywhere, and is cut out of the text.
  private Step statement(Names names) {
    Source source = blocks.source();
    Tokens in = source.in;
    var text = new StringBuilder();
    Optional<Into> found = Optional.empty();
    int start = in.offset();
    while (!in.is(";")) {
      Token token = in.next();
      if (token.is("INSERT") || token.is("MERGE")) {
        in.take("INTO");
      } else if (token.is("INTO")) {
        if (found.isPresent()) {
          throw SqlState.SYNTAX_ERROR.error("INTO specified more than once");
        }
        found = Optional.of(Into.parse(source, names));
        text.append(source.text(start, token.start())).append(' ');
        start = in.offset();
      }
    }
    Sql sql = source.unit.sql(text.append(source.text(start, in.offset())).toString(), names);
    Optional<Into> into = found;
    return Step.of(
        call -> {
          long rows =
              sql.run(
                  call,
                  result ->
                      into.isEmpty()
                          ? withoutRows(result)
                          : into.get().assignFirst(call, result, false, sql.isChange()));
          if (sql.isData()) {
            counted(call, rows);
          } else {
            call.rowCount = rows;
          }
        });
  }

  private static long withoutRows(StatementResult result) {
    long count = Into.count(result);
    if (result.fields().isPresent()) {
      throw SqlState.SYNTAX_ERROR
          .error("query has no destination for result data")
          .with(
              SqlError.Part.HINT,
              "If you want to discard the results of a SELECT, use PERFORM instead.");
    }
    return count;
  }
}
