package meridian.sql.engine.time;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Gives zones the histories that they have in PostgreSQL. The JDK merges places whose clocks have
/// agreed since 1970, such as Amsterdam and Brussels, and takes a rule such as `EST5EDT` for a
/// city.
final class ZoneHistories {
  /// By zone, its first offset, and then each change as a Unix time and the new offset. The JDK's
  /// changes follow the last one.
  private static final Map<String, String> HISTORIES = read();

  private static final Map<String, ZoneRules> BUILT = new ConcurrentHashMap<>();

  private ZoneHistories() {}

  /// Returns the rules of any zone.
  static ZoneRules rulesOf(ZoneId zone) {
    String history = HISTORIES.get(zone.getId());
    return history == null
        ? zone.getRules()
        : BUILT.computeIfAbsent(zone.getId(), _ -> build(history.split(" ", -1), zone.getRules()));
  }

  private static ZoneRules build(String[] numbers, ZoneRules later) {
    ZoneOffset first = offset(numbers[0]);
    var changes = new ArrayList<ZoneOffsetTransition>();
    ZoneOffset before = first;
    long last = Long.MIN_VALUE;
    for (int i = 1; i < numbers.length; i += 2) {
      last = Long.parseLong(numbers[i]);
      ZoneOffset after = offset(numbers[i + 1]);
      if (!after.equals(before)) {
        changes.add(
            ZoneOffsetTransition.of(LocalDateTime.ofEpochSecond(last, 0, before), before, after));
      }
      before = after;
    }
    for (ZoneOffsetTransition change : later.getTransitions()) {
      if (change.toEpochSecond() > last) {
        changes.add(change);
      }
    }
    return ZoneRules.of(first, first, List.of(), changes, later.getTransitionRules());
  }

  private static ZoneOffset offset(String seconds) {
    return ZoneOffset.ofTotalSeconds(Integer.parseInt(seconds));
  }

  private static Map<String, String> read() {
    try (InputStream in =
        requireNonNull(ZoneHistories.class.getResourceAsStream("zone-histories.txt"))) {
      return new String(in.readAllBytes(), US_ASCII)
          .lines()
          .filter(line -> !line.startsWith("--"))
          .map(line -> line.split(" ", 2))
          .collect(Collectors.toUnmodifiableMap(parts -> parts[0], parts -> parts[1]));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
