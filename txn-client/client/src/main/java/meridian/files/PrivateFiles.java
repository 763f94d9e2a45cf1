package meridian.files;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Creates files and directories that other accounts cannot read, whatever the umask allows. The
/// permissions are set before a file has any content. Whatever exists already keeps its own, since
/// they are its creator's choice.
public final class PrivateFiles {
  /// The environment variable that, if it is `true`, lets the owning group read [#DATA].
  public static final String GROUP_VARIABLE = "MERIDIAN_GROUP_READABLE";

  /// For passwords, keys and the servers' own files.
  public static final PrivateFiles SECRETS = new PrivateFiles(false);

  /// For copies of stored data, which a collector under another account may have to read.
  public static final PrivateFiles DATA =
      new PrivateFiles(Boolean.parseBoolean(System.getenv(GROUP_VARIABLE)));

  private final String filePermissions;
  private final String directoryPermissions;

  PrivateFiles(boolean isGroupReadable) {
    this.filePermissions = isGroupReadable ? "rw-r-----" : "rw-------";
    this.directoryPermissions = isGroupReadable ? "rwxr-x---" : "rwx------";
  }

  /// Creates an empty file.
  ///
  /// @throws java.nio.file.FileAlreadyExistsException if the file exists
  public void create(Path file) throws IOException {
    Files.createFile(file, attributes(file, filePermissions));
  }

  /// Opens a file for writing, and creates it if it is missing.
  public FileChannel open(Path file, OpenOption... options) throws IOException {
    Set<OpenOption> all = new HashSet<>(List.of(options));
    all.addAll(List.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE));
    return FileChannel.open(file, all, attributes(file, filePermissions));
  }

  /// Opens a file like [#open], for UTF-8 text.
  ///
  /// @param mode `TRUNCATE_EXISTING` or `APPEND`
  public BufferedWriter newWriter(Path file, StandardOpenOption mode) throws IOException {
    // A channel is closed when its thread is interrupted, whereas the stream of Files is not.
    if (Files.notExists(file)) {
      open(file).close();
    }
    return Files.newBufferedWriter(file, mode);
  }

  /// Replaces a file, as [AtomicFile] does.
  public void replace(Path file, byte[] content) throws IOException {
    AtomicFile.replace(file, content, attributes(file, filePermissions));
  }

  /// Creates a directory with its missing parents, and syncs the name of each.
  public void createDirectories(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath();
    if (!Files.isDirectory(absolute)) {
      createDirectories(Objects.requireNonNull(absolute.getParent()));
      Files.createDirectories(absolute, attributes(absolute, directoryPermissions));
      DirectorySync.syncParent(absolute);
    }
  }

  /// Returns the attributes that give a new file the permissions, where files have any.
  public static FileAttribute<?>[] attributes(Path file, String permissions) {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }
}
