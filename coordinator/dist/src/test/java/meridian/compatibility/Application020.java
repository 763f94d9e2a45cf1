package meridian.compatibility;

import static meridian.compatibility.Checks.check;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.PermanentException;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;

/// Checks the keys, procedures and tables that release 0.2.0 has stored. `verify` reads them, and
/// `use` calls the procedures and changes the tables.
///
/// The user ada may write `cart/` through a role, and read the table `city`.
final class Application020 {
  private static final String ROOT = "root:released-root-password";
  private static final String ADA = "ada:released-ada-password";
  private static final Options OPTIONS =
      Options.defaults()
          .withTimeout(Duration.ofSeconds(60))
          .withConnectTimeout(Duration.ofSeconds(60));
  private static String servers;

  private Application020() {}

  public static void main(String[] args) throws Exception {
    servers = args[0];
    Checks.runSteps(args, Application020::run);
  }

  private static void run(String step) throws Exception {
    try (Database db = connect(ROOT);
        Connection sql = jdbc(ROOT)) {
      switch (step) {
        case "verify" -> verify(db, sql);
        case "use" -> use(db, sql);
        default -> throw new IllegalArgumentException(step);
      }
    }
  }

  private static Database connect(String user) {
    return Meridian.connect("meridian://" + user + "@" + servers, OPTIONS);
  }

  private static Connection jdbc(String user) throws SQLException {
    return DriverManager.getConnection("jdbc:meridian://" + user + "@" + servers);
  }

  private static Key key(int i) {
    return Key.utf8("item/" + (char) ('a' + i % 26) + i);
  }

  private static Object[] row(int i) {
    return new Object[] {
      1 + i % 3,
      (long) i,
      BigDecimal.valueOf(i * 7L, 2),
      i % 9 == 0 ? null : LocalDate.of(2020, 1, 1).plusDays(i),
      OffsetDateTime.of(2024, 2, 29, 12, 0, 0, 0, ZoneOffset.UTC).plusMinutes(i),
      new UUID(i, -i),
      i / -8.0 + 1,
      new byte[] {0, (byte) i}
    };
  }

  private static void verify(Database db, Connection sql) throws Exception {
    var found = new HashMap<Key, Value>();
    for (var page : db.scan(KeyRange.prefix(Key.utf8("item/"))).pages()) {
      page.forEach(row -> found.put(row.key(), row.value()));
    }
    check(found.size() == 901, "rows: " + found.size() + " of 901");
    for (int i = 0; i < 900; i++) {
      check(Value.utf8("value " + i).equals(found.get(key(i))), "value of " + key(i));
    }
    check(
        counter(db, "item/count") == 36
            && counter(db, "a/count") == 18
            && counter(db, "z/count") == -18,
        "what programs have counted");
    check(db.procedures().list().size() == 2, "both versions of the procedure");
    try (Statement s = sql.createStatement();
        ResultSet r =
            s.executeQuery(
                "select city, n, price, happened, moment, token, ratio, bytes, paid from visit order by n")) {
      for (int i = 0; i < 900; i++) {
        check(r.next(), "visit " + i);
        Object[] is = {
          r.getInt(1),
          r.getLong(2),
          r.getBigDecimal(3),
          r.getObject(4, LocalDate.class),
          r.getObject(5, OffsetDateTime.class).withOffsetSameInstant(ZoneOffset.UTC),
          r.getObject(6, UUID.class),
          r.getDouble(7),
          r.getBytes(8)
        };
        check(
            Arrays.deepEquals(row(i), is) && r.getBoolean(9),
            "visit " + i + " is " + Arrays.deepToString(is));
      }
      check(!r.next(), "no more visits");
    }
    check(
        one(sql, "select n from visit where happened = date '2020-01-11'").equals("10"),
        "by the index");
    check(one(sql, "select total from sums where name = '台北'").equals("9460.50"), "the view");
    check(
        one(sql, "select country from city where name = 'Zoë''s'").equals("none"),
        "the added column");
    SqlAnswers.checkTables(new SqlSession(sql));
    try (Database ada = connect(ADA);
        Connection adaSql = jdbc(ADA)) {
      ada.get(Key.utf8("cart/1"));
      check(one(adaSql, "select count(*) from city").equals("3"), "a granted table");
      refused(() -> ada.get(key(1)), "a key that ada has no right to");
      refused(() -> one(adaSql, "select count(*) from visit"), "a table that ada has no right to");
    }
  }

  private static void use(Database db, Connection sql) throws Exception {
    db.call("visit", 1, Map.of("page", Value.utf8("released/b")));
    check(
        db.call("visit", Map.of("page", Value.utf8("released/b"))).value().number("seen") == 3,
        "both versions of a procedure");
    db.delete(Key.utf8("released/b"));

    sql.setAutoCommit(false);
    try (Statement s = sql.createStatement()) {
      check(
          Integer.parseInt(one(sql, "insert into city(name) values ('Bruges') returning id")) > 3,
          "the identity sequence continues");
      check(Long.parseLong(one(sql, "select nextval('ticket')")) >= 100, "the sequence");
      check(
          s.executeUpdate("insert into city(name) values ('Ghent') on conflict (name) do nothing")
              == 0,
          "on conflict");
      Savepoint intact = sql.setSavepoint();
      for (String invalid :
          List.of(
              "insert into city(name) values ('Ghent')",
              "insert into visit(city, n) values (99999, 1)",
              "insert into visit(city, n, price) values (1, -1, -1)")) {
        refused(() -> s.executeUpdate(invalid), invalid);
        sql.rollback(intact);
      }
      s.executeUpdate("delete from city where name = 'Ghent'");
      check(one(sql, "select count(*) from visit").equals("600"), "a cascade");
      sql.rollback();
      sql.setAutoCommit(true);
      s.execute("create table scratch(id serial primary key, note varchar(20))");
      check(s.executeUpdate("insert into scratch(note) values ('x'), ('y')") == 2, "a new table");
      s.execute("drop table scratch");
    }
    try (ResultSet keys = sql.getMetaData().getPrimaryKeys(null, null, "visit")) {
      check(keys.next(), "the first key column");
      check(keys.next(), "the second key column");
      check(!keys.next(), "no third key column");
    }
  }

  private static long counter(Database db, String key) {
    return db.get(Key.utf8(key)).orElseThrow().asNumber().orElseThrow();
  }

  private static String one(Connection sql, String query) throws SQLException {
    try (Statement s = sql.createStatement();
        ResultSet r = s.executeQuery(query)) {
      return r.next() ? r.getString(1) : "";
    }
  }

  private static void refused(Callable<?> call, String what) throws Exception {
    try {
      call.call();
    } catch (SQLException | PermanentException expected) {
      return;
    }
    throw new AssertionError("not refused: " + what);
  }
}
