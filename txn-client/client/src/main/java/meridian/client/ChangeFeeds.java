package meridian.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.model.ChangeFeed;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage.FeedReply;
import meridian.txn.ClientMessage.FeedRequest;
import meridian.txn.Session;

/// Named change feeds. A feed retains the changes of a key range until its reader confirms them.
///
/// ```java
/// ChangeFeed feed = db.feeds().create("search", range, Duration.ofDays(1));
/// Watch watch = db.watch(feed.keys(), From.after(feed.position()));
/// ```
///
/// Creating and dropping a feed require the right to administer its keys, and confirming the right
/// to read them. The first user who confirms a feed owns it. Each call is safe to repeat after an
/// [UnknownOutcomeException].
public final class ChangeFeeds {
  private final BlockingSession driver;
  private final Session session;
  private final long timeoutMicros;

  ChangeFeeds(BlockingSession driver, long timeoutMicros) {
    this.driver = driver;
    this.session = driver.query(own -> own);
    this.timeoutMicros = timeoutMicros;
  }

  /// Creates a feed that begins now, or returns the existing feed with the same arguments.
  ///
  /// @param keep how far the reader may fall behind, from one minute to seven days
  public ChangeFeed create(String name, KeyRange keys, Duration keep) {
    return create(name, keys, keep, Timestamp.ZERO);
  }

  /// Creates a feed that begins at an earlier timestamp, such as that of an open [Snapshot]. It
  /// cannot bring back history that is no longer retained.
  public ChangeFeed create(String name, KeyRange keys, Duration keep, Timestamp position) {
    return ask(
            FeedRequest.Action.CREATE,
            new ChangeFeed(name, keys, position, TimeUnit.MILLISECONDS.convert(keep)))
        .orElseThrow(
            () ->
                new PermanentException(
                    "the feed " + name + " was created, and another client has dropped it"));
  }

  /// Returns a feed with its current position, if it exists.
  public Optional<ChangeFeed> find(String name) {
    return ask(FeedRequest.Action.FIND, new ChangeFeed(name, KeyRange.NONE, Timestamp.ZERO, 0));
  }

  /// Releases the history up to a timestamp. Each call is a transaction, so call it every few
  /// seconds at most.
  ///
  /// @param position the timestamp of a complete [Revision] that the reader has processed durably
  public void confirm(ChangeFeed feed, Timestamp position) {
    ask(FeedRequest.Action.CONFIRM, feed.at(position));
  }

  /// Drops a feed, and releases its history.
  ///
  /// @throws PermanentException if it does not exist
  public void drop(ChangeFeed feed) {
    ask(FeedRequest.Action.DROP, feed);
  }

  private Optional<ChangeFeed> ask(FeedRequest.Action action, ChangeFeed feed) {
    FeedReply reply =
        driver.await(
            action != FeedRequest.Action.FIND,
            done -> session.askFeed(id -> new FeedRequest(id, action, feed), timeoutMicros, done));
    return reply.feed();
  }
}
