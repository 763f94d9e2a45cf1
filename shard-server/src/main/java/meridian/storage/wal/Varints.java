package meridian.storage.wal;

import java.util.Arrays;

/// Encodes and decodes sequences of zigzag-encoded variable-length integers. Callers verify a
/// checksum before decoding.
///
/// The bytes are those of protobuf's `sint64`, but its streams do not fit. `CodedOutputStream`
/// cannot grow an array, so each batch would need a second buffer and an `OutputStream`, and both
/// streams throw `IOException`, which this pure package must not use. Its static helpers offer only
/// the zigzag step, which does not justify making protobuf a dependency of this module.
final class Varints {
  private static final int BYTES_MAX = 10;

  private Varints() {}

  static final class Writer {
    private byte[] bytes = new byte[256];
    private int size;

    Writer put(long number) {
      if (size + BYTES_MAX > bytes.length) {
        bytes = Arrays.copyOf(bytes, 2 * bytes.length);
      }
      long rest = (number << 1) ^ (number >> 63);
      for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
        bytes[size++] = (byte) (rest | 0x80);
      }
      bytes[size++] = (byte) rest;
      return this;
    }

    /// Appends a range of another writer's bytes.
    void copy(Writer other, int from, int to) {
      int needed = size + to - from + BYTES_MAX;
      if (needed > bytes.length) {
        bytes = Arrays.copyOf(bytes, 2 * needed);
      }
      System.arraycopy(other.bytes, from, bytes, size, to - from);
      size += to - from;
    }

    int size() {
      return size;
    }

    byte[] toArray() {
      return Arrays.copyOf(bytes, size);
    }
  }

  static final class Reader {
    private final byte[] bytes;
    private int at;

    Reader(byte[] bytes) {
      this.bytes = bytes;
    }

    boolean hasNext() {
      return at < bytes.length;
    }

    long next() {
      long zigzag = 0;
      for (int shift = 0; ; shift += 7) {
        byte part = bytes[at++];
        zigzag |= (part & 0x7FL) << shift;
        if (part >= 0) {
          return (zigzag >>> 1) ^ -(zigzag & 1);
        }
      }
    }

    int nextInt() {
      return Math.toIntExact(next());
    }
  }
}
