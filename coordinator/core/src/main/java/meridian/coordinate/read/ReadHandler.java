package meridian.coordinate.read;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.clock.CommitWait;
import meridian.coordinate.commit.EpochMark;
import meridian.coordinate.commit.Failover;
import meridian.coordinate.commit.VoteCollector;
import meridian.coordinate.commit.VoteRequester;
import meridian.coordinate.routing.AdaptiveRetryTimeout;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.coordinate.routing.LoadReporter;
import meridian.coordinate.routing.ReadReplyLimits;
import meridian.coordinate.routing.ReplicaProber;
import meridian.coordinate.routing.Router;
import meridian.entry.Ballot;
import meridian.model.Complaint;
import meridian.model.Digest;
import meridian.model.ErrorReason;
import meridian.model.Hlc;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.RefusalDetail;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.ClockRule;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import meridian.txn.Turns;

/// Executes clients' reads shard by shard, at the nearest replica or at the leader.
public final class ReadHandler {
  private static final long TICK_MICROS = 20_000;
  private static final int DOUBLINGS_MAX = 4;
  private static final int WAITERS_SHOWN_MAX = 20;

  /// The age up to which a snapshot is certainly not closed at a distant follower.
  private static final long OPEN_MILLIS = 20;

  /// How long a read waits for the repair of a damaged range.
  private static final long REPAIR_MICROS = 3_000_000;

  /// Reduces the first request id to 31 bits, so that ids encode compactly.
  private static final int ID_SHIFT = 33;

  /// A read request that a shard has not answered yet.
  private static final class PendingShardRead {
    final InFlightRead fetch;
    final InFlightRead.ShardReadRequest question;
    NodeId to = NodeId.NONE;
    int tries;

    /// The replicas that have refused their last copy of the request.
    final TreeSet<NodeId> refusedBy = new TreeSet<>();

    /// The number of refusals so far, which determines the backoff.
    int refusals;

    /// The replicas that no longer have the snapshot.
    final TreeSet<NodeId> lackingHistory = new TreeSet<>();

    /// The replicas whose copy of the keys is damaged.
    final TreeSet<NodeId> damaged = new TreeSet<>();

    /// When the first of those replied.
    long damagedSinceMicros;

    /// Whether the request was refused during a failover, and should be resent without backoff.
    boolean awaitsLeader;

    /// The replicas tried in the current round.
    final TreeSet<NodeId> tried = new TreeSet<>();

    long beganMicros;
    long nextMicros;

    /// The sequence number of this request's latest send, counted over all read requests; 0 once no
    /// reply is in transit.
    long position;

    /// The followers that were asked which ballot they have promised; `promises` holds their
    /// replies. Empty if the leader confirms its leadership itself.
    final TreeSet<NodeId> witnesses = new TreeSet<>();

    final NavigableMap<NodeId, CoordinatorMessage.PromisedTo> promises = new TreeMap<>();

    /// The leader's reply, held until the followers in `witnesses` confirm its ballot.
    Optional<CoordinatorMessage.ReadReply> unconfirmed = Optional.empty();

    /// The leader's last report, if the request waits for a turn.
    Optional<Turns.Wait> queued = Optional.empty();

    boolean isSnapshot() {
      return fetch.request.at().isAfter(Timestamp.ZERO);
    }

    PendingShardRead(InFlightRead fetch, InFlightRead.ShardReadRequest question) {
      this.fetch = fetch;
      this.question = question;
    }
  }

  private final NodeId self;
  private final Hlc hlc;
  private final Router router;
  private final LoadReporter load;
  private final CoordinatorLimits limits;
  private ClockRule rule;
  private final IdleDetector activity;
  private final CommitWait commitWait;
  private final AdaptiveRetryTimeout lateness;
  private final ReplicaProber silent;
  private final Failover failover;
  private final boolean isFederated;
  private final LargeReplyTracker largeReplies = new LargeReplyTracker();
  private final NavigableMap<Long, PendingShardRead> asked = new TreeMap<>();

  /// The id of the last shard request; 0 before the first. Ids start at a pseudorandom value, so
  /// that a late reply from before a restart matches no new request.
  private long lastId;

  private long tickedMicros;
  private long turnWaits;
  private long turnWaitedMicros;
  private final MultiShardStrictReads lockPoints;
  private final QuorumReads quorumReads;
  private final ReadGroups groups;

