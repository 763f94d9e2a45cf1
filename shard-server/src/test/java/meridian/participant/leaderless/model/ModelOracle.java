package meridian.participant.leaderless.model;

import static meridian.participant.leaderless.model.ModelShard.KEYS;
import static meridian.participant.leaderless.model.ModelShard.has;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// Knows the chosen log and the true outcomes, and checks every YES against them.
final class ModelOracle {
  static final class Violation extends RuntimeException {
    Violation(String what) {
      super(what);
    }
  }

  ModelLog chosen = new ModelLog();

  /// The effects of all commits, whether or not a log has them.
  final ModelLog committed = new ModelLog();

  private final ModelShard shard;

  /// For each ballot, the length of every replica's log in it.
  private final Map<Integer, int[]> lengths = new HashMap<>();

  private final Map<Integer, Integer> barriers = new HashMap<>();

  ModelOracle(ModelShard shard) {
    this.shard = shard;
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new Violation(otherwise);
    }
  }

  void ballotBegun(int ballot, int barrierSlot) {
    lengths.put(ballot, new int[shard.size]);
    barriers.put(ballot, barrierSlot);
  }

  void accepted(ModelReplica replica) {
    lengths.get(replica.logBallot)[replica.id] = replica.log.length;
    int[] sorted = lengths.get(replica.logBallot).clone();
    Arrays.sort(sorted);
    int length = Math.min(sorted[shard.size - shard.majority], replica.log.length);
    while (length >= barriers.get(replica.logBallot) && chosen.length < length) {
      ModelLog next = replica.log.upTo(chosen.length + 1);
      require(next.before.equals(chosen), "two chosen logs");
      chosen = next;
      shard.txns.forEach(this::checkLastEntry);
    }
  }

  private void checkLastEntry(ModelTxn txn) {
    ModelLog before = chosen.before;
    if (has(chosen.prepared & ~before.prepared, txn.id)) {
      require(!before.locksOut(txn), "two hold one lock in the log");
      require(chosen.voteTs[txn.id] > chosen.closedTs, "YES in the closed past");
      votedYes(txn, chosen.voteTs[txn.id]);
    }
    if (has(chosen.fenced & ~before.fenced, txn.id)) {
      require(txn.yesTs == 0 || txn.isAborted, "both YES and NO");
      txn.isAborted = true;
    }
    if (txn.yesTs != 0 && !txn.isAborted && !has(chosen.prepared, txn.id)) {
      require(txn.yesTs > chosen.closedTs, "a closed timestamp passes a YES that the log lacks");
      require(chosen.mode != ModelLog.Mode.LEADER_BASED, "a period ends without a YES");
    }
  }

  /// Called when a coordinator may count the shard's YES.
  void votedYes(ModelTxn txn, int ts) {
    if (txn.yesTs != 0) {
      require(txn.yesTs == ts || txn.isAborted, "YES at two timestamps");
      return;
    }
    txn.yesTs = ts;
    if (txn.isAborted) {
      return;
    }
    require(ts > chosen.closedTs, "YES in the closed past");
    for (ModelTxn other : shard.txns) {
      require(!has(txn.conflicts, other.id) || !other.holdsLocks(), "two hold one lock");
    }
    for (int key = 0; key < KEYS; key++) {
      require(
          !has(txn.reads, key) || txn.seen[key] == committed.versionTs[key], "YES on a stale read");
    }
    require(ts > committed.floor(txn), "timestamps against the order of conflicts");
    if (txn.isOnePhase) {
      commit(txn);
    }
  }

  /// Commits a transaction, whose timestamp another shard may have raised.
  void commit(ModelTxn txn) {
    txn.isCommitted = true;
    txn.commitTs = txn.yesTs + (txn.isOnePhase ? 0 : shard.random.nextInt(2));
    shard.trace("commit", txn.id, txn.commitTs);
    committed.install(txn, txn.commitTs);
  }

  void checkEnd() {
    shard.txns.forEach(txn -> require(!txn.isBegun || chosen.hasOutcome(txn.id), "no progress"));
    shard.running().forEach(replica -> require(replica.voter.voted() == 0, "a vote stays"));
    require(Arrays.equals(chosen.versionTs, committed.versionTs), "a commit is lost");
  }
}
