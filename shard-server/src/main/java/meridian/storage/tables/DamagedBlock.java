package meridian.storage.tables;

import meridian.storage.RowSpan;

/// Thrown when a block of a table is unreadable, or does not match its parent's checksum. A
/// [DamageFinder] extends it over the damaged blocks that follow.

final class DamagedBlock extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Table table;
  private final transient RowSpan span;

  DamagedBlock(Table table, RowSpan span, String cause) {
    super(cause, null, false, false);
    this.table = table;
    this.span = span;
  }

  Table table() {
    return table;
  }

  /// Returns the span of the keys that the block can have, as far as it lies in the block's slice.
  RowSpan span() {
    return span;
  }
}
