package meridian.paxos;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.Electorate;
import meridian.entry.LogEntry;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.node.DiskSpaceLevel;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.storage.LogWrite;

/// One replica of a Multi-Paxos group: always an acceptor and a learner, and at times a candidate
/// or the leader. See [PaxosMessage] for the message flow, and [Acceptor] for the safety argument.
public final class Replica {
  /// How many rounds a replica skips after losing its disk, so that it never reuses a ballot (rule
  /// B0). It may have begun ballots that no other replica knows, but fewer than this, since each
  /// needs a successful pre-vote.
  private static final long ROUNDS_SKIPPED_AFTER_DISK_LOSS = 1_000;

  private final ShardId shard;
  private final Membership membership;
  private final Acceptor acceptor;
  private final Follower follower;
  private final StateMachine machine;
  private final InitialLogBuilder succession;
  private final ChosenPrefixInference bestLog = new ChosenPrefixInference();
  private final long life;

  /// The last slot that the state machine has applied. At most `acceptor.chosenThrough`.
  private long applied;

  /// The candidate and leader roles. At most one is active.
  private final Election election;

  private Optional<Leader> leader = Optional.empty();
  private final MemberChange change;

  /// Present while this replica, which started with an empty disk, is learning which promises it
  /// must honor.
  private Optional<EmptyDiskRecovery> newcomer = Optional.empty();

  /// The election timeout for the leader of the promised ballot.
  private final ElectionTimer suspicion;

  private final DeadLeaderDetector vacancy;

  /// The last slot for which this leader has queued an `Accepted` to itself.
  private long selfAcceptedSent;

  /// The state is partial until this slot is applied, and the replica must not lead before then.
  private long wholeFromSlot;

  /// Whether the newest configuration may be known only in memory.
  private boolean isConfigurationUnstored;

  /// Creates a replica from its recovered state.
  ///
  /// @param applied the last slot that the state machine has already applied
  /// @param firstMap the initial shard map, which the directory logs in its first barrier; empty
  ///   for other shards
  public Replica(
      ShardId shard,
      Membership membership,
      Timing timing,
      FastPathSettings fastPath,
      RandomGenerator random,
      Acceptor acceptor,
      long applied,
      StateMachine machine,
      Optional<ShardMap> firstMap,
      boolean damaged,
      Now now) {
    this.shard = shard;
    this.membership = membership;
    this.succession =
        new InitialLogBuilder(shard, membership, timing, fastPath, acceptor, machine, firstMap);
    this.acceptor = acceptor;
    this.applied = applied;
    this.machine = machine;
    this.life = random.nextLong();
    this.follower = new Follower(shard, membership, acceptor, machine, damaged, life);
    this.election =
        new Election(shard, membership, timing, acceptor, follower, succession, machine);
    this.change = new MemberChange(this, membership, machine);
    this.vacancy = new DeadLeaderDetector(membership, timing);
    this.suspicion = new ElectionTimer(membership, timing, random, acceptor);
    this.isConfigurationUnstored = isPreviousMemberWithoutLog();
    suspicion.start(now);
  }

  /// Starts with an empty disk: the replica asks every other member for its promise before it
  /// participates.
  public void startWithEmptyDisk() {
    if (!membership.others().isEmpty()) {
      newcomer = Optional.of(new EmptyDiskRecovery(shard, membership, life));
    }
  }

  /// Records that the disk is empty because damaged stores were set aside, so the group must not be
  /// treated as new.
  public void markStorageLost() {
    newcomer.ifPresent(EmptyDiskRecovery::hasLostAll);
  }

  /// Sets the test for whether a server's disk has been replaced. A replica on a replaced disk must
  /// not treat its group as new.
  public void followRoster(Predicate<NodeId> hasReplacedDisk) {
    newcomer.ifPresent(asking -> asking.followRoster(hasReplacedDisk));
  }

  /// Returns whether this replica started with an empty disk, and is still learning which promises
  /// it must honor.
  public boolean isNewcomer() {
    return newcomer.isPresent();
  }

