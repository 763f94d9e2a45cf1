package meridian.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.model.Digest;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.Version;

/// Hashes the values that a replica holds in a range as of a closed timestamp, a little at a time
/// (rule S18).
///
/// Replicas drop deletions and old versions at different times, so only the values visible at that
/// timestamp are hashed. Chunk boundaries also depend only on those values, so replicas with equal
/// contents produce equal chunks.
public final class ContentHashScan {
  /// The maximum number of keys and bytes that one step reads, including deleted keys and values
  /// hidden by range tombstones.
  private static final int STEP_KEYS_MAX = 1_000;

  private static final long STEP_BYTES_MAX = 1 << 20;

  private static final long CHUNK_BYTES_MAX = 1 << 20;

  /// The limits on the size of the result.
  private static final int CHUNKS_MAX = 2_000;

  private static final long RESULT_BYTES_MAX = 1 << 20;

  /// Consecutive keys that have a value.
  public record Chunk(Key last, int keys, long hash) {}

  /// Why a replica's contents cannot be compared now.
  public enum Obstacle {
    /// The replica has not applied the slot, closed the timestamp, or received the whole state.
    BEHIND,
    /// The replica does not own all the keys.
    MOVED,
    /// The replica's horizon has passed the timestamp.
    COLLECTED
  }

  private final Timestamp at;
  private final long slotMin;
  private final int chunkKeysMax;
  private final List<Chunk> chunks = new ArrayList<>();
  private KeyRange unread;
  private long resultBytes;

  /// The chunk that is being filled.
  private Digest digest = new Digest();

  private Key last = Key.EMPTY;
  private int chunkKeys;
  private long chunkBytes;

  public ContentHashScan(KeyRange range, Timestamp at, long slotMin, int chunkKeysMax) {
    this.unread = range;
    this.at = at;
    this.slotMin = slotMin;
    this.chunkKeysMax = chunkKeysMax;
  }

  /// A timestamp that covers all that a replica has applied, and that is closed or soon will be.
  public static Timestamp present(ShardState state) {
    return Timestamp.max(state.ctsMax(), Timestamp.max(state.closedThrough(), state.horizon()));
  }

  /// Hashes the next keys. It rechecks all preconditions, since the replica may have changed since
  /// the last step.
  ///
  /// @param owned the keys that the replica owns according to its applied log
  /// @throws meridian.storage.CorruptRecord if a version is damaged
  public Optional<Obstacle> step(ShardState state, KeyRange owned) {
    if (!state.isComplete() || state.slot() < slotMin) {
      return Optional.of(Obstacle.BEHIND);
    }
    if (!owned.covers(unread)) {
      return Optional.of(Obstacle.MOVED);
    }
    if (at.isBefore(state.horizon())) {
      return Optional.of(Obstacle.COLLECTED);
    }
    if (at.isAfter(state.closedThrough())) {
      return Optional.of(Obstacle.BEHIND);
    }
    Step step = new Step();
    state.scanAsOf(unread, false, at, step);
    unread = step.rest;
    if (unread.isEmpty() && chunkKeys > 0) {
      endChunk();
    }
    return Optional.empty();
  }

  /// Whether the range is read or the result is full.
  public boolean isDone() {
    return unread.isEmpty() || chunks.size() >= CHUNKS_MAX || resultBytes >= RESULT_BYTES_MAX;
  }

  /// The complete chunks so far.
  public List<Chunk> chunks() {
    return List.copyOf(chunks);
  }

  /// The first key that has not been read, if there is one.
  public Optional<Key> next() {
    return unread.isEmpty() ? Optional.empty() : Optional.of(unread.start());
  }

  private void add(Key key, Version version) {
    Value value = version.value().orElseThrow();
    digest.add(key).add(version.ts().packed()).add(value.unsafeBytes()).add(version.lifetime());
    last = key;
    chunkKeys++;
    chunkBytes += key.size() + value.size();
    if (chunkKeys >= chunkKeysMax || chunkBytes >= CHUNK_BYTES_MAX) {
      endChunk();
    }
  }

  private void endChunk() {
    chunks.add(new Chunk(last, chunkKeys, digest.value()));
    resultBytes += last.size();
    digest = new Digest();
    chunkKeys = 0;
    chunkBytes = 0;
  }

  private final class Step implements VersionStore.PastVisitor {
    KeyRange rest = KeyRange.NONE;
    int keys;
    long bytes;

    @Override
    public void readHidden(int hidden) {
      bytes += hidden;
    }

    @Override
    public boolean visit(Key key, Optional<Version> then, Version newest) {
      then.filter(version -> version.value().isPresent()).ifPresent(version -> add(key, version));
      keys++;
      bytes += key.size() + Math.max(size(newest), then.map(Step::size).orElse(0));
      if (keys < STEP_KEYS_MAX && bytes < STEP_BYTES_MAX) {
        return true;
      }
      rest = new KeyRange(key.next(), unread.end());
      return false;
    }

    private static int size(Version version) {
      return version.value().map(Value::size).orElse(0);
    }
  }
}
