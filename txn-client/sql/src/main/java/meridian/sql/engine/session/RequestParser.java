package meridian.sql.engine.session;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import meridian.sql.copy.CopyOptions;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;
import meridian.sql.syntax.TypeName;

/// Parses the statements that a session executes itself, and passes the others on.
final class RequestParser {
  private static final Set<String> SHARED_VERBS =
      Token.words(
          """
          ( SELECT WITH VALUES TABLE INSERT UPDATE DELETE MERGE CREATE ALTER DROP TRUNCATE COMMENT
          REFRESH GRANT REVOKE ANALYZE ANALYSE REINDEX CHECK EXPLAIN CALL""");
  private static final Set<String> MISSING_VERBS =
      Token.words("CHECKPOINT CLUSTER LOAD IMPORT REASSIGN SECURITY");

  private final List<Token> tokens;
  private final Tokens in;
  private final SettingParser settings;

  private RequestParser(List<Token> tokens) {
    this.tokens = tokens;
    this.in = new Tokens(tokens);
    this.settings = new SettingParser(in);
  }

  static Request parse(String sql) {
    Optional<Request> reads = SettingParser.setReads(sql);
    if (reads.isPresent()) {
      return reads.get();
    }
    var tokens = new ArrayList<>(Lexer.tokens(sql));
    while (tokens.size() > 1 && tokens.get(tokens.size() - 2).is(";")) {
      tokens.remove(tokens.size() - 2);
    }
    try {
      var parser = new RequestParser(tokens);
      Request request = tokens.size() == 1 ? new Request.Empty() : parser.request();
      parser.in.expectEnd();
      return request;
    } catch (SqlError invalid) {
      throw FormerStatements.explained(invalid, tokens);
    } catch (StackOverflowError deep) {
      throw SqlError.tooComplex("nested too deeply for this thread's stack (-Xss)");
    }
  }

  private Request request() {
    if (in.is("SET", "CONSTRAINTS") || in.is("SHOW", "GRANTS")) {
      return shared(0, tokens.size() - 1);
    }
    if (in.take("CHECK", "UPGRADE")) {
      return new UpgradeCheck();
    }
    String verb = in.next().key();
    return switch (verb) {
      case "BEGIN" -> {
        in.takeAny("WORK", "TRANSACTION");
        yield new Request.Begin("BEGIN", settings.modes());
      }
      case "START" -> {
        in.expect("TRANSACTION");
        yield new Request.Begin("START TRANSACTION", settings.modes());
      }
      case "COMMIT", "END", "ROLLBACK", "ABORT" -> end(verb);
      case "SAVEPOINT" -> new Request.Savepoint(name());
      case "RELEASE" -> new Request.Release(savepoint());
      case "SET" -> settings.set();
      case "RESET" -> settings.reset();
      case "SHOW" -> settings.show();
      case "LISTEN" -> SessionCommands.listen(in);
      case "UNLISTEN" -> SessionCommands.unlisten(in);
      case "NOTIFY" -> SessionCommands.Notify.parse(in);
      case "LOCK" -> SessionCommands.Lock.parse(in);
      case "VACUUM" -> SessionCommands.Vacuum.parse(in);

      case "PREPARE" -> prepare();
      case "EXECUTE" ->
          new Request.Execute(name(), optionalList(() -> StatementParser.expression(in)));
      case "DEALLOCATE" -> {
        in.take("PREPARE");
        yield new Request.Deallocate(nameOrAll());
      }
      case "DECLARE" -> declare();
      case "FETCH", "MOVE" -> fetch(verb.equals("MOVE"));
      case "CLOSE" -> new Request.Close(nameOrAll());
      case "DISCARD" -> SessionCommands.discard(in);
      case "DO" -> block();
      case "COPY" -> copy();
      default -> {
        in.seek(0);
        require(!MISSING_VERBS.contains(verb), verb, "leave it out");
        if (!SHARED_VERBS.contains(verb)) {
          throw in.expected("a statement");
        }
        yield shared(0, tokens.size() - 1);
      }
    };
  }

  /// Gives some tokens to the parser that queries, changes and definitions share.
  private Request shared(int from, int to) {
    int end = tokens.get(to).start();
    List<Token> part =
        Relation.concat(
            tokens.subList(from, to), List.of(new Token(Token.Category.END, "", "", end, end)));
    StatementParser.Parsed parsed = StatementParser.parse(part);
    in.seek(to);
    if (parsed.statement() instanceof Statement.Read
        || parsed.statement() instanceof Statement.Change
        || parsed.statement() instanceof Statement.Call
        || parsed.statement() instanceof Statement.Explain) {
      return new Request.Data(parsed);
    }
    if (parsed.asOf().isPresent()) {
      throw SqlState.SYNTAX_ERROR.error("AS OF SYSTEM TIME is only allowed in a query");
    }
    return new Request.Utility(parsed.statement());
  }

  private Request.Data data(int to) {
    int at = in.offset();
    boolean isSelect = in.is("SELECT");
    if (shared(in.index(), to) instanceof Request.Data data
        && !(data.parsed().statement() instanceof Statement.Call)) {
      return data;
    }
    if (isSelect) {
      throw SqlError.unsupported("SELECT INTO in this place", "use CREATE TABLE ... AS").at(at);
    }
    throw SqlState.SYNTAX_ERROR.error("syntax error: expected a query or a change").at(at);
  }

  private Request end(String verb) {
    in.refuse("PREPARED", "commit the transaction itself");
    in.takeAny("WORK", "TRANSACTION");
    if (verb.equals("ROLLBACK") && in.take("TO")) {
      return new Request.RollbackTo(savepoint());
    }
    return new Request.End(
        verb.equals("COMMIT") || verb.equals("END"),
        in.takeAny("AND CHAIN", "AND NO CHAIN").equals("AND CHAIN"));
  }

