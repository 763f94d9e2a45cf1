package meridian.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Compares the mounts that a Linux host declares with those that it has. See fstab(5) and
/// proc_pid_mountinfo(5).
final class MountTables {
  private static final Pattern BLANKS = Pattern.compile("[ \t]+");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");
  private static final Set<String> TYPES_WITHOUT_DATA = Set.of("swap", "ignore", "tmpfs", "ramfs");

  /// Linux's limit on the symbolic links in one path.
  private static final int LINKS_MAX = 40;

  /// A line of `mountinfo`, which shows the folder `root` of a device at `point`.
  private record Mount(String device, String root, String point, String type) {}

  private final Path system;

  /// Refers to a host's tables, without reading them.
  ///
  /// @param system the folder with `etc`, `proc` and `run`
  MountTables(Path system) {
    this.system = system;
  }

  /// Returns the declared mount point above a path that is not mounted. Returns nothing if the
  /// tables are unreadable, or may not apply to this process.
  ///
  /// An entry with `noauto` counts, since encrypted and shared disks are mounted later. An
  /// automount point is listed as mounted: access to it waits for the volume, or fails.
  Optional<Path> missingMount(Path path) {
    try {
      List<Mount> mounts = mounts("self");
      if (!isHost(mounts)) {
        return Optional.empty();
      }
      Path real = resolve(path.toAbsolutePath(), LINKS_MAX);
      List<Path> mounted = mounts.stream().map(mount -> Path.of(mount.point())).toList();
      for (Path declared : declared()) {
        // Resolving a mounted path could hang on an unrelated network file system.
        Path point = mounted.contains(declared) ? declared : resolve(declared, LINKS_MAX);
        if (real.startsWith(point)
            && mounted.stream().noneMatch(at -> at.startsWith(point) && real.startsWith(at))) {
          return Optional.of(point);
        }
      }
      return Optional.empty();
    } catch (IOException | InvalidPathException unknown) {
      return Optional.empty();
    }
  }

  /// Whether an init system has booted this process's root. The `fstab` of a container or a chroot
  /// may be a copy from another machine.
  private boolean isHost(List<Mount> mounts) throws IOException {
    List<Mount> roots = mounts.stream().filter(mount -> mount.point().equals("/")).toList();
    return hasAny("run/systemd/system", "run/openrc")
        && !hasAny("run/systemd/container", "run/.containerenv", ".dockerenv")
        && !roots.isEmpty()
        && roots.stream().noneMatch(root -> root.type().contains("overlay"))
        && mounts("1").containsAll(roots);
  }

  private boolean hasAny(String... files) {
    return Stream.of(files).map(system::resolve).anyMatch(Files::exists);
  }

  private List<Path> declared() throws IOException {
    return rows("etc/fstab")
        .filter(row -> row.size() >= 3 && !row.getFirst().startsWith("#"))
        .filter(row -> !TYPES_WITHOUT_DATA.contains(row.get(2)))
        .map(row -> Path.of(row.get(1)))
        .filter(Path::isAbsolute)
        .toList();
  }

  private List<Mount> mounts(String process) throws IOException {
    return rows("proc/" + process + "/mountinfo")
        .filter(row -> row.indexOf("-") > 4 && row.indexOf("-") + 1 < row.size())
        .map(row -> new Mount(row.get(2), row.get(3), row.get(4), row.get(row.indexOf("-") + 1)))
        .toList();
  }

  private Stream<List<String>> rows(String file) throws IOException {
    return Files.readAllLines(system.resolve(file), StandardCharsets.ISO_8859_1).stream()
        .map(line -> BLANKS.splitAsStream(line.trim()).map(MountTables::decode).toList());
  }

  /// Decodes a field that was read with one character per byte. An octal escape stands for a byte.
  private static String decode(String field) {
    String bytes =
        ESCAPE
            .matcher(field)
            .replaceAll(
                octal ->
                    Matcher.quoteReplacement(
                        Character.toString(Integer.parseInt(octal.group(1), 8))));
    return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  /// Resolves symbolic links. Unlike `toRealPath`, this accepts missing files and dangling links.
  private static Path resolve(Path absolute, int linksLeft) throws IOException {
    Path real = Path.of("/");
    for (Path name : absolute) {
      Path next = real.resolve(name).normalize();
      if (!Files.isSymbolicLink(next)) {
        real = next;
      } else if (linksLeft > 0) {
        real = resolve(real.resolve(Files.readSymbolicLink(next)), linksLeft - 1);
      } else {
        throw new IOException(absolute + " has too many symbolic links");
      }
    }
    return real;
  }
}
