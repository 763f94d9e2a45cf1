package meridian.federation.transfer;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.federation.entry.Request;
import meridian.federation.validate.BlockEffects;
import meridian.federation.validate.Retention;
import meridian.federation.validate.Validator;
import meridian.federation.validate.ValidatorState;
import meridian.ledger.format.Encoder;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Now;
import meridian.storage.records.BufferedRecords;

/// The checkpoints that a replica offers to each peer: the last one that the peer requested through
/// the chain, the state at which the shard last stopped committing, and a recent state that the
/// peer repairs.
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

    /// Offers the whole applied state.
    Offer(Timestamp id) {
      this(id, ChainPosition.of(validator), Optional.of(storeManifest()));
    }

    Offer(Timestamp id, ChainPosition position, Optional<CheckpointManifestStore.Stored> manifest) {
      reader = new CheckpointReader(id, validator, position, manifest, Checkpoints.this::endedAt);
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
  private final Map<NodeId, Offer> repaired = new TreeMap<>();
  private final RecentBlocks recent;

  /// The limit of the oldest offer.
  private Optional<GarbageCollectionLimit> offered = Optional.empty();

  private long nowMicros;
  private long appliedMicros;

  Checkpoints(Validator validator, BufferedRecords records) {
    this.validator = validator;
    this.recent = new RecentBlocks(validator);
    this.manifests = new CheckpointManifestStore(records, validator.state().shard());
    this.lateOutcomes = new OutcomeHeightIndex(records, validator.state().shard());
  }

  void applied(BlockEffects block, Now now) {
    nowMicros = now.monotonicMicros();
    appliedMicros = nowMicros;
    if (block.collects()) {
      logged.values().removeIf(Offer::isExpired);
      halted.values().removeIf(Offer::isExpired);
      repaired.values().removeIf(Offer::isExpired);
    }
    block.checkpoints().forEach((peer, id) -> logged.put(peer, new Offer(id)));
    if (block.collects() || !block.checkpoints().isEmpty()) {
      offersChanged();
    }
    recent.add(block.ended(), now, this::keepIfLate);
  }

  private void keepIfLate(List<TxnId> ended, long height) {
    if (offered.filter(oldest -> oldest.height() < height).isPresent()) {
      lateOutcomes.add(ended, height);
    }
  }

  private long endedAt(TxnId txn) {
    return recent.endedAt(txn).orElseGet(() -> lateOutcomes.endedAt(txn));
  }

  private CheckpointManifestStore.Stored storeManifest() {
    byte[] bytes =
        Encoder.encode(new Manifest(validator.state().tables(), validator.applied())::write);
    return new CheckpointManifestStore.Stored(manifests, manifests.add(bytes), bytes.length);
  }

  private void offersChanged() {
    offered =
        offers()
            .map(offer -> offer.reader.limit())
            .min(Comparator.comparingLong(GarbageCollectionLimit::height));
    manifests.retain(number -> offers().anyMatch(offer -> offer.reader.hasManifest(number)));
  }

  void tick(Now now) {
    nowMicros = now.monotonicMicros();
    lateOutcomes.deleteThrough(offered.map(GarbageCollectionLimit::height).orElse(Long.MAX_VALUE));
  }

  /// Returns the garbage collection limit of the oldest state that a peer may read.
  GarbageCollectionLimit limit() {
    GarbageCollectionLimit kept = recent.oldest().limit();
    return offered.filter(oldest -> oldest.height() < kept.height()).orElse(kept);
  }

  /// Returns a checkpoint's reader, and marks the checkpoint as in use.
  ///
  /// A shard that has stopped committing cannot log the peer's checkpoint request. If its id is
  /// unknown in such a shard, this method creates a checkpoint of the applied state, to which the
  /// peer can fall back (rule D7). It does not wait for the peer to ask for that state: another
  /// block could commit in the meantime, and too few replicas would still have the state.
  Optional<CheckpointReader> use(NodeId peer, Query.OfCheckpoint query) {
    if (find(peer, query).isEmpty() && !(query instanceof Query.ManifestBytes)) {
      offerRecent(peer, query.checkpoint());
    }
    if (find(peer, query).isEmpty()
        && nowMicros - appliedMicros > HALTED_MICROS
        && find(peer, new Query.ManifestBytes(appliedId(), 0)).isEmpty()) {
      halted.put(peer, new Offer(appliedId()));
      offersChanged();
    }
    Optional<Offer> found = find(peer, query);
    found.ifPresent(offer -> offer.usedMicros = nowMicros);
    return found.map(offer -> offer.reader);
  }

  private void offerRecent(NodeId peer, Timestamp unloggedId) {
    Optional<ChainPosition> position = recent.at(unloggedId.packed());
    if (position.isPresent()) {
      repaired.put(peer, new Offer(unloggedId, position.get(), Optional.empty()));
      offersChanged();
    }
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
    return Stream.of(logged, halted, repaired).flatMap(offers -> offers.values().stream());
  }

  private Timestamp appliedId() {
    return CheckpointReader.unloggedId(validator.applied().head().height());
  }

  private Optional<Offer> find(NodeId peer, Query.OfCheckpoint query) {
    return Stream.of(logged, halted, repaired)
        .flatMap(offers -> Stream.ofNullable(offers.get(peer)))
        .filter(offer -> offer.reader.serves(query))
        .findFirst();
  }
}
