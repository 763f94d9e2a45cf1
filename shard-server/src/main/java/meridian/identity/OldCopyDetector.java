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
  /// How long a run's first mark waits for absent peers. One of them may expose this directory as a
  /// copy, whose mark would then make the others refuse the original.
  private static final int PROBATION_SECONDS = 10;

  private final SortedMap<Long, Mark> seen = new TreeMap<>();
  private final SortedMap<Long, Mark> contradicted = new TreeMap<>();
  private DiskHistory own = DiskHistory.NONE;
  private int probationSeconds = PROBATION_SECONDS;

  /// Records a history that is on this server's disk.
  public void stored(DiskHistory history) {
    own = history.withOthers(contradicted);
    history.others().forEach(seen::putIfAbsent);
  }

  /// Lets time pass, and returns whether this run may store marks. Time without a peer does not
  /// count: the server has made no promise to another then, and has met none that could expose it.
  boolean endsProbation(int seconds, int admittedPeers, int absentPeers) {
    if (absentPeers == 0) {
      probationSeconds = 0;
    } else if (admittedPeers > 0) {
      probationSeconds = Math.max(0, probationSeconds - seconds);
    }
    return probationSeconds == 0;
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
    }
  }

  /// Remembers a peer's last mark. One that is not admitted promises nothing to this node, so a
  /// directory without its mark is no worse.
  void onAdmitted(Greeting theirs) {
    theirs
        .history()
        .last()
        .ifPresent(
            mark ->
                seen.merge(
                    theirs.identity().disk(),
                    mark,
                    BinaryOperator.maxBy(Comparator.comparingLong(Mark::count))));
  }
}
