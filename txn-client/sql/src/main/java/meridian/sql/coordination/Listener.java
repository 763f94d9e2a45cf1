package meridian.sql.coordination;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Revision;
import meridian.client.Watch;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.syntax.SqlError;

/// Implements LISTEN for one session. One watch covers all channels, which keeps their
/// notifications in commit order. Any thread may use it.
public final class Listener implements AutoCloseable {
  private static final int CHANNELS_MAX = 10_000;

  /// With more undelivered notifications, the watch pauses, and the store keeps the rest.
  private static final int QUEUED_MAX = 64;

  private final Database kv;
  private final DatabaseId database;
  private final ArrayDeque<Notification> queued = new ArrayDeque<>();
  private Set<String> committed = Set.of();

  /// The channels if the current transaction commits.
  private Set<String> channels = Set.of();

  private Optional<Watch> watch = Optional.empty();
  private Optional<Throwable> failure = Optional.empty();
  private volatile Runnable onArrival = () -> {};

  public Listener(Database kv, DatabaseId database) {
    this.kv = kv;
    this.database = database;
  }

  /// Sets an action that runs on another thread whenever [#take] has news.
  public void onArrival(Runnable action) {
    onArrival = action;
  }

  public synchronized void listen(String channel) {
    Notification.checkChannel(channel);
    if (channels.size() == CHANNELS_MAX) {
      throw new SqlError(
          "54000", "a session may listen on at most " + CHANNELS_MAX + " channels: UNLISTEN some");
    }
    if (watch.isEmpty()) {
      Watch started = kv.watch(SqlKeyLayout.notifications(database), From.now());
      watch = Optional.of(started);
      var _ =
          started
              .subscribe(revision -> receive(started, revision))
              .whenComplete((_, error) -> Optional.ofNullable(error).ifPresent(this::fail));
    }
    channels = Stream.concat(channels.stream(), Stream.of(channel)).collect(Collectors.toSet());
  }

  /// @param channel empty for all
  public synchronized void unlisten(Optional<String> channel) {
    channels =
        channels.stream()
            .filter(one -> !one.equals(channel.orElse(one)))
            .collect(Collectors.toSet());
  }

  /// Returns an action that restores the present channels.
  public synchronized Runnable savepoint() {
    Set<String> kept = channels;
    return () -> restore(kept);
  }

  private synchronized void restore(Set<String> kept) {
    channels = kept;
  }

  public synchronized void endTransaction() {
    committed = channels;
    if (committed.isEmpty() && watch.isPresent()) {
      close();
    }
  }

  /// Removes and returns the notifications that have arrived. Call it between transactions.
  ///
  /// @throws SqlError if some were lost, after which the session must end
  public synchronized List<Notification> take() {
    if (failure.isPresent()) {
      throw new SqlError(
          "08006",
          "terminating connection because it has missed notifications: "
              + failure.get().getMessage());
    }
    if (queued.isEmpty()) {
      return List.of();
    }
    List<Notification> taken =
        queued.stream().filter(one -> committed.contains(one.channel())).toList();
    queued.clear();
    notifyAll();
    return taken;
  }

  private void fail(Throwable error) {
    synchronized (this) {
      failure = Optional.of(error);
    }
    onArrival.run();
  }

  private void receive(Watch source, Revision revision) {
    for (Notification one : Notification.in(revision)) {
      if (enqueue(source, one)) {
        onArrival.run();
      }
    }
  }

  private synchronized boolean enqueue(Watch source, Notification one) {
    while (queued.size() == QUEUED_MAX) {
      try {
        wait();
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("the listener was interrupted", stopped);
      }
    }
    return watch.equals(Optional.of(source))
        && (committed.contains(one.channel()) || channels.contains(one.channel()))
        && queued.add(one);
  }

  @Override
  public synchronized void close() {
    watch.ifPresent(Watch::close);
    watch = Optional.empty();
    queued.clear();
    notifyAll();
  }
}
