package meridian.txn;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.model.Write;

/// The transactional operations that grant, renew and end leases. Writing a key with a lease and
/// renewing the lease both only read its state row, so they do not conflict (rule X6). The state
/// row is deleted only together with the lease's last key, so that servers can find and finish an
/// interrupted revocation (rule X7). See [LeaseSpace] for the rows.
public final class LeaseOperations {
  /// The most keys of an ended lease that one transaction deletes.
  public static final int KEYS_PER_END = 1_000;

  /// The limit on bytes read while deleting a lease's keys. Keys are read with their values, which
  /// must stay within a transaction's read limit.
  private static final long READ_BYTES_MAX = 8L * 1024 * 1024;

  private static final Value ENDING = Value.number(0);

  private LeaseOperations() {}

  /// Creates a lease.
  ///
  /// @throws InvalidRequest if the time to live is out of range
  public static void grant(Attempt attempt, LeaseId lease, long ttlMillis) {
    if (!isInRange(ttlMillis)) {
      throw new InvalidRequest(
          ErrorReason.LIMIT_EXCEEDED,
          "the lease's time to live is " + ttlMillis + " ms: use 2 s to 10 years");
    }
    attempt.put(LeaseSpace.state(lease), Value.number(ttlMillis), new Lifetime.Leased(lease));
    attempt.put(LeaseSpace.keepAlive(lease), Value.EMPTY, new Lifetime.Ttl(ttlMillis));
  }

  private static boolean isInRange(long ttlMillis) {
    return ttlMillis >= Limits.LEASE_MILLIS_MIN && ttlMillis <= Limits.TTL_MILLIS_MAX;
  }

  /// The time to live in a lease's row; empty if the lease has ended.
  public static Optional<Long> ttlMillis(Optional<Entry> state) {
    return state.map(row -> row.value().asNumber().orElse(0)).filter(LeaseOperations::isInRange);
  }

  /// Renews leases, and reports those that have already ended.
  public static void renew(
      Attempt attempt, List<LeaseId> leases, Consumer<CallbackResult<Set<LeaseId>>> done) {
    attempt.getAll(
        leases.stream().map(LeaseSpace::state).toList(),
        AsyncSteps.then(
            done,
            states -> {
              Set<LeaseId> ended = new LinkedHashSet<>();
              for (int i = 0; i < leases.size(); i++) {
                LeaseId lease = leases.get(i);
                ttlMillis(states.get(i))
                    .ifPresentOrElse(
                        ttl ->
                            attempt.put(
                                LeaseSpace.keepAlive(lease), Value.EMPTY, new Lifetime.Ttl(ttl)),
                        () -> ended.add(lease));
              }
              done.accept(new CallbackResult.Ok<>(ended));
            }));
  }

  /// Writes a key with a lease. It fails with `NOT_FOUND` if the lease has ended.
  public static void put(
      Attempt attempt,
      Key key,
      Value value,
      LeaseId lease,
      Consumer<CallbackResult<Boolean>> done) {
    put(attempt, key, value, lease, LeaseSpace.attachment(lease, key), done);
  }

  /// Writes a lock's key, or an entry of its queue, with a lease.
  static void putLock(
      Attempt attempt,
      Key key,
      Value value,
      LeaseId lease,
      Consumer<CallbackResult<Boolean>> done) {
    put(attempt, key, value, lease, LeaseSpace.lockAttachment(lease, key), done);
  }

  private static void put(
      Attempt attempt,
      Key key,
      Value value,
      LeaseId lease,
      Key attachment,
      Consumer<CallbackResult<Boolean>> done) {
    attempt.requireValidatedReads("a put with a lease");
    if (attempt.buffer().missing(LeaseSpace.state(lease)).isPresent()) {
      attempt.requirePresent(); // The lease may be younger than the transaction.
    }
    attempt.get(
        LeaseSpace.state(lease),
        AsyncSteps.then(
            done,
            state -> {
              if (ttlMillis(state).isEmpty()) {
                throw ended(lease);
              }
              // Write the attachment row before the key, because the second put may fail on the
              // transaction's size limit. In the opposite order, the key could be committed without
              // its attachment row, and would not be deleted when the lease ends.
              attempt.put(attachment, Value.wrap(key.unsafeBytes()));
              attempt.put(key, value, new Lifetime.Leased(lease));
              done.accept(new CallbackResult.Ok<>(true));
            }));
  }

  /// The error for a use of a lease that has ended.
  public static InvalidRequest ended(LeaseId lease) {
    return new InvalidRequest(
        ErrorReason.NOT_FOUND, "lease " + lease + " has expired or was revoked: grant another");
  }

  /// Undoes [#putLock].
  static void deleteLock(Attempt attempt, Key key, LeaseId lease) {
    attempt.delete(key);
    attempt.delete(LeaseSpace.lockAttachment(lease, key));
  }

