package meridian.participant;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.ledger.Ledger;
import meridian.ledger.VersionStore;
import meridian.log.Command.Import;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.storage.CorruptRecord;
import meridian.storage.Version;

/// What a leader has still to send to an heir: the keys that it has not come to yet, and those that
/// were written after it had (rule H2). The next leader begins anew.
final class KeyCopy {
  private static final long PIECE_BYTES = 1024 * 1024;
  private static final int PIECE_KEYS = 8_192;
  private static final int KEYS_PER_SCAN = 512;

  /// With more in memory, since the heir is down or slower than clients, the copy begins anew.
  private static final long UNSENT_BYTES_MAX = 16L * 1024 * 1024;

  private static final int KEY_OVERHEAD_BYTES = 100;

  private final Ledger ledger;
  private final KeyRange keys;
  private KeyRange unseen;

  /// Keys of which the heir lacks the versions from a timestamp on.
  private final NavigableMap<Key, Timestamp> unsent = new TreeMap<>();

  private long unsentBytes;

  KeyCopy(Ledger ledger, KeyRange keys) {
    this.ledger = ledger;
    this.keys = keys;
    this.unseen = keys;
  }

  /// A commit was applied.
  void written(TxnPart part, Timestamp ts) {
    for (Write write : part.writes()) {
      if (keys.contains(write.key()) && !unseen.contains(write.key())) {
        note(write.key(), ts);
      }
    }
    if (unsentBytes > UNSENT_BYTES_MAX) {
      unsent.clear();
      unsentBytes = 0;
      unseen = keys;
    }
  }

  private void note(Key key, Timestamp from) {
    if (unsent.putIfAbsent(key, from) == null) {
      unsentBytes += key.size() + KEY_OVERHEAD_BYTES;
    }
  }

  /// Whether all that is applied has been in a piece.
  boolean isDone() {
    return unseen.isEmpty() && unsent.isEmpty();
  }

  /// The next piece, which the heir must have before it gets another.
  ///
  /// @throws CorruptRecord if a version that it would begin with is stored damaged
  Import next() {
    List<Import.Row> rows = new ArrayList<>();
    long bytes = 0;
    try {
      for (int taken = 0; taken < PIECE_KEYS && bytes < PIECE_BYTES && !isDone(); taken++) {
        if (unsent.isEmpty()) {
          scan();
        } else {
          bytes += take(unsent.firstEntry(), rows);
        }
      }
    } catch (CorruptRecord damaged) {
      if (rows.isEmpty()) {
        throw damaged;
      }
    }
    return new Import(rows, ledger.horizon());
  }

  private void scan() {
    List<Key> found = new ArrayList<>();
    ledger.scan(unseen, false, (key, newest) -> found.add(key) && found.size() < KEYS_PER_SCAN);
    found.forEach(key -> note(key, Timestamp.ZERO));
    unseen =
        found.size() < KEYS_PER_SCAN
            ? KeyRange.NONE
            : new KeyRange(found.getLast().next(), keys.end());
  }

  /// Adds the oldest unsent versions of a key to a piece, and returns their bytes.
  private long take(Map.Entry<Key, Timestamp> next, List<Import.Row> rows) {
    Key key = next.getKey();
    Oldest oldest = new Oldest(next.getValue());
    ledger.versions().history(key, oldest);
    rows.addAll(oldest.rows);
    unsent.remove(key);
    unsentBytes -= key.size() + KEY_OVERHEAD_BYTES;
    oldest.rest.ifPresent(from -> note(key, from));
    return oldest.bytes;
  }

  /// Keeps as many of the oldest versions as fill a piece. It leaves out all that another replica
  /// may have collected, so that each leader sends the same (rule H3).
  private final class Oldest implements VersionStore.Visitor {
    final Timestamp from;
    final Deque<Import.Row> rows = new ArrayDeque<>();
    long bytes;
    Optional<Timestamp> rest = Optional.empty();

    Oldest(Timestamp from) {
      this.from = from;
    }

    @Override
    public boolean visit(Key key, Version version) {
      boolean isLast = version.slot() <= ledger.horizonSlot();
      if (version.ts().isBefore(from) || (isLast && version.value().isEmpty())) {
        return false;
      }
      rows.addFirst(new Import.Row(key, version.ts(), version.value()));
      bytes += rows.getFirst().sizeBytes();
      while (bytes > PIECE_BYTES && rows.size() > 1) {
        rest = Optional.of(rows.getLast().ts());
        bytes -= rows.removeLast().sizeBytes();
      }
      return !isLast;
    }
  }
}
