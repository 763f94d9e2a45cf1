package meridian.backup.feed;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.files.PrivateFiles;
import meridian.model.Timestamp;

/// How far `meridian changes` has written an output file. It is stored beside that file, whose own
/// last token stands still while nothing changes, and is lost in a truncation.
///
/// @param begin the point after which the file's lines begin
/// @param end the file's last token; `begin` if it has none; the end of the gap during a repair
/// @param through all changes up to this timestamp were written
/// @param source the feed or the keys that were read
record Checkpoint(Mark begin, Mark end, Timestamp through, String source) {
  private static final Pattern FORMAT = Pattern.compile("(\\d{1,18}) ".repeat(5) + "(?s)(.*)\n");

  /// A position in the changes, with the file's modification time at that position.
  record Mark(Timestamp position, long modifiedMillis) {
    static final Mark UNKNOWN = new Mark(Timestamp.ZERO, 0);
  }

  static Path path(Path output) {
    return output.resolveSibling("." + output.getFileName() + ".position");
  }

  static Optional<Checkpoint> read(Path output) throws IOException {
    Path path = path(output);
    if (!Files.isRegularFile(path)) {
      return Optional.empty();
    }
    Matcher fields = FORMAT.matcher(new String(Files.readAllBytes(path), StandardCharsets.UTF_8));
    if (!fields.matches()) {
      throw new IOException(
          path + " is damaged: delete it, and start with --after and your last token");
    }
    return Optional.of(
        new Checkpoint(mark(fields, 1), mark(fields, 3), timestamp(fields, 5), fields.group(6)));
  }

  private static Mark mark(Matcher fields, int group) {
    return new Mark(timestamp(fields, group), Long.parseLong(fields.group(group + 1)));
  }

  private static Timestamp timestamp(Matcher fields, int group) {
    return new Timestamp(Long.parseLong(fields.group(group)));
  }

  /// Whether this records only that lost lines were about to be repeated.
  boolean isStartOfRepair() {
    return through.equals(begin.position) && through.isBefore(end.position);
  }

  void write(Path output) throws IOException {
    String text =
        "%s %s %s %s %s %s\n"
            .formatted(
                begin.position.packed(),
                begin.modifiedMillis,
                end.position.packed(),
                end.modifiedMillis,
                through.packed(),
                source);
    PrivateFiles.DATA.replace(path(output), text.getBytes(StandardCharsets.UTF_8));
  }
}
