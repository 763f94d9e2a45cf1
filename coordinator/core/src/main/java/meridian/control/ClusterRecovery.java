package meridian.control;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import meridian.client.MeridianException;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.MapRecovery;
import meridian.directory.MapText;
import meridian.directory.PendingMemberChanges;
import meridian.directory.RebuildHistory;
import meridian.directory.RecoveryFinding;
import meridian.directory.RecoveryPlan;
import meridian.directory.RecoveryPlan.Fate;
import meridian.directory.RecoveryState;
import meridian.directory.ReplicaPlanner.MembershipOrder;
import meridian.identity.Epoch;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;
import meridian.model.LostReceipts;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// Carries out `admin recover` and `admin rebuild` (rules N26 to N28). Each step follows from a new
/// [RecoveryPlan], so any survivor can continue an interrupted recovery:
///
/// 1. Begin an epoch, which fences the absent servers and turns clients away.
/// 2. Rebuild the directory, and record the retirements and replica counts there.
/// 3. Record the losses, and rebuild the other shards.
/// 4. Invalidate what clients have cached, and admit them again.
public final class ClusterRecovery {
  /// How long one step keeps starting rebuilds, so that its request does not time out.
  private static final Duration STEP_TIME = Duration.ofSeconds(5);

  /// How long [#rebuild] keeps taking steps, for the same reason.
  private static final Duration REBUILD_TIME = Duration.ofSeconds(15);

  private static final Duration PAUSE = Duration.ofMillis(200);

  /// Invalidates what clients have cached.
  public interface Invalidation {
    /// Returns the damage that this reveals.
    List<RecoveryFinding> apply(List<KeyRange> lostKeys);
  }

  /// The effect of a recovery of one shard.
  ///
  /// @param shard the shard with its surviving members
  /// @param lost the servers that are fenced
  /// @param awaited the shards that must be rebuilt too before clients are admitted
  public record Rebuild(ClusterMap.Shard shard, List<NodeId> lost, List<ShardId> awaited) {}

  /// What a recovery would do now.
  ///
  /// @param isDue whether there is anything to do
  /// @param absent the servers that it would fence
  public record Preview(
      boolean isDue, List<NodeId> absent, RecoveryPlan plan, List<RecoveryFinding> losses) {}

  /// What the operator has agreed to.
  ///
  /// @param absent the servers to give up
  /// @param losesKeys whether to proceed although keys of any age are lost
  /// @param resumes whether to continue although the survivors have restarted
  public record Consent(List<NodeId> absent, boolean losesKeys, boolean resumes) {}

  private final ControlPlaneHost host;
  private final LocalClusterMap local;
  private final ClusterAdmin admin;
  private final RecoverySurvey survey;

  public ClusterRecovery(ControlPlaneHost host, LocalClusterMap local) {
    this.host = host;
    this.local = local;
    this.admin = new ClusterAdmin(host, local);
    this.survey = new RecoverySurvey(host, local);
  }

  public Preview preview() throws ChangeRefusedException {
    admin.await(() -> survey.absent().isEmpty()); // A server that has just started may yet connect.
    List<NodeId> absent = survey.absent();
    RecoveryPlan plan = survey.plan();
    return new Preview(isDue(plan), absent, plan, survey.losses(plan));
  }

  /// Returns the servers that an unfinished recovery has fenced. Beyond a partition they do not
  /// know that, and may still serve.
  public List<ClusterMap.Node> fenced() {
    return local.map().nodes().values().stream()
        .filter(node -> isRecovering() && !host.epoch().survivors().contains(node.id()))
        .toList();
  }

  /// Returns the recorded findings of the last recovery.
  public List<RecoveryFinding> report() {
    return host.epoch().isFirst()
        ? List.of()
        : RecoveryFinding.load(host.directory(), RecoveryState.report(local.map(), host.epoch()));
  }

