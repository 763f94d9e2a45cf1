package meridian.participant;

import meridian.log.Configuration;
import meridian.model.Cessions;
import meridian.model.ShardId;
import meridian.model.ShardMap;

/// Recognizes a withdrawal that only a rebuild may have chosen (rule N22). A deposed leader may
/// have logged it while the other members ceded the keys.
final class UnconfirmedWithdrawal {
  private UnconfirmedWithdrawal() {}

  /// Whether the applied map of a shard that was just rebuilt ends with its own withdrawal, and its
  /// node knows that from no other source.
  static boolean ends(ShardMap applied, ShardId shard, Configuration present, ShardMap known) {
    Cessions logged = applied.cessions();
    return present.isRebuilt()
        && logged.plan().isEmpty()
        && logged
            .last()
            .filter(made -> made.isWithdrawal() && made.from().equals(shard))
            .isPresent()
        && !logged.equals(known.cessions());
  }
}
