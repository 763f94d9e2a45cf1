package meridian.storage;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import meridian.model.ShardId;

/// Selects the log cuts (prefix truncations) that may be committed ahead of a backlog of log writes
/// that does not fit on the disk. Otherwise a full disk would block the cut that frees space (rule
/// M19).
///
/// The selected cuts drop only entries that the state store has applied durably and that the
/// backlog does not change. Committing them early therefore does not affect the log that results
/// once the whole backlog is committed.
public final class FullDiskLogTruncation {
  private FullDiskLogTruncation() {}

  public static List<LogWrite> of(List<LogWrite> backlog) {
    Map<ShardId, Long> wanted = new LinkedHashMap<>();
    Map<ShardId, Long> limits = new LinkedHashMap<>();
    for (LogWrite write : backlog) {
      switch (write) {
        case LogWrite.Cut cut -> wanted.merge(cut.shard(), cut.slotThrough(), Math::max);
        case LogWrite.Append(var shard, var entry) ->
            limits.merge(shard, entry.slot() - 1, Math::min);
        // Keep the entry before the truncated suffix: a restart may need it to detect that the log
        // diverges from the state.
        case LogWrite.Truncate(var shard, long from) -> limits.merge(shard, from - 2, Math::min);
        case LogWrite.Left left -> limits.put(left.shard(), 0L);
        case LogWrite.Ballots _,
            LogWrite.Configured _,
            LogWrite.Lost _,
            LogWrite.Repaired _,
            LogWrite.Vote _,
            LogWrite.VoteDropped _,
            LogWrite.ClockBound _,
            LogWrite.Put _ -> {}
      }
    }
    List<LogWrite> cuts = new ArrayList<>();
    wanted.forEach(
        (shard, slot) -> {
          long through = Math.min(slot, limits.getOrDefault(shard, slot));
          if (through > 0) {
            cuts.add(new LogWrite.Cut(shard, through));
          }
        });
    return cuts;
  }
}
