package meridian.participant.migration;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.LeaderTask;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;

/// Drives splits and merges at a leader, for one ballot. It logs the directory's plan for its
/// shard. From then on, source and target proceed without the directory.
public final class Resharding implements LeaderTask {
  private final Group group;
  private final ShardState shardState;
  private final Voter voter;
  private final CopyCheckpoints checkpoints;
  private final RandomGenerator random;
  private final ParcelAttacher attacher;
  private final MigrationTarget target;
  private final LostMigrationDetector lost;
  private MigrationSource source;
  private List<MigrationCleanup> cleanups;

  /// Whether this leader of a rebuilt shard must still log its current time as a closed timestamp.
  /// Writes to migrated keys need timestamps above all reads at the source (rule H5). The rebuild
  /// may have lost the entry with that lower bound, so the current time replaces it. Every leader
  /// repeats this step, since the log does not show whether an earlier leader has taken it.
  private boolean lacksFloor;

  public Resharding(
      Group group,
      ShardState shardState,
      Voter voter,
      CopyCheckpoints checkpoints,
      RandomGenerator random) {
    this.group = group;
    this.shardState = shardState;
    this.voter = voter;
    this.checkpoints = checkpoints;
    this.random = random;
    this.attacher = new ParcelAttacher(group, shardState, voter);
    this.target = new MigrationTarget(group, shardState, voter, attacher);
    this.source = new MigrationSource(group, shardState, voter, checkpoints, random);
    this.cleanups = MigrationCleanup.of(shardState);
    this.lost = new LostMigrationDetector(group, shardState);
    this.lacksFloor =
        group.configuration().isAfterRebuild() && voter.tail().ownership().hasReceivedKeys();
  }

  /// Returns whether a rebuilt shard must not serve yet, because it may have lost a migration (rule
  /// N11).
  public boolean isInDoubt() {
    return isOwnershipInDoubt() || lacksFloor;
  }

  private boolean isOwnershipInDoubt() {
    return lost.isInDoubt(source.isCopyAccepted());
  }

  /// Whether a migration is under way or due. The shard must be leader-based for that (rule O13).
  public boolean mayRemap() {
    return voter.tail().ownership().migrations().plan().isPresent()
        || unloggedPlan().isPresent()
        || isOwnershipInDoubt();
  }

  /// Returns whether a migration's logged completion or cancellation may be reported to the
  /// directory. Either key ownership must be certain, or an operator must have abandoned the target
  /// (rule N22).
  public boolean mayReportEnd() {
    return !isOwnershipInDoubt() || lost.isTargetGivenUp();
  }

  /// Logs a request from a migration's source to this shard, and returns whether it was accepted.
  public boolean take(ParticipantMessage.ToTarget m, NodeId from, Effects out) {
    boolean mayLackMigration = lost.awaitsMap() || lost.missing().isPresent();
    return group.mayPropose() && !mayLackMigration && target.take(m, from, out);
  }

  public void on(ParticipantMessage.TargetReply m, Now now) {
    source.on(m, now);
  }

  public void on(ParticipantMessage.ParcelStored m, NodeId from) {
    source.on(m, from);
  }

  @Override
  public void applied(LogEntry entry, Optional<TxnPart> settled, Effects out) {
    Command command = entry.command();
    if (command instanceof Command.OnePhase done) {
      source.written(done.part(), done.ts());
    } else if (command instanceof Command.Decide(var _, Decision.Commit commit)) {
      source.written(settled.orElseThrow(), commit.ts());
    } else if (command instanceof Command.Remap(ShardMap map)) {
      cleanups = MigrationCleanup.of(shardState);
      source =
          map.migrations().plan().isPresent()
              ? new MigrationSource(group, shardState, voter, checkpoints, random)
              : source;
    }
    target.reply(out);
  }

