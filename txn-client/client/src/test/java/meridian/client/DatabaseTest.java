package meridian.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.history.Recorder;
import meridian.model.AbortReason;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.program.Program;
import meridian.txn.ClientMessage;
import meridian.txn.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseTest {
  private static final Key A = Key.utf8("a");
  private static final Key Z = Key.utf8("z");
  private static final Value ONE = Value.utf8("1");
  private static final Value TWO = Value.utf8("2");

  private final InMemoryTransport transport = InMemoryTransport.ofTwoRegions();
  private final Database db = ShortGracePeriod.connect(transport, Options.defaults());

  @AfterEach
  void close() {
    db.close();
  }

  @Test
  void aValueAboveOneMebibyteIsSentOnlyAfterTheUpgrade() {
    Value large = Value.wrap(new byte[Limits.VALUE_BYTES_MAX]);
    transport.setUpgraded(false);
    var refused = assertThrows(PermanentException.class, () -> db.put(A, large));
    assertTrue(refused.toString().contains("admin upgrade finish"), refused.toString());
    assertEquals(Optional.empty(), db.get(A));

    transport.setUpgraded(true);
    db.put(A, large);
    assertEquals(Optional.of(large), db.get(A));
  }

  @Test
  void runsATransactionAndSaysWhatItCost() {
    Result<String> result =
        db.execute(
            tx -> {
              tx.put(A, ONE);
              tx.put(Z, TWO);
              return "done";
            });

    assertEquals("done", result.value());
    assertEquals(1, result.attempts());
    assertEquals(List.of(new ShardId(1), new ShardId(2)), result.shards());
    assertEquals(List.of(new RegionId("oregon")), result.regions());
    assertEquals(db.seen(), result.commitTimestamp().orElseThrow());
    assertEquals(Map.of(A, ONE, Z, TWO), db.getAll(List.of(A, Z, Key.utf8("none"))));
  }

  @Test
  void anOpenTransactionReadsOneCurrentSnapshotThoughReplicasLag() {
    transport.lag(5);
    db.newSession().batch(new Batch().put(A, ONE).put(A.next(), ONE));
    try (OpenTransaction tx = db.begin()) {
      assertEquals(Optional.of(ONE), tx.get(A));
      db.newSession().batch(new Batch().put(A, TWO).put(A.next(), TWO));
      assertEquals(Optional.of(ONE), tx.get(A.next()));
    }
  }

  @Test
  void anOpenTransactionValidatesItsReadsIfServersReportNoCeiling() {
    transport.withoutCeilings();
    Database writer = db.newSession();
    writer.saw(db.now().plusMillis(1_500));
    writer.batch(new Batch().put(A, ONE).put(Z, ONE));
    try (OpenTransaction tx = db.begin()) {
      assertEquals(Optional.of(ONE), tx.get(A));
      writer.batch(new Batch().put(A, TWO).put(Z, TWO));
      assertThrows(RetriableException.class, () -> tx.get(Z));
    }
  }

  @Test
  void aSnapshotOfThePresentIncludesACommitThatIsAheadOfTheClientsClock() {
    db.get(A);
    Database writer = db.newSession();
    writer.saw(db.now().plusMillis(1_500));
    writer.put(A, ONE);
    try (Snapshot present = db.snapshot(Duration.ZERO)) {
      assertEquals(Optional.of(ONE), present.get(A));
    }
  }

  /// Rule L19: the ledger publishes the ids of ended transactions.
  @Test
  void anIdRevealsNeitherTheNextIdNorTheNumberOfTheStream() {
    var incarnations = new HashSet<>(List.of(transport.clientNumber()));
    for (int i = 0; i < 3; i++) {
      assertTrue(incarnations.add(db.execute(tx -> tx.get(A)).txn().incarnation()));
    }
  }

  /// An application shares one connection among unrelated users, whose reads should not wait for
  /// each other's writes.
  @Test
  void aSessionOfItsOwnWaitsForNobodyElse() {
    Timestamp written = db.put(A, ONE);
    assertEquals(written, readAsOf(db, ReadOptions.SESSION, written));
    assertTrue(
        readAsOf(db, ReadOptions.maxStaleness(Duration.ofSeconds(1)), written).isBefore(written));
    Database other = db.newSession();
    assertTrue(readAsOf(other, ReadOptions.SESSION, written).isBefore(written));

    other.resume(db.sessionToken());
    assertEquals(written, readAsOf(other, ReadOptions.SESSION, written));
    Timestamp later = other.put(Z, TWO);
    other.close();
    assertTrue(later.isAfter(written));
    assertEquals(written, readAsOf(db, ReadOptions.SESSION, written));
  }

  /// Reads a key, and returns the timestamp that the read requested.
  private Timestamp readAsOf(Database reader, ReadOptions how, Timestamp written) {
    var asked = new ArrayList<Timestamp>();
    transport.lose(
        0,
        request -> {
          if (request instanceof ClientMessage.Read read) {
            asked.add(read.at());
          }
          return false;
        },
        reply -> false);
    Optional<Value> found = reader.get(A, how);
    assertEquals(asked.getFirst().isBefore(written) ? Optional.empty() : Optional.of(ONE), found);
    return asked.getFirst();
  }

  /// After Ctrl-C in a shell, for example, the user should not have to wait for the deadline.
  @Test
  void aCommitThatIsInterruptedEndsAtOnceWithItsToken() throws Exception {
    loseAnswersToCommits();
    var thrown = new CompletableFuture<Throwable>();
    var writer =
        Thread.ofVirtual()
            .start(
                () -> {
                  try {
                    db.put(A, ONE);
                  } catch (RuntimeException unknown) {
                    thrown.complete(unknown);
                  }
                });
    while (transport.withStore(store -> store.value(A)).isEmpty()) {
      Thread.onSpinWait();
    }
    writer.interrupt();
    String token = assertInstanceOf(UnknownOutcomeException.class, thrown.get()).outcomeToken();
    transport.lose(0, request -> false, reply -> false);
    transport.lose(1, request -> false, reply -> false);
    assertInstanceOf(Outcome.Committed.class, db.outcome(token));
  }

  /// A retriable error would make the caller repeat a read that was just cancelled.
  @Test
  void readsThatAreInterruptedWhileTheyAreConfirmedAreCancelled() {
    Thread reader = Thread.currentThread();
    for (int coordinator = 0; coordinator < 2; coordinator++) {
      transport.lose(
          coordinator,
          request -> {
            if (request instanceof ClientMessage.Commit) {
              reader.interrupt();
            }
            return request instanceof ClientMessage.Commit;
          },
          reply -> false);
    }
    var error =
        assertThrows(MeridianException.class, () -> db.transact(tx -> tx.get(A).equals(tx.get(Z))));
    assertTrue(Thread.interrupted(), "the interruption is still known");
    assertEquals(AbortReason.Kind.CANCELLED, error.reason().orElseThrow().kind());
  }

  /// Each form of lambda and method reference must compile, and select the intended overload.
  @Test
  void takesCodeInAllFormsThatPeopleWrite() throws IOException {
    db.transact(
        tx -> {
          tx.put(A, Value.number(1));
        });
    db.transact(tx -> tx.add(A, 1));
    long three = db.transact(tx -> tx.add(A, 1));
    db.transact(DatabaseTest::addOne);
    long five = db.transact(DatabaseTest::addOneAndTell);
    assertEquals(List.of(3L, 5L), List.of(three, five));
    Action<IOException> fails =
        tx -> {
          tx.put(A, ONE);
          throw new IOException("no");
        };
    assertThrows(IOException.class, () -> db.transact(fails));
    assertEquals(Value.number(5), db.get(A).orElseThrow());
  }

  private static void addOne(Transaction tx) {
    tx.add(A, 1);
  }

  private static long addOneAndTell(Transaction tx) throws IOException {
    return tx.add(A, 1);
  }

  @Test
  void losesNoUpdateOfManyThreads() {
    List<CompletableFuture<Void>> threads = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      threads.add(
          CompletableFuture.runAsync(
              () -> {
                for (int j = 0; j < 25; j++) {
                  db.transact(
                      tx -> {
                        long value = tx.get(A).map(v -> v.asNumber().orElseThrow()).orElse(0L);
                        tx.put(A, Value.number(value + 1));
                        return value;
                      });
                }
              },
              Thread::startVirtualThread));
    }
    threads.forEach(CompletableFuture::join);
    assertEquals(Value.number(200), db.get(A).orElseThrow());
  }

  @Test
  void runsAgainAfterAConflictAndSaysHowOften() {
    var runs = new AtomicInteger();
    Result<Integer> result =
        db.execute(
            tx -> {
              Optional<Value> before = tx.get(A);
              if (runs.incrementAndGet() < 3) {
                db.put(A, Value.number(runs.get()));
              }
              tx.put(Z, before.orElse(ONE));
              return runs.get();
            });

    assertEquals(3, result.value());
    assertEquals(3, result.attempts());
    assertEquals(Value.number(2), db.get(Z).orElseThrow());
  }

  @Test
  void throwsWhatTheCodeThrewAndWritesNothing() {
    var error = new IOException("of the application");
    var thrown =
        assertThrows(
            IOException.class,
            () ->
                db.transact(
                    tx -> {
                      tx.get(A);
                      tx.put(A, ONE);
                      throw error;
                    }));

    assertSame(error, thrown);
    assertTrue(db.get(A).isEmpty());
  }

  @Test
  void throwsThePermanentKindForWhatCanNeverWork() {
    Key tooLong = Key.wrap(new byte[5_000]);
    db.put(A, Value.utf8("text"));

    assertPermanent("the limit is 4096", () -> db.put(tooLong, ONE));
    assertPermanent("the limit is 4096", () -> db.get(tooLong));
    assertPermanent("cannot add to key " + A + ": ", () -> db.add(A, 1));
    assertPermanent("not a number", () -> db.batch(new Batch().add(A, 1)));
    assertPermanent("ends before it starts", () -> db.scan(KeyRange.of(Z, A)).list());
    assertThrows(IllegalArgumentException.class, () -> db.scan(KeyRange.ALL).limit(-1));
    assertPermanent("the timeout is -0.25 s", () -> db.begin(Duration.ofMillis(-250)));
    assertPermanent(
        "the timeout is 7200 s, the limit is 3600 s",
        () -> db.withTimeout(Duration.ofHours(2)).put(A, ONE));
  }

  @Test
  void readsRangesInBothDirectionsWholeAndInPages() {
    for (int i = 0; i < 10; i++) {
      db.put(Key.utf8("k" + i), Value.number(i));
      db.put(Key.utf8("x" + i), Value.number(i));
    }
    KeyRange ks = KeyRange.prefix(Key.utf8("k"));

    assertEquals(20, db.scan(KeyRange.ALL).list().size());
    assertEquals(List.of("k9", "k8"), keys(db.scan(ks).reverse().limit(2).list()));
    assertEquals(List.of("x0", "x1"), keys(db.scan(KeyRange.from(Key.utf8("x"))).limit(2).list()));
    db.transact(
        tx -> {
          tx.delete(Key.utf8("k3"));
          List<String> all = new ArrayList<>();
          for (List<Entry> page : tx.scan(ks).limit(5).pages()) {
            assertTrue(page.size() <= 3, "a page is what the store gives at a time");
            all.addAll(keys(page));
          }
          assertEquals(List.of("k0", "k1", "k2", "k4", "k5"), all);
          return all;
        });
    List<String> paged = new ArrayList<>();
    db.scan(KeyRange.ALL, ReadOptions.NEAREST)
        .reverse()
        .limit(18)
        .pages()
        .forEach(page -> paged.addAll(keys(page)));
    assertEquals(18, paged.size());
    assertEquals("x9", paged.getFirst());
    assertEquals("k1", paged.getLast());
  }

  @Test
  void comparesAndSetsAddsAndDeletes() {
    assertTrue(db.compareAndSet(A, Optional.empty(), ONE));
    assertTrue(!db.compareAndSet(A, Optional.of(TWO), ONE));
    assertTrue(db.compareAndSet(A, Optional.of(ONE), TWO));
    assertEquals(5, db.add(A, 3));
    assertEquals(-3, db.add(Z, -3));
    db.batch(new Batch().add(A, 1).put(Z, ONE).delete(Z));
    assertEquals(Value.number(6), db.get(A, ReadOptions.NEAREST).orElseThrow());
    db.delete(A);
    assertEquals(List.of(), db.scan(KeyRange.ALL).list());
  }

  @Test
  void letsATransactionBeEndedByHand() {
    try (OpenTransaction tx = db.begin()) {
      tx.put(A, ONE);
      assertEquals(ONE, tx.get(A).orElseThrow());
      assertTrue(tx.approximateSize() > 2);
      assertTrue(db.get(A).isEmpty());
      tx.commit();
      assertThrows(PermanentException.class, () -> tx.put(A, TWO));
    }
    try (OpenTransaction tx = db.begin()) {
      tx.put(A, TWO);
    }
    assertEquals(ONE, db.get(A).orElseThrow(), "closed without a commit");

    OpenTransaction late = db.begin();
    late.get(A);
    db.put(A, TWO);
    late.put(Z, ONE);
    var conflict = assertThrows(RetriableException.class, late::commit);
    assertEquals(Optional.of(A), conflict.key());
    assertEquals(AbortReason.Kind.READ_CONFLICT, conflict.reason().orElseThrow().kind());
  }

  @Test
  void findsOutWhatItCouldNotTell() {
    transport.lose(0, request -> false, reply -> reply instanceof ClientMessage.Ended);
    transport.lose(1, request -> false, reply -> reply instanceof ClientMessage.Ended);
    var unknown =
        assertThrows(
            UnknownOutcomeException.class,
            () -> db.withTimeout(Duration.ofMillis(300)).put(A, ONE));
    transport.lose(0, request -> false, reply -> false);

    String token = unknown.outcomeToken();
    assertEquals(token, Tokens.format(Tokens.parse(token)));
    assertTrue(String.valueOf(unknown.getMessage()).contains(token));
    assertInstanceOf(Outcome.Committed.class, db.outcome(token));
    assertPermanent("not a token", () -> db.outcome(db.sessionToken()));
    assertPermanent("copy it again", () -> db.outcome(token.replaceFirst("@[0-9]*", "@7")));
    assertPermanent("not a session token", () -> db.resume(token));
    assertEquals(ONE, db.get(A).orElseThrow());
  }

  /// Q14: if the token resolved as committed, the application would rely on writes that never
  /// happened.
  @Test
  void theTokenOfAProgramThatGaveUpIsAborted() {
    transport.lose(0, request -> false, reply -> reply instanceof ClientMessage.Ended);
    transport.lose(1, request -> false, reply -> reply instanceof ClientMessage.Ended);
    Program sell = Program.parse("require get \"a\" > 0 else \"sold out\"\nadd \"a\" -1");
    var unknown =
        assertThrows(
            UnknownOutcomeException.class,
            () -> db.withTimeout(Duration.ofMillis(300)).execute(sell, Map.of()));
    transport.lose(0, request -> false, reply -> false);
    var aborted = assertInstanceOf(Outcome.Aborted.class, db.outcome(unknown.outcomeToken()));
    assertEquals("the program gave up: sold out", aborted.reason().detail());
  }

  /// Q14: an application that takes a lock by compare-and-set must not be told that a failed
  /// attempt succeeded.
  @Test
  void theTokenOfACompareAndSetIsCommittedOnlyIfItHasWritten() {
    db.put(A, ONE);
    var aborted = assertInstanceOf(Outcome.Aborted.class, outcomeOfSwap(Optional.empty()));
    assertEquals(
        "a requirement of the batch did not hold, so it wrote nothing", aborted.reason().detail());
    assertEquals(Optional.of(ONE), db.get(A));
    assertInstanceOf(Outcome.Committed.class, outcomeOfSwap(Optional.of(ONE)));
    assertEquals(Optional.of(TWO), db.get(A));
  }

  private Outcome outcomeOfSwap(Optional<Value> expected) {
    transport.lose(0, request -> false, reply -> reply instanceof ClientMessage.Ended);
    transport.lose(1, request -> false, reply -> reply instanceof ClientMessage.Ended);
    var unknown =
        assertThrows(
            UnknownOutcomeException.class,
            () -> db.withTimeout(Duration.ofMillis(300)).compareAndSet(A, expected, TWO));
    transport.lose(0, request -> false, reply -> false);
    transport.lose(1, request -> false, reply -> false);
    return db.outcome(unknown.outcomeToken());
  }

  @Test
  void aBatchKeepsEveryRequirementOnAKey() {
    db.put(A, ONE);
    Batch contradictory = new Batch().require(A, Optional.of(TWO)).require(A, Optional.of(ONE));
    assertFalse(db.batch(contradictory.put(Z, ONE)));
    Value tooLargeForAProgram = Value.wrap(new byte[100_000]);
    assertFalse(db.batch(contradictory.put(Z, tooLargeForAProgram)));
    assertEquals(Optional.empty(), db.get(Z));
  }

  /// A transaction without writes has no effect, whatever became of the commit that validates its
  /// reads. An unknown outcome would suggest that it may have taken effect.
  @Test
  void whatWroteNothingIsNeverUnknown() {
    db.put(A, ONE);
    loseAnswersToCommits();
    Database hasty = db.withTimeout(Duration.ofMillis(300));
    var error = new IOException("of the application");
    var thrown =
        assertThrows(
            RetriableException.class,
            () ->
                hasty.transact(
                    tx -> {
                      tx.put(Z, tx.get(A).orElseThrow());
                      throw error;
                    }));
    assertSame(error, thrown.getCause());
    assertThrows(RetriableException.class, () -> hasty.getAll(List.of(A, Z)));
    try (OpenTransaction tx = hasty.begin(Duration.ofSeconds(5))) {
      tx.get(A);
      assertThrows(RetriableException.class, tx::commit);
    }
  }

  private void loseAnswersToCommits() {
    transport.lose(0, request -> false, reply -> reply instanceof ClientMessage.Ended);
    transport.lose(1, request -> false, reply -> reply instanceof ClientMessage.Ended);
  }

  @Test
  void readsMoreInPagesThanATransactionMayRead() {
    Value large = Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX]);
    for (int i = 0; i < 70; i++) {
      db.put(Key.tuple(i), large);
    }
    assertEquals(70, db.scan(KeyRange.ALL).stream().count());
    try (Snapshot then = db.snapshot(Duration.ZERO)) {
      assertEquals(70, then.scan(KeyRange.ALL).stream().count());
      assertEquals(Optional.of(large), then.get(Key.tuple(1)));
      assertEquals(1, then.getAll(List.of(Key.tuple(1), Z)).size());
    }
  }

  @Test
  void aRequestedPageComesFromTheSnapshot() {
    Key b = Key.utf8("b");
    db.put(A, ONE);
    db.put(b, ONE);
    try (Snapshot then = db.snapshot(Duration.ZERO)) {
      db.put(A, TWO);
      var page = then.requestPage(KeyRange.of(A, b.next()), true);
      assertEquals(List.of(b, A), page.get().stream().map(Entry::key).toList());
      assertEquals(List.of(ONE, ONE), page.get().stream().map(Entry::value).toList());
    }
  }

  @Test
  void aSnapshotOfAgeZeroIncludesWhatTheSessionHasSeen() {
    Timestamp ahead = db.now().plusMillis(500);
    db.resume(Tokens.format(ahead));
    try (Snapshot then = db.snapshot(Duration.ZERO)) {
      assertFalse(then.at().isBefore(ahead));
    }
  }

  /// Single operations are strict even at isolation levels that allow lost updates.
  @Test
  void singleOperationsAreStrictAtAnyLevel() {
    db.put(A, ONE);
    transport.lag(1);
    for (Isolation level : Isolation.values()) {
      Database weak = db.at(level);
      weak.put(A, ONE);
      weak.put(A, TWO);
      assertTrue(!weak.compareAndSet(A, Optional.of(ONE), ONE), level::label);
      assertTrue(weak.compareAndSet(A, Optional.of(TWO), ONE), level::label);
      assertEquals(2, weak.add(A, 1), level::label);
    }
  }

  @Test
  void aBatchHappensOnlyIfAllThatItRequiresHolds() {
    db.put(A, ONE);
    assertTrue(
        !db.batch(
            new Batch().require(A, Optional.of(ONE)).require(Z, Optional.of(ONE)).put(A, TWO)));
    assertEquals(ONE, db.get(A).orElseThrow());
    assertTrue(
        db.batch(
            new Batch().require(A, Optional.of(ONE)).require(Z, Optional.empty()).put(A, TWO)));
    assertEquals(TWO, db.get(A).orElseThrow());
  }

  @Test
  void theSameConnectionUsedInAnotherWayIsNotItsToClose() {
    try (Database hasty = db.withTimeout(Duration.ofSeconds(1))) {
      hasty.put(A, ONE);
    }
    assertEquals(Map.of(A, ONE), db.getAll(List.of(A, Z), ReadOptions.NEAREST));
  }

  @Test
  void readsAndWritesWithoutWaiting() {
    db.putAsync(A, ONE).join();
    assertEquals(ONE, db.getAsync(A).join().orElseThrow());
  }

  @Test
  void connectsHoweverLongItMayTake() {
    Options patient = Options.defaults().withConnectTimeout(ChronoUnit.FOREVER.getDuration());
    try (Database other = Meridian.connect(InMemoryTransport.ofTwoRegions(), patient)) {
      assertTrue(other.get(A).isEmpty());
    }
  }

  @Test
  void goesOnWhenACoordinatorDiesAndReturns() {
    db.put(A, ONE);
    transport.kill(0);
    Result<Optional<Value>> elsewhere = db.execute(tx -> tx.get(A));
    assertEquals(ONE, elsewhere.value().orElseThrow());
    assertEquals(List.of(new RegionId("belgium")), elsewhere.regions());
    transport.kill(1);
    transport.restart(0);
    assertEquals(ONE, db.get(A).orElseThrow());
  }

  @Test
  void runsOnThreadsOfItsOwnToo() {
    CompletableFuture<Value> future =
        db.transactAsync(
            tx -> {
              tx.put(A, ONE);
              return tx.get(A).orElseThrow();
            });
    assertEquals(ONE, future.join());

    var failing =
        db.transactAsync(
            tx -> {
              throw new IOException("of the application");
            });
    var thrown = assertThrows(CompletionException.class, failing::join);
    assertInstanceOf(IOException.class, thrown.getCause());
  }

  @Test
  void saysWhyItCannotConnect() {
    var dead = new InMemoryTransport(new FakeStore(1), "nowhere");
    dead.kill(0);
    Options impatient = Options.defaults().withConnectTimeout(Duration.ofMillis(100));

    var error = assertThrows(RetriableException.class, () -> Meridian.connect(dead, impatient));
    String message = String.valueOf(error.getMessage());
    assertTrue(message.contains("100 ms"), message);
    assertTrue(message.contains("connection refused"), message);
  }

  @Test
  void refusesToWorkOnceItIsClosed() {
    db.close();
    assertPermanent("connect again", () -> db.get(A));
    assertPermanent("connect again", db::begin);
  }

  @Test
  void stopsReadingWhenItsThreadIsInterrupted() {
    transport.lose(0, request -> request instanceof ClientMessage.Read, reply -> false);
    transport.lose(1, request -> request instanceof ClientMessage.Read, reply -> false);
    Thread.currentThread().interrupt();
    var interrupted = assertThrows(PermanentException.class, () -> db.transact(tx -> tx.get(A)));
    assertEquals(AbortReason.Kind.CANCELLED, interrupted.reason().orElseThrow().kind());
    assertTrue(Thread.interrupted(), "the interruption is still known");
  }

  @Test
  void writesDownEveryAttemptAsTheCheckerReadsIt(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("history.jsonl");
    try (Recorder recorder = Recorder.to(file);
        Database recorded =
            Meridian.connect(
                InMemoryTransport.ofTwoRegions(), Options.defaults().withRecorder(recorder))) {
      recorded.put(A, Value.utf8("one \"word\""));
      recorded.add(Z, 7);
      recorded.transact(
          tx -> {
            Checked.append(tx, Key.utf8("list"), "5");
            Checked.append(tx, Key.utf8("list"), "6");
            return Checked.readList(tx, Key.utf8("list"));
          });
      var runs = new AtomicInteger();
      recorded.transact(
          tx -> {
            tx.get(Z);
            if (runs.incrementAndGet() == 1) {
              recorded.delete(Z);
            }
            tx.put(A, TWO);
            return 0;
          });
      assertThrows(
          IllegalStateException.class,
          () ->
              recorded.transact(
                  tx -> {
                    tx.get(A);
                    tx.put(A, ONE);
                    tx.get(A);
                    throw new IllegalStateException();
                  }));
    }

    List<String> lines = Files.readAllLines(file);
    List<String> brief =
        lines.stream()
            .map(line -> line.replaceAll("\"txn\":\"[^\"]+\",", ""))
            .map(line -> line.replaceAll("\"(invoke|complete)\":\\d+,", ""))
            .map(line -> line.replaceAll(",\"ts\":\"[0-9a-f]+\"", ",\"ts\":1"))
            .map(line -> line.replaceAll("(\"read\",\"[az]\",[^\\]]+),\"[0-9a-f]+\"]", "$1,v]"))
            .map(line -> line.replace(",\"level\":\"strict-serializable\"", ""))
            .toList();
    assertEquals(
        List.of(
            "{\"session\":0,\"outcome\":\"committed\",\"ts\":1,\"ops\":[[\"write\",\"a\",\"one"
                + " \\\"word\\\"\"]]}",
            "{\"session\":0,\"outcome\":\"committed\",\"ts\":1,\"ops\":[[\"read\",\"z\",null],"
                + "[\"write\",\"z\",7]]}",
            "{\"session\":0,\"outcome\":\"committed\",\"ts\":1,\"ops\":[[\"append\",\"list\",5],"
                + "[\"append\",\"list\",6],[\"read\",\"list\",[5,6]]]}",
            "{\"session\":1,\"outcome\":\"committed\",\"ts\":1,\"ops\":[[\"write\",\"z\",null]]}",
            "{\"session\":0,\"outcome\":\"aborted\",\"ops\":[[\"read\",\"z\",7,v],"
                + "[\"write\",\"a\",2]]}",
            "{\"session\":0,\"outcome\":\"committed\",\"ts\":1,\"ops\":[[\"read\",\"z\",null],"
                + "[\"write\",\"a\",2]]}",
            "{\"session\":0,\"outcome\":\"committed\",\"ops\":[[\"read\",\"a\",2,v]]}"),
        brief);
    assertTrue(lines.stream().allMatch(line -> line.contains("\"invoke\":")));
    String written = lines.get(5).replaceAll(".*\"ts\":(\"[0-9a-f]+\").*", "$1");
    assertTrue(lines.get(6).contains("[\"read\",\"a\",2," + written + "]"), lines.get(6));
  }

  private static List<String> keys(List<Entry> entries) {
    return entries.stream().map(entry -> entry.key().toString()).toList();
  }

  private static void assertPermanent(
      String part, org.junit.jupiter.api.function.Executable action) {
    String message = String.valueOf(assertThrows(PermanentException.class, action).getMessage());
    assertTrue(message.contains(part), message);
  }

  /// A nearby replica that has not yet applied the client's write would return the previous value.
  @Test
  void aTransactionBeginsWithWhatItsClientHasWritten() {
    var store = new FakeStore(3, "m");
    var lagging = new InMemoryTransport(store, "oregon");
    var reads = new AtomicInteger();
    try (Database own = Meridian.connect(lagging, Options.defaults())) {
      own.put(A, ONE);
      lagging.lag(1);
      lagging.lose(
          0,
          request -> {
            if (request instanceof ClientMessage.Read && reads.incrementAndGet() == 3) {
              store.set("b", "the write of A has arrived now");
            }
            return false;
          },
          reply -> false);

      Result<Optional<Value>> found = own.execute(tx -> tx.get(A));

      assertEquals(Optional.of(ONE), found.value());
      assertEquals(1, found.attempts());
      assertEquals(3, reads.get());
    }
  }

  @Test
  void readsAheadInOneRequestWhatIsKnownFromThenOn() {
    db.batch(new Batch().put(A, ONE).put(Z, TWO));
    var reads = new AtomicInteger();
    transport.lose(
        0,
        request -> {
          reads.addAndGet(request instanceof ClientMessage.Read ? 1 : 0);
          return false;
        },
        reply -> false);
    db.transact(
        tx -> {
          assertEquals(new Known(List.of(), false), tx.known(Wanted.key(A)));

          tx.readAhead(List.of(Wanted.key(A), new Wanted(KeyRange.from(Key.utf8("b")), 1, true)));

          assertEquals(ONE, tx.known(Wanted.key(A)).rows().getFirst().value());
          assertEquals(Optional.of(TWO), tx.get(Z));
          assertTrue(tx.known(new Wanted(KeyRange.from(Z), 0, false)).isWhole());
          assertFalse(tx.known(new Wanted(KeyRange.ALL, 0, false)).isWhole());
        });
    assertEquals(1, reads.get());
  }

  @Test
  void takesBackWhatWasWrittenSinceAMark() {
    db.transact(
        tx -> {
          tx.put(A, ONE);
          Transaction.Mark mark = tx.mark();
          tx.put(A, TWO);
          tx.put(Z, TWO);
          tx.undoTo(mark);
        });
    assertEquals(Map.of(A, ONE), db.getAll(List.of(A, Z)));
  }

  @Test
  void anOpenTransactionOfOneMomentIsValidatedIfItWrites() {
    try (OpenTransaction open = db.begin(Duration.ofSeconds(10), ReadOptions.SESSION)) {
      open.get(A);
      db.put(A, TWO);
      open.put(Z, ONE);
      assertThrows(RetriableException.class, open::commit);
    }
    assertThrows(
        PermanentException.class, () -> db.begin(Duration.ofSeconds(1), ReadOptions.NEAREST));
  }
}
