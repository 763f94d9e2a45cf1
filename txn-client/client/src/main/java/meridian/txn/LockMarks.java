package meridian.txn;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import meridian.base.Sha256;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.txn.ClientMessage.ShardRead;

/// Makes two holders of a row lock conflict at the commit, whether or not they had the row's turn
/// (rule L17).
///
/// Every holder validates the row, so one that writes the row conflicts with all others. One that
/// does not write it deletes the row's *mark*, a key that never has a value. That changes no data,
/// but fails the validation of every holder that has read the mark before. A holder reads its marks
/// before it relies on a read that its commit does not validate.
///
/// The marks of a table share a prefix, their *group*, and sort like their rows. Those that differ
/// only in their last byte form a *block*. Holders also read these two prefixes, so deleting one
/// stands for deleting all its marks.
///
/// A commit that has no room for single marks first widens its reads, beginning with the fullest
/// blocks, which include the fewest other rows. A conflict in such a read is not final: [#refresh]
/// checks the single marks, and the commit is repeated. A wider deletion would fail the holders of
/// other rows, so a commit deletes blocks, and finally the group, only if nothing else fits.
///
/// The reads are kept outside the [TxnBuffer]: [CommitRetry] compares rows, and would miss the
/// deletion of an absent key. [#refresh] compares timestamps instead.
final class LockMarks {
  private static final int HASH_BYTES = 8;

  /// How much of a row's key its mark repeats. A hash stands for the rest.
  private static final int ORDERED_BYTES = 40;

  /// Each lock needs at most three keys of a read request.
  private static final int LOCKS_PER_REQUEST = Limits.PAGE_ROWS_MAX / 3;

  /// The reads and writes of a commit.
  record Commit(List<ShardRead> reads, List<Write> writes) {}

  private static final class Lock {
    final Key row;
    final Key group;
    final Key block;
    final Key mark;

    /// The reads of the group, the block and the mark; empty until they are made.
    List<ShardRead> reads = List.of();

    /// All deletions of these keys up to this timestamp were committed before the holder relied on
    /// the lock.
    Timestamp settled = Timestamp.ZERO;

    Lock(Key row, Key group) {
      this.row = row;
      this.group = group;
      this.mark = markOf(row, group);
      this.block = prefix(mark, Math.max(group.size(), mark.size() - 1));
    }

    private static Key markOf(Key row, Key group) {
      byte[] key = row.unsafeBytes();
      int shared = Math.max(0, Arrays.mismatch(key, group.unsafeBytes()));
      int ordered = Math.min(key.length - shared, ORDERED_BYTES);
      boolean isCut = shared + ordered < key.length;
      ByteBuffer mark =
          ByteBuffer.allocate(group.size() + ordered + (isCut ? HASH_BYTES : 0))
              .put(group.unsafeBytes())
              .put(key, shared, ordered);
      if (isCut) {
        mark.put(Sha256.start().digest(key), 0, HASH_BYTES);
      }
      return Key.wrap(mark.array());
    }

    Stream<KeyRange> keys() {
      return Stream.of(group, block, mark).map(KeyRange::point);
    }

    void adopt(TxnReadSet found) {
      reads = keys().map(key -> found.at(key.start()).orElseThrow().read()).toList();
    }
  }

  private final Attempt attempt;

  /// The locks, oldest first. Those whose marks have been read come before the others.
  private final List<Lock> locks = new ArrayList<>();

  private final Set<Key> rows = new TreeSet<>();
  private boolean isCoarse;

  /// Whether the last commit had no room for single marks.
  private boolean isWidened;

  /// Whether the cluster has refused the commit for lack of a right.
  private boolean wasDenied;

  LockMarks(Attempt attempt) {
    this.attempt = attempt;
  }

  void add(Key row, Key group) {
    if (rows.add(row)) {
      locks.add(new Lock(row, group));
    }
  }

  int size() {
    return locks.size();
  }

  /// Removes all locks but the oldest `size`.
  void truncate(int size) {
    while (locks.size() > size) {
      rows.remove(locks.removeLast().row);
    }
  }

  boolean hasReads() {
    return !locks.isEmpty() && !locks.getFirst().reads.isEmpty();
  }

  boolean hasUnread() {
    return !locks.isEmpty() && locks.getLast().reads.isEmpty();
  }

  /// Reads the marks that have not been read yet.
  void read(Runnable whenDone, Consumer<RuntimeException> whenFailed) {
    int first = locks.size();
    while (first > 0 && locks.get(first - 1).reads.isEmpty()) {
      first--;
    }
    read(List.copyOf(locks.subList(first, locks.size())), whenDone, whenFailed);
  }

