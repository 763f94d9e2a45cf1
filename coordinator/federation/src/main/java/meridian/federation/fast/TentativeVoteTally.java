package meridian.federation.fast;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementMessage.ViewChange;
import meridian.federation.fast.FastMessage.TentativeVote;
import meridian.federation.membership.Committee;
import meridian.federation.membership.ReplicaSignature;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;

/// The latest tentative votes of each replica. They may arrive before their request, and are
/// verified only when they complete a quorum.
final class TentativeVoteTally {
  /// A lower bound on a request's size in a view-change message. An honest replica holds only as
  /// many tentative votes as fit in that message, so the tally need not keep more per replica.
  private static final int REQUEST_BYTES_MIN = 768;

  private final Map<NodeId, SequencedMap<Hash, TentativeVote>> byReplica = new TreeMap<>();
  private final NodeId self;

  TentativeVoteTally(NodeId self) {
    this.self = self;
  }

  /// Adds a vote that came directly from its signer.
  void add(TentativeVote vote, Committee committee) {
    var votes = byReplica.computeIfAbsent(vote.signature().server(), _ -> new LinkedHashMap<>());
    votes.putLast(vote.request(), vote);
    while (votes.size() > ViewChange.attachmentBytesMax(committee) / REQUEST_BYTES_MIN) {
      votes.pollFirstEntry();
    }
  }

  Optional<List<ReplicaSignature>> quorumFor(FastPathCandidate candidate, Committee committee) {
    Hash request = candidate.hash();
    List<ReplicaSignature> offered =
        byReplica.values().stream()
            .flatMap(votes -> Stream.ofNullable(votes.get(request)))
            .filter(vote -> vote.view().equals(candidate.view()))
            .map(TentativeVote::signature)
            .toList();
    if (offered.size() < committee.quorum()) {
      return Optional.empty();
    }
    byte[] statement = FastPathCandidate.statement(candidate.view(), request);
    List<ReplicaSignature> valid = new ArrayList<>();
    for (ReplicaSignature signature : offered) {
      if (signature.server().equals(self)
          || committee.verifies(FastPathCandidate.PURPOSE, statement, signature)) {
        valid.add(signature);
      } else {
        byReplica.remove(signature.server());
      }
      if (valid.size() == committee.quorum()) {
        return Optional.of(valid);
      }
    }
    return Optional.empty();
  }
}
