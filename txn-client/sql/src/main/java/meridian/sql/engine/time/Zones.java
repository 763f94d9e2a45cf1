package meridian.sql.engine.time;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Finds time zones by the three kinds of names that PostgreSQL accepts, in any letter case: names
/// of the IANA database, abbreviations, and POSIX specifications such as `UTC+3`, whose offset
/// counts westwards. Offsets are otherwise in seconds east of Greenwich.
public final class Zones {
  /// A name that stands for one offset all year, even if it is the name of a summer time.
  record Abbreviation(int offsetSeconds, boolean summer) {}

  /// Each line has an offset and its abbreviations. A star marks summer times.
  private static final String ABBREVIATION_TABLE =
      """
      -10:00 hst taht
      -09:30 mart
      -09:00 akst gamt
      -08:00 pst akdt*
      -07:00 mst pdt*
      -06:00 cst galt mdt*
      -05:00 est act cot pet cdt*
      -04:00 ast amt bot edt*
      -03:30 nst nft
      -03:00 bra brt gft pmst uyt wgt adt* clst* pyst*
      -02:30 ndt*
      -02:00 fnt brst* pmdt* uyst* wgst*
      -01:00 azot egt fnst*
      +00:00 utc gmt uct ut z zulu wet azost* egst*
      +01:00 cet met mez wat bst* wetdst*
      +02:00 eet ist sast bdst* cest* cetdst* mest* mesz* metdst*
      +03:00 eat fet eest* eetdst* idt*
      +03:30 irt
      +04:00 mut ret sct msd*
      +04:30 aft
      +05:00 mvt pkt tft tjt uzt must*
      +05:45 npt
      +06:00 almt bdt btt xjt kgst* pkst* uzst*
      +06:30 mmt
      +07:00 cxt ict wast almst*
      +08:00 awst bnt bort cct hkt myt pht wadt*
      +08:45 acwst
      +09:00 jayt jst kst pwt awsst* ulast* wdt*
      +09:30 acst cast
      +10:00 aest chut ddut ligt mpt pgt trut yapt kdt*
      +10:30 lhst acdt* acsst* cadt* sadt*
      +11:00 pont vut aedt* aesst*
      +12:00 fjt gilt mht nzst nzt tvt wakt wft
      +12:45 chast
      +13:00 tot fjst* nzdt*
      +13:45 chadt*
      """;

  /// Abbreviations whose offset depends on the date in a way that `java.time` does not record.
  private static final Set<String> CHANGING =
      Set.of(
          """
          amst anast anat arst art azst azt ckt clt davt easst east fkst fkt gest get gyt iot \
          irkst irkt kgt kost krast krat lhdt lint lkt magst magt mawt msk novst novt nut omsst \
          omst petst pett pyt sgt tkt tmt ulat vet vlast vlat volt yakst yakt yekst yekt\
          """
              .split(" "));

  private static final Pattern POSIX =
      Pattern.compile(
          "(?:<[^>]*+>|(?!<)[^-+,\\d]*+)([-+]?)(\\d{1,9}+)(?::(\\d{1,9}+)(?::(\\d{1,9}+))?)?(.*)",
          Pattern.DOTALL);

  private static final Map<String, Abbreviation> ABBREVIATIONS = abbreviations();
  private static final Map<String, String> NAMES = names();

  private Zones() {}

  /// Returns the zone of `AT TIME ZONE`, for which `CET` is an abbreviation without summer time.
  public static ZoneId of(String name) {
    return abbreviation(name.toLowerCase(Locale.ROOT))
        .<ZoneId>map(abbreviation -> ZoneOffset.ofTotalSeconds(abbreviation.offsetSeconds()))
        .or(() -> named(name))
        .orElseThrow(() -> TimeErrors.unknownZone(name));
  }

