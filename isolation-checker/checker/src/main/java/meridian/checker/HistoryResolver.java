package meridian.checker;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Resolves the writer of each read, producing a [ResolvedHistory]. By default it stops at the
/// first read that no write explains, since that violates read committed and all stronger levels.
final class HistoryResolver {
  private final History history;
  private final boolean internalReads;

  /// Whether each transaction is checked at its requested level. Reads at read uncommitted are then
  /// ignored.
  private final boolean asked;

  /// For reads of values that several transactions wrote: the operation to take as their writer.
  private final Map<Integer, Integer> choices;

  private final Writers writers;
  private final Appenders appenders;
  private final ResolvedHistory facts;
  private final ArrayList<ResolvedHistory.AmbiguousRead> ambiguous = new ArrayList<>();
  private long possibleWriters;
  private boolean addsOptional;

  /// Whether to skip ambiguous and unexplained reads instead of stopping. The latter are collected
  /// in `unexplained`, by operation.
  private boolean skipsBadReads;

  private final SortedMap<Integer, Unreadable> unexplained = new TreeMap<>();

  /// For each list key, its reads, each with the number of elements that other transactions
  /// appended. Filled only if `skipsBadReads` is set.
  private final Map<Integer, List<Prefix>> prefixes = new TreeMap<>();

  private record Prefix(int read, int length) {}

  /// For each write operation, its write index in [ResolvedHistory], where a transaction's
  /// operations on one key count as one write.
  private final int[] writeOfOp;

  /// For each key, the most recently visited write operation. That write belongs to the current
  /// transaction if its number is at least that of the transaction's first operation.
  private final int[] own;

  private HistoryResolver(
      History history, boolean internalReads, boolean asked, Map<Integer, Integer> choices) {
    this.history = history;
    this.internalReads = internalReads;
    this.asked = asked;
    this.choices = choices;
    this.writers = new Writers(history);
    this.appenders = new Appenders(history, writers, choices);
    this.facts = new ResolvedHistory(history);
    this.writeOfOp = new int[history.operations()];
    this.own = new int[history.keys()];
  }

  static ResolvedHistory resolve(
      History history, boolean internalReads, boolean asked, Map<Integer, Integer> choices) {
    var resolver = new HistoryResolver(history, internalReads, asked, choices);
    resolver.assignNodes();
    resolver.collectWrites();
    resolver.orderSessions();
    try {
      resolver.chainLists();
      resolver.collectReads();
    } catch (Unexplained e) {
      // Another choice among ambiguous appenders may explain the read.
      if (resolver.appenders.open().isEmpty()) {
        resolver.facts.unreadable = Optional.of(e.read);
      }
      if (resolver.facts.unreadable.isEmpty() || isUncertain(resolver.facts)) {
        resolver.collectAmbiguous();
      }
    }
    resolver.ambiguous.addAll(resolver.appenders.open());
    resolver.facts.ambiguous = resolver.ambiguous;
    return resolver.facts;
  }

  /// Resolves a history without its unexplained reads.
  ///
  /// @param all receives those reads, by operation
  static ResolvedHistory resolveRest(
      History history, boolean internalReads, Map<Integer, Unreadable> all) {
    var resolver = new HistoryResolver(history, internalReads, false, Map.of());
    resolver.skipsBadReads = true;
    resolver.assignNodes();
    resolver.collectWrites();
    resolver.orderSessions();
    resolver.chainLists();
    resolver.collectReads();
    resolver.facts.ambiguous = resolver.appenders.open();
    all.putAll(resolver.unexplained);
    return resolver.facts;
  }

  /// Resolves only what holds regardless of the writers of ambiguous reads. Transactions that may
  /// have committed become optional nodes. Empty if a read is unexplained, or the order of a list
  /// is ambiguous.
  static Optional<ResolvedHistory> resolveCertain(
      History history, boolean internalReads, boolean asked) {
    var resolver = new HistoryResolver(history, internalReads, asked, Map.of());
    resolver.skipsBadReads = true;
    resolver.addsOptional = true;
    resolver.assignNodes();
    resolver.collectWrites();
    resolver.orderSessions();
    resolver.chainLists();
    resolver.collectReads();
    boolean isClear = resolver.unexplained.isEmpty() && resolver.appenders.open().isEmpty();
    return isClear ? Optional.of(resolver.facts) : Optional.empty();
  }

