package meridian.shard.transfer;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static meridian.shard.TransferFixture.among;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.codec.MessageCodec;
import meridian.entry.Ballot;
import meridian.entry.Decision;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.program.Inputs;
import meridian.shard.ShardReplica;
import meridian.shard.TransferFixture;
import meridian.shard.Tuning;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.StoredRows;
import meridian.storage.TxnRecord;
import org.junit.jupiter.api.Test;

/// Tests state transfer: a follower that is behind every peer's truncated log receives the state in
/// chunks.
class SnapshotReceiverTest {
  private static final long PIECE_BYTES = 1 << 20;

  /// The size limit of a chunk: one megabyte, plus the value that crosses that mark.
  private static final int PIECE_BYTES_MAX = 2_200_000;

  private TransferFixture fixture = new TransferFixture();

  @Test
  void aFollowerBehindTheCutLogGetsTheStateInPiecesAndThenTheLog() {
    fixture.leaveBehind();
    fixture.catchUp(A);
    assertTrue(fixture.fetches().size() >= 4, "in one piece: " + fixture.fetches());
    assertEquals(
        fixture.fetches().size(),
        fixture.fetches().stream().map(StateMessage.SnapshotFetch::after).distinct().count(),
        "a piece was sent twice");
  }

  @Test
  void aRoundTripCarriesFourPiecesAndNoneIsSentTwice() {
    fixture.leaveBehind();
    for (int i = 0; i < 40; i++) {
      fixture.write(A, "large" + i, 550_000, A, B);
    }
    fixture.run(1_000_000, A, B);
    fixture.micros += 200_000;
    fixture.step(A, new Input.Tick());
    int most = 0;
    for (int trip = 0; trip < 12; trip++) {
      long before = chunks().size();
      fixture.deliver(l -> l.from().equals(A) && l.to().equals(C));
      fixture.deliver(l -> l.from().equals(C) && l.to().equals(A));
      most = (int) Math.max(most, chunks().size() - before);
    }
    assertEquals(4, most);
    fixture.catchUp(A);
    assertEquals(chunks().stream().distinct().toList(), chunks());
  }

  /// P10: each repeated request would add chunks to the queue of a slow link.
  @Test
  void aPieceIsNotAskedForAgainWhileLargeMessagesArriveButNotForEver() {
    fixture.leaveBehind();
    fixture.micros += 200_000;
    fixture.step(A, new Input.Tick());
    for (int trip = 0; trip < 12 && fixture.fetches().isEmpty(); trip++) {
      fixture.deliver(l -> l.from().equals(A) && l.to().equals(C));
      fixture.deliver(l -> l.from().equals(C) && l.to().equals(A));
    }
    receiveFor(24);
    assertEquals(1, fixture.fetches().size());
    receiveFor(3);
    assertEquals(2, fixture.fetches().size());
  }

  private void receiveFor(int seconds) {
    for (int i = 0; i < 2 * seconds; i++) {
      fixture.micros += 500_000;
      fixture.step(C, new Input.Receiving(A));
      fixture.step(C, new Input.Tick());
      fixture.deliver(l -> l.from().equals(C) && l.to().equals(A));
    }
  }

  /// A repair needs only one chunk at a time.
  @Test
  void piecesComeUnaskedOnlyForWhoeverHasRoom() {
    fixture.leaveBehind();
    var sending = new SnapshotSender(SHARD, fixture.machines.get(A).state, PIECE_BYTES);
    var replica = fixture.machines.get(A).replica();
    long slot = fixture.machines.get(A).state.tables(SHARD).orElseThrow().slot();
    var first =
        StateMessage.SnapshotFetch.ofRepair(
            SHARD, replica.replica().ballot(), slot, new StateMessage.Cursor.Keys(Key.EMPTY));
    Effects out = new Effects();
    sending.onFetch(first, C, replica.group().log().slotFirst(), fixture.now(), out);
    assertEquals(1, out.sendsAhead().size() + out.sends().size());
  }

