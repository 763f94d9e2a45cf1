package meridian.gateway.http;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import meridian.runtime.Histogram;
import meridian.server.telemetry.MetricCatalog;
import meridian.server.telemetry.Scrape;

/// The durations of a port's calls, by method and outcome. Thread-safe.
public final class CallDurations {
  private record Series(String method, boolean isOk) {}

  private final Map<Series, Histogram> durations = new ConcurrentHashMap<>();

  public void record(String method, boolean isOk, long startNanos) {
    durations
        .computeIfAbsent(new Series(method, isOk), _ -> new Histogram())
        .record((System.nanoTime() - startNanos) / 1_000);
  }

  public void addTo(Scrape scrape) {
    durations.forEach(
        (series, histogram) ->
            scrape.add(
                MetricCatalog.GATEWAY_CALLS,
                histogram,
                series.method.toLowerCase(Locale.ROOT),
                series.isOk ? "ok" : "error"));
  }
}