  /// Whether all replicas understand groups of reads.
  private final BooleanSupplier allowsGroups;

  public ReadHandler(
      NodeId self,
      Hlc hlc,
      Router router,
      ReplicaProber silent,
      VoteRequester canvass,
      VoteCollector collector,
      LoadReporter load,
      CoordinatorLimits limits,
      ClockRule rule,
      CommitWait commitWait,
      IdleDetector activity,
      Failover failover,
      boolean isFederated,
      BooleanSupplier allowsGroups) {
    this.allowsGroups = allowsGroups;
    this.groups = new ReadGroups(router, load);
    this.isFederated = isFederated;
    this.lockPoints =
        new MultiShardStrictReads(self, hlc, router, canvass, collector, limits, commitWait);
    this.self = self;
    this.rule = rule;
    this.activity = activity;
    this.commitWait = commitWait;
    this.hlc = hlc;
    this.router = router;
    this.load = load;
    this.limits = limits;
    this.lateness = new AdaptiveRetryTimeout(limits.readMicros());
    this.silent = silent;
    this.quorumReads = new QuorumReads(router);
    this.failover = failover;
  }

  public int inFlight() {
    return asked.size() + lockPoints.inFlight() + quorumReads.inFlight() + groups.inFlight();
  }

  public void on(ClientMessage.Read asked, NodeId client, EpochMark mark, Now now, Effects out) {
    if (largeReplies.isRepeated(asked, client)) {
      return;
    }
    ClientMessage.Read m =
        asked.mode() == Reading.Mode.NOW ? withClockTimestamp(asked, now) : asked;
    Optional<Complaint> complaint =
        complaint(m).or(() -> complaintAboutTime(m, now).map(Complaint::futureTimestamp));
    if (complaint.isPresent()) {
      out.send(
          client, ClientMessage.Refused.of(m.id(), complaint.get(), 0, hlc.peek(now.wallMicros())));
    } else if (inFlight() >= limits.readsMax()) {
      String message = "this coordinator has " + inFlight() + " reads in progress: try again later";
      refuse(m.id(), client, ClientMessage.Code.RESOURCE_EXHAUSTED, message, 50_000, now, out);
    } else {
      long timeout = Math.min(m.timeoutMicros(), 1_000 * Limits.TXN_MILLIS_MAX);
      long dueMicros = now.monotonicMicros() + timeout;
      if (ReadGroups.mayJoin(asked) && mayGroup(client)) {
        groups.add(new ReadGroups.Member(client, m, mark, dueMicros));
        return;
      }
      InFlightRead fetch = new InFlightRead(client, m, router.map(client), mark, dueMicros);
      fetch.isByClock = asked.mode() == Reading.Mode.NOW && m.mode() == Reading.Mode.NEAREST;
      begin(fetch, now, out);
    }
  }

  private void begin(InFlightRead fetch, Now now, Effects out) {
    // Do not use quorum reads under a clock bound. A quorum read could miss a delayed write whose
    // timestamp is below that of an acknowledged write. Clock-based reads show the two in
    // timestamp order, so no serial order would explain all results. Only the leader can prevent
    // this, by closing the read's timestamp first (rule S13).
    if (!rule.bound().isKnown() && quorumReads.canServe(fetch, now)) {
      quorumReads.begin(nextId(now), fetch, now, out);
    } else if (!lockPoints.begin(fetch, now, out)) {
      advance(fetch, now, out);
    }
  }

  /// Under a clock bound, a member's reply would wait for the deletions that others have read.
  private boolean mayGroup(NodeId client) {
    return !isFederated
        && !client.equals(NodeId.DIRECTORY_CLIENT)
        && !rule.bound().isKnown()
        && !router.leaderless().isAny()
        && !failover.isActive()
        && allowsGroups.getAsBoolean();
  }

  /// Ends a turn, and sends its point reads. A distant leader gets them one by one, since it needs
  /// witnesses (rule S6).
  public void finish(Now now, Effects out) {
    groups.send(
        replica -> !router.isFar(replica) && !largeReplies.isBusy(replica),
        () -> nextId(now),
        member -> begin(alone(member), now, out),
        now,
        out);
  }

  private InFlightRead alone(ReadGroups.Member member) {
    return new InFlightRead(
        member.client, member.request, router.map(member.client), member.mark, member.dueMicros);
  }

  private void dissolveGroup(long id, Now now, Effects out) {
    groups.dissolve(id, member -> begin(alone(member), now, out));
  }

