package meridian.gateway.kv;

import dev.meridian.v1.WatchRequest;
import dev.meridian.v1.WatchResponse;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Revision;
import meridian.client.Watch;
import meridian.model.Change;
import meridian.model.ChangeFeed;
import meridian.model.Key;
import meridian.model.KeyRange;

/// Implements the Watch call.
final class WatchCallHandler {
  private WatchCallHandler() {}

  /// Sends changes, and returns the failure with which the call ends.
  static CallFailure stream(Database db, WatchRequest request, Responder responder) {
    var stream = new WatchStream(responder, MessageFields.text(request, "heartbeat"));
    KeyRange range = range(request);
    if (request.hasFeed() && !range.equals(KeyRange.ALL)) {
      throw CallFailure.invalid("a feed has its own keys: omit the key or range");
    }
    Optional<ChangeFeed> feed =
        MessageFields.text(request, "feed").map(new FeedCallHandler(db)::find);
    try (Watch watch = db.watch(feed.map(ChangeFeed::keys).orElse(range), origin(request, feed))) {
      stream.send(WatchResponse.newBuilder().setToken(watch.token()).build());
      return stream.follow(
          watch,
          revision -> stream.send(response(revision, request)),
          () ->
              stream.send(
                  WatchResponse.newBuilder().setToken(watch.token()).setHeartbeat(true).build()));
    }
  }

  private static KeyRange range(WatchRequest request) {
    KeyRange range = MessageFields.range(request);
    Optional<Key> key = MessageFields.key(request, "key");
    if (key.isPresent() && !range.equals(KeyRange.ALL)) {
      throw CallFailure.invalid("a watch takes either a key or a range: give only one");
    }
    return key.map(KeyRange::point).orElse(range);
  }

  private static From origin(WatchRequest request, Optional<ChangeFeed> feed) {
    From from =
        switch (request.getOriginCase()) {
          case AFTER -> From.after(request.getAfter());
          case AFTER_VERSION ->
              From.after(
                  Version.parse("afterVersion", request.getAfterVersion()).beforeLaterChanges());
          case SNAPSHOT, ORIGIN_NOT_SET ->
              request.getSnapshot()
                  ? From.snapshot()
                  : feed.map(known -> From.after(known.position())).orElse(From.now());
        };
    from = request.getBatched() ? from.batched() : from;
    return request.getOldValues() ? from.withOldValues() : from;
  }

  private static WatchResponse response(Revision revision, WatchRequest request) {
    boolean isBinary = request.getBinary();
    var response =
        WatchResponse.newBuilder()
            .setVersion(revision.timestamp().packed())
            .setToken(revision.token())
            .setSnapshot(revision.isSnapshot())
            .setPartial(!revision.isComplete());
    for (Change change : revision.changes()) {
      var row =
          response
              .addChangesBuilder()
              .setVersion(change.timestamp().packed())
              .setDeleted(change.value().isEmpty());
      MessageFields.setKey(row, change.key(), isBinary, request.getTuples());
      change
          .value()
          .ifPresent(value -> MessageFields.setBytes(row, "value", value.unsafeBytes(), isBinary));
      change
          .oldValue()
          .ifPresent(
              value -> MessageFields.setBytes(row, "old_value", value.unsafeBytes(), isBinary));
      change.oldTimestamp().ifPresent(old -> row.setOldVersion(old.packed()));
    }
    return response.build();
  }
}
