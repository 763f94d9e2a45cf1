package meridian.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.backup.Manifest.Head;
import meridian.backup.Manifest.Part;
import meridian.exit.ExitCode;

/// The manifest of a backup that is being written. It only grows, by a line once what that tells of
/// is on the disk, so that a backup goes on after its last line when it was interrupted. Nobody
/// else can write to the folder meanwhile.
final class ManifestFile implements Closeable {
  private static final String NAME = "manifest.jsonl";

  private final Path folder;
  private final FileChannel file;

  /// Where the last complete line ends. A full disk may leave part of another line after it.
  private long end;

  private ManifestFile(Path folder, FileChannel file) {
    this.folder = folder;
    this.file = file;
  }

  /// Opens the manifest of a new backup, or of one that was not finished; makes the folder if need
  /// be.
  ///
  /// @throws BackupException if something else is in the folder, or writing to it
  static ManifestFile open(Path folder) throws IOException {
    if (Files.exists(folder) && !Files.isDirectory(folder)) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE, folder + " is a file: name a new or an empty directory");
    }
    Folders.create(folder);
    Path path = folder.resolve(NAME);
    try (Stream<Path> files = Files.list(folder)) {
      if (Files.notExists(path) && files.findAny().isPresent()) {
        throw new BackupException(
            ExitCode.CANNOT_CREATE,
            folder + " has other files in it: name a new or an empty directory");
      }
    }
    return new ManifestFile(
        folder,
        LockedFile.open(
            path, "another backup is writing to " + folder + ": name another directory"));
  }

  /// Reads what a folder says of the backup in it, be that finished or not.
  ///
  /// @throws BackupException if there is none, or not as it was written
  static Manifest read(Path folder) throws IOException {
    Path path = folder.resolve(NAME);
    if (Files.notExists(path)) {
      throw new BackupException(
          ExitCode.DATA, folder + " has no backup in it: there is no " + NAME);
    }
    return parse(folder, Files.readAllBytes(path));
  }

  private static Manifest parse(Path folder, byte[] text) {
    try {
      return ManifestText.parse(text);
    } catch (ManifestText.Malformed malformed) {
      throw new BackupException(
          ExitCode.DATA,
          "%s is damaged or not a backup: %s"
              .formatted(folder.resolve(NAME), malformed.getMessage()));
    }
  }

  /// What an earlier run has left. Nothing if no finished file has a witness: a new cluster would
  /// then pass for the old one, and show every key as deleted at that moment (rule N19).
  Optional<Manifest> begun() throws IOException {
    byte[] text = text();
    int whole = ManifestText.wholeLines(text);
    if (whole > 0) {
      Manifest before = parse(folder, text);
      if (before.isFinished()) {
        return Optional.of(before);
      }
      if (before.witness().isPresent()) {
        end = whole;
        file.truncate(end);
        return Optional.of(before);
      }
    }
    return Optional.empty();
  }

  /// Begins a new backup.
  Manifest begin(Head first) throws IOException {
    end = 0;
    append(ManifestText.line(first));
    return new Manifest(first, List.of(), Optional.empty());
  }

  /// The file is on the disk.
  synchronized void add(Part part) throws IOException {
    append(ManifestText.line(part));
  }

  /// All files are. Those that no line tells of are what a run has left that was interrupted.
  void finish() throws IOException {
    Set<Path> told =
        parse(folder, text()).parts().stream()
            .map(part -> folder.resolve(part.file()))
            .collect(Collectors.toSet());
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(folder, "[0-9][0-9][0-9][0-9][0-9][0-9].{gz,zst}")) {
      for (Path file : files) {
        if (!told.contains(file)) {
          Files.delete(file);
        }
      }
    }
    append(ManifestText.seal(text()));
  }

  private void append(byte[] line) throws IOException {
    file.truncate(end).position(end);
    new NamedOutput(folder.resolve(NAME), Channels.newOutputStream(file)).write(line);
    file.force(true);
    Folders.sync(folder); // for the names of new files
    end += line.length;
  }

  /// Through the channel that has the lock: to open the file once more, and close it, would end
  /// that.
  private byte[] text() throws IOException {
    ByteBuffer text = ByteBuffer.allocate(Math.toIntExact(file.size()));
    while (text.hasRemaining() && file.read(text, text.position()) >= 0) {}
    return text.array();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
