package meridian.server.http;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.admin.ClusterRequest;
import meridian.admin.RecoveryReport;
import meridian.admin.Routes;
import meridian.config.MapFile;
import meridian.control.ClusterRecovery;
import meridian.directory.ChangeRefusedException;
import meridian.directory.RecoveryFinding;
import meridian.model.NodeId;
import meridian.server.host.HostedNode;

/// Serves `admin recover`.
record RecoveryRoute(HostedNode node) {
  void register(Handlers handlers) {
    handlers.raw(
        Routes.RECOVER,
        (_, request, http) -> {
          boolean hidesKeys = DataAccessGuard.refusal(http, ApiHost.of(node)).isPresent();
          return VirtualThreads.call(
              () -> request.dry() ? plan(hidesKeys) : step(request, hidesKeys));
        });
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
            hidesKeys));
  }

  private RecoveryReport step(ClusterRequest.Recover request, boolean hidesKeys)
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
