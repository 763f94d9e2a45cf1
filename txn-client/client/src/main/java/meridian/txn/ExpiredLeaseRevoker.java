package meridian.txn;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import meridian.model.LeaseId;
import meridian.txn.LeaseOperations.Rest;

/// Revokes, in the background, the expired leases that [ExpiredLeaseScanner] has found, so that
/// their keys are not left behind (rule X7).
///
/// Each lease gets its own transactions. A shard failure during a commit leaves all of the
/// transaction's keys locked, so a shared transaction would block unrelated leases. A
/// [LeaseShardAvailabilityProbe] first checks that the shards respond. A failed revocation is
/// retried when a scan finds the lease again. Retries have a separate queue, so that they do not
/// delay newly expired leases.
final class ExpiredLeaseRevoker {
  /// The options of a transaction that ends a lease. Attempts are limited, because one of the
  /// lease's keys may stay locked by another transaction that is waiting for an unavailable shard.
  private static final TxnOptions ENDING =
      TxnOptions.within(30_000_000).eachWithin(5_000_000).atMost(8);

  /// The maximum number of concurrent transactions that hold a lease's values in memory. Each may
  /// hold tens of megabytes.
  private static final int READERS_MAX = 2;

  /// A transaction up to this size does not count against [#READERS_MAX] while it commits.
  private static final long SMALL_BYTES = 64 * 1024;

  /// The number of keys deleted per transaction once ending a lease has failed twice: few enough to
  /// commit despite concurrent writers.
  private static final int KEYS_PER_CONTENDED_END = 25;

  private static final int ENDS_PER_LANE = 128;

  /// The capacity of each of the two lease queues (first attempts and retries). Further leases are
  /// left to a later scan.
  private static final int LEASES_PER_LANE = 10_000;

  private static final int FAILED_MAX = 100_000;
  private static final int FIRST_PROBES_AT_ONCE = 128;
  private static final int RETRY_PROBES_AT_ONCE = 16;

  private final Session session;
  private final ExpiredLeaseLockReleaser overdue;
  private final Lane first = new Lane(FIRST_PROBES_AT_ONCE, READERS_MAX);
  private final Lane retries = new Lane(RETRY_PROBES_AT_ONCE, 1);

  /// The leases that could not be ended, oldest first, each with the number of its failed
  /// transactions.
  private final SequencedMap<LeaseId, Integer> failed = new LinkedHashMap<>();

  private Optional<String> failure = Optional.empty();
  private boolean isProceeding;

  ExpiredLeaseRevoker(Session session) {
    this.session = session;
    this.overdue = new ExpiredLeaseLockReleaser(session);
  }

  /// Queues expired leases to be ended, skipping those that are already in progress.
  void addAll(List<LeaseId> leases) {
    leases.stream()
        .filter(failed::containsKey)
        .findFirst()
        .ifPresent(
            lease ->
                report("the keys of the expired lease " + lease + " are unavailable or contended"));
    overdue.found(leases);
    leases.forEach(lease -> (failed.containsKey(lease) ? retries : first).add(lease));
    proceed();
  }

  void report(String why) {
    failure = Optional.of(why);
  }

  Optional<String> takeFailure() {
    Optional<String> taken = failure;
    failure = Optional.empty();
    return taken;
  }

  /// Starts as many queued probes and transactions as the limits allow. Reentrant calls return at
  /// once, which avoids recursion if transactions fail immediately, as in a closing session.
  private void proceed() {
    if (isProceeding) {
      return;
    }
    try {
      isProceeding = true;
      while (isProceeding) {
        isProceeding = first.startNext() || retries.startNext();
      }
    } finally {
      isProceeding = false;
    }
  }

  private int failures(LeaseId lease) {
    return failed.getOrDefault(lease, 0);
  }

  private final class Lane {
    private final int probesMax;
    private final int readersMax;
    private final Set<LeaseId> inProgress = new LinkedHashSet<>();
    private final ArrayDeque<LeaseId> unprobed = new ArrayDeque<>();
    private final ArrayDeque<LeaseId> ready = new ArrayDeque<>();
    private int probes;
    private int ends;
    private int readers;

    Lane(int probesMax, int readersMax) {
      this.probesMax = probesMax;
      this.readersMax = readersMax;
    }

    void add(LeaseId lease) {
      if (inProgress.size() < LEASES_PER_LANE && inProgress.add(lease)) {
        unprobed.addLast(lease);
      }
    }

    /// Starts the next probe or transaction if the limits allow, and returns whether it did.
    boolean startNext() {
      if (!unprobed.isEmpty() && probes + ready.size() < probesMax) {
        probe(unprobed.removeFirst());
        return true;
      }
      if (!ready.isEmpty()
          && ends < ENDS_PER_LANE
          && readers < readersMax
          && first.readers + retries.readers < READERS_MAX) {
        new Ending(ready.removeFirst()).start();
        return true;
      }
      return false;
    }

    private void probe(LeaseId lease) {
      probes++;
      LeaseShardAvailabilityProbe.run(
          session,
          lease,
          isAvailable -> {
            probes--;
            if (isAvailable) {
              ready.addLast(lease);
            } else {
              fail(lease, failures(lease));
            }
            proceed();
          });
    }

    private void fail(LeaseId lease, int failures) {
      inProgress.remove(lease);
      failed.putLast(lease, failures);
      if (failed.size() > FAILED_MAX) {
        failed.pollFirstEntry();
      }
    }

    /// A transaction that revokes one lease. If retries are allowed, it counts against the limit on
    /// concurrent readers (`READERS_MAX`) until it finishes, because each retry reads the lease's
    /// keys again.
    private final class Ending {
      private final LeaseId lease;
      private final boolean mayRetry;
      private boolean isReader = true;

      Ending(LeaseId lease) {
        this.lease = lease;
        this.mayRetry = failures(lease) > 0;
      }

      void start() {
        ends++;
        readers++;
        AsyncSteps.<Rest>transact(
            session,
            mayRetry ? ENDING : ENDING.atMost(1),
            this::run,
            rest -> {
              ends--;
              rest.ifPresentOrElse(this::onCommit, this::onFailure);
              stopReading();
            });
      }

      private void run(Attempt attempt, Consumer<CallbackResult<Rest>> then) {
        LeaseOperations.endIfExpired(
            attempt,
            lease,
            failures(lease) > 1 ? KEYS_PER_CONTENDED_END : LeaseOperations.KEYS_PER_END,
            AsyncSteps.then(
                then,
                rest -> {
                  long bytes =
                      attempt.buffer().bytesRead() + attempt.buffer().approximateSizeBytes();
                  then.accept(new CallbackResult.Ok<>(rest));
                  if (!mayRetry && bytes <= SMALL_BYTES) {
                    stopReading();
                  }
                }));
      }

      private void stopReading() {
        if (isReader) {
          isReader = false;
          readers--;
        }
        proceed();
      }

      private void onCommit(Rest rest) {
        switch (rest) {
          // The probe still holds. Another would let the lease's locks go before its keys.
          case ALL_KEYS -> ready.addFirst(lease);
          case SOME_KEYS -> unprobed.addLast(lease);
          case NOTHING -> {
            inProgress.remove(lease);
            failed.remove(lease);
            overdue.ended(lease);
          }
        }
      }

      private void onFailure() {
        fail(lease, failures(lease) + 1);
        // This failure may mean that a shard is down, so check shard availability again for the
        // queued leases.
        while (isReader && !ready.isEmpty()) {
          unprobed.addFirst(ready.removeLast());
        }
      }
    }
  }
}
