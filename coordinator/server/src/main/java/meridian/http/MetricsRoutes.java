package meridian.http;

import io.vertx.core.WorkerExecutor;
import java.util.List;
import meridian.admin.Routes;
import meridian.host.HostedNode;
import meridian.host.NodeView;
import meridian.node.Room;
import meridian.runtime.DiskStatus;
import meridian.telemetry.Metric;
import meridian.telemetry.MetricCatalog;
import meridian.telemetry.Scrape;
import meridian.tls.Certificates;
import meridian.tls.Credentials;

/// Serves the metrics of the [MetricCatalog] in the Prometheus text format.
final class MetricsRoutes {
  private MetricsRoutes() {}

  static void register(Handlers handlers, WorkerExecutor worker, HostedNode node) {
    handlers.async(Routes.METRICS, (_, _) -> worker.executeBlocking(() -> text(node)));
  }

  static String text(HostedNode node) {
    try (Scrape scrape = new Scrape()) {
      node.counters()
          .counts()
          .forEach((meter, count) -> scrape.add(MetricCatalog.of(meter), count));
      scrape.add(MetricCatalog.HEALTHY, HealthRoutes.report(node).healthy() ? 1 : 0);
      scrape.add(MetricCatalog.QUEUE, node.view().inFlight(), "requests");
      damage(scrape, node);
      node.disk().ifPresent(disk -> disk(scrape, disk));
      node.config().tls().certificates().ifPresent(certificates -> expiry(scrape, certificates));
      node.telemetry().addTo(scrape);
      return scrape.finish();
    }
  }

  private static void damage(Scrape scrape, HostedNode node) {
    List<NodeView.Replica> replicas = node.view().replicas();
    scrape.add(MetricCatalog.LOG_DAMAGES, node.logDamages().size());
    scrape.add(
        MetricCatalog.DAMAGED_VERSIONS,
        replicas.stream().mapToLong(NodeView.Replica::damagesMet).sum());
    scrape.add(
        MetricCatalog.REPAIRS, replicas.stream().mapToLong(NodeView.Replica::repairsStored).sum());
  }

  private static void disk(Scrape scrape, DiskStatus disk) {
    scrape.add(MetricCatalog.DISK_FREE, disk.freeBytes());
    scrape.add(MetricCatalog.DISK_FULL, disk.room() == Room.ENOUGH ? 0 : 1);
  }

  private static void expiry(Scrape scrape, Certificates certificates) {
    Credentials current = certificates.current();
    Metric metric = MetricCatalog.CERTIFICATE_EXPIRY;
    current.ownEnds().ifPresent(end -> scrape.add(metric, end.getEpochSecond(), "own"));
    scrape.add(metric, current.authorityEnds().getEpochSecond(), "authority");
  }
}
