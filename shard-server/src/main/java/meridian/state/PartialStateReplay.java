package meridian.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.entry.Command;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.storage.CorruptRecord;
import meridian.storage.Version;

/// Applies writes to a partial state, in which a transfer or a repair has stored versions of later
/// slots (rule M5).
///
/// A later version of a key does not prove that the earlier ones have arrived. A transfer may have
/// stopped, or changed its source, between two versions of the key, and the source may have
/// collected a deletion whose value is still stored here. So a write is skipped only if its own
/// version is stored.
final class PartialStateReplay {
  private final VersionStore versions;

  PartialStateReplay(VersionStore versions) {
    this.versions = versions;
  }

  /// Returns the version that a write in a slot adds, if any.
  ///
  /// @throws CorruptRecord if it adds to a damaged version
  Optional<Version> of(Write write, Timestamp ts, long slot) {
    // Use one read both to check for this write's version and to find the previous value. With two
    // reads, a snapshot chunk could store the result of an addition in between, and the addition
    // would then be applied to its own result.
    Optional<Version> stored = stored(write, ts);
    if (isAt(stored, ts)) {
      return stored.filter(version -> isHidden(write.key()));
    }
    // The sum of an addition is wrong if the snapshot's sender has collected its base value. That
    // is harmless: such a version is before the horizon, and is never read.
    Optional<Version> before = versions.inMemoryAsOf(write.key(), ts).or(() -> stored);
    Optional<Version> visible =
        before.map(base -> versions.tombstones().mask(write.key(), base, ts));
    return Optional.of(ShardState.written(write, visible, ts, slot));
  }

  /// Only an addition needs a damaged version. Any other write is simply stored again.
  private Optional<Version> stored(Write write, Timestamp ts) {
    try {
      return versions.flushedAsOf(write.key(), ts);
    } catch (CorruptRecord damaged) {
      if (write instanceof Write.Add) {
        throw damaged;
      }
      return Optional.empty();
    }
  }

  /// Returns the version that a row imported by a migration adds, if any. The result must match
  /// that of replicas with a complete state, which store the row unless an earlier slot wrote a
  /// version at least as new (rule H3). A newer version from this same slot is no reason to skip
  /// the row: it is a later row of the same log entry, which a transfer has delivered first.
  ///
  /// @throws meridian.storage.CorruptRecord if a version that it reads is damaged
  Optional<Version> of(Command.Import.Row row, long slot) {
    if (isAt(versions.flushedAsOf(row.key(), row.ts()), row.ts()) && !isHidden(row.key())) {
      return Optional.empty();
    }
    List<Version> asNew = new ArrayList<>();
    versions.history(
        row.key(),
        (key, version) -> {
          boolean isOlder = version.ts().isBefore(row.ts());
          if (!isOlder && version.slot() < slot) {
            asNew.add(version);
          }
          return !isOlder && asNew.isEmpty();
        });
    return asNew.isEmpty()
        ? Optional.of(new Version(row.ts(), slot, row.value(), row.lifetime()))
        : Optional.empty();
  }

  private static boolean isAt(Optional<Version> version, Timestamp ts) {
    return version.filter(found -> found.ts().equals(ts)).isPresent();
  }

  /// Returns whether a memtable has a version of the key. Reads prefer that version to all flushed
  /// ones, even newer ones. A replayed write of such a key must therefore be added to the memtable
  /// even if a transfer has already stored it on disk.
  private boolean isHidden(Key key) {
    return versions.isInMemory(key);
  }
}
