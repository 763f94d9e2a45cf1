package meridian.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.entry.Decision;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.TxnRecord;

/// The transaction outcomes of a memtable. A plain commit takes no object of its own, for the same
/// reason as in [UnflushedVersions].
final class UnflushedOutcomes {
  private sealed interface Detail {}

  /// A plain commit. Transactions with the same participants share an instance.
  private record Committed(List<ShardId> participants) implements Detail {}

  private record Other(Optional<TxnRecord> outcome) implements Detail {}

  private static final Detail NONE = new Other(Optional.empty());

  private final ByteIndex ids = new ByteIndex();
  private final Map<List<ShardId>, Committed> shared = new LinkedHashMap<>();

  /// By the number of a transaction: its detail, and the timestamp of a plain commit.
  private final List<Detail> details = new ArrayList<>();

  private long[] timestamps = {};

  void put(TxnRecord outcome) {
    int number = ids.add(PackedTxnIds.pack(outcome.txn()));
    if (number == details.size()) {
      details.add(NONE);
    }
    if (number == timestamps.length) {
      timestamps = Arrays.copyOf(timestamps, 2 * number + 1);
    }
    if (outcome.decision() instanceof Decision.Commit commit && commit.isPlain()) {
      timestamps[number] = commit.ts().packed();
      details.set(number, shared.computeIfAbsent(outcome.participants(), Committed::new));
    } else {
      details.set(number, new Other(Optional.of(outcome)));
    }
  }

  void remove(TxnId txn) {
    int number = ids.find(PackedTxnIds.pack(txn));
    if (number != ByteIndex.ABSENT) {
      details.set(number, NONE);
    }
  }

  Optional<TxnRecord> get(TxnId txn) {
    int number = ids.find(PackedTxnIds.pack(txn));
    return number == ByteIndex.ABSENT ? Optional.empty() : outcome(number, txn);
  }

  /// Decodes all outcomes, in the order in which they were first recorded.
  List<TxnRecord> all() {
    List<TxnRecord> all = new ArrayList<>(details.size());
    for (int number = 0; number < details.size(); number++) {
      TxnId txn = PackedTxnIds.unpack(ids.get(number));
      outcome(number, txn).ifPresent(all::add);
    }
    return all;
  }

  private Optional<TxnRecord> outcome(int number, TxnId txn) {
    return switch (details.get(number)) {
      case Committed(var participants) ->
          Optional.of(
              new TxnRecord(
                  txn, new Decision.Commit(new Timestamp(timestamps[number])), participants));
      case Other(var outcome) -> outcome;
    };
  }
}