  /// Describes the remaining effects of rebuilds, which the report does not record.
  public List<RecoveryFinding> notices() {
    Timestamp now = Timestamp.ofMillis(host.wallTime().toEpochMilli());
    return RebuildHistory.of(local.map()).doubtsRequests(now)
        ? List.of(new RecoveryFinding("refused", "request ids", LostReceipts.MESSAGE))
        : List.of();
  }

  /// Admits the requests that may repeat one whose receipt is lost (rule N35).
  public void acceptRepeats() throws ChangeRefusedException {
    local.change(RebuildHistory::acceptingRepeats);
    local.recordEvent("an operator has accepted that requests may be applied twice");
  }

  /// Plans a recovery of one shard. It fences all absent servers, unless that gives up keys of any
  /// age.
  public Rebuild planRebuild(ShardId id) throws ChangeRefusedException {
    admin.requireShard(id);
    List<NodeId> absent = survey.absent();
    RecoveryPlan plan = survey.plan();
    ClusterMap.Shard shard = listed(plan.map(), id);
    boolean isRepeated =
        plan.with(Fate.INTACT::equals).stream().anyMatch(one -> one.id().equals(id))
            && (isRecovering()
                || (absent.isEmpty()
                    && RecoveryState.wantedReplicas(plan.map(), id) > shard.members().size()));
    if (!isRepeated) {
      shard = admin.planRebuild(id).shard();
    }
    checkLosses(absent.isEmpty() ? plan.restrictedTo(id) : plan, false);
    return new Rebuild(shard, absent, List.of());
  }

  /// Carries out a recovery of one shard. The caller repeats this after a temporary refusal.
  ///
  /// @param lost the servers that [#planRebuild] has listed
  public Rebuild rebuild(ShardId id, List<NodeId> lost, Invalidation invalidation)
      throws ChangeRefusedException {
    var consent = new Consent(lost, false, false);
    long began = host.monotonicNanos();
    while (true) {
      boolean isLate = host.monotonicNanos() - began > REBUILD_TIME.toNanos();
      try {
        if (step(consent, plan -> plan.restrictedTo(id), invalidation).isEmpty()) {
          return new Rebuild(
              listed(local.map(), id),
              lost,
              isRecovering() ? survey.plan().restrictedTo(id).deferredSqlShards() : List.of());
        } else if (isLate) {
          throw ChangeRefusedException.temporary(RecoveryGate.MESSAGE);
        }
      } catch (ChangeRefusedException refusal) {
        if (isLate || refusal.reason() != ErrorReason.UNAVAILABLE) {
          throw refusal;
        }
        host.sleep(PAUSE);
      }
    }
  }

  /// A rebuilt directory lacks a recent shard until a survivor has reported it.
  private static ClusterMap.Shard listed(ClusterMap map, ShardId id) throws ChangeRefusedException {
    return map.shard(id)
        .orElseThrow(() -> ChangeRefusedException.temporary("the directory does not list " + id));
  }

  /// Takes the next step of a recovery of all shards. The caller repeats this, also after a
  /// temporary refusal.
  ///
  /// @return what was done, or empty if the recovery is finished
  public Optional<String> step(Consent consent, Invalidation invalidation)
      throws ChangeRefusedException {
    return step(consent, UnaryOperator.identity(), invalidation);
  }

