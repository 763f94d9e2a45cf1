package meridian.txn;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import meridian.base.Sha256;
import meridian.model.Key;
import meridian.model.KeyRange;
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
/// Holders of a shared lock must not fail each other. They delete the same marks, but read *twins*
/// of them in a group of their own, which only exclusive holders delete (rule L24).
///
/// The reads are kept outside the [TxnBuffer]: [CommitRetry] compares rows, and would miss the
/// deletion of an absent key. [#refresh] compares timestamps instead.
final class LockMarks {
  private static final int HASH_BYTES = 8;

  /// One for each value of the last byte.
  private static final int BLOCK_MARKS = 256;

  /// How much of a row's key its mark repeats. A hash stands for the rest.
  private static final int ORDERED_BYTES = 40;

  /// Each lock needs at most three keys of a round trip.
  private static final int LOCKS_PER_ROUND = Rereading.RANGES_PER_ROUND / 3;

  /// The byte that follows the group in the twin of a mark.
  private static final byte TWIN = (byte) 0xff;

  /// The reads and writes of a commit.
  record Commit(List<ShardRead> reads, List<Write> writes) {}

  private static final class Lock {
    final Key row;
    final boolean isShared;

    /// The keys that the holder reads, which are twins if the lock is shared.
    final Key group;

    final Key block;
    final Key mark;

    /// The reads of the group, the block and the mark; empty until they are made.
    List<ShardRead> reads = List.of();

    /// All deletions of these keys up to this timestamp were committed before the holder relied on
    /// the lock.
    Timestamp settled = Timestamp.ZERO;

    Lock(Key row, Key ofTable, boolean isShared) {
      this.row = row;
      this.isShared = isShared;
      Key own = markOf(row, ofTable);
      this.group = isShared ? twin(ofTable, ofTable) : ofTable;
      this.mark = isShared ? twin(own, ofTable) : own;
      this.block = prefix(mark, Math.max(group.size(), mark.size() - 1));
    }

    private static Key twin(Key key, Key group) {
      return Key.wrap(
          ByteBuffer.allocate(key.size() + 1)
              .put(group.unsafeBytes())
              .put(TWIN)
              .put(key.unsafeBytes(), group.size(), key.size() - group.size())
              .array());
    }

