package meridian.federation.fast;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.entry.Decision;
import meridian.federation.entry.SignedRequest;
import meridian.federation.fast.FastMessage.FastRequest;
import meridian.federation.fast.FastMessage.FastVote;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Server;
import meridian.federation.validate.FastPathLimits;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Hash;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.TxnPart;
import meridian.state.ShardState;
import meridian.validation.LockTable;

/// Requests fast votes on this server's requests, and counts them. Only a quorum of equal votes
/// proves a result, since fewer may not survive a view change (rule Y3).
public final class FastVoteCollector {
  /// The limit on outstanding requests. It exceeds the number of tentative votes that a replica
  /// will hold for any one member.
  private static final int REQUESTS_MAX = 128;

  /// A YES that the chain is certain to contain.
  public record Learned(TxnPart part, Decision.Commit vote) {}

  private record Poll(TxnPart part, Map<NodeId, FastVote> votes) {}

  private final Validator validator;
  private final FastPathHost host;
  private final Map<Hash, Poll> polls = new LinkedHashMap<>();

  /// The parts that have a quorum of fast votes, but that this replica has not applied.
  private final LockTable unapplied = new LockTable();

  public FastVoteCollector(Validator validator, FastPathHost host) {
    this.validator = validator;
    this.host = host;
  }

  /// Requests fast votes, but only if the leader is in another region. In the leader's region they
  /// save too little time to justify their signatures.
  public void requestFastVotes(List<SignedRequest> requests, NodeId leader) {
    if (requests.isEmpty() || regionOf(leader).equals(regionOf(host.self()))) {
      return;
    }
    for (SignedRequest request : requests) {
      Optional<TxnPart> part = FastPathLimits.partOf(request);
      if (part.isPresent() && polls.size() + unapplied.size() < REQUESTS_MAX) {
        polls.put(FastPathCandidate.hashOf(request), new Poll(part.get(), new TreeMap<>()));
        host.broadcast(committee(), new FastRequest(request));
      }
    }
  }

  /// Counts the vote of a replica, and returns the result if it completes a quorum.
  public Optional<Learned> onVote(NodeId from, FastVote vote) {
    Poll poll = polls.get(vote.request());
    if (poll == null
        || !committee().governs(vote.view())
        || !(vote.vote() instanceof Decision.Commit yes)) {
      return Optional.empty();
    }
    poll.votes().put(from, vote);
    if (poll.votes().values().stream().filter(vote::equals).count() < committee().quorum()) {
      return Optional.empty();
    }
    polls.remove(vote.request());
    if (!unapplied.contains(poll.part().txn())) {
      unapplied.add(poll.part());
    }
    return Optional.of(new Learned(poll.part(), yes));
  }

  /// Whether the applied state lacks a write to these keys that this server has acknowledged.
  public boolean hasUnappliedWrite(KeyRange keys) {
    return !unapplied.isEmpty() && unapplied.writesIn(keys);
  }

  /// Drops the requests that the chain has voted on or never will. Call it after each applied
  /// block.
  public void applied() {
    ShardState state = validator.state();
    polls.values().removeIf(poll -> TentativeVoteStore.isUsed(poll.part().txn(), state));
    for (TxnPart part : unapplied.inOrderOfAge()) {
      if (TentativeVoteStore.isUsed(part.txn(), state)) {
        unapplied.remove(part.txn());
      }
    }
  }

  private Optional<String> regionOf(NodeId server) {
    return committee()
        .configuration()
        .memberOf(server)
        .flatMap(member -> member.server(server))
        .map(Server::region);
  }

  private Committee committee() {
    return validator.admission().committee();
  }
}
