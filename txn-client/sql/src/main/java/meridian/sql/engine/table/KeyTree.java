package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.txn.Entry;
import org.jspecify.annotations.Nullable;

/// An immutable sorted map of keys and values. A change shares all but one path with the original,
/// so keeping an earlier version costs little.
///
/// It is a treap whose priorities are hashes of the keys.
final class KeyTree {
  static final KeyTree EMPTY = new KeyTree(null);

  /// An estimate of the memory of an entry beside its bytes.
  private static final int OVERHEAD_BYTES = 128;

  /// @param bytes the memory of its subtree
  private record Node(
      Key key, Value value, int priority, @Nullable Node left, @Nullable Node right, long bytes) {
    Node with(@Nullable Node lower, @Nullable Node higher) {
      long own = OVERHEAD_BYTES + (long) key.size() + value.size();
      return new Node(key, value, priority, lower, higher, own + bytesOf(lower) + bytesOf(higher));
    }
  }

  private final @Nullable Node root;

  private KeyTree(@Nullable Node root) {
    this.root = root;
  }

  long bytes() {
    return bytesOf(root);
  }

  KeyTree with(Key key, Value value) {
    var checksum = new CRC32C();
    checksum.update(key.unsafeBytes());
    // A checksum is linear, so those of consecutive keys must be mixed further.
    int priority = new SplittableRandom(checksum.getValue()).nextInt();
    return new KeyTree(put(root, new Node(key, value, priority, null, null, 0)));
  }

  KeyTree without(KeyRange range) {
    return new KeyTree(join(below(root, range.start()), from(root, range.end().orElseThrow())));
  }

  /// Returns the first entries of a range in either direction.
  List<Entry> scan(KeyRange range, int limit, boolean isReversed) {
    var found = new ArrayList<Entry>();
    collect(root, range, limit, isReversed, found);
    return found;
  }

  private static void collect(
      @Nullable Node node, KeyRange range, int limit, boolean isReversed, List<Entry> found) {
    if (node == null || found.size() == limit) {
      return;
    }
    if (range.contains(node.key)) {
      collect(isReversed ? node.right : node.left, range, limit, isReversed, found);
      if (found.size() < limit) {
        found.add(new Entry(node.key, node.value, Optional.empty()));
      }
      collect(isReversed ? node.left : node.right, range, limit, isReversed, found);
    } else {
      collect(
          node.key.compareTo(range.start()) < 0 ? node.right : node.left,
          range,
          limit,
          isReversed,
          found);
    }
  }

  private static Node put(@Nullable Node node, Node added) {
    if (node == null || added.priority > node.priority) {
      return added.with(below(node, added.key), from(node, added.key.next()));
    }
    int order = added.key.compareTo(node.key);
    return order == 0
        ? added.with(node.left, node.right)
        : order < 0
            ? node.with(put(node.left, added), node.right)
            : node.with(node.left, put(node.right, added));
  }

  private static @Nullable Node below(@Nullable Node node, Key end) {
    return node == null
        ? null
        : node.key.compareTo(end) < 0
            ? node.with(node.left, below(node.right, end))
            : below(node.left, end);
  }

  private static @Nullable Node from(@Nullable Node node, Key start) {
    return node == null
        ? null
        : node.key.compareTo(start) >= 0
            ? node.with(from(node.left, start), node.right)
            : from(node.right, start);
  }

  private static @Nullable Node join(@Nullable Node low, @Nullable Node high) {
    if (low == null || high == null) {
      return low == null ? high : low;
    }
    return low.priority > high.priority
        ? low.with(low.left, join(low.right, high))
        : high.with(join(low, high.left), high.right);
  }

  private static long bytesOf(@Nullable Node node) {
    return node == null ? 0 : node.bytes;
  }
}
