package meridian.participant.migration;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.commit.ParticipantMessage.KeysCopied;
import meridian.entry.Command.Import;
import meridian.entry.ImportBlock;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.model.WriteBlock;
import meridian.state.ShardState;
import meridian.state.VersionCursor;
import meridian.state.VersionStore;
import meridian.storage.CorruptRecord;
import meridian.storage.SnapshotRow;
import meridian.storage.Version;
import meridian.validation.WorkLimits;

/// Produces the chunks that a migration's source sends to its target. It tracks the keys that its
/// scan has not reached, and those written behind the scan, so that no write is left behind (rule
/// H2).
///
/// The target skips a version that arrives after a later one of its key. So the first place that
/// lists a key, in the order `unsent`, `unseen`, `overflow`, `unscanned`, must begin no later than
/// its oldest unsent version.
public final class MigrationCopier {
  private static final long CHUNK_BYTES = 1024 * 1024;
  private static final int CHUNK_KEYS = 8_192;
  private static final int KEYS_PER_SCAN = 512;
  private static final long BULK_READ_BYTES = 64 * 1024;

  /// The backlog of keys overflows if it takes more memory than this, which happens when the target
  /// is down or slower than the clients.
  private static final long UNSENT_BYTES_MAX = 16L * 1024 * 1024;

  private static final int KEY_OVERHEAD_BYTES = 100;
  private static final int UNSEEN_RANGES_MAX = 1_000;

  /// The maximum number of subranges tracked for one range deletion. More are scanned as one range,
  /// so that a single deletion cannot overflow the backlog.
  private static final int EXTENT_RANGES_MAX = 32;

  private final ShardState shardState;
  private final KeyRange keys;
  private final int chunkKeys;

  /// A key range whose versions at or after `from` may not have been sent to the target.
  private static final class UnsentRange {
    KeyRange keys;
    Timestamp from;

    UnsentRange(KeyRange keys, Timestamp from) {
      this.keys = keys;
      this.from = from;
    }

    void widen(KeyRange more, Timestamp ts) {
      Key start = keys.start().compareTo(more.start()) < 0 ? keys.start() : more.start();
      boolean endsLater = keys.end().filter(more::isBelowEnd).isPresent();
      keys = new KeyRange(start, endsLater ? more.end() : keys.end());
      from = Timestamp.min(from, ts);
    }
  }

  /// A lower bound for the timestamps of all commits since the first leader began this copy.
  private final Timestamp since;

  /// The keys of which an earlier leader has sent all versions before `since`.
  private final KeyRange resumed;

  /// The keys that the pass over all keys has not reached.
  private KeyRange unscanned;

  /// The ranges that must be scanned again, oldest first: deleted ones, and a former `overflow`.
  private final Deque<UnsentRange> unseen = new ArrayDeque<>();

  /// The span of all changes since the backlog was full (rule H22).
  private Optional<UnsentRange> overflow = Optional.empty();

  /// The backlog: for each key, the timestamp from which its versions must still be sent.
  private final NavigableMap<Key, Timestamp> unsent = new TreeMap<>();

  private long unsentBytes;

  /// The newest versions that the last scan has read. Valid only while one chunk is built.
  private final Map<Key, Version> scanned = new LinkedHashMap<>();

  private final CopyProgressBudget progress;
  private boolean isConverging = true;

  /// Whether the next keys of `unscanned` are likely to have one version each.
  private boolean isInBulkData;

  public MigrationCopier(ShardState shardState, KeyRange keys) {
    this(shardState, keys, Optional.empty(), WorkLimits.DEFAULT);
  }

  /// Creates a copier for a key range.
  ///
  /// @param checkpoint where an earlier leader has left the copy
  /// @param budgets the work limits; simulations pass small ones to get smaller chunks
  MigrationCopier(
      ShardState shardState, KeyRange keys, Optional<KeysCopied> checkpoint, WorkLimits budgets) {
    this.chunkKeys = (int) Math.min(CHUNK_KEYS, 16L * budgets.scanKeysMax());
    this.shardState = shardState;
    this.keys = keys;
    this.unscanned = keys;
    this.since = checkpoint.map(KeysCopied::before).orElse(shardState.closedThrough().next());
    this.resumed = checkpoint.map(KeysCopied::keys).orElse(KeyRange.NONE);
    this.progress = new CopyProgressBudget(shardState.ctsMax());
  }

  /// Adds the writes of an applied commit to the backlog.
  public void written(TxnPart part, Timestamp ts) {
    if (part.writes() instanceof WriteBlock block && !block.span().overlaps(passed())) {
      return;
    }
    for (Write write : part.writes()) {
      if (write instanceof Write.DeleteRange) {
        extent(write.keys(), ts).forEach(deleted -> changed(deleted, ts));
      } else {
        changed(write.keys(), ts);
      }
    }
  }

