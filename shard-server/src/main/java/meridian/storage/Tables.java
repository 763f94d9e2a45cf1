package meridian.storage;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import meridian.log.Ballot;
import meridian.log.Electorate;
import meridian.log.LeaderlessState;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnPart;

/// Everything of a shard's applied state that is not a version or an outcome; small, and written
/// whole with each flush and sent with each snapshot.
///
/// @param slot the last slot applied
/// @param origin the ballot that put the entry there
/// @param prepared undecided transactions, by slot of their prepare
/// @param floors what committed readers have seen: a write there needs a larger timestamp (rule K1)
/// @param ctsMax the largest timestamp of anything that was prepared or committed here
/// @param horizonSlot versions overwritten, and deletions made, at or before it may be gone
/// @param horizon as of this timestamp, and of any later one, nothing is gone
/// @param wholeFromSlot a state as of an earlier slot is a snapshot still being pieced together
/// @param hasLifetimes whether the shard has ever stored a value with a lifetime
/// @param chain present once the shard keeps a ledger
/// @param leaderless present during a leaderless period
public record Tables(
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
    Optional<ChainState> chain,
    Optional<LeaderlessState> leaderless) {
  /// The field headers of an encoded read, write or participant.
  private static final long ELEMENT_OVERHEAD_BYTES = 16;

  /// The id, timestamps and hash of an encoded part. A program needs less.
  private static final long HEADER_BYTES = 128;

  /// A transaction that has voted YES and waits for its decision.
  public record Prepared(long slot, TxnPart part, Timestamp ts) {}

  /// A committed reader has seen this range as of a timestamp.
  public record Floor(KeyRange range, Timestamp ts) {}

  /// Of a shard that has never stored a lifetime.
  public Tables(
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
      Optional<ShardMap> map) {
    this(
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
        false,
        List.of(),
        Optional.empty());
  }

  /// Of a leader-based shard.
  public Tables(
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
      Optional<ChainState> chain) {
    this(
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
        chain,
        Optional.empty());
  }

  public Tables {
    prepared = List.copyOf(prepared);
    floors = List.copyOf(floors);
    tombstones = List.copyOf(tombstones);
    resolved = java.util.Collections.unmodifiableSortedMap(new java.util.TreeMap<>(resolved));
  }

  /// About how many bytes the undecided transactions, floors and range tombstones take. The rest is
  /// small.
  public long sizeBytes() {
    long bytes = prepared.stream().mapToLong(one -> sizeBytes(one.part())).sum();
    for (Floor floor : floors) {
      KeyRange range = floor.range();
      bytes += (long) Long.BYTES + range.start().size() + range.end().map(Key::size).orElse(0);
    }
    return bytes
        + tombstones.stream().map(RangeTombstone::range).mapToLong(RangeTombstone::sizeBytes).sum();
  }

  /// The most that an undecided part takes. Each list element counts with its framing, so a bound
  /// on bytes also keeps a message within the number of elements that its receiver accepts (rule
  /// M8).
  public static long sizeBytes(TxnPart part) {
    long elements = (long) part.participants().size() + part.reads().size() + part.writes().size();
    for (BatchedProgram program : part.programs()) {
      elements += program.participants().size();
    }
    return part.sizeBytes()
        + ELEMENT_OVERHEAD_BYTES * elements
        + HEADER_BYTES * (1 + part.programs().size());
  }

  /// Whether the stored rows show this slot and no later one.
  public boolean isWhole() {
    return slot >= wholeFromSlot;
  }

  /// The same, of a state that is whole only from a slot on.
  public Tables withWholeFrom(long wholeFrom) {
    return new Tables(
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
        Math.max(wholeFromSlot, wholeFrom),
        map,
        hasLifetimes,
        tombstones,
        chain,
        leaderless);
  }

  /// The same, of a state that has lost what was overwritten before a timestamp.
  public Tables withHorizon(Timestamp lost) {
    return new Tables(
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
        Timestamp.max(horizon, lost),
        wholeFromSlot,
        map,
        hasLifetimes,
        tombstones,
        chain,
        leaderless);
  }

  /// The state before the first slot.
  public static Tables empty() {
    return new Tables(
        0,
        Ballot.ZERO,
        Ballot.ZERO,
        Electorate.EMPTY,
        List.of(),
        List.of(),
        Timestamp.ZERO,
        Timestamp.ZERO,
        Timestamp.ZERO,
        new java.util.TreeMap<>(),
        0,
        Timestamp.ZERO,
        0,
        Optional.empty());
  }
}
