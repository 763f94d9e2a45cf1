package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import meridian.sql.syntax.Token.Category;

/// Parses a statement.
public final class StatementParser {
  private static final Set<String> CHANGES = Token.words("INSERT UPDATE DELETE MERGE");
  private static final Set<String> QUERIES = Token.words("SELECT WITH VALUES TABLE (");

  private static final Set<String> AFTER_ITEMS =
      Token.words("INTO FROM WHERE UNION EXCEPT INTERSECT INSERT MERGE UPDATE DELETE");
  private static final Set<String> SESSION_VERBS =
      Token.words(
          """
          SET RESET SHOW LISTEN UNLISTEN NOTIFY LOCK DO PREPARE EXECUTE DEALLOCATE DECLARE FETCH
          MOVE CLOSE COPY DISCARD VACUUM CHECKPOINT CLUSTER LOAD IMPORT REASSIGN SECURITY BEGIN START
          COMMIT END ROLLBACK ABORT SAVEPOINT RELEASE
          """);

  private final Tokens in;
  private final QueryParser queries;
  private final ExpressionParser expressions;

  /// A statement, the argument of its AS OF SYSTEM TIME, and the number of its tokens.
  public record Parsed(Statement statement, Optional<String> asOf, int tokens) {}

  private StatementParser(Tokens in) {
    this.in = in;
    this.queries = new QueryParser(in, () -> in.nested(this::data));
    this.expressions = queries.expressions();
  }

  /// Parses the text of one statement.
  ///
  /// @throws SqlError if the text is not one valid statement
  public static Parsed parse(String sql) {
    return parse(Lexer.tokens(sql));
  }

  /// Parses the tokens of one statement, of which the last marks the end.
  public static Parsed parse(List<Token> written) {
    var tokens = new ArrayList<>(written);
    Optional<String> asOf = removeAsOf(tokens);
    var in = new Tokens(tokens);
    try {
      Statement statement = new StatementParser(in).statement();
      in.expectEnd();
      return new Parsed(statement, asOf, tokens.size());
    } catch (SqlError invalid) {
      throw Withdrawn.syntax(tokens, invalid);
    }
  }

  /// Reads an expression within a statement that another parser reads.
  public static Expr expression(Tokens in) {
    return new StatementParser(in).expressions.expression();
  }

  /// Parses an expression.
  public static Expr expression(String text) {
    var in = new Tokens(Lexer.tokens(text));
    Expr expression = new StatementParser(in).expressions.expression();
    in.expectEnd();
    return expression;
  }

  /// A tree with its tokens, and the offsets at which names of columns and of types begin.
  public record Located<T>(T tree, List<Token> tokens, Set<Integer> columns, Set<Integer> types) {}

  /// Parses an expression that is, or is to be, stored.
  public static Located<Expr> locatedExpression(String text) {
    return located(text, parser -> parser.expressions.expression());
  }

  /// Parses a query that is, or is to be, stored.
  public static Located<Query> locatedQuery(String text) {
    return located(text, parser -> parser.queries.query());
  }

  private static <T> Located<T> located(String text, Function<StatementParser, T> reader) {
    List<Token> tokens = Lexer.tokens(text);
    var in = new Tokens(tokens);
    T tree = reader.apply(new StatementParser(in));
    in.expectEnd();
    return new Located<>(tree, tokens, in.columnOffsets, in.typeOffsets);
  }

  /// Removes AS OF SYSTEM TIME, which may stand between any two clauses of the outermost query.
  private static Optional<String> removeAsOf(List<Token> tokens) {
    for (int i = 0, depth = 0; i + 4 < tokens.size(); i++) {
      depth += tokens.get(i).is("(") ? 1 : tokens.get(i).is(")") ? -1 : 0;
      if (depth == 0
          && tokens.get(i).is("AS")
          && tokens.get(i + 1).is("OF")
          && tokens.get(i + 2).is("SYSTEM")
          && tokens.get(i + 3).is("TIME")) {
        Token time = tokens.get(i + 4);
        if (time.category() != Category.STRING) {
          throw new SqlError(
                  "42601",
                  "AS OF SYSTEM TIME must be followed by a string, such as '-5s' or '2024-01-01 12:00:00'")
              .at(time.start());
        }
        tokens.subList(i, i + 5).clear();
        return Optional.of(time.value());
      }
    }
    return Optional.empty();
  }

