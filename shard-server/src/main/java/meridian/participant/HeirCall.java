package meridian.participant;

import java.util.List;
import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;

/// Asks the leader of an heir for one thing at a time, until it says that it has applied that.
final class HeirCall {
  private static final long SILENCE_MICROS = 1_500_000;
  private static final long REFUSED_MICROS = 50_000;

  private final Group group;
  private Optional<ParticipantMessage.ToHeir> request = Optional.empty();

  /// Who leads by the last reply. Without one, the members are asked in turn.
  private Optional<NodeId> leader = Optional.empty();

  private int turn;
  private long dueMicros;

  HeirCall(Group group) {
    this.group = group;
  }

  boolean isIdle() {
    return request.isEmpty();
  }

  void ask(ParticipantMessage.ToHeir next, Now now, Effects out) {
    request = Optional.of(next);
    dueMicros = now.monotonicMicros();
    tick(now, out);
  }

  void on(ParticipantMessage.HeirReply m, Now now) {
    if (request.filter(asked -> asked.id() == m.id()).isPresent()) {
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
    dueMicros = now.monotonicMicros() + SILENCE_MICROS;
  }
}
