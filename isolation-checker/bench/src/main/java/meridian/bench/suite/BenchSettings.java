package meridian.bench.suite;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.bench.BenchJob;
import meridian.bench.ClusterVariant;
import meridian.bench.DataOptions;
import meridian.bench.cluster.ClusterSize;
import meridian.bench.load.Records;
import meridian.bench.peer.PeerStore;
import meridian.tls.TlsFiles;

/// The options of a `meridian bench` run.
///
/// @param jobs the measurements, which run in sequence on each cluster
/// @param variants the configurations of new clusters, measured in sequence in each round
/// @param layout the size of new clusters
/// @param keys the number of keys to preload
/// @param peers the stores to compare with
/// @param rounds how many times each job runs; at least 1
/// @param consecutive whether each cluster runs all its rounds before the next one starts
/// @param thenRatePercent the fixed rate of further rounds of the first job, relative to the
///   measured throughput
/// @param steady the length of rounds at that rate in the steady state, if any
/// @param record the file that records the clients' history
/// @param data the directory for temporary cluster files
/// @param wideArea whether wide-area round trips are counted
public record BenchSettings(
    Deployment whose,
    List<BenchJob> jobs,
    List<ClusterVariant> variants,
    ClusterSize layout,
    long keys,
    int valueBytes,
    List<PeerStore> peers,
    int rounds,
    boolean consecutive,
    Optional<Integer> thenRatePercent,
    Optional<Duration> steady,
    Optional<Path> record,
    Path data,
    boolean wideArea) {
  /// Where the measured cluster runs.
  public sealed interface Deployment {}

  /// A cluster that is already running.
  ///
  /// @param tls the certificates to use if the URI names none
  public record Existing(String uri, TlsFiles tls) implements Deployment {}

  /// A new cluster of separate server processes.
  public record InProcesses() implements Deployment {}

  public record InThisProcess() implements Deployment {}

  public BenchSettings {
    jobs = List.copyOf(jobs);
    variants = List.copyOf(variants);
    if (jobs.isEmpty() || variants.isEmpty() || rounds < 1) {
      throw new IllegalArgumentException("expected at least one workload, electorate and round");
    }
    if (!(whose instanceof InProcesses) && variants.stream().anyMatch(ClusterVariant::secure)) {
      throw new IllegalArgumentException(
          "--secure cannot be combined with --connect or --embedded");
    }
    if (peers.stream().anyMatch(PeerStore.Federation.class::isInstance)
        && !(whose instanceof InProcesses
            && variants.stream().allMatch(ClusterVariant::suitsFederation))) {
      throw new IllegalArgumentException(
          "--federation cannot be combined with --connect, --embedded, --secure, --ledger, --leaderless, --electorate, --spread, --retention or several --keys");
    }
    if ((!(whose instanceof InProcesses) || !peers.isEmpty())
        && variants.stream().anyMatch(ClusterVariant::ledger)) {
      throw new IllegalArgumentException(
          "--ledger cannot be combined with --connect, --embedded or --peer");
    }
    if (variants.stream().anyMatch(ClusterVariant::leaderless)
        && (!(whose instanceof InProcesses) || !peers.isEmpty() || layout.replicas() == 1)) {
      throw new IllegalArgumentException(
          "--leaderless requires 3 or more server processes, and cannot be combined with --connect, --embedded or --peer");
    }
    if (thenRatePercent.filter(percent -> percent < 1 || percent > 100).isPresent()) {
      throw new IllegalArgumentException("--then-rate-percent must be 1 to 100");
    }
    if (thenRatePercent.isPresent() && !consecutive) {
      throw new IllegalArgumentException("--then-rate-percent requires --consecutive");
    }
    if (steady.isPresent() && (thenRatePercent.isEmpty() || steady.get().toMillis() < 1)) {
      throw new IllegalArgumentException(
          "--steady-seconds must be positive, and requires --then-rate-percent");
    }
    if (record.isPresent() && variants.size() > 1) {
      throw new IllegalArgumentException("--record requires a single cluster");
    }
    for (ClusterVariant variant : variants) {
      check(variant.shape(), whose, peers);
    }
    for (PeerStore peer : peers) {
      for (BenchJob job : jobs) {
        if (!peer.supports(job.plan().workload())) {
          throw new IllegalArgumentException(
              "--peer %s does not support %s".formatted(peer.name(), job.plan().workload()));
        }
      }
    }
    if (peers.stream().map(PeerStore::name).distinct().count() < peers.size()) {
      throw new IllegalArgumentException("two peers have the same name: omit or rename one");
    }
  }

  private static void check(DataOptions shape, Deployment whose, List<PeerStore> peers) {
    boolean hasRelease = peers.stream().anyMatch(PeerStore.Release.class::isInstance);
    if (hasRelease && !(whose instanceof InProcesses)) {
      throw new IllegalArgumentException(
          "comparing releases requires server processes: omit --connect and --embedded");
    }
    if (!shape.equals(DataOptions.DEFAULT) && !(whose instanceof InProcesses)) {
      throw new IllegalArgumentException(
          "--spread, --retention and several --keys cannot be combined with --connect or --embedded");
    }
    if (hasRelease && shape.retention().isPresent()) {
      throw new IllegalArgumentException("--retention cannot be combined with another release");
    }
    if (!peers.isEmpty() && shape.keys().isPresent()) {
      throw new IllegalArgumentException("--peer requires a single value of --keys");
    }
  }

  /// Returns the records to preload.
  Records records() {
    return new Records(keys, valueBytes);
  }
}
