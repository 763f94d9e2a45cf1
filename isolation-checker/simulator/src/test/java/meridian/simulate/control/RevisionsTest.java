package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.RetriableException;
import meridian.client.Transaction;
import meridian.client.UnknownOutcomeException;
import meridian.commit.ParticipantMessage;
import meridian.control.ClusterRecovery;
import meridian.directory.Automation;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lane;
import meridian.model.LaneBlocks;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.revision.AtRevision;
import meridian.revision.Body;
import meridian.revision.PlainPut;
import meridian.revision.RevisionUnavailable;
import meridian.server.etcd.LeaseReaper;
import meridian.server.etcd.LeaseStore;
import meridian.server.etcd.LeaseTasks;
import meridian.shard.Tuning;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.Trace;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.EtcdRequest;
import meridian.txn.Entry;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// The revisions of etcd's key space, through three gateways (rules K20 to K28 and K40 to K43). The
/// keys `A` and `Z` and the mark lie in three shards.
@Tag("slow")
class RevisionsTest {
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final Key A = key("a");
  private static final Key Z = key("z");
  private static final Value ONE = Value.number(1);
  private static final ByteBuffer DATA = ByteBuffer.allocate(1);

  private final ControlCluster cluster =
      new ControlCluster(1, ControlPlan.of(3, 3, Tuning.DEFAULT, 1_000), Trace.silent());
  private final SimOperator operator = new SimOperator(cluster, 60 * SECONDS);
  private final ScriptedClient first = new ScriptedClient(cluster, N1);
  private final ScriptedClient second = new ScriptedClient(cluster, N2);
  private final ScriptedClient third = new ScriptedClient(cluster, N3, 2);
  private final List<ClientMessage.Request> sent = new ArrayList<>();
  private int closingRequests;

  private static Key key(String name) {
    return EtcdSpace.stored(Key.utf8(name).toByteArray());
  }

  @BeforeEach
  void start() {
    operator.awaitSetup();
    operator.change("no automation", map -> map.with(Automation.NONE));
    operator.finishUpgrade();
    operator.stopClients();
    for (Key at : List.of(key("m"), EtcdSpace.LANES)) {
      operator.repeat(
          "a split",
          server ->
              server.changeMap(
                  "a split",
                  map -> server.admin().splitPlanner(map).split(map.shardMap().owner(at).id(), at)),
          map -> map.shardMap().owner(at).range().start().equals(at));
    }
    operator.pause(SECONDS);
    cluster
        .world()
        .observe(
            new Observer() {
              @Override
              public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
                if (message instanceof ClientMessage.Request request) {
                  sent.add(request);
                } else if (message instanceof ParticipantMessage.CloseWanted) {
                  closingRequests++;
                }
              }
            });
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void gatewaysShareNoRevision() {
    List<ScriptedClient> gateways = List.of(first, second, third);
    gateways.forEach(gateway -> put(gateway, A));
    publishFuture();
    List<Long> revisions = new ArrayList<>();
    for (int i = 0; i < gateways.size(); i++) {
      startPuts(gateways.get(i), "gateway " + i, 16, revisions);
    }
    awaitDistinct(revisions, 48);
  }

  @Test
  void theCommitsOfALaneRise() {
    put(first, A);
    publishFuture();
    List<Long> revisions = new ArrayList<>();
    startPuts(first, "b", 100, revisions);
    awaitDistinct(revisions, 100);
    assertTrue(revisions.stream().map(RevisionsTest::laneOf).distinct().count() < 100);
  }

  @Test
  void aLaneIsNotReusedAfterAnUnknownOutcome() {
    put(first, A);
    sent.clear();
    first.dropOutcomes(true);
    assertInstanceOf(
        UnknownOutcomeException.class,
        failure(first, db -> put(db.withTimeout(Duration.ofMillis(100)), A)));
    first.dropOutcomes(false);
    long lost = laneOf(EtcdSpace.revision(lanesSent().getFirst().last()));
    List<Long> revisions = new ArrayList<>();
    startPuts(first, "b", 16, revisions);
    awaitDistinct(revisions, 16);
    assertTrue(revisions.stream().noneMatch(revision -> laneOf(revision) == lost));
  }

