package meridian.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.LogEntry;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.simulate.kernel.DurableLog;
import meridian.storage.LogWrite;
import meridian.storage.RecoveredLog;

/// A Paxos group whose messages the test delivers one by one. It checks that each message reveals
/// only durable state, and that all replicas apply the same entries.
final class HandGroup {
  /// A message in flight.
  record Letter(NodeId from, NodeId to, PaxosMessage message) {}

  final Map<NodeId, Member> members = new LinkedHashMap<>();
  final List<Letter> letters = new ArrayList<>();
  long micros = 1;

  /// The entry that was first applied in each slot, by any replica.
  private final Map<Long, LogEntry> chosen = new TreeMap<>();

  private final List<NodeId> ids;

  HandGroup(NodeId... ids) {
    this.ids = List.of(ids);
    for (NodeId id : ids) {
      members.put(id, new Member(id));
    }
    members.values().forEach(member -> member.start(false));
  }

  /// Adds a node, which has no replica until a `Members` message tells it to open one.
  Member join(NodeId id) {
    Member member = new Member(id);
    member.up = true;
    members.put(id, member);
    return member;
  }

  /// One replica, its disk, and a record of its calls to the state machine.
  final class Member implements StateMachine {
    /// Whether damage keeps this member from adopting transactions, and so from leading.
    boolean cannotAdopt;

    @Override
    public Optional<List<Command.Prepare>> adoptable(
        Ballot logBallot,
        List<LogEntry> suffix,
        SortedMap<NodeId, PaxosMessage.Promise> promises,
        Now now,
        Effects out) {
      return cannotAdopt ? Optional.empty() : Optional.of(List.of());
    }

    final NodeId id;
    DurableLog disk = new DurableLog();
    final List<LogEntry> applied = new ArrayList<>();
    final List<LogEntry> accepted = new ArrayList<>();
    final List<Long> confirmed = new ArrayList<>();
    final List<NodeId> offered = new ArrayList<>();
    boolean leads;
    boolean up;

    /// Whether the replica considers itself an elector of its ballot.
    boolean isElector;

    /// Whether writes, and the messages that wait for them, are held back until `sync`.
    boolean syncsLate;

    private final List<Effects> unsynced = new ArrayList<>();
    private int lives;
    private Optional<Replica> replica = Optional.empty();

    /// The record that remains on disk after the replica has left the group.
    private RecoveredLog left = RecoveredLog.EMPTY;

    Member(NodeId id) {
      this.id = id;
    }

    Replica replica() {
      return replica.orElseThrow();
    }

    Acceptor acceptor() {
      return replica().acceptor();
    }

    void start(boolean damaged) {
      RecoveredLog log = disk.recovered();
      applied.clear();
      accepted.clear();
      leads = false;
      up = true;
      replica =
          Optional.of(
              new Replica(
                  Entries.SHARD,
                  new Membership(log.configuration().orElse(Configuration.first(ids)), id),
                  Timing.WIDE_AREA,
                  FastPathSettings.OFF,
                  new Random(1_000L * lives++ + id.number()),
                  new Acceptor(
                      Entries.SHARD,
                      log.promised(),
                      log.logBallot(),
                      new Log(log.cutThrough(), Ballot.ZERO, log.entries()),
                      0),
                  0,
                  this,
                  Optional.empty(),
                  damaged,
                  now()));
    }

    /// Crashes the process, losing its unsynced writes and all messages to it.
    void crash() {
      up = false;
      unsynced.clear();
      letters.removeIf(letter -> letter.to().equals(id));
    }

    /// Crashes the process, and restarts it with an empty disk.
    void loseDisk() {
      crash();
      letters.removeIf(letter -> letter.from().equals(id));
      disk = new DurableLog();
      start(false);
      replica().startWithEmptyDisk();
    }

    void restart() {
      start(false);
    }

    boolean hasReplica() {
      return replica.isPresent();
    }

    void tick() {
      if (replica.isEmpty()) {
        return;
      }
      Effects out = new Effects();
      replica().tick(now(), out);
      emit(out);
    }

    void receive(PaxosMessage message, NodeId from) {
      Effects out = new Effects();
      if (replica.isPresent()) {
        replica().on(message, from, now(), out);
        emit(out);
      }
      if (message instanceof PaxosMessage.Members m) {
        hasHeard(m);
      }
    }

    void findsDown(NodeId server) {
      Effects out = new Effects();
      replica().down(server, now(), out);
      emit(out);
    }

    /// Part of a large message arrives from a node.
    void receiving(NodeId from) {
      Effects out = new Effects();
      replica().receiving(from, now(), out);
      emit(out);
    }

