package meridian.participant.vote;

import java.util.ArrayList;
import java.util.List;
import meridian.commit.ParticipantMessage;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.participant.group.Group;
import meridian.storage.Feature;
import meridian.validation.LockTable;

/// Holds the vote requests and decisions that reach a leader in one turn of the driver, so that it
/// can handle them together, and log them as a group (rule G7).
///
/// Holding them only reorders the turn's messages, which the network may do as well. It delays
/// nothing, since a turn's entries are written and sent only at its end.
public final class HeldRequests {
  /// A message that has not been handled yet.
  public record Held(ParticipantMessage message, NodeId from) {}

  private final Group group;
  private final Leadership leadership;
  private final List<Held> held = new ArrayList<>();

  public HeldRequests(Group group, Leadership leadership) {
    this.group = group;
    this.leadership = leadership;
  }

  /// Holds a message and returns true, unless the caller must handle it now.
  public boolean hold(ParticipantMessage message, NodeId from) {
    boolean isHeld =
        mayJoinGroup(message)
            && leadership.active().filter(leading -> !leading.claims().areRequired()).isPresent();
    if (isHeld) {
      held.add(new Held(message, from));
    }
    return isHeld;
  }

  /// A part that electors hold needs an entry of its own, which can omit it (rule E6).
  private boolean mayJoinGroup(ParticipantMessage message) {
    return message instanceof ParticipantMessage.Decided
        || (message instanceof ParticipantMessage.PrepareTxn m
            && !m.fast()
            && m.part().sizeBytes() <= GroupWriter.MEMBER_BYTES_MAX
            && group.isInUse(Feature.VERSION_6));
  }

  /// Whether the held messages must be handled before one that is not held. It could otherwise wait
  /// for locks that they release, or be refused because of them.
  public boolean mustPrecede(ParticipantMessage message) {
    if (held.isEmpty() || leadership.voter().isEmpty()) {
      return false;
    }
    Voter leading = leadership.voter().get();
    LockTable locks = leading.tail().locks();
    return switch (message) {
      case ParticipantMessage.PrepareTxn m ->
          leading.waiters() > 0 || !locks.conflicts(m.part()).isEmpty();
      case ParticipantMessage.ReadRequest m ->
          m.claim().isPresent() || Loops.any(m.ranges(), range -> locks.writesIn(range.keys()));
      default -> true;
    };
  }

  public boolean isEmpty() {
    return held.isEmpty();
  }

  /// Removes and returns the held messages, in order of arrival.
  public List<Held> take() {
    List<Held> all = List.copyOf(held);
    held.clear();
    return all;
  }
}
