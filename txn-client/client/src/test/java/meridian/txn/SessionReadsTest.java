package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import org.junit.jupiter.api.Test;

/// Tests which replica and timestamp a session reads from, and whether the commit validates the
/// reads.
class SessionReadsTest extends SessionFixture {
  @Test
  void oneStrictReadOfOneShardNeedsNoCommit() {
    store.set("a", "1");
    transact(
        TxnOptions.within(10 * SECOND).reading(TxnOptions.Reads.STRICT),
        readAll(KeyRange.point(A)));
    world.run(SECOND);

    assertEquals(Optional.empty(), ((TxnEnd.Committed) result().end()).ts());
    assertEquals(List.of(), client.commitsSent());
  }

  @Test
  void aReadOfTheNearestReplicaIsTakenAsItIs() {
    store.set("a", "1");
    List<Optional<Entry>> found = new ArrayList<>();
    transact(
        TxnOptions.within(10 * SECOND).reading(TxnOptions.Reads.NEAREST),
        attempt ->
            attempt.get(
                A,
                answer -> {
                  found.add(((CallbackResult.Ok<Optional<Entry>>) answer).value());
                  attempt.commit();
                }));
    world.run(SECOND);

    assertInstanceOf(TxnEnd.Committed.class, result().end());
    assertEquals(List.of(), client.commitsSent());
    assertTrue(found.getFirst().isPresent());
  }

  /// A retry would read at the same timestamp, which would still be too old.
  @Test
  void aReadAsOfATimeThatIsGoneFailsAtOnceAndIsNotRunAgain() {
    world.coordinator(0).refuseNext(1, ClientMessage.Code.TOO_OLD);
    List<CallbackResult<Optional<Entry>>> answers = new ArrayList<>();
    transact(
        TxnOptions.within(10 * SECOND)
            .readingAsOf(new Moment.Exactly(meridian.model.Timestamp.ofMillis(1))),
        attempt ->
            attempt.get(
                A,
                answer -> {
                  answers.add(answer);
                  attempt.rollback();
                }));
    world.run(SECOND);

    assertInstanceOf(
        InvalidRequest.class, ((CallbackResult.Failed<Optional<Entry>>) answers.getFirst()).why());
    assertEquals(1, answers.size());
  }

  @Test
  void aReadOverSeveralShardsOrPagesIsValidatedByACommitThatWritesNothing() {
    List.of("a", "b", "c").forEach(key -> store.set(key, "1"));
    for (KeyRange range : List.of(KeyRange.ALL, KeyRange.of(A, Key.utf8("d")))) {
      transact(TxnOptions.within(10 * SECOND).reading(TxnOptions.Reads.STRICT), readAll(range));
      world.run(SECOND);

      assertTrue(((TxnEnd.Committed) result().end()).ts().isPresent());
      assertEquals(List.of(), client.commitsSent().getLast().writes());
      assertFalse(client.commitsSent().getLast().reads().isEmpty());
    }
    assertEquals(2, client.commitsSent().size());
  }

  /// S4: the two levels differ only for read-only transactions. A writer with unvalidated reads
  /// could lose an update.
  @Test
  void aTransactionThatWritesHasItsReadsValidatedAtBothSerializableLevels() {
    store.set("a", "1");
    for (Isolation level : List.of(Isolation.STRICT_SERIALIZABLE, Isolation.SERIALIZABLE)) {
      transact(
          TxnOptions.within(10 * SECOND).at(level),
          attempt ->
              attempt.get(
                  A,
                  found -> {
                    attempt.put(Z, ONE);
                    attempt.commit();
                  }));
      world.run(SECOND);

      ClientMessage.Commit sent = client.commitsSent().getLast();
      assertEquals(level, sent.isolation());
      assertEquals(
          List.of(KeyRange.point(A)),
          sent.reads().stream().map(read -> read.observed().range()).toList());
    }
  }

  /// S4: read committed validates no reads, whichever replicas served them, so a commit request
  /// would be wasted.
  @Test
  void aReadCommittedTransactionWithoutWritesSendsNoCommit() {
    store.set("a", "1");
    for (TxnOptions.Reads reads : TxnOptions.Reads.values()) {
      transact(
          TxnOptions.within(10 * SECOND).at(Isolation.READ_COMMITTED).reading(reads),
          attempt -> attempt.get(A, first -> attempt.get(Z, second -> attempt.commit())));
      world.run(SECOND);

      assertEquals(new TxnEnd.Committed(Optional.empty()), results.removeLast().end());
    }
    assertEquals(List.of(), client.commitsSent());
  }

