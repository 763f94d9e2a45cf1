package meridian.checker.cli;

import clojure.java.api.Clojure;
import clojure.lang.IFn;
import clojure.lang.Keyword;
import clojure.lang.PersistentVector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.checker.History;
import meridian.checker.Level;
import meridian.checker.Outcome;
import meridian.checker.RangeOperation;
import meridian.checker.Report;

/// Cross-checks a report with the dependency-graph checker written in Clojure.
///
/// The Clojure checker reports no false violations, but can miss some. It does not search for the
/// order of register writes, nor for the order of two appends to a list that were never read. On
/// all other list histories, the two checkers must agree.
///
/// The Clojure checker identifies writes by value. The cross-check is therefore skipped if a value
/// was written twice or equals the initial value, or if reads name versions in a history without
/// ranges.
final class ClojureCrossCheck {
  private final Map<String, String> verdicts = new TreeMap<>();
  private final Map<String, String> disagreements = new TreeMap<>();

  private ClojureCrossCheck() {}

  static ClojureCrossCheck on(Report report) {
    if ((report.history().namesVersions() && report.history().ranges().isEmpty())
        || !writesDiffer(report.history())) {
      return new ClojureCrossCheck();
    }
    Clojure.var("clojure.core", "require").invoke(Clojure.read("meridian.elle"));
    IFn check = Clojure.var("meridian.elle", "check");
    // Remove the reads of absent keys that the main checker added: the Clojure checker derives its
    // own predicate edges.
    var history = report.history().withGaps(List.of());
    var answer =
        (Map<?, ?>) check.invoke(transactions(history), lists(history), history.keyNames());
    var opinion = new ClojureCrossCheck();
    boolean complete = isComplete(history);
    for (var entry : answer.entrySet()) {
      var label = (String) entry.getKey();
      var valid = ((Map<?, ?>) entry.getValue()).get(Keyword.intern("valid?"));
      var verdict =
          Boolean.TRUE.equals(valid)
              ? "holds"
              : Boolean.FALSE.equals(valid) ? "violated" : "unknown";
      opinion.verdicts.put(label, verdict);
      var level = Level.named(label).orElseThrow();
      boolean differs =
          (verdict.equals("violated") && report.holds(level))
              || (complete && verdict.equals("holds") && report.violates(level));
      if (differs && report.options().internalReads()) {
        var evidence = ((Map<?, ?>) entry.getValue()).get(Keyword.intern("evidence"));
        opinion.disagreements.put(label, String.valueOf(evidence));
      }
    }
    return opinion;
  }

  boolean disagrees() {
    return !disagreements.isEmpty();
  }

  Map<String, Object> asJson() {
    var json = new LinkedHashMap<String, Object>();
    json.put("levels", verdicts);
    json.put("disagreements", disagreements);
    return json;
  }

  String asText() {
    if (verdicts.isEmpty()) {
      return "second opinion: none, as values do not identify their writers in this history";
    }
    return "second opinion: "
        + (disagrees() ? "DISAGREES on " + disagreements : "agrees, " + verdicts);
  }

  private static boolean isComplete(History history) {
    var unread = new HashMap<Integer, Integer>();
    var longest = new HashMap<Integer, Integer>();
    for (int op = 0; op < history.operations(); op++) {
      int key = history.key(op);
      if (!history.isList(key)) {
        return false;
      }
      // Reads by uncommitted transactions prove nothing.
      boolean counts = history.outcome(history.transactionOf(op)) == Outcome.COMMITTED;
      switch (history.kind(op)) {
        case APPEND -> unread.merge(key, 1, Integer::sum);
        case READ_LIST ->
            longest.merge(key, counts ? history.length(op) - own(history, op) : 0, Math::max);
        case READ, WRITE -> {}
      }
    }
    return unread.entrySet().stream()
        .allMatch(key -> key.getValue() - longest.getOrDefault(key.getKey(), 0) < 2);
  }

  /// Returns how many elements of a list read may be the reader's own earlier appends.
  private static int own(History history, int read) {
    int own = 0;
    for (int op = history.firstOperation(history.transactionOf(read)); op < read; op++) {
      boolean append = history.kind(op) == History.Kind.APPEND;
      own += append && history.key(op) == history.key(read) ? 1 : 0;
    }
    return own;
  }

  private static List<Object> lists(History history) {
    var lists = new ArrayList<>();
    for (int key = 0; key < history.keys(); key++) {
      if (history.isList(key)) {
        lists.add((long) key);
      }
    }
    return lists;
  }

  private static PersistentVector transactions(History history) {
    var transactions = new ArrayList<Object>();
    for (int txn = 0; txn < history.transactions(); txn++) {
      var operations = new ArrayList<Object>();
      for (int op = history.firstOperation(txn); op < history.endOfOperations(txn); op++) {
        operations.add(
            vector(keyword(history.kind(op)), (long) history.key(op), value(history, op)));
      }
      for (var scan : history.rangesOf(txn).reversed()) {
        if (scan.isScan()) {
          operations.add(scan.end() - history.firstOperation(txn), scan(history, scan));
        }
      }
      var outcome =
          switch (history.outcome(txn)) {
            case COMMITTED -> "committed";
            case ABORTED -> "aborted";
            case UNKNOWN -> "unknown";
          };
      transactions.add(
          vector(
              (long) txn,
              (long) history.session(txn),
              history.invoked(txn),
              history.completed(txn),
              Keyword.intern(outcome),
              PersistentVector.create(operations)));
    }
    return PersistentVector.create(transactions);
  }

  private static PersistentVector scan(History history, RangeOperation scan) {
    var bounds = Stream.concat(Stream.of(scan.range().from()), scan.range().to().stream());
    var returned = scan.operations().mapToObj(op -> (long) history.key(op));
    return vector(Keyword.intern("scan"), vector(bounds.toArray()), vector(returned.toArray()));
  }

  private static Keyword keyword(History.Kind kind) {
    return Keyword.intern(
        switch (kind) {
          case APPEND -> "append";
          case WRITE -> "write";
          case READ, READ_LIST -> "r";
        });
  }

  private static Object value(History history, int op) {
    if (history.kind(op) == History.Kind.READ_LIST) {
      var elements = new ArrayList<Object>();
      for (int i = 0; i < history.length(op); i++) {
        elements.add(history.elements(op)[i]);
      }
      return PersistentVector.create(elements);
    }
    long value = history.value(op);
    return value == History.ABSENT || history.canBeInitial(op)
        ? PersistentVector.EMPTY
        : (Object) value;
  }

  /// Whether all values written to each key are unique and differ from its initial value.
  private static boolean writesDiffer(History history) {
    var seen = new HashSet<List<Long>>();
    for (int op = 0; op < history.operations(); op++) {
      long value = history.value(op);
      boolean initial = value == History.ABSENT || value == history.initialValue();
      boolean write = !history.kind(op).isRead();
      // In a history with ranges, deletions need not be unique, because the Clojure checker derives
      // no edge from the absence of a key that is ever deleted.
      boolean exempt = value == History.ABSENT && !history.ranges().isEmpty();
      if (write && !exempt && (initial || !seen.add(List.of((long) history.key(op), value)))) {
        return false;
      }
    }
    return true;
  }

  private static PersistentVector vector(Object... elements) {
    return PersistentVector.create(elements);
  }
}
