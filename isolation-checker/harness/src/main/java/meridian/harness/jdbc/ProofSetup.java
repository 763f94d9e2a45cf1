package meridian.harness.jdbc;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.harness.jdbc.SqlTranscript.Step;

/// Accounts for the values in one table that a proof's transactions read, but did not write. Such a
/// value becomes part of an initial row if that agrees with all their statements. Otherwise the
/// proof must also show the statement that wrote it.
final class ProofSetup {
  private static final Pattern KEY = Pattern.compile("(?:WHERE k = |VALUES \\()(\\d+)");
  private static final Pattern RANGE = Pattern.compile("WHERE k >= (\\d+) AND k < (\\d+)");
  private static final Pattern VALUE = Pattern.compile("(?:SET v = \\D*|VALUES \\(\\d+, )(\\d+)");
  private static final Pattern ROW = Pattern.compile("\\((\\d+), (\\d+(?: \\d+)*|empty)\\)");

  /// What the proof shows of one row.
  private static final class Row {
    /// The values that each read returned; none if the row was empty or absent.
    final List<List<String>> reads = new ArrayList<>();

    final Set<String> ownValues = new HashSet<>();
    final Set<String> addedValues = new HashSet<>();
    long firstWriteMicros = Long.MAX_VALUE;
    boolean isInserted;

    Stream<String> foreignValues() {
      return reads.stream()
          .flatMap(List::stream)
          .distinct()
          .filter(Predicate.not(ownValues::contains));
    }
  }

  private final String table;
  private final Workload workload;
  private final Map<Integer, Row> rows = new TreeMap<>();

  ProofSetup(List<SqlTranscript> involved, Schema schema, Workload workload) {
    this.table = schema.table(workload);
    this.workload = workload;
    involved.stream()
        .flatMap(each -> each.steps().stream())
        .filter(step -> step.sql().contains(table))
        .forEach(
            step ->
                value(step).ifPresentOrElse(value -> addWrite(step, value), () -> addRead(step)));
  }

  private void addWrite(Step step, String value) {
    Row row = rows.computeIfAbsent(key(step), _ -> new Row());
    row.ownValues.add(value);
    row.firstWriteMicros = Math.min(row.firstWriteMicros, step.sentMicros());
    row.isInserted |= inserts(step);
  }

  private void addRead(Step step) {
    Map<Integer, List<String>> found = new TreeMap<>();
    for (var row : ROW.matcher(step.result()).results().toList()) {
      found.put(
          Integer.valueOf(row.group(1)),
          row.group(2).equals("empty") ? List.of() : List.of(row.group(2).split(" ", -1)));
    }
    if (found.isEmpty() && !step.result().equals(Step.NO_ROWS)) {
      return; // The query failed.
    }
    Matcher range = RANGE.matcher(step.sql());
    IntStream covered =
        range.find()
            ? IntStream.range(Integer.parseInt(range.group(1)), Integer.parseInt(range.group(2)))
            : IntStream.of(key(step));
    covered.forEach(
        key ->
            rows.computeIfAbsent(key, _ -> new Row())
                .reads
                .add(found.getOrDefault(key, List.of())));
  }

  /// Returns whether the proof must show this statement of another transaction. If so, the initial
  /// rows leave its write out.
  boolean adopt(Step step) {
    Optional<String> value = step.sql().contains(table) ? value(step) : Optional.empty();
    Row row = value.isPresent() ? rows.get(key(step)) : null;
    if (row == null || !isNeeded(step, value.orElseThrow(), row)) {
      return false;
    }
    row.addedValues.add(value.orElseThrow());
    row.isInserted |= inserts(step);
    return true;
  }

  private boolean isNeeded(Step write, String value, Row row) {
    if (row.foreignValues().noneMatch(value::equals)) {
      // A row that appears between two scans needs its insertion, even if that value is not read.
      return inserts(write) && row.reads.contains(List.of()) && exists(row);
    }
    return write.sentMicros() > row.firstWriteMicros
        || row.reads.stream().anyMatch(read -> !read.contains(value) && !isOverwritten(read, row));
  }

  private boolean isOverwritten(List<String> read, Row row) {
    return workload != Workload.LIST && read.stream().anyMatch(row.ownValues::contains);
  }

  private static boolean exists(Row row) {
    return !row.ownValues.isEmpty() || row.foreignValues().findAny().isPresent();
  }

  /// Returns the INSERT statements for the initial rows.
  List<String> initialRows() {
    return rows.entrySet().stream()
        .filter(
            row ->
                workload != Workload.RANGE
                    || (exists(row.getValue()) && !row.getValue().isInserted))
        .map(
            row ->
                "INSERT INTO %s (k, v) VALUES (%s, %s)"
                    .formatted(table, row.getKey(), initialValue(row.getValue())))
        .toList();
  }

  private String initialValue(Row row) {
    Stream<String> values = row.foreignValues().filter(Predicate.not(row.addedValues::contains));
    return workload == Workload.LIST
        ? values.collect(Collectors.joining(" ", "'", "'"))
        : values.findFirst().orElse("NULL");
  }

  private static boolean inserts(Step step) {
    return step.sql().startsWith("INSERT");
  }

  private static int key(Step step) {
    return Integer.parseInt(KEY.matcher(step.sql()).results().findFirst().orElseThrow().group(1));
  }

  /// Returns the value that a statement writes, or empty for a query.
  private static Optional<String> value(Step step) {
    return VALUE.matcher(step.sql()).results().findFirst().map(found -> found.group(1));
  }
}
