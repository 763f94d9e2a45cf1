package meridian.state;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.entry.Stage;
import meridian.entry.Stages;
import meridian.model.HiddenKeys;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Observed;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.model.WriteBlock;
import meridian.storage.Version;
import meridian.storage.VersionBlock;

/// The stages of a [VersionStore], with their rows. A staged write is a version of its hidden key,
/// whose timestamp is the number of its block. The rows of a committed stage count as versions of
/// their own keys until they are installed (rule L48).
public final class StagedRows {
  private static final int KEYS_PER_READ = 64;
  private static final long BYTES_PER_READ = 256 * 1024;

  /// What a scan shows for a key whose staged write does not count. Like any deleted key, it is
  /// charged to the scan's budget (rule S11).
  private static final Version NOTHING = new Version(Timestamp.ZERO, 0, Optional.empty());

  private final VersionStore store;
  private Stages stages = new Stages(List.of());

  /// Receives the keys that a stage has written.
  public interface Visitor {
    /// Visits one key, and returns whether the scan should continue.
    ///
    /// @param write empty if a rollback or a later range deletion has discarded all its writes
    boolean visit(Key key, Optional<Write> write);
  }

  StagedRows(VersionStore store) {
    this.store = store;
  }

  void restore(List<Stage> stored) {
    stages = new Stages(stored);
  }

  public Stages stages() {
    return stages;
  }

  /// Stores the rows of a block. It reads nothing, so it works alike on a partial state (rule M5).
  void store(Stage stage, StageRequest.Append block, long slot) {
    var number = new Timestamp(block.number());
    HiddenKeys hidden = HiddenKeys.ofWrites(stage.slot());
    List<Write> writes = Write.ofSingleKeys(block.writes());
    boolean isStored =
        writes instanceof WriteBlock puts
            && hidden
                .hide(puts)
                .filter(rows -> store.tryPutHidden(VersionBlock.committed(rows, number, slot)))
                .isPresent();
    for (Write write : isStored ? List.<Write>of() : writes) {
      store.putHidden(
          hidden.hide(write.key()),
          write instanceof Write.Put put
              ? new Version(number, slot, Optional.of(put.value()), put.lifetime())
              : new Version(number, slot, Optional.empty()));
    }
    HiddenKeys reads = HiddenKeys.ofReads(stage.slot());
    block.reads().stream()
        .map(Observed::range)
        .filter(range -> range.isPoint() && SortedWrites.firstIn(writes, range).isEmpty())
        .map(KeyRange::start)
        .distinct()
        .forEach(
            key -> store.putHidden(reads.hide(key), new Version(number, slot, Optional.empty())));
  }

  /// Returns the first key in a range that a stage has written, even if that was rolled back.
  ///
  /// @throws meridian.storage.CorruptRecord if a staged row is damaged
  public Optional<Key> firstWritten(Stage stage, KeyRange range) {
    return range.overlaps(stage.written())
        ? first(HiddenKeys.ofWrites(stage.slot()), range)
        : Optional.empty();
  }

  /// Returns the first key in a range that a stage has read singly, without writing it.
  public Optional<Key> firstRead(Stage stage, KeyRange range) {
    return first(HiddenKeys.ofReads(stage.slot()), range);
  }

  private Optional<Key> first(HiddenKeys hidden, KeyRange range) {
    if (range.isPoint()) { // A lookup uses the tables' filters.
      return store.latestRaw(hidden.hide(range.start())).map(_ -> range.start());
    }
    List<Key> found = new ArrayList<>(1);
    store.scanRaw(hidden.hide(range), false, Timestamp.MAX, (key, _, _) -> !found.add(key));
    return found.stream().findAny().map(HiddenKeys::reveal);
  }

  /// Returns the write of a key that a stage would commit.
  public Optional<Write> write(Stage stage, Key key) {
    return stage.written().contains(key)
        ? store
            .latestRaw(HiddenKeys.ofWrites(stage.slot()).hide(key))
            .flatMap(newest -> valid(stage, key, newest))
        : Optional.empty();
  }

  /// Visits the keys of a range that a stage has written, until the visitor returns false.
  public void scan(Stage stage, KeyRange range, boolean reverse, Visitor visitor) {
    KeyRange keys = range.intersect(stage.written());
    if (!keys.isEmpty()) {
      store.scanRaw(
          HiddenKeys.ofWrites(stage.slot()).hide(keys),
          reverse,
          Timestamp.MAX,
          (hidden, _, newest) -> {
            Key key = HiddenKeys.reveal(hidden);
            return visitor.visit(key, valid(stage, key, newest));
          });
    }
  }

  /// Passes over the versions that were rolled back (rule L42).
  private Optional<Write> valid(Stage stage, Key key, Version version) {
    long block = version.ts().packed();
    Optional<Stage.Discarded> rollback = stage.discarding(block);
    if (rollback.isPresent()) {
      return store
          .rawAsOf(
              HiddenKeys.ofWrites(stage.slot()).hide(key), new Timestamp(rollback.get().keep()))
          .flatMap(earlier -> valid(stage, key, earlier));
    }
    if (stage.isDeletedAfter(key, block)) {
      return Optional.empty();
    }
    return Optional.of(
        version.value().isPresent()
            ? new Write.Put(key, version.value().get(), version.lifetime())
            : new Write.Delete(key));
  }

