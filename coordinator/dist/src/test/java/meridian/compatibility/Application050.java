package meridian.compatibility;

import static meridian.compatibility.Application030.ANSWERS;
import static meridian.compatibility.Application030.DIRECTORY;
import static meridian.compatibility.Application030.FAR;
import static meridian.compatibility.Application030.POSTGRES;
import static meridian.compatibility.Application030.ROOT;
import static meridian.compatibility.Application030.key;
import static meridian.compatibility.Application030.prefix;
import static meridian.compatibility.Application030.rows;
import static meridian.compatibility.Application040.as;
import static meridian.compatibility.Checks.check;
import static meridian.compatibility.StockRounds.EARLY;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.Value;

/// An application of release 0.5.0. It adds an encrypted store, splits by reference, and SQL in two
/// databases to [Application040]. The `load-*` and `record` steps wrote its stores and answers.
final class Application050 {
  /// While the answers were recorded, this gateway ran with the default conventions of 0.5.0, and
  /// the other one with PostgreSQL's.
  private static final int DEFAULT_GATEWAY = 17121;

  private static final List<String> DRIVERS = List.of("jdbc", "postgres");
  private static final List<String> DATABASES = List.of("meridian", "shop");
  private static final String[] PREFIXES = {"j_", "p_", "c_"};

  /// The users who may connect to each database. Ada has rights to single tables, bob to all of
  /// `shop`, and cy to all of the default database; dee may read the default schema.
  private static final Map<String, List<String>> USERS =
      Map.of("meridian", List.of("ada", "cy", "dee"), "shop", List.of("ada", "bob", "cy", "dee"));

  private static final int SECRETS = 600;

  /// Who asks, and how. Its text begins each of its lines in `answers.txt`.
  private record Caller(String driver, String user, String database) {
    SqlSession connect() throws Exception {
      String login = user + ":released-" + user + "-password";
      return switch (driver) {
        case "jdbc" -> SqlSession.jdbc(Application030.url(login) + "/" + database);
        case "postgres" -> Application030.postgres(POSTGRES, login, database);
        default -> Application030.postgres(DEFAULT_GATEWAY, login, database);
      };
    }

    Path sources() {
      if (!user.equals("root")) {
        return DIRECTORY.resolve("rights");
      }
      return database.equals("shop") ? DIRECTORY.resolve("shop") : DIRECTORY;
    }

    @Override
    public String toString() {
      return driver + " " + user + "@" + database;
    }
  }

  private Application050() {}

  public static void main(String[] args) throws Exception {
    Application030.runSteps(args, Application050::run);
  }

  private static void run(String step) throws Exception {
    switch (step) {
      case "load-sql" -> loadSql();
      case "record" -> record();
      case "jdbc", "postgres" -> compare(step);
      case "load-keyed-flushed" -> as("", Application050::loadKeyed);
      case "load-keyed-logged" -> as("", db -> writeSecrets(db, 2));
      case "keyed" -> as("", Application050::keyed);
      case "load-splitting" -> as("", db -> StockRounds.load(db, "splitting", 0, EARLY - 1));
      case "load-unflushed" -> as("", db -> StockRounds.load(db, "splitting", EARLY, EARLY));
      case "load-attaching" -> as("", db -> StockRounds.load(db, "attaching", 0, EARLY));
      case "splitting", "attaching" -> as("", db -> stock(db, step));
      case "upgrading" -> as(ROOT, Application050::upgrading);
      default -> Application040.run(step);
    }
    if (step.startsWith("load-")) {
      Application030.saveFacts();
    }
  }

  private static void loadSql() throws Exception {
    try (SqlSession sql = new Caller("postgres", "root", "meridian").connect()) {
      sql.run("create database shop");
      sql.run("create database dropped");
      sql.run("drop database dropped");
    }
    for (String database : DATABASES) {
      try (SqlSession sql = new Caller("postgres", "root", database).connect()) {
        sql.run("create tablespace east with (regions = 'oregon', survive = 'none')");
        if (database.equals("meridian")) {
          sql.run("create tablespace west with (regions = 'oregon', survive = 'none')");
        }
      }
      List<String> drivers = List.of("jdbc", "default gateway", "postgres");
      for (int i = 0; i < drivers.size(); i++) {
        var caller = new Caller(drivers.get(i), "root", database);
        try (SqlSession sql = caller.connect()) {
          SqlAnswers.define(sql, caller.sources(), PREFIXES[i]);
        }
      }
    }
    try (SqlSession shop = new Caller("postgres", "root", "shop").connect();
        SqlSession sql = new Caller("jdbc", "root", "meridian").connect()) {
      shop.run("grant all on database shop to bob");
      sql.run("grant all on database meridian to cy");
      sql.run("grant select on schema main to dee");
    }
  }

