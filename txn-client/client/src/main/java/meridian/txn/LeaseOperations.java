package meridian.txn;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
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

  /// What a step of [#endIfExpired] has left to do.
  public enum Rest {
    NOTHING,
    SOME_KEYS,
    /// The step has only marked the lease as ended.
    ALL_KEYS
  }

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

  /// Takes the next step in ending a lease, unless it is kept alive.
  ///
  /// If a shard fails during a commit, all that the transaction has touched stays locked until the
  /// shard returns. A lease with both locks and other keys therefore takes three steps: it is
  /// marked as ended, then loses the other keys, and then its locks. The second step writes nothing
  /// that [#unlockIfExpired] reads, and reads nothing that it writes (rule X7).
  public static void endIfExpired(
      Attempt attempt, LeaseId lease, int keysMax, Consumer<CallbackResult<Rest>> done) {
    ifExpired(
        attempt,
        lease,
        asRest(done),
        isEnded -> {
          if (isEnded) {
            continueEnding(attempt, lease, keysMax, done);
          } else {
            beginEnding(attempt, lease, keysMax, done);
          }
        });
  }

  private static void beginEnding(
      Attempt attempt, LeaseId lease, int keysMax, Consumer<CallbackResult<Rest>> done) {
    KeyRange locks = LeaseSpace.lockAttachments(lease);
    attempt.rows(
        attempt.scan(LeaseSpace.attachments(lease), keysMax + 1, false),
        AsyncSteps.then(
            done,
            rows -> {
              long lockRows = rows.stream().map(Entry::key).filter(locks::contains).count();
              if (0 < lockRows && lockRows < rows.size()) {
                markEnded(attempt, lease, true);
                done.accept(new CallbackResult.Ok<>(Rest.ALL_KEYS));
              } else {
                endWith(attempt, lease, rows, keysMax, asRest(done));
              }
            }));
  }

  private static void continueEnding(
      Attempt attempt, LeaseId lease, int keysMax, Consumer<CallbackResult<Rest>> done) {
    attempt.rows(
        attempt.scan(LeaseSpace.keyAttachments(lease), keysMax, false),
        AsyncSteps.then(
            done,
            rows -> {
              if (rows.isEmpty()) {
                end(attempt, lease, keysMax, asRest(done));
              } else {
                detach(attempt, lease, rows, answering(Rest.SOME_KEYS, done));
              }
            }));
  }

  private static Consumer<CallbackResult<Boolean>> asRest(Consumer<CallbackResult<Rest>> done) {
    return AsyncSteps.then(
        done,
        hasKeys -> done.accept(new CallbackResult.Ok<>(hasKeys ? Rest.SOME_KEYS : Rest.NOTHING)));
  }

  /// Ends an expired lease that has locks, but deletes only the locks. Reports whether it had any.
  static void unlockIfExpired(
      Attempt attempt, LeaseId lease, Consumer<CallbackResult<Boolean>> done) {
    ifExpired(
        attempt,
        lease,
        done,
        isEnded ->
            attempt.rows(
                attempt.scan(LeaseSpace.lockAttachments(lease), KEYS_PER_END, false),
                AsyncSteps.then(
                    done,
                    rows -> {
                      // A repeated mark would wait for a commit that deletes the other keys.
                      if (!isEnded && !rows.isEmpty()) {
                        markEnded(attempt, lease, true);
                      }
                      detach(attempt, lease, rows, answering(!rows.isEmpty(), done));
                    })));
  }

  private static <T> Consumer<CallbackResult<Boolean>> answering(
      T answer, Consumer<CallbackResult<T>> done) {
    return AsyncSteps.then(done, _ -> done.accept(new CallbackResult.Ok<>(answer)));
  }

  /// @param next is told whether the lease has already ended, so that no renewal can save it
  private static void ifExpired(
      Attempt attempt,
      LeaseId lease,
      Consumer<CallbackResult<Boolean>> done,
      Consumer<Boolean> next) {
    attempt.getAll(
        List.of(LeaseSpace.keepAlive(lease), LeaseSpace.state(lease)),
        AsyncSteps.then(
            done,
            rows -> {
              Optional<Entry> keepAlive = rows.getFirst();
              if (keepAlive.isPresent()) {
                done.accept(new CallbackResult.Ok<>(false));
              } else {
                next.accept(ttlMillis(rows.getLast()).isEmpty());
              }
            }));
  }

  /// Ends a lease, deletes up to `keysMax` of its keys, and reports whether any remain. The lease's
  /// state row stays until all are deleted, so that [ExpiredLeaseScanner] finds an interrupted
  /// revocation.
  public static void end(
      Attempt attempt, LeaseId lease, int keysMax, Consumer<CallbackResult<Boolean>> done) {
    Scan scan = attempt.scan(LeaseSpace.attachments(lease), keysMax + 1, false);
    attempt.rows(scan, AsyncSteps.then(done, rows -> endWith(attempt, lease, rows, keysMax, done)));
  }

  /// @param rows the lease's attachment rows, up to one more than `keysMax`
  private static void endWith(
      Attempt attempt,
      LeaseId lease,
      List<Entry> rows,
      int keysMax,
      Consumer<CallbackResult<Boolean>> done) {
    detach(
        attempt,
        lease,
        rows.subList(0, Math.min(keysMax, rows.size())),
        AsyncSteps.then(
            done,
            isAll -> {
              boolean hasMore = !isAll || rows.size() > keysMax;
              markEnded(attempt, lease, hasMore);
              done.accept(new CallbackResult.Ok<>(hasMore));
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
