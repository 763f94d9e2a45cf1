package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.model.AbortReason;
import meridian.model.Isolation;
import meridian.model.KeyRange;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import org.junit.jupiter.api.Test;

class SessionTest extends SessionFixture {
  @Test
  void commitsWhatItReadAndWroteAndSaysWhereAndWhen() {
    store.set("a", "41");
    transact(
        attempt ->
            attempt.add(
                A,
                1,
                sum -> {
                  attempt.put(Z, ONE);
                  attempt.commit();
                }));
    world.run(SECOND);

    TxnResult result = result();
    var committed = assertInstanceOf(TxnEnd.Committed.class, result.end());
    assertEquals("42", store.value(A).orElseThrow().toUtf8());
    assertEquals(1, result.attempts());
    assertEquals(List.of(new ShardId(1), new ShardId(2)), result.shards());
    assertEquals(List.of(new RegionId("region-0")), result.regions());
    assertEquals(session.seen(), committed.ts().orElseThrow());
  }

  @Test
  void mintsIdsFromTheCoordinatorsClockAsItGoesOn() {
    world.coordinator(0).inner().withClockAhead(5_000);
    transact(write(A));
    world.run(2 * SECOND);
    transact(write(A));
    world.run(SECOND);

    long secondBegan = result().txn().begin().millis();
    long coordinatorsNow = world.nowMicros() / 1_000 + 5_000;
    assertTrue(Math.abs(coordinatorsNow - 1_000 - secondBegan) < 50, "off by more than the way");
    assertEquals(2, result().txn().sequence());
  }

  @Test
  void ignoresTheClockInALateAnswer() {
    transact(write(A));
    world.run(5 * SECOND);
    TxnResult first = result();
    session.onReply(
        0,
        new ClientMessage.Ended(
            client.commitsSent().getFirst().id(),
            first.txn(),
            new Outcome.Committed(session.seen()),
            first.shards(),
            first.txn().begin(),
            Optional.empty()));
    transact(write(A));
    world.run(SECOND);

    long millisBetween = result().txn().begin().millis() - first.txn().begin().millis();
    assertTrue(Math.abs(5_000 - millisBetween) < 50, millisBetween + " ms");
  }

  /// C16: a late clock reading must not set the client's estimate back. A reply can be delayed, or
  /// the client paused before it reads the reply.
  @Test
  void aSlowAnswerDoesNotMakeTheNextReadStaler() {
    answerSlowlyAfterAClockThatWasAhead(0);
    assertReadsTwoSecondsAgo();
  }

  /// C16: a slow reply must not set the estimate far back merely because coordinators' clocks
  /// differ slightly, or the client's clock drifts.
  @Test
  void aSlowAnswerOfASlightlyEarlierClockDoesNotMakeTheNextReadStaler() {
    answerSlowlyAfterAClockThatWasAhead(20);
    assertReadsTwoSecondsAgo();
  }

  private void answerSlowlyAfterAClockThatWasAhead(long aheadMillis) {
    world.coordinator(0).inner().withClockAhead(aheadMillis);
    transact(write(A));
    world.run(SECOND);
    world.coordinator(0).inner().withClockAhead(0);
    world.coordinator(0).busy(true);
    world.coordinator(1).busy(true);
    transact(write(Z));
    world.run(1_000);
    ClientMessage.Reply slow =
        world.coordinator(0).inner().answer(client.commitsSent().getLast(), world.nowMicros());
    world.run(8 * SECOND);
    session.onReply(0, slow);

    assertInstanceOf(TxnEnd.Committed.class, result().end());
  }

  /// C16: a late `Welcome` must not set the clock estimate back. It can be late because a client
  /// resends `Hello`, or queues it behind a large request.
  @Test
  void aLateWelcomeDoesNotMakeTheNextReadStaler() {
    transact(write(A));
    world.run(SECOND);
    ClientMessage.Reply late =
        world.coordinator(0).inner().answer(client.sent().getFirst().request(), world.nowMicros());
    world.run(8 * SECOND);
    session.onReply(0, assertInstanceOf(ClientMessage.Welcome.class, late));

    assertReadsTwoSecondsAgo();
  }

  @Test
  void followsACoordinatorsClockBack() {
    world.coordinator(0).inner().withClockAhead(5_000);
    transact(write(A));
    world.run(SECOND);
    world.coordinator(0).inner().withClockAhead(0);
    transact(readAll(KeyRange.ALL));
    world.run(SECOND);

    assertTrue(Math.abs(world.nowMicros() / 1_000 - session.now().millis()) < 50);
  }

