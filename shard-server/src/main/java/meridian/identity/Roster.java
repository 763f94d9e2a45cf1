package meridian.identity;

import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.NodeId;

/// A cluster's identity, and the disk that each of its servers votes with. Servers exchange their
/// rosters in greetings and merge them, so the roster is available while the directory is not.
///
/// @param cluster random; 0 in a cluster that was created without an identity, until `admin upgrade
///   finish` gives it one
public record Roster(long cluster, SortedMap<NodeId, Disk> disks) {
  public static final Roster NONE = new Roster(0, new TreeMap<>());

  /// One server's disk.
  ///
  /// @param generation 0 for a server's first known disk if that is older than the cluster's
  ///   identity, 1 for its first disk otherwise, and higher for a replacement
  /// @param isConfirmed false while the disk only claims the server's number
  /// @param id random, drawn when the data directory is created
  public record Disk(int generation, boolean isConfirmed, long id) {
    /// The roster entry of a retired server. It supersedes every disk, and no disk supersedes it.
    public static final Disk RETIRED = new Disk(Integer.MAX_VALUE, true, 0);

    private static final Comparator<Disk> ORDER =
        Comparator.comparingInt(Disk::generation).thenComparing(Disk::isConfirmed);

    boolean supersedes(Disk other) {
      return ORDER.compare(this, other) > 0;
    }
  }

  public Roster {
    disks = Collections.unmodifiableSortedMap(new TreeMap<>(disks));
  }

  public boolean hasIdentity() {
    return cluster != 0;
  }

  public Optional<Disk> disk(NodeId server) {
    return Optional.ofNullable(disks.get(server));
  }

  public boolean isRetired(NodeId server) {
    return Disk.RETIRED.equals(disks.get(server));
  }

  /// Whether a server's disk has replaced an earlier one.
  public boolean hasReplacedDisk(NodeId server) {
    return disk(server).filter(disk -> disk.generation() > 1).isPresent() && !isRetired(server);
  }

  /// Whether a server is recorded with a different disk, or is retired.
  boolean excludes(NodeId server, long disk) {
    return disk(server).filter(recorded -> recorded.id() != disk).isPresent() || isRetired(server);
  }

  Roster with(NodeId server, Disk disk) {
    SortedMap<NodeId, Disk> changed = new TreeMap<>(disks);
    changed.put(server, disk);
    return new Roster(cluster, changed);
  }

  Roster without(NodeId server) {
    SortedMap<NodeId, Disk> changed = new TreeMap<>(disks);
    changed.remove(server);
    return new Roster(cluster, changed);
  }

  /// Merges another roster into this one. If the two list different disks for a server and neither
  /// disk supersedes the other, this roster's entry is kept. That prevents two disks from both
  /// being confirmed for one generation.
  Roster merged(Roster other) {
    SortedMap<NodeId, Disk> all = new TreeMap<>(disks);
    other.disks.forEach(
        (server, disk) ->
            all.merge(server, disk, (ours, theirs) -> theirs.supersedes(ours) ? theirs : ours));
    return new Roster(cluster, all);
  }

  /// Returns whether both rosters come from the same cluster, created before clusters had
  /// identities. One shared disk proves this if it predates the identity (generation 0) or is a
  /// confirmed replacement: such a disk has served in only one cluster.
  boolean sharesAncestor(Roster other) {
    return disks.entrySet().stream()
        .filter(
            entry -> entry.getValue().generation() == 0 || isConfirmedReplacement(entry.getKey()))
        .anyMatch(entry -> entry.getValue().equals(other.disks.get(entry.getKey())));
  }

  private boolean isConfirmedReplacement(NodeId server) {
    return hasReplacedDisk(server) && disk(server).orElseThrow().isConfirmed();
  }

  /// Returns the cluster's identity for display.
  public String name() {
    return hasIdentity() ? "%016x".formatted(cluster) : "no identity";
  }
}
