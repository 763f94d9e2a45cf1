package meridian.bench;

import java.time.Duration;
import java.util.OptionalDouble;
import meridian.runtime.Meter;

/// What a committed transaction cost, on average over a run: all that was done meanwhile, divided
/// by what was committed.
///
/// Processor time is what a machine has only so much of: it says how fast a store can be where
/// nothing else is short, and is much the same whether or not others use the machine.
///
/// @param messages that nodes sent, to each other and to clients
/// @param bytes of them, as frames, before gRPC and HTTP/2 wrap them
/// @param syncsPerNode durable commits of the log, of an average node
/// @param logRecords that were added to the logs of all nodes
/// @param fast the share of those that were proven on the fast path, of what coordinators committed
/// @param serverMicros processor time of all servers, where these are processes of their own
/// @param clientMicros processor time of the process that asked
record Costs(
    OptionalDouble messages,
    OptionalDouble bytes,
    OptionalDouble syncsPerNode,
    OptionalDouble logRecords,
    OptionalDouble fast,
    OptionalDouble serverMicros,
    double clientMicros) {
  private static final double NANOS_PER_MICRO = 1e3;

  /// What it cost between two looks at the same nodes.
  static Costs between(Usage before, Usage after, long committed) {
    long share = Math.max(1, committed);
    return new Costs(
        grown(Meter.MESSAGES_SENT, before, after, share),
        grown(Meter.BYTES_SENT, before, after, share),
        grown(Meter.SYNCS, before, after, share * after.meters().size()),
        grown(Meter.LOG_RECORDS, before, after, share),
        fast(before, after),
        after.servers().stream()
            .mapToDouble(all -> micros(all.minus(before.servers().orElseThrow())) / share)
            .findFirst(),
        micros(after.clients().minus(before.clients())) / share);
  }

  private static OptionalDouble fast(Usage before, Usage after) {
    OptionalDouble all = grown(Meter.COMMITS, before, after, 1);
    return all.isEmpty() || all.getAsDouble() == 0
        ? OptionalDouble.empty()
        : grown(Meter.COMMITS_FAST, before, after, all.getAsDouble());
  }

  private static OptionalDouble grown(Meter meter, Usage before, Usage after, double share) {
    if (after.meters().isEmpty()) {
      return OptionalDouble.empty();
    }
    double grown = 0;
    for (int node = 0; node < after.meters().size(); node++) {
      grown += after.meters().get(node).since(before.meters().get(node)).get(meter);
    }
    return OptionalDouble.of(grown / share);
  }

  private static double micros(Duration time) {
    return time.toNanos() / NANOS_PER_MICRO;
  }
}
