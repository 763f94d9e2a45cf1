package meridian.txn;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.model.Value;

/// The transactional operations of one claim on a lock. The lock is a single key, so it cannot have
/// two holders (rule X9). Its commit timestamp is the fencing token, which keeps a former holder
/// from writing (rule X10).
///
/// @param key the lock's key, which exists while the lock is held
/// @param place the key of this claim's entry in the wait queue; the queue is needed only for
///   fairness
public record LockClaim(Key key, LeaseId lease, Key place) {
  private static final byte QUEUE = (byte) 0xff;
  private static final int KEY_BYTES_MAX = Limits.KEY_BYTES_MAX - 1 - 2 * Long.BYTES;

  /// Creates a claim whose queue position is given by `now`.
  ///
  /// @param random distinguishes claims with the same timestamp
  /// @throws InvalidRequest if the key is too long
  public static LockClaim of(Key key, LeaseId lease, Timestamp now, long random) {
    if (key.size() > KEY_BYTES_MAX) {
      throw new InvalidRequest(
          ErrorReason.LIMIT_EXCEEDED,
          "the lock's key has %d bytes, the limit is %d: use a shorter key"
              .formatted(key.size(), KEY_BYTES_MAX));
    }
    return new LockClaim(key, lease, placeAt(key, now, random));
  }

  /// Returns the lock to whose queue a key seems to belong. Only locks with text keys are
  /// recognized, since no text contains the queue's separator.
  public static Optional<Key> lockOfQueue(Key key) {
    byte[] bytes = key.unsafeBytes();
    return IntStream.of(bytes.length - 1, bytes.length - 1 - 2 * Long.BYTES)
        .filter(end -> end > 0 && bytes[end] == QUEUE)
        .mapToObj(end -> Key.wrap(Arrays.copyOf(bytes, end)))
        .filter(lock -> !lock.toString().startsWith("0x"))
        .findFirst();
  }

  private static Key placeAt(Key key, Timestamp time, long random) {
    return Key.wrap(
        ByteBuffer.allocate(key.size() + 1 + 2 * Long.BYTES)
            .put(key.unsafeBytes())
            .put(QUEUE)
            .putLong(time.packed())
            .putLong(random)
            .array());
  }

  /// Takes the lock, or answers with the key whose deletion to wait for. The commit timestamp is
  /// the fencing token.
  ///
  /// @param waits whether to join the queue if the lock is not free
  public void take(
      Attempt attempt, Value value, boolean waits, Consumer<CallbackResult<Optional<Key>>> done) {
    attempt.getAll(
        List.of(key, place, LeaseSpace.state(lease)),
        AsyncSteps.then(
            done,
            found -> {
              boolean isHeld = found.get(0).isPresent();
              boolean isQueued = found.get(1).isPresent();
              predecessor(
                  attempt,
                  place,
                  AsyncSteps.then(
                      done,
                      predecessor -> {
                        Optional<Key> obstacle =
                            predecessor.isEmpty() && isHeld ? Optional.of(key) : predecessor;
                        Consumer<CallbackResult<Boolean>> written =
                            AsyncSteps.then(
                                done, any -> done.accept(new CallbackResult.Ok<>(obstacle)));
                        if (obstacle.isEmpty()) {
                          if (isQueued) {
                            leaveQueue(attempt);
                          }
                          LeaseOperations.putLock(attempt, key, value, lease, written);
                        } else if (waits && !isQueued) {
                          LeaseOperations.putLock(attempt, place, Value.EMPTY, lease, written);
                        } else {
                          done.accept(new CallbackResult.Ok<>(obstacle));
                        }
                      }));
            }));
  }

  /// Finds the last waiter before a key, skipping unrelated keys in the queue's range.
  private void predecessor(
      Attempt attempt, Key before, Consumer<CallbackResult<Optional<Key>>> done) {
    Scan scan = attempt.scan(KeyRange.of(placeAt(key, Timestamp.ZERO, 0), before), 1, true);
    attempt.rows(
        scan,
        AsyncSteps.then(
            done,
            rows -> {
              Optional<Key> last = rows.stream().map(Entry::key).findFirst();
              if (last.isEmpty()
                  || (last.get().size() == place.size()
                      && attempt.buffer().lifetime(last.get()) instanceof Lifetime.Leased)) {
                done.accept(new CallbackResult.Ok<>(last));
              } else {
                predecessor(attempt, last.get(), done);
              }
            }));
  }

  public void leaveQueue(Attempt attempt) {
    LeaseOperations.deleteLock(attempt, place, lease);
  }

  /// Releases the lock if it is still held with the token, and reports whether it was.
  public void release(Attempt attempt, Timestamp token, Consumer<CallbackResult<Boolean>> done) {
    isHeld(
        attempt,
        key,
        token,
        AsyncSteps.then(
            done,
            isOwn -> {
              if (isOwn) {
                LeaseOperations.deleteLock(attempt, key, lease);
              }
              done.accept(new CallbackResult.Ok<>(isOwn));
            }));
  }

  /// Reports whether a lock is held with the given token. The commit validates this read.
  public static void isHeld(
      Attempt attempt, Key key, Timestamp token, Consumer<CallbackResult<Boolean>> done) {
    attempt.requireValidatedReads("a fenced transaction");
    attempt.readAfterLock(token);
    attempt.get(
        key,
        AsyncSteps.then(
            done,
            holder ->
                done.accept(
                    new CallbackResult.Ok<>(
                        holder.flatMap(Entry::version).equals(Optional.of(token))))));
  }
}
