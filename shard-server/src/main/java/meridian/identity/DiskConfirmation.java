package meridian.identity;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.storage.Feature;

/// Confirms the empty disk of a founder, a server of the cluster file. This keeps one file from
/// yielding two clusters, and a replica from voting with a disk that lacks its promises (rules I1
/// to I3).
///
/// The server cannot know whether its cluster is new or its disk was lost, so it waits for the
/// greetings of the other founders. If all of them are empty too, they vote on a cluster identity
/// once an operator has asked for a new cluster (rule I7). Otherwise it adopts theirs. Then it
/// claims its node number, and is confirmed once they have recorded the claim. From then on they
/// refuse the previous disk.
///
/// @param founders all founders, including this one
/// @param holdsSoleReplica whether the cluster file gives this server the only replica of a shard
/// @param groups the members that the cluster file gives each shard
/// @param mayKeepNumber whether this disk may take a lost one's number (rule I7)
/// @param peers the current greetings of connected servers that are not refused
record DiskConfirmation(
    NodeId self,
    SortedSet<NodeId> founders,
    boolean holdsSoleReplica,
    List<List<NodeId>> groups,
    boolean mayKeepNumber,
    SortedMap<NodeId, Greeting> peers) {
  private static final String INIT_REMINDER = ", and in a new cluster also for `meridian init`";

  /// Why this disk can never be confirmed, if the greetings show a reason.
  Optional<NodeRejectedException> dismissal(NodeIdentity own) {
    Optional<NodeId> changed =
        peers.keySet().stream()
            .filter(peer -> greeting(peer).uses(Feature.CONFIGURATIONS))
            .findFirst();
    if (changed.isPresent()) {
      // An empty replica recovers its promises by asking the members listed in the cluster file.
      // After a membership change, the replicas that know those promises may be on other servers,
      // so this server must join as a new node instead (rule N8).
      return Optional.of(
          new NodeRejectedException(
              NodeRejectedException.Reason.EMPTY_DISK,
              ("The data directory of %1$s is empty, and %2$s reports that the cluster has changed"
                      + " since it was created, so an empty disk cannot take the number %1$s. If the"
                      + " volume is not mounted, mount it. If the disk is lost, add --replaces %1$s."
                      + " To create a new cluster, first stop all servers of the old one.")
                  .formatted(self, changed.get())));
    }
    if (hadOtherDisk(own) && !holdsSoleReplica && !mayKeepNumber) {
      // Taking the number would lock out the previous disk at once. If this server joins as a new
      // node instead, that disk stays valid until its replicas have been copied (rule I7).
      return Optional.of(
          new NodeRejectedException(
              NodeRejectedException.Reason.EMPTY_DISK,
              ("The data directory of %1$s is empty, but the cluster knows %1$s with another disk. If the"
                      + " volume is not mounted, mount it. If the disk is lost, add --replaces auto.")
                  .formatted(self)));
    }
    return holdsSoleReplica && hadOtherDisk(own)
        ? Optional.of(
            new NodeRejectedException(
                NodeRejectedException.Reason.SHARD_LOST,
                ("The data directory of %s is empty, and its previous disk had the only replica of"
                        + " a shard. Start it with that disk, or restore a backup into a new"
                        + " cluster.")
                    .formatted(self)))
        : Optional.empty();
  }

  /// Returns the identity after the next confirmation step, or `own` if the server must wait.
  NodeIdentity next(NodeIdentity own) {
    if (answering().size() < quorum()) {
      return own;
    }
    if (!own.isBlank()) {
      return claim(own, known(own));
    }
    List<Long> clusters = committed().map(roster -> roster.cluster()).distinct().toList();
    if (clusters.isEmpty()) {
      return vote(own);
    } else if (clusters.size() > 1) {
      return own;
    } else if (clusters.getFirst() == 0) {
      // A cluster without an identity records no disk ids. Wait for all servers of the cluster
      // file, because a membership change may be known to just one of them.
      return missing().isEmpty() ? withoutIdentity(own) : own;
    }
    return claim(own, known(own));
  }

  /// Confirms the disk in a cluster without an identity. A replacement disk is marked as such, so
  /// that its replicas do not restart a lost shard as an empty one (rule M4).
  private NodeIdentity withoutIdentity(NodeIdentity own) {
    var disk = new Roster.Disk(hadOtherDisk(own) ? 2 : 0, true, own.disk());
    return new NodeIdentity(own.disk(), 0, true, Roster.NONE.with(self, disk));
  }

  /// Returns the identity with a vote for a new cluster, if all founders are present and empty. An
  /// absent one may hold the data of an existing cluster.
  NodeIdentity proposing(NodeIdentity own) {
    return awaitsProposal(own) && missing().isEmpty()
        ? new NodeIdentity(own.disk(), Long.reverse(own.disk()), false, Roster.NONE)
        : own;
  }

  /// Returns why another founder's `--join` addresses forbid a new cluster (rule I7).
  Optional<String> initRefusal(boolean ignoresUnreachable) {
    return answering().stream()
        .filter(peer -> greeting(peer).probes().forbidInit(ignoresUnreachable))
        .findFirst()
        .map(
            peer ->
                "a --join address of %1$s may have a server with data: for details, set --at to %1$s"
                    .formatted(peer));
  }

  private boolean awaitsProposal(NodeIdentity own) {
    return own.isBlank() && own.vote() == 0 && committed().findAny().isEmpty();
  }

  /// What the server is waiting for, for operators.
  String obstacle(NodeIdentity own) {
    if (committed().map(Roster::cluster).distinct().count() > 1) {
      return "the other servers belong to different clusters";
    } else if (isMajorityLost(founders, known(own), own)) {
      return "a majority of the servers has lost its disks";
    } else if (isMajorityLost(known(own), own)) {
      return "a majority of a shard's members has lost its disks";
    } else if (awaitsProposal(own) && missing().isEmpty()) {
      return "all servers of the cluster file are empty: mount their volumes, or create a new cluster with `meridian init`";
    }
    return missing().isEmpty()
        ? "the other servers have not recorded it yet"
        : "it is waiting for " + missing() + (awaitsProposal(own) ? INIT_REMINDER : "");
  }

  /// Returns how many other founders must record a server's first disk. Any two sets of this size
  /// overlap, so if the server later presents a second disk, some founder recognizes it as a
  /// replacement. The requirement does not delay startup: a new server already waits for as many
  /// peers in order to detect a wrong clock (rule K3).
  private int quorum() {
    return Math.min(founders.size() - 1, founders.size() / 2 + 1);
  }

  private Greeting greeting(NodeId peer) {
    return Invariant.present(peers.get(peer), "a peer has not greeted");
  }

  private List<NodeId> answering() {
    return founders.stream().filter(peers::containsKey).toList();
  }

  private List<NodeId> missing() {
    return founders.stream().filter(one -> !one.equals(self) && !peers.containsKey(one)).toList();
  }

  private Stream<Roster> committed() {
    return peers.values().stream().filter(peer -> !peer.identity().isBlank()).map(Greeting::roster);
  }

  /// Returns this server's list of the cluster's disks, merged with those of its peers.
  private Roster known(NodeIdentity own) {
    return Stream.concat(Stream.of(own.roster()), committed())
        .filter(Roster::hasIdentity)
        .reduce(Roster::merged)
        .orElse(Roster.NONE);
  }

  /// Casts this server's one vote on the cluster's identity, or counts the votes. The server that
  /// an operator has asked proposes an identity and the others copy it, so votes split only if
  /// several servers are asked at once. Without a majority, the lowest-numbered server's vote wins
  /// once all have voted.
  private NodeIdentity vote(NodeIdentity own) {
    SortedMap<NodeId, Long> votes = new TreeMap<>();
    answering().forEach(peer -> votes.put(peer, greeting(peer).identity().vote()));
    votes.put(self, own.vote());
    List<Long> cast = votes.values().stream().filter(vote -> vote != 0).toList();
    if (own.vote() == 0) {
      return cast.isEmpty()
          ? own
          : new NodeIdentity(own.disk(), cast.getFirst(), false, Roster.NONE);
    }
    return cast.stream()
        .filter(vote -> 2 * Collections.frequency(cast, vote) > founders.size())
        .findFirst()
        .or(() -> cast.stream().findFirst().filter(first -> cast.size() == founders.size()))
        .map(chosen -> own.with(new Roster(chosen, Roster.NONE.disks())))
        .orElse(own);
  }

  private NodeIdentity claim(NodeIdentity own, Roster roster) {
    Optional<Roster.Disk> recorded = roster.disk(self);
    if (recorded.isEmpty()) {
      return own.with(roster.with(self, new Roster.Disk(1, false, own.disk())));
    }
    Roster.Disk disk = recorded.get();
    boolean isOwn = disk.id() == own.disk();
    boolean isFirst = isOwn && disk.generation() == 1;
    if (roster.isRetired(self)
        || isMajorityLost(roster, own)
        || !(isFirst || missing().isEmpty())) {
      return own;
    }
    List<Roster.Disk> shown =
        answering().stream().flatMap(peer -> greeting(peer).roster().disk(self).stream()).toList();
    boolean hasRival = shown.stream().anyMatch(one -> !one.equals(disk) && !disk.supersedes(one));
    if (!isOwn || (hasRival && missing().isEmpty())) {
      int generation = Math.max(1, disk.generation()) + 1;
      return own.with(roster.with(self, new Roster.Disk(generation, false, own.disk())));
    }
    if (Collections.frequency(shown, disk) < (isFirst ? quorum() : founders.size() - 1)) {
      return own.with(roster);
    }
    return new NodeIdentity(
        own.disk(),
        0,
        true,
        roster.with(self, new Roster.Disk(disk.generation(), true, disk.id())));
  }

  /// Returns whether a majority of the founders, or of a shard's members, has lost its disks, this
  /// server included. The disk must not be confirmed in either case (rule I3). In the first case,
  /// the empty founders would start a new cluster under the lost cluster's identity. In the second,
  /// the empty replicas could not serve the shard, and confirming them would make the cluster
  /// reject their previous disks, which may merely be unmounted.
  private boolean isMajorityLost(Roster roster, NodeIdentity own) {
    return isMajorityLost(founders, roster, own)
        || groups.stream()
            .anyMatch(group -> group.contains(self) && isMajorityLost(group, roster, own));
  }

  private boolean isMajorityLost(Collection<NodeId> group, Roster roster, NodeIdentity own) {
    long lost =
        answering().stream()
            .filter(group::contains)
            .filter(peer -> hadOtherDisk(roster, peer, greeting(peer).identity()))
            .count();
    return hadOtherDisk(roster, self, own) && 2 * (lost + 1) > group.size();
  }

  /// Returns whether any roster, even one without a cluster identity, records a different disk for
  /// this server.
  private boolean hadOtherDisk(NodeIdentity own) {
    return Stream.concat(Stream.of(own.roster()), committed())
        .anyMatch(roster -> hadOtherDisk(roster, self, own));
  }

  private static boolean hadOtherDisk(Roster roster, NodeId server, NodeIdentity now) {
    return roster
        .disk(server)
        .filter(disk -> disk.isConfirmed() && disk.id() != now.disk())
        .isPresent();
  }
}
