package meridian.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.DoubleBinaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import meridian.bench.load.Workload;

/// How one kind of run compares with another that took turns with it, the median of all rounds.
///
/// @param throughput how many times the other's transactions a second it does
/// @param latency how many times its median latency the other's is, both as measured
/// @param p99 its 99th percentile divided by the other's, both as measured
/// @param serverCpu how many times the other's processor time its servers take for a transaction,
///   where that is known of both
/// @param logRecords how many more a transaction takes, where that is known of both
record Ratio(
    Kind kind,
    Kind other,
    double throughput,
    double latency,
    double p99,
    OptionalDouble serverCpu,
    OptionalDouble logRecords) {
  private static final double MEDIAN = 50;

  /// What was run, in whichever round.
  record Kind(
      String store,
      Workload workload,
      int clients,
      int warehouses,
      Optional<Variant> variant,
      Optional<Access> access) {
    static Kind of(Run run) {
      return new Kind(
          run.store(),
          run.plan().workload(),
          run.plan().clients(),
          run.plan().warehouses().count(),
          run.variant(),
          run.access());
    }

    private Kind at(Optional<Variant> elsewhere) {
      return new Kind(store, workload, clients, warehouses, elsewhere, access);
    }

    private Kind in(Optional<Access.Mode> mode) {
      Optional<Access> same = access.map(how -> mode.map(how::in).orElse(how));
      return new Kind(store, workload, clients, warehouses, variant, same);
    }

    Optional<Access.Mode> mode() {
      return access.map(Access::mode);
    }

    /// Whether another store did the same, as far as it knows our clusters' differences.
    private boolean isLike(Kind peer) {
      return workload == peer.workload
          && clients == peer.clients
          && warehouses == peer.warehouses
          && (peer.variant.isEmpty() || peer.variant.equals(variant))
          && (peer.access.isEmpty() || peer.access.equals(access));
    }
  }

  /// The ratios of everything that both we and a peer have run, in the order in which it was run.
  static List<Ratio> of(List<Run> ours, List<Run> theirs) {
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

  /// The ratios of our own clusters to the first of them, and of modes to the first of them on the
  /// same cluster.
  static List<Ratio> among(List<Run> ours) {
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

  private static List<Kind> kinds(List<Run> runs) {
    return runs.stream().map(Kind::of).distinct().toList();
  }

  private record Pair(Run one, Run other) {}

  private static Optional<Ratio> between(Kind kind, List<Run> runs, Kind other, List<Run> others) {
    List<Pair> pairs = new ArrayList<>();
    for (Run run : runs) {
      for (Run against : others) {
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

  private static double latency(Run run, double percentile) {
    return run.tally().latencies().getValueAtPercentile(percentile);
  }

  private static double median(List<Pair> pairs, ToDoubleFunction<Pair> of) {
    return median(pairs.stream().mapToDouble(of).boxed().toList());
  }

  /// Of a cost, nothing unless it is known of all.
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

  /// The middle one; of an even number, the mean of the two in the middle.
  static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }
}
