package meridian.coordinate;

import static meridian.coordinate.VirtualCluster.LOW;
import static meridian.coordinate.VirtualCluster.SERVERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import meridian.client.Database;
import meridian.client.OpenTransaction;
import meridian.client.PermanentException;
import meridian.client.ReadTransaction;
import meridian.client.RetriableException;
import meridian.client.Transaction;
import meridian.client.Work;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Transactions of a client whose buffer has room for two keys.
@Tag("slow")
class StagedTransactionTest {
  private static final KeyRange LETTERS = KeyRange.of(key("a"), key("zz"));

  private final VirtualCluster cluster = new VirtualCluster();
  private final VirtualCluster.Client client = cluster.connect(SERVERS.getFirst(), 2);
  private final Database db = client.database();
  private final Database other =
      cluster.connect(SERVERS.getFirst()).database().withTimeout(Duration.ofSeconds(2));

  @Test
  void itReadsItsOwnWritesAndOthersSeeThemOnlyAfterTheCommit() {
    other.transact(tx -> put(tx, "old", "b", "d", "t", "x"));
    try (OpenTransaction tx = db.begin()) {
      put(tx, "new", "a", "b", "c", "s", "u", "v");
      tx.delete(key("d"));
      tx.deleteRange(KeyRange.of(key("t"), key("w")));
      put(tx, "last", "v", "e", "f", "g");
      String expected = "a=new b=new c=new e=last f=last g=last s=new v=last x=old";
      assertEquals(expected, contents(tx));
      assertEquals(9, tx.scan(LETTERS).count());
      assertEquals(
          tx.scan(LETTERS).stream().map(row -> row.version().isPresent()).toList(),
          tx.scan(LETTERS).keysOnly().stream().map(row -> row.version().isPresent()).toList());
      assertEquals(
          key("v"),
          tx.scan(KeyRange.of(key("a"), key("x"))).reverse().limit(1).list().getFirst().key());
      assertEquals(Optional.empty(), tx.getEntry(key("a")).orElseThrow().version());
      assertEquals("b=old d=old t=old x=old", other.transact(StagedTransactionTest::contents));
      tx.commit();
      assertEquals(expected, other.transact(StagedTransactionTest::contents));
    }
  }

  @Test
  void aSavepointMayLieWithinWhatHasBeenStaged() {
    try (OpenTransaction tx = db.begin()) {
      put(tx, "1", "a", "b", "s", "c");
      Transaction.Mark mark = tx.mark();
      for (int round = 0; round < 2; round++) {
        put(tx, "2", "c", "a", "t", "u", "d");
        tx.deleteRange(KeyRange.of(key("b"), key("c")));
        assertEquals("a=2 c=2 d=2 s=1 t=2 u=2", contents(tx));
        tx.undoTo(mark);
        assertEquals("a=1 b=1 c=1 s=1", contents(tx));
      }
      tx.commit();
    }
    assertEquals("a=1 b=1 c=1 s=1", other.transact(StagedTransactionTest::contents));
  }

  @Test
  void noWriterOvertakesAScan() {
    other.put(key("x"), Value.utf8("old"));
    var result =
        db.execute(
            tx -> {
              put(tx, "1", "a", "b", "c");
              assertEquals(1, tx.scan(KeyRange.from(key("s")).intersect(LETTERS)).list().size());
              assertThrows(RetriableException.class, () -> other.put(key("y"), Value.EMPTY));
              other.put(key("m"), Value.utf8("free"));
              cluster.pass(15_000); // Longer than the timeout, and than a lease.
              return true;
            });
    assertEquals(1, result.attempts());
    assertEquals("a=1 b=1 c=1 m=free x=old", other.transact(StagedTransactionTest::contents));
  }

  @Test
  void itsClaimsSayThatItHasLocks() {
    List<Boolean> holdsTurns = new ArrayList<>();
    client.editRequests(
        request -> {
          if (request instanceof ClientMessage.Read read) {
            read.claim().ifPresent(claim -> holdsTurns.add(claim.holdsTurns()));
          }
          return request;
        });
    try (OpenTransaction tx = db.begin()) {
      put(tx, "1", "a", "b", "c");
      assertEquals(Optional.empty(), tx.getForUpdate(key("m")));
    }
    assertEquals(List.of(true), holdsTurns);
  }

