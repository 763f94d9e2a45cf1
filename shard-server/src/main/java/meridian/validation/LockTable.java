package meridian.validation;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.model.BatchedProgram;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.model.WriteBlock;
import meridian.state.DisjointBlocks;
import meridian.state.RangeMaxima;
import meridian.storage.ShardMetadata;

/// The locks of a set of transactions: shared locks on the ranges that they read, and exclusive
/// locks on the keys that they write. A leader has one table for prepared transactions, and one for
/// waiting ones.
public final class LockTable {
  /// The parts that are in the table.
  private final NavigableMap<TxnId, TxnPart> parts = new TreeMap<>();

  /// The total size of the parts.
  private long bytes;

  /// The writers of each key. In a table of waiters a key may have several.
  private final NavigableMap<Key, SortedSet<TxnId>> writers = new TreeMap<>();

  private record BlockLock(TxnId txn, WriteBlock puts) {}

  /// The writers of bulk data, whose keys are not in `writers`.
  private final DisjointBlocks<BlockLock> blocks = new DisjointBlocks<>(BlockLock::puts);

  /// The ranges that each transaction deletes (rule X12).
  private final NavigableMap<TxnId, List<KeyRange>> deleters = new TreeMap<>();

  /// The readers of single keys, by key, and the ranges read, by transaction.
  private final NavigableMap<Key, SortedSet<TxnId>> pointReaders = new TreeMap<>();

  private final NavigableMap<TxnId, RangeMaxima<Boolean>> rangeReaders = new TreeMap<>();

  /// The batches that contain each program. A program is locked like a key, so that two undecided
  /// batches cannot both run it (rule Q5).
  private final NavigableMap<TxnId, SortedSet<TxnId>> programs = new TreeMap<>();

  public void add(TxnPart part) {
    Invariant.check(!parts.containsKey(part.txn()), "%s holds locks already", part.txn());
    parts.put(part.txn(), part);
    bytes += ShardMetadata.sizeBytes(part);
    if (!lockedRanges(part).isEmpty()) {
      deleters.put(part.txn(), lockedRanges(part));
    }
    if (!(part.writes() instanceof WriteBlock block
        && blocks.tryAdd(new BlockLock(part.txn(), block)))) {
      for (Write write : Write.ofSingleKeys(part.writes())) {
        writers.computeIfAbsent(write.key(), k -> new TreeSet<>()).add(part.txn());
      }
    }
    for (Observed read : part.reads()) {
      if (read.range().isPoint()) {
        pointReaders.computeIfAbsent(read.range().start(), k -> new TreeSet<>()).add(part.txn());
      } else {
        rangeReaders
            .computeIfAbsent(part.txn(), t -> new RangeMaxima<>(false))
            .raise(read.range(), true);
      }
    }
    for (BatchedProgram program : part.programs()) {
      programs.computeIfAbsent(program.txn(), p -> new TreeSet<>()).add(part.txn());
    }
  }

  /// Returns the ranges that a part locks as a whole. The table knows only the span of a stage, and
  /// [LogTail#conflicts] narrows that to its keys (rule L45).
  private static List<KeyRange> lockedRanges(TxnPart part) {
    Optional<Write.Staged> stage = part.staged();
    return stage.isPresent() ? List.of(stage.get().keys()) : part.deletedRanges();
  }

  public void remove(TxnId txn) {
    TxnPart part = parts.remove(txn);
    if (part == null) {
      return;
    }
    bytes -= ShardMetadata.sizeBytes(part);
    if (!(part.writes() instanceof WriteBlock block
        && blocks.remove(block.span().start(), lock -> lock.txn().equals(txn)).isPresent())) {
      for (Write write : Write.ofSingleKeys(part.writes())) {
        drop(writers, write.key(), txn);
      }
    }
    for (Observed read : part.reads()) {
      if (read.range().isPoint()) {
        drop(pointReaders, read.range().start(), txn);
      }
    }
    rangeReaders.remove(txn);
    deleters.remove(txn);
    for (BatchedProgram program : part.programs()) {
      drop(programs, program.txn(), txn);
    }
  }

  private static <K> void drop(NavigableMap<K, SortedSet<TxnId>> index, K key, TxnId txn) {
    SortedSet<TxnId> holders = index.get(key);
    if (holders != null && holders.remove(txn) && holders.isEmpty()) {
      index.remove(key);
    }
  }

  /// Returns whether any transaction in the table contains a program.
  public boolean hasProgram(TxnId program) {
    return programs.containsKey(program);
  }

  public boolean contains(TxnId txn) {
    return parts.containsKey(txn);
  }

  public Optional<TxnPart> part(TxnId txn) {
    return Optional.ofNullable(parts.get(txn));
  }

  public boolean isEmpty() {
    return parts.isEmpty();
  }

