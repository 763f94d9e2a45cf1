package meridian.checker.verifier;

import static meridian.checker.verifier.Verifier.require;

import module java.base;

import meridian.checker.History;
import meridian.checker.Level;
import meridian.checker.Outcome;

/// Searches exhaustively for a linearization of one register. Strictly serializable transactions
/// run one at a time in real-time order, and each reads the register's current value (lemma
/// *states*). A transaction of unknown outcome may be omitted.
///
/// Three shortcuts prune the search without changing its result. A committed read of the current
/// value can go first. Of two eligible transactions with equal operations, the first to complete
/// can go first. A state is skipped if an already visited state differs only in having more
/// transactions of unknown outcome still available.
///
/// @param txns the transactions on the register, in invocation order
record States(History history, int register, List<Integer> txns) {
  /// A state of the search.
  ///
  /// @param open the transactions among the first `next` that are not yet linearized
  /// @param held the register's value; empty before its first write
  private record State(List<Integer> open, int next, List<Long> held) {}

  static States of(Reads reads, int register) {
    var history = reads.history();
    var ops = IntStream.range(0, history.operations()).filter(op -> history.key(op) == register);
    var txns = new ArrayList<>(ops.mapToObj(history::transactionOf).distinct().toList());
    txns.removeIf(txn -> history.outcome(txn) == Outcome.ABORTED);
    txns.sort(Comparator.comparingLong(history::invoked));
    boolean strict = txns.stream().allMatch(txn -> reads.level(txn) == Level.STRICT_SERIALIZABLE);
    require(strict && reads.internal() && !history.isList(register), "not about states");
    return new States(history, register, txns);
  }

  /// Whether a linearization exists. A first pass, which needs far fewer states, lets each
  /// transaction of unknown outcome take effect repeatedly. This admits every valid order and more,
  /// so the exact pass is needed only if the first pass finds an order.
  boolean canOrder() {
    return hasOrder(/* repeats= */ true) && hasOrder(/* repeats= */ false);
  }

  private boolean hasOrder(boolean repeats) {
    var seen = new HashMap<State, List<Set<Integer>>>();
    var todo = new ArrayDeque<>(List.of(admit(Stream.of(), 0, List.of())));
    while (todo.poll() instanceof State(var open, int next, var held)) {
      var due = open.stream().filter(txn -> history.outcome(txn) == Outcome.COMMITTED).toList();
      if (due.isEmpty()) {
        return true;
      }
      var earlier = seen.computeIfAbsent(new State(due, next, held), _ -> new ArrayList<>());
      if (earlier.stream().noneMatch(other -> other.containsAll(open))) {
        earlier.add(Set.copyOf(open));
        var readers = due.stream().filter(txn -> history.writesOf(txn).findAny().isEmpty());
        var first = readers.filter(txn -> run(txn, held).isPresent()).limit(1).toList();
        var tried = new HashSet<List<?>>();
        for (int txn : first.isEmpty() ? open : first) {
          if (tried.add(history.operationsOf(txn).mapToObj(this::effect).toList())) {
            var rest = open.stream().filter(t -> t != txn || (repeats && !due.contains(txn)));
            run(txn, held).ifPresent(after -> todo.add(admit(rest, next, after)));
          }
        }
      }
    }
    return false;
  }

  private List<?> effect(int op) {
    return List.of(history.kind(op), history.key(op), history.value(op), history.canBeInitial(op));
  }

  /// Returns the next search state. Adds to the candidates each transaction that no candidate
  /// precedes in real time, and sorts them by completion.
  private State admit(Stream<Integer> rest, int from, List<Long> held) {
    var open = rest.collect(Collectors.toCollection(ArrayList::new));
    LongPredicate isEarly = time -> open.stream().allMatch(t -> time <= history.completed(t));
    int next = from;
    while (next < txns.size() && isEarly.test(history.invoked(txns.get(next)))) {
      open.add(txns.get(next++));
    }
    open.sort(Comparator.comparingLong(history::completed));
    return new State(open, next, held);
  }

  /// The register's value after `txn`, or empty if one of its reads does not match.
  private Optional<List<Long>> run(int txn, List<Long> before) {
    var held = before;
    for (int op : history.operationsOf(txn).filter(o -> history.key(o) == register).toArray()) {
      boolean read = history.kind(op).isRead();
      boolean shown = held.isEmpty() ? history.canBeInitial(op) : held.contains(history.value(op));
      if (read && !shown) {
        return Optional.empty();
      }
      held = read ? held : List.of(history.value(op));
    }
    return Optional.of(held);
  }
}
