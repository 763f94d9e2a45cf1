package meridian.identity;

import meridian.model.NodeId;

/// A node must stop because its cluster does not admit it. The message names the remedy.

public final class NodeRejectedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public enum Reason {
    /// The disk is empty, and the server's number belongs to the disk that was lost.
    EMPTY_DISK,

    /// The disk is empty, and the disk that was lost had the only replica of a shard.
    SHARD_LOST,

    /// Another disk has taken the server's number.
    SUPERSEDED,

    /// Another process is running under the same number.
    DUPLICATE,

    RETIRED,

    /// The cluster was recovered without this server.
    FENCED,

    /// A peer has seen a later state of this data directory.
    OLD_COPY,

    /// A peer is outside the [SupportWindow].
    UNSUPPORTED_UPGRADE,

    /// A coordinator's cluster is gone, and its servers belong to a new one, or to a new epoch.
    OTHER_CLUSTER
  }

  private final Reason reason;

  public NodeRejectedException(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  static NodeRejectedException fenced(NodeId self) {
    return self.isServer()
        ? new NodeRejectedException(
            Reason.FENCED,
            ("%s is fenced: the cluster was recovered without it. Its data directory may hold commits that the"
                    + " recovery has lost, so move it away. Then start the server with an empty one and --replaces auto."
                    + " If that recovery was abandoned, stop its servers instead, and run `meridian offline unfence` here.")
                .formatted(self))
        : new NodeRejectedException(
            Reason.OTHER_CLUSTER,
            "This coordinator is fenced: the cluster was recovered since it started. Start it again.");
  }

  static NodeRejectedException oldCopy(NodeId self) {
    return new NodeRejectedException(
        Reason.OLD_COPY,
        ("The data directory of %s is an old copy: a peer has seen a later state of it. Start the server with"
                + " its current directory, or with an empty one and --replaces auto."
                + " If no other server has its data, see `meridian offline accept-copy --help`.")
            .formatted(self));
  }
}
