package meridian.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.function.DoubleBinaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import meridian.bench.AccessOptions;
import meridian.bench.ClusterVariant;
import meridian.bench.load.Workload;

/// Compares the configuration `kind` with the baseline `other`, measured alternately. Values are
/// medians over all rounds.
///
/// @param throughput transactions per second, divided by the baseline's
/// @param latency the baseline's median latency divided by that of `kind`, without correction for
///   coordinated omission
/// @param p99 the 99th percentile latency divided by the baseline's, also uncorrected
/// @param serverCpu server CPU time per transaction divided by the baseline's, if both are known
/// @param logRecords log records per transaction minus the baseline's, if both are known
public record Ratio(
    Kind kind,
    Kind other,
    double throughput,
    double latency,
    double p99,
    OptionalDouble serverCpu,
    OptionalDouble logRecords) {
  private static final double MEDIAN = 50;

  /// The configuration of a run, which identifies it across rounds.
  record Kind(
      String store,
      Workload workload,
      int clients,
      int warehouses,
      OptionalInt rate,
      Optional<Phase> phase,
      Optional<ClusterVariant> variant,
      Optional<AccessOptions> access) {
    static Kind of(RunResult run) {
      return new Kind(
          run.store(),
          run.plan().workload(),
          run.plan().clients(),
          run.plan().warehouses().count(),
          run.plan().rate(),
          run.conditions().phase(),
          run.variant(),
          run.access());
    }

    private Kind at(Optional<ClusterVariant> elsewhere) {
      return new Kind(store, workload, clients, warehouses, rate, phase, elsewhere, access);
    }

    private Kind in(Optional<AccessOptions.Mode> mode) {
      Optional<AccessOptions> same = access.map(how -> mode.map(how::in).orElse(how));
      return new Kind(store, workload, clients, warehouses, rate, phase, variant, same);
    }

    Optional<AccessOptions.Mode> mode() {
      return access.map(AccessOptions::mode);
    }

    /// Whether another store's run has the same parameters, ignoring those that the store lacks.
    private boolean isLike(Kind peer) {
      return workload == peer.workload
          && clients == peer.clients
          && warehouses == peer.warehouses
          && rate.equals(peer.rate)
          && phase.equals(peer.phase)
          && (peer.variant.isEmpty() || peer.variant.equals(variant))
          && (peer.access.isEmpty() || peer.access.equals(access));
    }
  }

  /// Returns a ratio for each configuration that both sides have run, in order of execution.
  public static List<Ratio> of(List<RunResult> ours, List<RunResult> theirs) {
    List<Ratio> ratios = new ArrayList<>();
    for (Kind kind : kinds(ours)) {
      for (Kind peer : kinds(theirs)) {
        if (kind.isLike(peer)) {
          between(kind, ours, peer, theirs).ifPresent(ratios::add);
        }
      }
    }
    return ratios;
  }

  /// Compares Meridian's runs with each other: each cluster variant with the first variant, and
  /// each execution mode with the first mode on the same cluster.
  public static List<Ratio> among(List<RunResult> ours) {
    List<Ratio> ratios = new ArrayList<>();
    for (Kind kind : kinds(ours)) {
      Kind sameMode = kind.at(ours.getFirst().variant());
      Kind otherMode = kind.in(Kind.of(ours.getFirst()).mode());
      Kind first = otherMode.equals(kind) ? sameMode : otherMode;
      if (!kind.equals(first)) {
        between(kind, ours, first, ours).ifPresent(ratios::add);
      }
    }
    return ratios;
  }

  private static List<Kind> kinds(List<RunResult> runs) {
    return runs.stream().map(Kind::of).distinct().toList();
  }

  private record Pair(RunResult one, RunResult other) {}

  private static Optional<Ratio> between(
      Kind kind, List<RunResult> runs, Kind other, List<RunResult> others) {
    List<Pair> pairs = new ArrayList<>();
    for (RunResult run : runs) {
      for (RunResult against : others) {
        if (run.round() == against.round()
            && Kind.of(run).equals(kind)
            && Kind.of(against).equals(other)) {
          pairs.add(new Pair(run, against));
        }
      }
    }
    if (pairs.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Ratio(
            kind,
            other,
            median(pairs, p -> p.one.tally().perSecond() / p.other.tally().perSecond()),
            median(pairs, p -> latency(p.other, MEDIAN) / latency(p.one, MEDIAN)),
            median(pairs, p -> latency(p.one, 99) / latency(p.other, 99)),
            median(pairs, Cost.SERVER_MICROS, (a, b) -> a / b),
            median(pairs, Cost.LOG_RECORDS, (a, b) -> a - b)));
  }

  private static double latency(RunResult run, double percentile) {
    return run.tally().latencies().getValueAtPercentile(percentile);
  }

  private static double median(List<Pair> pairs, ToDoubleFunction<Pair> of) {
    return median(pairs.stream().mapToDouble(of).boxed().toList());
  }

  /// Returns the median of a compared cost, or empty unless the cost is known for every run.
  private static OptionalDouble median(List<Pair> pairs, Cost cost, DoubleBinaryOperator compared) {
    boolean isKnown =
        pairs.stream()
            .flatMap(pair -> Stream.of(pair.one, pair.other))
            .allMatch(run -> run.costs().get(cost).isPresent());
    return isKnown
        ? OptionalDouble.of(
            median(
                pairs,
                pair ->
                    compared.applyAsDouble(
                        pair.one.costs().get(cost).orElseThrow(),
                        pair.other.costs().get(cost).orElseThrow())))
        : OptionalDouble.empty();
  }

  /// Returns the median; for an even count, the mean of the two middle values.
  public static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }
}
