package meridian.txn;

import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ReservedKeys;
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
  private final boolean writesReservedKeys;

  public CausalContext() {
    this(ReadBudget.UNLIMITED);
  }

  public CausalContext(ReadBudget budget) {
    this(new Seen(), budget, Optional.empty(), false);
  }

  private CausalContext(
      Seen seen, ReadBudget budget, Optional<RoundTrips> roundTrips, boolean writesReservedKeys) {
    this.seen = seen;
    this.budget = budget;
    this.roundTrips = roundTrips;
    this.writesReservedKeys = writesReservedKeys;
  }

  /// Returns a view of the same session whose requests add to a counter.
  public CausalContext counting(RoundTrips counter) {
    return new CausalContext(seen, budget, Optional.of(counter), writesReservedKeys);
  }

  /// Returns a view of the same session that may write [ReservedKeys].
  public CausalContext withReservedKeys() {
    return new CausalContext(seen, budget, roundTrips, true);
  }

  /// Returns a session that has observed nothing, and may write the same keys as this one.
  public CausalContext newSession(ReadBudget ownBudget) {
    return new CausalContext(new Seen(), ownBudget, Optional.empty(), writesReservedKeys);
  }

  /// Returns an error if this session may not write the key.
  public Optional<String> complaintAboutWriting(Key key) {
    return writesReservedKeys ? Optional.empty() : ReservedKeys.complaintAboutWriting(key);
  }

  /// Returns the parts of a range that a deletion by this session affects.
  public List<KeyRange> deletable(KeyRange range) {
    return writesReservedKeys ? ReservedKeys.deletable(range) : ReservedKeys.outside(range);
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
