package meridian.participant.leaderless.model;

import static meridian.participant.leaderless.model.ModelShard.KEYS;
import static meridian.participant.leaderless.model.ModelShard.TXNS;
import static meridian.participant.leaderless.model.ModelShard.has;

/// A log, represented by the state after its last entry. It never changes once it is appended, so
/// logs share their prefixes and arrays, and are compared by identity.
final class ModelLog {
  enum Mode {
    LEADERLESS,
    ENDING,
    LEADER_BASED
  }

  ModelLog before = this;
  int length;

  int prepared;
  int fenced;
  int decided;
  int[] voteTs = new int[TXNS];
  int[] versionTs = new int[KEYS];
  int[] readTs = new int[KEYS];
  int closedTs;

  int claimedIds;

  /// The transactions whose claims include their keys.
  int claimedParts;

  int[] claimSlots = new int[TXNS];
  int claimedTs;
  int claimedTsSlot;
  int claimAllSlot;
  Mode mode = Mode.LEADERLESS;

  /// The slot that began the last period.
  int period = 1;

  /// Returns this log with one more entry, whose effects the caller sets.
  ModelLog next() {
    var next = new ModelLog();
    next.before = this;
    next.length = length + 1;
    next.prepared = prepared;
    next.fenced = fenced;
    next.decided = decided;
    next.voteTs = voteTs;
    next.versionTs = versionTs;
    next.readTs = readTs;
    next.closedTs = closedTs;
    next.claimedIds = claimedIds;
    next.claimedParts = claimedParts;
    next.claimSlots = claimSlots;
    next.claimedTs = claimedTs;
    next.claimedTsSlot = claimedTsSlot;
    next.claimAllSlot = claimAllSlot;
    next.mode = mode;
    next.period = period;

    return next;
  }

  void install(ModelTxn txn, int ts) {
    versionTs = versionTs.clone();
    readTs = readTs.clone();
    for (int key = 0; key < KEYS; key++) {
      if (has(txn.writes, key)) {
        versionTs[key] = ts;
      }
      if (has(txn.reads, key)) {
        readTs[key] = Math.max(readTs[key], ts);
      }
    }
  }

  void releaseClaims() {
    claimedIds = 0;
    claimedParts = 0;
  }

  ModelLog upTo(int slot) {
    ModelLog prefix = this;
    while (prefix.length > slot) {
      prefix = prefix.before;
    }
    return prefix;
  }

  ModelLog commonPrefix(ModelLog other) {
    ModelLog own = upTo(other.length);
    for (ModelLog theirs = other.upTo(length); !own.equals(theirs); theirs = theirs.before) {
      own = own.before;
    }
    return own;
  }

  int voted() {
    return prepared | fenced;
  }

  boolean hasVote(int txn) {
    return has(voted(), txn);
  }

  boolean hasOutcome(int txn) {
    return has(decided | fenced, txn);
  }

  boolean locksOut(ModelTxn txn) {
    return (prepared & ~decided & txn.conflicts) != 0;
  }

  boolean readsHold(ModelTxn txn) {
    for (int key = 0; key < KEYS; key++) {
      boolean differs =
          has(txn.unloggedReads, key)
              ? versionTs[key] != txn.seen[key]
              : versionTs[key] > txn.seen[key];
      if (has(txn.reads, key) && differs) {
        return false;
      }
    }
    return true;
  }

  /// Returns the timestamp that a vote must exceed (rule K1).
  int floor(ModelTxn txn) {
    int floor = 0;
    for (int key = 0; key < KEYS; key++) {
      if (has(txn.reads | txn.writes, key)) {
        floor = Math.max(floor, versionTs[key]);
      }
      if (has(txn.writes, key)) {
        floor = Math.max(floor, readTs[key]);
      }
    }
    return floor;
  }
}
