package meridian.harness.jdbc;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.checker.Outcome;
import tools.jackson.databind.ObjectMapper;

/// Writes one level's history and SQL to disk, and counts outcomes. Thread-safe.
final class HistoryJournal implements AutoCloseable {
  static final String HISTORY = "history.jsonl";
  static final String STATEMENTS = "statements.jsonl";
  static final ObjectMapper JSON = new ObjectMapper();
  private static final int ERROR_KINDS_MAX = 20;

  private final long originNanos = System.nanoTime();
  private final Writer history;
  private final Writer statements;
  private final Redactor redactor;
  private final Map<Outcome, Integer> counts = new TreeMap<>();
  private final Map<String, Errors> errors = new TreeMap<>();
  private final Set<String> activeEndpoints = new TreeSet<>();
  private final Set<Workload> writtenWorkloads = EnumSet.noneOf(Workload.class);
  private Optional<Finding> malformed = Optional.empty();
  private Optional<IOException> failure = Optional.empty();

  /// The errors that have one SQLSTATE.
  record Errors(int count, String example) {}

  HistoryJournal(Path folder, Redactor redactor) throws IOException {
    this.history = Files.newBufferedWriter(folder.resolve(HISTORY));
    this.statements = Files.newBufferedWriter(folder.resolve(STATEMENTS));
    this.redactor = redactor;
  }

  long nowMicros() {
    return (System.nanoTime() - originNanos) / 1000;
  }

  synchronized void add(
      TransactionSchedule.Task task,
      SessionTarget route,
      long invokedMicros,
      List<List<?>> operations,
      SqlTranscript transcript) {
    Outcome outcome = transcript.outcome();
    var line = new LinkedHashMap<String, Object>();
    line.put("txn", transcript.txn());
    line.put("session", transcript.session());
    line.put("level", route.level().promise().label());
    line.put("invoke", invokedMicros);
    if (outcome != Outcome.UNKNOWN) {
      line.put("complete", transcript.steps().getLast().answeredMicros());
    }
    line.put("outcome", outcome.name().toLowerCase(Locale.ROOT));
    line.put("ops", operations);
    try {
      history.write(JSON.writeValueAsString(line) + "\n");
      statements.write(JSON.writeValueAsString(transcript) + "\n");
    } catch (IOException error) {
      failure = Optional.of(error);
    }
    counts.merge(outcome, 1, Integer::sum);
    if (outcome == Outcome.COMMITTED) {
      activeEndpoints.add(route.endpoint().name());
      if (task.operations().stream().anyMatch(Operation.Write.class::isInstance)) {
        writtenWorkloads.add(task.workload());
      }
    }
  }

  /// Counts an error, and returns its message without passwords.
  synchronized String countError(Exception error) {
    String message = redactor.message(error);
    String state = SqlStates.of(error);
    if (errors.size() < ERROR_KINDS_MAX || errors.containsKey(state)) {
      errors.merge(
          state, new Errors(1, message), (old, _) -> new Errors(old.count() + 1, old.example()));
    }
    return message;
  }

  /// Counts a malformed result, and returns its description.
  synchronized String countMalformed(String txn, Operation.Malformed result) {
    String problem = String.valueOf(result.getMessage());
    int count = malformed.map(Finding::count).orElse(0) + 1;
    malformed = Optional.of(new Finding("malformed result", count, problem, List.of(txn)));
    return problem;
  }

  synchronized Optional<Finding> malformed() {
    return malformed;
  }

  synchronized int count(Outcome outcome) {
    return counts.getOrDefault(outcome, 0);
  }

  synchronized List<Errors> errors() {
    return List.copyOf(errors.values());
  }

  /// Describes the endpoints and workloads that the run failed to exercise. A database that commits
  /// nothing would trivially satisfy every level.
  synchronized List<String> gaps(JdbcTestPlan plan) {
    return Stream.concat(
            plan.endpoints().stream()
                .filter(endpoint -> !activeEndpoints.contains(endpoint.name()))
                .map(endpoint -> "no transaction committed on " + endpoint),
            plan.load().workloads().stream()
                .filter(workload -> !writtenWorkloads.contains(workload))
                .map(
                    workload ->
                        "no write of the "
                            + workload.label()
                            + " workload committed; see the errors, or run longer"))
        .toList();
  }

  synchronized void requireIntact() throws IOException {
    if (failure.isPresent()) {
      throw new IOException(
          "cannot write the history: " + failure.get().getMessage(), failure.get());
    }
  }

  @Override
  public synchronized void close() throws IOException {
    try (history;
        statements) {
      requireIntact();
    }
  }
}
