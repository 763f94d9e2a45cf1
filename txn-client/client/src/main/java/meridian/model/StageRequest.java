package meridian.model;

import java.util.List;

/// Internal: a request about a *stage*, in which one shard stores and locks the reads and writes of
/// a transaction before its commit. Every request may be repeated.
public sealed interface StageRequest {
  /// The most bytes of keys and values in a block, unless it has only one write.
  int BLOCK_BYTES_MAX = 2 * 1024 * 1024;

  /// The most reads and writes in a block.
  int BLOCK_KEYS_MAX = 10_000;

  /// How many blocks of one stage a leader keeps in memory until it can log them.
  int WINDOW_BLOCKS = 8;

  /// How long a stage lasts without a request (rule L47).
  long LEASE_MILLIS = 10_000;

  /// A change of the stage. The blocks of a stage are numbered from 1 (rule L41).
  sealed interface Block extends StageRequest {
    int number();

    /// Returns the transaction's own id, whose age decides conflicts between stages (rule L44).
    TxnId owner();
  }

  /// Validates and holds reads, and locks and stores writes.
  ///
  /// @param snapshot the read timestamp at a snapshot level; otherwise zero
  /// @param reads reads of this shard. With the slot [Observed#AT_VOTE], a range is only held
  /// @param writes range deletions first, then one write per key in key order
  /// @param granted the ranges of the grants that allow its writes of single keys. The coordinator
  ///   replaces whatever a client sends (rule L70)
  record Append(
      int number,
      TxnId owner,
      Isolation isolation,
      Timestamp snapshot,
      List<Observed> reads,
      List<Write> writes,
      List<KeyRange> granted)
      implements Block {
    public Append {
      reads = List.copyOf(reads);
      writes = Write.copyOf(writes);
      granted = List.copyOf(granted);
    }

    public Append(
        int number,
        TxnId owner,
        Isolation isolation,
        Timestamp snapshot,
        List<Observed> reads,
        List<Write> writes) {
      this(number, owner, isolation, snapshot, reads, writes, List.of());
    }

    public Append withGranted(List<KeyRange> ranges) {
      return new Append(number, owner, isolation, snapshot, reads, writes, ranges);
    }
  }

  /// Discards the writes of all blocks after `keep`. Its number may skip those of blocks that were
  /// refused or lost (rule L42).
  record Rollback(int number, TxnId owner, int keep) implements Block {}

  /// Reads the stage's own writes, as of a block or later.
  record Read(int blocks, List<Range> ranges) implements StageRequest {
    public Read {
      ranges = List.copyOf(ranges);
    }
  }

  /// Asks for at most `limit` writes from the start of a range, or from its end.
  record Range(KeyRange keys, int limit, boolean reverse) {}

  /// Renews the lease, as every other request does too.
  record Renew() implements StageRequest {}

  /// Drops the stage, unless a vote has taken it.
  record Release() implements StageRequest {}
}
