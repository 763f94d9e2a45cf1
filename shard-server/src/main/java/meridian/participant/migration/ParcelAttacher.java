package meridian.participant.migration;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.Parcel;
import meridian.model.KeyRange;
import meridian.model.ShardMap;
import meridian.node.Effects;
import meridian.participant.group.Group;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;
import meridian.storage.Feature;

/// Decides, at a target's leader, which parcels its log may attach (rules H16, H17).
final class ParcelAttacher {
  private final Group group;
  private final ShardState shardState;
  private final Voter voter;

  /// The parcels that this leader has attached after a rebuild. The next may repeat that
  /// harmlessly.
  private final Set<Long> restored = new TreeSet<>();

  ParcelAttacher(Group group, ShardState shardState, Voter voter) {
    this.group = group;
    this.shardState = shardState;
    this.voter = voter;
  }

  /// Returns whether a shard's keys may change without their rows passing through its log. A ledger
  /// records every row.
  static boolean mayUseReferences(Group group, ShardState shardState) {
    return group.allowsReferences()
        && !group.isInUse(Feature.LEDGER)
        && shardState.chain().isEmpty();
  }

  /// Returns the offered parcel, if all members can attach it. One without it would accept entries
  /// that it cannot apply, and the log could leave the last intact copy behind (rule M32).
  ///
  /// @throws meridian.storage.CorruptRecord if the keys' range is damaged
  Optional<Parcel> offeredBy(ParticipantMessage.AttachKeys request) {
    return group.parcels().stream()
        .filter(parcel -> parcel.id() == request.parcel())
        .filter(_ -> group.hasSettledMembers())
        .filter(_ -> request.holders().containsAll(group.configuration().members()))
        .filter(this::mayAttach)
        .findFirst();
  }

  /// Returns whether a handoff must wait, because a rebuild has lost attachments that it needs.
  /// Logs the next of them if it can. It does so even if a ledger has begun since, as the source
  /// has discarded the keys.
  boolean restoreFor(ShardMap handoff, Effects out) {
    List<Parcel> candidates =
        group.configuration().isAfterRebuild() ? parcelsFor(handoff) : List.of();
    if (!candidates.stream().allMatch(this::isSettled)) {
      return true;
    }
    int open = shardState.ownership().migrations().count();
    Optional<Parcel> lost =
        candidates.stream()
            .filter(parcel -> parcel.seal().migrations() != open || !hasReceived(parcel.keys()))
            .findFirst();
    lost.ifPresent(
        parcel -> {
          restored.add(parcel.id());
          voter.append(new Command.Attach(parcel), out);
        });
    return lost.isPresent();
  }

  /// Returns the last parcel of each migration whose keys a handoff adds, the oldest first.
  private List<Parcel> parcelsFor(ShardMap handoff) {
    KeyRange owned =
        handoff.find(shardState.shard()).map(ShardMap.Shard::range).orElse(KeyRange.NONE);
    SortedMap<Integer, Parcel> last = new TreeMap<>();
    group.parcels().stream()
        .filter(parcel -> owned.overlaps(parcel.keys()) && !group.keys().overlaps(parcel.keys()))
        .sorted(Comparator.comparingLong(Parcel::slot))
        .forEachOrdered(parcel -> last.put(parcel.seal().migrations(), parcel));
    return last.tailMap(shardState.ownership().migrations().count()).values().stream()
        .filter(parcel -> !restored.contains(parcel.id()))
        .toList();
  }

  /// Returns whether the open migration has attached a parcel, or copied rows.
  boolean hasReceived(KeyRange keys) {
    return shardState.attachedSeal() != 0 || shardState.hasAnyKeyIn(keys);
  }

  boolean isAttached(Parcel parcel) {
    return shardState.attachedSeal() == parcel.slot();
  }

  /// An attachment replaces the keys' versions, so it must follow no copied rows. Nor does it
  /// follow another, or two replicas could each wait for the parcel that the other holds (rule
  /// H17).
  private boolean mayAttach(Parcel parcel) {
    return mayUseReferences(group, shardState)
        && isSettled(parcel)
        && (isAttached(parcel) || !hasReceived(parcel.keys()));
  }

  /// Returns whether the applied state shows all that the log has of a parcel's keys.
  private boolean isSettled(Parcel parcel) {
    return group.barrierChosen()
        && shardState.isComplete()
        && !voter.tail().hasUnappliedCopyIn(parcel.keys());
  }
}
