package meridian.participant.stage;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// An abstract model of stages on two shards with one key each. A shard is a single process, since
/// its log orders all of its steps. Every request that was once sent may arrive again at any time.
/// The search visits every reachable state.
final class StageModel {
  /// The rules that a search can leave out, to show that each is needed.
  enum Rule {
    ONE_LIFE,
    BLOCKS_AWAIT_WRITERS,
    STAGED_KEYS_ARE_LOCKED,
    VOTE_AWAITS_READERS,
    NOTHING_AWAITS_A_STAGE,
    YOUNGER_STAGE_DIES,
    VOTE_NEEDS_THE_STAGE,
    VOTED_STAGE_HAS_NO_LEASE
  }

  /// `READ` is validated after the read, and `HOLD` is locked before it.
  enum Access {
    READ,
    HOLD,
    WRITE
  }

  /// @param first the shard that a staged transaction visits first
  record Txn(boolean isStaged, List<Access> byShard, int first) {}

  /// What a shard knows of a transaction.
  private enum Part {
    UNKNOWN,
    OPEN,
    DROPPED,
    YES,
    NO,
    DECIDED
  }

  private enum Outcome {
    RUNNING,
    COMMITTED,
    ABORTED
  }

  private static final int UNREAD = -2;

  private static final class State {
    /// For each key, the writer of its applied version, and of its newest committed one.
    int[] applied = {-1, -1};

    int[] committed = {-1, -1};

    /// By transaction: how many shards it has finished with, and how it has ended.
    int[] steps;

    Outcome[] outcomes;

    /// By `2 * transaction + shard`: the writer that it has read, and the shard's record.
    int[] seen;

    Part[] parts;

    /// Whether the shard has the transaction's rows, by the same index.
    boolean[] hasRows;

    State copy() {
      var next = new State();
      next.applied = applied.clone();
      next.committed = committed.clone();
      next.steps = steps.clone();
      next.outcomes = outcomes.clone();
      next.seen = seen.clone();
      next.parts = parts.clone();
      next.hasRows = hasRows.clone();
      return next;
    }

    @Override
    public String toString() {
      return Arrays.deepToString(
          new Object[] {applied, committed, steps, outcomes, seen, parts, hasRows});
    }
  }

  /// The transactions, oldest first.
  private final List<Txn> txns;

  private final Set<Rule> rules;
  private final Set<String> visited = new HashSet<>();
  private final Deque<State> frontier = new ArrayDeque<>();
  private Optional<String> violation = Optional.empty();
  private boolean canProgress;

  StageModel(List<Txn> txns, Set<Rule> rules) {
    this.txns = txns;
    this.rules = rules;
  }

  int states() {
    return visited.size();
  }

  /// Returns a state in which a commit is not strictly serializable or not whole, or a deadlock.
  Optional<String> search() {
    var start = new State();
    int count = txns.size();
    start.steps = new int[count];
    start.outcomes = Collections.nCopies(count, Outcome.RUNNING).toArray(Outcome[]::new);
    start.seen = IntStream.range(0, 2 * count).map(_ -> UNREAD).toArray();
    start.parts = Collections.nCopies(2 * count, Part.UNKNOWN).toArray(Part[]::new);
    start.hasRows = new boolean[2 * count];
    frontier.add(start);
    while (!frontier.isEmpty() && violation.isEmpty()) {
      State state = frontier.removeFirst();
      canProgress = false;
      for (int txn = 0; txn < count; txn++) {
        client(state, txn);
        shard(state, txn, 0);
        shard(state, txn, 1);
      }
      check(
          canProgress || !Arrays.asList(state.outcomes).contains(Outcome.RUNNING),
          "deadlock",
          state);
    }
    return violation;
  }

  private void client(State state, int txn) {
    if (state.outcomes[txn] != Outcome.RUNNING) {
      return;
    }
    List<Part> parts = List.of(state.parts[2 * txn], state.parts[2 * txn + 1]);
    if (parts.contains(Part.NO) || parts.contains(Part.DROPPED)) {
      step(state, next -> next.outcomes[txn] = Outcome.ABORTED);
    }
    if (parts.equals(List.of(Part.YES, Part.YES))) {
      step(state, next -> commit(next, txn));
    }
    if (state.steps[txn] < 2) {
      int shard = (txns.get(txn).first() + state.steps[txn]) % 2;
      int at = 2 * txn + shard;
      boolean isStored = !txns.get(txn).isStaged() || state.parts[at] == Part.OPEN;
      if (state.seen[at] == UNREAD && access(txn, shard) != Access.WRITE) {
        if (access(txn, shard) == Access.READ || isStored) {
          step(state, next -> next.seen[at] = next.applied[shard]);
        }
      } else if (isStored) {
        step(state, next -> next.steps[txn]++);
      }
    }
  }

  /// The last YES lies between a commit's request and its answer. So if all reads are current then,
  /// the order of these instants is a strict serialization.
  private void commit(State state, int txn) {
    state.outcomes[txn] = Outcome.COMMITTED;
    for (int shard = 0; shard < 2; shard++) {
      if (access(txn, shard) == Access.WRITE) {
        state.committed[shard] = txn;
      } else {
        check(state.seen[2 * txn + shard] == state.committed[shard], "a stale read", state);
      }
    }
  }

