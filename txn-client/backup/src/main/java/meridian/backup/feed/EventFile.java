package meridian.backup.feed;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import meridian.backup.BackupException;
import meridian.backup.store.LockedFile;
import meridian.backup.store.PathReportingOutputStream;
import meridian.exit.ExitCode;
import meridian.files.DirectorySync;
import meridian.model.Timestamp;
import meridian.txn.WatchToken;

/// The locked output file of `meridian changes`, positioned after its last complete revision.
///
/// @param lastToken the token of that revision
/// @param identity the file system's key of the file, if it has such keys
public record EventFile(
    Path path, FileChannel channel, Optional<String> lastToken, Optional<Object> identity) {
  /// Another program has renamed, deleted or truncated the file, so recent lines may be lost.
  public static final class Displaced extends IOException {
    private static final long serialVersionUID = 1;

    /// Whether the file was truncated, in which case even synced lines may be lost.
    public final boolean isTruncated;

    Displaced(Path path, boolean isTruncated) {
      super(
          path
              + " was %s by another program"
                  .formatted(isTruncated ? "truncated" : "renamed, deleted or changed"));
      this.isTruncated = isTruncated;
    }
  }

  /// The size of the blocks in which the file is searched backwards. Consecutive blocks overlap by
  /// half a block, which is longer than any resume token, so each token lies entirely within some
  /// block.
  private static final int BLOCK_BYTES = 64 * 1024;

  private static final String LINE_START = "{\"op\":";
  private static final Pattern NEWLINE = Pattern.compile("\n");
  private static final Pattern LINE_END = lineEnd("(?:,\"token\":\"w[\\w-]+\")?");
  private static final Pattern REVISION_END = lineEnd(",\"token\":\"(w[\\w-]+)\"");

  private record Match(long end, MatchResult groups) {}

  private static Pattern lineEnd(String token) {
    return Pattern.compile("\"timestamp\":\"\\d+\"" + token + "}(?:,\"ts_ms\":\\d+})?\n");
  }

  /// Opens the file, and removes any partial transaction or snapshot left by an interrupted
  /// command. A resume token marks the end of a complete revision, so the leftover lines would
  /// otherwise appear complete as soon as the next token was appended.
  static EventFile open(Path path) throws IOException {
    FileChannel file =
        LockedFile.open(path, "another command is writing to " + path + ": name another file");
    if (!LINE_START.startsWith(read(file, 0, LINE_START.length()))
        || !last(file, NEWLINE).map(Match::end).equals(last(file, LINE_END).map(Match::end))) {
      file.close();
      throw new BackupException(
          ExitCode.CANNOT_CREATE, path + " has other content: name a new file");
    }
    DirectorySync.syncParent(path);
    Optional<Match> revision = last(file, REVISION_END);
    long end = revision.map(Match::end).orElse(0L);
    return new EventFile(
        path,
        file.truncate(end).position(end),
        revision.map(match -> match.groups().group(1)),
        Optional.ofNullable(attributes(path).fileKey()));
  }

  static Optional<String> lastTokenOf(FileChannel file) throws IOException {
    return last(file, REVISION_END).map(match -> match.groups().group(1));
  }

  static Optional<String> tokenOf(String line) {
    return REVISION_END.matcher(line + "\n").results().findFirst().map(found -> found.group(1));
  }

  static Timestamp timestamp(String token) {
    return WatchToken.parse(token).cursor().timestamp();
  }

  private static BasicFileAttributes attributes(Path path) throws IOException {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class);
    } catch (NoSuchFileException gone) {
      throw new Displaced(path, false);
    }
  }

  void append(byte[] lines) throws IOException {
    requireInPlace();
    new PathReportingOutputStream(path, Channels.newOutputStream(channel)).write(lines);
  }

  /// Makes all lines durable, and throws if another program has renamed, deleted or truncated the
  /// file.
  void sync() throws IOException {
    channel.force(true);
    requireInPlace();
    // Detect a truncation that happened just before a write: the file then has the expected size,
    // but starts with zeros.
    ByteBuffer first = ByteBuffer.allocate(1);
    if (channel.read(first, 0) > 0 && first.get(0) == 0) {
      channel.truncate(0); // `open` would refuse a file that starts with zeros
      throw new Displaced(path, true);
    }
  }

  private void requireInPlace() throws IOException {
    BasicFileAttributes named = attributes(path);
    if (!identity.equals(Optional.ofNullable(named.fileKey()))
        || named.size() != channel.position()) {
      throw new Displaced(path, channel.size() < channel.position());
    }
  }

  /// Rotates the file: appends the current time to its name, closes it, and returns a new, empty
  /// file at the original path.
  EventFile rotate() throws IOException {
    sync();
    long millis = System.currentTimeMillis();
    while (Files.exists(Path.of(path + "." + millis))) {
      millis++;
    }
    Files.move(path, Path.of(path + "." + millis));
    channel.close();
    return open(path);
  }

  private static Optional<Match> last(FileChannel file, Pattern pattern) throws IOException {
    for (long end = file.size(); end > 0; end -= BLOCK_BYTES / 2) {
      long start = Math.max(0, end - BLOCK_BYTES);
      Optional<MatchResult> found =
          pattern
              .matcher(read(file, start, (int) (end - start)))
              .results()
              .reduce((_, later) -> later);
      if (found.isPresent()) {
        return Optional.of(new Match(start + found.get().end(), found.get()));
      }
    }
    return Optional.empty();
  }

  /// Reads part of the file as ISO 8859-1, so that each byte becomes one character.
  private static String read(FileChannel file, long start, int length) throws IOException {
    return new String(
        Channels.newInputStream(file.position(start)).readNBytes(length),
        StandardCharsets.ISO_8859_1);
  }
}