  /// Returns the newest of a key's stored version and its committed rows, as of a timestamp.
  Optional<Version> over(Key key, Timestamp at, Optional<Version> stored) {
    Optional<Version> newest = stored;
    for (Stage stage : stages.all()) {
      Stage.Committed commit = stage.committed().orElse(null);
      if (commit != null && !commit.ts().isAfter(at) && isBefore(newest, commit.ts())) {
        Optional<Version> staged = write(stage, key).map(write -> versionOf(write, commit));
        newest = staged.isPresent() ? staged : newest;
      }
    }
    return newest;
  }

  private static boolean isBefore(Optional<Version> version, Timestamp ts) {
    return version.isEmpty() || version.get().ts().isBefore(ts);
  }

  /// Returns the version that a committed stage's write has, before and after its installation.
  public static Version versionOf(Write write, Stage.Committed commit) {
    return ShardState.written(write, Optional.empty(), commit.ts(), commit.slot());
  }

  /// Scans the stored versions of a range together with the rows of committed stages.
  void scanOver(KeyRange range, boolean reverse, Timestamp at, VersionStore.PastVisitor visitor) {
    VersionStore.PastVisitor merged = visitor;
    Deque<Overlay> overlays = new ArrayDeque<>(0);
    for (Stage stage : stages.all()) {
      if (stage.committed().isPresent() && stage.written().overlaps(range)) {
        overlays.addFirst(new Overlay(stage, range, reverse, at, merged));
        merged = overlays.getFirst();
      }
    }
    List<KeyRange> parts = HiddenKeys.outside(range);
    for (KeyRange part : reverse ? parts.reversed() : parts) {
      if (!store.scanRaw(part, reverse, at, merged)) {
        return;
      }
    }
    for (Overlay overlay : overlays) {
      if (!overlay.visitUpTo(Optional.empty())) {
        return;
      }
    }
  }

  /// Adds the rows of one committed stage to those that pass through it.
  private final class Overlay implements VersionStore.PastVisitor {
    private final Stage stage;
    private final Stage.Committed commit;
    private final boolean reverse;
    private final Timestamp at;
    private final VersionStore.PastVisitor next;
    private final Deque<Map.Entry<Key, Version>> ahead = new ArrayDeque<>();
    private KeyRange unread;
    private long bytesRead;

    Overlay(
        Stage stage, KeyRange range, boolean reverse, Timestamp at, VersionStore.PastVisitor next) {
      this.stage = stage;
      this.commit = stage.committed().orElseThrow();
      this.unread = range;
      this.reverse = reverse;
      this.at = at;
      this.next = next;
    }

    @Override
    public boolean visit(Key key, Optional<Version> then, Version newest) {
      if (!visitUpTo(Optional.of(key))) {
        return false;
      }
      if (ahead.isEmpty() || !ahead.getFirst().getKey().equals(key)) {
        return next.visit(key, then, newest);
      }
      Version staged = ahead.removeFirst().getValue();
      boolean wasVisible = !staged.ts().isAfter(at) && isBefore(then, staged.ts());
      return next.visit(
          key,
          wasVisible ? Optional.of(staged) : then,
          newest.ts().isBefore(staged.ts()) ? staged : newest);
    }

    /// Visits the staged rows that the scan reaches before a key, or all that are left.
    boolean visitUpTo(Optional<Key> bound) {
      while (hasAhead() && (bound.isEmpty() || precedes(ahead.getFirst().getKey(), bound.get()))) {
        Map.Entry<Key, Version> row = ahead.removeFirst();
        Optional<Version> then = Optional.of(row.getValue()).filter(one -> !one.ts().isAfter(at));
        if (!next.visit(row.getKey(), then, row.getValue())) {
          return false;
        }
      }
      return true;
    }

    private boolean precedes(Key a, Key b) {
      return reverse ? a.compareTo(b) > 0 : a.compareTo(b) < 0;
    }

    private boolean hasAhead() {
      if (ahead.isEmpty() && !unread.isEmpty()) {
        KeyRange range = unread;
        unread = KeyRange.NONE;
        bytesRead = 0;
        scan(stage, range, reverse, (key, write) -> readAhead(range, key, write));
      }
      return !ahead.isEmpty();
    }

    private boolean readAhead(KeyRange range, Key key, Optional<Write> write) {
      ahead.add(Map.entry(key, write.map(one -> versionOf(one, commit)).orElse(NOTHING)));
      bytesRead += write.map(Write::sizeBytes).orElse(0);
      if (ahead.size() < KEYS_PER_READ && bytesRead < BYTES_PER_READ) {
        return true;
      }
      unread = reverse ? KeyRange.of(range.start(), key) : new KeyRange(key.next(), range.end());
      return false;
    }
  }
}