  private void shard(State state, int txn, int shard) {
    int at = 2 * txn + shard;
    Part part = state.parts[at];
    boolean isStaged = txns.get(txn).isStaged();
    boolean isReached = state.steps[txn] >= (shard + 2 - txns.get(txn).first()) % 2;
    boolean isSent = isReached && (access(txn, shard) != Access.READ || state.seen[at] != UNREAD);
    if (isStaged
        && isSent
        && (part == Part.UNKNOWN || (part == Part.DROPPED && lacks(Rule.ONE_LIFE)))) {
      block(state, txn, shard);
    }
    if (state.steps[txn] == 2 && part.compareTo(Part.YES) < 0) {
      vote(state, txn, shard);
    }
    if (part == Part.YES && state.outcomes[txn] != Outcome.RUNNING) {
      step(state, next -> decide(next, txn, shard));
    }
    if (part == Part.OPEN) {
      // A lease that ends while its client lives does not count as progress.
      boolean before = canProgress;
      step(state, next -> drop(next, at, Part.DROPPED));
      canProgress = before || state.outcomes[txn] != Outcome.RUNNING;
    }
    if (isStaged && part == Part.YES && state.hasRows[at] && lacks(Rule.VOTED_STAGE_HAS_NO_LEASE)) {
      step(state, next -> drop(next, at, Part.YES));
    }
  }

  private static void drop(State state, int at, Part rest) {
    state.parts[at] = rest;
    state.hasRows[at] = false;
  }

  private void block(State state, int txn, int shard) {
    int at = 2 * txn + shard;
    boolean waits = false;
    for (int other : rivals(txn, shard)) {
      Part part = state.parts[2 * other + shard];
      if (part == Part.OPEN && other < txn && !lacks(Rule.YOUNGER_STAGE_DIES)) {
        step(state, next -> next.parts[at] = Part.NO);
        return;
      }
      boolean holds = txns.get(other).isStaged() || access(other, shard) == Access.WRITE;
      waits |=
          part == Part.OPEN || (part == Part.YES && holds && !lacks(Rule.BLOCKS_AWAIT_WRITERS));
    }
    if (!waits) {
      boolean isValid = access(txn, shard) != Access.READ || state.seen[at] == state.applied[shard];
      step(
          state,
          next -> {
            next.parts[at] = isValid ? Part.OPEN : Part.NO;
            next.hasRows[at] = isValid;
          });
    }
  }

  private void vote(State state, int txn, int shard) {
    int at = 2 * txn + shard;
    boolean isStaged = txns.get(txn).isStaged();
    boolean refuses =
        isStaged
            ? state.parts[at] != Part.OPEN && !lacks(Rule.VOTE_NEEDS_THE_STAGE)
            : access(txn, shard) != Access.WRITE && state.seen[at] != state.applied[shard];
    boolean waits = false;
    for (int other : rivals(txn, shard)) {
      Part part = state.parts[2 * other + shard];
      boolean isStage = txns.get(other).isStaged();
      boolean isLocked =
          part == Part.OPEN
              && access(txn, shard) == Access.WRITE
              && !lacks(Rule.STAGED_KEYS_ARE_LOCKED);
      if (isStaged) {
        waits |= part == Part.YES && !isStage && !lacks(Rule.VOTE_AWAITS_READERS);
      } else if (part == Part.YES || isLocked) {
        waits = true;
        refuses |= other < txn || (isStage && !lacks(Rule.NOTHING_AWAITS_A_STAGE));
      }
    }
    if (refuses || !waits) {
      Part vote = refuses ? Part.NO : Part.YES;
      step(state, next -> next.parts[at] = vote);
    }
  }

  private void decide(State state, int txn, int shard) {
    state.parts[2 * txn + shard] = Part.DECIDED;
    if (state.outcomes[txn] == Outcome.COMMITTED && access(txn, shard) == Access.WRITE) {
      check(!txns.get(txn).isStaged() || state.hasRows[2 * txn + shard], "lost rows", state);
      state.applied[shard] = txn;
    }
  }

  /// Returns the other transactions whose access to a shard's key conflicts.
  private int[] rivals(int txn, int shard) {
    return IntStream.range(0, txns.size())
        .filter(other -> other != txn)
        .filter(other -> access(txn, shard) == Access.WRITE || access(other, shard) == Access.WRITE)
        .toArray();
  }

  private Access access(int txn, int shard) {
    return txns.get(txn).byShard().get(shard);
  }

  private boolean lacks(Rule rule) {
    return !rules.contains(rule);
  }

  private void step(State state, Consumer<State> change) {
    State next = state.copy();
    change.accept(next);
    canProgress = true;
    if (visited.add(next.toString())) {
      frontier.add(next);
    }
  }

  private void check(boolean holds, String what, State state) {
    if (!holds && violation.isEmpty()) {
      violation = Optional.of("%s in %s of %s".formatted(what, state, txns));
    }
  }
}
