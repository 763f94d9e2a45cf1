package meridian.dispersal;

import java.util.Optional;
import meridian.chain.LedgerArchive;
import meridian.model.ShardId;

/// Asks for one share of the segment that begins at height `from`.
///
/// @param head the height of the certified block that the segment must lead to
public record ShareRequest(ShardId shard, long from, long head, ReedSolomon code, int index) {
  public ShareRequest {
    if (from < 0 || from > head || index < 0 || index >= code.total()) {
      throw new IllegalArgumentException("expected 0 <= from <= head and 0 <= index < total");
    }
  }

  /// The segment, if a server has its blocks.
  public Optional<Segment> read(LedgerArchive archive) {
    return archive.chain(shard).flatMap(chain -> Segment.of(chain, from, head));
  }

  public byte[] answer(Segment segment) {
    return segment.shares(code).get(index).encode();
  }
}
