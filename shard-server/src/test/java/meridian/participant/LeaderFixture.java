package meridian.participant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.Participants;
import meridian.commit.TxnStatus;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;
import meridian.ledger.format.LedgerArchive;
import meridian.model.AbortReason;
import meridian.model.Hlc;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.DiskSpaceLevel;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Now;
import meridian.participant.group.Settings;
import meridian.paxos.FastPathSettings;
import meridian.paxos.Log;
import meridian.paxos.PaxosMessage;
import meridian.program.Inputs;
import meridian.shard.RecoveredStores;
import meridian.shard.ShardLayout;
import meridian.shard.ShardNode;
import meridian.shard.ShardReplica;
import meridian.shard.TestHost;
import meridian.shard.Tuning;
import meridian.simulate.kernel.DurableLog;
import meridian.simulate.kernel.DurableLogs;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.storage.Feature;
import meridian.storage.LogArchive;
import meridian.storage.RowSpan;
import meridian.storage.SnapshotRow;
import meridian.storage.StateExtent;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;

/// Runs a node that leads a shard of three replicas. The test acts as the other two, and so
/// controls when each entry is chosen.
public final class LeaderFixture {
  /// An abort decision for use in tests.
  public static final Decision ABORT =
      new Decision.Abort(AbortReason.of(AbortReason.Kind.RECOVERED, "test"));

  public static final NodeId SELF = new NodeId(1);
  public static final NodeId PEER = new NodeId(2);
  public static final NodeId OTHER_PEER = new NodeId(3);

  /// The members of a migration's target that needs a copy, since one has no replica of the source.
  public static final List<NodeId> OTHER_SERVERS = List.of(PEER, new NodeId(4));

  /// The coordinator that sends the requests and receives the votes.
  public static final NodeId COORDINATOR = new NodeId(70_000);

  public static final ShardId SHARD = new ShardId(1);
  public static final ShardId ELSEWHERE = new ShardId(2);

  /// Enables the fast path, however near the followers are.
  public static final FastPathSettings FAST = FastPathSettings.always(0);

  private static final long START_MICROS = 1_000_000_000_000L;
  private static final List<NodeId> REPLICAS = List.of(SELF, PEER, OTHER_PEER);

  public static final ShardLayout LAYOUT =
      new ShardLayout(
          new ShardMap(
              1,
              List.of(
                  new ShardMap.Shard(SHARD, KeyRange.of(Key.EMPTY, Key.utf8("m")), 3, REPLICAS),
                  new ShardMap.Shard(ELSEWHERE, KeyRange.from(Key.utf8("m")), 1, REPLICAS))),
          REPLICAS);

  /// The messages that the node has sent and the test has not yet taken.
  public final List<Effects.Send> sent = new ArrayList<>();

  /// The contradictions that the node has reported to the operator.
  public final List<String> contradictions = new ArrayList<>();

  private final DurableLogs disks = new DurableLogs();
  public final DurableLog disk = disks.of(SHARD);
  private final TestHost host = new TestHost();
  private ShardNode node;
  private final StateStore state = failing(new MemoryDisk(new WireRecordFormat()).openState());
  private boolean areOutcomesDamaged;
  private final List<Key> damagedKeys = new ArrayList<>();
  private final Settings settings;
  private final FastPathSettings fastPath;
  private long micros = 1;
  private long probe;
  private long sequence;

  public LeaderFixture() {
    this(Settings.DEFAULT);
  }

  public LeaderFixture(Settings settings) {
    this(settings, FastPathSettings.OFF);
  }

  public LeaderFixture(Settings settings, FastPathSettings fastPath) {
    this.settings = settings;
    this.fastPath = fastPath;
    this.node = start();
    elect();
  }

  private ShardNode start() {
    LAYOUT.shards().forEach(shard -> disks.of(shard.id())); // Skips lost-disk recovery.
    Tuning tuning = Tuning.builder().settings(settings).fastPath(fastPath).build();
    return new ShardNode(
        SELF,
        LAYOUT,
        tuning,
        new Hlc(Timestamp.ZERO, 500),
        new RecoveredStores(Timestamp.ZERO, disks.recovered(), LogArchive.NONE, state),
        host,
        new Random(1),
        now());
  }

