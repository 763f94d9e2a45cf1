package meridian.simulate.cluster;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import meridian.identity.Roster;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.simulate.kernel.Observer;
import meridian.storage.Feature;
import meridian.storage.LogWrite;

/// Checks cluster and disk identities against the actual history of each disk. One cluster file
/// must not yield two clusters, and no server may vote with a disk that lacks its promises (rules
/// I1 to I5, N8).
public final class IdentityChecks implements Observer {
  private final SimulatedCluster cluster;
  private final List<SimDataDirectory> confirmed = new ArrayList<>();
  private final List<SimDataDirectory> foreign = new ArrayList<>();
  private final List<SimDataDirectory> superseded = new ArrayList<>();
  private final Map<SimDataDirectory, String> forbidden = new LinkedHashMap<>();

  /// Each server's most recent volume whose identity the cluster confirmed.
  private final SortedMap<NodeId, SimDataDirectory> voting = new TreeMap<>();

  private OptionalLong founded = OptionalLong.empty();

  IdentityChecks(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /// Marks a volume as belonging to a lost cluster, epoch or past, which no node may admit.
  public void markForeign(SimDataDirectory volume) {
    foreign.add(volume);
  }

  /// Marks an empty volume whose identity the cluster must never confirm.
  public void forbid(SimDataDirectory volume, String why) {
    forbidden.put(volume, why);
  }

  /// Whether another disk has replaced this volume under its node id, in a cluster with an
  /// identity.
  public boolean isSuperseded(SimDataDirectory volume) {
    return superseded.contains(volume);
  }

  void admits(SimTransport one, SimTransport other) {
    Invariant.check(
        foreign.contains(one.volume()) == foreign.contains(other.volume()),
        "%s admits %s, and one of them is of a lost cluster",
        one.id(),
        other.id());
    Invariant.check(
        !one.knowsRetired(other.id()), "%s admits %s, which is retired", one.id(), other.id());
    Invariant.check(
        !isSuperseded(other.volume()) || !cluster.plan().founders().contains(one.id()),
        "%s admits %s with a disk that another one has replaced",
        one.id(),
        other.id());
  }

  /// Checks a node after its identity state may have changed.
  void reviewed(SimTransport peer) {
    SimDataDirectory volume = peer.volume();
    if (foreign.contains(volume) || !peer.id().isServer() || !peer.features().isConfirmed()) {
      return;
    }
    Roster roster = peer.identity().roster();
    if (cluster.profile() != ClusterProfile.WITHOUT_IDENTITY) {
      founded = OptionalLong.of(founded.orElse(roster.cluster()));
      Invariant.check(
          roster.hasIdentity() && roster.cluster() == founded.getAsLong(),
          "%s is confirmed in a second cluster of one file: %s",
          peer.id(),
          roster.name());
    }
    if (!confirmed.contains(volume)) {
      confirmed.add(volume);
      Invariant.check(
          !forbidden.containsKey(volume),
          "an empty disk is confirmed as %s, although %s",
          peer.id(),
          forbidden.getOrDefault(volume, ""));
      Optional<SimDataDirectory> before = Optional.ofNullable(voting.put(peer.id(), volume));
      boolean predatesRun =
          before.isEmpty() && cluster.profile().storedFeatures().contains(Feature.IDENTITIES);
      if (!predatesRun && roster.hasIdentity() && cluster.plan().founders().contains(peer.id())) {
        checkRecorded(peer, before.isPresent());
        before.ifPresent(superseded::add);
      }
    }
  }

  /// Checks that a majority of the initial servers has recorded the identity of a server's first
  /// disk, and that all have recorded that of a replacement disk. Otherwise a server could vote
  /// with a disk that lacks its promises (rule I2).
  private void checkRecorded(SimTransport peer, boolean isReplacement) {
    SortedSet<NodeId> founders = cluster.plan().founders();
    List<NodeId> recording =
        founders.stream()
            .filter(
                founder ->
                    cluster
                        .machine(founder)
                        .volume()
                        .identity()
                        .flatMap(kept -> kept.roster().disk(peer.id()))
                        .filter(disk -> disk.id() == peer.identity().disk())
                        .isPresent())
            .toList();
    Invariant.check(
        recording.size() >= (isReplacement ? founders.size() : founders.size() / 2 + 1),
        "the disk of %s is confirmed, and only %s have recorded it",
        peer.id(),
        recording);
  }

  @Override
  public void durable(NodeId machine, List<LogWrite> batch) {
    Invariant.check(
        confirmed.contains(cluster.machine(machine).volume()),
        "%s writes to a disk that is not confirmed: %s",
        machine,
        batch);
  }
}
