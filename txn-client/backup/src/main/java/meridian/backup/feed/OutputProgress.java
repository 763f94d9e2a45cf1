package meridian.backup.feed;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import meridian.backup.feed.Checkpoint.Mark;
import meridian.model.Timestamp;

/// Records how far an output file was written, and finds the changes that a restart would skip
/// because another reader has advanced the feed, or a rotation has destroyed lines (rule W13).
public final class OutputProgress {
  /// Changes that the output may lack.
  ///
  /// @param isRequired whether the command must fail if the cluster no longer has them. Otherwise
  ///   nothing suggests that there were any, or no feed was meant to retain them
  public record Gap(Timestamp after, boolean isRequired, String cause) {}

  private final Path file;
  private final String source;
  private final PrintWriter err;
  private final boolean isNewFile;
  private Optional<Checkpoint> saved;
  private Mark begin = Mark.UNKNOWN;
  private boolean hasWarned;

  /// Call it before the file is opened.
  ///
  /// @param source names the feed or the keys that are read
  public OutputProgress(Path file, String source, PrintWriter err) throws IOException {
    this.file = file;
    this.source = source;
    this.err = err;
    this.isNewFile = !Files.exists(file);
    this.saved = Checkpoint.read(file);
  }

  /// Finds missing changes before the feed's position or, without a feed, before the present.
  public Optional<Gap> gap(Optional<String> lastToken, Optional<Timestamp> feedPosition)
      throws IOException {
    if (saved.filter(known -> !known.source().equals(source)).isPresent()
        || (feedPosition.isEmpty() && lastToken.isPresent())) {
      return Optional.empty();
    }
    if (isNewFile) {
      // Deleting the file is the way to start over, for example with a recreated feed.
      if (saved.flatMap(known -> feedPosition.filter(known.through()::isBefore)).isPresent()) {
        warn(
            "the feed has advanced since the previous %s was written: for the changes in between, start again with --after and its last token"
                .formatted(file));
      }
      return Optional.empty();
    }
    Optional<Timestamp> last = lastToken.map(EventFile::timestamp);
    Optional<RotatedCopy> copy = last.isEmpty() ? RotatedCopy.newest(file) : Optional.empty();
    Optional<Gap> gap =
        saved.isPresent()
            ? Optional.of(gapAfter(saved.get(), last, copy, feedPosition.isPresent()))
            : last.or(() -> copy.flatMap(RotatedCopy::end))
                .map(end -> new Gap(end, false, file + " has no recorded position"));
    return gap.filter(found -> found.after().isBefore(feedPosition.orElse(Timestamp.MAX)));
  }

  private Gap gapAfter(
      Checkpoint known, Optional<Timestamp> last, Optional<RotatedCopy> copy, boolean hasFeed) {
    if (copy.isPresent() && copy.get().lacksLinesOf(known)) {
      return new Gap(
          Timestamp.max(known.begin().position(), copy.get().end().orElse(Timestamp.ZERO)),
          true,
          "%s was truncated, and its copy %s lacks lines".formatted(file, copy.get().path()));
    }
    if (last.isPresent() && last.get().isBefore(known.end().position())) {
      return new Gap(last.get(), true, file + " lacks its latest lines");
    }
    return new Gap(
        Timestamp.max(known.through(), last.orElse(Timestamp.ZERO)),
        hasFeed,
        hasFeed ? "the feed was recreated, or another reader has advanced it" : file + " is empty");
  }

  /// @param start the timestamp after which lines will be added; zero for a snapshot
  public void opened(EventOutput out, Timestamp start) throws IOException {
    if (out.lacksToken()) {
      begin = mark(start);
    } else if (saved.isPresent()) {
      begin = saved.get().begin();
    } else {
      // The copies that exist already are from earlier rotations.
      begin =
          RotatedCopy.newest(file)
              .map(copy -> new Mark(copy.end().orElse(Timestamp.ZERO), copy.modifiedMillis()))
              .orElse(Mark.UNKNOWN);
    }
  }

  /// Call it after syncing the output and before confirming the feed, so that only another reader
  /// can move the feed beyond the checkpoint.
  public void save(EventOutput out, Timestamp through) {
    Mark first =
        out.lastRotation()
            .map(rotation -> new Mark(EventFile.timestamp(rotation.token()), rotation.millis()))
            .orElse(begin);
    Mark end = out.lastToken().map(EventFile::timestamp).map(this::mark).orElse(first);
    saved = Optional.of(new Checkpoint(first, end, through, source));
    try {
      saved.get().write(file);
    } catch (IOException failure) {
      // Release 0.3.0 needed no right to create files in the directory.
      if (!hasWarned) {
        warn(
            "cannot write %s (%s): allow that, or restart only with --after and your last token"
                .formatted(Checkpoint.path(file), failure));
      }
      hasWarned = true;
    }
  }

  private Mark mark(Timestamp position) {
    return new Mark(position, file.toFile().lastModified());
  }

  private void warn(String what) {
    err.println("warning: " + what);
    err.flush();
  }
}
