package meridian.participant;

import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.ledger.Ledger;
import meridian.log.Command;
import meridian.log.Configuration;
import meridian.model.Cessions;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.node.Effects;

/// How the leader of an heir takes keys: it logs what it is sent, and says so once that is applied.
final class Inheriting {
  /// With more that waits for the disk, the next piece has to wait.
  private static final long UNFLUSHED_BYTES_MAX = 32L * 1024 * 1024;

  /// A request whose entry is not applied yet.
  private record Logged(ParticipantMessage.ToHeir request, NodeId from, long slot) {}

  private final Group group;
  private final Ledger ledger;
  private final Voter voter;
  private Optional<Logged> logged = Optional.empty();

  Inheriting(Group group, Ledger ledger, Voter voter) {
    this.group = group;
    this.ledger = ledger;
    this.voter = voter;
  }

  /// Logs what a request asks for, and returns whether it could.
  boolean take(ParticipantMessage.ToHeir request, NodeId from, Effects out) {
    if (logged.isPresent()) {
      return logged.get().request().id() == request.id();
    }
    switch (request) {
      case ParticipantMessage.CopyKeys m -> {
        // A piece of a deposed leader may come when the keys have been written here (rule H3).
        boolean isAwaited = isAwaited(m, m.cessions());
        // A rebuilt shard serves nothing, not even deletions, until it has an answer (rule N11).
        boolean fits = m.piece().rows().isEmpty() || hasRoom();
        if (!isAwaited || !fits) {
          return false;
        }
        raiseFence(m, out);
        voter.append(voter.tail().withoutRepeats(m.piece()), out);
      }
      case ParticipantMessage.KeysCeded m -> {
        if (isAwaited(m, m.map().cessions().count() - 1)) {
          voter.append(new Command.TsLimit(m.floor()), out);
          voter.append(new Command.Remap(m.map()), out);
        } else if (lacksCession(m.map().cessions())) {
          // A sender of an earlier release would not repeat it after an acknowledgement (rule N23).
          return false;
        }
      }
    }
    logged = Optional.of(new Logged(request, from, group.log().slotLast()));
    reply(out);
    return true;
  }

  /// Whether a request belongs to the logged plan, and its sender is not fenced. A lost leader's
  /// plan may be withdrawn, or unknown to all survivors (rule N23).
  ///
  /// @param cessions how many were made before the sender's plan
  private boolean isAwaited(ParticipantMessage.ToHeir request, int cessions) {
    Cessions known = voter.tail().ownership().cessions();
    return known.count() == cessions
        && known
            .plan()
            .filter(
                plan -> plan.from().equals(request.from()) && plan.heir().equals(request.shard()))
            .filter(plan -> !isFenced(request, plan))
            .isPresent()
        // A rebuild of this shard may have lost the entry with the fence.
        && group.recordedMap().cessions().plan().filter(plan -> isFenced(request, plan)).isEmpty();
  }

  private static boolean isFenced(ParticipantMessage.ToHeir request, Cessions.Plan plan) {
    return plan.from().equals(request.from())
        && rebuildOf(request).orElse(plan.fence()) < plan.fence();
  }

  /// A withdrawal does not count: it needs no entry in a log that lacks its plan.
  private boolean lacksCession(Cessions told) {
    return voter.tail().ownership().cessions().count() < told.count()
        && told.last().filter(Cessions.Made::isWithdrawal).isEmpty();
  }

  /// A rebuilt shard takes the answer to a piece as proof that its lost leaders cannot end the
  /// plan. The fence is logged, so that it binds later leaders of the heir too (rule N23).
  private void raiseFence(ParticipantMessage.CopyKeys request, Effects out) {
    ShardMap map = voter.tail().ownership().map().orElseThrow();
    int fence = rebuildOf(request).orElse(0);
    if (fence > map.cessions().plan().orElseThrow().fence()) {
      voter.append(
          new Command.Remap(ShardMap.of(map.epoch(), map.all(), map.cessions().withFence(fence))),
          out);
    }
  }

  /// The fence of the sender's last rebuild, if the request names a ballot.
  private static Optional<Integer> rebuildOf(ParticipantMessage.ToHeir request) {
    return request.ballot().map(ballot -> Configuration.rebuildFence(ballot.configuration()));
  }

  private boolean hasRoom() {
    return group.withoutRoom().isEmpty()
        && ledger.versions().unflushedBytes() < UNFLUSHED_BYTES_MAX;
  }

  /// Answers the request that waits, if its entry is applied (rule H2).
  void reply(Effects out) {
    if (logged.isPresent() && logged.get().slot() <= ledger.slot()) {
      ParticipantMessage.ToHeir request = logged.get().request();
      out.send(
          logged.get().from(),
          new ParticipantMessage.HeirReply(request.from(), request.id(), true, group.self()));
      logged = Optional.empty();
    }
  }
}