    /// Opens or closes the replica as a `Members` message requests, like `ShardNode`.
    private void hasHeard(PaxosMessage.Members m) {
      if (replica.isPresent() && replica().hasToLeave(m)) {
        Ballot promised = replica().promisedOnLeaving();
        disk.apply(new LogWrite.Left(Entries.SHARD, promised));
        left = RecoveredLog.left(promised, m.configuration());
        replica = Optional.empty();
        leads = false;
      } else if (replica.isEmpty()
          && m.wish() == PaxosMessage.Wish.KEEP
          && left.acceptsConfiguration(m.configuration())) {
        disk.apply(new LogWrite.Configured(Entries.SHARD, m.configuration()));
        start(false);
      }
    }

    long propose() {
      Effects out = new Effects();
      long slot = replica().propose(new Command.ClosedTimestamp(new Timestamp(++proposals)), out);
      emit(out);
      return slot;
    }

    /// Asks a majority to confirm this leader.
    long probe() {
      long number = replica().leader().orElseThrow().probe();
      emit(new Effects());
      return number;
    }

    private void emit(Effects out) {
      replica().finish(now(), out);
      out.sendsAhead().forEach(send -> mayLeaveBeforeTheSync(send.message()));
      out.sendsAhead().forEach(this::post);
      unsynced.add(out);
      if (!syncsLate) {
        sync();
      }
    }

    /// Makes the held writes durable, and sends the messages that waited for them.
    void sync() {
      for (Effects out : unsynced) {
        out.writes().forEach(disk::apply);
        for (Effects.Send send : out.sends()) {
          isOnDisk(send.message());
          post(send);
        }
      }
      unsynced.clear();
    }

    private void post(Effects.Send send) {
      letters.add(new Letter(id, send.to(), (PaxosMessage) send.message()));
    }

    /// Asserts that a message sent before the sync reveals no state that is not yet durable.
    private void mayLeaveBeforeTheSync(Message message) {
      assertTrue(
          message instanceof PaxosMessage.PreVote
              || message instanceof PaxosMessage.AskStanding
              || (message instanceof PaxosMessage.Accept accept && holds(accept))
              || message instanceof PaxosMessage.TakeOver
              || message instanceof PaxosMessage.Members,
          () -> "left before the sync: " + message);
    }

    private boolean holds(PaxosMessage.Accept m) {
      return m.heldThrough() == 0
          || (disk.logBallot().equals(m.ballot()) && disk.slotLast() >= m.heldThrough());
    }

    /// Asserts that the disk holds everything that a message reveals.
    private void isOnDisk(Message message) {
      switch (message) {
        case PaxosMessage.Prepare m -> assertFalse(disk.promised().isBelow(m.ballot()));
        case PaxosMessage.Promise m -> {
          assertFalse(disk.promised().isBelow(m.ballot()), m::toString);
          assertEquals(disk.logBallot(), m.logBallot());
          assertEquals(disk.slotLast(), m.slotLast());
        }
        case PaxosMessage.Accepted m -> {
          assertFalse(disk.promised().isBelow(m.ballot()), m::toString);
          if (m.slotLast() > 0) {
            assertEquals(disk.logBallot(), m.ballot());
            assertTrue(disk.slotLast() >= m.slotLast(), m::toString);
          }
        }
        case PaxosMessage.Rejected m -> assertFalse(disk.promised().isBelow(m.promised()));
        case PaxosMessage.PreVoteReply m -> assertFalse(disk.promised().isBelow(m.promised()));
        case PaxosMessage.Behind m -> assertFalse(disk.promised().isBelow(m.ballot()));
        case PaxosMessage.LogSuffix m ->
            m.entries().forEach(entry -> assertEquals(disk.get(entry.slot()), entry));
        default -> {}
      }
    }

    @Override
    public boolean apply(LogEntry entry, Now now, Effects out) {
      assertEquals(applied.size() + 1, entry.slot());
      LogEntry before = chosen.putIfAbsent(entry.slot(), entry);
      assertTrue(before == null || before.equals(entry), () -> before + " and " + entry);
      applied.add(entry);
      return true;
    }

    @Override
    public void accepted(Ballot ballot, LogEntry entry, Effects out) {
      accepted.add(entry);
    }

    @Override
    public void moved(Ballot ballot, List<LogEntry> undecided, Effects out) {
      accepted.addAll(undecided);
    }

    @Override
    public boolean mayHaveVoted() {
      return isElector;
    }

    @Override
    public void lead(Ballot ballot, Now now, Effects out) {
      leads = true;
    }

    @Override
    public void follow(Effects out) {
      leads = false;
    }

    @Override
    public void confirmed(long probe, Now now, Effects out) {
      confirmed.add(probe);
    }

    @Override
    public void sendMembers(NodeId to, Effects out) {
      out.send(
          to,
          new PaxosMessage.Members(
              Entries.SHARD,
              KeyRange.ALL,
              0,
              replica().membership().newest(),
              replica().wishOf(to)));
    }

    @Override
    public void offerSnapshot(NodeId follower, Ballot ballot, Effects out) {
      offered.add(follower);
    }
  }

