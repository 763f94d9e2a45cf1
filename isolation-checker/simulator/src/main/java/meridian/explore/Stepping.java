package meridian.explore;

import java.util.ArrayDeque;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.log.Ballot;
import meridian.model.Message;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.paxos.PaxosMessage;
import meridian.txn.ClientMessage;

/// A state on its way to the next.
final class Stepping {
  private record Pending(int place, Happening happening) {}

  private final Moves moves;
  private final Scenario scenario;
  private final int servers;
  private final NodeState[] locals;
  private final Inbox[] inboxes;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private Revealed told;
  private FaultsSpent spent;

  Stepping(Moves moves, State from) {
    this.moves = moves;
    this.scenario = moves.scenario();
    this.servers = from.inboxes().length;
    this.locals = from.locals().clone();
    this.inboxes = from.inboxes().clone();
    this.told = from.told();
    this.spent = from.spent();
  }

  /// The first message of a stream arrives.
  void deliver(int from, int to) {
    Happening.Arrives letter = inboxes[to].from(from).getFirst();
    inboxes[to] = inboxes[to].rest(from);
    take(to, letter);
  }

  /// What is under way to a server is lost.
  void empty(int server, Inbox none) {
    inboxes[server] = none;
  }

  void spend(FaultsSpent more) {
    spent = more;
  }

  void take(int place, Happening happening, FaultsSpent more) {
    spend(more);
    take(place, happening);
  }

  void take(int place, Happening happening) {
    pending.add(new Pending(place, happening));
    while (!pending.isEmpty()) {
      Pending next = pending.remove();
      step(next.place(), next.happening());
    }
  }

  private void step(int place, Happening happening) {
    NodeState.Step step = locals[place].step(happening, spent.phase(place));
    step.broken()
        .ifPresent(
            what -> {
              throw new Moves.Broken(moves.node(place) + ": " + what);
            });
    locals[place] = step.after();
    if (place >= servers && scenario.change().isEmpty()) {
      counts(place - servers, happening);
    }
    for (NodeState.Sent send : step.sends()) {
      leave(place, send, happening);
    }
    told = moves.oracle().chosen(told, locals[place].holdings());
  }

  private void leave(int from, NodeState.Sent send, Happening cause) {
    int to = send.to();
    if (to < 0) {
      if (send.letter().message() instanceof ClientMessage.Ended ended) {
        tell(from - servers, ended.outcome(), cause);
      }
    } else if (to == from || to >= servers || isQuick(send.letter().message())) {
      if (!locals[to].isDone()) {
        pending.add(new Pending(to, send.letter()));
      }
    } else {
      inboxes[to] = inboxes[to].plus(from, send.letter());
    }
  }

  /// Whether a message takes no time.
  private boolean isQuick(Message message) {
    return switch (message) {
      case PaxosMessage.PreVote m -> true;
      case PaxosMessage.PreVoteReply m -> true;
      case PaxosMessage.Promise m -> !scenario.slowAnswers();
      case PaxosMessage.FetchLog m -> !scenario.slowAnswers();
      case PaxosMessage.LogSuffix m -> !scenario.slowAnswers();
      case PaxosMessage.Accepted m -> !scenario.slowAnswers();
      case PaxosMessage.Rejected m -> !scenario.slowAnswers();
      case PaxosMessage.Behind m -> !scenario.slowAnswers();
      default -> false;
    };
  }

  /// A coordinator is told of votes.
  private void counts(int txn, Happening happening) {
    if (told.outcome(txn).isEmpty() && proof(txn, happening).isPresent()) {
      Proof proof = proof(txn, happening).get();
      told =
          told.withProof(
              txn, proof.shard(), Ballot.max(told.proof(txn, proof.shard()), proof.ballot()));
    }
  }

  private record Proof(int shard, Ballot ballot) {}

  private Optional<Proof> proof(int txn, Happening happening) {
    if (happening instanceof Happening.Arrives m
        && m.message() instanceof CoordinatorMessage.Voted voted
        && voted.votes().stream().anyMatch(vote -> isAbout(vote.txn(), txn))) {
      return Optional.of(new Proof(moves.shard(voted.shard()), voted.ballot()));
    }
    if (happening instanceof Happening.Arrives m
        && m.message() instanceof LeaderlessMessage.Proven proven) {
      return Optional.of(new Proof(moves.shard(proven.shard()), Ballot.ZERO));
    }
    return Optional.empty();
  }

