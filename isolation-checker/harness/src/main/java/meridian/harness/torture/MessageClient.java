package meridian.harness.torture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import meridian.checker.Level;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.PeerChannel;
import meridian.client.UnknownOutcomeException;
import meridian.model.Value;

/// Sends numbered messages from one federation to another, one after the other, and checks the
/// receiver's inbox.
final class MessageClient implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration DELIVERY_MAX = Duration.ofMinutes(2);

  private enum End {
    COMMITTED,
    ABORTED,
    UNKNOWN
  }

  private final Database database;
  private final String own;
  private final String peer;
  private final Thread sender;

  /// It is fair, so that a check gets its turn between two messages.
  private final ReentrantLock lock = new ReentrantLock(true);

  /// The outcome of each message, whose name and body are its position here.
  private final List<End> ends = new ArrayList<>();

  /// @param database a connection to the sending federation, which this client closes
  MessageClient(Database database, String own, String peer) {
    this.database = database;
    this.own = own;
    this.peer = peer;
    this.sender = Thread.ofVirtual().name("messages-to-" + peer).start(this::sendUntilClosed);
  }

  private void sendUntilClosed() {
    try {
      while (true) {
        Thread.sleep(PAUSE);
        lock.lockInterruptibly();
        try {
          ends.add(send(ends.size()));
        } finally {
          lock.unlock();
        }
      }
    } catch (InterruptedException closed) {
      // The run is over.
    }
  }

  private End send(int position) {
    try {
      database.peer(peer).send(Integer.toString(position), Value.number(position));
      return End.COMMITTED;
    } catch (UnknownOutcomeException unknown) {
      return End.UNKNOWN;
    } catch (MeridianException failed) {
      return End.ABORTED;
    }
  }

  /// Waits for the messages so far, and checks them at each given member of the receiver.
  void check(List<Database> receivers, TortureResult.WorkloadResult done) {
    lock.lock();
    try {
      int last = ends.lastIndexOf(End.COMMITTED);
      if (last < 0
          || !database
              .withTimeout(DELIVERY_MAX)
              .peer(peer)
              .awaitArrival(Integer.toString(last), DELIVERY_MAX)) {
        done.findings().unknown("the messages of " + own + " do not arrive");
        return;
      }
      for (Database receiver : receivers) {
        violation(receiver.peer(own).receive(0, Integer.MAX_VALUE))
            .ifPresent(
                what ->
                    done.findings()
                        .add(Level.weakestFirst().getFirst(), own + " to " + peer + ": " + what));
      }
      done.tally().committed().addAndGet(Collections.frequency(ends, End.COMMITTED));
      done.tally().aborted().addAndGet(Collections.frequency(ends, End.ABORTED));
      done.tally().unknown().addAndGet(Collections.frequency(ends, End.UNKNOWN));
    } finally {
      lock.unlock();
    }
  }

  private Optional<String> violation(List<PeerChannel.Received> inbox) {
    Set<Long> arrived = new HashSet<>();
    long latest = -1;
    for (PeerChannel.Received message : inbox) {
      long position = message.body().asNumber().orElse(-1);
      if (position < 0
          || position >= ends.size()
          || ends.get((int) position) == End.ABORTED
          || !message.name().equals(Long.toString(position))) {
        return Optional.of("nobody has sent " + message);
      }
      // A transaction with an unknown outcome may commit after its successors.
      boolean isLate = position < latest && ends.get((int) position) == End.COMMITTED;
      if (!arrived.add(position) || message.number() != arrived.size() || isLate) {
        return Optional.of(message + " is repeated or out of order");
      }
      latest = Math.max(latest, position);
    }
    return IntStream.range(0, ends.size())
        .filter(
            position -> ends.get(position) == End.COMMITTED && !arrived.contains((long) position))
        .mapToObj(position -> "message " + position + " is lost")
        .findFirst();
  }

  @Override
  public void close() {
    sender.interrupt();
    database.close();
  }
}
