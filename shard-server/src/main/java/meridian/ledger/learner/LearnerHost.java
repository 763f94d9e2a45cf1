package meridian.ledger.learner;

import java.util.Optional;
import java.util.function.Consumer;
import meridian.ledger.dispersal.ShareRequest;

/// A learner's network and log. Each request gets exactly one callback after the call has returned.
/// The answer is empty after a failure or a timeout.
public interface LearnerHost extends LearnerLog {
  void requestOffer(String address, Consumer<Optional<byte[]>> callback);

  void requestShare(String address, ShareRequest request, Consumer<Optional<byte[]>> callback);
}
