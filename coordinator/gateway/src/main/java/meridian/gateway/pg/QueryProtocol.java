package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.gateway.activity.Fingerprint;
import meridian.gateway.activity.SessionActivity;
import meridian.gateway.pg.command.Command;
import meridian.gateway.pg.command.EngineStatement;
import meridian.gateway.pg.command.PgCommandParser;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.gateway.pg.wire.BackendMessage;
import meridian.gateway.pg.wire.BackendMessage.Signal;
import meridian.gateway.pg.wire.Column;
import meridian.gateway.pg.wire.Format;
import meridian.gateway.pg.wire.FrontendMessage;
import meridian.gateway.pg.wire.FrontendMessage.Target;
import meridian.gateway.pg.wire.TextStyle;
import meridian.sql.SqlSession;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.StatementText;
import org.h2.value.Value;

/// Answers the messages of the simple and extended query protocols.
final class QueryProtocol {
  private static final Fingerprint COMMIT = Fingerprint.of("commit");

  private final MessageChannel channel;
  private final PgSession session;
  private final SessionSettings settings;
  private final StatementCanceller canceller;
  private final SessionActivity activity;
  private final StatementRegistry names;
  private final TransactionBlock transaction;
  private final StatementDescriber describer;
  private final Map<Setting, String> reported = new HashMap<>();
  private boolean isReady;

  /// Whether messages are being ignored until Sync, as the extended protocol requires after an
  /// error.
  private boolean isSkipping;

  QueryProtocol(
      MessageChannel channel,
      PgSession session,
      SessionSettings settings,
      StatementCanceller canceller,
      SessionActivity activity) {
    this.activity = activity;
    this.channel = channel;
    this.session = session;
    this.settings = settings;
    this.canceller = canceller;
    this.names = session.names();
    this.transaction = session.transaction();
    this.describer = session.describer();
  }

  /// Whether no request is in progress.
  boolean isReady() {
    return isReady;
  }

  /// @throws SQLException if the session cannot recover from an error
  void answerNext() throws SQLException {
    int type = channel.peekType();
    isReady &= type == 'd' || type == 'c' || type == 'f' || type == 'H';
    isSkipping &= type != 'S';
    boolean endsRequest = !isSkipping && (type == 'S' || type == 'Q' || type == 'F');
    try {
      FrontendMessage message = channel.receive();
      if (!isSkipping) {
        answer(message);
      }
    } catch (SQLException failure) {
      if (!isSkipping) {
        session.fail(failure);
        isSkipping = !endsRequest;
      }
    }
    if (endsRequest) {
      ready();
    }
  }

  void ready() throws SQLException {
    session.applySettings();
    session.trimCaches();
    for (Setting setting : Setting.REPORTED) {
      String value = settings.get(setting);
      if (!value.equals(reported.put(setting, value))) {
        channel.send(new BackendMessage.ParameterStatus(setting.label(), value));
      }
    }
    activity.ready(transaction.status(), settings.get(Setting.APPLICATION_NAME));
    channel.send(new BackendMessage.Ready(transaction.status()));
    channel.flush();
    isReady = true;
  }

  private void answer(FrontendMessage message) throws SQLException {
    switch (message) {
      case FrontendMessage.Query(String sql) ->
          activity.execute(sql, Fingerprint.PENDING, () -> query(sql));
      case FrontendMessage.Parse parse ->
          activity.prepare(parse.sql(), () -> session.cancellable(() -> parse(parse)));
      case FrontendMessage.Bind bind -> session.cancellable(() -> bind(bind));
      case FrontendMessage.Describe(Target target, String name) -> {
        if (target == Target.PORTAL) {
          describePortal(name);
        } else {
          session.cancellable(() -> describe(names.statement(name)));
        }
      }
      case FrontendMessage.Execute execute -> execute(execute, false);
      case FrontendMessage.Close(Target target, String name) -> {
        if (target == Target.PORTAL) {
          names.closePortal(name);
        } else {
          names.closeStatement(name);
        }
        channel.send(Signal.CLOSE_COMPLETE);
      }
      case FrontendMessage.Sync() -> sync();
      case FrontendMessage.Flush() -> channel.flush();
      case FrontendMessage.CopyData _,
          FrontendMessage.CopyDone _,
          FrontendMessage.CopyFail _ -> {} // left over from a failed COPY
      case FrontendMessage.FunctionCall() ->
          throw SqlStates.unsupported(
              "the function call protocol", "use bytea instead of large objects");
      case FrontendMessage.Password _, FrontendMessage.Terminate _ ->
          throw new FatalError("unexpected message: " + message, "08P01");
    }
  }

