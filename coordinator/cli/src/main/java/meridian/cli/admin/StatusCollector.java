package meridian.cli.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.admin.AdminException;
import meridian.admin.ClusterStatus;
import meridian.admin.HistoryRequest;
import meridian.admin.NodeReport;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.admin.client.ServerProbe;
import meridian.server.monitor.StatusMerger;

/// Collects the cluster's status from as many servers as it takes. One suffices, unless it misses
/// others: those may be serving on the other side of a partition.
final class StatusCollector {
  private final AdminCommand admin;
  private final HistoryRequest request;
  private final List<ClusterStatus> views = new ArrayList<>();

  /// The client address of each server that a view lists.
  private final Map<String, String> addresses = new TreeMap<>();

  StatusCollector(AdminCommand admin, HistoryRequest request) {
    this.admin = admin;
    this.request = request;
  }

  /// Adds the view from an address, unless all servers have answered already.
  void ask(String at) throws AdminException, InterruptedException {
    if (views.isEmpty() || !missing().isEmpty()) {
      AdminClient client = admin.client(at);
      ClusterStatus view = client.send(Routes.STATUS, request);
      views.add(view);
      view.servers().forEach(server -> addresses.putIfAbsent(server.node(), server.address()));
    }
  }

  /// Contacts the servers that no view has reached, and returns the combined status, if any.
  Optional<ClusterStatus> finish() throws InterruptedException {
    if (views.isEmpty()) {
      return Optional.empty();
    }
    record Contact(String node, String address, ServerProbe probe) {}
    List<String> missing = missing();
    List<Contact> contacts = new ArrayList<>();
    addresses.forEach(
        (node, address) -> {
          if (missing.contains(node)) {
            contacts.add(new Contact(node, address, admin.probe(address, Optional.of(node))));
          }
        });
    for (Contact contact : contacts) {
      if (missing().contains(contact.node)
          && contact.probe.await() instanceof ServerProbe.Reported(NodeReport report)
          && report.isFrom(views.getFirst().cluster(), contact.node)) {
        try {
          ask(contact.address);
        } catch (AdminException stopped) {
          // The status reports that this server does not respond.
        }
      }
    }
    return Optional.of(StatusMerger.merge(views));
  }

  private List<String> missing() {
    return StatusMerger.merge(views).servers().stream()
        .filter(server -> !server.up())
        .map(ClusterStatus.Server::node)
        .toList();
  }
}
