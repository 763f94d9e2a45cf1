package meridian.state;

import java.util.List;
import java.util.Optional;
import meridian.entry.Decision;
import meridian.model.Digest;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.TxnRecord;
import meridian.storage.Version;

/// Hashes the state of a replica, so that it can be compared with another's.
final class StateDigest {
  private final ShardState shardState;
  private final VersionStore versions;

  StateDigest(ShardState shardState) {
    this.shardState = shardState;
    this.versions = shardState.versions();
  }

  /// See [ShardState#digest(Timestamp)].
  long from(Timestamp from) {
    Digest digest =
        new Digest()
            .add(shardState.slot())
            .add(shardState.closedTimestamp().packed())
            .add(shardState.ctsMax().packed())
            .add(shardState.watermark().packed());
    shardState
        .prepared()
        .forEach((txn, p) -> digest.add(txn).add(p.ts().packed()).add(p.part().hash()));
    shardState.stages().all().forEach(stage -> digest.add(stage.receipt()).add(stage.written()));
    versions.tombstones().stream()
        .forEach(one -> digest.add(one.range()).add(one.ts().packed()).add(one.unswept()));
    versions.scan(
        comparableKeys(),
        false,
        (key, version) -> {
          Optional<Version> next = Optional.of(version);
          while (next.filter(v -> v.ts().isAfter(from)).isPresent()) {
            add(digest, key, next.get());
            next = versions.asOf(key, new Timestamp(next.get().ts().packed() - 1));
          }
          // Skip an earlier deletion, which other replicas may have collected.
          next.filter(v -> v.value().isPresent()).ifPresent(v -> add(digest, key, v));
          return true;
        });
    List<TxnRecord> outcomes = outcomesAfter(Optional.empty());
    while (!outcomes.isEmpty()) {
      outcomes.forEach(outcome -> add(digest, outcome));
      outcomes = outcomesAfter(Optional.of(outcomes.getLast().txn()));
    }
    return digest.value();
  }

  /// Omits the keys that the shard will never own, which replicas discard at different times.
  private KeyRange comparableKeys() {
    KeyOwnership ownership = shardState.ownership();
    return new KeyRange(
        ownership.withdrawnMergeRange().flatMap(KeyRange::end).orElse(Key.EMPTY),
        ownership.migratedRange().map(KeyRange::start));
  }

  private List<TxnRecord> outcomesAfter(Optional<TxnId> last) {
    return versions.outcomes(last, Timestamp.MAX, Integer.MAX_VALUE);
  }

  private void add(Digest digest, TxnRecord outcome) {
    if (!outcome.txn().begin().isAfter(shardState.watermark())) {
      return; // A replica that has received a snapshot may keep this outcome longer than others.
    }
    digest.add(outcome.txn());
    switch (outcome.decision()) {
      case Decision.Commit commit -> {
        digest.add(commit.ts().packed());
        commit.end().ifPresent(end -> digest.add(end.toString()));
      }
      case Decision.Abort abort -> digest.add(0);
    }
  }

  private static void add(Digest digest, Key key, Version version) {
    digest.add(key).add(version.ts().packed()).add(version.slot()).add(version.lifetime());
    version.value().ifPresent(value -> digest.add(value.unsafeBytes()));
  }
}
