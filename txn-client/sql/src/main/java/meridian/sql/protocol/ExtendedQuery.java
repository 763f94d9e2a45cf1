package meridian.sql.protocol;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.engine.session.Arguments;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Prepared;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.session.Source;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.protocol.BackendMessage.Signal;
import meridian.sql.protocol.FrontendMessage.Target;
import meridian.sql.protocol.Observer.Phase;

/// Answers the messages of the extended query protocol.
///
/// @param holdsPortals see [Backend.Options#holdsPortals]
record ExtendedQuery(Conversation client, Session session, boolean holdsPortals) {
  Task parse(FrontendMessage.Parse parse) {
    client.begin(Phase.PREPARE, parse.sql());
    if (parse.name().isEmpty()) {
      session.statements().remove("");
    }
    Source source = session.preparer().single(parse.sql());
    client.source = Optional.of(source);
    session
        .statements()
        .add(
            parse.name(),
            session.preparer().prepare(source, session.preparer().types(parse.types()), true));
    client.observer.accept(source.text());
    return reply(Signal.PARSE_COMPLETE);
  }

  Task bind(FrontendMessage.Bind bind) {
    Prepared statement = session.statements().get(bind.statement());
    begin(Phase.PREPARE, statement);
    int count = statement.parameterTypes().size();
    if (bind.values().size() != count) {
      throw SqlState.PROTOCOL_VIOLATION.error(
          "bind message supplies %d parameters, but prepared statement \"%s\" requires %d",
          bind.values().size(), bind.statement(), count);
    }
    var arguments = new BoundArguments(bind.values(), bind.formats(), client.encoding());
    boolean isHeld = holdsPortals && !bind.portal().isEmpty();
    client.completeBind(
        session.bind(
            bind.portal(), new Portal.Binding(statement, arguments, bind.resultFormats()), isHeld));
    return Task.DONE;
  }

  Task describeStatement(String name) {
    Prepared statement = session.statements().get(name);
    begin(Phase.PREPARE, statement);
    session.preparer().describe(statement, true);
    client.send(
        new BackendMessage.ParameterDescription(
            statement.parameterTypes().stream().map(Type::oid).toList()));
    client.describe(statement.fields(), List.of());
    return Task.DONE;
  }

  /// Describes a portal without running it, which takes a round trip to check the definitions.
  void describePortal(String name) {
    Portal portal = session.cursors().get(name);
    Prepared statement = portal.binding().statement();
    begin(Phase.PREPARE, statement);
    if (!portal.hasStarted()) {
      session.preparer().describe(statement, false);
    }
    client.describe(
        portal.hasStarted() ? portal.result().fields() : statement.fields(),
        portal.binding().formats());
  }

  /// @param describes whether to answer a Describe message too, from the result
  Task execute(FrontendMessage.Execute execute, boolean describes) {
    Portal portal = session.cursors().get(execute.portal());
    Prepared statement = portal.binding().statement();
    boolean isFirst = !portal.hasStarted();
    if (!isFirst && portal.result().fields().isEmpty() && !statement.isEmpty()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "portal \"%s\" cannot be run again", execute.portal());
    }
    // A Sync means that this statement ends the implicit transaction. COPY FROM is the only case in
    // which a client awaits a reply before it sends Sync or Flush.
    boolean isLast =
        session.status() == Session.Status.IDLE
            && !statement.awaitsData()
            && client.inbox.peekType() == 'S';
    begin(isFirst ? Phase.EXECUTE : Phase.FETCH, statement);
    client.portal = Optional.of(portal);
    if (isFirst) {
      session.joinImplicit(statement, isLast);
      session.start(portal, client.batch.orElseGet(() -> () -> pipelined(statement)));
    }
    session.cursors().advance(portal);
    if (isFirst && execute.rowsMax() > 0 && !isLast) {
      session.cursors().retain(portal);
    }
    if (describes) {
      client.describe(portal.result().fields(), portal.binding().formats());
    }
    var sender =
        new ResultSender(
            client,
            portal,
            execute.rowsMax() > 0 ? execute.rowsMax() : Long.MAX_VALUE,
            portal::discardRows);
    return holdsPortals && !execute.portal().isEmpty() ? sender.suspendingEarly() : sender;
  }

  /// Returns the arguments of the executions of a statement that come next in a pipeline.
  private Stream<Arguments> pipelined(Prepared statement) {
    return client
        .inbox
        .executions(client.encoding())
        .takeWhile(
            bind ->
                session.statements().find(bind.statement()).equals(Optional.of(statement))
                    && bind.values().size() == statement.parameterTypes().size()
                    && (bind.formats().size() <= 1
                        || bind.formats().size() == bind.values().size()))
        .map(bind -> new BoundArguments(bind.values(), bind.formats(), client.encoding()));
  }

  Task close(FrontendMessage.Close close) {
    if (close.target() == Target.PORTAL) {
      session.cursors().remove(close.name());
    } else {
      session.statements().remove(close.name());
    }
    return reply(Signal.CLOSE_COMPLETE);
  }

  Task sync() {
    if (session.hasImplicitWork()) {
      client.begin(Phase.EXECUTE, "commit");
      client.observer.accept("commit");
    }
    session.endImplicit();
    return Task.DONE;
  }

  private void begin(Phase phase, Prepared statement) {
    client.begin(phase, statement.source().text());
    client.observer.accept(statement.source().text());
    client.source = Optional.of(statement.source());
  }

  private Task reply(Signal signal) {
    client.send(signal);
    return Task.DONE;
  }
}
