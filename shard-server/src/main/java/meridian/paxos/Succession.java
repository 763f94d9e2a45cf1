package meridian.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.log.Command;
import meridian.log.Electorate;
import meridian.log.LogEntry;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.node.Effects;
import meridian.node.Now;

/// How a candidate who was promised its ballot comes by the log that it leads on with: the best
/// that a majority has (rule P2), every transaction that may have been chosen on the fast path
/// (rule B2), and its barrier (rule B3).
final class Succession {
  /// A ballot that has begun.
  ///
  /// @param undecided what is held in it and not yet known to be chosen
  record Reign(Leader leader, List<LogEntry> undecided) {
    Reign {
      undecided = List.copyOf(undecided);
    }
  }

  private final ShardId shard;
  private final Membership membership;
  private final Timing timing;
  private final FastPath fastPath;
  private final Acceptor acceptor;
  private final StateMachine machine;

  /// What the first barrier of the group's first ballot carries.
  private final Optional<ShardMap> firstMap;

  Succession(
      ShardId shard,
      Membership membership,
      Timing timing,
      FastPath fastPath,
      Acceptor acceptor,
      StateMachine machine,
      Optional<ShardMap> firstMap) {
    this.shard = shard;
    this.membership = membership;
    this.timing = timing;
    this.fastPath = fastPath;
    this.acceptor = acceptor;
    this.machine = machine;
    this.firstMap = firstMap;
  }

  /// Finds out who has the log to go on from, and asks for it.
  ///
  /// @return whether this replica has it itself
  boolean isAtHand(Candidate running, Effects out) {
    NodeId best = running.best(membership.self()).getKey();
    if (best.equals(membership.self())) {
      acceptor.stageOwn(running.ballot);
      return true;
    }
    running.fetchFrom(best);
    fetch(running, out);
    return false;
  }

  /// Asks for what is still lacking.
  void fetch(Candidate running, Effects out) {
    long wanted = acceptor.slotWanted(running.ballot);
    out.send(
        running.source().orElseThrow(), new PaxosMessage.FetchLog(shard, running.ballot, wanted));
  }

  /// Takes what was asked for.
  ///
  /// @return whether nothing is lacking any more
  boolean takes(PaxosMessage.LogSuffix m, NodeId from, Candidate running, Effects out) {
    Invariant.check(
        m.logBallot().equals(running.sourcePromise().logBallot()),
        "%s: %s promised a log of %s and sends one of %s",
        shard,
        from,
        running.sourcePromise().logBallot(),
        m.logBallot());
    if (acceptor.joins(m.slotPrev(), m.originPrev())) {
      acceptor.stage(running.ballot, m.slotPrev(), m.originPrev(), m.entries());
      if (acceptor.isWhole(running.ballot, m.slotLast())) {
        return true;
      }
    } else {
      acceptor.unstage();
    }
    fetch(running, out);
    return false;
  }

  /// Makes the log that was found this ballot's, with its barrier at the end.
  ///
  /// @return nothing if damage keeps this replica from telling what it must start with
  Optional<Reign> adopt(Candidate running, long applied, Now now, Effects out) {
    Optional<List<Command.Prepare>> adoptable =
        machine.adoptable(
            running.logBallot(membership.self()),
            acceptor.staged(applied),
            running.quorum(),
            now,
            out);
    if (adoptable.isEmpty()) {
      return Optional.empty();
    }
    List<LogEntry> more = beyond(running, adoptable.get());
    long barrierSlot = more.getLast().slot();
    Electorate electorate = ((Command.Barrier) more.getLast().command()).electorate();
    List<LogEntry> undecided = acceptor.adopt(running.ballot, more, out);
    Leader leader =
        new Leader(
            shard,
            running.configuration,
            timing,
            running.ballot,
            barrierSlot,
            acceptor,
            machine.archive(),
            new Spread(electorate, fastPath.bareBytes()),
            running.promises(),
            now);
    return Optional.of(new Reign(leader, undecided));
  }

  /// What a new leader puts at the end of the log that it starts from.
  private List<LogEntry> beyond(Candidate running, List<Command.Prepare> adopted) {
    List<LogEntry> more = new ArrayList<>();
    long slot = acceptor.stagedLast();
    for (Command.Prepare prepare : adopted) {
      more.add(new LogEntry(++slot, running.ballot, prepare));
    }
    slot++;
    Optional<ShardMap> map = slot == 1 ? firstMap : Optional.empty();
    Electorate electorate =
        running
            .electorateWanted()
            .orElseGet(() -> fastPath.choose(running.byDistance(), running.answeredMicros()));
    more.add(
        new LogEntry(slot, running.ballot, new Command.Barrier(running.ballot, electorate, map)));
    return more;
  }
}
