package meridian.storage.tables;

import java.util.List;
import java.util.Optional;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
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