  @Test
  void aClaimStartsAboveThePreviousOne() {
    long old = put(first, A);
    Timestamp end = lanesSent().getLast().last();
    long meanwhile = put(second, Z);
    assertTrue(blockOf(meanwhile) != blockOf(old), "a running claim is left alone");
    operator.pause(21 * SECONDS);
    long next = put(third, A);
    assertEquals(blockOf(old), blockOf(next));
    assertTrue(next > EtcdSpace.revision(end));
    assertTrue(blockOf(put(first, A)) != blockOf(next), "the old owner claims another block");
  }

  @Test
  void aStagedCommitKeepsItsLane() {
    long small = put(third, A);
    sent.clear();
    long large =
        third.call(
            operator,
            db ->
                db.revisions()
                    .write(
                        tx -> {
                          "abcdwxyz".chars().forEach(c -> tx.put(key(Character.toString(c)), ONE));
                          return true;
                        })
                    .revision());
    assertTrue(
        sent.stream()
            .anyMatch(
                request ->
                    request instanceof ClientMessage.Commit commit
                        && commit.isStaged()
                        && commit.lane().isPresent()));
    assertEquals(blockOf(small), blockOf(large));
    assertEquals(Optional.of(EtcdSpace.timestamp(large)), versionOf(second, Z).value());
  }

  @Test
  void laterRequestsFollowAWriteThatWasPushedIntoTheFuture() {
    put(first, A);
    put(second, Z);
    Timestamp future = writeUnpublished(key("a0"));
    // Without a read, the gateway cannot foresee the commit's timestamp.
    List<Long> revisions = new ArrayList<>();
    startPuts(first, "a", 1, revisions);
    awaitDistinct(revisions, 1);
    long pushed = revisions.getFirst();
    assertTrue(pushed > EtcdSpace.revision(future));
    assertTrue(put(second, Z) > pushed);
    assertEquals(Optional.of(EtcdSpace.timestamp(pushed)), versionOf(third, key("a0")).value());
  }

  @Test
  void aRequestWithoutWritesShowsNothingAboveTheMark() {
    put(first, Z);
    writeUnpublished(A);
    AtRevision<Optional<Value>> answer =
        first.call(operator, db -> db.revisions().write(tx -> tx.get(A)));
    assertFalse(answer.hasWritten());
    assertEquals(Optional.empty(), answer.value());
    assertEquals(Optional.empty(), versionOf(second, A).value());
  }

  @Test
  void aRequestThatWritesOnlyOnTheSnapshotPublishesWhatHasStoppedIt() {
    put(first, Z);
    Timestamp future = writeUnpublished(A);
    AtRevision<Boolean> answer =
        first.call(
            operator, db -> db.revisions().write(tx -> tx.compareAndSet(A, Optional.empty(), ONE)));
    assertEquals(List.of(false, false), List.of(answer.value(), answer.hasWritten()));
    assertTrue(answer.revision() >= EtcdSpace.revision(future));
  }

  @Test
  void aPutCostsThreeReadsAndTwoCommitsAndAQuietReadWritesNothing() {
    put(first, A);
    operator.pause(SECONDS);
    sent.clear();
    put(first, A);
    assertEquals(
        List.of(3L, 2L),
        List.of(count(ClientMessage.Read.class), count(ClientMessage.Commit.class)));
    sent.clear();
    versionOf(first, A);
    assertEquals(
        List.of(3L, 0L),
        List.of(count(ClientMessage.Read.class), count(ClientMessage.Commit.class)));
  }

  @Test
  void concurrentPutsShareTheirRounds() {
    List<Long> revisions = new ArrayList<>();
    startPuts(first, "a", 64, revisions);
    awaitDistinct(revisions, 64);
    sent.clear();
    startPuts(first, "b", 64, revisions);
    awaitDistinct(revisions, 128);
    assertTrue(count(ClientMessage.Read.class) <= 4, () -> count(ClientMessage.Read.class) + "");
    assertTrue(count(ClientMessage.Commit.class) <= 64 + 4);
  }

  @Test
  void plainPutsOfOneKeyReadNothingAndCountTheirVersions() {
    List<Long> revisions = new ArrayList<>();
    List.of(first, second, third).forEach(gateway -> startPlainPuts(gateway, 20, revisions));
    awaitDistinct(revisions, 60);
    assertEquals(List.of(60, 0L), List.of(lanesSent().size(), readsOf(A)));
    assertEquals(
        new EtcdValue(Collections.min(revisions), Collections.max(revisions), 60, 0, DATA),
        valueOf(A));

    first.call(operator, db -> db.revisions().write(tx -> delete(tx, A)));
    startPlainPuts(second, 1, revisions);
    awaitDistinct(revisions, 61);
    assertEquals(new EtcdValue(revisions.getLast(), revisions.getLast(), 1, 0, DATA), valueOf(A));
  }

