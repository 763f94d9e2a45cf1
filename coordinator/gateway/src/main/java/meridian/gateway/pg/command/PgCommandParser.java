package meridian.gateway.pg.command;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.Token;

/// Parses a statement into a [Command].
public final class PgCommandParser {
  static final Set<String> CHANGES = Token.words("insert update delete merge");
  private static final Set<String> QUERIES = Token.words("select with values table (");
  static final Set<String> DATA_STATEMENTS =
      Token.words("select with values table ( insert update delete merge");
  private static final Set<String> OBJECTS =
      Token.words(
          "table index view sequence schema type domain extension function trigger database tablespace");

  private PgCommandParser() {}

  public static Command parse(List<Node> nodes) throws SQLException {
    if (nodes.isEmpty()) {
      return new Command.Empty();
    }
    var in = new CommandTokenReader(nodes);
    Node verb = in.next();
    Command command =
        switch (verb.kind() == Token.Category.WORD ? verb.text() : "") {
          case "begin" -> {
            in.acceptAny("work", "transaction");
            yield new Command.Begin("BEGIN", SettingCommands.modes(in, true));
          }
          case "start" -> {
            in.expect("transaction");
            yield new Command.Begin("START TRANSACTION", SettingCommands.modes(in, true));
          }
          case "commit", "end" -> end(in, true);
          case "rollback", "abort" -> end(in, false);
          case "savepoint" -> new Command.Savepoint(in.name());
          case "release" -> new Command.Release(savepoint(in));
          case "set" -> in.accept("constraints") ? new Command.Sql(nodes) : SettingCommands.set(in);
          case "reset" -> SettingCommands.reset(in);
          case "show" -> in.accept("grants") ? new Command.Sql(nodes) : SettingCommands.show(in);
          case "discard" -> discard(in);
          case "listen" -> new Command.Listen(in.name());
          case "unlisten" ->
              new Command.Unlisten(in.accept("*") ? Optional.empty() : Optional.of(in.name()));
          case "notify" -> notification(in);
          case "prepare" -> prepare(in);
          case "execute" -> new Command.Execute(in.name(), in.group());
          case "deallocate" -> {
            in.accept("prepare");
            yield new Command.Deallocate(nameOrAll(in));
          }
          case "declare" -> declare(in);
          case "fetch", "move" -> fetch(in, verb.is("fetch"));
          case "close" -> new Command.Close(nameOrAll(in));
          case "copy" -> copy(in);
          case "select" -> SettingCommands.select(nodes);
          case "with" -> SettingCommands.with(nodes);
          case "lock" -> lock(in);
          default -> new Command.Sql(nodes);
        };
    if (!(command instanceof Command.Sql || command instanceof Command.SetConfig)) {
      in.end();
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

  private static Command end(CommandTokenReader in, boolean commits) throws SQLException {
    if (in.accept("prepared")) {
      throw twoPhase();
    }
    in.acceptAny("work", "transaction");
    if (!commits && in.accept("to")) {
      return new Command.RollbackTo(savepoint(in));
    }
    return new Command.End(commits, !in.accept("and", "no", "chain") && in.accept("and", "chain"));
  }

  private static Command notification(CommandTokenReader in) throws SQLException {
    Node channel = Node.string(in.name());
    boolean hasPayload = in.accept(",");
    if (hasPayload && in.peek().kind() != Token.Category.STRING) {
      throw in.unexpected();
    }
    return new Command.Notify(
        SqlTree.sql(
            "select pg_notify($1, $2)",
            List.of(channel),
            List.of(hasPayload ? in.next() : Node.string(""))));
  }

  private static Command lock(CommandTokenReader in) throws SQLException {
    in.accept("table");
    var probes = new ArrayList<List<Node>>();
    do {
      in.accept("only");
      List<Node> name = List.of(Node.quoted(in.name()));
      name = in.accept(".") ? SqlTree.sql("$1 . $2", name, List.of(Node.quoted(in.name()))) : name;
      probes.add(SqlTree.sql("select from $1 limit 0", name));
    } while (in.accept(","));
    if (!in.accept("in", "access", "share")
        && !in.accept("in", "row", "share")
        && !in.accept("in", "row", "exclusive")) {
      throw SqlStates.unsupported(
          "LOCK in a mode above ROW EXCLUSIVE", "use pg_advisory_xact_lock or SELECT FOR UPDATE");
    }
    in.expect("mode");
    in.accept("nowait");
    return new Command.Lock(probes);
  }

  private static SQLException twoPhase() {
    return SqlStates.unsupported("PREPARE TRANSACTION", "use COMMIT");
  }

  private static String savepoint(CommandTokenReader in) throws SQLException {
    if (in.remaining() > 1) {
      in.expect("savepoint");
    }
    return in.name();
  }

  private static Optional<String> nameOrAll(CommandTokenReader in) throws SQLException {
    return in.accept("all") ? Optional.empty() : Optional.of(in.name());
  }

  private static Command discard(CommandTokenReader in) throws SQLException {
    if (in.acceptAny("temp", "temporary")) {
      return new Command.NoOp("DISCARD TEMP");
    }
    if (in.accept("plans")) {
      return new Command.NoOp("DISCARD PLANS");
    }
    in.expect("all");
    return new Command.DiscardAll();
  }

  private static Command prepare(CommandTokenReader in) throws SQLException {
    if (in.accept("transaction")) {
      throw twoPhase();
    }
    String name = in.name();
    List<List<Node>> types = SqlTree.split(in.group(), ",");
    in.expect("as");
    return new Command.Prepare(name, types, in.statement(DATA_STATEMENTS));
  }

  private static Command declare(CommandTokenReader in) throws SQLException {
    String name = in.name();
    in.acceptAny("insensitive", "asensitive");
    if (in.acceptAny("binary", "scroll")) {
      throw SqlStates.unsupported("a BINARY or SCROLL cursor", "omit that option");
    }
    in.accept("no", "scroll");
    in.expect("cursor");
    boolean isHeld = !in.accept("without", "hold") && in.accept("with", "hold");
    in.expect("for");
    List<Node> query = in.statement(QUERIES);
    if (!tag(query).equals("SELECT")) {
      throw SqlStates.unsupported("a cursor that changes rows", "use SELECT");
    }
    return new Command.Declare(name, isHeld, query);
  }

  private static Command fetch(CommandTokenReader in, boolean returnsRows) throws SQLException {
    in.acceptAny("next", "forward");
    if (in.remaining() > 1
        && in.acceptAny("prior", "first", "last", "absolute", "relative", "backward", "-")) {
      throw new SQLException("cursor can only scan forward: use NEXT, FORWARD or a count", "55000");
    }
    boolean isCount =
        in.peek().kind() == Token.Category.NUMBER && in.peek().text().matches("\\d{1,18}");
    long count = isCount ? Long.parseLong(in.next().text()) : in.accept("all") ? Long.MAX_VALUE : 1;
    in.acceptAny("from", "in");
    return new Command.Fetch(in.name(), count, returnsRows);
  }

  private static Command copy(CommandTokenReader in) throws SQLException {
    if (in.peek().is("(")) {
      List<Node> query = new CommandTokenReader(in.group()).statement(DATA_STATEMENTS);
      in.expect("to");
      return new Command.CopyQuery(query, CopyOptions.parse(in));
    }
    var table = new ArrayList<>(List.of(in.name()));
    while (table.size() < 3 && in.accept(".")) {
      table.add(in.name());
    }
    var columns = new ArrayList<String>();
    for (List<Node> column : SqlTree.split(in.group(), ",")) {
      var name = new CommandTokenReader(column);
      columns.add(name.name());
      name.end();
    }
    boolean isIn = in.peek().is("from");
    in.expect(isIn ? "from" : "to");
    return new Command.CopyTable(isIn, table, columns, CopyOptions.parse(in));
  }
}
