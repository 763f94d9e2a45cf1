package meridian.coordinate.clock;

import java.util.SortedSet;
import java.util.TreeSet;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.routing.DirectorySearch;
import meridian.coordinate.routing.Router;
import meridian.entry.Ballot;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.node.ClockStamp;
import meridian.node.ClusterClock;
import meridian.node.Effects;
import meridian.node.Now;

/// Determines whose clock readings a starting node needs before it serves clients, so that one
/// wrong clock cannot set its time (rule K3).
///
/// Normally the node needs a majority of the servers that hold replicas. However, its map may list
/// servers that are permanently gone, and it cannot read a newer map until it knows the time. So
/// after a wait, a majority of the directory's members is enough. Their replies state how many
/// members the directory has, so the count does not depend on the map, even after a rebuild.
///
/// If the directory's members have changed, a standalone coordinator or a newly joined server may
/// have the address of only one of them. So a node that holds no replica of user keys, according to
/// its own map, needs only that member's reading, provided that its own clock agrees with it.
public final class ClockQuorum {
  private static final long ASK_MICROS = 100_000;
  private static final long REFRESH_MICROS = 1_000_000;
  private static final long WAIT_MICROS = 3_000_000;

  private static final long AGREEMENT_MILLIS = 1_000;

  private final NodeId self;
  private final Router router;
  private final DirectorySearch search;
  private long askedMicros = Long.MIN_VALUE / 2;

  /// The newest configuration of the directory that was reported, its size, and who reported it.
  private int configuration = Ballot.ZERO.configuration();

  private int members = Integer.MAX_VALUE;
  private final SortedSet<NodeId> reporters = new TreeSet<>();
  private boolean isOwnClockConfirmed;

  public ClockQuorum(NodeId self, Router router, DirectorySearch search) {
    this.search = search;
    this.self = self;
    this.router = router;
  }

  /// Returns the number of servers from which a majority of clock readings is required.
  public int servers(ClusterClock clock) {
    if (isOwnClockConfirmed && configuration > 0 && !holdsKeys()) {
      return 1;
    }
    int holders = clock.serversOf(router.servers()).size();
    return reporters.size() > members / 2 ? Math.min(holders, members) : holders;
  }

  private boolean holdsKeys() {
    return router.map().shards().stream().anyMatch(shard -> shard.replicas().contains(self));
  }

  /// Requests new readings from the servers while clocks disagree. After the servers' clocks are
  /// adjusted, a node that gets messages from only a minority would otherwise keep computing the
  /// time from outdated readings of the rest (rule K9).
  public void refresh(ClusterClock clock, Now now, Effects out) {
    if (now.monotonicMicros() - askedMicros >= REFRESH_MICROS && clock.isDisputed()) {
      clock.forgetSilent(clock.serversOf(router.servers()));
      ask(now, out);
    }
  }

  /// Makes every server send a message, which carries its clock.
  public void ask(Now now, Effects out) {
    if (now.monotonicMicros() - askedMicros < ASK_MICROS) {
      return;
    }
    askedMicros = now.monotonicMicros();
    SortedSet<NodeId> asked = new TreeSet<>();
    for (ShardMap.Shard shard : router.map().shards()) {
      shard.replicas().stream()
          .filter(asked::add)
          .forEach(server -> out.send(server, new ParticipantMessage.WhoLeads(shard.id(), 0)));
    }
    if (now.monotonicMicros() >= WAIT_MICROS) {
      search.askAll(out);
    }
  }

  public void on(CoordinatorMessage.PromisedTo m, NodeId from, ClockStamp sent, Now now) {
    if (!m.shard().equals(ShardId.DIRECTORY) || m.ballot().configuration() < configuration) {
      return;
    }
    if (m.ballot().configuration() > configuration) {
      configuration = m.ballot().configuration();
      reporters.clear();
    }
    members = router.members(ShardId.DIRECTORY, m.members());
    reporters.add(from);
    if (!from.equals(self)) {
      isOwnClockConfirmed =
          Math.abs(sent.time().millis() - now.machineMicros() / 1_000) <= AGREEMENT_MILLIS;
    }
  }
}
