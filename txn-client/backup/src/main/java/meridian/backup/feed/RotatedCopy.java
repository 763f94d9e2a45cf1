package meridian.backup.feed;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import meridian.model.Timestamp;

/// A copy that another program has made of the output file of `meridian changes`.
///
/// @param end the timestamp of its last token, if one can be read
record RotatedCopy(Path path, Optional<Timestamp> end, long modifiedMillis) {
  /// Finds the newest file that has the output's name with a suffix, and either a token or a number
  /// in that suffix. The output of another command is not a copy.
  static Optional<RotatedCopy> newest(Path output) throws IOException {
    String prefix = Pattern.quote(String.valueOf(output.getFileName())) + "[._-]";
    List<File> candidates;
    try (var siblings = Files.list(output.toAbsolutePath().resolveSibling(""))) {
      candidates =
          siblings
              .map(Path::toFile)
              .filter(one -> one.getName().matches(prefix + ".+") && one.isFile())
              .filter(one -> !Files.exists(Checkpoint.path(one.toPath())))
              .sorted(Comparator.comparingLong(File::lastModified).reversed())
              .toList();
    }
    for (File one : candidates) {
      Optional<Timestamp> end = lastToken(one.toPath()).map(EventFile::timestamp);
      if (end.isPresent() || one.getName().matches(prefix + "\\d.*")) {
        return Optional.of(new RotatedCopy(one.toPath(), end, one.lastModified()));
      }
    }
    return Optional.empty();
  }

  private static Optional<String> lastToken(Path copy) {
    try (FileChannel file = FileChannel.open(copy)) {
      return copy.toString().endsWith(".gz")
          ? lastCompressedToken(file)
          : EventFile.lastTokenOf(file);
    } catch (IOException unreadable) {
      return Optional.empty(); // its modification time decides
    }
  }

  private static Optional<String> lastCompressedToken(FileChannel file) throws IOException {
    Optional<String> last = Optional.empty();
    try (var lines =
        new BufferedReader(
            new InputStreamReader(
                new GZIPInputStream(Channels.newInputStream(file)), StandardCharsets.ISO_8859_1))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        Optional<String> token = EventFile.tokenOf(line);
        last = token.isPresent() ? token : last;
      }
    }
    return last;
  }

  /// Whether this was copied from a checkpoint's file before its last line was written.
  boolean lacksLinesOf(Checkpoint file) {
    Timestamp begin = file.begin().position();
    boolean isOfThatFile =
        end.filter(begin::isBefore).isPresent() || modifiedMillis > file.begin().modifiedMillis();
    return isOfThatFile
        && begin.isBefore(file.end().position())
        && end.map(file.end().position()::isAfter)
            .orElse(modifiedMillis < file.end().modifiedMillis());
  }
}
