package meridian.coordinate.commit;

import java.util.List;
import meridian.model.Digest;
import meridian.model.Loops;
import meridian.model.ShardMap;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// Ties a read to the epoch in which it began (rule N39). Rebuilds that do not know of each other
/// can issue the same shard numbers, rebuild counts and slots, so no shard can do this.
///
/// The mark is XORed into a page's generation, which clients of all releases return unchanged.
///
/// @param bits a hash of the epoch's id, in the 31 bits that a generation has on the wire, or 0 for
///   no mark
public record EpochMark(long epochId, int bits) {
  public static EpochMark of(long epochId) {
    return new EpochMark(
        epochId,
        epochId != 0 ? 1 + Math.floorMod(new Digest().add(epochId).value(), Integer.MAX_VALUE) : 0);
  }

  public List<ClientMessage.RangeResult> applyTo(List<ClientMessage.RangeResult> results) {
    return bits == 0
        ? results
        : Loops.map(
            results,
            one -> new ClientMessage.RangeResult(Loops.map(one.pages(), this::marked), one.rest()));
  }

  private Reading.Page marked(Reading.Page page) {
    return new Reading.Page(
        page.shard(),
        page.generation() ^ bits,
        page.slot(),
        page.covered(),
        page.rows(),
        page.rest(),
        page.summary());
  }

  /// Whether a read has this mark and the shard's generation.
  boolean matches(ClientMessage.ShardRead read, ShardMap.Shard shard) {
    return (read.generation() ^ bits) == shard.generation();
  }

  /// Whether a commit's snapshot (rule N41) or one of its validated reads is from another epoch.
  boolean rejects(ClientMessage.Commit commit, ShardMap map) {
    return commit.snapshotEpochId().filter(id -> id != epochId).isPresent()
        || Loops.any(PartitionedTransaction.validated(commit), read -> rejects(read, map));
  }

  /// Whether a read is from another epoch. A coordinator without a mark cannot tell, since it may
  /// be the one that lags.
  private boolean rejects(ClientMessage.ShardRead read, ShardMap map) {
    return bits != 0 && map.find(read.shard()).filter(shard -> !matches(read, shard)).isPresent();
  }
}
