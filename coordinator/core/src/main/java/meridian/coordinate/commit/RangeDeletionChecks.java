package meridian.coordinate.commit;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import meridian.model.Complaint;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.ReservedKeys;
import meridian.model.Write;
import meridian.state.RangeMaxima;
import meridian.txn.ClientMessage;

/// Rejects range deletions that are malformed, cover reserved keys, or that shards could not
/// validate or apply correctly (rule X15).
public final class RangeDeletionChecks {
  private RangeDeletionChecks() {}

  public static boolean deletesRange(ClientMessage.Request request) {
    return request instanceof ClientMessage.Commit commit
        && !Write.deletedRanges(commit.writes()).isEmpty();
  }

  static Optional<Complaint> complaint(ClientMessage.Commit commit) {
    if (!Loops.any(Write.unlessBlock(commit.writes()), Write.DeleteRange.class::isInstance)) {
      return Optional.empty();
    }
    List<KeyRange> ranges = Write.deletedRanges(commit.writes());
    if (Write.ofSingleKeys(commit.writes()).stream().anyMatch(Write.DeleteRange.class::isInstance)
        || !areAscending(ranges)) {
      return Optional.of(
          Complaint.invalid(
              "deleted ranges must precede other writes, in key order, and be neither empty nor overlapping"));
    }
    // Under snapshot isolation, a shard would have to scan each deleted range for writes since the
    // snapshot.
    if (commit.isolation().isSnapshot()) {
      return Optional.of(
          Complaint.invalid(
              "a transaction that reads at a snapshot isolation level cannot delete a range: use serializable"));
    }
    return Complaint.aboutDeletedRanges(ranges.size())
        .or(() -> ranges.stream().flatMap(range -> complaint(range).stream()).findFirst())
        .or(() -> aboutAdditions(commit.writes(), ranges));
  }

  /// Rejects an addition to a key in a range that the same transaction deletes, since the shard
  /// would add to the deleted value.
  private static Optional<Complaint> aboutAdditions(List<Write> writes, List<KeyRange> deleted) {

    Predicate<Key> isDeleted = RangeMaxima.union(deleted.stream());
    return writes.stream()
        .filter(write -> write instanceof Write.Add && isDeleted.test(write.key()))
        .findFirst()
        .map(
            add ->
                Complaint.invalid(
                    "the transaction adds to "
                        + add.key()
                        + " in a range that it deletes: put the number instead"));
  }

  private static Optional<Complaint> complaint(KeyRange range) {
    return Complaint.about(new Write.DeleteRange(range))
        .or(() -> ReservedKeys.complaintAboutDeleting(range));
  }

  private static boolean areAscending(List<KeyRange> ranges) {
    return ranges.stream().noneMatch(KeyRange::isEmpty)
        && IntStream.range(1, ranges.size())
            .noneMatch(i -> ranges.get(i - 1).isBelowEnd(ranges.get(i).start()));
  }
}
