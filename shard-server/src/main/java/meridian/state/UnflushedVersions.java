package meridian.state;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.WriteBlock;
import meridian.storage.SnapshotRow;
import meridian.storage.Version;
import meridian.storage.VersionBlock;

/// The versions of a memtable. They live for seconds, so as objects they would survive garbage
/// collections and prolong their pauses. They are therefore kept as bytes, and decoded on demand.
///
/// A record has the address of the key's previous version, then either the complement of an index
/// into `unpacked`, or the value's length, the timestamp, the slot and the value.
final class UnflushedVersions {
  /// Larger values are too few to burden the collector, and would be expensive to copy.
  private static final int PACKED_BYTES_MAX = 512;

  /// A key with more versions gets an array of their addresses, for binary searches.
  private static final int CHAIN_MAX = 8;

  /// The length that marks a deletion.
  private static final int DELETED = Integer.MAX_VALUE;

  private final ByteIndex keys = new ByteIndex();
  private final ByteChunks records = new ByteChunks();
  private final List<Version> unpacked = new ArrayList<>();

  /// By the number of a key: the address of its newest version, and its number of versions.
  private long[] newest = {};

  private int[] counts = {};

  /// The addresses of the versions that follow a key's first `CHAIN_MAX - 1`, oldest first.
  private final Map<Integer, long[]> longHistories = new LinkedHashMap<>();

  /// The keys with numbers below `sortedKeys`. Only scans pay for sorting.
  private final NavigableMap<Key, List<Version>> sorted = new TreeMap<>();

  private int sortedKeys;

  /// Bulk data. A key in a block has no record: a later write turns the whole block into records.
  private final DisjointBlocks<VersionBlock> blocks = new DisjointBlocks<>(VersionBlock::puts);

  /// A live view of a key's versions, newest first.
  private final class History extends AbstractList<Version> implements RandomAccess {
    private final int number;

    History(int number) {
      this.number = number;
    }

    @Override
    public int size() {
      return counts[number];
    }

    @Override
    public Version get(int index) {
      return decode(address(number, Objects.checkIndex(index, size())));
    }
  }

  /// Adds a block unless it may share a key with other versions, and returns whether it did.
  boolean tryPut(VersionBlock block) {
    return !mayHaveAnyOf(block.puts()) && blocks.tryAdd(block);
  }

  /// Returns false only if none of a block's keys has a version here.
  boolean mayHaveAnyOf(WriteBlock puts) {
    for (int row = 0; row < puts.size() && keys.size() > 0; row++) {
      if (keys.find(puts.key(row).unsafeBytes()) != ByteIndex.ABSENT) {
        return true;
      }
    }
    return blocks.overlaps(puts.span());
  }

  void put(Key key, Version version) {
    if (!blocks.isEmpty()) {
      blocks.remove(key, _ -> true).ifPresent(block -> block.forEach(this::putRecord));
    }
    putRecord(key, version);
  }

  private void putRecord(Key key, Version version) {
    int number = keys.add(key.unsafeBytes());
    if (number == counts.length) {
      counts = Arrays.copyOf(counts, 2 * number + 1);
      newest = Arrays.copyOf(newest, counts.length);
    }
    if (counts[number] == 0) {
      sortedKeys = Math.min(sortedKeys, number); // A scan may have skipped it after `takeBack`.
    }
    newest[number] = encode(version, newest[number]);
    int position = ++counts[number] - CHAIN_MAX;
    if (position >= 0) {
      long[] addresses =
          longHistories.compute(
              number,
              (_, known) -> withRoomAt(position, known == null ? new long[CHAIN_MAX] : known));
      addresses[position] = newest[number];
    }
  }

  private static long[] withRoomAt(int position, long[] array) {
    return position < array.length ? array : Arrays.copyOf(array, 2 * position);
  }

  /// Undoes the last `put` of a key. No scan may have run since.
  Version takeBack(Key key) {
    int number = keys.find(key.unsafeBytes());
    Version version = decode(newest[number]);
    newest[number] = records.getLong(newest[number]);
    counts[number]--;
    return version;
  }