  @Test
  void aPlainPutOfALeasedKeyRunsWithARead() {
    Value leased = EtcdValue.created(7, DATA).encode();
    first.call(
        operator, db -> db.revisions().write(tx -> tx.compareAndSet(A, Optional.empty(), leased)));
    List<Long> revisions = new ArrayList<>();
    startPlainPuts(first, 1, revisions);
    awaitDistinct(revisions, 1);
    assertEquals(Optional.of(ONE), readAt(revisions.getFirst(), A));
  }

  @Test
  void thePlainPutsOfAKeyDoNotOutrunTheClocks() {
    put(first, Z);
    publishFuture();
    List<Long> revisions = new ArrayList<>();
    startPlainPuts(first, 65, revisions);
    operator.pause(SECONDS);
    assertEquals(64, revisions.size());
    awaitDistinct(revisions, 65);
  }

  @Test
  void theGetsOfARoundShareOneReadAndJoinNoRoundThatHasBegun() {
    put(first, A);
    put(first, Z);
    Key absent = key("b");
    sent.clear();
    Map<Integer, Optional<Key>> found = startGets(first, List.of(A, Z, absent, A, A, Z));
    operator.await("the gets", () -> found.size() == 6);
    assertEquals(
        Stream.of(A, Z, null, A, A, Z).map(Optional::ofNullable).toList(),
        List.copyOf(found.values()));
    // The first get has begun a round by itself.
    assertEquals(List.of(2L, 2L, 1L), List.of(readsOf(EtcdSpace.MARK), readsOf(A), readsOf(Z)));
  }

  @Test
  void aStalledKeyDelaysTheOtherGetsOfItsRoundOnlyBriefly() {
    put(first, A);
    first.dropRequests(request -> reads(request, Z));
    Map<Integer, Optional<Key>> found = startGets(first, List.of(A, A, Z));
    operator.pause(SECONDS / 2);
    assertEquals(Map.of(0, Optional.of(A), 1, Optional.of(A)), found);
    first.dropRequests(_ -> false);
    operator.await("the stalled get", () -> found.size() == 3);
  }

  @Test
  void getsOfLargeRowsReadThemAgainWithTheirOwnMemory() {
    Value large = Value.wrap(new byte[600_000]);
    for (Key key : List.of(A, Z)) {
      first.call(
          operator,
          db -> db.revisions().write(tx -> tx.compareAndSet(key, Optional.empty(), large)));
    }
    sent.clear();
    Map<Integer, Optional<Key>> found = startGets(first, List.of(A, A, Z));
    operator.await("the gets", () -> found.size() == 3);
    assertEquals(Stream.of(A, A, Z).map(Optional::of).toList(), List.copyOf(found.values()));
    assertEquals(2, readsOf(Z));
  }

  @Test
  void aSerializableReadFollowsTheWritesOfOtherGateways() {
    versionOf(second, A);
    put(first, A);
    operator.pause(SECONDS / 5);
    assertEquals(
        Optional.of(ONE),
        second.call(operator, db -> db.revisions().read(false, tx -> tx.get(A))).value());

    second.dropRequests(request -> reads(request, EtcdSpace.MARK));
    operator.pause(SECONDS);
    assertEquals(
        Optional.of(ONE),
        second.call(operator, db -> db.revisions().read(false, tx -> tx.get(A))).value());
  }

  @Test
  void aReadAfterAWriteDoesNotWaitForThePeriodicClosing() {
    for (ScriptedClient reader : List.of(first, second, third)) {
      versionOf(reader, A);
      put(first, A);
      long micros =
          reader.call(
              operator,
              db -> {
                put(db, A);
                long began = cluster.world().nowMicros();
                db.revisions().read(true, tx -> tx.get(A));
                return cluster.world().nowMicros() - began;
              });
      assertTrue(micros < 9_000, micros + " microseconds, at 2,000 for each round trip");
    }
  }