  @Test
  void aPageFromBeforeItsHoldIsReadAgain() {
    List<ClientMessage.ReadDone> old = new ArrayList<>();
    client.editReplies(
        reply -> {
          if (reply instanceof ClientMessage.ReadDone done) {
            old.add(done);
          }
          return reply;
        });
    assertEquals(Optional.empty(), db.get(key("m")));
    other.put(key("m"), Value.utf8("new"));
    ClientMessage.ReadDone stale = old.getLast();
    try (OpenTransaction tx = db.begin()) {
      put(tx, "1", "a", "b", "c");
      old.clear();
      client.editReplies(
          reply ->
              reply instanceof ClientMessage.ReadDone done && old.isEmpty() && old.add(done)
                  ? new ClientMessage.ReadDone(
                      done.id(), stale.results(), false, done.clock(), done.at(), done.revealed())
                  : reply);
      assertEquals(Optional.of(Value.utf8("new")), tx.get(key("m")));
    }
  }

  @Test
  void aWaitForAnotherStageEndsAtTheTimeout() {
    Database younger = cluster.connect(SERVERS.getFirst(), 2).database();
    List<OpenTransaction> holders = new ArrayList<>();
    Work<Boolean, RuntimeException> blocked =
        tx -> {
          cluster.pass(100); // Only the older transaction waits (rule L44).
          holders.add(younger.begin(Duration.ofSeconds(50)));
          put(holders.getLast(), "2", "a", "b", "c", "d");
          cluster.pass(100);
          return put(tx, "1", "a", "b", "c");
        };

    assertTimesOut(blocked, "waiting for another transaction");

    holders.getFirst().commit();
    assertEquals("a=2 b=2 c=2 d=2", other.transact(StagedTransactionTest::contents));
  }

  @Test
  void aRollbackEndsTheWaitOfAnInterruptedScan() {
    assertRollbackEndsWait(StagedTransactionTest::contents);
  }

  @Test
  void aRollbackEndsTheWaitOfInterruptedWrites() {
    assertRollbackEndsWait(tx -> put(tx, "lost", "i", "a", "s", "b", "t", "c", "u", "v", "w", "x"));
  }

  private void assertRollbackEndsWait(Consumer<Transaction> blocked) {
    try (OpenTransaction tx = db.begin(Duration.ofSeconds(40))) {
      put(tx, "1", "e", "f", "g", "h");
      OpenTransaction holder = lockFirstLetters();
      Transaction.Mark mark = tx.mark();
      assertInterrupted(() -> blocked.accept(tx));

      tx.abandonSince(mark);

      put(tx, "1", "j", "k", "s");
      tx.commit();
      holder.commit();
    }
    assertEquals(
        "a=2 b=2 c=2 d=2 e=1 f=1 g=1 h=1 j=1 k=1 s=1",
        other.transact(StagedTransactionTest::contents));
  }

  @Test
  void aRangeWhoseHoldWasWithdrawnIsHeldAgain() {
    try (OpenTransaction tx = db.begin(Duration.ofSeconds(40))) {
      put(tx, "1", "e", "f", "g");
      OpenTransaction holder = lockFirstLetters();
      Transaction.Mark mark = tx.mark();
      var early = KeyRange.of(key("a"), key("e"));
      assertInterrupted(() -> tx.scan(early).list());
      tx.abandonSince(mark);
      cluster.pass(1_000);
      holder.rollback();
      cluster.pass(1_000);

      assertEquals(List.of(), tx.scan(early).list());

      assertThrows(RetriableException.class, () -> other.put(key("b"), Value.EMPTY));
    }
  }

