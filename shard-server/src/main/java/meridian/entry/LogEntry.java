package meridian.entry;

import java.util.List;
import meridian.model.Loops;

/// The entry in one slot of a log.
///
/// @param slot counted from 1, without gaps
/// @param origin the ballot whose leader appended the command. Two logs with the same origin in the
///   same slot are equal up to and including it: that leader only appended, and a replica accepts
///   an entry only with all earlier ones (rules P1 and P5).
public record LogEntry(long slot, Ballot origin, Command command) {
  private static final int OVERHEAD_BYTES = 64;

  /// Returns the members of a [Command.CommitBatch] as entries of this slot, or else this entry.
  public List<LogEntry> unbatched() {
    return command instanceof Command.CommitBatch batch
        ? Loops.map(batch.members(), member -> new LogEntry(slot, origin, member))
        : List.of(this);
  }

  /// About how many bytes the entry takes, for batching.
  public long sizeBytes() {
    return sizeBytes(command);
  }

  private static long sizeBytes(Command command) {
    if (command instanceof Command.CommitBatch batch) {
      return Loops.sum(batch.members(), LogEntry::sizeBytes);
    }
    if (command instanceof Command.Yes yes) {
      return OVERHEAD_BYTES
          + yes.part().sizeBytes()
          + yes.inputs().sizeBytes()
          + Loops.sum(yes.part().authors(), String::length);
    }
    return OVERHEAD_BYTES
        + command.inputs().sizeBytes()
        + (command instanceof Command.BaseRows page ? page.sizeBytes() : 0)
        + (command instanceof Command.ClaimTxn claim ? claim.sizeBytes() : 0)
        + (command instanceof Command.OfStage step ? step.sizeBytes() : 0)
        + (command instanceof Command.Sweep sweep ? sweep.sizeBytes() : 0)
        + (command instanceof Command.Import piece ? piece.sizeBytes() : 0);
  }

  /// Estimates how many shard ids the entry contains. [#sizeBytes] does not count them.
  public long shardsNamed() {
    return shardsNamed(command);
  }

  private static long shardsNamed(Command command) {
    return switch (command) {
      case Command.Yes yes ->
          yes.part().participants().size()
              + Loops.sum(yes.part().programs(), one -> one.participants().size());
      case Command.Fence fence -> fence.participants().size();
      case Command.Collect collect -> collect.resolved().size();
      case Command.CommitBatch batch -> Loops.sum(batch.members(), LogEntry::shardsNamed);
      case Command.Decide _, Command.OfGroup _ -> 0;
    };
  }
}
