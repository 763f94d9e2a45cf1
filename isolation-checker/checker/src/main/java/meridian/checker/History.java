package meridian.checker;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The transactions that a database's clients observed, each a list of operations in program order.
///
/// Transactions and operations are numbered in the order in which they were added, keys in order of
/// appearance. The data is stored in primitive arrays, one per attribute, because a history of a
/// million transactions has ten million operations.
///
/// A key is either a register, which is written and read whole, or a list, to which values are
/// appended and which is read whole. Values are integers; other values are numbered and kept as
/// text (`valueText`).
public final class History {
  /// The result of reading a key that has no value, or an empty list.
  public static final long ABSENT = Long.MAX_VALUE;

  /// An unrecorded invocation time, earlier than all other times.
  public static final long NEVER_BEFORE = Long.MIN_VALUE;

  /// An unrecorded completion time, later than all other times.
  public static final long NEVER_AFTER = Long.MAX_VALUE;

  /// What an operation does.
  public enum Kind {
    APPEND,
    WRITE,
    READ,
    READ_LIST;

    private static final Kind[] KINDS = values();

    /// Whether the operation only reads.
    public boolean isRead() {
      return switch (this) {
        case READ, READ_LIST -> true;
        case APPEND, WRITE -> false;
      };
    }

    /// Returns the in-memory encoding.
    @SuppressWarnings("EnumOrdinal") // The ordinal is never stored or sent.
    byte code() {
      return (byte) ordinal();
    }
  }

  final HistoryColumns columns;

  /// The history as recorded, without the reads that [#withGaps] adds.
  private final HistoryColumns recorded;

  private final List<Gap> gaps;

  History(HistoryColumns columns) {
    this(columns, new TreeSet<>());
  }

  private History(HistoryColumns recorded, SortedSet<Gap> gaps) {
    this.recorded = recorded;
    this.gaps = List.copyOf(gaps);
    this.columns = gaps.isEmpty() ? recorded : RangeExpansion.ofGaps(recorded, gaps);
  }

  /// Returns the recorded history with exactly the given gaps (keys that a scan did not return)
  /// added as reads of absent keys, each after the rows of its scan. Operations are renumbered;
  /// transactions and keys are not.
  public History withGaps(Collection<Gap> explicit) {
    return new History(recorded, new TreeSet<>(explicit));
  }

  /// Returns the gaps that [#withGaps] added as explicit reads, in operation order.
  public List<Gap> gaps() {
    return gaps;
  }

  /// Whether an operation is the read of a key that a scan did not return.
  public boolean isGap(int operation) {
    return rangeOf(operation).filter(RangeOperation::isScan).isPresent()
        && value(operation) == ABSENT;
  }

  /// All scans and range deletions, in the order of the recording.
  public List<RangeOperation> ranges() {
    return Collections.unmodifiableList(columns.ranges);
  }

  /// Whether the expansion of range deletions skipped keys that, in real-time order, were already
  /// deleted. See [Abridgement].
  public boolean isAbridged() {
    return columns.isAbridged;
  }

  /// The scans and range deletions of a transaction, in program order.
  public List<RangeOperation> rangesOf(int txn) {
    return ranges()
        .subList(rangesWhile(range -> range.txn() < txn), rangesWhile(range -> range.txn() <= txn));
  }

  /// The scan or range deletion that an operation belongs to.
  public Optional<RangeOperation> rangeOf(int operation) {
    int begun = rangesWhile(range -> range.first() <= operation);
    return begun == 0
        ? Optional.empty()
        : Optional.of(columns.ranges.get(begun - 1)).filter(range -> operation < range.end());
  }

  /// Whether `write`, its transaction's last write of a key, conflicts with `laterTxn`, which also
  /// writes that key. An ordinary write always conflicts. A range deletion does not change an
  /// absent key, so it conflicts only if `laterTxn` read the key as present. A transaction may thus
  /// insert into a range that was deleted after its snapshot, but may not update a row that it
  /// found there.
  public boolean conflicts(int write, int laterTxn) {
    return rangeOf(write).isEmpty() || readsValue(laterTxn, key(write));
  }

  /// Whether a transaction read a value of a register before it wrote the register.
  public boolean readsValue(int txn, int key) {
    int op = firstOperation(txn);
    for (var range : rangesOf(txn)) {
      // Test a range deletion by its bounds instead of visiting its per-key operations, so that the
      // cost does not depend on how many keys it covers.
      if (!range.isScan()) {
        int use = firstUse(op, range.first(), key);
        if (use >= 0 || range.range().contains(keyName(key))) {
          return use >= 0 && kind(use) == Kind.READ;
        }
        op = range.end();
      }
    }
    int use = firstUse(op, endOfOperations(txn), key);
    return use >= 0 && kind(use) == Kind.READ;
  }

