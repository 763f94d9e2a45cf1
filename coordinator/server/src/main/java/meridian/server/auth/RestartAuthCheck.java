package meridian.server.auth;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.directory.CachedDirectoryValue;

/// Determines whether the cluster's first user was created while this server was down.
///
/// Each peer states in its handshake, before any other message, whether the cluster has users. The
/// check therefore repeats a strict read of the directory until one succeeds. By then, this server
/// has received the handshake of every peer that it needed for that read.
public final class RestartAuthCheck implements AutoCloseable {
  /// How long to wait to learn whether users exist. Servers dial each other at least once per
  /// second.
  private static final long WAIT_SECONDS = 5;

  private final CompletableFuture<Boolean> passed = new CompletableFuture<>();
  private final CompletableFuture<Boolean> passedOrOverdue = passed.copy();
  private final Vertx vertx;
  private final UserStore store;
  private final Thread thread =
      Thread.ofVirtual().name("meridian-restart-check").unstarted(this::run);

  /// @param hasRestarted whether this is a server that has run before
  public RestartAuthCheck(Vertx vertx, UserStore store, boolean hasRestarted) {
    this.vertx = vertx;
    this.store = store;
    if (!hasRestarted || store.areThereUsers()) {
      passed.complete(true);
    }
  }

  public void start() {
    if (!passed.isDone()) {
      var _ = passedOrOverdue.completeOnTimeout(false, WAIT_SECONDS, TimeUnit.SECONDS);
      thread.start();
    }
  }

  private void run() {
    try {
      while (!store.areThereUsers() && !directoryAnswers()) {
        Thread.sleep(CachedDirectoryValue.INTERVAL);
      }
      passed.complete(true);
    } catch (InterruptedException closed) {
      passed.complete(false);
    }
  }

  private boolean directoryAnswers() {
    try {
      var _ = store.database().get(UserRows.CHANGES, ReadOptions.STRICT);
      return true;
    } catch (MeridianException unreachable) {
      return false;
    }
  }

  /// Waits until this server knows whether users exist, but only during the first seconds after
  /// startup. An operator can thus still diagnose and rebuild a cluster whose directory is lost.
  Future<Boolean> awaitAtStart() {
    return onContext(passedOrOverdue);
  }

  /// Waits a few seconds, and returns whether this server knows by then if there are users.
  public Future<Boolean> await() {
    return onContext(passed.copy().completeOnTimeout(false, WAIT_SECONDS, TimeUnit.SECONDS))
        .map(hasPassed -> hasPassed || store.areThereUsers());
  }

  /// Returns whether the directory confirms, within a few seconds, that there are no users. A node
  /// that has just started, or is cut off, cannot tell that by itself.
  Future<Boolean> confirmsNoUsers() {
    return store.canHaveUsers()
        ? onContext(
            CompletableFuture.supplyAsync(this::directoryLacksUsers, Thread::startVirtualThread)
                .completeOnTimeout(false, WAIT_SECONDS, TimeUnit.SECONDS))
        : Future.succeededFuture(true);
  }

  private boolean directoryLacksUsers() {
    try {
      return store.database().get(UserRows.CHANGES, ReadOptions.STRICT).isEmpty();
    } catch (MeridianException _) {
      return false;
    }
  }

  private Future<Boolean> onContext(CompletableFuture<Boolean> result) {
    return result.isDone()
        ? Future.succeededFuture(result.join())
        : Future.fromCompletionStage(result, vertx.getOrCreateContext());
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
