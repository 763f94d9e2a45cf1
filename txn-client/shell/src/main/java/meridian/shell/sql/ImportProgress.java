package meridian.shell.sql;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import meridian.exit.ExitCode;
import meridian.shell.ShellError;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.SqlError;

/// Tracks how many rows of a file have been processed. The count is stored in the cluster, and each
/// import transaction reads and updates it. No row is therefore inserted twice after a crash, by a
/// late commit, or by concurrent imports.
final class ImportProgress {

  private final LoadTransaction transaction;
  private final Path file;
  private final String name;

  /// The file's size and modification time, used to detect a change.
  private final String version;

  private final String options;

  /// The stored progress: row count, options, file size and modification time. The options may be
  /// missing.
  private Optional<String> storedProgress;

  ImportProgress(
      LoadTransaction transaction, TableDefinition table, Path file, ImportOptions options)
      throws IOException {
    this.transaction = transaction;
    this.file = file;
    this.options = options.encoded();
    // Use the table's number: a recreated table with the same name has none of these rows.
    this.name = table.number() + " " + realPath(file);
    this.version = " " + Files.size(file) + " " + Files.getLastModifiedTime(file).toMillis();
    this.storedProgress = committed();
  }

  /// Resets the progress if the imported rows have been deleted.
  ///
  /// @return whether the progress was reset
  boolean restartIf(BooleanSupplier isTableEmpty) {
    if (storedProgress.isEmpty() || !isTableEmpty.getAsBoolean()) {
      return false;
    }
    // The check above may have read stale data, if the user has allowed that with SET READS. Repeat
    // the check in a transaction, whose commit validates the read.
    commit(() -> isTableEmpty.getAsBoolean() ? Optional.empty() : storedProgress);
    return storedProgress.isEmpty();
  }

  void refuseChangedFile() {
    if (storedProgress.isPresent() && !storedProgress.get().endsWith(version)) {
      throw new ShellError(
          ExitCode.FAILED,
          "%s has changed since %d of its rows were imported: import the rest under another name"
              .formatted(file, rowsDone()));
    }
  }

  private static Path realPath(Path file) throws IOException {
    try {
      return file.toRealPath();
    } catch (NoSuchFileException unnamed) {
      // The file is already open, so it exists but has no path, as with an anonymous pipe.
      throw new ShellError(
          ExitCode.IO, file + " is a pipe without a name: save it as a file first");
    }
  }

  /// Returns the options with which earlier rows were imported, if they differ from the current
  /// ones.
  Optional<ImportOptions> otherOptions() {
    return storedProgress
        .map(text -> text.split(" ", -1))
        .map(words -> words.length == 4 ? words[1] : "")
        .filter(earlier -> !earlier.equals(options))
        .map(ImportOptions::decode);
  }

  long rowsDone() {
    return storedProgress.map(text -> Long.parseLong(text.split(" ", 2)[0])).orElse(0L);
  }

  /// Runs `work` and updates the progress in one transaction, which is retried after a conflict.
  ///
  /// @param work returns the number of rows processed
  void advance(IntSupplier work) {
    commit(
        () -> {
          long done = rowsDone() + work.getAsInt();
          return done == 0 ? Optional.empty() : Optional.of(done + " " + options + version);
        });
  }

  /// Deletes the progress, so that another import starts at the first row.
  void finish() {
    commit(Optional::empty);
  }

  /// Runs the work that imports all remaining rows, and deletes the progress in its transaction.
  void finish(Runnable work) {
    Supplier<Optional<String>> rest =
        () -> {
          work.run();
          return Optional.empty();
        };
    if (storedProgress.isPresent()) {
      commit(rest);
    } else {
      // One transaction imports the whole file, as if before any other import began.
      var _ = transaction.run(rest);
    }
  }

  private void commit(Supplier<Optional<String>> work) {
    storedProgress = transaction.run(() -> attempt(work));
  }

  private Optional<String> attempt(Supplier<Optional<String>> work) {
    Optional<String> next = work.get();

    if (!stored().equals(storedProgress)) {
      transaction.sql().run("ROLLBACK");
      if (committed().equals(storedProgress)) {
        throw new SqlError("40001", "the nearest replica lacks the last rows of this import");
      }
      throw new ShellError(
          ExitCode.FAILED, "another import of " + file + " into this table has overtaken this one");
    }
    var _ = transaction.sql().value("SELECT meridian_set_note($1, $2)", name, next.orElse(null));
    return next;
  }

  /// Reads the progress outside the import's transactions. That needs no commit.
  private Optional<String> committed() {
    transaction.sql().run("BEGIN READ ONLY");
    try {
      return stored();
    } finally {
      transaction.sql().run("ROLLBACK");
    }
  }

  private Optional<String> stored() {
    return transaction.sql().value("SELECT meridian_note($1)", name).map(String.class::cast);
  }
}
