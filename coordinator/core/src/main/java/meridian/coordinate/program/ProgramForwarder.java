package meridian.coordinate.program;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.commit.SequencerMessage;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.coordinate.routing.ReplicaProber;
import meridian.coordinate.routing.Router;
import meridian.coordinate.sequence.RemoteSequencers;
import meridian.model.AbortReason;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.OrganizationIds;

/// Forwards programs to the server that sequences their keys, so that the batches of different
/// coordinators do not keep aborting each other (rule Q13). The original coordinator stays
/// responsible, and sequences a program itself after a timeout. That is safe because shards run a
/// program at most once, regardless of its sender (rule Q5).
public final class ProgramForwarder {
  /// The timeout in resend intervals: one round trip each for forwarding, the preceding batch, and
  /// the program's own batch.
  private static final int TIMEOUT_FACTOR = 3;

  /// The highest sequence number in a client's transaction id. Larger ones identify batches, which
  /// use a clock reading so that no id is reused (rule Q8).
  public static final long CLIENT_SEQUENCE_MAX = 1L << 40;

  private final NodeId self;
  private final Router router;
  private final ReplicaProber silent;
  private final CoordinatorLimits limits;
  private final RemoteSequencers sequencers;

  /// For each server that has not replied since it was sent a program, the time at which it is
  /// considered unresponsive. The deadline is kept per server, because a program with a short
  /// timeout may expire before the deadline is reached.
  private final Map<NodeId, Long> answerDueMicros = new TreeMap<>();

  ProgramForwarder(NodeId self, Router router, ReplicaProber silent, CoordinatorLimits limits) {
    this.self = self;
    this.router = router;
    this.silent = silent;
    this.limits = limits;
    this.sequencers = new RemoteSequencers(self);
  }

  /// Handles a refused batch. If it conflicted with another node's batch, records which server
  /// should sequence its keys.
  void refused(List<PendingProgram> batch, AbortReason reason, Now now, Effects out) {
    Optional<NodeId> other =
        reason
            .holder()
            .filter(holder -> holder.sequence() > CLIENT_SEQUENCE_MAX)
            .filter(holder -> OrganizationIds.organizationOf(holder) == 0)
            // Ignore the batches of other federation members. Their ids carry the member's number
            // in the attempt field, which is otherwise 0 for a batch.
            .filter(holder -> holder.attempt() == 0)
            .map(holder -> new NodeId(~holder.incarnation()))
            .filter(node -> !node.equals(self));
    if (other.isEmpty()) {
      return;
    }
    ShardId shard = batch.getFirst().token.participants().getFirst();
    Optional<NodeId> server =
        other.get().isServer() || self.isServer() ? other : meetingServer(shard, now, out);
    server.ifPresent(node -> batch.forEach(program -> learn(program, node, now)));
  }

  /// Picks a server to sequence the programs of two conflicting standalone coordinators, which
  /// cannot reach each other. Also probes that server: if it is dead, forwarded programs with short
  /// timeouts would expire before this coordinator noticed the failure (rule S17).
  private Optional<NodeId> meetingServer(ShardId shard, Now now, Effects out) {
    Optional<NodeId> server = router.nearest(shard, now.monotonicMicros()).stream().findFirst();
    server.ifPresent(node -> silent.probe(shard, node, now, out));
    return server;
  }

  private void learn(PendingProgram program, NodeId sequencer, Now now) {
    sequencers.learn(program.call.footprint().keys(), sequencer, now.monotonicMicros());
  }

  /// Forwards a program if another server sequences its keys, and returns whether it did. Each
  /// program is forwarded at most once.
  boolean send(PendingProgram program, Now now, Effects out) {
    if (program.wasHandedOn) {
      takeBack(program, now);
      return false;
    }
    program.handedTo = sequencers.of(program.call.footprint());
    if (program.handedTo.isEmpty()) {
      return false;
    }
    program.wasHandedOn = true;
    program.retryMicros =
        Optional.of(now.monotonicMicros() + TIMEOUT_FACTOR * limits.resendMicros());
    answerDueMicros.putIfAbsent(program.handedTo.get(), program.retryMicros.get());
    long leftMicros = Math.max(0, program.dueMicros() - now.monotonicMicros());
    out.send(
        program.handedTo.get(),
        new SequencerMessage.HandOn(
            new ClientMessage.Execute(0, program.txn(), program.call, program.after, leftMicros),
            program.author));
    return true;
  }

  private void takeBack(PendingProgram program, Now now) {
    program.handedTo.ifPresent(server -> sequencers.avoid(server, now.monotonicMicros()));
    program.handedTo = Optional.empty();
  }

  /// Handles a forwarded program's result. It names the actual sequencer, which may be a third
  /// server.
  void ran(PendingProgram program, SequencerMessage.Ran m, Now now) {
    program.isShared = m.isShared();
    if (m.isShared()) {
      m.ended().executed().ifPresent(executed -> learn(program, executed.sequencer(), now));
    }
  }

  void down(NodeId dead, Now now) {
    sequencers.avoid(dead, now.monotonicMicros());
  }

  /// Marks a server as reachable after any message from it, even one about an expired program.
  void heard(NodeId server) {
    answerDueMicros.remove(server);
  }

  void tick(Now now) {
    answerDueMicros.forEach(
        (server, due) -> {
          if (due <= now.monotonicMicros()) {
            sequencers.avoid(server, now.monotonicMicros());
          }
        });
    answerDueMicros.values().removeIf(due -> due <= now.monotonicMicros());
    sequencers.tick(now.monotonicMicros());
  }
}
