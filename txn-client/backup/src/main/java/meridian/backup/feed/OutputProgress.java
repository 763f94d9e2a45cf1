package meridian.backup.feed;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.feed.Checkpoint.Mark;
import meridian.exit.ExitCode;
import meridian.model.Timestamp;
import meridian.txn.WatchToken;

/// Records how far an output file was written, and finds the lines that a rotation has destroyed,
/// so that a restart repeats them (rule W13).
public final class OutputProgress {
  /// Changes that the output may lack. The command fails if the cluster no longer has them.
  public record Gap(Timestamp after, String cause) {}

  private final Path file;
  private final String source;
  private final PrintWriter err;
  private final boolean isNewFile;
  private Optional<Checkpoint> saved;
  private Mark begin = Mark.UNKNOWN;
  private Timestamp gapEnd = Timestamp.ZERO;

  /// Call it before the file is opened.
  ///
  /// @param source names the feed or the keys that are read
  public OutputProgress(Path file, String source, PrintWriter err) throws IOException {
    this.file = file;
    this.source = source;
    this.err = err;
    this.isNewFile = !Files.exists(file);
    this.saved = Checkpoint.read(file);
    if (!isNewFile && !Files.isWritable(file.toAbsolutePath().resolveSibling(""))) {
      throw cannotRecord("its directory is not writable");
    }
  }

  /// Finds missing changes before the feed's position or, without a feed, before the present.
  public Optional<Gap> gap(Optional<String> lastToken, Optional<Timestamp> feedPosition)
      throws IOException {
    if (saved.filter(known -> !known.source().equals(source)).isPresent()
        || (feedPosition.isEmpty() && lastToken.isPresent())) {
      return Optional.empty();
    }
    Optional<Timestamp> last = lastToken.map(EventFile::timestamp);
    // Deleting the file starts over, unless a recent copy suggests that it was only renamed.
    boolean startsOver = isNewFile && !(feedPosition.isPresent() && wasRenamed());
    Optional<Gap> gap = startsOver ? Optional.empty() : lostLines(last, feedPosition.isPresent());
    gapEnd = gap.flatMap(_ -> feedPosition).orElse(Timestamp.ZERO);
    if (gap.isEmpty() && saved.isPresent() && feedPosition.isPresent()) {
      warnIfOvertaken(
          Timestamp.max(saved.get().through(), last.orElse(Timestamp.ZERO)), feedPosition.get());
    }
    return gap.filter(found -> found.after().isBefore(feedPosition.orElse(Timestamp.MAX)));
  }

  /// Whether a missing file still exists under another name, as it does in the middle of a
  /// rotation.
  private boolean wasRenamed() throws IOException {
    return saved.isPresent()
        && RotatedCopy.newest(file)
            .filter(copy -> copy.modifiedMillis() >= saved.get().end().modifiedMillis())
            .isPresent();
  }

  private Optional<Gap> lostLines(Optional<Timestamp> last, boolean hasFeed) throws IOException {
    if (last.isPresent()) {
      return saved
          .filter(known -> last.get().isBefore(known.end().position()))
          .map(_ -> new Gap(last.get(), file + " may lack its latest lines"));
    }
    Optional<RotatedCopy> copy = RotatedCopy.newest(file);
    if (saved.isEmpty()) {
      return copy.flatMap(RotatedCopy::end)
          .map(end -> new Gap(end, file + " has no recorded position"));
    }
    Checkpoint known = saved.get();
    Timestamp copied =
        Timestamp.max(
            known.begin().position(), copy.flatMap(RotatedCopy::end).orElse(Timestamp.ZERO));
    if (known.isStartOfRepair()) {
      return Optional.of(new Gap(copied, "the repair of " + file + " was interrupted"));
    }
    if (copy.isPresent() && copy.get().lacksLinesOf(known)) {
      return Optional.of(
          new Gap(
              copied,
              "%s was truncated, and its copy %s lacks lines".formatted(file, copy.get().path())));
    }
    return hasFeed ? Optional.empty() : Optional.of(new Gap(known.through(), file + " is empty"));
  }

  /// This is no gap: a confirmation applies to every reader, so that readers can take turns.
  private void warnIfOvertaken(Timestamp own, Timestamp feedPosition) {
    if (own.isBefore(feedPosition)) {
      warn(
          "the feed has advanced since %s was written, because it has another reader or was recreated: for the changes in between, start again with --after %s"
              .formatted(file, WatchToken.after(own).format()));
    }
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
    if (saved.isEmpty() && start.isBefore(gapEnd)) {
      // The empty file is the only evidence of the gap, and the first repeated line removes it.
      write(new Checkpoint(begin, mark(gapEnd), start, source));
    }
  }

  /// Call it after syncing the output and before confirming the feed, so that only another reader
  /// can move the feed beyond the checkpoint.
  public void save(EventOutput out, Timestamp through) {
    if (through.isBefore(gapEnd)) {
      return; // the old checkpoint is the only evidence of the gap
    }
    Mark first =
        out.lastRotation()
            .map(rotation -> new Mark(EventFile.timestamp(rotation.token()), rotation.millis()))
            .orElse(begin);
    Mark end = out.lastToken().map(EventFile::timestamp).map(this::mark).orElse(first);
    write(new Checkpoint(first, end, through, source));
  }

  private void write(Checkpoint checkpoint) {
    saved = Optional.of(checkpoint);
    try {
      checkpoint.write(file);
    } catch (IOException failure) {
      throw cannotRecord(failure.toString());
    }
  }

  /// Without a checkpoint, a restart could not tell that a rotation has destroyed lines.
  private BackupException cannotRecord(String cause) {
    return new BackupException(
        ExitCode.CANNOT_CREATE,
        "cannot write %s (%s): let this command create files beside its output"
            .formatted(Checkpoint.path(file), cause));
  }

  private Mark mark(Timestamp position) {
    return new Mark(position, file.toFile().lastModified());
  }

  private void warn(String what) {
    err.println("warning: " + what);
    err.flush();
  }
}
