package meridian.gateway.kv;

import com.google.protobuf.Message;
import java.util.Optional;
import java.util.function.Supplier;

/// Decides what becomes of calls while the gateway's nodes are cut off from their cluster, so that
/// callers need not wait for a timeout before they try another gateway (rule C22). Thread-safe.
record CutOffGuard(Supplier<Optional<String>> whyCutOff) {
  /// Returns the failure of calls that have had no effect, if the gateway is cut off.
  Optional<CallFailure> refusal() {
    return whyCutOff
        .get()
        .map(why -> new CallFailure(FailureReason.UNAVAILABLE, why + "; use another gateway"));
  }

  /// Throws unless a new request can be served.
  void check(Message request) {
    Optional<CallFailure> refusal = refusal();
    if (refusal.isPresent() && !isLocal(request)) {
      throw refusal.get();
    }
  }

  /// Returns the early answer to a running call, if the caller can send it again elsewhere. A write
  /// without a request ID keeps waiting, since only its end yields an outcome or a token for it.
  static Optional<CallFailure> interruption(Rpc rpc, Message request, CallFailure refusal) {
    if (isLocal(request)
        || (rpc.isWrite() && MessageFields.text(request, "request_id").isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        isRead(request)
            ? refusal
            : new CallFailure(
                    FailureReason.OUTCOME_UNKNOWN,
                    "the request may or may not have taken effect: " + refusal.getMessage())
                .resendable());
  }

  private static boolean isRead(Message request) {
    return request.getDescriptorForType().findFieldByName("reads") != null;
  }

  /// Whether the nearest replica may be able to answer alone.
  private static boolean isLocal(Message request) {
    return isRead(request)
        && MessageFields.text(request, "reads")
            .filter(mode -> !mode.equalsIgnoreCase("strict"))
            .isPresent();
  }
}
