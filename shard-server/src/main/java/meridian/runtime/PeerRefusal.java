package meridian.runtime;

/// Why a stream to another node has ended, or a request to join has failed.
///
/// @param message the explanation for the operator
public record PeerRefusal(Reason reason, String message) {
  /// What the caller acts on. The names are sent to other nodes.
  public enum Reason {
    /// The caller needs no more than the message.
    OTHER,

    /// A process with the caller's node number is already connected.
    RUNNING_TWICE,

    /// The two nodes were started with different cluster files.
    OTHER_CLUSTER_FILE,

    /// The stream has reached the right process, but the wrong node in it.
    OTHER_NODE,

    /// No server can join, because a shard needs a server of the cluster file for its first start.
    NEEDS_FOUNDER
  }

  public static PeerRefusal other(String message) {
    return new PeerRefusal(Reason.OTHER, message);
  }
}
