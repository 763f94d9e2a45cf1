package meridian.checker.verifier;

import static meridian.checker.verifier.Verifier.require;

import module java.base;

import meridian.checker.History;
import meridian.checker.Level;
import meridian.checker.Outcome;

/// Finds the writers of reads. The lemmas cited here are listed in `docs/checker/reference.md`.
///
/// @param writes a cache of the operations on each key
/// @param chosen the assumed writer of each ambiguous read
/// @param counts the transactions taken as committed: those of the execution being checked or, in a
///   refutation, those that every passing execution must contain
record Reads(
    History history,
    IntFunction<Level> asks,
    boolean internal,
    Map<Integer, int[]> writes,
    Map<Long, Integer> chosen,
    BitSet counts) {
  /// The transaction number of the initial state.
  static final int INITIAL = -1;

  static Reads of(History history, boolean internal) {
    var all = IntStream.range(0, history.transactions());
    var committed = all.filter(txn -> history.outcome(txn) == Outcome.COMMITTED);
    var sure = committed.collect(BitSet::new, BitSet::set, BitSet::or);
    return new Reads(history, _ -> Level.READ_COMMITTED, internal, new HashMap<>(), Map.of(), sure);
  }

  /// Returns a copy with the given levels and additional choices of writers, which are assumed to
  /// have committed.
  Reads with(IntFunction<Level> levels, Map<Long, Integer> answers) {
    var all = new HashMap<>(chosen);
    all.putAll(answers);
    var counting = (BitSet) counts.clone();
    answers.values().stream().filter(txn -> txn != INITIAL).forEach(counting::set);
    return new Reads(history, levels, internal, writes, all, counting);
  }

  /// Returns the map key under which `chosen` stores a read's assumed writer. Each register read
  /// has its own entry. All reads of a list share one entry per list position, because they must
  /// agree on which transaction appended there.
  long question(int op, int place) {
    return history.isList(history.key(op)) ? (1L + history.key(op)) << 32 | place : op;
  }

  /// A transaction's visible writes to a key: all appends, or the last write.
  List<Long> shown(int txn, int key) {
    var all = history.writesOf(txn, key).mapToObj(history::value).toList();
    int from = history.isList(key) ? 0 : Math.max(0, all.size() - 1);
    return history.outcome(txn) == Outcome.ABORTED ? List.of() : all.subList(from, all.size());
  }

  Level level(int txn) {
    return asks.apply(txn);
  }

  boolean isTested(int op) {
    int txn = history.transactionOf(op);
    return history.kind(op).isRead() && counts.get(txn) && level(txn) != Level.READ_UNCOMMITTED;
  }

  /// Returns the transactions that could have written the first value in `seen`. A writer must
  /// match the value and any version that the read recorded. An absent or initial value may also
  /// come from the initial state (lemma *candidates*).
  private Set<Integer> candidates(int op, List<Long> seen, int place) {
    int key = history.key(op);
    var all = IntStream.range(0, history.operations()).filter(write -> history.key(write) == key);
    var found = new TreeSet<Integer>(history.canBeInitial(op) ? Set.of(INITIAL) : Set.of());
    for (int write : writes.computeIfAbsent(key, _ -> all.toArray())) {
      if (history.value(write) == seen.getFirst()
          && isSeen(history.transactionOf(write), op, seen)) {
        found.add(history.transactionOf(write));
      }
    }
    found.removeIf(txn -> !txn.equals(chosen.getOrDefault(question(op, place), txn)));
    return found;
  }

  /// Whether `seen` begins with all of another transaction's visible writes to the key, which must
  /// appear atomically.
  private boolean isSeen(int txn, int op, List<Long> seen) {
    var whole = shown(txn, history.key(op));
    boolean other = txn != history.transactionOf(op) && history.canHaveWritten(txn, op);
    return other && !whole.isEmpty() && Collections.indexOfSubList(seen, whole) == 0;
  }

  /// Marks a checked read's only possible writer as committed, since every execution must contain
  /// that writer (lemma *counts*).
  void count(int op) {
    var sure = sources(op).stream().filter(possible -> possible.size() == 1);
    sure.flatMap(Set::stream).filter(txn -> txn != INITIAL).forEach(counts::set);
  }

  /// Lemma *sources*: the possible writers at each position of a read, excluding the reader. An
  /// empty set means that no write explains the read.
  List<Set<Integer>> sources(int op) {
    require(isTested(op), op + " proves nothing");
    int others = history.seenOfOthers(op, internal);
    var sources = new ArrayList<>(others < 0 ? List.of(Set.<Integer>of()) : List.of());
    for (int at = 0; at < others; ) {
      var rest = history.seen(op).subList(at, others);
      var possible = candidates(op, rest, sources.size());
      possible.removeIf(txn -> sources.contains(Set.of(txn)));
      var txns = possible.stream().filter(txn -> txn != INITIAL);
      var lengths = txns.map(txn -> shown(txn, history.key(op)).size()).distinct().toList();
      require(lengths.size() < 2, op + " leaves open how much was appended");
      sources.add(possible);
      at += lengths.isEmpty() ? rest.size() : lengths.getFirst();
    }
    return sources;
  }
}
