package meridian.sql.protocol;

import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.coordination.Notification;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.session.Arguments;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Prepared;
import meridian.sql.engine.session.Quota;
import meridian.sql.engine.session.Sequel;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.session.StatementMemory;
import meridian.sql.engine.session.StoreErrors;
import meridian.sql.expiry.RowExpiry;
import meridian.sql.protocol.FrontendMessage.Target;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Serves one client that has logged in. It has no thread: its owner calls [#step] whenever the
/// client has sent a message, or wants more of an answer. Only [#cancel] is for other threads.
///
/// ```java
/// try (Backend backend = Backend.start(database, parameters, Options.standard(), channel)) {
///   while (backend.step()) {}
/// }
/// ```
public final class Backend implements AutoCloseable {
  /// @param key the process ID in the upper half, and the secret of cancel requests in the lower
  /// @param defaults values of settings that the startup parameters can override
  /// @param holdsPortals whether a named portal outlives its transaction, and is suspended early if
  ///   its rows are large, so that a driver can stream any result within bounded memory
  public record Options(
      long key,
      InstantSource clock,
      Supplier<Memory> memory,
      Quota quota,
      Map<String, String> defaults,
      boolean holdsPortals,
      Observer observer) {
    public static Options standard() {
      return new Options(
          0,
          InstantSource.system(),
          StatementMemory.standard(),
          Quota.UNLIMITED,
          Map.of(),
          false,
          Observer.NONE);
    }

    public Options withKey(long other) {
      return new Options(other, clock, memory, quota, defaults, holdsPortals, observer);
    }

    public Options withClock(InstantSource other) {
      return new Options(key, other, memory, quota, defaults, holdsPortals, observer);
    }

    public Options withHeldPortals() {
      return new Options(key, clock, memory, quota, defaults, true, observer);
    }
  }

  private final Conversation client;
  private final Session session;
  private final ExtendedQuery extended;
  private final RowExpiry expiry;
  private Map<String, String> reported = Map.of();
  private Optional<SqlError> lastError = Optional.empty();
  private @Nullable Task task;
  private boolean isReady;

  /// Whether a ReadyForQuery message follows the current answer.
  private boolean endsRequest;

  /// Whether messages are ignored until Sync, as the extended protocol requires after an error.
  private boolean isSkipping;

  private Backend(
      Database connection, String user, String database, Options options, Channel channel) {
    this.session =
        new Session(
            connection,
            new Session.Options(
                open(connection, database),
                database,
                user,
                (int) (options.key() >>> Integer.SIZE),
                options.clock(),
                Thread::sleep,
                options.memory(),
                options.quota(),
                this::notice));
    this.client = new Conversation(session, channel, options.observer());
    this.extended = new ExtendedQuery(client, session, options.holdsPortals());
    this.expiry = new RowExpiry(connection);
  }

  /// Opens a session, and sends the messages that follow a login.
  ///
  /// @param parameters those of the startup message. An empty database name means the default one.
  /// @throws SqlError if the database or a setting is invalid; see [ErrorReports#fatal]
  public static Backend start(
      Database connection, Map<String, String> parameters, Options options, Channel channel) {
    String user = parameters.getOrDefault("user", "");
    var backend =
        new Backend(connection, user, parameters.getOrDefault("database", user), options, channel);
    try {
      backend.session.configure(options.defaults(), parameters);
      var _ = backend.session.context(); // Loads the definitions, with any expiry policies.
      backend.client.send(new BackendMessage.AuthenticationOk());
      backend.client.send(new BackendMessage.KeyData(options.key()));
      backend.ready();
      return backend;
    } catch (RuntimeException failed) {
      backend.close();
      throw failed;
    }
  }

  private static DatabaseId open(Database connection, String name) {
    try {
      return SqlError.unchecked(() -> Databases.open(connection, name));
    } catch (MeridianException failed) {
      throw StoreErrors.translated(failed, DatabaseId.DEFAULT.emptyCatalog());
    }
  }

  /// Sends the next part of an answer, or else begins to answer the next message.
  ///
  /// @return false if there is no message, or the client ends the session
  /// @throws FatalError if the session must end
  public boolean step() {
    try {
      if (task == null) {
        int type = client.inbox.peekType();
        if (type == Channel.NONE || type == 'X') {
          return false;
        }
        task = answerNext(type);
      }
      Task.Progress progress = task.advance();
      if (progress != Task.Progress.DONE) {
        return progress == Task.Progress.MORE;
      }
      client.end(Optional.empty());
    } catch (SqlError failure) {
      fail(failure);
    }
    task = null;
    if (endsRequest) {
      ready();
    }
    return true;
  }

  /// Sends the notifications that have arrived, unless a request is in progress. The owner calls
  /// this after [Session#onNews], and never during a [#step].
  ///
  /// @throws FatalError if the session must end
  public void deliverNews() {
    if (isReady) {
      sendNews();
      client.flush();
    }
  }

  /// As in PostgreSQL, a notification that cannot be converted ends the session.
  private void sendNews() {
    requireAlive();
    try {
      for (Notification one : session.takeNotifications()) {
        client.encoding().check(one.channel() + one.payload());
        client.send(
            new BackendMessage.NotificationResponse(one.sender(), one.channel(), one.payload()));
      }
    } catch (SqlError lost) {
      throw new FatalError(lost);
    }
  }

  private void requireAlive() {
    try {
      session.requireAlive();
    } catch (SqlError ended) {
      throw new FatalError(ended);
    }
  }

  /// Whether a message that it has taken from the channel has not been answered in full.
  public boolean isBusy() {
    return task != null || client.inbox.hasEarly();
  }

  /// Tells which executions of the same statement will follow the next, for a driver that sends
  /// them one at a time. It holds until [#endBatch].
  public void expectBatch(Supplier<Stream<FrontendMessage.Bind>> later) {
    client.batch =
        Optional.of(
            new Sequel() {
              @Override
              public Stream<Arguments> arguments() {
                return later
                    .get()
                    .map(
                        bind ->
                            new BoundArguments(bind.values(), bind.formats(), client.encoding()));
              }

              @Override
              public boolean isBatch() {
                return true;
              }
            });
  }

  public void endBatch() {
    client.batch = Optional.empty();
    session.abandonSequel();
  }

  /// Whether no request is in progress.
  public boolean isReady() {
    return isReady;
  }

  public Session session() {
    return session;
  }

  /// Returns the error of the latest ErrorResponse, with its cause.
  public Optional<SqlError> lastError() {
    return lastError;
  }

  /// Cancels the running statement, if there is one.
  public void cancel() {
    session.cancel();
  }

  /// Rolls back any open transaction.
  @Override
  public void close() {
    try (session) {
      if (!isReady) {
        client.end(Optional.of(new SqlError("08006", "the connection has ended")));
      }
    }
  }

  private Task answerNext(int type) {
    isReady &= type == 'd' || type == 'c' || type == 'f' || type == 'H';
    isSkipping &= type != 'S';
    endsRequest = !isSkipping && (type == 'S' || type == 'Q' || type == 'F');
    FrontendMessage message = client.receive();
    return isSkipping ? Task.DONE : answer(message);
  }

  private Task answer(FrontendMessage message) {
    return switch (message) {
      case FrontendMessage.Query(String sql) -> new SimpleQuery(client, sql);
      case FrontendMessage.Parse parse -> extended.parse(parse);
      case FrontendMessage.Bind bind -> extended.bind(bind);
      case FrontendMessage.Describe(Target target, String name) ->
          target == Target.PORTAL ? describePortal(name) : extended.describeStatement(name);
      case FrontendMessage.Execute execute -> extended.execute(execute, false);
      case FrontendMessage.Close close -> extended.close(close);
      case FrontendMessage.Sync() -> extended.sync();
      case FrontendMessage.Flush() -> {
        client.flush();
        yield Task.DONE;
      }
      // These are left over from a failed COPY.
      case FrontendMessage.CopyData _, FrontendMessage.CopyDone _, FrontendMessage.CopyFail _ ->
          Task.DONE;
      case FrontendMessage.FunctionCall() ->
          throw SqlError.unsupported(
              "the function call protocol", "use bytea instead of large objects");
      case FrontendMessage.Password _, FrontendMessage.Terminate _ ->
          throw new FatalError("unexpected message: " + message, "08P01");
    };
  }

  /// If the portal is executed next, its description comes from its result.
  private Task describePortal(String name) {
    if (client.inbox.peekType() != 'E') {
      extended.describePortal(name);
      return Task.DONE;
    }
    var execute = (FrontendMessage.Execute) client.receive();
    boolean isSame = execute.portal().equals(name);
    if (!isSame) {
      extended.describePortal(name);
      client.end(Optional.empty());
    }
    return extended.execute(execute, isSame);
  }

  private void fail(SqlError failure) {
    if (isSkipping) {
      return; // The malformed message would have been ignored.
    }
    requireAlive();
    isSkipping = !endsRequest;
    SqlError error = failure;
    if (client.portal.filter(Portal::hasCommitted).isPresent()) {
      error =
          new SqlError(
              "08007",
              "the statement has committed, but its result cannot be sent: "
                  + failure.getMessage());
    }
    if (error.part(SqlError.Part.ROUTINE).equals(Optional.of(Prepared.REVALIDATION))) {
      client.withdrawBind();
    }
    lastError = Optional.of(error);
    BackendMessage report = ErrorReports.error(error, client.source);
    session.fail();
    client.end(lastError);
    client.send(report);
    client.flush();
  }

  private void notice(Session.Notice notice) {
    client.send(ErrorReports.notice(notice));
  }

  private void ready() {
    Map<String, String> settings = session.reportedSettings();
    if (!settings.equals(reported)) {
      settings.forEach(
          (name, value) -> {
            if (!value.equals(reported.get(name))) {
              client.send(new BackendMessage.ParameterStatus(name, value));
            }
          });
      reported = settings;
    }
    sendNews();
    expiry.accept(session.knownCatalog());
    client.observer.ready(session);
    client.send(new BackendMessage.Ready(session.status()));
    client.flush();
    isReady = true;
  }
}
