package meridian.simulate.fault;

import java.util.EnumSet;
import java.util.List;
import meridian.simulate.kernel.SeededRandom;

/// A kind of operation or fault that a run may have. Each run has a random subset, because kinds
/// that are always mixed hide each other's bugs ("Swarm Testing", Groce et al., ISSTA 2012).
///
/// Each name seeds a random stream, so renaming a constant changes the run of every seed.
public enum DisruptionKind {
  SPLITS(50),
  MERGES(50),
  MEMBER_CHANGES(50),
  /// Groups may shrink to one replica.
  SINGLE_REPLICAS(15),
  /// A server is lost with its disk, and is replaced in all its groups.
  LOST_SERVER(40),
  /// Stored versions and logs are damaged. In runs that never change the map, a disk may be wiped.
  DISK_DAMAGE(50),
  /// A lagging replica returns to a damaged one, while the only intact copy is down (rule M32).
  GAPS(30),
  FULL_DISKS(15),
  /// A state flush stalls right after a chunk of a transfer, and the server then crashes.
  STALLED_FLUSHES(40),
  /// Crashes, partitions, pauses and wrong clocks at random times.
  RANDOM_FAULTS(40),
  /// Faults at specific protocol steps.
  AIMED_FAULTS(75),
  /// A server is down for so long that it needs a state transfer.
  ABSENCES(30),
  /// A coordinator temporarily receives no new maps.
  STALE_MAPS(50),
  /// The control plane's membership change requests are dropped for several seconds.
  LOST_ORDERS(35),
  /// Links hold messages back and then deliver them all, and copies arrive seconds late.
  LATE_MESSAGES(50),
  /// Large messages occupy a server's links for seconds, while its peers can see that data is still
  /// arriving.
  BUSY_LINKS(25),
  /// A client's stream breaks just after it sends a commit, so that two coordinators receive it.
  BROKEN_STREAMS(50),
  /// A client resends a program through a coordinator that has missed a split.
  FAILOVERS(35),
  /// All servers restart during the first commit on keys that have moved.
  HEIR_RESTARTS(20),
  /// The lost server is a leader that has just proposed to add a member.
  LOST_PROPOSERS(25),
  /// A new member restarts with a partial state when a previous member leaves.
  PARTIAL_RESTARTS(65),
  /// Clients have short timeouts, stop waiting, and ask for outcomes by token.
  IMPATIENT_CLIENTS(35),
  /// A crashed server usually refuses connections, so peers need not wait for a timeout (rule B11).
  REFUSED_CONNECTIONS(85),
  /// Leaders move onto one server and spread again, and shards become idle, far sooner than in
  /// production.
  EAGER_PLACEMENT(85),
  /// Servers take page faults, so messages that name keys wait for the prefetcher.
  COLD_CACHES(25),
  /// Each link carries 2 to 20 Mbit/s, so large messages delay the following ones.
  NARROW_LINKS(30),
  /// Turns are dropped, duplicated and granted wrongly, which only validation can make up for.
  WRONG_TURNS(40);

  private final int percent;

  DisruptionKind(int percent) {
    this.percent = percent;
  }

  /// Draws a random subset, avoiding combinations of faults that could destroy the data of a
  /// majority of a shard's replicas.
  public static EnumSet<DisruptionKind> draw(SeededRandom chance) {
    EnumSet<DisruptionKind> mix = EnumSet.noneOf(DisruptionKind.class);
    for (DisruptionKind kind : values()) {
      if (chance.split(kind.name()).percent(kind.percent)) {
        mix.add(kind);
      }
    }
    if (!mix.contains(MEMBER_CHANGES)) {
      mix.removeAll(List.of(SINGLE_REPLICAS, LOST_SERVER));
    }
    if (mix.contains(SINGLE_REPLICAS)) {
      mix.removeAll(List.of(LOST_SERVER, DISK_DAMAGE));
      // Combine single-replica shards with stalled flushes. A sole replica that restarts with a
      // partially flushed state has no peer to fetch the rest from, which could stop the shard
      // (rule M5).
      mix.add(STALLED_FLUSHES);
    }
    if (mix.contains(LOST_SERVER)) {
      mix.remove(DISK_DAMAGE);
    }
    if (!mix.contains(DISK_DAMAGE)) {
      mix.remove(GAPS);
    }
    if (!mix.containsAll(List.of(SPLITS, STALE_MAPS))) {
      mix.remove(FAILOVERS);
    }
    if (!mix.contains(SPLITS) || mix.contains(FAILOVERS)) {
      mix.remove(HEIR_RESTARTS);
    }
    if (!mix.contains(LOST_SERVER)) {
      mix.remove(LOST_PROPOSERS);
    }
    if (!mix.contains(SINGLE_REPLICAS)) {
      mix.remove(PARTIAL_RESTARTS);
    }
    return mix;
  }
}
