package meridian.server.telemetry;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tag;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.runtime.Histogram;

/// One answer to `GET /metrics`. Each scrape builds a new registry, so that a shard or peer that no
/// longer exists leaves no stale series behind.
public final class Scrape implements AutoCloseable {
  private static final List<Double> BOUNDS_SECONDS =
      Stream.concat(
              Histogram.BOUNDS_MICROS.stream().map(micros -> micros / 1e6),
              Stream.of(Double.POSITIVE_INFINITY))
          .toList();

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Map<Metric, HistogramSnapshot.Builder> histograms = new HashMap<>();

  private Labels common = Labels.EMPTY;

  /// Sets the `sibling` label of the series added afterwards. The label distinguishes the nodes of
  /// one server, and is empty for the first node. Prometheus ignores an empty label, so the first
  /// node's series keep their identity when the server adds more nodes.
  public void setSibling(String name) {
    common = Labels.of("sibling", name);
  }

  /// Adds a counter or a gauge, with a value for each of its labels.
  public void add(Metric metric, Number value, String... labels) {
    List<Tag> tags =
        labelsOf(metric, labels).stream()
            .map(label -> Tag.of(label.getName(), label.getValue()))
            .toList();
    if (metric.type() == Metric.Type.COUNTER) {
      Counter.builder(metric.name())
          .description(metric.description())
          .tags(tags)
          .register(registry)
          .increment(value.doubleValue());
    } else {
      Gauge.builder(metric.name(), () -> value)
          .description(metric.description())
          .tags(tags)
          .register(registry);
    }
  }

  /// Adds a histogram directly to the Prometheus registry, since Micrometer has no meter for
  /// buckets that are counted elsewhere.
  public void add(Metric metric, Histogram histogram, String... labels) {
    histograms
        .computeIfAbsent(
            metric, _ -> HistogramSnapshot.builder().name(metric.name()).help(metric.description()))
        .dataPoint(
            HistogramSnapshot.HistogramDataPointSnapshot.builder()
                .labels(labelsOf(metric, labels))
                .classicHistogramBuckets(
                    ClassicHistogramBuckets.of(BOUNDS_SECONDS, histogram.counts()))
                .sum(histogram.sumMicros() / 1e6)
                .build());
  }

  private Labels labelsOf(Metric metric, String... values) {
    return Labels.of(metric.labels(), List.of(values)).merge(common);
  }

  /// Returns the Prometheus text format. Call it once.
  public String finish() {
    histograms
        .values()
        .forEach(
            histogram -> registry.getPrometheusRegistry().register((Collector) histogram::build));
    return registry
        .scrape()
        .lines()
        .map(Scrape::withPlainValue)
        .collect(Collectors.joining("\n", "", "\n"));
  }

  /// Rewrites a line's value in plain notation. Scripts parse counts as integers, whereas the
  /// registry writes `1.0` and `1.5E7`.
  private static String withPlainValue(String line) {
    if (line.startsWith("#")) {
      return line;
    }
    int value = line.lastIndexOf(' ') + 1;
    return line.substring(0, value)
        + new BigDecimal(line.substring(value)).stripTrailingZeros().toPlainString();
  }

  @Override
  public void close() {
    registry.close();
  }
}
