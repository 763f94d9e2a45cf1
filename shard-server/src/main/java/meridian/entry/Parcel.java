package meridian.entry;

import java.util.List;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// Describes the stored versions of a migration's keys as of a [Command.Seal]. Each replica of the
/// source leaves references to them on its node, where the target's replica attaches them (rule
/// H16).
///
/// @param slot the slot of the seal in the source's log
/// @param newest an upper bound for the versions' timestamps
/// @param horizon versions that were overwritten before it may be missing
/// @param tombstones the range deletions that still hide some of the versions, in log order
public record Parcel(
    Command.Seal seal,
    long slot,
    Timestamp newest,
    Timestamp horizon,
    boolean hasLifetimes,
    List<Tombstone> tombstones) {
  private static final int TOMBSTONES_MAX = 100_000;

  /// The part of a range tombstone within the keys.
  ///
  /// @param hasSkipped whether a sweep may have skipped keys (rule X13)
  public record Tombstone(KeyRange range, Timestamp ts, KeyRange unswept, boolean hasSkipped) {
    private static Tombstone read(Decoder in) {
      return new Tombstone(in.range(), in.timestamp(), in.range(), in.flag());
    }

    private void write(Encoder out) {
      out.range(range).timestamp(ts).range(unswept).flag(hasSkipped);
    }
  }

  public Parcel {
    tombstones = List.copyOf(tombstones);
  }

  public long id() {
    return seal.id();
  }

  public KeyRange keys() {
    return seal.keys();
  }

  public static Parcel read(Decoder in) {
    return new Parcel(
        readSeal(in),
        in.u63(),
        in.timestamp(),
        in.timestamp(),
        in.flag(),
        in.list(TOMBSTONES_MAX, Tombstone::read));
  }

  public void write(Encoder out) {
    writeSeal(seal, out);
    out.i64(slot).timestamp(newest).timestamp(horizon).flag(hasLifetimes);
    out.list(tombstones, Tombstone::write);
  }

  public static Command.Seal readSeal(Decoder in) {
    return new Command.Seal(in.i64(), new ShardId(in.i32()), in.i32(), in.range());
  }

  public static void writeSeal(Command.Seal seal, Encoder out) {
    out.i64(seal.id()).i32(seal.target().number()).i32(seal.migrations()).range(seal.keys());
  }
}
