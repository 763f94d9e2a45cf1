package meridian.simulate.federation;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The events that a campaign of federated runs should reach.

public enum FederatedCoveragePoint {
  BLOCKS,
  AUDITED_BLOCKS,
  VIEW_CHANGES,
  SLOW_LEADERS,
  CROSS_SHARD_COMMITS,
  PROGRAMS,
  AGREED_PROCEDURE_CALLS,
  REQUEST_RESULTS,
  SWEPT_RESULTS,
  BYZANTINE_COMMITS,
  FENCED_ORPHANS,
  FAST_QUORUMS,
  ADOPTED_REQUESTS,
  STRICT_READ_ROUNDS,
  SNAPSHOT_READS,
  CHANGES_WATCHED,
  LEARNER_SNAPSHOTS,
  ACCEPTED_NOTES,
  EVIDENCE,
  CHAIN_FETCHES,
  BLOCK_FETCHES,
  REPAIR_FETCHES,
  TRANSFER_FETCHES,
  GARBAGE_COLLECTIONS,
  BLOCKS_BESIDE_A_USED_QUOTA,
  PRUNINGS,
  PRUNINGS_BESIDE_AN_ABSENTEE,
  RIGHTS_CHANGES,
  KEY_CHANGES,
  MEMBER_CHANGES,
  MEMBER_CHANGES_ON_SLOW_LINKS,
  PEER_CHANGES,
  DELIVERED_MESSAGES,
  FOLLOWED_CONFIGURATIONS,
  REFUSED_SHIPMENTS,
  CONGESTED_ENVELOPES;

  private final String label = name().toLowerCase(Locale.ROOT).replace('_', ' ');

  public String label() {
    return label;
  }

  /// Formats the count of each event as a table; empty unless the counts come from federated runs.
  public static Optional<String> report(Map<String, Long> counts) {
    if (!counts.containsKey(BLOCKS.label)) {
      return Optional.empty();
    }
    return Optional.of(
        Stream.of(values())
            .map(
                mark ->
                    String.format(
                        Locale.ROOT, "%n  %8d %s", counts.getOrDefault(mark.label, 0L), mark.label))
            .collect(Collectors.joining("", "coverage:", "")));
  }
}
