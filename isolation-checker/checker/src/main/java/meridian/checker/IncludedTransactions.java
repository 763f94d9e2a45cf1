package meridian.checker;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Map;

/// Finds the transactions that an execution must include: the committed ones, and those of unknown
/// outcome whose writes an included transaction has read.
///
/// A transaction of unknown outcome whose writes were never read can be omitted without changing
/// the verdict. Removing it from a valid execution invalidates no other transaction's reads or
/// snapshot, and adds no write conflict. So if there is a valid execution with that transaction,
/// there is also one without it.
final class IncludedTransactions {
  private final History history;
  private final Writers writers;
  private final Appenders appenders;
  private final boolean internalReads;
  private final boolean asked;
  private final Map<Integer, Integer> choices;
  private final boolean[] counts;

  /// By included transaction of unknown outcome: the read that proves that it committed. Empty if
  /// all outcomes are known.
  private int[] shownBy = {};

  private final ArrayDeque<Integer> unseen = new ArrayDeque<>();

  /// The values whose possible writers are all included already. A value is identified by the last
  /// operation that wrote it.
  private final BitSet followed = new BitSet();

  private boolean onlyCertain;

  /// By key: how many elements of its longest list read have been examined.
  private int[] seenOfSpine;

  /// @param asked whether to ignore the reads of transactions that requested read uncommitted
  IncludedTransactions(
      History history,
      Writers writers,
      Appenders appenders,
      boolean internalReads,
      boolean asked,
      Map<Integer, Integer> choices) {
    this.history = history;
    this.writers = writers;
    this.appenders = appenders;
    this.internalReads = internalReads;
    this.asked = asked;
    this.choices = choices;
    this.counts = new boolean[history.transactions()];
    this.seenOfSpine = new int[history.keys()];
  }

  /// Like `find`, but a read with several possible writers includes none of them.
  boolean[] findCertain() {
    onlyCertain = true;
    return find();
  }

  boolean[] find() {
    boolean allKnown = true;
    for (int txn = 0; txn < counts.length; txn++) {
      counts[txn] = history.outcome(txn) == Outcome.COMMITTED;
      allKnown &= history.outcome(txn) != Outcome.UNKNOWN;
    }
    if (!allKnown) {
      shownBy = new int[counts.length];
      follow();
    }
    return counts;
  }

  int[] shownBy() {
    return shownBy;
  }

  private void follow() {
    seenOfSpine = new int[history.keys()];
    for (int txn = 0; txn < counts.length; txn++) {
      if (counts[txn]) {
        visitReads(txn);
      }
      while (!unseen.isEmpty()) {
        visitReads(unseen.remove());
      }
    }
  }

  private void visitReads(int txn) {
    if (!HistoryResolver.isTested(history, asked, txn)) {
      return;
    }
    for (int op = history.firstOperation(txn); op < history.endOfOperations(txn); op++) {
      switch (history.kind(op)) {
        case READ -> {
          Integer chosen = choices.get(op);
          if (chosen != null && chosen != Writers.NOBODY) {
            include(history.transactionOf(chosen), op);
          } else if (chosen == null && !isInternal(op) && !(onlyCertain && isAmbiguous(op))) {
            includeWriters(op, history.value(op));
          }
        }
        case READ_LIST -> visitListRead(op);
        case APPEND, WRITE -> {}
      }
    }
  }

  /// Whether a register read returns or contradicts its own transaction's write, and so reveals
  /// nothing about other transactions.
  private boolean isInternal(int read) {
    return history
        .writesOf(history.transactionOf(read))
        .takeWhile(write -> write < read)
        .filter(write -> history.key(write) == history.key(read))
        .anyMatch(write -> internalReads || history.value(write) == history.value(read));
  }

  private void visitListRead(int op) {
    var elements = history.elements(op);
    int key = history.key(op);
    int from = history.isOnSpine(op) ? seenOfSpine[key] : 0;
    int length = appenders.externalLength(op);
    boolean repeated = false;
    for (int i = from; i < length; i++) {
      int write = writers.of(key, elements[i]);
      if (write != Writers.NOBODY && writers.isRepeated(write)) {
        repeated = true;
      } else {
        includeWriters(op, elements[i]);
      }
    }
    if (repeated) {
      appenders.of(op).stream()
          .filter(append -> append != Writers.NOBODY)
          .forEach(append -> include(history.transactionOf(append), op));
    }
    if (history.isOnSpine(op)) {
      seenOfSpine[key] = Math.max(seenOfSpine[key], length);
    }
  }

  private boolean isAmbiguous(int read) {
    int possible = history.canBeInitial(read) ? 1 : 0;
    int op = writers.of(history.key(read), history.value(read));
    for (; op != Writers.NOBODY && possible < 2; op = writers.another(op)) {
      possible += writers.canHaveSeen(read, op) ? 1 : 0;
    }
    return possible > 1;
  }

  private void includeWriters(int read, long value) {
    int op = writers.of(history.key(read), value);
    if (op == Writers.NOBODY || followed.get(op)) {
      return;
    }
    followed.set(op, !history.namesVersions());
    for (; op != Writers.NOBODY; op = writers.another(op)) {
      if (writers.canHaveSeen(read, op)) {
        include(history.transactionOf(op), read);
      }
    }
  }

  private void include(int txn, int read) {
    if (!counts[txn] && history.outcome(txn) == Outcome.UNKNOWN) {
      counts[txn] = true;
      shownBy[txn] = read;
      unseen.add(txn);
    }
  }
}
