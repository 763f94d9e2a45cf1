package meridian.participant.migration;

import java.util.Optional;
import meridian.commit.ParticipantMessage.KeysCopied;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.storage.Feature;

/// Sends the checkpoints of one copy to the source's replicas (rule H21). Chunks can overtake each
/// other, so a checkpoint waits until the target has applied all that were sent before it.
final class CopyAnnouncer {
  private static final long INTERVAL_MICROS = 1_000_000;

  private final Group group;
  private final MigrationTargetClient targetClient;
  private Optional<KeysCopied> waiting = Optional.empty();
  private long takenMicros;

  CopyAnnouncer(Group group, MigrationTargetClient targetClient, Now now) {
    this.group = group;
    this.targetClient = targetClient;
    this.takenMicros = now.monotonicMicros();
  }

  /// Takes or sends a checkpoint, if one is due. All of the copier's chunks must have been sent.
  void tick(MigrationCopier copier, int migrations, Now now, Effects out) {
    if (waiting.isEmpty()
        && now.monotonicMicros() >= takenMicros + INTERVAL_MICROS
        && group.isInUse(Feature.VERSION_6)) {
      waiting = Optional.of(copier.checkpoint(migrations));
      takenMicros = now.monotonicMicros();
    }
    if (waiting.isPresent() && targetClient.isAnsweredThrough(takenMicros)) {
      KeysCopied checkpoint = waiting.get();
      group.configuration().members().forEach(member -> out.send(member, checkpoint));
      waiting = Optional.empty();
    }
  }
}
