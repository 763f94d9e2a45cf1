package meridian.shard;

import static meridian.shard.PieceSender.NOT_TO_BE_HAD;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import meridian.ledger.Ledger;
import meridian.ledger.StateMessage;
import meridian.log.Ballot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StatePiece;
import meridian.storage.StateReader;
import meridian.storage.Tables;
import meridian.storage.Version;

/// Brings a replica up to date whose log is too far behind: the state is copied piece by piece
/// while both sides go on.
///
/// There is no frozen snapshot that the sender would have to keep. The tables are as of slot S; the
/// rows are whatever the sender has flushed when it is asked, so as of S or later. Versions are
/// facts that never change, so a row from later than S only shows early what the log after S is
/// going to say, and the state counts as whole once the newest slot that any row showed has been
/// applied. A transfer is resumed from the cursor, at any replica whose log still reaches back to
/// S; so the nearest is asked first.
final class Transfer {
  /// So many pieces may come beyond the one that was asked for. Over 100 ms that allows 40 MB a
  /// second.
  private static final int PIECES_AHEAD = 3;

  /// How much of this replica's own state is looked at for a piece, so that a place where much was
  /// deleted is got over in several steps.
  private static final long LOOK_BYTES_MAX = 4 * PieceSender.CHUNK_BYTES_MAX;

  private static final long RETRY_MICROS = 1_000_000;

  /// How long a near replica is left alone that did not have the snapshot. It may have flushed more
  /// by then.
  private static final long NEAR_MICROS = 5_000_000;

  /// A transfer that this replica is receiving.
  private static final class Incoming {
    final Tables tables;

    /// The leader, as a rule.
    NodeId offeredBy;

    /// Who is asked for the next piece.
    NodeId source;

    /// When a nearer one is to be tried.
    long nearMicros;

    Ballot ballot;
    StateMessage.Cursor cursor = new StateMessage.Cursor.Keys(Key.EMPTY);

    /// The newest slot that any row showed.
    long wholeFrom;

    /// A piece is on its way to disk; set to the cursor after it, or to nothing after the last.
    boolean storing;

    Optional<StateMessage.Cursor> next = Optional.empty();

    /// Pieces that have come before their turn, in the order in which they did.
    final List<StateMessage.SnapshotChunk> ahead = new ArrayList<>();

    long askedMicros;

    Incoming(Tables tables, long wholeFrom, NodeId source, Ballot ballot) {
      this.tables = tables;
      this.offeredBy = source;
      this.source = source;
      this.ballot = ballot;
      this.wholeFrom = Math.max(wholeFrom, Math.max(tables.slot(), tables.wholeFromSlot()));
    }
  }

  private final ShardId shard;
  private final StateReader state;
  private final Supplier<Optional<NodeId>> nearest;

  private Optional<Incoming> incoming = Optional.empty();

  /// @param nearest the nearest other replica, as far as that is known
  Transfer(ShardId shard, StateReader state, Supplier<Optional<NodeId>> nearest) {
    this.shard = shard;
    this.state = state;
    this.nearest = nearest;
  }

  boolean isReceiving() {
    return incoming.isPresent();
  }

  /// A snapshot is to be had: starts on it, or goes on with the one under way from another source.
  ///
  /// @param wholeFrom the newest slot that pieces of earlier transfers showed here
  void onOffer(
      StateMessage.SnapshotOffer m,
      NodeId from,
      long applied,
      long wholeFrom,
      Now now,
      Effects out) {
    if (incoming.isPresent() && !incoming.get().storing) {
      Incoming running = incoming.get();
      boolean stuck = now.monotonicMicros() - running.askedMicros > RETRY_MICROS;
      if (running.tables.slot() <= applied) {
        incoming = Optional.empty();
      } else if (stuck || !running.offeredBy.equals(from)) {
        running.offeredBy = from;
        running.source = from;
        running.ballot = m.ballot();
        ask(running, running.cursor, now, out);
      }
    }
    if (incoming.isEmpty() && m.tables().slot() > applied) {
      incoming = Optional.of(new Incoming(m.tables(), wholeFrom, from, m.ballot()));
      ask(incoming.get(), incoming.get().cursor, now, out);
    }
  }

  private void ask(Incoming running, StateMessage.Cursor from, Now now, Effects out) {
    running.askedMicros = now.monotonicMicros();
    if (now.monotonicMicros() >= running.nearMicros) {
      running.nearMicros = now.monotonicMicros() + NEAR_MICROS;
      running.source = nearest.get().orElse(running.offeredBy);
    }
    out.send(
        running.source,
        new StateMessage.SnapshotFetch(
            shard, running.ballot, running.tables.slot(), from, PIECES_AHEAD));
  }

