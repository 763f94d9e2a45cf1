package meridian.gateway.pg.command;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.sql.copy.CopyOptions;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.StatementText;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Parses a statement into a [Command].
public final class PgCommandParser {
  static final Set<String> CHANGES = Token.words("insert update delete merge");
  private static final Set<String> QUERIES = Token.words("select with values table (");
  static final Set<String> DATA_STATEMENTS =
      Token.words("select with values table ( insert update delete merge");
  private static final Set<String> OBJECTS =
      Token.words(
          "table index view sequence schema type domain extension function trigger database tablespace");

  private final StatementText text;
  private final Tokens in;
  private final SettingParser settings;

  private PgCommandParser(StatementText text) throws SQLException {
    this.text = text;
    this.in = new Tokens(text.tokens(), Profile.GATEWAY);
    this.settings = new SettingParser(in);
  }

  public static Command parse(List<Node> nodes) throws SQLException {
    if (nodes.isEmpty()) {
      return new Command.Empty();
    }
    Node verb = nodes.getFirst();
    if (verb.isAny(DATA_STATEMENTS)) {
      return switch (verb.text()) {
        case "select" -> SetConfigCalls.select(nodes);
        case "with" -> SetConfigCalls.with(nodes);
        default -> new Command.Sql(nodes);
      };
    }
    StatementText text = WrittenStatement.text(nodes);
    try {
      return new PgCommandParser(text).command(nodes);
    } catch (SqlError invalid) {
      throw invalid.in(text.sql());
    }
  }

  private Command command(List<Node> nodes) throws SQLException {
    Command command =
        switch (in.next().key()) {
          case "BEGIN" -> {
            in.takeAny("WORK", "TRANSACTION");
            yield new Command.Begin("BEGIN", settings.modes(true));
          }
          case "START" -> {
            in.expect("TRANSACTION");
            yield new Command.Begin("START TRANSACTION", settings.modes(true));
          }
          case "COMMIT", "END" -> end(true);
          case "ROLLBACK", "ABORT" -> end(false);
          case "SAVEPOINT" -> new Command.Savepoint(in.label());
          case "RELEASE" -> new Command.Release(savepoint());
          case "SET" -> in.is("CONSTRAINTS") ? new Command.Sql(nodes) : settings.set();
          case "RESET" -> settings.reset();
          case "SHOW" -> in.is("GRANTS") ? new Command.Sql(nodes) : settings.show();
          case "DISCARD" -> discard();
          case "LISTEN" -> new Command.Listen(in.label());
          case "UNLISTEN" -> new Command.Unlisten(nameUnless("*"));
          case "NOTIFY" -> notification();
          case "PREPARE" -> prepare();
          case "EXECUTE" -> new Command.Execute(in.label(), group());
          case "DEALLOCATE" -> {
            in.take("PREPARE");
            yield new Command.Deallocate(nameUnless("ALL"));
          }
          case "DECLARE" -> declare();
          case "FETCH" -> fetch(true);
          case "MOVE" -> fetch(false);
          case "CLOSE" -> new Command.Close(nameUnless("ALL"));
          case "COPY" -> copy();
          case "LOCK" -> lock();
          default -> new Command.Sql(nodes);
        };
    if (!(command instanceof Command.Sql)) {
      in.expectEnd();
    }
    return command;
  }

  /// The command tag of a statement for the engine, without a row count.
  static String tag(List<Node> nodes) {
    Node verb = nodes.getFirst();
    for (int i = 1; verb.is("with") && i < nodes.size(); i++) {
      if (nodes.get(i - 1).is("(") && nodes.get(i).isAny(CHANGES)) {
        verb = nodes.get(i);
      }
    }
    if (verb.is("insert")) {
      return "INSERT 0";
    }
    String tag =
        switch (verb.text()) {
          case "create", "alter", "drop", "refresh" ->
              verb.text()
                  + (SqlTree.has(nodes, 1, "materialized") ? " materialized" : "")
                  + nodes.stream()
                      .filter(node -> node.isAny(OBJECTS))
                      .findFirst()
                      .map(node -> " " + node.text())
                      .orElse("");
          case "set" -> "set constraints";
          case "truncate" -> "truncate table";
          default -> verb.isAny(QUERIES) ? "select" : verb.text();
        };
    return tag.toUpperCase(Locale.ROOT);
  }

  private Command end(boolean commits) throws SQLException {
    if (in.is("PREPARED")) {
      throw twoPhase();
    }
    in.takeAny("WORK", "TRANSACTION");
    if (!commits && in.take("TO")) {
      return new Command.RollbackTo(savepoint());
    }
    return new Command.End(commits, in.takeAny("AND NO CHAIN", "AND CHAIN").equals("AND CHAIN"));
  }

  private Command notification() throws SQLException {
    Node channel = Node.string(in.label());
    Node payload = Node.string(in.take(",") ? in.string() : "");
    return new Command.Notify(
        SqlTree.sql("select pg_notify($1, $2)", List.of(channel), List.of(payload)));
  }

