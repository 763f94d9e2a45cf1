package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import meridian.gateway.pg.catalog.PgCatalog;
import meridian.gateway.pg.command.Command;
import meridian.gateway.pg.command.EngineStatement;
import meridian.gateway.pg.command.PgCommandParser;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.gateway.pg.wire.BackendMessage;
import meridian.gateway.pg.wire.Column;
import meridian.sql.SqlSession;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.SearchPath;
import meridian.sql.h2.H2Types;
import meridian.sql.h2.Routines;
import meridian.sql.routine.Report;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.Node;
import meridian.sql.types.Type;
import org.h2.value.Value;
import org.h2.value.ValueNull;

/// Runs the statements of DO as commands of a connection. It also gives the engine's functions and
/// triggers what only a gateway has.
record PgPrograms(
    PgSession session,
    SqlSession sql,
    SessionSettings settings,
    MessageChannel channel,
    StatementCanceller canceller)
    implements Routines.Gateway {
  private static final List<String> LEVELS = List.of("debug", "log", "notice", "warning");

  Result block(EngineStatement statement) throws SQLException {
    sql.refresh(); // a declaration may name any table
    sql.routines().stack().block(this, ((Control.Do) statement.text().parsed().statement()).body());
    return Result.of("DO");
  }

  /// Without the client's text, an error gets no position, which would be wrong there.
  private static List<Node> nodes(String text) throws SQLException {
    return List.copyOf(WrittenStatement.parse(text).getFirst());
  }

  private static Command command(String text) throws SQLException {
    Command command = PgCommandParser.parse(nodes(text));
    return switch (command) {
      case Command.Sql _, Command.SetConfig _, Command.Assign _, Command.Show _, Command.Lock _ ->
          command;
      case Command.Listen _, Command.Unlisten _, Command.Notify _, Command.NoOp _ -> command;
      default ->
          throw SqlStates.unsupported(
              new Fragment(text).verb() + " in PL/pgSQL", "run it as a statement of its own");
    };
  }

  @Override
  public Rows run(String text, List<Value> parameters) throws SQLException {
    try (Result result = session.run(command(text), parameters, false)) {
      return rows(result);
    }
  }

  private static Rows rows(Result result) throws SQLException {
    if (!result.hasRows()) {
      String count = result.tag(0).replaceFirst("^.* ", "");
      return Rows.counted(count.matches("\\d+") ? Long.parseLong(count) : 0);
    }
    var rows = new ArrayList<List<Value>>();
    result.buffer().forEach(rows::add);
    var columns = new ArrayList<Type.Member>();
    for (Column column : result.columns()) {
      Value sample = rows.isEmpty() ? ValueNull.INSTANCE : rows.getFirst().get(columns.size());
      columns.add(new Type.Member(column.name(), H2Types.ofParameter(sample)));
    }
    return Rows.of(result.types().orElse(columns), rows);
  }

  @Override
  public Optional<Rows> queryCatalogs(String text, List<Value> parameters) throws SQLException {
    List<Node> nodes = nodes(text);
    var catalog = new PgCatalog(sql, settings::facts, TextCast.class);
    if (!PgCatalog.mayBeQueried(nodes) || !catalog.isQueried(nodes)) {
      return Optional.empty();
    }
    try (Result result = Planner.resultOf(catalog.prepare(nodes, parameters))) {
      return Optional.of(rows(result));
    }
  }

  @Override
  public SessionFacts facts() {
    session.transaction().forbidReplay(); // a replay would see later settings
    return settings.facts();
  }

  @Override
  public Savepoint savepoint() throws SQLException {
    return session.transaction().protect();
  }

  @Override
  public boolean survives(SQLException error) {
    return sql.timeLeft().isPresent();
  }

  @Override
  public Report describe(SQLException error) {
    BackendMessage.Report sent =
        ErrorResponses.of(BackendMessage.Severity.ERROR, error, sql.knownCatalog());
    return new Report(Report.EXCEPTION, sent.state(), sent.message(), Map.of());
  }

  @Override
  public void notice(Report notice) {
    int least = LEVELS.indexOf(settings.get(Setting.CLIENT_MIN_MESSAGES));
    if (notice.level().equals("INFO")
        || (least >= 0 && LEVELS.indexOf(notice.level().toLowerCase(Locale.ROOT)) >= least)) {
      channel.send(
          ErrorResponses.of(BackendMessage.Severity.valueOf(notice.level()), notice, Map.of()));
    }
  }

  @Override
  public void checkCancelled() throws SQLException {
    canceller.check();
  }

  @Override
  public SearchPath searchPath() {
    return sql.searchPath();
  }
}
