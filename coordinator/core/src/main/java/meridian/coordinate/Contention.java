package meridian.coordinate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.log.Decision;
import meridian.model.Key;
import meridian.node.Now;

/// How programs got on at a coordinator, and which keys were wanted by several at once, for people:
/// nothing is decided by it.
public final class Contention {
  private static final long PERIOD_MICROS = 60_000_000;

  /// So many keys are counted in a period. When another one comes, it takes the place and the count
  /// of the rarest, so that whatever was in one of so many waits is among them (Metwally et al.,
  /// "Efficient Computation of Frequent and Top-k Elements in Data Streams", ICDT 2005).
  static final int KEYS_MAX = 100;

  private static final int SHOWN_MAX = 20;

  /// What a coordinator has counted since it started.
  ///
  /// @param ended programs that were run
  /// @param batches transactions that programs went as, each of one or more
  /// @param refused those among them that were refused, and whose programs went again
  /// @param waited programs that waited here for others before they went
  /// @param handedOn programs that another server was asked to put in order
  public record Programs(long ended, long batches, long refused, long waited, long handedOn) {}

  /// A key and about how often somebody waited for it, or had to begin again because of it, within
  /// the last minute or two.
  public record Wanted(Key key, long times) {}

  private long ended;
  private long batches;
  private long refused;
  private long waited;
  private long handedOn;

  private Map<Key, Long> lately = new TreeMap<>();
  private Map<Key, Long> before = new TreeMap<>();
  private long periodMicros = Long.MIN_VALUE / 2;

  void ended() {
    ended++;
  }

  void sent() {
    batches++;
  }

  void refused() {
    refused++;
  }

  void handedOn() {
    handedOn++;
  }

  void waited() {
    waited++;
  }

  /// A transaction was decided, perhaps against because of others that wanted a key.
  void decided(Decision decision, Now now) {
    if (decision instanceof Decision.Abort(var reason)
        && (reason.kind().isOvertaken() || reason.holder().isPresent())) {
      reason.key().ifPresent(key -> wanted(key, now));
    }
  }

  /// Somebody waits for a key.
  void wanted(Key key, Now now) {
    turnOver(now);
    long times = lately.getOrDefault(key, 0L);
    if (times == 0 && lately.size() >= KEYS_MAX) {
      var rarest = lately.entrySet().stream().min(Map.Entry.comparingByValue()).orElseThrow();
      times = rarest.getValue();
      lately.remove(rarest.getKey());
    }
    lately.put(key, times + 1);
  }

  private void turnOver(Now now) {
    long age = now.monotonicMicros() - periodMicros;
    if (age >= PERIOD_MICROS) {
      before = age < 2 * PERIOD_MICROS ? lately : new TreeMap<>();
      lately = new TreeMap<>();
      periodMicros = now.monotonicMicros();
    }
  }

  void tick(Now now) {
    turnOver(now);
  }

  public Programs programs() {
    return new Programs(ended, batches, refused, waited, handedOn);
  }

  /// The keys that were wanted most, the most wanted first.
  public List<Wanted> wanted() {
    Map<Key, Long> all = new TreeMap<>(before);
    lately.forEach((key, times) -> all.merge(key, times, Long::sum));
    List<Wanted> sorted = new ArrayList<>();
    all.forEach((key, times) -> sorted.add(new Wanted(key, times)));
    sorted.sort(Comparator.comparingLong(Wanted::times).reversed());
    return List.copyOf(sorted.subList(0, Math.min(sorted.size(), SHOWN_MAX)));
  }
}