  private void read(List<Lock> unread, Runnable whenDone, Consumer<RuntimeException> whenFailed) {
    if (unread.isEmpty()) {
      whenDone.run();
      return;
    }
    List<Lock> batch = unread.subList(0, Math.min(unread.size(), LOCKS_PER_REQUEST));
    MarkReading.start(
        attempt,
        keys(batch),
        (found, settled) -> {
          // The answer to a cancelled statement may arrive after reads that rely on an earlier one.
          for (Lock lock : batch) {
            if (lock.reads.isEmpty()) {
              lock.adopt(found);
              lock.settled = settled;
            }
          }
          read(unread.subList(batch.size(), unread.size()), whenDone, whenFailed);
        },
        whenFailed);
  }

  private static List<KeyRange> keys(List<Lock> batch) {
    return batch.stream().flatMap(Lock::keys).distinct().toList();
  }

  /// Whether a conflict at a key may concern only the mark of a row that is not locked.
  boolean mayBeNeighbor(Key key) {
    return (isWidened || isCoarse)
        && hasReads()
        && Loops.any(locks, lock -> key.startsWith(lock.group));
  }

  /// Repeats the reads, after their keys have moved to another shard or a wider read has had a
  /// conflict. Reports false if another holder may have committed meanwhile.
  void refresh(Consumer<Boolean> then) {
    refresh(locks.stream().filter(lock -> !lock.reads.isEmpty()).toList(), LOCKS_PER_REQUEST, then);
  }

  private void refresh(List<Lock> left, int count, Consumer<Boolean> then) {
    if (left.isEmpty()) {
      then.accept(true);
      return;
    }
    List<Lock> batch = left.subList(0, Math.min(left.size(), count));
    var latest = new Rereading(attempt, Timestamp.ZERO, page -> false);
    latest.read(
        keys(batch),
        Optional.empty(),
        found -> {
          Timestamp deleted = latest.revealed();
          if (!Loops.any(batch, lock -> deleted.isAfter(lock.settled))) {
            batch.forEach(lock -> lock.adopt(found.orElseThrow()));
            refresh(left.subList(batch.size(), left.size()), LOCKS_PER_REQUEST, then);
          } else if (batch.size() > 1) {
            // The deletion may be that of a later lock's previous holder.
            refresh(left, batch.size() / 2, then);
          } else {
            then.accept(false);
          }
        },
        failure -> then.accept(false));
  }

  /// Returns a commit with the marks added. A transaction that neither writes nor has read a mark
  /// stays read-only: it is equivalent to one that ended before any other holder began.
  Commit addTo(Commit own) {
    if (locks.isEmpty() || (own.writes().isEmpty() && !hasReads())) {
      return own;
    }
    Commit marks = marks();
    return new Commit(
        Stream.concat(own.reads().stream(), marks.reads().stream())
            .sorted(Comparator.comparing(read -> read.observed().range().start()))
            .toList(),
        Stream.concat(own.writes().stream(), marks.writes().stream())
            .sorted(
                Comparator.comparing((Write write) -> !(write instanceof Write.DeleteRange))
                    .thenComparing(Write::key))
            .toList());
  }

  /// Replaces the marks by their groups, and returns whether that changes anything.
  boolean coarsen() {
    boolean changes = !isCoarse && !locks.isEmpty();
    isCoarse = true;
    return changes;
  }

  /// Leaves out the marks of rows without a turn, and returns whether that changes anything. A user
  /// who may only read a table gets no turns in it, and must not make its writers fail. The refusal
  /// stands if the transaction's writes may rely on such a lock.
  boolean omitDenied() {
    if (hasReads() && !attempt.buffer().isReadOnly()) {
      return false;
    }
    Function<Lock, Key> deleted = lock -> isCoarse ? lock.group : lock.mark;
    int before = deletions(deleted).size();
    wasDenied = true;
    return deletions(deleted).size() < before;
  }