  /// Returns the start cursors of the delivered chunks.
  private List<StateMessage.Cursor> chunks() {
    return fixture.delivered.stream()
        .map(TransferFixture.Letter::message)
        .filter(StateMessage.SnapshotChunk.class::isInstance)
        .map(chunk -> ((StateMessage.SnapshotChunk) chunk).after())
        .toList();
  }

  /// The sender does not freeze its state: writes continue, and reach the copy too.
  @Test
  void theLeaderGoesOnWritingWhileTheStateIsCopied() {
    fixture.leaveBehind();
    int before = fixture.fetches().size();
    for (int i = 0; i < 40; i++) {
      fixture.write(A, String.format("k%03d", (i * 37) % 140), 10_000 + i, A, B);
      fixture.run(50_000, A, B, C);
    }
    assertTrue(fixture.fetches().size() > before);
    fixture.catchUp(A);
  }

  /// The cursor names content, so another holder of the shard can take over where one has died.
  @Test
  void aTransferWhoseSourceDiesGoesOnFromItsCursorAtAnother() {
    fixture.leaveBehind();
    fixture.micros += 200_000;
    fixture.step(A, new Input.Tick());
    fixture.deliver(among(A, C).and(l -> fixture.fetches().size() < 3));
    assertEquals(3, fixture.fetches().size());
    StateMessage.Cursor reached = fixture.fetches().getLast().after();
    fixture.letters.clear();
    fixture.machines.get(A).up = false;

    fixture.run(4_000_000, B, C);
    assertTrue(fixture.leads(B), "C is not whole, so it is B who leads");
    fixture.catchUp(B);
    List<StateMessage.Cursor> after =
        fixture.fetches().stream().skip(3).map(StateMessage.SnapshotFetch::after).toList();
    assertFalse(after.isEmpty());
    assertTrue(
        after.stream().noneMatch(new StateMessage.Cursor.Keys(Key.EMPTY)::equals),
        "it began again: " + after);
    assertEquals(reached, after.getFirst());
  }

  @Test
  void aPieceThatIsLostIsAskedForAgainAndNothingElseIs() {
    fixture.leaveBehind();
    fixture.micros += 200_000;
    fixture.step(A, new Input.Tick());
    fixture.deliver(
        among(A, C)
            .and(
                l -> !(l.message() instanceof StateMessage.SnapshotChunk && chunks().size() == 1)));
    fixture.letters.clear();
    fixture.catchUp(A);
    assertEquals(fixture.fetches().get(1), fixture.fetches().get(2));
    assertEquals(
        fixture.fetches().size() - 1,
        fixture.fetches().stream().map(StateMessage.SnapshotFetch::after).distinct().count());
  }

  /// A replica with partial state serves no reads, and lets others campaign first.
  @Test
  void aReplicaWhoseStateIsNotWholeLetsOthersRunForLeaderFirst() {
    fixture.leaveBehind();
    fixture.micros += 200_000;
    fixture.step(A, new Input.Tick());
    fixture.deliver(among(A, C).and(l -> fixture.fetches().size() < 3));
    fixture.letters.clear();
    assertFalse(fixture.machines.get(C).replica().shardState().isComplete());
    fixture.machines.get(A).up = false;
    for (int i = 0; i < 15; i++) {
      fixture.micros += 100_000;
      fixture.step(C, new Input.Tick());
      assertTrue(
          fixture.letters.stream().noneMatch(l -> l.message() instanceof PaxosMessage.PreVote),
          "it wants to lead");
      fixture.letters.clear();
    }
  }

