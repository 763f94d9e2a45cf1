package meridian.compatibility;

import static meridian.compatibility.Checks.check;

import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;

/// Checks the store of release 0.1.0, which has binary keys, counters, large values and deletions.
/// `verify` reads all of it, and `use` writes to it.
final class Application010 {

  private Application010() {}

  public static void main(String[] args) throws Exception {
    Checks.runSteps(args, step -> run(step, "meridian://" + args[0]));
  }

  private static void run(String step, String url) throws Exception {
    try (Database db =
        Meridian.connect(
            url,
            Options.defaults()
                .withTimeout(Duration.ofSeconds(60))
                .withConnectTimeout(Duration.ofSeconds(60)))) {
      switch (step) {
        case "verify" -> verify(db);
        case "use" -> use(db);
        default -> throw new IllegalArgumentException(step);
      }
    }
  }

  private static Key key(int i) {
    return switch (i % 5) {
      case 0 -> Key.utf8("user/" + i);
      case 1 -> Key.tuple("order", (long) i, "line");
      case 2 -> Key.of(new byte[] {(byte) i, 0, (byte) (i >> 8), (byte) 0xff});
      case 3 -> Key.utf8("zoë/" + i);
      default -> Key.utf8("m" + i);
    };
  }

  private static Optional<Value> value(int i) {
    if (i % 11 == 3) {
      return Optional.empty(); // written, then deleted
    }
    if (i % 7 == 2) {
      return Optional.of(Value.number(i * 3L));
    }
    if (i % 97 == 5) {
      return Optional.of(Value.utf8("x".repeat(60_000) + i));
    }
    if (i % 13 == 4) {
      return Optional.of(Value.EMPTY);
    }
    return Optional.of(Value.utf8("value " + i));
  }

  private static void verify(Database db) {
    var expected = new TreeMap<Key, Value>();
    for (int i = 0; i < 2000; i++) {
      int n = i;
      value(i).ifPresent(v -> expected.put(key(n), v));
    }
    var found = new TreeMap<Key, Value>();
    for (var page : db.scan(KeyRange.ALL).pages()) {
      page.forEach(row -> found.put(row.key(), row.value()));
    }
    check(found.size() == expected.size(), "rows: " + found.size() + " of " + expected.size());
    for (var row : expected.entrySet()) {
      check(row.getValue().equals(found.get(row.getKey())), "value of " + row.getKey());
    }
    for (int i = 0; i < 2000; i += 37) {
      check(db.get(key(i)).equals(value(i)), "get " + key(i));
    }
  }

  private static void use(Database db) {
    Key counter = key(2);
    check(db.add(counter, 1) == 7 && db.add(counter, -1) == 6, "additions to a stored counter");
  }
}
