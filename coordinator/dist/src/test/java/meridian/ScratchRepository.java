package meridian;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.client.Version;

/// A local Maven repository that shares the user's downloads through links, but has its own
/// Meridian artifacts.
final class ScratchRepository implements AutoCloseable {
  private final Path folder;
  private final List<Path> links = new ArrayList<>();

  ScratchRepository(Path folder, Path shared) throws IOException {
    this.folder = Files.createDirectories(folder);
    try (var groups = Files.list(shared)) {
      for (Path group : groups.filter(path -> !path.endsWith("dev")).toList()) {
        links.add(Files.createSymbolicLink(folder.resolve(group.getFileName()), group));
      }
    }
  }

  void install(String artifact, String extension, Path file) throws IOException {
    Path version =
        Files.createDirectories(folder.resolve("dev/meridian", artifact, Version.CURRENT));
    Files.copy(file, version.resolve(artifact + "-" + Version.CURRENT + "." + extension));
  }

  @Override
  public void close() throws IOException {
    for (Path link : links) {
      Files.delete(link);
    }
  }
}
