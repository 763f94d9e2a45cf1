package meridian.federation.replica;

import java.util.OptionalLong;
import meridian.node.Now;
import meridian.storage.StateExtent;

/// Brings a damaged replica up to a state that its peers still have, so that they can repair it
/// (rule D18). Certified blocks need no validation, so the replica applies them without its damaged
/// data. Meanwhile it neither votes nor serves reads.
final class DamagedCatchUp {
  /// After this many catch-ups whose repair has stalled, only a transfer can help.
  static final int ATTEMPTS_MAX = 3;

  private static final long STALL_MICROS = 20_000_000;

  /// A shard that logs no checkpoint within this time may need this replica for a quorum.
  private static final long CHECKPOINT_MICROS = 3_000_000;

  enum Progress {
    RUNNING,

    /// Too few peers are reachable for any repair or transfer.
    ISOLATED,

    /// Peers are ahead, but supply no blocks.
    STALLED
  }

  private final StateExtent damage;
  private final int attempt;
  private long height = -1;
  private long advancedMicros;
  private OptionalLong caughtUpMicros = OptionalLong.empty();

  DamagedCatchUp(StateExtent damage, int attempt) {
    this.damage = damage;
    this.attempt = attempt;
  }

  /// Freezes the replica's state once it has caught up. Call it only while no flush is in progress.
  Progress advance(RunningReplica replica, Now now) {
    long micros = now.monotonicMicros();
    long applied = replica.agreement().applied().height();
    long wanted = replica.agreement().peerHeight();
    if (applied > height) {
      height = applied;
      advancedMicros = micros;
    }
    if (caughtUpMicros.isPresent()) {
      if (micros - caughtUpMicros.getAsLong() >= CHECKPOINT_MICROS) {
        replica.freeze();
      }
    } else if (0 < wanted && wanted <= applied) {
      caughtUpMicros = OptionalLong.of(micros);
      replica.requestCheckpoint(now);
    } else if (micros - advancedMicros > STALL_MICROS) {
      return wanted == 0 ? Progress.ISOLATED : Progress.STALLED;
    }
    return Progress.RUNNING;
  }

  StateExtent damage() {
    return damage;
  }

  int attempt() {
    return attempt;
  }
}
