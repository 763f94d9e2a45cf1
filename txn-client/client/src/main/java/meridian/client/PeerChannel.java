package meridian.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.model.Change;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.PeerKeys;
import meridian.model.Value;
import meridian.txn.Entry;

/// The messages that a federation exchanges with one of its peers. Each arrives exactly once, and
/// in order.
///
/// ```java
/// PeerChannel bank = db.peer("bank");
/// db.transact(tx -> {
///   tx.put(order, paid);
///   bank.send(tx, "acme/17", Value.number(30));
/// });
/// ```
public final class PeerChannel {
  /// A wait reads again after this long, since a watch may miss a write that was already under way.
  private static final Duration RECHECK = Duration.ofSeconds(1);

  /// A message from the peer.
  ///
  /// @param number its position among the peer's messages, which are numbered from 1
  /// @param name the name under which it was sent, and for which its sender had the right
  public record Received(long number, String name, Value body) {}

  private final Database db;
  private final String peer;

  PeerChannel(Database db, String peer) {
    if (peer.isEmpty() || peer.contains("/")) {
      throw new PermanentException("'" + peer + "' is no peer: use the name of its cluster");
    }
    this.db = db;
    this.peer = peer;
  }

  /// Sends a message if and when a transaction commits. While an earlier message of the same name
  /// is pending, the transaction conflicts.
  ///
  /// @param name 1 to 128 bytes
  public void send(Transaction transaction, String name, Value body) {
    transaction.put(outgoing(name), body);
  }

  /// Sends a message in a transaction of its own; see [Database#transact(Work)] for its exceptions.
  public void send(String name, Value body) {
    db.put(outgoing(name), body);
  }

  /// Whether a message of this name is committed, and the peer has not acknowledged it yet.
  public boolean isPending(String name) {
    return db.get(outgoing(name)).isPresent();
  }

  /// Waits until a committed message is in the peer's inbox.
  ///
  /// @return `false` if the timeout has expired; the message then still arrives later
  public boolean awaitArrival(String name, Duration timeout) {
    return await(
        KeyRange.point(outgoing(name)), timeout, () -> !isPending(name), Boolean::booleanValue);
  }

  /// Returns up to `limit` of the peer's messages whose numbers exceed `after`, in order.
  public List<Received> receive(long after, int limit) {
    return db.scan(incomingAfter(after)).take(limit).stream()
        .map(entry -> received(entry.key(), entry.value()))
        .toList();
  }

  /// Like [#receive(long,int)], but waits for a message. Returns none if the timeout expires.
  public List<Received> receive(long after, int limit, Duration timeout) {
    return await(
        incomingAfter(after), timeout, () -> receive(after, limit), found -> !found.isEmpty());
  }

  /// Watches the peer's messages whose numbers exceed `after`, including those that have already
  /// arrived. [#received(Change)] decodes the changes.
  public Watch watch(long after) {
    return db.watch(incomingAfter(after), From.snapshot());
  }

  /// Returns the message in a change of [#watch]; empty if the change is its deletion.
  public Optional<Received> received(Change change) {
    return change.value().map(body -> received(change.key(), body));
  }

  /// Returns a message, and deletes it if and when the transaction commits. It never arrives again,
  /// so only one committed transaction gets it. This needs the right `consume`.
  ///
  /// @return empty if the message has not arrived, or is deleted
  public Optional<Received> consume(Transaction transaction, long number) {
    if (number < 1) {
      throw new PermanentException("no message has the number " + number + ": they begin with 1");
    }
    KeyRange keys = KeyRange.of(incomingAfter(number - 1).start(), incomingAfter(number).start());
    Optional<Entry> found = transaction.scan(keys).stream().findFirst();
    found.ifPresent(entry -> transaction.delete(entry.key()));
    return found.map(entry -> received(entry.key(), entry.value()));
  }

  private Received received(Key key, Value body) {
    return new Received(
        PeerKeys.incomingNumber(peer, key), PeerKeys.incomingName(peer, key).toUtf8(), body);
  }

  private Key outgoing(String name) {
    return PeerKeys.outgoing(peer, Key.utf8(name));
  }

  private KeyRange incomingAfter(long number) {
    if (number < 0 || number >= PeerKeys.NUMBER_MAX) {
      throw new PermanentException(
          "no message has the number " + number + ": use 0 for all messages");
    }
    return PeerKeys.incomingAfter(peer, number);
  }

  private <T> T await(KeyRange keys, Duration timeout, Supplier<T> read, Predicate<T> isDone) {
    long start = System.nanoTime();
    T result = read.get();
    if (isDone.test(result) || !timeout.isPositive()) {
      return result;
    }
    try (Watch changes = db.watch(keys, From.now())) {
      Duration left = timeout;
      while (!isDone.test(result) && left.isPositive()) {
        var unused = changes.poll(left.compareTo(RECHECK) < 0 ? left : RECHECK);
        result = read.get();
        left = timeout.minusNanos(System.nanoTime() - start);
      }
    }
    return result;
  }
}
