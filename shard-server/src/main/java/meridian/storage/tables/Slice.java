package meridian.storage.tables;

import java.util.List;
import java.util.Optional;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.storage.RangeTombstone;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;
import meridian.storage.StateGap;

/// The rows of a table within a span.
///
/// @param bytes an estimate of their size
record Slice(Table table, RowSpan span, long bytes) {
  /// Returns this slice's share of one of the table's totals.
  double shareOf(long total) {
    return (double) total * bytes / table.bytes();
  }

  Slice attachedAt(long slot) {
    return new Slice(table.attachedAt(slot), span, bytes);
  }

  Slice withGap(Optional<StateGap.Bound> bound) {
    return new Slice(table.withGap(bound), span, bytes);
  }

  /// Returns what remains of this slice, which lies within a tombstone's range, without the
  /// versions that the tombstone hides. A gap becomes ordinary damage, since the rows of a replica
  /// that could fill it may include those versions (rule M39).
  Optional<Slice> purged(RangeTombstone tombstone) {
    long ts = tombstone.ts().packed();
    boolean isHidden =
        table.tsMax() < ts
            || (!table.isStandIn() && table.slotMax() < tombstone.slot())
            || table.gap().filter(bound -> bound.slot() < tombstone.slot()).isPresent();
    if (isHidden) {
      return Optional.empty();
    }
    Table rest =
        table.withGap(Optional.empty()).withTimestamps(Math.max(ts, table.tsMin()), table.tsMax());
    // The size of the rest is unknown. A compaction rewrites a slice that is smaller than its
    // table.
    return Optional.of(new Slice(rest, span, rest.equals(table) ? bytes : Math.ceilDiv(bytes, 2)));
  }

  boolean isGap() {
    return table.gap().isPresent();
  }

  static Slice read(Decoder in) {
    return new Slice(Table.read(in), new RowSpan(readPosition(in), readPosition(in)), in.u63());
  }

  private static RowPosition readPosition(Decoder in) {
    return new RowPosition(Key.wrap(in.bytes(RowPosition.END.key().size())), in.timestamp());
  }

  void write(Encoder out) {
    table.write(out);
    for (RowPosition bound : List.of(span.from(), span.to())) {
      out.bytes(bound.key().unsafeBytes()).timestamp(bound.ts());
    }
    out.i64(bytes);
  }
}
