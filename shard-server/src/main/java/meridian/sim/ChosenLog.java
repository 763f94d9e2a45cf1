package meridian.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import meridian.log.Ballot;
import meridian.log.Command;
import meridian.log.Configuration;
import meridian.log.LogEntry;
import meridian.log.Tentative;
import meridian.model.Invariant;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Node;
import meridian.paxos.PaxosMessage;
import meridian.storage.LogWrite;
import meridian.storage.RecoveredLog;

/// Knows what each group has chosen, from nothing but what is on the disks, and holds everybody to
/// it.
///
/// An entry is chosen when a majority has had it durably in the log of one ballot. From then on it
/// is never another; every log of a higher ballot has it (rule P2); nobody cuts or claims to be
/// chosen what is not. Whoever looks on with all disks in view sees a mistake long before a client
/// could.
public final class ChosenLog implements Observer {
  /// What is chosen in one slot, and the ballot in which it first was.
  private record Chosen(LogEntry entry, Ballot ballot) {}

  /// One group.
  private static final class Group {
    final ShardId shard;
    final PrimaryOrder order;

    /// The members by the number of their configuration, as they were chosen.
    final SortedMap<Integer, List<NodeId>> configurations = new TreeMap<>();

    final SortedMap<NodeId, DurableLog> logs = new TreeMap<>();

    /// For each ballot how far each replica's log has ever reached in it.
    final SortedMap<Ballot, SortedMap<NodeId, Long>> accepted = new TreeMap<>();

    /// The same after every single write of a batch. What leaves after the sync may speak of a
    /// ballot that the log has passed on from within the batch. As the new ballot is written last
    /// this may be too much for the one before, never too little.
    final SortedMap<Ballot, SortedMap<NodeId, Long>> passed = new TreeMap<>();

    /// The last vote on the fast path that each member has had on its disk, by transaction.
    final SortedMap<NodeId, SortedMap<TxnId, Tentative>> votes = new TreeMap<>();

    /// What is chosen, from slot 1 on.
    final List<Chosen> chosen = new ArrayList<>();

    /// The number of the newest configuration that a rebuild has made; 0 if there is none.
    int rebuilt;

    Group(ShardId shard, Configuration first) {
      this.shard = shard;
      this.order = new PrimaryOrder(shard);
      configurations.put(first.number(), first.members());
    }

    DurableLog log(NodeId replica) {
      return logs.computeIfAbsent(replica, node -> new DurableLog());
    }

    /// How far logs have come in a ballot, to be changed.
    static SortedMap<NodeId, Long> reached(
        SortedMap<Ballot, SortedMap<NodeId, Long>> in, Ballot ballot) {
      return in.computeIfAbsent(ballot, b -> new TreeMap<>());
    }

    /// Who votes in a ballot (rule N4).
    List<NodeId> members(Ballot ballot) {
      return Invariant.present(
          configurations.get(ballot.configuration()),
          "%s has a log of %s, whose members were never chosen",
          shard,
          ballot);
    }

    Chosen chosen(long slot) {
      return chosen.get((int) slot - 1);
    }
  }

  private final SortedMap<ShardId, Group> groups = new TreeMap<>();
  private final SortedMap<ShardId, SortedSet<Ballot>> ballotsLed = new TreeMap<>();
  private final SortedMap<NodeId, List<Runnable>> atNextStep = new TreeMap<>();
  private final BiConsumer<ShardId, LogEntry> onChosen;

  private BiConsumer<ShardId, Long> onRebuilt = (shard, slot) -> {};

  /// @param onChosen told of each entry once, in the order of slots
  public ChosenLog(
      SortedMap<ShardId, List<NodeId>> members, BiConsumer<ShardId, LogEntry> onChosen) {
    this.onChosen = onChosen;
    members.forEach(
        (shard, nodes) -> groups.put(shard, new Group(shard, Configuration.first(nodes))));
  }

  /// There is to be one more group.
  public void founded(ShardId shard, Configuration first) {
    groups.put(shard, new Group(shard, first));
  }

  public boolean has(ShardId shard) {
    return groups.containsKey(shard);
  }

  /// Whether a server has stored an entry of a group on its present disk.
  public boolean hadLog(ShardId shard, NodeId server) {
    return group(shard).passed.values().stream()
        .anyMatch(reached -> reached.getOrDefault(server, 0L) > 0);
  }

  /// An operator has a group go on in a configuration that no log has chosen (rule N9). What the
  /// log of its first leader lacks is lost.
  public void rebuilt(ShardId shard, Configuration next) {
    group(shard).configurations.put(next.number(), next.members());
    group(shard).rebuilt = next.number();
  }

  /// Names a listener for the last slot that a rebuild has kept. It may be told repeatedly.
  public void onRebuilt(BiConsumer<ShardId, Long> listener) {
    onRebuilt = listener;
  }

