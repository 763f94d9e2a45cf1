package meridian.shard.transfer;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Settings;
import meridian.state.StateMessage;
import meridian.storage.ShardMetadata;
import meridian.storage.StateExtent;
import meridian.storage.StateGap;
import meridian.storage.StateReader;

/// Sends a replica's flushed state to peers in chunks; see [SnapshotReceiver].
///
/// The receiver learns a chunk's cursor only from the previous chunk. To carry several per round
/// trip, the sender therefore sends ahead of the last request, up to the receiver's window.
public final class SnapshotSender {
  private static final long CHUNK_BYTES_MAX = 1024 * 1024;

  /// The value of `sentAtSlot` that marks a refusal. An ordinary empty chunk would mean that there
  /// are no keys.
  static final long UNAVAILABLE_SLOT = 0;

  private static final long RETAIN_MICROS = 10_000_000;

  /// The maximum number of chunks read for one request. Reading more would delay the node's
  /// clients.
  private static final int CHUNKS_PER_FETCH_MAX = 2;

  /// Offers up to this size are not rate-limited: they are repeated whenever a follower needs one.
  private static final long LARGE_OFFER_BYTES = 64 * 1024;

  /// Large offers use at most `1 / LINK_SHARES` of a slow link's bandwidth.
  private static final long LINK_SHARES = 3;

  /// The state of a transfer to one follower.
  ///
  /// @param slot the snapshot's slot
  /// @param outcomeLast the newest outcome that was stored when this sender joined the transfer.
  ///   Later ones are in the log after `slot` (rule M13)
  /// @param unasked the cursors of the chunks that were sent ahead and not yet requested, in order
  /// @param next the cursor of the first unsent chunk, if any
  private record Outgoing(
      long slot,
      Optional<TxnId> outcomeLast,
      long askedMicros,
      List<StateMessage.Cursor> unasked,
      Optional<StateMessage.Cursor> next) {}

  private final ShardId shard;
  private final StateReader state;
  private final ChunkReader chunks;
  private final SortedMap<NodeId, Outgoing> outgoing = new TreeMap<>();

  /// For each follower that got a large offer, the earliest time of the next.
  private final SortedMap<NodeId, Long> nextOfferMicros = new TreeMap<>();

  private long tickMicros;

  public SnapshotSender(ShardId shard, StateReader state, long pieceBytes) {
    this.shard = shard;
    this.state = state;
    this.chunks = new ChunkReader(shard, state, pieceBytes);
  }

  /// Returns the chunk size. The receiver stores each chunk in one flush, so the flush size limits
  /// it.
  public static long pieceBytes(long flushBytes) {
    return Math.clamp(flushBytes, 1, CHUNK_BYTES_MAX);
  }

  /// The last slot that may be cut from the log without spoiling a transfer.
  public long cutThroughMax(Now now) {
    outgoing.values().removeIf(o -> now.monotonicMicros() - o.askedMicros() >= RETAIN_MICROS);
    return outgoing.values().stream().mapToLong(Outgoing::slot).min().orElse(Long.MAX_VALUE);
  }

  public void tick(Now now) {
    tickMicros = now.monotonicMicros();
    nextOfferMicros.values().removeIf(micros -> micros <= tickMicros);
  }

  /// Offers the last flushed state to a follower that needs entries already cut from the log. Large
  /// offers are rate-limited: the follower keeps asking during its transfer, and they would crowd
  /// out the chunks (rule P10).
  ///
  /// @param newest the newest configuration that this replica knows
  public void offer(
      NodeId follower, Ballot ballot, ShardMetadata flushed, Configuration newest, Effects out) {
    long bytes = flushed.sizeBytes();
    if (bytes > LARGE_OFFER_BYTES) {
      long pauseMicros = LINK_SHARES * bytes / Settings.SLOW_LINK_BYTES_PER_MICRO;
      if (nextOfferMicros.putIfAbsent(follower, tickMicros + pauseMicros) != null) {
        return;
      }
    }
    Optional<Configuration> told = Optional.of(newest).filter(any -> any.number() > 0);
    List<StateGap.Bound> gaps = state.gaps(shard).stream().map(StateGap::bound).distinct().toList();
    out.send(follower, new StateMessage.SnapshotOffer(shard, ballot, flushed, told, gaps));
  }

  /// Whether an extent overlaps a gap that was declared before a slot.
  public boolean hasGapIn(StateExtent extent, long beforeSlot) {
    return state.gaps(shard).stream()
        .anyMatch(
            gap -> gap.bound().slot() < beforeSlot && ChunkReader.overlap(gap.extent(), extent));
  }

