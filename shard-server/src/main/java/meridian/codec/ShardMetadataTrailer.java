package meridian.codec;

import java.util.List;
import java.util.Optional;
import meridian.entry.Ballot;
import meridian.entry.LeaderlessState;
import meridian.storage.ChainState;
import meridian.storage.RangeTombstone;
import meridian.wire.BadMessage;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// The last field of encoded shard metadata. The origin alone is field 14, or field 15 if the shard
/// has keys with lifetimes. With any further content, it is the nested message of field 20. These
/// are cases of a `oneof`, so that a reader rejects a case that it does not know instead of
/// skipping it.
record ShardMetadataTrailer(
    Ballot origin,
    boolean hasLifetimes,
    List<RangeTombstone> tombstones,
    Optional<ChainState> chain,
    Optional<LeaderlessState> leaderless,
    long attachedSeal,
    long attachedSlot) {
  void write(WireWriter out) {
    if (tombstones.isEmpty()
        && chain.isEmpty()
        && leaderless.isEmpty()
        && attachedSeal == 0
        && attachedSlot == 0) {
      out.message(hasLifetimes ? 15 : 14, origin, RecordCodec::ballot);
    } else {
      out.message(20, this, ShardMetadataTrailer::fields);
    }
  }

  static ShardMetadataTrailer read(WireReader in) throws BadMessage {
    if (in.has(14)) {
      return new ShardMetadataTrailer(
          in.message(14, RecordCodec::ballot),
          false,
          List.of(),
          Optional.empty(),
          Optional.empty(),
          0,
          0);
    }
    return in.has(15)
        ? new ShardMetadataTrailer(
            in.message(15, RecordCodec::ballot),
            true,
            List.of(),
            Optional.empty(),
            Optional.empty(),
            0,
            0)
        : in.message(20, ShardMetadataTrailer::fields);
  }

  private static void fields(WireWriter out, ShardMetadataTrailer end) {
    out.message(1, end.origin, RecordCodec::ballot);
    out.flag(2, end.hasLifetimes);
    out.list(3, end.tombstones, TombstoneCodec::tombstone);
    end.chain.ifPresent(chain -> LedgerCodec.write(out, 4, chain::write));
    out.optional(5, end.leaderless, LeaderlessRecordCodec::state);
    out.number(6, end.attachedSeal);
    out.number(7, end.attachedSlot);
  }

  private static ShardMetadataTrailer fields(WireReader in) throws BadMessage {
    return new ShardMetadataTrailer(
        in.message(1, RecordCodec::ballot),
        in.flag(2),
        in.list(3, TombstoneCodec::tombstone),
        in.has(4) ? Optional.of(LedgerCodec.read(in, 4, ChainState::read)) : Optional.empty(),
        in.optional(5, LeaderlessRecordCodec::state),
        in.natural(6),
        in.natural(7));
  }
}
