package meridian.ledger.learner;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Head;
import meridian.ledger.format.Header;
import meridian.ledger.format.Heads;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.SignerHandover;
import meridian.ledger.format.TrustedHeads;
import meridian.model.Invariant;
import meridian.model.ShardId;

/// Tracks the newest head of each shard. Its signers must descend from the pinned heads, so that a
/// rewritten history is rejected (rule T22).
final class VerifiedHeads {
  private static final Comparator<Head> AGE =
      Comparator.<Head>comparingInt(head -> head.handovers().size())
          .thenComparingLong(head -> head.header().height());

  private final LearnerState state;
  private final Set<Hash> accepted;
  private final SortedMap<ShardId, Head> newest = new TreeMap<>();
  private TrustedHeads trusted;

  VerifiedHeads(LearnerState state, Set<Hash> accepted) {
    Invariant.check(state.isInitialized(), "no heads are pinned");
    this.state = state;
    this.accepted = accepted;
    newest.putAll(applied());
    // The stored heads were verified before the restart, so accept their signer sets. They are
    // verified again only so that `trusted` relearns the signers' public keys.
    Set<Hash> known = new LinkedHashSet<>(accepted);
    Heads pinned = state.pinned();
    newest.forEach(
        (shard, head) ->
            head.handovers().stream()
                .skip(pinned.of(shard).map(old -> old.handovers().size()).orElse(0))
                .forEach(handover -> known.add(handover.next().hash())));
    trusted = new TrustedHeads(pinned, known);
    newest.values().forEach(trusted::verify);
  }

  SortedMap<ShardId, Head> newest() {
    return Collections.unmodifiableSortedMap(newest);
  }

  /// Verifies and records a head, unless one at least as new is known.
  ///
  /// @throws InvalidChain if the head claims to be newer, and is not authentic
  void offer(Head head) {
    Header header = head.header();
    Head known = newest.get(header.shard());
    if (known != null && AGE.compare(head, known) <= 0) {
      return;
    }
    if (header.shard().number() <= ShardId.DIRECTORY.number()) {
      throw new InvalidChain(header.shard(), header.height(), "no such shard has a chain");
    }
    Head next = known == null ? head : continuing(known.handovers(), head);
    trusted.verify(next);
    newest.put(header.shard(), next);
  }

  /// Returns `head` with its first handovers replaced by the `known` ones, which must name the same
  /// signer sets. Endorsements are not compared: a faulty signer can add its own valid endorsement,
  /// and that variant must not cause all correct heads to be rejected.
  private static Head continuing(List<SignerHandover> known, Head head) {
    List<SignerHandover> handovers = new ArrayList<>(head.handovers());
    for (int i = 0; i < known.size(); i++) {
      if (!handovers.get(i).next().equals(known.get(i).next())) {
        throw new InvalidChain(
            head.header().shard(),
            head.header().height(),
            "the signers differ from those of an earlier head");
      }
      handovers.set(i, known.get(i));
    }
    return new Head(handovers, head.certificate());
  }

  /// Makes the applied heads the new trusted heads, which forgets the public keys of replaced
  /// signers. Does nothing until the known shards cover the whole key space, because those public
  /// keys may be needed to verify the first signers of a shard that is still unknown.
  void repin() {
    Collection<ShardProgress> shards = state.shards().values();
    boolean hasChanged =
        shards.stream()
            .anyMatch(
                shard -> shard.head().handovers().size() > trusted.handovers(shard.shard()).size());
    if (hasChanged
        && shards.stream().allMatch(ShardProgress::hasReachedHead)
        && ReadView.of(shards).isPresent()) {
      var heads = new Heads(applied());
      state.pin(heads);
      trusted = new TrustedHeads(heads, accepted);
    }
  }

  private SortedMap<ShardId, Head> applied() {
    SortedMap<ShardId, Head> heads = new TreeMap<>();
    state.shards().forEach((shard, progress) -> heads.put(shard, progress.head()));
    return heads;
  }
}
