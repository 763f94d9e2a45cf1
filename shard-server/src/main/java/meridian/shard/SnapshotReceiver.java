package meridian.shard;

import static meridian.shard.SnapshotSender.NOT_TO_BE_HAD;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.log.Ballot;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.StateFlush;
import meridian.storage.StateReader;
import meridian.storage.Tables;

/// Brings a replica up to date whose log is too far behind: the state is copied piece by piece
/// while both sides go on.
///
/// There is no frozen snapshot that the sender would have to keep. The tables are as of slot S; the
/// rows are whatever the sender has flushed when it is asked, so as of S or later. Versions are
/// facts that never change, so a row from later than S only shows early what the log after S is
/// going to say, and the state counts as whole once the newest slot that any row showed has been
/// applied. A transfer is resumed from the cursor, at any replica whose log still reaches back to
/// S; so the nearest is asked first.
final class SnapshotReceiver {
  /// So many pieces may come beyond the one that was asked for. Over 100 ms that allows 40 MB a
  /// second.
  private static final int PIECES_AHEAD = 3;

  /// So many pieces' worth of this replica's own state is read for one piece, so that a range in
  /// which much was deleted takes several steps.
  private static final int OWN_PIECES_MAX = 4;

  private static final long RETRY_MICROS = 1_000_000;

  /// How long a piece may queue behind other large messages: a stream's whole backlog at 2 MB/s.
  private static final long QUEUE_MICROS_MAX = 25_000_000;

  /// How long a near replica is left alone that did not have the snapshot. It may have flushed more
  /// by then.
  private static final long NEAR_MICROS = 5_000_000;

  /// A transfer that this replica is receiving.
  private static final class Incoming {
    final Tables tables;

    /// The last slot that this replica had applied when the transfer began.
    final long applied;

    /// The leader, as a rule.
    NodeId offeredBy;

    /// Who is asked for the next piece.
    NodeId source;

    /// When a nearer one is to be tried.
    long nearMicros;

    Ballot ballot;
    StateMessage.Cursor cursor = new StateMessage.Cursor.Keys(Key.EMPTY);

    /// A piece is on its way to disk; set to the cursor after it, or to nothing after the last.
    boolean storing;

    Optional<StateMessage.Cursor> next = Optional.empty();

    /// Pieces that have come before their turn, in the order in which they did.
    final List<StateMessage.SnapshotChunk> ahead = new ArrayList<>();

    long askedMicros;

    /// When the piece is asked for again.
    long retryMicros;

    Incoming(Tables tables, long applied, NodeId source, Ballot ballot) {
      this.applied = applied;
      this.tables = tables;
      this.offeredBy = source;
      this.source = source;
      this.ballot = ballot;
    }
  }

  private final ShardId shard;
  private final PieceMerge merge;
  private final Supplier<Optional<NodeId>> nearest;

  private Optional<Incoming> incoming = Optional.empty();

  /// @param nearest the nearest other replica, as far as that is known
  SnapshotReceiver(
      ShardId shard, StateReader state, long pieceBytes, Supplier<Optional<NodeId>> nearest) {
    this.shard = shard;
    this.merge = new PieceMerge(shard, state, OWN_PIECES_MAX * pieceBytes);
    this.nearest = nearest;
  }

  boolean isReceiving() {
    return incoming.isPresent();
  }

  /// Whether a transfer is under way, and the log has not reached this replica since it began.
  boolean isNeededAt(long applied) {
    return incoming.filter(running -> applied <= running.applied).isPresent();
  }

