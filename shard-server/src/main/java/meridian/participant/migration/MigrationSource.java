package meridian.participant.migration;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.node.StepPacer;
import meridian.participant.group.Group;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;

/// Runs a migration at the source's leader:
///
/// 1. It closes the keys to new transactions, and waits for the undecided ones (rule H4).
/// 2. It offers their versions to the target as a parcel (rule H16). If the target cannot use one,
///    it has copied them into the target's log before step 1, and now sends the rest (rules H2,
///    H3).
/// 3. It logs the migration. Once that is applied, it notifies the target (rules H5, H6).
///
/// Until step 3 it may withdraw the plan instead (rule H10).
///
/// It lasts for one ballot and one migration. The next leader resumes at step 1 or step 3.
final class MigrationSource {
  /// How long migrating keys may stay closed to new transactions. If they are not handed off by
  /// then, they are reopened for the same duration.
  private static final long CLOSED_MICROS_MAX = 3_000_000;

  /// Once the keys have been closed more often than this, catching up no longer counts as progress,
  /// so that a migration cannot retry forever (rule H10).
  private static final int CLOSURES_MAX = 3;

  /// The interval at which `KeysMigrated` is repeated until the directory has recorded the
  /// migration.
  private static final long NOTIFY_MICROS = 2_000_000;

  /// The maximum age of the target's last answer when the keys are handed off. After a longer
  /// silence, the target may have been rebuilt without the copied keys.
  private static final long ACCEPTED_MICROS_MAX = 1_000_000;

  /// How often the keys are closed for a parcel before they are copied instead.
  private static final int OFFERS_MAX = 2;

  private final Group group;
  private final ShardState shardState;
  private final Voter voter;
  private final CopyCheckpoints checkpoints;
  private final RandomGenerator random;
  private final MigrationTargetClient targetClient;
  private final StepPacer pacer = new StepPacer(0);
  private Optional<MigrationCopier> copier = Optional.empty();
  private Optional<CopyAnnouncer> announcer = Optional.empty();
  private Optional<ParcelOffer> offer = Optional.empty();
  private int offersLeft = OFFERS_MAX;

  /// Since when a member has been unable to store a parcel promptly.
  private OptionalLong laggingSinceMicros = OptionalLong.empty();

  /// The next chunk, while it waits for one in flight that has some of its keys.
  private Optional<Command.Import> held = Optional.empty();

  /// Whether the last chunk left nothing to send.
  private boolean hasCaughtUp;

  private boolean isClosed;
  private int closures;

  /// If the keys are closed, when they reopen. Otherwise, the earliest time to close them.
  private long turnMicros;

  /// When to repeat `KeysMigrated`; empty until it is first sent.
  private OptionalLong notifyMicros = OptionalLong.empty();

  /// The target's reply to the last request that it accepted.
  private Optional<ParticipantMessage.TargetReply> accepted = Optional.empty();

  private long acceptedMicros;

  /// Whether the migration may have begun before this shard's rebuild. The target may then have
  /// copies of commits that this shard has lost, which would reappear if the migration completed
  /// (rule N11).
  private boolean wasInDoubt;

  /// When the migration last made progress: the target was acknowledging chunks, the copy was
  /// catching up with client writes, and [#isCutoffNear] held.
  private OptionalLong progressMicros = OptionalLong.empty();

  MigrationSource(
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
    this.targetClient = new MigrationTargetClient(group);
  }

  /// Adds the writes of an applied commit to the running copy.
  void written(TxnPart part, Timestamp ts) {
    copier.ifPresent(running -> running.written(part, ts));
  }

  void on(ParticipantMessage.TargetReply m, Now now) {
    if (targetClient.on(m, now)) {
      if (accepted.filter(last -> mayLackChunks(last, m)).isPresent()) {
        announcer = Optional.empty();
        held = Optional.empty();
        copier = Optional.empty();
        hasCaughtUp = false;
      }
      offer.ifPresent(pending -> pending.accepted(m.id()));
      if (m.needsCopy() && !isClosed) {
        offersLeft = 0;
      }
      accepted = Optional.of(m);
      acceptedMicros = now.monotonicMicros();
    }
  }

  /// Returns whether a rebuild of the target may lie between two replies (rule N11). Two rebuilds
  /// can issue the same count, so after the first, every change of leader is suspect.
  private static boolean mayLackChunks(
      ParticipantMessage.TargetReply last, ParticipantMessage.TargetReply next) {
    return last.isNeverRebuilt() != next.isNeverRebuilt()
        || (!next.isNeverRebuilt() && !last.leader().equals(next.leader()));
  }