  @Test
  void snapshotReadsOfOtherKeysAskForNoClosing() {
    Key ordinary = Key.utf8("a");
    for (ScriptedClient reader : List.of(first, second, third)) {
      reader.call(operator, db -> db.get(ordinary, ReadOptions.at(db.put(ordinary, ONE))));
    }
    assertEquals(0, closingRequests);
    for (ScriptedClient reader : List.of(first, second, third)) {
      put(reader, A);
      versionOf(reader, A);
    }
    assertTrue(closingRequests > 0);
  }

  @Test
  void anIdleMarkIsRaisedBeforeItsSnapshotEnds() {
    long written = put(first, A);
    operator.pause(31 * SECONDS);
    long recent = first.call(operator, db -> db.revisions().recent());
    assertTrue(recent > EtcdSpace.revision(EtcdSpace.timestamp(written).plusMillis(30_000)));
  }

  @Test
  void onlyRevisionsBetweenTheCompactionAndTheMarkAreRead() {
    long old = put(first, A);
    long kept = put(first, Z);
    assertEquals(Optional.empty(), readAt(old, Z));
    first.call(
        operator,
        db ->
            db.revisions()
                .write(
                    tx ->
                        tx.compareAndSet(
                            EtcdSpace.COMPACTION, Optional.empty(), Value.number(kept))));
    assertEquals(Optional.of(ONE), readAt(kept, Z));
    assertTrue(refusalAt(kept - 1).isCompacted());
    assertFalse(refusalAt(Long.MAX_VALUE).isCompacted());
  }

  @Test
  void noGatewayServesDuringAnImport() {
    put(first, A);
    second.call(
        operator,
        db -> {
          db.withReservedKeys().put(EtcdSpace.CLOSED, Value.EMPTY);
          return db.withReservedKeys().delete(EtcdSpace.MARK);
        });
    assertInstanceOf(RetriableException.class, failure(first, db -> put(db, A)));
    // A serializable read has no round that would notice the import.
    assertInstanceOf(RetriableException.class, failure(second, db -> db.revisions().recent()));
    second.call(operator, db -> db.withReservedKeys().delete(EtcdSpace.CLOSED));
    put(first, A);
  }

  @Test
  void aLateWriteOfTheMarkDoesNotHideAnImport() {
    put(first, A);
    second.call(
        operator,
        db -> {
          db.withReservedKeys().put(EtcdSpace.CLOSED, Value.EMPTY);
          db.withReservedKeys().delete(EtcdSpace.MARK);
          return db.withReservedKeys().put(EtcdSpace.MARK, Value.EMPTY);
        });
    assertInstanceOf(RetriableException.class, failure(first, db -> db.revisions().current()));
    assertInstanceOf(RetriableException.class, failure(first, db -> put(db, A)));
  }

  @Test
  void noLaneIsClaimedOnceAnImportHasBegun() {
    Function<Database, Long> overtakenPut =
        db ->
            db.revisions()
                .write(
                    tx -> {
                      var _ = db.revisions().current(); // The request's own round is over too.
                      db.newSession().withReservedKeys().put(EtcdSpace.CLOSED, Value.EMPTY);
                      tx.put(A, ONE);
                      return true;
                    })
                .revision();
    assertInstanceOf(RetriableException.class, failure(first, overtakenPut));
    assertEquals(Optional.empty(), second.call(operator, db -> db.get(A)));
  }

  @Test
  void connectionsThatFindNoWideBlockUseNarrowOnes() {
    first.call(
        operator,
        db ->
            db.withReservedKeys()
                .transaction(
                    tx -> {
                      Value taken = Value.number(db.now().plusMillis(60_000).packed());
                      IntStream.range(0, LaneBlocks.WIDE)
                          .forEach(block -> tx.put(LaneBlocks.row(block), taken));
                      return true;
                    }));
    publishFuture();
    List<Long> revisions = new ArrayList<>();
    List<ScriptedClient> gateways = List.of(first, second, third);
    gateways.forEach(gateway -> startPuts(gateway, "g" + gateways.indexOf(gateway), 40, revisions));
    awaitDistinct(revisions, 120);
    assertTrue(revisions.stream().allMatch(revision -> blockOf(revision) >= LaneBlocks.WIDE));
  }

  @Test
  void theLeaseClockStopsWhileNoRoundSucceeds() {
    first.call(
        operator,
        connection -> {
          Database db = connection.withReservedKeys();
          Executable tick = leaseClock(db);
          long counted = countWithGateway(db, tick);
          db.put(EtcdSpace.CLOSED, Value.EMPTY);
          assertThrows(RetriableException.class, tick);
          assertEquals(counted, LeaseStore.clock(db).orElseThrow());
          return true;
        });
  }

