package meridian.codec;

import static meridian.wire.ModelCodec.shard;
import static meridian.wire.ModelCodec.unknownCase;

import meridian.entry.SurvivorVotes;
import meridian.ledger.format.ChainExtent;
import meridian.state.StateMessage;
import meridian.state.StateMessage.Committed;
import meridian.state.StateMessage.Cursor;
import meridian.state.StateMessage.Holding;
import meridian.state.StateMessage.Inspect;
import meridian.state.StateMessage.Inspection;
import meridian.state.StateMessage.SnapshotChunk;
import meridian.state.StateMessage.SnapshotFetch;
import meridian.state.StateMessage.SnapshotOffer;
import meridian.storage.StateGap;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and decodes the messages of state transfer and repair, as cases of `NodeMessage`.
final class StateCodec {
  private StateCodec() {}

  static void write(WireWriter out, StateMessage message) {
    switch (message) {
      case SnapshotOffer offer -> out.message(24, offer, StateCodec::snapshotOffer);
      case SnapshotFetch fetch -> out.message(25, fetch, StateCodec::snapshotFetch);
      case SnapshotChunk chunk -> out.message(26, chunk, StateCodec::snapshotChunk);
      case Holding holding -> out.message(38, holding, StateCodec::holding);
      case Inspect inspect -> out.message(110, inspect, StateCodec::inspect);
      case Inspection inspection -> out.message(111, inspection, StateCodec::inspection);
    }
  }

