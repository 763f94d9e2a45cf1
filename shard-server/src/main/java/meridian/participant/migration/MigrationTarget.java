package meridian.participant.migration;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.TargetReply;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.Parcel;
import meridian.model.Loops;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.participant.group.Group;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;

/// Receives a migration at the target's leader. It logs each of the source's requests, and
/// acknowledges it once the entry is applied.
final class MigrationTarget {
  /// Further chunks are refused while this many bytes wait to be flushed.
  private static final long UNFLUSHED_BYTES_MAX = 32L * 1024 * 1024;

  /// A request whose entry is not applied yet.
  private record Logged(ParticipantMessage.ToTarget request, NodeId from, long slot) {}

  private final Group group;
  private final ShardState shardState;
  private final Voter voter;
  private final ParcelAttacher attacher;
  private final List<Logged> logged = new ArrayList<>();

  /// The source of a plan that this leader has inherited, until it is told of this leader.
  private Optional<ShardId> uninformed;

  MigrationTarget(Group group, ShardState shardState, Voter voter, ParcelAttacher attacher) {
    this.attacher = attacher;
    this.group = group;
    this.shardState = shardState;
    this.voter = voter;
    this.uninformed =
        voter
            .tail()
            .ownership()
            .migrations()
            .plan()
            .filter(plan -> plan.target().equals(shardState.shard()))
            .map(Migrations.Plan::from);
  }

  /// Makes the source repeat the requests that an earlier leader has left unanswered. Its keys may
  /// be closed, and would stay so until those requests time out (rule H20).
  void announce(Effects out) {
    if (uninformed.isPresent()) {
      ShardId source = uninformed.get();
      var refusal = new TargetReply(source, TargetReply.ALL_REQUESTS, false, group.self());
      group.replicas(source).forEach(replica -> out.send(replica, refusal));
      uninformed = Optional.empty();
    }
  }

  /// Logs the source's chunk, parcel or handoff, and returns whether the request was accepted.
  boolean take(ParticipantMessage.ToTarget request, NodeId from, Effects out) {
    if (Loops.any(logged, one -> one.request().id() == request.id())) {
      return true;
    }
    if (voter.tail().isAttaching()
        || logged.size()
            >= (request instanceof ParticipantMessage.CopyKeys
                ? MigrationTargetClient.WINDOW_MAX
                : 1)) {
      return false;
    }
    switch (request) {
      case ParticipantMessage.CopyKeys m -> {
        // A deposed leader's chunk may arrive after clients have written the keys here, and would
        // restore old values (rule H3).
        boolean isAwaited = isAwaited(m, m.migrations());
        // Accept an empty chunk even without space: a rebuilt source serves nothing, not even
        // deletions, until it has an answer (rule N11).
        boolean fits = (m.piece().rows().isEmpty() && !precedesOffer(m)) || hasCapacity();
        if (!isAwaited || !fits) {
          return false;
        }
        raiseFence(m, out);
        voter.append(voter.tail().withoutRepeats(m.piece()), out);
      }
      case ParticipantMessage.AttachKeys m -> {
        Optional<Parcel> parcel =
            isAwaited(m, m.migrations()) && hasCapacity()
                ? attacher.offeredBy(m)
                : Optional.empty();
        if (parcel.isEmpty()) {
          return false;
        }
        raiseFence(m, out);
        if (!attacher.isAttached(parcel.get())) {
          voter.append(new Command.Attach(parcel.get()), out);
        }
      }
      case ParticipantMessage.KeysMigrated m -> {
        if (isAwaited(m, m.map().migrations().count() - 1)) {
          if (attacher.restoreFor(m.map(), out)) {
            return false;
          }
          voter.append(new Command.ClosedTimestamp(m.floor()), out);
          voter.append(new Command.Remap(m.map()), out);
        } else if (lacksMigration(m.map().migrations())) {
          // Do not acknowledge a migration that the log lacks. Once the directory has recorded it,
          // the sender repeats only a request that is still unacknowledged (rule N23).
          return false;
        }
      }
    }
    logged.add(new Logged(request, from, group.log().slotLast()));
    reply(out);
    return true;
  }