  /// Forgets the chosen entries that a rebuild has lost, once its first own entry is written.
  private void forgetLost(Group group, DurableLog log, LogEntry entry) {
    boolean isFirst =
        entry.origin().configuration() >= group.rebuilt
            && !group.chosen.isEmpty()
            && group.chosen.getLast().ballot().configuration() < group.rebuilt;
    if (isFirst) {
      long kept = log.cutThrough();
      while (kept < group.chosen.size()
          && log.holds(kept + 1)
          && log.get(kept + 1).equals(group.chosen(kept + 1).entry())) {
        kept++;
      }
      group.chosen.subList((int) kept, group.chosen.size()).clear();
      onRebuilt.accept(group.shard, kept);
    }
  }

  /// The last slot that is chosen.
  public long chosenThrough(ShardId shard) {
    return group(shard).chosen.size();
  }

  /// The entry that is chosen in a slot up to `chosenThrough`.
  public LogEntry entry(ShardId shard, long slot) {
    return group(shard).chosen(slot).entry();
  }

  /// How many ballots got as far as a leader, beyond the first of each group.
  public long elections() {
    return ballotsLed.values().stream().mapToLong(ballots -> ballots.size() - 1).sum();
  }

  @Override
  public void durable(NodeId machine, List<LogWrite> batch) {
    SortedSet<ShardId> touched = new TreeSet<>();
    SortedSet<ShardId> cut = new TreeSet<>();
    SortedSet<ShardId> moved = new TreeSet<>();
    for (LogWrite write : batch) {
      switch (write) {
        case LogWrite.Append w -> {
          apply(w.shard(), machine, w, touched);
          if (w.entry().origin().leader().equals(machine)) {
            group(w.shard()).order.written(w.entry(), log(w.shard(), machine));
          }
          forgetLost(group(w.shard()), log(w.shard(), machine), w.entry());
          agree(group(w.shard()), machine, w.entry());
        }
        case LogWrite.Truncate w -> apply(w.shard(), machine, w, moved);
        case LogWrite.Cut w -> apply(w.shard(), machine, w, cut);
        case LogWrite.Ballots w -> {
          boolean promiseOnly = w.logBallot().equals(log(w.shard(), machine).logBallot());
          apply(w.shard(), machine, w, promiseOnly ? touched : moved);
        }
        case LogWrite.Configured w -> {
          log(w.shard(), machine).apply(w);
          verify(group(w.shard()), w.configuration(), machine);
        }
        case LogWrite.Left w -> left(w, machine);
        case LogWrite.Lost w -> log(w.shard(), machine).apply(w);
        case LogWrite.Repaired w -> apply(w.shard(), machine, w, moved);
        case LogWrite.Vote w when w.tentative().proposal().isPresent() ->
            log(w.shard(), machine).apply(w);
        case LogWrite.Vote w -> {
          log(w.shard(), machine).apply(w);
          group(w.shard())
              .votes
              .computeIfAbsent(machine, member -> new TreeMap<>())
              .put(w.tentative().part().txn(), w.tentative());
        }
        case LogWrite.VoteDropped w -> log(w.shard(), machine).apply(w);
        case LogWrite.Put _ -> {}
        case LogWrite.ClockBound w -> {}
      }
    }
    touched.addAll(cut);
    touched.addAll(moved);
    touched.forEach(shard -> accepted(group(shard), machine));
    cut.forEach(shard -> verifyCut(group(shard), machine));
    moved.forEach(shard -> verify(group(shard), machine));
  }

  /// What the replica said before it left is sent right after the sync: acknowledgements of this
  /// batch, and votes of any batch. So its votes count until the machine's next step.
  private void left(LogWrite.Left write, NodeId machine) {
    Group group = group(write.shard());
    accepted(group, machine);
    group.log(machine).apply(write);
    SortedMap<TxnId, Tentative> votes = group.votes.getOrDefault(machine, new TreeMap<>());
    List<Tentative> cast = List.copyOf(votes.values());
    atNextStep
        .computeIfAbsent(machine, any -> new ArrayList<>())
        .add(() -> votes.values().removeAll(cast));
  }

  @Override
  public void stepped(NodeId machine, Node node) {
    Optional.ofNullable(atNextStep.remove(machine)).ifPresent(all -> all.forEach(Runnable::run));
  }

  @Override
  public void diskLost(NodeId machine) {
    logDamaged(machine, new TreeMap<>());
  }

  @Override
  public void logDamaged(NodeId machine, SortedMap<ShardId, RecoveredLog> left) {
    for (Group group : groups.values()) {
      if (group.logs.containsKey(machine)) {
        DurableLog log = new DurableLog(left.getOrDefault(group.shard, RecoveredLog.EMPTY));
        group.logs.put(machine, log);
        group.votes.put(machine, new TreeMap<>());
        fastVotes(log).forEach(vote -> group.votes.get(machine).put(vote.part().txn(), vote));
        group.passed.values().forEach(reached -> reached.remove(machine));
        Group.reached(group.passed, log.logBallot()).put(machine, log.slotLast());
      }
    }
  }

