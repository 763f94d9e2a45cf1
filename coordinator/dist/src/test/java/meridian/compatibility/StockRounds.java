package meridian.compatibility;

import static meridian.compatibility.Application030.FAR;
import static meridian.compatibility.Application030.facts;
import static meridian.compatibility.Application030.key;
import static meridian.compatibility.Application030.prefix;
import static meridian.compatibility.Checks.check;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.RangeScan;
import meridian.client.ReadOptions;
import meridian.client.Revision;
import meridian.client.Watch;
import meridian.model.Change;
import meridian.model.ChangeFeed;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;

/// Writes and checks the keys under `stock/`. Each round is one transaction, so every state and
/// change is known. `facts.properties` has the timestamps of each store's rounds.
final class StockRounds {
  /// The last round in the backups and in the small stores.
  static final int EARLY = 3;

  /// The last of the rounds that overwrite only one key.
  private static final int HOT = 43;

  /// The last of the rounds that become sorted runs.
  static final int RUNS = 46;

  /// The last of the rounds that are only in the logs.
  static final int LAST = 48;

  private static final int KEYS = 3000;
  private static final KeyRange STOCK = prefix("stock/");
  private static final Key COUNTER = key("stock/hot");

  private StockRounds() {}

  /// A round deletes its ranges first. A null value is a deletion.
  private record Round(List<KeyRange> ranges, SortedMap<Key, Value> writes) {}

  private static Round round(int n) {
    var ranges = new ArrayList<KeyRange>();
    var writes = new TreeMap<Key, Value>();
    writes.put(COUNTER, Value.utf8(("round " + n + " ").repeat(20)));
    if (n <= EARLY || n == LAST) {
      // The store divides keys after each 240 bytes, escapes zero bytes, and treats values above
      // 400 and 2,000 bytes differently.
      for (int size : new int[] {239, 240, 241, 480, 481, 4096}) {
        writes.put(
            key("stock/long/" + "k".repeat(size - 11)),
            n == 1 && size == 241 ? null : Value.utf8(size + " in " + n));
        if (n != LAST) {
          writes.put(key("stock/zero/" + "\0".repeat(size - 12) + n), Value.number(size));
        }
      }
      for (int size : new int[] {0, 400, 1990, 2001, 4097}) {
        writes.put(key("stock/size/" + size), large("size " + n, size));
      }
    }
    if (n <= 1) {
      writes.put(key("stock/size/most"), large("most " + n, 1 << 20));
    }
    if (n == 2) {
      writes.put(key("stock/size/later"), large("later", 70_000));
    }
    if (n == 0) {
      for (int i = 0; i < KEYS; i++) {
        writes.put(item(i), Value.number(i));
      }
    }
    if (n >= 1 && n <= EARLY) {
      ranges.add(KeyRange.of(item(700 * n), item(700 * n + 30)));
      writes.put(item(700 * n + 7), Value.utf8("again"));
      for (int i = n; i < KEYS; i += 100) {
        writes.put(item(i), i % 200 == n ? null : Value.utf8("early " + n));
      }
    }
    if (n > HOT && n <= RUNS) { // scattered, and some keys in several runs
      for (int i = 0; i < KEYS; i += n - HOT + 8) {
        writes.put(item(i), Value.utf8(("run " + n + " of " + i + " ").repeat(20)));
      }
    }
    if (n == RUNS) {
      ranges.add(KeyRange.of(item(1000), item(1100)));
    }
    if (n > RUNS) { // over keys of the base and of runs
      ranges.add(KeyRange.of(item(50 * n), item(50 * n + 25)));
      writes.put(item(50 * n + 3), Value.utf8("again"));
      writes.put(item(9 * n), null);
      writes.put(item(10 * n), Value.utf8("logged " + n));
    }
    return new Round(ranges, writes);
  }

  private static Key item(int i) {
    return key("stock/" + (10_000 + i));
  }

  private static boolean expires(Key key) {
    return key.toUtf8().endsWith("5");
  }

  /// Compresses well, but no two of its pages are equal.
  static Value large(String name, int size) {
    var text = new StringBuilder();
    while (text.length() < size) {
      text.append((name + " at " + text.length() + " ").repeat(200));
    }
    return Value.utf8(text.substring(0, size));
  }

  private static SortedMap<Key, Value> stateAfter(int last) {
    var state = new TreeMap<Key, Value>();
    for (int n = 0; n <= last; n++) {
      Round round = round(n);
      for (KeyRange range : round.ranges()) {
        state.subMap(range.start(), range.end().orElseThrow()).clear();
      }
      state.putAll(round.writes());
    }
    state.values().removeIf(Objects::isNull);
    return state;
  }

