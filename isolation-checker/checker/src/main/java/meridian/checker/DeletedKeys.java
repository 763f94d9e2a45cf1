package meridian.checker;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Lists the registers that each range deletion writes.
///
/// Listing every key in each range takes quadratic space if a queue is repeatedly trimmed from its
/// start. Large lists are therefore *abridged*: a range deletion omits a key if an earlier range
/// deletion removed it and, in real-time order, no write of the key can lie between the two
/// deletions. In any order that respects real time, the omitted deletions would change no state.
final class DeletedKeys {
  /// Range deletions that cover more keys than this in total are abridged.
  static final int UNABRIDGED_MAX = 1_000_000;

  private static final int LISTED_MAX = 10_000_000;

  /// The event kinds, in tie-breaking order. Completions come last, because transactions with equal
  /// times count as overlapping.
  private enum Step {
    INVOKE_WRITER,
    INVOKE_DELETION,
    COMPLETE_DELETION
  }

  /// @param index the transaction's index for `INVOKE_WRITER`; otherwise the range operation's
  ///   index
  private record Event(long time, Step step, int index) {}

  private final HistoryColumns columns;
  private final int[] deletions;
  private final BitSet versioned;

  /// The deleted keys, indexed by range operation.
  private final IntList[] keys;

  private long listed;
  private final boolean isAbridged;

  /// @throws BadHistory if a list is deleted, or too many keys remain
  DeletedKeys(HistoryColumns columns, int unabridgedMax) {
    this.columns = columns;
    versioned = keysWithVersionedAbsence();
    keys = new IntList[columns.ranges.size()];
    deletions = IntStream.range(0, keys.length).filter(this::isDeletion).toArray();
    long covered = 0;
    for (int deletion : deletions) {
      keys[deletion] = new IntList();
      covered += columns.keyOrder.sizeOf(deletion);
    }
    if (covered > unabridgedMax) {
      sweep();
    } else {
      for (int deletion : deletions) {
        columns.keyOrder.keysIn(deletion).forEach(key -> add(deletion, key));
      }
    }
    isAbridged =
        covered > unabridgedMax
            && Arrays.stream(deletions)
                .anyMatch(
                    deletion -> distinct(deletion).count() < columns.keyOrder.sizeOf(deletion));
  }

  boolean isAbridged() {
    return isAbridged;
  }

  /// Returns the registers that a range operation deletes. A key that never had a value is left
  /// out, unless a read found it absent at a specific version: that read must be matched to the
  /// deletion that produced the version.
  IntStream of(int range) {
    return isDeletion(range)
        ? distinct(range)
            .filter(key -> columns.usedAs[key] == HistoryColumns.AS_REGISTER || versioned.get(key))
        : IntStream.empty();
  }

  private IntStream distinct(int deletion) {
    return Arrays.stream(keys[deletion].toArray()).distinct();
  }

  private boolean isDeletion(int index) {
    var range = columns.ranges.get(index);
    return !range.isScan() && columns.outcome[range.txn()] != Outcome.ABORTED.code();
  }

  private void sweep() {
    var mayExist = columns.keyOrder.new Subset();
    IntStream.range(0, columns.keys.size()).forEach(key -> mayExist.set(key, true));
    var writtenUntil = new long[columns.keys.size()];
    Arrays.fill(writtenUntil, History.NEVER_BEFORE);
    var running = new TreeSet<Integer>();
    for (var event : events()) {
      int index = event.index();
      switch (event.step()) {
        case INVOKE_WRITER -> invokeWriter(index, mayExist, writtenUntil, running);
        case INVOKE_DELETION -> {
          running.add(index);
          mayExist.forEachIn(index, key -> add(index, key));
        }
        case COMPLETE_DELETION -> {
          running.remove(index);
          long invoked = columns.invoked[columns.ranges.get(index).txn()];
          mayExist.forEachIn(
              index, key -> mayExist.set(key, writtenUntil[key] >= invoked || versioned.get(key)));
        }
      }
    }
  }

  private void invokeWriter(
      int txn, KeyOrder.Subset mayExist, long[] writtenUntil, SortedSet<Integer> running) {
    for (int op = columns.first[txn]; op < columns.first[txn + 1]; op++) {
      int key = columns.key[op];
      if (columns.kind[op] == History.Kind.WRITE.code() && columns.value[op] != History.ABSENT) {
        writtenUntil[key] = Math.max(writtenUntil[key], columns.completed[txn]);
        if (!mayExist.contains(key)) {
          mayExist.set(key, true);
          running.stream()
              .filter(deletion -> columns.keyOrder.covers(deletion, key))
              .forEach(deletion -> add(deletion, key));
        }
      }
    }
  }

  /// Returns the keys that were read as absent at a specified version. Such a read distinguishes
  /// between two deletions of the key.
  private BitSet keysWithVersionedAbsence() {
    var found = new BitSet();
    for (int op = 0; op < columns.source.length; op++) {
      if (columns.source[op] != VersionResolver.UNSPECIFIED
          && columns.value[op] == History.ABSENT) {
        found.set(columns.key[op]);
      }
    }
    return found;
  }

  private List<Event> events() {
    var events = new ArrayList<Event>();
    for (int txn = 0; txn < columns.transactions; txn++) {
      if (columns.outcome[txn] != Outcome.ABORTED.code()) {
        events.add(new Event(columns.invoked[txn], Step.INVOKE_WRITER, txn));
      }
    }
    for (int deletion : deletions) {
      int txn = columns.ranges.get(deletion).txn();
      events.add(new Event(columns.invoked[txn], Step.INVOKE_DELETION, deletion));
      if (columns.outcome[txn] == Outcome.COMMITTED.code()) {
        events.add(new Event(columns.completed[txn], Step.COMPLETE_DELETION, deletion));
      }
    }
    events.sort(Comparator.comparingLong(Event::time).thenComparing(Event::step));
    return events;
  }

  private void add(int deletion, int key) {
    if (columns.isList(key)) {
      throw new BadHistory(
          "the deleted range %s contains the list %s: only registers can be deleted"
              .formatted(columns.ranges.get(deletion).range(), columns.keys.name(key)));
    }
    if (++listed > LISTED_MAX) {
      throw new BadHistory(
          "the range deletions may remove more than "
              + LISTED_MAX
              + " keys in total: record \"invoke\" and \"complete\", or a shorter history");
    }
    keys[deletion].add(key);
  }
}