  private static List<Caller> callers(String driver) {
    var callers = new ArrayList<Caller>();
    for (String database : DATABASES) {
      callers.add(new Caller(driver, "root", database));
      if (driver.equals("postgres")) {
        USERS.get(database).forEach(user -> callers.add(new Caller(driver, user, database)));
      }
    }
    return callers;
  }

  private static void record() throws Exception {
    var lines = new ArrayList<String>();
    for (String driver : DRIVERS) {
      for (Caller caller : callers(driver)) {
        String[] prefixes = caller.user().equals("root") ? PREFIXES : new String[] {"c_"};
        try (SqlSession sql = caller.connect()) {
          lines.addAll(SqlAnswers.record(sql, caller.toString(), caller.sources(), prefixes));
        }
      }
    }
    Files.write(ANSWERS, lines);
  }

  private static void compare(String driver) throws Exception {
    for (Caller caller : callers(driver)) {
      try (SqlSession sql = caller.connect()) {
        if (driver.equals("jdbc")) {
          SqlAnswers.convert(sql);
        }
        var recorded = new Caller("postgres", caller.user(), caller.database());
        SqlAnswers.compare(sql, recorded.toString(), ANSWERS);
        if (caller.user().equals("root")) {
          SqlAnswers.checkTables(sql);
        }
      }
    }
  }

  /// Ciphertext does not compress, so this store has little data. Its default database is renamed.
  private static void loadKeyed(Database db) throws Exception {
    try (SqlSession sql = Application030.jdbc("")) {
      sql.run("create table vault(id int primary key, note text unique)");
      sql.run("insert into vault values (1, 'sealed')");
      sql.run("alter database postgres rename to bank");
    }
    for (int round = 0; round < 2; round++) {
      writeSecrets(db, round);
      Thread.sleep(2_500); // for a flush
    }
  }

  private static void writeSecrets(Database db, int round) {
    var batch = new Batch();
    secrets(round).forEach((key, value) -> batch.putUntil(key, value, FAR));
    db.batch(batch.delete(key("secret/" + (round + 6))));
  }

  /// Each round overwrites fewer keys, and never those that an earlier one has deleted.
  private static Map<Key, Value> secrets(int round) {
    var secrets = new HashMap<Key, Value>();
    for (int i = 0; i < SECRETS; i += 1 + 4 * round) {
      secrets.put(key("secret/" + i), Value.utf8(i + " in round " + round));
    }
    secrets.put(key("secret/large" + round), StockRounds.large("secret", 9_000));
    secrets.remove(key("secret/" + (round + 6)));
    return secrets;
  }

  private static void keyed(Database db) throws Exception {
    var expected = new HashMap<Key, Value>();
    for (int round = 0; round <= 2; round++) {
      expected.putAll(secrets(round));
      expected.remove(key("secret/" + (round + 6)));
    }
    check(rows(db, prefix("secret/")).equals(expected), "the encrypted keys");
    check(
        db.lifetime(key("secret/1")).equals(Optional.of(new Lifetime.Deadline(FAR))),
        "an encrypted deadline");
    try (SqlSession sql = SqlSession.jdbc(Application030.url("") + "/bank")) {
      check(
          SqlAnswers.answer(sql, "select * from vault").equals("id | note || 1 | sealed"),
          "a table of the renamed default database");
    }
    Application040.use(db);
  }

  private static void stock(Database db, String store) {
    StockRounds.verify(db, EARLY);
    StockRounds.history(db, store, EARLY);
    Application040.use(db);
  }

  private static void upgrading(Database db) throws Exception {
    stock(db, "upgrading");
    try (SqlSession sql = Application030.jdbc(ROOT)) {
      check(sql.run("select * from j_city").size() == 5, "a table of the previous release");
      SqlAnswers.checkTables(sql);
    }
  }
}