  private void answer(ReadGroups.Member member, Now now, Effects out) {
    var done =
        new ClientMessage.ReadDone(
            member.request.id(),
            member.results(),
            member.isStrong(),
            hlc.peek(now.wallMicros()),
            Timestamp.ZERO,
            member.revealed(),
            activity.isQuiet(now),
            Turns.Answer.NONE);
    commitWait.answer(member.client, done, member.revealed(), now, out);
  }

  /// Dissolves the groups that are late, or whose members need the attention of [#tick].
  private void reviewGroups(Now now, Effects out) {
    for (long id : groups.ids()) {
      ReadGroups.Group group = groups.find(id).orElseThrow();
      boolean isLate =
          now.monotonicMicros() >= group.sentMicros + lateness.micros()
              && !largeReplies.isBusy(group.to);
      if (isLate) {
        router.slow(group.to, now.monotonicMicros() + ReplicaProber.AVOID_MICROS);
        silent.probe(group.shard.id(), group.to, now, out);
        groups.dissolve(id, member -> retry(alone(member), group, now, out));
      } else if (router.isDown(group.to) || group.hasMemberDueBy(now.monotonicMicros())) {
        dissolveGroup(id, now, out);
      }
    }
  }

  /// Continues a read whose first try was in a group that got no answer.
  private void retry(InFlightRead fetch, ReadGroups.Group group, Now now, Effects out) {
    for (InFlightRead.ShardReadRequest question : fetch.nextRequests(router.map(fetch.client))) {
      var ask = new PendingShardRead(fetch, question);
      if (question.shard().id().equals(group.shard.id())) {
        ask.tries = 1;
        ask.tried.add(group.to);
        ask.beganMicros = group.sentMicros;
      }
      ask(nextId(now), ask, now, out);
    }
  }

  /// Adopts new clock-bound settings, and makes clients retry their clock-based reads. Such a read
  /// may have begun after other nodes disabled commit wait, and could miss commits (rule K7).
  public void adoptClockRule(ClockRule other, Now now, Effects out) {
    rule = other;
    for (InFlightRead fetch : asked.values().stream().map(ask -> ask.fetch).distinct().toList()) {
      if (fetch.isByClock) {
        asked.values().removeIf(ask -> ask.fetch == fetch);
        refuse(
            fetch.request.id(),
            fetch.client,
            ClientMessage.Code.UNAVAILABLE,
            "the clock bound has just changed",
            0,
            now,
            out);
      }
    }
  }

  /// Converts a clock-based read into a snapshot read at the current time, which the nearest
  /// replicas serve. While clocks exceed their bound or the bound is changing, that could miss
  /// commits, so it becomes a strict read at the leaders (rule S9).
  private ClientMessage.Read withClockTimestamp(ClientMessage.Read m, Now now) {
    if (!rule.bound().isKnown()) {
      return m; // The caller rejects a clock-based read without a bound.
    }
    return rule.bound()
        .readTimestamp(hlc, now)
        .filter(any -> rule.readsByClock())
        .map(ts -> m.in(Reading.Mode.NEAREST, Timestamp.max(ts, m.at())))
        .orElseGet(() -> m.in(Reading.Mode.STRICT, Timestamp.ZERO));
  }

  /// Rejects a read timestamp too far in the future, which would delay other clients (rule K6).
  private Optional<String> complaintAboutTime(ClientMessage.Read m, Now now) {
    Timestamp clock = hlc.peek(now.wallMicros());
    return m.at().isAfter(clock.plusMillis(Limits.AHEAD_MILLIS_MAX))
        ? Optional.of(
            "the read timestamp is "
                + m.at()
                + ", and the clock here is "
                + clock
                + ": read as of a time in the past")
        : Optional.empty();
  }

  private static Optional<Complaint> complaint(ClientMessage.Read m) {
    if (m.mode() == Reading.Mode.NOW) {
      return Optional.of(
          Complaint.invalid(
              "the present cannot be read by the clock, because no clock bound is configured for this"
                  + " cluster: set the maximum clock skew (clocks: {bound: 10ms} in the cluster file,"
                  + " or meridian admin settings clocks.bound=10ms), or read strictly"));
    }
    for (Reading.Range range : m.ranges()) {
      Optional<Complaint> complaint = Complaint.about(range.keys());
      if (complaint.isPresent()) {
        return complaint;
      }
      if (range.limit() < 0) {
        return Optional.of(
            Complaint.invalid(
                "the limit is " + range.limit() + ": use 1 or more, or 0 for no limit"));
      }
    }
    return Limits.complaintAboutSize(m.ranges().size(), 0)
        .or(() -> ReadReplyLimits.complaint(m.ranges()))
        .map(Complaint::overLimit);
  }

