package meridian.simulate.kernel;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;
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

/// Derives each group's chosen entries from the simulated disks alone, and checks all replicas
/// against them.
///
/// An entry is chosen once a majority has held it durably in the log of one ballot. It then never
/// changes, and every log of a higher ballot must contain it, or it could be lost (rule P2). No
/// replica may cut an unchosen entry or report it as chosen. Observing all disks reveals a bug long
/// before a client could.
public final class ChosenLogOracle implements Observer {
  /// The entry chosen in a slot, and the ballot in which it was first chosen.
  private record Chosen(LogEntry entry, Ballot ballot) {}

  /// The observed state of one replica group.
  private static final class Group {
    final ShardId shard;
    final PrimaryOrderOracle order;

    /// The members of each chosen configuration, by configuration number.
    final SortedMap<Integer, List<NodeId>> configurations = new TreeMap<>();

    final SortedMap<NodeId, DurableLog> logs = new TreeMap<>();

    /// For each ballot, the highest slot that each replica's log has reached.
    final SortedMap<Ballot, SortedMap<NodeId, Long>> accepted = new TreeMap<>();

    /// Like `accepted`, but updated after each write instead of after each batch. A log can move
    /// from ballot A to ballot B within one batch, and a message sent after the sync may still
    /// refer to A. The change of ballot is written after B's entries, so the slot recorded for A
    /// may be too high, but is never too low.
    final SortedMap<Ballot, SortedMap<NodeId, Long>> passed = new TreeMap<>();

    /// Each member's last durable fast-path vote, by transaction.
    final SortedMap<NodeId, SortedMap<TxnId, Tentative>> votes = new TreeMap<>();

    /// The chosen entries, starting at slot 1.
    final List<Chosen> chosen = new ArrayList<>();

    /// The number of the newest configuration that a rebuild has made; 0 if there is none.
    int rebuilt;

    Group(ShardId shard, Configuration first) {
      this.shard = shard;
      this.order = new PrimaryOrderOracle(shard);
      configurations.put(first.number(), first.members());
    }

    DurableLog log(NodeId replica) {
      return logs.computeIfAbsent(replica, node -> new DurableLog());
    }

    /// Returns the mutable map of the slot that each replica has reached in a ballot.
    static SortedMap<NodeId, Long> reached(
        SortedMap<Ballot, SortedMap<NodeId, Long>> in, Ballot ballot) {
      return in.computeIfAbsent(ballot, b -> new TreeMap<>());
    }

    /// Returns a ballot's voting members. Counting future or former members would give false
    /// majorities (rule N4).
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

  /// Creates an oracle for groups with the given initial members.
  ///
  /// @param onChosen called once for each chosen entry, in slot order
  public ChosenLogOracle(
      SortedMap<ShardId, List<NodeId>> members, BiConsumer<ShardId, LogEntry> onChosen) {
    this.onChosen = onChosen;
    members.forEach(
        (shard, nodes) -> groups.put(shard, new Group(shard, Configuration.first(nodes))));
  }

  /// Registers a new group.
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

  /// Records an operator's rebuild, the only way for a group to continue in a configuration that no
  /// log has chosen (rule N9). Entries missing from its first leader's log are lost.
  public void rebuilt(ShardId shard, Configuration next) {
    group(shard).configurations.put(next.number(), next.members());
    group(shard).rebuilt = next.number();
  }

  /// Forgets a group's history since its last rebuild, and returns its configuration numbers.
  public List<Integer> loseRebuild(ShardId shard) {
    Group group = group(shard);
    int lost = group.rebuilt;
    Invariant.check(lost > 0, "%s was not rebuilt", shard);
    List<Integer> numbers = List.copyOf(group.configurations.tailMap(lost).keySet());
    group.configurations.tailMap(lost).clear();
    group.logs.values().removeIf(log -> log.logBallot().configuration() >= lost);
    group.chosen.removeIf(one -> one.ballot().configuration() >= lost);
    onRebuilt.accept(shard, (long) group.chosen.size());
    return numbers;
  }

  /// Sets a listener for the last slot that a rebuild has kept. It may be called repeatedly.
  public void onRebuilt(BiConsumer<ShardId, Long> listener) {
    onRebuilt = listener;
  }

  /// Forgets the chosen entries that a rebuild has lost, once the rebuilt group writes its first
  /// entry.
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

  /// Returns how many ballots have had a leader, excluding the first of each group.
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

  /// Handles a replica that leaves its group. Messages that waited for this sync are still sent
  /// afterwards, and may acknowledge this batch's entries or report any earlier vote. So that those
  /// messages pass the checks, the oracle records the log's progress before erasing it, and keeps
  /// the replica's votes until the machine's next step.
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

  /// Checks that the state that a replica reports in a message was made durable first.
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

  /// Returns a ballot's voting members.
  public List<NodeId> members(ShardId shard, Ballot ballot) {
    return group(shard).members(ballot);
  }

  /// Returns the members of each configuration, by configuration number.
  public SortedMap<Integer, List<NodeId>> configurations(ShardId shard) {
    return Collections.unmodifiableSortedMap(group(shard).configurations);
  }

  /// Checks that a member has durably held a ballot's log up to a slot.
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

  /// Checks that a member has stored this fast-path vote durably, or a newer vote in a later
  /// ballot.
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

  /// Checks that a slot that a member considers chosen really is.
  public void verifyChosen(ShardId shard, NodeId member, long slot) {
    Invariant.check(
        slot <= chosenThrough(shard),
        "%s claims that %s has chosen slot %s, it has %s",
        member,
        shard,
        slot,
        chosenThrough(shard));
  }

  /// Checks that a promise reports exactly the stored fast-path votes. A new leader would treat an
  /// omitted vote as never cast, and could lose a commit (rule B2).
  private void verifyVotes(PaxosMessage.Promise m, NodeId from) {
    DurableLog log = log(m.shard(), from);
    // Skip a promise that is repeated after the replica has adopted that ballot's log: the replica
    // may have cast more votes since.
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

  /// Returns a log's fast-path votes. Leaderless votes are excluded, because elections ignore them.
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

  /// Checks that a replica's configuration was chosen; otherwise the group could fork (rule N3).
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

  /// Advances the chosen entries after a member's log has grown in its current ballot.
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
    // A rebuild supersedes any earlier membership change in a survivor's log.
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

  /// Checks that an entry equals the chosen one, if its log belongs to the choosing ballot or a
  /// higher one.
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

  /// Checks a member's whole log after a truncation or a change of ballot.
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
