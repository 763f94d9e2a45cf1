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
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.base.Sha256;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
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
/// The marks of a table share a prefix, their *group*. They sort like their rows, so a commit that
/// has no room for single reads validates ranges of marks. If it has no room for single deletions
/// either, it deletes the group, which stands for all marks.
///
/// The reads are kept outside the [TxnBuffer]: [CommitRetry] compares rows, and would miss the
/// deletion of an absent key.
final class LockMarks {
  private static final int HASH_BYTES = 8;

  /// How much of a row's key its mark repeats. A hash stands for the rest.
  private static final int ORDERED_BYTES = 40;

  /// Each lock needs at most two keys of a read request.
  private static final int LOCKS_PER_REQUEST = Limits.PAGE_ROWS_MAX / 2;

  /// The reads and writes of a commit.
  record Commit(List<ShardRead> reads, List<Write> writes) {}

  private static final class Lock {
    final Key row;
    final Key group;

    /// The reads of the group and of the mark; empty until they are made.
    List<ShardRead> reads = List.of();

    Lock(Key row, Key group) {
      this.row = row;
      this.group = group;
    }

    Key mark() {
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
      return Stream.of(group, mark()).map(KeyRange::point);
    }
  }

  private final Attempt attempt;

  /// The locks, oldest first. Those whose marks have been read come before the others.
  private final List<Lock> locks = new ArrayList<>();

  private final Set<Key> rows = new TreeSet<>();
  private boolean isCoarse;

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
    new Rereading(attempt, Timestamp.ZERO, page -> false)
        .read(
            batch.stream().flatMap(Lock::keys).distinct().toList(),
            Optional.empty(),
            found -> {
              batch.forEach(lock -> adopt(lock, found.orElseThrow()));
              read(unread.subList(batch.size(), unread.size()), whenDone, whenFailed);
            },
            whenFailed);
  }

  private static void adopt(Lock lock, TxnReadSet found) {
    // The answer to a cancelled statement may arrive after reads that rely on an earlier answer.
    if (lock.reads.isEmpty()) {
      lock.reads = lock.keys().map(key -> found.at(key.start()).orElseThrow().read()).toList();
    }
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
    int before = deletions(isCoarse).size();
    wasDenied = true;
    return deletions(isCoarse).size() < before;
  }

  /// Returns the most precise marks for which the commit has room.
  private Commit marks() {
    if (isCoarse) {
      return new Commit(reads(0), deletions(true));
    }
    TxnBuffer buffer = attempt.buffer();
    int tooPrecise = ORDERED_BYTES + HASH_BYTES;
    var exact = new Commit(reads(tooPrecise), deletions(false));
    if (buffer.hasRoomFor(exact.reads(), exact.writes())) {
      return exact;
    }
    List<Write> writes =
        buffer.hasRoomFor(reads(1), exact.writes()) ? exact.writes() : deletions(true);
    int precision = 0;
    while (precision + 1 < tooPrecise) {
      int middle = (precision + tooPrecise) / 2;
      if (buffer.hasRoomFor(reads(middle), writes)) {
        precision = middle;
      } else {
        tooPrecise = middle;
      }
    }
    return new Commit(reads(precision), writes);
  }

  /// Returns one read for all marks that agree in the first `precision` bytes after their group.
  private List<ShardRead> reads(int precision) {
    Map<Span, ShardRead> reads = new LinkedHashMap<>();
    for (Lock lock : locks) {
      for (ShardRead read : lock.reads) {
        byte[] key = read.observed().range().start().unsafeBytes();
        Key prefix =
            Key.wrap(Arrays.copyOf(key, Math.min(key.length, lock.group.size() + precision)));
        reads.merge(new Span(prefix, read.shard(), read.generation()), read, LockMarks::join);
      }
    }
    return List.copyOf(reads.values());
  }

  private List<Write> deletions(boolean ofGroups) {
    Map<Key, Write> writes = new TreeMap<>();
    for (Lock lock : locks) {
      if (!attempt.buffer().isWritten(lock.row)
          && (!wasDenied || attempt.run().turns().held().contains(lock.row))) {
        writes.computeIfAbsent(ofGroups ? lock.group : lock.mark(), Write.Delete::new);
      }
    }
    return List.copyOf(writes.values());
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
