package meridian.participant;

import java.util.List;
import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;

/// Asks the leader of a target for one thing at a time, until it says that it has applied that.
final class TargetCall {
  private static final long SILENCE_MICROS = 1_500_000;
  private static final long REFUSED_MICROS = 50_000;

  /// Well below the time after which a stalled plan is withdrawn (rule H10).
  private static final long SILENCE_MICROS_MAX = 12_000_000;

  /// From this size on, the copies of a piece can fill a slow link.
  private static final long LARGE_BYTES = 64 * 1024;

  private final Group group;
  private Optional<ParticipantMessage.ToTarget> request = Optional.empty();

  /// Who leads by the last reply. Without one, the members are asked in turn.
  private Optional<NodeId> leader = Optional.empty();

  private int turn;
  private long dueMicros;
  private long askedMicros;

  /// How long a large piece may go unanswered. It follows the time that the last one took, and
  /// doubles with each repetition (rule P10).
  private long patienceMicros = SILENCE_MICROS;

  private boolean isUnanswered;

  TargetCall(Group group) {
    this.group = group;
  }

  boolean isIdle() {
    return request.isEmpty();
  }

  void ask(ParticipantMessage.ToTarget next, Now now, Effects out) {
    request = Optional.of(next);
    askedMicros = now.monotonicMicros();
    dueMicros = askedMicros;
    tick(now, out);
  }

  void on(ParticipantMessage.TargetReply m, Now now) {
    if (request.filter(asked -> asked.id() == m.id()).isPresent()) {
      if (m.isDone() && isLarge()) {
        waitUpTo(2 * (now.monotonicMicros() - askedMicros));
      }
      isUnanswered = false;
      request = request.filter(asked -> !m.isDone());
      leader = Optional.of(m.leader()).filter(NodeId::isServer);
      dueMicros = now.monotonicMicros() + REFUSED_MICROS;
    }
  }

  void tick(Now now, Effects out) {
    if (request.isEmpty() || now.monotonicMicros() < dueMicros) {
      return;
    }
    List<NodeId> members = group.replicas(request.get().shard());
    if (!members.isEmpty()) {
      out.send(
          leader.orElseGet(() -> members.get(Math.floorMod(turn++, members.size()))),
          request.get());
    }
    leader = Optional.empty();
    if (isUnanswered && isLarge()) {
      waitUpTo(2 * patienceMicros);
    }
    isUnanswered = true;
    dueMicros = now.monotonicMicros() + (isLarge() ? patienceMicros : SILENCE_MICROS);
  }

  private void waitUpTo(long micros) {
    patienceMicros = Math.clamp(micros, SILENCE_MICROS, SILENCE_MICROS_MAX);
  }

  private boolean isLarge() {
    return request.orElseThrow() instanceof ParticipantMessage.CopyKeys copy
        && copy.piece().sizeBytes() >= LARGE_BYTES;
  }
}
