package meridian.participant.group;

import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.AbortReason;
import meridian.model.Loops;
import meridian.model.TxnPart;
import meridian.validation.RebuildCountCodec;

/// Marks and checks the slot numbers that read replies carry, and that clients return with their
/// commits. A rebuilt shard reuses slot numbers, so validating a read from before the rebuild could
/// miss a write. To detect such reads, the upper bits of the number hold how often the shard had
/// been rebuilt at the time of the read (rule N14).
public final class RebuiltShardReadGuard {
  public static final AbortReason LOST =
      AbortReason.of(
          AbortReason.Kind.TOO_OLD, "it read before the shard was rebuilt: run it again");

  private RebuiltShardReadGuard() {}

  /// Returns the slot number for a read reply, marked with the ballot's rebuild count.
  public static long marked(long slot, Ballot ballot) {
    return RebuildCountCodec.with(rebuilds(ballot), slot);
  }

  /// Returns whether any of the part's reads has a different rebuild count than this replica's log,
  /// and so cannot be validated here.
  public static boolean areLost(TxnPart part, Group group) {
    long present = rebuilds(group.logBallot());
    return Loops.any(
        part.reads(), read -> !read.isAtVote() && RebuildCountCodec.of(read.slot()) != present);
  }

  private static long rebuilds(Ballot ballot) {
    return Configuration.rebuilds(ballot.configuration());
  }
}
