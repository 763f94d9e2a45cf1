package meridian.compatibility;

import static meridian.compatibility.Application030.ADA;
import static meridian.compatibility.Application030.ROOT;
import static meridian.compatibility.Application030.connect;
import static meridian.compatibility.Application030.facts;
import static meridian.compatibility.Application030.key;
import static meridian.compatibility.Application030.prefix;
import static meridian.compatibility.Application030.rows;
import static meridian.compatibility.Checks.check;
import static meridian.compatibility.StockRounds.EARLY;
import static meridian.compatibility.StockRounds.LAST;
import static meridian.compatibility.StockRounds.RUNS;
import static meridian.compatibility.StockRounds.large;
import static meridian.compatibility.StockRounds.load;
import static meridian.compatibility.StockRounds.timestamp;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.model.ClusterEpoch;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.model.Value;

/// An application of release 0.4.0. It adds [StockRounds] to [Application030]: a step that both
/// have runs here first. The `load-*` steps wrote its stores.
final class Application040 {
  private static final int WIDE_KEYS = 64;
  private static final Duration BRIEF = Duration.ofMinutes(15);

  interface Step {
    void run(Database db) throws Exception;
  }

  private Application040() {}

  public static void main(String[] args) throws Exception {
    Application030.runSteps(args, Application040::run);
  }

  static void run(String step) throws Exception {
    switch (step) {
      case "load-first" -> extend(step, db -> load(db, "store", 0, 0));
      case "load-second" -> extend(step, db -> loadWithAuthor(db, 1, 1, "cart/signed"));
      case "load-third" -> extend(step, db -> load(db, "store", 2, EARLY));
      case "load-runs" -> as(ROOT, Application040::loadRuns);
      case "load-last" ->
          extend(step, db -> loadWithAuthor(db, RUNS + 1, LAST, "cart/signed-last"));
      case "load-before-recovery" -> as("", db -> load(db, "recovered", 0, EARLY - 1));
      case "load-recovered" -> as("", Application040::loadRecovered);
      case "load-upgrading" -> as(ROOT, db -> load(db, "upgrading", 0, EARLY));
      case "verify" -> extend(step, Application040::verify);
      case "history" -> extend(step, Application040::history);
      case "use" -> extend(step, Application040::use);
      case "restored" -> as(ROOT, Application040::restored);
      case "recovered" -> as("", Application040::recovered);
      case "splitting" -> as("", Application040::splitting);
      case "upgrading" -> as(ROOT, Application040::upgrading);
      default -> Application030.run(step);
    }
    if (step.startsWith("load-")) {
      Application030.saveFacts();
    }
  }

  private static void extend(String step, Step addition) throws Exception {
    as(ROOT, addition);
    Application030.run(step);
  }

  static void as(String user, Step step) throws Exception {
    try (Database db = connect(user)) {
      step.run(db);
    }
  }

  private static void loadWithAuthor(Database db, int first, int last, String key)
      throws Exception {
    load(db, "store", first, last);
    as(ADA, ada -> ada.put(key(key), Value.EMPTY));
  }

  private static void loadRuns(Database db) throws Exception {
    db.put(key("tenant/leased"), Value.EMPTY, db.leases().grant(BRIEF));
    Timestamp written = db.put(key("tenant/brief"), Value.EMPTY, BRIEF);
    facts.setProperty("due", "" + written.plusMillis(BRIEF.toMillis()).packed());
    load(db, "store", EARLY + 1, RUNS);
    Application030.saveFacts();
    Runtime.getRuntime().halt(0); // closing would revoke the lease
  }

  private static void loadRecovered(Database db) throws Exception {
    load(db, "recovered", EARLY, EARLY);
    facts.setProperty("epoch", text(db.epoch()));
  }

  private static Value wide(int i) {
    return large("wide " + i, 1 << 19);
  }

  private static void verify(Database db) throws Exception {
    StockRounds.verify(db, LAST);
    expiry(db);
  }

  /// Once the servers' clocks have passed them, a stored deadline and a stored lease must take
  /// effect.
  private static void expiry(Database db) throws Exception {
    if (db.now().isBefore(timestamp("due"))) {
      return;
    }
    for (int i = 0; i < 600 && !rows(db, prefix("tenant/")).isEmpty(); i++) {
      Thread.sleep(200);
    }
    check(
        rows(db, prefix("tenant/")).isEmpty(),
        "overdue keys remain: " + rows(db, prefix("tenant/")).keySet());
  }

  private static void history(Database db) {
    StockRounds.history(db, "store", LAST);
    check(
        db.lifetime(key("tenant/brief"))
            .equals(Optional.of(new Lifetime.Deadline(timestamp("due")))),
        "a flushed deadline");
    check(
        db.lifetime(key("tenant/leased")).orElse(null) instanceof Lifetime.Leased,
        "a flushed lease");
  }

  private static void restored(Database db) throws Exception {
    Application030.verify(db);
    StockRounds.verify(db, EARLY);
    StockRounds.compare(db.scan(prefix("newer/")), "newer/", EARLY);
    StockRounds.compare(db.scan(prefix("older/")), "older/", EARLY - 1);
  }

  private static void recovered(Database db) {
    check(facts.getProperty("epoch").equals(text(db.epoch())), "the epoch: " + db.epoch());
    StockRounds.verify(db, EARLY);
    use(db);
  }

  private static void splitting(Database db) {
    StockRounds.verify(db, EARLY);
    StockRounds.history(db, "splitting", EARLY);
    Map<Key, Value> found = rows(db, prefix("wide/"));
    check(found.size() == WIDE_KEYS, "wide rows: " + found.size());
    for (int i = 0; i < WIDE_KEYS; i++) {
      check(wide(i).equals(found.get(key("wide/" + i))), "value of wide/" + i);
    }
    use(db);
  }

  private static void upgrading(Database db) throws Exception {
    Application030.verify(db);
    StockRounds.verify(db, EARLY);
    StockRounds.history(db, "upgrading", EARLY);
    use(db);
  }

  static void use(Database db) {
    Key first = key("added/a");
    Key last = key("zone/a"); // in another shard
    db.transact(
        tx -> {
          check(
              tx.getForUpdate(first).isEmpty() && tx.getAllForUpdate(List.of(last)).isEmpty(),
              "reads for update");
          tx.put(first, Value.number(1));
          tx.put(last, Value.number(2));
        });
    check(
        db.getAll(List.of(first, last))
            .equals(Map.of(first, Value.number(1), last, Value.number(2))),
        "a commit in two shards");
    db.batch(new Batch().delete(first).delete(last));
  }

  private static String text(ClusterEpoch epoch) {
    return epoch.cluster() + " " + epoch.number() + " " + epoch.id();
  }
}
