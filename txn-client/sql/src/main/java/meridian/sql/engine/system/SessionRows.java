package meridian.sql.engine.system;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.time.Interval;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SessionFacts;
import meridian.sql.engine.types.SessionServices;

/// The rows of the system tables that depend on the session or the moment.
final class SessionRows {
  /// The owner of all objects. It stands for the users who may change definitions.
  private static final String OWNER = "meridian";

  private static final int DEFAULT_DATABASE_OID = 5;
  private static final int OWNER_OID = 10;
  private static final int DATABASE_OWNER_OID = 6_171;
  private static final int USER_OID = 16_384;

  private SessionRows() {}

  /// Returns the rows of a table, unless it is not one of these.
  static Optional<List<Row>> of(String table, Context context) {
    return Optional.ofNullable(
        switch (table) {
          case "pg_roles" -> roles(SessionFacts.of(context).user());
          case "pg_database" -> databases(SessionServices.of(context).databases());
          case "pg_db_role_setting" -> defaults(context);
          case "pg_settings" -> settings(SessionFacts.of(context).settings());
          case "pg_timezone_names" -> timeZones(context.transactionTime());
          case "pg_stat_activity" -> sessions(context);
          case "pg_stat_statements" ->
              parsed(table, SessionFacts.of(context).peers().statements(), context);
          default -> null;
        });
  }

  /// Other users are not listed, because only administrators may see them.
  private static List<Row> roles(String user) {
    var oids = new TreeMap<>(Map.of(OWNER, OWNER_OID, "pg_database_owner", DATABASE_OWNER_OID));
    oids.putIfAbsent(user, USER_OID);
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

  private static List<Row> databases(Map<String, Long> numbers) {
    var rows = new ArrayList<Row>();
    new TreeMap<>(numbers)
        .forEach(
            (name, number) ->
                rows.add(
                    new Row("pg_database").set("datname", name).set("oid", databaseOid(number))));
    return rows;
  }

  private static int databaseOid(long number) {
    return number == 0 ? DEFAULT_DATABASE_OID : Oids.FIRST + (int) number;
  }

  /// Lists only those for all roles and for the roles of `pg_roles`.
  private static List<Row> defaults(Context context) {
    var oids = new HashMap<>(Map.of("", 0));
    roles(SessionFacts.of(context).user())
        .forEach(role -> oids.putIfAbsent(role.text("rolname"), role.oid()));
    var entries = new LinkedHashMap<List<Integer>, List<String>>();
    for (SessionServices.DefaultSetting one : SessionServices.of(context).defaultSettings()) {
      Integer role = oids.get(one.role());
      if (role != null) {
        entries
            .computeIfAbsent(
                List.of(one.database().map(SessionRows::databaseOid).orElse(0), role),
                _ -> new ArrayList<>())
            .add(one.entry());
      }
    }
    return entries.entrySet().stream()
        .map(
            one ->
                new Row("pg_db_role_setting")
                    .set("setdatabase", one.getKey().getFirst())
                    .set("setrole", one.getKey().getLast())
                    .set("setconfig", one.getValue()))
        .toList();
  }

  private static List<Row> sessions(Context context) {
    List<Row> rows =
        parsed("pg_stat_activity", SessionFacts.of(context).peers().sessions(), context);
    for (Row database : databases(SessionServices.of(context).databases())) {
      rows.stream()
          .filter(row -> row.text("datname").equals(database.text("datname")))
          .forEach(row -> row.set("datid", database.oid()));
    }
    return rows;
  }

  /// @param texts the text forms of each row's values, by the names of their columns
  private static List<Row> parsed(String table, List<Map<String, String>> texts, Context context) {
    var rows = new ArrayList<Row>();
    for (Map<String, String> values : texts) {
      var row = new Row(table);
      values.forEach(
          (column, text) -> {
            int position = row.relation().position(column);
            row.values()[position] =
                row.relation().columns().get(position).type().parse(text, context);
          });
      rows.add(row);
    }
    return rows;
  }

  private static List<Row> settings(Map<String, String> settings) {
    return new TreeMap<>(settings)
        .entrySet().stream()
            .map(
                one ->
                    new Row("pg_settings").set("name", one.getKey()).set("setting", one.getValue()))
            .toList();
  }

  private static List<Row> timeZones(Instant now) {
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
                        new Interval(
                            0, 0, zone.getRules().getOffset(now).getTotalSeconds() * 1_000_000L)))
        .toList();
  }
}