  private StateStore failing(StateStore intact) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (areOutcomesDamaged && method.getName().equals("outcome")) {
            var all = new StateExtent.Outcomes(Optional.empty(), Optional.empty());
            throw new CorruptRecord(SHARD, all, "test");
          }
          if (method.getName().equals("version")
              && arguments[1] instanceof Key key
              && damagedKeys.contains(key)) {
            var extent = new StateExtent.Versions(RowSpan.of(KeyRange.point(key)));
            throw new CorruptRecord(SHARD, extent, "test");
          }
          try {
            return method.invoke(intact, arguments);
          } catch (InvocationTargetException failure) {
            throw failure.getCause();
          }
        };
    return (StateStore)
        Proxy.newProxyInstance(
            StateStore.class.getClassLoader(), new Class<?>[] {StateStore.class}, handler);
  }

  /// Makes every later lookup of a flushed outcome fail.
  public void damageOutcomes() {
    areOutcomesDamaged = true;
  }

  /// Makes every later lookup of a key's flushed version fail.
  public void damageValue(String key) {
    damagedKeys.add(Key.utf8(key));
  }

  /// Restarts the node on the same disk.
  public void restart() {
    sent.clear();
    node = start();
  }

  private Now now() {
    return new Now(micros, START_MICROS + micros);
  }

  public Timestamp clock() {
    return Timestamp.ofMicros(START_MICROS + micros);
  }

  public ShardReplica replica() {
    return node.replica(SHARD).orElseThrow();
  }

  public ShardState shardState() {
    return replica().shardState();
  }

  /// Returns the flushed versions of some keys.
  public List<SnapshotRow> stored(KeyRange keys) {
    return state.piece(SHARD, keys, Timestamp.MAX, Long.MAX_VALUE).rows();
  }

  public Log log() {
    return replica().group().log();
  }

  public Ballot ballot() {
    return replica().group().promised();
  }

  private void elect() {
    tick();
    Ballot first = new Ballot(1, SELF);
    from(PEER, new PaxosMessage.PreVoteReply(SHARD, first, true, Ballot.ZERO));
    from(PEER, new PaxosMessage.Promise(SHARD, first, Ballot.ZERO, 0, 1, 0));
    assertTrue(replica().group().leading().isPresent());
    chooseAll();
    sent.clear();
  }

  /// Deposes the node with a peer's `Prepare` of a higher ballot.
  public void depose() {
    from(PEER, new PaxosMessage.Prepare(SHARD, new Ballot(9, PEER)));
  }

  /// Makes the node follow another leader, which continues from the node's whole log in a higher
  /// ballot.
  ///
  /// @return the new leader's ballot
  public Ballot follow(NodeId leader, Electorate electorate) {
    Ballot ballot = new Ballot(ballot().round() + 1, leader);
    long slot = log().slotLast() + 1;
    Command barrier = new Command.Barrier(ballot, electorate, Optional.empty());
    accept(ballot, slot, List.of(new LogEntry(slot, ballot, barrier)));
    sent.clear();
    return ballot;
  }

  /// Delivers log entries from the leader that the node follows.
  public void accept(Ballot ballot, long barrierSlot, List<LogEntry> entries) {
    long prev = entries.getFirst().slot() - 1;
    from(
        ballot.leader(),
        new PaxosMessage.Accept(
            SHARD,
            ballot,
            barrierSlot,
            prev,
            log().originOf(prev),
            entries,
            entries.getLast().slot(),
            0,
            0));
  }

  /// Delivers one more log entry from the leader that the node follows.
  public void accept(Ballot ballot, Command command) {
    long slot = log().slotLast() + 1;
    accept(ballot, 1, List.of(new LogEntry(slot, ballot, command)));
  }

  /// Reelects the node after `depose`, with its own log.
  public void leadAgain() {
    leadAgain(PEER, Ballot.ZERO, List.of());
  }

  /// Reelects the node with a promise that reports the given tentative votes.
  public void leadAgain(NodeId promiser, Ballot logBallot, List<Tentative> votes) {
    long round = ballot().round() + 1;
    for (int i = 0; i < 60 && replica().group().leading().isEmpty(); i++) {
      // The step is short, so that the replies reach the candidate before it times out.
      pass(200_000);
      Ballot next = new Ballot(round, SELF);
      from(promiser, new PaxosMessage.PreVoteReply(SHARD, next, true, Ballot.ZERO));
      from(promiser, new PaxosMessage.Promise(SHARD, next, logBallot, 0, 1, 0, votes));
    }
    assertTrue(replica().group().leading().isPresent());
  }

  /// Enables all features, including the ledger, and returns the node's ledger archive.
  public LedgerArchive useLedger() {
    host.features = any -> true;
    return node.ledger();
  }

  /// Keeps the cluster version of the previous release.
  public void usePreviousVersion() {
    host.features = host.features.and(feature -> feature != Feature.NEWEST_VERSION);
  }

  public void tick() {
    step(new Input.Tick());
  }

  /// Advances time with ticks. A follower answers heartbeats, but accepts no new entries.
  public void pass(long passing) {
    for (long left = passing; left > 0; left -= 400_000) {
      micros += Math.min(left, 400_000);
      tick();
      if (replica().group().leading().isPresent()) {
        from(PEER, new PaxosMessage.Accepted(SHARD, ballot(), 0, 0, DiskSpaceLevel.ENOUGH));
      }
    }
  }

  /// Advances time in one jump, without ticks.
  public void skip(long passing) {
    micros += passing;
    from(PEER, new PaxosMessage.Accepted(SHARD, ballot(), 0, 0, DiskSpaceLevel.ENOUGH));
  }

  public void from(NodeId sender, Message message) {
    from(sender, clock(), message);
  }

  /// @param sentAt the time of sending, by the sender's clock
  public void from(NodeId sender, Timestamp sentAt, Message message) {
    step(new Input.Deliver(sender, sentAt, message));
  }

  public void ask(ParticipantMessage message) {
    from(COORDINATOR, message);
  }

  /// Delivers several messages in one turn of the event loop.
  public void together(ParticipantMessage... messages) {
    together(List.of(messages), () -> {});
  }

  /// Like [#together(ParticipantMessage...)], but a Paxos message comes from [#PEER], and an action
  /// runs just before the turn ends.
  public void together(List<? extends Message> messages, Runnable beforeEnd) {
    Effects out = new Effects();
    for (Message message : messages) {
      NodeId sender = message instanceof PaxosMessage ? PEER : COORDINATOR;
      node.step(new Input.Deliver(sender, clock(), message), now(), out);
    }
    beforeEnd.run();
    node.finish(now(), out);
    release(out);
  }

  /// Delivers a shard map from the directory.
  public void learn(ShardMap map) {
    step(new Input.Mapped(map, REPLICAS));
  }

  /// Delivers a shard map that records the shard's first rebuild.
  public void learnRebuilt(ShardMap map) {
    var configurations = Map.of(SHARD, Configuration.REBUILD_STEP);
    step(new Input.Mapped(map, REPLICAS, Optional.empty(), Optional.empty(), configurations));
  }

  private void step(Input input) {
    Effects out = new Effects();
    node.step(input, now(), out);
    node.finish(now(), out);
    release(out);
  }

  private void release(Effects out) {
    out.writes().forEach(disks::apply);
    out.contradictions().forEach(found -> contradictions.add(found.what()));
    for (Effects.Send send : out.sendsAhead()) {
      assertFalse(
          send.message() instanceof CoordinatorMessage.Voted,
          () -> "left before the sync: " + send);
      if (send.message() instanceof PaxosMessage.Accept accept && accept.shard().equals(SHARD)) {
        probe = Math.max(probe, accept.probe());
      }
      sent.add(send);
    }
    List<Effects.Send> toSelf = new ArrayList<>();
    for (Effects.Send send : out.sends()) {
      if (send.to().equals(SELF)) {
        toSelf.add(send);
      } else {
        sent.add(send);
      }
    }
    toSelf.forEach(send -> from(SELF, send.message()));
    out.flushes()
        .forEach(
            flush -> {
              state.flush(flush);
              step(new Input.Flushed(flush.shard(), flush.tables().slot()));
            });
  }

  /// Acknowledges the log up to a slot from a second replica, which makes those entries chosen.
  public void choose(long slot) {
    from(PEER, new PaxosMessage.Accepted(SHARD, ballot(), slot, 0, DiskSpaceLevel.ENOUGH));
  }

  /// Tells the node, as a follower of `ballot`, that the log is chosen up to a slot.
  public void choose(Ballot ballot, long slot) {
    from(
        ballot.leader(),
        new PaxosMessage.Accept(
            SHARD, ballot, 1, slot, log().originOf(slot), List.of(), slot, slot, 0));
  }

  public void chooseAll() {
    choose(log().slotLast());
  }

  /// Answers the node's latest leadership probe from a second replica.
  public void confirm() {
    from(PEER, new PaxosMessage.Accepted(SHARD, ballot(), 0, probe, DiskSpaceLevel.ENOUGH));
  }

  // ---- transactions

  /// Returns a new transaction id, younger than all earlier ones.
  public TxnId txn() {
    return new TxnId(clock().minusMillis(1_000), 7, ++sequence, 0);
  }

  public TxnPart part(TxnId txn, List<Observed> reads, Write... writes) {
    return part(txn, List.of(SHARD, ELSEWHERE), reads, writes);
  }

  public TxnPart part(
      TxnId txn, List<ShardId> participants, List<Observed> reads, Write... writes) {
    return TxnPart.of(
        txn,
        SHARD,
        clock(),
        clock().plusMillis(10_000),
        COORDINATOR,
        participants,
        reads,
        List.of(writes));
  }

  public static Write put(String key, String value) {
    return new Write.Put(Key.utf8(key), Value.utf8(value));
  }

  public Observed sees(String key) {
    return new Observed(KeyRange.point(Key.utf8(key)), shardState().slot());
  }

  public Observed sees(String first, String end) {
    return new Observed(KeyRange.of(Key.utf8(first), Key.utf8(end)), shardState().slot());
  }

  public void prepare(TxnPart part) {
    ask(new ParticipantMessage.PrepareTxn(part));
  }

  /// Requests a vote on the fast path.
  public void prepareFast(TxnPart part) {
    ask(new ParticipantMessage.PrepareTxn(part, true));
  }

  public void decide(TxnId txn, Decision decision) {
    ask(new ParticipantMessage.Decided(SHARD, txn, decision));
  }

  /// Prepares one part, and gets its vote chosen.
  public TxnPart prepared(TxnId txn, List<Observed> reads, Write... writes) {
    TxnPart part = part(txn, reads, writes);
    prepare(part);
    chooseAll();
    assertTrue(shardState().prepared().containsKey(txn), () -> txn + " is not prepared: " + sent);
    return part;
  }

  public void commit(TxnId txn, Timestamp ts) {
    decide(txn, new Decision.Commit(ts));
    chooseAll();
  }

  /// Makes the node lead with an unapplied commit of another leader, which logged no sweep for it.
  public Command.OnePhase inherited(Write... writes) {
    Ballot other = follow(PEER, shardState().electorate());
    pass(100_000);
    var commit = new Command.OnePhase(part(txn(), List.of(SHARD), List.of(), writes), clock());
    accept(other, commit);
    leadAgain();
    return commit;
  }

  /// Writes a key in a transaction of this shard alone.
  public Timestamp written(String key, String value) {
    TxnId txn = txn();
    prepare(part(txn, List.of(SHARD), List.of(), put(key, value)));
    long slot = log().slotLast();
    chooseAll();
    sent.clear();
    return ((Command.OnePhase) log().get(slot).command()).ts();
  }

  // ---- sent messages and log contents

  /// Removes and returns the sent messages of one type, in order.
  public <M extends Message> List<M> take(Class<M> kind) {
    List<M> found =
        sent.stream().map(Effects.Send::message).filter(kind::isInstance).map(kind::cast).toList();
    sent.removeIf(send -> kind.isInstance(send.message()));
    return found;
  }

  public <M extends Message> M takeOne(Class<M> kind) {
    List<M> found = take(kind);
    assertEquals(1, found.size(), found::toString);
    return found.getFirst();
  }

  /// Removes and returns the votes that this replica has sent.
  public List<CoordinatorMessage.Vote> votes() {
    return take(CoordinatorMessage.Voted.class).stream()
        .flatMap(voted -> voted.votes().stream())
        .toList();
  }

  /// Returns the log's commands for a transaction, in order.
  public List<Command> about(TxnId txn) {
    List<Command> found = new ArrayList<>();
    for (long slot = log().slotFirst(); slot <= log().slotLast(); slot++) {
      for (LogEntry entry : log().get(slot).unbatched()) {
        if (entry.command() instanceof Command.OfTxn step && step.txn().equals(txn)) {
          found.add(entry.command());
        }
      }
    }
    return found;
  }

  /// Returns the reason of the transaction's logged NO, if any.
  public Optional<AbortReason> refusal(TxnId txn) {
    return about(txn).stream()
        .filter(Command.Fence.class::isInstance)
        .map(command -> ((Command.Fence) command).reason())
        .findFirst();
  }

  public boolean isPrepared(TxnId txn) {
    return about(txn).stream().anyMatch(Command.Prepare.class::isInstance);
  }

  /// The timestamp at which the log prepared a transaction.
  public Timestamp ts(TxnId txn) {
    return about(txn).stream()
        .filter(Command.Prepare.class::isInstance)
        .map(command -> ((Command.Prepare) command).ts())
        .findFirst()
        .orElseThrow();
  }

  /// Returns the status that this shard reports for a prepared transaction of both shards.
  public TxnStatus preparedStatus(TxnId txn, Inputs inputs) {
    return new TxnStatus.Prepared(
        ts(txn), inputs, new Participants(List.of(SHARD, ELSEWHERE), true));
  }

  /// Returns the ranges whose keys the log discards.
  public List<KeyRange> trimmed() {
    return LongStream.rangeClosed(log().slotFirst(), log().slotLast())
        .mapToObj(slot -> log().get(slot).command())
        .filter(Command.Trim.class::isInstance)
        .map(trim -> ((Command.Trim) trim).keys())
        .toList();
  }
}
