package meridian.participant;

import meridian.log.Ballot;
import meridian.log.Configuration;
import meridian.model.AbortReason;
import meridian.model.Loops;
import meridian.model.TxnPart;
import meridian.storage.Feature;
import meridian.validation.SlotMarks;

/// The slots that pages name, and that clients return with their commits. A rebuilt group fills
/// slots again, so the upper bits count the rebuilds before the state that was read (rule N14).
final class ReadSlots {
  static final AbortReason LOST =
      AbortReason.of(
          AbortReason.Kind.TOO_OLD, "it read before the shard was rebuilt: run it again");

  private ReadSlots() {}

  /// What a page names for a slot of a ballot's log.
  static long marked(long slot, Ballot ballot, Group group) {
    return group.isInUse(Feature.REBUILD_MARKS) ? SlotMarks.with(rebuilds(ballot), slot) : slot;
  }

  /// Whether a part has read another history than that of this replica's log.
  static boolean areLost(TxnPart part, Group group) {
    long present = rebuilds(group.logBallot());
    return Loops.any(
        part.reads(),
        read -> {
          long mark = SlotMarks.of(read.slot());
          // Servers of an earlier release mark nothing.
          return !read.isAtVote()
              && mark != present
              && (mark > 0 || group.isInUse(Feature.REBUILD_MARKS));
        });
  }

  private static long rebuilds(Ballot ballot) {
    return Configuration.rebuilds(ballot.configuration());
  }
}
