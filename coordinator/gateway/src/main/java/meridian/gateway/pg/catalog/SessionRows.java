package meridian.gateway.pg.catalog;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import meridian.sql.bind.SessionFacts;
import meridian.sql.types.IntervalValue;

/// The rows that depend on the connection or the moment.
record SessionRows(SessionFacts session) {
  /// The owner of all objects. It stands for the users who may change definitions.
  static final String OWNER = "meridian";

  private static final int OWNER_OID = 10;
  private static final int DATABASE_OWNER_OID = 6_171;
  private static final int USER_OID = 16_384;

  Optional<Supplier<List<Row>>> of(String relation) {
    return Optional.ofNullable(
        switch (relation) {
          case "pg_roles" -> this::roles;
          case "pg_settings" -> this::settings;
          case "pg_timezone_names" -> SessionRows::timeZones;
          case "pg_stat_activity" -> ActivityFunctions::sessions;
          case "pg_stat_statements" -> ActivityFunctions::statements;
          default -> null;
        });
  }

  /// Other users are not listed, because only administrators may see them.
  List<Row> roles() {
    var oids = new TreeMap<>(Map.of(OWNER, OWNER_OID, "pg_database_owner", DATABASE_OWNER_OID));
    oids.putIfAbsent(session.user(), USER_OID);
    // Tools list the schemas of users by a join with pg_user, so the owner must appear there.
    return oids.entrySet().stream()
        .map(
            role ->
                new Row("pg_roles")
                    .set("rolname", role.getKey())
                    .set("oid", role.getValue())
                    .set("rolcanlogin", role.getValue() != DATABASE_OWNER_OID))
        .toList();
  }

  private List<Row> settings() {
    return new TreeMap<>(session.settings())
        .entrySet().stream()
            .map(
                one ->
                    new Row("pg_settings").set("name", one.getKey()).set("setting", one.getValue()))
            .toList();
  }

  private static List<Row> timeZones() {
    Instant now = Instant.now();
    var abbreviation = DateTimeFormatter.ofPattern("z", Locale.US);
    return ZoneId.getAvailableZoneIds().stream()
        .sorted()
        .map(ZoneId::of)
        .map(
            zone ->
                new Row("pg_timezone_names")
                    .set("name", zone.getId())
                    .set("abbrev", abbreviation.format(now.atZone(zone)))
                    .set("is_dst", zone.getRules().isDaylightSavings(now))
                    .set(
                        "utc_offset",
                        new IntervalValue(
                                0,
                                0,
                                BigDecimal.valueOf(
                                    zone.getRules().getOffset(now).getTotalSeconds()))
                            .toString()))
        .toList();
  }
}