  /// Whether both shards are known to have lost no chosen entry, as checkpoints assume (rule H21).
  private boolean mayUseCheckpoints() {
    return !group.configuration().isAfterRebuild()
        && accepted.filter(ParticipantMessage.TargetReply::isNeverRebuilt).isPresent();
  }

  void on(ParticipantMessage.ParcelStored m, NodeId from) {
    offer.ifPresent(pending -> pending.on(m, from));
  }

  /// Whether the target has accepted a request of this leader.
  boolean isCopyAccepted() {
    return accepted.isPresent();
  }

  /// Advances the migration. Every `Remap` in the log must have been applied.
  ///
  /// @param isInDoubt whether the target may own the keys already
  /// @throws meridian.storage.CorruptRecord if a version to be copied is damaged
  void tick(ShardMap map, boolean isInDoubt, Timestamp clock, Now now, Effects out) {
    targetClient.tick(now, out);
    wasInDoubt |= isInDoubt;
    boolean awaitsTarget = isInDoubt && !isCopyAccepted();
    Migrations migrations = map.migrations();
    if (migrations.plan().isPresent()) {
      migrations
          .plan()
          .filter(plan -> plan.from().equals(shardState.shard()))
          .ifPresent(
              plan -> {
                if (isToBeWithdrawn(migrations, isInDoubt, clock, now)) {
                  end(map.withdrawn(), out);
                } else if (awaitsTarget) {
                  probeTarget(migrations, clock, now, out);
                } else if (group.hasGaps() || isStaged(plan.keys())) {
                  pause(now, out);
                } else if (mayOffer(plan)) {
                  offer(map, plan, clock, now, out);
                } else {
                  copy(map, plan, clock, now, out);
                }
              });
    } else if (awaitsTarget) {
      probeTarget(group.recordedMap().migrations(), clock, now, out);
    } else if (isNotificationDue(migrations, now)) {
      notifyMicros = OptionalLong.of(now.monotonicMicros() + NOTIFY_MICROS);
      migrations
          .last()
          .filter(made -> made.from().equals(shardState.shard()) && !made.isWithdrawnSplit())
          .ifPresent(made -> notifyTarget(map, made, clock, now, out));
    }
  }

  /// Asks whether the target already owns the keys, by sending an empty chunk. A target that does
  /// not own them accepts it, even with a full disk (rules N11, N22). The chunk also raises the
  /// target's horizon, so that no snapshot shows commits lost in a rebuild (rule N14).
  private void probeTarget(Migrations planned, Timestamp clock, Now now, Effects out) {
    if (targetClient.isIdle() && planned.plan().isPresent()) {
      send(new Command.Import(List.of(), clock), planned, now, out);
    }
  }

  private void send(Command.Import piece, Migrations planned, Now now, Effects out) {
    Migrations.Plan plan = planned.plan().orElseThrow();
    targetClient.ask(
        new ParticipantMessage.CopyKeys(
            plan.target(),
            plan.from(),
            random.nextLong(),
            planned.count(),
            piece,
            group.leading().orElseThrow()),
        now,
        out);
  }

  /// Returns whether to send `KeysMigrated` now. It is repeated until the directory has recorded
  /// the migration, because a target may acknowledge it and then lose it in a rebuild (rule N11).
  private boolean isNotificationDue(Migrations logged, Now now) {
    return notifyMicros.isEmpty()
        || (targetClient.isIdle()
            && now.monotonicMicros() >= notifyMicros.getAsLong()
            && group.recordedMap().migrations().count() < logged.count());
  }

  /// Returns whether to cancel the migration. The shard collects no old versions during a
  /// migration, so deleting keys frees no space. A stalled migration is therefore tolerated for
  /// only one snapshot retention period.
  private boolean isToBeWithdrawn(Migrations logged, boolean isInDoubt, Timestamp clock, Now now) {
    boolean isConverging =
        closures <= CLOSURES_MAX && copier.map(MigrationCopier::isConverging).orElse(true);
    // A stage may last an hour, and the cluster runs one migration at a time (rule L51).
    isConverging &= !isStaged(logged.plan().orElseThrow().keys());
    if (progressMicros.isEmpty()
        || (isConverging && !group.hasGaps() && targetClient.hasRoom() && isCutoffNear(clock))) {
      progressMicros = OptionalLong.of(now.monotonicMicros());
    }
    Migrations told = group.map().migrations();
    // Do not withdraw a plan that a newer map shows as ended. A rebuild may have lost the handoff
    // (rule N9), and a withdrawal would then dissolve a live target.
    if (told.stage() > logged.stage()
        && !group.map().isDissolved(logged.plan().orElseThrow().target())) {
      return false;
    }
    Migrations newest = told.stage() == logged.stage() ? told : logged;
    return switch (newest.plan().orElseThrow().withdrawal()) {
      case NEVER -> false;
      case IF_STALLED -> !isInDoubt && (wasInDoubt || isStalled(now));
      // Do not withdraw a merge while key ownership is uncertain. Withdrawing a split dissolves its
      // target, but a merge's target lives on. If it has already taken over the keys, they would
      // have two owners (rule N11).
      case REQUESTED -> !(isInDoubt && newest.plan().orElseThrow().isMerge());
    };
  }

