package meridian.model;

import java.util.List;

/// Internal: one program of a batch. The programs run in order, and each sees the writes of earlier
/// ones.
///
/// @param txn the ID with which the client queries the program's outcome. If the program is alone
///   in its batch and accesses one shard, the batch's transaction has this ID too
/// @param participants the shards that it accesses, which retain its outcome
/// @param code the program with its arguments and keys, encoded as in `program.proto`
public record BatchedProgram(TxnId txn, List<ShardId> participants, Value code) {
  public BatchedProgram {
    participants = List.copyOf(participants);
  }
}