  static StateMessage read(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 24 -> in.message(24, StateCodec::snapshotOffer);
      case 25 -> in.message(25, StateCodec::snapshotFetch);
      case 26 -> in.message(26, StateCodec::snapshotChunk);
      case 38 -> in.message(38, StateCodec::holding);
      case 110 -> in.message(110, StateCodec::inspect);
      case 111 -> in.message(111, StateCodec::inspection);
      default -> throw unknownCase(in);
    };
  }

  private static void holding(WireWriter out, Holding holding) {
    shard(out, 1, holding.shard());
    out.fixed(2, holding.census());
    out.choice(3, holding.condition());
    out.optional(4, holding.configuration(), RecordCodec::configuration);
    out.message(5, holding.logBallot(), RecordCodec::ballot);
    out.number(6, holding.slotLast());
    out.flag(7, holding.leads());
    out.flag(8, holding.lacksMap());
    out.optional(9, holding.chain(), StateCodec::chainExtent);
    ModelCodec.ts(out, 10, holding.closed());
  }

  private static Holding holding(WireReader in) throws BadMessage {
    return new Holding(
        shard(in, 1),
        in.fixed(2),
        in.choice(3, StateMessage.Condition.values()),
        in.optional(4, RecordCodec::configuration),
        in.message(5, RecordCodec::ballot),
        in.natural(6),
        in.flag(7),
        in.flag(8),
        in.optional(9, StateCodec::chainExtent),
        ModelCodec.ts(in, 10));
  }

  private static void chainExtent(WireWriter out, ChainExtent extent) {
    out.number(1, extent.pruned());
    out.number(2, extent.from());
    out.number(3, extent.to());
  }

  private static ChainExtent chainExtent(WireReader in) throws BadMessage {
    return new ChainExtent(in.natural(1), in.natural(2), in.natural(3));
  }

  private static void snapshotOffer(WireWriter out, SnapshotOffer offer) {
    shard(out, 1, offer.shard());
    out.message(2, offer.ballot(), RecordCodec::ballot);
    out.message(3, offer.tables(), RecordCodec::tables);
    out.optional(4, offer.configuration(), RecordCodec::configuration);
    out.list(5, offer.gaps(), StateCodec::gapBound);
  }

  private static void gapBound(WireWriter out, StateGap.Bound bound) {
    out.number(1, bound.slot());
    out.message(2, bound.origin(), RecordCodec::ballot);
    ModelCodec.ts(out, 3, bound.newest());
  }

  private static StateGap.Bound gapBound(WireReader in) throws BadMessage {
    return new StateGap.Bound(
        in.natural(1), in.message(2, RecordCodec::ballot), ModelCodec.ts(in, 3));
  }

  private static SnapshotOffer snapshotOffer(WireReader in) throws BadMessage {
    return new SnapshotOffer(
        shard(in, 1),
        in.message(2, RecordCodec::ballot),
        in.message(3, RecordCodec::tables),
        in.optional(4, RecordCodec::configuration),
        in.list(5, StateCodec::gapBound));
  }

  private static void snapshotFetch(WireWriter out, SnapshotFetch fetch) {
    shard(out, 1, fetch.shard());
    out.message(2, fetch.ballot(), RecordCodec::ballot);
    out.number(3, fetch.slot());
    out.message(4, fetch.after(), StateCodec::cursor);
    out.number(5, fetch.piecesAhead());
    out.flag(6, fetch.acceptsGaps());
  }

  private static SnapshotFetch snapshotFetch(WireReader in) throws BadMessage {
    return new SnapshotFetch(
        shard(in, 1),
        in.message(2, RecordCodec::ballot),
        in.natural(3),
        in.message(4, StateCodec::cursor),
        in.smallNatural(5),
        in.flag(6));
  }

  private static void snapshotChunk(WireWriter out, SnapshotChunk chunk) {
    shard(out, 1, chunk.shard());
    out.message(2, chunk.ballot(), RecordCodec::ballot);
    out.number(3, chunk.slot());
    out.message(4, chunk.after(), StateCodec::cursor);
    out.number(5, chunk.sentAtSlot());
    out.list(6, chunk.rows(), RecordCodec::row);
    out.list(7, chunk.outcomes(), RecordCodec::txnRecord);
    out.optional(8, chunk.next(), StateCodec::cursor);
    ModelCodec.ts(out, 9, chunk.horizon());
    out.optional(10, chunk.gap(), StateCodec::gapBound);
  }

  private static SnapshotChunk snapshotChunk(WireReader in) throws BadMessage {
    return new SnapshotChunk(
        shard(in, 1),
        in.message(2, RecordCodec::ballot),
        in.natural(3),
        in.message(4, StateCodec::cursor),
        in.natural(5),
        in.list(6, RecordCodec::row),
        in.list(7, RecordCodec::txnRecord),
        in.optional(8, StateCodec::cursor),
        ModelCodec.ts(in, 9),
        in.optional(10, StateCodec::gapBound));
  }

  private static void cursor(WireWriter out, Cursor cursor) {
    switch (cursor) {
      case Cursor.Keys keys -> {
        out.bytesAlways(1, keys.from().unsafeBytes());
        ModelCodec.ts(out, 3, keys.atMost());
      }
      case Cursor.Outcomes outcomes -> out.message(2, outcomes.after(), ModelCodec::txnId);
    }
  }

  private static Cursor cursor(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 1 -> new Cursor.Keys(RecordCodec.storedKey(in, 1), ModelCodec.ts(in, 3));
      case 2 -> new Cursor.Outcomes(in.message(2, ModelCodec::txnId));
      default -> throw unknownCase(in);
    };
  }

  private static void inspect(WireWriter out, Inspect m) {
    shard(out, 1, m.shard());
    out.fixed(2, m.id());
    out.optional(3, m.after(), ModelCodec::txnId);
    out.list(4, m.wanted(), ModelCodec::txnId);
    out.optional(5, m.others(), StateCodec::survivorVotes);
    out.flag(6, m.asksForVotes());
  }

  private static Inspect inspect(WireReader in) throws BadMessage {
    return new Inspect(
        shard(in, 1),
        in.fixed(2),
        in.optional(3, ModelCodec::txnId),
        in.list(4, ModelCodec::txnId),
        in.optional(5, StateCodec::survivorVotes),
        in.flag(6));
  }

  private static void survivorVotes(WireWriter out, SurvivorVotes m) {
    ModelCodec.nodes(out, 1, m.survivors());
    out.list(2, m.votes(), LeaderlessRecordCodec::vote);
  }

  private static SurvivorVotes survivorVotes(WireReader in) throws BadMessage {
    return new SurvivorVotes(ModelCodec.nodes(in, 1), in.list(2, LeaderlessRecordCodec::vote));
  }

  private static void inspection(WireWriter out, Inspection m) {
    shard(out, 1, m.shard());
    out.fixed(2, m.id());
    ModelCodec.ts(out, 3, m.completeThrough());
    out.message(4, m.keys(), ModelCodec::range);
    out.number(5, m.migrations());
    out.list(6, m.commits(), StateCodec::committed);
    out.optional(7, m.next(), ModelCodec::txnId);
    out.list(8, m.missing(), ModelCodec::txnId);
    out.flag(9, m.isPartial());
    ModelCodec.ts(out, 10, m.watermark());
    out.optional(11, m.votes(), StateCodec::survivorVotes);
  }

  private static Inspection inspection(WireReader in) throws BadMessage {
    return new Inspection(
        shard(in, 1),
        in.fixed(2),
        ModelCodec.ts(in, 3),
        in.message(4, ModelCodec::range),
        in.smallNatural(5),
        in.list(6, StateCodec::committed),
        in.optional(7, ModelCodec::txnId),
        in.list(8, ModelCodec::txnId),
        in.flag(9),
        ModelCodec.ts(in, 10),
        in.optional(11, StateCodec::survivorVotes));
  }

  private static void committed(WireWriter out, Committed commit) {
    out.message(1, commit.txn(), ModelCodec::txnId);
    ModelCodec.ts(out, 2, commit.ts());
    ModelCodec.shards(out, 3, commit.participants());
    out.list(4, commit.writes(), ModelCodec::range);
  }

  private static Committed committed(WireReader in) throws BadMessage {
    return new Committed(
        in.message(1, ModelCodec::txnId),
        ModelCodec.ts(in, 2),
        ModelCodec.shards(in, 3),
        in.list(4, ModelCodec::range));
  }
}
