package meridian.learner;

import java.util.Optional;
import java.util.function.Consumer;
import meridian.dispersal.ShareRequest;

/// A learner's network and log. Each request gets exactly one callback after the call has returned.
/// The answer is empty after a failure or a timeout.
public interface LearnerHost {
  void requestOffer(String address, Consumer<Optional<byte[]>> callback);

  void requestShare(String address, ShareRequest request, Consumer<Optional<byte[]>> callback);

  /// A server has sent data that no correct server sends.
  void faulty(String server, String evidence);

  /// Something may keep the learner from advancing. Repeated while it lasts.
  void warn(String subject, String problem);
}
