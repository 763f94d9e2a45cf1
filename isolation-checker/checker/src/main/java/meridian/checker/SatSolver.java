package meridian.checker;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/// A small SAT solver with conflict-driven clause learning (Marques-Silva and Sakallah, "GRASP",
/// 1999; two watched literals as in Moskewicz et al., "Chaff", 2001). A `Theory` interprets the
/// literals and may reject an assignment.
///
/// A literal is twice its variable, plus one if negated. Every learned clause records its
/// antecedents, so that the final proof contains only the clauses that it needs.
final class SatSolver {
  /// Interprets literals and rejects inconsistent assignments.
  interface Theory {
    /// Asserts a literal. Returns an empty array on success, or else a conflict clause whose
    /// literals are all false.
    int[] assertTrue(int literal);

    /// Forgets the literals that were made true after the first `count` ones.
    void backtrack(int count);

    /// Returns the literal to try first: the one that agrees with the theory's current state.
    int preferred(int variable);
  }

  private static final byte UNSET = -1;
  private static final int CONFLICTS_PER_STEP = 200;

  private final Theory theory;

  final List<int[]> clauses = new ArrayList<>();

  /// By clause: the clauses that it follows from; empty for those that were given.
  final List<int[]> origins = new ArrayList<>();

  /// By clause: where its last watch was found. The next search resumes there, which avoids
  /// quadratic cost on long clauses (Gent, JAIR 2013).
  private final IntList lastWatched = new IntList();

  private IntList[] watches = new IntList[16];
  private byte[] value = new byte[8];
  private int[] reason = new int[8];
  private int[] depth = new int[8];
  private boolean[] marked = new boolean[8];
  private int variables;

  private final IntList trail = new IntList();
  private final IntList decisions = new IntList();
  private int propagated;
  private int asserted;
  long conflicts;

  SatSolver(Theory theory) {
    this.theory = theory;
  }

  int addVariable() {
    int variable = variables++;
    if (variable == value.length) {
      value = Arrays.copyOf(value, 2 * variable);
      reason = Arrays.copyOf(reason, 2 * variable);
      depth = Arrays.copyOf(depth, 2 * variable);
      marked = Arrays.copyOf(marked, 2 * variable);
      watches = Arrays.copyOf(watches, 4 * variable);
    }
    value[variable] = UNSET;
    watches[2 * variable] = new IntList();
    watches[2 * variable + 1] = new IntList();
    open.add(variable);
    return variable;
  }

  /// A stack of all unassigned variables, possibly with duplicates and assigned ones. The variable
  /// most recently in a conflict is decided next, since it is likely to be in the next conflict.
  private final IntList open = new IntList();

  /// Adds a clause, and backtracks to decision level 0.
  void add(int[] clause) {
    backtrack(0);
    store(clause.clone(), new int[0]);
  }

  /// The index of the first clause not yet checked.
  private int unchecked;

  private final IntList involved = new IntList();

  /// Assigns all variables. Returns -1 on success, -2 if the budget ran out, or the index of the
  /// empty clause if the clauses are unsatisfiable.
  ///
  /// @param progress periodically receives the number of conflicts
  int solve(long budget, LongConsumer progress) {
    int conflict = unchecked < clauses.size() ? checkNew() : propagate();
    while (true) {
      if (conflict >= 0) {
        conflicts++;
        if (conflicts % CONFLICTS_PER_STEP == 0) {
          progress.accept(conflicts);
        }
        if (decisions.isEmpty()) {
          return storeEmpty(conflict);
        }
        if (conflicts > budget) {
          return -2;
        }
        conflict = learn(conflict);
      } else if (conflict == -1) {
        int variable = nextOpen();
        if (variable < 0) {
          return -1;
        }
        decisions.add(trail.size());
        assign(theory.preferred(variable), -1);
        conflict = propagate();
      }
    }
  }

  /// Propagates the clauses added since the last call.
  private int checkNew() {
    for (; unchecked < clauses.size(); unchecked++) {
      int unset = -1;
      int count = 0;
      boolean satisfied = false;
      for (int literal : clauses.get(unchecked)) {
        satisfied |= isTrue(literal);
        if (value[literal >> 1] == UNSET) {
          unset = literal;
          count++;
        }
      }
      if (!satisfied && count == 0) {
        return unchecked;
      }
      if (!satisfied && count == 1) {
        assign(unset, unchecked);
      }
    }
    return propagate();
  }

