package meridian.simulate.explore;

import java.util.ArrayDeque;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.entry.Ballot;
import meridian.model.Message;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.paxos.PaxosMessage;
import meridian.txn.ClientMessage;

/// Builds the successor of a state by applying events to a mutable copy.
final class SuccessorBuilder {
  private record Pending(int place, NodeEvent happening) {}

  private final TransitionSystem moves;
  private final Scenario scenario;
  private final int servers;
  private final NodeState[] locals;
  private final Inbox[] inboxes;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private ObservedResults told;
  private FaultCounts spent;

  SuccessorBuilder(TransitionSystem moves, GlobalState from) {
    this.moves = moves;
    this.scenario = moves.scenario();
    this.servers = from.inboxes().length;
    this.locals = from.locals().clone();
    this.inboxes = from.inboxes().clone();
    this.told = from.told();
    this.spent = from.spent();
  }

  /// Delivers the first message of a stream.
  void deliver(int from, int to) {
    NodeEvent.Arrives letter = inboxes[to].from(from).getFirst();
    inboxes[to] = inboxes[to].rest(from);
    take(to, letter);
  }

  /// Drops all messages in flight to a server.
  void empty(int server, Inbox none) {
    inboxes[server] = none;
  }

  void spend(FaultCounts more) {
    spent = more;
  }

  void take(int place, NodeEvent happening, FaultCounts more) {
    spend(more);
    take(place, happening);
  }

  void take(int place, NodeEvent happening) {
    pending.add(new Pending(place, happening));
    while (!pending.isEmpty()) {
      Pending next = pending.remove();
      step(next.place(), next.happening());
    }
  }

  private void step(int place, NodeEvent happening) {
    NodeState.Step step = locals[place].step(happening, spent.phase(place));
    step.broken()
        .ifPresent(
            what -> {
              throw new TransitionSystem.InvariantViolation(moves.node(place) + ": " + what);
            });
    locals[place] = step.after();
    if (place >= servers && scenario.change().isEmpty()) {
      recordVote(place - servers, happening);
    }
    for (NodeState.Sent send : step.sends()) {
      route(place, send, happening);
    }
    told = moves.oracle().chosen(told, locals[place].holdings());
  }

  private void route(int from, NodeState.Sent send, NodeEvent cause) {
    int to = send.to();
    if (to < 0) {
      if (send.letter().message() instanceof ClientMessage.Ended ended) {
        recordOutcome(from - servers, ended.outcome(), cause);
      }
    } else if (to >= servers || isImmediate(send.letter().message(), to == from)) {
      if (!locals[to].isDone()) {
        pending.add(new Pending(to, send.letter()));
      }
    } else {
      inboxes[to] = inboxes[to].plus(from, send.letter());
    }
  }

  /// Whether a message is delivered immediately, within the same move.
  private boolean isImmediate(Message message, boolean isToSelf) {
    return switch (message) {
      case ExploredStore.FlushEnds _ -> false;
      case Message _ when isToSelf -> true;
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

  /// Records the ballot of a vote that a coordinator receives before it has answered.
  private void recordVote(int txn, NodeEvent happening) {
    if (told.outcome(txn).isEmpty() && proof(txn, happening).isPresent()) {
      Proof proof = proof(txn, happening).get();
      told =
          told.withProof(
              txn, proof.shard(), Ballot.max(told.proof(txn, proof.shard()), proof.ballot()));
    }
  }

  private record Proof(int shard, Ballot ballot) {}

  private Optional<Proof> proof(int txn, NodeEvent happening) {
    if (happening instanceof NodeEvent.Arrives m
        && m.message() instanceof CoordinatorMessage.Voted voted
        && voted.votes().stream().anyMatch(vote -> isAbout(vote.txn(), txn))) {
      return Optional.of(new Proof(moves.shard(voted.shard()), voted.ballot()));
    }
    if (happening instanceof NodeEvent.Arrives m
        && m.message() instanceof LeaderlessMessage.Proven proven) {
      return Optional.of(new Proof(moves.shard(proven.shard()), Ballot.ZERO));
    }
    return Optional.empty();
  }

  /// Whether a vote on the id `voted` is a vote on transaction `txn`. Always true for a program: it
  /// is voted on under its batch's id, and its coordinator has no other transaction.
  private boolean isAbout(TxnId voted, int txn) {
    return scenario.wishes().get(txn).isProgram() || voted.equals(moves.txn(txn));
  }

  private void recordOutcome(int txn, Outcome outcome, NodeEvent cause) {
    if (outcome instanceof Outcome.Unknown || told.outcome(txn).isPresent()) {
      return;
    }
    told = told.withOutcome(txn, outcome);
    proof(txn, cause).ifPresent(proof -> told = told.withProof(txn, proof.shard(), proof.ballot()));
  }

  /// Drops in-flight messages that can have no effect, whenever they arrive.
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

  /// Whether a node would ignore a reply now and later, because it answers a finished election or
  /// repeats what the leader knows. A node that leads again uses a new ballot.
  private boolean isStale(int place, NodeEvent.Arrives letter) {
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

  /// Prunes in-flight `Accept` messages whose ballot is below the receiver's promise. The receiver
  /// is certain to reject them: it can lose its promise only in a restart, which also drops the
  /// messages in flight. A rejection matters only if the sender still leads in that ballot, because
  /// it then deposes the sender. The first such message is therefore kept, without its entries, and
  /// all others are dropped.
  private void dropRefused(int from, int to) {
    boolean deposes = false;
    for (int i = 0; i < inboxes[to].from(from).size(); i++) {
      NodeEvent.Arrives letter = inboxes[to].from(from).get(i);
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
    return locals[server].replicaViews().get(moves.shard(shard));
  }

  GlobalState result() {
    if (moves.dropsIdle()) {
      dropIdle();
    }
    if (!scenario.isComplete()) {
      releaseHeld();
    }
    GlobalState state = new GlobalState(locals, inboxes, told, spent);
    moves
        .violation(state)
        .ifPresent(
            what -> {
              throw new TransitionSystem.InvariantViolation(what);
            });
    return state;
  }

  /// Releases the delayed streams once no other messages are in flight.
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
