package meridian.directory;

import io.vertx.core.json.JsonObject;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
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

  /// Returns the id of a feed's owner, which is an empty text until a user confirms the feed. A
  /// feed that was stored without this field never gets an owner, since several users may share it.
  public static Optional<String> owner(ReadTransaction tx, String name) {
    return tx.get(Key.tuple(TAG, name)).map(row -> new JsonObject(row.toUtf8()).getString("owner"));
  }

  /// Stores a feed. A position of zero means the commit timestamp of the stored row.
  public static void put(Transaction tx, ChangeFeed feed, Optional<String> owner) {
    JsonObject json =
        JsonObject.of(
            "position",
            feed.position().packed(),
            "keepMillis",
            feed.keepMillis(),
            "start",
            HEX.formatHex(feed.keys().start().unsafeBytes()));
    feed.keys().end().ifPresent(end -> json.put("end", HEX.formatHex(end.unsafeBytes())));
    owner.ifPresent(id -> json.put("owner", id));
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
