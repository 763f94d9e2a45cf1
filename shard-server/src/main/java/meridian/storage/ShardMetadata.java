package meridian.storage;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.entry.Electorate;
import meridian.entry.LeaderlessState;
import meridian.entry.Stage;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnPart;

/// A shard's applied state other than versions and outcomes. It is small, and is written in full
/// with each flush and sent with each snapshot. The stored format calls it the shard's *tables*.
///
/// @param slot the last slot applied
/// @param origin the ballot in which that slot's entry was proposed
/// @param prepared the undecided transactions, ordered by the slot of their prepare
/// @param floors the timestamps of committed reads by range; a write there needs a higher one, or
///   snapshots would show effects before causes (rule K1)
/// @param ctsMax the highest timestamp that this shard has prepared or committed
/// @param horizonSlot versions overwritten, and deletions made, at or before this slot may have
///   been collected
/// @param horizon the earliest timestamp at which the state can still be read
/// @param wholeFromSlot the state is partial until this slot has been applied
/// @param hasLifetimes whether the shard has ever stored a value with a lifetime
/// @param attachedSeal the source's slot of the parcel that the open migration has attached, or
///   zero (rule H17)
/// @param attachedSlot this shard's slot of its last attachment, or zero
/// @param chain present once the shard keeps a ledger
/// @param leaderless present during a leaderless period
public record ShardMetadata(
    long slot,
    Ballot origin,
    Ballot barrier,
    Electorate electorate,
    List<Prepared> prepared,
    List<Floor> floors,
    Timestamp closedTimestamp,
    Timestamp ctsMax,
    Timestamp watermark,
    SortedMap<ShardId, Timestamp> resolved,
    long horizonSlot,
    Timestamp horizon,
    long wholeFromSlot,
    Optional<ShardMap> map,
    boolean hasLifetimes,
    List<RangeTombstone> tombstones,
    long attachedSeal,
    long attachedSlot,
    Optional<ChainState> chain,
    Optional<LeaderlessState> leaderless,
    List<Stage> stages) {
  /// The size of the field headers of an encoded read, write or participant.
  private static final long ELEMENT_OVERHEAD_BYTES = 16;

  /// The size of an encoded part's id, timestamps and hash. It also bounds the size of a program's
  /// header.
  private static final long HEADER_BYTES = 128;

  /// A transaction that has voted YES and waits for its decision.
  public record Prepared(long slot, TxnPart part, Timestamp ts) {}

  /// The timestamp of a committed read of a range, which later writes to the range must exceed.
  public record Floor(KeyRange range, Timestamp ts) {}

  public ShardMetadata {
    prepared = List.copyOf(prepared);
    floors = List.copyOf(floors);
    tombstones = List.copyOf(tombstones);
    stages = List.copyOf(stages);
    resolved = Collections.unmodifiableSortedMap(new TreeMap<>(resolved));
  }

  /// Returns the approximate size of the undecided transactions, per-range read timestamps and
  /// range tombstones. The rest is small.
  public long sizeBytes() {
    long bytes = prepared.stream().mapToLong(one -> sizeBytes(one.part())).sum();
    for (Floor floor : floors) {
      KeyRange range = floor.range();
      bytes += (long) Long.BYTES + range.start().size() + range.end().map(Key::size).orElse(0);
    }
    return bytes
        + tombstones.stream().map(RangeTombstone::range).mapToLong(RangeTombstone::sizeBytes).sum();
  }

  /// Returns an upper bound of an undecided part's encoded size. Each list element counts with its
  /// framing, so a byte limit also keeps a message within its receiver's element limit (rule M8).
  public static long sizeBytes(TxnPart part) {
    long elements = (long) part.participants().size() + part.reads().size() + part.writes().size();
    for (BatchedProgram program : part.programs()) {
      elements += program.participants().size();
    }
    return part.sizeBytes()
        + Loops.sum(part.authors(), user -> ELEMENT_OVERHEAD_BYTES + user.length())
        + ELEMENT_OVERHEAD_BYTES * elements
        + HEADER_BYTES * (1 + part.programs().size());
  }

  /// Whether the state is complete: the stored rows reflect this slot and no later one.
  public boolean isComplete() {
    return slot >= wholeFromSlot;
  }

  /// Returns a copy whose state is partial at least until slot `wholeFrom` has been applied.
  public ShardMetadata withWholeFrom(long wholeFrom) {
    return toBuilder().wholeFromSlot(Math.max(wholeFromSlot, wholeFrom)).build();
  }

  /// Returns a copy whose horizon is at least `lost`.
  public ShardMetadata withHorizon(Timestamp lost) {
    return toBuilder().horizon(Timestamp.max(horizon, lost)).build();
  }

  /// The state before the first slot.
  public static ShardMetadata empty() {
    return builder().build();
  }

  /// Returns a builder that starts with the state before the first slot.
  public static Builder builder() {
    return new Builder();
  }

  /// Returns a builder that starts with these values.
  public Builder toBuilder() {
    var copy = new Builder();
    copy.slot = slot;
    copy.origin = origin;
    copy.barrier = barrier;
    copy.electorate = electorate;
    copy.prepared = prepared;
    copy.floors = floors;
    copy.closedTimestamp = closedTimestamp;
    copy.ctsMax = ctsMax;
    copy.watermark = watermark;
    copy.resolved = resolved;
    copy.horizonSlot = horizonSlot;
    copy.horizon = horizon;
    copy.wholeFromSlot = wholeFromSlot;
    copy.map = map;
    copy.hasLifetimes = hasLifetimes;
    copy.tombstones = tombstones;
    copy.attachedSeal = attachedSeal;
    copy.attachedSlot = attachedSlot;
    copy.chain = chain;
    copy.leaderless = leaderless;
    copy.stages = stages;
    return copy;
  }

  /// A builder, which avoids mixing up the many constructor arguments of the same type.
  public static final class Builder {
    private long slot;
    private Ballot origin = Ballot.ZERO;
    private Ballot barrier = Ballot.ZERO;
    private Electorate electorate = Electorate.EMPTY;
    private List<Prepared> prepared = List.of();
    private List<Floor> floors = List.of();
    private Timestamp closedTimestamp = Timestamp.ZERO;
    private Timestamp ctsMax = Timestamp.ZERO;
    private Timestamp watermark = Timestamp.ZERO;
    private SortedMap<ShardId, Timestamp> resolved = Collections.emptySortedMap();
    private long horizonSlot;
    private Timestamp horizon = Timestamp.ZERO;
    private long wholeFromSlot;
    private Optional<ShardMap> map = Optional.empty();
    private boolean hasLifetimes;
    private List<RangeTombstone> tombstones = List.of();
    private long attachedSeal;
    private long attachedSlot;
    private Optional<ChainState> chain = Optional.empty();
    private Optional<LeaderlessState> leaderless = Optional.empty();
    private List<Stage> stages = List.of();

    private Builder() {}

    public Builder slot(long value) {
      slot = value;
      return this;
    }

    public Builder origin(Ballot value) {
      origin = value;
      return this;
    }

    public Builder barrier(Ballot value) {
      barrier = value;
      return this;
    }

    public Builder electorate(Electorate value) {
      electorate = value;
      return this;
    }

    public Builder prepared(List<Prepared> value) {
      prepared = value;
      return this;
    }

    public Builder floors(List<Floor> value) {
      floors = value;
      return this;
    }

    public Builder closedTimestamp(Timestamp value) {
      closedTimestamp = value;
      return this;
    }

    public Builder ctsMax(Timestamp value) {
      ctsMax = value;
      return this;
    }

    public Builder watermark(Timestamp value) {
      watermark = value;
      return this;
    }

    public Builder resolved(SortedMap<ShardId, Timestamp> value) {
      resolved = value;
      return this;
    }

    public Builder horizonSlot(long value) {
      horizonSlot = value;
      return this;
    }

    public Builder horizon(Timestamp value) {
      horizon = value;
      return this;
    }

    public Builder stages(List<Stage> value) {
      stages = value;
      return this;
    }

    public Builder wholeFromSlot(long value) {
      wholeFromSlot = value;
      return this;
    }

    public ShardMetadata build() {
      return new ShardMetadata(
          slot,
          origin,
          barrier,
          electorate,
          prepared,
          floors,
          closedTimestamp,
          ctsMax,
          watermark,
          resolved,
          horizonSlot,
          horizon,
          wholeFromSlot,
          map,
          hasLifetimes,
          tombstones,
          attachedSeal,
          attachedSlot,
          chain,
          leaderless,
          stages);
    }
  }
}