  private int nextOpen() {
    while (!open.isEmpty()) {
      int variable = open.removeLast();
      if (value[variable] == UNSET) {
        return variable;
      }
    }
    return -1;
  }

  private boolean isFalse(int literal) {
    return value[literal >> 1] == ((literal & 1) == 0 ? 0 : 1);
  }

  boolean isTrue(int literal) {
    return value[literal >> 1] == ((literal & 1) == 0 ? 1 : 0);
  }

  private void assign(int literal, int because) {
    int variable = literal >> 1;
    value[variable] = (byte) ((literal & 1) == 0 ? 1 : 0);
    reason[variable] = because;
    depth[variable] = because < 0 ? decisions.size() : depthOfOthers(because, literal);
    trail.add(literal);
  }

  /// Returns the highest decision level among the clause's other literals.
  private int depthOfOthers(int clause, int conclusion) {
    int deepest = 0;
    for (int literal : clauses.get(clause)) {
      if (literal != conclusion) {
        deepest = Math.max(deepest, depth[literal >> 1]);
      }
    }
    return deepest;
  }

  /// Runs unit and theory propagation. Returns the index of a conflict clause, or -1.
  private int propagate() {
    while (propagated < trail.size() || asserted < trail.size()) {
      if (propagated < trail.size()) {
        int conflict = visitWatches(trail.get(propagated++) ^ 1);
        if (conflict >= 0) {
          return conflict;
        }
      } else {
        var refusal = theory.assertTrue(trail.get(asserted));
        if (refusal.length > 0) {
          return store(refusal, new int[0]);
        }
        asserted++;
      }
    }
    return -1;
  }

  private int visitWatches(int falsified) {
    var watching = watches[falsified];
    int kept = 0;
    int conflict = -1;
    for (int i = 0; i < watching.size(); i++) {
      int id = watching.get(i);
      if (conflict >= 0 || !moveWatch(id, falsified)) {
        watching.set(kept++, id);
        if (conflict < 0) {
          int first = clauses.get(id)[0];
          if (isFalse(first)) {
            conflict = id;
          } else if (!isTrue(first)) {
            assign(first, id);
          }
        }
      }
    }
    watching.truncate(kept);
    return conflict;
  }

  /// Finds another literal to watch. Leaves the other watched literal in front.
  private boolean moveWatch(int id, int falsified) {
    var clause = clauses.get(id);
    if (clause[0] == falsified) {
      clause[0] = clause[1];
      clause[1] = falsified;
    }
    if (isTrue(clause[0])) {
      return false;
    }
    int i = lastWatched.get(id);
    for (int left = clause.length - 2; left > 0; left--) {
      i = i + 1 < clause.length ? i + 1 : 2;
      if (!isFalse(clause[i])) {
        lastWatched.set(id, i);
        clause[1] = clause[i];
        clause[i] = falsified;
        watches[clause[1]].add(id);
        return true;
      }
    }
    return false;
  }

  /// Stores a clause. Watches its two most recently assigned literals, so that no propagation is
  /// missed after backtracking.
  private int store(int[] clause, int[] from) {
    for (int place = 0; place < Math.min(2, clause.length); place++) {
      for (int i = place + 1; i < clause.length; i++) {
        if (recency(clause[i]) > recency(clause[place])) {
          int swapped = clause[place];
          clause[place] = clause[i];
          clause[i] = swapped;
        }
      }
    }
    int id = clauses.size();
    clauses.add(clause);
    origins.add(from);
    lastWatched.add(1);
    if (clause.length > 1) {
      watches[clause[0]].add(id);
      watches[clause[1]].add(id);
    }
    return id;
  }

  /// Rebuilds the stack of unassigned variables once it is large, so that it does not grow with the
  /// number of conflicts.
  private void compactOpen() {
    if (open.size() > 8 * variables + 1000) {
      open.truncate(0);
      for (int variable = 0; variable < variables; variable++) {
        if (value[variable] == UNSET) {
          open.add(variable);
        }
      }
    }
  }

  private int recency(int literal) {
    return value[literal >> 1] == UNSET ? Integer.MAX_VALUE : depth[literal >> 1];
  }