  private Statement statement() {
    if (in.take("EXPLAIN")) {
      Set<String> options = ExplainOptions.read(in);
      if (in.peek().isAny(Token.words("EXECUTE CREATE DECLARE REFRESH"))) {
        throw SqlError.unsupported("EXPLAIN " + in.peek().key(), "explain its query")
            .at(in.offset());
      }
      return new Statement.Explain(options, data());
    }
    if (in.take("CALL")) {
      int at = in.offset();
      if (expressions.operand() instanceof Expr.Call call
          && call.clauses().equals(Expr.Clauses.NONE)) {
        return new Statement.Call(call);
      }
      throw new SqlError(
              "42601", "syntax error: CALL needs a procedure, and SELECT evaluates an expression")
          .at(at);
    }
    if (SchemaParser.isNext(in)) {
      return new SchemaParser(in, queries).statement();
    }
    Optional<Statement> selectInto =
        in.is("SELECT") || in.is("WITH") ? selectInto() : Optional.empty();
    if (selectInto.isPresent()) {
      return selectInto.get();
    }
    return in.peek().isAny(QUERIES) || in.peek().isAny(CHANGES)
        ? data()
        : new ControlParser(in).statement().orElseGet(this::ofSession);
  }

  /// Reads SELECT INTO as CREATE TABLE AS, if the first SELECT outside all parentheses has INTO.
  private Optional<Statement> selectInto() {
    int start = in.index();
    for (boolean isLabel = false; !in.isAtEnd() && (isLabel || !in.peek().isAny(AFTER_ITEMS)); ) {
      isLabel = in.is("AS") || in.is(".") || in.is("DISTINCT", "FROM");
      if (in.is("(") && in.afterGroup(0).category() == Category.END) {
        break; // The parenthesis may not be closed, which the parser of the query reports.
      }
      in.skip();
    }
    if (!in.is("INTO")) {
      in.seek(start);
      return Optional.empty();
    }
    String head = in.textSince(start);
    in.next();
    boolean isTemporary =
        in.peek(1).category() != Category.END
            && !in.peek(1).isAny(AFTER_ITEMS)
            && CreateParser.isTemporary(in);
    boolean isUnlogged = in.takeAny("UNLOGGED TABLE", "UNLOGGED", "TABLE").startsWith("UNLOGGED");
    List<String> name = CreateParser.name(in, isTemporary);
    String query = head + " " + in.rest();
    var _ = locatedQuery(query);
    return Optional.of(
        new SchemaStatement.CreateFromQuery(
            SchemaStatement.Kind.TABLE,
            name,
            false,
            List.of(),
            List.of(),
            isUnlogged,
            Optional.empty(),
            query,
            true));
  }

  private Statement ofSession() {
    if (!in.peek().isAny(SESSION_VERBS)) {
      throw in.expected("a statement");
    }
    while (!in.isAtEnd()) {
      in.skip();
    }
    return new Statement.OfSession();
  }

  private Statement data() {
    List<Query.Named> with = queries.with();
    if (!in.peek().isAny(CHANGES)) {
      return new Statement.Read(queries.query(with));
    }

    String verb = in.expectAny("INSERT INTO", "MERGE INTO", "UPDATE", "DELETE");
    return new ChangeParser(in, queries, this).change(with, verb);
  }

  Optional<Expr> where() {
    in.refuse("WHERE CURRENT OF", "select the row by its key");
    return in.after("WHERE", expressions::expression);
  }

  private Expr column() {
    Expr column = new Expr.Name(in.offset(), List.of(in.name()));
    for (int steps = 0; in.is("[") || in.is("."); steps++) {
      in.checkChain(steps);
      column =
          in.take(".")
              ? new Expr.Member(column.at(), column, in.label())
              : new OperandParser(in, expressions, queries).subscripts(column.at(), column);
    }
    return column;
  }

  List<Expr> columns() {
    return in.is("(") && !in.isSubquery() ? in.enclosedList(this::column) : List.of();
  }

  Optional<Statement.Conflict> conflict() {
    int at = in.offset();
    if (!in.take("ON", "CONFLICT")) {
      return Optional.empty();
    }
    Optional<String> constraint =
        in.take("ON", "CONSTRAINT") ? Optional.of(in.name()) : Optional.empty();
    var index = new IndexParser(in, expressions);
    var target = new Statement.IndexKeys(in.is("(") ? index.keys() : List.of(), index.predicate());
    if (in.take("DO", "NOTHING")) {
      return Optional.of(new Statement.Conflict(target, constraint, List.of(), Optional.empty()));
    }
    if (!in.take("DO", "UPDATE")) {
      throw new SqlError("42601", "ON CONFLICT must be followed by DO NOTHING or DO UPDATE SET")
          .at(in.offset());
    }
    if (target.keys().isEmpty() && constraint.isEmpty()) {
      throw new SqlError(
              "42601", "ON CONFLICT DO UPDATE needs the columns in conflict: ON CONFLICT (id)")
          .at(at);
    }
    return Optional.of(new Statement.Conflict(target, constraint, assignments(), where()));
  }

  List<Statement.Assignment> assignments() {
    in.expect("SET");
    return in.list(
        () -> {
          boolean isList = in.is("(");
          List<Expr> columns =
              isList ? in.enclosed(() -> in.list(this::column)) : List.of(column());
          in.expect("=");
          return new Statement.Assignment(columns, isList, expressions.expression());
        });
  }
}
