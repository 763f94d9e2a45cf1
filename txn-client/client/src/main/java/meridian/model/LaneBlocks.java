package meridian.model;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/// Internal: the blocks in which connections claim [Lane]s, and their rows (rule K22). Half of the
/// lanes form *wide* blocks, whose lanes are evenly spaced in time. Each other lane is a *narrow*
/// block, for the connections that find no wide one.
public final class LaneBlocks {
  public static final int WIDE_LANES = 16;

  /// The number of wide blocks, which precede the narrow ones.
  public static final int WIDE = Lane.COUNT / 2 / WIDE_LANES;

  public static final int COUNT = WIDE + Lane.COUNT / 2;

  public static final KeyRange WIDE_ROWS = KeyRange.of(row(0), row(WIDE));

  private static final int STRIDE = 2 * WIDE;

  private LaneBlocks() {}

  /// Returns the numbers of a block's lanes.
  public static List<Integer> lanes(int block) {
    return block < WIDE
        ? IntStream.range(0, WIDE_LANES).mapToObj(i -> i * STRIDE + block).toList()
        : List.of((block / WIDE - 1) * STRIDE + WIDE + block % WIDE);
  }

  public static Key row(int block) {
    return Key.wrap(
        ByteBuffer.allocate(EtcdSpace.LANES.size() + Short.BYTES)
            .put(EtcdSpace.LANES.unsafeBytes())
            .putShort((short) block)
            .array());
  }

  public static boolean isRow(Key key) {
    return key.startsWith(EtcdSpace.LANES)
        && key.size() == EtcdSpace.LANES.size() + Short.BYTES
        && block(key) < COUNT;
  }

  public static int block(Key row) {
    return ByteBuffer.wrap(row.unsafeBytes()).getChar(EtcdSpace.LANES.size());
  }

  /// Returns the end of the latest claim in a block's row.
  public static Timestamp end(Value row) {
    return new Timestamp(Math.max(0, row.asNumber().orElse(0)));
  }
}