  /// A session's snapshots are slightly in the past, but never before the latest timestamp that it
  /// has seen.
  @Test
  void aSnapshotOfASessionShowsWhatTheSessionHasSeen() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    Timestamp seen = Timestamp.ofMicros(world.nowMicros()).plusMillis(100);
    session.saw(seen);
    transact(
        TxnOptions.within(10 * SECOND).reading(TxnOptions.Reads.SNAPSHOT),
        attempt -> attempt.get(A, found -> attempt.commit()));
    world.run(SECOND);

    var asked =
        client.sent().stream()
            .map(SessionOutput.Send::request)
            .filter(ClientMessage.Read.class::isInstance)
            .map(request -> ((ClientMessage.Read) request).at())
            .toList();
    assertEquals(List.of(seen), asked);
  }

  /// The caller asked for no particular timestamp, so the session retries at a later one instead of
  /// resending the read.
  @Test
  void aSnapshotThatIsTooOldIsFollowedByALaterOne() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    world.coordinator(0).refuseNext(1, ClientMessage.Code.TOO_OLD);
    transact(
        TxnOptions.within(10 * SECOND).reading(TxnOptions.Reads.SNAPSHOT),
        attempt -> attempt.get(A, found -> attempt.commit()));
    world.run(SECOND);

    assertInstanceOf(TxnEnd.Committed.class, result().end());
    assertEquals(2, result().attempts());
  }

  /// The session sends no other request meanwhile that could trigger the failover.
  @Test
  void aSnapshotIsKeptThroughAnotherCoordinatorWhereTheFirstIsDown() {
    keepASnapshot();
    world.coordinator(0).crash();
    world.run(15 * SECOND);

    assertTrue(isKeptThrough(1));
  }

  @Test
  void aSnapshotIsKeptThroughAnotherCoordinatorWhereTheFirstIsSilent() {
    keepASnapshot();
    world.coordinator(0).mute(true);
    world.run(15 * SECOND);

    assertTrue(isKeptThrough(1));
  }

  @Test
  void aSnapshotThatIsNeverClosedIsNoLongerHeldAfterADay() {
    keepASnapshot();
    world.run(24 * 3_600 * SECOND - 60 * SECOND);
    int sent = client.sent().size();
    world.run(120 * SECOND);
    assertTrue(holdsSince(sent) > 0);
    sent = client.sent().size();
    world.run(120 * SECOND);
    assertEquals(0, holdsSince(sent));
  }

  @Test
  void aPagedScanHoldsItsSnapshotUntilItIsIdle() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    Timestamp at = session.now();
    for (int page = 0; page < 4; page++) {
      session.continueScan(at);
      world.run(30 * SECOND);
      int sent = client.sent().size();
      world.run(25 * SECOND);
      assertTrue(holdsSince(sent) > 0);
    }
    world.run(10 * SECOND);
    int sent = client.sent().size();
    world.run(120 * SECOND);
    assertEquals(0, holdsSince(sent));
  }

  private long holdsSince(int sent) {
    return client.sent().stream()
        .skip(sent)
        .filter(send -> send.request() instanceof ClientMessage.KeepSnapshot)
        .count();
  }

  private void keepASnapshot() {
    session.connect(SECOND, () -> {});
    world.run(SECOND);
    session.keep(session.now());
    world.run(SECOND);
    assertTrue(isKeptThrough(0));
    assertFalse(isKeptThrough(1));
  }

  private boolean isKeptThrough(int endpoint) {
    return client.sent().stream()
        .filter(send -> send.endpoint() == endpoint)
        .anyMatch(send -> send.request() instanceof ClientMessage.KeepSnapshot);
  }

  /// S3: an application's exception surfaces only after its reads are validated; on a conflict the
  /// transaction is retried. This prevents errors caused by a state that never existed.
  @Test
  void surfacesAnErrorOnlyOverReadsThatHold() {
    store.set("a", "1");
    var error = new ArithmeticException("of the application");
    transact(
        attempt ->
            attempt.get(
                A,
                found -> {
                  attempt.put(Z, ONE);
                  if (attempts.size() == 1) {
                    store.set("a", "2");
                  }
                  attempt.fail(error);
                }));
    world.run(SECOND);

    assertEquals(new TxnEnd.Failed(error), result().end());
    assertEquals(2, result().attempts(), "the first had read what was no longer so");
    assertTrue(store.value(Z).isEmpty(), "what it wrote is not written");
  }
}