  private void sync() throws SQLException {
    SqlSession.Action commit = () -> session.cancellable(transaction::endImplicit);
    if (transaction.hasImplicitWork()) {
      activity.execute(
          "commit",
          COMMIT,
          () -> {
            activity.accept();
            commit.run();
          });
    } else {
      commit.run();
    }
  }

  private void query(String sql) throws SQLException {
    names.closeStatement("");
    names.closePortal("");
    var commands = new ArrayDeque<Command>();
    var texts = new ArrayDeque<StatementText>();
    for (List<Node> statement : statements(sql)) {
      commands.add(PgCommandParser.parse(statement));
      texts.add(WrittenStatement.text(statement));
    }
    if (commands.isEmpty()) {
      commands.add(new Command.Empty());
    }
    boolean isSingle = texts.size() == 1;
    if (!isSingle) {
      checkSyntax(commands);
    }
    while (!commands.isEmpty()) {
      // The whole text is known to be valid only with its last statement.
      activity.identify(
          isSingle || commands.size() > 1
              ? Fingerprint.of(texts.removeFirst())
              : Fingerprint.of(sql));
      session.cancellable(() -> runSimple(commands.removeFirst(), commands.isEmpty()));
    }
  }

  /// As in PostgreSQL, a message with a syntax error has no effect, even if a COMMIT precedes it.
  private static void checkSyntax(Iterable<Command> commands) throws SQLException {
    for (Command command : commands) {
      switch (command) {
        case Command.Sql sql -> Planner.checkSyntax(sql.statement());
        case Command.Prepare prepare ->
            Planner.checkSyntax(EngineStatement.of(prepare.statement()));
        case Command.Declare declare -> Planner.checkSyntax(declare.query());
        case Command.CopyQuery copy -> Planner.checkSyntax(copy.query());
        default -> {} // the gateway has parsed the whole command
      }
    }
  }

  private void runSimple(Command command, boolean isLast) throws SQLException {
    try (Result result = session.run(command, List.of(), isLast)) {
      if (result.hasRows()) {
        sendColumns(true, result.columns(), List.of());
      }
      long count = sendRows(result, result.columns(), List.of(), Long.MAX_VALUE);
      if (isLast) {
        transaction.endImplicit();
      }
      channel.send(completion(command, result, count));
    }
  }

  private void parse(FrontendMessage.Parse parse) throws SQLException {
    if (parse.name().isEmpty()) {
      names.closeStatement("");
    }
    List<List<Node>> statements = statements(parse.sql());
    if (statements.size() > 1) {
      throw new SQLException("cannot insert multiple commands into a prepared statement", "42601");
    }
    names.add(
        parse.name(),
        session.prepare(statements.isEmpty() ? List.of() : statements.getFirst(), parse.types()));
    channel.send(Signal.PARSE_COMPLETE);
  }

  private void bind(FrontendMessage.Bind bind) throws SQLException {
    PgPreparedStatement statement = names.statement(bind.statement());
    transaction.checkAllowed(statement.command());
    int count = statement.types().size();
    if (bind.values().size() != count) {
      throw new SQLException(
          "bind message supplies %d parameters, but prepared statement \"%s\" requires %d"
              .formatted(bind.values().size(), bind.statement(), count),
          "08P01");
    }
    var arguments =
        new BindParameters(
            Format.expand(bind.formats(), count),
            bind.values(),
            settings.textStyle(session.zone()));
    ParameterBinding binding = describer.bind(statement, arguments, canceller);
    names.add(bind.portal(), new Portal(statement, binding, bind.resultFormats()), false);
    channel.send(Signal.BIND_COMPLETE);
  }

  private void describe(PgPreparedStatement statement) throws SQLException {
    transaction.checkAllowed(statement.command());
    List<Column> columns = describer.describe(statement);
    statement.fixTypes();
    channel.send(new BackendMessage.ParameterDescription(statement.types()));
    sendColumns(isQuery(statement), columns, List.of());
  }

