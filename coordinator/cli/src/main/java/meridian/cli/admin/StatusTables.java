package meridian.cli.admin;

import java.io.PrintWriter;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.admin.BackupStatus;
import meridian.admin.ClusterStatus;
import meridian.admin.NodeReport;
import meridian.admin.Sample;
import meridian.config.ShardDescriptions;
import meridian.storage.tables.ShardSizeScanner;

/// The [ClusterStatus] as text. The first row of each table has the titles.
final class StatusTables {
  private static final String BARS = "▁▂▃▄▅▆▇█";

  private StatusTables() {}

  static void printVerdict(ClusterStatus status, PrintWriter out) {
    out.printf("cluster %s is %s%n", status.cluster(), status.verdict());
    for (ClusterStatus.Problem problem : status.problems()) {
      out.printf("  %s: %s%n    %s%n", problem.severity(), problem.summary(), problem.remedy());
    }
  }

  static String newestBackup(List<BackupStatus> backups) {
    return backups.stream()
        .findFirst()
        .map(
            newest ->
                "newest restorable time: %s (%d s ago)"
                    .formatted(
                        Instant.ofEpochMilli(newest.restorableMillis()),
                        newest.ageMillis() / 1_000))
        .orElse("no continuous backup is running");
  }

  static List<List<String>> servers(ClusterStatus status) {
    List<String> titles =
        List.of(
            "server",
            "region",
            "state",
            "leads",
            "commits/s",
            "aborts/s",
            "reads/s",
            "p50 ms",
            "p99 ms",
            "sync ms",
            "commits");
    return Stream.concat(
            Stream.of(titles), status.servers().stream().map(server -> row(server, status)))
        .toList();
  }

  private static List<String> row(ClusterStatus.Server server, ClusterStatus status) {
    Optional<Sample> recent = server.report().flatMap(NodeReport::recent);
    long led =
        status.shards().stream()
            .filter(shard -> shard.leader().equals(Optional.of(server.node())))
            .count();
    return List.of(
        server.node(),
        server.region(),
        server
            .report()
            .map(report -> report.health().healthy() ? "healthy" : "unhealthy")
            .orElse(server.up() ? "up" : "down"),
        Long.toString(led),
        rate(recent, Sample::commits),
        rate(recent, sample -> sample.aborts().values().stream().reduce(0L, Long::sum)),
        rate(recent, Sample::reads),
        millis(recent.flatMap(sample -> sample.commitMicros(0.5))),
        millis(recent.flatMap(sample -> sample.commitMicros(0.99))),
        millis(recent.map(Sample::meanSyncMicros)),
        server.report().map(report -> sparkline(report.history())).orElse(""));
  }

  static List<List<String>> busiestShards(ClusterStatus status, int count) {
    Stream<List<String>> rows =
        status.shards().stream()
            .sorted(Comparator.comparingLong(ClusterStatus.Shard::load).reversed())
            .limit(count)
            .map(
                shard ->
                    List.of(
                        shard.shard(),
                        shard.leader().orElse("none")
                            + (shard.leaderless().orElse(false) ? " (leaderless)" : ""),
                        Long.toString(shard.load()),
                        ShardDescriptions.amount(new ShardSizeScanner.Amount(shard.bytes(), true)),
                        shard.lag().values().stream().reduce(0L, Math::max).toString(),
                        shard.keys()));
    return Stream.concat(
            Stream.of(List.of("shard", "leader", "requests/s", "stored", "lag", "keys")), rows)
        .toList();
  }

  private static String rate(Optional<Sample> recent, ToLongFunction<Sample> count) {
    return recent
        .map(sample -> Long.toString(sample.perSecond(count.applyAsLong(sample))))
        .orElse("");
  }

  private static String millis(Optional<Long> micros) {
    return micros.map(value -> String.format(Locale.ROOT, "%.1f", value / 1e3)).orElse("");
  }

  private static String sparkline(List<Sample> history) {
    long peak = history.stream().mapToLong(Sample::commits).reduce(1, Math::max);
    return history.stream()
        .map(
            sample ->
                String.valueOf(BARS.charAt((int) (sample.commits() * (BARS.length() - 1) / peak))))
        .collect(Collectors.joining());
  }
}
