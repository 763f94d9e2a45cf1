package meridian.server.metadata;

import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.directory.ChangeRefusedException;
import meridian.directory.MapJson;
import meridian.directory.MapRows;
import meridian.directory.Policy;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.server.auth.UserRows;
import meridian.storage.Feature;
import meridian.txn.MetadataRow;
import meridian.wire.BadMessage;
import meridian.wire.ProcedureCodec;

/// A family of directory rows: those whose tuple keys have the same first part.
///
/// @param tag that first part
/// @param noun the start of a row's display name, followed by the key's second part, if any
/// @param feature the feature that all servers must support before such a row is written
/// @param decoder rejects a value that would break the nodes that watch these rows
record MetadataRowFamily(Kind kind, String tag, String noun, Feature feature, Decoder decoder) {
  /// The families that a backup includes. No other row is backed up or restored, in particular not
  /// nodes, shards, events or change counters.
  static final List<MetadataRowFamily> ALL =
      Stream.of(
              users("user", UserRows::decode),
              users("role", UserRows::decodeRole),
              users(UserRows.REMOVAL, row -> row.asNumber().orElseThrow()),
              settings(
                  "automation",
                  Feature.MIGRATIONS,
                  row -> MapRows.automation(new JsonObject(row.toUtf8()))),
              settings(
                  "policy",
                  Feature.MIGRATIONS,
                  row -> MapJson.policy(new JsonObject(row.toUtf8()))),
              settings("setting", Feature.MIGRATIONS, Value::toUtf8),
              procedures("procedure", ProcedureCodec::decode),
              procedures("procedure-signature", ProcedureCodec::decodeSignature),
              procedures("procedure-last", row -> row.asNumber().orElseThrow()))
          .sorted(Comparator.comparing(family -> family.keys().start()))
          .toList();

  /// The categories of metadata that an operator can select for a restore.
  enum Kind {
    USERS(MetadataRow.USERS, "users"),
    SETTINGS(MetadataRow.SETTINGS, "map"),
    PROCEDURES(MetadataRow.PROCEDURES, "procedures");

    private final String label;
    private final String counter;

    Kind(String label, String counter) {
      this.label = label;
      this.counter = counter;
    }

    /// Returns the key of this category's change counter. Nodes reread the rows when the counter
    /// increases.
    Key counter() {
      return Key.tuple(counter);
    }
  }

  /// Reads the value of a row.
  interface Decoder {
    Object decode(Value row) throws BadMessage;
  }

  /// Creates a family of rows in the `USERS` category. Restoring them requires the `ROLES` feature,
  /// because a server of a release without it would drop a user's roles and tokens.
  private static MetadataRowFamily users(String tag, Decoder decoder) {
    return new MetadataRowFamily(Kind.USERS, tag, tag, Feature.ROLES, decoder);
  }

  private static MetadataRowFamily settings(String tag, Feature feature, Decoder decoder) {
    return new MetadataRowFamily(Kind.SETTINGS, tag, tag, feature, decoder);
  }

  private static MetadataRowFamily procedures(String tag, Decoder decoder) {
    return new MetadataRowFamily(
        Kind.PROCEDURES, tag, "procedure", Feature.OLDEST_VERSION, decoder);
  }

  /// Returns the family of a row that a client has sent.
  ///
  /// @throws ChangeRefusedException if the row belongs to no family, or its value cannot be decoded
  static MetadataRowFamily of(MetadataRow row) throws ChangeRefusedException {
    MetadataRowFamily family =
        ALL.stream()
            .filter(any -> any.keys().contains(row.key()) && any.kind.label.equals(row.kind()))
            .findFirst()
            .orElseThrow(() -> unknown(row));
    try {
      family.decoder.decode(row.value());
      // Check that the row's name can be derived from its key, since the next backup must do that.
      if (family.row(row.key(), row.value()).equals(row) && isPortable(row)) {
        return family;
      }
    } catch (BadMessage | RuntimeException unreadable) {
      // Discard the exception: its message may quote a password hash.
    }
    throw unknown(row);
  }

  /// Whether a row is meaningful in another cluster. Leader pins, clock settings, pending
  /// membership changes and rebuild state refer to this cluster's shards or machines.
  static boolean isPortable(MetadataRow row) {
    return !row.name().startsWith("setting leaders.pin.")
        && !row.name().startsWith("setting rebuild.")
        && !row.name().startsWith("setting ordered.")
        && !row.name().startsWith("setting clocks.");
  }

  private static ChangeRefusedException unknown(MetadataRow row) {
    return new ChangeRefusedException(
        "this release cannot restore '%s': run the release that made the backup, or leave out the %s"
            .formatted(row.name(), row.kind()));
  }

  /// Returns the features that the cluster must use before this row is written.
  List<Feature> features(MetadataRow row) throws ChangeRefusedException {
    return policy(row).filter(Policy::isLeaderless).isPresent()
        ? List.of(feature, Feature.LEADERLESS)
        : List.of(feature);
  }

  /// Returns the placement policy that a row holds, if any.
  Optional<Policy> policy(MetadataRow row) throws ChangeRefusedException {
    try {
      return decoder.decode(row.value()) instanceof Policy policy
          ? Optional.of(policy)
          : Optional.empty();
    } catch (BadMessage unreadable) {
      throw unknown(row);
    }
  }

  KeyRange keys() {
    return KeyRange.prefix(Key.tuple(tag));
  }

  MetadataRow row(Key key, Value value) {
    List<Object> parts = key.toTuple();
    return new MetadataRow(
        kind.label, parts.size() > 1 ? noun + " " + parts.get(1) : noun, key, value);
  }
}
