package meridian.server.etcd;

import java.time.Duration;
import java.util.Optional;
import meridian.client.ChangeFeeds;
import meridian.client.Database;
import meridian.model.ChangeFeed;
import meridian.model.EtcdSpace;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// Makes the servers retain the revisions that have not been compacted, through a change feed that
/// stays just below the compaction.
public final class History {
  public static final String FEED = "etcd";

  private static final Duration KEEP = Duration.ofMillis(ChangeFeed.KEEP_MILLIS_MAX);

  /// The feed moves on in steps of this size before it would expire.
  private static final long MARGIN_MILLIS = Duration.ofHours(1).toMillis();

  private History() {}

  /// Creates the feed, or moves it forward. It needs the right to administer all of etcd's keys.
  public static void retain(Database database) {
    ChangeFeeds feeds = database.feeds();
    Timestamp now = database.now();
    Optional<ChangeFeed> found = feeds.find(FEED);
    if (found.isEmpty() || found.get().isExpiredAt(now)) {
      found.ifPresent(feeds::drop);
      var _ = feeds.create(FEED, KeyRange.prefix(EtcdSpace.KEYS), KEEP);
      return;
    }
    ChangeFeed feed = found.get();
    long compaction =
        database.get(EtcdSpace.COMPACTION).map(row -> row.asNumber().orElse(0)).orElse(0L);
    // A watch from the compacted revision needs the state before it.
    Timestamp position = EtcdSpace.timestamp(compaction - 1);
    if (feed.isExpiredAt(now.plusMillis(MARGIN_MILLIS))) {
      position = Timestamp.max(position, now.minusMillis(feed.keepMillis() - 2 * MARGIN_MILLIS));
    }
    if (feed.position().isBefore(position)) {
      feeds.confirm(feed, position);
    }
  }
}