  /// Sends the requested chunk, provided that the log still has the entries after the snapshot.
  ///
  /// @param slotFirst the first slot of the log, including its archive
  /// @throws meridian.storage.CorruptRecord if a version in the chunk is damaged
  public void onFetch(
      StateMessage.SnapshotFetch m, NodeId from, long slotFirst, Now now, Effects out) {
    Optional<ShardMetadata> tables = state.tables(shard);
    if (tables.filter(ShardMetadata::isComplete).isEmpty()) {
      // The stored state is partial, and the receiver would treat missing keys as deleted. It will
      // ask another replica.
      return;
    }
    if (m.slot() > tables.get().slot() || (slotFirst > m.slot() + 1 && !m.isRepair())) {
      // This replica cannot serve a snapshot of that slot.
      out.send(from, refusal(m, m.after(), Optional.empty()));
      return;
    }
    if (m.isRepair()) {
      var _ = send(m, m.after(), state.newestOutcome(shard), from, out);
      return;
    }
    Optional<Outgoing> running =
        Optional.ofNullable(outgoing.get(from)).filter(any -> any.slot() == m.slot());
    Optional<TxnId> outcomeLast =
        running.map(Outgoing::outcomeLast).orElseGet(() -> state.newestOutcome(shard));
    Optional<Outgoing> before = running.filter(any -> any.unasked().contains(m.after()));
    // Register the transfer first, so that the log is retained even while damage prevents reading
    // the chunk.
    outgoing.put(
        from,
        new Outgoing(m.slot(), outcomeLast, now.monotonicMicros(), List.of(), Optional.empty()));
    // A second request for a chunk means that it was lost. It is then no longer in `unasked`, and
    // is resent.
    List<StateMessage.Cursor> unasked =
        new ArrayList<>(before.map(Outgoing::unasked).orElse(List.of()));
    unasked.subList(0, unasked.indexOf(m.after()) + 1).clear();
    Optional<StateMessage.Cursor> next =
        before.isPresent() ? before.get().next() : send(m, m.after(), outcomeLast, from, out);
    int sent = before.isPresent() ? 0 : 1;
    for (;
        sent < CHUNKS_PER_FETCH_MAX && next.isPresent() && unasked.size() < m.piecesAhead();
        sent++) {
      StateMessage.Cursor begin = next.get();
      next = send(m, begin, outcomeLast, from, out);
      unasked.add(begin);
    }
    outgoing.put(from, new Outgoing(m.slot(), outcomeLast, now.monotonicMicros(), unasked, next));
  }

  /// Sends the chunk that starts at a cursor.
  ///
  /// @return the cursor of the next chunk, if there is one
  private Optional<StateMessage.Cursor> send(
      StateMessage.SnapshotFetch m,
      StateMessage.Cursor begin,
      Optional<TxnId> outcomeLast,
      NodeId to,
      Effects out) {
    ConsistentStateRead<ChunkReader.Content> read =
        ConsistentStateRead.of(state, shard, () -> read(m, begin, outcomeLast));
    StateMessage.SnapshotChunk chunk = chunk(m, begin, read.tables(), read.result());
    out.send(to, chunk);
    return chunk.next();
  }

  private ChunkReader.Content read(
      StateMessage.SnapshotFetch m, StateMessage.Cursor begin, Optional<TxnId> outcomeLast) {
    if (m.isRepair()) {
      return chunks.readUpToDamage(begin, outcomeLast);
    }
    return m.acceptsGaps()
        ? chunks.readPastGaps(begin, outcomeLast)
        : chunks.read(begin, outcomeLast);
  }

  /// Tells a peer that its repair starts within this replica's damage, and where that ends.
  public void refuseRepair(
      StateMessage.SnapshotFetch m, StateExtent damaged, NodeId to, Effects out) {
    out.send(to, refusal(m, m.after(), StateMessage.Cursor.after(damaged)));
  }

  /// Builds a chunk message, or a refusal if the stored state is partial.
  ///
  /// @param tables the metadata of the flush that was read. A repair may have raised its horizon
  ///   above the log's, or made the state partial since the request arrived
  private StateMessage.SnapshotChunk chunk(
      StateMessage.SnapshotFetch m,
      StateMessage.Cursor begin,
      ShardMetadata tables,
      ChunkReader.Content content) {
    if (!tables.isComplete()) {
      return refusal(m, begin, Optional.empty());
    }
    return new StateMessage.SnapshotChunk(
        shard,
        m.ballot(),
        m.slot(),
        begin,
        tables.slot(),
        content.rows(),
        content.outcomes(),
        content.next(),
        tables.horizon(),
        content.gap());
  }

  private StateMessage.SnapshotChunk refusal(
      StateMessage.SnapshotFetch m, StateMessage.Cursor begin, Optional<StateMessage.Cursor> next) {
    return new StateMessage.SnapshotChunk(
        shard, m.ballot(), m.slot(), begin, UNAVAILABLE_SLOT, List.of(), List.of(), next);
  }
}
