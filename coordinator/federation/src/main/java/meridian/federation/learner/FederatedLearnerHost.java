package meridian.federation.learner;

import java.util.Optional;
import java.util.function.Consumer;
import meridian.federation.archive.ChainPage;
import meridian.federation.audit.ConfigurationHistory;
import meridian.ledger.learner.LearnerLog;
import meridian.model.ShardId;

/// The network and log of a federation's learner. Each request gets exactly one callback after the
/// call has returned. The answer is empty after a failure or a timeout.
public interface FederatedLearnerHost extends LearnerLog {
  /// Asks for an encoded [ConfigurationHistory].
  void requestConfigurations(String address, Consumer<Optional<byte[]>> callback);

  /// Asks for an encoded [ChainPage]. The answer is also empty if the server lacks the block.
  void requestBlocks(String address, ShardId shard, long from, Consumer<Optional<byte[]>> callback);
}