  @Test
  void theLeaseClockStopsWhileNoGatewayRuns() {
    first.call(
        operator,
        connection -> {
          Database db = connection.withReservedKeys();
          Executable tick = leaseClock(db);
          long counted = countWithGateway(db, tick);
          IntStream.range(0, 40).forEach(_ -> assertDoesNotThrow(tick));
          long stopped = LeaseStore.clock(db).orElseThrow();
          assertTrue(stopped - counted <= 2_000, stopped + " after " + counted);
          assertTrue(countWithGateway(db, tick) > stopped);
          return true;
        });
  }

  /// Grants a lease, and returns a tick of a clock that gains 100 ms with each reading.
  private static Executable leaseClock(Database db) {
    EtcdLeaseRows.granted(1, 60, 61_000).forEach(db::put);
    var micros = new AtomicLong();
    var tasks = new LeaseTasks(_ -> true, () -> db, () -> micros.addAndGet(100_000));
    return tasks.chores().getFirst().work()::run;
  }

  private static long countWithGateway(Database db, Executable tick) {
    db.put(EtcdSpace.MEMBERS.next(), Value.EMPTY);
    IntStream.range(0, 4).forEach(_ -> assertDoesNotThrow(tick));
    long counted = LeaseStore.clock(db).orElseThrow();
    assertTrue(counted > 0);
    return counted;
  }

  @Test
  void aLeaseEndsWhileAShardBetweenItsKeysIsUnavailable() {
    KeyRange between = KeyRange.of(key("f"), key("g"));
    put(first, A);
    cluster.oracles().etcd().covered(cluster.oracles().etcd().start(), 1);
    first.dropRequests(
        request ->
            request instanceof ClientMessage.Read read
                && read.ranges().stream().anyMatch(range -> range.keys().overlaps(between)));
    Map<Key, Value> left =
        first.call(
            operator,
            connection -> {
              Database db = connection.withReservedKeys();
              EtcdLeaseRows.granted(1, 2, 3_000).forEach(db::put);
              for (Key key : List.of(A, Z)) {
                db.put(key, leased(1));
                db.put(EtcdLeaseRows.attached(1, key), Value.EMPTY);
              }
              db.afterAllCommits(KeyRange.prefix(EtcdSpace.LEASES));
              new LeaseReaper().pass(db, () -> 3_000);
              return db.getAll(List.of(A, Z, EtcdLeaseRows.state(1)));
            });
    assertEquals(Map.of(), left);
  }

  @Test
  void leasesInAnUnavailableShardDelayNoOthers() {
    put(first, A);
    cluster.oracles().etcd().covered(cluster.oracles().etcd().start(), 1);
    List<Key> stranded = List.of(key("b"), key("c"), key("d"));
    first.call(
        operator,
        connection -> {
          Database db = connection.withReservedKeys();
          long id = 0;
          for (Key key : Stream.concat(stranded.stream(), Stream.of(Z)).toList()) {
            EtcdLeaseRows.granted(++id, 2, 3_000).forEach(db::put);
            db.put(key, leased(id));
            db.put(EtcdLeaseRows.attached(id, key), Value.EMPTY);
          }
          return db.afterAllCommits(KeyRange.prefix(EtcdSpace.LEASES));
        });
    KeyRange unavailable = KeyRange.of(A, key("m"));
    first.dropRequests(
        request ->
            request instanceof ClientMessage.Read read
                && read.ranges().stream().anyMatch(range -> range.keys().overlaps(unavailable)));
    var reaper = new LeaseReaper();
    for (int pass = 0; pass < 3; pass++) {
      long millis = millisOfPass(reaper);
      assertTrue(millis < 900, "a pass took " + millis + " ms");
      assertEquals(3, leaseCount());
      operator.pause(SECONDS);
    }

    first.dropRequests(_ -> false);
    for (int pass = 0; pass < 3; pass++) {
      var _ = millisOfPass(reaper);
      operator.pause(SECONDS);
    }
    assertEquals(0, leaseCount());
    assertEquals(Map.of(), first.call(operator, db -> db.getAll(stranded)));
  }

  private long millisOfPass(LeaseReaper reaper) {
    return first.call(
        operator,
        db -> {
          long startMillis = db.now().millis();
          reaper.pass(db.withReservedKeys(), () -> 3_000);
          return db.now().millis() - startMillis;
        });
  }