  private List<KeyRange> extent(KeyRange deleted, Timestamp ts) {
    List<KeyRange> parts = shardState.extents().of(deleted, ts);
    return parts.stream().filter(part -> !part.isPoint()).count() > EXTENT_RANGES_MAX
        ? List.of(new KeyRange(parts.getFirst().start(), parts.getLast().end()))
        : parts;
  }

  /// Returns the keys behind the scan.
  private KeyRange passed() {
    return unscanned.isEmpty() ? keys : KeyRange.of(keys.start(), unscanned.start());
  }

  private void changed(KeyRange range, Timestamp ts) {
    KeyRange changed = range.intersect(passed());
    if (changed.isEmpty()) {
      return;
    }
    boolean isCovered = false;
    for (UnsentRange earlier : unseen) {
      if (earlier.keys.overlaps(changed)) {
        // Commits of different keys are not applied in the order of their timestamps.
        earlier.from = Timestamp.min(earlier.from, ts);
        isCovered |= earlier.keys.covers(changed);
      }
    }
    if (isCovered || (changed.isPoint() && unsent.containsKey(changed.start()))) {
      return;
    }
    if (overflow.isPresent()) {
      overflow.get().widen(changed, ts);
    } else if (unsentBytes > UNSENT_BYTES_MAX || unseen.size() >= UNSEEN_RANGES_MAX) {
      overflow = Optional.of(new UnsentRange(changed, ts));
    } else if (changed.isPoint()) {
      note(changed.start(), ts);
    } else {
      unseen.add(new UnsentRange(changed, ts));
    }
  }

  private void note(Key key, Timestamp from) {
    if (unsent.putIfAbsent(key, from) == null) {
      unsentBytes += key.size() + KEY_OVERHEAD_BYTES;
    }
  }

  /// Returns whether every applied version has been included in a chunk.
  public boolean isDone() {
    return unscanned.isEmpty() && !hasBacklog();
  }

  private boolean hasBacklog() {
    return !unsent.isEmpty() || !unseen.isEmpty() || overflow.isPresent();
  }

  /// Returns what the target has once it has applied all chunks so far (rule H21).
  KeysCopied checkpoint(int migrations) {
    KeyRange sent =
        unsent.entrySet().stream()
            .filter(key -> key.getValue().isBefore(since))
            .findFirst()
            .map(key -> KeyRange.of(keys.start(), key.getKey()))
            .orElse(passed());
    return new KeysCopied(
        shardState.shard(), migrations, resumed.covers(sent) ? resumed : sent, since);
  }

  /// Returns whether the last chunk emptied the backlog, or was within the [CopyProgressBudget].
  public boolean isConverging() {
    return isConverging;
  }

  /// Returns the next chunk. The target must have it before it gets another with any of its keys.
  ///
  /// @throws CorruptRecord if the chunk's first version is damaged
  public Import next() {
    List<Import.Row> rows = new ArrayList<>();
    int taken = 0;
    long bytes = 0;
    try {
      for (; taken < chunkKeys && bytes < CHUNK_BYTES && !isDone(); taken++) {
        if (!hasBacklog() && isInBulkData) {
          int before = rows.size();
          bytes += takeBulk(rows, chunkKeys - taken);
          taken += rows.size() - before;
        } else if (unsent.isEmpty()) {
          Found found = scan();
          taken += found.skipped;
          bytes += found.skippedBytes;
        } else {
          bytes += take(unsent.firstEntry(), rows);
        }
      }
    } catch (CorruptRecord damaged) {
      if (rows.isEmpty()) {
        throw damaged;
      }
    } finally {
      scanned.clear();
    }
    isConverging = progress.spend(taken, bytes) || isDone();
    return new Import(ImportBlock.pack(rows), shardState.horizon());
  }

  /// Adds the next unscanned keys to a chunk for as long as each has one value and no history. They
  /// need no backlog and no search. Returns the bytes read.
  private long takeBulk(List<Import.Row> rows, int keysMax) {
    isInBulkData = false;
    List<SnapshotRow> stored;
    try {
      stored = shardState.versions().wholeHistories(unscanned, BULK_READ_BYTES);
    } catch (CorruptRecord damaged) {
      return 0; // The ordinary scan reports the damage if the copy needs that version.
    }
    long bytes = 0;
    for (SnapshotRow next : stored.subList(0, Math.min(keysMax, stored.size()))) {
      Version only = next.versions().getFirst();
      isInBulkData = next.versions().size() == 1 && only.value().isPresent();
      if (!isInBulkData) {
        break;
      }
      var row = new Import.Row(next.key(), only.ts(), only.value(), only.lifetime());
      rows.add(row);
      bytes += row.sizeBytes();
      progress.read(row.ts(), row.sizeBytes());
    }
    if (bytes > 0) {
      unscanned = new KeyRange(rows.getLast().key().next(), unscanned.end());
    }
    return bytes;
  }

