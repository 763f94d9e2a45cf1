package meridian.participant.migration;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.model.NodeId;
import meridian.participant.group.Group;

/// One attempt of a source's leader to pass its closed and drained keys by reference (rule H16). It
/// ends when the keys are handed off or reopened.
final class ParcelOffer {
  private final Command.Seal seal;

  /// The nodes that have stored the parcel.
  private final SortedSet<NodeId> holders = new TreeSet<>();

  /// The nodes that will not.
  private final SortedSet<NodeId> decliners = new TreeSet<>();

  private OptionalLong request = OptionalLong.empty();
  private boolean isAttached;

  ParcelOffer(Command.Seal seal) {
    this.seal = seal;
  }

  void on(ParticipantMessage.ParcelStored m, NodeId from) {
    if (m.id() == seal.id()) {
      (m.isDeclined() ? decliners : holders).add(from);
    }
  }

  /// Whether one of the target's members will not store the parcel (rule H19).
  boolean isDeclined(Group source) {
    return source.replicas(seal.target()).stream()
        .anyMatch(member -> decliners.contains(member) && !holders.contains(member));
  }

  /// Notes a request that the target has applied.
  void accepted(long id) {
    isAttached = request.equals(OptionalLong.of(id));
  }

  boolean isAttached() {
    return isAttached;
  }

  /// Returns the request to attach the parcel, once all of the target's members hold it.
  Optional<ParticipantMessage.AttachKeys> nextRequest(Group source, long id) {
    if (!holders.containsAll(source.replicas(seal.target()))) {
      return Optional.empty();
    }
    request = OptionalLong.of(id);
    return Optional.of(
        new ParticipantMessage.AttachKeys(
            seal.target(),
            source.shard().id(),
            id,
            seal.migrations(),
            seal.id(),
            List.copyOf(holders),
            source.leading().orElseThrow()));
  }
}