  /// Whether the unexplained read, or the read that it contradicts, belongs to a transaction of
  /// unknown outcome, which may have aborted.
  static boolean isUncertain(ResolvedHistory facts) {
    return facts.unreadable.stream()
        .flatMap(unreadable -> unreadable.reads().stream())
        .map(read -> facts.history.outcome(facts.history.transactionOf(read)))
        .anyMatch(Outcome.UNKNOWN::equals);
  }

  // Assigns a node to each included transaction.

  private void assignNodes() {
    var included =
        new IncludedTransactions(history, writers, appenders, internalReads, asked, choices);
    var counts = skipsBadReads ? included.findCertain() : included.find();
    facts.shownBy = included.shownBy();
    facts.node = new int[history.transactions()];
    facts.txn = new int[history.transactions()];
    for (int txn = 0; txn < history.transactions(); txn++) {
      if (addsOptional && !counts[txn] && canBeOptional(txn)) {
        counts[txn] = true;
        facts.optional.set(txn);
      }
      facts.node[txn] = counts[txn] ? facts.nodes : -1;
      if (counts[txn]) {
        facts.txn[facts.nodes++] = txn;
      }
    }
    facts.txn = Arrays.copyOf(facts.txn, facts.nodes);
  }

  /// Whether the search may choose to include or omit a transaction. It must have an unknown
  /// outcome, write something, and read no list. A list read fixes the order of appends before the
  /// search starts, and the search could not undo that order if it omitted the reader.
  private boolean canBeOptional(int txn) {
    return history.outcome(txn) == Outcome.UNKNOWN
        && history.writesOf(txn).findAny().isPresent()
        && history
            .operationsOf(txn)
            .noneMatch(op -> history.kind(op).isRead() && history.isList(history.key(op)));
  }

  private void collectWrites() {
    int n = facts.nodes;
    facts.writeFirst = new int[n + 1];
    var keys = new IntList();
    var nodes = new IntList();
    Arrays.fill(writeOfOp, -1);
    for (int node = 0; node < n; node++) {
      int txn = facts.txn[node];
      for (int op = history.firstOperation(txn); op < history.endOfOperations(txn); op++) {
        if (Writers.isWrite(history, op) && writers.isLast(op)) {
          writeOfOp[op] = keys.size();
          if (history.value(op) == History.ABSENT && history.rangeOf(op).isPresent()) {
            facts.byRange.set(keys.size());
          }
          keys.add(history.key(op));
          nodes.add(node);
        }
      }
      facts.writeFirst[node + 1] = keys.size();
    }
    facts.writeKey = keys.toArray();
    facts.writeNode = nodes.toArray();
    facts.groupWritesByKey();
  }

  private void orderSessions() {
    facts.before = new int[facts.nodes];
    var last = new int[history.sessions()];
    Arrays.fill(last, -1);
    for (int node = 0; node < facts.nodes; node++) {
      int session = history.session(facts.txn[node]);
      facts.before[node] = last[session];
      if (history.outcome(facts.txn[node]) == Outcome.COMMITTED) {
        last[session] = node;
      }
    }
  }

  // Orders the appends to each list by its longest read. All other reads must be prefixes of that
  // one.

  private void chainLists() {
    facts.chain = new int[history.keys()][];
    Arrays.fill(facts.chain, new int[0]);
    facts.chainIndex = new int[facts.writes()];
    Arrays.fill(facts.chainIndex, -1);
    facts.longestRead = new int[history.keys()];
    Arrays.fill(facts.longestRead, -1);
    facts.readOp = new int[0];
    var longest = new int[history.keys()];
    boundary = new int[history.keys()][];
    Arrays.fill(own, -1);
    forEachRead(
        (node, op) -> {
          if (history.isList(history.key(op))) {
            int length = externalLength(node, op);
            if (skipsBadReads && length > 0) {
              prefixes
                  .computeIfAbsent(history.key(op), _ -> new ArrayList<>())
                  .add(new Prefix(op, length));
            }
            if (length > longest[history.key(op)]) {
              longest[history.key(op)] = length;
              facts.longestRead[history.key(op)] = op;
            }
          }
        });
    for (int key = 0; key < history.keys(); key++) {
      if (skipsBadReads) {
        chainLongestExplained(key);
      } else if (longest[key] > 0) {
        chain(key, longest[key]);
      }
    }
  }

