package meridian.wire;

import java.util.Optional;
import meridian.model.Change;
import meridian.model.ChangeCursor;
import meridian.model.ChangePage;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.WatchSpec;
import meridian.txn.ClientMessage.Changes;
import meridian.txn.ClientMessage.Poll;

/// Writes and reads the client messages of watches, and their parts.
public final class WatchCodec {
  private static final Poll.Stage[] STAGES = Poll.Stage.values();

  private WatchCodec() {}

  static void poll(WireWriter out, Poll poll) {
    out.number(1, poll.id());
    out.message(2, poll.spec(), WatchCodec::spec);
    out.choice(3, poll.stage());
    out.message(4, poll.after(), WatchCodec::cursor);
    out.fixed(5, poll.cluster());
    out.number(6, poll.waitMicros());
    poll.until().ifPresent(until -> out.fixedAlways(7, until.packed()));
  }

  static Poll poll(WireReader in) throws BadMessage {
    return new Poll(
        in.number(1),
        in.message(2, WatchCodec::spec),
        in.choice(3, STAGES),
        in.message(4, WatchCodec::cursor),
        in.fixed(5),
        in.natural(6),
        timestamp(in, 7));
  }

  static void changes(WireWriter out, Changes changes) {
    out.number(1, changes.id());
    out.message(2, changes.page(), WatchCodec::page);
    out.fixed(3, changes.cluster());
    ModelCodec.ts(out, 4, changes.clock());
  }

  static Changes changes(WireReader in) throws BadMessage {
    return new Changes(
        in.number(1), in.message(2, WatchCodec::page), in.fixed(3), ModelCodec.ts(in, 4));
  }

  public static void spec(WireWriter out, WatchSpec spec) {
    out.message(1, spec.range(), ModelCodec::range);
    out.flag(2, spec.hasOldValues());
    out.flag(3, spec.isPrompt());
  }

  public static WatchSpec spec(WireReader in) throws BadMessage {
    return new WatchSpec(in.message(1, ModelCodec::range), in.flag(2), in.flag(3));
  }

  public static void cursor(WireWriter out, ChangeCursor cursor) {
    ModelCodec.ts(out, 1, cursor.timestamp());
    cursor.key().ifPresent(key -> out.bytesAlways(2, key.unsafeBytes()));
  }

  public static ChangeCursor cursor(WireReader in) throws BadMessage {
    return new ChangeCursor(
        ModelCodec.ts(in, 1), in.has(2) ? Optional.of(ModelCodec.key(in, 2)) : Optional.empty());
  }

  public static void page(WireWriter out, ChangePage page) {
    out.message(1, page.after(), WatchCodec::cursor);
    out.list(2, page.changes(), WatchCodec::change);
    out.message(3, page.through(), WatchCodec::cursor);
  }

  public static ChangePage page(WireReader in) throws BadMessage {
    return new ChangePage(
        in.message(1, WatchCodec::cursor),
        in.list(2, WatchCodec::change),
        in.message(3, WatchCodec::cursor));
  }

  private static void change(WireWriter out, Change change) {
    out.bytes(1, change.key().unsafeBytes());
    ModelCodec.ts(out, 2, change.timestamp());
    change.value().ifPresent(value -> out.bytesAlways(3, value.unsafeBytes()));
    change.oldValue().ifPresent(value -> out.bytesAlways(4, value.unsafeBytes()));
    LifetimeCodec.lifetime(out, 5, change.lifetime());
    change.oldTimestamp().ifPresent(old -> out.fixedAlways(6, old.packed()));
  }

  private static Change change(WireReader in) throws BadMessage {
    return new Change(
        ModelCodec.key(in, 1),
        ModelCodec.ts(in, 2),
        value(in, 3),
        value(in, 4),
        LifetimeCodec.lifetime(in, 5),
        timestamp(in, 6));
  }

  private static Optional<Timestamp> timestamp(WireReader in, int field) throws BadMessage {
    return in.has(field) ? Optional.of(ModelCodec.ts(in, field)) : Optional.empty();
  }

  private static Optional<Value> value(WireReader in, int field) throws BadMessage {
    return in.has(field) ? Optional.of(ModelCodec.value(in, field)) : Optional.empty();
  }
}
