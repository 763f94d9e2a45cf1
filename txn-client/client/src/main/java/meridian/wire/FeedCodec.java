package meridian.wire;

import meridian.model.ChangeFeed;
import meridian.txn.ClientMessage.FeedReply;
import meridian.txn.ClientMessage.FeedRequest;

/// Writes and reads the messages about change feeds.
final class FeedCodec {
  private FeedCodec() {}

  static void request(WireWriter out, FeedRequest request) {
    out.number(1, request.id());
    out.choice(2, request.action());
    out.message(3, request.feed(), FeedCodec::feed);
  }

  static FeedRequest request(WireReader in) throws BadMessage {
    return new FeedRequest(
        in.number(1), in.choice(2, FeedRequest.Action.values()), in.message(3, FeedCodec::feed));
  }

  static void reply(WireWriter out, FeedReply reply) {
    out.number(1, reply.id());
    reply.feed().ifPresent(feed -> out.message(2, feed, FeedCodec::feed));
  }

  static FeedReply reply(WireReader in) throws BadMessage {
    return new FeedReply(in.number(1), in.optional(2, FeedCodec::feed));
  }

  private static void feed(WireWriter out, ChangeFeed feed) {
    out.text(1, feed.name());
    out.message(2, feed.keys(), ModelCodec::range);
    ModelCodec.ts(out, 3, feed.position());
    out.number(4, feed.keepMillis());
  }

  private static ChangeFeed feed(WireReader in) throws BadMessage {
    return new ChangeFeed(
        in.text(1), in.message(2, ModelCodec::range), ModelCodec.ts(in, 3), in.number(4));
  }
}
