package meridian.participant;

import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.ledger.Ledger;
import meridian.log.Command;
import meridian.model.Cessions;
import meridian.model.NodeId;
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
    Cessions known = voter.tail().ownership().cessions();
    switch (request) {
      case ParticipantMessage.CopyKeys m -> {
        // A piece of a deposed leader may come when the keys have been written here (rule H3).
        boolean isAwaited = known.plan().isPresent() && known.count() == m.cessions();
        // A rebuilt shard serves nothing, not even deletions, until it has an answer (rule N11).
        boolean fits = m.piece().rows().isEmpty() || hasRoom();
        if (!isAwaited || !fits) {
          return false;
        }
        voter.append(m.piece(), out);
      }
      case ParticipantMessage.KeysCeded m -> {
        if (known.stage() < m.map().cessions().stage()) {
          voter.append(new Command.TsLimit(m.floor()), out);
          voter.append(new Command.Remap(m.map()), out);
        }
      }
    }
    logged = Optional.of(new Logged(request, from, group.log().slotLast()));
    reply(out);
    return true;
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
