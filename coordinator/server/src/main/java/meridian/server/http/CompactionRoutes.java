package meridian.server.http;

import io.vertx.core.Future;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.Compaction;
import meridian.admin.HexKeys;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.config.MapFile;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.server.host.HostedNode;
import meridian.storage.lmdb.DiskTableStore;
import meridian.storage.tables.TableStore;

/// Serves `admin compact`. Each node compacts its own files, so no request needs a majority.
final class CompactionRoutes {
  private final HostedNode node;
  private final PeerAdminClients peers;

  CompactionRoutes(HostedNode node) {
    this.node = node;
    this.peers = new PeerAdminClients(node);
  }

  void register(Handlers handlers) {
    handlers.raw(
        Routes.COMPACT,
        (caller, request, http) ->
            isForwarded(request.node())
                ? forward(
                    request.node().orElseThrow(),
                    Routes.COMPACT,
                    new ClusterRequest.Compact(Optional.empty(), request.from(), request.to()),
                    peers.headersFor(caller, http))
                : progressAfter(store -> store.compact(range(request))));
    handlers.raw(
        Routes.COMPACTION,
        (caller, request, http) ->
            isForwarded(request.node())
                ? forward(
                    request.node().orElseThrow(),
                    Routes.COMPACTION,
                    new ClusterRequest.CompactionOf(Optional.empty()),
                    peers.headersFor(caller, http))
                : progressAfter(_ -> {}));
  }

  private boolean isForwarded(Optional<String> name) {
    return name.filter(other -> !other.equals(node.server().self().toString())).isPresent();
  }

  private <Q extends Request> Future<Compaction> forward(
      String name, Route<Q, Compaction> route, Q request, Map<String, String> headers) {
    return VirtualThreads.call(
        () -> peers.client(MapFile.node(name)).sendTo(name, route, request, headers));
  }

  private Future<Compaction> progressAfter(Consumer<DiskTableStore> action) {
    return VirtualThreads.call(
        () -> {
          DiskTableStore store =
              node.telemetry()
                  .tableStore()
                  .orElseThrow(
                      () ->
                          new AdminException(
                              ErrorReason.INVALID_ARGUMENT,
                              node.server().self() + " stores no data"));
          action.accept(store);
          TableStore.Compactions progress = store.compactions();
          return new Compaction(
              progress.running(), progress.abandoned(), store.statistics().fileBytes());
        });
  }

  private static KeyRange range(ClusterRequest.Compact request) {
    Key from = request.from().map(HexKeys::parse).orElse(Key.EMPTY);
    Optional<Key> to = request.to().map(HexKeys::parse);
    if (to.filter(end -> end.compareTo(from) <= 0).isPresent()) {
      throw new IllegalArgumentException("the range is empty: `to` must be above `from`");
    }
    return new KeyRange(from, to);
  }
}
