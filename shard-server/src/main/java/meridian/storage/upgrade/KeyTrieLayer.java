package meridian.storage.upgrade;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.Arrays;
import meridian.base.Sha256;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.WriteBlock;

/// One layer of the trie that maps keys to cell names. A key can be longer than a name, so keys are
/// split into chunks, and each chunk but the last links to its own layer, as in a trie of ordered
/// trees (Mao, Kohler, Morris, "Cache Craftiness for Fast Multicore Key-Value Storage", 2012).
/// Nearly all keys have one chunk, and are in their shard's first layer. A deeper layer is named by
/// a hash of the chunks that lead to it, so a link holds only checksums, and a lookup follows no
/// links.
///
/// In a name, a zero byte of the chunk is escaped as 00 ff; 00 00 terminates a key's last chunk,
/// and 00 01 a link. A key therefore sorts before the longer keys that begin with it, and those
/// before the next chunk.
final class KeyTrieLayer {
  /// The key bytes per layer. Escaping at most doubles them in a name.
  static final int CHUNK_BYTES = 240;

  private static final byte FIRST = 0;
  private static final byte DEEPER = 1;
  private static final byte END_MARK = 0;
  private static final byte LINK_MARK = 1;
  private static final byte ESCAPED_ZERO = (byte) 0xff;
  private static final int HASH_BYTES = 16;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final ShardId shard;

  /// The common prefix of all keys that reach this layer.
  private final byte[] path;

  /// The common prefix of this layer's cell names.
  private final byte[] prefix;

  private KeyTrieLayer(ShardId shard, byte[] path) {
    this.shard = shard;
    this.path = path;
    this.prefix = path.length == 0 ? first(shard) : deeper(shard, path);
  }

  /// Returns the depth of the trie layer in which a key ends; 0 for a key of up to `CHUNK_BYTES`.
  static int depthOf(Key key) {
    return key.isEmpty() ? 0 : (key.size() - 1) / CHUNK_BYTES;
  }

  /// Returns the layer that a key reaches after `depth` links.
  static KeyTrieLayer of(ShardId shard, Key key, int depth) {
    return new KeyTrieLayer(shard, Arrays.copyOf(key.unsafeBytes(), depth * CHUNK_BYTES));
  }

  /// The layer in which a key ends.
  static KeyTrieLayer of(ShardId shard, Key key) {
    return of(shard, key, depthOf(key));
  }

  /// Returns the name prefix of all versions of a key that ends in this layer. It sorts before
  /// them.
  byte[] versions(Key key) {
    return name(key, END_MARK, 0);
  }

  /// The name of a version; newer ones come first.
  byte[] version(Key key, Timestamp ts) {
    return withTimestamp(name(key, END_MARK, Long.BYTES), ts);
  }

  byte[] version(WriteBlock block, int row, Timestamp ts) {
    return withTimestamp(
        name(block.unsafeBytes(), block.keyStart(row), block.valueStart(row), END_MARK, Long.BYTES),
        ts);
  }

  private static byte[] withTimestamp(byte[] name, Timestamp ts) {
    LONG.set(name, name.length - Long.BYTES, ~ts.packed());
    return name;
  }

  /// Returns the name of the cell that links this layer to the next one on a long key's path.
  byte[] link(Key key) {
    return name(key, LINK_MARK, 0);
  }

  /// Returns a name that sorts after the key's link and before the next chunk.
  byte[] pastLink(Key key) {
    return name(key, (byte) (LINK_MARK + 1), 0);
  }

  /// Returns a name that sorts before every cell of this layer.
  byte[] start() {
    return prefix;
  }

  /// Returns a name that sorts after every cell of this layer.
  byte[] end() {
    byte[] end = prefix.clone();
    for (int i = end.length - 1; ++end[i] == 0; i--) {
      // Propagates the carry. The first byte, the cell's kind, never overflows.
    }
    return end;
  }

  /// Whether a cell lies in this layer.
  boolean holds(byte[] name) {
    return startsWith(name, prefix);
  }

  /// Returns the key of a cell in this layer; for a link, the common prefix of the keys below it.
  Key keyOf(byte[] name) {
    byte[] key = Arrays.copyOf(path, path.length + name.length);
    int size = path.length;
    int end = markAt(name);
    for (int i = prefix.length; i < end; i++) {
      key[size++] = name[i];
      if (name[i] == 0) {
        i++;
      }
    }
    return Key.wrap(Arrays.copyOf(key, size));
  }

  boolean isLink(byte[] name) {
    return name[markAt(name) + 1] == LINK_MARK;
  }

  /// Returns whether a cell name has the form of a link from one trie layer to the next.
  static boolean mayBeLink(byte[] name) {
    return name.length > CHUNK_BYTES + 2
        && StateCellNames.isVersion(name)
        && name[name.length - 2] == 0
        && name[name.length - 1] == LINK_MARK;
  }

  /// Returns the layer that a link points to.
  KeyTrieLayer linkTarget(byte[] link) {
    return new KeyTrieLayer(shard, keyOf(link).unsafeBytes());
  }

  ShardId shard() {
    return shard;
  }

  /// Returns the timestamp in a version's cell name.
  static Timestamp timestampOf(byte[] versionName) {
    return new Timestamp(~ByteBuffer.wrap(versionName).getLong(versionName.length - Long.BYTES));
  }

  static boolean startsWith(byte[] name, byte[] prefix) {
    return name.length >= prefix.length
        && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
  }

  /// Returns the index of the zero byte that terminates the chunk.
  private int markAt(byte[] name) {
    for (int i = prefix.length; i + 1 < name.length; i++) {
      if (name[i] == 0 && name[i + 1] != ESCAPED_ZERO) {
        return i;
      }
      i += name[i] == 0 ? 1 : 0;
    }
    throw new CorruptCellIndex("the name of a record of " + shard + " is damaged");
  }

  /// Builds the name of a key's chunk in this layer, with `more` spare bytes after the terminator.
  private byte[] name(Key key, byte mark, int more) {
    return name(key.unsafeBytes(), 0, key.size(), mark, more);
  }

  private byte[] name(byte[] bytes, int keyStart, int keyEnd, byte mark, int more) {
    int start = keyStart + path.length;
    int end = Math.min(keyEnd, start + CHUNK_BYTES);
    int zeros = 0;
    for (int i = start; i < end; i++) {
      zeros += bytes[i] == 0 ? 1 : 0;
    }
    byte[] name = Arrays.copyOf(prefix, prefix.length + end - start + zeros + 2 + more);
    int size = prefix.length;
    for (int i = start; i < end; i++) {
      name[size++] = bytes[i];
      if (bytes[i] == 0) {
        name[size++] = ESCAPED_ZERO;
      }
    }
    name[size + 1] = mark;
    return name;
  }

  private static byte[] first(ShardId shard) {
    int number = shard.number();
    return new byte[] {
      StateCellNames.VERSION,
      FIRST,
      (byte) (number >>> 24),
      (byte) (number >>> 16),
      (byte) (number >>> 8),
      (byte) number
    };
  }

  private static byte[] deeper(ShardId shard, byte[] path) {
    MessageDigest sha = Sha256.start();
    sha.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, shard.number()));
    return ByteBuffer.allocate(2 + HASH_BYTES)
        .put(StateCellNames.VERSION)
        .put(DEEPER)
        .put(sha.digest(path), 0, HASH_BYTES)
        .array();
  }
}
