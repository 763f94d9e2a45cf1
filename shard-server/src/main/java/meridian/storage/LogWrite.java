package meridian.storage;

import java.util.Optional;
import meridian.log.Ballot;
import meridian.log.Configuration;
import meridian.log.LogEntry;
import meridian.log.Tentative;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;

/// One change of a node's log. A batch of them is durable whole or not at all.
public sealed interface LogWrite {
  /// Puts an entry into its slot, just after the last one of the shard's log.
  record Append(ShardId shard, LogEntry entry) implements LogWrite {}

  /// Drops every entry at or after a slot, to make room for another ballot's log (rule P5).
  record Truncate(ShardId shard, long slotFrom) implements LogWrite {}

  /// Drops every entry at or before a slot, which the state store holds the effect of. If the log
  /// ended before the slot, it goes on just after it.
  ///
  /// @param archiveFrom cut entries from this slot on are to stay in the [LogArchive]; it is not
  ///   stored, so a start finds them cut like all others
  /// @param bytes about the size of the entries that this write adds to the archive
  record Cut(ShardId shard, long slotThrough, long archiveFrom, long bytes) implements LogWrite {
    /// Leaves nothing in the shard's archive.
    public Cut(ShardId shard, long slotThrough) {
      this(shard, slotThrough, Long.MAX_VALUE, 0);
    }
  }

  /// What was promised, and whose log this is.
  record Ballots(ShardId shard, Ballot promised, Ballot logBallot) implements LogWrite {}

  /// Who the members are now; it is kept with the ballots, and never taken back.
  record Configured(ShardId shard, Configuration configuration) implements LogWrite {}

  /// The replica is no member any more and has gone. All that is left is what it has promised, so
  /// that it never votes again where it has voted (rule N7).
  record Left(ShardId shard, Ballot promised) implements LogWrite {}

  /// What was voted for in a former life of this replica went with its disk.
  record Lost(ShardId shard) implements LogWrite {}

  /// The log holds again all that was voted for: it ends no earlier than a leader's log did after
  /// the damage was found (see [RecoveredLog]). Until this is written, every start finds the damage
  /// again.
  record Repaired(ShardId shard) implements LogWrite {}

  /// A vote on the fast path (rule E4). A shard holds one of a transaction at most.
  record Vote(ShardId shard, Tentative tentative) implements LogWrite {}

  /// A vote on the fast path has done its work (rule P3).
  record VoteDropped(ShardId shard, TxnId txn) implements LogWrite {}

  /// Stores a named record of a federated server, or deletes it if there is no content. Only a
  /// record store accepts it.
  record Put(Key name, Optional<byte[]> content) implements LogWrite {
    public long sizeBytes() {
      return (long) name.size() + content.map(bytes -> bytes.length).orElse(0);
    }
  }

  /// No clock reading above this one was ever given out (rule K4).
  record ClockBound(Timestamp bound) implements LogWrite {}
}