  private void refuse(
      long id,
      NodeId client,
      ClientMessage.Code code,
      String why,
      long retryMicros,
      Now now,
      Effects out) {
    out.send(
        client, new ClientMessage.Refused(id, code, why, retryMicros, hlc.peek(now.wallMicros())));
  }

  private void advance(InFlightRead fetch, Now now, Effects out) {
    if (fetch.isDone() && fetch.isByClock && rule.bound().readTimestamp(hlc, now).isEmpty()) {
      // The read's timestamp may be outdated, so it could miss commits. The client retries, and
      // leaders serve the retry (rule S9).
      String why = "clocks differ by more than their bound";
      refuse(fetch.request.id(), fetch.client, ClientMessage.Code.UNAVAILABLE, why, 0, now, out);
      return;
    }
    if (fetch.isDone()) {
      commitWait.answer(
          fetch.client,
          new ClientMessage.ReadDone(
                  fetch.request.id(),
                  fetch.mark.applyTo(fetch.results()),
                  fetch.isStrong(),
                  hlc.peek(now.wallMicros()),
                  fetch.request.at(),
                  fetch.revealed(),
                  activity.isQuiet(now),
                  fetch.turns())
              .routedBy(fetch.mapEpoch(router.map(fetch.client))),
          fetch.revealed(),
          now,
          out);
      return;
    }
    for (InFlightRead.ShardReadRequest question : fetch.nextRequests(router.map(fetch.client))) {
      ask(nextId(now), new PendingShardRead(fetch, question), now, out);
    }
  }

  private long nextId(Now now) {
    if (lastId == 0) {
      Timestamp clock = hlc.peek(now.wallMicros());
      lastId = new Digest().add(clock.packed()).add(now.machineMicros()).value() >>> ID_SHIFT;
    }
    return ++lastId;
  }

  private void ask(long id, PendingShardRead ask, Now now, Effects out) {
    if (ask.tries > 0 && !ask.question.fits(router.map(ask.fetch.client))) {
      asked.remove(id);
      ask.fetch.withdraw();
      advance(ask.fetch, now, out);
      return;
    }
    asked.put(id, ask);
    out.readsFor(id, ask.fetch.client, ask.fetch.request.id());
    ask.beganMicros = ask.tries == 0 ? now.monotonicMicros() : ask.beganMicros;
    ask.nextMicros = resendMicros(ask, now);
    ask.to = target(ask, now);
    ask.tries++;
    ask.awaitsLeader = false;
    ask.refusedBy.remove(ask.to);
    ask.position = largeReplies.nextPosition();
    InFlightRead.ShardReadRequest q = ask.question;
    callWitnesses(id, ask, now, out);
    promptLeader(ask, now, out);
    if (ask.fetch.request.mode() != Reading.Mode.NEAREST) {
      load.asked(q.shard().id());
    }
    out.send(
        ask.to,
        new ParticipantMessage.ReadRequest(
            q.shard().id(),
            q.shard().generation(),
            id,
            q.ranges(),
            ask.fetch.request.mode(),
            ask.fetch.request.at(),
            !ask.witnesses.isEmpty(),
            ask.fetch.request.claim().map(claim -> claim.withKeys(q.claimed())),
            ask.fetch.request.needsProof()));
  }

  /// Returns when an unanswered request is resent. A leader reports a queued claim only
  /// periodically.
  private long resendMicros(PendingShardRead ask, Now now) {
    return now.monotonicMicros()
        + lateness.micros()
        + (ask.question.claimed().isEmpty() ? 0 : Turns.RENEWAL_MICROS);
  }

  /// Postpones the resend of a read that waits for a turn, here and at its client.
  ///
  /// @param hidesHolders whether a client may see only the aliases of other transactions
  public void on(
      CoordinatorMessage.ReadQueued m, Predicate<NodeId> hidesHolders, Now now, Effects out) {
    PendingShardRead ask = asked.get(m.id());
    if (ask != null && !ask.question.claimed().isEmpty()) {
      ask.queued = Optional.of(m.waiting());
      ask.nextMicros = resendMicros(ask, now);
      Turns.Wait shown =
          hidesHolders.test(ask.fetch.client)
              ? HolderAlias.in(m.waiting(), ask.fetch.request.claim().orElseThrow().txn())
              : m.waiting();
      out.send(ask.fetch.client, new ClientMessage.Queued(ask.fetch.request.id(), shown));
    }
  }

