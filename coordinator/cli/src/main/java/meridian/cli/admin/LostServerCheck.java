package meridian.cli.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.admin.AdminException;
import meridian.admin.ClusterStatus;
import meridian.admin.HealthReport;
import meridian.admin.HistoryRequest;
import meridian.admin.NodeReport;
import meridian.admin.RecoveryReport;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.admin.client.ServerProbe;
import meridian.model.ErrorReason;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// Contacts the servers that a recovery or rebuild would give up. A survivor cannot tell a lost
/// server from one beyond a partition, which may still commit. The operator's machine often can.
final class LostServerCheck {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--ignore-unidentified",
      description =
          "Proceed although something at a lost server's address accepts connections without identifying itself.")
  private boolean ignoresUnidentified;

  /// Asks each server at its client address, and at the addresses of `--at`.
  ///
  /// @throws AdminException if one of them runs with its data, or may do so
  void require(List<String> lost, AdminCommand admin, String at)
      throws AdminException, InterruptedException {
    if (lost.isEmpty()) {
      return;
    }
    AdminClient survivor = admin.client(at);
    ClusterStatus view = survivor.send(Routes.STATUS, HistoryRequest.NONE);
    List<NodeReport> reports = new ArrayList<>();
    Map<String, ServerProbe> probes = new TreeMap<>();
    for (ClusterStatus.Server server : view.servers()) {
      if (server.report().isPresent()) {
        reports.add(server.report().get());
      } else if (lost.contains(server.node())) {
        probes.put(
            server.node(),
            admin.probe(survivor.peerAddress(server.address()), Optional.of(server.node())));
      }
    }
    for (String address : AdminClient.addresses(at)) {
      probes.put(address, admin.probe(address, Optional.empty()));
    }
    Map<String, String> doubts = new TreeMap<>();
    probes.forEach(
        (target, probe) -> {
          switch (probe.await()) {
            case ServerProbe.Reported(NodeReport report) -> reports.add(report);
            case ServerProbe.Unidentified(AdminException why) ->
                doubts.put(target, why.getMessage());
            case ServerProbe.Unreachable(boolean isSilent) -> {
              if (isSilent && lost.contains(target)) {
                command
                    .commandLine()
                    .getErr()
                    .printf(
                        "warning: %s does not respond, and may be serving beyond a partition. Recovering here would then split the cluster. Power its host off, or check from another region.%n",
                        target);
              }
            }
          }
        });
    refuseRunning(
        lost.stream()
            .filter(
                node ->
                    reports.stream()
                        .anyMatch(one -> one.isFrom(view.cluster(), node) && one.hasData()))
            .toList());
    if (!ignoresUnidentified) {
      refuseStrangers(view, reports);
    }
    // An address of `--at` may forward to a lost server. If none sends a report, the survivor's
    // does not either, and the silence of the others means nothing.
    if (probes.entrySet().stream()
        .filter(probe -> !lost.contains(probe.getKey()))
        .noneMatch(probe -> probe.getValue().await() instanceof ServerProbe.Reported)) {
      doubts.keySet().retainAll(lost);
    }
    if (!doubts.isEmpty() && !ignoresUnidentified) {
      var doubt = doubts.entrySet().iterator().next();
      throw new AdminException(
          ErrorReason.INVALID_ARGUMENT,
          "nothing was changed: %s may be running, since its address accepts connections (%s). Stop it. If its disk is lost, add --ignore-unidentified"
              .formatted(doubt.getKey(), doubt.getValue()));
    }
  }

  /// A server that the survivors do not know has joined without them. It may have replaced a server
  /// that they miss, and a recovery would fence it too.
  private static void refuseStrangers(ClusterStatus view, List<NodeReport> reports)
      throws AdminException {
    Set<String> known = new TreeSet<>();
    for (ClusterStatus.Server server : view.servers()) {
      known.add(server.node());
      server.report().flatMap(report -> report.health().peers()).orElse(List.of()).stream()
          .filter(HealthReport.Peer::connected)
          .forEach(peer -> known.add(peer.node()));
    }
    for (NodeReport report : reports) {
      String node = report.stats().node();
      if (!known.contains(node) && report.isFrom(view.cluster(), node) && report.hasData()) {
        throw new AdminException(
            ErrorReason.INVALID_ARGUMENT,
            "nothing was changed: %s answers with data of this cluster, but the survivors do not know it, so the cluster may be serving without them. Run `meridian admin status` at %s. To give up its data too, stop it, or add --ignore-unidentified"
                .formatted(node, node));
      }
    }
  }

  private static void refuseRunning(List<String> running) throws AdminException {
    if (!running.isEmpty()) {
      throw new AdminException(
          ErrorReason.INVALID_ARGUMENT, RecoveryReport.refusalToFence(running));
    }
  }
}
