package meridian.server.auth;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A file with which an operator authorizes a shard rebuild on a server that cannot determine
/// whether the cluster has users, and so whether to require a login. The file grants no new power:
/// anyone who can write to the data directory could also reset a password. Trusting requests from
/// loopback instead would be weaker, since any local user or proxy can send them.
public final class RebuildPermit {
  public static final String FILE = "ALLOW_REBUILD";

  private RebuildPermit() {}

  public static boolean isIn(Path dataDirectory) {
    return Files.exists(dataDirectory.resolve(FILE));
  }

  /// Deletes the permit. Called at each start, because users may have been created since it was
  /// granted.
  public static void revoke(Path dataDirectory) throws IOException {
    Files.deleteIfExists(dataDirectory.resolve(FILE));
  }
}
