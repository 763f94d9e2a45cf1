package meridian.storage.tables;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import meridian.model.ShardId;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;

/// Reads all tables from the device in steps, to find damage while peers still have a copy (rule
/// M27).
public final class Scrub {
  /// The damage that a step has found, or the damaged slices that it could read again.
  public record Finding(
      ShardId shard, Space space, Optional<DamagedBlock> damage, List<Slice> readable) {
    public String describe() {
      return damage
          .map(
              found ->
                  TableReader.corrupt(
                          shard, space, found.span(), String.valueOf(found.getMessage()))
                      .getMessage())
          .orElse("damaged data of " + shard + " is readable again");
    }
  }

  private final Catalog catalog;
  private final BlockReader blocks;
  private final Deque<Map.Entry<ShardId, Space>> unread = new ArrayDeque<>();
  private RowPosition position = RowPosition.START;
  private RunReader reader;

  Scrub(Catalog catalog, RunReader reader) {
    this.catalog = catalog;
    this.blocks = reader.blocks();
    this.reader = reader;
  }

  /// Whether a pass has ended. The next step begins another.
  public boolean isBetweenPasses() {
    return unread.isEmpty();
  }

  /// Verifies about `bytesMax` of stored blocks, or up to the first finding. Flushes can run
  /// meanwhile.
  ///
  /// @param progress receives the size of those blocks
  public Optional<Finding> step(long bytesMax, LongConsumer progress) {
    if (unread.isEmpty()) {
      reader = new RunReader(blocks.onDevice());
      for (ShardId shard : catalog.views().keySet()) {
        Stream.of(Space.values()).forEach(space -> unread.add(Map.entry(shard, space)));
      }
    }
    long bytes = 0;
    Optional<Finding> finding = Optional.empty();
    while (bytes < bytesMax && finding.isEmpty() && !unread.isEmpty()) {
      ShardId shard = unread.getFirst().getKey();
      Space space = unread.getFirst().getValue();
      RowSet rows = catalog.view(shard).rows(space);
      try {
        bytes += read(rows.runs(), bytesMax - bytes);
        if (position.equals(RowPosition.END)) {
          unread.removeFirst();
          position = RowPosition.START;
          finding =
              Optional.of(
                      new Finding(
                          shard,
                          space,
                          Optional.empty(),
                          rows.damaged().stream().filter(this::isReadable).toList()))
                  .filter(found -> !found.readable().isEmpty());
        }
      } catch (DamagedBlock damage) {
        DamagedBlock extent = new DamageFinder(reader.blocks()).extend(damage, rows.runs());
        finding = Optional.of(new Finding(shard, space, Optional.of(extent), List.of()));
      }
    }
    progress.accept(bytes);
    return finding;
  }

  private long read(List<Run> runs, long bytesMax) {
    RowPosition start = position;
    long[] bytes = {0};
    RowCursor cursor =
        reader.verifiedBlocks(runs, new RowSpan(start, RowPosition.END), size -> bytes[0] += size);
    // The first blocks begin before the start. A step that ended with them would never advance.
    while (bytes[0] < bytesMax || position.equals(start)) {
      Optional<Row> block = cursor.next();
      if (block.isEmpty()) {
        position = RowPosition.END;
        break;
      }
      if (!block.get().position().isBefore(position)) {
        position = block.get().position().next();
      }
    }
    return bytes[0];
  }

  private boolean isReadable(Slice slice) {
    try {
      RowCursor cursor = reader.allRows(List.of(new Run(0, List.of(slice))), slice.span());
      while (cursor.next().isPresent()) {
        // Reading a row verifies its block.
      }
      return true;
    } catch (DamagedBlock still) {
      return false;
    }
  }
}
