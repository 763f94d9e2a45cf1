package meridian.sql.engine.routine;

import static meridian.sql.engine.types.RecordType.RECORD;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.bind.Variables;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;
import org.jspecify.annotations.Nullable;

/// What EXECUTE runs: the statements in a computed text, with the parameters after USING.
record DynamicSql(Sql text, List<Sql> parameters) {
  /// Reads the text and USING, after the word EXECUTE.
  static DynamicSql parse(Source source, Names names, String... ends) {
    Sql text = source.expression(names, Source.plus(ends, "USING"));
    return new DynamicSql(text, using(source, names, ends));
  }

  static List<Sql> using(Source source, Names names, String... ends) {
    return source.in.take("USING")
        ? source.in.list(() -> source.expression(names, Source.plus(ends, ",")))
        : List.of();
  }

  /// Runs the statements. The last one ends when `reader` returns.
  <T> T run(Activation call, Function<StatementResult, T> reader) {
    String sql =
        call.text(text.value(call))
            .orElseThrow(
                () ->
                    SqlState.NULL_VALUE_NOT_ALLOWED.error(
                        "query string argument of EXECUTE is null"));
    List<Constant> arguments = parameters.stream().map(one -> one.value(call)).toList();
    List<String> statements = Source.statements(sql);
    List<Statement> parsed = statements.stream().map(Sql::parse).toList();
    for (int i = 0; i < statements.size() - 1; i++) {
      var _ = run(statements.get(i), parsed.get(i), arguments, call, Into::count);
    }
    return statements.isEmpty()
        ? reader.apply(StatementResult.of(""))
        : run(statements.getLast(), parsed.getLast(), arguments, call, reader);
  }

  private static <T> T run(
      String sql,
      Statement statement,
      List<Constant> arguments,
      Activation call,
      Function<StatementResult, T> reader) {
    List<Token> tokens = Lexer.tokens(sql);
    Source.refuseTransactionControl(tokens.getFirst());
    for (Token token : tokens) {
      if (token.category() != Token.Category.PARAMETER) {
        continue;
      }
      if (Integer.parseInt(token.value()) > arguments.size()) {
        throw SqlState.UNDEFINED_PARAMETER.error("there is no parameter %s", token.sql());
      }
      if (!Sql.isData(statement)) {
        throw SqlError.unsupported("a parameter of a utility statement", "use format");
      }
    }
    if (!Sql.isData(statement)) {
      return reader.apply(Sql.runUtility(sql, call));
    }
    PreparedQuery prepared =
        PreparedQuery.of(
            statement,
            arguments.stream().<Type<?>>map(DynamicSql::typeOf).toList(),
            Variables.NONE,
            call.execution.catalog(),
            call.execution);
    var values = new ArrayList<@Nullable Object>();
    arguments.forEach(one -> values.add(one.value()));
    return call.run(prepared, values, reader);
  }

  private static Type<?> typeOf(Constant argument) {
    return argument.type().equals(RECORD) && argument.value() instanceof RecordValue row
        ? RecordType.of(row.fields())
        : argument.type();
  }
}