  public int size() {
    return parts.size();
  }

  /// Returns an upper bound for the encoded size of the parts.
  public long bytes() {
    return bytes;
  }

  /// The parts in order of age, oldest first.
  public List<TxnPart> inOrderOfAge() {
    return List.copyOf(parts.values());
  }

  /// Returns the transactions whose locks conflict with a part, each with one conflicting key.
  public NavigableMap<TxnId, Key> conflicts(TxnPart part) {
    NavigableMap<TxnId, Key> found = new TreeMap<>();
    if (isEmpty()) {
      return found;
    }
    boolean isClear = part.writes() instanceof WriteBlock block && !mayLock(block.span());
    for (Write write : isClear ? List.<Write>of() : Write.ofSingleKeys(part.writes())) {
      Key key = write.key();
      note(writers.get(key), key, found);
      note(pointReaders.get(key), key, found);
      blocks.withKey(key).ifPresent(lock -> found.putIfAbsent(lock.txn(), key));
      for (Map.Entry<TxnId, RangeMaxima<Boolean>> reader : rangeReaders.entrySet()) {
        if (reader.getValue().at(key)) {
          found.putIfAbsent(reader.getKey(), key);
        }
      }
    }
    for (Observed read : part.reads()) {
      writersIn(read.range(), found);
    }
    for (BatchedProgram program : part.programs()) {
      note(programs.get(program.txn()), Key.EMPTY, found);
    }
    lockedRanges(part).forEach(range -> holdersIn(range, found));
    deletersOf(part, found);
    found.remove(part.txn());
    return found;
  }

  /// Returns false only if no transaction reads, or writes a single key, within a range.
  private boolean mayLock(KeyRange range) {
    return blocks.overlaps(range)
        || !within(writers, range).isEmpty()
        || !within(pointReaders, range).isEmpty()
        || Loops.anyValue(rangeReaders, read -> read.overlaps(range));
  }

  private void holdersIn(KeyRange range, NavigableMap<TxnId, Key> found) {
    writersIn(range, found);
    within(pointReaders, range).forEach((key, holders) -> note(holders, key, found));
    rangeReaders.forEach(
        (reader, read) -> {
          if (read.overlaps(range)) {
            found.putIfAbsent(reader, range.start());
          }
        });
  }

  private void deletersOf(TxnPart part, NavigableMap<TxnId, Key> found) {
    if (deleters.isEmpty()) {
      return;
    }
    RangeMaxima<Boolean> touched = new RangeMaxima<>(false);
    part.keys().forEach(keys -> touched.raise(keys, true));
    deleters.forEach(
        (deleter, ranges) ->
            ranges.stream()
                .filter(touched::overlaps)
                .forEach(range -> found.putIfAbsent(deleter, range.start())));
  }

  public Stream<KeyRange> deletedRanges() {
    return deleters.values().stream().flatMap(List::stream);
  }

  /// Returns whether any transaction in the table writes within a range.
  public boolean writesIn(KeyRange range) {
    return writesIn(range, _ -> true);
  }

  /// As [#writesIn(KeyRange)], but a part whose locked ranges overlap the range counts only if it
  /// passes a test.
  boolean writesIn(KeyRange range, Predicate<TxnPart> counts) {
    if (isEmpty()) {
      return false;
    }
    NavigableMap<TxnId, Key> found = new TreeMap<>();
    writersIn(range, found);
    if (!found.isEmpty()) {
      return true;
    }
    for (Map.Entry<TxnId, List<KeyRange>> deleter : deleters.entrySet()) {
      if (Loops.any(deleter.getValue(), range::overlaps)
          && counts.test(part(deleter.getKey()).orElseThrow())) {
        return true;
      }
    }
    return false;
  }

  private void writersIn(KeyRange range, NavigableMap<TxnId, Key> found) {
    for (BlockLock lock : blocks.overlapping(range)) {
      lock.puts().firstIn(range).ifPresent(key -> found.putIfAbsent(lock.txn(), key));
    }
    if (range.isPoint()) {
      note(writers.get(range.start()), range.start(), found);
      return;
    }
    within(writers, range).forEach((key, holders) -> note(holders, key, found));
  }

  private static void note(
      @org.jspecify.annotations.Nullable SortedSet<TxnId> holders,
      Key key,
      NavigableMap<TxnId, Key> found) {
    if (holders != null) {
      holders.forEach(holder -> found.putIfAbsent(holder, key));
    }
  }

  /// The part of a map whose keys lie in a range.
  public static <V> NavigableMap<Key, V> within(NavigableMap<Key, V> map, KeyRange range) {
    if (range.isEmpty()) {
      return new TreeMap<>();
    }
    NavigableMap<Key, V> tail = map.tailMap(range.start(), true);
    return range.end().map(end -> tail.headMap(end, false)).orElse(tail);
  }
}
