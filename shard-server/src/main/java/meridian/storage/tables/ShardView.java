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
/// @param parcels the versions that other shards have left for this one
record ShardView(
    Optional<ShardMetadata> metadata,
    Optional<ChainIndex> chain,
    List<RowSet> spaces,
    List<StoredParcel> parcels) {
  static final ShardView EMPTY =
      new ShardView(
          Optional.empty(),
          Optional.empty(),
          Collections.nCopies(Space.values().length, RowSet.EMPTY),
          List.of());

  @SuppressWarnings("EnumOrdinal") // The catalog's format fixes the order.
  RowSet rows(Space space) {
    return spaces.get(space.ordinal());
  }

  ShardView with(Space space, RowSet rows) {
    return new ShardView(
        metadata,
        chain,
        Stream.of(Space.values()).map(one -> one == space ? rows : rows(one)).toList(),
        parcels);
  }

  ShardView withMetadata(Optional<ShardMetadata> next) {
    return new ShardView(next, chain, spaces, parcels);
  }

  ShardView withChain(ChainIndex next) {
    return new ShardView(metadata, Optional.of(next), spaces, parcels);
  }

  ShardView withParcels(List<StoredParcel> next) {
    return new ShardView(metadata, chain, spaces, List.copyOf(next));
  }

  long horizonSlot() {
    return metadata.map(ShardMetadata::horizonSlot).orElse(0L);
  }

  SortedSet<Long> files() {
    SortedSet<Long> files = new TreeSet<>();
    slices().forEach(slice -> files.add(slice.table().file()));
    return files;
  }

  /// Returns the slices of all spaces and parcels.
  Stream<Slice> slices() {
    return Stream.concat(spaces.stream(), parcels.stream().map(StoredParcel::rows))
        .flatMap(RowSet::slices);
  }
}