  /// @param users gives the user of a client
  public TurnStats turnStats(Function<NodeId, String> users) {
    List<TurnStats.Waiter> waiters = new ArrayList<>();
    for (PendingShardRead ask : asked.values()) {
      ask.queued.ifPresent(
          wait ->
              waiters.add(
                  new TurnStats.Waiter(
                      ask.fetch.request.claim().orElseThrow().txn(),
                      users.apply(ask.fetch.client),
                      wait.key(),
                      wait.blockers().stream().findFirst(),
                      tickedMicros - ask.beganMicros)));
    }
    return new TurnStats(
        turnWaits,
        turnWaitedMicros,
        waiters.size(),
        waiters.stream().limit(WAITERS_SHOWN_MAX).toList());
  }

  /// On the first try of a strict read at a distant leader, asks the nearest followers for their
  /// promised ballots. This detects a deposed leader sooner than a check through the leader would
  /// (rule S6).
  private void callWitnesses(long id, PendingShardRead ask, Now now, Effects out) {
    ask.witnesses.clear();
    ask.unconfirmed = Optional.empty();
    ShardId shard = ask.question.shard().id();
    NodeId leader = router.leader(shard);
    boolean calls =
        ask.fetch.request.mode() == Reading.Mode.STRICT
            && ask.tries == 1
            && ask.to.equals(leader)
            && router.isFar(leader);
    if (calls) {
      List<NodeId> replicas = router.nearest(shard, now.monotonicMicros());
      replicas.stream()
          .filter(node -> !node.equals(leader))
          .limit(replicas.size() / 2)
          .forEach(ask.witnesses::add);
      ask.witnesses.forEach(node -> out.send(node, new ParticipantMessage.WhoLeads(shard, id)));
    }
  }

  private NodeId target(PendingShardRead ask, Now now) {
    NodeId target =
        switch (ask.fetch.request.mode()) {
          // Alternate with the leader: if the nearest replica cannot serve the snapshot yet, the
          // leader can close its timestamp on demand.
          case NEAREST ->
              ask.isSnapshot() && ask.tries % 2 == 1
                  ? router.leader(ask.question.shard().id())
                  : nextNearest(ask, now);
          // Every second try goes to another replica, to discover the current leader.
          case LEADER, STRICT, NOW ->
              ask.tries % 2 == 0 ? router.leader(ask.question.shard().id()) : nextNearest(ask, now);
        };
    ask.tried.add(target);
    return target;
  }

  /// Makes a distant leader close a snapshot of the present, by a small read whose reply is
  /// ignored. The asked follower learns of that in one round trip (rule P6); the leader's reply
  /// takes two. With a clock bound, closed timestamps lead the clock anyway.
  private void promptLeader(PendingShardRead ask, Now now, Effects out) {
    ShardMap.Shard shard = ask.question.shard();
    Timestamp at = ask.fetch.request.at();
    if (ask.tries != 1
        || !ask.isSnapshot()
        || ask.fetch.request.asksForCeiling()
        || !at.plusMillis(OPEN_MILLIS).isAfter(hlc.peek(now.wallMicros()))
        || rule.bound().isKnown()
        || isFederated) {
      return;
    }
    NodeId leader = router.leader(shard.id());
    if (router.isFar(leader) && !leader.equals(ask.to)) {
      out.send(
          leader,
          new ParticipantMessage.ReadRequest(
              shard.id(),
              shard.generation(),
              nextId(now),
              ask.question.ranges().stream()
                  .limit(1)
                  .map(one -> new Reading.Range(one.keys(), 1, false))
                  .toList(),
              Reading.Mode.NEAREST,
              at,
              false,
              Optional.empty()));
    }
  }

  /// Returns the nearest untried replica. Starts a new round once all have been tried.
  private NodeId nextNearest(PendingShardRead ask, Now now) {
    List<NodeId> nearest = router.nearest(ask.question.shard().id(), now.monotonicMicros());
    if (ask.tried.containsAll(nearest) && ask.question.shard().id().equals(ShardId.DIRECTORY)) {
      nearest = withAllServers(nearest);
    }
    if (ask.tried.containsAll(nearest)) {
      ask.tried.clear();
    }
    return nearest.stream().filter(node -> !ask.tried.contains(node)).findFirst().orElseThrow();
  }

