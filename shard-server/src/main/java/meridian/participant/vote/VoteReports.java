package meridian.participant.vote;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import meridian.commit.LeaderlessMessage;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.LeaderlessVote;
import meridian.model.NodeId;

/// Keeps each replica's newest report of its leaderless votes in one ballot, and determines which
/// of those votes may have reached a majority (rule O8).
final class VoteReports {
  /// The leaderless votes under a claim that may have reached a majority.
  ///
  /// @param sure the votes that a majority is known to hold
  /// @param inDoubt the votes that depend on replicas that have not reported
  record Findings(List<LeaderlessVote> sure, List<LeaderlessVote> inDoubt) {}

  private final Map<NodeId, LeaderlessMessage.VoteReport> newest = new TreeMap<>();

  /// The votes in `newest`, indexed on demand.
  private final Map<LeaderlessVote.Subject, LeaderlessVote> index = new LinkedHashMap<>();

  void add(LeaderlessMessage.VoteReport report, NodeId from) {
    index.clear();
    newest.merge(from, report, (held, next) -> next.slot() >= held.slot() ? next : held);
  }

  List<LeaderlessVote> votes() {
    return newest.values().stream().flatMap(report -> report.votes().stream()).toList();
  }

  Optional<LeaderlessVote> find(LeaderlessVote.Subject subject) {
    if (index.isEmpty()) {
      votes().forEach(vote -> index.put(vote.subject(), vote));
    }
    return Optional.ofNullable(index.get(subject));
  }

  void clear() {
    newest.clear();
    index.clear();
  }

  /// Returns the members whose logs included a slot when they reported.
  List<NodeId> reporters(long slot, Configuration group) {
    return newest.entrySet().stream()
        .filter(report -> report.getValue().slot() >= slot)
        .map(Map.Entry::getKey)
        .filter(group::isMember)
        .toList();
  }

  /// Classifies the reported votes that the claim in a slot covers. Returns empty until a majority
  /// has reported.
  Optional<Findings> findings(long slot, Command.Claim claim, Configuration group) {
    List<NodeId> reporters = reporters(slot, group);
    if (reporters.size() < group.majority()) {
      return Optional.empty();
    }
    int silent = group.members().size() - reporters.size();
    var findings = new Findings(new ArrayList<>(), new ArrayList<>());
    for (Map<NodeId, LeaderlessVote> held : covered(claim, reporters)) {
      LeaderlessVote vote = held.values().iterator().next();
      NodeId proposer = vote.proposal().proposer();
      boolean isProven = held.values().stream().anyMatch(one -> one.proposal().isProven());
      int holders = held.size() + (held.containsKey(proposer) ? 0 : 1);
      if (isProven || holders >= group.majority()) {
        findings.sure().add(vote);
      } else if (!reporters.contains(proposer) && held.size() + silent >= group.majority()) {
        findings.inDoubt().add(vote);
      }
    }
    return Optional.of(findings);
  }

  /// Returns the reported votes that a claim covers, grouped by subject and keyed by reporter.
  private Collection<Map<NodeId, LeaderlessVote>> covered(
      Command.Claim claim, List<NodeId> reporters) {
    var coverage = new LeaderlessClaimMatcher(List.of(claim));
    Map<LeaderlessVote.Subject, Map<NodeId, LeaderlessVote>> bySubject = new LinkedHashMap<>();
    for (NodeId reporter : reporters) {
      for (LeaderlessVote vote : Objects.requireNonNull(newest.get(reporter)).votes()) {
        if (coverage.covers(vote.part())) {
          bySubject.computeIfAbsent(vote.subject(), _ -> new TreeMap<>()).put(reporter, vote);
        }
      }
    }
    return bySubject.values();
  }
}
