package meridian.model;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Internal: the keys under which a shard stores its stages. No reader sees them, no application
/// writes them, and they do not migrate (rule L49). Since they lie in the shard's ordinary store,
/// flushes, transfers, repairs and encryption treat them like all other rows.
///
/// A hidden key consists of the root, the slot that opened the stage, a kind, and the staged key.
public final class HiddenKeys {
  /// Twelve of these bytes are random, so that no key that an application has stored starts so.
  private static final Key ROOT =
      Key.wrap(HexFormat.of().parseHex("ffffffff9c41e7b2d05a38f6136ea4c9"));

  public static final KeyRange ALL = KeyRange.prefix(ROOT);

  /// How much longer a hidden key is than the staged one.
  public static final int PREFIX_BYTES = ROOT.size() + Long.BYTES + 1;

  private static final KeyRange BELOW = KeyRange.of(Key.EMPTY, ROOT);
  private static final KeyRange ABOVE = KeyRange.from(ALL.end().orElseThrow());

  private final byte[] prefix;

  private HiddenKeys(long slot, int kind) {
    this.prefix =
        ByteBuffer.allocate(PREFIX_BYTES)
            .put(ROOT.unsafeBytes())
            .putLong(slot)
            .put((byte) kind)
            .array();
  }

  /// Returns the keys of a stage's writes.
  public static HiddenKeys ofWrites(long slot) {
    return new HiddenKeys(slot, 0);
  }

  /// Returns the keys of a stage's reads of single keys. They follow those of its writes.
  public static HiddenKeys ofReads(long slot) {
    return new HiddenKeys(slot, 1);
  }

  public static boolean contains(Key key) {
    return key.startsWith(ROOT);
  }

  /// Returns the parts of a range that are not hidden, in key order.
  public static List<KeyRange> outside(KeyRange range) {
    return range.overlaps(ALL)
        ? Stream.of(BELOW, ABOVE).map(range::intersect).filter(part -> !part.isEmpty()).toList()
        : List.of(range);
  }

  public Key hide(Key key) {
    byte[] bytes = Arrays.copyOf(prefix, PREFIX_BYTES + key.size());
    System.arraycopy(key.unsafeBytes(), 0, bytes, PREFIX_BYTES, key.size());
    return Key.wrap(bytes);
  }

  public KeyRange hide(KeyRange range) {
    return new KeyRange(
        hide(range.start()),
        range.end().map(this::hide).or(() -> KeyRange.prefix(Key.wrap(prefix)).end()));
  }

  /// Returns the same puts under hidden keys, unless those are too long for a block.
  public Optional<WriteBlock> hide(WriteBlock puts) {
    var hidden = new WriteBlock.Builder(puts.size(), puts.sizeBytes() + puts.size() * PREFIX_BYTES);
    for (int row = 0; row < puts.size(); row++) {
      byte[] key = hide(puts.key(row)).unsafeBytes();
      hidden.add(key, 0, key.length);
      hidden.add(puts.unsafeBytes(), puts.valueStart(row), puts.end(row) - puts.valueStart(row));
    }
    return hidden.build();
  }

  /// Returns the staged key within a hidden one.
  public static Key reveal(Key hidden) {
    return Key.wrap(Arrays.copyOfRange(hidden.unsafeBytes(), PREFIX_BYTES, hidden.size()));
  }
}
