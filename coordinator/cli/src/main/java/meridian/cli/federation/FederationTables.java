package meridian.cli.federation;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.admin.FederationStatus;
import meridian.config.ConfigSection;

/// The tables that the commands and the `dev` shell show. The first row has the titles.
public final class FederationTables {
  private FederationTables() {}

  public static List<List<String>> servers(FederationStatus status) {
    return table(
        List.of("node", "member", "address", "evidence", "state"),
        status.servers(),
        one ->
            Stream.of(
                one.node(),
                one.member(),
                one.address(),
                one.accused() ? "equivocated" : "none",
                one.state()));
  }

  static List<List<String>> quotas(FederationStatus status) {
    return table(
        List.of("member", "busiest shard", "bytes today", "quota"),
        status.quotas(),
        one ->
            Stream.of(
                one.member(),
                "s" + one.shard(),
                one.usedBytes(),
                one.quotaBytes().map(ConfigSection::formatBytes).orElse("none")));
  }

  static List<List<String>> peers(List<FederationStatus.Peer> peers) {
    return table(
        List.of(
            "peer",
            "configuration",
            "backlog",
            "sent",
            "received",
            "bytes today",
            "quota",
            "state"),
        peers,
        one ->
            Stream.of(
                one.name(),
                one.configuration(),
                one.backlog(),
                one.sent(),
                one.received(),
                one.usedBytes(),
                one.quotaBytes().map(ConfigSection::formatBytes).orElse("none"),
                one.state()));
  }

  public static List<List<String>> shards(FederationStatus status) {
    return table(
        List.of("shard", "leader", "view", "height", "lag", "voting"),
        status.shards(),
        one ->
            Stream.of(
                "s" + one.shard(),
                one.leader(),
                one.view(),
                one.height(),
                one.lag(),
                one.voting() ? "yes" : "no"));
  }

  public static List<List<String>> evidence(List<FederationStatus.Evidence> all) {
    return table(
        List.of("culprit", "shard", "view", "height"),
        all,
        one -> Stream.of(one.node(), "s" + one.shard(), one.view(), one.height()));
  }

  private static <T> List<List<String>> table(
      List<String> titles, List<T> rows, Function<T, Stream<Object>> cells) {
    return Stream.concat(
            Stream.of(titles),
            rows.stream().map(row -> cells.apply(row).map(Object::toString).toList()))
        .toList();
  }
}