  /// Answers a Describe message for a portal. If the portal is executed next, the description comes
  /// from its result, which saves a second planning and a round trip to check the schema.
  private void describePortal(String name) throws SQLException {
    Portal portal = names.portal(name);
    transaction.checkAllowed(portal.statement().command());
    Optional<FrontendMessage> next =
        channel.peekType() == 'E' ? Optional.of(channel.receive()) : Optional.empty();
    if (next.isPresent()
        && next.get() instanceof FrontendMessage.Execute execute
        && execute.portal().equals(name)
        && portal.statement().command() instanceof Command.Sql) {
      execute(execute, true);
      return;
    }
    session.cancellable(
        () ->
            sendColumns(
                isQuery(portal.statement()),
                portal.result().isPresent()
                    ? portal.columns()
                    : describer.describe(portal.statement()),
                portal.formats()));
    if (next.isPresent()) {
      answer(next.get());
    }
  }

  private void execute(FrontendMessage.Execute execute, boolean describes) throws SQLException {
    Portal portal = names.portal(execute.portal());
    Command command = portal.statement().command();
    transaction.checkAllowed(command);
    if (portal.result().isPresent() && portal.columns().isEmpty()) {
      throw new SQLException("portal \"" + execute.portal() + "\" cannot be run again", "55000");
    }
    // Peek at the next message: a Sync means that this statement ends the implicit transaction. Do
    // not peek for COPY FROM, the only case in which a client awaits a reply before it sends Sync
    // or Flush.
    boolean awaitsData = command instanceof Command.CopyTable copy && copy.isIn();
    boolean isLast = !transaction.isExplicit() && !awaitsData && channel.peekType() == 'S';
    SqlSession.Action work =
        () -> session.cancellable(() -> runPortal(portal, execute, describes, isLast));
    if (portal.result().isEmpty()) {
      activity.execute(portal.statement().text(), portal.statement().fingerprint(), work);
    } else {
      activity.fetch(portal.statement().text(), portal.statement().fingerprint(), work);
    }
  }

  private void runPortal(
      Portal portal, FrontendMessage.Execute execute, boolean describes, boolean isLast)
      throws SQLException {
    PgPreparedStatement statement = portal.statement();
    boolean isFirst = portal.result().isEmpty();
    if (isFirst) {
      describer.revalidate(statement);
    }
    try (Result result =
        isFirst
            ? session.run(statement.command(), portal.binding(), isLast)
            : portal.result().orElseThrow()) {
      if (isFirst) {
        portal.started(result, describer.reconcile(portal, result.columns(), describes));
      }
      if (describes) {
        sendColumns(result.hasRows(), portal.columns(), portal.formats());
      }
      session.closeOnFailure(execute.portal());
      long rowsMax = execute.rowsMax() > 0 ? execute.rowsMax() : Long.MAX_VALUE;
      long count = sendRows(result, portal.columns(), portal.formats(), rowsMax);
      if (count == rowsMax && isFirst && !isLast) {
        names.retain(execute.portal(), result);
      }
      if (count == rowsMax) {
        activity.suspended(count);
        channel.send(Signal.PORTAL_SUSPENDED);
      } else {
        channel.send(completion(statement.command(), result, count));
      }
    }
  }

  private BackendMessage completion(Command command, Result result, long rows) {
    activity.completed(result.tag(rows));
    return command instanceof Command.Empty
        ? Signal.EMPTY_QUERY
        : new BackendMessage.Complete(result.tag(rows));
  }

  private void sendColumns(boolean hasRows, List<Column> columns, List<Format> formats)
      throws SQLException {
    for (Column column : columns) {
      channel.requireEncodable(column.name());
    }
    channel.send(
        !hasRows && columns.isEmpty()
            ? Signal.NO_DATA
            : new BackendMessage.RowDescription(columns, Format.expand(formats, columns.size())));
  }

  private long sendRows(Result result, List<Column> columns, List<Format> formats, long rowsMax)
      throws SQLException {
    if (!result.hasRows()) {
      return 0;
    }
    List<Format> each = Format.expand(formats, columns.size());
    TextStyle style = settings.textStyle(session.zone());
    long count = 0;
    for (; count < rowsMax; count++) {
      Optional<List<Value>> row = result.next();
      if (row.isEmpty()) {
        break;
      }
      if (!transaction.hasAutocommitted()) {
        canceller.check();
      }
      channel.send(new BackendMessage.DataRow(Format.encode(row.get(), columns, each, style)));
    }
    return count;
  }

  private static boolean isQuery(PgPreparedStatement statement) throws SQLException {
    return statement.command() instanceof Command.Sql(var own) && own.startsWith("SELECT");
  }

  private List<List<Node>> statements(String text) throws SQLException {
    return settings.isOn(Setting.STANDARD_CONFORMING_STRINGS)
        ? WrittenStatement.parse(text)
        : WrittenStatement.parseWithEscapes(text);
  }
}
