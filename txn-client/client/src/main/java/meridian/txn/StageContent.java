package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import meridian.model.KeyRange;
import meridian.model.StageRequest;
import meridian.model.Write;
import meridian.txn.ClientMessage.ShardRead;

/// What a client gives to its stages at one time, or a part of that. No two of its writes share a
/// key, so its parts may arrive in any order.
///
/// @param reads to be validated and held by the shards that have served them
/// @param holds to be held from now on by their owners
/// @param writes either range deletions, or writes of single keys; in key order
record StageContent(List<ShardRead> reads, List<KeyRange> holds, List<Write> writes) {
  static final StageContent NONE = new StageContent(List.of(), List.of(), List.of());

  /// Smaller than the limit, so that a block delays other entries of the log only briefly.
  private static final int BLOCK_BYTES = StageRequest.BLOCK_BYTES_MAX / 2;

  static StageContent reading(List<ShardRead> reads) {
    return new StageContent(reads, List.of(), List.of());
  }

  static StageContent holding(List<KeyRange> holds) {
    return new StageContent(List.of(), holds, List.of());
  }

  static StageContent writing(List<Write> writes) {
    return new StageContent(List.of(), List.of(), writes);
  }

  boolean isEmpty() {
    return reads.isEmpty() && holds.isEmpty() && writes.isEmpty();
  }

  StageContent plus(StageContent other) {
    return new StageContent(
        Stream.concat(reads.stream(), other.reads.stream()).toList(),
        Stream.concat(holds.stream(), other.holds.stream()).toList(),
        Stream.concat(writes.stream(), other.writes.stream())
            .sorted((left, right) -> left.key().compareTo(right.key()))
            .toList());
  }

  /// Divides one shard's content. Reads get blocks of their own, because they alone cannot follow
  /// their keys to another shard (rule L62).
  List<StageContent> blocks(int keysMax) {
    List<StageContent> blocks = new ArrayList<>();
    cut(reads, keysMax, read -> bytes(read.observed().range()), StageContent::reading, blocks);
    cut(holds, keysMax, StageContent::bytes, StageContent::holding, blocks);
    cut(writes, keysMax, Write::sizeBytes, StageContent::writing, blocks);
    return blocks;
  }

  private static <T> void cut(
      List<T> items,
      int countMax,
      ToIntFunction<T> size,
      Function<List<T>, StageContent> block,
      List<StageContent> into) {
    for (int from = 0, to; from < items.size(); from = to) {
      long bytes = size.applyAsInt(items.get(from));
      for (to = from + 1; to < items.size() && to - from < countMax; to++) {
        bytes += size.applyAsInt(items.get(to));
        if (bytes > BLOCK_BYTES) {
          break;
        }
      }
      into.add(block.apply(List.copyOf(items.subList(from, to))));
    }
  }

  private static int bytes(KeyRange range) {
    return range.start().size() + range.end().orElse(range.start()).size() + Long.BYTES;
  }
}
