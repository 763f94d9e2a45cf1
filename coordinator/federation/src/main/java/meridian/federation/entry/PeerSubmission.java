package meridian.federation.entry;

import meridian.federation.membership.Roster;
import meridian.federation.membership.SigningDomain;
import meridian.ledger.format.Hash;

/// A submission that comes from a peer federation, and carries that federation's certificate.
///
/// It names the keys that have signed it, so that a replica can verify it without any state before
/// it queues it. It is eligible only if those are the peer's keys as the chain knows them (rule
/// Z24).
public sealed interface PeerSubmission extends Submission permits Arrival, PeerConfiguration {
  /// The hash of the peer's first configuration.
  Hash source();

  Roster signers();

  /// Whether the signers have certified this submission for the federation of `own`.
  boolean isAuthentic(SigningDomain own);

  default String peer() {
    return signers().cluster();
  }

  /// Returns the domain of the peer's signatures, which shares the cache of `own`.
  default SigningDomain sourceDomain(SigningDomain own) {
    return new SigningDomain(source(), own.scheme(), own.cache());
  }
}