  private long leaseCount() {
    return first.call(operator, db -> db.scan(EtcdLeaseRows.STATES).count());
  }

  /// The rows are those that the loss of one shard's commits can leave.
  @Test
  void serversRepairAndEndLeasesAfterARecovery() {
    Key orphan = key("orphan");
    Key unleased = key("unleased");
    put(third, A);
    cluster.oracles().etcd().covered(cluster.oracles().etcd().start(), 1);
    third.call(
        operator,
        connection -> {
          Database db = connection.withReservedKeys();
          EtcdLeaseRows.granted(1, 2, 3_000).forEach(db::put);
          db.put(A, leased(1));
          EtcdLeaseRows.granted(4, 2, 86_400_000).forEach(db::put); // The lost clock was a day old.
          db.put(EtcdLeaseRows.state(2), Value.number(2));
          db.put(Z, leased(2));
          db.put(orphan, leased(3));
          db.put(EtcdLeaseRows.deadline(3), Value.number(9));
          db.put(EtcdLeaseRows.due(9, 3), Value.EMPTY);
          db.put(unleased, leased(0));
          return db.put(EtcdLeaseRows.attached(3, unleased), Value.EMPTY);
        });
    operator.pause(SECONDS);
    cluster.world().machine(N3).crash();
    recoverOnThird();
    List<Key> expected = List.of(unleased, EtcdLeaseRows.REPAIRED, EtcdLeaseRows.CLOCK);
    List<Key> left = List.of();
    for (int second = 0; second < 30 && !left.equals(expected); second++) {
      operator.pause(SECONDS);
      left =
          third.call(
              operator,
              db -> {
                var _ = db.send(EtcdRequest.of(EtcdRequest.Action.ANNOUNCE, 1));
                return Stream.of(EtcdSpace.KEYS, EtcdSpace.LEASES)
                    .flatMap(prefix -> db.scan(KeyRange.prefix(prefix)).stream())
                    .map(Entry::key)
                    .toList();
              });
    }
    assertEquals(expected, left);
  }

  private static Value leased(long lease) {
    return EtcdValue.created(lease, ByteBuffer.allocate(0)).encode();
  }

  /// The third server must be down.
  private void recoverOnThird() {
    List.of(N1, N2).forEach(cluster::remove);
    cluster.world().machine(N3).boot();
    var consent = new ClusterRecovery.Consent(List.of(N1, N2), true, false);
    operator.await(
        "the recovery",
        () ->
            operator
                .retryUntilDone(
                    "a step", server -> RecoveryEpisode.on(server).step(consent, _ -> List.of()))
                .isEmpty());
  }

  @Test
  void aRecoverySkipsTheLostRevisionsAndCompacts() {
    long kept = put(third, A);
    cluster.world().machine(N3).crash();
    operator.pause(3 * SECONDS);
    put(first, A);
    publishFuture();
    long lost = put(first, A);
    // The survivor's clock has not yet reached the lost revision when the recovery ends.
    recoverOnThird();
    long recovered = third.call(operator, db -> EtcdSpace.revision(db.now()));
    AtRevision<Optional<Timestamp>> found = versionOf(third, A);
    assertEquals(Optional.of(EtcdSpace.timestamp(kept)), found.value());
    long compaction = third.call(operator, db -> db.revisions().compaction());
    assertTrue(compaction > lost && compaction <= found.revision());
    assertTrue(
        EtcdSpace.timestamp(compaction).isAfter(EtcdSpace.timestamp(recovered).plusMillis(2_000)));
    assertTrue(put(third, A) > compaction);
  }

  private static long laneOf(long revision) {
    return revision % Lane.COUNT;
  }

  private static long blockOf(long revision) {
    return revision % 256;
  }

  private List<Lane> lanesSent() {
    return sent.stream()
        .filter(ClientMessage.Commit.class::isInstance)
        .flatMap(request -> ((ClientMessage.Commit) request).lane().stream())
        .toList();
  }

  private long readsOf(Key key) {
    return sent.stream().filter(request -> reads(request, key)).count();
  }

  private static boolean reads(ClientMessage.Request request, Key key) {
    return request instanceof ClientMessage.Read read
        && read.ranges().stream().anyMatch(range -> range.keys().contains(key));
  }

  private static boolean delete(Transaction tx, Key key) {
    tx.delete(key);
    return true;
  }

