package meridian.federation.transfer;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.federation.entry.Request;
import meridian.federation.validate.BlockEffects;
import meridian.federation.validate.Retention;
import meridian.federation.validate.Validator;
import meridian.federation.validate.ValidatorState;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.storage.records.BufferedRecords;

/// The checkpoints that a replica offers to each peer for a state transfer: the last one that the
/// peer requested through the chain, and the state at which the shard last stopped committing.
///
/// The peer normally holds back garbage collection with `Retain` requests, but a faulty member can
/// keep those out of the chain. The replica therefore keeps the data of a checkpoint that is in
/// use, even if the chain allows collecting it (rule D8).
final class Checkpoints {
  private static final long HALTED_MICROS = 1_000_000;
  private static final long IDLE_MICROS = 1_000 * Retention.CLAIM_MILLIS;
  private static final long AGE_MICROS_MAX = 1_000 * Limits.SNAPSHOT_KEPT_MILLIS_MAX;

  private final class Offer {
    final CheckpointReader reader;
    final long openedMicros = nowMicros;
    long usedMicros = nowMicros;

    Offer(Timestamp id) {
      reader = new CheckpointReader(id, validator, manifests, lateOutcomes::endedAt);
    }

    boolean isExpired() {
      return nowMicros - usedMicros > IDLE_MICROS || nowMicros - openedMicros > AGE_MICROS_MAX;
    }
  }

  private final Validator validator;
  private final OutcomeHeightIndex lateOutcomes;
  private final CheckpointManifestStore manifests;
  private final Map<NodeId, Offer> logged = new TreeMap<>();
  private final Map<NodeId, Offer> halted = new TreeMap<>();
  private Optional<GarbageCollectionLimit> limit = Optional.empty();
  private long nowMicros;
  private long appliedMicros;

  Checkpoints(Validator validator, BufferedRecords records) {
    this.validator = validator;
    this.manifests = new CheckpointManifestStore(records, validator.state().shard());
    this.lateOutcomes = new OutcomeHeightIndex(records, validator.state().shard());
  }

  void applied(BlockEffects block, Now now) {
    nowMicros = now.monotonicMicros();
    appliedMicros = nowMicros;
    if (block.collects()) {
      logged.values().removeIf(Offer::isExpired);
      halted.values().removeIf(Offer::isExpired);
    }
    if (!logged.isEmpty() || !halted.isEmpty()) {
      lateOutcomes.add(block.ended(), validator.applied().head().height());
    }
    block.checkpoints().forEach((peer, id) -> logged.put(peer, new Offer(id)));
    if (block.collects() || !block.checkpoints().isEmpty()) {
      offersChanged();
    }
  }

  private void offersChanged() {
    limit =
        offers()
            .map(offer -> offer.reader.limit())
            .min(Comparator.comparingLong(GarbageCollectionLimit::height));
    manifests.retain(number -> offers().anyMatch(offer -> offer.reader.manifestNumber() == number));
  }

  void tick(Now now) {
    nowMicros = now.monotonicMicros();
    lateOutcomes.deleteThrough(limit().map(GarbageCollectionLimit::height).orElse(Long.MAX_VALUE));
  }

  /// Returns the garbage collection limit of the oldest checkpoint, if any.
  Optional<GarbageCollectionLimit> limit() {
    return limit;
  }

  /// Returns a checkpoint's reader, and marks the checkpoint as in use.
  ///
  /// A shard that has stopped committing cannot log the peer's checkpoint request. If `id` is
  /// unknown in such a shard, this method creates a checkpoint of the applied state, to which the
  /// peer can fall back (rule D7). It does not wait for the peer to ask for that state: another
  /// block could commit in the meantime, and too few replicas would still have the state.
  Optional<CheckpointReader> use(NodeId peer, Timestamp id) {
    if (find(peer, id).isEmpty()
        && nowMicros - appliedMicros > HALTED_MICROS
        && find(peer, appliedId()).isEmpty()) {
      halted.put(peer, new Offer(appliedId()));
      offersChanged();
    }
    Optional<Offer> found = find(peer, id);
    found.ifPresent(offer -> offer.usedMicros = nowMicros);
    return found.map(offer -> offer.reader);
  }

  /// Whether a checkpoint that is not yet offered may still become available.
  boolean expects(NodeId peer, Timestamp id) {
    ValidatorState applied = validator.applied();
    return id.equals(appliedId())
        || applied
            .retention()
            .accepts(
                peer, new Request.Retain(id, Timestamp.ZERO, true), applied.head().header().time());
  }

  private Stream<Offer> offers() {
    return Stream.concat(logged.values().stream(), halted.values().stream());
  }

  private Timestamp appliedId() {
    return CheckpointReader.unloggedId(validator.applied().head().height());
  }

  private Optional<Offer> find(NodeId peer, Timestamp id) {
    return Stream.of(logged, halted)
        .flatMap(offers -> Stream.ofNullable(offers.get(peer)))
        .filter(offer -> offer.reader.id().equals(id))
        .findFirst();
  }
}
