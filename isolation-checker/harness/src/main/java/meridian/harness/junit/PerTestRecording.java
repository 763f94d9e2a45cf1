package meridian.harness.junit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.checker.Checker;
import meridian.checker.Level;
import meridian.checker.Report;
import meridian.checker.Verdict;
import meridian.checker.format.Recording;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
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

  private record Finding(Verdict verdict, Supplier<String> explanation) {}

  private final SharedTestCluster shared;
  private final Path folder;
  private final Path history;
  private final TestHistory events;
  private final Consumer<String> notChecked;
  private final StoreChanges changes;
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
    this.changes = new StoreChanges(shared.cleaner());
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
  void end(meridian.checker.Options expected, boolean hasFailed)
      throws IOException, InterruptedException {
    try (changes) {
      connections.forEach(Database::close);
      shared.application().stopRecording();
      check(expected);
    }
    if (!hasFailed) {
      FileTrees.delete(folder);
    }
  }

  private void check(meridian.checker.Options expected) throws IOException, InterruptedException {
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
      throws IOException, InterruptedException {
    Finding finding = find(how, checkable, history);
    if (finding.verdict() instanceof Verdict.Violated) {
      finding = reconsider(finding, how, checkable);
    }
    String wanted =
        how.levels().stream()
            .findFirst()
            .map(Level::label)
            .orElse("what each transaction asked for");
    switch (finding.verdict()) {
      case Verdict.Holds _ -> {}
      case Verdict.Violated _ ->
          throw new AssertionFailedError(
              "the history of this test is not %s: %s%n(%s)"
                  .formatted(wanted, finding.explanation().get(), checkCommand()));
      case Verdict.Unknown unknown ->
          throw new TestAbortedException(
              "whether the history of this test is %s is unknown: %s (%s)"
                  .formatted(wanted, unknown.reason(), checkCommand()));
    }
  }

  /// Checks again without what a missing write may explain. If the violation is then gone, the
  /// verdict is unknown and not a pass, since a store that loses a key looks just the same.
  private Finding reconsider(
      Finding violation, meridian.checker.Options how, TestHistory.Checkable checked)
      throws IOException, InterruptedException {
    Set<String> unrecorded;
    try {
      shared.cluster().repair();
      unrecorded = changes.keysAfter(emptied, Predicate.not(events.writes()::include));
    } catch (IOException | MeridianException unreadable) {
      return new Finding(
          violation.verdict(),
          () ->
              "%s%nUnrecorded writers can also cause this, and the store cannot list them: %s"
                  .formatted(violation.explanation().get(), unreadable.getMessage()));
    }
    TestHistory.Checkable certain = events.beyondDoubt(emptiedMicros, emptied, unrecorded);
    if (certain.events().equals(checked.events())) {
      return violation;
    }
    Path file = folder.resolve("beyond-doubt.jsonl");
    write(certain.events(), file);
    Finding finding = find(how, certain, file);
    if (finding.verdict() instanceof Verdict.Violated) {
      return finding;
    }
    String reason =
        "the history lacks writes that may explain a violation: those of an earlier test, which a"
            + " weak read has seen, or unrecorded ones of %d key(s) %s"
                .formatted(
                    unrecorded.size(),
                    unrecorded.stream().limit(KEYS_SHOWN).map(Names::key).toList());
    return new Finding(new Verdict.Unknown(reason), () -> reason);
  }

  /// @param file holds the events of `checkable`
  private Finding find(meridian.checker.Options how, TestHistory.Checkable checkable, Path file)
      throws IOException {
    Report report = Checker.check(Recording.read(file).history(), how);
    if (how.levels().isEmpty()) {
      return new Finding(
          report.asked().orElse(new Verdict.Unknown("no transaction committed")),
          report::explainAsked);
    }
    Level expected = how.levels().iterator().next();
    Verdict verdict = report.verdict(expected);
    if (verdict instanceof Verdict.Violated && !checkable.weakRequests().isEmpty()) {
      Report required = exemptingWeakRequests(checkable, expected, how.budget());
      return new Finding(
          required.asked().orElseThrow(), () -> required.explainAsked() + hint(report));
    }
    return new Finding(verdict, () -> report.explain(expected) + hint(report));
  }

  /// Checks the history at `expected`, except that application transactions that requested less
  /// than strict serializability are checked at their own levels. A connection pool's health check
  /// is such a transaction, and must not weaken the check of the others.
  private Report exemptingWeakRequests(TestHistory.Checkable checkable, Level expected, long budget)
      throws IOException {
    Path file = folder.resolve("required-levels.jsonl");
    Files.deleteIfExists(file); // A recorder appends.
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
        ? System.lineSeparator()
            + "Each transaction and read got the level that it asked for. If that is sufficient, use"
            + " @MeridianTest(expectAsked = true)."
        : "";
  }

  private static boolean holdsAsRequested(Report report) {
    return report.asked().filter(Verdict.Holds.class::isInstance).isPresent();
  }

  private String checkCommand() {
    return "meridian check --report report.html " + history;
  }
}