  public Acceptor acceptor() {
    return acceptor;
  }

  public Membership membership() {
    return membership;
  }

  /// Returns the level of free space on this replica's disk (rule F1).
  public DiskSpaceLevel room() {
    return follower.room();
  }

  public void room(DiskSpaceLevel left) {
    follower.room(left);
  }

  /// Returns the leader role, while this replica leads.
  public Optional<Leader> leader() {
    return leader;
  }

  /// Returns the highest promised ballot, whose owner is the leader as far as this replica knows.
  public Ballot ballot() {
    return acceptor.promised();
  }

  /// Whether entries or votes that were accepted here can no longer be read.
  public boolean isDamaged() {
    return follower.isDamaged();
  }

  public long applied() {
    return applied;
  }

  /// Returns the future members that are catching up, each with its lag in slots.
  public SortedMap<NodeId, Long> copies() {
    return change.copies();
  }

  /// Returns whether this replica leads the newest configuration, and no other is requested.
  public boolean hasSettledMembers() {
    return change.isIdle();
  }

  /// Returns whether this replica must be erased, because the newest configuration excludes it and
  /// has chosen a barrier (rule N7).
  public boolean hasToLeave(PaxosMessage.Members m) {
    return m.wish() == PaxosMessage.Wish.LEAVE
        && m.configuration().number() == membership.newest().number()
        && !membership.isMember();
  }

  /// Whether a configuration shows that the group was rebuilt without this replica. What it has
  /// applied may then differ from what the group chooses for the same slots (rule N13).
  public boolean isLeftOutBy(Configuration later) {
    return later.isRebuiltSince(membership.newest())
        && !later.isMember(membership.self())
        // A rebuild is recognized by a jump in the configuration number, but a thousand ordinary
        // membership changes raise the number as much. If this replica is listed as a previous
        // member, the change was an ordinary one, and the replica must keep its data (rule N6).
        && !later.before().contains(membership.self());
  }

  /// Returns the promise that a leaving replica keeps permanently. It also excludes all ballots of
  /// earlier configurations.
  public Ballot promisedOnLeaving() {
    return Ballot.max(acceptor.promised(), Ballot.before(membership.newest().number()));
  }

  /// Returns what a node should do with its replica, as far as this replica knows.
  public PaxosMessage.Wish wishOf(NodeId node) {
    return change.wishOf(node);
  }

  /// Whether new entries may be appended: this replica leads, and is not handing over.
  public boolean mayPropose() {
    return leader.isPresent() && !leader.get().isHandingOver();
  }

  /// Drops the front of the log, whose effect the state holds durably.
  public void cut(long slotThrough, Now now, Effects out) {
    acceptor.cut(
        leader
            .filter(_ -> acceptor.log().holds(slotThrough))
            .map(leading -> leading.archive(slotThrough, now))
            .orElseGet(() -> new LogWrite.Cut(shard, slotThrough)),
        out);
  }

  /// Returns the first slot that this replica can send, from its log or its archive.
  public long slotFirstToSend() {
    return leader.map(Leader::slotFirst).orElse(acceptor.log().slotFirst());
  }

  /// Appends a command to the log. Only while this replica leads.
  ///
  /// @return its slot
  public long propose(Command command, Effects out) {
    Leader leading = leader.orElseThrow();
    LogEntry entry = new LogEntry(acceptor.log().slotLast() + 1, leading.ballot(), command);
    acceptor.append(leading.ballot(), List.of(entry), out);
    machine.accepted(leading.ballot(), entry, out);
    return entry.slot();
  }

  /// Notes that the coordinator has also sent the part in this slot to the electors.
  public void markSentToElectors(long slot) {
    leader.orElseThrow().spread(slot);
  }

