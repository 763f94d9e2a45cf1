package meridian.bench;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.bench.load.Records;
import meridian.bench.load.Workload;
import meridian.tls.TlsFiles;

/// What to measure, and how.
///
/// @param jobs one after the other, on the same cluster
/// @param variants of clusters that we start, one after the other in each round
/// @param layout of clusters that we start
/// @param keys loaded before each
/// @param peer what is measured in turn, if anything
/// @param rounds of all plans, each on a new cluster of ours; 1 or more
/// @param record where what clients see is written down
/// @param data where the files of clusters go meanwhile
/// @param wideArea whether wide-area round trips are counted
record Settings(
    Whose whose,
    List<Job> jobs,
    List<Variant> variants,
    ClusterSize layout,
    long keys,
    int valueBytes,
    Optional<Peer> peer,
    int rounds,
    Optional<Path> record,
    Path data,
    boolean wideArea) {
  /// Which cluster.
  sealed interface Whose {}

  /// One that is there.
  ///
  /// @param tls certificates, unless the URI has some
  record Theirs(String uri, TlsFiles tls) implements Whose {}

  /// One of server processes of its own.
  record InProcesses() implements Whose {}

  record InThisProcess() implements Whose {}

  Settings {
    jobs = List.copyOf(jobs);
    variants = List.copyOf(variants);
    if (jobs.isEmpty() || variants.isEmpty() || rounds < 1) {
      throw new IllegalArgumentException("expected at least one workload, electorate and round");
    }
    if (!(whose instanceof InProcesses) && variants.stream().anyMatch(Variant::secure)) {
      throw new IllegalArgumentException(
          "--secure cannot be combined with --connect or --embedded");
    }
    if ((!(whose instanceof InProcesses) || peer.isPresent())
        && variants.stream().anyMatch(Variant::ledger)) {
      throw new IllegalArgumentException(
          "--ledger cannot be combined with --connect, --embedded or --peer");
    }
    if (record.isPresent() && variants.size() > 1) {
      throw new IllegalArgumentException("--record requires a single cluster");
    }
    if (peer.isPresent()
        && peer.get() instanceof Peer.Etcd
        && jobs.stream().anyMatch(job -> job.plan().workload() == Workload.TPCC)) {
      throw new IllegalArgumentException("--peer etcd does not support tpcc");
    }
    if (peer.isPresent() && peer.get() instanceof Peer.Release && !(whose instanceof InProcesses)) {
      throw new IllegalArgumentException(
          "comparing releases requires server processes: omit" + " --connect and --embedded");
    }
    // Each round would start clusters of its own.
    if (record.isPresent() && peer.isPresent() && rounds > 1) {
      throw new IllegalArgumentException(
          "--record with a peer requires a single round: add --rounds 1");
    }
  }

  /// What is loaded, as it is at the start.
  Records records() {
    return new Records(keys, valueBytes);
  }
}
