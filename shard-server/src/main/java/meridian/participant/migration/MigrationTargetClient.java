package meridian.participant.migration;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.ImportBlock;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.ClusterView;

/// Sends requests to the leader of a migration's target, and retries each until the target reports
/// it as applied. Several chunks may be in flight while the target answers quickly.
final class MigrationTargetClient {
  private static final long SILENCE_MICROS = 1_500_000;
  private static final long REFUSED_MICROS = 50_000;

  /// The longest retry timeout. It is well below the time after which a stalled plan is withdrawn
  /// (rule H10).
  private static final long SILENCE_MICROS_MAX = 12_000_000;

  /// The chunk size from which the retry timeout adapts, since retransmissions could saturate a
  /// slow link.
  private static final long LARGE_BYTES = 64 * 1024;

  /// The most chunks in flight.
  static final int WINDOW_MAX = 4;

  /// The window grows while chunks take less than this, and otherwise closes. Heartbeats queue
  /// behind the chunks on a slow link.
  private static final long QUICK_MICROS = 600_000;

  /// The least time between chunks in flight, which leaves both leaders time for their clients.
  private static final long SPACING_MICROS = 40_000;

  /// A request that the target has not applied yet.
  private static final class Pending {
    final ParticipantMessage.ToTarget request;
    final long askedMicros;
    long dueMicros;
    boolean isUnanswered;

    Pending(ParticipantMessage.ToTarget request, Now now) {
      this.request = request;
      this.askedMicros = now.monotonicMicros();
      this.dueMicros = askedMicros;
    }

    boolean isLarge() {
      return request instanceof ParticipantMessage.CopyKeys copy
          && copy.piece().sizeBytes() >= LARGE_BYTES;
    }

    List<Command.Import.Row> rows() {
      return request instanceof ParticipantMessage.CopyKeys copy ? copy.piece().rows() : List.of();
    }
  }

  private final ClusterView cluster;
  private final List<Pending> pending = new ArrayList<>();
  private int window = 1;

  /// The target's leader according to the last reply. If it is unknown, the members are tried in
  /// turn.
  private Optional<NodeId> leader = Optional.empty();

  private int turn;

  /// The retry timeout for a large chunk. It adapts to the duration of the last one and doubles
  /// with each retry, so that retries do not saturate the link (rule P10).
  private long retryTimeoutMicros = SILENCE_MICROS;

  MigrationTargetClient(ClusterView cluster) {
    this.cluster = cluster;
  }

  boolean isIdle() {
    return pending.isEmpty();
  }

  /// Whether the target has applied every request that was first sent up to a time.
  boolean isAnsweredThrough(long micros) {
    return isIdle() || pending.getFirst().askedMicros > micros;
  }

  boolean hasRoom() {
    return pending.size() < window;
  }

  /// Whether the next chunk is due.
  boolean isReady(Now now) {
    return isIdle()
        || (hasRoom() && now.monotonicMicros() >= pending.getLast().askedMicros + SPACING_MICROS);
  }

  /// Whether a chunk shares a key with one in flight. If it overtook that one, the target would
  /// skip the key's older versions (rule H3).
  boolean overlaps(Command.Import piece) {
    if (!Loops.any(pending, one -> mayOverlap(one.rows(), piece.rows()))) {
      return false;
    }
    Set<Key> keys = new LinkedHashSet<>(Loops.map(piece.rows(), Command.Import.Row::key));
    return Loops.any(pending, one -> Loops.any(one.rows(), row -> keys.contains(row.key())));
  }

  private static boolean mayOverlap(
      List<Command.Import.Row> some, List<Command.Import.Row> others) {
    return !(some instanceof ImportBlock a && others instanceof ImportBlock b)
        || a.puts().span().overlaps(b.puts().span());
  }

  /// Sends a request. The end of a migration replaces all earlier requests.
  void ask(ParticipantMessage.ToTarget next, Now now, Effects out) {
    if (next instanceof ParticipantMessage.KeysMigrated) {
      pending.clear();
    }
    pending.add(new Pending(next, now));
    tick(now, out);
  }

  /// Stops repeating the pending requests.
  void cancel() {
    pending.clear();
  }

  /// Handles a reply, and returns whether it completes a request.
  boolean on(ParticipantMessage.TargetReply m, Now now) {
    if (m.id() == ParticipantMessage.TargetReply.ALL_REQUESTS && !m.isDone()) {
      leader = Optional.of(m.leader());
      pending.forEach(one -> refused(one, now));
      return false;
    }
    Optional<Pending> found =
        pending.stream().filter(one -> one.request.id() == m.id()).findFirst();
    if (found.isEmpty()) {
      return false;
    }
    Pending answered = found.get();
    leader = Optional.of(m.leader()).filter(NodeId::isServer);
    if (!m.isDone()) {
      refused(answered, now);
      return false;
    }
    long micros = now.monotonicMicros() - answered.askedMicros;
    if (answered.isLarge()) {
      waitUpTo(2 * micros);
    }
    boolean grows = micros < QUICK_MICROS && !answered.rows().isEmpty();
    window = grows ? Math.min(window + 1, WINDOW_MAX) : 1;
    // Overdue chunks went to a former leader, so their silence says nothing about this one.
    pending.forEach(one -> one.isUnanswered &= now.monotonicMicros() < one.dueMicros);
    return pending.remove(answered);
  }

  private void refused(Pending one, Now now) {
    window = 1;
    one.isUnanswered = false;
    one.dueMicros = now.monotonicMicros() + REFUSED_MICROS;
  }

  void tick(Now now, Effects out) {
    // A refusal or a timeout closes the window, so only the oldest request is repeated.
    for (int i = 0; i < Math.min(window, pending.size()); i++) {
      if (now.monotonicMicros() >= pending.get(i).dueMicros) {
        send(pending.get(i), now, out);
      }
    }
  }

  private void send(Pending one, Now now, Effects out) {
    if (one.isUnanswered) {
      leader = Optional.empty();
      window = 1;
      if (one.isLarge()) {
        waitUpTo(2 * retryTimeoutMicros);
      }
    }
    List<NodeId> members = cluster.replicas(one.request.shard());
    if (!members.isEmpty()) {
      out.send(
          leader.orElseGet(() -> members.get(Math.floorMod(turn++, members.size()))), one.request);
    }
    one.isUnanswered = true;
    one.dueMicros = now.monotonicMicros() + (one.isLarge() ? retryTimeoutMicros : SILENCE_MICROS);
  }

  private void waitUpTo(long micros) {
    retryTimeoutMicros = Math.clamp(micros, SILENCE_MICROS, SILENCE_MICROS_MAX);
  }
}
