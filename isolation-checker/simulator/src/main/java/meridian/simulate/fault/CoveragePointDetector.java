package meridian.simulate.fault;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.QueryOrFence;
import meridian.commit.SequencerMessage;
import meridian.commit.TxnStatus;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.LogEntry;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.paxos.PaxosMessage;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.World;
import meridian.state.StateMessage;
import meridian.storage.LogWrite;
import meridian.storage.StateFlush;
import meridian.txn.ClientMessage;

/// Detects and counts each [CoveragePoint] in the messages and disk writes of all machines.
public final class CoveragePointDetector implements Observer {
  private final World world;
  private final BiConsumer<CoveragePoint, NodeId> listener;

  /// For each transaction, the first coordinator that received it (`coordinators`) and its first
  /// list of participants (`divisions`).
  private final SortedMap<TxnId, NodeId> coordinators = new TreeMap<>();

  private final SortedMap<TxnId, List<ShardId>> divisions = new TreeMap<>();

  /// The last durable truncation of the prefix of each replica's log.
  private final SortedMap<NodeId, SortedMap<ShardId, LogWrite.Cut>> cuts = new TreeMap<>();

  /// @param listener receives each coverage point and the machine that reached it
  public CoveragePointDetector(World world, BiConsumer<CoveragePoint, NodeId> listener) {
    this.world = world;
    this.listener = listener;
  }

