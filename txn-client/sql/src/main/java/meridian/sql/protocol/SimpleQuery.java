package meridian.sql.protocol;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.session.Arguments;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Prepared;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.session.Source;
import meridian.sql.engine.types.SqlState;

/// Answers a Query message. Its statements are one transaction, unless they say otherwise.
final class SimpleQuery implements Task {
  private final Conversation client;
  private final Session session;
  private final String script;
  private final ArrayDeque<Prepared> statements = new ArrayDeque<>();
  private Task current;

  SimpleQuery(Conversation client, String script) {
    this.client = client;
    this.session = client.session;
    this.script = script;
    client.begin(Observer.Phase.EXECUTE, script);
    session.statements().remove("");
    // As in PostgreSQL, a message with a syntax error has no effect, even if a COMMIT precedes it.
    for (Source source : Source.split(script)) {
      client.source = Optional.of(source);
      statements.add(session.preparer().prepare(source, List.of(), false));
    }
    current = startNext();
  }

  @Override
  public Progress advance() {
    Progress progress = current.advance();
    if (progress != Progress.DONE || statements.isEmpty()) {
      return progress;
    }
    session.nextStatement();
    current = startNext();
    return Progress.MORE;
  }

  private Task startNext() {
    Prepared statement = statements.remove();
    boolean isLast = statements.isEmpty();
    client.source = Optional.of(statement.source());
    client.portal = Optional.empty();
    session.cursors().remove("");
    session.joinImplicit(statement, isLast);
    session.preparer().resolve(statement);
    if (!statement.parameterTypes().isEmpty()) {
      throw SqlState.UNDEFINED_PARAMETER.error("there is no parameter $1");
    }
    // The whole text is known to be valid only with its last statement.
    client.observer.accept(isLast ? script : statement.source().text());
    Portal portal =
        session.bind("", new Portal.Binding(statement, Arguments.NONE, List.of()), false);
    client.portal = Optional.of(portal);
    session.start(portal);
    if (portal.result().fields().isPresent()) {
      client.describe(portal.result().fields(), List.of());
    }
    return new ResultSender(
        client,
        portal,
        Long.MAX_VALUE,
        () -> {
          portal.close();
          if (isLast) {
            session.endImplicit();
          }
        });
  }
}