  private void chainLongestExplained(int key) {
    var reads = new ArrayList<>(prefixes.getOrDefault(key, List.of()));
    reads.sort(Comparator.comparingInt(Prefix::length).reversed());
    for (var read : reads) {
      try {
        facts.longestRead[key] = read.read();
        chain(key, read.length());
        return;
      } catch (Unexplained e) {
        unexplained.putIfAbsent(read.read(), e.read);
        for (int i = facts.writesFirst[key]; i < facts.writesFirst[key + 1]; i++) {
          facts.chainIndex[facts.writes[i]] = -1;
        }
      }
    }
  }

  /// `boundary[key][n]` is the write whose last appended element is the `n`th element of the list's
  /// longest read, or -1 if no transaction's appends end there.
  private int[][] boundary = {};

  private void chain(int key, int length) {
    int read = facts.longestRead[key];
    var elements = history.elements(read);
    var ends = new int[length + 1];
    Arrays.fill(ends, -1);
    var chain = new IntList();
    int at = 0;
    while (at < length) {
      int op = listWriter(read, key, elements[at]);
      boolean fits = true;
      if (writers.isRepeated(op)) {
        int fitting = appenders.next(read, at, length, chain.size(), txn -> isChained(txn, key));
        fits = fitting != Writers.NOBODY;
        op = fits ? fitting : op;
      }
      int txn = transactionOf(op);
      for (int i = history.firstOperation(txn); i < history.endOfOperations(txn); i++) {
        if (Writers.isWrite(history, i) && history.key(i) == key) {
          if (at < length && elements[at] == history.value(i)) {
            at++;
          } else {
            boolean cut = at == length;
            throw unexplained(
                read, cut ? Unreadable.Reason.INTERMEDIATE : Unreadable.Reason.SCATTERED, i);
          }
        }
      }
      int write = facts.writeOf(facts.node[txn], key);
      if (facts.chainIndex[write] >= 0 || !fits) {
        throw unexplained(read, Unreadable.Reason.DUPLICATE, op);
      }
      facts.chainIndex[write] = chain.size();
      chain.add(write);
      ends[at] = write;
    }
    facts.chain[key] = chain.toArray();
    boundary[key] = ends;
  }

  private boolean isChained(int txn, int key) {
    int node = facts.node[txn];
    return node >= 0 && facts.chainIndex[facts.writeOf(node, key)] >= 0;
  }

  /// The operation of another transaction that appended an element.
  private int listWriter(int read, int key, long element) {
    int found = appender(read, key, element);
    if (found != Writers.NOBODY) {
      return found;
    }
    int any = writers.of(key, element);
    for (int op = any; op != Writers.NOBODY; op = writers.another(op)) {
      if (transactionOf(op) == transactionOf(read)) {
        var reason = op > read ? Unreadable.Reason.FUTURE : Unreadable.Reason.INTERNAL;
        throw unexplained(read, reason, op);
      }
    }
    throw any < 0
        ? unexplained(read, Unreadable.Reason.NEVER_WRITTEN, writers.ofLookalike(key, element))
        : unexplained(read, Unreadable.Reason.ABORTED, any);
  }

  /// Returns an append of the element that the read could have seen, or [Writers#NOBODY].
  private int appender(int read, int key, long element) {
    int op = writers.of(key, element);
    while (op != Writers.NOBODY && !writers.canHaveSeen(read, op)) {
      op = writers.another(op);
    }
    return op;
  }

