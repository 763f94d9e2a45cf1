package meridian.sql.engine.time;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// The zones that name a rule instead of a place, such as `EST5EDT`. The JDK takes each for a city,
/// whose local history the rule does not share.
final class RuleZones {
  /// The starts and ends of summer time in the world wars, in standard time.
  private static final String US_WARS =
      """
      1918-03-31T02:00 1918-10-27T01:00 1919-03-30T02:00 1919-10-26T01:00
      1942-02-09T02:00 1945-09-30T01:00
      """;

  private static final String CENTRAL_EUROPEAN_WARS =
      """
      1916-04-30T23:00 1916-10-01T00:00 1917-04-16T02:00 1917-09-17T02:00
      1918-04-15T02:00 1918-09-16T02:00 1940-04-01T02:00 1942-11-02T02:00
      1943-03-29T02:00 1943-10-04T02:00 1944-04-03T02:00 1944-10-02T02:00
      1945-04-02T02:00 1945-09-16T02:00
      """;

  /// @param city the zone that the JDK uses instead
  /// @param model a zone whose clocks change at the same instants from the year `since` on
  private record Rule(int hours, String city, String wars, String model, int since) {
    static Rule american(int hours, String city) {
      return new Rule(hours, city, US_WARS, city, 1967);
    }

    static Rule european(int hours, String city, String wars) {
      return new Rule(hours, city, wars, "Europe/Brussels", 1977);
    }

    ZoneRules build() {
      ZoneOffset standard = ZoneOffset.ofHours(hours);
      ZoneOffset summer = ZoneOffset.ofHours(hours + 1);
      var changes = new ArrayList<ZoneOffsetTransition>();
      Stream.concat(
              wars.lines()
                  .flatMap(line -> Stream.of(line.split(" ")))
                  .map(time -> LocalDateTime.parse(time).toInstant(standard)),
              ZoneId.of(model).getRules().getTransitions().stream()
                  .filter(change -> change.getDateTimeBefore().getYear() >= since)
                  .map(ZoneOffsetTransition::getInstant))
          .forEachOrdered(
              instant -> {
                boolean starts = changes.size() % 2 == 0;
                ZoneOffset before = starts ? standard : summer;
                changes.add(
                    ZoneOffsetTransition.of(
                        LocalDateTime.ofInstant(instant, before),
                        before,
                        starts ? summer : standard));
              });
      return ZoneRules.of(
          standard, standard, List.of(), changes, ZoneId.of(city).getRules().getTransitionRules());
    }
  }

  private static final Map<String, Rule> RULES =
      Map.of(
          "EST5EDT", Rule.american(-5, "America/New_York"),
          "CST6CDT", Rule.american(-6, "America/Chicago"),
          "MST7MDT", Rule.american(-7, "America/Denver"),
          "PST8PDT", Rule.american(-8, "America/Los_Angeles"),
          "WET", Rule.european(0, "Europe/Lisbon", ""),
          "CET", Rule.european(1, "Europe/Brussels", CENTRAL_EUROPEAN_WARS),
          "MET", Rule.european(1, "Europe/Brussels", CENTRAL_EUROPEAN_WARS),
          "EET", Rule.european(2, "Europe/Athens", ""));

  private static final Map<String, ZoneRules> BUILT = new ConcurrentHashMap<>();

  private RuleZones() {}

  /// Returns the rules of any zone.
  static ZoneRules rulesOf(ZoneId zone) {
    Rule rule = RULES.get(zone.getId());
    return rule == null ? zone.getRules() : BUILT.computeIfAbsent(zone.getId(), _ -> rule.build());
  }
}
