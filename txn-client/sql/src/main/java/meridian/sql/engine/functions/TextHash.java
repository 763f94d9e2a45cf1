package meridian.sql.engine.functions;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/// PostgreSQL's hash of a text on little-endian machines, a variant of Jenkins's lookup3.
/// Applications name advisory locks with it.
public final class TextHash {
  private static final int[] MIX_ROTATIONS = {4, 6, 8, 16, 19, 4};
  private static final int[] FINAL_ROTATIONS = {14, 11, 25, 16, 4, 14, 24};
  private static final int BLOCK_BYTES = 12;

  private TextHash() {}

  public static long of(String text, long seed) {
    return of(text.getBytes(UTF_8), seed);
  }

  public static long of(byte[] bytes, long seed) {
    var state = new int[3];
    Arrays.fill(state, 0x9e3779b9 + bytes.length + 3923095);
    if (seed != 0) {
      add(state, (int) (seed >>> 32), (int) seed, 0);
      mix(state);
    }
    ByteBuffer in =
        ByteBuffer.wrap(Arrays.copyOf(bytes, bytes.length + BLOCK_BYTES))
            .order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < bytes.length / BLOCK_BYTES; i++) {
      add(state, in.getInt(), in.getInt(), in.getInt());
      mix(state);
    }
    add(state, in.getInt(), in.getInt(), in.getInt() << 8);
    for (int i = 0; i < FINAL_ROTATIONS.length; i++) {
      int source = state[(i + 1) % 3];
      state[(i + 2) % 3] =
          (state[(i + 2) % 3] ^ source) - Integer.rotateLeft(source, FINAL_ROTATIONS[i]);
    }
    return ((long) state[1] << 32) | Integer.toUnsignedLong(state[2]);
  }

  private static void add(int[] state, int first, int second, int third) {
    state[0] += first;
    state[1] += second;
    state[2] += third;
  }

  private static void mix(int[] state) {
    for (int i = 0; i < MIX_ROTATIONS.length; i++) {
      int source = state[(i + 2) % 3];
      state[i % 3] = (state[i % 3] - source) ^ Integer.rotateLeft(source, MIX_ROTATIONS[i]);
      state[(i + 2) % 3] += state[(i + 1) % 3];
    }
  }
}
