package meridian.control;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.control.InspectionRequests.Question;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.MapText;
import meridian.directory.RecoveryFinding;
import meridian.directory.RecoveryPlan;
import meridian.directory.RecoveryPlan.Fate;
import meridian.directory.RecoveryState;
import meridian.directory.ReplicaPlanner;
import meridian.directory.SurvivingReplicas;
import meridian.identity.Gatekeeper;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Collects what the running servers hold, for a recovery. It needs no leader, and changes nothing.
record RecoverySurvey(ControlPlaneHost host, LocalClusterMap local) {
  /// The servers that are down, and neither retired nor fenced.
  List<NodeId> absent() {
    List<NodeId> unadmitted = host.askGatekeeper(Gatekeeper::absent);
    // An epoch fences every server that is not up, even one that is still admitted.
    List<NodeId> absent =
        host.askGatekeeper(Gatekeeper::others).stream()
            .filter(id -> unadmitted.contains(id) || !host.isUp(id))
            .toList();
    if (!RecoveryState.isRecovering(local.map(), host.epoch())) {
      return absent;
    }
    // A rebuilt directory may reveal servers that no survivor has met. They are fenced already.
    Set<NodeId> met = host.roster();
    return absent.stream()
        .filter(id -> met.contains(id) || host.epoch().survivors().contains(id))
        .toList();
  }

  /// The servers that run, including this one.
  List<NodeId> present() {
    return Stream.concat(local.servers().stream(), host.roster().stream())
        .filter(host::isUp)
        .distinct()
        .sorted()
        .toList();
  }

  RecoveryPlan plan() throws ChangeRefusedException {
    if (host.self().isEmpty()) {
      throw new ChangeRefusedException(
          "a coordinator cannot recover a cluster: set --at to a surviving server");
    }
    Optional<String> unfit =
        host.askGatekeeper(
            gatekeeper ->
                gatekeeper
                    .obstacle()
                    .map(_ -> "this server's disk is empty: set --at to a surviving server")
                    .or(gatekeeper::recoveryRefusal));
    if (unfit.isPresent()) {
      throw new ChangeRefusedException(unfit.get());
    }
    ClusterMap map = local.map();
    List<NodeId> present = present();
    var census = host.census().takeAll(host, map.shards().keySet(), present, false);
    var planner = new ReplicaPlanner(map, present::contains);
    SortedMap<ShardId, SurvivingReplicas> replicas = new TreeMap<>();
    List<Question> questions = new ArrayList<>();
    for (var answers : census.entrySet()) {
      ShardId id = answers.getKey();
      List<NodeId> silent =
          present.stream().filter(server -> !answers.getValue().containsKey(server)).toList();
      if (!silent.isEmpty()) {
        throw ChangeRefusedException.temporary(
            "no report on %s has come from %s".formatted(id, MapText.names(silent)));
      }
      SurvivingReplicas left = planner.survivors(id, answers.getValue());
      replicas.put(id, left);
      left.best().ifPresent(server -> questions.add(Question.summary(server, id)));
    }
    RecoveryPlan plan =
        RecoveryPlan.of(map, replicas, host.census().inspections().ask(host, questions));
    if (!plan.with(fate -> fate != Fate.INTACT).isEmpty()) {
      new ClusterAdmin(host, local)
          .checkNoNewerMap(census.getOrDefault(ShardId.DIRECTORY, Map.of()));
    }
    return plan;
  }

  /// Describes what carrying out a plan would lose.
  List<RecoveryFinding> losses(RecoveryPlan plan) throws ChangeRefusedException {
    return Stream.concat(
            plan.with(fate -> fate != Fate.INTACT).stream().map(shard -> describe(plan, shard)),
            new TornTransactionSearch(host, plan).run().stream())
        .toList();
  }

  private static RecoveryFinding describe(RecoveryPlan plan, RecoveryPlan.Shard shard) {
    String contents =
        shard.id().equals(ShardId.DIRECTORY)
            ? "users, rights, settings, procedures and feeds"
            : MapText.readable(
                "keys: "
                    + MapText.keys(plan.map().shard(shard.id()).orElseThrow().shard().range()));
    NodeId best = shard.best().orElse(NodeId.NONE);
    String loss =
        switch (shard.fate()) {
          case INTACT, EMPTY -> "loses nothing";
          case REBUILD ->
              "continues from %s, and may lose commits after %s"
                  .formatted(best, Instant.ofEpochMilli(shard.completeThrough().millis()));
          case INCOMPLETE ->
              "%s had not finished copying a split or merge, so keys of any age may be lost"
                  .formatted(best);
          case DEFERRED -> "stays unavailable until it is rebuilt";
          case LOST -> "has no usable replica, and stays unavailable";
        };
    return new RecoveryFinding(
        shard.fate().name().toLowerCase(Locale.ROOT),
        shard.id().toString(),
        loss + " (" + contents + ")");
  }
}
