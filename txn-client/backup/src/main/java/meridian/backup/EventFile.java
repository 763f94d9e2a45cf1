package meridian.backup;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import meridian.exit.ExitCode;

/// The locked output file of `meridian changes`, positioned after its last complete revision.
///
/// @param lastToken the token of that revision
record EventFile(FileChannel channel, Optional<String> lastToken) {
  /// Blocks overlap by half, which is more than the longest token.
  private static final int BLOCK_BYTES = 64 * 1024;

  private static final String LINE_START = "{\"op\":";
  private static final Pattern NEWLINE = Pattern.compile("\n");
  private static final Pattern LINE_END = lineEnd("(?:,\"token\":\"w[\\w-]+\")?");
  private static final Pattern REVISION_END = lineEnd(",\"token\":\"(w[\\w-]+)\"");

  private record Match(long end, MatchResult groups) {}

  private static Pattern lineEnd(String token) {
    return Pattern.compile("\"timestamp\":\"\\d+\"" + token + "}(?:,\"ts_ms\":\\d+})?\n");
  }

  /// Removes what an interrupted command has left of a transaction or a snapshot. The next token
  /// would otherwise make those lines pass for complete.
  static EventFile open(Path path) throws IOException {
    FileChannel file =
        LockedFile.open(path, "another command is writing to " + path + ": name another file");
    if (!LINE_START.startsWith(read(file, 0, LINE_START.length()))
        || !last(file, NEWLINE).map(Match::end).equals(last(file, LINE_END).map(Match::end))) {
      file.close();
      throw new BackupException(
          ExitCode.CANNOT_CREATE, path + " has other content: name a new file");
    }
    Folders.syncParent(path);
    Optional<Match> revision = last(file, REVISION_END);
    long end = revision.map(Match::end).orElse(0L);
    return new EventFile(
        file.truncate(end).position(end), revision.map(match -> match.groups().group(1)));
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

  /// Returns one character for each byte.
  private static String read(FileChannel file, long start, int length) throws IOException {
    return new String(
        Channels.newInputStream(file.position(start)).readNBytes(length),
        StandardCharsets.ISO_8859_1);
  }
}
