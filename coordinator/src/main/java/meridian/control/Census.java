package meridian.control;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.directory.Refused;
import meridian.ledger.StateMessage.Holding;
import meridian.log.Configuration;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.paxos.PaxosMessage;

/// Asks all servers what they have of a shard (rule N15). It needs no leader and no directory. Any
/// thread may call.
public final class Census {
  /// A server of an earlier release never answers.
  private static final Duration WAIT = Duration.ofSeconds(2);

  private static final Duration REPEAT = Duration.ofMillis(100);

  /// The answers to each census that is under way.
  private final Map<Long, SortedMap<NodeId, Holding>> open = new HashMap<>();

  private final DirectoryRebuilds directoryRebuilds = new DirectoryRebuilds();

  /// Looks at a message that this node has received.
  public void overhear(NodeId from, Message message) {
    switch (message) {
      case Holding holding -> add(from, holding);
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

  DirectoryRebuilds directoryRebuilds() {
    return directoryRebuilds;
  }

  /// The answers of those servers that give one in time.
  ///
  /// @param isClaim whether this server will rebuild the directory by them (rule N17). Such a
  ///   census has an odd number
  SortedMap<NodeId, Holding> take(Host host, ShardId shard, List<NodeId> servers, boolean isClaim)
      throws Refused {
    long began = host.monotonicNanos();
    long census = begin(2 * began + (isClaim ? 1 : 0));
    try {
      do {
        host.tellAll(new PaxosMessage.AskStanding(shard, census, true));
        host.sleep(REPEAT);
      } while (!answers(census).keySet().containsAll(servers.stream().filter(host::isUp).toList())
          && host.monotonicNanos() - began < WAIT.toNanos());
      return answers(census);
    } finally {
      end(census);
    }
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
    // This node repeats the rebuild that it finds, and a dry run must change nothing.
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
