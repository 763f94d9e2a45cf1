package meridian.ledger.audit;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.exit.ExitCode;
import meridian.files.AtomicFile;
import meridian.files.PrivateFiles;
import meridian.ledger.format.ExportSegment;
import meridian.ledger.format.Head;
import meridian.ledger.format.Heads;
import meridian.ledger.format.InvalidChain;
import meridian.model.ShardId;

/// The directory of a ledger export. Its head file determines which blocks belong to the export.
public record Export(Path directory) {
  Path headFile() {
    return directory.resolve("head");
  }

  /// Returns the marker file of an unfinished export, which may have segments above its heads.
  Path incompleteMarker() {
    return directory.resolve("incomplete");
  }

  Path directoryOf(ShardId shard) {
    return directory.resolve(shard.toString());
  }

  Path segmentFile(ShardId shard, long from) {
    return directoryOf(shard).resolve(String.format(Locale.ROOT, "%018d.blocks", from));
  }

  public boolean isIncomplete() {
    return Files.exists(incompleteMarker());
  }

  /// Refuses a directory that is neither empty nor an export.
  void requireWritable() throws IOException {
    if (Files.exists(directory) && !Files.exists(lockFile()) && !Files.exists(headFile())) {
      try (Stream<Path> files = Files.list(directory)) {
        if (files.findAny().isPresent()) {
          throw new AuditException(
              ExitCode.CANNOT_CREATE, directory + " is neither empty nor a ledger export");
        }
      }
    }
  }

  /// Creates the directory, and excludes other writers until the result is closed.
  FileChannel lock() throws IOException {
    PrivateFiles.DATA.createDirectories(directory);
    var lock = PrivateFiles.DATA.open(lockFile());
    if (lock.tryLock() == null) {
      lock.close();
      throw new AuditException(ExitCode.CANNOT_CREATE, "another export is writing to " + directory);
    }
    try {
      AtomicFile.deleteScratchFiles(directory);
    } catch (IOException | RuntimeException failure) {
      lock.close();
      throw failure;
    }
    return lock;
  }

  private Path lockFile() {
    return directory.resolve("lock");
  }

  Heads heads() throws IOException {
    if (Files.isDirectory(directory) && !Files.exists(headFile())) {
      throw new InvalidChain(headFile() + " is missing: this is not a finished export");
    }
    return AuditFiles.readHeads(headFile());
  }

  /// The chains as stored, without verification.
  public List<CertifiedChain> chains() throws IOException {
    List<CertifiedChain> chains = new ArrayList<>();
    for (Head head : heads().byShard().values()) {
      chains.add(new ExportedChain(this, head));
    }
    return chains;
  }

  List<ShardId> shardDirectories() throws IOException {
    return LongStream.of(numbers(directory, "s([1-9]\\d{0,8})"))
        .mapToObj(number -> new ShardId((int) number))
        .toList();
  }

  /// The first height of each segment, in ascending order.
  long[] segmentHeights(ShardId shard) throws IOException {
    return numbers(directoryOf(shard), "(\\d{18})\\.blocks");
  }

  ExportSegment segment(ShardId shard, long from) throws IOException {
    byte[] bytes;
    try {
      bytes = AuditFiles.read(segmentFile(shard, from), ExportSegment.BYTES_MAX, raw -> raw);
    } catch (InvalidChain refused) {
      throw new InvalidChain(shard, from, String.valueOf(refused.getMessage()));
    }
    return ExportSegment.decode(shard, from, bytes);
  }

  private static long[] numbers(Path parent, String regex) throws IOException {
    if (!Files.isDirectory(parent)) {
      return new long[0];
    }
    Pattern name = Pattern.compile(regex);
    try (Stream<Path> files = Files.list(parent)) {
      return files
          .map(file -> name.matcher(file.getFileName().toString()))
          .filter(Matcher::matches)
          .mapToLong(match -> Long.parseLong(match.group(1)))
          .sorted()
          .toArray();
    }
  }
}
