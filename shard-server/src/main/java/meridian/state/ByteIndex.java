package meridian.state;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import meridian.model.Key;

/// Numbers distinct byte strings from zero in the order of their insertion, without an object for
/// each.
public final class ByteIndex {
  public static final int ABSENT = -1;

  /// A string that finds this many slots taken goes to a tree, so that colliding keys stay cheap.
  private static final int PROBES_MAX = 16;

  private final ByteChunks chunks = new ByteChunks();
  private final Map<Key, Integer> overflow = new TreeMap<>();
  private long[] addresses = new long[2];
  private int[] hashes = new int[2];

  /// A hash table with linear probing, at most half full. A slot holds a number plus one, or zero.
  private int[] slots = new int[4];

  private int size;

  public int size() {
    return size;
  }

  /// Returns the number of a string, or [#ABSENT].
  public int find(byte[] string) {
    return size == 0 ? ABSENT : find(string, hash(string));
  }

  private int find(byte[] string, int hash) {
    for (int probe = 0; probe < PROBES_MAX; probe++) {
      int number = slots[(hash + probe) & (slots.length - 1)] - 1;
      if (number == ABSENT || (hashes[number] == hash && matches(number, string))) {
        return number;
      }
    }
    return overflow.getOrDefault(Key.wrap(string), ABSENT);
  }

  /// Returns the number of a string, after adding the string if it is new.
  public int add(byte[] string) {
    int hash = hash(string);
    int known = find(string, hash);
    if (known != ABSENT) {
      return known;
    }
    if (size == addresses.length) {
      grow();
    }
    hashes[size] = hash;
    addresses[size] = chunks.allocate(Integer.BYTES + string.length);
    chunks.putBytes(chunks.putInt(addresses[size], string.length), string);
    place(size);
    return size++;
  }

  byte[] get(int number) {
    return chunks.getBytes(addresses[number] + Integer.BYTES, chunks.getInt(addresses[number]));
  }

  private boolean matches(int number, byte[] string) {
    return chunks.getInt(addresses[number]) == string.length
        && chunks.startsWith(addresses[number] + Integer.BYTES, string);
  }

  private void grow() {
    addresses = Arrays.copyOf(addresses, 2 * size);
    hashes = Arrays.copyOf(hashes, 2 * size);
    slots = new int[2 * slots.length];
    overflow.clear();
    for (int number = 0; number < size; number++) {
      place(number);
    }
  }

  private void place(int number) {
    for (int probe = 0; probe < PROBES_MAX; probe++) {
      int slot = (hashes[number] + probe) & (slots.length - 1);
      if (slots[slot] == 0) {
        slots[slot] = number + 1;
        return;
      }
    }
    overflow.put(Key.wrap(get(number)), number);
  }

  private static int hash(byte[] string) {
    var crc = new CRC32C();
    crc.update(string);
    return (int) ((crc.getValue() * 0x9e3779b97f4a7c15L) >>> Integer.SIZE);
  }
}
