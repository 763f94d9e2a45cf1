package meridian.simulate.federation;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Stream;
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
    histories().forEach(result -> check(result.getKey(), result.getValue()));
  }

  /// Returns a result that has not been deleted, if any.
  Optional<String> unswept() {
    return histories()
        .filter(result -> result.getValue().lastEntry().getValue().isPresent())
        .findFirst()
        .map(result -> "results: " + result.getKey() + " is not deleted");
  }

  private Stream<Map.Entry<Key, NavigableMap<Timestamp, Optional<Value>>>> histories() {
    return cluster.plan().first().members().stream()
        .filter(member -> cluster.plan().isHonest(member.number()))
        .map(member -> versions.within(RequestResults.of(member.organization())))
        .flatMap(results -> results.entrySet().stream());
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
