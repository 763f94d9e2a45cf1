package meridian.admin;

import meridian.dispersal.ReedSolomon;
import meridian.dispersal.ShareRequest;
import meridian.model.ShardId;

/// Asks a server for share `index` of `total`, of which any `required` restore a ledger segment.
///
/// @param from the segment's first height
/// @param head the height of the certified block that the segment must lead to
public record ShareQuery(int shard, long from, long head, int required, int total, int index)
    implements Request {
  public static ShareQuery of(ShareRequest request) {
    return new ShareQuery(
        request.shard().number(),
        request.from(),
        request.head(),
        request.code().required(),
        request.code().total(),
        request.index());
  }

  /// @throws IllegalArgumentException if the numbers contradict each other
  public ShareRequest toRequest() {
    return new ShareRequest(
        new ShardId(shard), from, head, new ReedSolomon(required, total), index);
  }
}
