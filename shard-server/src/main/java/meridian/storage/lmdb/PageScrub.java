package meridian.storage.lmdb;

import java.util.Arrays;
import java.util.function.LongSupplier;

/// Checks all pages of an LMDB file in slices, between its commits (rule M27). A read transaction
/// would keep LMDB from reusing pages for a whole pass, so each slice reads the newest tree.
/// Commits report what they add and delete behind the scrub's position, which keeps its record
/// count exact.
///
/// The store's write lock guards this object.
final class PageScrub {
  /// The state of a pass after a slice.
  enum Progress {
    ADVANCING,
    /// Commits have added more records ahead of the position than the slices have passed.
    OUTPACED,
    COMPLETE,
    /// The pass has ended with another count than the header's. That is no proof of a lost record:
    /// a name with one flipped bit, which the store tolerates, can misplace the start of a slice.
    MISCOUNTED
  }

  private final LmdbFile file;

  /// The name at which the next slice starts; empty between passes.
  private byte[] position = {};

  private long recordsBehind;
  private long fewestAhead = Long.MAX_VALUE;

  PageScrub(LmdbFile file) {
    this.file = file;
  }

  /// Checks the next slice.
  ///
  /// @throws meridian.storage.StoreUnusable if it is damaged or cannot be read
  Progress step(int pages) {
    PageCheck.Slice slice = file.checkSlice(position, pages);
    recordsBehind += slice.records();
    long ahead = slice.total() - recordsBehind;
    position = slice.end().orElse(new byte[0]);
    if (slice.end().isEmpty()) {
      recordsBehind = 0;
      fewestAhead = Long.MAX_VALUE;
      return ahead == 0 ? Progress.COMPLETE : Progress.MISCOUNTED;
    }
    if (ahead >= fewestAhead) {
      return Progress.OUTPACED;
    }
    fewestAhead = ahead;
    return Progress.ADVANCING;
  }

  /// Starts to follow a write transaction.
  ///
  /// @param records the transaction's current number of records
  Changes follow(LongSupplier records) {
    return new Changes(records);
  }

  /// One transaction's effect on the records behind the position. A put does not tell whether it
  /// has added a record, so this reads LMDB's count whenever the changes cross the position.
  final class Changes implements LmdbCursor.Listener {
    private final LongSupplier records;
    private boolean isBehind;
    private long added;

    private Changes(LongSupplier records) {
      this.records = records;
    }

    @Override
    public boolean isListening() {
      return position.length > 0;
    }

    @Override
    public void beforeChange(byte[] name) {
      setBehind(Arrays.compareUnsigned(name, position) < 0);
    }

    /// Runs the commit, and counts the changes unless it throws.
    void commit(Runnable commit) {
      setBehind(false);
      commit.run();
      recordsBehind += added;
    }

    private void setBehind(boolean behind) {
      if (behind != isBehind) {
        added += behind ? -records.getAsLong() : records.getAsLong();
        isBehind = behind;
      }
    }
  }
}
