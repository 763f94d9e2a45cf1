package meridian.http;

import java.util.List;
import meridian.admin.Routes;
import meridian.host.HostedNode;
import meridian.host.NodeView;
import meridian.node.Room;
import meridian.runtime.DiskStatus;
import meridian.tls.Certificates;
import meridian.tls.Credentials;

/// Serves the metrics of the [MetricCatalog] in the Prometheus text format.
final class MetricsRoutes {
  private MetricsRoutes() {}

  static void register(Handlers handlers, HostedNode node) {
    handlers.immediate(
        Routes.METRICS,
        (_, _) ->
            node.counters().toText()
                + damage(node)
                + node.disk().map(MetricsRoutes::disk).orElse("")
                + node.config().tls().certificates().map(MetricsRoutes::expiry).orElse("")
                + ProcessMetrics.toText());
  }

  private static String damage(HostedNode node) {
    List<NodeView.Replica> replicas = node.view().replicas();
    return MetricCatalog.LOG_DAMAGES.sample(node.logDamages().size())
        + MetricCatalog.DAMAGED_VERSIONS.sample(
            replicas.stream().mapToLong(NodeView.Replica::damagesMet).sum())
        + MetricCatalog.REPAIRS.sample(
            replicas.stream().mapToLong(NodeView.Replica::repairsStored).sum());
  }

  private static String disk(DiskStatus disk) {
    return MetricCatalog.DISK_FREE.sample(disk.freeBytes())
        + MetricCatalog.DISK_FULL.sample(disk.room() == Room.ENOUGH ? 0 : 1);
  }

  private static String expiry(Certificates certificates) {
    Credentials current = certificates.current();
    Metric metric = MetricCatalog.CERTIFICATE_EXPIRY;
    return current.ownEnds().map(end -> metric.sample("own", end.getEpochSecond())).orElse("")
        + metric.sample("authority", current.authorityEnds().getEpochSecond());
  }
}