  private Command lock() throws SQLException {
    in.take("TABLE");
    var probes = new ArrayList<List<Node>>();
    do {
      in.take("ONLY");
      List<Node> name = List.of(Node.quoted(in.label()));
      name = in.take(".") ? SqlTree.sql("$1 . $2", name, List.of(Node.quoted(in.label()))) : name;
      probes.add(SqlTree.sql("select from $1 limit 0", name));
    } while (in.take(","));
    if (in.takeAny("IN ACCESS SHARE").isEmpty()) {
      throw SqlStates.unsupported(
          "LOCK in a mode above ACCESS SHARE", "use pg_advisory_xact_lock or SELECT FOR UPDATE");
    }
    in.expect("MODE");
    in.take("NOWAIT");
    return new Command.Lock(probes);
  }

  private static SQLException twoPhase() {
    return SqlStates.unsupported("PREPARE TRANSACTION", "use COMMIT");
  }

  private String savepoint() {
    if (!isAtLastToken()) {
      in.expect("SAVEPOINT");
    }
    return in.label();
  }

  private boolean isAtLastToken() {
    return in.peek(1).category() == Token.Category.END;
  }

  private Optional<String> nameUnless(String wildcard) {
    return in.take(wildcard) ? Optional.empty() : Optional.of(in.label());
  }

  private Command discard() {
    return switch (in.expectAny("ALL", "PLANS", "TEMP", "TEMPORARY")) {
      case "ALL" -> new Command.DiscardAll();
      case "PLANS" -> new Command.NoOp("DISCARD PLANS");
      default -> new Command.NoOp("DISCARD TEMP");
    };
  }

  private Command prepare() throws SQLException {
    if (in.is("TRANSACTION")) {
      throw twoPhase();
    }
    String name = in.label();
    List<List<Node>> types = SqlTree.split(group(), ",");
    in.expect("AS");
    return new Command.Prepare(name, types, statement(rest(), DATA_STATEMENTS));
  }

  private Command declare() throws SQLException {
    String name = in.label();
    in.takeAny("INSENSITIVE", "ASENSITIVE");
    if (in.is("BINARY") || in.is("SCROLL")) {
      throw SqlStates.unsupported("a BINARY or SCROLL cursor", "omit that option");
    }
    in.take("NO", "SCROLL");
    in.expect("CURSOR");
    boolean isHeld = in.takeAny("WITHOUT HOLD", "WITH HOLD").equals("WITH HOLD");
    in.expect("FOR");
    var query = EngineStatement.of(statement(rest(), QUERIES));
    if (!query.tag().equals("SELECT")) {
      throw SqlStates.unsupported("a cursor that changes rows", "use SELECT");
    }
    return new Command.Declare(name, isHeld, query);
  }

  private Command fetch(boolean returnsRows) throws SQLException {
    in.takeAny("NEXT", "FORWARD");
    if (!isAtLastToken()
        && in.peek().isAny(Token.words("PRIOR FIRST LAST ABSOLUTE RELATIVE BACKWARD -"))) {
      throw new SQLException("cursor can only scan forward: use NEXT, FORWARD or a count", "55000");
    }
    boolean isCount = in.is(Token.Category.NUMBER) && in.peek().value().matches("\\d{1,18}");
    long count = isCount ? Long.parseLong(in.next().value()) : in.take("ALL") ? Long.MAX_VALUE : 1;
    in.takeAny("FROM", "IN");
    return new Command.Fetch(in.label(), count, returnsRows);
  }

  private Command copy() throws SQLException {
    if (in.is("(")) {
      var query = EngineStatement.of(statement(group(), DATA_STATEMENTS));
      in.expect("TO");
      return new Command.CopyQuery(query, CopyOptions.parse(in));
    }
    List<String> table = in.relation();
    List<String> columns = in.is("(") ? in.enclosedList(in::label) : List.of();
    boolean isIn = in.expectAny("FROM", "TO").equals("FROM");
    return new Command.CopyTable(isIn, table, columns, CopyOptions.parse(in));
  }

  /// Reads the contents of parentheses; none if no parentheses come next.
  private List<Node> group() throws SQLException {
    int start = in.index();
    return in.skipGroup() ? WrittenStatement.nodes(text, start + 1, in.index() - 1) : List.of();
  }

  private List<Node> rest() throws SQLException {
    int start = in.index();
    in.seek(text.tokens().size() - 1);
    return WrittenStatement.nodes(text, start, in.index());
  }

  /// Checks that a nested statement starts with one of the verbs.
  private List<Node> statement(List<Node> nodes, Set<String> verbs) throws SQLException {
    if (nodes.isEmpty()) {
      throw in.expected("a query");
    }
    if (!nodes.getFirst().isAny(verbs)) {
      throw SqlStates.syntaxAt(nodes.getFirst().text());
    }
    return nodes;
  }
}
