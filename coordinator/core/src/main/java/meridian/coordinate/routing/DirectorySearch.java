package meridian.coordinate.routing;

import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;

/// Finds the directory when the members that a node knows do not answer (rule C10). It asks all
/// servers at once: a read that tries five dead members in turn times out before it asks another.
public final class DirectorySearch {
  private static final long LATE_MICROS = 1_000_000;

  private final NodeId self;
  private final Router router;

  /// When the oldest unanswered directory read becomes overdue.
  private OptionalLong lateMicros = OptionalLong.empty();

  public DirectorySearch(NodeId self, Router router) {
    this.self = self;
    this.router = router;
  }

  /// Records the start of a directory read.
  public void began(Now now) {
    if (lateMicros.isEmpty()) {
      lateMicros = OptionalLong.of(now.monotonicMicros() + LATE_MICROS);
    }
  }

  /// Records that a directory replica has answered a read.
  public void answered() {
    lateMicros = OptionalLong.empty();
  }

  public void tick(Now now, Effects out) {
    if (lateMicros.isPresent() && now.monotonicMicros() >= lateMicros.getAsLong()) {
      lateMicros = OptionalLong.empty();
      askAll(out);
    }
  }

  /// Asks all known servers, including this one, for the directory's leader. Only directory members
  /// reply.
  public void askAll(Effects out) {
    SortedSet<NodeId> all = new TreeSet<>(router.servers());
    all.addAll(router.reached());
    all.add(self);
    all.stream()
        .filter(NodeId::isServer)
        .forEach(server -> out.send(server, new ParticipantMessage.WhoLeads(ShardId.DIRECTORY, 0)));
  }

  public void on(CoordinatorMessage.PromisedTo m, NodeId from) {
    if (m.shard().equals(ShardId.DIRECTORY) && !m.ballot().isBelow(router.ballot(m.shard()))) {
      router.foundDirectory(from);
      router.observeBallot(m.shard(), m.ballot());
    }
  }
}
