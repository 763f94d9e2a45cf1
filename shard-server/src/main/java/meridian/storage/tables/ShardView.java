package meridian.storage.tables;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.storage.ChainIndex;
import meridian.storage.ShardMetadata;

/// The stored state of one shard at one commit. Immutable.
///
/// @param metadata empty before the first flush, and after an erasure
/// @param spaces the rows of each [Space], by its ordinal

record ShardView(
    Optional<ShardMetadata> metadata, Optional<ChainIndex> chain, List<RowSet> spaces) {
  static final ShardView EMPTY =
      new ShardView(
          Optional.empty(),
          Optional.empty(),
          Collections.nCopies(Space.values().length, RowSet.EMPTY));

  @SuppressWarnings("EnumOrdinal") // The catalog's format fixes the order.
  RowSet rows(Space space) {
    return spaces.get(space.ordinal());
  }

  ShardView with(Space space, RowSet rows) {
    return new ShardView(
        metadata,
        chain,
        Stream.of(Space.values()).map(one -> one == space ? rows : rows(one)).toList());
  }

  ShardView withMetadata(Optional<ShardMetadata> next) {
    return new ShardView(next, chain, spaces);
  }

  ShardView withChain(ChainIndex next) {
    return new ShardView(metadata, Optional.of(next), spaces);
  }

  long horizonSlot() {
    return metadata.map(ShardMetadata::horizonSlot).orElse(0L);
  }

  SortedSet<Long> files() {
    SortedSet<Long> files = new TreeSet<>();
    spaces.stream().flatMap(RowSet::slices).forEach(slice -> files.add(slice.table().file()));
    return files;
  }
}
