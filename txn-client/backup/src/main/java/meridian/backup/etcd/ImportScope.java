package meridian.backup.etcd;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.backup.KeyUtils;
import meridian.backup.Row;
import meridian.backup.etcd.source.EtcdEntry;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.ReservedKeys;
import meridian.model.Value;
import meridian.model.Write;

/// The keys that an import covers, and how the cluster stores them.
///
/// @param prefix the prefix of these keys in etcd
/// @param isForEtcdApi whether they become keys of the etcd API, with their metadata. Otherwise
///   they become ordinary keys, except for the reserved ones
public record ImportScope(Key prefix, boolean isForEtcdApi) {
  /// The prefix of the keys that hold each import's [ImportState].
  static final Key STATES = Key.wrap("\377import/etcd/".getBytes(StandardCharsets.ISO_8859_1));

  private static final List<KeyRange> UNRESERVED =
      ReservedKeys.outside(KeyRange.ALL).stream()
          .flatMap(range -> without(range, KeyRange.prefix(STATES)))
          .toList();

  private static Stream<KeyRange> without(KeyRange range, KeyRange hole) {
    return Stream.of(KeyRange.of(Key.EMPTY, hole.start()), KeyRange.from(hole.end().orElseThrow()))
        .map(range::intersect)
        .filter(part -> !part.isEmpty());
  }

  /// Returns the scope of the import whose state has this key.
  static ImportScope ofState(Key key) {
    Key rest = Key.wrap(Arrays.copyOfRange(key.unsafeBytes(), STATES.size(), key.size()));
    return rest.equals(EtcdSpace.KEYS)
        ? new ImportScope(Key.EMPTY, true)
        : new ImportScope(rest, false);
  }

  /// The etcd API has one state whatever the prefix, because an import closes all of its keys.
  Key stateKey() {
    return KeyUtils.join(STATES, isForEtcdApi ? EtcdSpace.KEYS : prefix);
  }

  boolean overlaps(ImportScope other) {
    return isForEtcdApi == other.isForEtcdApi && range().overlaps(other.range());
  }

  /// The keys in etcd.
  KeyRange range() {
    return KeyRange.prefix(prefix);
  }

  /// The keys in the cluster.
  KeyRange storedRange() {
    return KeyRange.prefix(stored(prefix));
  }

  /// Returns the keys of the etcd API that are not in this scope.
  List<KeyRange> restOfEtcdApi() {
    return without(KeyRange.prefix(EtcdSpace.KEYS), storedRange()).toList();
  }

  Key stored(Key key) {
    return isForEtcdApi ? EtcdSpace.stored(key.unsafeBytes()) : key;
  }

  /// Returns etcd's keys for a range whose bounds are [#stored] keys.
  KeyRange inEtcd(KeyRange stored) {
    return isForEtcdApi
        ? KeyRange.of(
            Key.wrap(EtcdSpace.visible(stored.start())),
            Key.wrap(EtcdSpace.visible(stored.end().orElseThrow())))
        : stored;
  }

  /// Returns the parts of a range of the cluster that this import may write, in key order.
  List<KeyRange> writable(KeyRange stored) {
    return isForEtcdApi
        ? List.of(stored)
        : UNRESERVED.stream().map(stored::intersect).filter(part -> !part.isEmpty()).toList();
  }

  /// Returns the write that stores a version of a key.
  Row row(EtcdEntry entry) {
    return new Row(
        stored(entry.key()),
        entry.value().map(value -> isForEtcdApi ? withMetadata(entry, value) : value));
  }

  private static Value withMetadata(EtcdEntry entry, Value data) {
    return new EtcdValue(
            entry.createRevision(),
            entry.revision(),
            entry.version(),
            entry.lease(),
            ByteBuffer.wrap(data.unsafeBytes()))
        .encode();
  }

  /// Returns the row that lists a key of the etcd API under its lease.
  static Row attachment(EtcdEntry entry) {
    Key stored = EtcdSpace.stored(entry.key().unsafeBytes());
    return new Row(EtcdLeaseRows.attached(entry.lease(), stored), Optional.of(Value.EMPTY));
  }

  /// Returns the reason why a put or a deletion cannot be imported, with its key.
  Optional<String> complaintAbout(EtcdEntry entry) {
    if (!isForEtcdApi) {
      return complaintAboutOrdinary(entry.row());
    }
    return exceededLimit(row(entry))
        .or(() -> entry.isLeased() ? exceededLimit(attachment(entry)) : Optional.empty())
        .map(why -> entry.key() + ": together with its metadata, " + why);
  }

  static Optional<String> complaintAboutOrdinary(Row row) {
    return exceededLimit(row)
        .or(
            () ->
                UNRESERVED.stream().anyMatch(range -> range.contains(row.key()))
                    ? Optional.empty()
                    : Optional.of("Meridian reserves this key: rename it"))
        .map(why -> row.key() + ": " + why);
  }

  private static Optional<String> exceededLimit(Row row) {
    return Limits.complaintAbout(new Write.Put(row.key(), row.value().orElse(Value.EMPTY)));
  }

  @Override
  public String toString() {
    return prefix.isEmpty() ? "all keys" : "the prefix " + prefix;
  }
}
