package meridian.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.backup.BackupException;
import meridian.exit.ExitCode;
import meridian.files.DirectorySync;
import meridian.files.PrivateFiles;

/// A directory in the file system.
public record LocalStorage(Path directory) implements Storage {
  @Override
  public NavigableSet<String> list() throws IOException {
    var names = new TreeSet<String>();
    if (Files.isDirectory(directory)) {
      try (Stream<Path> files = Files.list(directory)) {
        files.forEach(file -> names.add(file.getFileName().toString()));
      }
    }
    return names;
  }

  @Override
  public boolean exists(String name) {
    return Files.exists(directory.resolve(name));
  }

  @Override
  public InputStream read(String name) throws IOException {
    return Files.newInputStream(directory.resolve(name));
  }

  @Override
  public Upload write(String name) throws IOException {
    Path path = directory.resolve(name);
    return new OpenFile(path, PrivateFiles.DATA.open(path, StandardOpenOption.TRUNCATE_EXISTING));
  }

  @Override
  public void create(String name, byte[] content) throws IOException {
    // Hold a lock, so that no other command creates the target between the existence check and the
    // rename in Files.move. A hard link would do both atomically, but not every file system
    // supports hard links.
    try (var _ = journal("lock");
        Upload file = write("incomplete")) {
      file.out().write(content);
      file.commit();
      Files.move(directory.resolve("incomplete"), directory.resolve(name));
      DirectorySync.sync(directory);
    } catch (FileAlreadyExistsException taken) {
      throw inUse();
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  @Override
  public Journal journal(String name) throws IOException {
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE, directory + " is a file: name a new or an empty directory");
    }
    PrivateFiles.DATA.createDirectories(directory);
    Path path = directory.resolve(name);
    return new OpenFile(path, LockedFile.open(path, String.valueOf(inUse().getMessage())));
  }

  /// Does nothing: file locks exclude other writers, and [#journal] fails on a file system without
  /// them.
  @Override
  public void requireExclusiveWrites() {}

  /// Returns the name unchanged, because the lock on the manifest already excludes other commands.
  @Override
  public String exclusiveName(String name) {
    return name;
  }

  @Override
  public Storage resolve(String relativePath) {
    return new LocalStorage(absolute().resolve(relativePath).normalize());
  }

  @Override
  public String pathTo(Storage other) {
    if (other instanceof LocalStorage local) {
      return absolute().relativize(local.absolute()).toString();
    }
    throw noPathTo(other);
  }

  private Path absolute() {
    return directory.toAbsolutePath().normalize();
  }

  @Override
  public String toString() {
    return directory.toString();
  }

  private record OpenFile(Path path, FileChannel file) implements Upload, Journal {
    @Override
    public OutputStream out() {
      return new PathReportingOutputStream(path, Channels.newOutputStream(file));
    }

    @Override
    public void commit() throws IOException {
      file.force(true);
    }

    /// Uses the locked channel, because closing a second one would release the lock.
    @Override
    public byte[] read() throws IOException {
      ByteBuffer text = ByteBuffer.allocate(Math.toIntExact(file.size()));
      while (text.hasRemaining() && file.read(text, text.position()) >= 0) {}
      return text.array();
    }

    @Override
    public void write(int offset, byte[] bytes) throws IOException {
      file.truncate(offset).position(offset);
      out().write(bytes);
      commit();
      DirectorySync.syncParent(path); // makes the names of new files durable
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