  private EtcdValue valueOf(Key key) {
    Entry row =
        third.call(operator, db -> db.revisions().read(true, tx -> tx.getEntry(key))).value().get();
    return EtcdValue.decode(row.value()).committedAt(row.version().orElseThrow());
  }

  /// Starts plain puts of `A` at once. One that falls back to a read stores [#ONE].
  private void startPlainPuts(ScriptedClient gateway, int count, List<Long> revisions) {
    var _ =
        gateway.start(
            db -> {
              for (int i = 0; i < count; i++) {
                db.newSession()
                    .revisions()
                    .startPut(
                        new PlainPut<>(A, DATA, true),
                        putOfOne(A),
                        result -> revisions.add(result.get().revision()));
              }
              return true;
            });
  }

  private static Body<Boolean> putOfOne(Key key) {
    return (attempt, then) -> {
      attempt.put(key, ONE);
      then.accept(new CallbackResult.Ok<>(true));
    };
  }

  /// Starts a linearizable get of each key at once. Collects the keys of their rows, by position.
  private Map<Integer, Optional<Key>> startGets(ScriptedClient gateway, List<Key> keys) {
    Map<Integer, Optional<Key>> found = new TreeMap<>();
    var _ =
        gateway.start(
            db -> {
              for (int i = 0; i < keys.size(); i++) {
                int position = i;
                db.newSession()
                    .revisions()
                    .startGet(
                        true,
                        List.of(keys.get(i)),
                        rows -> found.put(position, rows.get().value().getFirst().map(Entry::key)));
              }
              return true;
            });
    return found;
  }

  private long count(Class<?> kind) {
    return sent.stream().filter(kind::isInstance).count();
  }

  /// Puts the mark ahead of the clocks, so that the next commits all have the same lower bound.
  private void publishFuture() {
    first.call(
        operator, db -> db.revisions().publish(EtcdSpace.revision(db.now().plusMillis(1_500))));
  }

  /// Commits a key ahead of the clocks, like a gateway that crashes before it has published that.
  private Timestamp writeUnpublished(Key key) {
    return third.call(
        operator,
        db -> {
          Database session = db.newSession().withReservedKeys();
          session.epoch();
          session.saw(db.now().plusMillis(1_500));
          return session.put(key, ONE);
        });
  }

  private long put(ScriptedClient gateway, Key key) {
    return gateway.call(operator, db -> put(db, key));
  }

  private static long put(Database db, Key key) {
    return db.newSession()
        .revisions()
        .write(
            tx -> {
              Optional<Value> previous = tx.get(key);
              tx.put(key, ONE);
              return previous;
            })
        .revision();
  }

  private AtRevision<Optional<Timestamp>> versionOf(ScriptedClient gateway, Key key) {
    return gateway.call(
        operator,
        db -> db.revisions().read(true, tx -> tx.getEntry(key).flatMap(row -> row.version())));
  }

  private Optional<Value> readAt(long revision, Key key) {
    return second.call(operator, db -> db.revisions().readAt(revision, tx -> tx.get(key)).value());
  }

  private RevisionUnavailable refusalAt(long revision) {
    return second.call(
        operator,
        db ->
            assertThrows(
                RevisionUnavailable.class, () -> db.revisions().readAt(revision, tx -> tx.get(A))));
  }

  private Throwable failure(ScriptedClient gateway, Function<Database, Long> call) {
    return assertThrows(CompletionException.class, () -> gateway.call(operator, call)).getCause();
  }

  /// Starts blind puts of different keys at once, each in a session of its own.
  private void startPuts(ScriptedClient gateway, String prefix, int count, List<Long> revisions) {
    var _ =
        gateway.start(
            db -> {
              for (int i = 0; i < count; i++) {
                Key key = key(prefix + i);
                db.revisions()
                    .start(
                        session ->
                            session.<Boolean>write(
                                new CausalContext(),
                                TxnOptions.within(5 * SECONDS),
                                putOfOne(key),
                                result ->
                                    revisions.add(
                                        ((CallbackResult.Ok<AtRevision<Boolean>>) result)
                                            .value()
                                            .revision())));
              }
              return true;
            });
  }

  private void awaitDistinct(List<Long> revisions, int count) {
    operator.await("the puts", () -> revisions.size() == count);
    assertEquals(count, revisions.stream().distinct().count());
  }
}
