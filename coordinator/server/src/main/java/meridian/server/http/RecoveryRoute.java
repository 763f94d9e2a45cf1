package meridian.server.http;

import io.vertx.core.Future;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.admin.ClusterRequest;
import meridian.admin.HistoryRequest;
import meridian.admin.NodeReport;
import meridian.admin.RebuildPlan;
import meridian.admin.RecoveryReport;
import meridian.admin.Routes;
import meridian.config.MapFile;
import meridian.config.ShardDescriptions;
import meridian.control.ClusterRecovery;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.RecoveryFinding;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.server.host.ControlPlaneService;
import meridian.server.host.HostedNode;

/// Serves `admin recover` and `admin rebuild`.
record RecoveryRoute(HostedNode node) {
  void register(Handlers handlers) {
    var peers = new PeerAdminClients(node);
    handlers.raw(
        Routes.RECOVER,
        (caller, request, http) -> {
          boolean hidesKeys = DataAccessGuard.refusal(http, ApiHost.of(node)).isPresent();
          var guard = new FencingGuard(node, peers, peers.headersFor(caller, http));
          return VirtualThreads.call(
              () -> request.dry() ? plan(hidesKeys) : step(request, guard, hidesKeys));
        });
    handlers.raw(
        Routes.REBUILD,
        (caller, request, http) -> {
          var guard = new FencingGuard(node, peers, peers.headersFor(caller, http));
          return VirtualThreads.call(() -> rebuild(request, guard));
        });
  }

  /// Asks the servers that are to be fenced for their reports. The admin API may still reach a
  /// server whose stream is down, and which keeps committing.
  private record FencingGuard(
      HostedNode node, PeerAdminClients peers, Map<String, String> headers) {
    /// @param fenced further servers, which the map may already list as retired
    void requireStopped(List<NodeId> lost, List<ClusterMap.Node> fenced)
        throws ChangeRefusedException {
      SortedMap<NodeId, Future<Boolean>> answers = new TreeMap<>();
      for (ClusterMap.Node server : node.map().map().nodes().values()) {
        if (fenced.contains(server)
            || (lost.contains(server.id()) && server.state() != ClusterMap.State.RETIRED)) {
          answers.put(
              server.id(),
              peers
                  .report(server, HistoryRequest.NONE, headers)
                  .map(NodeReport::hasData)
                  .otherwise(false));
        }
      }
      List<String> running =
          answers.entrySet().stream()
              .filter(answer -> answer.getValue().toCompletionStage().toCompletableFuture().join())
              .map(answer -> answer.getKey().toString())
              .toList();
      if (!running.isEmpty()) {
        throw new ChangeRefusedException(RecoveryReport.refusalToFence(running));
      }
    }
  }

  private RebuildPlan rebuild(ClusterRequest.Rebuild request, FencingGuard guard)
      throws ChangeRefusedException {
    ShardId id = MapFile.shard(request.shard());
    ClusterRecovery recovery = node.map().recovery();
    ClusterRecovery.Rebuild rebuild = recovery.planRebuild(id);
    if (!request.dry()) {
      guard.requireStopped(rebuild.lost(), List.of());
      rebuild = recovery.rebuild(id, rebuild.lost(), node.map()::fenceSql);
    }
    return new RebuildPlan(
        rebuild.shard().configuration(),
        ControlPlaneService.names(rebuild.shard().members()),
        ControlPlaneService.names(rebuild.lost()),
        id.equals(ShardId.DIRECTORY)
            ? "users, procedures and the map"
            : "keys: " + ShardDescriptions.keys(rebuild.shard().shard().range()),
        rebuild.awaited().stream().map(ShardId::toString).toList());
  }

  private RecoveryReport plan(boolean hidesKeys) throws ChangeRefusedException {
    ClusterRecovery recovery = node.map().recovery();
    ClusterRecovery.Preview preview = recovery.preview();
    Optional<Long> completeThrough =
        preview.plan().with(fate -> fate.isRebuilt() || fate.losesKeys()).stream()
            .map(shard -> shard.fate().losesKeys() ? 0 : shard.completeThrough().millis())
            .min(Comparator.naturalOrder());
    return new RecoveryReport(
        preview.isDue(),
        preview.absent().stream().map(NodeId::toString).toList(),
        completeThrough,
        preview.plan().shards().stream()
            .skip(1)
            .mapToLong(shard -> shard.completeThrough().millis())
            .max()
            .orElse(0),
        Optional.empty(),
        address(),
        shown(
            preview.isDue() || completeThrough.isPresent() ? preview.losses() : report(recovery),
            hidesKeys),
        Optional.of(
            recovery.fenced().stream()
                .map(
                    one ->
                        new RecoveryReport.Fenced(
                            one.id().toString(), node.addressOf(one).toString()))
                .toList()));
  }

  private RecoveryReport step(ClusterRequest.Recover request, FencingGuard guard, boolean hidesKeys)
      throws ChangeRefusedException {
    if (request.acceptRepeats()) {
      return acceptRepeats();
    }
    ClusterRecovery recovery = node.map().recovery();
    var consent =
        new ClusterRecovery.Consent(
            request.absent().stream().map(MapFile::node).sorted().toList(),
            request.acceptLostKeys(),
            request.resume());
    guard.requireStopped(consent.absent(), consent.resumes() ? recovery.fenced() : List.of());
    Optional<String> progress = recovery.step(consent, node.map()::fenceSql);
    return new RecoveryReport(
        progress.isPresent(),
        List.of(),
        Optional.empty(),
        0,
        progress,
        address(),
        progress.isPresent() ? List.of() : shown(report(recovery), hidesKeys));
  }

  private RecoveryReport acceptRepeats() throws ChangeRefusedException {
    node.map().recovery().acceptRepeats();
    return new RecoveryReport(
        false, List.of(), Optional.empty(), 0, Optional.empty(), address(), List.of());
  }

  private static List<RecoveryFinding> report(ClusterRecovery recovery) {
    return Stream.concat(recovery.report().stream(), recovery.notices().stream()).toList();
  }

  private String address() {
    return node.map()
        .map()
        .node(node.server().self())
        .map(node::addressOf)
        .orElse(node.config().listen())
        .toString();
  }

  private static List<RecoveryFinding> shown(List<RecoveryFinding> findings, boolean hidesKeys) {
    return findings.stream()
        .map(
            one ->
                hidesKeys && one.kind().equals(RecoveryFinding.TORN)
                    ? new RecoveryFinding(
                        one.kind(), one.subject(), "use the client port with --tls to see its keys")
                    : one)
        .toList();
  }
}
