package meridian.federation.validate;

import java.util.Optional;
import meridian.entry.Decision;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.model.TxnPart;

/// Decides which votes qualify for the fast path. A new-view block must hold all of them and repeat
/// each exactly, so they must be small and scan no ranges (rule Y4).
public final class FastPathLimits {
  private static final int BYTES_MAX = 4 * 1024;
  private static final int ACCESSES_MAX = 64;

  private FastPathLimits() {}

  /// Returns the part of a vote request, if it qualifies for the fast path.
  public static Optional<TxnPart> partOf(SignedRequest signed) {
    return signed.request() instanceof Request.Vote(TxnPart part)
            && signed.bytes().size() <= BYTES_MAX
            && part.reads().size() + part.writes().size() <= ACCESSES_MAX
            && part.reads().stream()
                .allMatch(
                    read -> read.range().isPoint() && (part.hasPrograms() || !read.isAtVote()))
        ? Optional.of(part)
        : Optional.empty();
  }

  /// Whether a new leader could repeat this vote exactly: it must be a small YES at the timestamp
  /// that the request proposed. If the shard chose a higher timestamp, that choice may depend on
  /// earlier blocks that a view change discards.
  public static boolean isRepeatable(TxnPart part, Decision vote) {
    return vote instanceof Decision.Commit yes
        && yes.ts().equals(part.ts())
        && yes.inputs().sizeBytes() <= BYTES_MAX;
  }
}
