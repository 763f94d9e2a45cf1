package meridian.simulate;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import meridian.client.SessionHost;
import meridian.txn.Session;

/// The thread of an application that uses the blocking library. It runs only while the simulation's
/// own thread waits for it, so a seed is still one run.
final class ApplicationThread implements SessionHost {
  /// Unwinds the thread of a process that has died.
  private static final class Killed extends Error {}

  private final Session session;
  private final Semaphore ownTurn = new Semaphore(0);
  private final Semaphore simulationsTurn = new Semaphore(0);

  /// What the thread waits for; nothing where it has no work.
  private Optional<BooleanSupplier> awaited = Optional.empty();

  private Optional<Throwable> failure = Optional.empty();
  private boolean isKilled;

  ApplicationThread(Session session) {
    this.session = session;
  }

  /// Runs some work until it first waits.
  void start(Runnable work) {
    Thread.ofPlatform()
        .daemon()
        .name("meridian-simulated-application")
        .start(
            () -> {
              try {
                work.run();
              } catch (Throwable thrown) {
                failure = Optional.of(thrown);
              } finally {
                simulationsTurn.release();
              }
            });
    awaitTurn();
  }

  /// Lets the thread go on if what it waits for has come.
  void proceed() {
    if (awaited.isPresent() && (isKilled || awaited.get().getAsBoolean())) {
      awaited = Optional.empty();
      ownTurn.release();
      awaitTurn();
    }
  }

  /// Whether its work has ended.
  boolean isIdle() {
    return awaited.isEmpty();
  }

  private void awaitTurn() {
    simulationsTurn.acquireUninterruptibly();
    if (failure.isPresent() && !isKilled) {
      throw new IllegalStateException(failure.get());
    }
  }

  @Override
  public void step(Consumer<Session> action) {
    action.accept(session);
  }

  @Override
  public void beforeWaiting(BooleanSupplier hasCome) {
    if (!isKilled && !hasCome.getAsBoolean()) {
      awaited = Optional.of(hasCome);
      simulationsTurn.release();
      ownTurn.acquireUninterruptibly();
    }
    if (isKilled) {
      throw new Killed();
    }
  }

  @Override
  public boolean isClosed() {
    return isKilled;
  }

  /// The process dies.
  @Override
  public void close() {
    isKilled = true;
    proceed();
  }
}
