package meridian.admin;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The health of a node. A caller without the configured health token gets only `healthy`.
public record HealthReport(
    @JsonProperty("fit") boolean healthy,
    Optional<String> trouble,
    Optional<Tls> tls,
    Optional<String> warning,
    Optional<Long> usersHeardMillisAgo,
    Optional<String> node,
    Optional<String> region,
    Optional<String> cluster,
    Optional<List<String>> featuresInUse,
    Optional<Integer> inFlight,
    Optional<List<ReplicaStatus>> shards,
    Optional<List<Peer>> peers,
    Optional<GatewayStatus> gateway) {
  /// The loaded certificates, which show an operator the progress of a rotation.
  public record Tls(
      Optional<String> signedBy,
      Optional<String> expires,
      List<String> trusts,
      long revoked,
      long revokedButUnlisted) {}

  /// The connection to another node.
  public record Peer(
      String node,
      String region,
      boolean connected,
      Optional<Long> rttMicros,
      Optional<String> trouble) {}

  /// Returns this report merged with that of another node of the same server.
  public HealthReport withSibling(HealthReport other) {
    return new HealthReport(
        healthy && other.healthy,
        trouble.or(other::trouble),
        tls,
        warning,
        usersHeardMillisAgo,
        node,
        region,
        cluster,
        featuresInUse,
        inFlight.map(own -> own + other.inFlight.orElse(0)),
        Optional.of(
            Stream.of(shards, other.shards)
                .flatMap(Optional::stream)
                .flatMap(List::stream)
                .toList()),
        peers,
        gateway);
  }

  public HealthReport withoutDetails() {
    return RecordJson.read(HealthReport.class, JsonObject.of("fit", healthy));
  }
}
