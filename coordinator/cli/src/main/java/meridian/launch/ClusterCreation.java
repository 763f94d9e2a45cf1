package meridian.launch;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;

/// Does the work of `meridian init` for server processes that are starting for the first time.
public final class ClusterCreation {
  private ClusterCreation() {}

  /// Asks a server to create the cluster until it exists.
  ///
  /// @param servers the processes to watch; the wait fails as soon as one of them exits
  /// @param at the server's address, as for `--at`
  /// @param tls the certificates for that address, as for `--tls`
  public static void await(List<ChildProcess> servers, String at, String tls, Duration limit)
      throws IOException, InterruptedException {
    try (AdminClient admin = AdminClient.of(at, tls)) {
      ChildProcess.await(servers, "create its cluster", limit, () -> creates(admin));
    }
  }

  private static boolean creates(AdminClient admin) throws InterruptedException {
    try {
      admin.send(Routes.INIT, new ClusterRequest.Init(false, List.of()), admin.tokenHeaders());
      return true;
    } catch (AdminException _) {
      return false;
    }
  }
}
