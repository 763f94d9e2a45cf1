package meridian.storage.memory;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import meridian.model.Digest;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.ShardId;
import meridian.storage.StateStore;
import meridian.storage.cells.CellNames;
import meridian.storage.cells.CellStateStore;
import meridian.storage.cells.RecordFormat;
import meridian.storage.cells.RunPolicy;

/// The disk of a simulated node. It outlives the stores that are opened on it, and injects the
/// faults of real disks: lack of space, bit rot and total loss. The log is in [MemoryLogFiles].
/// Deterministic and single-threaded.
public final class MemoryDisk {
  private final RecordFormat format;
  private final MemoryCells state;

  private Optional<MemoryCells.Handle> stateHandle = Optional.empty();

  /// The names of the cells of the state that must not be damaged again.
  private Optional<Set<ByteBuffer>> spared = Optional.empty();

  /// The contents of the versions in which a bit was flipped. They identify the damage even after a
  /// flush has copied it into a history block.
  private final List<String> flippedVersions = new ArrayList<>();

  private long archiveBytesMax = Long.MAX_VALUE;
  private RunPolicy runPolicy = RunPolicy.DEFAULT;

  /// An empty disk.
  public MemoryDisk(RecordFormat format) {
    this(format, new MemoryCells());
  }

  private MemoryDisk(RecordFormat format, MemoryCells state) {
    this.format = format;
    this.state = state;
  }

  /// Opens the state store, and invalidates any previously opened instance. A flush is durable on
  /// return; to simulate a slow or lost flush, delay or omit the call.
  public StateStore openState() {
    stateHandle.ifPresent(MemoryCells.Handle::close);
    MemoryCells.Handle handle = state.new Handle(true);
    stateHandle = Optional.of(handle);
    return new CellStateStore(handle, format, runPolicy);
  }

  /// Sets the policy of the state stores that are opened from now on.
  public void setRunPolicy(RunPolicy policy) {
    runPolicy = policy;
  }

  /// Simulates a process or machine crash.
  public void crash() {
    close();
    state.crash(0);
  }

  /// Sets whether all writes fail for lack of space.
  public void setFull(boolean full) {
    state.setFull(full);
  }

  /// Limits the log's archive, as the free space of a real disk does.
  public void limitArchive(long bytesMax) {
    archiveBytesMax = bytesMax;
  }

  public long archiveBytesMax() {
    return archiveBytesMax;
  }

  /// Simulates the loss of the disk, which comes back empty.
  public void wipe() {
    close();
    state.wipe();
  }

  /// Excludes the state cells in `names` from later bit flips, and adds each damaged cell to the
  /// set. Disks that share the set never damage two copies of one record.
  public void spare(Set<ByteBuffer> names) {
    spared = Optional.of(names);
  }

  /// Flips a bit of some version; false if there is none. Reads of it will throw CorruptRecord.
  public boolean corruptVersion(RandomGenerator random) {
    return corrupt(state, CellNames::isVersion, random);
  }

  /// Flips a bit of some version of the given key; false if there is none.
  public boolean corruptVersion(ShardId shard, Key key, RandomGenerator random) {
    return corrupt(state, name -> CellNames.isVersionOf(name, shard, key), random);
  }

  /// Flips a bit in a run's block or filter, or in a list of runs; false if there is no run.
  public boolean corruptRun(RandomGenerator random) {
    List<byte[]> names = candidates(state, CellNames::isOfRuns);
    if (names.isEmpty()) {
      return false;
    }
    byte[] name = hit(state, names, random);
    String before = text(state.content(name));
    state.flip(name, random.nextInt(state.bitsOf(name)));
    flippedVersions.add(text(state.content(name)));
    for (var version : CellNames.versionsInRun(name, state.content(name))) {
      if (!before.contains(text(version.getValue()))) {
        flippedVersions.add(text(version.getValue()));
        spared.ifPresent(all -> all.add(ByteBuffer.wrap(version.getKey())));
      }
    }
    return true;
  }

