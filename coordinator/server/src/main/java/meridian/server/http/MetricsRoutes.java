package meridian.server.http;

import io.vertx.core.WorkerExecutor;
import java.util.List;
import meridian.admin.GatewayStatus;
import meridian.admin.Routes;
import meridian.control.FeedSync;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.DiskSpaceLevel;
import meridian.runtime.DiskStatus;
import meridian.server.host.DamageTotals;
import meridian.server.host.HostedNode;
import meridian.server.host.NodeView;
import meridian.server.monitor.FeedLag;
import meridian.server.telemetry.Metric;
import meridian.server.telemetry.MetricCatalog;
import meridian.server.telemetry.ProcessMetrics;
import meridian.server.telemetry.Scrape;
import meridian.tls.Certificates;
import meridian.tls.Credentials;

/// Serves the metrics of the [MetricCatalog] in the Prometheus text format.
public final class MetricsRoutes {
  private MetricsRoutes() {}

  static void register(Handlers handlers, WorkerExecutor worker, HostedNode node) {
    handlers.async(Routes.METRICS, (_, _) -> worker.executeBlocking(() -> text(node)));
  }

  static String text(HostedNode node) {
    try (Scrape scrape = new Scrape()) {
      ProcessMetrics.addTo(scrape);
      List<HostedNode> nodes = node.group().all();
      for (HostedNode each : nodes) {
        if (nodes.size() > 1) {
          scrape.setSibling(each.equals(nodes.getFirst()) ? "" : each.server().self().toString());
        }
        add(scrape, each);
      }
      return scrape.finish();
    }
  }

  private static void add(Scrape scrape, HostedNode node) {
    node.counters().counts().forEach((meter, count) -> scrape.add(MetricCatalog.of(meter), count));
    scrape.add(MetricCatalog.HEALTHY, HealthRoutes.report(node).healthy() ? 1 : 0);
    NodeView view = node.view();
    scrape.add(MetricCatalog.QUEUE, view.inFlight(), "requests");
    scrape.add(MetricCatalog.WATCHES, view.watches());
    scrape.add(MetricCatalog.LOCK_WAITS, view.turns().waits());
    scrape.add(MetricCatalog.LOCK_WAIT_TIME, view.turns().waitedMicros() / 1e6);
    scrape.add(MetricCatalog.LOCK_WAITERS, view.turns().waiting());
    scrape.add(MetricCatalog.SHED, view.shed());
    scrape.add(MetricCatalog.LEASES, node.leaseCount());
    scrape.add(MetricCatalog.TASKS_FAILING, node.failingTasks().size());
    damage(scrape, node);
    feeds(scrape, node);
    node.backups()
        .flatMap(all -> all.stream().findFirst())
        .ifPresent(
            newest -> scrape.add(MetricCatalog.BACKUP_RESTORABLE, newest.restorableMillis() / 1e3));
    node.gateway().ifPresent(gateway -> gateway(scrape, gateway));
    node.disk().ifPresent(disk -> disk(scrape, disk));
    node.config().tls().certificates().ifPresent(certificates -> expiry(scrape, certificates));
    node.telemetry().addTo(scrape);
  }

  private static void feeds(Scrape scrape, HostedNode node) {
    FeedSync feeds = node.map().feeds();
    for (FeedLag lag : FeedLag.of(feeds)) {
      if (lag.failedBackupTask().isPresent()) {
        scrape.add(MetricCatalog.BACKUP_FAILING, 1, lag.feed());
        continue;
      }
      scrape.add(MetricCatalog.FEED_LAG, lag.millis() / 1e3, lag.feed());
      scrape.add(MetricCatalog.FEED_KEEP, lag.keepMillis() / 1e3, lag.feed());
    }
    Timestamp now = feeds.estimatedNow();
    for (NodeView.Replica replica : node.view().replicas()) {
      if (!replica.shard().equals(ShardId.DIRECTORY)) {
        Timestamp oldest = Timestamp.min(now, feeds.current().oldest(replica.range(), now));
        scrape.add(
            MetricCatalog.PROTECTED_HISTORY,
            (now.millis() - oldest.millis()) / 1e3,
            Integer.toString(replica.shard().number()));
      }
    }
  }

  public static void gateway(Scrape scrape, GatewayStatus gateway) {
    scrape.add(MetricCatalog.GATEWAY_RUNNING, gateway.running() ? 1 : 0);
    scrape.add(MetricCatalog.GATEWAY_RESTARTS, gateway.restarts());
  }

  private static void damage(Scrape scrape, HostedNode node) {
    DamageTotals.Counts totals = node.damageTotals();
    scrape.add(MetricCatalog.LOG_DAMAGES, node.logDamages().size());
    scrape.add(MetricCatalog.DAMAGED_VERSIONS, totals.damagesMet());
    scrape.add(MetricCatalog.REPAIRS, totals.repairsStored());
  }

  public static void disk(Scrape scrape, DiskStatus disk) {
    scrape.add(MetricCatalog.DISK_FREE, disk.freeBytes());
    scrape.add(MetricCatalog.DISK_FULL, disk.room() == DiskSpaceLevel.ENOUGH ? 0 : 1);
  }

  public static void expiry(Scrape scrape, Certificates certificates) {
    Credentials current = certificates.current();
    Metric metric = MetricCatalog.CERTIFICATE_EXPIRY;
    current.ownEnds().ifPresent(end -> scrape.add(metric, end.getEpochSecond(), "own"));
    scrape.add(metric, current.authorityEnds().getEpochSecond(), "authority");
  }
}
