package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.MeridianException;
import meridian.client.Revision;
import meridian.client.Watch;
import meridian.gateway.pg.wire.BackendMessage;
import meridian.sql.SqlErrorTranslator;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.coordination.Notification;

/// Implements LISTEN for one connection. One watch covers all channels, which keeps their
/// notifications in commit order. They are sent only between transactions: by the connection's
/// thread as it becomes idle, and by the watch's thread while it is.
final class NotificationListener implements AutoCloseable {
  private static final int CHANNELS_MAX = 10_000;

  /// With more undelivered notifications, the watch pauses, and the store keeps the rest.
  private static final int QUEUED_MAX = 64;

  private final Database kv;
  private final DatabaseId database;
  private final MessageChannel client;
  private final ArrayDeque<Notification> queued = new ArrayDeque<>();
  private Set<String> committed = Set.of();

  /// The channels if the current transaction commits.
  private Set<String> channels = Set.of();

  private Optional<Watch> watch = Optional.empty();
  private Optional<Throwable> failure = Optional.empty();
  private boolean isIdle;

  NotificationListener(Database kv, DatabaseId database, MessageChannel client) {
    this.database = database;
    this.kv = kv;
    this.client = client;
  }

  synchronized void listen(String channel) throws SQLException {
    Notification.checkChannel(channel);
    if (channels.size() == CHANNELS_MAX) {
      throw new SQLException(
          "a session may listen on at most " + CHANNELS_MAX + " channels: UNLISTEN some", "54000");
    }
    if (watch.isEmpty()) {
      start();
    }
    channels = Stream.concat(channels.stream(), Stream.of(channel)).collect(Collectors.toSet());
  }

  private void start() throws SQLException {
    try {
      Watch started = kv.watch(SqlKeyLayout.notifications(database), From.now());
      watch = Optional.of(started);
      var _ =
          started
              .subscribe(revision -> receive(started, revision))
              .whenComplete((_, error) -> Optional.ofNullable(error).ifPresent(this::fail));
    } catch (MeridianException refused) {
      throw SqlErrorTranslator.translated(refused);
    }
  }

  /// @param channel empty for all
  synchronized void unlisten(Optional<String> channel) {
    channels =
        channels.stream()
            .filter(one -> !one.equals(channel.orElse(one)))
            .collect(Collectors.toSet());
  }

  synchronized Set<String> mark() {
    return channels;
  }

  synchronized void rollbackTo(Set<String> mark) {
    channels = mark;
  }

  synchronized void rollback() {
    channels = committed;
    commit();
  }

  synchronized void commit() {
    committed = channels;
    if (committed.isEmpty() && watch.isPresent()) {
      close();
    }
  }

  /// Sets whether the connection waits for its client outside a transaction. Its own thread must
  /// not write meanwhile.
  ///
  /// @throws FatalError if notifications were lost
  synchronized void setIdle(boolean on) {
    if (failure.isPresent() && (on || isIdle)) {
      throw new FatalError(
          "terminating connection because it has missed notifications: "
              + failure.get().getMessage(),
          failure.get() instanceof SQLException cause ? cause.getSQLState() : "08006");
    }
    isIdle = on;
    deliver();
  }

  private synchronized void fail(Throwable error) {
    failure = Optional.of(error);
    if (isIdle) {
      client.endInput();
    }
  }

  private synchronized void receive(Watch source, Revision revision) {
    for (Notification one : Notification.in(revision)) {
      while (queued.size() == QUEUED_MAX) {
        try {
          wait();
        } catch (InterruptedException stopped) {
          Thread.currentThread().interrupt();
          throw new IllegalStateException("the listener was interrupted", stopped);
        }
      }
      if (watch.equals(Optional.of(source))
          && (committed.contains(one.channel()) || channels.contains(one.channel()))) {
        queued.add(one);
        deliver();
      }
    }
  }

  private void deliver() {
    if (isIdle && !queued.isEmpty()) {
      queued.stream().filter(one -> committed.contains(one.channel())).forEach(this::send);
      queued.clear();
      notifyAll();
      client.flush();
    }
  }

  /// As in PostgreSQL, a notification that cannot be converted ends the session.
  private void send(Notification one) {
    try {
      client.requireEncodable(one.channel() + one.payload());
    } catch (SQLException unconvertible) {
      fail(unconvertible);
    }
    if (failure.isEmpty()) {
      client.send(
          new BackendMessage.NotificationResponse(one.sender(), one.channel(), one.payload()));
    }
  }

  @Override
  public synchronized void close() {
    watch.ifPresent(Watch::close);
    watch = Optional.empty();
    queued.clear();
    notifyAll();
  }
}