  private Optional<String> step(
      Consent consent, UnaryOperator<RecoveryPlan> restriction, Invalidation invalidation)
      throws ChangeRefusedException {
    List<NodeId> absent = survey.absent();
    List<NodeId> present = survey.present();
    RecoveryPlan plan = restriction.apply(survey.plan());
    if (!isDue(plan)) {
      return Optional.empty();
    }
    boolean needsEpoch = !isRecovering() || !absent.isEmpty();
    if ((needsEpoch && !absent.equals(consent.absent()))
        || !present.equals(survey.present())
        || !absent.equals(survey.absent())) {
      throw ChangeRefusedException.temporary(
          "the absent servers are now %s: start them, or run this command again for a new plan"
              .formatted(survey.absent()));
    }
    checkLosses(plan, consent.losesKeys());
    Optional<String> refusal =
        host.askGatekeeper(gatekeeper -> gatekeeper.resumeRecovery(consent.resumes()));
    if (refusal.isPresent()) {
      throw new ChangeRefusedException(refusal.get());
    }
    if (needsEpoch) {
      return Optional.of(beginEpoch(plan, present, absent));
    }
    if (plan.directory().fate().isRebuilt()) {
      return Optional.of(rebuild(List.of(plan.directory())));
    }
    if (plan.directory().leader().isEmpty()) {
      admin.repeatDirectoryRebuild();
    }
    cancelMovesToFencedServers(plan);
    ClusterMap prepared =
        local.change(map -> RecoveryState.prepared(map, host.epoch(), plan, host::isUp));
    if (!prepared.shards().equals(plan.map().shards())
        || !prepared.cuts().equals(plan.map().cuts())
        || !isRecovering()) {
      throw ChangeRefusedException.temporary("the directory is collecting the survivors' maps");
    }
    Timestamp now = host.directory().now();
    int reported = host.reportedRebuilds();
    RebuildHistory history =
        RebuildHistory.of(
            local.change(
                map ->
                    RecoveryState.begun(
                        RebuildHistory.presumed(map, reported, now),
                        host.epoch(),
                        now,
                        host.randomLong())));
    record(survey.losses(plan));
    List<RecoveryPlan.Shard> broken = plan.with(Fate::isRebuilt);
    return broken.isEmpty() ? finish(plan, history, invalidation) : Optional.of(rebuild(broken));
  }

  /// A move to a fenced server can never finish, and would keep its shard from other changes (rule
  /// N7). A rebuild ends such a move too. The recovery continues if a shard does not answer, since
  /// a fenced server cannot catch up, and so cannot become a member.
  private void cancelMovesToFencedServers(RecoveryPlan plan) throws ChangeRefusedException {
    List<ShardId> intact =
        plan.with(Fate.INTACT::equals).stream().map(RecoveryPlan.Shard::id).toList();
    admin.await(
        () -> {
          ClusterMap map = local.map();
          List<MembershipOrder> expiring =
              fenced().stream()
                  .filter(node -> node.state() != ClusterMap.State.RETIRED)
                  .flatMap(node -> PendingMemberChanges.expiring(map, node.id()).stream())
                  .filter(order -> intact.contains(order.shard()))
                  .distinct()
                  .toList();
          for (MembershipOrder order : expiring) {
            List<NodeId> members = map.shard(order.shard()).orElseThrow().members();
            local.order(new MembershipOrder(order.shard(), order.present(), members));
            local.order(order);
          }
          return expiring.isEmpty();
        });
  }

  private boolean isRecovering() {
    return RecoveryState.isRecovering(local.map(), host.epoch());
  }

  private boolean isDue(RecoveryPlan plan) {
    ClusterMap map = local.map();
    return RecoveryState.isRecovering(map, host.epoch())
        || RebuildHistory.of(map).isUnfinished(host.reportedRebuilds())
        || !plan.with(Fate::isRebuilt).isEmpty();
  }

  private static void checkLosses(RecoveryPlan plan, boolean hasConsent)
      throws ChangeRefusedException {
    String remedy = "start a server that has a replica, or restore a backup into a new cluster";
    if (plan.directory().fate() == Fate.LOST) {
      throw new ChangeRefusedException("the directory s0 has no usable replica: " + remedy);
    }
    List<ShardId> lacking =
        plan.with(Fate::losesKeys).stream().map(RecoveryPlan.Shard::id).toList();
    if (!lacking.isEmpty() && !hasConsent) {
      throw new ChangeRefusedException(
          "%s would lose keys of any age: %s. To continue without those keys, use `meridian admin recover` and add --accept-lost-keys"
              .formatted(lacking, remedy));
    }
  }