  /// Adds the next keys to the backlog. Deleted ranges are scanned first, so that they do not pile
  /// up during the full scan of a large shard.
  private Found scan() {
    if (unseen.isEmpty()) {
      overflow.ifPresent(unseen::add);
      overflow = Optional.empty();
    }
    if (unseen.isEmpty()) {
      return continuePass();
    }
    UnsentRange first = unseen.getFirst();
    Found found = scan(first.keys, first.from);
    first.keys = first.keys.intersect(found.rest);
    if (first.keys.isEmpty()) {
      unseen.removeFirst();
    }
    return found;
  }

  private Found continuePass() {
    boolean isResuming = resumed.contains(unscanned.start());
    Found found =
        isResuming ? scan(unscanned.intersect(resumed), since) : scan(unscanned, Timestamp.ZERO);
    unscanned = unscanned.intersect(found.rest);
    isInBulkData = !isResuming;
    progress.passed(found.skipped, found.skippedBytes);
    return found;
  }

  /// Adds the first keys of a range to the backlog, if they have versions at or after a timestamp.
  private Found scan(KeyRange range, Timestamp from) {
    scanned.clear();
    Found found = new Found(range, from);
    shardState.scan(range, false, found);
    scanned.keySet().forEach(key -> note(key, from));
    return found;
  }

  /// Collects the next keys of a range. The scan also reads their newest values, so those count
  /// toward its size limit.
  private final class Found implements VersionStore.Visitor {
    final Timestamp from;

    /// All keys above those that the scan has covered.
    KeyRange rest;

    long bytes;

    /// The number and size of the keys that have nothing to send.
    int skipped;

    long skippedBytes;

    Found(KeyRange range, Timestamp from) {
      this.from = from;
      this.rest = range.end().map(KeyRange::from).orElse(KeyRange.NONE);
    }

    @Override
    public void readHidden(int hidden) {
      bytes += hidden;
    }

    @Override
    public boolean visit(Key key, Version newest) {
      int size = newest.value().map(Value::size).orElse(0);
      bytes += size;
      if (newest.ts().isBefore(from)) {
        skipped++;
        skippedBytes += size;
      } else {
        scanned.put(key, newest);
      }
      boolean isFull = scanned.size() + skipped >= KEYS_PER_SCAN || bytes >= CHUNK_BYTES;
      if (isFull) {
        rest = KeyRange.from(key.next());
      }
      return !isFull;
    }
  }

  /// Adds the oldest unsent versions of a key to a chunk, up to the chunk size, and returns the
  /// bytes read. It omits versions that another replica may have collected, so that every leader
  /// sends the same ones (rule H3).
  private long take(Map.Entry<Key, Timestamp> next, List<Import.Row> rows) {
    Key key = next.getKey();
    List<Import.Row> taken = new ArrayList<>();
    long bytes = 0;
    var history = new VersionCursor(shardState.versions(), key, next.getValue());
    // Most keys need no further read: a newest value behind the horizon makes all others obsolete.
    Optional<Version> newest =
        Optional.ofNullable(scanned.get(key))
            .filter(one -> one.value().isPresent() && !one.ts().isBefore(next.getValue()));
    Optional<Version> version = newest.filter(this::isBehindHorizon).or(history::next);
    while (version.isPresent() && bytes < CHUNK_BYTES) {
      Version here = version.get();
      boolean isNewest = version.equals(newest);
      version = isNewest ? Optional.empty() : history.next();
      Import.Row row = new Import.Row(key, here.ts(), here.value(), here.lifetime());
      boolean isCollectable =
          version.filter(this::isBehindHorizon).isPresent()
              || (!isNewest
                  && isBehindHorizon(here)
                  && (here.value().isEmpty() || isGone(key, here)));
      if (!isCollectable) {
        taken.add(row);
      }
      bytes += row.sizeBytes();
      progress.read(row.ts(), row.sizeBytes());
    }
    rows.addAll(taken);
    unsent.remove(key);
    unsentBytes -= key.size() + KEY_OVERHEAD_BYTES;
    version.ifPresent(rest -> note(key, rest.ts()));
    return bytes;
  }

  /// Returns whether a version has been garbage-collected since it was read. A flush may drop a
  /// value together with the deletion that follows it, in which case the copy has missed that
  /// deletion.
  private boolean isGone(Key key, Version version) {
    return shardState.versions().asOf(key, version.ts()).isEmpty();
  }

  /// Attached versions all have the attachment's slot, but each node's parcel had its own
  /// uncollected versions. Only their timestamps identify those.
  private boolean isBehindHorizon(Version version) {
    return version.slot() <= shardState.horizonSlot()
        || (version.slot() <= shardState.attachedSlot()
            && !version.ts().isAfter(shardState.horizon()));
  }
}
