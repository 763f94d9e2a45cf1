package meridian.storage.lmdb;

import java.lang.System.Logger.Level;
import meridian.storage.tables.TableStore;

/// Has the tables that a retired data key encrypts rewritten, and logs the progress (rule M38). It
/// stores nothing, since a table's own blocks show their key after a restart.
final class Reencryption {
  private static final System.Logger LOG = System.getLogger("meridian.storage");

  private final TableStore store;
  private final String location;
  private final long lastOutdatedFile;
  private int filesLeft;

  /// Reads a block of each outdated table.
  Reencryption(TableStore store, KeyRing keys, String location) {
    this.store = store;
    this.location = location;
    this.lastOutdatedFile = store.lastOutdatedFile(keys::isOutdated);
    this.filesLeft = Integer.MAX_VALUE;
  }

  /// Schedules the remaining work. Call it regularly, under the store's lock.
  void advance() {
    int left = filesLeft == 0 ? 0 : store.rewriteThrough(lastOutdatedFile);
    if (left != filesLeft) {
      LOG.log(
          Level.INFO,
          left == 0
              ? "All tables in %s use the current data key.".formatted(location)
              : "Rewriting the tables in %s with the new data key: %d left."
                  .formatted(location, left));
    }
    filesLeft = left;
  }
}