  /// Returns whether a request belongs to the logged migration plan, and its sender is not a leader
  /// from before a rebuild of the source. Such a leader's plan may be withdrawn, or unknown to all
  /// survivors (rule N23).
  ///
  /// @param migrations the number of migrations before the sender's plan
  private boolean isAwaited(ParticipantMessage.ToTarget request, int migrations) {
    Migrations known = voter.tail().ownership().migrations();
    return known.count() == migrations
        && known
            .plan()
            .filter(
                plan -> plan.from().equals(request.from()) && plan.target().equals(request.shard()))
            .filter(plan -> !isFenced(request, plan))
            .isPresent()
        // Also check whether the directory's map rejects the sender as outdated: a rebuild of this
        // shard may have lost the log entry that does so.
        && group
            .recordedMap()
            .migrations()
            .plan()
            .filter(plan -> isFenced(request, plan))
            .isEmpty();
  }

  private static boolean isFenced(ParticipantMessage.ToTarget request, Migrations.Plan plan) {
    return plan.from().equals(request.from()) && rebuildOf(request) < plan.fence();
  }

  /// Returns whether the sender reports a completed migration that this log lacks. A withdrawal
  /// does not count, because a log without the plan needs no entry for it.
  private boolean lacksMigration(Migrations told) {
    return voter.tail().ownership().migrations().count() < told.count()
        && told.last().filter(Migrations.Made::isWithdrawal).isEmpty();
  }

  /// Logs that requests from the source's pre-rebuild leaders must be rejected. A rebuilt source
  /// takes an acknowledged chunk as proof that they can no longer complete the migration, so the
  /// target's later leaders must reject them too (rule N23).
  private void raiseFence(ParticipantMessage.ToTarget request, Effects out) {
    ShardMap map = voter.tail().ownership().map().orElseThrow();
    int fence = rebuildOf(request);
    if (fence > map.migrations().plan().orElseThrow().fence()) {
      voter.append(
          new Command.Remap(ShardMap.of(map.epoch(), map.all(), map.migrations().withFence(fence))),
          out);
    }
  }

  /// Returns the lowest configuration number that the source shard can have had since its last
  /// rebuild, judging by the request's ballot.
  private static int rebuildOf(ParticipantMessage.ToTarget request) {
    return Configuration.rebuildFence(request.ballot().configuration());
  }

  /// Whether an empty chunk may be the check after which a source closes its keys for a parcel.
  private boolean precedesOffer(ParticipantMessage.CopyKeys empty) {
    return empty.piece().horizon().equals(Timestamp.ZERO)
        && ParcelAttacher.mayUseReferences(group, shardState);
  }

  private boolean hasCapacity() {
    return group.blockingFullDisks().isEmpty()
        && shardState.versions().unflushedBytes() < UNFLUSHED_BYTES_MAX;
  }

  /// Acknowledges each pending request once its entry is applied, so that the source hands off no
  /// keys that this shard lacks (rule H2).
  void reply(Effects out) {
    while (!logged.isEmpty() && logged.getFirst().slot() <= shardState.slot()) {
      Logged applied = logged.removeFirst();
      ParticipantMessage.ToTarget request = applied.request();
      out.send(
          applied.from(),
          new TargetReply(
              request.from(),
              request.id(),
              true,
              group.self(),
              needsCopy(request),
              !group.configuration().isAfterRebuild()));
    }
  }

  /// Answers the empty chunk with which a source checks the target before it closes its keys.
  private boolean needsCopy(ParticipantMessage.ToTarget request) {
    return request instanceof ParticipantMessage.CopyKeys m
        && m.piece().rows().isEmpty()
        && ParcelAttacher.mayUseReferences(group, shardState)
        && shardState
            .ownership()
            .migrations()
            .plan()
            .filter(plan -> attacher.hasReceived(plan.keys()))
            .isPresent();
  }
}