  /// Does the same as [#end], unless the lease is kept alive.
  public static void endIfExpired(
      Attempt attempt, LeaseId lease, int keysMax, Consumer<CallbackResult<Boolean>> done) {
    ifExpired(attempt, lease, done, () -> end(attempt, lease, keysMax, done));
  }

  /// Ends an expired lease that has locks, but deletes only the locks. Reports whether it had any.
  static void unlockIfExpired(
      Attempt attempt, LeaseId lease, Consumer<CallbackResult<Boolean>> done) {
    Scan locks = attempt.scan(LeaseSpace.lockAttachments(lease), KEYS_PER_END, false);
    Consumer<List<Entry>> unlock =
        rows -> {
          if (rows.isEmpty()) {
            done.accept(new CallbackResult.Ok<>(false));
          } else {
            markEnded(attempt, lease, true);
            detach(
                attempt,
                lease,
                rows,
                AsyncSteps.then(done, any -> done.accept(new CallbackResult.Ok<>(true))));
          }
        };
    ifExpired(attempt, lease, done, () -> attempt.rows(locks, AsyncSteps.then(done, unlock)));
  }

  private static void ifExpired(
      Attempt attempt, LeaseId lease, Consumer<CallbackResult<Boolean>> done, Runnable next) {
    attempt.get(
        LeaseSpace.keepAlive(lease),
        AsyncSteps.then(
            done,
            keepAlive -> {
              if (keepAlive.isPresent()) {
                done.accept(new CallbackResult.Ok<>(false));
              } else {
                next.run();
              }
            }));
  }

  /// Ends a lease, deletes up to `keysMax` of its keys, and reports whether any remain. The lease's
  /// state row stays until all are deleted, so that [ExpiredLeaseScanner] finds an interrupted
  /// revocation.
  public static void end(
      Attempt attempt, LeaseId lease, int keysMax, Consumer<CallbackResult<Boolean>> done) {
    Scan scan = attempt.scan(LeaseSpace.attachments(lease), keysMax + 1, false);
    attempt.rows(
        scan,
        AsyncSteps.then(
            done,
            rows -> {
              List<Entry> some = rows.subList(0, Math.min(keysMax, rows.size()));
              detach(
                  attempt,
                  lease,
                  some,
                  AsyncSteps.then(
                      done,
                      isAll -> {
                        boolean hasMore = !isAll || rows.size() > keysMax;
                        markEnded(attempt, lease, hasMore);
                        done.accept(new CallbackResult.Ok<>(hasMore));
                      }));
            }));
  }

  /// Ends a lease, and leaves its keys for the servers to delete in the background. Reports whether
  /// the lease existed.
  public static void expire(
      Attempt attempt, LeaseId lease, Consumer<CallbackResult<Boolean>> done) {
    attempt.get(
        LeaseSpace.state(lease),
        AsyncSteps.then(
            done,
            state -> {
              state.ifPresent(row -> markEnded(attempt, lease, true));
              done.accept(new CallbackResult.Ok<>(state.isPresent()));
            }));
  }

  private static void markEnded(Attempt attempt, LeaseId lease, boolean hasKeys) {
    attempt.delete(LeaseSpace.keepAlive(lease));
    if (hasKeys) {
      attempt.put(LeaseSpace.state(lease), ENDING, new Lifetime.Leased(lease));
    } else {
      attempt.delete(LeaseSpace.state(lease));
    }
  }

  /// Returns the keys that a lease's attachment rows refer to. Invalid keys are skipped, since a
  /// user can write any value into these rows.
  static List<Key> keysOf(List<Entry> attachments) {
    return attachments.stream().flatMap(row -> keyOf(row).stream()).toList();
  }

  private static Optional<Key> keyOf(Entry attachment) {
    return Optional.of(Key.wrap(attachment.value().unsafeBytes()))
        .filter(key -> Complaint.about(new Write.Delete(key)).isEmpty());
  }

  /// Deletes attachment rows, and their keys unless those were overwritten. Reports whether all
  /// rows were processed within the read limit.
  private static void detach(
      Attempt attempt, LeaseId lease, List<Entry> rows, Consumer<CallbackResult<Boolean>> done) {
    TxnBuffer buffer = attempt.buffer();
    attempt.readWithin(
        keysOf(rows),
        buffer.bytesRead() + READ_BYTES_MAX,
        AsyncSteps.then(
            done,
            isAll -> {
              for (Entry row : rows) {
                attempt.refuseLifetimesOfLearner();
                Optional<Key> key = keyOf(row);
                if (key.flatMap(buffer::missing).isEmpty()) {
                  key.filter(read -> buffer.lifetime(read).equals(new Lifetime.Leased(lease)))
                      .ifPresent(attempt::delete);
                  attempt.delete(row.key());
                }
              }
              done.accept(new CallbackResult.Ok<>(isAll));
            }));
  }
}
