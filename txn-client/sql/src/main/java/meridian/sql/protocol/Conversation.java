package meridian.sql.protocol;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.session.Format;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Sequel;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.session.Source;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// What all parts of a [Backend] share: the session, the client, and the statement in progress.
final class Conversation {
  final Session session;
  final Inbox inbox;
  private final Channel channel;
  final Observer observer;

  /// The statement to which the position of an error refers.
  Optional<Source> source = Optional.empty();

  /// The portal whose result is being sent.
  Optional<Portal> portal = Optional.empty();

  /// The batch that a driver in this process is about to send, after the next execution.
  Optional<Sequel> batch = Optional.empty();

  /// The portal whose BindComplete has not been sent yet.
  private Optional<Portal> unconfirmed = Optional.empty();

  private boolean isInStatement;

  Conversation(Session session, Channel channel, Observer observer) {
    this.session = session;
    this.inbox = new Inbox(channel);
    this.channel = channel;
    this.observer = observer;
  }

  ClientEncoding encoding() {
    return session.encoding();
  }

  FrontendMessage receive() {
    return inbox.receive(encoding());
  }

  void send(BackendMessage message) {
    send(message.encode(encoding()));
  }

  void send(byte[] message) {
    confirmBind();
    channel.send(message);
  }

  void flush() {
    confirmBind();
    channel.flush();
  }

  /// Answers a Bind message just before the next answer. PostgreSQL notices a changed result when
  /// it binds, and some drivers prepare again only if that error comes instead of BindComplete.
  void completeBind(Portal bound) {
    confirmBind();
    unconfirmed = Optional.of(bound);
  }

  /// Turns the failure of a portal that has only just been bound into that of its Bind message.
  void withdrawBind() {
    unconfirmed = unconfirmed.filter(_ -> !unconfirmed.equals(portal));
  }

  private void confirmBind() {
    if (unconfirmed.isPresent()) {
      unconfirmed = Optional.empty();
      send(BackendMessage.Signal.BIND_COMPLETE);
    }
  }

  /// Sends a RowDescription, or NoData.
  void describe(Optional<List<Field>> fields, List<Format> formats) {
    if (fields.isEmpty()) {
      send(BackendMessage.Signal.NO_DATA);
      return;
    }
    fields.get().forEach(field -> encoding().check(field.name()));
    send(new BackendMessage.RowDescription(fields.get(), expand(formats, fields.get().size())));
  }

  /// Expands the format codes of a Bind message to one for each value. No code means text, and a
  /// single code applies to all values.
  static List<Format> expand(List<Format> given, int count) {
    if (given.size() <= 1) {
      return Collections.nCopies(count, given.isEmpty() ? Format.TEXT : given.getFirst());
    }
    if (given.size() != count) {
      throw SqlState.PROTOCOL_VIOLATION.error(
          "bind message has %d formats but %d values", given.size(), count);
    }
    return given;
  }

  /// Begins work that the timeout limits, and that can be canceled until [#end].
  void begin(Observer.Phase phase, String sql) {
    isInStatement = true;
    session.beginStatement();
    observer.begin(phase, sql);
  }

  void end(Optional<SqlError> failure) {
    source = Optional.empty();
    portal = Optional.empty();
    if (isInStatement) {
      isInStatement = false;
      session.endStatement();
      observer.end(failure);
    }
  }
}
