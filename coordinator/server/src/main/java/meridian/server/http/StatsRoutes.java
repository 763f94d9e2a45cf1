package meridian.server.http;

import io.vertx.core.WorkerExecutor;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import meridian.admin.NodeStats;
import meridian.admin.Routes;
import meridian.coordinate.commit.ContentionStats;
import meridian.model.KeyRange;
import meridian.rights.Right;
import meridian.rights.User;
import meridian.server.host.HostedNode;
import meridian.server.host.NodeView;

/// Serves the statistics of a node.
public final class StatsRoutes {
  private StatsRoutes() {}

  static void register(Handlers handlers, WorkerExecutor worker, HostedNode node) {
    handlers.raw(
        Routes.STATS,
        (caller, _, http) -> {
          User viewer =
              DataAccessGuard.hidesKeys(http, ApiHost.of(node))
                  ? User.UNAUTHENTICATED
                  : caller.user();
          return worker.executeBlocking(() -> stats(node, viewer));
        });
  }

  /// Returns the node's statistics, with only the keys that the user may read. May block briefly.
  public static NodeStats stats(HostedNode node, User user) {
    return stats(node, user, UnaryOperator.identity());
  }

  static NodeStats stats(HostedNode node, User user, UnaryOperator<String> keyNames) {
    NodeView view = node.view();
    boolean hidesKeys = hasOnlyHealthToken(node, user);
    return node.telemetry()
        .stats(
            key -> !hidesKeys && user.may(Right.READ, KeyRange.point(key)),
            view.committed(),
            view.turns(),
            view.wanted().stream()
                .collect(
                    Collectors.toMap(
                        ContentionStats.ContendedKey::key, ContentionStats.ContendedKey::times)),
            key -> keyNames.apply(key.toString()));
  }

  /// Whether the caller has only the health token, which does not replace the login or certificate
  /// required to read data.
  private static boolean hasOnlyHealthToken(HostedNode node, User user) {
    return user.equals(User.UNRESTRICTED)
        && node.config().rights().healthToken().isPresent()
        && (node.directory().store().areThereUsers()
            || node.config().tls().certificates().isPresent());
  }
}
