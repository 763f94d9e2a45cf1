package meridian.coordinate.commit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.entry.Decision;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.node.Now;

/// A coordinator's statistics on programs and contended keys. They are for monitoring only, and
/// affect no decision.
public final class ContentionStats {
  private static final long PERIOD_MICROS = 60_000_000;

  /// The number of keys tracked per period. A new key replaces the rarest one and inherits its
  /// count, so any key with more than `1 / KEYS_MAX` of the waits is tracked (Metwally et al.,
  /// "Efficient Computation of Frequent and Top-k Elements in Data Streams", ICDT 2005).
  static final int KEYS_MAX = 100;

  private static final int SHOWN_MAX = 20;

  /// Program counters since the coordinator started.
  ///
  /// @param ended programs that ran
  /// @param batches transactions sent, each with one or more programs
  /// @param refused batches that were refused, whose programs are retried
  /// @param waited programs that were queued here behind others
  /// @param handedOn programs forwarded to another server for sequencing
  public record ProgramCounts(long ended, long batches, long refused, long waited, long handedOn) {}

  /// A key, and the approximate number of waits and retries that it caused in the last one to two
  /// minutes.
  public record ContendedKey(Key key, long times) {}

  private long ended;
  private long batches;
  private long refused;
  private long waited;
  private long handedOn;

  private Map<Key, Long> currentPeriod = new TreeMap<>();
  private Map<Key, Long> previousPeriod = new TreeMap<>();
  private long periodMicros = Long.MIN_VALUE / 2;

  public void ended() {
    ended++;
  }

  public void sent() {
    batches++;
  }

  public void refused() {
    refused++;
  }

  public void handedOn() {
    handedOn++;
  }

  public void waited() {
    waited++;
  }

  /// Counts the conflicting key if a transaction was aborted by contention.
  public void decided(Decision decision, Now now) {
    if (decision instanceof Decision.Abort(var reason)
        && (reason.kind().isOvertaken()
            || reason.holder().isPresent()
            || reason.kind() == AbortReason.Kind.LOCK_CONFLICT)) {
      reason.key().ifPresent(key -> wanted(key, now));
    }
  }

  /// Counts a wait or conflict on a key.
  public void wanted(Key key, Now now) {
    rotatePeriod(now);
    long times = currentPeriod.getOrDefault(key, 0L);
    if (times == 0 && currentPeriod.size() >= KEYS_MAX) {
      var rarest =
          currentPeriod.entrySet().stream().min(Map.Entry.comparingByValue()).orElseThrow();
      times = rarest.getValue();
      currentPeriod.remove(rarest.getKey());
    }
    currentPeriod.put(key, times + 1);
  }

  private void rotatePeriod(Now now) {
    long age = now.monotonicMicros() - periodMicros;
    if (age >= PERIOD_MICROS) {
      previousPeriod = age < 2 * PERIOD_MICROS ? currentPeriod : new TreeMap<>();
      currentPeriod = new TreeMap<>();
      periodMicros = now.monotonicMicros();
    }
  }

  public void tick(Now now) {
    rotatePeriod(now);
  }

  public ProgramCounts programs() {
    return new ProgramCounts(ended, batches, refused, waited, handedOn);
  }

  /// Returns the most contended keys, in descending order of their counts.
  public List<ContendedKey> wanted() {
    Map<Key, Long> all = new TreeMap<>(previousPeriod);
    currentPeriod.forEach((key, times) -> all.merge(key, times, Long::sum));
    List<ContendedKey> sorted = new ArrayList<>();
    all.forEach((key, times) -> sorted.add(new ContendedKey(key, times)));
    sorted.sort(Comparator.comparingLong(ContendedKey::times).reversed());
    return List.copyOf(sorted.subList(0, Math.min(sorted.size(), SHOWN_MAX)));
  }
}