  /// Handles one message. Any server may send it, since this replica may not know the current
  /// members yet.
  public void on(PaxosMessage message, NodeId from, Now now, Effects out) {
    if (!from.isServer() && !(message instanceof PaxosMessage.TransferLeader)) {
      return;
    }
    if (newcomer.isPresent() && !(message instanceof PaxosMessage.AskStanding)) {
      if (message instanceof PaxosMessage.Standing m && newcomer.get().heard(from, m)) {
        join(newcomer.get(), now, out);
      } else if (message instanceof PaxosMessage.Members m) {
        newcomer.get().learn(m.configuration());
      }
      return;
    }
    switch (message) {
      case PaxosMessage.AskStanding m -> onAskStanding(m, from, now, out);
      case PaxosMessage.Standing m -> follower.on(m, out);
      case PaxosMessage.BallotWanted m -> onBallotWanted(m, from, now, out);
      case PaxosMessage.PreVote m -> onPreVote(m, from, now, out);
      case PaxosMessage.PreVoteReply m when !m.ballot().leader().equals(membership.self()) ->
          onLeaderDown(m.ballot(), from, now, out);
      case PaxosMessage.PreVoteReply m -> onPreVoteReply(m, from, now, out);
      case PaxosMessage.Prepare m -> onPrepare(m, from, now, out);
      case PaxosMessage.Promise m ->
          election.on(m, from, now, out).ifPresent(won -> becomeLeader(won, now, out));
      case PaxosMessage.FetchLog m -> onFetchLog(m, from, now, out);
      case PaxosMessage.LogSuffix m ->
          election.on(m, from, now, out).ifPresent(won -> becomeLeader(won, now, out));
      case PaxosMessage.Accept m -> onAccept(m, from, now, out);
      case PaxosMessage.Accepted m -> onAccepted(m, from, now, out);
      case PaxosMessage.Behind m -> onBehind(m, from, now, out);
      case PaxosMessage.Rejected m -> onRejected(m, now, out);
      case PaxosMessage.TakeOver m -> onTakeOver(m, from, now, out);
      case PaxosMessage.TransferLeader m ->
          leader.ifPresent(leading -> handOver(leading, m.to(), now));
      case PaxosMessage.Members m -> learn(m.configuration(), out);
      case PaxosMessage.ChangeMembers m -> change.on(m);
    }
  }

  /// Answers a replica whose disk is empty or damaged. After a membership change it also sends the
  /// current members, which that replica may not know (rules N7, N8).
  private void onAskStanding(PaxosMessage.AskStanding m, NodeId from, Now now, Effects out) {
    leader.ifPresent(leading -> leading.markDamaged(from, now));
    if (membership.newest().isMember(from)) {
      machine.requestLoggedVoting(now);
    }
    if (membership.newest().number() > 0) {
      machine.sendMembers(from, out);
    }
    out.send(
        from,
        new PaxosMessage.Standing(
            shard,
            m.life(),
            acceptor.promised(),
            acceptor.logBallot(),
            newcomer.isPresent(),
            leader.isPresent() ? acceptor.log().slotLast() : 0));
  }

  /// Starts to participate, on the assumption that the lost disk may have voted for any entry that
  /// other members hold.
  private void join(EmptyDiskRecovery informed, Now now, Effects out) {
    newcomer = Optional.empty();
    acceptor.join(informed.promised(), out);
    if (membership.newest().number() > 0) {
      out.write(new LogWrite.Configured(shard, membership.newest()));
    }
    if (informed.isAnyLogHeld()) {
      election.observeRound(informed.promised().round() + ROUNDS_SKIPPED_AFTER_DISK_LOSS);
      follower.markLogLost(out);
    }
    suspicion.start(now);
  }

  /// Records a chosen configuration, and stores it with the replica's promise.
  public void learn(Configuration chosen, Effects out) {
    isConfigurationUnstored |= membership.learn(chosen);
    storeConfiguration(out);
  }

  /// A previous member waits with this until it has a log. Its disk would otherwise look like that
  /// of a replica that has left, and after a restart it could not promise again (rule N6).
  private void storeConfiguration(Effects out) {
    if (isConfigurationUnstored && !isPreviousMemberWithoutLog()) {
      isConfigurationUnstored = false;
      out.write(new LogWrite.Configured(shard, membership.newest()));
    }
  }

