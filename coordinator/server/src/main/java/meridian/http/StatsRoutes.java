package meridian.http;

import io.vertx.core.WorkerExecutor;
import java.util.stream.Collectors;
import meridian.admin.NodeStats;
import meridian.admin.Routes;
import meridian.coordinate.Contention;
import meridian.host.HostedNode;
import meridian.host.NodeView;
import meridian.model.KeyRange;
import meridian.rights.Right;
import meridian.rights.User;

/// Serves the statistics of a node.
public final class StatsRoutes {
  private StatsRoutes() {}

  static void register(Handlers handlers, WorkerExecutor worker, HostedNode node) {
    handlers.raw(
        Routes.STATS,
        (caller, _, http) -> {
          User viewer = DataGuard.hidesKeys(http, ApiHost.of(node)) ? User.NOBODY : caller.user();
          return worker.executeBlocking(() -> stats(node, viewer));
        });
  }

  /// Includes only keys that the user may read. It may block briefly.
  public static NodeStats stats(HostedNode node, User user) {
    NodeView view = node.view();
    boolean hidesKeys = hasOnlyHealthToken(node, user);
    return node.telemetry()
        .stats(
            key -> !hidesKeys && user.may(Right.READ, KeyRange.point(key)),
            view.committed(),
            view.wanted().stream()
                .collect(Collectors.toMap(Contention.Wanted::key, Contention.Wanted::times)));
  }

  /// The health token does not replace the login or the certificate that reading data requires.
  private static boolean hasOnlyHealthToken(HostedNode node, User user) {
    return user.equals(User.ANYBODY)
        && node.config().rights().healthToken().isPresent()
        && (node.directory().store().areThereUsers()
            || node.config().tls().certificates().isPresent());
  }
}
