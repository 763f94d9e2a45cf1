package meridian.participant.migration;

import java.util.Comparator;
import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.Parcel;
import meridian.model.KeyRange;
import meridian.model.ShardMap;
import meridian.node.Effects;
import meridian.participant.group.Group;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;
import meridian.storage.Feature;

/// Decides, at a target's leader, which parcels its log may attach (rules H16, H17).
record ParcelAttacher(Group group, ShardState shardState, Voter voter) {
  /// Returns whether a shard's keys may change without their rows passing through its log. A ledger
  /// records every row, and the previous release knows no parcels.
  static boolean mayUseReferences(Group group, ShardState shardState) {
    return group.isInUse(Feature.VERSION_5)
        && !group.isInUse(Feature.LEDGER)
        && shardState.chain().isEmpty();
  }

  /// Returns the offered parcel, if it can be attached and survives the loss of a minority.
  ///
  /// @throws meridian.storage.CorruptRecord if the keys' range is damaged
  Optional<Parcel> offeredBy(ParticipantMessage.AttachKeys request) {
    return group.parcels().stream()
        .filter(parcel -> parcel.id() == request.parcel())
        .filter(_ -> group.hasSettledMembers())
        .filter(_ -> Configuration.hasMajority(group.configuration().members(), request.holders()))
        .filter(this::mayAttach)
        .findFirst();
  }

  /// Logs the attachment of this node's last parcel for a handoff, if a rebuild has lost that
  /// entry, and returns whether it did. The handoff must wait until it is applied.
  boolean restoreFor(ShardMap handoff, Effects out) {
    KeyRange owned =
        handoff.find(shardState.shard()).map(ShardMap.Shard::range).orElse(KeyRange.NONE);
    Optional<Parcel> lost =
        group.parcels().stream()
            .filter(_ -> group.configuration().isAfterRebuild())
            .filter(
                parcel -> owned.overlaps(parcel.keys()) && !group.keys().overlaps(parcel.keys()))
            .max(
                Comparator.<Parcel>comparingInt(parcel -> parcel.seal().migrations())
                    .thenComparingLong(Parcel::slot))
            .filter(parcel -> !isAttached(parcel) && mayAttach(parcel));
    lost.ifPresent(parcel -> voter.append(new Command.Attach(parcel), out));
    return lost.isPresent();
  }

  /// Returns whether the open migration has copied rows here, which rules out every parcel.
  boolean hasCopiedRows(KeyRange keys) {
    return shardState.attachedSeal() == Long.MAX_VALUE
        || (shardState.attachedSeal() == 0 && shardState.hasAnyKeyIn(keys));
  }

  boolean isAttached(Parcel parcel) {
    return shardState.attachedSeal() == parcel.slot();
  }

  /// An attachment replaces the keys' versions, so a delayed one must follow neither a later parcel
  /// nor copied rows (rule H17).
  private boolean mayAttach(Parcel parcel) {
    return mayUseReferences(group, shardState)
        && group.barrierChosen()
        && shardState.isComplete()
        && !voter.tail().hasUnappliedCopyIn(parcel.keys())
        && !hasCopiedRows(parcel.keys())
        && shardState.attachedSeal() <= parcel.slot();
  }
}
