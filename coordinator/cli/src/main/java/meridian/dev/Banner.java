package meridian.dev;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import meridian.client.Version;
import meridian.federation.config.FederationKeys;
import meridian.federation.membership.Configuration;
import meridian.model.RegionId;
import meridian.model.ShardMap;
import meridian.runtime.Cluster;
import meridian.runtime.RegionMatrix;
import meridian.terminal.TableLayout;

/// Formats the startup message of a development cluster: its nodes, its shards, and how to connect.
final class Banner {
  private Banner() {}

  static String of(DevCluster cluster, String console, DevGateways gateways, long millis) {
    StringBuilder text = new StringBuilder();
    DevStatusTables tables = new DevStatusTables(cluster);
    List<Cluster.Member> members = cluster.members();
    List<ShardMap.Shard> shards = cluster.layout().map().shards();
    text.append(
        "Meridian %s: %d nodes, %d shards of %d replicas, files in %s%n%n"
            .formatted(
                Version.CURRENT,
                members.size(),
                shards.size(),
                shards.getFirst().replicas().size(),
                cluster.plan().data()));
    for (Cluster.Member member : members) {
      List<String> row =
          List.of(
              member.id().toString(),
              member.region().toString(),
              member.address().toString(),
              "leads " + tables.led(member.id()));
      text.append("  ").append(TableLayout.fixed(4, 10, 16, 0).line(row)).append("\n");
    }
    text.append("\n  Shards: ").append(ranges(shards)).append("\n");
    text.append("  Round trips: ").append(roundTrips(cluster)).append("\n");
    text.append(gateways.banner());
    text.append("  Console: ").append(console).append("\n");
    text.append("  Other clients: meridian shell --connect ")
        .append(endpoints(cluster))
        .append("\n");
    DevCredentials.of(cluster.plan().data())
        .ifPresent(security -> text.append(security.banner(endpoints(cluster))));
    return text.append("  Ready after %.1f s.".formatted(millis / 1_000.0)).toString();
  }

  static String of(DevFederation federation, Path data, DevGateways gateways) {
    Configuration first = FederationKeys.of(federation.cluster()).orElseThrow();
    var text =
        new StringBuilder(
            "Meridian %s: a federation of %d members that tolerates %d faulty, files in %s%n%n"
                .formatted(Version.CURRENT, first.members().size(), first.faultsMax(), data));
    for (Cluster.Member node : federation.cluster().nodes()) {
      String tls = federation.clientTls(node.id());
      List<String> row =
          List.of(
              node.id().toString(),
              first.memberOf(node.id()).orElseThrow().name(),
              node.region().name(),
              "meridian shell --connect "
                  + node.address()
                  + (tls.isEmpty() ? "" : " --tls " + tls));
      text.append("  ").append(TableLayout.fixed(4, 6, 10, 0).line(row)).append("\n");
    }
    return text
        + "\n  Shards: "
        + ranges(federation.cluster().layout().map().shards())
        + "\n"
        + gateways.banner()
        + "  Ready.";
  }

  /// Returns the addresses of all nodes, comma-separated.
  static String endpoints(DevCluster cluster) {
    return cluster.members().stream()
        .map(member -> member.address().toString())
        .collect(Collectors.joining(","));
  }

  /// Returns the connection string for a local client, including any credentials.
  static String uri(DevCluster cluster) {
    return uri(cluster, endpoints(cluster));
  }

  static String uri(DevCluster cluster, String endpoints) {
    return DevCredentials.of(cluster.plan().data())
        .map(security -> security.uri(endpoints))
        .orElse(endpoints);
  }

  private static String ranges(List<ShardMap.Shard> shards) {
    return shards.stream()
        .map(
            shard ->
                shard.id()
                    + (shard.range().start().isEmpty()
                        ? " from the start"
                        : " from " + shard.range().start()))
        .collect(Collectors.joining(", "));
  }

  private static String roundTrips(DevCluster cluster) {
    if (cluster.plan().delays().isEmpty()) {
      return "no delays between regions";
    }
    RegionMatrix matrix = cluster.plan().delays().get();
    List<RegionId> regions =
        cluster.members().stream().map(Cluster.Member::region).distinct().toList();
    List<String> pairs = new ArrayList<>();
    for (int i = 0; i < regions.size(); i++) {
      for (int j = i + 1; j < regions.size(); j++) {
        long micros = matrix.rttMicros(regions.get(i), regions.get(j));
        pairs.add("%s-%s %d ms".formatted(regions.get(i), regions.get(j), micros / 1_000));
      }
    }
    return pairs.isEmpty() ? "one region" : String.join(", ", pairs);
  }
}
