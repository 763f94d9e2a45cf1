package meridian.runtime.grpc;

import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.identity.NodeRejectedException;
import meridian.model.NodeId;
import meridian.runtime.PeerRefusal;
import meridian.storage.StoreUnusable;

/// Detects from peers' refusals that this process must stop: its node number is already running, or
/// its cluster file differs from theirs. The checks end once any stream has opened.
final class MisconfigurationDetector {
  /// How long a peer must keep refusing this process as a duplicate before it stops. After a quick
  /// restart, a peer notices within this time that the previous process is gone.
  static final long DUPLICATE_NANOS = 5_000_000_000L;

  private final NodeId self;
  private final boolean isNew;
  private final SortedSet<NodeId> withOtherFile = new TreeSet<>();
  private final SortedMap<NodeId, Long> duplicateSinceNanos = new TreeMap<>();
  private boolean hasOpenedStream;

  /// Creates the detector of a starting node.
  ///
  /// @param isNew whether the disk is empty. A server with data keeps running when others refuse
  ///   its cluster file, since theirs may be the wrong one
  MisconfigurationDetector(NodeId self, boolean isNew) {
    this.self = self;
    this.isNew = isNew;
  }

  void streamOpened() {
    hasOpenedStream = true;
  }

  /// Records a failed attempt to open a stream to a server.
  ///
  /// @param dialled how many servers this node dials
  /// @return why this process must stop, or empty if it may run
  Optional<RuntimeException> failed(
      NodeId server, PeerRefusal.Reason why, int dialled, long nowNanos) {
    withOtherFile.remove(server);
    if (why == PeerRefusal.Reason.RUNNING_TWICE && !hasOpenedStream) {
      return nowNanos - duplicateSinceNanos.computeIfAbsent(server, any -> nowNanos)
              < DUPLICATE_NANOS
          ? Optional.empty()
          : Optional.of(
              new NodeRejectedException(
                  NodeRejectedException.Reason.DUPLICATE,
                  ("%s reports that %s is running already. If this data directory is a copy, delete"
                          + " it: it lacks what the original has promised since.")
                      .formatted(server, self)));
    }
    duplicateSinceNanos.remove(server);
    if (why == PeerRefusal.Reason.OTHER_CLUSTER_FILE) {
      withOtherFile.add(server);
    }
    return isNew && !hasOpenedStream && 2 * withOtherFile.size() > dialled + 1
        ? Optional.of(
            new StoreUnusable(
                "%s and %s %s. Start %s with theirs, and with a new data directory."
                    .formatted(self, withOtherFile, Handshake.OTHER_FILE, self)))
        : Optional.empty();
  }
}
