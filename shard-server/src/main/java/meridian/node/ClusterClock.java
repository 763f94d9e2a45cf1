package meridian.node;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Timestamp;

/// Derives a node's time from a majority of the servers' clocks, so that one wrong clock cannot
/// drag the others forward (rule K3).
///
/// Servers exchange raw wall clock readings, not adjusted times, which avoids feedback. Cluster
/// time is the latest time that a majority of these clocks has passed. A node uses its own clock if
/// that is ahead of cluster time by at most one message delay.
///
/// If the clocks were an hour ahead and have been corrected, new timestamps must still exceed those
/// already written. Nodes detect this from their logs and from a majority's hybrid logical clocks.
/// They continue from that time, slightly slower, until the wall clocks catch up.
public final class ClusterClock {
  /// While cluster time is ahead of the wall clocks, it runs slower by a sixteenth.
  private static final long SLOWER_DIVISOR = 16;

  /// The maximum lead of a node's time over the agreed time.
  private static final long SPREAD_MICROS_MAX = 1_000_000;

  /// The longest expected message delay between regions.
  private static final long TRANSIT_MICROS_MAX = 300_000;

  /// The most by which received timestamps and restarts can push a hybrid logical clock ahead.
  /// Shards reject timestamps that are further ahead.
  private static final long LEAD_MICROS_MAX = 1_000 * Limits.AHEAD_MILLIS_MAX;

  /// The silence after which the clock reading of a server without replicas may be dropped, since
  /// that server may be permanently gone.
  private static final long SILENCE_MICROS = 5_000_000;

  /// The minimum number of other servers whose readings are kept. With fewer, one wrong clock could
  /// decide the time.
  private static final int OTHERS_MIN = 2;

  /// How long a node suspects that its time is behind, after one server has reported a much later
  /// time. A connected node gets new readings from the others within this period.
  private static final long DOUBT_MICROS = 2_000_000;

  /// A sentinel that precedes every real time.
  private static final long NEVER = Long.MIN_VALUE / 2;

  /// Another server's clock readings, and their arrival time on this node's monotonic clock.
  private record PeerReading(ClockStamp sent, long atMicros) {
    long wallMicros(long nowMicros) {
      return sent.time().millis() * 1_000 + nowMicros - atMicros;
    }

    long hybridMicros(long nowMicros) {
      return sent.clock().millis() * 1_000 + slowed(nowMicros - atMicros);
    }
  }

  private int servers;
  private final boolean isServer;
  private boolean isNew;
  private long reachedMicros;
  private int othersForMajority;
  private final Map<NodeId, PeerReading> others = new TreeMap<>();
  private NodeId ownServer = NodeId.NONE;
  private UnaryOperator<NodeId> serverOf = UnaryOperator.identity();

  /// The highest closed timestamp reported from a shard's log.
  private long loggedMicros = NEVER;

  /// The last computed cluster time, and the monotonic time of that computation.
  private long timeMicros = NEVER;

  private long lastMicros;

  /// Since when some server's hybrid logical clock has been far ahead of cluster time.
  private long behindSinceMicros = NEVER;

  /// The cached argument and result of `adjust`, valid until a new reading arrives. A node calls it
  /// several times per message, and processes many messages with the same time.
  private Now cachedInput = new Now(0, 0);

  private Now cachedResult = cachedInput;
  private boolean isCurrent;

  /// Creates a clock that has no readings from other servers yet.
  ///
  /// @param servers the number of servers, including this node if it is one
  /// @param isServer whether this node is a server
  /// @param reached the time that the clock had reached before a restart; zero at the first start
  public ClusterClock(int servers, boolean isServer, Timestamp reached) {
    this.isServer = isServer;
    this.isNew = reached.equals(Timestamp.ZERO);
    this.reachedMicros = reached.millis() * 1_000;
    setServerCount(servers);
  }

  /// Sets the number of servers. Once a majority has reported its clocks, the caller must not raise
  /// the number so far that the reporting servers become a minority, because this node's time could
  /// then go backwards. If more servers report than this number, all their readings still count.
  public void setServerCount(int servers) {
    this.servers = servers;
    isCurrent = false;
    // A node at its first start does not count its own clock, unless it is alone.
    int others = isServer ? servers - 1 : servers;
    this.othersForMajority = isNew ? Math.min(others, servers / 2 + 1) : servers / 2;
  }

  /// Makes the nodes of one server count once, since they read the same clock (rule N25).
  ///
  /// @param serverOf maps a node to its server; it must know each sibling before that sibling's
  ///   first reading arrives
  public void groupBy(NodeId ownServer, UnaryOperator<NodeId> serverOf) {
    this.ownServer = ownServer;
    this.serverOf = serverOf;
  }

  /// The servers that run these nodes.
  public Set<NodeId> serversOf(Set<NodeId> nodes) {
    return nodes.stream().map(serverOf).collect(Collectors.toCollection(TreeSet::new));
  }

  /// Records the clock readings that another node stamped on a message.
  public void recordReading(NodeId node, ClockStamp sent, Now now) {
    NodeId server = serverOf.apply(node);
    if (server.equals(ownServer)) {
      if (isNew && node.equals(ownServer) && sent.clock().isAfter(Timestamp.ZERO)) {
        inherit(sent.clock());
      }
      return;
    }
    PeerReading known = others.get(server);
    if (known == null || !known.sent().equals(sent)) { // Skip repeats from one network frame.
      others.put(server, new PeerReading(sent, now.monotonicMicros()));
      isCurrent = false;
    }
  }