  /// C16: the refusal arrives too late to correct the clock estimate fully. The read must be
  /// retried, not fail.
  @Test
  void repeatsAReadOfTheFutureAfterASlowRefusal() {
    world.coordinator(0).inner().withClockAhead(15_000);
    transact(write(A));
    world.run(SECOND);
    world.coordinator(0).inner().withClockAhead(0);
    world.coordinator(0).mute(true);
    world.coordinator(1).mute(true);
    transact(
        TxnOptions.within(20 * SECOND).readingAsOf(new Moment.Recent(SECOND, false)),
        readAll(KeyRange.ALL));
    world.run(1_000);
    var read = assertInstanceOf(ClientMessage.Read.class, client.sent().getLast().request());
    world.run(8 * SECOND);
    Timestamp clock = Timestamp.ofMicros(world.nowMicros());
    world.coordinator(0).mute(false);
    world.coordinator(1).mute(false);
    session.onReply(
        0,
        new ClientMessage.Refused(
            read.id(), ClientMessage.Code.INVALID_ARGUMENT, "in the future", 0, clock));
    world.run(10 * SECOND);

    assertInstanceOf(TxnEnd.Committed.class, result().end());
    assertEquals(2, result().attempts());
  }

  @Test
  void repeatsAStatementWhoseSnapshotIsInTheCoordinatorsFuture() {
    world.coordinator(0).inner().withClockAhead(15_000);
    transact(write(A));
    world.run(SECOND);
    world.coordinator(0).inner().withClockAhead(0);
    transact(
        attempt -> {
          attempt.beginStatement().readNewSnapshot();
          readAll(KeyRange.ALL).accept(attempt);
        });
    world.coordinator(0).mute(true);
    world.run(1_000);
    var read = assertInstanceOf(ClientMessage.Read.class, client.sent().getLast().request());
    Timestamp clock = Timestamp.ofMicros(world.nowMicros());
    world.coordinator(0).mute(false);
    session.onReply(
        0,
        new ClientMessage.Refused(
            read.id(), ClientMessage.Code.INVALID_ARGUMENT, "in the future", 0, clock));
    world.run(10 * SECOND);

    assertInstanceOf(TxnEnd.Committed.class, result().end());
    assertEquals(2, result().attempts());
  }

  private void assertReadsTwoSecondsAgo() {
    long beganMillis = world.nowMicros() / 1_000;
    transact(
        TxnOptions.within(SECOND).readingAsOf(new Moment.Recent(2 * SECOND, false)),
        readAll(KeyRange.ALL));
    world.run(1_000);
    var read = assertInstanceOf(ClientMessage.Read.class, client.sent().getLast().request());
    long ageMillis = beganMillis - read.at().millis();
    assertTrue(Math.abs(2_000 - ageMillis) < 50, ageMillis + " ms");
  }

  /// The coordinator refuses a transaction ID whose time is too far from its clock. The commit had
  /// no effect, so the session resends the same attempt with an ID based on the clock in the
  /// refusal.
  @Test
  void takesANewIdWhereItsClockWasTooFarOff() {
    transact(write(A));
    world.run(SECOND);
    world.coordinator(0).inner().withClockAhead(3_600_000);
    transact(write(Z));
    world.run(SECOND);

    assertInstanceOf(TxnEnd.Committed.class, result().end());
    assertEquals(1, result().attempts(), "the code ran once");
    List<TxnId> sent = client.commitsSent().stream().map(ClientMessage.Commit::txn).toList();
    assertEquals(3, sent.size());
    assertFalse(sent.get(1).isSameTransaction(sent.get(2)));
    assertTrue(sent.get(2).begin().millis() - sent.get(1).begin().millis() > 3_500_000);
  }

  /// C7: the commit is resent to another coordinator with the same ID, so that it cannot take
  /// effect twice.
  @Test
  void sendsTheSameCommitAgainElsewhereWhenItsStreamIsLost() {
    world.coordinator(0).mute(false);
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    world.coordinator(0).mute(true);
    transact(write(A));
    world.run(1_000);
    world.coordinator(0).crash();
    world.run(SECOND); // well before the resend timeout

    List<ClientMessage.Commit> sent = client.commitsSent();
    assertEquals(2, sent.size());
    assertEquals(sent.get(0).txn(), sent.get(1).txn());
    assertEquals(sent.get(0).id(), sent.get(1).id());
    assertEquals(sent.get(0).writes(), sent.get(1).writes());
    assertTrue(sent.get(1).timeoutMicros() < sent.get(0).timeoutMicros());
    assertEquals(1, client.sent().getLast().endpoint());
    assertInstanceOf(TxnEnd.Committed.class, result().end());
    assertEquals(1, result().attempts());
  }