  @Test
  void aRollbackDoesNotWithdrawReads() {
    try (OpenTransaction tx = db.begin(Duration.ofSeconds(40))) {
      assertEquals(Optional.empty(), tx.get(key("a")));
      OpenTransaction holder = lockFirstLetters();
      Transaction.Mark mark = tx.mark();
      assertInterrupted(() -> put(tx, "lost", "e", "f", "g"));
      tx.abandonSince(mark);
      put(tx, "1", "h");

      holder.commit();

      assertThrows(RetriableException.class, tx::commit);
    }
  }

  /// Returns a younger transaction with stages, for whose keys older ones wait (rule L44).
  private OpenTransaction lockFirstLetters() {
    cluster.pass(500);
    OpenTransaction holder =
        cluster.connect(SERVERS.getFirst(), 2).database().begin(Duration.ofSeconds(50));
    put(holder, "2", "a", "b", "c", "d");
    cluster.pass(500);
    return holder;
  }

  /// Leaves an operation's wait after two seconds, as an interrupted thread does.
  private void assertInterrupted(Executable blocked) {
    cluster.after(
        2_000_000,
        () -> {
          throw new CancellationException();
        });
    assertThrows(CancellationException.class, blocked);
  }

  @Test
  void retriesBehindAnOlderStageEndAtTheTimeout() {
    Database older = cluster.connect(SERVERS.getFirst(), 2).database();
    put(older.begin(Duration.ofSeconds(50)), "2", "a", "b", "c", "d");
    cluster.pass(100);

    assertTimesOut(tx -> put(tx, "1", "a", "b", "c"), "locked");
  }

  private void assertTimesOut(Work<Boolean, RuntimeException> blocked, String cause) {
    db.delete(key("z")); // The client learns the cluster's time with its first request.
    Timestamp before = db.now();
    var failure =
        assertThrows(
            RetriableException.class,
            () -> db.withTimeout(Duration.ofSeconds(3)).transact(blocked));
    long waitedMillis = db.now().millis() - before.millis();
    assertTrue(failure.toString().contains(cause), failure::toString);
    assertTrue(waitedMillis > 2_000 && waitedMillis < 5_000, waitedMillis + " ms");
  }

  @Test
  void aRollbackAFailureAndACrashLeaveNothing() {
    try (OpenTransaction tx = db.begin()) {
      put(tx, "1", "a", "b", "s");
      assertTrue(hasStages());
    }
    cluster.pass(1_000);
    assertFalse(hasStages());
    assertThrows(
        ArithmeticException.class,
        () -> db.transact(tx -> put(tx, "2", "a", "b", "s") && Math.divideExact(1, 0) == 0));
    cluster.pass(1_000);
    assertFalse(hasStages());
    put(db.begin(), "3", "a", "b", "s");
    client.dropRequests(_ -> true);
    cluster.pass(StageRequest.LEASE_MILLIS + 2_000);
    assertFalse(hasStages());
    assertEquals("", other.transact(StagedTransactionTest::contents));
  }

  @Test
  void itShowsNothingMoreOnceALeaseMayHaveLapsed() {
    try (OpenTransaction tx = db.begin()) {
      put(tx, "1", "a", "b", "c");
      assertEquals(Optional.empty(), tx.get(key("d")));
      client.dropRequests(
          request -> request instanceof ClientMessage.ToStage m && m.shard().equals(LOW));
      cluster.pass(StageRequest.LEASE_MILLIS + 2_000);
      other.transact(both -> put(both, "2", "d", "s"));
      assertThrows(RetriableException.class, () -> tx.get(key("s")));
    }
  }

  /// A range deletion and the single writes that follow it are separate batches.
  @Test
  void aBatchWaitsUntilTheEarlierOnesAreStored() {
    List<String> events = new ArrayList<>();
    client.editRequests(
        request -> {
          if (request instanceof ClientMessage.ToStage m
              && m.request() instanceof StageRequest.Append block) {
            events.add("sent " + block.number());
          }
          return request;
        });
    client.editReplies(
        reply -> {
          if (reply instanceof ClientMessage.FromStage m
              && m.answer() instanceof StageAnswer.Stored stored) {
            events.add("stored " + stored.receipt().blocks());
          }
          return reply;
        });
    try (OpenTransaction tx = db.begin()) {
      tx.deleteRange(KeyRange.of(key("a"), key("e")));
      put(tx, "1", "a", "b", "c");
    }
    assertEquals(
        List.of("sent 1", "stored 1", "sent 2"), events.stream().distinct().limit(3).toList());
  }