  /// Returns how many elements of a list read other transactions appended.
  private int externalLength(int node, int op) {
    if (history.kind(op) == History.Kind.READ) {
      return ownBefore(node, op) < 0 || !internalReads
          ? 0
          : fail(op, Unreadable.Reason.INTERNAL, ownBefore(node, op));
    }
    int length = history.length(op);
    int at = length;
    var elements = history.elements(op);
    for (int i = ownBefore(node, op); i >= history.firstOperation(facts.txn[node]); i--) {
      if (Writers.isWrite(history, i) && history.key(i) == history.key(op)) {
        if (at == 0 || elements[at - 1] != history.value(i)) {
          return internalReads ? fail(op, Unreadable.Reason.INTERNAL, i) : length;
        }
        at--;
      }
    }
    return at;
  }

  // Resolves the writer of every external read.

  private void collectReads() {
    var keys = new IntList();
    var from = new IntList();
    var ops = new IntList();
    facts.readFirst = new int[facts.nodes + 1];
    Arrays.fill(own, -1);
    forEachRead(
        (node, op) -> {
          int key = history.key(op);
          int write = history.isList(key) ? listRead(node, op) : registerRead(node, op);
          if (write != INTERNAL) {
            keys.add(key);
            from.add(write);
            ops.add(op);
            facts.readFirst[node + 1]++;
          }
        });
    for (int node = 0; node < facts.nodes; node++) {
      facts.readFirst[node + 1] += facts.readFirst[node];
    }
    facts.readKey = keys.toArray();
    facts.readFrom = from.toArray();
    facts.readOp = ops.toArray();
  }

  /// Collects all ambiguous reads, without stopping at a read that no write explains. Such a read
  /// is not yet a violation if its transaction has an unknown outcome: under some choice of writers
  /// for the ambiguous reads, that transaction may count as aborted.
  private void collectAmbiguous() {
    ambiguous.clear();
    possibleWriters = 0;
    Arrays.fill(own, -1);
    forEachRead(
        (node, op) -> {
          try {
            if (!history.isList(history.key(op))) {
              registerRead(node, op);
            }
          } catch (Unexplained _) {
            // Skip this unexplained read too.
          }
        });
  }

  /// The write index for a read of the transaction's own write.
  private static final int INTERNAL = -2;

  private int listRead(int node, int op) {
    int key = history.key(op);
    int length = externalLength(node, op);
    if (length == 0) {
      // The read shows at most the transaction's own appends, so the list was empty before.
      return ResolvedHistory.INITIAL;
    }
    int longest = facts.longestRead[key];
    boolean bothOnSpine = history.isOnSpine(op) && history.isOnSpine(longest);
    boolean prefix =
        bothOnSpine
            || Arrays.equals(history.elements(op), 0, length, history.elements(longest), 0, length);
    if (!prefix) {
      for (int i = 0; i < length; i++) {
        listWriter(op, key, history.elements(op)[i]);
      }
      throw unexplained(op, Unreadable.Reason.INCOMPATIBLE, longest);
    }
    int write = boundary[key][length];
    if (write < 0) {
      throw unexplained(op, Unreadable.Reason.INTERMEDIATE, cutAppend(key, longest, length));
    }
    if (facts.writeNode[write] == node) {
      throw unexplained(op, Unreadable.Reason.FUTURE, -1);
    }
    return write;
  }

  private int cutAppend(int key, int read, int length) {
    return writers.of(key, history.elements(read)[length - 1]);
  }

  private int registerRead(int node, int op) {
    int key = history.key(op);
    long value = history.value(op);
    int txn = facts.txn[node];
    for (int i = ownBefore(node, op); i >= history.firstOperation(txn); i--) {
      if (Writers.isWrite(history, i) && history.key(i) == key) {
        if (history.value(i) == value) {
          return INTERNAL;
        }
        if (internalReads) {
          throw unexplained(op, Unreadable.Reason.INTERNAL, i);
        }
      }
    }
    if (history.canBeInitial(op) && writers.of(key, value) == Writers.NOBODY) {
      return ResolvedHistory.INITIAL;
    }
    int writer = registerWriter(op);
    if (writer == OPEN) {
      return INTERNAL;
    }
    return writer == Writers.NOBODY ? ResolvedHistory.INITIAL : writeOfOp[writer];
  }

  /// Marks a read with several possible writers.
  private static final int OPEN = -3;