    /// Returns the key that exclusive holders read in place of one that this holder reads.
    Key forExclusive(Key key) {
      return isShared
          ? Key.wrap(
              ByteBuffer.allocate(key.size() - 1)
                  .put(group.unsafeBytes(), 0, group.size() - 1)
                  .put(key.unsafeBytes(), group.size(), key.size() - group.size())
                  .array())
          : key;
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

    boolean isGroup(Key key) {
      return key.equals(group);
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
  private final Set<Key> sharedRows = new TreeSet<>();
  private boolean isCoarse;

  /// The deletions for which a commit must keep room, in case its single twins do not fit.
  private List<Write> twinGroups = List.of();

  /// Whether the last commit had no room for single marks.
  private boolean isWidened;

  /// Whether the cluster has refused the commit for lack of a right.
  private boolean wasDenied;

  LockMarks(Attempt attempt) {
    this.attempt = attempt;
  }

  void add(Key row, Key group, boolean isShared) {
    if (!rows.contains(row) && (isShared ? sharedRows : rows).add(row)) {
      locks.add(new Lock(row, group, isShared));
    }
  }

  int size() {
    return locks.size();
  }

  /// Removes all locks but the oldest `size`.
  void truncate(int size) {
    while (locks.size() > size) {
      Lock last = locks.removeLast();
      (last.isShared ? sharedRows : rows).remove(last.row);
    }
  }

  boolean hasReads() {
    return !locks.isEmpty() && !locks.getFirst().reads.isEmpty();
  }

  boolean hasUnread() {
    return hasUnreadAmong(locks.size());
  }

  /// Whether the mark of one of the oldest `count` locks has not been read.
  boolean hasUnreadAmong(int count) {
    int last = Math.min(count, locks.size()) - 1;
    return last >= 0 && locks.get(last).reads.isEmpty();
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
    List<Lock> batch = unread.subList(0, Math.min(unread.size(), LOCKS_PER_ROUND));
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
    refresh(locks.stream().filter(lock -> !lock.reads.isEmpty()).toList(), LOCKS_PER_ROUND, then);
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
            int next = Math.min(2 * count, LOCKS_PER_ROUND);
            refresh(left.subList(batch.size(), left.size()), next, then);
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
        Stream.concat(own.writes().stream(), marks.writes().stream().distinct())
            .sorted(
                Comparator.comparing((Write write) -> !(write instanceof Write.DeleteRange))
                    .thenComparing(Write::key))
            .toList());
  }

  /// Returns only the marks, for a transaction whose other reads and writes are staged.
  Commit alone() {
    Commit marks = locks.isEmpty() ? new Commit(List.of(), List.of()) : marks();
    return new Commit(
        marks.reads(),
        marks.writes().stream().distinct().sorted(Comparator.comparing(Write::key)).toList());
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
    int before = deletions(locks, deleted).size();
    wasDenied = true;
    return deletions(locks, deleted).size() < before;
  }

  /// Returns the most precise marks for which the commit has room.
  private Commit marks() {
    twinGroups = twins(locks, lock -> lock.group);
    Commit own = marksBesideTwinGroups();
    List<Write> exact =
        isCoarse
            ? twinGroups
            : byBlock().stream()
                .flatMap(
                    members ->
                        twins(members, lock -> isFull(members) ? lock.block : lock.mark).stream())
                .toList();
    List<Write> all = Stream.concat(own.writes().stream(), exact.stream()).toList();
    return new Commit(
        own.reads(), attempt.buffer().hasRoomFor(own.reads(), all) ? all : withTwinGroups(own));
  }

  private List<Write> withTwinGroups(Commit marks) {
    return Stream.concat(marks.writes().stream(), twinGroups.stream()).toList();
  }

  /// Returns the deletions that make exclusive locks known to the holders of shared ones.
  private List<Write> twins(List<Lock> some, Function<Lock, Key> key) {
    return deletions(
        some.stream().filter(lock -> !lock.isShared).toList(),
        lock -> Lock.twin(key.apply(lock), lock.group));
  }

  private Commit marksBesideTwinGroups() {
    if (isCoarse) {
      return new Commit(readsByPrefix(0), deletions(locks, lock -> lock.group));
    }
    List<ShardRead> ofGroups = reads(locks, Lock::isGroup, (lock, key) -> key);
    List<Block> fullest = blocks();
    // The search combines lists that are computed once, since it counts towards the timeout.
    BiFunction<Integer, Integer, Commit> widening =
        (readBlocks, deletedBlocks) -> {
          var commit = new Commit(new ArrayList<>(ofGroups), new ArrayList<>());
          for (int i = 0; i < fullest.size(); i++) {
            commit.reads().addAll(fullest.get(i).marks(i < readBlocks).reads());
            commit.writes().addAll(fullest.get(i).marks(i < deletedBlocks).writes());
          }
          return commit;
        };
    Commit exact = widening.apply(0, 0);
    isWidened = !fits(exact);
    if (!isWidened) {
      return exact;
    }
    List<ShardRead> widest = readsByPrefix(1);
    boolean singlesFit = fits(new Commit(widest, exact.writes()));
    IntFunction<Commit> inBlocks = n -> widening.apply(n, singlesFit ? 0 : n);
    Commit allBlocks = inBlocks.apply(fullest.size());
    if (fits(allBlocks)) {
      return firstThatFits(fullest.size(), inBlocks);
    }
    List<Write> writes =
        fits(new Commit(widest, allBlocks.writes()))
            ? allBlocks.writes()
            : deletions(locks, lock -> lock.group);
    int longest =
        locks.stream().mapToInt(lock -> lock.mark.size() - lock.group.size()).max().orElseThrow();
    return firstThatFits(longest, cut -> new Commit(readsByPrefix(longest - cut), writes));
  }

  /// Returns the blocks, the fullest first.
  private List<Block> blocks() {
    return byBlock().stream()
        .sorted(Comparator.<List<Lock>>comparingInt(List::size).reversed())
        .map(this::block)
        .toList();
  }

  private Collection<List<Lock>> byBlock() {
    Map<Key, List<Lock>> members = new LinkedHashMap<>();
    locks.forEach(lock -> members.computeIfAbsent(lock.block, key -> new ArrayList<>()).add(lock));
    return members.values();
  }

  private static boolean isFull(List<Lock> members) {
    return members.size() >= BLOCK_MARKS;
  }

  private Block block(List<Lock> members) {
    BiPredicate<Lock, Key> isOwn = (lock, key) -> !lock.isGroup(key);
    List<Write> singles = deletions(members, lock -> lock.mark);
    var whole =
        new Commit(
            reads(members, isOwn, (lock, key) -> lock.block),
            singles.size() > 1 ? deletions(members, lock -> lock.block) : singles);
    // A full block includes no other row, so single marks would only slow the commit.
    return isFull(members)
        ? new Block(whole, whole)
        : new Block(new Commit(reads(members, isOwn, (lock, key) -> key), singles), whole);
  }

  private boolean fits(Commit marks) {
    return attempt.buffer().hasRoomFor(marks.reads(), withTwinGroups(marks));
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

  /// Returns one read for all marks that agree in the first `precision` bytes after their group.
  private List<ShardRead> readsByPrefix(int precision) {
    return reads(
        locks, (lock, key) -> true, (lock, key) -> prefix(key, lock.group.size() + precision));
  }

  private static Key prefix(Key key, int size) {
    return Key.wrap(Arrays.copyOf(key.unsafeBytes(), Math.min(key.size(), size)));
  }

  /// Joins the reads of the selected keys that have the same span.
  private static List<ShardRead> reads(
      List<Lock> some, BiPredicate<Lock, Key> isSelected, BiFunction<Lock, Key, Key> span) {
    Map<Span, ShardRead> reads = new LinkedHashMap<>();
    for (Lock lock : some) {
      for (ShardRead read : lock.reads) {
        Key key = read.observed().range().start();
        if (isSelected.test(lock, key)) {
          reads.merge(
              new Span(span.apply(lock, key), read.shard(), read.generation()),
              read,
              LockMarks::join);
        }
      }
    }
    return List.copyOf(reads.values());
  }

  /// Returns the deletions for those locks that nothing else makes known to other holders.
  private List<Write> deletions(List<Lock> some, Function<Lock, Key> key) {
    return some.stream()
        .filter(lock -> !attempt.buffer().isWritten(lock.row))
        .filter(lock -> !wasDenied || attempt.run().turns().held().contains(lock.row))
        .map(lock -> lock.forExclusive(key.apply(lock)))
        .distinct()
        .<Write>map(Write.Delete::new)
        .toList();
  }

  /// The marks of a block's locks, one by one and as a whole.
  private record Block(Commit singles, Commit whole) {
    Commit marks(boolean isWhole) {
      return isWhole ? whole : singles;
    }
  }

  /// Identifies the reads that a commit validates as one range.
  private record Span(Key key, ShardId shard, int generation) {}

  /// Returns a read of one shard that is valid only if both given reads are.
  private static ShardRead join(ShardRead one, ShardRead other) {
    KeyRange first = one.observed().range();
    KeyRange second = other.observed().range();
    Key start = first.start().compareTo(second.start()) <= 0 ? first.start() : second.start();
    Key firstEnd = first.end().orElseThrow();
    Key secondEnd = second.end().orElseThrow();
    return new ShardRead(
        one.shard(),
        one.generation(),
        new Observed(
            KeyRange.of(start, firstEnd.compareTo(secondEnd) >= 0 ? firstEnd : secondEnd),
            Math.min(one.observed().slot(), other.observed().slot())));
  }
}
