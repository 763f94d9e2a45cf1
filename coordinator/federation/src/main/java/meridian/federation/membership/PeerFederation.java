package meridian.federation.membership;

import java.util.Optional;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;

/// Another federation with which this one exchanges messages.
///
/// @param id the hash of its first configuration
/// @param trusted its first configuration, or a later one on which the members have agreed
/// @param quota how many bytes it may add to this federation's chain in a day
public record PeerFederation(Hash id, Roster trusted, Optional<Long> quota) {
  public PeerFederation {
    CodecSupport.require(
        !trusted.cluster().isEmpty() && !trusted.cluster().contains("/"),
        "a peer's name is malformed");
    quota.ifPresent(bytes -> Quotas.check(trusted.cluster(), bytes));
  }

  public static PeerFederation of(Configuration first, Optional<Long> quota) {
    return new PeerFederation(first.hash(), Roster.of(first), quota);
  }

  public String name() {
    return trusted.cluster();
  }

  static PeerFederation read(Decoder in) {
    return new PeerFederation(Hash.read(in), Roster.read(in), in.optional(Decoder::u63));
  }

  void write(Encoder out) {
    trusted.write(out.hash(id));
    out.optional(quota, (bytes, to) -> to.i64(bytes));
  }
}
