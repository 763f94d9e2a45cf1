package meridian.checker;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/// Determines which transactions appended the elements of a list. Clients retry after an unknown
/// outcome, so several transactions may have appended the same element.
///
/// The *place* of a transaction in a list is the number of transactions that appended before it. If
/// several transactions could occupy a place, the search chooses among them as it does among the
/// possible writers of a register read. Such choices are keyed by operation number, so each place
/// gets an ID above all operation numbers.
public final class Appenders {
  private final History history;
  private final Writers writers;

  /// Maps the ID of an ambiguous list position to the first append of the transaction chosen for
  /// it.
  private final Map<Integer, Integer> choices;

  /// The ambiguous list positions whose appender is not yet chosen, each with its candidates, the
  /// most likely last.
  private final Map<Integer, ResolvedHistory.AmbiguousRead> open = new TreeMap<>();

  public Appenders(History history, Writers writers, Map<Integer, Integer> choices) {
    this.history = history;
    this.writers = writers;
    this.choices = choices;
  }

  List<ResolvedHistory.AmbiguousRead> open() {
    return List.copyOf(open.values());
  }

  /// Returns the length of a list read without the reader's own appends, or the full length if the
  /// list does not end with them.
  public int externalLength(int read) {
    int length = history.length(read);
    int at = length;
    for (int op = read - 1; op >= history.firstOperation(history.transactionOf(read)); op--) {
      if (Writers.isWrite(history, op) && history.key(op) == history.key(read)) {
        if (at == 0 || history.elements(read)[at - 1] != history.value(op)) {
          return length;
        }
        at--;
      }
    }
    return at;
  }

  /// Returns the first append of each transaction that a read shows, in list order. Ends with
  /// [Writers#NOBODY] where no transaction's complete appends match.
  public List<Integer> of(int read) {
    var shown = new ArrayList<Integer>();
    var used = new HashSet<Integer>();
    int length = externalLength(read);
    for (int at = 0, place = 0; at < length; place++) {
      int op = next(read, at, length, place, used::contains);
      shown.add(op);
      if (op == Writers.NOBODY) {
        return shown;
      }
      used.add(history.transactionOf(op));
      at += appends(op);
    }
    return shown;
  }

  /// Whether a list position has several candidate appenders and none has been chosen.
  public boolean isOpen(int key, int place) {
    return open.containsKey(writers.place(key, place));
  }

  /// Returns the first append of the transaction at a place, or [Writers#NOBODY] if no
  /// transaction's complete appends match there.
  ///
  /// @param at the list index at which its appends begin
  /// @param used the transactions at earlier places
  int next(int read, int at, int length, int place, IntPredicate used) {
    int key = history.key(read);
    var fitting = new ArrayList<Integer>(1);
    int op = writers.of(key, history.elements(read)[at]);
    for (; op != Writers.NOBODY; op = writers.another(op)) {
      boolean fits = writers.canHaveSeen(read, op) && fits(op, history.elements(read), at, length);
      if (fits && !used.test(history.transactionOf(op))) {
        fitting.add(op);
      }
    }
    if (fitting.size() < 2) {
      return fitting.isEmpty() ? Writers.NOBODY : fitting.getFirst();
    }
    int question = writers.place(key, place);
    Integer chosen = choices.get(question);
    if (chosen != null) {
      return fitting.contains(chosen) ? chosen : Writers.NOBODY;
    }
    int likely = likely(fitting, read, at, length);
    fitting.remove(Integer.valueOf(likely));
    fitting.add(likely);
    boolean sure = history.outcome(history.transactionOf(read)) == Outcome.COMMITTED;
    if (sure || !open.containsKey(question)) {
      open.put(question, new ResolvedHistory.AmbiguousRead(question, fitting, read, place));
    }
    return likely;
  }

  /// Whether `first` is its transaction's first append to the key, and all those appends appear in
  /// `elements` starting at `from`.
  private boolean fits(int first, long[] elements, int from, int length) {
    int at = from;
    int txn = history.transactionOf(first);
    for (int op = history.firstOperation(txn); op < history.endOfOperations(txn); op++) {
      if (Writers.isWrite(history, op) && history.key(op) == history.key(first)) {
        if (op < first || at == length || elements[at] != history.value(op)) {
          return false;
        }
        at++;
      }
    }
    return true;
  }

  private int appends(int first) {
    int appends = 0;
    int txn = history.transactionOf(first);
    for (int op = first; op < history.endOfOperations(txn); op++) {
      appends += Writers.isWrite(history, op) && history.key(op) == history.key(first) ? 1 : 0;
    }
    return appends;
  }

  /// Guesses which of the `fitting` appends produced the list element at index `at`. Considers only
  /// committed appends if there are enough of them to explain all remaining copies of the element.
  /// Avoids a transaction that saw index `at` already filled before it appended. Of the remaining
  /// candidates, returns the one whose transaction was invoked first.
  private int likely(List<Integer> fitting, int read, int at, int length) {
    long element = history.elements(read)[at];
    int room = 0;
    for (int i = at; i < length; i++) {
      room += history.elements(read)[i] == element ? 1 : 0;
    }
    var sure =
        fitting.stream()
            .filter(op -> history.outcome(history.transactionOf(op)) == Outcome.COMMITTED)
            .toList();
    var from = sure.isEmpty() || room > sure.size() ? fitting : sure;
    var blind = from.stream().filter(op -> !sawMore(op, at)).toList();
    return (blind.isEmpty() ? from : blind)
        .stream()
            .min(
                (one, other) ->
                    Long.compare(
                        history.invoked(history.transactionOf(one)),
                        history.invoked(history.transactionOf(other))))
            .orElseThrow();
  }

  private boolean sawMore(int append, int at) {
    for (int op = history.firstOperation(history.transactionOf(append)); op < append; op++) {
      boolean list = history.kind(op) == History.Kind.READ_LIST;
      if (list && history.key(op) == history.key(append) && history.length(op) > at) {
        return true;
      }
    }
    return false;
  }
}