  static void load(Database db, String store, int first, int last) throws Exception {
    if (first == 0) {
      db.feeds().create("lagging", STOCK, Duration.ofDays(7));
    }
    for (int n = first; n <= last; n++) {
      Round round = round(n);
      Timestamp committed =
          db.execute(
                  tx -> {
                    round.ranges().forEach(tx::deleteRange);
                    round
                        .writes()
                        .forEach(
                            (key, value) -> {
                              if (value == null) {
                                tx.delete(key);
                              } else if (expires(key)) {
                                tx.putUntil(key, value, FAR);
                              } else {
                                tx.put(key, value);
                              }
                            });
                    return true;
                  })
              .version()
              .orElseThrow();
      facts.setProperty(store + "." + n, "" + committed.packed());
      if (n == 0) {
        db.feeds().confirm(db.feeds().find("lagging").orElseThrow(), committed);
      }
      if (n <= EARLY || n > HOT) {
        Thread.sleep(2_000); // for a flush
      }
    }
  }

  /// Checks the present state, which must be that after `round`.
  static void verify(Database db, int round) {
    compare(db.scan(STOCK), "stock/", round);
    lifetimes(db, round);
  }

  static void compare(RangeScan scan, String under, int round) {
    var expected = new TreeMap<Key, Value>();
    stateAfter(round)
        .forEach(
            (key, value) -> expected.put(key(key.toUtf8().replaceFirst("stock/", under)), value));
    for (var row : scan.stream().toList()) {
      Value value = expected.remove(row.key());
      check(
          row.value().equals(value),
          "after round "
              + round
              + ", "
              + row.key()
              + (value == null ? " should be absent" : " has another value"));
    }
    check(
        expected.isEmpty(),
        "after round "
            + round
            + ", "
            + expected.size()
            + " keys are missing, such as "
            + expected.keySet().stream().limit(3).toList());
  }

  /// Point reads and reverse scans take other paths through the store than a forward scan.
  private static void lifetimes(Database db, int round) {
    SortedMap<Key, Value> state = stateAfter(round);
    var keys = new TreeSet<>(state.keySet());
    keys.addAll(round(0).writes().keySet());
    check(db.getAll(List.copyOf(keys)).equals(state), "reads of single keys");
    check(
        db.scan(STOCK).reverse().stream()
            .map(row -> row.key())
            .toList()
            .equals(List.copyOf(state.keySet()).reversed()),
        "a reverse scan");
    for (int i = 40; i < 60; i++) {
      Key key = item(i);
      check(
          db.lifetime(key).orElseThrow().deadline().equals(Optional.of(FAR)) == expires(key),
          "the lifetime of " + key);
    }
  }

  /// The feed has confirmed only round 0. So every later version must be there, both for snapshots
  /// and as a change.
  static void history(Database db, String store, int last) {
    ChangeFeed feed = db.feeds().find("lagging").orElseThrow();
    check(
        feed.position().equals(timestamp(store + ".0")) && feed.keys().equals(STOCK),
        "the lagging feed: " + feed);
    for (int n = 0; n <= last; n++) {
      ReadOptions then = ReadOptions.at(timestamp(store + "." + n));
      check(
          db.get(COUNTER, then).equals(Optional.of(round(n).writes().get(COUNTER))),
          "the version of round " + n);
      if (n <= EARLY || n >= HOT) {
        compare(db.scan(STOCK, then), "stock/", n);
      }
    }
    SortedMap<Key, Value> state = stateAfter(0);
    try (Watch watch = db.watch(STOCK, From.after(feed.position()).withOldValues())) {
      long end = System.nanoTime() + 120_000_000_000L;
      for (int n = 1; n <= last; ) {
        if (System.nanoTime() > end) {
          throw new AssertionError("the feed has no changes of round " + n);
        }
        Revision revision = watch.poll(Duration.ofSeconds(1)).orElse(null);
        if (revision == null || revision.changes().isEmpty()) {
          continue;
        }
        for (Change change : revision.changes()) {
          Value old =
              change.isDeletion()
                  ? state.remove(change.key())
                  : state.put(change.key(), change.value().orElseThrow());
          check(
              change.timestamp().equals(timestamp(store + "." + n))
                  && change.oldValue().equals(Optional.ofNullable(old)),
              "a change of " + change.key() + " in round " + n);
        }
        if (revision.isComplete()) {
          check(state.equals(stateAfter(n)), "the changes of round " + n++);
        }
      }
    }
  }

  static Timestamp timestamp(String fact) {
    return new Timestamp(Long.parseLong(facts.getProperty(fact)));
  }
}