  /// Advances this shard's part in a split or merge: logging the plan, copying keys, and deleting
  /// old copies.
  ///
  /// @throws meridian.storage.CorruptRecord if a version to be copied or deleted is damaged
  @Override
  public void tick(Timestamp clock, Now now, Effects out) {
    target.announce(out);
    if (!group.mayPropose()
        || !shardState.isComplete()
        || voter.tail().isAttaching()
        || !voter.tail().ownership().migrations().equals(shardState.ownership().migrations())) {
      return;
    }
    if (voter.claims().areRequired() && mayRemap()) {
      return;
    }
    if (voter.claims().isRecovering()) {
      return; // A closed timestamp would be skipped now.
    }
    // Wait for a map that includes the rebuild. With an older one, the leader could end a plan that
    // has already ended differently, or finish a copy that it must withdraw (rule N11).
    if (lost.awaitsMap()) {
      return;
    }
    // Wait until ownership is certain. Otherwise the closed timestamp could cover keys that another
    // shard has changed.
    if (lacksFloor && !isOwnershipInDoubt()) {
      voter.append(new Command.ClosedTimestamp(clock), out);
      lacksFloor = false;
    }
    Optional<ShardMap> missing =
        isInDoubt() ? lost.missing().or(() -> lost.renew(clock)) : Optional.empty();
    Optional<ShardMap> planned = unloggedPlan();
    if (missing.isPresent() && attacher.restoreFor(missing.get(), out)) {
      return;
    }
    if (missing.isPresent()) {
      lost.cutoff(missing.get()).ifPresent(cutoff -> forgetOutcomes(cutoff, clock, out));
      voter.append(new Command.Remap(missing.get()), out);
      lacksFloor |= voter.tail().ownership().hasReceivedKeys();
      voter.close(KeyRange.NONE, out);
      source = new MigrationSource(group, shardState, voter, checkpoints, random);
    } else if (planned.isPresent()) {
      voter.append(new Command.Remap(planned.get()), out);
    } else if (isNewerThanLog(group.map()) && isMergeWithdrawn()) {
      voter.append(new Command.Remap(group.map().withoutPlan()), out);
    } else if (shardState.ownership().migrations().stage() > 0) {
      source.tick(shardState.map().orElseThrow(), isInDoubt(), clock, now, out);
      if (group.hasMemoryForEntries()) {
        cleanups.forEach(some -> some.tick(group, voter, now, out));
      }
    }
  }

  /// Returns a map with a migration plan that this shard has yet to log. It also checks the
  /// directory's map, since the node's newest map may be past a plan that a rebuilt target has
  /// lost. Without the plan, the target would never answer a rebuilt source's ownership probe (rule
  /// N11).
  private Optional<ShardMap> unloggedPlan() {
    return withPlan(group.map()).or(() -> withPlan(group.recordedMap()));
  }

  /// Returns `map` if it plans a migration to or from this shard that the log does not have yet.
  private Optional<ShardMap> withPlan(ShardMap map) {
    boolean isConcerned =
        map.migrations().plan().filter(plan -> plan.concerns(shardState.shard())).isPresent();
    return isConcerned && isNewerThanLog(map) ? Optional.of(map) : Optional.empty();
  }

  private boolean isNewerThanLog(ShardMap map) {
    return map.migrations().stage() > shardState.ownership().migrations().stage()
        && !lost.isHiddenBy(map);
  }

  /// Marks as forgotten, by raising the watermark, every transaction whose outcome is uncertain
  /// because a rebuild has lost a migration. The target may have writes up to `cutoff` that this
  /// log lacks (rules L2, N11). This log may also have writes that the target lacks (rule N21).
  private void forgetOutcomes(Timestamp cutoff, Timestamp clock, Effects out) {
    Timestamp latest =
        shardState.prepared().keySet().stream()
            .map(TxnId::begin)
            .reduce(voter.tail().beginMax(), Timestamp::max);
    // Cap the watermark near the clock: a refused transaction from a wrong clock may have a begin
    // time far in the future.
    Timestamp logged =
        Timestamp.min(latest, clock.plusMillis(group.currentSettings().aheadMillisMax()));
    voter.append(
        new Command.Collect(Timestamp.max(cutoff, logged), new TreeMap<>(), 0, Timestamp.ZERO),
        out);
  }

  /// Returns whether a merge into this shard was cancelled, according to a later map in which the
  /// shard's range is unchanged. The map may be the only evidence: the source stops announcing the
  /// cancellation once it joins another migration (rule H11).
  private boolean isMergeWithdrawn() {
    ShardId self = shardState.shard();
    return shardState
            .ownership()
            .migrations()
            .plan()
            .filter(p -> p.target().equals(self))
            .isPresent()
        && group.map().find(self).filter(shard -> shard.range().equals(group.keys())).isPresent();
  }
}
