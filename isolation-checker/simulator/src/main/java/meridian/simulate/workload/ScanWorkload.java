package meridian.simulate.workload;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.simulate.kernel.SeededRandom;
import meridian.txn.Entry;

/// A workload that runs long scans against inserts and deletes, to detect phantoms.
///
/// Two tables span all shards. In the first, writers count rows and then insert one, and every scan
/// is recorded in the history. In the second, each writer deletes one row and inserts another, so
/// every scan must find the same count. The transactions of [ListingWorkload] run beside them.
final class ScanWorkload implements Workload {
  private static final int GROUPS = 3;
  private static final int ROWS = 12;
  private static final int LIMIT_MAX = 8;

  private final ListingWorkload listings = new ListingWorkload();
  private long inserted;

  /// The last row number used in the second table. The initial rows have fixed numbers, so that
  /// retrying the setup after an unknown outcome adds no rows.
  private long moved = GROUPS * ROWS;

  private Optional<String> complaint = Optional.empty();

  @Override
  public String name() {
    return "scans";
  }

  /// Returns a key at a pseudo-random position in the group, so that new rows fall between old
  /// ones.
  private static Key row(String table, int group, long number) {
    char first = (char) ('a' + group * 9);
    String place = Long.toString(new SeededRandom(number).between(36 * 36, 36 * 36 * 36 - 1), 36);
    return Key.utf8(first + table + "/" + place + "/" + number);
  }

  private static KeyRange rows(String table, int group) {
    return KeyRange.prefix(Key.utf8((char) ('a' + group * 9) + table + "/"));
  }

  @Override
  public List<Script> setup() {
    return List.of(
        tx -> {
          for (int group = 0; group < GROUPS; group++) {
            for (int i = 0; i < ROWS; i++) {
              tx.putUnrecorded(row("=moving", group, group * ROWS + i), Value.utf8("first"));
            }
          }
          tx.commit();
        });
  }

  @Override
  public Script next(SeededRandom chance) {
    int group = (int) chance.between(0, GROUPS - 1);
    return switch ((int) chance.between(0, 7)) {
      case 0 -> insert(group, (int) chance.between(0, GROUPS - 1));
      case 1 -> move(group, chance.nextLong());
      case 2 -> countMoving();
      case 3 -> readSome(group, (int) chance.between(1, LIMIT_MAX), chance.flip());
      case 4 -> readAll();
      default -> listings.next(chance);
    };
  }

  /// Scans one group and inserts into another. Two such transactions can form a write skew.
  private Script insert(int read, int write) {
    return tx ->
        tx.scan(
            rows("=growing", read),
            0,
            false,
            rows -> {
              tx.write(
                  row("=growing", write, ++inserted), "after " + rows.size() + " #" + inserted);
              tx.commit();
            });
  }

  private static Script readSome(int group, int limit, boolean reverse) {
    return new Script() {
      @Override
      public void run(RecordingTransaction tx) {
        tx.scan(rows("=growing", group), limit, reverse, rows -> tx.commit());
      }

      @Override
      public boolean isSingleRead() {
        return true;
      }
    };
  }

  private static Script readAll() {
    return new Script() {
      @Override
      public void run(RecordingTransaction tx) {
        read(tx, 0);
      }

      @Override
      public boolean isReadOnly() {
        return true;
      }

      private void read(RecordingTransaction tx, int group) {
        if (group == GROUPS) {
          tx.commit();
        } else {
          tx.scan(rows("=growing", group), 0, group == 1, rows -> read(tx, group + 1));
        }
      }
    };
  }

  private Script move(int group, long seed) {
    return tx ->
        tx.readUnrecorded(
            rows("=moving", group),
            rows -> {
              if (!rows.isEmpty()) {
                tx.deleteUnrecorded(new SeededRandom(seed).pick(rows).key());
                tx.putUnrecorded(row("=moving", group, ++moved), Value.utf8("moved"));
              }
              tx.commit();
            });
  }

  private Script countMoving() {
    return new Script() {
      private final TreeMap<Integer, Integer> counts = new TreeMap<>();

      @Override
      public void run(RecordingTransaction tx) {
        counts.clear();
        count(tx, 0);
      }

      @Override
      public boolean isReadOnly() {
        return true;
      }

      private void count(RecordingTransaction tx, int group) {
        if (group == GROUPS) {
          tx.commit();
        } else {
          tx.readUnrecorded(
              rows("=moving", group),
              (List<Entry> found) -> {
                counts.put(group, found.size());
                count(tx, group + 1);
              });
        }
      }

      @Override
      public void committed() {
        if (complaint.isEmpty() && counts.values().stream().anyMatch(count -> count != ROWS)) {
          complaint = Optional.of("a scan found " + counts + " rows instead of " + ROWS + " each");
        }
      }
    };
  }

  @Override
  public List<Script> finish() {
    return List.of(readAll(), countMoving());
  }

  @Override
  public Optional<String> violation() {
    return complaint.or(listings::violation);
  }
}
