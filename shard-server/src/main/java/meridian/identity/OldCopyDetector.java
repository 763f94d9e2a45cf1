package meridian.identity;

import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import meridian.identity.DiskHistory.Mark;

/// Recognizes a server that runs on an old copy of its data directory, and so has forgotten
/// promises and votes (rule I9). The process regularly writes [#next] to disk, and then calls
/// [#stored].
public final class OldCopyDetector {
  private final SortedMap<Long, Mark> seen = new TreeMap<>();
  private final SortedMap<Long, Mark> contradicted = new TreeMap<>();
  private DiskHistory own = DiskHistory.NONE;

  /// Records a history that is on this server's disk.
  public void stored(DiskHistory history) {
    own = history.withOthers(contradicted);
    history.others().forEach(seen::putIfAbsent);
  }

  public DiskHistory next() {
    return own.advanced().withOthers(seen);
  }

  /// Returns the history for this node's greetings.
  DiskHistory shown() {
    return own;
  }

  boolean isOldCopy(Greeting theirs) {
    Mark known = seen.get(theirs.identity().disk());
    return known != null && theirs.history().lacks(known);
  }

  /// Whether a peer has seen a later state of this server's disk.
  boolean isExposedBy(Greeting theirs, long ownDisk) {
    Mark known = theirs.history().others().get(ownDisk);
    return known != null && own.lacks(known);
  }

  void onGreeting(Greeting theirs) {
    long disk = theirs.identity().disk();
    if (isOldCopy(theirs)) {
      contradicted.put(disk, seen.get(disk));
      own = own.withOthers(contradicted);
    } else {
      theirs
          .history()
          .last()
          .ifPresent(
              mark ->
                  seen.merge(
                      disk, mark, BinaryOperator.maxBy(Comparator.comparingLong(Mark::count))));
    }
  }
}
