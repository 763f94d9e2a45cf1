package meridian.harness.soak;

/// A periodically sampled server metric, with its allowed growth.
enum Gauge {
  /// The live heap after a full GC. The allowed growth includes what a server may legitimately
  /// fill: an eighth of its heap for its cache and, if clients are frozen, a quarter for the
  /// responses that they have not read.
  HEAP("live heap", Unit.BYTES, 0.15, 0) {
    @Override
    double allowance(double first, Settings settings) {
      double share = CACHE_SHARE + (settings.has(Fault.FROZEN) ? ANSWERS_SHARE : 0);
      return super.allowance(first, settings) + share * ((long) settings.heapMib() << 20);
    }
  },
  DIRECT("direct memory", Unit.BYTES, 0.25, 8L << 20),

  /// The process's resident memory. The whole heap is resident from the start, so any growth is
  /// off-heap.
  RESIDENT("resident memory", Unit.BYTES, 0.1, 16L << 20),
  THREADS("threads", Unit.COUNT, 0.1, 4),
  FILES("open files", Unit.COUNT, 0.1, 8),
  LOG("log on disk", Unit.BYTES, 0.25, 4L << 20),
  STATE("state on disk", Unit.BYTES, 0.25, 4L << 20),
  TEMPORARY("temporary files", Unit.BYTES, 0, 0),
  // This gauge and the following ones are sampled only under the [MixedLoad].
  UNAPPLIED("unapplied log entries", Unit.COUNT, 0.5, 100),
  QUEUED("longest queue", Unit.COUNT, 0.5, 100),
  TOMBSTONES("range tombstones", Unit.COUNT, 0.5, 100),
  LEASES("leases", Unit.COUNT, 0.5, 10),
  FEED_LAG("lag of feed and backup", Unit.SECONDS, 0.5, 10),
  HISTORY("history kept for feeds", Unit.SECONDS, 0.5, 10),
  SHARDS("shards", Unit.COUNT, 0.5, 4),
  SINCE_SPLIT("time since a migration", Unit.SECONDS, 0, 120),
  P99("p99 of all queues' commits", Unit.MILLISECONDS, 1, 50);

  private static final double CACHE_SHARE = 1 / 8.0;
  private static final double ANSWERS_SHARE = 1 / 4.0;

  final String label;
  final Unit unit;
  private final double share;
  private final long least;

  Gauge(String label, Unit unit, double share, long least) {
    this.label = label;
    this.unit = unit;
    this.share = share;
    this.least = least;
  }

  /// Returns the growth allowed over the measured period.
  ///
  /// @param first the initial value
  double allowance(double first, Settings settings) {
    return Math.max(least, share * first);
  }
}
