package meridian.codec;

import meridian.entry.LogEntry;
import org.jspecify.annotations.Nullable;

/// Caches the encodings of recent log entries. A leader needs an entry's bytes for its own log and
/// for each follower; a follower stores entries that it has just decoded.
///
/// Thread-safe without locks: each bucket is replaced atomically with an immutable value, and a
/// miss only makes the caller encode the entry again.
final class EncodedEntryCache {
  private record Encoded(LogEntry entry, byte[] bytes) {}

  /// The number of buckets, a power of two. With the maximum entry size, it limits the cache to 8
  /// MiB.
  private static final int BUCKETS = 512;

  static final int SIZE_KEPT_MAX = 16 * 1_024;

  private final @Nullable Encoded[] buckets = new Encoded[BUCKETS];

  /// Returns the cached bytes of this instance, or null. The caller must not modify them.
  @SuppressWarnings("ReferenceEquality") // Comparing contents would cost as much as encoding.
  byte @Nullable [] find(LogEntry entry) {
    Encoded encoded = buckets[bucketOf(entry)];
    return encoded != null && encoded.entry == entry ? encoded.bytes : null;
  }

  void remember(LogEntry entry, byte[] bytes) {
    if (bytes.length <= SIZE_KEPT_MAX) {
      buckets[bucketOf(entry)] = new Encoded(entry, bytes);
    }
  }

  private static int bucketOf(LogEntry entry) {
    return System.identityHashCode(entry) & (BUCKETS - 1);
  }
}