  /// Returns the zone that lies `offset` east of Greenwich.
  public static ZoneId of(Interval offset) {
    if (offset.months() != 0 || offset.days() != 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "interval time zone \"%s\" must not include months or days", offset);
    }
    return fixed(offset.micros() / Micros.SECOND);
  }

  /// Returns the zone of `make_timestamptz`, for which a number is an offset to the east.
  public static ZoneId ofNameOrOffset(String name) {
    if (name.matches("\\d.*")) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "numeric time zones must have \"-\" or \"+\" as first character");
    }
    try {
      return fixed(new Digits(name).offsetSeconds());
    } catch (BadInput bad) {
      if (bad == BadInput.ZONE_OFFSET) {
        throw SqlState.INVALID_PARAMETER_VALUE.error("numeric time zone \"%s\" out of range", name);
      }
      return of(name);
    }
  }

  /// Finds a zone by its IANA name or POSIX specification, as the setting `TimeZone` does.
  public static Optional<ZoneId> named(String name) {
    String id = NAMES.get(name.toLowerCase(Locale.ROOT).replaceFirst("^posix/", ""));
    return id != null ? Optional.of(ZoneId.of(id)) : posix(name);
  }

  private static Optional<ZoneId> posix(String name) {
    Matcher parts = POSIX.matcher(name);
    if (name.startsWith(":") || !parts.matches()) {
      return Optional.empty();
    }
    long hours = Long.parseLong(parts.group(2));
    long minutes = parts.group(3) == null ? 0 : Long.parseLong(parts.group(3));
    long seconds = parts.group(4) == null ? 0 : Long.parseLong(parts.group(4));
    String rest = parts.group(5);
    if (hours >= 7 * 24 || minutes > 59 || seconds > 60 || rest.matches("(?s)[-+,].*")) {
      return Optional.empty();
    }
    if (!rest.isEmpty()) {
      throw SqlError.unsupported(
          "the POSIX time zone \"" + name + "\" with summer time",
          "write a name such as Europe/Berlin");
    }
    long west = hours * 3600 + minutes * 60 + seconds;
    return Optional.of(fixed(parts.group(1).equals("-") ? west : -west));
  }

  static ZoneOffset fixed(long seconds) {
    if (Math.abs(seconds) > ZoneOffset.MAX.getTotalSeconds()) {
      throw SqlError.unsupported("a time zone over 18 hours from UTC", "add an interval instead");
    }
    return ZoneOffset.ofTotalSeconds((int) seconds);
  }

  static Optional<Abbreviation> abbreviation(String lowerCase) {
    if (CHANGING.contains(lowerCase)) {
      throw SqlError.unsupported(
          "the time zone abbreviation " + lowerCase.toUpperCase(Locale.ROOT),
          "write an offset, or a name such as Europe/Moscow");
    }
    return Optional.ofNullable(ABBREVIATIONS.get(lowerCase));
  }

  /// Returns the offset of `zone` at a finite instant.
  public static int offsetAt(ZoneId zone, Timestamp instant) {
    if (zone instanceof ZoneOffset fixed) {
      return fixed.getTotalSeconds();
    }
    return ZoneHistories.rulesOf(zone)
        .getOffset(Instant.ofEpochSecond(unixSeconds(instant.micros())))
        .getTotalSeconds();
  }

  /// Returns the offset of a local time. If the zone skips or repeats that time, this is the
  /// smaller offset, which gives the later instant.
  static int offsetOfLocal(ZoneId zone, long localMicros) {
    if (zone instanceof ZoneOffset fixed) {
      return fixed.getTotalSeconds();
    }
    ZoneRules rules = ZoneHistories.rulesOf(zone);
    var local = LocalDateTime.ofEpochSecond(unixSeconds(localMicros), 0, ZoneOffset.UTC);
    ZoneOffsetTransition change = rules.getTransition(local);
    if (change == null) {
      return rules.getOffset(local).getTotalSeconds();
    }
    return (change.isGap() ? change.getOffsetBefore() : change.getOffsetAfter()).getTotalSeconds();
  }

  private static long unixSeconds(long micros) {
    return Math.floorDiv(micros, Micros.SECOND) + Timestamp.UNIX_SECONDS;
  }

  private static Map<String, Abbreviation> abbreviations() {
    var table = new HashMap<String, Abbreviation>();
    for (String line : ABBREVIATION_TABLE.lines().toList()) {
      String[] words = line.split(" ", -1);
      int offset = ZoneOffset.of(words[0]).getTotalSeconds();
      for (int i = 1; i < words.length; i++) {
        table.put(words[i].replace("*", ""), new Abbreviation(offset, words[i].endsWith("*")));
      }
    }
    return Map.copyOf(table);
  }

  private static Map<String, String> names() {
    // The JDK omits these names of the IANA database, and adds those that begin with SystemV.
    var names =
        new HashMap<>(
            Map.of("est", "-05:00", "mst", "-07:00", "hst", "-10:00", "roc", "Asia/Taipei"));
    for (String id : ZoneId.getAvailableZoneIds()) {
      if (!id.startsWith("SystemV/")) {
        names.put(id.toLowerCase(Locale.ROOT), id);
      }
    }
    return Map.copyOf(names);
  }
}
