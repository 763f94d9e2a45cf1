package meridian.control;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import meridian.client.MeridianException;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.MapRecovery;
import meridian.directory.MapText;
import meridian.directory.RebuildHistory;
import meridian.directory.RecoveryFinding;
import meridian.directory.RecoveryPlan;
import meridian.directory.RecoveryPlan.Fate;
import meridian.directory.RecoveryState;
import meridian.identity.Epoch;
import meridian.model.KeyRange;
import meridian.model.LostReceipts;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// Carries out `admin recover` (rules N26 to N28). Each step follows from a new [RecoveryPlan], so
/// any survivor can continue an interrupted recovery:
///
/// 1. Begin an epoch, which fences the absent servers and turns clients away.
/// 2. Rebuild the directory, and record the retirements and replica counts there.
/// 3. Record the losses, and rebuild the other shards.
/// 4. Invalidate what clients have cached, and admit them again.
public final class ClusterRecovery {
  /// How long one step keeps starting rebuilds, so that its request does not time out.
  private static final Duration STEP_TIME = Duration.ofSeconds(5);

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

  /// Returns the recorded findings of the last recovery.
  public List<RecoveryFinding> report() {
    return host.epoch().isFirst()
        ? List.of()
        : RecoveryFinding.load(host.directory(), RecoveryState.report(local.map(), host.epoch()));
  }

  /// Describes the remaining effects of rebuilds, which the report does not record.
  public List<RecoveryFinding> notices() {
    ClusterMap map = local.map();
    List<RecoveryFinding> notices = new ArrayList<>();
    if (RebuildHistory.of(map).serial() > 0) {
      notices.add(
          new RecoveryFinding(
              "rebuild", "shards", "`admin rebuild` has run, and has recorded no losses"));
    }
    if (RebuildHistory.of(map).doubtsRequests(Timestamp.ofMillis(host.wallTime().toEpochMilli()))) {
      notices.add(new RecoveryFinding("refused", "request ids", LostReceipts.MESSAGE));
    }
    return notices;
  }

  /// Admits the requests that may repeat one whose receipt is lost (rule N35).
  public void acceptRepeats() throws ChangeRefusedException {
    local.change(RebuildHistory::acceptingRepeats);
    local.recordEvent("an operator has accepted that requests may be applied twice");
  }

  /// Takes the next step. The caller repeats this, also after a temporary refusal.
  ///
  /// @param invalidation receives the lost key ranges, invalidates what clients have cached, and
  ///   reports any damage that it finds
  /// @return what was done, or empty if the recovery is finished
  public Optional<String> step(
      Consent consent, Function<List<KeyRange>, List<RecoveryFinding>> invalidation)
      throws ChangeRefusedException {
    List<NodeId> absent = survey.absent();
    List<NodeId> present = survey.present();
    RecoveryPlan plan = survey.plan();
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
    checkLosses(plan, consent);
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
    ClusterMap prepared =
        local.change(map -> RecoveryState.prepared(map, host.epoch(), plan, host::isUp));
    if (!prepared.shards().equals(plan.map().shards())
        || !prepared.cuts().equals(plan.map().cuts())
        || !isRecovering()) {
      throw ChangeRefusedException.temporary("the directory is collecting the survivors' maps");
    }
    Timestamp now = host.directory().now();
    local.change(map -> RecoveryState.begun(map, host.epoch(), now, host.randomLong()));
    record(survey.losses(plan));
    List<RecoveryPlan.Shard> broken = plan.with(Fate::isRebuilt);
    return Optional.of(broken.isEmpty() ? finish(plan, invalidation) : rebuild(broken));
  }

  private boolean isRecovering() {
    return RecoveryState.isRecovering(local.map(), host.epoch());
  }

  private boolean isDue(RecoveryPlan plan) {
    return isRecovering() || !plan.with(Fate::isRebuilt).isEmpty();
  }

  private static void checkLosses(RecoveryPlan plan, Consent consent)
      throws ChangeRefusedException {
    String remedy = "start a server that has a replica, or restore a backup into a new cluster";
    if (plan.directory().fate() == Fate.LOST) {
      throw new ChangeRefusedException("the directory s0 has no usable replica: " + remedy);
    }
    List<ShardId> lacking =
        plan.with(Fate::losesKeys).stream().map(RecoveryPlan.Shard::id).toList();
    if (!lacking.isEmpty() && !consent.losesKeys()) {
      throw new ChangeRefusedException(
          "%s would lose keys of any age: %s. To continue without those keys, add --accept-lost-keys"
              .formatted(lacking, remedy));
    }
  }

  private String beginEpoch(RecoveryPlan plan, List<NodeId> present, List<NodeId> absent)
      throws ChangeRefusedException {
    for (RecoveryPlan.Shard shard : plan.with(Fate::isRebuilt)) {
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

  private String finish(
      RecoveryPlan plan, Function<List<KeyRange>, List<RecoveryFinding>> invalidation)
      throws ChangeRefusedException {
    if (plan.mustCancelSplit() && MapRecovery.awaitedServers(plan.map()).isEmpty()) {
      var _ = admin.cancelSplit(false);
      return "cancelled a split whose target has no replica";
    }
    if (!plan.unsettled().isEmpty()) {
      throw ChangeRefusedException.temporary(plan.unsettled() + " must start to serve");
    }
    List<KeyRange> lost =
        plan.with(Fate.LOST::equals).stream()
            .map(
                shard ->
                    Objects.requireNonNull(plan.map().shards().get(shard.id())).shard().range())
            .toList();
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
    local.change(
        map ->
            RebuildHistory.invalidated(
                RecoveryState.finished(map, host.epoch()), RebuildHistory.of(plan.map()).serial()));
    local.recordEvent(
        "an operator has recovered the cluster from " + MapText.names(host.epoch().survivors()));
    return "clients are admitted again";
  }

  private void record(List<RecoveryFinding> findings) {
    RecoveryFinding.store(
        host.directory(), RecoveryState.report(local.map(), host.epoch()), findings);
  }
}
