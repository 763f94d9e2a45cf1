package meridian.coordinate.clock;

import java.util.Arrays;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.routing.Router;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.ClockBound;
import meridian.node.ClockStamp;
import meridian.node.Effects;
import meridian.node.Now;

/// Computes the lowest timestamp that a coordinator may propose under a clock bound, so that no
/// write is ordered before one already acknowledged (rule K11).
///
/// Commit wait ensures that every machine's clock has passed each acknowledged timestamp, so the
/// floor is this machine's clock. The node's estimate of cluster time would not do, since delayed
/// messages make it lag. However, when the machine's clock is ahead of that estimate, the cause may
/// also be that the clock is fast. To tell the two apart, this class probes the servers. A server
/// reads its clock after the probe was sent, so its current time is at most that reading plus the
/// time since the probe was sent, however late the reply is. These upper bounds cap the floor.
///
/// A floor that is too high costs a wait or a retry. One that is too low breaks real-time order.
public final class MinimumProposalTimestamp {
  /// The base of probe ids, above all read ids. Each probe adds the machine's clock at sending, so
  /// ids differ across restarts.
  private static final long FIRST_ID = 1L << 62;

  private static final long ASK_MICROS = 1_000_000;

  /// A server's reading is discarded after it has missed probes for this long, since it may be
  /// permanently gone.
  private static final long SILENCE_MICROS = 5_000_000;

  private record Answer(Now asked, Timestamp time) {
    long askedMicros() {
      return asked.monotonicMicros();
    }
  }

  private final NodeId self;
  private final Router router;

  /// When each recent probe was sent, by its id.
  private final Map<Long, Now> questions = new TreeMap<>();

  private final Map<NodeId, Answer> answers = new TreeMap<>();
  private ClockBound bound;
  private long askedMicros = Long.MIN_VALUE / 2;

  public MinimumProposalTimestamp(NodeId self, Router router, ClockBound bound) {
    this.self = self;
    this.router = router;
    this.bound = bound;
  }

  public static boolean isAnswer(CoordinatorMessage.PromisedTo m) {
    return m.id() >= FIRST_ID;
  }

  public void setClockBound(ClockBound other) {
    bound = other;
  }

  /// Whether a clock bound may be in effect. Always true on a standalone coordinator: enabling a
  /// bound waits only for servers (rule K8), so the coordinator might learn of it only after
  /// proposing too low a timestamp.
  private boolean mayHaveBound() {
    return bound.isKnown() || !self.isServer();
  }

  /// Returns the lowest timestamp that may be proposed: this machine's clock, capped at the
  /// servers' estimated time plus the clock bound. If no bound is known, nothing guarantees that
  /// this clock is right, so the result is zero unless [#mayHaveBound] holds and a server has
  /// answered a probe.
  public Timestamp floor(Now now) {
    boolean isBacked = bound.isKnown() || (mayHaveBound() && !answers.isEmpty());
    return isBacked ? Timestamp.ofMicros(plausibleMicros(now)) : Timestamp.ZERO;
  }

  /// Caps the machine's clock at the median server clock plus the bound. The median tolerates a
  /// reply from before a server's clock was corrected.
  private long plausibleMicros(Now now) {
    long[] latest = answers.values().stream().mapToLong(one -> latestMicros(one, now)).toArray();
    Arrays.sort(latest);
    return latest.length == 0
        ? now.machineMicros()
        : Math.min(now.machineMicros(), latest[latest.length / 2] + 1_000 * bound.millis());
  }

  /// Returns an upper bound on a server's current clock.
  private long latestMicros(Answer answer, Now now) {
    long age = now.monotonicMicros() - answer.askedMicros();
    if (bound.isKnown()) {
      // All clocks stay within the bound of each other. So if this machine's clock has jumped
      // forward since the probe, assume that the server's clock has jumped too.
      age = Math.max(age, now.machineMicros() - answer.asked().machineMicros());
    }
    // Add one millisecond, since clock readings are rounded down.
    return (answer.time().millis() + 1) * 1_000 + age;
  }

  /// Probes the servers at startup, and afterwards only while this machine's clock seems to be
  /// ahead.
  public void tick(Now now, Effects out) {
    if (!mayHaveBound() || now.monotonicMicros() - askedMicros < ASK_MICROS || isConfirmed(now)) {
      return;
    }
    askedMicros = now.monotonicMicros();
    long id = FIRST_ID + now.machineMicros();
    questions.values().removeIf(old -> old.monotonicMicros() < askedMicros - SILENCE_MICROS);
    questions.putIfAbsent(id, now);
    SortedSet<NodeId> asked = new TreeSet<>();
    asked.add(self);
    for (ShardMap.Shard shard : router.map().shards()) {
      var question = new ParticipantMessage.WhoLeads(shard.id(), id);
      shard.replicas().stream().filter(asked::add).forEach(server -> out.send(server, question));
    }
  }

  /// Whether no probe is needed. Without a bound, clocks may differ permanently, so a small lead is
  /// tolerated.
  private boolean isConfirmed(Now now) {
    return !answers.isEmpty()
        && now.machineMicros() <= now.wallMicros()
        && (!bound.isKnown() || now.machineMicros() <= plausibleMicros(now));
  }

  public void on(CoordinatorMessage.PromisedTo m, NodeId from, ClockStamp sent) {
    Now asked = questions.get(m.id());
    if (asked != null) {
      Answer answer = new Answer(asked, sent.time());
      answers.merge(
          from, answer, (old, next) -> old.askedMicros() > next.askedMicros() ? old : next);
      answers.values().removeIf(old -> old.askedMicros() < answer.askedMicros() - SILENCE_MICROS);
    }
  }
}