  private boolean isPreviousMemberWithoutLog() {
    return !membership.isMember()
        && membership.newest().before().contains(membership.self())
        && acceptor.logBallot().equals(Ballot.ZERO)
        && acceptor.log().slotLast() == 0;
  }

  private void handOver(Leader leading, NodeId to, Now now) {
    if (leading.barrierChosen() && leading.canBeSucceeded(now)) {
      leading.handOver(to, now);
    }
  }

  /// Extends timeouts while a large message from a server is arriving, since that delays the
  /// server's other messages (rule P10).
  public void receiving(NodeId from, Now now, Effects out) {
    leader.ifPresent(leading -> leading.tolerateSilence(from, now));
    election.tolerateSilence(from, now);
    if (newcomer.isEmpty() && from.equals(ballot().leader()) && suspicion.tolerateSilence(now)) {
      follower.sendKeepAlive(out);
    }
  }

  /// Handles a server's shared heartbeat for an idle shard, which postpones elections (rule B10).
  public void heartbeat(Ballot led, Now now) {
    if (newcomer.isEmpty() && led.equals(acceptor.promised())) {
      election.end();
      suspicion.heard(now);
      vacancy.heardLeader();
    }
  }

  /// Called when a server's process has ended. If it was the leader, this replica reports that to
  /// the successor, which need not wait for a timeout (rule B11). The report is a pre-vote reply
  /// that names the dead leader's ballot.
  public void down(NodeId server, Now now, Effects out) {
    if (!server.equals(ballot().leader()) || isNewcomer() || isDamaged()) {
      return;
    }
    var report = new PaxosMessage.PreVoteReply(shard, ballot(), true, ballot());
    vacancy
        .successor(ballot())
        .ifPresent(
            successor -> {
              if (successor.equals(membership.self())) {
                onLeaderDown(report.ballot(), successor, now, out);
              } else {
                out.send(successor, report);
              }
            });
  }

  /// Runs the timers for heartbeats, retransmissions, membership changes and elections.
  public void tick(Now now, Effects out) {
    if (newcomer.isPresent()) {
      newcomer.get().tick(now, out);
      return;
    }
    leader.ifPresent(Leader::chooseShown);
    applyChosen(now, out);
    if (leader.isPresent()) {
      if (!leader.get().hasQuorum(now)) {
        stepDown(now, out);
        return;
      }
      leader.get().tick(now);
      change.tick(leader.get(), now, out);
      leader.ifPresent(leading -> leading.send(now, false, out));
      return;
    }
    if (election.isRunning()) {
      election.repeatIfUnanswered(now, out);
      if (election.isDue(now)) {
        if (election.hasMajority()) {
          suspicion.wastedMajority(now);
        }
        election.end();
        suspicion.tryLater(now);
      }
      return;
    }
    if (!suspicion.isDue(room(), machineReady(), now)) {
      return;
    }
    if (membership.isMember() && follower.isDamaged()) {
      // A damaged replica cannot campaign. It queries the other members instead, to learn whether
      // it has been removed (rule N7).
      membership
          .others()
          .forEach(node -> out.send(node, new PaxosMessage.AskStanding(shard, life)));
      suspicion.tryLater(now);
      return;
    }
    election.startPreVote(now, out);
    if (!membership.isMember()) {
      // A non-member abandons the election. It sends the pre-vote, however little data it has, only
      // to learn from the replies whether to keep its replica.
      election.end();
      suspicion.tryLater(now);
    }
  }

  /// Ends a batch of input messages, and sends the proposed entries together to each follower.
  public void finish(Now now, Effects out) {
    if (leader.isPresent()) {
      Leader leading = leader.get();
      if (selfAcceptedSent < acceptor.log().slotLast()) {
        selfAcceptedSent = acceptor.log().slotLast();
        out.send(
            membership.self(),
            new PaxosMessage.Accepted(shard, leading.ballot(), selfAcceptedSent, 0, room()));
      }
      leading.send(now, true, out);
      if (leading.isAlone()) {
        leading.confirmed().ifPresent(probe -> machine.confirmed(probe, now, out));
      }
    }
  }

