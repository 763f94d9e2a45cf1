package meridian.shard;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import meridian.commit.ParticipantMessage;
import meridian.model.Hlc;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Now;
import meridian.paxos.PaxosMessage;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Test;

/// Tests what a node recovers from its disk after a restart. It is the cluster's only node, so no
/// peer can restore lost data.
class RestartTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId COORDINATOR = new NodeId(70_000);
  private static final ShardId SHARD = new ShardId(1);
  private static final ShardLayout LAYOUT =
      new ShardLayout(
          new ShardMap(1, List.of(new ShardMap.Shard(SHARD, KeyRange.ALL, 0, List.of(SELF)))),
          List.of(SELF));

  /// Flushes at every turn, and keeps no entry longer than it must.
  private static final Tuning EAGER =
      Tuning.builder().flushBytes(1).flushEntries(1).flushMicros(1).retainedEntries(0).build();

  private final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());

  /// The flushes that have not yet reached the state store.
  private final ArrayDeque<StateFlush> flushing = new ArrayDeque<>();

  private final TestLog segments = new TestLog(disk);
  private LogStore log = segments.open();
  private StateStore state = disk.openState();
  private long micros = 1;
  private long wallMicros = 1_000_000_000_000L;
  private long txns;
  private ShardNode node = boot();

  private ShardNode boot() {
    Timestamp bound = log.recoveredClockBound();
    return new ShardNode(
        SELF,
        LAYOUT,
        EAGER,
        new Hlc(bound, 500),
        RecoveredStores.of(log, state),
        new TestHost(),
        new Random(1),
        now());
  }

  private void restart() {
    disk.crash();
    log = segments.open();
    state = disk.openState();
    flushing.clear();
    node = boot();
  }

  private Now now() {
    return new Now(micros, wallMicros);
  }

  private ShardReplica replica() {
    return node.replica(SHARD).orElseThrow();
  }

  private void step(Input input) {
    Effects out = new Effects();
    node.step(input, now(), out);
    node.finish(now(), out);
    log.commit(out.writes());
    out.writes().stream()
        .filter(LogWrite.ClockBound.class::isInstance)
        .forEach(write -> node.clockBounded(((LogWrite.ClockBound) write).bound()));
    out.flushes().stream().filter(flush -> flush.shard().equals(SHARD)).forEach(flushing::add);
    out.sends().stream()
        .filter(send -> send.to().equals(SELF))
        .forEach(
            send -> step(new Input.Deliver(SELF, Timestamp.ofMicros(wallMicros), send.message())));
  }

  private void pass(long passing) {
    for (long left = passing; left > 0; left -= 50_000) {
      micros += 50_000;
      wallMicros += 50_000;
      step(new Input.Tick());
    }
  }

  private void lead() {
    for (int i = 0; i < 100 && !replica().group().barrierChosen(); i++) {
      pass(50_000);
    }
    assertTrue(replica().group().barrierChosen(), "it does not lead");
  }

  private void write(String key) {
    Timestamp ts = Timestamp.ofMicros(wallMicros);
    TxnPart part =
        TxnPart.of(
            new TxnId(ts, 1, ++txns, 0),
            SHARD,
            ts,
            ts.plusMillis(10_000),
            COORDINATOR,
            List.of(SHARD),
            List.of(),
            List.of(new Write.Put(Key.utf8(key), Value.utf8(key))));
    step(new Input.Deliver(COORDINATOR, ts, new ParticipantMessage.PrepareTxn(part)));
  }

  private boolean holds(String key) {
    Optional<Version> newest = replica().shardState().versions().latest(Key.utf8(key));
    return newest.flatMap(Version::value).equals(Optional.of(Value.utf8(key)));
  }

  /// Flushes are slow, so entries that are applied during one are durable only in the log.
  @Test
  void whatIsNotFlushedYetStaysInTheLog() {
    lead();
    write("a");
    pass(50_000);
    assertFalse(flushing.isEmpty(), "nothing is on its way to the state");
    write("b");
    StateFlush first = flushing.removeFirst();
    state.flush(first);
    step(new Input.Flushed(first.shard(), first.tables().slot()));
    assertTrue(replica().group().log().slotFirst() > 1, "nothing was cut");

    restart();
    lead();
    assertTrue(holds("a") && holds("b"), "it was cut out of the log and is nowhere else");
  }

  /// K4: a node's clock must not go back across a restart, even if the wall clock does.
  @Test
  void aClockGoesOnFromAboveWhateverItShowedBefore() {
    lead();
    Timestamp before = Timestamp.ZERO;
    for (int i = 0; i < 100; i++) {
      pass(50_000);
      before = node.clock(now());
    }
    wallMicros -= 60_000_000;
    restart();
    Timestamp after = node.clock(now());
    assertTrue(after.isAfter(before), before + ", and then " + after);
  }

  /// K4: messages sent right after a long pause must not reveal a time that is not yet on disk,
  /// since a crash would then set the clock back.
  @Test
  void whoeverStoodStillShowsNoTimeThatARestartWouldForget() {
    lead();
    pass(5_000_000);
    micros += 3_000_000;
    wallMicros += 3_000_000;
    Effects lost = new Effects();
    node.step(new Input.Tick(), now(), lost);
    node.finish(now(), lost);
    Timestamp before = node.clock(now());
    wallMicros -= 60_000_000;
    restart();
    Timestamp after = node.clock(now());
    assertFalse(after.isBefore(before), before + ", and then " + after);
  }

  @Test
  void aRestartForgetsNothingThatWasCommitted() {
    lead();
    for (String key : List.of("a", "b", "c")) {
      write(key);
      long slot = replica().replica().applied();
      restart();
      lead();
      assertTrue(replica().replica().applied() >= slot);
      assertTrue(holds(key), key);
    }
  }

  /// K3: the new server's clock is an hour ahead. Once stored, that time could never be undone.
  @Test
  void aNewDiskKeepsNoTimeBeforeOthersAreHeardOf() {
    NodeId other = new NodeId(2);
    NodeId another = new NodeId(3);
    List<NodeId> all = List.of(SELF, other, another);
    ShardLayout three =
        new ShardLayout(
            new ShardMap(1, List.of(new ShardMap.Shard(SHARD, KeyRange.ALL, 0, all))), all);
    ShardNode newcomer =
        new ShardNode(
            SELF,
            three,
            EAGER,
            new Hlc(Timestamp.ZERO, 500),
            new RecoveredStores(Timestamp.ZERO, log.recovered(), log.archive(), state),
            new TestHost(),
            new Random(1),
            now());
    Timestamp time = Timestamp.ofMicros(wallMicros);
    wallMicros += 3_600_000_000L;
    Effects out = new Effects();
    newcomer.step(new Input.Tick(), now(), out);
    assertTrue(newcomer.clock(now()).isAfter(time.plusMillis(3_599_000)));
    var hello = new PaxosMessage.AskStanding(SHARD, 1);
    for (NodeId each : List.of(other, another)) {
      newcomer.step(new Input.Deliver(each, time, hello), now(), out);
    }
    assertTrue(newcomer.clock(now()).isBefore(time.plusMillis(1_000)));
  }
}