  @Test
  void turnsFromACoordinatorThatIsSilentAndComesBackWhenItSpeaks() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    world.coordinator(0).mute(true);
    transact(write(A));
    world.run(4 * SECOND);
    assertEquals(List.of(new RegionId("region-1")), result().regions());

    // The next request that prefers the first coordinator reopens its stream, but does not wait for
    // it.
    world.coordinator(0).mute(false);
    world.run(6 * SECOND);
    transact(write(A));
    world.run(4 * SECOND);
    transact(write(A));
    world.run(4 * SECOND);
    assertEquals(List.of(new RegionId("region-0")), result().regions());
  }

  /// A connection can fail without any notification. Waiting for further timeouts before reopening
  /// it would exceed the deadline.
  @Test
  void opensSilentStreamsAnewWhereThereIsNoOther() {
    for (int coordinators = 1; coordinators <= 2; coordinators++) {
      var lonely = new SessionWorld(7, store, coordinators);
      Session someone = lonely.newClient().session();
      List<TxnEnd> ended = new ArrayList<>();
      Runnable writes =
          () ->
              someone.transact(
                  TxnOptions.within(10 * SECOND),
                  attempt -> write(A).accept(attempt),
                  result -> ended.add(result.end()));
      lonely.coordinator(0).crash();
      writes.run();
      lonely.run(SECOND);
      lonely.coordinator(0).restart();
      lonely.run(5 * SECOND);
      writes.run();
      lonely.run(SECOND); // all streams are open
      for (int i = 0; i < coordinators; i++) {
        lonely.coordinator(i).loseConnection();
      }
      writes.run();
      lonely.run(10 * SECOND);
      assertEquals(3, ended.size());
      assertInstanceOf(TxnEnd.Committed.class, ended.getLast());
    }
  }

  @Test
  void anyTimeToConnectWillDo() {
    List<Boolean> connected = new ArrayList<>();
    session.connect(Long.MAX_VALUE, () -> connected.add(true));
    world.run(SECOND);
    assertEquals(List.of(true), connected);
  }

  /// If the session did not record these timestamps, a later historical read could return an older
  /// state than it has already seen.
  @Test
  void hasSeenTheDeletionsThatItWasShownAndTheOutcomesThatItWasTold() {
    store.set("a", "1");
    transact(
        attempt -> {
          attempt.delete(A);
          attempt.commit();
        });
    world.run(SECOND);
    Timestamp deleted = session.seen();
    var other = world.newClient().session();
    other.transact(
        TxnOptions.within(SECOND).reading(TxnOptions.Reads.STRICT),
        attempt -> attempt.get(A, found -> attempt.commit()),
        result -> {});
    world.run(SECOND);
    assertEquals(deleted, other.seen());

    var third = world.newClient().session();
    var token = new Outcome.Token(result().txn(), List.of(), A);
    third.resolve(token, SECOND, outcome -> {});
    world.run(SECOND);
    assertEquals(deleted, third.seen());
  }

  /// A snapshot held after that point would never be released, and the session's timers would never
  /// stop.
  @Test
  void keepsNoMomentOnceItHasLetGoOfAll() {
    session.letGoOfAll();
    transact(TxnOptions.within(SECOND).at(Isolation.SNAPSHOT), attempt -> {});
    world.run(20 * SECOND);
    assertTrue(session.nextTickMicros().isEmpty());
  }

  /// An interactive transaction may last a minute, but each operation should fail promptly if no
  /// coordinator replies.
  @Test
  void eachOperationHasItsOwnTime() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    world.coordinator(0).mute(true);
    world.coordinator(1).mute(true);
    transact(
        TxnOptions.within(60 * SECOND).atMost(1).eachWithin(2 * SECOND),
        attempt -> attempt.get(A, found -> attempt.commit()));
    world.run(2 * SECOND);
    assertEquals(AbortReason.Kind.DEADLINE, abortKind());
  }

  @Test
  void reachesTheFarCoordinatorWhereTheNearOneIsDead() {
    world.coordinator(0).crash();
    transact(write(A));
    world.run(2 * SECOND);

    assertInstanceOf(TxnEnd.Committed.class, result().end());
    assertEquals(List.of(new RegionId("region-1")), result().regions());
  }

  /// C7: a retry increments the attempt number and keeps the begin timestamp, so it does not lose
  /// its priority. It also reads current data.
  @Test
  void runsAgainAfterAConflictAsTheNextAttemptOfTheSameAge() {
    store.set("a", "1");
    List<Reading.Mode> modes = new ArrayList<>();
    transact(
        attempt ->
            attempt.get(
                A,
                found -> {
                  if (attempts.size() < 3) {
                    store.set("a", "another's");
                  }
                  attempt.put(Z, ONE);
                  attempt.commit();
                }));
    world.run(SECOND);
    client.sent().stream()
        .filter(send -> send.request() instanceof ClientMessage.Read)
        .forEach(send -> modes.add(((ClientMessage.Read) send.request()).mode()));

    assertInstanceOf(TxnEnd.Committed.class, result().end());
    assertEquals(3, result().attempts());
    assertEquals(List.of(0, 1, 2), attempts.stream().map(TxnId::attempt).toList());
    assertEquals(1, attempts.stream().map(TxnId::begin).distinct().count());
    assertEquals(List.of(Reading.Mode.NEAREST, Reading.Mode.LEADER, Reading.Mode.LEADER), modes);
  }

  /// L6: a retry that read contended keys one at a time could conflict on every attempt, and
  /// starve.
  @Test
  void readsAtOnceWhatItHasReadKeyByKey() {
    assertEquals(List.of(2, 1), requestsToRead(TxnOptions.Reads.STRICT, 1));
    assertEquals(List.of(2, 1, 1), requestsToRead(TxnOptions.Reads.VALIDATED, 2));
  }

  /// A retry prefetches the previous attempt's keys. It must not abort because of a prefetched key
  /// that it never used.
  @Test
  void whatIsExpectedAndNotReadIsNotValidated() {
    store.set("a", "1");
    transact(
        attempt ->
            attempt.get(
                A,
                found -> {
                  if (attempts.size() == 1) {
                    store.set("a", "another's");
                    attempt.get(
                        Z,
                        alsoFound -> {
                          attempt.put(B, ONE);
                          attempt.commit();
                        });
                    return;
                  }
                  store.set("z", "another's");
                  attempt.put(B, ONE);
                  attempt.commit();
                }));
    world.run(5 * SECOND);
    assertInstanceOf(TxnEnd.Committed.class, result().end());
    assertEquals(2, result().attempts());
    assertEquals(
        List.of(2, 1), client.commitsSent().stream().map(commit -> commit.reads().size()).toList());
  }

  /// If a transaction computes for a long time between two reads, the prefetched value for the
  /// second could be stale on every attempt.
  @Test
  void whatWasExpectedLongAgoIsReadAgain() {
    store.set("a", "1");
    transact(
        attempt ->
            attempt.get(
                A,
                found ->
                    world.after(
                        SECOND,
                        () -> {
                          store.set("z", "written a moment ago, " + attempts.size());
                          attempt.get(
                              Z,
                              alsoFound -> {
                                if (attempts.size() == 1) {
                                  store.set("a", "another's");
                                }
                                attempt.put(B, ONE);
                                attempt.commit();
                              });
                          client.step();
                        })));
    world.run(5 * SECOND);
    assertInstanceOf(TxnEnd.Committed.class, result().end());
    assertEquals(2, result().attempts());
  }

  /// Runs a transaction that reads two keys in sequence, and whose first `lost` attempts conflict.
  ///
  /// @return the number of read requests of each attempt
  private List<Integer> requestsToRead(TxnOptions.Reads reads, int lost) {
    store.set("a", "1");
    List<Integer> requests = new ArrayList<>();
    transact(
        TxnOptions.within(10 * SECOND).reading(reads),
        attempt -> {
          long before = readsSent();
          attempt.get(
              A,
              found ->
                  attempt.get(
                      Z,
                      alsoFound -> {
                        requests.add((int) (readsSent() - before));
                        if (attempts.size() <= lost) {
                          store.set("a", "another's");
                        }
                        attempt.put(Z, ONE);
                        attempt.commit();
                      }));
        });
    world.run(5 * SECOND);
    assertInstanceOf(TxnEnd.Committed.class, result().end());
    return requests;
  }

  private long readsSent() {
    return client.sent().stream()
        .filter(send -> send.request() instanceof ClientMessage.Read)
        .count();
  }

  @Test
  void waitsAsLongAsAnOverloadedCoordinatorAsks() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    world.coordinator(0).refuseNext(3, ClientMessage.Code.RESOURCE_EXHAUSTED);
    transact(write(A));
    world.run(SECOND);

    List<ClientMessage.Commit> sent = client.commitsSent();
    assertInstanceOf(TxnEnd.Committed.class, result().end());
    assertEquals(4, sent.size());
    assertEquals(1, sent.stream().map(ClientMessage.Commit::txn).distinct().count());
    assertEquals(
        4,
        sent.stream().map(ClientMessage.Commit::id).distinct().count(),
        "a late copy of a refusal must not be taken for the answer to the next");
    for (int i = 1; i < sent.size(); i++) {
      assertTrue(sent.get(i - 1).timeoutMicros() - sent.get(i).timeoutMicros() >= 5_000);
    }
  }

  @Test
  void reportsOverloadWhereverTheDeadlineFallsInTheBackoff() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    world.coordinator(0).refuseNext(Integer.MAX_VALUE, ClientMessage.Code.RESOURCE_EXHAUSTED);
    for (long timeout = SECOND; timeout < 3 * SECOND; timeout += SECOND / 20) {
      transact(TxnOptions.within(timeout), write(A));
      world.run(4 * SECOND);

      assertEquals(AbortReason.Kind.OVERLOADED, abortKind(), "timeout " + timeout);
    }
  }

  @Test
  void givesUpForGoodWhatCanNeverWork() {
    store.set("a", "text");
    transact(
        attempt -> {
          attempt.addBlind(A, 1);
          attempt.commit();
        });
    world.run(SECOND);

    assertEquals(AbortReason.Kind.INVALID, abortKind());
    assertEquals(1, result().attempts());
  }

  @Test
  void whatCommitsAfterHasALargerTimestamp() {
    var ahead = new Timestamp(Timestamp.ofMicros(world.nowMicros()).plusMillis(9_000).packed());
    session.saw(ahead);
    transact(write(A));
    world.run(SECOND);

    assertTrue(session.seen().isAfter(ahead));
    assertEquals(ahead, client.commitsSent().getFirst().after());
  }

  @Test
  void rollsBackWithoutAskingAnybody() {
    transact(
        attempt -> {
          attempt.put(A, ONE);
          attempt.rollback();
        });
    world.run(SECOND);

    assertEquals(AbortReason.Kind.CANCELLED, abortKind());
    assertEquals(List.of(), client.commitsSent());
  }

  @Test
  void aTransactionThatDidNothingCommitsAtOnce() {
    transact(Attempt::commit);
    world.run(SECOND);

    assertEquals(new TxnEnd.Committed(Optional.empty()), result().end());
  }

  @Test
  void anAttemptThatHasEndedDoesNothingMore() {
    List<Attempt> kept = new ArrayList<>();
    transact(
        attempt -> {
          kept.add(attempt);
          attempt.commit();
        });
    world.run(SECOND);

    org.junit.jupiter.api.Assertions.assertThrows(
        InvalidRequest.class, () -> kept.getFirst().put(A, ONE));
    org.junit.jupiter.api.Assertions.assertThrows(
        InvalidRequest.class, () -> kept.getFirst().commit());
  }

  @Test
  void stopsWhereItsAttemptsAreUsedUpAndSaysWhatWasInTheWay() {
    store.set("a", "1");
    transact(
        TxnOptions.within(10 * SECOND).atMost(1),
        attempt ->
            attempt.get(
                A,
                found -> {
                  store.set("a", "2");
                  attempt.put(Z, ONE);
                  attempt.commit();
                }));
    world.run(SECOND);

    var aborted = assertInstanceOf(TxnEnd.Aborted.class, result().end());
    assertEquals(Optional.of(A), aborted.reason().key());
  }

  @Test
  void stopsAtItsDeadlineHoweverItIsKeptFromCommitting() {
    store.set("a", "1");
    long began = world.nowMicros();
    transact(
        TxnOptions.within(2 * SECOND),
        attempt ->
            attempt.get(
                A,
                found -> {
                  store.set("a", "2");
                  attempt.put(Z, ONE);
                  attempt.commit();
                }));
    while (results.isEmpty()) {
      world.run(10_000);
    }

    assertEquals(AbortReason.Kind.READ_CONFLICT, abortKind());
    assertTrue(world.nowMicros() - began <= 2 * SECOND);
    assertTrue(result().attempts() > 3);
    assertTrue(result().attempts() < 100, "it holds back the more, the more often it failed");
  }
}
