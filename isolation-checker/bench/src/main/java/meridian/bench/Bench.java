package meridian.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import meridian.bench.load.Plan;
import meridian.bench.load.Tally;
import meridian.bench.load.Workload;
import meridian.paxos.FastPath;

/// Measures round after round, each in the opposite order of the one before, so that whatever gets
/// slower or faster meanwhile does so for all. Only one cluster is asked at a time. Those of
/// Meridian stay from round to round, unless etcd takes turns, which is to have the machine for
/// itself.
final class Bench {
  static final String PEER_MAIN = "meridian.peers.EtcdPeer";

  /// What the number of round trips depends on.
  private record Kind(FastPath fastPath, Workload workload, Access access) {
    static Kind of(Variant variant, Job job) {
      return new Kind(variant.fastPath(), job.plan().workload(), job.access());
    }
  }

  private final Settings settings;
  private final Progress progress;
  private final List<Run> ours = new ArrayList<>();
  private final List<Run> theirs = new ArrayList<>();
  private final Map<Kind, OptionalDouble> wideRoundTrips = new LinkedHashMap<>();

  Bench(Settings settings, Progress progress) {
    this.settings = settings;
    this.progress = progress;
  }

  /// Does all that was asked for.
  ///
  /// @throws CannotMeasure if something is missing or does not start
  Report run() throws CannotMeasure, IOException, InterruptedException {
    if (settings.wideArea()) {
      for (Variant variant : settings.variants()) {
        for (Job job : settings.jobs()) {
          countRoundTrips(Kind.of(variant, job));
        }
      }
    }
    if (settings.peer().isPresent() && settings.peer().get() instanceof Peer.Etcd etcd) {
      Path log = Files.createTempFile(settings.data(), "peer-", ".log");
      try (PeerProcess peer = PeerProcess.start(PEER_MAIN, log)) {
        for (int round = 1; round <= settings.rounds(); round++) {
          measureOurs(round, round);
          measurePeer(etcd, peer, round);
        }
      } finally {
        Files.deleteIfExists(log);
      }
    } else {
      measureOurs(1, settings.rounds());
    }
    List<Run> all = new ArrayList<>(ours);
    all.addAll(theirs);
    return new Report(title(), all, theirs.isEmpty() ? Ratio.among(ours) : Ratio.of(ours, theirs));
  }

  private void countRoundTrips(Kind kind) throws CannotMeasure, IOException, InterruptedException {
    if (!wideRoundTrips.containsKey(kind)) {
      progress.say("counting the wide-area round trips of " + kind.workload());
      wideRoundTrips.put(
          kind,
          WideArea.roundTrips(
              settings.layout(),
              kind.fastPath(),
              kind.workload(),
              kind.access(),
              settings.valueBytes(),
              settings.data()));
    }
  }

  /// Some rounds with the same clusters.
  private void measureOurs(int first, int last)
      throws CannotMeasure, IOException, InterruptedException {
    List<Contender> contenders = new ArrayList<>();
    try {
      for (Variant variant : settings.variants()) {
        progress.say(Contender.NAME + ": starting");
        contenders.add(Contender.start(settings, variant));
        if (settings.peer().isPresent() && settings.peer().get() instanceof Peer.Release release) {
          progress.say(release.name() + ": starting");
          contenders.add(Contender.start(settings, variant, release));
        }
      }
      for (int round = first; round <= last; round++) {
        for (Job job : round % 2 == 1 ? settings.jobs() : settings.jobs().reversed()) {
          Job next = round == first ? job : job.warmedUp();
          for (Contender contender : round % 2 == 1 ? contenders : contenders.reversed()) {
            Run run = contender.measure(next, round, wideRoundTrips(contender, job), progress);
            (contender.isOurs() ? ours : theirs).add(run);
          }
        }
      }
    } finally {
      contenders.forEach(Contender::close);
    }
  }

  /// They are counted in this process, and so of this release alone.
  private OptionalDouble wideRoundTrips(Contender contender, Job job) {
    return contender.isOurs()
        ? wideRoundTrips.getOrDefault(Kind.of(contender.variant(), job), OptionalDouble.empty())
        : OptionalDouble.empty();
  }

  private void measurePeer(Peer.Etcd etcd, PeerProcess peer, int round)
      throws CannotMeasure, IOException, InterruptedException {
    String name = etcd.name();
    progress.say(name + ": starting");
    try (EtcdCluster cluster = EtcdCluster.start(etcd, settings.data())) {
      peer.open(cluster.endpoints(), settings.records());
      for (Plan plan : settings.jobs().stream().map(Job::plan).distinct().toList()) {
        progress.say(name + ": loading " + settings.keys() + " keys");
        peer.load();
        String what =
            "%s %s, round %d/%d".formatted(name, plan.workload(), round, settings.rounds());
        List<Usage> looks = new ArrayList<>();
        Runnable look = () -> looks.add(Usage.at(List.of(), cluster.processes(), peer.process()));
        Tally tally = peer.run(plan, progress.watch(what, look, look));
        if (plan.workload().isTransfer()) {
          peer.check();
        }
        Costs costs = Costs.between(looks.getFirst(), looks.getLast(), tally.committed());
        theirs.add(
            new Run(
                name,
                round,
                Optional.empty(),
                plan,
                Optional.empty(),
                tally,
                costs,
                OptionalDouble.empty(),
                OptionalDouble.empty()));
      }
      peer.disconnect();
    }
  }

  private String title() {
    String where =
        switch (settings.whose()) {
          case Settings.Theirs theirs -> theirs.uri();
          case Settings.InProcesses own -> settings.layout().nodes() + " processes, " + shards();
          case Settings.InThisProcess own ->
              settings.layout().nodes() + " nodes in this process, " + shards();
        };
    String what =
        settings.jobs().stream()
            .map(job -> job.plan().workload().title())
            .distinct()
            .collect(Collectors.joining(", "));
    return "%s on %s; %d keys with values of %d bytes"
        .formatted(what, where, settings.keys(), settings.valueBytes());
  }

  private String shards() {
    String far =
        settings.variants().stream().anyMatch(Variant::delays)
            ? ", with emulated delays between regions: " + settings.layout().regions()
            : "";
    int replicas = settings.layout().replicas();
    return "%d shards of %d replica%s%s"
        .formatted(settings.layout().shards(), replicas, replicas == 1 ? "" : "s", far);
  }
}
