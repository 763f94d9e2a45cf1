package meridian.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.LogEntry;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.paxos.PaxosMessage;
import meridian.storage.SnapshotRow;
import meridian.storage.StateReader;
import meridian.txn.Reading;
import meridian.validation.ScanBudget;

/// The state-store reads that a replica will perform for a message.
///
/// @param bytes the message's approximate size in memory
/// @param isPaged whether the replica may return a partial result, and is asked again for the rest.
///   Otherwise it reads all single keys in one step.
record PrefetchRequest(
    ShardId shard, List<Reading.Range> ranges, Timestamp at, long bytes, boolean isPaged) {
  private static final int SCAN_KEYS_MAX = 1_000;
  private static final long SCAN_BYTES_MAX = 1 << 20;
  private static final long OVERHEAD_BYTES = 256;

  /// Returns the reads that a message will cause, or empty for message types that name no keys.
  static Optional<PrefetchRequest> of(Message message) {
    return switch (message) {
      case ParticipantMessage.ReadRequest m -> Optional.of(ofRead(m));
      case ParticipantMessage.PrepareTxn m -> Optional.of(ofPart(m.part()));
      case LeaderlessMessage.Propose m -> Optional.of(ofPart(m.part()));
      case LeaderlessMessage.PreAccept m -> Optional.of(ofPart(m.part()));
      case LeaderlessMessage.QuorumRead m ->
          Optional.of(
              new PrefetchRequest(
                  m.shard(),
                  List.of(Reading.Range.point(m.key())),
                  Timestamp.MAX,
                  OVERHEAD_BYTES + m.key().size(),
                  false));
      case PaxosMessage.Accept m -> Optional.of(ofAccept(m));
      default -> Optional.empty();
    };
  }

  private static PrefetchRequest ofRead(ParticipantMessage.ReadRequest read) {
    long bytes = OVERHEAD_BYTES;
    for (Reading.Range range : read.ranges()) {
      bytes +=
          OVERHEAD_BYTES
              + range.keys().start().size()
              + range.keys().end().map(Key::size).orElse(0);
    }
    return new PrefetchRequest(
        read.shard(), read.ranges(), read.isSnapshot() ? read.at() : Timestamp.MAX, bytes, true);
  }

  private static PrefetchRequest ofPart(TxnPart part) {
    List<Reading.Range> ranges = new ArrayList<>();
    part.reads().forEach(read -> ranges.add(new Reading.Range(read.range(), SCAN_KEYS_MAX, false)));
    if (part.isolation().isSnapshot() || part.isPlainPut()) {
      // Snapshot isolation checks each written key for a newer version, to prevent lost updates
      // (rule S4). A plain put continues that version (rule K40).
      part.writes().forEach(write -> ranges.add(Reading.Range.point(write.key())));
    } else {
      addUpdates(part, ranges);
    }
    return new PrefetchRequest(
        part.shard(), ranges, Timestamp.MAX, OVERHEAD_BYTES + part.sizeBytes(), false);
  }

  private static PrefetchRequest ofAccept(PaxosMessage.Accept accept) {
    List<Reading.Range> ranges = new ArrayList<>();
    long bytes = OVERHEAD_BYTES;
    for (LogEntry entry : accept.entries()) {
      for (LogEntry member : entry.unbatched()) {
        member.command().content().ifPresent(part -> addUpdates(part, ranges));
      }
      bytes += entry.sizeBytes();
    }
    return new PrefetchRequest(accept.shard(), ranges, Timestamp.MAX, bytes, false);
  }

  /// Adds the keys of additions and computed writes. Other writes do not depend on the stored
  /// value.
  private static void addUpdates(TxnPart part, List<Reading.Range> ranges) {
    for (Write write : Write.unlessBlock(part.writes())) {
      if (write instanceof Write.Add || write instanceof Write.Computed) {
        ranges.add(Reading.Range.point(write.key()));
      }
    }
  }

  /// Loads the pages into memory, and discards the result. The shard's later messages wait for
  /// this, so it has the scan budget of one replica step; a long scan would stall them (rules S11,
  /// S12).
  void run(StateReader store) {
    ScanBudget budget = new ScanBudget(ScanBudget.KEYS_MAX);
    try {
      for (Reading.Range range : ranges) {
        if (!budget.isSpent() || (!isPaged && range.keys().isPoint())) {
          read(store, range, budget);
        }
      }
    } catch (RuntimeException unreadable) {
      // The replica will hit the same corruption, and repair or report it.
    }
  }

  private void read(StateReader store, Reading.Range range, ScanBudget budget) {
    if (range.keys().isPoint()) {
      Key key = range.keys().start();
      store.version(shard, key, at).ifPresent(version -> budget.visited(key, version));
      return;
    }
    int keys = range.limit() > 0 ? Math.min(range.limit(), SCAN_KEYS_MAX) : SCAN_KEYS_MAX;
    for (SnapshotRow row :
        store.page(shard, range.keys(), range.reverse(), at, keys, SCAN_BYTES_MAX).rows()) {
      row.versions().forEach(version -> budget.visited(row.key(), version));
    }
  }
}
