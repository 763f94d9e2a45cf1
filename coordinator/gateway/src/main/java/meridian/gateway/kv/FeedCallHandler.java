package meridian.gateway.kv;

import com.google.protobuf.ByteString;
import dev.meridian.v1.ConfirmFeedRequest;
import dev.meridian.v1.CreateFeedRequest;
import dev.meridian.v1.DropFeedRequest;
import dev.meridian.v1.FeedResponse;
import dev.meridian.v1.GetFeedRequest;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.model.ChangeFeed;
import meridian.model.ErrorReason;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.txn.WatchToken;

/// Implements the calls that manage change feeds.
record FeedCallHandler(Database db) {
  FeedResponse create(CreateFeedRequest request) {
    Timestamp position =
        request.hasAfterVersion()
            ? Version.parse("afterVersion", request.getAfterVersion()).beforeLaterChanges()
            : Timestamp.ZERO;
    return response(
        db.feeds()
            .create(
                checked(request.getFeed()),
                MessageFields.range(request),
                MessageFields.duration("keep", request.getKeep()),
                position));
  }

  FeedResponse get(GetFeedRequest request) {
    return response(find(request.getFeed()));
  }

  void confirm(ConfirmFeedRequest request) {
    WatchToken token = WatchToken.parse(request.getToken());
    ChangeFeed feed = find(request.getFeed());
    if (!token.range().covers(feed.keys())
        || (token.cluster() != 0 && token.cluster() != db.epoch().cluster())) {
      throw CallFailure.invalid(
          "token: expected that of a watch of all keys of this feed, in this cluster");
    }
    if (token.isInSnapshot()) {
      return; // the reader has not yet seen all earlier changes (rule W13)
    }
    Timestamp at = token.cursor().timestamp();
    db.feeds()
        .confirm(
            feed, token.cursor().covers(at) ? at : new Timestamp(Math.max(0, at.packed() - 1)));
  }

  void drop(DropFeedRequest request) {
    try {
      db.feeds().find(checked(request.getFeed())).ifPresent(db.feeds()::drop);
    } catch (PermanentException failed) {
      // Another copy of the request may have dropped it meanwhile.
      if (failed.errorReason() != ErrorReason.NOT_FOUND) {
        throw failed;
      }
    }
  }

  ChangeFeed find(String name) {
    return db.feeds()
        .find(checked(name))
        .orElseThrow(
            () ->
                new CallFailure(
                    FailureReason.NOT_FOUND, "there is no feed " + name + ": create it first"));
  }

  /// Keeps an oversized name out of a message to the servers, which check its form.
  private static String checked(String name) {
    if (name.length() > Limits.KEY_BYTES_MAX) {
      throw CallFailure.invalid("feed: expected a name of 1 to 64 characters");
    }
    return name;
  }

  private FeedResponse response(ChangeFeed feed) {
    var response =
        FeedResponse.newBuilder()
            .setBinaryStart(ByteString.copyFrom(feed.keys().start().unsafeBytes()))
            .setPosition(feed.position().packed())
            .setKeepMillis(feed.keepMillis())
            .setExpired(feed.isExpiredAt(db.now()))
            .setSession(db.sessionToken());
    feed.keys()
        .end()
        .ifPresent(end -> response.setBinaryEnd(ByteString.copyFrom(end.unsafeBytes())));
    return response.build();
  }
}
