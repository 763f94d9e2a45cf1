package meridian.storage.records;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.ShardId;

/// The records of one kind in one shard, ordered by name. A name has up to 500 bytes and may be
/// empty. Arrays must not be modified once stored or returned.
public final class RecordTable {
  private final BufferedRecords records;
  private final Key prefix;
  private final Key end;

  RecordTable(BufferedRecords records, ShardId shard, char kind) {
    this.records = records;
    this.prefix = prefix(shard, kind);
    this.end = prefix(shard, kind + 1);
  }

  private static Key prefix(ShardId shard, int kind) {
    return Key.wrap(
        ByteBuffer.allocate(Integer.BYTES + 1).putInt(shard.number()).put((byte) kind).array());
  }

  /// The name of a numbered record. Non-negative numbers keep their order.
  public static Key name(long number) {
    return Key.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  /// The number with which a name begins.
  public static long number(Key name) {
    return ByteBuffer.wrap(name.unsafeBytes()).getLong();
  }

  public void put(Key name, byte[] content) {
    records.write(qualified(name), Optional.of(content));
  }

  public void put(long number, byte[] content) {
    put(name(number), content);
  }

  public void delete(Key name) {
    records.write(qualified(name), Optional.empty());
  }

  public void delete(long number) {
    delete(name(number));
  }

  /// Deletes up to `countMax` records whose numbers are below a limit, and returns whether none is
  /// left.
  public boolean deleteBelow(long limit, int countMax) {
    Optional<Key> next = lower(name(limit));
    for (int i = 0; i < countMax && next.isPresent(); i++) {
      delete(next.get());
      next = lower(next.get());
    }
    return next.isEmpty();
  }

  public Optional<byte[]> get(Key name) {
    return records.get(qualified(name));
  }

  public Optional<byte[]> get(long number) {
    return get(name(number));
  }

  /// The first name at or after the given one.
  public Optional<Key> ceiling(Key name) {
    return unqualified(records.ceiling(qualified(name)));
  }

  /// The last name before the given one.
  public Optional<Key> lower(Key name) {
    return unqualified(records.lower(qualified(name)));
  }

  public Optional<Key> last() {
    return unqualified(records.lower(end));
  }

  /// All names in order. Only for tables of bounded size.
  public List<Key> names() {
    return Stream.iterate(
            ceiling(Key.EMPTY), Optional::isPresent, name -> ceiling(name.orElseThrow().next()))
        .map(Optional::orElseThrow)
        .toList();
  }

  private Key qualified(Key name) {
    return Key.wrap(
        ByteBuffer.allocate(prefix.size() + name.size())
            .put(prefix.unsafeBytes())
            .put(name.unsafeBytes())
            .array());
  }

  private Optional<Key> unqualified(Optional<Key> found) {
    return found
        .filter(name -> name.startsWith(prefix))
        .map(name -> Key.wrap(Arrays.copyOfRange(name.unsafeBytes(), prefix.size(), name.size())));
  }
}
