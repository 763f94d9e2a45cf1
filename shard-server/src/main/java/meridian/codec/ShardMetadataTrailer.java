package meridian.codec;

import java.util.List;
import java.util.Optional;
import meridian.codec.upgrade.ShortTrailer;
import meridian.entry.Ballot;
import meridian.entry.LeaderlessState;
import meridian.entry.Stage;
import meridian.storage.ChainState;
import meridian.storage.RangeTombstone;
import meridian.wire.BadMessage;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// The last field of encoded shard metadata. It is always present, so that a truncated record is
/// rejected.
record ShardMetadataTrailer(
    Ballot origin,
    boolean hasLifetimes,
    List<RangeTombstone> tombstones,
    Optional<ChainState> chain,
    Optional<LeaderlessState> leaderless,
    long attachedSeal,
    long attachedSlot,
    List<Stage> stages) {
  void write(WireWriter out) {
    out.message(20, this, ShardMetadataTrailer::fields);
  }

  static ShardMetadataTrailer read(WireReader in) throws BadMessage {
    Optional<ShortTrailer> found = ShortTrailer.read(in, RecordCodec::ballot);
    return found.isPresent() ? of(found.get()) : in.message(20, ShardMetadataTrailer::fields);
  }

  private static ShardMetadataTrailer of(ShortTrailer end) {
    return new ShardMetadataTrailer(
        end.origin(),
        end.hasLifetimes(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        0,
        0,
        List.of());
  }

  private static void fields(WireWriter out, ShardMetadataTrailer end) {
    out.message(1, end.origin, RecordCodec::ballot);
    out.flag(2, end.hasLifetimes);
    out.list(3, end.tombstones, TombstoneCodec::tombstone);
    end.chain.ifPresent(chain -> LedgerCodec.write(out, 4, chain::write));
    out.optional(5, end.leaderless, LeaderlessRecordCodec::state);
    out.number(6, end.attachedSeal);
    out.number(7, end.attachedSlot);
    out.list(20, end.stages, StageRecordCodec::stage);
  }

  private static ShardMetadataTrailer fields(WireReader in) throws BadMessage {
    return new ShardMetadataTrailer(
        in.message(1, RecordCodec::ballot),
        in.flag(2),
        in.list(3, TombstoneCodec::tombstone),
        in.has(4) ? Optional.of(LedgerCodec.read(in, 4, ChainState::read)) : Optional.empty(),
        in.optional(5, LeaderlessRecordCodec::state),
        in.natural(6),
        in.natural(7),
        in.list(20, StageRecordCodec::stage));
  }
}