  /// Chunks may be ahead of the receiver's log. Until the log catches up, its keys reflect
  /// different slots, a state that never existed.
  @Test
  void aCopyWhoseSourceWentOnIsNotWholeBeforeTheLogHasComeAsFar() {
    fixture.leaveBehind();
    fixture.micros += 200_000;
    fixture.step(A, new Input.Tick());
    fixture.deliver(among(A, C).and(l -> fixture.fetches().isEmpty()));
    long offered = fixture.fetches().getLast().slot();
    fixture.write(A, "k119", 10, A, B);
    fixture.micros += 50_000;
    fixture.step(A, new Input.Tick());
    fixture.deliver(among(A, B));

    fixture.deliver(among(A, C).and(l -> !(l.message() instanceof PaxosMessage.Accept)));
    ShardReplica c = fixture.machines.get(C).replica();
    assertEquals(offered, c.replica().applied(), "the copy is there");
    assertFalse(c.shardState().isComplete(), "it shows a key of a later slot");
    fixture.catchUp(A);
  }

  /// The stored metadata marks the state as partial.
  @Test
  void aRestartInTheMiddleOfATransferLosesNothing() {
    fixture.leaveBehind();
    fixture.micros += 200_000;
    fixture.step(A, new Input.Tick());
    fixture.deliver(among(A, C).and(l -> fixture.fetches().size() < 3));
    fixture.letters.clear();
    TransferFixture.Machine c = fixture.machines.get(C);
    c.disk.crash();
    c.log = c.openLog();
    c.state = c.disk.openState();
    c.node = c.boot(C, fixture.now());
    assertFalse(c.replica().shardState().isComplete(), "half a copy taken for a state");
    fixture.catchUp(A);
  }

  @Test
  void aLateAcceptFromBeforeTheSnapshotDoesNoHarm() {
    fixture.leaveBehind();
    fixture.micros += 500_000;
    fixture.step(A, new Input.Tick());
    List<TransferFixture.Letter> early =
        fixture.letters.stream()
            .filter(l -> l.to().equals(C) && l.message() instanceof PaxosMessage.Accept)
            .toList();
    fixture.catchUp(A);
    fixture.letters.addAll(early);
    fixture.deliver(among(A, C));
    fixture.catchUp(A);
  }

  /// A source may die after it has sent a chunk, and the next source may not yet know that the
  /// chunk's newest write is chosen. The key's absence there must not count as a deletion.
  @Test
  void whatTheNextSourceHasNotAppliedYetIsNotTakenForDeleted() {
    fixture.leaveBehind();
    fixture.write(A, "a", 20_000, A, B);
    fixture.micros += 200_000;
    fixture.step(A, new Input.Tick());
    fixture.deliver(among(A, C).and(l -> fixture.fetches().size() < 2));
    fixture.letters.clear();
    Key key = Key.utf8("a");
    assertTrue(fixture.machines.get(C).state.version(SHARD, key, Timestamp.MAX).isPresent());
    assertTrue(fixture.machines.get(B).replica().shardState().versions().latest(key).isEmpty());
    fixture.machines.get(A).up = false;

    fixture.run(4_000_000, B, C);
    assertTrue(fixture.leads(B));
    fixture.catchUp(B);
    assertTrue(
        fixture
            .machines
            .get(C)
            .replica()
            .shardState()
            .versions()
            .latest(key)
            .orElseThrow()
            .value()
            .isPresent(),
        "the write is gone");
  }

  /// The log may overtake the transfer while a chunk is being written to disk.
  @Test
  void aTransferThatIsOvertakenWhileItStoresAPieceEndsWhenThePieceIsStored() {
    fixture.leaveBehind();
    TransferFixture.Machine source = fixture.machines.get(A);
    var tables = source.state.tables(SHARD).orElseThrow();
    var offer = new StateMessage.SnapshotOffer(SHARD, new Ballot(1, A), tables);
    var sending = new SnapshotSender(SHARD, source.state, PIECE_BYTES);
    var receiving = new SnapshotReceiver(SHARD, Optional::empty);
    Effects asked = new Effects();
    receiving.onOffer(offer, A, 0, fixture.now(), asked);
    var fetch = (StateMessage.SnapshotFetch) asked.sendsAhead().getFirst().message();
    Effects sent = new Effects();
    sending.onFetch(fetch, C, source.replica().group().log().slotFirst(), fixture.now(), sent);
    var chunk = (StateMessage.SnapshotChunk) sent.sendsAhead().getFirst().message();
    assertTrue(
        receiving
            .onChunk(
                chunk,
                fixture.machines.get(C).replica().shardState(),
                ShardMetadata.empty(),
                fixture.now(),
                new Effects())
            .isPresent());

    long applied = tables.slot() + 1;
    receiving.onOffer(offer, B, applied, fixture.now(), new Effects());
    assertFalse(receiving.stored());
    receiving.tick(applied, fixture.now(), new Effects());
    assertFalse(receiving.isReceiving());
  }