  private String beginEpoch(RecoveryPlan plan, List<NodeId> present, List<NodeId> absent)
      throws ChangeRefusedException {
    for (RecoveryPlan.Shard shard : plan.with(fate -> fate != Fate.INTACT)) {
      if (shard.leader().isPresent()) {
        throw ChangeRefusedException.temporary(
            "%s still leads %s, and so may reach the absent servers"
                .formatted(shard.leader().get(), shard.id()));
      }
    }
    for (NodeId node : absent) {
      if (host.isUp(node)) {
        throw ChangeRefusedException.temporary(node + " is starting");
      }
    }
    Epoch last = host.epoch();
    int owed =
        isRecovering()
            ? last.directorySize()
            : RecoveryState.wantedReplicas(plan.map(), ShardId.DIRECTORY);
    Epoch next = last.next(present, Math.max(owed, plan.directory().size()));
    Optional<String> refusal = host.askGatekeeper(gatekeeper -> gatekeeper.beginEpoch(next));
    if (refusal.isPresent()) {
      throw ChangeRefusedException.temporary(refusal.get());
    }
    admin.await(() -> survey.absent().isEmpty());
    return "epoch %d has begun with %s: all other nodes are fenced"
        .formatted(next.number(), MapText.names(next.survivors()));
  }

  private String rebuild(List<RecoveryPlan.Shard> shards) throws ChangeRefusedException {
    long began = host.monotonicNanos();
    StringJoiner done = new StringJoiner(" ", "rebuilt ", "");
    for (RecoveryPlan.Shard shard : shards) {
      try {
        var _ =
            admin.rebuild(
                shard.id(), map -> RebuildHistory.rebuilt(map, shard.id(), host.directory().now()));
      } catch (ChangeRefusedException outdated) {
        // An earlier step's rebuild may have taken effect since the plan.
        throw ChangeRefusedException.temporary(String.valueOf(outdated.getMessage()));
      }
      done.add(shard.id().toString());
      if (host.monotonicNanos() - began > STEP_TIME.toNanos()) {
        break;
      }
    }
    return done.toString();
  }

  /// Returns what was done, or empty if clients must wait for the rebuild of another shard.
  private Optional<String> finish(
      RecoveryPlan plan, RebuildHistory history, Invalidation invalidation)
      throws ChangeRefusedException {
    if (plan.mustCancelSplit() && MapRecovery.awaitedServers(plan.map()).isEmpty()) {
      var _ = admin.cancelSplit(false);
      return Optional.of("cancelled a split whose target has no replica");
    }
    if (!plan.unsettled().isEmpty()) {
      throw ChangeRefusedException.temporary(plan.unsettled() + " must start to serve");
    }
    if (plan.deferredSqlShards().isEmpty()) {
      invalidate(plan.keys(Fate.LOST), invalidation);
    } else if (history.mayHaveLostSqlKeys()) {
      return Optional.empty();
    }
    local.change(
        map ->
            RebuildHistory.invalidated(
                RecoveryState.finished(map, host.epoch()), history.serial()));
    local.recordEvent(
        "an operator has recovered the cluster from " + MapText.names(host.epoch().survivors()));
    return Optional.of("clients are admitted again");
  }

  private void invalidate(List<KeyRange> lost, Invalidation invalidation) {
    try {
      record(invalidation.apply(lost));
    } catch (MeridianException unavailable) {
      if (lost.isEmpty()) {
        throw unavailable;
      }
      record(
          List.of(
              new RecoveryFinding(
                  "unchecked",
                  "SQL",
                  "its definitions are unavailable: if you use SQL, restore a backup into a new cluster")));
    }
  }

  private void record(List<RecoveryFinding> findings) {
    RecoveryFinding.store(
        host.directory(), RecoveryState.report(local.map(), host.epoch()), findings);
  }
}