  /// Whether any shard has a sorted run.
  public boolean hasRuns() {
    return !state.names((name, _) -> CellNames.isOfRuns(name)).isEmpty();
  }

  /// Flips a bit of some outcome; false if there is none. Reads of it will throw CorruptRecord.
  public boolean corruptOutcome(RandomGenerator random) {
    return corrupt(state, CellNames::isOutcome, random);
  }

  /// Flips a bit of a shard's stored metadata; false if there is none.
  public boolean corruptTables(ShardId shard, RandomGenerator random) {
    return corrupt(state, name -> CellNames.isTables(name, shard), random);
  }

  /// Flips a bit of the name of some cell of the state, of any kind; false if there is none.
  public boolean corruptName(RandomGenerator random) {
    List<byte[]> names = candidates(state, name -> true);
    if (names.isEmpty()) {
      return false;
    }
    byte[] name = hit(state, names, random);
    state.flipName(name, random.nextInt(name.length * Byte.SIZE));
    return true;
  }

  /// Overwrites some version with another's content, so that its name can no longer be verified;
  /// false if there are fewer than two.
  public boolean misdirectVersion(RandomGenerator random) {
    return misdirect(state, CellNames::isVersion, random);
  }

  /// Returns an independent copy of this disk.
  public MemoryDisk copy() {
    var copy = new MemoryDisk(format, state.copy());
    copy.flippedVersions.addAll(flippedVersions);
    copy.runPolicy = runPolicy;
    return copy;
  }

  /// A hash of all content.
  public long digest() {
    Digest digest = new Digest();
    state.addTo(digest);
    return digest.value();
  }

  MemoryCells state() {
    return state;
  }

  private void close() {
    stateHandle.ifPresent(MemoryCells.Handle::close);
  }

  private boolean misdirect(MemoryCells cells, Predicate<byte[]> which, RandomGenerator random) {
    List<byte[]> names = candidates(cells, which);
    if (names.size() < 2) {
      return false;
    }
    int to = random.nextInt(names.size());
    int from = (to + random.nextInt(1, names.size())) % names.size();
    cells.misdirect(names.get(from), names.get(to));
    return true;
  }

  /// Returns the cells that may be damaged. Excludes state cells where a second flipped bit in the
  /// name, head or pointers could make the whole store unusable (rule M3).
  private List<byte[]> candidates(MemoryCells cells, Predicate<byte[]> which) {
    return cells.names(
        (name, content) ->
            which.test(name)
                && CellNames.isIntact(name, content)
                && !isSpared(name)
                && !Loops.any(CellNames.versionsInRun(name, content), one -> isSpared(one.getKey()))
                && !holdsFlippedVersion(content));
  }

  private boolean holdsFlippedVersion(byte[] content) {
    return !flippedVersions.isEmpty() && flippedVersions.stream().anyMatch(text(content)::contains);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private boolean isSpared(byte[] name) {
    return spared
        .filter(names -> names.contains(ByteBuffer.wrap(CellNames.acrossReplicas(name))))
        .isPresent();
  }

  private byte[] hit(MemoryCells cells, List<byte[]> names, RandomGenerator random) {
    byte[] name = names.get(random.nextInt(names.size()));
    if (cells.equals(state)) {
      spared.ifPresent(all -> all.add(ByteBuffer.wrap(CellNames.acrossReplicas(name))));
    }
    return name;
  }

  private boolean corrupt(MemoryCells cells, Predicate<byte[]> which, RandomGenerator random) {
    List<byte[]> names = candidates(cells, which);
    if (names.isEmpty()) {
      return false;
    }
    byte[] name = hit(cells, names, random);
    cells.flip(name, random.nextInt(cells.bitsOf(name)));
    if (cells.equals(state) && CellNames.isVersion(name)) {
      flippedVersions.add(text(cells.content(name)));
    }
    return true;
  }
}
