package meridian.participant.read;

import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import meridian.model.Timestamp;

/// The timestamps that a leader closes early, because a snapshot read waits for them at some
/// replica (rule K28).
public final class RequestedClosings {
  /// How far ahead of the clock a timestamp is closed. The mark of etcd's API leads the clocks by
  /// about a millisecond, and a quiet leader would otherwise wait for its next tick.
  private static final long LEAD_MILLIS = 3;

  private final NavigableSet<Timestamp> wanted = new TreeSet<>();

  public void add(Timestamp at) {
    wanted.add(at);
  }

  /// Removes and returns the timestamp to close now. Later ones stay queued, since closing one
  /// would force votes into the future.
  public Optional<Timestamp> takeDue(Timestamp clock) {
    if (wanted.isEmpty()) {
      return Optional.empty();
    }
    Optional<Timestamp> due = Optional.ofNullable(wanted.lower(clock.plusMillis(LEAD_MILLIS)));
    due.ifPresent(last -> wanted.headSet(last, true).clear());
    return due;
  }
}