  /// Appends all known servers, since the directory may have moved off every member known here
  /// (rule C10). Each read starts at a different server, because it may time out before trying them
  /// all.
  private List<NodeId> withAllServers(List<NodeId> members) {
    List<NodeId> servers = new ArrayList<>(router.reached());
    servers.add(self);
    Collections.rotate(servers, Math.floorMod(lastId, servers.size()));
    return Stream.concat(members.stream(), servers.stream().filter(NodeId::isServer)).toList();
  }

  public void on(CoordinatorMessage.ReadReply m, NodeId from, Now now, Effects out) {
    router.answered(from);
    silent.answered(from);
    largeReplies.arrived(m, from, lateness.micros(), now);
    if (m.shard().equals(ShardId.DIRECTORY)) {
      router.foundDirectory(from);
    }
    Optional<ReadGroups.Group> group = groups.find(m.id());
    if (group.isPresent()) {
      lateness.recordLatency(now.monotonicMicros() - group.get().sentMicros);
      groups.take(group.get(), m, member -> answer(member, now, out));
      return;
    }
    PendingShardRead ask = asked.get(m.id());
    if (ask != null && ask.to.equals(from)) {
      largeReplies.answered(from, ask.position);
    }
    if (ask != null && m.strong() && m.ballot().isAbove(Ballot.ZERO)) {
      ask.unconfirmed = Optional.of(m);
      confirm(ask, now, out);
    } else if (ask != null) {
      take(ask, m, now, out);
    }
  }

  private void take(
      PendingShardRead ask, CoordinatorMessage.ReadReply reply, Now now, Effects out) {
    asked.remove(reply.id());
    avoidRefusers(ask, now);
    if (reply.turns().waitedMicros() > 0) {
      turnWaits++;
      turnWaitedMicros += reply.turns().waitedMicros();
    } else if (!ask.isSnapshot() && ask.queued.isEmpty()) {
      // Snapshot reads are not sampled: even at a fast shard they may wait for
      // their timestamp to close.
      lateness.recordLatency(now.monotonicMicros() - ask.beganMicros);
    }
    ask.fetch.take(ask.question, reply);
    advance(ask.fetch, now, out);
  }

  /// Counts a read's refusals against their replicas, once it has been answered or has expired.
  /// Doing so earlier would send other keys' reads far away during a migration, since all replicas
  /// briefly refuse the keys that move (rule S17).
  private void avoidRefusers(PendingShardRead ask, Now now) {
    if (!ask.isSnapshot()) {
      ShardId shard = ask.question.shard().id();
      ask.refusedBy.forEach(node -> router.refused(shard, node, now.monotonicMicros()));
    }
  }

  public void on(LeaderlessMessage.QuorumReadReply m, NodeId from, Now now, Effects out) {
    quorumReads.on(m, from).ifPresent(fetch -> advance(fetch, now, out));
  }

  public void on(LeaderlessMessage.QuorumReadRefused m, NodeId from, Now now, Effects out) {
    quorumReads.on(m, from, now).ifPresent(fetch -> advance(fetch, now, out));
  }

  public void on(CoordinatorMessage.ReadAtVote m, Now now, Effects out) {
    lockPoints.on(m, now, out).ifPresent(fetch -> advance(fetch, now, out));
  }

  public void on(CoordinatorMessage.PromisedTo m, NodeId from, Now now, Effects out) {
    silent.on(m, from);
    PendingShardRead ask = asked.get(m.id());
    if (ask != null && ask.witnesses.contains(from)) {
      ask.promises.put(from, m);
      confirm(ask, now, out);
    }
  }