  private boolean isStalled(Now now) {
    return now.monotonicMicros() - progressMicros.getAsLong()
        > 1_000 * group.currentSettings().snapshotMillis();
  }

  /// Logs the map that completes or withdraws the migration, and reopens the closed keys. The entry
  /// that is chosen determines which of the two takes effect.
  private void end(ShardMap map, Effects out) {
    voter.append(new Command.Remap(map), out);
    voter.close(KeyRange.NONE, out);
  }

  private void handOff(ShardMap map, Effects out) {
    end(map.ceded(voter.tail().beginMax()), out);
  }

  /// Returns whether to pass the keys by reference. That needs a source replica beside each of the
  /// target's. An attempt runs to its end, and none follows the start of a copy.
  private boolean mayOffer(Migrations.Plan plan) {
    boolean isPossible =
        ParcelAttacher.mayUseReferences(group, shardState)
            && group.configuration().members().containsAll(group.replicas(plan.target()));
    if (!isPossible && !isClosed) {
      offersLeft = 0;
    }
    return offersLeft > 0;
  }

  private void offer(ShardMap map, Migrations.Plan plan, Timestamp clock, Now now, Effects out) {
    if (!isClosed) {
      if (awaitMembers(plan, now)) {
        closeIfTargetAnswers(map, plan, clock, now, out);
      }
    } else if (now.monotonicMicros() >= turnMicros
        || offer.filter(pending -> pending.isDeclined(group)).isPresent()) {
      offer = Optional.empty();
      offersLeft--;
      targetClient.cancel();
      turn(KeyRange.NONE, now, out);
    } else if (offer.isEmpty()) {
      if (voter.isDrained()) {
        var seal =
            new Command.Seal(
                random.nextLong(), plan.target(), map.migrations().count(), plan.keys());
        offer = Optional.of(new ParcelOffer(seal));
        voter.append(seal, out);
      }
    } else if (offer.get().isAttached() && !isAnswerOld(now)) {
      if (isCutoffNear(clock)) {
        handOff(map, out);
      }
    } else if (targetClient.isIdle()) {
      offer
          .get()
          .nextRequest(group, random.nextLong())
          .ifPresent(request -> targetClient.ask(request, now, out));
    }
  }

  /// Returns whether all of the target's members can store a parcel now. If one keeps lagging, the
  /// keys are copied instead, without being closed in vain.
  private boolean awaitMembers(Migrations.Plan plan, Now now) {
    if (group.areCurrent(group.replicas(plan.target()), now)) {
      laggingSinceMicros = OptionalLong.empty();
      return true;
    }
    laggingSinceMicros = OptionalLong.of(laggingSinceMicros.orElse(now.monotonicMicros()));
    if (now.monotonicMicros() - laggingSinceMicros.getAsLong() >= CLOSED_MICROS_MAX) {
      offersLeft = 0;
    }
    return false;
  }

  /// Closes the keys only for a target that has just answered, so that clients do not wait for its
  /// election.
  private void closeIfTargetAnswers(
      ShardMap map, Migrations.Plan plan, Timestamp clock, Now now, Effects out) {
    if (now.monotonicMicros() < turnMicros || !targetClient.isIdle() || !isCutoffNear(clock)) {
      return;
    }
    if (isAnswerOld(now)) {
      send(new Command.Import(List.of(), Timestamp.ZERO), map.migrations(), now, out);
    } else {
      turn(plan.keys(), now, out);
    }
  }

  /// Whether a stage has keys that would migrate (rule L51).
  private boolean isStaged(KeyRange keys) {
    return voter.tail().stages().logged().overlap(keys) || shardState.stages().overlap(keys);
  }

  /// Keeps the keys here while they are staged, or the state has a gap. A returning member would
  /// discard its intact copy of keys that have migrated meanwhile (rule M32).
  private void pause(Now now, Effects out) {
    if (isClosed) {
      offer = Optional.empty();
      turn(KeyRange.NONE, now, out);
    }
  }

