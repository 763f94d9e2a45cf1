package meridian.txn;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import meridian.model.LeaseId;

/// Ends the leases that the [Reaper] has found, in the background (rule X7). A lease joins a batch
/// only after a [LeaseProbe]. One that fails waits until it is found again, and then takes a
/// separate lane, so that it does not delay leases that have just expired.
final class ExpiredLeases {
  /// Attempts are limited, since a transaction of an unavailable shard may keep a key locked.
  private static final TxnOptions ENDING =
      TxnOptions.within(30_000_000).eachWithin(5_000_000).atMost(8);

  /// Each transaction may hold tens of megabytes of values.
  private static final int ENDS_AT_ONCE = 2;

  private static final int LEASES_PER_END = 100;

  /// A transaction takes on no further lease once it has read or written this much.
  private static final long BYTES_PER_END = 256 * 1024;

  /// Further leases are left to a later pass.
  private static final int LEASES_PER_LANE = 10_000;

  private static final int FAILED_MAX = 100_000;
  private static final int FIRST_PROBES_AT_ONCE = 128;
  private static final int RETRY_PROBES_AT_ONCE = 16;

  private final Session session;
  private final Lane first = new Lane(FIRST_PROBES_AT_ONCE, ENDS_AT_ONCE);
  private final Lane retries = new Lane(RETRY_PROBES_AT_ONCE, 1);

  /// The leases that have failed, oldest first, each with the largest batch that it may join.
  private final SequencedMap<LeaseId, Integer> failed = new LinkedHashMap<>();

  private boolean isProceeding;

  ExpiredLeases(Session session) {
    this.session = session;
  }

  /// Begins to end those of the leases that are not in progress.
  void addAll(List<LeaseId> leases) {
    leases.forEach(lease -> (failed.containsKey(lease) ? retries : first).add(lease));
    proceed();
  }

  /// Does not recurse if transactions fail at once, as in a session that is closing.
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

  private int batchMax(LeaseId lease) {
    return failed.getOrDefault(lease, LEASES_PER_END);
  }

  private final class Lane {
    private final int probesMax;
    private final int endsMax;
    private final Set<LeaseId> inProgress = new LinkedHashSet<>();
    private final ArrayDeque<LeaseId> unprobed = new ArrayDeque<>();
    private final ArrayDeque<LeaseId> ready = new ArrayDeque<>();
    private int probes;
    private int ends;

    Lane(int probesMax, int endsMax) {
      this.probesMax = probesMax;
      this.endsMax = endsMax;
    }

    void add(LeaseId lease) {
      if (inProgress.size() < LEASES_PER_LANE && inProgress.add(lease)) {
        unprobed.addLast(lease);
      }
    }

    /// Returns whether there was a probe or a batch to start.
    boolean startNext() {
      if (!unprobed.isEmpty() && probes < probesMax) {
        probe(unprobed.removeFirst());
        return true;
      }
      if (!ready.isEmpty() && ends < endsMax && first.ends + retries.ends < ENDS_AT_ONCE) {
        end(nextBatch());
        return true;
      }
      return false;
    }

    private void probe(LeaseId lease) {
      probes++;
      LeaseProbe.run(
          session,
          lease,
          isAvailable -> {
            probes--;
            if (isAvailable) {
              ready.addLast(lease);
            } else {
              fail(lease, batchMax(lease));
            }
            proceed();
          });
    }

    private List<LeaseId> nextBatch() {
      List<LeaseId> batch = new ArrayList<>();
      int sizeMax = LEASES_PER_END;
      while (!ready.isEmpty() && batch.size() < Math.min(sizeMax, batchMax(ready.getFirst()))) {
        batch.add(ready.removeFirst());
        sizeMax = Math.min(sizeMax, batchMax(batch.getLast()));
      }
      return batch;
    }

    private void end(List<LeaseId> batch) {
      ends++;
      Steps.<List<LeaseId>>transact(
          session,
          ENDING,
          (attempt, then) -> endSome(attempt, batch, then),
          left -> {
            ends--;
            left.ifPresentOrElse(
                rest -> committed(batch, rest),
                () -> batch.forEach(lease -> fail(lease, (batch.size() + 9) / 10)));
            proceed();
          });
    }

    private void committed(List<LeaseId> batch, List<LeaseId> left) {
      for (LeaseId ended : batch.subList(0, batch.size() - left.size())) {
        inProgress.remove(ended);
        failed.remove(ended);
      }
      if (!left.isEmpty()) {
        // Only the first can have come to keys that were not probed.
        unprobed.addLast(left.getFirst());
        ready.addAll(left.subList(1, left.size()));
      }
    }

    private void fail(LeaseId lease, int batchMax) {
      inProgress.remove(lease);
      failed.putLast(lease, batchMax);
      if (failed.size() > FAILED_MAX) {
        failed.pollFirstEntry();
      }
    }
  }

  /// Ends the first leases, and answers with those that are left.
  private static void endSome(
      Attempt attempt, List<LeaseId> batch, Consumer<Answer<List<LeaseId>>> then) {
    LeaseSteps.endIfExpired(
        attempt,
        batch.getFirst(),
        LeaseSteps.KEYS_PER_END,
        Steps.then(
            then,
            hasKeys -> {
              List<LeaseId> left = hasKeys ? batch : batch.subList(1, batch.size());
              long bytes = attempt.buffer().bytesRead() + attempt.buffer().approximateSizeBytes();
              if (hasKeys || left.isEmpty() || bytes > BYTES_PER_END) {
                then.accept(new Answer.Ok<>(left));
              } else {
                endSome(attempt, left, then);
              }
            }));
  }
}
