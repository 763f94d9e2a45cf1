package meridian.participant.vote;

import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.model.TxnPart;

/// Converts log entries to the votes that replicas report to coordinators.
public final class Votes {
  private Votes() {}

  /// Returns the vote in an entry, if it has one.
  public static Optional<CoordinatorMessage.Vote> of(LogEntry entry) {
    return switch (entry.command()) {
      case Command.Prepare p -> Optional.of(of(entry, p.part(), yes(p, false)));
      case Command.OnePhase o ->
          Optional.of(of(entry, o.part(), new CoordinatorMessage.Choice.Done(o.ts())));
      case Command.Fence f ->
          Optional.of(
              new CoordinatorMessage.Vote(
                  entry.slot(), f.txn(), 0, new CoordinatorMessage.Choice.No(f.reason())));
      case Command.CommitBatch batch -> throw batch.unexpected();
      case Command.Decide _ -> Optional.empty();
      case Command.OfGroup g -> Optional.empty();
    };
  }

  /// Marks a leader's YES as also counting on the fast path (rule L3).
  static CoordinatorMessage.Vote fast(CoordinatorMessage.Vote vote) {
    return vote.choice() instanceof CoordinatorMessage.Choice.Yes yes
        ? new CoordinatorMessage.Vote(
            vote.slot(), vote.txn(), vote.hash(), new CoordinatorMessage.Choice.Yes(yes.ts(), true))
        : vote;
  }

  /// Returns an elector's fast-path vote, which has no slot.
  static CoordinatorMessage.Vote tentative(TxnPart part) {
    return new CoordinatorMessage.Vote(
        0, part.txn(), part.hash(), new CoordinatorMessage.Choice.Tentative(part.ts()));
  }

  private static CoordinatorMessage.Choice yes(Command.Prepare prepare, boolean fast) {
    return new CoordinatorMessage.Choice.Yes(prepare.ts(), fast);
  }

  private static CoordinatorMessage.Vote of(
      LogEntry entry, TxnPart part, CoordinatorMessage.Choice choice) {
    return new CoordinatorMessage.Vote(entry.slot(), part.txn(), part.hash(), choice);
  }

  /// The transaction that an entry votes on.
  public static Optional<TxnId> txn(LogEntry entry) {
    return entry.command() instanceof Command.Vote vote
        ? Optional.of(vote.txn())
        : Optional.empty();
  }

  /// Returns the coordinator that counts an entry's vote, or `NONE` if the entry is not a vote.
  public static NodeId coordinator(LogEntry entry) {
    return entry.command() instanceof Command.Vote vote ? vote.coordinator() : NodeId.NONE;
  }
}