  @Test
  void blocksFollowTheirKeysToAnotherShard() {
    try (OpenTransaction tx = db.begin()) {
      put(tx, "1", "a", "b", "c");
      client.editReplies(
          reply -> {
            if (!(reply instanceof ClientMessage.Located located)) {
              return reply;
            }
            client.editReplies(same -> same);
            return new ClientMessage.Located(
                reply.id(),
                Loops.map(located.parts(), one -> new ClientMessage.Owned(LOW, one.keys())));
          });
      put(tx, "2", "a", "s", "t", "d");
      tx.commit();
    }
    assertEquals("a=2 b=1 c=1 d=2 s=2 t=2", other.transact(StagedTransactionTest::contents));
  }

  @Test
  void aReadOfKeysThatHaveMovedIsRepeatedByANewAttempt() {
    List<Optional<Value>> seen = new ArrayList<>();
    db.transact(
        tx -> {
          seen.add(tx.get(key("m")));
          if (seen.size() == 1) {
            cluster.planSplit(key("k"));
            cluster.pass(6_000);
            other.put(key("m"), Value.utf8("moved"));
          }
          return put(tx, "1", "a", "b", "c");
        });
    assertEquals(List.of(Optional.empty(), Optional.of(Value.utf8("moved"))), seen);
  }

  @Test
  void aNewEpochEndsIt() {
    try (OpenTransaction tx = db.begin()) {
      inEpoch(1);
      put(tx, "1", "a", "b", "c");
      inEpoch(2);
      var ended = assertThrows(RetriableException.class, () -> tx.get(key("d")));
      assertTrue(ended.toString().contains("rebuilt"), ended.toString());
    }
  }

  private void inEpoch(long id) {
    client.editReplies(
        reply ->
            reply instanceof ClientMessage.FromStage from
                ? new ClientMessage.FromStage(from.id(), from.answer(), id)
                : reply);
  }

  @Test
  void evictedReadsLockNothingAndAreStillValidated() {
    try (OpenTransaction tx = db.begin()) {
      tx.get(key("a"));
      other.put(key("a"), Value.utf8("changed"));
      List.of("b", "c", "d", "e", "f").forEach(name -> tx.get(key(name)));
      assertFalse(hasStages());
      assertEquals(Optional.empty(), tx.get(key("a")), "the snapshot stays");
      assertThrows(RetriableException.class, tx::commit);
    }
    var attempts =
        db.execute(
                tx -> {
                  if (tx.get(key("g")).isEmpty()) {
                    other.put(key("g"), Value.utf8("changed"));
                    cluster.pass(500);
                  }
                  List.of("h", "i", "j", "k").forEach(name -> tx.get(key(name)));
                  return true;
                })
            .attempts();
    assertEquals(2, attempts);
  }

  @Test
  void aBusyTransactionOutlastsItsIdAndAnIdleOneEnds() {
    OpenTransaction idle = db.begin();
    put(idle, "idle", "d", "e", "f");
    try (OpenTransaction busy = db.begin()) {
      var firstId = busy.id();
      for (int i = 0; i < 3; i++) {
        busy.add(key("a"), 1);
        cluster.pass(Limits.TXN_IDLE_MILLIS_MAX / 2);
      }
      assertFalse(busy.commit().txn().isSameTransaction(firstId));
    }
    assertFalse(hasStages());
    var ended = assertThrows(RetriableException.class, idle::commit);
    assertTrue(ended.toString().contains("idle for more than 60 seconds"), ended.toString());
    assertEquals("a=3", other.transact(StagedTransactionTest::contents));
  }

