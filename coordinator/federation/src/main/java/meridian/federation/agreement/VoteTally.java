package meridian.federation.agreement;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.block.BlockVote;
import meridian.federation.block.Evidence;
import meridian.federation.block.SignedVote;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.View;
import meridian.model.NodeId;
import meridian.node.Now;

/// Collects the votes of one phase. For each height near the tip, it keeps each replica's vote in
/// the current view, or else in that replica's latest view. Channels are authenticated, so a
/// signature is verified only when a certificate needs it.
final class VoteTally {
  /// How far beyond its tip a replica keeps votes and proposals.
  static final int WINDOW_BLOCKS = 32;

  private record Entry(SignedVote signed, boolean isVerified) {}

  private final ReplicaState state;
  private final PeerMessenger peers;
  private final NavigableMap<Long, Map<NodeId, Entry>> heights = new TreeMap<>();

  VoteTally(ReplicaState state, PeerMessenger peers) {
    this.state = state;
    this.peers = peers;
  }

  boolean isInWindow(long height) {
    return height > state.height() && height <= state.tipHeight() + WINDOW_BLOCKS;
  }

  /// Adds a vote that is verified, or that came directly from its signer.
  void add(SignedVote signed, boolean isVerified, Now now) {
    heights.headMap(state.height(), true).clear();
    BlockVote vote = signed.vote();
    if (!isInWindow(vote.height())) {
      return;
    }
    Map<NodeId, Entry> votes = heights.computeIfAbsent(vote.height(), _ -> new TreeMap<>());
    Entry old = votes.get(signed.signer());
    if (old != null && old.signed().vote().contradicts(vote)) {
      peers.handleEvidence(
          signed.signer(), new Evidence(state.committee().shard(), old.signed(), signed), now);
      if (isVerified && !old.isVerified()) {
        // Keep the verified vote instead of the unverified one. Evidence of equivocation pairs the
        // stored vote with a conflicting one, so a stored vote with a bad signature would make all
        // evidence against this signer at this height invalid.
        votes.put(signed.signer(), new Entry(signed, true));
      }
    } else if (old == null
        || supersedes(vote.view(), old.signed().vote().view())
        || (isVerified && vote.equals(old.signed().vote()))) {
      votes.put(signed.signer(), new Entry(signed, isVerified));
    }
  }

  /// Whether a vote in `view` replaces a stored vote in `old`. A vote of the current view is never
  /// replaced, or a leader could hide its equivocation behind a vote for a future view.
  private boolean supersedes(View view, View old) {
    return !old.equals(state.view()) && (view.equals(state.view()) || view.isAfter(old));
  }

  boolean has(NodeId replica, BlockVote vote) {
    return find(replica, vote).isPresent();
  }

  Optional<ReplicaSignature> verifiedSignature(NodeId replica, BlockVote vote) {
    return find(replica, vote).filter(Entry::isVerified).map(entry -> entry.signed().signature());
  }

  private Optional<Entry> find(NodeId replica, BlockVote vote) {
    return Optional.ofNullable(heights.get(vote.height()))
        .map(votes -> votes.get(replica))
        .filter(entry -> entry.signed().vote().equals(vote));
  }

  /// Returns exactly a quorum of valid signatures for `vote`, if enough have arrived. Forged votes
  /// do not count (rule A2).
  Optional<List<ReplicaSignature>> quorumFor(BlockVote vote, Now now) {
    int quorum = state.committee().quorum();
    List<ReplicaSignature> valid = new ArrayList<>();
    Deque<SignedVote> unverified = new ArrayDeque<>();
    Map<NodeId, Entry> votes = heights.getOrDefault(vote.height(), Collections.emptySortedMap());
    for (Entry entry : votes.values()) {
      if (!entry.signed().vote().equals(vote)) {
        continue;
      }
      if (entry.isVerified()) {
        valid.add(entry.signed().signature());
      } else {
        unverified.add(entry.signed());
      }
    }
    while (valid.size() < quorum && valid.size() + unverified.size() >= quorum) {
      SignedVote next = unverified.removeFirst();
      if (next.isValid(state.committee())) {
        votes.put(next.signer(), new Entry(next, true));
        valid.add(next.signature());
      } else {
        votes.remove(next.signer());
        peers.penalize(next.signer(), now);
      }
    }
    return valid.size() < quorum ? Optional.empty() : Optional.of(valid.subList(0, quorum));
  }
}
