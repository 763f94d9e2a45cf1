package meridian.participant.leaderless.model;

import static meridian.participant.leaderless.model.ModelShard.KEYS;

/// A transaction, with the intentions of its coordinator and its true outcome.
final class ModelTxn {
  final int id;
  final int bit;
  int reads;
  int writes;

  /// The other transactions that conflict with this one.
  int conflicts;

  /// The timestamp of the version that it has read of each key.
  final int[] seen = new int[KEYS];

  /// The keys that it has read from commits that the replica had not applied.
  int unloggedReads;

  /// Whether it has no other shard, so that the YES commits it.
  boolean isOnePhase;

  int proposedTs;
  boolean isBegun;
  boolean wantsLeader;
  boolean wantsFence;

  /// The timestamp of the shard's YES, or 0.
  int yesTs;

  int commitTs;
  boolean isCommitted;
  boolean isAborted;

  ModelTxn(int id) {
    this.id = id;
    this.bit = 1 << id;
  }

  boolean isOver() {
    return isAborted || isCommitted;
  }

  boolean holdsLocks() {
    return yesTs != 0 && !isOver();
  }

  boolean writesKeyOf(ModelTxn other) {
    return (writes & (other.reads | other.writes)) != 0;
  }
}
