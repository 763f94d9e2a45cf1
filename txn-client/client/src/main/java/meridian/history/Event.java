package meridian.history;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.model.Timestamp;
import meridian.model.TxnId;

/// One transaction attempt, as observed by the client.
///
/// @param session the session that ran the attempt; the attempts of a session are sequential
/// @param invokeMicros a time before the attempt could have had any effect
/// @param completeMicros the time at which the outcome became known, or empty if it is unknown
/// @param ts the commit timestamp, if any
/// @param level the requested isolation level, such as `strict-serializable`
/// @param ops the operations in execution order; for an aborted attempt, those that it tried
public record Event(
    int session,
    TxnId txn,
    long invokeMicros,
    OptionalLong completeMicros,
    Outcome outcome,
    Optional<Timestamp> ts,
    String level,
    List<Op> ops) {
  /// The outcome of an attempt.
  public enum Outcome {
    COMMITTED,
    ABORTED,
    UNKNOWN
  }

  public Event {
    ops = List.copyOf(ops);
  }

  /// Returns this event as one line of JSON, without a line terminator.
  public String toJson() {
    return EventWriter.line(this);
  }
}
