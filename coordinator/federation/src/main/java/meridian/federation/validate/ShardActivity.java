package meridian.federation.validate;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.federation.block.Header;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// When the other shards have last committed in the current configuration, as far as shard 0 has
/// logged their certified headers. A halted shard needs a quorum of its old keys to resume, so no
/// server of it may give up its key meanwhile (rule D21).
public final class ShardActivity {
  private static final long RECENT_MILLIS = 30_000;

  /// Limits how many headers a faulty member can add to the chain.
  private static final long GAP_MILLIS = 10_000;

  private final SortedMap<ShardId, Timestamp> committed = new TreeMap<>();

  ShardActivity copy() {
    var copy = new ShardActivity();
    copy.committed.putAll(committed);
    return copy;
  }

  /// Returns the shards of a server that keep its key from changing at this time.
  public List<ShardId> unconfirmed(NodeId server, Configuration current, Timestamp time) {
    Member owner = current.memberOf(server).orElseThrow();
    return current.shards().stream()
        .filter(shard -> current.guardsKeyChanges() && !shard.equals(ShardId.DIRECTORY))
        .filter(shard -> owner.serverOf(shard).id().equals(server))
        .filter(shard -> !isRecent(lastCommit(shard), time))
        .toList();
  }

  boolean accepts(Header other, Configuration current, Timestamp time) {
    return other.view().configuration() == current.number()
        && isRecent(other.time(), time)
        && other.time().isAfter(lastCommit(other.shard()).plusMillis(GAP_MILLIS));
  }

  private Timestamp lastCommit(ShardId shard) {
    return committed.getOrDefault(shard, Timestamp.ZERO);
  }

  private static boolean isRecent(Timestamp commit, Timestamp time) {
    return commit.plusMillis(RECENT_MILLIS).isAfter(time);
  }

  void report(Header other) {
    committed.put(other.shard(), other.time());
  }

  void configurationChanged() {
    committed.clear();
  }

  static ShardActivity read(Decoder in) {
    var activity = new ShardActivity();
    for (int left = in.i32(); left > 0; left--) {
      activity.committed.put(CodecSupport.readShard(in), in.timestamp());
    }
    return activity;
  }

  void write(Encoder out) {
    out.i32(committed.size());
    committed.forEach((shard, time) -> out.i32(shard.number()).timestamp(time));
  }
}