  /// Returns the first operation in `[from, to)` that writes the key or reads it as present, or -1.
  private int firstUse(int from, int to, int key) {
    for (int op = from; op < to; op++) {
      if (key(op) == key && (kind(op) != Kind.READ || value(op) != ABSENT)) {
        return op;
      }
    }
    return -1;
  }

  /// The length of the prefix of `ranges` that passes a test.
  private int rangesWhile(Predicate<RangeOperation> test) {
    int low = 0;
    int high = columns.ranges.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (test.test(columns.ranges.get(middle))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  public int transactions() {
    return columns.transactions;
  }

  public int operations() {
    return columns.operations;
  }

  public int keys() {
    return columns.keys.size();
  }

  public int sessions() {
    return columns.sessions.size();
  }

  /// Returns a transaction's recorded name, or `T` and its number if it has none.
  public String name(int txn) {
    var name = columns.names.get(txn);
    return name != null ? name : "T" + txn;
  }

  /// Returns a transaction's 1-based line in the recording, or 0 if the format has no lines.
  public int line(int txn) {
    return txn < columns.line.length ? columns.line[txn] : 0;
  }

  public int session(int txn) {
    return columns.session[txn];
  }

  public String sessionName(int session) {
    return columns.sessions.name(session);
  }

  public Outcome outcome(int txn) {
    return Outcome.of(columns.outcome[txn]);
  }

  public long invoked(int txn) {
    return columns.invoked[txn];
  }

  public long completed(int txn) {
    return columns.completed[txn];
  }

  /// Returns the number of transactions whose commit was acknowledged.
  public int committed() {
    return columns.committed;
  }

  /// Returns the number of committed transactions with both an invocation and a completion time.
  /// Real-time order constrains the others partly or not at all.
  public int timed() {
    int timed = 0;
    for (int txn = 0; txn < transactions(); txn++) {
      boolean told = invoked(txn) != NEVER_BEFORE && completed(txn) != NEVER_AFTER;
      timed += told && outcome(txn) == Outcome.COMMITTED ? 1 : 0;
    }
    return timed;
  }

  /// Whether every committed transaction has a commit timestamp from the database.
  public boolean hasTimestamps() {
    return columns.timestamped == columns.committed && columns.committed > 0;
  }

  /// Compares commit timestamps, unsigned; those of transactions without one are zero.
  public int compareTimestamps(int txn, int other) {
    int high = Long.compareUnsigned(columns.timestampHigh[txn], columns.timestampHigh[other]);
    return high != 0
        ? high
        : Long.compareUnsigned(columns.timestampLow[txn], columns.timestampLow[other]);
  }

  /// Whether some transaction names the level that it asked for.
  public boolean hasAskedLevels() {
    return columns.asked.length > 0;
  }

  /// The level that a transaction asked for. Read uncommitted, which promises nothing, if it named
  /// none.
  public Level asked(int txn) {
    return txn < columns.asked.length
        ? Level.weakestFirst().get(columns.asked[txn])
        : Level.READ_UNCOMMITTED;
  }

  public int firstOperation(int txn) {
    return columns.first[txn];
  }

  /// One past the last operation of a transaction.
  public int endOfOperations(int txn) {
    return columns.first[txn + 1];
  }

  public IntStream operationsOf(int txn) {
    return IntStream.range(firstOperation(txn), endOfOperations(txn));
  }

  /// Returns a transaction's writes and appends, in program order.
  public IntStream writesOf(int txn) {
    return operationsOf(txn).filter(operation -> !kind(operation).isRead());
  }

  /// Returns a transaction's writes and appends to one key, in program order.
  public IntStream writesOf(int txn, int key) {
    return writesOf(txn).filter(operation -> key(operation) == key);
  }

  /// The transaction that an operation belongs to.
  public int transactionOf(int operation) {
    return columns.owner[operation];
  }

  public Kind kind(int operation) {
    return Kind.KINDS[columns.kind[operation]];
  }

  public int key(int operation) {
    return columns.key[operation];
  }

  public String keyName(int key) {
    return columns.keys.name(key);
  }

  public boolean isList(int key) {
    return columns.isList(key);
  }

  /// The value written, appended, or read from a register.
  public long value(int operation) {
    return columns.value[operation];
  }

  /// How many elements a list read returned.
  public int length(int operation) {
    long value = columns.value[operation];
    return value >= 0 ? (int) value : columns.oddLists.get((int) ~value).length;
  }

  /// Returns the elements of a list read. Only the first [#length] entries are valid.
  public long[] elements(int operation) {
    long value = columns.value[operation];
    return value >= 0 ? columns.spine(columns.key[operation]) : columns.oddLists.get((int) ~value);
  }

  /// Returns a read's result: the elements of a list, or the single value of a register, which may
  /// be `ABSENT`.
  public List<Long> seen(int operation) {
    if (kind(operation) == Kind.READ_LIST) {
      return Arrays.stream(elements(operation)).limit(length(operation)).boxed().toList();
    }
    boolean empty = value(operation) == ABSENT && isList(key(operation));
    return empty ? List.of() : List.of(value(operation));
  }

  /// Whether some read names the version that it saw.
  public boolean namesVersions() {
    return columns.source.length > 0;
  }

  /// Whether `txn` can be the writer of the version that a register read saw. Always true if the
  /// read has no version timestamp. Otherwise the writer is the one that committed at that
  /// timestamp or, if there is none, any transaction with an unknown timestamp.
  public boolean canHaveWritten(int txn, int read) {
    int source = columns.source.length == 0 ? VersionResolver.UNSPECIFIED : columns.source[read];
    return switch (source) {
      case VersionResolver.UNSPECIFIED -> true;
      case VersionResolver.UNKNOWN -> !columns.hasTimestamp(txn);
      default -> txn == source;
    };
  }

  /// Whether a register read may have seen the initial state: it returned no value or the initial
  /// value, and names no version.
  public boolean canBeInitial(int read) {
    boolean starts = value(read) == initialValue() && !columns.startsEmpty.get(key(read));
    boolean shown = value(read) == ABSENT || starts;
    boolean told = columns.source.length > 0 && columns.source[read] != VersionResolver.UNSPECIFIED;
    return kind(read) == Kind.READ && shown && !told;
  }

  /// Whether a read of a register returned what its own transaction had written there before.
  public boolean isOfOwnWrite(int read) {
    return !isList(key(read))
        && writesOf(transactionOf(read), key(read))
            .takeWhile(write -> write < read)
            .anyMatch(write -> value(write) == value(read));
  }

  /// Returns how many of the values that a read returned were written by other transactions. If the
  /// reader wrote the key earlier, a list should end with the reader's own appends, and a register
  /// should hold the reader's last write. These values are not counted.
  ///
  /// @param must whether to return -1 if the read does not reflect the reader's earlier writes
  public int seenOfOthers(int read, boolean must) {
    var writes = writesOf(transactionOf(read), key(read)).takeWhile(write -> write < read);
    var own = writes.mapToObj(this::value).toList();
    var seen = seen(read);
    int kept = isList(key(read)) ? own.size() : Math.min(1, own.size());
    int others = seen.size() - kept;
    boolean ends =
        others >= 0
            && seen.subList(others, seen.size()).equals(own.subList(own.size() - kept, own.size()));
    return ends ? others : must ? -1 : isOfOwnWrite(read) ? 0 : seen.size();
  }

  /// Whether a list read is stored as a prefix of its key's *spine*, the element array that reads
  /// of the key share. The spine starts as the first list read, and grows with each longer read
  /// that extends it.
  boolean isOnSpine(int operation) {
    return columns.value[operation] >= 0;
  }

  /// Formats a value as it appears in the recording.
  public String valueText(long value) {
    return columns.values.text(value);
  }

  /// Returns the value that an unwritten register may return instead of being absent, or `ABSENT`
  /// if there is none.
  public long initialValue() {
    return columns.initial;
  }

  /// Returns this history with another initial value for registers.
  ///
  /// @throws BadHistory if a scan omits a key that may have been read with that value. The scan
  ///   would pass as a read of the initial state
  public History startingAt(long initial) {
    var started = new History(recorded.startingAt(initial), new TreeSet<>(gaps));
    if (!ranges().isEmpty()) {
      started.refuseOmittedInitialRows();
    }
    return started;
  }

  private void refuseOmittedInitialRows() {
    var initialRows = new TreeMap<String, Integer>();
    IntStream.range(0, operations())
        .filter(op -> value(op) != ABSENT && canBeInitial(op))
        .forEach(op -> initialRows.put(Range.sortKey(keyName(key(op))), key(op)));
    for (var scan : ranges().stream().filter(RangeOperation::isScan).toList()) {
      Set<Integer> returned =
          scan.operations()
              .filter(op -> value(op) != ABSENT)
              .mapToObj(this::key)
              .collect(Collectors.toSet());
      for (int key : initialRows.tailMap(Range.sortKey(scan.range().from())).values()) {
        if (!scan.range().contains(keyName(key))) {
          break;
        }
        if (!returned.contains(key)) {
          throw new BadHistory(
              "--initial does not say whether a scan of %s must return %s: omit it, and record the initial rows as a transaction"
                  .formatted(name(scan.txn()), keyName(key)));
        }
      }
    }
  }

  /// Formats an operation, such as `read(x) = [1, 2]`. Shows only the ends of a long list.
  public String text(int operation) {
    var key = keyName(key(operation));
    var range = rangeOf(operation);
    if (range.isPresent()) {
      return text(range.get()) + (isGap(operation) ? ", without " : ", including ") + key;
    }
    return switch (kind(operation)) {
      case APPEND -> "append(" + key + ", " + valueText(value(operation)) + ")";
      case WRITE -> "write(" + key + ", " + valueText(value(operation)) + ")";
      case READ -> "read(" + key + ") = " + valueText(value(operation));
      case READ_LIST -> "read(" + key + ") = " + listText(operation);
    };
  }

  private String text(RangeOperation range) {
    if (!range.isScan()) {
      return "delete" + range.range();
    }
    int rows = (int) range.operations().filter(op -> value(op) != ABSENT).count();
    var text = new StringJoiner(", ", "scan" + range.range() + " = {", "}");
    range
        .operations()
        .limit(Math.min(rows, SHOWN))
        .forEach(op -> text.add(keyName(key(op)) + ": " + valueText(value(op))));
    return (rows > SHOWN ? text.add("and " + (rows - SHOWN) + " more") : text).toString();
  }

  /// What a transaction did, in program order, with one text for each scan or range deletion.
  public List<String> texts(int txn) {
    var texts = new ArrayList<String>();
    int next = firstOperation(txn);
    for (var range : rangesOf(txn)) {
      IntStream.range(next, range.first()).forEach(op -> texts.add(text(op)));
      texts.add(text(range));
      next = range.end();
    }
    IntStream.range(next, endOfOperations(txn)).forEach(op -> texts.add(text(op)));
    return texts;
  }

  /// How many operations of a transaction `describe` shows, and how much of each.
  private static final int OPERATIONS_SHOWN = 8;

  private static final int CHARACTERS_SHOWN = 110;

  /// Describes a transaction with its session, line and times, to help find it in the recording.
  public String describe(int txn) {
    var place = new StringJoiner(", ", " (", "): ");
    place.add("session " + sessionName(session(txn)));
    if (line(txn) > 0) {
      place.add("line " + line(txn));
    }
    if (invoked(txn) != NEVER_BEFORE) {
      boolean ended = completed(txn) != NEVER_AFTER;
      place.add("from " + invoked(txn) + (ended ? " to " + completed(txn) : " on"));
    }
    if (outcome(txn) != Outcome.COMMITTED) {
      place.add(outcome(txn).name().toLowerCase(Locale.ROOT));
    }
    var done = new StringJoiner("; ");
    var texts = texts(txn);
    for (var text : texts.subList(0, Math.min(OPERATIONS_SHOWN, texts.size()))) {
      boolean whole = text.length() <= CHARACTERS_SHOWN + 10;
      done.add(whole ? text : text.substring(0, CHARACTERS_SHOWN) + " ...");
    }
    if (texts.size() > OPERATIONS_SHOWN) {
      done.add("and " + (texts.size() - OPERATIONS_SHOWN) + " more");
    }
    return name(txn) + place + done;
  }

  private String listText(int operation) {
    return listText(operation, _ -> false);
  }

  /// How many elements are shown at each end of an abbreviated list.
  private static final int SHOWN = 4;

  /// Formats a list. Abbreviates a long one to its ends and the `shown` elements with their
  /// neighbors.
  private String listText(int operation, LongPredicate shown) {
    var elements = elements(operation);
    int length = length(operation);
    var texts = new ArrayList<String>();
    boolean left = false;
    for (int i = 0; i < length; i++) {
      boolean near = length <= 4 * SHOWN || i < SHOWN || i >= length - SHOWN;
      for (int j = Math.max(0, i - 1); !near && j <= Math.min(length - 1, i + 1); j++) {
        near = shown.test(elements[j]);
      }
      if (near) {
        texts.add(valueText(elements[i]));
      } else if (!left) {
        texts.add("...");
      }
      left = !near;
    }
    return texts.toString();
  }

  /// Formats a list read, abbreviated to its ends and the appends of the edge's two transactions.
  String shortText(int operation, Edge edge) {
    var ofBoth = new TreeSet<Long>();
    for (int txn : List.of(edge.from(), edge.to())) {
      for (int op = txn < 0 ? 0 : firstOperation(txn);
          txn >= 0 && op < endOfOperations(txn);
          op++) {
        if (kind(op) == Kind.APPEND && key(op) == key(operation)) {
          ofBoth.add(value(op));
        }
      }
    }
    return "read(" + keyName(key(operation)) + ") = " + listText(operation, ofBoth::contains);
  }

  /// All names of keys, by number.
  public List<String> keyNames() {
    return columns.keys.names();
  }
}
