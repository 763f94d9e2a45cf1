package meridian.participant;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.log.Command.Import;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.state.ShardState;
import meridian.state.VersionCursor;
import meridian.state.VersionStore;
import meridian.storage.CorruptRecord;
import meridian.storage.Version;

/// What a leader has still to send to a target: the keys that it has not come to yet, and those
/// that were written after it had (rule H2). The next leader begins anew.
final class KeyCopy {
  private static final long PIECE_BYTES = 1024 * 1024;
  private static final int PIECE_KEYS = 8_192;
  private static final int KEYS_PER_SCAN = 512;

  /// With more in memory, since the target is down or slower than clients, the copy begins anew.
  private static final long UNSENT_BYTES_MAX = 16L * 1024 * 1024;

  private static final int KEY_OVERHEAD_BYTES = 100;
  private static final int UNSEEN_RANGES_MAX = 1_000;

  private final ShardState shardState;
  private final KeyRange keys;

  /// Keys of which the target may lack the versions from a timestamp on.
  private record Unseen(KeyRange keys, Timestamp from) {}

  /// The ranges to scan, oldest first: all keys, and then each range that was deleted meanwhile.
  private final Deque<Unseen> unseen = new ArrayDeque<>();

  /// Keys of which the target lacks the versions from a timestamp on.
  private final NavigableMap<Key, Timestamp> unsent = new TreeMap<>();

  private long unsentBytes;

  KeyCopy(ShardState shardState, KeyRange keys) {
    this.shardState = shardState;
    this.keys = keys;
    unseen.add(new Unseen(keys, Timestamp.ZERO));
  }

  /// A commit was applied.
  void written(TxnPart part, Timestamp ts) {
    for (Write write : part.writes()) {
      KeyRange changed = write.keys().intersect(keys);
      if (changed.isEmpty() || unseen.stream().anyMatch(range -> range.keys().covers(changed))) {
        continue;
      }
      if (write instanceof Write.DeleteRange) {
        unseen.add(new Unseen(changed, ts));
      } else {
        note(write.key(), ts);
      }
    }
    if (unsentBytes > UNSENT_BYTES_MAX || unseen.size() > UNSEEN_RANGES_MAX) {
      unsent.clear();
      unsentBytes = 0;
      unseen.clear();
      unseen.add(new Unseen(keys, Timestamp.ZERO));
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

  /// The next piece, which the target must have before it gets another.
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
    return new Import(rows, shardState.horizon());
  }

  private void scan() {
    Found found = new Found();
    Unseen range = unseen.getFirst();
    shardState.scan(range.keys(), false, found);
    found.keys.forEach(key -> note(key, range.from()));
    unseen.removeFirst();
    if (found.isFull()) {
      unseen.addFirst(
          new Unseen(new KeyRange(found.keys.getLast().next(), range.keys().end()), range.from()));
    }
  }

  /// The next keys of the range. The scan reads their newest values too, so their size counts.
  private static final class Found implements VersionStore.Visitor {
    final List<Key> keys = new ArrayList<>();
    long bytes;

    @Override
    public void readHidden(int hidden) {
      bytes += hidden;
    }

    @Override
    public boolean visit(Key key, Version newest) {
      keys.add(key);
      bytes += newest.value().map(Value::size).orElse(0);
      return !isFull();
    }

    boolean isFull() {
      return keys.size() >= KEYS_PER_SCAN || bytes >= PIECE_BYTES;
    }
  }

  /// Adds the oldest unsent versions of a key to a piece, as many as fill one, and returns the
  /// bytes that it has read. It leaves out all that another replica may have collected, so that
  /// each leader sends the same (rule H3).
  private long take(Map.Entry<Key, Timestamp> next, List<Import.Row> rows) {
    Key key = next.getKey();
    List<Import.Row> taken = new ArrayList<>();
    long bytes = 0;
    var history = new VersionCursor(shardState.versions(), key, next.getValue());
    Optional<Version> version = history.next();
    while (version.isPresent() && bytes < PIECE_BYTES) {
      Version here = version.get();
      version = history.next();
      Import.Row row = new Import.Row(key, here.ts(), here.value(), here.lifetime());
      boolean isCollectable =
          version.filter(this::isBehindHorizon).isPresent()
              || (isBehindHorizon(here) && (here.value().isEmpty() || isGone(key, here)));
      if (!isCollectable) {
        taken.add(row);
      }
      bytes += row.sizeBytes();
    }
    rows.addAll(taken);
    unsent.remove(key);
    unsentBytes -= key.size() + KEY_OVERHEAD_BYTES;
    version.ifPresent(rest -> note(key, rest.ts()));
    return bytes;
  }

  /// A flush may have dropped a value since it was read, together with the deletion after it. The
  /// read of the next version has then missed that deletion.
  private boolean isGone(Key key, Version version) {
    return shardState.versions().asOf(key, version.ts()).isEmpty();
  }

  private boolean isBehindHorizon(Version version) {
    return version.slot() <= shardState.horizonSlot();
  }
}
