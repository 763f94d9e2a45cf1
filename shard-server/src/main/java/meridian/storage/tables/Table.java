package meridian.storage.tables;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import meridian.entry.Ballot;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.storage.StateGap;

/// Immutable sorted rows in a file, as two trees of blocks. One has the newest version of each key,
/// and the other has all older versions, so that reads of the present skip them.
///
/// @param bytes the size of the rows before compression
/// @param historyBytes the part of `bytes` in the tree of older versions
/// @param tsMin reads skip the rows before it, which exist only after a purge (rule M39)
/// @param isCollected whether a merge has dropped every deletion that hides nothing
/// @param overridesSlots whether `slotMax` replaces the slots of all rows, which another shard
///   wrote
/// @param gap present if this table's slice is damaged, and is a [StateGap]
record Table(
    long file,
    Tree newest,
    Optional<Tree> history,
    long bytes,
    long historyBytes,
    long rows,
    long deletions,
    long tsMin,
    long tsMax,
    long slotMax,
    boolean isCollected,
    boolean overridesSlots,
    Optional<StateGap.Bound> gap) {
  private static final int COLLECTED = 1;
  private static final int OVERRIDES_SLOTS = 2;
  private static final int GAP = 4;

  /// Returns this table as the shard sees it that has attached it at a slot.
  Table attachedAt(long slot) {
    return new Table(
        file,
        newest,
        history,
        bytes,
        historyBytes,
        rows,
        deletions,
        tsMin,
        tsMax,
        slot,
        false,
        true,
        Optional.empty());
  }

  Table withGap(Optional<StateGap.Bound> bound) {
    return new Table(
        file,
        newest,
        history,
        bytes,
        historyBytes,
        rows,
        deletions,
        tsMin,
        tsMax,
        slotMax,
        isCollected,
        overridesSlots,
        bound);
  }

  Table withTimestamps(long min, long max) {
    return new Table(
        file,
        newest,
        history,
        bytes,
        historyBytes,
        rows,
        deletions,
        min,
        max,
        slotMax,
        isCollected,
        overridesSlots,
        gap);
  }

  /// Whether no file has this table's rows; see [#lost].
  boolean isStandIn() {
    return file == 0;
  }

  List<Tree> trees() {
    return history.map(older -> List.of(newest, older)).orElse(List.of(newest));
  }

  Row shown(Row row) {
    return overridesSlots
        ? new Row(row.key(), row.ts(), slotMax, row.kind(), row.bytes(), row.offset(), row.length())
        : row;
  }

  /// Returns a stand-in for rows that were already damaged in an earlier format, or at the sender
  /// of a transfer. No file has its number.
  static Table lost(Timestamp newest) {
    var unreadable = new Tree(new BlockRef(0, 1, 0), 0);
    return new Table(
        0,
        unreadable,
        Optional.of(unreadable),
        1,
        0,
        1,
        0,
        0,
        newest.packed(),
        0,
        false,
        false,
        Optional.empty());
  }

  /// A tree of blocks. A row of an index block has the lowest position of a child, the size of the
  /// table's earlier rows in place of a slot, and the child's [BlockRef] as its payload.
  ///
  /// @param height the number of index levels above the data blocks
  record Tree(BlockRef root, int height) {
    private static final int HEIGHT_MAX = 32;

    static Tree read(Decoder in) {
      return new Tree(
          BlockRef.decode(ByteBuffer.wrap(in.raw(BlockRef.BYTES))), in.count(HEIGHT_MAX));
    }

    void write(Encoder out) {
      out.raw(root.encode(0).array()).i32(height);
    }
  }

  static Table read(Decoder in) {
    var table =
        new Table(
            in.u63(),
            Tree.read(in),
            in.optional(Tree::read),
            in.u63(),
            in.u63(),
            in.u63(),
            in.u63(),
            in.u63(),
            in.u63(),
            in.u63(),
            false,
            false,
            Optional.empty());
    int flags = in.u8();
    return table.withFlags(flags, (flags & GAP) == 0 ? Optional.empty() : Optional.of(readGap(in)));
  }

  private static StateGap.Bound readGap(Decoder in) {
    return new StateGap.Bound(in.u63(), new Ballot(in.u63(), new NodeId(in.u63())), in.timestamp());
  }

  private Table withFlags(int flags, Optional<StateGap.Bound> bound) {
    return new Table(
        file,
        newest,
        history,
        bytes,
        historyBytes,
        rows,
        deletions,
        tsMin,
        tsMax,
        slotMax,
        (flags & COLLECTED) != 0,
        (flags & OVERRIDES_SLOTS) != 0,
        bound);
  }

  void write(Encoder out) {
    newest.write(out.i64(file));
    out.optional(history, Tree::write).i64(bytes).i64(historyBytes).i64(rows).i64(deletions);
    out.i64(tsMin)
        .i64(tsMax)
        .i64(slotMax)
        .u8(
            (isCollected ? COLLECTED : 0)
                | (overridesSlots ? OVERRIDES_SLOTS : 0)
                | (gap.isPresent() ? GAP : 0));
    gap.ifPresent(
        bound ->
            out.i64(bound.slot())
                .i64(bound.origin().round())
                .i64(bound.origin().leader().number())
                .timestamp(bound.newest()));
  }
}