  private boolean machineReady() {
    return applied >= wholeFromSlot;
  }

  /// Records that the state is partial until a slot is applied. The replica does not lead before
  /// then.
  public void markPartialUntil(long slot) {
    wholeFromSlot = slot;
    election.shown(slot);
  }

  /// Called when a snapshot has advanced the state to a slot.
  public void restored(long slot, Ballot origin, Effects out) {
    Invariant.check(slot > applied, "%s: snapshot of slot %s, applied %s", shard, slot, applied);
    applied = slot;
    acceptor.restored(slot, origin, out);
    storeConfiguration(out);
    election.resumeFetch(out);
  }

  // ---- electing

  private void onPreVote(PaxosMessage.PreVote m, NodeId from, Now now, Effects out) {
    if (follower.isDamaged()) {
      if (follower.mayPromiseTo(from)) {
        out.send(from, new PaxosMessage.PreVoteReply(shard, m.ballot(), true, acceptor.promised()));
      }
      return;
    }
    if (!membership.newest().isMember(from) || isOutdated(m.ballot())) {
      machine.sendMembers(from, out);
    }
    election.observeRound(m.ballot().round() - 1);
    boolean content = leader.isPresent() || suspicion.hasRecentContact(now);
    boolean never = acceptor.promised().equals(Ballot.ZERO);
    boolean granted = m.ballot().isAbove(acceptor.promised()) && (never || !content);
    out.send(from, new PaxosMessage.PreVoteReply(shard, m.ballot(), granted, acceptor.promised()));
  }

  private void onLeaderDown(Ballot led, NodeId reporter, Now now, Effects out) {
    vacancy.reported(reporter, led, now);
    boolean isFit = room() == DiskSpaceLevel.ENOUGH && machineReady();
    if (isFit && vacancy.isConfirmed(ballot(), now)) {
      suspicion.startOver(now); // So that rivals' pre-votes are refused (rule B12).
      election.startBallot(Optional.empty(), now, out);
    }
  }

  /// Returns whether a ballot belongs to a superseded configuration.
  private boolean isOutdated(Ballot ballot) {
    return ballot.configuration() < membership.newest().number();
  }

  /// Returns whether a ballot's configuration is still unknown here, or its leader is not a member.
  private boolean isForeign(Ballot ballot) {
    return ballot.configuration() > membership.newest().number()
        || membership.in(ballot).filter(members -> !members.contains(ballot.leader())).isPresent();
  }

  private void onPrepare(PaxosMessage.Prepare m, NodeId from, Now now, Effects out) {
    if (!follower.mayPromiseTo(from) || isForeign(m.ballot())) {
      return;
    }
    if (m.ballot().isBelow(acceptor.promised())) {
      out.send(from, new PaxosMessage.Rejected(shard, acceptor.promised()));
      return;
    }
    promise(m.ballot(), now, out);
    out.send(from, follower.promise(m.ballot()));
  }

  private void onFetchLog(PaxosMessage.FetchLog m, NodeId from, Now now, Effects out) {
    if (follower.mayPromiseTo(from) && m.ballot().equals(acceptor.promised())) {
      acceptor.choose(bestLog.fetched(m.ballot()));
      applyChosen(now, out);
    }
    follower.on(m, from, out);
  }

  /// Promises a ballot, and stops leading or campaigning in any lower one.
  private void promise(Ballot ballot, Now now, Effects out) {
    if (ballot.isAbove(acceptor.promised())) {
      acceptor.promise(ballot, out);
      bestLog.promised(ballot, wholeFromSlot);
      election.observeRound(ballot.round());
      stepDown(now, out);
    }
  }

  private void stepDown(Now now, Effects out) {
    boolean led = leader.isPresent();
    change.follow();
    leader = Optional.empty();
    election.end();
    suspicion.startOver(now);
    if (led) {
      suspicion.heard(now);
      machine.follow(out);
    }
  }

