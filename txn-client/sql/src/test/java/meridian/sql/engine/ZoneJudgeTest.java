package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.sql.Local;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the offsets of all time zones with PostgreSQL's, on both sides of each change of their
/// clocks. With `-Dengine.record=true` it first writes `zone-histories.txt`, which takes effect
/// with the next build.
@Tag("slow")
class ZoneJudgeTest {
  /// The files from which Debian's PostgreSQL reads its zones.
  private static final Path DATABASE = Path.of("/usr/share/zoneinfo");

  private static final Path HISTORIES =
      Path.of("src/main/resources/meridian/sql/engine/time/zone-histories.txt");

  /// Later years depend on the versions of the two databases.
  private static final long END = Instant.parse("1998-01-01T00:00:00Z").getEpochSecond();

  private static final long START = Instant.parse("1800-01-01T00:00:00Z").getEpochSecond();

  @Test
  void everyZoneHasTheHistoryOfPostgres() throws IOException, SQLException {
    List<String> zones =
        ZoneId.getAvailableZoneIds().stream()
            .filter(zone -> Files.isRegularFile(DATABASE.resolve(zone)))
            .sorted()
            .toList();
    assumeTrue(!zones.isEmpty(), "there is no time zone database");
    if (Resources.IS_RECORDING) {
      record(zones);
    }
    var different = new ArrayList<String>();
    try (var oracle = new Oracle();
        var store = new Local(100);
        var session = new Client(store.database())) {
      for (String zone : zones) {
        // The prefix keeps a name such as CET from being read as an abbreviation.
        String query =
            "SELECT string_agg(concat(t AT TIME ZONE z, t AT TIME ZONE 'UTC' AT TIME ZONE z), ' ' ORDER BY t) FROM (SELECT to_timestamp(s + d) t, 'posix/%s'::text z FROM unnest('%s'::bigint[]) s, (VALUES (-1), (0)) v (d)) times"
                .formatted(zone, changes(zone).toString().replace('[', '{').replace(']', '}'));
        Outcome expected = oracle.run(query);
        assertFalse(expected.isError(), expected::toString);
        if (!session.outcome(query).agreesWith(expected)) {
          different.add(zone);
        }
      }
    }
    assertEquals(List.of(), different);
  }

  /// Returns the times at which either database changes the offset of a zone.
  private static NavigableSet<Long> changes(String zone) throws IOException {
    var times = new TreeSet<>(offsets(zone).keySet());
    ZoneId.of(zone).getRules().getTransitions().stream()
        .map(ZoneOffsetTransition::toEpochSecond)
        .forEach(times::add);
    return times.headSet(END, false);
  }

  /// Writes each zone in which the JDK differs, up to the change that ends the difference.
  private static void record(List<String> zones) throws IOException {
    var lines =
        new ArrayList<>(
            List.of(
                "-- Written by ZoneJudgeTest from the IANA time zone database, which is in the public domain."));
    for (String zone : zones) {
      NavigableMap<Long, Integer> offsets = offsets(zone);
      ZoneRules rules = ZoneId.of(zone).getRules();
      long end = START;
      for (long time : changes(zone).tailSet(START, false)) {
        if (rules.getOffset(Instant.ofEpochSecond(time - 1)).getTotalSeconds()
            != offsets.lowerEntry(time).getValue()) {
          end = time;
        }
      }
      if (end > START) {
        offsets.put(end, offsets.floorEntry(end).getValue());
        var line = new StringBuilder(zone + " " + offsets.get(START));
        offsets
            .subMap(START, false, end, true)
            .forEach((time, offset) -> line.append(" " + time + " " + offset));
        lines.add(line.toString());
      }
    }
    Files.write(HISTORIES, lines);
  }

  /// Reads the second part of a TZif file (RFC 8536), and returns each offset by its first second.
  private static NavigableMap<Long, Integer> offsets(String zone) throws IOException {
    ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(DATABASE.resolve(zone)));
    int header = 44;
    int second =
        header
            + file.getInt(20)
            + file.getInt(24)
            + 8 * file.getInt(28)
            + 5 * file.getInt(32)
            + 6 * file.getInt(36)
            + file.getInt(40);
    int count = file.getInt(second + 32);
    int times = second + header;
    int types = times + 9 * count;
    var offsets = new TreeMap<Long, Integer>();
    offsets.put(START, file.getInt(types));
    for (int i = 0; i < count; i++) {
      int type = Byte.toUnsignedInt(file.get(times + 8 * count + i));
      offsets.put(Math.max(START, file.getLong(times + 8 * i)), file.getInt(types + 6 * type));
    }
    return offsets;
  }
}
