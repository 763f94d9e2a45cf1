package meridian.chain;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import meridian.model.ShardId;

/// A change of a chain's signers.
///
/// @param endorsements by a quorum of the previous signers; none for the first set, or if that
///   quorum was lost
public record Handover(SignerSet next, List<Signature> endorsements) {
  public static final int PER_CHAIN_MAX = 65_536;

  public Handover {
    endorsements = List.copyOf(endorsements);
  }

  /// What the previous signers sign.
  public static byte[] message(ShardId shard, Hash previous, SignerSet next) {
    return new Encoder()
        .raw("meridian-handover-1".getBytes(StandardCharsets.US_ASCII))
        .i32(shard.number())
        .hash(previous)
        .hash(next.hash())
        .toBytes();
  }

  /// The signers after some handovers.
  public static SignerSet signersAfter(List<Handover> handovers) {
    return handovers.isEmpty() ? SignerSet.NONE : handovers.getLast().next();
  }

  /// Whether earlier signers vouch for this set. Anybody can forge one for which they do not.
  public boolean isEndorsed() {
    return !endorsements.isEmpty();
  }

  /// Why this cannot follow a set. Whether to trust an unendorsed set is the caller's decision.
  public Optional<String> problemAfter(ShardId shard, SignerSet previous) {
    if (next.epoch() != previous.epoch() + 1) {
      return Optional.of("signer set " + next.epoch() + " follows set " + previous.epoch());
    }
    return isEndorsed()
        ? previous
            .problemWith(message(shard, previous.hash(), next), endorsements)
            .map(problem -> "handover to signer set " + next.epoch() + ": " + problem)
        : Optional.empty();
  }

  public static Handover read(Decoder in) {
    return new Handover(SignerSet.read(in), in.list(SignerSet.MEMBERS_MAX, Signature::read));
  }

  public void write(Encoder out) {
    next.write(out);
    out.list(endorsements, Signature::write);
  }
}
