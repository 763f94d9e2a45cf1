package meridian.participant.vote;

import java.util.Optional;
import meridian.entry.Configuration;
import meridian.entry.Stage;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.participant.group.Group;
import meridian.validation.StageLocks;

/// The checks that stages add to a leader's votes (rules L43 to L46).
public final class StageVotes {
  private static final AbortReason GONE =
      AbortReason.of(
          AbortReason.Kind.RECOVERED,
          "the shard no longer has its staged writes, or another commit has taken them");

  private StageVotes() {}

  /// Returns why a part must get a NO because of a stage, whether its own or another's.
  ///
  /// @throws meridian.storage.CorruptRecord if a staged row is damaged
  static Optional<AbortReason> complaint(TxnPart part, StageLocks locks, Group group) {
    if (locks.contains(part.txn())) {
      return Optional.of(AbortReason.of(AbortReason.Kind.INVALID, "its id is that of a stage"));
    }
    if (part.staged().isEmpty()) {
      return locks.isEmpty()
          ? Optional.empty()
          : locks.lockedAmong(part.writes()).map(StageVotes::lockedAt);
    }
    Write.Staged receipt = part.staged().get();
    boolean isValid =
        part.reads().isEmpty()
            && !part.hasPrograms()
            && locks
                .logged()
                .find(receipt.stage())
                .filter(stage -> stage.isOpen() && !predatesRebuild(stage, group))
                .filter(stage -> stage.receipt().equals(receipt))
                .isPresent();
    return isValid ? Optional.empty() : Optional.of(GONE);
  }

  /// Names no holder, since a stage's id would let another user release it (rule L19).
  public static AbortReason lockedAt(Key key) {
    return AbortReason.at(
        AbortReason.Kind.LOCK_CONFLICT, key, "a large transaction has locked it until its end");
  }

  /// Whether a rebuild may have lost some of a stage's blocks (rule L56).
  public static boolean predatesRebuild(Stage stage, Group group) {
    return stage.rebuilds() != rebuilds(group);
  }

  public static int rebuilds(Group group) {
    return Configuration.rebuilds(group.logBallot().configuration());
  }
}