  /// Accepts the leader's reply once a majority has confirmed, after the read began, that it has
  /// promised that ballot and no later one. The reply then includes every entry chosen before the
  /// read. If the witnesses disagree, the read is retried, and the leader confirms its leadership
  /// itself.
  private void confirm(PendingShardRead ask, Now now, Effects out) {
    if (ask.unconfirmed.isEmpty()) {
      return;
    }
    CoordinatorMessage.ReadReply reply = ask.unconfirmed.get();
    NodeId leader = reply.ballot().leader();
    List<CoordinatorMessage.PromisedTo> behind =
        ask.promises.entrySet().stream()
            .filter(e -> !e.getKey().equals(leader) && e.getValue().ballot().equals(reply.ballot()))
            .map(Map.Entry::getValue)
            .toList();
    boolean isMajority =
        !behind.isEmpty()
            && behind.size() + 1 > router.members(reply.shard(), behind.getFirst().members()) / 2;
    if (isMajority) {
      take(ask, reply, now, out);
    } else if (ask.promises.keySet().containsAll(ask.witnesses)) {
      ask.nextMicros = Math.min(ask.nextMicros, now.monotonicMicros());
    }
  }

  public void on(CoordinatorMessage.ReadRefused m, NodeId from, Now now, Effects out) {
    dissolveGroup(m.id(), now, out);
    PendingShardRead ask = asked.get(m.id());
    if (ask != null && ask.to.equals(from)) {
      if (m.shard().equals(ShardId.DIRECTORY)) {
        router.refused(m.shard(), from, now.monotonicMicros());
      }
      ask.refusedBy.add(from);
      askLater(ask, TICK_MICROS, now);
      if (m.isDamage()) {
        onDamage(ask, from, m.isUnrepairable(), now, out);
      }
    }
  }

  /// Fails a read whose keys stay damaged, early enough for the client to learn the reason before
  /// its own timeout. The client resends it while a repair can be expected.
  ///
  /// @param isUnrepairable whether the leader has tried all reachable replicas
  private void onDamage(
      PendingShardRead ask, NodeId from, boolean isUnrepairable, Now now, Effects out) {
    if (ask.damaged.isEmpty()) {
      ask.damagedSinceMicros = now.monotonicMicros();
    }
    ask.damaged.add(from);
    ShardId shard = ask.question.shard().id();
    // The servers' own readers of the directory expect only failures that they can retry. In a
    // federation the only known replica is this server's, which the other members can repair.
    boolean mayFail = !shard.equals(ShardId.DIRECTORY) && !isFederated;
    boolean isEverywhere = ask.damaged.containsAll(router.replicas(shard));
    boolean isStranded = mayFail && isUnrepairable && !isEverywhere;
    long waitedMicros = now.monotonicMicros() - ask.damagedSinceMicros;
    if (!isStranded
        && waitedMicros < Math.min(REPAIR_MICROS, ask.fetch.dueMicros - now.monotonicMicros())) {
      return;
    }
    asked.values().removeIf(other -> other.fetch == ask.fetch);
    // No client resends a request that was refused as invalid or as overdue.
    ClientMessage.Code code = ClientMessage.Code.UNAVAILABLE;
    String remedy = "no other replica has repaired them yet";
    if (isStranded) {
      code = ClientMessage.Code.DEADLINE_EXCEEDED;
      remedy = CoordinatorMessage.ReadRefused.REMEDY;
    } else if (mayFail && isEverywhere && waitedMicros >= REPAIR_MICROS) {
      code = ClientMessage.Code.INVALID_ARGUMENT;
      remedy = "no replica has an intact copy, so delete the range and restore a backup";
    }
    List<Reading.Range> ranges = ask.question.ranges();
    String why =
        "stored keys of %s%s are damaged on %s, whose log names the range: %s"
            .formatted(
                shard,
                ranges.size() == 1 ? " within " + ranges.getFirst().keys() : "",
                ask.damaged.stream().map(NodeId::toString).collect(Collectors.joining(", ")),
                remedy);
    out.send(
        ask.fetch.client,
        new ClientMessage.Refused(
            ask.fetch.request.id(),
            code,
            why,
            0,
            hlc.peek(now.wallMicros()),
            ErrorReason.UNAVAILABLE,
            RefusalDetail.Plain.NONE));
  }

  /// Schedules a retry with exponential backoff, to avoid a retry storm while no replica can
  /// answer.
  private void askLater(PendingShardRead ask, long firstMicros, Now now) {
    long waitMicros = firstMicros << Math.min(ask.refusals, DOUBLINGS_MAX);
    ask.refusals++;
    ask.position = 0;
    ask.nextMicros = Math.min(ask.nextMicros, now.monotonicMicros() + waitMicros);
  }

