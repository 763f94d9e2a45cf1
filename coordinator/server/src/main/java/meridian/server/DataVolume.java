package meridian.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.config.BadConfig;
import meridian.config.ConfigSection;
import meridian.config.ConfigSources;
import meridian.storage.lmdb.DataDirectory;

/// Keeps a server from taking an unmounted volume for an empty disk. It would create a second
/// cluster, or replace the server whose data is on that volume.
public final class DataVolume {
  private DataVolume() {}

  /// Checks the configured data directory. Call this before anything is written to it.
  ///
  /// @throws IOException if it has no data and its volume is not mounted. Supervisors restart a
  ///   server after that exit code, so it starts once the volume has arrived.
  public static void requireMounted(ConfigSources told) throws BadConfig, IOException {
    Optional<Path> data =
        new ConfigSection(told.merged(List.of("data")), new ArrayList<>())
            .path("data", "a server requires a data directory");
    if (data.isPresent()) {
      requireMounted(data.get(), new MountTables(Path.of("/")));
    }
  }

  static void requireMounted(Path data, MountTables tables) throws IOException {
    Optional<Path> missing = tables.missingMount(data);
    if (missing.isPresent() && DataDirectory.isUnused(data)) {
      throw new IOException(
          "The data directory %s has no data, and its volume %s is not mounted. Mount it, or remove its line from /etc/fstab if it is gone for good. A new server can also use a directory elsewhere."
              .formatted(data, missing.get()));
    }
  }
}
