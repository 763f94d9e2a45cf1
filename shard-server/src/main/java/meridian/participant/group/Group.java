package meridian.participant.group;

import java.util.List;
import meridian.entry.Parcel;
import meridian.model.KeyRange;
import meridian.model.ShardMap;
import meridian.storage.StateExtent;

/// The participant's interface to its Paxos group and to the rest of the cluster. A class that
/// needs only one of the three parts depends on that part.
public interface Group extends ReplicatedLog, ClusterView, ResourcePressure {

  /// For how long this replica has been idle, or zero (rule B10).
  long idleMicros();

  /// Whether this replica leads a shard that nobody has used for long, at any replica (rule B14).
  boolean isDormant();

  /// Returns the shard with the keys that it owns according to its applied log.
  ShardMap.Shard shard();

  /// Returns the parcels that this node holds for the shard.
  List<Parcel> parcels();

  /// Whether no reachable replica has been able to repair some damage (rule M33).
  boolean isUnrepairable(StateExtent damaged);

  /// Whether an absent member may hold the last copy of some rows (rule M32).
  boolean hasGaps();

  /// Returns the damaged keys that this replica's store has found.
  List<KeyRange> damagedKeys();

  /// Whether some keys overlap a gap that was declared at or after a slot.
  boolean hasGapSince(KeyRange keys, long slot);

  /// Returns the key range of [#shard].
  default KeyRange keys() {
    return shard().range();
  }
}
