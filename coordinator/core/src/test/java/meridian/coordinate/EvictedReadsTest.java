package meridian.coordinate;

import static meridian.coordinate.VirtualCluster.SERVERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.client.Database;
import meridian.client.OpenTransaction;
import meridian.client.RetriableException;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Transactions that have dropped the rows of their reads (rule L66).
@Tag("slow")
class EvictedReadsTest {
  private static final Key HOT = Key.utf8("g");

  private final VirtualCluster cluster = new VirtualCluster();
  private final VirtualCluster.Client client = cluster.connect(SERVERS.getFirst());
  private final Database db = client.database();
  private final Database other = cluster.connect(SERVERS.getFirst()).database();

  @Test
  void anUnloggedReadDoesNotTakeTheSlotOfALaterRead() {
    answerAsUnlogged(write("first"));
    db.transact(
        tx -> {
          Value seen = tx.get(HOT).orElseThrow();
          client.editReplies(reply -> reply);
          if (seen.equals(Value.utf8("first"))) {
            write("second");
          }
          tx.get(Key.utf8("h"));
          tx.growth().empty();
          tx.put(Key.utf8("copy"), seen);
          return true;
        });
    assertEquals(Optional.of(Value.utf8("second")), other.get(Key.utf8("copy")));
  }

  @Test
  void tooManyUnloggedReadsGoToStages() {
    answerAsUnlogged(write("first"));
    try (OpenTransaction tx = db.beginUnconfirmed(Duration.ofMinutes(1))) {
      tx.getAll(keys(Limits.TXN_KEYS_MAX / 2 + 1));
      tx.growth().empty();
      // The keys do not have that version, which a stage finds at once.
      assertThrows(RetriableException.class, tx.growth()::empty);
    }
  }

  @Test
  void theyCountTowardsTheLimitOfOneCommit() {
    List<Key> keys = keys(Limits.TXN_KEYS_MAX);
    db.transact(
        tx -> {
          tx.get(HOT);
          tx.growth().empty();
          keys.forEach(key -> tx.put(key, Value.EMPTY));
          return true;
        });
    assertEquals(Optional.of(Value.EMPTY), other.get(keys.getLast()));
  }

  private Timestamp write(String value) {
    other.put(HOT, Value.utf8(value));
    cluster.pass(500);
    return other.transact(tx -> tx.getEntry(HOT)).orElseThrow().version().orElseThrow();
  }

  /// Makes reads name a version instead of a slot, as those of a leaderless shard do (rule O20).
  private void answerAsUnlogged(Timestamp version) {
    client.editReplies(
        reply ->
            reply instanceof ClientMessage.ReadDone done
                ? new ClientMessage.ReadDone(
                    done.id(),
                    Loops.map(done.results(), result -> unlogged(result, version)),
                    false,
                    done.clock(),
                    done.at(),
                    done.revealed())
                : reply);
  }

  private static ClientMessage.RangeResult unlogged(
      ClientMessage.RangeResult result, Timestamp version) {
    return new ClientMessage.RangeResult(
        Loops.map(
            result.pages(),
            page ->
                new Reading.Page(
                    page.shard(),
                    page.generation(),
                    Observed.unloggedSlot(version),
                    page.covered(),
                    page.rows(),
                    page.rest())),
        Optional.empty());
  }

  private static List<Key> keys(int count) {
    return IntStream.range(0, count).mapToObj(i -> Key.utf8("a" + i)).toList();
  }
}
