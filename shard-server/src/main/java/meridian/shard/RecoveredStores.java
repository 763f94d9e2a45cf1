package meridian.shard;

import java.util.SortedMap;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.LogArchive;
import meridian.storage.LogStore;
import meridian.storage.RecoveredLog;
import meridian.storage.StateReader;

/// What a server finds on its disk when it starts.
///
/// @param clockBound above every clock reading that the server has shown (rule K4)
/// @param logs of all shards that this disk has ever held
public record RecoveredStores(
    Timestamp clockBound,
    SortedMap<ShardId, RecoveredLog> logs,
    LogArchive archive,
    StateReader state) {
  public static RecoveredStores of(LogStore log, StateReader state) {
    return new RecoveredStores(log.recoveredClockBound(), log.recovered(), log.archive(), state);
  }
}
