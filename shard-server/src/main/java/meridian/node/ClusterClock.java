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

/// What time it is, for a node whose own wall clock may be wrong (rule K3).
///
/// Servers tell each other what their wall clocks say, whatever time they go by themselves, so that
/// no opinion comes back to whom it came from. The time is what a majority of these clocks has
/// passed; a node's own clock is right if it is ahead of that by no more than a message takes.
///
/// A cluster whose clocks were an hour ahead, and are right now, has written timestamps that all
/// new ones must be above. The logs and the hybrid logical clocks of a majority tell. Then nodes go
/// on from there together, and a little slower, until the clocks have caught up.
public final class ClusterClock {
  /// Time that is ahead runs slower by a sixteenth.
  private static final long SLOWER_DIVISOR = 16;

  /// No node's time is further ahead of what is agreed on.
  private static final long SPREAD_MICROS_MAX = 1_000_000;

  /// No message between regions takes longer than that.
  private static final long WAY_MICROS_MAX = 300_000;

  /// Hybrid logical clocks lead each other on, and a restart leads them on, by less than that. No
  /// shard takes timestamps that are further ahead.
  private static final long LEAD_MICROS_MAX = 1_000 * Limits.AHEAD_MILLIS_MAX;

  /// A server that holds no replica and is silent for this long may be gone for good.
  private static final long SILENCE_MICROS = 5_000_000;

  /// With fewer other servers, one wrong clock could decide the time.
  private static final int OTHERS_MIN = 2;

  /// A node asks for new readings and gets them within this time, unless it is cut off.
  private static final long DOUBT_MICROS = 2_000_000;

  /// Before all times.
  private static final long NEVER = Long.MIN_VALUE / 2;

  /// The clocks of another server, and when it was heard, by this node's monotonic clock.
  private record Heard(Stamp sent, long atMicros) {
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
  private final Map<NodeId, Heard> others = new TreeMap<>();
  private NodeId ownServer = NodeId.NONE;
  private UnaryOperator<NodeId> serverOf = UnaryOperator.identity();

  /// The largest limit in a log.
  private long loggedMicros = NEVER;

  /// The time when it was last asked for, and that moment by the monotonic clock.
  private long timeMicros = NEVER;

  private long lastMicros;

  /// Since when some server's hybrid logical clock has been far ahead of the time.
  private long behindSinceMicros = NEVER;

  /// What was last asked and answered, and whether nothing was heard since. A node asks several
  /// times for each message, and steps many at one moment.
  private Now asked = new Now(0, 0);

  private Now answered = asked;
  private boolean isCurrent;

  /// @param servers how many servers there are, this node among them if it is one
  /// @param isServer whether this node counts among them
  /// @param reached what the clock had reached before a restart; zero at the very first start
  public ClusterClock(int servers, boolean isServer, Timestamp reached) {
    this.isServer = isServer;
    this.isNew = reached.equals(Timestamp.ZERO);
    this.reachedMicros = reached.millis() * 1_000;
    count(servers);
  }

  /// Sets the number of servers. Once a majority was heard, the caller must not raise it so far
  /// that those are no majority: the time would go back. Servers heard beyond this number count
  /// anyway.
  public void count(int servers) {
    this.servers = servers;
    isCurrent = false;
    // Who knows nothing yet does not count itself, unless it is alone.
    int others = isServer ? servers - 1 : servers;
    this.othersForMajority = isNew ? Math.min(others, servers / 2 + 1) : servers / 2;
  }

  /// Makes the nodes of one server count once, since they read the same clock (rule N25).
  ///
  /// @param serverOf must know every sibling before it is heard
  public void groupBy(NodeId ownServer, UnaryOperator<NodeId> serverOf) {
    this.ownServer = ownServer;
    this.serverOf = serverOf;
  }

  /// The servers that run these nodes.
  public Set<NodeId> serversOf(Set<NodeId> nodes) {
    return nodes.stream().map(serverOf).collect(Collectors.toCollection(TreeSet::new));
  }

  /// Another node's clocks, as of when it sent something.
  public void heard(NodeId node, Stamp sent, Now now) {
    NodeId server = serverOf.apply(node);
    if (server.equals(ownServer)) {
      if (isNew && node.equals(ownServer) && sent.clock().isAfter(Timestamp.ZERO)) {
        inherit(sent.clock());
      }
      return;
    }
    Heard known = others.get(server);
    if (known == null || !known.sent().equals(sent)) { // else one of several messages of a frame
      others.put(server, new Heard(sent, now.monotonicMicros()));
      isCurrent = false;
    }
  }

  /// A new sibling continues from its first node's clock, as after a restart. Otherwise it would
  /// ignore its share of the server's clients while one of three servers is down (rule N25).
  private void inherit(Timestamp reached) {
    isNew = false;
    reachedMicros = reached.millis() * 1_000;
    othersForMajority = Math.min(othersForMajority, servers / 2);
    isCurrent = false;
  }

  /// All that a shard still writes has a timestamp above this one, says its log.
  public void logged(Timestamp limit) {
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
                Math.abs(heard.wallMicros(asked.monotonicMicros()) - asked.wallMicros())
                    > SPREAD_MICROS_MAX);
  }

  /// Whether a server has just shown a much later time, which the others may yet confirm (rule K9).
  public boolean mayBeBehind() {
    return asked.monotonicMicros() - behindSinceMicros < DOUBT_MICROS;
  }

  /// Forgets silent servers that hold no replica, if a majority of the holders remains (rule K9).
  public void forgetSilent(Set<NodeId> holders) {
    Map<NodeId, Heard> kept = new TreeMap<>(others);
    long silentSince = asked.monotonicMicros() - SILENCE_MICROS;
    kept.entrySet()
        .removeIf(
            one -> !holders.contains(one.getKey()) && one.getValue().atMicros() < silentSince);
    int needed = Math.max(OTHERS_MIN, holders.size() / 2 + 1 - own());
    if (kept.size() < others.size() && kept.size() >= needed) {
      others.keySet().retainAll(kept.keySet());
      count(holders.size());
      othersForMajority = Math.min(othersForMajority, others.size());
    }
  }

  private int own() {
    return isServer ? 1 : 0;
  }

  /// Whether this node goes by more than its own wall clock.
  public boolean hasHeardMajority() {
    return others.size() >= othersForMajority;
  }

  /// The same moment, with the time that this node should go by.
  public Now adjust(Now now) {
    if (!isCurrent || !now.equals(asked)) {
      answered = adjusted(now);
      asked = now;
      isCurrent = true;
    }
    return answered;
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
    for (Heard heard : others.values()) {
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

  /// What a majority of the wall clocks says, or this node's own if that agrees.
  private long clocks(Now now) {
    long own = now.wallMicros();
    long passed = majority(own, heard -> heard.wallMicros(now.monotonicMicros()));
    return own >= passed && own - passed <= WAY_MICROS_MAX ? own : passed;
  }

  /// The latest time that a majority of all servers has passed by some clock of theirs.
  private long majority(long own, ToLongFunction<Heard> clock) {
    long[] all = new long[Math.max(servers, others.size() + own())];
    Arrays.fill(all, NEVER);
    int i = 0;
    for (Heard heard : others.values()) {
      all[i++] = clock.applyAsLong(heard);
    }
    if (isServer) {
      all[i] = own;
    }
    Arrays.sort(all);
    return all[(all.length - 1) / 2];
  }
}
