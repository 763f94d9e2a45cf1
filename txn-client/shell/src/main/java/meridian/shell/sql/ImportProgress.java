package meridian.shell.sql;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import meridian.client.UnknownOutcomeException;
import meridian.exit.ExitCode;
import meridian.model.Outcome;
import meridian.shell.ShellError;
import meridian.sql.SqlSession;
import meridian.sql.catalog.TableDefinition;

/// How many rows of a file are dealt with. The store has that number, and each transaction of an
/// import reads it and writes the next. So no row goes in twice: not after a crash, not by a commit
/// that arrives late, and not by two imports at once.
final class ImportProgress {
  private static final int ATTEMPTS_MAX = 10;
  private static final long PAUSE_NANOS = 50_000_000;

  private final SqlSession session;
  private final Path file;
  private final String name;

  /// Tells a file that has changed.
  private final String version;

  private final String options;

  /// The rows, the options, and the version's two words. Earlier releases leave out the options.
  private Optional<String> noted;

  /// What happens in a transaction.
  interface Work {
    /// @return how many more rows are dealt with
    int run() throws SQLException;
  }

  ImportProgress(SqlSession session, TableDefinition table, Path file, ImportOptions options)
      throws IOException, SQLException {
    this.session = session;
    this.file = file;
    this.options = options.encoded();
    // By its number: another table of the same name has none of these rows.
    this.name = table.number() + " " + realPath(file);
    this.version = " " + Files.size(file) + " " + Files.getLastModifiedTime(file).toMillis();
    this.noted = session.note(name);
  }

  /// Forgets a position whose rows have been deleted.
  ///
  /// @return whether it did
  boolean restartIf(SqlSession.Work<Boolean> isTableEmpty) throws SQLException {
    if (noted.isEmpty() || !isTableEmpty.run()) {
      return false;
    }
    // After SET READS the first answer may be stale. The commit validates the second.
    commit(() -> isTableEmpty.run() ? Optional.empty() : noted);
    return noted.isEmpty();
  }

  void refuseChangedFile() {
    if (noted.isPresent() && !noted.get().endsWith(version)) {
      throw new ShellError(
          ExitCode.FAILED,
          "%s has changed since %d of its rows were imported: import the rest under another name"
              .formatted(file, rowsDone()));
    }
  }

  private static Path realPath(Path file) throws IOException {
    try {
      return file.toRealPath();
    } catch (NoSuchFileException unnamed) { // it is open, so it exists
      throw new ShellError(
          ExitCode.IO, file + " is a pipe without a name: save it as a file first");
    }
  }

  /// The options that the rows so far were read with, unless they are the present ones.
  Optional<ImportOptions> otherOptions() {
    return noted
        .map(text -> text.split(" ", -1))
        .map(words -> words.length == 4 ? words[1] : "")
        .filter(earlier -> !earlier.equals(options))
        .map(ImportOptions::decode);
  }

  long rowsDone() {
    return noted.map(text -> Long.parseLong(text.split(" ", 2)[0])).orElse(0L);
  }

  /// Does something and notes it in one transaction, which runs again after a conflict.
  void advance(Work work) throws SQLException {
    commit(
        () -> {
          long done = rowsDone() + work.run();
          return done == 0 ? Optional.empty() : Optional.of(done + " " + options + version);
        });
  }

  /// Forgets the position, so that the next rows are the first of the file.
  void finish() throws SQLException {
    commit(Optional::empty);
  }

  private void commit(SqlSession.Work<Optional<String>> work) throws SQLException {
    for (int attempt = 1; ; attempt++) {
      if (Thread.currentThread().isInterrupted()) { // the client notices only when it has to wait
        throw new SQLException("cancelled", "57014");
      }
      session.setBulkLoad(attempt == 1); // later ones are in conflict with fewer
      try {
        noted = attempt(work);
        return;
      } catch (SQLException error) {
        session.rollback();
        if (!"40001".equals(error.getSQLState()) || attempt == ATTEMPTS_MAX) {
          throw error;
        }
        LockSupport.parkNanos(attempt * PAUSE_NANOS); // the replica near by may lag
      } finally {
        session.setBulkLoad(false);
      }
    }
  }

  private Optional<String> attempt(SqlSession.Work<Optional<String>> work) throws SQLException {
    session.begin();
    Optional<String> next = work.run();
    if (!session.note(name).equals(noted)) {
      session.rollback();
      if (session.note(name).equals(noted)) {
        throw new SQLException("the nearest replica lacks the last rows of this import", "40001");
      }
      throw new ShellError(
          ExitCode.FAILED, "another import of " + file + " into this table has overtaken this one");
    }
    session.note(name, next);
    try {
      session.commit();
    } catch (SQLException error) {
      if (!(error.getCause() instanceof UnknownOutcomeException unknown)) {
        throw error;
      }
      switch (session.database().outcome(unknown.outcomeToken())) {
        case Outcome.Committed committed -> {}
        case Outcome.Aborted(var reason) -> throw new SQLException(reason.toString(), "40001");
        case Outcome.Unknown still -> throw error;
      }
    }
    return next;
  }
}
