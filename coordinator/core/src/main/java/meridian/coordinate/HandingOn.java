package meridian.coordinate;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.commit.SequencerMessage;
import meridian.model.AbortReason;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.sequence.Sequencers;
import meridian.txn.ClientMessage;
import meridian.txn.OrganizationIds;

/// Hands programs on to the server whose batches have their keys (rule Q13). The coordinator that
/// was asked stays responsible: it puts in order itself what is not answered in time. That is safe
/// since shards run a program once, whoever sends it (rule Q5).
final class HandingOn {
  /// The way there and back, the batch before, and the program's own: each may take a round trip.
  private static final int PATIENCE_TIMES = 3;

  /// In the id of a batch the sequence is a reading of a clock (rule Q8). No client counts that
  /// far.
  static final long CLIENT_SEQUENCE_MAX = 1L << 40;

  private final NodeId self;
  private final Router router;
  private final SilentReplicas silent;
  private final CoordinatorLimits patience;
  private final Sequencers sequencers;

  /// The servers that have not answered since they were sent a program, and when each counts as
  /// silent. A program with a short timeout ends before that time.
  private final Map<NodeId, Long> answerDueMicros = new TreeMap<>();

  HandingOn(NodeId self, Router router, SilentReplicas silent, CoordinatorLimits patience) {
    this.self = self;
    this.router = router;
    this.silent = silent;
    this.patience = patience;
    this.sequencers = new Sequencers(self);
  }

  /// A batch was refused, perhaps because of another node's.
  void refused(List<PendingProgram> batch, AbortReason reason, Now now, Effects out) {
    Optional<NodeId> other =
        reason
            .holder()
            .filter(holder -> holder.sequence() > CLIENT_SEQUENCE_MAX)
            .filter(holder -> OrganizationIds.organizationOf(holder) == 0)
            // A batch has one attempt. Any other number marks another member of a federation.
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

  /// Coordinators without shards cannot reach each other, so they meet at a server. A program with
  /// a short timeout ends before it would show that this server is dead (rule S17).
  private Optional<NodeId> meetingServer(ShardId shard, Now now, Effects out) {
    Optional<NodeId> server = router.nearest(shard, now.monotonicMicros()).stream().findFirst();
    server.ifPresent(node -> silent.probe(shard, node, now, out));
    return server;
  }

  private void learn(PendingProgram program, NodeId sequencer, Now now) {
    sequencers.learn(program.call.footprint().keys(), sequencer, now.monotonicMicros());
  }

  /// Sends a program to another server, if there is one for its keys. That is tried once.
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
        Optional.of(now.monotonicMicros() + PATIENCE_TIMES * patience.resendMicros());
    answerDueMicros.putIfAbsent(program.handedTo.get(), program.retryMicros.get());
    long leftMicros = Math.max(0, program.dueMicros() - now.monotonicMicros());
    out.send(
        program.handedTo.get(),
        new SequencerMessage.HandOn(
            new ClientMessage.Execute(0, program.txn(), program.call, program.after, leftMicros)));
    return true;
  }

  private void takeBack(PendingProgram program, Now now) {
    program.handedTo.ifPresent(server -> sequencers.avoid(server, now.monotonicMicros()));
    program.handedTo = Optional.empty();
  }

  /// The answer has come. It names the server that ran the program, which may be a third one.
  void ran(PendingProgram program, SequencerMessage.Ran m, Now now) {
    program.isShared = m.isShared();
    if (m.isShared()) {
      m.ended().executed().ifPresent(executed -> learn(program, executed.sequencer(), now));
    }
  }

  void down(NodeId dead, Now now) {
    sequencers.avoid(dead, now.monotonicMicros());
  }

  /// Any message shows that a server is reachable, even one about a program that has expired.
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