  /// Returns the most precise marks for which the commit has room.
  private Commit marks() {
    if (isCoarse) {
      return new Commit(readsByPrefix(0), deletions(lock -> lock.group));
    }
    List<Write> singles = deletions(lock -> lock.mark);
    var exact = new Commit(readsInBlocks(Set.of()), singles);
    isWidened = !fits(exact);
    if (!isWidened) {
      return exact;
    }
    Map<Key, Integer> sizes = new TreeMap<>();
    locks.forEach(lock -> sizes.merge(lock.block, 1, Integer::sum));
    List<Key> fullest =
        sizes.keySet().stream().sorted(Comparator.comparing(sizes::get).reversed()).toList();
    List<ShardRead> widest = readsByPrefix(1);
    boolean singlesFit = fits(new Commit(widest, singles));
    Function<Set<Key>, Commit> inBlocks =
        blocks ->
            new Commit(readsInBlocks(blocks), singlesFit ? singles : deletionsInBlocks(blocks));
    Commit allBlocks = inBlocks.apply(sizes.keySet());
    if (fits(allBlocks)) {
      return firstThatFits(
          fullest.size(), n -> inBlocks.apply(new TreeSet<>(fullest.subList(0, n))));
    }
    List<Write> writes =
        fits(new Commit(widest, allBlocks.writes()))
            ? allBlocks.writes()
            : deletions(lock -> lock.group);
    int longest = ORDERED_BYTES + HASH_BYTES;
    return firstThatFits(longest, cut -> new Commit(readsByPrefix(longest - cut), writes));
  }

  private boolean fits(Commit marks) {
    return attempt.buffer().hasRoomFor(marks.reads(), marks.writes());
  }

  /// Searches commits that shrink from number 1 to `last`, and returns the last if none fits.
  private Commit firstThatFits(int last, IntFunction<Commit> commits) {
    int tooLarge = 0;
    int chosen = last;
    while (tooLarge + 1 < chosen) {
      int middle = (tooLarge + chosen) / 2;
      if (fits(commits.apply(middle))) {
        chosen = middle;
      } else {
        tooLarge = middle;
      }
    }
    return commits.apply(chosen);
  }

  /// Returns one read for each given block, and those of single marks otherwise.
  private List<ShardRead> readsInBlocks(Set<Key> blocks) {
    return reads(
        (lock, key) -> blocks.contains(lock.block) && !key.equals(lock.group) ? lock.block : key);
  }

  /// Returns at most one deletion for each given block, and those of single marks otherwise.
  private List<Write> deletionsInBlocks(Set<Key> blocks) {
    Map<Key, Key> deleted = new TreeMap<>();
    deleting()
        .filter(lock -> blocks.contains(lock.block))
        .forEach(lock -> deleted.merge(lock.block, lock.mark, (one, other) -> lock.block));
    return deletions(lock -> deleted.getOrDefault(lock.block, lock.mark));
  }

  /// Returns one read for all marks that agree in the first `precision` bytes after their group.
  private List<ShardRead> readsByPrefix(int precision) {
    return reads((lock, key) -> prefix(key, lock.group.size() + precision));
  }

  private static Key prefix(Key key, int size) {
    return Key.wrap(Arrays.copyOf(key.unsafeBytes(), Math.min(key.size(), size)));
  }

  /// Joins the reads of the keys that have the same span.
  private List<ShardRead> reads(BiFunction<Lock, Key, Key> span) {
    Map<Span, ShardRead> reads = new LinkedHashMap<>();
    for (Lock lock : locks) {
      for (ShardRead read : lock.reads) {
        Key key = span.apply(lock, read.observed().range().start());
        reads.merge(new Span(key, read.shard(), read.generation()), read, LockMarks::join);
      }
    }
    return List.copyOf(reads.values());
  }

  private List<Write> deletions(Function<Lock, Key> key) {
    return deleting().map(key).sorted().distinct().<Write>map(Write.Delete::new).toList();
  }

  /// Returns the locks that only a deletion makes known to other holders.
  private Stream<Lock> deleting() {
    return locks.stream()
        .filter(lock -> !attempt.buffer().isWritten(lock.row))
        .filter(lock -> !wasDenied || attempt.run().turns().held().contains(lock.row));
  }

  /// Identifies the reads that a commit validates as one range.
  private record Span(Key key, ShardId shard, int generation) {}

  /// Returns a read of one shard that is valid only if both given reads are.
  private static ShardRead join(ShardRead one, ShardRead other) {
    List<Key> bounds =
        Stream.of(one.observed().range(), other.observed().range())
            .flatMap(range -> Stream.of(range.start(), range.end().orElseThrow()))
            .sorted()
            .toList();
    return new ShardRead(
        one.shard(),
        one.generation(),
        new Observed(
            KeyRange.of(bounds.getFirst(), bounds.getLast()),
            Math.min(one.observed().slot(), other.observed().slot())));
  }
}
