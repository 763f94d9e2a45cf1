package meridian.txn;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.txn.ClientMessage.ShardRead;

/// The reads whose rows have left an attempt's buffer. Each shard's reads become a few wider ones
/// at the earliest of their slots, which are valid only if all of them are (rule L66). An unlogged
/// read has no place in that order, and so stays as it is.
record EvictedReads(List<ShardRead> reads) {
  private static final Comparator<ShardRead> BY_SOURCE =
      Comparator.comparing(ShardRead::shard).thenComparingInt(ShardRead::generation);

  EvictedReads {
    Stream<ShardRead> unlogged = reads.stream().filter(read -> read.observed().isUnlogged());
    Stream<ShardRead> logged =
        reads.stream()
            .filter(read -> !read.observed().isUnlogged())
            .collect(
                Collectors.groupingBy(
                    read -> read, () -> new TreeMap<>(BY_SOURCE), Collectors.toList()))
            .values()
            .stream()
            .flatMap(EvictedReads::widened);
    reads = Stream.concat(unlogged, logged).toList();
  }

  private static Stream<ShardRead> widened(List<ShardRead> reads) {
    var keys = new SpanSummary();
    keys.add(Loops.map(reads, read -> read.observed().range()));
    long slot = reads.stream().mapToLong(read -> read.observed().slot()).min().orElseThrow();
    ShardRead any = reads.getFirst();
    return keys.spans().stream()
        .map(span -> new ShardRead(any.shard(), any.generation(), new Observed(span, slot)));
  }
}
