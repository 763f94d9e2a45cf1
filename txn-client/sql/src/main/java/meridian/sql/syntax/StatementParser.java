package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import meridian.sql.syntax.Token.Category;

/// Parses a statement.
public final class StatementParser {
  private static final Set<String> CHANGES = Token.words("INSERT UPDATE DELETE MERGE");
  private static final Set<String> QUERIES = Token.words("SELECT WITH VALUES TABLE (");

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

  /// Parses a stored query. For a user's statement, see [StatementText#parsed].
  ///
  /// @throws SqlError if the text is not one valid statement
  public static Parsed parse(String sql, Profile profile) {
    return parse(Lexer.tokens(sql, profile), profile);
  }

  /// Parses the tokens of one statement, of which the last marks the end.
  public static Parsed parse(List<Token> written, Profile profile) {
    List<Token> tokens = withoutEscapes(written);
    Optional<String> asOf = removeAsOf(tokens);
    var in = new Tokens(tokens, profile);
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

  /// Parses an expression under [Profile#EXACT].
  public static Expr expression(String text) {
    var in = new Tokens(Lexer.tokens(text, Profile.EXACT), Profile.EXACT);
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
    List<Token> tokens = Lexer.tokens(text, Profile.EXACT);
    var in = new Tokens(tokens, Profile.EXACT);
    T tree = reader.apply(new StatementParser(in));
    in.expectEnd();
    return new Located<>(tree, tokens, in.columnOffsets, in.typeOffsets);
  }

  /// Returns the offsets of the column references in an expression.
  public static Set<Integer> columnOffsets(String expression) {
    var in = new Tokens(Lexer.tokens(expression, Profile.GATEWAY), Profile.GATEWAY);
    new StatementParser(in).expressions.expression();
    return in.columnOffsets;
  }

  /// Returns the offsets of the column references in a statement.
  static Set<Integer> columnOffsets(List<Token> statement) {
    var in = new Tokens(statement, Profile.GATEWAY);
    new StatementParser(in).statement();
    in.expectEnd();
    return in.columnOffsets;
  }

  /// Replaces JDBC's escapes, such as `{d '2024-01-01'}` and `{fn ucase(s)}`.
  private static List<Token> withoutEscapes(List<Token> tokens) {
    var plain = new ArrayList<Token>(tokens.size());
    int open = 0;
    for (Iterator<Token> rest = tokens.iterator(); rest.hasNext(); ) {
      Token token = rest.next();
      if (token.is("{")) {
        open++;
        Token escape = rest.next();
        String word =
            switch (escape.key()) {
              case "D" -> "DATE";
              case "T" -> "TIME";
              case "TS" -> "TIMESTAMP";
              case "FN", "OJ" -> "";
              case "ESCAPE", "LIMIT" -> escape.key();
              default ->
                  throw SqlError.unsupported(
                          "the JDBC escape " + escape.value(),
                          "use d, t, ts, fn, oj, escape or limit")
                      .at(token.start());
            };
        if (!word.isEmpty()) {
          plain.add(new Token(Category.WORD, word, word, escape.start(), escape.end()));
        }
      } else if (token.is("}") && open > 0) {
        open--;
      } else {
        plain.add(token);
      }
    }
    if (open > 0) {
      throw new SqlError("42601", "the closing } is missing");
    }
    return plain;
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
    if (in.peek(1).isAny(Set.of("UNNEST", "TABLE")) && in.take("CALL")) {
      return new Statement.Read(QueryParser.allOf(queries.table()));
    }
    if (in.isExact() && SchemaParser.isNext(in)) {
      return new SchemaParser(in, queries).statement();
    }
    return in.peek().isAny(QUERIES) || in.peek().isAny(CHANGES)
        ? data()
        : new ControlParser(in)
            .statement()
            .orElseGet(() -> new DefinitionParser(in, queries, new UtilityBuilder(in)).statement());
  }

  private Statement data() {
    List<Query.Named> with = queries.with();
    if (!in.peek().isAny(CHANGES)) {
      return new Statement.Read(queries.query(with));
    }
    in.reserveReturning();
    String verb = in.expectAny("INSERT INTO", "MERGE INTO", "UPDATE", "DELETE");
    if (in.isExact()) {
      return new ChangeParser(in, queries, this).change(with, verb);
    }
    Optional<Query.Limit> top = verb.endsWith("INTO") ? Optional.empty() : queries.top();
    if (verb.equals("DELETE")) {
      in.take("FROM");
    }
    var target =
        new From.Table(
            in.offset(),
            FromParser.tableName(in),
            new From.Alias(
                verb.startsWith("INSERT") || in.is("KEY", "(")
                    ? in.after("AS", in::name)
                    : in.alias()));
    Statement.Action action =
        switch (verb) {
          case "INSERT INTO" -> insert(columns());
          case "UPDATE" ->
              new Statement.Update(
                  assignments(), queries.tablesAfter("FROM"), where(), updateLimit(top));
          case "DELETE" ->
              new Statement.Delete(queries.tablesAfter("USING"), where(), top.or(queries::limit));
          default -> merge();
        };
    return new Statement.Change(
        with, target, action, in.take("RETURNING") ? queries.items() : List.of());
  }

  /// H2 ignores the ORDER BY of an UPDATE, so with a limit it would change the wrong rows.
  private Optional<Query.Limit> updateLimit(Optional<Query.Limit> top) {
    int at = in.offset();
    boolean isOrdered = !queries.order().isEmpty();
    Optional<Query.Limit> limit = top.or(queries::limit);
    if (isOrdered && limit.isPresent()) {
      throw SqlError.unsupported(
              "UPDATE with ORDER BY and LIMIT",
              "write WHERE id IN (SELECT ... ORDER BY ... LIMIT ...)")
          .at(at);
    }
    return limit;
  }

  Optional<Expr> where() {
    in.refuse("WHERE CURRENT OF", "select the row by its key");
    return in.after("WHERE", expressions::expression);
  }

  private Expr.Name column() {
    return new Expr.Name(in.offset(), in.qualifiedName());
  }

  List<Expr.Name> columns() {
    return in.is("(") && !in.isSubquery() ? in.enclosedList(this::column) : List.of();
  }

  private Statement.Insert insert(List<Expr.Name> columns) {
    String overriding = in.takeAny("OVERRIDING SYSTEM VALUE", "OVERRIDING USER VALUE");
    in.take("DIRECT");
    in.take("SORTED");
    if (in.is("SET")) {
      int at = in.offset();
      List<Statement.Assignment> set = assignments();
      var row =
          new Query.Values(at, List.of(set.stream().map(Statement.Assignment::value).toList()));
      return new Statement.Insert(
          set.stream().flatMap(one -> one.columns().stream()).toList(),
          overriding,
          Optional.of(row),
          conflict());
    }
    return new Statement.Insert(
        columns,
        overriding,
        in.take("DEFAULT", "VALUES") ? Optional.empty() : Optional.of(queries.query()),
        conflict());
  }

  Optional<Statement.Conflict> conflict() {
    int at = in.offset();
    if (!in.take("ON", "CONFLICT")) {
      return Optional.empty();
    }
    Optional<String> constraint =
        in.take("ON", "CONSTRAINT") ? Optional.of(in.name()) : Optional.empty();
    var index = new IndexParser(in, expressions);
    var target =
        new Statement.IndexKeys(in.is("(") ? index.keys() : List.of(), index.predicate(), "");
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
          if (in.isExact() && in.is("(") && in.peek(2).is(")")) {
            throw SqlError.unsupported("SET with one column in parentheses", "leave them out")
                .at(in.offset());
          }
          List<Expr.Name> columns =
              in.is("(") ? in.enclosed(() -> in.list(this::column)) : List.of(column());
          if (in.is("[")) {
            throw SqlError.unsupported(
                    "assignment to a subscript", "assign the whole value, or use jsonb_set")
                .at(in.offset());
          }
          in.expect("=");
          return new Statement.Assignment(columns, expressions.expression());
        });
  }

  private Statement.Action merge() {
    if (!in.take("USING")) {
      List<Expr.Name> columns = columns();
      List<String> key = in.take("KEY") ? in.names() : List.of();
      return new Statement.Replace(
          new Statement.Insert(columns, "", Optional.of(queries.query()), Optional.empty()), key);
    }
    From source = queries.table();
    in.expect("ON");
    Expr on = expressions.expression();
    var branches = new ArrayList<Statement.When>();
    do {
      boolean isMatched = in.expectAny("WHEN MATCHED", "WHEN NOT MATCHED").equals("WHEN MATCHED");
      Optional<Expr> condition = in.after("AND", expressions::expression);
      in.expect("THEN");
      branches.add(
          new Statement.When(
              isMatched,
              condition,
              switch (in.expectAny("UPDATE", "DELETE", "INSERT", "DO NOTHING")) {
                case "UPDATE" ->
                    Optional.of(
                        new Statement.Update(
                            assignments(), List.of(), Optional.empty(), Optional.empty()));
                case "DELETE" ->
                    Optional.of(
                        new Statement.Delete(List.of(), Optional.empty(), Optional.empty()));
                case "INSERT" -> Optional.of(insert(columns()));
                default -> Optional.empty();
              }));
    } while (in.is("WHEN"));
    return new Statement.Merge(source, on, branches);
  }
}
