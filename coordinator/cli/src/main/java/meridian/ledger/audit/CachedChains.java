package meridian.ledger.audit;

import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import meridian.federation.archive.Segment;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ChainSource;
import meridian.federation.membership.CodecSupport;
import meridian.ledger.format.InvalidChain;
import meridian.model.ShardId;

/// Loads segments of a federation's chains, checks their certificates, and caches the most recently
/// loaded segment.
final class CachedChains implements ChainSource {
  private final CertifiedHeads heads;
  private final ToLongFunction<ShardId> firstHeights;
  private final BiFunction<ShardId, Long, byte[]> source;
  private Optional<Segment> last = Optional.empty();

  CachedChains(
      CertifiedHeads heads,
      ToLongFunction<ShardId> firstHeights,
      BiFunction<ShardId, Long, byte[]> source) {
    this.heads = heads;
    this.firstHeights = firstHeights;
    this.source = source;
  }

  @Override
  public long firstHeight(ShardId shard) {
    return firstHeights.applyAsLong(shard);
  }

  @Override
  public CertifiedHeads heads() {
    return heads;
  }

  @Override
  public Segment segment(ShardId shard, long height) {
    if (last.filter(segment -> has(segment, shard, height)).isEmpty()) {
      Segment segment = load(shard, height);
      heads.lineage().verify(segment.proof());
      last = Optional.of(segment);
    }
    return last.orElseThrow();
  }

  private Segment load(ShardId shard, long height) {
    try {
      Segment segment = Segment.decode(source.apply(shard, height));
      CodecSupport.require(has(segment, shard, height), "its segment is missing");
      return segment;
    } catch (InvalidChain malformed) {
      throw new InvalidChain(shard, height, String.valueOf(malformed.getMessage()));
    }
  }

  private static boolean has(Segment segment, ShardId shard, long height) {
    return segment.proof().header().shard().equals(shard) && segment.contains(height);
  }
}
