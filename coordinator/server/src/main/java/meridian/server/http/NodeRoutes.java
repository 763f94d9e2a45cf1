package meridian.server.http;

import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import meridian.admin.ClusterRequest;
import meridian.admin.HotKey;
import meridian.admin.Routes;
import meridian.config.MapFile;
import meridian.directory.ChangeRefusedException;
import meridian.net.HostPort;
import meridian.server.host.HostedNode;

/// Admin routes that work without the directory: creation, hot keys, leader pins and upgrades.
final class NodeRoutes {
  private NodeRoutes() {}

  static void register(Handlers handlers, HostedNode node) {
    handlers.async(
        Routes.HOT_KEYS,
        (_, _) ->
            VirtualThreads.call(
                () ->
                    node.view().wanted().stream()
                        .map(hot -> new HotKey(hot.times(), hot.key().toString()))
                        .toList()));
    handlers.async(
        Routes.PIN_LEADER,
        (_, request) ->
            answer(pin(node, request).map(ChangeRefusedException::new), Handlers.ACCEPTED));
    handlers.async(
        Routes.INIT,
        (_, request) -> {
          List<String> empty =
              request.awaitEmpty().stream().map(at -> HostPort.parse(at).toString()).toList();
          String success =
              node.server().features().isConfirmed()
                  ? "the cluster exists"
                  : "the cluster is created";
          return node.initialize(request.ignoreUnreachable(), empty)
              .compose(error -> answer(error.map(ChangeRefusedException::temporary), success));
        });
    handlers.async(
        Routes.FINISH_UPGRADE,
        (_, _) ->
            node.finishUpgrade()
                .compose(
                    error -> answer(error.map(ChangeRefusedException::temporary), "finished")));
  }

  private static Optional<String> pin(HostedNode node, ClusterRequest.PinLeader request) {
    return node.pinLeader(
        MapFile.shard(request.shard()),
        Optional.of(request.pin()).filter(name -> !name.equals("none")).map(MapFile::node));
  }

  private static Future<String> answer(Optional<ChangeRefusedException> error, String success) {
    return error.isPresent() ? Future.failedFuture(error.get()) : Future.succeededFuture(success);
  }
}