  /// Initializes the clock of a new sibling, which is an additional node of a server, from the time
  /// that the server's first node has reached. The sibling then counts its own clock towards the
  /// majority, like a restarted node. Otherwise it would need a majority from other servers alone,
  /// and could not serve clients while one of three servers is down (rule N25).
  private void inherit(Timestamp reached) {
    isNew = false;
    reachedMicros = reached.millis() * 1_000;
    othersForMajority = Math.min(othersForMajority, servers / 2);
    isCurrent = false;
  }

  /// Records a closed timestamp from a shard's log. The shard's later writes will be above it.
  public void recordClosedTimestamp(Timestamp limit) {
    long micros = limit.millis() * 1_000;
    isCurrent &= micros <= loggedMicros;
    loggedMicros = Math.max(loggedMicros, micros);
  }

  /// Whether a server's last reading and this node's clocks disagree. Either a clock is wrong, or
  /// clocks were set and some readings are out of date (rule K9).
  public boolean isDisputed() {
    return behindSinceMicros != NEVER
        || Loops.anyValue(
            others,
            heard ->
                Math.abs(heard.wallMicros(cachedInput.monotonicMicros()) - cachedInput.wallMicros())
                    > SPREAD_MICROS_MAX);
  }

  /// Whether a server recently reported a much later time, which the others may yet confirm. Reads
  /// at this node's time could then be too stale (rule K9).
  public boolean mayBeBehind() {
    return cachedInput.monotonicMicros() - behindSinceMicros < DOUBT_MICROS;
  }

  /// Forgets silent servers that hold no replica, so that outdated readings do not decide the time.
  /// Enough readings must remain for a majority of `holders` (rule K9).
  public void forgetSilent(Set<NodeId> holders) {
    Map<NodeId, PeerReading> kept = new TreeMap<>(others);
    long silentSince = cachedInput.monotonicMicros() - SILENCE_MICROS;
    kept.entrySet()
        .removeIf(
            one -> !holders.contains(one.getKey()) && one.getValue().atMicros() < silentSince);
    int needed = Math.max(OTHERS_MIN, holders.size() / 2 + 1 - own());
    if (kept.size() < others.size() && kept.size() >= needed) {
      others.keySet().retainAll(kept.keySet());
      setServerCount(holders.size());
      othersForMajority = Math.min(othersForMajority, others.size());
    }
  }

  private int own() {
    return isServer ? 1 : 0;
  }

  /// Whether enough servers have reported their clocks to compute cluster time.
  public boolean hasHeardMajority() {
    return others.size() >= othersForMajority;
  }

  /// Returns `now` with its wall time replaced by cluster time.
  public Now adjust(Now now) {
    if (!isCurrent || !now.equals(cachedInput)) {
      cachedResult = adjusted(now);
      cachedInput = now;
      isCurrent = true;
    }
    return cachedResult;
  }

  private Now adjusted(Now now) {
    if (!hasHeardMajority()) {
      return at(isNew ? now.wallMicros() : Math.min(now.wallMicros(), reachedMicros), now);
    }
    long micros = now.monotonicMicros();
    long slower = timeMicros + slowed(Math.max(0, micros - lastMicros));
    long clocks = clocks(now);
    long hybrid = majority(Math.max(slower, reachedMicros), heard -> heard.hybridMicros(micros));
    long written = Math.max(hybrid, loggedMicros);
    long agreed = written - clocks > LEAD_MICROS_MAX ? written : clocks;
    timeMicros = Math.max(agreed, Math.min(slower, agreed + SPREAD_MICROS_MAX));
    lastMicros = Math.max(lastMicros, micros);
    if (!isFarBehindAny(micros)) {
      behindSinceMicros = NEVER;
    } else if (behindSinceMicros == NEVER) {
      behindSinceMicros = micros;
    }
    return at(timeMicros, now);
  }

  private boolean isFarBehindAny(long nowMicros) {
    for (PeerReading heard : others.values()) {
      if (heard.hybridMicros(nowMicros) - timeMicros > LEAD_MICROS_MAX) {
        return true;
      }
    }
    return false;
  }

  private static long slowed(long micros) {
    return micros - micros / SLOWER_DIVISOR;
  }

  private static Now at(long wallMicros, Now now) {
    return new Now(now.monotonicMicros(), Math.max(0, wallMicros), now.machineMicros());
  }

  /// Returns the time that a majority of wall clocks has passed, or this node's own if it is only
  /// slightly ahead.
  private long clocks(Now now) {
    long own = now.wallMicros();
    long passed = majority(own, heard -> heard.wallMicros(now.monotonicMicros()));
    return own >= passed && own - passed <= TRANSIT_MICROS_MAX ? own : passed;
  }

  /// Returns the latest time that a majority of all servers has passed, as measured by `clock`.
  private long majority(long own, ToLongFunction<PeerReading> clock) {
    long[] all = new long[Math.max(servers, others.size() + own())];
    Arrays.fill(all, NEVER);
    int i = 0;
    for (PeerReading heard : others.values()) {
      all[i++] = clock.applyAsLong(heard);
    }
    if (isServer) {
      all[i] = own;
    }
    Arrays.sort(all);
    return all[(all.length - 1) / 2];
  }
}
