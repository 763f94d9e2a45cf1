package meridian.model;

import java.util.List;

/// The outcome of a transaction attempt, as far as the client can determine it.
public sealed interface Outcome {
  /// The transaction committed atomically and durably.
  ///
  /// @param ts the commit timestamp
  record Committed(Timestamp ts) implements Outcome {}

  /// The transaction was aborted. None of its writes has taken effect or ever will.
  record Aborted(AbortReason reason) implements Outcome {}

  /// The transaction may or may not have committed. It must not be treated as aborted.
  ///
  /// @param token the token with which any client can query the outcome later (rule C6)
  record Unknown(Token token) implements Outcome {}

  /// The information needed to query the outcome of a transaction.
  ///
  /// @param txn the identifier of the attempt
  /// @param participants all participating shards, or an empty list if no coordinator responded to
  ///   the client. The list is never partial, because the outcome is the conjunction of all votes
  ///   (rule C3)
  /// @param anchor a key that the transaction wrote or read, or the start of a range that it read.
  ///   The shard that owns it is a participant and is queried if the participants are unknown. Only
  ///   a final outcome from that shard is conclusive: being prepared there implies nothing about
  ///   the other shards
  record Token(TxnId txn, List<ShardId> participants, Key anchor) {
    public Token {
      participants = List.copyOf(participants);
    }
  }
}
