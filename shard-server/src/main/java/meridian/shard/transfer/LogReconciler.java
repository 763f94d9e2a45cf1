package meridian.shard.transfer;

import java.util.List;
import meridian.entry.Ballot;
import meridian.entry.LogEntry;
import meridian.model.Invariant;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.paxos.Acceptor;
import meridian.paxos.Log;
import meridian.storage.LogWrite;
import meridian.storage.RecoveredLog;
import meridian.storage.ShardMetadata;

/// Reconciles the recovered log with the stored state at startup. The state is flushed before the
/// log is cut, so no crash leaves a gap between them.
public final class LogReconciler {
  private LogReconciler() {}

  /// Returns an acceptor whose log is consistent with the stored state.
  ///
  /// @param tables the metadata of the stored state
  public static Acceptor of(
      ShardId shard, RecoveredLog recovered, ShardMetadata tables, Effects out) {
    long applied = tables.slot();
    Invariant.check(
        recovered.cutThrough() <= applied,
        "%s: the log is cut through slot %s, the state is of slot %s",
        shard,
        recovered.cutThrough(),
        applied);
    Log log = buildLog(recovered, tables);
    if (log.slotLast() < applied || !log.matches(applied, tables.origin())) {
      // The state came from a peer's snapshot, and the log either ends before the state's slot or
      // has a different entry there. In both cases the log has no chosen entry after that slot, so
      // it can be discarded.
      out.write(new LogWrite.Truncate(shard, log.slotFirst()));
      log = new Log(applied, tables.origin(), List.of());
      out.write(new LogWrite.Cut(shard, applied));
    }
    return new Acceptor(shard, recovered.promised(), recovered.logBallot(), log, applied);
  }

  /// Builds the in-memory log. To match entries with peers, the log must know the ballot of the
  /// slot just before its first entry, but the log store does not keep the ballot of the last cut
  /// slot. If the state is as of that slot, its metadata supplies the ballot. Otherwise the first
  /// stored entry of a cut log serves as the preceding slot, and is left out.
  private static Log buildLog(RecoveredLog recovered, ShardMetadata tables) {
    List<LogEntry> entries = recovered.entries();
    long cutThrough = recovered.cutThrough();
    if (cutThrough == tables.slot()) {
      return new Log(cutThrough, tables.origin(), entries);
    }
    return cutThrough == 0 || entries.isEmpty()
        ? new Log(cutThrough, Ballot.ZERO, entries)
        : new Log(cutThrough + 1, entries.getFirst().origin(), entries.subList(1, entries.size()));
  }
}
