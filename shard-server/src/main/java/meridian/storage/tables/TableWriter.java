package meridian.storage.tables;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;

/// Writes tables one after the other into a file, which it creates for the first row.
final class TableWriter implements AutoCloseable {
  /// Keeps a tree shallow even if its separators are long.
  private static final int FAN_OUT_MIN = 8;

  private final Supplier<TableFiles.Output> creator;
  private final BlockCodec codec;
  private final int blockBytes;
  private final long file;
  private Optional<TableFiles.Output> output = Optional.empty();
  private long position;

  TableWriter(TableFiles files, BlockCodec codec, TableOptions options, long file) {
    this(() -> files.create(file), codec, options, file);
  }

  static TableWriter ofMerge(TableFiles files, BlockCodec codec, TableOptions options, long file) {
    return new TableWriter(() -> files.createForMerge(file), codec, options, file);
  }

  private TableWriter(
      Supplier<TableFiles.Output> creator, BlockCodec codec, TableOptions options, long file) {
    this.creator = creator;
    this.codec = codec;
    this.blockBytes = options.blockBytes();
    this.file = file;
  }

  Builder begin(boolean compresses) {
    return new Builder(compresses);
  }

  /// Makes the tables durable.
  void finish() {
    output.ifPresent(TableFiles.Output::finish);
  }

  @Override
  public void close() {
    output.ifPresent(TableFiles.Output::close);
  }

  @SuppressWarnings(
      "ByteBufferBackingArray") // A codec's buffers begin at the start of their array.
  private BlockRef append(ByteBuffer block, boolean compresses) {
    output = output.or(() -> Optional.of(creator.get()));
    ByteBuffer stored = codec.encode(block, compresses);
    BlockRef ref = BlockRef.of(position, stored);
    output.orElseThrow().append(stored.array(), ref.length());
    position += ref.length();
    return ref;
  }

  /// The table that is being written.
  final class Builder {
    private final TreeBuilder newest;
    private final TreeBuilder history;
    private final LongSummaryStatistics timestamps = new LongSummaryStatistics();
    private Key lastKey = Key.EMPTY;
    private long lastTs;
    private RowPosition first = RowPosition.START;
    private long bytes;
    private long historyBytes;
    private long deletions;
    private long slotMax;

    private Builder(boolean compresses) {
      newest = new TreeBuilder(compresses, true);
      history = new TreeBuilder(compresses, false);
    }

    void add(Row row) {
      int order = isEmpty() ? -1 : lastKey.compareTo(row.key());
      Invariant.check(order < 0 || (order == 0 && lastTs > row.ts()), "a row is out of order");
      if (isEmpty()) {
        first = row.position();
      }
      boolean isOlder = order == 0;
      (isOlder ? history : newest).add(row, bytes);
      lastKey = row.key();
      lastTs = row.ts();
      bytes += row.sizeBytes();
      historyBytes += isOlder ? row.sizeBytes() : 0;
      deletions += row.isDeletion() ? 1 : 0;
      slotMax = Math.max(slotMax, row.slot());
      timestamps.accept(row.ts());
    }

    long bytes() {
      return bytes;
    }

    private boolean isEmpty() {
      return timestamps.getCount() == 0;
    }

    /// Ends the table, and returns its slice unless it has no rows.
    ///
    /// @param collectedThrough the horizon slot of the merge that wrote it, or -1
    List<Slice> end(long collectedThrough) {
      if (isEmpty()) {
        return List.of();
      }
      var table =
          new Table(
              file,
              newest.end().orElseThrow(),
              history.end(),
              bytes,
              historyBytes,
              timestamps.getCount(),
              deletions,
              timestamps.getMin(),
              timestamps.getMax(),
              slotMax,
              slotMax <= collectedThrough,
              false,
              Optional.empty());
      return List.of(
          new Slice(
              table,
              new RowSpan(first, new RowPosition(lastKey, new Timestamp(lastTs)).next()),
              bytes));
    }
  }

  private final class TreeBuilder {
    private final boolean compresses;
    private final boolean hasFilters;
    private final BlockBuilder data = new BlockBuilder();

    /// The unfinished index block of each level, from the lowest.
    private final List<BlockBuilder> levels = new ArrayList<>();

    private Optional<Key> lastKey = Optional.empty();
    private RowPosition lowerBound = RowPosition.START;
    private long bytesBefore;

    TreeBuilder(boolean compresses, boolean hasFilters) {
      this.compresses = compresses;
      this.hasFilters = hasFilters;
    }

    void add(Row row, long tableBytes) {
      if (data.rows().isEmpty()) {
        lowerBound =
            lastKey.map(before -> separator(before, row)).orElse(RowPosition.before(row.key()));
        bytesBefore = tableBytes;
      }
      data.add(row);
      if (data.rowBytes() >= blockBytes) {
        endData();
      }
    }

    /// Returns the shortest position that is after the previous block, and not after a row.
    private static RowPosition separator(Key before, Row row) {
      byte[] key = row.key().unsafeBytes();
      int differs = Arrays.mismatch(before.unsafeBytes(), key);
      return differs < 0
          ? row.position()
          : RowPosition.before(Key.wrap(Arrays.copyOf(key, differs + 1)));
    }

    private void endData() {
      lastKey = Optional.of(data.rows().getLast().key());
      byte[] filter = hasFilters ? KeyFilter.of(data.rows()) : new byte[0];
      byte[] child = append(data.finish(), compresses).encode(filter.length).put(filter).array();
      addChild(
          0, Row.of(lowerBound.key(), lowerBound.ts().packed(), bytesBefore, Row.VALUE, child));
    }

    private void addChild(int level, Row child) {
      if (level == levels.size()) {
        levels.add(new BlockBuilder());
      }
      BlockBuilder index = levels.get(level);
      if (index.rows().size() >= FAN_OUT_MIN && index.rowBytes() >= blockBytes) {
        endIndex(level);
      }
      index.add(child);
    }

    private void endIndex(int level) {
      Row lowest = levels.get(level).rows().getFirst();
      byte[] child = append(levels.get(level).finish(), false).encode(0).array();
      addChild(level + 1, Row.of(lowest.key(), lowest.ts(), lowest.slot(), Row.VALUE, child));
    }

    Optional<Table.Tree> end() {
      if (!data.rows().isEmpty()) {
        endData();
      }
      for (int level = 0; level < levels.size() - 1; level++) {
        endIndex(level);
      }
      return levels.isEmpty()
          ? Optional.empty()
          : Optional.of(new Table.Tree(append(levels.getLast().finish(), false), levels.size()));
    }
  }
}