  /// Durable before visible: what replicas say of themselves has been on their disks.
  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    switch (message) {
      case PaxosMessage.Accept m -> {
        group(m.shard()).order.sent(m);
        ballotsLed.computeIfAbsent(m.shard(), shard -> new TreeSet<>()).add(m.ballot());
        verifyChosen(m.shard(), from, m.chosenThrough());
        verifyHeld(m.shard(), from, m.ballot(), m.heldThrough());
      }
      case PaxosMessage.Promise m -> {
        verifyPromised(m.shard(), from, m.ballot());
        verifyHeld(m.shard(), from, m.logBallot(), m.slotLast());
        verifyChosen(m.shard(), from, m.chosenThrough());
        verifyVotes(m, from);
      }
      case PaxosMessage.Accepted m -> {
        verifyPromised(m.shard(), from, m.ballot());
        verifyHeld(m.shard(), from, m.ballot(), m.slotLast());
      }
      case PaxosMessage.Behind m -> verifyPromised(m.shard(), from, m.ballot());
      case PaxosMessage.Rejected m -> verifyPromised(m.shard(), from, m.promised());
      case PaxosMessage.PreVoteReply m -> verifyPromised(m.shard(), from, m.promised());
      case PaxosMessage.LogSuffix m -> verifyHeld(m.shard(), from, m.logBallot(), m.slotLast());
      default -> {}
    }
  }

  private void verifyPromised(ShardId shard, NodeId member, Ballot ballot) {
    Ballot promised = log(shard, member).promised();
    Invariant.check(
        !promised.isBelow(ballot),
        "%s claims to have promised %s in %s, it has promised %s",
        member,
        ballot,
        shard,
        promised);
  }

  /// Who votes in a ballot.
  public List<NodeId> members(ShardId shard, Ballot ballot) {
    return group(shard).members(ballot);
  }

  /// The members by the number of their configuration.
  public SortedMap<Integer, List<NodeId>> configurations(ShardId shard) {
    return Collections.unmodifiableSortedMap(group(shard).configurations);
  }

  /// Checks that a member has had the log of a ballot up to a slot on its disk.
  public void verifyHeld(ShardId shard, NodeId member, Ballot ballot, long slot) {
    Group group = group(shard);
    long held = Group.reached(group.passed, ballot).getOrDefault(member, 0L);
    Invariant.check(
        slot <= held,
        "%s claims to hold %s of %s up to slot %s, it has had slot %s",
        member,
        ballot,
        shard,
        slot,
        held);
  }

  /// Checks that a member has had a vote on the fast path on its disk; perhaps it has voted anew in
  /// a later ballot since.
  public void verifyVote(ShardId shard, NodeId member, Ballot ballot, TxnId txn, Timestamp ts) {
    Optional<Tentative> vote =
        Optional.ofNullable(group(shard).votes.getOrDefault(member, new TreeMap<>()).get(txn));
    Invariant.check(
        vote.filter(
                v ->
                    v.tag().isAbove(ballot) || (v.tag().equals(ballot) && v.part().ts().equals(ts)))
            .isPresent(),
        "%s claims to have voted on %s at %s in %s of %s, it has had %s",
        member,
        txn,
        ts,
        ballot,
        shard,
        vote);
  }

  /// Checks that as much is chosen as a member takes for chosen.
  public void verifyChosen(ShardId shard, NodeId member, long slot) {
    Invariant.check(
        slot <= chosenThrough(shard),
        "%s claims that %s has chosen slot %s, it has %s",
        member,
        shard,
        slot,
        chosenThrough(shard));
  }

  /// Checks that a promise shows all votes on the fast path, and no others: those that it leaves
  /// out a new leader would take for never cast (rule B2).
  private void verifyVotes(PaxosMessage.Promise m, NodeId from) {
    DurableLog log = log(m.shard(), from);
    // Whoever is asked again for the ballot that has begun may vote in it meanwhile.
    if (log.logBallot().equals(m.logBallot()) && m.ballot().isAbove(m.logBallot())) {
      Invariant.check(
          fastVotes(log).equals(m.tentatives()),
          "%s shows the votes %s in %s, it has %s",
          from,
          m.tentatives(),
          m.shard(),
          fastVotes(log));
    }
  }

  /// Elections ignore leaderless votes.
  private static List<Tentative> fastVotes(DurableLog log) {
    return log.votes().stream().filter(vote -> vote.proposal().isEmpty()).toList();
  }

  private void apply(ShardId shard, NodeId machine, LogWrite write, SortedSet<ShardId> changed) {
    DurableLog log = log(shard, machine);
    log.apply(write);
    Group.reached(group(shard).passed, log.logBallot()).merge(machine, log.slotLast(), Math::max);
    changed.add(shard);
  }

  private Group group(ShardId shard) {
    return Invariant.present(groups.get(shard), "%s is no group", shard);
  }

  private DurableLog log(ShardId shard, NodeId machine) {
    return group(shard).log(machine);
  }

  /// What a replica takes for the members was chosen (rule N3).
  private static void verify(Group group, Configuration known, NodeId by) {
    List<NodeId> chosen = group.configurations.getOrDefault(known.number(), List.of());
    Invariant.check(
        known.members().equals(chosen),
        "%s takes %s for the members of %s, chosen are %s",
        by,
        known,
        group.shard,
        chosen);
  }

  /// A member's log of its present ballot has grown: perhaps more is chosen.
  private void accepted(Group group, NodeId machine) {
    DurableLog log = group.log(machine);
    Ballot ballot = log.logBallot();
    if (ballot.equals(Ballot.ZERO) || !group.members(ballot).contains(machine)) {
      return;
    }
    SortedMap<NodeId, Long> reached = Group.reached(group.accepted, ballot);
    long own = reached.merge(machine, log.slotLast(), Math::max);
    if (own <= group.chosen.size()) {
      return;
    }
    long[] sorted =
        group.members(ballot).stream()
            .mapToLong(member -> reached.getOrDefault(member, 0L))
            .sorted()
            .toArray();
    long held = Math.min(sorted[(sorted.length - 1) / 2], own);
    for (long slot = group.chosen.size() + 1L; slot <= held; slot++) {
      Invariant.check(
          log.holds(slot), "%s of %s cut slot %s before it was chosen", machine, group.shard, slot);
      choose(group, log.get(slot), ballot);
    }
  }

  private void choose(Group group, LogEntry entry, Ballot ballot) {
    group.order.chosen(
        entry, group.chosen.isEmpty() ? Ballot.ZERO : group.chosen.getLast().entry().origin());
    group.chosen.add(new Chosen(entry, ballot));
    // A rebuild supersedes a configuration that a survivor's log has from before it.
    if (entry.command() instanceof Command.Configure(Configuration next)
        && entry.origin().configuration() >= group.rebuilt) {
      Invariant.check(
          next.number() == group.configurations.lastKey() + 1
              && next.number() == ballot.configuration() + 1,
          "%s chose %s in %s, after %s",
          group.shard,
          next,
          ballot,
          group.configurations);
      group.configurations.put(next.number(), next.members());
    }
    group.logs.forEach(
        (member, log) -> {
          boolean above = log.logBallot().isAbove(ballot) && !log.isDamaged();
          Invariant.check(
              !above || log.slotLast() >= entry.slot(),
              "%s chose %s in %s, and %s has a log of %s that ends at slot %s",
              group.shard,
              entry,
              ballot,
              member,
              log.logBallot(),
              log.slotLast());
          if (log.holds(entry.slot())) {
            agree(group, member, log.get(entry.slot()));
          }
        });
    onChosen.accept(group.shard, entry);
  }

  /// In a log of the ballot in which a slot was chosen, or of any above, stands what was chosen.
  private static void agree(Group group, NodeId member, LogEntry entry) {
    if (entry.slot() > group.chosen.size()) {
      return;
    }
    Chosen chosen = group.chosen(entry.slot());
    Ballot ballot = group.log(member).logBallot();
    Invariant.check(
        ballot.isBelow(chosen.ballot()) || entry.equals(chosen.entry()),
        "%s chose %s in %s, and %s has %s in its log of %s",
        group.shard,
        chosen.entry(),
        chosen.ballot(),
        member,
        entry,
        ballot);
  }

  private static void verifyCut(Group group, NodeId member) {
    DurableLog log = group.log(member);
    Invariant.check(
        log.cutThrough() <= group.chosen.size(),
        "%s cut %s through slot %s, chosen is slot %s",
        member,
        group.shard,
        log.cutThrough(),
        group.chosen.size());
  }

  /// Checks all of a member's log, after it has been shortened or has passed to another ballot.
  private static void verify(Group group, NodeId member) {
    verifyCut(group, member);
    DurableLog log = group.log(member);
    for (long slot = log.cutThrough() + 1; slot <= group.chosen.size(); slot++) {
      Chosen chosen = group.chosen(slot);
      if (log.holds(slot)) {
        agree(group, member, log.get(slot));
      } else {
        Invariant.check(
            log.isDamaged() || !log.logBallot().isAbove(chosen.ballot()),
            "%s chose %s in %s, and %s has a log of %s without it",
            group.shard,
            chosen.entry(),
            chosen.ballot(),
            member,
            log.logBallot());
      }
    }
  }
}
