package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Loops;
import meridian.storage.RowSpan;

/// Slices that do not overlap, in order.
///
/// @param id identifies the run while merges change its slices
record Run(long id, List<Slice> slices) {
  Run {
    slices = slices.stream().sorted(Comparator.comparing(slice -> slice.span().from())).toList();
  }

  long bytes() {
    return Loops.sum(slices, Slice::bytes);
  }

  long max(ToLongFunction<Table> field) {
    return slices.stream().map(Slice::table).mapToLong(field).max().orElse(0);
  }

  /// Returns the slices that overlap a span, which must not be empty.
  List<Slice> overlapping(RowSpan span) {
    int low = 0;
    int high = slices.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (span.from().isBefore(slices.get(middle).span().to())) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    while (high < slices.size() && slices.get(high).span().from().isBefore(span.to())) {
      high++;
    }
    return slices.subList(low, high);
  }

  /// Returns this run without the rows of a span.
  ///
  /// @param clip returns the part of a slice within a span
  Run without(RowSpan span, BiFunction<Slice, RowSpan, Slice> clip) {
    List<Slice> kept = new ArrayList<>();
    for (Slice slice : slices) {
      RowSpan whole = slice.span();
      if (!whole.overlaps(span)) {
        kept.add(slice);
      } else {
        Stream.of(new RowSpan(whole.from(), span.from()), new RowSpan(span.to(), whole.to()))
            .filter(part -> !part.isEmpty())
            .forEach(part -> kept.add(clip.apply(slice, part)));
      }
    }
    return new Run(id, kept);
  }

  Run with(List<Slice> more) {
    return new Run(id, Stream.concat(slices.stream(), more.stream()).toList());
  }

  static Run read(Decoder in) {
    return new Run(in.u63(), in.list(Integer.MAX_VALUE, Slice::read));
  }

  void write(Encoder out) {
    out.i64(id).list(slices, Slice::write);
  }
}
