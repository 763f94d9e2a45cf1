package meridian.server.telemetry;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.admin.NodeStats;
import meridian.model.Key;
import meridian.model.Span;

/// Logs slow requests and keeps the latest. Thread-safe.
final class SlowLog {
  static final int KEYS_MAX = 3;

  private static final System.Logger LOG = System.getLogger("meridian.slow");
  private static final int ENTRIES_MAX = 32;

  /// Limits the log rate, because in an outage every request is slow. Further requests are only
  /// counted.
  private static final int PER_SECOND_MAX = 5;

  private record Entry(
      long number, RequestOutcome outcome, long endedMillis, List<Key> keys, List<Span> spans) {}

  private final Deque<Entry> entries = new ArrayDeque<>();
  private long count;
  private long second;
  private int countInSecond;

  synchronized void add(
      RequestOutcome outcome, List<Key> keys, long nowMillis, Supplier<List<Span>> spans) {
    count++;
    countInSecond = nowMillis / 1_000 == second ? countInSecond + 1 : 1;
    second = nowMillis / 1_000;
    if (countInSecond > PER_SECOND_MAX) {
      return;
    }
    Entry entry =
        new Entry(count, outcome, nowMillis, keys.stream().limit(KEYS_MAX).toList(), spans.get());
    entries.addFirst(entry);
    if (entries.size() > ENTRIES_MAX) {
      entries.removeLast();
    }
    LOG.log(System.Logger.Level.WARNING, () -> describe(entry));
  }

  private static String describe(Entry entry) {
    return "slow transaction "
        + entry.number
        + " ("
        + Metric.labelValue(entry.outcome)
        + "): "
        + entry.spans.stream()
            .map(
                span ->
                    String.format(
                        Locale.ROOT,
                        "%s on %s in %s, %d ms",
                        span.name(),
                        span.node(),
                        span.region(),
                        span.durationMicros() / 1_000))
            .collect(Collectors.joining("; "));
  }

  synchronized long count() {
    return count;
  }

  private synchronized List<Entry> entries() {
    return List.copyOf(entries);
  }

  List<NodeStats.SlowTransaction> recent(Predicate<Key> mayRead, Function<Key, String> names) {
    return entries().stream().map(entry -> view(entry, mayRead, names)).toList();
  }

  private static NodeStats.SlowTransaction view(
      Entry entry, Predicate<Key> mayRead, Function<Key, String> names) {
    Span root = entry.spans.getFirst();
    return new NodeStats.SlowTransaction(
        Long.toString(entry.number),
        root.name(),
        Metric.labelValue(entry.outcome),
        entry.endedMillis - root.durationMicros() / 1_000,
        root.durationMicros(),
        entry.keys.stream().filter(mayRead).map(names).toList(),
        entry.spans.stream()
            .skip(1)
            .map(
                span ->
                    new NodeStats.Step(
                        span.name(),
                        span.node(),
                        span.region(),
                        span.startMicros(),
                        span.durationMicros()))
            .toList());
  }
}