  /// The operation that a read saw, or NOBODY if it saw the initial state.
  private int registerWriter(int op) {
    var chosen = choices.get(op);
    if (chosen != null && explains(chosen, op)) {
      return chosen;
    }
    // Listing every possible writer of every read takes quadratic time. Once the total exceeds
    // WRITERS_MAX, stop at two candidates per read, which suffices to detect ambiguity.
    boolean listsAll = !skipsBadReads && possibleWriters <= ResolvedHistory.WRITERS_MAX;
    var candidates = new ArrayList<Integer>(1);
    var reason = Unreadable.Reason.NEVER_WRITTEN;
    int evidence = -1;
    if (history.canBeInitial(op)) {
      candidates.add(Writers.NOBODY);
    }
    // Try the key's latest write in recording order first, since most reads saw that one.
    int wrote = writers.of(history.key(op), history.value(op), own[history.key(op)]);
    for (;
        wrote != Writers.NOBODY && (listsAll || candidates.size() < 2);
        wrote = writers.another(wrote)) {
      if (writers.canHaveSeen(op, wrote)) {
        candidates.add(wrote);
      } else {
        reason = whyUnseen(op, wrote);
        evidence = wrote;
      }
    }
    if (candidates.isEmpty()) {
      int shown =
          evidence >= 0 ? evidence : writers.ofLookalike(history.key(op), history.value(op));
      throw unexplained(op, reason, shown);
    }
    if (candidates.size() > 1 && skipsBadReads) {
      return OPEN;
    }
    if (candidates.size() > 1 && listsAll) {
      possibleWriters += candidates.size();
      ambiguous.add(
          new ResolvedHistory.AmbiguousRead(op, candidates.reversed(), op, ResolvedHistory.NONE));
    }
    return candidates.getLast();
  }

  private boolean explains(int write, int read) {
    return write == Writers.NOBODY
        ? history.canBeInitial(read)
        : history.value(write) == history.value(read) && writers.canHaveSeen(read, write);
  }

  private Unreadable.Reason whyUnseen(int read, int write) {
    int txn = transactionOf(write);
    if (txn == transactionOf(read)) {
      return Unreadable.Reason.FUTURE;
    }
    if (history.outcome(txn) == Outcome.ABORTED) {
      return Unreadable.Reason.ABORTED;
    }
    return history.canHaveWritten(txn, read)
        ? Unreadable.Reason.INTERMEDIATE
        : Unreadable.Reason.OTHER_VERSION;
  }

  static boolean isTested(History history, boolean asked, int txn) {
    return !asked || history.asked(txn) != Level.READ_UNCOMMITTED;
  }

  private interface ReadVisitor {
    void read(int node, int op);
  }

  private void forEachRead(ReadVisitor visitor) {
    for (int node = 0; node < facts.nodes; node++) {
      int txn = facts.txn[node];
      boolean tested = isTested(history, asked, txn) && !facts.optional.get(txn);
      for (int op = history.firstOperation(txn); op < history.endOfOperations(txn); op++) {
        if (Writers.isWrite(history, op)) {
          own[history.key(op)] = op;
        } else if (tested && (unexplained.isEmpty() || !unexplained.containsKey(op))) {
          visit(visitor, node, op);
        }
      }
    }
  }

  private void visit(ReadVisitor visitor, int node, int op) {
    try {
      visitor.read(node, op);
    } catch (Unexplained e) {
      if (!skipsBadReads) {
        throw e;
      }
      unexplained.put(op, e.read);
    }
  }

  /// The transaction's last own write to the key before a read, or -1.
  private int ownBefore(int node, int op) {
    int write = own[history.key(op)];
    return write >= history.firstOperation(facts.txn[node]) ? write : -1;
  }

  private int transactionOf(int op) {
    return history.transactionOf(op);
  }

  private static int fail(int op, Unreadable.Reason reason, int other) {
    throw unexplained(op, reason, other);
  }

  private static Unexplained unexplained(int op, Unreadable.Reason reason, int other) {
    return new Unexplained(new Unreadable(op, reason, other));
  }

  /// Unwinds the resolver at an unexplained read. Never escapes from it.
  private static final class Unexplained extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final transient Unreadable read;

    Unexplained(Unreadable read) {
      super(null, null, false, false);
      this.read = read;
    }
  }
}