  /// Closes some keys, or reopens all if the range is empty.
  private void turn(KeyRange closed, Now now, Effects out) {
    isClosed = !closed.isEmpty();
    turnMicros = now.monotonicMicros() + CLOSED_MICROS_MAX;
    voter.close(closed, out);
  }

  private boolean isAnswerOld(Now now) {
    return accepted.isEmpty() || now.monotonicMicros() - acceptedMicros > ACCEPTED_MICROS_MAX;
  }

  private void copy(ShardMap map, Migrations.Plan plan, Timestamp clock, Now now, Effects out) {
    Optional<ParticipantMessage.KeysCopied> checkpoint = checkpoints.of(map.migrations());
    if (copier.isEmpty() && checkpoint.isPresent() && !isCopyAccepted()) {
      if (targetClient.isIdle()) { // Its answer shows whether the checkpoint still holds.
        send(new Command.Import(List.of(), Timestamp.ZERO), map.migrations(), now, out);
      }
      return;
    }
    MigrationCopier running =
        copier.orElseGet(
            () ->
                new MigrationCopier(
                    shardState,
                    plan.keys(),
                    checkpoint.filter(_ -> mayUseCheckpoints()),
                    group.currentSettings().budgets()));
    copier = Optional.of(running);
    if (held.isEmpty() && mayUseCheckpoints()) {
      announcer = announcer.or(() -> Optional.of(new CopyAnnouncer(group, targetClient, now)));
      announcer.orElseThrow().tick(running, map.migrations().count(), now, out);
    }
    if (now.monotonicMicros() >= turnMicros && (isClosed || mayClose(clock))) {
      turn(isClosed ? KeyRange.NONE : plan.keys(), now, out);
      closures += isClosed ? 1 : 0;
    }
    boolean isDue = pacer.isDue(now);
    if (held.isPresent()) {
      if (targetClient.isIdle()) {
        send(held.get(), map.migrations(), now, out);
        held = Optional.empty();
      }
      return;
    }
    // A copy that has caught up drains its window, since the keys close only then.
    boolean maySend =
        (isClosed || hasCaughtUp) ? targetClient.isIdle() : (isDue && targetClient.isReady(now));
    // Once the keys are closed, send their last writes in a single chunk: a second would have to
    // wait for the first.
    if (!maySend || (isClosed && !voter.isDrained())) {
      return;
    }
    // An empty chunk checks that the target still has the same leader, and so has not lost the copy
    // in a rebuild (rule N11).
    if (!running.isDone() || (isClosed && isAnswerOld(now))) {
      pacer.stepped(now);
      Command.Import piece = running.next();
      hasCaughtUp = running.isDone();
      if (!hasCaughtUp) {
        if (piece.rows().isEmpty()) {
          return; // The step has only passed keys that the target has.
        }
        voter.bulkWrites().copied(plan.keys(), piece.sizeBytes(), clock);
      }
      if (targetClient.overlaps(piece)) {
        held = Optional.of(piece);
      } else {
        send(piece, map.migrations(), now, out);
      }
    } else if (isClosed && isCutoffNear(clock)) {
      handOff(map, out);
    }
  }

  private boolean mayClose(Timestamp clock) {
    return hasCaughtUp && held.isEmpty() && targetClient.isIdle() && isCutoffNear(clock);
  }

  /// Returns whether the latest begin time of any logged transaction is close to the clock. After
  /// the handoff, the migrated keys cannot be written until that time (rule H6). Even a refused
  /// transaction can push it far ahead, if it comes from a wrong clock.
  private boolean isCutoffNear(Timestamp clock) {
    return voter.tail().beginMax().isBefore(clock.plusMillis(Limits.AHEAD_MILLIS_MAX));
  }

  private void notifyTarget(
      ShardMap map, Migrations.Made made, Timestamp clock, Now now, Effects out) {
    Timestamp logged = Timestamp.max(shardState.ctsMax(), shardState.closedTimestamp());
    // After a rebuild, make the target's writes exceed the current time: lost members may have
    // closed later timestamps than this log shows (rule N11).
    Timestamp floor =
        group.configuration().isAfterRebuild() ? Timestamp.max(logged, clock) : logged;
    ShardId target = map.owner(made.keys().start()).id();
    targetClient.ask(
        new ParticipantMessage.KeysMigrated(
            target, made.from(), random.nextLong(), map, floor, group.leading().orElseThrow()),
        now,
        out);
  }
}
