package meridian.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.Electorate;
import meridian.entry.LogEntry;
import meridian.model.Hlc;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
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
import meridian.paxos.PaxosMessage.Wish;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Test;

/// Tests that a node erases its replica when it is removed from a group, and starts an empty one if
/// it is added again (rule N7).
class LeavingTest {
  private static final NodeId SELF = new NodeId(1);
  private static final List<NodeId> FIRST = List.of(SELF, new NodeId(2), new NodeId(3));
  private static final List<NodeId> OTHERS = List.of(new NodeId(2), new NodeId(3), new NodeId(4));
  private static final ShardId SHARD = new ShardId(1);
  private static final NodeId COORDINATOR = new NodeId(70_000);
  private static final Tuning TUNING =
      Tuning.builder().flushBytes(1).flushEntries(1).flushMicros(1).retainedEntries(0).build();

  private final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
  private final ArrayDeque<StateFlush> flushing = new ArrayDeque<>();
  private final TestLog segments = new TestLog(disk);
  private LogStore log = segments.open();
  private StateStore state = disk.openState();
  private ShardNode node;

  LeavingTest() {
    SnapshotRow row =
        new SnapshotRow(
            Key.utf8("a"), List.of(new Version(new Timestamp(5), 1, Optional.of(Value.utf8("1")))));
    state.flush(new StateFlush(SHARD, List.of(row), List.of(), List.of(), ShardMetadata.empty()));
    Ballot ballot = new Ballot(1, new NodeId(2));
    log.commit(List.of(new LogWrite.Ballots(SHARD, ballot, ballot)));
    disk.crash();
    log = segments.open();
    state = disk.openState();
    node = boot();
  }

  private static ShardLayout layout(List<NodeId> members) {
    return new ShardLayout(
        new ShardMap(1, List.of(new ShardMap.Shard(SHARD, KeyRange.ALL, 0, members))),
        List.of(new NodeId(2)));
  }

  private ShardNode boot() {
    return boot(FIRST);
  }

  private ShardNode boot(List<NodeId> members) {
    return new ShardNode(
        SELF,
        layout(members),
        TUNING,
        new Hlc(Timestamp.ZERO, 500),
        new RecoveredStores(Timestamp.ZERO, log.recovered(), log.archive(), state),
        new TestHost(),
        new Random(1),
        new Now(1, 1));
  }

  /// Runs one step, and returns the messages sent.
  private List<Message> step(Input input) {
    Effects out = new Effects();
    node.step(input, new Now(1, 1), out);
    node.finish(new Now(1, 1), out);
    log.commit(out.writes());
    out.flushes().forEach(flushing::add);
    return out.sends().stream().map(Effects.Send::message).toList();
  }

  private void hears(int number, List<NodeId> members, List<NodeId> before, Wish wish) {
    step(
        new Input.Deliver(
            new NodeId(2),
            Timestamp.ZERO,
            new PaxosMessage.Members(
                SHARD, KeyRange.ALL, 0, new Configuration(number, members, before), wish)));
  }

  private void flushAll() {
    while (!flushing.isEmpty()) {
      StateFlush next = flushing.removeFirst();
      state.flush(next);
      step(new Input.Flushed(next.shard(), next.tables().slot()));
    }
  }

  private boolean hasReplica() {
    return node.replica(SHARD).isPresent();
  }

  @Test
  void whoeverIsNotWantedErasesAllButWhatItHasPromised() {
    hears(1, OTHERS, FIRST, Wish.KNOW);
    assertTrue(hasReplica(), "the new members have nothing yet");
    hears(1, OTHERS, FIRST, Wish.LEAVE);
    assertFalse(hasReplica());

    hears(2, FIRST, OTHERS, Wish.KEEP);
    assertFalse(hasReplica(), "what it had is not erased yet");

    // The process crashes halfway through the erasure.
    disk.crash();
    log = segments.open();
    state = disk.openState();
    flushing.clear();
    node = boot();
    assertFalse(hasReplica());
    step(new Input.Tick());
    flushAll();
    assertTrue(state.tables(SHARD).isEmpty());

    hears(0, FIRST, List.of(), Wish.KEEP);
    assertFalse(hasReplica(), "an old configuration wants nobody any more");
    hears(2, FIRST, OTHERS, Wish.KEEP);
    assertTrue(hasReplica());
    assertEquals(Ballot.before(1), node.replica(SHARD).orElseThrow().replica().ballot());
  }

  /// N4: a coordinator would mistake the vote of a non-voting copy for a member's.
  @Test
  void whoCopiesTheLogReportsNoVotes() {
    NodeId leader = new NodeId(2);
    Ballot ballot = new Ballot(Ballot.before(1).round() + 1, leader);
    for (boolean isMember : new boolean[] {true, false}) {
      disk.wipe();
      log = new TestLog(disk).open();
      state = disk.openState();
      node = boot(OTHERS);
      hears(1, List.of(leader, isMember ? SELF : new NodeId(3)), OTHERS, Wish.KEEP);
      Timestamp ts = new Timestamp(9);
      TxnPart part =
          TxnPart.of(
              new TxnId(ts, 1, 1, 0),
              SHARD,
              ts,
              ts,
              COORDINATOR,
              List.of(SHARD, new ShardId(2)),
              List.of(),
              List.of(new Write.Delete(Key.utf8("b"))));
      List<LogEntry> entries =
          List.of(
              new LogEntry(
                  1, ballot, new Command.Barrier(ballot, Electorate.EMPTY, Optional.empty())),
              new LogEntry(2, ballot, new Command.Prepare(part, ts)));
      List<Message> said =
          step(
              new Input.Deliver(
                  leader,
                  Timestamp.ZERO,
                  new PaxosMessage.Accept(
                      SHARD, ballot, 1, 0, Ballot.ZERO, entries, List.of(), 2, 0, 0, 0)));
      assertTrue(said.stream().anyMatch(PaxosMessage.Accepted.class::isInstance), said::toString);
      assertEquals(isMember, said.stream().anyMatch(CoordinatorMessage.Voted.class::isInstance));
    }
  }

  @Test
  void aNodeThatHasLeftTellsAnOutdatedReplicaWhoCameAfter() {
    hears(1, OTHERS, FIRST, Wish.LEAVE);
    NodeId outdated = new NodeId(3);
    var question = new PaxosMessage.PreVote(SHARD, new Ballot(2, outdated));
    Effects out = new Effects();
    node.step(new Input.Deliver(outdated, Timestamp.ZERO, question), new Now(1, 1), out);
    var later = new Configuration(1, OTHERS, FIRST);
    assertEquals(
        List.of(new PaxosMessage.Members(SHARD, KeyRange.NONE, 0, later, Wish.KNOW)),
        Stream.concat(out.sendsAhead().stream(), out.sends().stream())
            .map(Effects.Send::message)
            .toList());
  }
}