  private void reached(CoveragePoint mark, NodeId machine) {
    world.tally().count(mark.label());
    listener.accept(mark, machine);
  }

  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    switch (message) {
      case ClientMessage.Commit m -> requested(m.txn(), to);
      case ClientMessage.Execute m -> requested(m.txn(), to);
      case ParticipantMessage.PrepareTxn m -> voteRequested(m.part(), from);
      case LeaderlessMessage.Propose m -> voteRequested(m.part(), from);
      case PaxosMessage.Accept m -> entriesSent(m, from);
      default -> of(message).ifPresent(mark -> reached(mark, from));
    }
  }

  private void entriesSent(PaxosMessage.Accept m, NodeId leader) {
    m.entries().forEach(entry -> of(entry).ifPresent(mark -> reached(mark, leader)));
    for (LogEntry entry : m.entries().stream().flatMap(one -> one.unbatched().stream()).toList()) {
      // Only a leader's own expiry has no coordinator.
      if (entry.command() instanceof Command.Yes yes
          && yes.part().coordinator().equals(NodeId.NONE)) {
        world.tally().count(FeatureCoveragePoint.KEY_EXPIRED.label());
      }
    }
    LogWrite.Cut cut = cutsOf(leader).get(m.shard());
    long slot = m.slotPrev() + 1;
    if (cut != null
        && !m.entries().isEmpty()
        && cut.archiveFrom() <= slot
        && slot <= cut.slotThrough()) {
      reached(CoveragePoint.ARCHIVED_ENTRIES_SENT, leader);
    }
  }

  private SortedMap<ShardId, LogWrite.Cut> cutsOf(NodeId machine) {
    return cuts.computeIfAbsent(machine, _ -> new TreeMap<>());
  }

  private void requested(TxnId txn, NodeId coordinator) {
    if (!coordinators.computeIfAbsent(txn, first -> coordinator).equals(coordinator)) {
      reached(CoveragePoint.ID_AT_TWO_COORDINATORS, coordinator);
    }
  }

  private void voteRequested(TxnPart part, NodeId coordinator) {
    reached(
        part.isOfClient() ? CoveragePoint.VOTE_REQUESTED : CoveragePoint.BATCH_SENT, coordinator);
    divided(part.txn(), part.participants(), coordinator);
    part.programs().forEach(program -> divided(program.txn(), program.participants(), coordinator));
  }

  private void divided(TxnId txn, List<ShardId> participants, NodeId coordinator) {
    if (!divisions.computeIfAbsent(txn, first -> participants).equals(participants)) {
      reached(CoveragePoint.ID_IN_TWO_DIVISIONS, coordinator);
    }
  }

  private static Optional<CoveragePoint> of(LogEntry entry) {
    return switch (entry.command()) {
      case Command.BeginLeaderless _ -> Optional.of(CoveragePoint.PERIOD_BEGUN);
      case Command.CommitBatch _ -> Optional.of(CoveragePoint.GROUP_LOGGED);
      case Command.ClaimTxn _ -> Optional.of(CoveragePoint.TRANSACTION_CLAIMED);
      case Command.ClaimAll _ -> Optional.of(CoveragePoint.PERIOD_ENDING);
      case Command.EndLeaderless _ -> Optional.of(CoveragePoint.PERIOD_ENDED);
      case Command.Configure _ -> Optional.of(CoveragePoint.CONFIGURATION_PROPOSED);
      case Command.Barrier b when b.ballot().configuration() > 0 && entry.slot() > 1 ->
          Optional.of(CoveragePoint.CONFIGURATION_BEGUN);
      case Command.Remap(ShardMap map)
          when map.migrations().plan().isEmpty()
              && map.migrations().last().orElseThrow().isWithdrawal() ->
          Optional.of(CoveragePoint.CESSION_WITHDRAWN);
      case Command.Remap(ShardMap map) ->
          Optional.of(
              map.migrations().plan().isPresent()
                  ? CoveragePoint.CESSION_PLANNED
                  : CoveragePoint.CESSION_PROPOSED);
      default -> Optional.empty();
    };
  }

  private static Optional<CoveragePoint> of(Message message) {
    return switch (message) {
      case ParticipantMessage.Decided _ -> Optional.of(CoveragePoint.DECISION_SENT);
      case SequencerMessage.HandOn _ -> Optional.of(CoveragePoint.PROGRAM_HANDED_ON);
      case ClientMessage.Ended m when m.outcome() instanceof Outcome.Unknown ->
          Optional.of(CoveragePoint.OUTCOME_UNKNOWN);
      case CoordinatorMessage.Status m when m.status() instanceof TxnStatus.Forgotten ->
          Optional.of(CoveragePoint.OUTCOME_FORGOTTEN);
      case ParticipantMessage.QueryOrFence m when !m.asker().equals(QueryOrFence.COORDINATOR) ->
          Optional.of(
              m.asker().equals(m.shard())
                  ? CoveragePoint.STALE_VOTE_REPORTED
                  : CoveragePoint.ORPHAN_QUERIED);
      case CoordinatorMessage.ReadTooOld _ -> Optional.of(CoveragePoint.READ_TOO_OLD);
      case CoordinatorMessage.ReadReply m when !m.turns().granted().isEmpty() ->
          Optional.of(CoveragePoint.TURN_GRANTED);
      case CoordinatorMessage.ReadQueued _ -> Optional.of(CoveragePoint.TURN_AWAITED);
      case PaxosMessage.Promise _ -> Optional.of(CoveragePoint.PROMISE_GIVEN);
      case PaxosMessage.LogSuffix _ -> Optional.of(CoveragePoint.LOG_FETCHED);
      case PaxosMessage.TakeOver _ -> Optional.of(CoveragePoint.LEADERSHIP_HANDED_OVER);
      case ParticipantMessage.CopyKeys m when !m.piece().rows().isEmpty() ->
          Optional.of(CoveragePoint.KEYS_COPIED);
      case ParticipantMessage.KeysMigrated _ -> Optional.of(CoveragePoint.HEIR_TOLD);
      case CoordinatorMessage.MapReply _ -> Optional.of(CoveragePoint.OLD_MAP_CORRECTED);
      case LeaderlessMessage.PreAccept _ -> Optional.of(CoveragePoint.PRE_ACCEPT_SENT);
      case LeaderlessMessage.PreAcceptReply _ -> Optional.of(CoveragePoint.PRE_ACCEPT_ANSWERED);
      case LeaderlessMessage.Proven _ -> Optional.of(CoveragePoint.VOTE_PROVEN);
      case LeaderlessMessage.VoteReport m when !m.votes().isEmpty() ->
          Optional.of(CoveragePoint.VOTES_REPORTED);
      case StateMessage.SnapshotOffer _ -> Optional.of(CoveragePoint.SNAPSHOT_OFFERED);
      case StateMessage.SnapshotChunk m when m.gap().isPresent() ->
          Optional.of(CoveragePoint.GAP_SENT);
      case StateMessage.SnapshotChunk _ -> Optional.of(CoveragePoint.SNAPSHOT_PIECE_SENT);
      case StateMessage.SnapshotFetch m when m.isRepair() ->
          Optional.of(
              m.after() instanceof StateMessage.Cursor.Keys
                  ? CoveragePoint.VERSION_REPAIRED
                  : CoveragePoint.OUTCOME_REPAIRED);
      default -> Optional.empty();
    };
  }

  @Override
  public void durable(NodeId machine, List<LogWrite> batch) {
    for (LogWrite write : batch) {
      switch (write) {
        case LogWrite.Truncate _ -> reached(CoveragePoint.LOG_TRUNCATED, machine);
        case LogWrite.Cut cut -> cutsOf(machine).put(cut.shard(), cut);
        case LogWrite.Left _ -> reached(CoveragePoint.REPLICA_LEFT, machine);
        case LogWrite.Repaired _ -> reached(CoveragePoint.LOG_REPAIRED, machine);
        case LogWrite.Configured w when w.configuration().equals(Configuration.DISSOLVED) ->
            reached(CoveragePoint.SHARD_DISSOLVED, machine);
        default -> {}
      }
    }
  }

  @Override
  public void flushed(NodeId machine, StateFlush flush) {
    if (flush.erases()) {
      reached(CoveragePoint.STATE_ERASED, machine);
    } else if (flush.effect() instanceof StateFlush.Effect.Attaches) {
      reached(CoveragePoint.PARCEL_ATTACHED, machine);
    } else if (flush.tables().wholeFromSlot() > flush.tables().slot()) {
      reached(CoveragePoint.STATE_FLUSHED_IN_PIECES, machine);
    }
  }
}
