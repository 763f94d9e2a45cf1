package meridian.sql.engine.exec;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.catalog.Table.Range;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// Reads ranges of an index.
final class ScanOperator implements Operator {
  private final Relation.Scan scan;
  private final Access access;
  private final List<SearchRanges> searches;

  ScanOperator(Compiler compiler, Relation.Scan scan) {
    ScalarCompiler scalars = compiler.over(List.of());
    List<Type<?>> keyTypes =
        scan.access().index().columns().stream()
            .<Type<?>>map(i -> scan.table().keyType(i).base())
            .toList();
    this.scan = scan;
    this.access = scan.access();
    this.searches =
        access.searches().stream().map(one -> new SearchRanges(one, keyTypes, scalars)).toList();
  }

  @Override
  public Batches open(Frame frame) {
    return Streaming.lazily(() -> read(ranges(frame), frame));
  }

  /// Evaluates the keys.
  List<Range> ranges(Frame frame) {
    var ranges = new ArrayList<Range>();
    searches.forEach(search -> search.addTo(ranges, frame));
    return ranges;
  }

  /// Reads some results of [#ranges], in any order and with any repetitions.
  Batches read(List<Range> ranges, Frame frame) {
    if (!access.hasNullsHighest()) {
      return inIndexOrder(ranges, frame);
    }
    List<List<Range>> parts =
        List.of(
            ranges.stream().map(ScanOperator::withoutNull).toList(),
            ranges.stream().map(ScanOperator::onlyNull).toList());
    Iterator<List<Range>> rest = (access.isReversed() ? parts.reversed() : parts).iterator();
    return Streaming.chain(
        _ -> rest.hasNext() ? Optional.of(inIndexOrder(rest.next(), frame)) : Optional.empty());
  }

  private Batches inIndexOrder(List<Range> ranges, Frame frame) {
    if (ranges.isEmpty()) {
      return _ -> List.of();
    }
    Table table = scan.table();
    return Streaming.checked(
        access.isHomeFirst()
            ? table.readHomeFirst(access.index(), ranges, scan.positions(), frame.context())
            : table.read(
                access.index(), ranges, access.isReversed(), scan.positions(), frame.context()),
        frame);
  }

  private static Range withoutNull(Range range) {
    return new Range(range.prefix(), Optional.of(Table.Bound.ABOVE_NULL), Optional.empty());
  }

  private static Range onlyNull(Range range) {
    var prefix = new ArrayList<@Nullable Object>(range.prefix());
    prefix.add(null);
    return new Range(prefix, Optional.empty(), Optional.empty());
  }
}
