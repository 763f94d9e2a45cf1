package meridian.shard.transfer;

import static meridian.shard.transfer.SnapshotSender.UNAVAILABLE_SLOT;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.entry.Ballot;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;

/// Brings a replica whose log is too far behind up to date, by copying a peer's state in chunks
/// while both keep running.
///
/// The sender keeps no frozen snapshot. The shard metadata is as of slot S; the rows come from the
/// sender's latest flush, so they are as of S or later. Versions are immutable, so a later row only
/// anticipates the log after S. The state is complete once the newest slot that any chunk reflected
/// has been applied. A transfer can resume from its cursor at any replica whose log still reaches
/// back to S, so the nearest is asked first.
public final class SnapshotReceiver {
  /// How many chunks the sender may send beyond the requested one. This allows 40 MB/s at a round
  /// trip of 100 ms.
  private static final int CHUNKS_AHEAD = 3;

  private static final long RETRY_MICROS = 1_000_000;

  /// How long a chunk may queue behind other large messages: a stream's whole backlog at 2 MB/s.
  private static final long QUEUE_MICROS_MAX = 25_000_000;

  /// The delay before retrying a nearby replica that lacked the snapshot. It may have flushed more
  /// by then.
  private static final long NEAR_MICROS = 5_000_000;

  /// A sender repairs its damage, or declares a gap, in less time than this.
  private static final long STALLED_MICROS = 60_000_000;

  /// A transfer that this replica is receiving.
  private static final class Incoming {
    final ShardMetadata tables;

    /// The last slot that this replica had applied when the transfer began.
    final long applied;

    /// The replica that offered the snapshot, normally the leader.
    NodeId offeredBy;

    /// The replica to ask for the next chunk.
    NodeId source;

    /// When to try the nearest replica again.
    long nearMicros;

    Ballot ballot;
    StateMessage.Cursor cursor = new StateMessage.Cursor.Keys(Key.EMPTY);

    /// Whether a chunk is being flushed. `next` is then the cursor after it, or empty after the
    /// last chunk.
    boolean storing;

    Optional<StateMessage.Cursor> next = Optional.empty();

    /// Whether that chunk is older than some rows that it may replace.
    boolean isRewinding;

    /// Chunks that arrived early, in order of arrival.
    final List<StateMessage.SnapshotChunk> ahead = new ArrayList<>();

    long askedMicros;

    /// When to request the chunk again.
    long retryMicros;

    Incoming(ShardMetadata tables, long applied, NodeId source, Ballot ballot) {
      this.applied = applied;
      this.tables = tables;
      this.offeredBy = source;
      this.source = source;
      this.ballot = ballot;
    }
  }

  /// The furthest position of all transfers that began at one applied slot, and when it was
  /// reached.
  private record Reach(long applied, StateMessage.Cursor cursor, long micros) {}

  private final ShardId shard;
  private final Supplier<Optional<NodeId>> nearest;

  private Optional<Incoming> incoming = Optional.empty();
  private Optional<Reach> reach = Optional.empty();

  /// Creates the snapshot receiver of one replica.
  ///
  /// @param nearest supplies the nearest other replica, if one is known
  public SnapshotReceiver(ShardId shard, Supplier<Optional<NodeId>> nearest) {
    this.shard = shard;
    this.nearest = nearest;
  }

  public boolean isReceiving() {
    return incoming.isPresent();
  }

  /// Whether the chunk that is being stored may remove rows of later slots. The log must then wait,
  /// since replay skips a write whose version is stored (rule M5).
  public boolean isRewinding() {
    return incoming.filter(running -> running.storing && running.isRewinding).isPresent();
  }

  /// Whether a transfer is in progress, and this replica has applied no log entry since it began.
  public boolean isNeededAt(long applied) {
    return incoming.filter(running -> applied <= running.applied).isPresent();
  }

  /// Handles a snapshot offer: starts a transfer, or resumes the current one from the offering
  /// replica.
  public void onOffer(
      StateMessage.SnapshotOffer m, NodeId from, long applied, Now now, Effects out) {
    if (incoming.isPresent() && !incoming.get().storing) {
      Incoming running = incoming.get();
      // Use the offer's ballot in further requests. Chunks echo that ballot, and are dropped if it
      // appears to predate a rebuild (rule N13).
      running.ballot = m.ballot();
      boolean stuck = now.monotonicMicros() > running.retryMicros;
      if (running.tables.slot() <= applied) {
        incoming = Optional.empty();
      } else if (stuck || !running.offeredBy.equals(from)) {
        running.offeredBy = from;
        running.source = from;
        ask(running, running.cursor, now, out);
      }
    }
    if (incoming.isEmpty() && m.tables().slot() > applied) {
      incoming = Optional.of(new Incoming(m.tables(), applied, from, m.ballot()));
      if (reach.filter(known -> known.applied == applied).isEmpty()) {
        reach = Optional.of(new Reach(applied, incoming.get().cursor, now.monotonicMicros()));
      }
      ask(incoming.get(), incoming.get().cursor, now, out);
    }
  }

  /// Whether transfers have stopped at one position for so long that no sender seems able to pass
  /// it.
  public boolean isStalled(Now now) {
    return incoming.filter(running -> !running.storing).isPresent()
        && !incoming.get().cursor.isBefore(reach.orElseThrow().cursor)
        && now.monotonicMicros() - reach.orElseThrow().micros > STALLED_MICROS;
  }

  /// Turns to a later leader, as if it had repeated the offer.
  public void follow(Ballot leading) {
    incoming
        .filter(running -> running.ballot.isBelow(leading))
        .ifPresent(
            running -> {
              running.ballot = leading;
              running.offeredBy = leading.leader();
            });
  }

