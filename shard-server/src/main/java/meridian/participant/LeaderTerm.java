package meridian.participant;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import meridian.entry.Electorate;
import meridian.entry.LogEntry;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.participant.group.Group;
import meridian.participant.group.LeaderTask;
import meridian.participant.group.Settings;
import meridian.participant.leaderless.LeaderlessParticipant;
import meridian.participant.maintenance.KeyExpirer;
import meridian.participant.maintenance.LedgerChainStarter;
import meridian.participant.migration.CopyCheckpoints;
import meridian.participant.migration.Resharding;
import meridian.participant.stage.StageHandler;
import meridian.participant.stage.StageLeases;
import meridian.participant.turn.TurnMaintenance;
import meridian.participant.vote.Leadership;
import meridian.participant.vote.Voter;
import meridian.participant.vote.Votes;
import meridian.state.ShardState;

/// The voter and the background tasks of a leader, for one ballot. A replica that stops leading
/// drops the term, and the next leader rebuilds its state from the log.
final class LeaderTerm {
  private final Voter voter;
  private final KeyExpirer expirer;
  private final Resharding resharding;
  private final TurnMaintenance turns;
  private final StageHandler stages;

  /// The tasks, in the order in which they run.
  private final List<LeaderTask> tasks;

  /// Creates the voter and the tasks. `leaderless` and `inputPruning` are passed in and outlive the
  /// term, because followers need them too. So do `stageLeases` and `checkpoints`, for the next
  /// term.
  LeaderTerm(
      Settings settings,
      Group group,
      ShardState shardState,
      Electorate electorate,
      Leadership leadership,
      LeaderlessParticipant leaderless,
      LeaderTask inputPruning,
      StageLeases stageLeases,
      CopyCheckpoints checkpoints,
      RandomGenerator random) {
    this.voter = new Voter(settings, group, shardState, electorate);
    this.expirer = new KeyExpirer(settings, group, shardState, voter, leadership, random);
    this.resharding = new Resharding(group, shardState, voter, checkpoints, random);
    this.turns = new TurnMaintenance(voter.turns(), group, group.log().slotLast() <= 1);
    this.stages = new StageHandler(group, shardState, voter, stageLeases);
    this.tasks =
        List.of(
            turns,
            expirer,
            leaderless,
            inputPruning,
            voter.sweeper(),
            voter.installer(),
            stages,
            new LedgerChainStarter(group, shardState, voter),
            resharding);
  }

  Voter voter() {
    return voter;
  }

  TurnMaintenance turns() {
    return turns;
  }

  StageHandler stages() {
    return stages;
  }

  KeyExpirer expirer() {
    return expirer;
  }

  Resharding resharding() {
    return resharding;
  }

  List<LeaderTask> tasks() {
    return tasks;
  }

  /// Passes an applied entry to the tasks, and then removes it from the log tail.
  void applied(LogEntry entry, Optional<TxnPart> settled, Effects out) {
    for (LeaderTask task : tasks) {
      task.applied(entry, settled, out);
    }
    voter.tail().applied(entry);
    settled.ifPresent(part -> voter.tail().settled(part, entry.slot()));
    Votes.txn(entry).ifPresent(voter::applied);
  }
}
