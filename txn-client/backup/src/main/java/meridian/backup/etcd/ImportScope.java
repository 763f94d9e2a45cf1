package meridian.backup.etcd;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.backup.KeyUtils;
import meridian.backup.Row;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.ReservedKeys;
import meridian.model.Value;
import meridian.model.Write;

/// The keys that an import covers: those with a prefix, except the reserved ones.
public record ImportScope(Key prefix) {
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

  /// Returns the parts of a range that are not reserved, in key order.
  static List<KeyRange> unreserved(KeyRange range) {
    return UNRESERVED.stream().map(range::intersect).filter(part -> !part.isEmpty()).toList();
  }

  /// Returns the reason why a put or a deletion cannot be imported, with its key.
  static Optional<String> complaintAbout(Row row) {
    return Limits.complaintAbout(new Write.Put(row.key(), row.value().orElse(Value.EMPTY)))
        .or(
            () ->
                UNRESERVED.stream().anyMatch(range -> range.contains(row.key()))
                    ? Optional.empty()
                    : Optional.of("Meridian reserves this key: rename it"))
        .map(why -> row.key() + ": " + why);
  }

  KeyRange range() {
    return KeyRange.prefix(prefix);
  }

  Key stateKey() {
    return KeyUtils.join(STATES, prefix);
  }

  @Override
  public String toString() {
    return prefix.isEmpty() ? "all keys" : "the prefix " + prefix;
  }
}
