package meridian.client;

import java.util.ArrayList;
import java.util.List;
import meridian.txn.Crossing;
import meridian.txn.RoundTrips;

/// Counts the wide-area round trips for which one caller has waited. Requests that overlap in time
/// count once. Thread-safe.
public final class RoundTripCounter implements RoundTrips {
  private static final int CAUSES_MAX = 16;

  /// A request that has added to the count.
  public record Cause(Request request, Crossing crossing) {}

  private long total;
  private final List<Cause> causes = new ArrayList<>();

  /// When the last counted request ended, and the total before it.
  private long endedMicros = Long.MIN_VALUE;

  private long totalBefore;

  @Override
  public synchronized void add(Request request, Crossing crossing, long nowMicros) {
    // Compare the middle of the request, since the reply has also spent time on its way here.
    if (nowMicros - crossing.micros() / 2 > endedMicros) {
      totalBefore = total;
      endedMicros = nowMicros;
    }
    int added = (int) (totalBefore + crossing.trips() - total);
    if (added > 0) {
      total += added;
      if (causes.size() < CAUSES_MAX) {
        causes.add(new Cause(request, new Crossing(added, crossing.key(), crossing.micros())));
      }
    }
  }

  @Override
  public synchronized long total() {
    return total;
  }

  /// Returns the first causes since the last call.
  public synchronized List<Cause> takeCauses() {
    List<Cause> taken = List.copyOf(causes);
    causes.clear();
    return taken;
  }
}
