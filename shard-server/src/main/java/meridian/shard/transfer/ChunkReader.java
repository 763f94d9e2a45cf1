package meridian.shard.transfer;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.state.StateMessage.Cursor;
import meridian.storage.CorruptRecord;
import meridian.storage.RowSpan;
import meridian.storage.SnapshotRow;
import meridian.storage.StateChunk;
import meridian.storage.StateExtent;
import meridian.storage.StateGap;
import meridian.storage.StateReader;
import meridian.storage.TxnRecord;

/// Reads the content of a transfer's chunks from the stored state.
record ChunkReader(ShardId shard, StateReader state, long chunkBytes) {
  /// The maximum number of transaction outcomes in a chunk. It is large because a busy shard has
  /// millions, and a round trip carries only a few chunks (rule M13).
  private static final int OUTCOMES_PER_CHUNK = 8_000;

  /// @param next the cursor of the following chunk, if there is one
  /// @param gap the bound of the gaps in which the chunk lies
  record Content(
      List<SnapshotRow> rows,
      List<TxnRecord> outcomes,
      Optional<Cursor> next,
      Optional<StateGap.Bound> gap) {
    static Content empty(Optional<Cursor> next) {
      return new Content(List.of(), List.of(), next, Optional.empty());
    }
  }

  /// Reads the chunk that starts at a cursor.
  ///
  /// @param outcomeLast no chunk starts at or after this outcome
  /// @throws CorruptRecord if the chunk starts with damage
  Content read(Cursor begin, Optional<TxnId> outcomeLast) {
    return switch (begin) {
      case Cursor.Keys keys -> {
        StateChunk piece =
            state.piece(shard, KeyRange.from(keys.from()), keys.atMost(), chunkBytes);
        Cursor next = piece.isLast() ? Cursor.Outcomes.ALL : Cursor.Keys.after(piece);
        yield new Content(piece.rows(), List.of(), Optional.of(next), Optional.empty());
      }
      case Cursor.Outcomes(TxnId after) -> {
        boolean isDone = outcomeLast.filter(last -> last.compareTo(after) > 0).isEmpty();
        List<TxnRecord> outcomes = isDone ? List.of() : outcomesAfter(state, after);
        yield outcomes.isEmpty()
            ? Content.empty(Optional.empty())
            : new Content(List.of(), outcomes, after(outcomes), Optional.empty());
      }
    };
  }

  /// Like [#read], but ends a chunk at the start of damage, and continues through gaps (rule M32).
  Content readPastGaps(Cursor begin, Optional<TxnId> outcomeLast) {
    while (true) {
      List<StateGap> gaps = state.gaps(shard);
      Content content =
          gaps.stream()
              .map(StateGap::extent)
              .filter(extent -> !begin.isBefore(Cursor.before(extent)) && begin.isWithin(extent))
              .findFirst()
              .map(extent -> readWithin(extent, begin, gaps))
              .orElseGet(() -> readUpToDamage(begin, outcomeLast));
      if (state.gaps(shard).equals(gaps)) { // A flush or the scrub may have changed them.
        return content;
      }
    }
  }

  /// Like [#read], but ends a chunk at the start of damage even if no row precedes that.
  Content readUpToDamage(Cursor begin, Optional<TxnId> outcomeLast) {
    try {
      return read(begin, outcomeLast);
    } catch (CorruptRecord damaged) {
      Cursor start = Cursor.before(damaged.extent());
      if (!begin.isBefore(start)) {
        throw damaged;
      }
      return Content.empty(Optional.of(start)); // The read would have returned any earlier row.
    }
  }

  private Content readWithin(StateExtent gap, Cursor begin, List<StateGap> gaps) {
    Optional<StateGap.Bound> bound =
        gaps.stream()
            .filter(other -> overlap(other.extent(), gap))
            .map(StateGap::bound)
            .max(Comparator.comparingLong(StateGap.Bound::slot));
    StateReader intact = state.ignoringGaps();
    if (gap instanceof StateExtent.Versions(RowSpan span) && begin instanceof Cursor.Keys keys) {
      var rest = new KeyRange(keys.from(), span.keys().end());
      StateChunk piece = intact.piece(shard, rest, keys.atMost(), chunkBytes);
      Optional<Cursor> next =
          piece.isLast() ? Cursor.after(gap) : Optional.of(Cursor.Keys.after(piece));
      return new Content(piece.rows(), List.of(), next, bound);
    }
    List<TxnRecord> outcomes =
        outcomesAfter(intact, ((Cursor.Outcomes) begin).after()).stream()
            .takeWhile(outcome -> !isPast(gap, new Cursor.Outcomes(outcome.txn())))
            .toList();
    return new Content(
        List.of(), outcomes, outcomes.isEmpty() ? Cursor.after(gap) : after(outcomes), bound);
  }

  private static boolean isPast(StateExtent extent, Cursor cursor) {
    return Cursor.after(extent).filter(end -> end.isBefore(cursor)).isPresent();
  }

  static boolean overlap(StateExtent a, StateExtent b) {
    Cursor start =
        Cursor.before(a).isBefore(Cursor.before(b)) ? Cursor.before(b) : Cursor.before(a);
    return start.isWithin(a) && start.isWithin(b);
  }

  private List<TxnRecord> outcomesAfter(StateReader reader, TxnId after) {
    return reader.outcomesAfter(shard, Optional.of(after), OUTCOMES_PER_CHUNK, chunkBytes);
  }

  private static Optional<Cursor> after(List<TxnRecord> outcomes) {
    return Optional.of(new Cursor.Outcomes(outcomes.getLast().txn()));
  }
}