  /// Continues to lead in a new ballot with another electorate (rule E7). It needs no pre-vote,
  /// since it deposes no other leader.
  public void renew(Electorate electorate, Now now, Effects out) {
    renew(Optional.of(electorate), now, out);
  }

  /// Begins the newest configuration, of which this leader is a member (rule N2).
  void reconfigure(Now now, Effects out) {
    renew(Optional.empty(), now, out);
  }

  private void renew(Optional<Electorate> electorate, Now now, Effects out) {
    Invariant.check(leader.isPresent(), "%s: a new ballot, and no leader", shard);
    leader = Optional.empty();
    machine.follow(out);
    election.startBallot(electorate, now, out);
  }

  /// Handles a follower's request for a new ballot. The leader starts one at once if it has a
  /// majority without that follower. Otherwise it first sends a pre-vote: if the follower did not
  /// promise, the shard would be left without a leader.
  private void onBallotWanted(PaxosMessage.BallotWanted m, NodeId from, Now now, Effects out) {
    if (!leads(m.ballot(), from)) {
      return;
    }
    leader.orElseThrow().markVotesLost(from);
    if (!mayPropose() || !leader.orElseThrow().barrierChosen()) {
      return;
    }
    if (leader.orElseThrow().hasQuorumWithout(from, now)) {
      renew(Optional.empty(), now, out);
    } else {
      out.send(from, new PaxosMessage.PreVote(shard, m.ballot()));
    }
  }

  private void onPreVoteReply(PaxosMessage.PreVoteReply m, NodeId from, Now now, Effects out) {
    if (!leads(m.ballot(), from)) {
      election.on(m, from, now, out);
    } else if (m.granted()
        && leader.orElseThrow().recordPreVote(from)
        && mayPropose()
        && leader.orElseThrow().canRenew(now)) {
      renew(Optional.empty(), now, out);
    }
  }

  /// Adopts the best log, and becomes the leader.
  private void becomeLeader(Candidate running, Now now, Effects out) {
    if (!machineReady()) {
      // This replica cannot lead until it has applied every slot that its partial state reflects.
      // After a restart, there may be no leader to announce that those slots are chosen. The best
      // log is known to have their chosen entries, so apply them from it now (rule M5).
      acceptor.takeChosen(running.chosenThrough(), out);
      applyChosen(now, out);
    }
    long needed = machine.slotNeededToLead(acceptor.staged(applied));
    if (needed > applied) {
      acceptor.takeChosen(needed, out);
      applyChosen(now, out);
    }
    Optional<InitialLogBuilder.StartedBallot> reign =
        machineReady() && applied >= needed
            ? succession.adopt(running, applied, now, out)
            : Optional.empty();
    if (reign.isEmpty()) {
      // Partial or damaged state prevents adoption. Another replica may succeed, or this one later.
      suspicion.wastedMajority(now);
      stepDown(now, out);
      return;
    }
    election.end();
    suspicion.endBackOff();
    selfAcceptedSent = 0;
    leader = Optional.of(reign.get().leader());
    acceptor.choose(Math.min(running.chosenThrough(), reign.get().leader().barrierSlot() - 1));
    applyChosen(now, out);
    machine.lead(running.ballot, now, out);
    machine.moved(running.ballot, reign.get().undecided(), out);
  }

  private void onTakeOver(PaxosMessage.TakeOver m, NodeId from, Now now, Effects out) {
    boolean entitled =
        !follower.isDamaged()
            && m.ballot().equals(acceptor.promised())
            && m.ballot().equals(acceptor.logBallot())
            && m.ballot().leader().equals(from)
            && membership.isMember();
    if (entitled && !election.isRunning() && leader.isEmpty() && machineReady()) {
      election.startBallot(Optional.empty(), now, out);
    }
  }

  // ---- following