  /// A piece has arrived. The caller brings what is returned to disk, and calls `stored` when it
  /// is.
  ///
  /// @throws meridian.storage.CorruptRecord if a version in its place is stored damaged; nothing
  ///   has changed then, and the piece is asked for again
  Optional<StateFlush> onChunk(
      StateMessage.SnapshotChunk m, Ledger ledger, Tables flushedTables, Now now, Effects out) {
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
    Optional<StateMessage.Cursor> next = m.next();
    List<SnapshotRow> rows = new ArrayList<>(m.rows());
    if (m.after() instanceof StateMessage.Cursor.Keys from) {
      rows.removeIf(row -> row.key().equals(from.from()) && isCollected(row, from.atMost()));
      KeyRange covered = covered(from, next);
      StatePiece own = state.piece(shard, covered, Timestamp.MAX, LOOK_BYTES_MAX);
      if (!own.isLast()) {
        Key rest = own.rows().getLast().key().next();
        covered = KeyRange.of(covered.start(), rest);
        next = Optional.of(new StateMessage.Cursor.Keys(rest));
        rows.removeIf(row -> row.key().compareTo(rest) >= 0);
      }
      rows.addAll(deletions(own.rows(), m, running));
    }
    running.storing = true;
    running.next = next;
    running.wholeFrom = Math.max(running.wholeFrom, m.sentAtSlot());
    ledger.pieceTogether(running.wholeFrom);
    next.ifPresent(from -> ask(running, from, now, out));
    Tables tables = next.isPresent() ? flushedTables : running.tables;
    return Optional.of(
        new StateFlush(
            shard, rows, m.outcomes(), List.of(), tables.withWholeFrom(running.wholeFrom)));
  }

  /// Whether what a row goes on with is gone already: a deletion that nobody will ask about any
  /// more does not wait for the versions below it, which must not come back without it.
  private boolean isCollected(SnapshotRow row, Timestamp atMost) {
    return !atMost.equals(Timestamp.MAX)
        && state
            .version(shard, row.key(), Timestamp.MAX)
            .filter(newest -> newest.ts().isAfter(row.versions().getFirst().ts()))
            .isEmpty();
  }

  /// The keys that a piece tells all of, or at least their newest version. The key in whose middle
  /// it begins is the business of the piece before.
  private static KeyRange covered(
      StateMessage.Cursor.Keys from, Optional<StateMessage.Cursor> next) {
    Key start = from.atMost().equals(Timestamp.MAX) ? from.from() : from.from().next();
    return next.isPresent() && next.get() instanceof StateMessage.Cursor.Keys rest
        ? KeyRange.of(start, rest.from().next())
        : KeyRange.from(start);
  }

  /// Keys that have a value here and are not in the piece, which covers their place: they were
  /// deleted, and even the deletion has been forgotten where the piece comes from, so it was made
  /// before that one's horizon. The slot that is given to it must not be later, or transactions
  /// that read the key as absent would look outdated. A key that an earlier transfer has brought
  /// from a later state is none of these: the log will get there.
  private static List<SnapshotRow> deletions(
      List<SnapshotRow> own, StateMessage.SnapshotChunk m, Incoming running) {
    TreeSet<Key> sent = new TreeSet<>();
    m.rows().forEach(row -> sent.add(row.key()));
    List<SnapshotRow> gone = new ArrayList<>();
    for (SnapshotRow row : own) {
      Version newest = row.versions().getFirst();
      boolean isGone = newest.value().isPresent() && !sent.contains(row.key());
      if (isGone && newest.slot() <= m.sentAtSlot()) {
        long slot = Math.max(newest.slot(), running.tables.horizonSlot());
        var deletion = new Version(newest.ts().next(), slot, Optional.empty());
        gone.add(new SnapshotRow(row.key(), List.of(deletion)));
      }
    }
    return gone;
  }

  /// What `onChunk` returned is durable.
  ///
  /// @return the tables that the state now has, if this was the last piece
  Optional<Tables> stored() {
    Incoming running = incoming.orElseThrow();
    running.storing = false;
    if (running.next.isPresent()) {
      running.cursor = running.next.get();
      return Optional.empty();
    }
    incoming = Optional.empty();
    return Optional.of(running.tables.withWholeFrom(running.wholeFrom));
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

  /// Asks again for a piece that does not come; gives a transfer up that has been overtaken.
  void tick(long applied, Now now, Effects out) {
    if (incoming.isEmpty() || incoming.get().storing) {
      return;
    }
    if (incoming.get().tables.slot() <= applied) {
      incoming = Optional.empty();
    } else if (now.monotonicMicros() - incoming.get().askedMicros > RETRY_MICROS) {
      incoming.get().source = incoming.get().offeredBy;
      ask(incoming.get(), incoming.get().cursor, now, out);
    }
  }
}
