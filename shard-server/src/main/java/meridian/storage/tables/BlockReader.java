package meridian.storage.tables;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.storage.RowSpan;

/// Reads and verifies the blocks of tables (rule M28). Thread-safe.
record BlockReader(TableFiles files, TableFiles.Source source, BlockCodec codec, BlockCache cache) {
  /// A block counts as damaged once this many attempts to read it have failed (rule M35).
  private static final int ATTEMPTS_MAX = 5;

  BlockReader(TableFiles files, BlockCodec codec, BlockCache cache) {
    this(files, files::read, codec, cache);
  }

  /// Returns a reader for background work, which must neither evict nor trust cached blocks.
  BlockReader uncached() {
    return new BlockReader(files, source, codec, BlockCache.NONE);
  }

  /// Returns a reader that checks the disk itself, for one thread and one pass (rule M27).
  BlockReader onDevice() {
    return new BlockReader(files, files.device(), codec, BlockCache.NONE);
  }

  /// Returns a block of a slice's table.
  ///
  /// @param bounds supplies the span to which the block's parent confines it
  /// @throws DamagedBlock if it cannot be read, or differs from what was written
  Block read(Slice slice, BlockRef ref, Supplier<RowSpan> bounds) {
    long file = slice.table().file();
    try {
      return cache.get(file, ref.position(), () -> load(file, ref, bounds.get()));
    } catch (TableFiles.Unreadable | IllegalArgumentException failure) {
      throw damage(slice, ref, bounds.get(), failure);
    }
  }

  /// Like [#read], but only compares the checksum, which takes far less time than decoding.
  void verify(Slice slice, BlockRef ref, Supplier<RowSpan> bounds) {
    try {
      var _ = verified(slice.table().file(), ref);
    } catch (TableFiles.Unreadable | IllegalArgumentException failure) {
      throw damage(slice, ref, bounds.get(), failure);
    }
  }

  private DamagedBlock damage(Slice slice, BlockRef ref, RowSpan bounds, Exception failure) {
    return new DamagedBlock(
        slice.table(),
        RowSpan.of(bounds.keys()).intersect(slice.span()),
        "%s, offset %d: %s"
            .formatted(files.describe(slice.table().file()), ref.position(), failure.getMessage()));
  }

  /// Returns the stored form of a table's root block, unless that is damaged.
  Optional<byte[]> storedRoot(Table table) {
    try {
      return Optional.of(verified(table.file(), table.newest().root()));
    } catch (TableFiles.Unreadable | IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }

  private Block load(long file, BlockRef ref, RowSpan bounds) {
    var block = new Block(codec.decode(verified(file, ref)));
    if (block.countBefore(bounds.from(), false) > 0
        || block.countBefore(bounds.to(), false) < block.size()) {
      throw new IllegalArgumentException("a block is out of order");
    }
    return block;
  }

  private byte[] verified(long file, BlockRef ref) {
    if (ref.position() < 0 || ref.length() <= 0 || ref.length() > BlockRef.LENGTH_MAX) {
      throw new IllegalArgumentException("a reference is malformed");
    }
    byte[] stored = readStored(file, ref);
    if (!BlockRef.of(ref.position(), ByteBuffer.wrap(stored)).equals(ref)) {
      throw new IllegalArgumentException("a block fails its checksum");
    }
    return stored;
  }

  private byte[] readStored(long file, BlockRef ref) {
    for (int attempt = 1; ; attempt++) {
      try {
        return source.read(file, ref.position(), ref.length());
      } catch (TableFiles.ReadError error) {
        if (attempt == ATTEMPTS_MAX) {
          throw new TableFiles.Unreadable(String.valueOf(error.getMessage()));
        }
        files.awaitRetry();
      }
    }
  }
}
