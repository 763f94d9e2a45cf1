package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.ShardId;
import meridian.model.Write;
import meridian.txn.ClientMessage.Owned;

/// What a transaction knows about the owners of its keys. A shard owns one range, so two of its
/// keys reveal the owner of all between them. An entry may be outdated, which the shard then says.
final class StageRoutes {
  /// One disjoint range for each shard, by its start.
  private final NavigableMap<Key, Owned> known = new TreeMap<>();

  void clear() {
    known.clear();
  }

  void learn(Owned part) {
    KeyRange keys = part.keys();
    for (Owned other : known.values()) {
      if (other.shard().equals(part.shard())) {
        keys = hull(keys, other.keys());
      }
    }
    KeyRange whole = keys;
    known.values().removeIf(other -> other.keys().overlaps(whole));
    known.put(whole.start(), new Owned(part.shard(), whole));
  }

  /// Returns a sample of the ranges whose owners are not known, with the first and the last.
  List<KeyRange> unknown(StageContent content) {
    List<KeyRange> all = new ArrayList<>();
    content.holds().stream().filter(range -> parts(range).isEmpty()).forEach(all::add);
    for (Write write : content.writes()) {
      if (write instanceof Write.DeleteRange
          ? parts(write.keys()).isEmpty()
          : owner(write.key()).isEmpty()) {
        all.add(write.keys());
      }
    }
    int count = Limits.PAGE_ROWS_MAX;
    return all.size() <= count
        ? all
        : IntStream.range(0, count)
            .mapToObj(i -> all.get((int) (i * (all.size() - 1L) / (count - 1))))
            .toList();
  }

  /// Divides content of which nothing is [#unknown].
  NavigableMap<ShardId, StageContent> divide(StageContent content) {
    NavigableMap<ShardId, StageContent> divided = new TreeMap<>();
    class Parts {
      StageContent of(ShardId shard) {
        return divided.computeIfAbsent(
            shard, _ -> new StageContent(new ArrayList<>(), new ArrayList<>(), new ArrayList<>()));
      }

      void split(KeyRange range, BiConsumer<StageContent, KeyRange> add) {
        parts(range).orElseThrow().forEach(part -> add.accept(of(part.shard()), part.keys()));
      }
    }
    var all = new Parts();
    content.reads().forEach(read -> all.of(read.shard()).reads().add(read));
    content.holds().forEach(range -> all.split(range, (into, keys) -> into.holds().add(keys)));
    for (Write write : content.writes()) {
      if (write instanceof Write.DeleteRange(KeyRange range)) {
        all.split(range, (into, keys) -> into.writes().add(new Write.DeleteRange(keys)));
      } else {
        all.of(owner(write.key()).orElseThrow().shard()).writes().add(write);
      }
    }
    return divided;
  }

  private Optional<Owned> owner(Key key) {
    return Optional.ofNullable(known.floorEntry(key))
        .map(Map.Entry::getValue)
        .filter(one -> one.keys().isBelowEnd(key));
  }

  /// Returns the parts of a range, if the owners of all are known.
  private Optional<List<Owned>> parts(KeyRange range) {
    List<Owned> parts = new ArrayList<>(1);
    for (KeyRange left = range; !left.isEmpty(); ) {
      Optional<Owned> owner = owner(left.start());
      if (owner.isEmpty()) {
        return Optional.empty();
      }
      parts.add(new Owned(owner.get().shard(), left.intersect(owner.get().keys())));
      left =
          owner.get().keys().end().map(end -> new KeyRange(end, range.end())).orElse(KeyRange.NONE);
    }
    return Optional.of(parts);
  }

  private static KeyRange hull(KeyRange one, KeyRange other) {
    Key start = one.start().compareTo(other.start()) <= 0 ? one.start() : other.start();
    return new KeyRange(
        start, other.end().filter(one::isBelowEnd).isPresent() ? one.end() : other.end());
  }
}
