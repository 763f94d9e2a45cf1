package meridian.rights;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LaneBlocks;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.program.Footprint;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Commit;
import meridian.txn.ClientMessage.EtcdRequest;

/// Limits what the users of etcd's keys can do to each other through a native client (rule K27).
/// Whoever may write the whole space, as an import does, is exempt.
final class EtcdRights {
  private static final KeyRange SPACE = KeyRange.prefix(EtcdSpace.ROOT);
  private static final KeyRange KEYS = KeyRange.prefix(EtcdSpace.KEYS);
  private static final KeyRange LANES = KeyRange.prefix(EtcdSpace.LANES);
  private static final KeyRange MEMBERS = KeyRange.prefix(EtcdSpace.MEMBERS);
  private static final KeyRange ATTACHED = KeyRange.prefix(EtcdLeaseRows.ATTACHED);

  /// Far more than a claim reaches, even with wrong clocks.
  private static final long CLAIM_MILLIS_MAX = 300_000;

  private static final int EPOCH_BYTES_MAX = 64;

  private EtcdRights() {}

  /// Whether these keys are bookkeeping rows that the user needs for its requests.
  static boolean shares(User user, Right right, KeyRange keys) {
    if (!keys.start().startsWith(EtcdSpace.ROOT) || !SPACE.covers(keys) || keys.overlaps(KEYS)) {
      return false;
    }
    if (keys.overlaps(ATTACHED)) {
      // These rows reveal a key's name, and the end of their lease deletes that key.
      return keys.isPoint()
          && keys.start().size() >= EtcdLeaseRows.ATTACHED.size() + Long.BYTES
          && right != Right.ADMIN
          && user.may(Right.WRITE, KeyRange.point(EtcdLeaseRows.attachedKey(keys.start())));
    }
    return switch (right) {
      case READ ->
          (user.isGateway() && MEMBERS.covers(keys))
              || user.usesEtcd(
                  keys.overlaps(KeyRange.prefix(EtcdSpace.LEASES)) ? Right.WRITE : right);
      case WRITE -> keys.isPoint() && mayWriteRow(user, keys.start());
      case ADMIN -> false;
    };
  }

  private static boolean mayWriteRow(User user, Key row) {
    if (row.equals(EtcdSpace.MARK)) {
      return user.usesEtcd(Right.READ);
    }
    return (LaneBlocks.isRow(row)
            || row.equals(EtcdSpace.COMPACTION)
            || row.equals(EtcdSpace.EPOCH))
        && user.usesEtcd(Right.WRITE);
  }

  static Optional<String> complaint(User user, EtcdRequest request) {
    boolean isUpkeep = request.action() == EtcdRequest.Action.ANNOUNCE || request.hasTicket();
    Right needed = isUpkeep ? Right.READ : Right.WRITE;
    return user.usesEtcd(needed) || (isUpkeep && user.isGateway())
        ? Optional.empty()
        : Optional.of(
            "user %s may not %s any of etcd's keys: an administrator can allow it"
                .formatted(user.name(), needed.label()));
  }

  /// Refuses all writes and locks in the space. No coordinator can tell whether a commit owns its
  /// lane, lies above the mark, or may use its lease, so it trusts only gateways with that.
  static Optional<String> complaintWithoutGateway(User user, ClientMessage.Request request) {
    return writesSpace(request) && !user.may(Right.WRITE, SPACE)
        ? reserved(user, EtcdSpace.ROOT)
        : Optional.empty();
  }

  private static boolean writesSpace(ClientMessage.Request request) {
    return switch (request) {
      case Commit m ->
          Write.anyIn(m.writes(), SPACE) && m.writes().stream().anyMatch(EtcdRights::isInSpace);
      case ClientMessage.ToStage m -> m.asCommit().filter(EtcdRights::writesSpace).isPresent();
      case ClientMessage.Read m -> m.claim().filter(claim -> anyInSpace(claim.keys())).isPresent();
      case ClientMessage.KeepTurns m ->
          anyInSpace(m.renewal().held()) || anyInSpace(m.renewal().others());
      case ClientMessage.Request other -> other instanceof EtcdRequest;
    };
  }

  /// A receipt's span may include keys that its stage has never written, and its blocks are
  /// checked.
  private static boolean isInSpace(Write write) {
    return !(write instanceof Write.Staged) && write.keys().overlaps(SPACE);
  }

  private static boolean anyInSpace(List<Key> keys) {
    return keys.stream().anyMatch(SPACE::contains);
  }

  /// Refuses writes that no gateway would send.
  ///
  /// @param isBlock whether the writes go to a stage, whose commit names the lane later
  static Optional<String> complaint(User user, Commit commit, boolean isBlock) {
    if (!Write.anyIn(commit.writes(), SPACE) || user.may(Right.WRITE, SPACE)) {
      return Optional.empty();
    }
    boolean hasLane = isBlock || commit.lane().isPresent();
    for (Write write : commit.writes()) {
      if (write.keys().overlaps(SPACE) && !isProper(write, commit, hasLane)) {
        return reserved(user, write.key());
      }
    }
    return Optional.empty();
  }

  static Optional<String> complaint(User user, Footprint program) {
    return program.writes().stream()
        .filter(key -> SPACE.contains(key) && !user.may(Right.WRITE, SPACE))
        .findFirst()
        .flatMap(key -> reserved(user, key));
  }

  private static boolean isProper(Write write, Commit commit, boolean hasLane) {
    boolean isOfKey = KEYS.contains(write.key()) || ATTACHED.contains(write.key());
    return switch (write) {
      case Write.Staged staged ->
          hasLane
              || Stream.of(staged.granted(), staged.deleted())
                  .flatMap(List::stream)
                  .noneMatch(KEYS::overlaps);
      case Write.Delete _ -> isOfKey && hasLane;
      case Write.Put put -> !put.setsLifetime() && (hasLane || !isOfKey) && isProper(put, commit);
      case Write.DeleteRange _, Write.Add _, Write.Computed _ -> false;
    };
  }

  private static boolean isProper(Write.Put put, Commit commit) {
    Key key = put.key();
    if (KEYS.contains(key)) {
      return EtcdValue.isNew(put.value());
    }
    if (key.equals(EtcdSpace.COMPACTION)) {
      return put.value().asNumber().orElse(Long.MAX_VALUE) <= EtcdSpace.revision(commit.after());
    }
    if (LANES.contains(key)) {
      Timestamp present = Timestamp.max(commit.after(), commit.txn().begin());
      long end = put.value().asNumber().orElse(0);
      return end > commit.txn().begin().packed()
          && end <= present.plusMillis(CLAIM_MILLIS_MAX).packed();
    }
    return put.value().size() <= (key.equals(EtcdSpace.EPOCH) ? EPOCH_BYTES_MAX : 0);
  }

  private static Optional<String> reserved(User user, Key key) {
    return Optional.of(
        "user %s may write %s only as etcd's API does: use a gateway's etcd port"
            .formatted(user.name(), key));
  }
}
