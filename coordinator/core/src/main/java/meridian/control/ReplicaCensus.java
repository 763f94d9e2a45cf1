package meridian.control;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.directory.ChangeRefusedException;
import meridian.entry.Configuration;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.paxos.PaxosMessage;
import meridian.state.StateMessage;
import meridian.state.StateMessage.Holding;

/// Asks all servers for the state of their replicas of a shard, so that a rebuild does not miss the
/// newest configuration or log (rule N15). Needs neither a leader nor the directory. Thread-safe.
public final class ReplicaCensus {
  /// How long to wait for replies. A server that is down or cut off never replies.
  private static final Duration WAIT = Duration.ofSeconds(2);

  private static final Duration REPEAT = Duration.ofMillis(100);

  /// The answers to each census that is under way.
  private final Map<Long, SortedMap<NodeId, Holding>> open = new HashMap<>();

  private final DirectoryRebuilds directoryRebuilds = new DirectoryRebuilds();
  private final InspectionRequests inspections = new InspectionRequests();

  /// Inspects an incoming message for census replies and directory rebuilds.
  public void observe(NodeId from, Message message) {
    switch (message) {
      case Holding holding -> add(from, holding);
      case StateMessage.Inspection inspection -> inspections.add(inspection);
      case PaxosMessage.AskStanding m when m.isCensus() && isClaim(m.life()) ->
          directoryRebuilds.claimed(from);
      case PaxosMessage.Members m
          when from.isServer()
              && m.shard().equals(ShardId.DIRECTORY)
              && m.configuration().isRebuilt() ->
          directoryRebuilds.announced(m.configuration());
      default -> {}
    }
  }

  private static boolean isClaim(long census) {
    return census % 2 != 0;
  }

  InspectionRequests inspections() {
    return inspections;
  }

  DirectoryRebuilds directoryRebuilds() {
    return directoryRebuilds;
  }

  /// Takes a census, and returns the replies that arrive in time.
  ///
  /// @param isClaim whether this server intends to rebuild the directory. Such a census has an odd
  ///   number, by which other servers detect concurrent rebuilds (rule N17)
  Map<NodeId, Holding> take(
      ControlPlaneHost host, ShardId shard, List<NodeId> servers, boolean isClaim)
      throws ChangeRefusedException {
    return takeAll(host, List.of(shard), servers, isClaim).getOrDefault(shard, Map.of());
  }

  /// Takes a census of several shards concurrently.
  Map<ShardId, Map<NodeId, Holding>> takeAll(
      ControlPlaneHost host, Collection<ShardId> shards, List<NodeId> servers, boolean isClaim)
      throws ChangeRefusedException {
    long began = host.monotonicNanos();
    SortedMap<ShardId, Long> numbers = new TreeMap<>();
    shards.forEach(shard -> numbers.put(shard, begin(2 * began + (isClaim ? 1 : 0))));
    try {
      do {
        numbers.forEach(
            (shard, census) -> host.broadcast(new PaxosMessage.AskStanding(shard, census, true)));
        host.sleep(REPEAT);
      } while (!haveAnswered(servers.stream().filter(host::isUp).toList(), numbers.values())
          && host.monotonicNanos() - began < WAIT.toNanos());
      Map<ShardId, Map<NodeId, Holding>> all = new TreeMap<>();
      numbers.forEach((shard, census) -> all.put(shard, answers(census)));
      return all;
    } finally {
      numbers.values().forEach(this::end);
    }
  }

  private boolean haveAnswered(List<NodeId> servers, Collection<Long> censuses) {
    return censuses.stream().allMatch(census -> answers(census).keySet().containsAll(servers));
  }

  private synchronized long begin(long first) {
    long census = first;
    while (open.putIfAbsent(census, new TreeMap<>()) != null) {
      census += 2;
    }
    return census;
  }

  private synchronized void add(NodeId from, Holding holding) {
    SortedMap<NodeId, Holding> answers = open.get(holding.census());
    if (answers != null) {
      answers.put(from, holding);
    }
    // Record earlier rebuilds only when preparing a real one: this node re-announces recorded
    // rebuilds, and a dry run must change nothing.
    if (isClaim(holding.census())) {
      holding.configuration().filter(Configuration::isRebuilt).ifPresent(directoryRebuilds::found);
    }
  }

  private synchronized SortedMap<NodeId, Holding> answers(long census) {
    return new TreeMap<>(open.getOrDefault(census, new TreeMap<>()));
  }

  private synchronized void end(long census) {
    open.remove(census);
  }
}
