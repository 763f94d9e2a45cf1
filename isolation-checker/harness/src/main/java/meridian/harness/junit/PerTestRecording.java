package meridian.harness.junit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.checker.Checker;
import meridian.checker.Level;
import meridian.checker.Report;
import meridian.checker.Verdict;
import meridian.checker.format.Recording;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.files.FileTrees;
import meridian.history.Event;
import meridian.history.Names;
import meridian.history.Recorder;
import meridian.model.Timestamp;
import meridian.sql.catalog.Catalog;
import org.opentest4j.AssertionFailedError;
import org.opentest4j.TestAbortedException;

/// Records the history of one test, and checks it when the test ends.
final class PerTestRecording {
  private static final int KEYS_SHOWN = 5;

  private final SharedTestCluster shared;
  private final Path folder;
  private final Path history;
  private final TestHistory events;
  private final Consumer<String> notChecked;
  private final Timestamp emptied;
  private final long emptiedMicros;
  private final long startMicros;
  private final List<Database> connections = new ArrayList<>();

  /// The number of unexpected node stops before this test.
  private final int failuresBefore;

  /// Empties the store and starts recording.
  ///
  /// @param notChecked receives the reason if the test, or part of it, cannot be checked
  PerTestRecording(SharedTestCluster shared, String test, Consumer<String> notChecked)
      throws IOException {
    this.shared = shared;
    this.notChecked = notChecked;
    this.failuresBefore = shared.cluster().failures().size();
    this.events = shared.application().startRecording();
    Optional<Catalog> catalog = shared.nextCatalog();
    shared.empty();
    this.emptied = shared.cleaner().seen();
    this.emptiedMicros = Recorder.nowMicros();
    this.folder = Files.createTempDirectory("meridian-history-");
    this.history = folder.resolve(test + ".jsonl");
    catalog.ifPresent(
        next ->
            connect()
                .withReservedKeys()
                .transact(
                    tx -> {
                      next.write(tx, Catalog.EMPTY);
                    }));
    this.startMicros = Recorder.nowMicros();
  }

  /// Opens another recorded connection.
  Database connect() {
    Database database =
        Meridian.connect(
            shared.cluster().endpoints(), Options.defaults().withRecorder(events.recorder()));
    connections.add(database);
    // Order the new session after the cleanup. Its snapshots could otherwise be a second old and
    // show the previous test's data.
    database.saw(shared.cleaner().seen());
    return database;
  }

  /// Ends the recording and checks it. The history file is kept if the test or the check does not
  /// pass.
  ///
  /// @param expected the checker's options, with the required level, or no level to check each
  ///   transaction's requested one
  /// @param hasFailed whether the test has already failed
  void end(meridian.checker.Options expected, boolean hasFailed) throws IOException {
    connections.forEach(Database::close);
    shared.application().stopRecording();
    TestHistory.Checkable checkable = events.checkable(emptiedMicros, emptied);
    write(checkable.events(), history);
    requireNoNodeFailures();
    if (!checkable.replacedLists().isEmpty()) {
      notChecked.accept(
          "reads of deleted or overwritten lists were left out of the check, including those of "
              + checkable.replacedLists().stream().limit(KEYS_SHOWN).toList());
    }
    var excluded = checkable.excludedKeys();
    if (!excluded.isEmpty()) {
      notChecked.accept(
          "unrecorded writers exist (another process, a lock or lease, or a transaction that overlapped the start"
              + " or end of the test); %d key(s) were left out of the check, including %s"
                  .formatted(
                      excluded.size(),
                      excluded.stream().limit(KEYS_SHOWN).map(Names::key).toList()));
    }
    if (checkable.events().stream()
        .filter(event -> event.outcome() == Event.Outcome.COMMITTED)
        .anyMatch(event -> event.invokeMicros() >= startMicros && !event.ops().isEmpty())) {
      judge(expected, checkable);
    } else if (excluded.isEmpty()) {
      notChecked.accept("no read or write was recorded in a committed transaction");
    }
    if (!hasFailed) {
      FileTrees.delete(folder);
    }
  }

  /// Fails if a node has stopped. A node stops itself on an invariant violation, which clients may
  /// not notice.
  private void requireNoNodeFailures() {
    List<String> failures = shared.cluster().failures();
    if (failures.size() > failuresBefore) {
      throw new AssertionFailedError(
          "%s%n(%s)".formatted(failures.get(failuresBefore), checkCommand()));
    }
  }

  private void judge(meridian.checker.Options how, TestHistory.Checkable checkable)
      throws IOException {
    Report report = Checker.check(Recording.read(history).history(), how);
    Optional<Level> expected = how.levels().stream().findFirst();
    String wanted = expected.map(Level::label).orElse("what each transaction asked for");
    Verdict verdict =
        expected
            .map(report::verdict)
            .or(report::asked)
            .orElse(new Verdict.Unknown("no transaction committed"));
    Supplier<String> explanation =
        () -> expected.map(report::explain).orElseGet(report::explainAsked);
    if (verdict instanceof Verdict.Violated
        && expected.isPresent()
        && !checkable.weakRequests().isEmpty()) {
      Report required = exemptingWeakRequests(checkable, expected.get(), how.budget());
      verdict = required.asked().orElseThrow();
      explanation = required::explainAsked;
    }
    switch (verdict) {
      case Verdict.Holds holds -> {}
      case Verdict.Violated violated ->
          throw new AssertionFailedError(
              "the history of this test is not %s: %s%n%s%s%n(%s)"
                  .formatted(
                      wanted,
                      explanation.get(),
                      expected.isPresent() ? hint(report) : "",
                      "Unrecorded writers, such as other processes, can also cause this.",
                      checkCommand()));
      case Verdict.Unknown unknown ->
          throw new TestAbortedException(
              "whether the history of this test is %s is unknown: %s (%s)"
                  .formatted(wanted, unknown.reason(), checkCommand()));
    }
  }

  /// Checks the history at `expected`, except that application transactions that requested less
  /// than strict serializability are checked at their own levels. A connection pool's health check
  /// is such a transaction, and must not weaken the check of the others.
  private Report exemptingWeakRequests(TestHistory.Checkable checkable, Level expected, long budget)
      throws IOException {
    Path file = folder.resolve("required-levels.jsonl");
    write(checkable.requesting(expected), file);
    var how = new meridian.checker.Options(EnumSet.noneOf(Level.class), true, budget);
    Report report = Checker.check(Recording.read(file).history(), how);
    if (holdsAsRequested(report)) {
      notChecked.accept(
          "the application's connections requested weaker levels, so "
              + expected.label()
              + " was not enforced for those transactions; each got the level that it requested");
    }
    return report;
  }

  private static void write(List<Event> events, Path file) {
    try (Recorder recorder = Recorder.to(file)) {
      events.forEach(recorder::record);
    }
  }

  /// Suggests `expectAsked`, since an application may deliberately read old snapshots or the
  /// nearest replica.
  private static String hint(Report report) {
    return holdsAsRequested(report)
        ? "Each transaction and read got the level that it asked for. If that is sufficient, use"
            + " @MeridianTest(expectAsked = true).%n".formatted()
        : "";
  }

  private static boolean holdsAsRequested(Report report) {
    return report.asked().filter(Verdict.Holds.class::isInstance).isPresent();
  }

  private String checkCommand() {
    return "meridian check --report report.html " + history;
  }
}
