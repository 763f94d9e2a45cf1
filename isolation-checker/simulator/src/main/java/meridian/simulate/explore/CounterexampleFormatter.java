package meridian.simulate.explore;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.paxos.PaxosMessage;

/// Formats the path to a violation as text: each move, its effects on the logs, and the outcomes
/// reported to clients.
final class CounterexampleFormatter {
  private final Scenario scenario;
  private final TransitionSystem moves;
  private final List<String> lines = new ArrayList<>();

  CounterexampleFormatter(Scenario scenario, TransitionSystem moves) {
    this.scenario = scenario;
    this.moves = moves;
  }

  List<String> of(Explorer.Counterexample complaint) {
    GlobalState state = moves.initial();
    logs(state);
    int number = 0;
    for (Move move : complaint.way()) {
      lines.add("%2d. %s".formatted(++number, line(state, move)));
      try {
        GlobalState after = moves.after(state, move);
        changes(state, after);
        state = after;
      } catch (TransitionSystem.InvariantViolation broken) {
        lines.add("    WRONG: " + named(String.valueOf(broken.getMessage())));
      }
    }
    return List.copyOf(lines);
  }

  private void logs(GlobalState state) {
    for (int place = 0; place < state.locals().length; place++) {
      for (ReplicaView held : state.locals()[place].replicaViews()) {
        lines.add("    " + log(place, held));
      }
    }
  }

  private void changes(GlobalState before, GlobalState after) {
    for (int place = 0; place < after.locals().length; place++) {
      ServerReplicaViews then = before.locals()[place].holdings();
      for (ReplicaView now : after.locals()[place].replicaViews()) {
        if (!now.entries()
            .equals(then.of(now.shard()).map(ReplicaView::entries).orElse(List.of()))) {
          lines.add("      " + log(place, now));
        }
      }
    }
    for (int txn = 0; txn < scenario.txns().size(); txn++) {
      Optional<Outcome> told = after.told().outcome(txn);
      if (told.isPresent() && before.told().outcome(txn).isEmpty()) {
        lines.add("      " + telling(txn) + outcome(told.get()));
      }
    }
  }

  private String telling(int wish) {
    return scenario.change().isPresent()
        ? name(scenario.coordinators().get(wish)) + " answers: "
        : "the client of " + SafetyOracle.name(wish) + " is told: ";
  }

