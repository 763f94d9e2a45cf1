package meridian.cli.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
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
          "Proceed even if something answers at the address of a lost server and cannot"
              + " be identified, or an unknown member of the cluster answers.")
  private boolean ignoresUnidentified;

  /// Asks each server at its client address, and at the addresses of `--at`.
  ///
  /// @param fenced servers that are already given up, and that the status may no longer list
  /// @throws AdminException if one of them runs with its data, or may do so
  void require(
      List<String> absent, List<RecoveryReport.Fenced> fenced, AdminCommand admin, String at)
      throws AdminException, InterruptedException {
    List<String> lost =
        Stream.concat(absent.stream(), fenced.stream().map(RecoveryReport.Fenced::node))
            .distinct()
            .toList();
    if (lost.isEmpty()) {
      return;
    }
    AdminClient survivor = admin.client(at);
    ClusterStatus view = survivor.send(Routes.STATUS, HistoryRequest.NONE);
    List<NodeReport> reports = new ArrayList<>();
    Map<String, String> addresses = new TreeMap<>();
    fenced.forEach(server -> addresses.put(server.node(), server.address()));
    for (ClusterStatus.Server server : view.servers()) {
      if (server.report().isPresent()) {
        reports.add(server.report().get());
      } else if (lost.contains(server.node())) {
        addresses.put(server.node(), server.address());
      }
    }
    Map<String, ServerProbe> probes = new TreeMap<>();
    for (Map.Entry<String, String> server : addresses.entrySet()) {
      probes.put(server.getKey(), admin.probe(server.getValue(), Optional.of(server.getKey())));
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
                doubts.put(
                    target,
                    "%s may be running, since its address accepts connections (%s)"
                        .formatted(target, why.getMessage()));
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
    // An address of `--at` may forward to a lost server. If none sends a report, the survivor's
    // does not either, and the silence of the others means nothing.
    if (probes.entrySet().stream()
        .filter(probe -> !lost.contains(probe.getKey()))
        .noneMatch(probe -> probe.getValue().await() instanceof ServerProbe.Reported)) {
      doubts.keySet().retainAll(lost);
    }
    doubts.putAll(stillConnected(lost, reports));
    doubts.putAll(strangers(view, reports));
    // One option overrides all doubts, so a harmless one must not hide the others.
    if (!doubts.isEmpty() && !ignoresUnidentified) {
      throw new AdminException(
          ErrorReason.INVALID_ARGUMENT,
          "nothing was changed: %s. Stop each. If its disk is lost, or to give up its data, add --ignore-unidentified"
              .formatted(String.join("; ", doubts.values())));
    }
    doubts.values().forEach(doubt -> command.commandLine().getErr().println("warning: " + doubt));
  }

  /// In a partial partition, another survivor may reach a server that this machine does not.
  private static Map<String, String> stillConnected(List<String> lost, List<NodeReport> reports) {
    Map<String, String> doubts = new TreeMap<>();
    for (NodeReport report : reports) {
      for (HealthReport.Peer peer : report.health().peers().orElse(List.of())) {
        if (peer.connected() && lost.contains(peer.node())) {
          doubts.put(
              peer.node(),
              "%s may be running, since %s is connected to it"
                  .formatted(peer.node(), report.stats().node()));
        }
      }
    }
    // A server's own report tells whether it has data.
    reports.forEach(report -> doubts.remove(report.stats().node()));
    return doubts;
  }

  /// A server that the survivors do not know has joined without them. It may have replaced a server
  /// that they miss, and a recovery would fence it too.
  private static Map<String, String> strangers(ClusterStatus view, List<NodeReport> reports) {
    Set<String> known = new TreeSet<>();
    for (ClusterStatus.Server server : view.servers()) {
      known.add(server.node());
      server.report().flatMap(report -> report.health().peers()).orElse(List.of()).stream()
          .filter(HealthReport.Peer::connected)
          .forEach(peer -> known.add(peer.node()));
    }
    Map<String, String> doubts = new TreeMap<>();
    for (NodeReport report : reports) {
      String node = report.stats().node();
      if (!known.contains(node) && report.isFrom(view.cluster(), node) && report.hasData()) {
        doubts.put(
            node,
            "%s answers with data of this cluster, but the survivors do not know it, so the cluster may be serving without them (run `meridian admin status` at %s)"
                .formatted(node, node));
      }
    }
    return doubts;
  }

  private static void refuseRunning(List<String> running) throws AdminException {
    if (!running.isEmpty()) {
      throw new AdminException(
          ErrorReason.INVALID_ARGUMENT, RecoveryReport.refusalToFence(running));
    }
  }
}