  private void ask(Incoming running, StateMessage.Cursor from, Now now, Effects out) {
    running.askedMicros = now.monotonicMicros();
    running.retryMicros = running.askedMicros + RETRY_MICROS;
    if (now.monotonicMicros() >= running.nearMicros) {
      running.nearMicros = now.monotonicMicros() + NEAR_MICROS;
      running.source = nearest.get().orElse(running.offeredBy);
    }
    out.send(
        running.source,
        new StateMessage.SnapshotFetch(
            shard,
            running.ballot,
            running.tables.slot(),
            from,
            CHUNKS_AHEAD,
            // The leader may have the rows that a nearby replica lacks (rule M32).
            running.source.equals(running.offeredBy)));
  }

  /// Postpones the retry while a large message from the source is arriving. It may be the awaited
  /// chunk or delay it, and another request would add more chunks to the same queue (rule P10).
  public void receiving(NodeId from, Now now) {
    incoming
        .filter(running -> running.source.equals(from))
        .filter(running -> now.monotonicMicros() - running.askedMicros < QUEUE_MICROS_MAX)
        .ifPresent(running -> running.retryMicros = now.monotonicMicros() + RETRY_MICROS);
  }

  /// Whether `m` is a refusal from a former source. A nearby replica keeps less of the log than the
  /// leader, so its refusal must not cancel a transfer from the leader (rule M13).
  public boolean isLateRefusal(StateMessage.SnapshotChunk m, NodeId from) {
    return m.sentAtSlot() == UNAVAILABLE_SLOT
        && incoming.filter(running -> !from.equals(running.source)).isPresent();
  }

  /// Handles a chunk. The caller writes the returned flush, and calls `stored` once it is durable.
  public Optional<StateFlush> onChunk(
      StateMessage.SnapshotChunk m,
      ShardState shardState,
      ShardMetadata flushedTables,
      Now now,
      Effects out) {
    if (incoming.isEmpty() || m.slot() != incoming.get().tables.slot()) {
      return Optional.empty();
    }
    Incoming running = incoming.get();
    if (running.storing || !m.after().equals(running.cursor)) {
      running.ahead.add(m);
      if (running.ahead.size() > 1 + CHUNKS_AHEAD) {
        running.ahead.removeFirst();
      }
      return Optional.empty();
    }
    if (m.sentAtSlot() == UNAVAILABLE_SLOT) {
      if (running.source.equals(running.offeredBy)) {
        incoming = Optional.empty();
      } else {
        running.source = running.offeredBy;
        ask(running, running.cursor, now, out);
      }
      return Optional.empty();
    }
    if (m.gap().filter(gap -> gap.slot() > running.tables.slot()).isPresent()) {
      // Replay could not add to a counter in the gap, so wait for the offer of a later snapshot.
      incoming = Optional.empty();
      return Optional.empty();
    }
    running.storing = true;
    m.next()
        .filter(next -> reach.orElseThrow().cursor.isBefore(next))
        .ifPresent(
            next -> reach = Optional.of(new Reach(running.applied, next, now.monotonicMicros())));
    running.next = m.next();
    running.isRewinding = m.sentAtSlot() < shardState.wholeFromSlot();
    // The shard state keeps the highest slot and horizon over all chunks, earlier transfers and
    // repairs.
    shardState.markPartialUntil(Math.max(running.tables.slot(), m.sentAtSlot()));
    shardState.raiseHorizon(m.horizon());
    running.next.ifPresent(from -> ask(running, from, now, out));
    ShardMetadata tables =
        (running.next.isPresent() ? flushedTables : running.tables)
            .withWholeFrom(shardState.wholeFromSlot())
            .withHorizon(shardState.horizon());
    return Optional.of(
        m.gap().isPresent() ? m.supplementing(flushedTables, tables) : m.flushWith(tables));
  }

  /// Records that the flush from `onChunk` is durable.
  ///
  /// @return whether this was the last chunk
  public boolean stored() {
    Incoming running = incoming.orElseThrow();
    running.storing = false;
    if (running.next.isPresent()) {
      running.cursor = running.next.get();
      return false;
    }
    incoming = Optional.empty();
    return true;
  }

  /// Removes and returns the next chunk, if it arrived while the previous one was being stored.
  public Optional<StateMessage.SnapshotChunk> takeAhead() {
    if (incoming.isEmpty()) {
      return Optional.empty();
    }
    Incoming running = incoming.get();
    Optional<StateMessage.SnapshotChunk> taken =
        running.ahead.stream().filter(m -> m.after().equals(running.cursor)).findFirst();
    running.ahead.removeIf(m -> m.after().equals(running.cursor));
    return taken;
  }

  /// Abandons the transfer, unless a chunk is being flushed.
  public void abandon() {
    incoming = incoming.filter(running -> running.storing);
  }

  /// Abandons the transfer if this replica has applied log entries since it began. That happens,
  /// for example, if a late offer started it just after the previous transfer had finished. A
  /// transfer blocks flushes, so if it continued, everything applied from the leader's log archive
  /// would accumulate in memory (rule M13).
  public void yieldToLog(long applied) {
    if (!isNeededAt(applied)) {
      abandon();
    }
  }

  /// Requests an overdue chunk again, or abandons a transfer that the log has made unnecessary.
  public void tick(long applied, Now now, Effects out) {
    yieldToLog(applied);
    if (incoming.isEmpty() || incoming.get().storing) {
      return;
    }
    if (now.monotonicMicros() > incoming.get().retryMicros) {
      incoming.get().source = incoming.get().offeredBy;
      ask(incoming.get(), incoming.get().cursor, now, out);
    }
  }
}
