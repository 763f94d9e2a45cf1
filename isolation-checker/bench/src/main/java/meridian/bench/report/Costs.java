package meridian.bench.report;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import meridian.bench.cluster.KernelCounters.OfThread;
import meridian.bench.cluster.ResourceUsage;
import meridian.runtime.Meter;

/// The average costs of a committed transaction: all work during a run, divided by its commits.
///
/// @param known the costs that could be observed
public record Costs(Map<Cost, Double> known) {
  private static final double NANOS_PER_MICRO = 1e3;

  public OptionalDouble get(Cost cost) {
    Double value = known.get(cost);
    return value == null ? OptionalDouble.empty() : OptionalDouble.of(value);
  }

  public static Costs between(ResourceUsage before, ResourceUsage after, long committed) {
    var interval = new Interval(before, after);
    Map<Cost, Double> known = new EnumMap<>(Cost.class);
    for (Cost cost : Cost.values()) {
      double divisor = interval.divisor(cost, Math.max(1, committed));
      if (divisor > 0) {
        interval.total(cost).ifPresent(total -> known.put(cost, total / divisor));
      }
    }
    return new Costs(known);
  }

  private record Interval(ResourceUsage before, ResourceUsage after) {
    OptionalLong total(Cost cost) {
      return switch (cost) {
        case MESSAGES -> counted(Meter.MESSAGES_SENT);
        case BYTES -> counted(Meter.BYTES_SENT);
        case SYNCS_PER_NODE -> counted(Meter.SYNCS);
        case LOG_RECORDS -> counted(Meter.LOG_RECORDS);
        case FAST -> counted(Meter.COMMITS_FAST);
        case FRAMES -> counted(Meter.FRAMES_RECEIVED);
        case SERVER_MICROS ->
            growth(usage -> usage.servers().stream().mapToLong(Duration::toNanos).findAny());
        case CLIENT_MICROS -> growth(usage -> OptionalLong.of(usage.clients().toNanos()));
        case COMPILER_MICROS -> ofThreads(OfThread::compilerNanos);
        case WAITS -> ofThreads(OfThread::waits);
        case SWITCHES -> ofThreads(thread -> thread.waits() + thread.preemptions());
        case WRITTEN_BYTES -> after.kernel().writtenSince(before.kernel());
        case DEVICE_BYTES -> growth(usage -> usage.kernel().deviceBytes());
        case ALLOCATED_BYTES -> growth(ResourceUsage::allocatedBytes);
      };
    }

    double divisor(Cost cost, long committed) {
      return switch (cost) {
        case FAST -> (double) counted(Meter.COMMITS).orElse(0);
        case SYNCS_PER_NODE -> (double) committed * after.meters().size();
        case SERVER_MICROS, CLIENT_MICROS, COMPILER_MICROS -> committed * NANOS_PER_MICRO;
        case MESSAGES,
            BYTES,
            LOG_RECORDS,
            FRAMES,
            WAITS,
            SWITCHES,
            WRITTEN_BYTES,
            DEVICE_BYTES,
            ALLOCATED_BYTES ->
            (double) committed;
      };
    }

    private OptionalLong counted(Meter meter) {
      return growth(
          usage -> usage.meters().stream().mapToLong(node -> node.get(meter)).reduce(Long::sum));
    }

    private OptionalLong ofThreads(ToLongFunction<OfThread> counter) {
      return after.kernel().since(before.kernel(), counter);
    }

    private OptionalLong growth(Function<ResourceUsage, OptionalLong> counter) {
      return counter.apply(before).stream()
          .flatMap(first -> counter.apply(after).stream().map(last -> last - first))
          .findAny();
    }
  }
}