  private void onAccept(PaxosMessage.Accept m, NodeId from, Now now, Effects out) {
    if (isForeign(m.ballot())) {
      return;
    }
    if (m.ballot().isBelow(acceptor.promised())) {
      if (isOutdated(m.ballot())) {
        machine.sendMembers(from, out);
      }
      out.send(from, new PaxosMessage.Rejected(shard, acceptor.promised()));
      return;
    }
    // Accepting implies a promise. Otherwise a deposed leader could still collect votes after a
    // quorum has voted for its successor.
    promise(m.ballot(), now, out);
    election.end();
    suspicion.heard(now);
    vacancy.heardLeader();
    follower.on(m, from, out);
    storeConfiguration(out); // The replica may have just received its first log.
    if (acceptor.logBallot().equals(m.ballot())) {
      acceptor.choose(Math.max(m.chosenThrough(), follower.chosenThrough()));
      applyChosen(now, out);
    }
  }

  /// Called when this follower's own vote is durable. Together with the leader's, it may be a
  /// majority.
  private void onOwnVote(PaxosMessage.Accepted m, Now now, Effects out) {
    follower.selfAccepted(m);
    acceptor.choose(follower.chosenThrough());
    applyChosen(now, out);
  }

  /// Applies the log through a slot, if it holds the entry that a peer knows to be chosen there.
  /// Logs that agree in one slot are equal up to it.
  public void applyThrough(long slot, Ballot origin, Now now, Effects out) {
    if (leader.isEmpty()
        && slot > acceptor.chosenThrough()
        && acceptor.log().matches(slot, origin)) {
      acceptor.choose(slot);
      acceptor.unstage();
      applyChosen(now, out);
    }
  }

  /// Applies the chosen entries, until the state machine declines one.
  public void applyChosen(Now now, Effects out) {
    while (applied < acceptor.chosenThrough()
        && machine.apply(acceptor.log().get(applied + 1), now, out)) {
      applied++;
      machine.archive().format().ifPresent(format -> acceptor.log().applied(applied, format));
      if (acceptor.log().get(applied).command() instanceof Command.Configure next) {
        learn(next.next(), out);
      }
    }
    follower.awaitsAttachment(
        applied < acceptor.chosenThrough()
            && acceptor.log().get(applied + 1).command() instanceof Command.Attach);
  }

  // ---- leading

  private void onAccepted(PaxosMessage.Accepted m, NodeId from, Now now, Effects out) {
    if (from.equals(membership.self()) && !m.ballot().leader().equals(from)) {
      onOwnVote(m, now, out);
      return;
    }
    if (!leads(m.ballot(), from)) {
      return;
    }
    leader.get().hasRoom(from, m.room());
    boolean more =
        from.equals(membership.self())
            ? leader.get().selfAccepted(m.slotLast())
            : leader.get().accepted(from, m.slotLast(), m.probe(), now);
    afterVote(more, now, out);
  }

  /// Returns whether this replica leads a ballot, and the node is this replica or one of its
  /// followers.
  private boolean leads(Ballot ballot, NodeId node) {
    return leader.isPresent()
        && leader.get().ballot().equals(ballot)
        && (node.equals(membership.self()) || leader.get().replicatesTo(node));
  }

  private void onBehind(PaxosMessage.Behind m, NodeId from, Now now, Effects out) {
    if (!leads(m.ballot(), from)) {
      return;
    }

    if (leader.get().behind(from, m.slotWanted(), m.probe(), now)) {
      machine.offerSnapshot(from, m.ballot(), out);
    }
    afterVote(false, now, out);
  }

  private void afterVote(boolean more, Now now, Effects out) {
    if (more) {
      applyChosen(now, out);
    }
    if (leader.isPresent()) {
      leader.get().confirmed().ifPresent(probe -> machine.confirmed(probe, now, out));
    }
  }

  private void onRejected(PaxosMessage.Rejected m, Now now, Effects out) {
    election.observeRound(m.promised().round());
    boolean beaten =
        leader.filter(l -> m.promised().isAbove(l.ballot())).isPresent()
            || election.isBeatenBy(m.promised());
    if (beaten) {
      stepDown(now, out);
    }
  }
}