  private long proposals;

  private Now now() {
    return new Now(micros, micros);
  }

  Member get(NodeId id) {
    return members.get(id);
  }

  /// Advances time without ticking any replica.
  void pass(long passing) {
    micros += passing;
  }

  static Predicate<Letter> of(Class<? extends PaxosMessage> kind) {
    return letter -> kind.isInstance(letter.message());
  }

  static Predicate<Letter> between(NodeId... some) {
    List<NodeId> side = List.of(some);
    return letter -> side.contains(letter.from()) && side.contains(letter.to());
  }

  static Predicate<Letter> to(NodeId node) {
    return letter -> letter.to().equals(node);
  }

  static Predicate<Letter> from(NodeId node) {
    return letter -> letter.from().equals(node);
  }

  /// Delivers matching messages, including those sent in response, until none are left.
  void deliver(Predicate<Letter> which) {
    for (int steps = 0; steps < 10_000; steps++) {
      Optional<Letter> next = letters.stream().filter(which).findFirst();
      if (next.isEmpty()) {
        return;
      }
      letters.remove(next.get());
      hand(next.get());
    }
    throw new AssertionError("no end of " + letters.getFirst());
  }

  /// Delivers the first message that matches, and nothing else.
  PaxosMessage deliverOne(Predicate<Letter> which) {
    Letter letter =
        letters.stream()
            .filter(which)
            .findFirst()
            .orElseThrow(() -> new AssertionError("nothing like that among " + letters));
    letters.remove(letter);
    hand(letter);
    return letter.message();
  }

  void hand(Letter letter) {
    Member member = get(letter.to());
    if (member.up) {
      member.receive(letter.message(), letter.from());
    }
  }

  List<Letter> lose(Predicate<Letter> which) {
    List<Letter> lost = letters.stream().filter(which).toList();
    letters.removeAll(new HashSet<>(lost));
    return lost;
  }

  /// Elects `leader` with the promises of `helpers`, which hear from no other leader meanwhile.
  void elect(NodeId leader, NodeId... helpers) {
    elect(leader, letter -> true, helpers);
  }

  /// Elects a leader, but leaves its `Accept` messages undelivered.
  void electUnheard(NodeId leader, NodeId... helpers) {
    elect(leader, of(PaxosMessage.Accept.class).negate(), helpers);
  }

  private void elect(NodeId leader, Predicate<Letter> which, NodeId... helpers) {
    List<NodeId> all = new ArrayList<>(List.of(helpers));
    all.add(leader);
    NodeId[] side = all.toArray(NodeId[]::new);
    Predicate<Letter> others = of(PaxosMessage.Accept.class).and(from(leader).negate());
    for (int i = 0; i < 8 && !leadsAll(leader, all); i++) {
      pass(2 * Timing.WIDE_AREA.suspectMicros() + 1);
      // Any other leader gets no replies, and steps down.
      all.stream().map(this::get).filter(member -> member.leads).forEach(Member::tick);
      get(leader).tick();
      deliver(between(side).and(which).and(others.negate()));
      lose(others);
    }
    assertTrue(leadsAll(leader, all), leader + " does not lead");
  }

  private boolean leadsAll(NodeId leader, List<NodeId> all) {
    Ballot ballot = get(leader).replica().ballot();
    return get(leader).leads
        && all.stream().noneMatch(node -> get(node).replica().ballot().isAbove(ballot));
  }

  /// Runs several heartbeat rounds between the leader and the given replicas.
  void beat(NodeId leader, NodeId... others) {
    List<NodeId> all = new ArrayList<>(List.of(others));
    all.add(leader);
    for (int i = 0; i < 6; i++) {
      pass(Timing.WIDE_AREA.heartbeatMicros() + 1);
      get(leader).tick();
      deliver(between(all.toArray(NodeId[]::new)));
    }
  }

  void propose(NodeId leader, int entries) {
    for (int i = 0; i < entries; i++) {
      get(leader).propose();
    }
  }

  /// Elects a leader, and gets slots 1 to 5 chosen with one follower. No other replica learns of
  /// them.
  void chooseFive(NodeId leader, NodeId follower) {
    elect(leader, follower);
    propose(leader, 4);
    deliver(between(leader, follower));
    beat(leader, follower);
    assertEquals(5, get(leader).applied.size());
    lose(letter -> true);
  }

  /// Writes a given log and ballots to a replica's disk, and restarts the replica.
  void write(NodeId node, List<LogEntry> entries, Ballot promised, Ballot logBallot) {
    DurableLog disk = get(node).disk;
    entries.forEach(entry -> disk.apply(new LogWrite.Append(Entries.SHARD, entry)));
    disk.apply(new LogWrite.Ballots(Entries.SHARD, promised, logBallot));
    get(node).restart();
  }

  long chosenThrough() {
    return chosen.size();
  }
}