  /// Learns a clause from a conflict, backtracks until it is a unit clause, and propagates it.
  private int learn(int conflict) {
    // A theory's conflict clause may have no literal at the current level, so backtrack first.
    int deepest = 0;
    for (int literal : clauses.get(conflict)) {
      deepest = Math.max(deepest, depth[literal >> 1]);
    }
    if (deepest == 0) {
      backtrack(0);
      return conflict;
    }
    backtrack(deepest);
    var learned = new IntList();
    learned.add(0);
    var from = new IntList();
    int unresolved = 0;
    int at = trail.size();
    int literal = -1;
    int clause = conflict;
    do {
      from.add(clause);
      for (int other : clauses.get(clause)) {
        int variable = other >> 1;
        if (other != literal && !marked[variable]) {
          marked[variable] = true;
          involved.add(variable);
          if (depth[variable] == decisions.size()) {
            unresolved++;
          } else if (depth[variable] > 0) {
            learned.add(other);
          } else {
            explainFixed(variable, from);
          }
        }
      }
      do {
        literal = trail.get(--at);
      } while (!marked[literal >> 1] || depth[literal >> 1] < decisions.size());
      clause = reason[literal >> 1];
      unresolved--;
    } while (unresolved > 0);
    learned.set(0, literal ^ 1);
    return conclude(learned.toArray(), from.toArray());
  }

  /// The longest backjump, in decision levels. After a longer one, the solver might have to repeat
  /// thousands of unrelated decisions, so it undoes only the last decision instead (Nadel and
  /// Ryvchin, "Chronological backtracking", SAT 2018). As a result, the trail of assigned literals
  /// is not sorted by decision level.
  private static final int BACKJUMP_MAX = 100;

  private int conclude(int[] clause, int[] from) {
    Arrays.fill(marked, 0, variables, false);
    int back = 0;
    for (int i = 1; i < clause.length; i++) {
      back = Math.max(back, depth[clause[i] >> 1]);
    }
    backtrack(decisions.size() - back > BACKJUMP_MAX ? decisions.size() - 1 : back);
    compactOpen();
    while (!involved.isEmpty()) {
      open.add(involved.removeLast());
    }
    int conclusion = clause[0];
    int id = store(clause, from);
    assign(conclusion, id);
    return propagate();
  }

  /// Adds to `from` the clauses that imply a variable's value at decision level 0.
  private void explainFixed(int variable, IntList from) {
    var todo = new IntList();
    todo.add(variable);
    while (!todo.isEmpty()) {
      int because = reason[todo.removeLast()];
      from.add(because);
      for (int literal : clauses.get(because)) {
        if (!marked[literal >> 1]) {
          marked[literal >> 1] = true;
          todo.add(literal >> 1);
        }
      }
    }
  }

  private int storeEmpty(int conflict) {
    if (clauses.get(conflict).length == 0) {
      return conflict;
    }
    var from = new IntList();
    from.add(conflict);
    Arrays.fill(marked, 0, variables, false);
    for (int literal : clauses.get(conflict)) {
      if (!marked[literal >> 1]) {
        marked[literal >> 1] = true;
        lastWatched.add(1);
        explainFixed(literal >> 1, from);
      }
    }
    clauses.add(new int[0]);
    origins.add(from.toArray());
    return clauses.size() - 1;
  }

  /// Returns, for each clause up to `conclusion`, whether the derivation of `conclusion` uses it.
  boolean[] neededFor(int conclusion) {
    var needed = new boolean[conclusion + 1];
    needed[conclusion] = true;
    for (int id = conclusion; id >= 0; id--) {
      if (needed[id]) {
        for (int origin : origins.get(id)) {
          needed[origin] = true;
        }
      }
    }
    return needed;
  }

  private void backtrack(int toDepth) {
    if (decisions.size() <= toDepth) {
      return;
    }
    int size = decisions.get(toDepth);
    for (int i = trail.size() - 1; i >= size; i--) {
      int variable = trail.get(i) >> 1;
      if (depth[variable] > toDepth) {
        value[variable] = UNSET;
        open.add(variable);
      }
    }
    int kept = size;
    for (int i = size; i < trail.size(); i++) {
      int literal = trail.get(i);
      if (value[literal >> 1] != UNSET) {
        trail.set(kept++, literal);
      }
    }
    trail.truncate(kept);
    decisions.truncate(toDepth);
    propagated = Math.min(propagated, size);
    asserted = Math.min(asserted, size);
    theory.backtrack(asserted);
  }
}