  /// A program's coordinator sends it in batches with names of their own, and nothing else.
  private boolean isAbout(TxnId voted, int txn) {
    return scenario.wishes().get(txn).isProgram() || voted.equals(moves.txn(txn));
  }

  private void tell(int txn, Outcome outcome, Happening cause) {
    if (outcome instanceof Outcome.Unknown || told.outcome(txn).isPresent()) {
      return;
    }
    told = told.withOutcome(txn, outcome);
    proof(txn, cause).ifPresent(proof -> told = told.withProof(txn, proof.shard(), proof.ballot()));
  }

  /// Drops what is under way and will change nothing, whenever it arrives.
  private void dropIdle() {
    for (int to = 0; to < servers; to++) {
      for (int from = 0; from < servers; from++) {
        if (scenario.slowAnswers()) {
          dropStale(from, to);
        }
        if (spent.leaderChanges() > 0) {
          dropRefused(from, to);
        }
      }
    }
  }

  private void dropStale(int from, int to) {
    for (int i = 0; i < inboxes[to].from(from).size(); i++) {
      if (isStale(to, inboxes[to].from(from).get(i))) {
        inboxes[to] = inboxes[to].without(from, i--);
      }
    }
  }

  /// Whether a node would take no note of a message, now or ever: one that answers an attempt to
  /// lead that has ended, or tells a leader what it knows. Whoever comes back comes back in another
  /// ballot.
  private boolean isStale(int place, Happening.Arrives letter) {
    boolean isAnswer =
        letter.message() instanceof PaxosMessage.Accepted
            || letter.message() instanceof PaxosMessage.Promise
            || letter.message() instanceof PaxosMessage.Rejected;
    if (!isAnswer) {
      return false;
    }
    NodeState local = locals[place];
    NodeState.Step step = local.step(letter, spent.phase(place));
    return step.after() == local && step.sends().isEmpty() && step.broken().isEmpty();
  }

  /// Of what was sent in a ballot that its receiver accepts no more, leaves what it will do. The
  /// first of it deposes its sender, whatever it says; the others then tell the sender nothing, nor
  /// does the first if its sender leads no more. A promise is never taken back, but by a restart,
  /// and with that all that is under way is lost.
  private void dropRefused(int from, int to) {
    boolean deposes = false;
    for (int i = 0; i < inboxes[to].from(from).size(); i++) {
      Happening.Arrives letter = inboxes[to].from(from).get(i);
      if (letter.message() instanceof PaxosMessage.Accept accept
          && accept.ballot().isBelow(held(to, accept.shard()).promised())) {
        ReplicaView sender = held(from, accept.shard());
        if (!deposes && sender.leads() && sender.logBallot().equals(accept.ballot())) {
          deposes = true;
          inboxes[to] = inboxes[to].with(from, i, moves.letters().bare(letter.from(), accept));
        } else {
          inboxes[to] = inboxes[to].without(from, i--);
        }
      }
    }
  }

  private ReplicaView held(int server, ShardId shard) {
    return locals[server].held().get(moves.shard(shard));
  }

  State result() {
    if (moves.dropsIdle()) {
      dropIdle();
    }
    if (!scenario.isComplete()) {
      releaseHeld();
    }
    State state = new State(locals, inboxes, told, spent);
    moves
        .complaint(state)
        .ifPresent(
            what -> {
              throw new Moves.Broken(what);
            });
    return state;
  }

  /// What was held back is late no more when nothing else is under way.
  private void releaseHeld() {
    int held = spent.heldMask();
    boolean allHeld = true;
    for (int to = 0; to < servers; to++) {
      for (int from = 0; from < locals.length; from++) {
        int stream = moves.stream(from, to);
        if (inboxes[to].from(from).isEmpty()) {
          held &= ~(1 << stream);
        } else {
          allHeld &= spent.isHeld(stream);
        }
      }
    }
    spent = spent.withHeld(allHeld ? 0 : held);
  }
}
