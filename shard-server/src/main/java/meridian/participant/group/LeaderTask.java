package meridian.participant.group;

import java.util.Optional;
import meridian.entry.LogEntry;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.storage.CorruptRecord;

/// Background work of a shard's leader. To add a task, implement this interface and list the class
/// in `LeaderTerm`.
public interface LeaderTask {
  /// Called once when the term begins. Unlike a constructor, it may append to the log.
  default void start(Effects out) {}

  /// Does a bounded amount of work. It is also called during a handover, when the leader must not
  /// append: see [ReplicatedLog#mayPropose].
  ///
  /// @param clock this node's wall-clock time
  /// @throws CorruptRecord if a stored record is damaged; the replica starts a repair, and still
  ///   runs the other tasks
  void tick(Timestamp clock, Now now, Effects out);

  /// Called after an entry is applied, while the leader's log tail still has its effects.
  ///
  /// @param settled the transaction part that the entry committed or aborted, if any
  default void applied(LogEntry entry, Optional<TxnPart> settled, Effects out) {}
}