  private String savepoint() {
    if (in.peek(1).category() != Token.Category.END) {
      in.take("SAVEPOINT");
    }
    return name();
  }

  private Request prepare() {
    require(
        !in.is("TRANSACTION") || in.peek(1).category() != Token.Category.STRING,
        "PREPARE TRANSACTION",
        "commit the transaction");
    String name = name();
    List<TypeName> types = optionalList(() -> TypeName.parse(in));
    in.expect("AS");
    return new Request.Prepare(name, types, data(tokens.size() - 1));
  }

  private Request declare() {
    String name = name();
    var options = new HashSet<String>();
    while (!in.take("CURSOR")) {
      in.refuse("BINARY", "ask for binary values in the protocol");
      options.add(in.expectAny("SCROLL", "NO SCROLL", "INSENSITIVE", "ASENSITIVE"));
    }
    boolean isHeld = in.takeAny("WITH HOLD", "WITHOUT HOLD").equals("WITH HOLD");
    in.expect("FOR");
    int at = in.offset();
    Request.Data query = data(tokens.size() - 1);
    if (!(query.parsed().statement() instanceof Statement.Read)) {
      throw SqlState.SYNTAX_ERROR.error("syntax error: a cursor needs a query").at(at);
    }
    if (options.containsAll(List.of("SCROLL", "NO SCROLL"))
        || options.containsAll(List.of("INSENSITIVE", "ASENSITIVE"))) {
      throw new SqlError("42P11", "the cursor has conflicting options");
    }
    if (options.contains("INSENSITIVE")
        && ((Statement.Read) query.parsed().statement()).query() instanceof Query.Ordered ordered
        && !ordered.lock().isEmpty()) {
      throw new SqlError("42P11", "an INSENSITIVE cursor cannot lock rows");
    }
    Optional<Boolean> scrolls =
        options.stream().filter(one -> one.endsWith("SCROLL")).findAny().map("SCROLL"::equals);
    return new Request.Declare(name, scrolls, isHeld, query);
  }

  private Request fetch(boolean isMove) {
    String direction =
        in.takeAny("NEXT", "FORWARD", "PRIOR", "FIRST", "LAST", "ABSOLUTE", "RELATIVE", "BACKWARD");
    long count =
        switch (direction) {
          case "NEXT", "FIRST" -> 1;
          case "PRIOR", "LAST" -> -1;
          case "ABSOLUTE", "RELATIVE" -> signedCount();
          case "BACKWARD" -> -rowCount();
          default -> rowCount();
        };
    Request.Fetch.Way way =
        switch (direction) {
          case "FIRST", "LAST", "ABSOLUTE" -> Request.Fetch.Way.ABSOLUTE;
          case "RELATIVE" -> Request.Fetch.Way.RELATIVE;
          default -> Request.Fetch.Way.EACH;
        };
    in.takeAny("FROM", "IN");
    return new Request.Fetch(name(), way, count, isMove);
  }

  private long rowCount() {
    if (in.take("ALL")) {
      return Long.MAX_VALUE;
    }
    return in.is(Token.Category.NUMBER) || in.is("-") || in.is("+") ? signedCount() : 1;
  }

  private long signedCount() {
    int sign = in.takeAny("-", "+").equals("-") ? -1 : 1;
    if (!in.is(Token.Category.NUMBER) || !in.peek().value().matches("\\d{1,18}")) {
      throw in.expected("a number of rows");
    }
    return sign * Long.parseLong(in.next().value());
  }

  private Request block() {
    Optional<String> language = in.after("LANGUAGE", settings::value);
    String body = in.string();
    require(
        language
            .or(() -> in.after("LANGUAGE", settings::value))
            .orElse("plpgsql")
            .equals("plpgsql"),
        "this language",
        "use plpgsql");
    return new Request.Do(body);
  }

  private Request copy() {
    if (in.is("(")) {
      int open = in.index();
      in.skipGroup();
      int close = in.index() - 1;
      in.seek(open + 1);
      Request.Data query = data(close);
      in.expect(")");
      in.expect("TO");
      return new Request.CopyOut(query, Optional.empty(), false, options());
    }
    in.refuse("BINARY", "write WITH (FORMAT binary)");
    var table = new From.Table(in.offset(), in.qualifiedName(), new From.Alias(Optional.empty()));
    List<Expr.Name> columns = optionalList(() -> new Expr.Name(in.offset(), List.of(name())));
    if (in.expectAny("FROM", "TO").equals("FROM")) {
      return new Request.CopyIn(table, columns, options());
    }
    return new Request.CopyOut(
        Copy.queryOf(table, columns), Optional.of(table.name()), !columns.isEmpty(), options());
  }

  private CopyOptions options() {
    return SqlError.unchecked(() -> CopyOptions.parse(in));
  }

  /// Reads a list in parentheses, which can be left out but cannot be empty.
  private <T> List<T> optionalList(Supplier<T> item) {
    if (!in.take("(")) {
      return List.of();
    }
    List<T> items = in.list(item);
    in.expect(")");
    return items;
  }

  private Optional<String> nameOrAll() {
    return in.take("ALL") ? Optional.empty() : Optional.of(name());
  }

  private String name() {
    int at = in.offset();
    List<String> parts = in.qualifiedName();
    if (parts.size() > 1) {
      throw SqlState.SYNTAX_ERROR.error("syntax error: this name cannot be qualified").at(at);
    }
    return parts.getFirst();
  }

  private void require(boolean isSupported, String feature, String remedy) {
    if (!isSupported) {
      throw SqlError.unsupported(feature, remedy).at(in.offset());
    }
  }
}
