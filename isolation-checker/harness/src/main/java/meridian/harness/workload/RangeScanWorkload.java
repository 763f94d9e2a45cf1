package meridian.harness.workload;

import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import meridian.checker.Level;

/// Bookings and queues. A client books a room only if a scan finds it empty, and takes the job that
/// a scan finds at one end of a queue.
///
/// Its invariants: no room has two bookings, and no job is taken twice.
final class RangeScanWorkload extends Workload {
  /// The number of steps before the workload moves to a new key range. Moving on limits the number
  /// of deleted keys that accumulate in any one range.
  private static final int STEPS_PER_AREA = 24;

  private static final int BOUNDARIES = 25;
  private static final int STRIDE = 7;
  private static final int ROWS_MAX = 100;
  private static final long AREAS_MAX = 999_999_999;

  /// The two key prefixes of one room or queue, such as `f~...` and `g!...`. Shards are usually
  /// split between letters, so a scan from `low` to `high` can cross a shard boundary. Later areas
  /// at the same boundary are nested inside earlier ones, so that their scans do not cover old
  /// keys.
  private record Area(String low, String high) {
    boolean has(String key) {
      return key.startsWith(low) || key.startsWith(high);
    }
  }

  private final AtomicLong steps = new AtomicLong();
  private final Set<String> taken = ConcurrentHashMap.newKeySet();

  RangeScanWorkload(RunNamespace run) {
    super(run);
  }

  @Override
  public String name() {
    return "ranges";
  }

  @Override
  public String description() {
    return "bookings and queues over ranges that span shards: phantoms and lost rows";
  }

  @Override
  public Client client(Random random) {
    return store -> {
      long number = steps.getAndIncrement() / STEPS_PER_AREA;
      Area area = area(number);
      boolean isHigh = random.nextBoolean();
      if (isRoom(number)) {
        boolean cancels = random.nextBoolean();
        if (store.transact(txn -> book(txn, area, isHigh, cancels))
            instanceof ClientOutcome.Committed(var bookings)) {
          checkRoom(bookings);
        }
      } else if (random.nextBoolean()) {
        store.transact(txn -> insert(txn, area, isHigh));
      } else if (store.transact(txn -> take(txn, area, isHigh))
          instanceof ClientOutcome.Committed(var jobs)) {
        jobs.forEach(this::checkJob);
      }
    };
  }

  private static boolean isRoom(long area) {
    return area % 2 == 0;
  }

  private Area area(long number) {
    // The first room and the first queue span the default shard boundaries at `g` and `n`.
    int letter = 'a' + (int) (('f' - 'a' + number * STRIDE) % BOUNDARIES);
    return new Area(
        String.format(Locale.ROOT, "%c~%s/%09d/", letter, run().id(), number),
        String.format(Locale.ROOT, "%c!%s/%09d/", letter + 1, run().id(), AREAS_MAX - number));
  }

  private List<String> scan(Txn txn, Area area, int limit, boolean reverse) {
    var query =
        new RangeQuery(
            area.low(),
            area.high() + "~",
            limit,
            reverse,
            key -> key.startsWith(run().id() + "/", 2));
    return txn.scan(query).keySet().stream().filter(area::has).toList();
  }

  private String insert(Txn txn, Area area, boolean isHigh) {
    long number = run().unique();
    String key = (isHigh ? area.high() : area.low()) + number;
    txn.write(key, Long.toString(number));
    return key;
  }

  /// Books a room if a scan finds it empty; otherwise optionally cancels its bookings. Returns the
  /// bookings found.
  private List<String> book(Txn txn, Area room, boolean isHigh, boolean cancels) {
    // Scan without a limit, so that the keys of other runs cannot hide a booking.
    List<String> bookings = scan(txn, room, Integer.MAX_VALUE, isHigh);
    if (bookings.isEmpty()) {
      insert(txn, room, isHigh);
    } else if (cancels) {
      bookings.forEach(txn::delete);
    }
    return bookings;
  }

  private List<String> take(Txn txn, Area queue, boolean reverse) {
    List<String> jobs = scan(txn, queue, 1, reverse);
    jobs.forEach(txn::delete);
    return jobs;
  }

  private void checkRoom(List<String> bookings) {
    if (bookings.size() > 1) {
      findings().add(Level.SERIALIZABLE, "one room has the bookings " + bookings);
    }
  }

  private void checkJob(String job) {
    if (!taken.add(job)) {
      findings().add(Level.PARALLEL_SNAPSHOT, "the job " + job + " was taken twice");
    }
  }

  /// Scans the latest room or queue at each letter boundary, so that the history includes its final
  /// contents.
  @Override
  void checkState(Store last) {
    long newest = steps.get() / STEPS_PER_AREA;
    for (long number = Math.max(0, newest - BOUNDARIES + 1); number <= newest; number++) {
      Area area = area(number);
      var keys = finalRead(last, area.low(), txn -> scan(txn, area, ROWS_MAX, false));
      if (keys.isEmpty()) {
        return;
      }
      if (isRoom(number)) {
        checkRoom(keys.get());
      }
    }
  }
}
