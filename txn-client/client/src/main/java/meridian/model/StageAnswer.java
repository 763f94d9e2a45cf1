package meridian.model;

import java.util.List;
import java.util.Optional;

/// Internal: a shard's answer to a [StageRequest].
public sealed interface StageAnswer {
  /// The stage has all blocks up to `receipt.blocks()`, durably.
  ///
  /// @param receipt the write that commits the stage as it is now
  /// @param slot a read that shows this slot or a later one follows all of those blocks
  record Stored(Write.Staged receipt, long slot) implements StageAnswer {}

  /// One page for each range of a read, in order. Pages beyond the size limit of an answer are
  /// omitted.
  record Rows(List<Page> pages) implements StageAnswer {
    public Rows {
      pages = List.copyOf(pages);
    }
  }

  /// The newest staged write of each key, without those that a later range deletion hides.
  ///
  /// @param writes puts and deletions, in the order of the scan. An addition appears as a put
  /// @param rest the keys that the page has not reached
  record Page(List<Write> writes, Optional<KeyRange> rest) {
    public Page {
      writes = List.copyOf(writes);
    }
  }

  /// The leader has the block in memory, and answers again once it is stored or refused.
  record Queued() implements StageAnswer {}

  /// Nothing has changed, and the same request may succeed later.
  ///
  /// @param leader the replica to ask, or `NONE` if it is unknown
  record Retry(NodeId leader, String why) implements StageAnswer {}

  /// This leader does not log the block, but a delayed copy of it may still be logged. The next
  /// block must therefore be a rollback, unless the stage is released (rule L42).
  ///
  /// @param hasMoved whether the shard does not own all of the block's keys
  record Refused(int number, AbortReason reason, boolean hasMoved) implements StageAnswer {}

  /// The stage has ended, and accepts no request or vote ever again.
  record Gone(AbortReason reason) implements StageAnswer {}
}
