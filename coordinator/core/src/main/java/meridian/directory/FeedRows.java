package meridian.directory;

import io.vertx.core.json.JsonObject;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.model.ChangeFeed;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Entry;

/// The rows of the directory that store change feeds.
public final class FeedRows {
  private static final String TAG = "feed";
  private static final HexFormat HEX = HexFormat.of();

  private FeedRows() {}

  /// All feeds, ordered by name.
  public static List<ChangeFeed> all(ReadTransaction tx) {
    return tx.scan(KeyRange.tuple(TAG)).stream().map(FeedRows::decode).toList();
  }

  public static Optional<ChangeFeed> find(ReadTransaction tx, String name) {
    return tx.getEntry(Key.tuple(TAG, name)).map(FeedRows::decode);
  }

  /// Returns the last position that each user has confirmed.
  public static Map<String, Timestamp> readers(ReadTransaction tx, String name) {
    var readers = new TreeMap<String, Timestamp>();
    tx.get(Key.tuple(TAG, name))
        .map(row -> new JsonObject(row.toUtf8()).getJsonObject("readers"))
        .ifPresent(
            json ->
                json.fieldNames()
                    .forEach(user -> readers.put(user, new Timestamp(json.getLong(user)))));
    return readers;
  }

  /// Stores a feed. A position of zero means the commit timestamp of the stored row.
  public static void put(Transaction tx, ChangeFeed feed, Map<String, Timestamp> readers) {
    JsonObject json =
        JsonObject.of(
            "position",
            feed.position().packed(),
            "keepMillis",
            feed.keepMillis(),
            "start",
            HEX.formatHex(feed.keys().start().unsafeBytes()));
    feed.keys().end().ifPresent(end -> json.put("end", HEX.formatHex(end.unsafeBytes())));
    var positions = new JsonObject();
    readers.forEach((user, position) -> positions.put(user, position.packed()));
    if (!readers.isEmpty()) {
      json.put("readers", positions);
    }
    tx.put(Key.tuple(TAG, feed.name()), Value.utf8(json.encode()));
  }

  public static void delete(Transaction tx, String name) {
    tx.delete(Key.tuple(TAG, name));
  }

  private static ChangeFeed decode(Entry row) {
    var json = new JsonObject(row.value().toUtf8());
    var position = new Timestamp(json.getLong("position"));
    return new ChangeFeed(
        (String) row.key().toTuple().get(1),
        new KeyRange(
            key(json.getString("start")),
            Optional.ofNullable(json.getString("end")).map(FeedRows::key)),
        position.equals(Timestamp.ZERO) ? row.version().orElseThrow() : position,
        json.getLong("keepMillis"));
  }

  private static Key key(String hex) {
    return Key.wrap(HEX.parseHex(hex));
  }
}
