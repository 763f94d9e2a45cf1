package meridian.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.conformance.Driver.Failed;
import meridian.conformance.Driver.Handle;
import meridian.model.Key;

/// Clients take turns with one lock. A holder must know of its loss before the next one begins, and
/// its token must then no longer commit.
final class LockSuccession {
  private final String key;
  private final String log;
  private final TreeMap<Long, Handle> holders = new TreeMap<>();

  LockSuccession(String run) {
    key = "lock/" + run;
    log = "load/" + run + "/tokens";
  }

  void takeTurn(Handle db) {
    Handle lock = db.open("campaign", "key", key, "value", "", "ttl", 30);
    try {
      long token = Long.parseLong(lock.call("token").asString());
      Optional<Long> previous = register(token, lock);
      append(db, token);
      if (previous.isPresent()) {
        Failed refusal =
            assertThrows(
                Failed.class,
                () -> append(db, previous.get()),
                "fencing: a former holder has committed");
        if (!refusal.reason.equals("LOCK_LOST")) {
          throw refusal;
        }
      }
    } finally {
      lock.call("close");
    }
  }

  private synchronized Optional<Long> register(long token, Handle lock) {
    assertFalse(holders.containsKey(token), "fencing: two holders have one token");
    if (!holders.isEmpty()) {
      // A holder that was delayed can register after its successor.
      Handle older = token > holders.lastKey() ? holders.lastEntry().getValue() : lock;
      assertFalse(older.isHeld(), "fencing: two clients hold the lock");
    }
    holders.put(token, lock);
    return Optional.ofNullable(holders.lowerKey(token));
  }

  private void append(Handle db, long token) {
    db.transact(
        tx -> {
          tx.call("require", "key", key, "number", String.valueOf(token));
          tx.put(log, tx.get(log) + " " + token);
        });
  }

  void check(Database java) {
    List<Long> tokens =
        Stream.of(java.get(Key.utf8(log)).orElseThrow().toUtf8().split(" "))
            .skip(1)
            .map(Long::valueOf)
            .toList();
    assertEquals(
        tokens.stream().sorted().distinct().toList(), tokens, "fencing: the order of commits");
  }
}
