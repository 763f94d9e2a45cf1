package meridian.server.http;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import meridian.admin.Routes;
import meridian.admin.SqlRequest;
import meridian.admin.TableInfo;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.rights.Right;
import meridian.rights.User;
import meridian.server.host.HostedNode;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;

/// Lists SQL tables, and names their keys.
final class TableRoutes {
  /// How long a server scans for the sizes of all tables.
  private static final Duration SCAN_TIME = Duration.ofSeconds(3);

  private final HostedNode node;
  private final PeerAdminClients peers;

  TableRoutes(HostedNode node) {
    this.node = node;
    this.peers = new PeerAdminClients(node, SCAN_TIME.multipliedBy(3));
  }

  void register(Handlers handlers, Vertx vertx) {
    handlers.blocking(
        Routes.SQL_KEY_NAMES,
        (_, request) -> {
          var names = new TreeMap<String, String>();
          request.texts().forEach(text -> names.put(text, node.sqlSchema().rewrite(text)));
          return names;
        });
    handlers.raw(
        Routes.SQL_TABLES,
        (caller, request, http) -> {
          var parts =
              new ArrayList<>(List.of(vertx.executeBlocking(() -> measure(caller.user()), false)));
          if (!request.local()) {
            peers.otherServers().forEach(id -> parts.add(ask(id, peers.headersFor(caller, http))));
          }
          return Future.all(parts).map(all -> merge(all.list()));
        });
  }

  private Future<List<TableInfo>> ask(NodeId id, Map<String, String> headers) {
    return VirtualThreads.call(
            () ->
                peers
                    .client(id)
                    .sendTo(id.toString(), Routes.SQL_TABLES, new SqlRequest.Tables(true), headers))
        .otherwise(List.of());
  }

  private static List<TableInfo> merge(List<List<TableInfo>> parts) {
    var byName = new TreeMap<String, TableInfo>();
    parts.forEach(
        part -> part.forEach(table -> byName.merge(table.name(), table, TableInfo::plus)));
    return List.copyOf(byName.values());
  }

  private List<TableInfo> measure(User user) {
    Catalog catalog = node.sqlSchema().read();
    List<TableDefinition> tables =
        catalog.all(TableDefinition.class).stream()
            .filter(
                table -> table.keys().rows().stream().allMatch(keys -> user.may(Right.READ, keys)))
            .toList();
    return tables.stream()
        .map(
            table ->
                measure(catalog, table, System.nanoTime() + SCAN_TIME.toNanos() / tables.size()))
        .toList();
  }

  private TableInfo measure(Catalog catalog, TableDefinition table, long dueNanos) {
    List<KeyRange> ranges = table.keys().all();
    BooleanSupplier hasTime = () -> System.nanoTime() - dueNanos < 0;
    var bytes = new TreeMap<String, Long>();
    ranges.forEach(
        keys ->
            node.ledBytes(keys, hasTime)
                .forEach((shard, size) -> bytes.merge(shard, size, Long::sum)));
    return new TableInfo(
        table.name(),
        table.columns().stream().map(ColumnDefinition::name).toList(),
        table.indexes().stream()
            .filter(index -> index.number() != IndexDefinition.ROWS)
            .map(IndexDefinition::name)
            .toList(),
        node.map().map().shardMap().shards().stream()
            .filter(shard -> ranges.stream().anyMatch(shard.range()::overlaps))
            .map(shard -> shard.id().toString())
            .toList(),
        bytes,
        !hasTime.getAsBoolean(),
        new Tablespaces(catalog).describe(table));
  }
}
