package meridian.txn;

import java.util.Optional;
import meridian.model.Timestamp;

/// The state of one application session: the latest timestamp that it has observed, and its read
/// budget. Its transactions are ordered after that timestamp, independently of other sessions on
/// the same connection. Callers need exclusive access to the [Session].
public final class CausalContext {
  private static final class Seen {
    Timestamp timestamp = Timestamp.ZERO;
  }

  /// The largest timestamp read or committed. Later commits get a larger one.
  private final Seen seen;

  private final ReadBudget budget;
  private final Optional<RoundTrips> roundTrips;

  public CausalContext() {
    this(ReadBudget.UNLIMITED);
  }

  public CausalContext(ReadBudget budget) {
    this(new Seen(), budget, Optional.empty());
  }

  private CausalContext(Seen seen, ReadBudget budget, Optional<RoundTrips> roundTrips) {
    this.seen = seen;
    this.budget = budget;
    this.roundTrips = roundTrips;
  }

  /// Returns a view of the same session whose requests add to a counter.
  public CausalContext counting(RoundTrips counter) {
    return new CausalContext(seen, budget, Optional.of(counter));
  }

  /// Whether its counter has counted any round trip.
  public boolean hasLeftRegion() {
    return roundTrips.isPresent() && roundTrips.get().total() > 0;
  }

  void count(RoundTrips.Request request, Crossing crossing, long nowMicros) {
    roundTrips.ifPresent(counter -> counter.add(request, crossing, nowMicros));
  }

  ReadBudget budget() {
    return budget;
  }

  public Timestamp seen() {
    return seen.timestamp;
  }

  /// Orders all later commits of this session after a timestamp.
  public void saw(Timestamp ts) {
    seen.timestamp = Timestamp.max(seen.timestamp, ts);
  }
}
