package meridian.simulate.federation;

import java.util.NavigableMap;
import java.util.Optional;
import meridian.federation.membership.Member;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.RequestResults;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.simulate.oracle.VersionOracle;

/// Checks that each result of an honest member's request is written once, and lasts an hour (rules
/// U7, U9).
record FederatedResultOracle(FederatedCluster cluster, VersionOracle versions) {
  void check() {
    for (Member member : cluster.plan().first().members()) {
      if (cluster.plan().isHonest(member.number())) {
        versions.within(RequestResults.of(member.organization())).forEach(this::check);
      }
    }
  }

  private void check(Key key, NavigableMap<Timestamp, Optional<Value>> history) {
    cluster.count(FederatedCoveragePoint.REQUEST_RESULTS);
    Timestamp expiry = history.firstKey().plusMillis(RequestResults.LIFETIME_MILLIS);
    history
        .tailMap(history.firstKey(), false)
        .forEach(
            (ts, value) -> {
              cluster.count(FederatedCoveragePoint.SWEPT_RESULTS);
              Invariant.check(
                  value.isEmpty() && ts.isAfter(expiry),
                  "results: %s has the versions %s",
                  key,
                  history);
            });
  }
}
