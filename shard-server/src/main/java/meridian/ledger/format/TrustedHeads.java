package meridian.ledger.format;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import meridian.model.ShardId;

/// Decides which signers to trust, given the heads that an auditor has kept, so that a forged proof
/// cannot bring its own keys (rule T19). Without kept heads, each chain's first signers are
/// trusted.
public final class TrustedHeads {
  private final Heads kept;
  private final Set<Hash> accepted;
  private final Set<PublicKey> knownKeys = new LinkedHashSet<>();
  private final int smallestQuorum;

  /// Creates a verifier that trusts the heads that an auditor has saved.
  ///
  /// @param accepted the hashes of signer sets that the auditor has confirmed by other means
  public TrustedHeads(Heads kept, Set<Hash> accepted) {
    this.kept = kept;
    this.accepted = new LinkedHashSet<>(accepted);
    List<SignerSet> sets = kept.byShard().values().stream().map(Head::signers).toList();
    sets.forEach(this::learn);
    smallestQuorum = sets.stream().mapToInt(SignerSet::quorum).min().orElse(0);
  }

  public Heads kept() {
    return kept;
  }

  /// Returns the signer handovers in the auditor's saved head of a shard.
  public List<SignerHandover> handovers(ShardId shard) {
    return kept.of(shard).map(Head::handovers).orElse(List.of());
  }

  /// Checks a head's signatures, and adds the public keys of its new signers to the known keys.
  /// Call it in ascending order of shard id: a new shard's first signers are trusted because their
  /// public keys are known from older shards.
  ///
  /// @throws InvalidChain naming the shard and block
  public void verify(Head head) {
    Header header = head.header();
    List<SignerHandover> known = handovers(header.shard());
    int common = Math.min(known.size(), head.handovers().size());
    if (!known.stream().limit(common).allMatch(head::hasEquivalent)) {
      throw new InvalidChain(
          header.shard(), header.height(), "the signers differ from those of the trusted head");
    }
    // Reject signers that were replaced before the trusted head: a discarded server's key may have
    // leaked.
    if (common < known.size() && !accepted.contains(head.signers().hash())) {
      throw new InvalidChain(
          header.shard(),
          header.height(),
          "signer set "
              + common
              + " ("
              + head.signers().hash()
              + ") was replaced before the trusted head");
    }
    head.verify(
        set -> set.epoch() <= common || accepted.contains(set.hash()) || mayStartChain(set));
    head.handovers().stream().skip(common).map(SignerHandover::next).forEach(this::learn);
  }

  /// Returns whether a set is trusted as the first signers of a new shard. Every quorum of the set
  /// must include at least `smallestQuorum` known public keys, so that forging a new shard takes as
  /// many stolen keys as forging an existing one. Without saved heads, any first set is trusted.
  private boolean mayStartChain(SignerSet set) {
    long unknown =
        set.members().stream().filter(member -> !knownKeys.contains(member.key())).count();
    return set.epoch() == 1
        && (kept.byShard().isEmpty() || set.quorum() - unknown >= smallestQuorum);
  }

  private void learn(SignerSet set) {
    set.members().forEach(member -> knownKeys.add(member.key()));
  }
}
