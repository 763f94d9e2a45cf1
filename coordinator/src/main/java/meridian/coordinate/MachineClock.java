package meridian.coordinate;

import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.ClockBound;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.node.Stamp;

/// The lowest timestamp that a coordinator may propose under a clock bound (rule K11).
///
/// Commit wait puts every machine's clock past each acknowledged timestamp. A node's time is no
/// such limit: late messages put it behind, just as if this machine's clock were ahead. Only a
/// round trip tells the two apart. A server reads its clock after the question was sent, so that
/// clock is at most the reading plus the age of the question, however late the answer is.
final class MachineClock {
  /// The id of a question is this plus the time when it was sent. No read has such an id.
  private static final long FIRST_ID = 1L << 62;

  private static final long ASK_MICROS = 1_000_000;

  /// A server that has missed the questions of this long may be gone for good.
  private static final long SILENCE_MICROS = 5_000_000;

  private record Answer(long askedMicros, Timestamp time) {
    /// Readings are rounded down to milliseconds.
    long latestMicros(Now now) {
      return (time.millis() + 1) * 1_000 + now.monotonicMicros() - askedMicros;
    }
  }

  private final NodeId self;
  private final Router router;
  private final Map<NodeId, Answer> answers = new TreeMap<>();
  private ClockBound bound;
  private long askedMicros = Long.MIN_VALUE / 2;

  MachineClock(NodeId self, Router router, ClockBound bound) {
    this.self = self;
    this.router = router;
    this.bound = bound;
  }

  static boolean isAnswer(CoordinatorMessage.PromisedTo m) {
    return m.id() >= FIRST_ID;
  }

  void goBy(ClockBound other) {
    bound = other;
  }

  /// This machine's clock, less what a round trip proves it to be beyond the bound. Zero without a
  /// bound.
  Timestamp floor(Now now) {
    return bound.isKnown() ? Timestamp.ofMicros(plausibleMicros(now)) : Timestamp.ZERO;
  }

  private long plausibleMicros(Now now) {
    long micros = now.machineMicros();
    for (Answer answer : answers.values()) {
      micros = Math.min(micros, answer.latestMicros(now) + 1_000 * bound.millis());
    }
    return micros;
  }

  /// Asks at the start, and then only while this machine's clock seems to be ahead.
  void tick(Now now, Effects out) {
    if (!bound.isKnown() || now.monotonicMicros() - askedMicros < ASK_MICROS || isConfirmed(now)) {
      return;
    }
    askedMicros = now.monotonicMicros();
    SortedSet<NodeId> asked = new TreeSet<>();
    asked.add(self);
    for (ShardMap.Shard shard : router.map().shards()) {
      var question = new ParticipantMessage.WhoLeads(shard.id(), FIRST_ID + askedMicros);
      shard.replicas().stream().filter(asked::add).forEach(server -> out.send(server, question));
    }
  }

  private boolean isConfirmed(Now now) {
    return !answers.isEmpty()
        && now.machineMicros() <= Math.min(plausibleMicros(now), now.wallMicros());
  }

  void on(CoordinatorMessage.PromisedTo m, NodeId from, Stamp sent) {
    Answer answer = new Answer(m.id() - FIRST_ID, sent.time());
    // A later question was asked before a restart.
    if (answer.askedMicros() <= askedMicros) {
      answers.merge(from, answer, (old, next) -> old.askedMicros > next.askedMicros ? old : next);
      answers.values().removeIf(old -> old.askedMicros < answer.askedMicros - SILENCE_MICROS);
    }
  }
}