  /// Removes all versions of a key.
  void remove(Key key) {
    blocks.remove(key, _ -> true).ifPresent(block -> block.forEach(this::putRecord));
    int number = keys.find(key.unsafeBytes());
    if (number != ByteIndex.ABSENT) {
      counts[number] = 0;
      sorted.remove(key);
    }
  }

  /// Returns a key's versions, newest first.
  List<Version> of(Key key) {
    int number = keys.find(key.unsafeBytes());
    if (number != ByteIndex.ABSENT) {
      return new History(number);
    }
    Optional<VersionBlock> block = blocks.withKey(key);
    return block.isPresent() ? List.of(block.get().versionOf(key)) : List.of();
  }

  /// Returns the versions in a range, in ascending or descending key order.
  Iterator<Map.Entry<Key, List<Version>>> within(KeyRange range, boolean reverse) {
    for (; sortedKeys < keys.size(); sortedKeys++) {
      if (counts[sortedKeys] > 0) {
        sorted.put(key(sortedKeys), new History(sortedKeys));
      }
    }
    NavigableMap<Key, List<Version>> tail = sorted.tailMap(range.start(), true);
    return BlockMerger.of(
        range.end().map(end -> tail.headMap(end, false)).orElse(tail),
        blocks,
        range,
        reverse,
        List::of);
  }

  Stream<Key> keys() {
    return Stream.concat(
        numbers().mapToObj(this::key), blocks().stream().flatMap(VersionBlock::keys));
  }

  /// Returns the blocks in key order.
  List<VersionBlock> blocks() {
    return List.copyOf(blocks.overlapping(KeyRange.ALL));
  }

  /// Decodes the rows outside blocks, in the order in which their keys were first written.
  List<SnapshotRow> rows() {
    return numbers()
        .mapToObj(
            number ->
                new SnapshotRow(
                    key(number),
                    counts[number] == 1 ? List.of(decode(newest[number])) : new History(number)))
        .toList();
  }

  private IntStream numbers() {
    return IntStream.range(0, keys.size()).filter(number -> counts[number] > 0);
  }

  private Key key(int number) {
    return Key.wrap(keys.get(number));
  }

  /// Returns the address of the version that has `index` newer ones.
  private long address(int number, int index) {
    int last = counts[number] - CHAIN_MAX;
    int skipped = Math.clamp(last, 0, index);
    long address =
        skipped == 0
            ? newest[number]
            : Objects.requireNonNull(longHistories.get(number))[last - skipped];
    for (int i = skipped; i < index; i++) {
      address = records.getLong(address);
    }
    return address;
  }

  private long encode(Version version, long previous) {
    byte[] value = version.value().orElse(Value.EMPTY).unsafeBytes();
    boolean isPacked = value.length <= PACKED_BYTES_MAX && version.lifetime().isNone();
    long address =
        records.allocate(
            Long.BYTES + Integer.BYTES + (isPacked ? 2 * Long.BYTES + value.length : 0));
    long next = records.putLong(address, previous);
    if (isPacked) {
      next = records.putInt(next, version.value().isPresent() ? value.length : DELETED);
      next = records.putLong(next, version.ts().packed());
      records.putBytes(records.putLong(next, version.slot()), value);
    } else {
      records.putInt(next, ~unpacked.size());
      unpacked.add(version);
    }
    return address;
  }

  private Version decode(long address) {
    int length = records.getInt(address + Long.BYTES);
    if (length < 0) {
      return unpacked.get(~length);
    }
    long fields = address + Long.BYTES + Integer.BYTES;
    var ts = new Timestamp(records.getLong(fields));
    long slot = records.getLong(fields + Long.BYTES);
    if (length == DELETED) {
      return new Version(ts, slot, Optional.empty());
    }
    byte[] value = records.getBytes(fields + 2 * Long.BYTES, length);
    return new Version(ts, slot, Optional.of(Value.wrap(value)));
  }
}