  @Test
  void aLongTransactionWithoutASnapshotCanStillBeValidated() {
    try (OpenTransaction tx = other.beginUnconfirmed(Duration.ofHours(1))) {
      for (int i = 0; i < 5; i++) {
        assertEquals(Optional.empty(), tx.get(key("a" + i)));
        db.put(key("b"), Value.number(i));
        db.delete(key("b"));
        cluster.pass(Limits.TXN_IDLE_MILLIS_MAX / 2);
      }
      put(tx, "late", "c");
      tx.commit();
    }
    assertEquals("c=late", other.transact(StagedTransactionTest::contents));
  }

  @Test
  void aCoordinatorCommitsOnlyOneReceiptForEachShard() {
    client.editRequests(
        request ->
            request instanceof ClientMessage.Commit m && m.isStaged()
                ? new ClientMessage.Commit(
                    m.id(),
                    m.txn(),
                    m.reads(),
                    Loops.map(m.writes(), StagedTransactionTest::inLow),
                    m.after(),
                    m.timeoutMicros())
                : request);
    try (OpenTransaction tx = db.withTimeout(Duration.ofSeconds(3)).begin()) {
      put(tx, "1", "a", "b", "s");
      var refused = assertThrows(RetriableException.class, tx::commit);
      assertTrue(refused.toString().contains("shard map is outdated"), refused.toString());
    }
  }

  private static Write inLow(Write write) {
    var receipt = (Write.Staged) write;
    KeyRange keys = KeyRange.point(key("a" + receipt.key().toUtf8()));
    return new Write.Staged(
        receipt.stage(), receipt.blocks(), receipt.hash(), keys, List.of(), List.of());
  }

  @Test
  void theLimitsHoldUntilTheUpgradeIsFinished() {
    VirtualCluster.Client early = cluster.connect(SERVERS.getFirst());
    early.editReplies(
        reply -> reply instanceof ClientMessage.Welcome m ? m.withClusterVersion(0) : reply);
    String large = "x".repeat(Limits.TXN_BYTES_MAX / 10);
    String[] names = "a b c d e f g h s t u".split(" ", -1);
    var refused =
        assertThrows(
            PermanentException.class, () -> early.database().transact(tx -> put(tx, large, names)));
    assertTrue(refused.isTransactionTooLarge());
    assertTrue(refused.toString().contains("admin upgrade finish"), refused.toString());
    early.editReplies(reply -> reply);
    early.database().transact(tx -> put(tx, large, names));
    assertEquals(names.length, other.scan(LETTERS).count());
  }

  @Test
  void aFederationKeepsTheLimitsAndSaysSo() {
    VirtualCluster.Client member = cluster.connect(SERVERS.getFirst());
    member.editReplies(reply -> reply instanceof ClientMessage.Welcome m ? ofFederation(m) : reply);
    Database federation = member.database();
    cluster.pass(100);
    String large = "x".repeat(Limits.TXN_BYTES_MAX / 10);
    String[] names = "a b c d e f g h s t u".split(" ", -1);

    var refused =
        assertThrows(
            PermanentException.class, () -> federation.transact(tx -> put(tx, large, names)));

    assertTrue(refused.isTransactionTooLarge());
    assertTrue(refused.toString().contains("a federation has no larger"), refused.toString());
    assertFalse(hasStages());
  }

  private static ClientMessage.Welcome ofFederation(ClientMessage.Welcome m) {
    return new ClientMessage.Welcome(
        m.id(),
        m.clock(),
        m.region(),
        m.mapEpoch(),
        m.runsPrograms(),
        m.user(),
        m.isLearner(),
        m.hints(),
        /* organization= */ 1,
        /* knowsTurns= */ false,
        m.epoch(),
        m.isCutOff(),
        m.clusterVersion());
  }

  private boolean hasStages() {
    return !cluster.state(SERVERS.getFirst()).stages().isEmpty();
  }

  private static boolean put(Transaction tx, String value, String... keys) {
    for (String name : keys) {
      tx.put(key(name), Value.utf8(value));
    }
    return true;
  }

  private static String contents(ReadTransaction tx) {
    return tx.scan(LETTERS).stream()
        .map(row -> row.key().toUtf8() + "=" + row.value().toUtf8())
        .collect(Collectors.joining(" "));
  }

  private static Key key(String text) {
    return Key.utf8(text);
  }
}
