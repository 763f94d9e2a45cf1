package meridian.storage.tables;

import java.util.function.Supplier;

/// Retains verified blocks. Thread-safe.

public interface BlockCache {
  BlockCache NONE = (_, _, load) -> load.get();

  Block get(long file, long position, Supplier<Block> load);
}