  /// B is in C's region, and the leader is not.
  @Test
  void theNearestReplicaIsAskedAndTheLeaderIfItDoesNotAnswer() {
    nearB();
    fixture.machines.get(B).up = false;
    fixture.catchUp(A);

    nearB();
    fixture.run(3_000_000, A, B, C);
    assertTrue(fixture.machines.get(C).replica().shardState().isComplete());
    assertEquals(fixture.slot(A), fixture.slot(C));
    long near =
        fixture.delivered.stream()
            .filter(letter -> letter.message() instanceof StateMessage.SnapshotFetch)
            .filter(letter -> letter.to().equals(B))
            .count();
    assertTrue(near >= 2, "nobody has asked B");
  }

  /// M5: a receiver would treat the keys that a partial state lacks as deleted.
  @Test
  void aReplicaWhoseStateIsNotWholeSendsNoneOfIt() {
    fixture.leaveBehind();
    fixture.micros += 200_000;
    fixture.step(A, new Input.Tick());
    fixture.deliver(among(A, C).and(l -> fixture.fetches().size() < 2));
    assertFalse(fixture.machines.get(C).replica().shardState().isComplete());
    StateMessage.SnapshotFetch fetch = fixture.fetches().getFirst();
    var all = StateMessage.SnapshotFetch.ofRepair(SHARD, fetch.ballot(), 0, fetch.after());
    for (boolean isWhole : new boolean[] {true, false}) {
      fixture.letters.clear();
      fixture.step(isWhole ? A : C, new Input.Deliver(B, Timestamp.ZERO, all));
      assertEquals(
          isWhole,
          fixture.letters.stream()
              .anyMatch(letter -> letter.message() instanceof StateMessage.SnapshotChunk));
    }
  }

  private void nearB() {
    fixture = new TransferFixture();
    fixture.leaveBehind();
    fixture.step(C, new Input.Measured(A, 100_000));
    fixture.step(C, new Input.Measured(B, 500));
  }

  /// A key may have more versions than fit into a message.
  @Test
  void aKeyWithAnyNumberOfLargeVersionsIsCopiedInSeveralPieces() {
    fixture.leaveBehind();
    for (int i = 0; i < 60; i++) {
      fixture.write(A, "k050", 100_000 + i, A, B);
    }
    fixture.run(1_000_000, A, B);
    fixture.delivered.clear();
    fixture.catchUp(A);
    KeyRange key = KeyRange.point(Key.utf8("k050"));
    assertEquals(
        StoredRows.of(fixture.machines.get(A).state, SHARD, key, false, 1),
        StoredRows.of(fixture.machines.get(C).state, SHARD, key, false, 1));
    for (TransferFixture.Letter letter : fixture.delivered) {
      if (letter.message() instanceof StateMessage.SnapshotChunk chunk) {
        assertTrue(MessageCodec.encode(chunk).length < PIECE_BYTES_MAX, "a piece is too large");
      }
    }
  }

