package meridian.runtime.grpc;

import java.util.Optional;
import java.util.stream.Stream;
import meridian.runtime.PeerRefusal;
import meridian.runtime.PeerRefusal.Reason;

/// Decodes the end of a stream: the gRPC status carries the message, and a trailer the reason.
final class PeerRefusalCodec {
  static final String TRAILER = "meridian-refusal-reason";

  private PeerRefusalCodec() {}

  /// A reason of a later release counts as [Reason#OTHER].
  static PeerRefusal decode(Optional<String> trailer, String message) {
    return new PeerRefusal(
        trailer.map(PeerRefusalCodec::named).orElseGet(() -> ofPreviousRelease(message)), message);
  }

  private static Reason named(String name) {
    return Stream.of(Reason.values())
        .filter(known -> known.name().equals(name))
        .findFirst()
        .orElse(Reason.OTHER);
  }

  /// A node of release 0.5.0 sends only a message. It also matches these texts, so servers keep
  /// them for as long as they admit that release.
  private static Reason ofPreviousRelease(String message) {
    if (message.contains("is running twice")) {
      return Reason.RUNNING_TWICE;
    } else if (message.contains("were started with different cluster files")) {
      return Reason.OTHER_CLUSTER_FILE;
    } else if (message.equals("another node of its server has answered")) {
      return Reason.OTHER_NODE;
    }
    return message.contains("with --cluster and --node, on an empty disk if necessary")
        ? Reason.NEEDS_FOUNDER
        : Reason.OTHER;
  }
}
