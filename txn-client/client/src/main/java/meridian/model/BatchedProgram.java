package meridian.model;

import java.util.List;

/// Internal: one of the programs that make up a transaction. They are run in their order, each on
/// what those before it have left.
///
/// @param txn its own id, under which its client asks how it ended; that of the whole transaction
///   where it is the only one and concerns one shard
/// @param participants the shards that it concerns, which remember how it ended
/// @param code the program with its arguments and keys, as `program.proto` writes them
public record BatchedProgram(TxnId txn, List<ShardId> participants, Value code) {
  public BatchedProgram {
    participants = List.copyOf(participants);
  }
}
