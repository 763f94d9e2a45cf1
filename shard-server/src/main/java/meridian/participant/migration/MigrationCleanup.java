package meridian.participant.migration;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.entry.Command;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.CorruptRecord;
import meridian.storage.Version;

/// Deletes a shard's copies of keys that it has handed off, or that it received for a withdrawn
/// migration. The deletions go through the log, so that replicas stay equal, and state transfers
/// and repairs need not know of migrations.
final class MigrationCleanup {
  private static final long STEP_MICROS = 50_000;
  private static final int KEYS_PER_STEP = 2_000;

  /// The maximum size of the keys and values that one step reads.
  private static final long BYTES_PER_STEP = 1024 * 1024;

  private final ShardState shardState;

  private KeyRange rest;
  private long dueMicros;
  private long slotLogged;

  private MigrationCleanup(ShardState shardState, KeyRange keys) {
    this.shardState = shardState;
    this.rest = keys;
  }

  static List<MigrationCleanup> of(ShardState shardState) {
    // Skip a shard that has handed off all its keys: it is erased as a whole.
    Optional<KeyRange> ceded =
        shardState.ownership().migratedRange().filter(keys -> !keys.equals(KeyRange.ALL));
    return Stream.concat(ceded.stream(), shardState.ownership().withdrawnMergeRange().stream())
        .map(keys -> new MigrationCleanup(shardState, keys))
        .toList();
  }

  /// Logs the deletion of the next batch of keys, once the previous batch is applied.
  ///
  /// @throws meridian.storage.CorruptRecord if a scanned version is damaged
  void tick(Group group, Voter voter, Now now, Effects out) {
    if (rest.isEmpty() || shardState.slot() < slotLogged || now.monotonicMicros() < dueMicros) {

      return;
    }

    // Wait for undecided transactions on the migrated keys. A rebuilt shard may have lost their
    // decisions together with the migration (rule N11).
    if (shardState.prepared().values().stream()
            .anyMatch(p -> shardState.ownership().touchesMigratedKeys(p.part()))
        || !group.tryScan(now)) {
      return;
    }
    dueMicros = now.monotonicMicros() + STEP_MICROS;

    if (group.allowsReferences() && !needsLedgerRecords()) {
      trim(voter, out);
      return;
    }
    Step step = new Step();
    shardState.scan(rest, false, step);
    rest = rest.intersect(step.rest);
    if (!step.deletions.isEmpty()) {
      slotLogged = voter.append(new Command.Import(step.deletions, Timestamp.ZERO), out);
    }
  }

  /// Learners drop handed-off keys at the chain's `Owns` record. A withdrawal has no such record.
  private boolean needsLedgerRecords() {
    return shardState.chain().isPresent()
        && shardState.ownership().withdrawnMergeRange().filter(rest::overlaps).isPresent();
  }

  /// Discards all the keys with one entry.
  private void trim(Voter voter, Effects out) {
    if (mayHaveKeys()
        || shardState.versions().tombstones().stream()
            .anyMatch(one -> shardState.ownership().isIncoming(one) && rest.covers(one.range()))) {
      voter.append(new Command.Trim(rest), out);
    }
    rest = KeyRange.NONE;
  }

  /// Damage is discarded too. No peer may be able to repair it, and it would stop transfers.
  private boolean mayHaveKeys() {
    try {
      return shardState.hasAnyKeyIn(rest);
    } catch (CorruptRecord damaged) {
      return true;
    }
  }

  private static final class Step implements VersionStore.Visitor {
    final List<Command.Import.Row> deletions = new ArrayList<>();
    KeyRange rest = KeyRange.NONE;
    int keys;
    long bytes;

    @Override
    public void readHidden(int hidden) {
      bytes += hidden;
    }

    @Override
    public boolean visit(Key key, Version newest) {
      if (keys++ == KEYS_PER_STEP || bytes >= BYTES_PER_STEP) {
        rest = KeyRange.from(key);
        return false;
      }
      bytes += key.size() + newest.value().map(Value::size).orElse(0);
      if (newest.value().isPresent()) {
        deletions.add(new Command.Import.Row(key, newest.ts().next(), Optional.empty()));
      }
      return true;
    }
  }
}