  /// A snapshot is to be had: starts on it, or goes on with the one under way from another source.
  void onOffer(StateMessage.SnapshotOffer m, NodeId from, long applied, Now now, Effects out) {
    if (incoming.isPresent() && !incoming.get().storing) {
      Incoming running = incoming.get();
      // Pieces repeat the ballot of the request, and a very old one counts as lost (rule N13).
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
      ask(incoming.get(), incoming.get().cursor, now, out);
    }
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
            shard, running.ballot, running.tables.slot(), from, PIECES_AHEAD));
  }

  /// A large message from a node is arriving. It may be the awaited piece, or delay it. A repeated
  /// request would add more pieces to the same queue (rule P10).
  void receiving(NodeId from, Now now) {
    incoming
        .filter(running -> running.source.equals(from))
        .filter(running -> now.monotonicMicros() - running.askedMicros < QUEUE_MICROS_MAX)
        .ifPresent(running -> running.retryMicros = now.monotonicMicros() + RETRY_MICROS);
  }

  /// Whether a replica refuses that is not the source any more. A near replica keeps less of the
  /// log than the leader, and its refusal must not count as the leader's (rule M13).
  boolean isLateRefusal(StateMessage.SnapshotChunk m, NodeId from) {
    return m.sentAtSlot() == NOT_TO_BE_HAD
        && incoming.filter(running -> !from.equals(running.source)).isPresent();
  }

  /// A piece has arrived. The caller brings what is returned to disk, and calls `stored` when it
  /// is.
  ///
  /// @throws meridian.storage.CorruptRecord if a version in its place is stored damaged; nothing
  ///   has changed then, and the piece is asked for again
  Optional<StateFlush> onChunk(
      StateMessage.SnapshotChunk m,
      ShardState shardState,
      Tables flushedTables,
      Now now,
      Effects out) {
    if (incoming.isEmpty() || m.slot() != incoming.get().tables.slot()) {
      return Optional.empty();
    }
    Incoming running = incoming.get();
    if (running.storing || !m.after().equals(running.cursor)) {
      running.ahead.add(m);
      if (running.ahead.size() > 1 + PIECES_AHEAD) {
        running.ahead.removeFirst();
      }
      return Optional.empty();
    }
    if (m.sentAtSlot() == NOT_TO_BE_HAD) {
      if (running.source.equals(running.offeredBy)) {
        incoming = Optional.empty();
      } else {
        running.source = running.offeredBy;
        ask(running, running.cursor, now, out);
      }
      return Optional.empty();
    }
    PieceMerge.Merged merged =
        switch (m.after()) {
          case StateMessage.Cursor.Keys from -> merge.merge(m, from, running.tables.horizonSlot());
          case StateMessage.Cursor.Outcomes outcomes -> new PieceMerge.Merged(List.of(), m.next());
        };
    running.storing = true;
    running.next = merged.next();
    // The shard state gathers both over all pieces, earlier transfers and repairs in between.
    shardState.pieceTogether(Math.max(running.tables.slot(), m.sentAtSlot()));
    shardState.lose(m.horizon());
    running.next.ifPresent(from -> ask(running, from, now, out));
    Tables tables =
        (running.next.isPresent() ? flushedTables : running.tables)
            .withWholeFrom(shardState.wholeFromSlot())
            .withHorizon(shardState.horizon());
    return Optional.of(new StateFlush(shard, merged.rows(), m.outcomes(), List.of(), tables));
  }

  /// What `onChunk` returned is durable.
  ///
  /// @return whether this was the last piece
  boolean stored() {
    Incoming running = incoming.orElseThrow();
    running.storing = false;
    if (running.next.isPresent()) {
      running.cursor = running.next.get();
      return false;
    }
    incoming = Optional.empty();
    return true;
  }

  /// The next piece, if it has come while the last one was stored.
  Optional<StateMessage.SnapshotChunk> takeAhead() {
    if (incoming.isEmpty()) {
      return Optional.empty();
    }
    Incoming running = incoming.get();
    Optional<StateMessage.SnapshotChunk> taken =
        running.ahead.stream().filter(m -> m.after().equals(running.cursor)).findFirst();
    running.ahead.removeIf(m -> m.after().equals(running.cursor));
    return taken;
  }

  /// Gives the transfer up, unless a piece is on its way to disk.
  void abandon() {
    incoming = incoming.filter(running -> running.storing);
  }

  /// Gives the transfer up if the log reaches this replica after all, as when an offer arrives just
  /// after the transfer before. A transfer holds up flushes, so the leader's whole archive would
  /// gather in memory (rule M13).
  void yieldToLog(long applied) {
    if (!isNeededAt(applied)) {
      abandon();
    }
  }

  /// Asks again for a piece that does not come; gives a transfer up that has been overtaken.
  void tick(long applied, Now now, Effects out) {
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
