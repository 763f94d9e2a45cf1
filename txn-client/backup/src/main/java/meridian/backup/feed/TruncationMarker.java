package meridian.backup.feed;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import meridian.files.DirectorySync;
import meridian.model.Timestamp;

/// A file that exists until the lines that a truncation of `output` may have destroyed are written
/// again, so that a restart cannot skip them (rule W13). It holds the timestamp after which they
/// begin, or nothing if that is unknown.
public record TruncationMarker(Path output) {
  public Path path() {
    return output.resolveSibling("." + output.getFileName() + ".truncated");
  }

  public boolean exists() {
    return Files.exists(path());
  }

  /// @param token resumes after the last line that has survived
  public void write(Optional<String> token) throws IOException {
    String text = token.map(known -> EventFile.timestamp(known).packed() + "\n").orElse("");
    // A partial write lacks the newline, and so reads as unknown.
    DirectorySync.syncParent(Files.writeString(path(), text));
  }

  /// Returns what remains to be repeated, or empty if the existing marker does not tell.
  ///
  /// @param lastToken the output's last token, up to which the repair has come
  public Optional<OutputProgress.Gap> gap(Optional<String> lastToken) throws IOException {
    return Optional.of(Files.readString(path(), StandardCharsets.ISO_8859_1))
        .filter(text -> text.matches("\\d{1,18}\n"))
        .map(text -> new Timestamp(Long.parseLong(text.strip())))
        .map(start -> lastToken.map(EventFile::timestamp).orElse(start))
        .map(
            after -> new OutputProgress.Gap(after, "the repair of " + output + " was interrupted"));
  }
}