  /// A batch's inputs are stored with its outcome, and may be large.
  @Test
  void outcomesAreCopiedInPiecesHoweverMuchProgramsHaveRead() {
    fixture.leaveBehind();
    StateStore source = fixture.machines.get(A).state;
    ShardMetadata tables = source.tables(SHARD).orElseThrow();
    SortedMap<Key, Optional<Value>> read = new TreeMap<>();
    read.put(Key.utf8("k000"), Optional.of(Value.wrap(new byte[100_000])));
    List<TxnRecord> outcomes = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      var ran = new Decision.Commit(tables.ctsMax(), new Inputs(read));
      outcomes.add(new TxnRecord(new TxnId(tables.ctsMax(), 9, i, 0), ran, List.of(SHARD)));
    }
    source.flush(new StateFlush(SHARD, List.of(), outcomes, List.of(), tables));
    fixture.catchUp(A);
    assertEquals(
        outcomes.getLast(),
        fixture.machines.get(C).state.outcome(SHARD, outcomes.getLast().txn()).orElseThrow());
    for (TransferFixture.Letter letter : fixture.delivered) {
      if (letter.message() instanceof StateMessage.SnapshotChunk chunk) {
        assertTrue(MessageCodec.encode(chunk).length < PIECE_BYTES_MAX, "a piece is too large");
      }
    }
  }

  /// M13: outcomes are sent in large chunks, or a transfer on a busy shard would never end.
  @Test
  void manyOutcomesTakeFewRoundTrips() {
    fixture.leaveBehind();
    addOutcomes(50_000);
    StateStore source = fixture.machines.get(A).state;
    TxnId newest = source.newestOutcome(SHARD).orElseThrow();

    transferInTwentyRoundTrips(() -> {});

    assertEquals(
        source.outcome(SHARD, newest), fixture.machines.get(C).state.outcome(SHARD, newest));
  }

  /// A round trip carries four chunks of 8,000 outcomes at most (rule M13).
  @Test
  void aTransferEndsAlthoughOutcomesAreAddedFasterThanTheyAreCopied() {
    fixture.leaveBehind();
    transferInTwentyRoundTrips(() -> addOutcomes(33_000));
  }

  private void transferInTwentyRoundTrips(Runnable beforeEach) {
    long goal = fixture.slot(A);
    for (int trip = 0; fixture.slot(C) < goal; trip++) {
      assertTrue(trip < 20, "the transfer does not end");
      beforeEach.run();
      fixture.micros += 300_000;
      List.of(A, B, C).forEach(node -> fixture.step(node, new Input.Tick()));
      fixture.deliver(letter -> !letter.to().equals(C));
      fixture.deliver(letter -> letter.to().equals(C));
    }
  }

  private void addOutcomes(int count) {
    StateStore source = fixture.machines.get(A).state;
    Timestamp now = Timestamp.ofMicros(fixture.now().wallMicros());
    List<TxnRecord> outcomes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      outcomes.add(
          new TxnRecord(new TxnId(now, 9, i, 0), new Decision.Commit(now), List.of(SHARD)));
    }
    ShardMetadata tables = source.tables(SHARD).orElseThrow();
    source.flush(new StateFlush(SHARD, List.of(), outcomes, List.of(), tables));
  }

  /// The sender has collected the deletions, so no chunk names them.
  @Test
  void whatWasDeletedMeanwhileIsDropped() {
    fixture.run(1_000_000, A, B, C);
    for (int i = 0; i < 300; i++) {
      fixture.write(A, String.format("k%03d", i), 40_000, A, B, C);
    }
    fixture.run(1_000_000, A, B, C);
    for (int i = 0; i < 300; i++) {
      fixture.delete(A, String.format("k%03d", i), A, B);
    }
    fixture.run(1_000_000, A, B);
    fixture.collectAll(A);
    assertEquals(
        List.of(), StoredRows.of(fixture.machines.get(A).state, SHARD, KeyRange.ALL, false, 1));
    fixture.delivered.clear();
    fixture.run(5_000_000, A, C);
    assertTrue(fixture.machines.get(C).replica().shardState().isComplete());
    assertEquals(
        List.of(), StoredRows.of(fixture.machines.get(C).state, SHARD, KeyRange.ALL, false, 1));
  }

  /// Each replica has flushed and truncated at a different slot, and none knows the others'
  /// positions after the restart.
  @Test
  void afterARestartOfAllOfThemNobodyNeedsMoreThanTheLog() {
    TransferFixture kept =
        new TransferFixture(
            Tuning.builder()
                .flushBytes(100_000)
                .flushEntries(10)
                .flushMicros(1_000_000)
                .retainedEntries(20)
                .build());
    kept.run(1_000_000, A, B, C);
    for (int i = 0; i < 100; i++) {
      kept.write(A, String.format("k%03d", i), 10, A, B, C);
      if (i == 40) {
        kept.run(50_000, A, B, C);
      }
    }
    kept.step(A, new Input.Tick());
    long cut = kept.machines.get(A).replica().group().log().slotFirst();
    long known = kept.machines.get(C).state.tables(SHARD).orElseThrow().slot();
    assertTrue(cut > known + 1, "A begins at slot " + cut + ", C has flushed slot " + known);

    List.of(A, B, C).forEach(kept::restart);
    kept.letters.clear();
    for (int i = 0; i < 100 && !(kept.leads(A) && kept.slot(C) > 100); i++) {
      kept.micros += 50_000;
      kept.step(A, new Input.Tick());
      kept.deliver(among(A, B, C));
    }
    assertTrue(kept.leads(A) && kept.slot(C) > 100);
    assertEquals(List.of(), kept.fetches());
  }

  /// Two followers are brought up to date from snapshots of different slots.
  @Test
  void theLogIsKeptForTheSlowestOfSeveralTransfers() {
    fixture.leaveBehind();
    var sending = new SnapshotSender(SHARD, fixture.machines.get(A).state, PIECE_BYTES);
    long older = fetchFirstPiece(sending, B);
    fixture.write(A, "k000", 10, A, B);
    fixture.run(1_000_000, A, B);
    assertTrue(fetchFirstPiece(sending, C) > older);
    assertEquals(older, sending.cutThroughMax(fixture.now()));
  }

  /// Requests the first chunk for a follower, and returns the slot of the snapshot.
  private long fetchFirstPiece(SnapshotSender sending, NodeId follower) {
    var source = fixture.machines.get(A);
    long slot = source.state.tables(SHARD).orElseThrow().slot();
    var start = new StateMessage.Cursor.Keys(Key.EMPTY);
    sending.onFetch(
        new StateMessage.SnapshotFetch(SHARD, new Ballot(1, A), slot, start, 1),
        follower,
        source.replica().group().log().slotFirst(),
        fixture.now(),
        new Effects());
    return slot;
  }

  /// Replay would skip a write whose version an earlier chunk has stored, and this chunk removes.
  @Test
  void theLogWaitsForAChunkThatIsOlderThanAnEarlierOne() {
    fixture.leaveBehind();
    ShardMetadata tables = fixture.machines.get(A).state.tables(SHARD).orElseThrow();
    ShardState shardState = fixture.machines.get(C).replica().shardState();
    var ballot = new Ballot(1, A);
    var receiving = new SnapshotReceiver(SHARD, Optional::empty);
    receiving.onOffer(
        new StateMessage.SnapshotOffer(SHARD, ballot, tables), A, 0, fixture.now(), new Effects());
    Key from = Key.EMPTY;
    for (long ahead : new long[] {9, 9, 5}) {
      var after = new StateMessage.Cursor.Keys(from);
      from = from.next();
      var chunk =
          new StateMessage.SnapshotChunk(
              SHARD,
              ballot,
              tables.slot(),
              after,
              tables.slot() + ahead,
              List.of(),
              List.of(),
              Optional.of(new StateMessage.Cursor.Keys(from)));
      assertTrue(
          receiving
              .onChunk(chunk, shardState, ShardMetadata.empty(), fixture.now(), new Effects())
              .isPresent());
      assertEquals(ahead == 5, receiving.isRewinding());
      assertFalse(receiving.stored());
    }
    assertFalse(receiving.isRewinding());
  }
}