  /// Fails a read once a majority lacks its snapshot. A repair may have discarded history on one
  /// replica alone (rule W7).
  public void on(CoordinatorMessage.ReadTooOld m, NodeId from, Now now, Effects out) {
    PendingShardRead ask = asked.get(m.id());
    if (ask == null) {
      return;
    }
    boolean isRepeat = !ask.lackingHistory.add(from);
    List<NodeId> replicas = router.replicas(ask.question.shard().id());
    long lacking = replicas.stream().filter(ask.lackingHistory::contains).count();
    if (2 * lacking <= replicas.size()) {
      askLater(ask, isRepeat ? TICK_MICROS : 0, now);
    } else {
      asked.values().removeIf(other -> other.fetch == ask.fetch);
      String why =
          "the state as of "
              + ask.fetch.request.at()
              + " is gone: " // released backup tools match these words
              + m.shard()
              + " retains versions from "
              + m.horizon()
              + " on; read as of a later time, or have servers keep snapshots for longer";
      refuse(
          ask.fetch.request.id(), ask.fetch.client, ClientMessage.Code.TOO_OLD, why, 0, now, out);
    }
  }

  public void on(CoordinatorMessage.NotLeader m, NodeId from, Now now, Effects out) {
    boolean news = VoteCollector.learnLeader(m, from, router);
    dissolveGroup(m.readId(), now, out);
    PendingShardRead ask = asked.get(m.readId());
    if (ask == null || !ask.to.equals(from)) {
      return;
    }
    NodeId leader = router.leader(m.shard());
    if (leader.equals(from) || (!news && ask.tries > 2)) {
      askLater(ask, 5 * TICK_MICROS, now);
      ask.awaitsLeader = failover.isElecting(m.shard(), now);
    } else {
      ask.tries = ask.tries + (ask.tries & 1);
      ask(m.readId(), ask, now, out);
    }
  }

  /// Retries overdue requests at another replica, and fails the reads whose deadline has passed.
  public void tick(Now now, Effects out) {
    if (now.monotonicMicros() - tickedMicros < TICK_MICROS) {
      return;
    }
    tickedMicros = now.monotonicMicros();
    lockPoints.tick(now).forEach(fetch -> advance(fetch, now, out));
    quorumReads.tick(now).forEach(fetch -> advance(fetch, now, out));
    largeReplies.tick(now);
    silent.tick(now, out);
    reviewGroups(now, out);
    for (long id : List.copyOf(asked.keySet())) {
      PendingShardRead ask = asked.get(id);
      if (ask == null) {
        continue;
      }
      if (now.monotonicMicros() >= ask.fetch.dueMicros) {
        giveUp(ask.fetch, now, out);
      } else if (failover.isActive() && canRedirect(ask, now, out)) {
        ask.tries += ask.tries & 1; // Round up: even attempts go to the preferred replica.
        ask(id, ask, now, out);
      } else if (!largeReplies.delays(ask.fetch, ask.to, ask.position)
          && now.monotonicMicros() >= ask.nextMicros) {
        if (!ask.isSnapshot() && !ask.refusedBy.contains(ask.to)) {
          router.slow(ask.to, now.monotonicMicros() + ReplicaProber.AVOID_MICROS);
        }
        silent.probe(ask.question.shard().id(), ask.to, now, out);
        ask(id, ask, now, out);
      }
    }
  }

  /// Whether a server failure has stalled a request that another server could answer now, before
  /// its retry timer fires (rule C19).
  private boolean canRedirect(PendingShardRead ask, Now now, Effects out) {
    ShardId shard = ask.question.shard().id();
    if (ask.fetch.request.mode() == Reading.Mode.NEAREST) {
      return router.isDown(ask.to) && !router.replicas(shard).stream().allMatch(router::isDown);
    }
    boolean isStuck =
        ask.awaitsLeader
            || router.isDown(ask.to)
            || ask.witnesses.stream().anyMatch(router::isDown);
    return isStuck && failover.findLeader(shard, now, out);
  }

  private void giveUp(InFlightRead fetch, Now now, Effects out) {
    for (PendingShardRead open : asked.values()) {
      if (open.fetch == fetch) {
        silent.probe(open.question.shard().id(), open.to, now, out);
        avoidRefusers(open, now);
      }
    }
    asked.values().removeIf(other -> other.fetch == fetch);
    String why =
        "no replica that could answer was reached in time: "
            + fetch.request.ranges().size()
            + " range(s) in mode "
            + fetch.request.mode();
    refuse(fetch.request.id(), fetch.client, ClientMessage.Code.UNAVAILABLE, why, 0, now, out);
  }
}
