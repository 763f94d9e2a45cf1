package meridian.participant.migration;

import java.util.Optional;
import meridian.commit.ParticipantMessage.KeysCopied;
import meridian.model.Migrations;

/// What a replica has heard of its shard's copy, so that it can resume the copy as a leader (rule
/// H21). A checkpoint stays true whoever has sent it, and losing one only makes the copy longer.
public final class CopyCheckpoints {
  private Optional<KeysCopied> last = Optional.empty();

  public void on(KeysCopied m) {
    last = Optional.of(m);
  }

  /// Returns the last checkpoint of the open plan.
  Optional<KeysCopied> of(Migrations planned) {
    return last.filter(checkpoint -> checkpoint.migrations() == planned.count());
  }
}
