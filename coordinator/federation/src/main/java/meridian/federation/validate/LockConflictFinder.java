package meridian.federation.validate;

import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.state.RangeMaxima;
import meridian.validation.LockTable;

/// Finds the oldest lock that conflicts with a part. The lock table's own search can cost the
/// product of table size and part size, both of which a faulty member controls.
public final class LockConflictFinder {
  private static final int FEW_KEYS = 16;
  private static final int BYTES_PER_UNIT = 64;

  private LockConflictFinder() {}

  /// Returns the oldest conflicting lock holder, with one conflicting key.
  public static Optional<Map.Entry<TxnId, Key>> oldest(LockTable table, TxnPart part) {
    if (table.isEmpty()) {
      return Optional.empty();
    }
    return isSmall(part)
        ? Optional.ofNullable(table.conflicts(part).firstEntry())
        : scan(table, part);
  }

  /// Estimates how many keys [#oldest] visits.
  public static long cost(LockTable table, TxnPart part) {
    return (long) part.reads().size()
        + part.writes().size()
        + (isSmall(part) ? table.size() / FEW_KEYS : costOfScan(table));
  }

  /// Estimates how many keys a table has.
  static long costOfScan(LockTable table) {
    return table.bytes() / BYTES_PER_UNIT;
  }

  private static boolean isSmall(TxnPart part) {
    return part.reads().size() + part.writes().size() <= FEW_KEYS
        && part.reads().stream().allMatch(read -> read.range().isPoint());
  }

  private static Optional<Map.Entry<TxnId, Key>> scan(LockTable table, TxnPart part) {
    Predicate<Key> isTouched = RangeMaxima.union(part.keys());
    var written = new TreeSet<>(part.writes().stream().map(Write::key).toList());
    var programs = new TreeSet<>(part.programs().stream().map(BatchedProgram::txn).toList());
    for (TxnPart holder : table.inOrderOfAge()) {
      Optional<Key> shared =
          holder.writes().stream()
              .map(Write::key)
              .filter(isTouched)
              .findFirst()
              .or(
                  () ->
                      holder.reads().stream()
                          .flatMap(
                              read ->
                                  Stream.ofNullable(written.ceiling(read.range().start()))
                                      .filter(read.range()::contains))
                          .findFirst())
              .or(
                  () ->
                      holder.programs().stream()
                          .filter(program -> programs.contains(program.txn()))
                          .map(_ -> Key.EMPTY)
                          .findFirst());
      if (shared.isPresent()) {
        return Optional.of(Map.entry(holder.txn(), shared.get()));
      }
    }
    return Optional.empty();
  }
}