  private static String outcome(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Committed committed -> "committed at " + committed.ts();
      case Outcome.Aborted aborted -> "aborted";
      case Outcome.Unknown unknown -> "unknown";
    };
  }

  private String log(int place, ReplicaView held) {
    return "log of "
        + name(moves.node(place))
        + (scenario.shards().size() > 1 ? " of " + held.shard() : "")
        + (held.leads() ? ", who leads" : "")
        + " in ballot "
        + held.logBallot()
        + ": "
        + entries(held.entries());
  }

  private String entries(List<LogEntry> entries) {
    List<String> all = new ArrayList<>();
    entries.forEach(entry -> all.add(entry.slot() + " " + command(entry.command())));
    return String.join(", ", all);
  }

  private String command(Command command) {
    return switch (command) {
      case Command.Barrier b -> "Barrier(" + b.ballot() + ")";
      case Command.Prepare p -> "Prepare(" + name(p.part().txn()) + ")";
      case Command.OnePhase o -> "OnePhase(" + name(o.part().txn()) + ")";
      case Command.Fence f -> "Fence(" + name(f.txn()) + ")";
      case Command.Decide d -> "Decide(" + name(d.txn()) + ", " + word(d.decision()) + ")";
      case Command.CommitBatch batch ->
          "Group" + batch.members().stream().map(member -> command(member)).toList();
      case Command.ClosedTimestamp t -> "ClosedTimestamp";
      case Command.Collect c -> "Collect";
      case Command.Remap r ->
          r.map().migrations().plan().isPresent() ? "Remap(planned)" : "Remap(ceded)";
      case Command.ClaimTxn claim -> "Claim(" + name(claim.txn()) + ")";
      case Command.OfLeaderless step -> step.getClass().getSimpleName();
      case Command.OfLedger step -> step.getClass().getSimpleName();
      case Command.OfStage s -> s.getClass().getSimpleName() + "(" + s.stage() + ")";
      case Command.Sweep s -> "Sweep(" + s.keys().size() + ")";
      case Command.ByReference step -> step.getClass().getSimpleName();
      case Command.Import i -> "Import(" + i.rows().size() + ")";
      case Command.Configure c -> "Configure(" + c.next().members() + ")";
    };
  }

  private static String word(Decision decision) {
    return decision instanceof Decision.Commit ? "commit" : "abort";
  }

  private String line(GlobalState state, Move move) {
    int at = move.at();
    return switch (move.kind()) {
      case DELIVER ->
          name(moves.node(moves.to(at)))
              + " gets from "
              + name(moves.node(moves.from(at)))
              + ": "
              + message(moves.inFlight(state, at).getFirst().message());
      case SUSPECT -> name(moves.node(at)) + " has heard of no leader for too long";
      case STALL -> "the disk of " + name(moves.node(at)) + " answers no more";
      case RESTART -> name(moves.node(at)) + " crashes, and starts again from its disk";
      case RESEND -> name(moves.node(at)) + " has waited for too long and asks again";
      case TICK -> LayoutChange.TICK_MICROS / 1_000 + " ms pass";
      case REQUEST -> "the client sends T1 to " + name(moves.node(at));
      case FAIL_OVER -> "the first coordinator dies; the client sends T1 to the second";
      case HOLD ->
          "what is under way from "
              + name(moves.node(moves.from(at)))
              + " to "
              + name(moves.node(moves.to(at)))
              + " is late";
    };
  }

  private String message(Message message) {
    return switch (message) {
      case ParticipantMessage.PrepareTxn m ->
          "PrepareTxn(" + name(m.part().txn()) + in(m.shard()) + ")";
      case ParticipantMessage.Decided m ->
          "Decided(" + name(m.txn()) + in(m.shard()) + ", " + word(m.decision()) + ")";
      case PaxosMessage.Accept m ->
          "Accept(" + m.ballot() + in(m.shard()) + ": " + entries(m.entries()) + ")";
      case PaxosMessage.Prepare m -> "Prepare(" + m.ballot() + in(m.shard()) + ")";
      case PaxosMessage.Promise m ->
          "Promise("
              + m.ballot()
              + in(m.shard())
              + ", log of "
              + m.logBallot()
              + " through slot "
              + m.slotLast()
              + ", tentative votes on "
              + m.tentatives().stream().map(vote -> name(vote.part().txn())).toList()
              + ")";
      case LeaderlessMessage.Propose m -> "Propose(" + name(m.part().txn()) + ")";
      case LeaderlessMessage.PreAccept m -> "PreAccept(" + name(m.part().txn()) + ")";
      case LeaderlessMessage.PreAcceptReply m ->
          "PreAcceptReply(" + name(m.subject().txn()) + (m.hasVoted() ? ", yes)" : ", no)");
      case LeaderlessMessage.VoteReport m ->
          "VoteReport(" + m.votes().stream().map(vote -> name(vote.txn())).toList() + ")";
      default -> named(message.toString());
    };
  }

  private String in(ShardId shard) {
    return scenario.shards().size() > 1 ? ", " + shard : "";
  }

  private String name(TxnId txn) {
    int index = scenario.txns().indexOf(txn);
    return index < 0 ? "a batch" : SafetyOracle.name(index);
  }

  private String name(NodeId node) {
    int index = scenario.coordinators().indexOf(node);
    if (index < 0) {
      return node.toString();
    }
    return scenario.change().isPresent()
        ? "the " + (index == 0 ? "first" : "second") + " coordinator"
        : "the coordinator of " + SafetyOracle.name(index);
  }

  /// Replaces transaction and coordinator ids in a text with readable names.
  private String named(String text) {
    String named = text;
    for (TxnId txn : scenario.txns()) {
      named = named.replace(txn.toString(), name(txn));
    }
    for (NodeId node : scenario.coordinators()) {
      named = named.replace(node.toString(), name(node));
    }
    return named;
  }
}
