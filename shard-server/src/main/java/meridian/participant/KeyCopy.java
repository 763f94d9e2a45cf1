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
import meridian.validation.Budgets;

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

  /// An extent of more ranges is scanned as one, so that a single deletion causes no restart.
  private static final int EXTENT_RANGES_MAX = 32;

  private final ShardState shardState;
  private final KeyRange keys;
  private final int pieceKeys;

  /// Keys of which the target may lack the versions from a timestamp on.
  private record Unseen(KeyRange keys, Timestamp from) {}

  /// The keys that the pass over all keys has not reached.
  private KeyRange unscanned;

  /// The ranges that were deleted behind that pass, oldest first.
  private final Deque<Unseen> unseen = new ArrayDeque<>();

  /// Keys of which the target lacks the versions from a timestamp on.
  private final NavigableMap<Key, Timestamp> unsent = new TreeMap<>();

  private long unsentBytes;

  private final CopyCredit credit;
  private boolean isConverging = true;

  KeyCopy(ShardState shardState, KeyRange keys) {
    this(shardState, keys, Budgets.DEFAULT);
  }

  /// @param budgets only those of a simulation make pieces smaller
  KeyCopy(ShardState shardState, KeyRange keys, Budgets budgets) {
    this.pieceKeys = (int) Math.min(PIECE_KEYS, 16L * budgets.scanKeysMax());
    this.shardState = shardState;
    this.keys = keys;
    this.unscanned = keys;
    this.credit = new CopyCredit(shardState.ctsMax());
  }

  /// A commit was applied.
  void written(TxnPart part, Timestamp ts) {
    for (Write write : part.writes()) {
      if (write instanceof Write.DeleteRange) {
        extent(write.keys(), ts).forEach(deleted -> changed(deleted, ts));
      } else {
        changed(write.keys(), ts);
      }
    }
    if (unsentBytes > UNSENT_BYTES_MAX || unseen.size() > UNSEEN_RANGES_MAX) {
      unsent.clear();
      unsentBytes = 0;
      unseen.clear();
      unscanned = keys;
      credit.restarted(shardState.ctsMax());
    }
  }

  private List<KeyRange> extent(KeyRange deleted, Timestamp ts) {
    List<KeyRange> parts = shardState.extents().of(deleted, ts);
    return parts.stream().filter(part -> !part.isPoint()).count() > EXTENT_RANGES_MAX
        ? List.of(new KeyRange(parts.getFirst().start(), parts.getLast().end()))
        : parts;
  }

  private void changed(KeyRange range, Timestamp ts) {
    KeyRange changed =
        range.intersect(unscanned.isEmpty() ? keys : KeyRange.of(keys.start(), unscanned.start()));
    if (changed.isEmpty() || unseen.stream().anyMatch(earlier -> earlier.keys().covers(changed))) {
      return;
    }
    if (changed.isPoint()) {
      note(changed.start(), ts);
    } else {
      unseen.add(new Unseen(changed, ts));
    }
  }

  private void note(Key key, Timestamp from) {
    if (unsent.putIfAbsent(key, from) == null) {
      unsentBytes += key.size() + KEY_OVERHEAD_BYTES;
    }
  }

  /// Whether all that is applied has been in a piece.
  boolean isDone() {
    return unscanned.isEmpty() && unseen.isEmpty() && unsent.isEmpty();
  }

  /// Whether the last piece caught up, or was within the [CopyCredit].
  boolean isConverging() {
    return isConverging;
  }

  /// The next piece, which the target must have before it gets another.
  ///
  /// @throws CorruptRecord if a version that it would begin with is stored damaged
  Import next() {
    List<Import.Row> rows = new ArrayList<>();
    int taken = 0;
    long bytes = 0;
    try {
      for (; taken < pieceKeys && bytes < PIECE_BYTES && !isDone(); taken++) {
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
    isConverging = credit.spend(taken, bytes) || isDone();
    return new Import(rows, shardState.horizon());
  }

  /// Deleted ranges come first, or they would pile up during the pass over a large shard.
  private void scan() {
    if (unseen.isEmpty()) {

      unscanned = scan(unscanned, Timestamp.ZERO);
      return;
    }
    Unseen first = unseen.getFirst();

    KeyRange rest = scan(first.keys(), first.from());
    unseen.removeFirst();
    if (!rest.isEmpty()) {
      unseen.addFirst(new Unseen(rest, first.from()));
    }
  }

  /// Notes the first keys of a range, and returns the rest of it.
  private KeyRange scan(KeyRange range, Timestamp from) {
    Found found = new Found();
    shardState.scan(range, false, found);
    found.keys.forEach(key -> note(key, from));
    return found.isFull() ? new KeyRange(found.keys.getLast().next(), range.end()) : KeyRange.NONE;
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
      credit.read(row.ts(), row.sizeBytes());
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
