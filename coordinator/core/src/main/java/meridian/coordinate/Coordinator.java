package meridian.coordinate;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.SequencerMessage;
import meridian.coordinate.clock.ClockQuorum;
import meridian.coordinate.clock.CommitWait;
import meridian.coordinate.clock.MinimumProposalTimestamp;
import meridian.coordinate.commit.CommitBatcher;
import meridian.coordinate.commit.CommitCounts;
import meridian.coordinate.commit.CommitHandler;
import meridian.coordinate.commit.ContentionStats;
import meridian.coordinate.commit.EpochMark;
import meridian.coordinate.commit.Failover;
import meridian.coordinate.commit.LoadShedder;
import meridian.coordinate.commit.RangeDeletionChecks;
import meridian.coordinate.commit.StageRelay;
import meridian.coordinate.commit.VoteCollector;
import meridian.coordinate.commit.VoteRequester;
import meridian.coordinate.program.ProgramHandler;
import meridian.coordinate.read.HolderAlias;
import meridian.coordinate.read.IdleDetector;
import meridian.coordinate.read.ReadHandler;
import meridian.coordinate.read.SnapshotKeepAlive;
import meridian.coordinate.read.TurnRouter;
import meridian.coordinate.read.TurnStats;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.coordinate.routing.CrossingMeter;
import meridian.coordinate.routing.DirectorySearch;
import meridian.coordinate.routing.LoadReporter;
import meridian.coordinate.routing.ReplicaProber;
import meridian.coordinate.routing.Router;
import meridian.coordinate.routing.UnreachableShards;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Hlc;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.node.ClockRule;
import meridian.node.ClusterClock;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.rights.RequestAuthorizer;
import meridian.storage.Feature;
import meridian.txn.ClientMessage;
import meridian.watch.coordinator.Watches;

/// Serves clients' reads, commits, programs, watches and outcome queries. It stores nothing on
/// disk: if it crashes, clients fail over to another coordinator, and the participants finish its
/// transactions.
public final class Coordinator implements Node {
  private final RegionId region;
  private final Predicate<Feature> isInUse;
  private final boolean isFederated;
  private final RequestAuthorizer gate;
  private final LongSupplier clusterIdentity;
  private final BiFunction<ClientMessage.OfDirectory, NodeId, Optional<ClientMessage.Reply>>
      procedures;
  private final Hlc hlc;
  private final Router router;
  private final UnreachableShards unreachable;
  private final Failover failover;
  private final VoteCollector collector;
  private final ContentionStats contention = new ContentionStats();
  private final LoadShedder shedder = new LoadShedder();
  private final CommitBatcher batcher = new CommitBatcher();
  private final CommitHandler commits;
  private final ProgramHandler programs;
  private final ReadHandler fetches;
  private final TurnRouter turns;
  private final StageRelay stages;
  private final Watches watches;
  private final LoadReporter load;
  private final CrossingMeter crossings;
  private final CommitWait commitWait;
  private final SnapshotKeepAlive keeper;
  private final VoteRequester canvass;
  private final IdleDetector activity = new IdleDetector();
  private ClockRule rule;
  private Optional<LeaderHintSource> hints = Optional.empty();

  /// Whether a quorum of servers has confirmed the time. Until then client requests are dropped,
  /// because clients would adopt a wrong time and carry it to other coordinators.
  private boolean knowsTime = true;

  private final ClockQuorum clockQuorum;
  private final MinimumProposalTimestamp machineClock;
  private final DirectorySearch search;

  public Coordinator(
      NodeId self,
      RegionId region,
      Hlc hlc,
      Router router,
      CoordinatorLimits limits,
      ClockRule rule,
      CoordinatorHost host) {
    this.region = region;
    this.procedures = host.procedures();
    this.isInUse = host.isInUse();
    this.isFederated = host.isFederated();
    this.gate = host.gate();
    this.clusterIdentity = host.clusterIdentity();
    this.hlc = hlc;
    this.router = router;
    this.unreachable = new UnreachableShards(self, router);
    this.load = new LoadReporter(self, router);
    this.crossings = new CrossingMeter(router);
    this.turns = new TurnRouter(router, !isFederated);
    this.keeper = new SnapshotKeepAlive(router);
    this.stages = new StageRelay(hlc, router, limits, this::epochMark, gate::granted);
    this.search = new DirectorySearch(self, router);
    this.clockQuorum = new ClockQuorum(self, router, search);
    this.rule = rule;
    this.commitWait = new CommitWait(rule.bound());
    this.machineClock = new MinimumProposalTimestamp(self, router, rule.bound());
    this.canvass = new VoteRequester(hlc, machineClock, router, load, rule.bound());
    var silent = new ReplicaProber(router);
    this.failover = new Failover(router);
    this.collector = new VoteCollector(router, silent, failover, canvass, limits);
    this.commits =
        new CommitHandler(
            self, hlc, router, canvass, collector, limits, commitWait, contention, this::epochMark);
    this.programs =
        new ProgramHandler(
            self, hlc, router, silent, canvass, collector, limits, commitWait, contention);
    this.watches =
        new Watches(
            new WatchServices(router, unreachable, hlc, gate, commitWait, host.clusterIdentity()));
    this.fetches =
        new ReadHandler(
            self,
            hlc,
            router,
            silent,
            canvass,
            collector,
            load,
            limits,
            rule,
            commitWait,
            activity,
            failover,
            isFederated,
            () -> isInUse.test(Feature.VERSION_6));
  }

  public void giveHints(LeaderHintSource source) {
    hints = Optional.of(source);
  }

  public Router router() {
    return router;
  }

  /// Sets whether a quorum of servers has confirmed the time. Called before each step.
  public void knowsTime(boolean isKnown) {
    knowsTime = isKnown;
  }

  public boolean knowsTime() {
    return knowsTime;
  }

  /// Sets the servers that this node cannot reach (rule C22). Called at each tick.
  public void setUnreachable(Set<NodeId> servers, Now now, Effects out) {
    Set<NodeId> before = router.unreachable();
    if (!servers.equals(before)) {
      router.setUnreachable(servers);
      servers.stream()
          .filter(server -> !before.contains(server))
          .forEach(server -> programs.takeBack(server, now, out));
      watches.onUnreachable(now, out);
    }
  }

  /// Returns why this node can serve no shard, if it cannot.
  public Optional<String> whyCutOff() {
    return unreachable.whyCutOff();
  }

  /// Tells the cluster clock how many servers to count when it determines a majority. Does nothing
  /// once the clock has readings from a majority.
  public void countServers(ClusterClock clock) {
    if (!clock.hasHeardMajority()) {
      clock.setServerCount(clockQuorum.servers(clock));
    }
  }

  /// Whether an input answers a read whose timestamp may come from an outdated clock. Such a reply
  /// could miss commits, so it is dropped and the read is resent (rule K9).
  public static boolean isPremature(Input input, ClusterClock clock) {
    return clock.mayBeBehind()
        && input instanceof Input.Deliver deliver
        && deliver.message() instanceof CoordinatorMessage.ReadReply;
  }

  /// Synchronizes this node's clocks with the servers'. Called at each tick.
  public void refresh(ClusterClock clock, Now now, Effects out) {
    machineClock.tick(now, out);
    if (knowsTime) {
      hlc.resetIfFarAhead(now.wallMicros());
      clockQuorum.refresh(clock, now, out);
    }
  }

  /// Returns the number of watches that wait for changes.
  public int watchCount() {
    return watches.waitingCount();
  }

  /// Returns the number of transactions, programs and reads in flight.
  public int inFlight() {
    return batcher.waitingCount()
        + commits.inFlight()
        + programs.inFlight()
        + fetches.inFlight()
        + stages.inFlight();
  }

  /// Whether no client awaits a reply and no shard awaits a decision.
  public boolean isIdle() {
    return inFlight() == 0 && collector.isIdle();
  }

  /// Returns the number of commits and programs that were refused because of overload.
  public long shed() {
    return shedder.shed();
  }

  public TurnStats turnStats() {
    return fetches.turnStats(gate::userName);
  }

  public CommitCounts committed() {
    return commits.committed();
  }

  /// Returns the statistics on programs and contended keys.
  public ContentionStats contention() {
    return contention;
  }

  @Override
  public void step(Input input, Now now, Effects out) {
    int first = out.sendsAhead().size();
    handle(input, now, out);
    reviewReplies(first, now, out);
  }

  /// Passes the replies from index `first` on through the rules that apply to all of them.
  private void reviewReplies(int first, Now now, Effects out) {
    List<Effects.Send> replies = out.sendsAhead(); // Replies to clients do not wait for the disk.
    for (int i = first; i < replies.size(); i++) {
      replies.set(
          i,
          withoutLostSnapshot(
              withEpochOfOutcome(withoutUnprovenAbort(withHolderAlias(replies.get(i))))));
      replies.set(i, crossings.measured(replies.get(i), now));
      shedder.sent(replies.get(i), now);
      batcher.sent(replies.get(i), now);
    }
  }

  private Effects.Send withHolderAlias(Effects.Send send) {
    return send.message() instanceof ClientMessage.Ended ended
            && ended.outcome() instanceof Outcome.Aborted
            && hidesHolders(send.to())
        ? new Effects.Send(send.to(), HolderAlias.in(ended))
        : send;
  }

  private boolean hidesHolders(NodeId client) {
    return !gate.userName(client).isEmpty();
  }

  /// Withholds a snapshot from before a rebuild, even that of an intact shard. The reader may have
  /// seen another part of a lost transaction (rule N34). Replies are checked, since a read can wait
  /// for the rebuild.
  private Effects.Send withoutLostSnapshot(Effects.Send send) {
    if (send.message() instanceof ClientMessage.ReadDone done) {
      Optional<Complaint> lost = gate.snapshotRefusal(send.to(), done.at());
      if (lost.isPresent()) {
        return new Effects.Send(
            send.to(), ClientMessage.Refused.of(done.id(), lost.get(), 0, done.clock()));
      }
      long epochId = gate.epochId(send.to());
      if (epochId != 0) {
        return new Effects.Send(send.to(), done.inEpoch(epochId)); // Rule N38.
      }
    }
    return send;
  }

  /// Reports an abort as unknown if a recovery may have lost one of the votes. Another shard may
  /// have committed its part, which a retry would apply again (rule N29).
  private Effects.Send withoutUnprovenAbort(Effects.Send send) {
    if (send.message() instanceof ClientMessage.Ended ended
        && ended.outcome() instanceof Outcome.Aborted
        && gate.mayHaveLostVotes(send.to(), ended.txn())) {
      return new Effects.Send(send.to(), ended.asUnknown());
    }
    return send;
  }

  /// Lets the client detect the unproven aborts that lagging clocks hide from this node (rule N42).
  private Effects.Send withEpochOfOutcome(Effects.Send send) {
    if (send.message() instanceof ClientMessage.Ended ended) {
      long epochId = gate.epochId(send.to());
      return epochId == 0 ? send : new Effects.Send(send.to(), ended.inEpoch(epochId));
    }
    return send;
  }

  private void handle(Input input, Now now, Effects out) {
    commitWait.release(now, out);
    switch (input) {
      case Input.Deliver deliver -> {
        adoptClockRule(deliver.sent().rule(), now, out);
        router.up(deliver.from());
        deliver(deliver, now, out);
      }
      case Input.Tick tick -> {
        commits.tick(now, out);
        stages.tick(now, out);
        programs.tick(now, out);
        contention.tick(now);
        shedder.tick(now);
        crossings.tick(now);
        collector.tick(now, out);
        fetches.tick(now, out);
        watches.tick(now, out);
        load.tick(now, out);
        keeper.tick(now, out);
        search.tick(now, out);
        failover.tick(now);
        if (!knowsTime) {
          clockQuorum.ask(now, out);
        }
      }
      case Input.Flushed flushed -> {}
      case Input.Mapped mapped -> {
        // Discard routes from before a directory rebuild. This is necessary even on a server,
        // although servers restore lost migrations to the directory: a migration that the router
        // learned only from a shard's MapReply is not among those restored.
        router.forgetIfRebuilt(mapped.configurations().getOrDefault(ShardId.DIRECTORY, 0));
        mapped.configurations().forEach(router::forgetLostLeader);
        router.learn(mapped.map(), mapped.directory());
        router.leaderless().follow(mapped.leaderless());
        mapped.clocks().ifPresent(clocks -> adoptClockRule(clocks.rule(), now, out));
      }
      case Input.Measured measured -> router.measured(measured.node(), measured.roundTripMicros());
      case Input.Receiving receiving -> {}
      case Input.Down down -> {
        if (router.down(down.server())) {
          programs.takeBack(down.server(), now, out);
        }
      }
      case Input.RoomLeft left -> {}
    }
  }

  /// Observes every message to this coordinator's server, including those for its replicas.
  public void observe(Input.Deliver deliver, Now now, Effects out) {
    router.up(deliver.from());
    activity.observe(deliver.message(), now);
    adoptClockRule(deliver.sent().rule(), now, out);
  }

  /// Adopts newer clock-bound settings before processing the message that carries them. Otherwise
  /// the coordinator could end a commit wait too soon, or a read could miss a commit (rule K7).
  private void adoptClockRule(ClockRule heard, Now now, Effects out) {
    if (heard.version() > rule.version()) {
      rule = heard;
      commitWait.setClockBound(rule.bound());
      canvass.setClockBound(rule.bound());
      machineClock.setClockBound(rule.bound());
      fetches.adoptClockRule(rule, now, out);
    }
  }

  @Override
  public ClockRule clockRule() {
    return rule;
  }

  private void deliver(Input.Deliver deliver, Now now, Effects out) {
    switch (deliver.message()) {
      case ClientMessage.Commit m when knowsTime && !isFederated -> {
        batcher.add(m, deliver.from());
        startDueCommits(now, out);
      }
      case ClientMessage.Request m -> {
        if (knowsTime) {
          onRequest(m, deliver.from(), now, out);
        }
      }
      case SequencerMessage m -> {
        if (knowsTime) {
          programs.on(m, deliver.from(), now, out);
        }
      }
      case CoordinatorMessage.PromisedTo m when m.id() == 0 -> {
        search.on(m, deliver.from());
        clockQuorum.on(m, deliver.from(), deliver.sent(), now);
      }
      case CoordinatorMessage.PromisedTo m when MinimumProposalTimestamp.isAnswer(m) ->
          machineClock.on(m, deliver.from(), deliver.sent());
      case LeaderlessMessage.ToCoordinator m -> onLeaderless(m, deliver.from(), now, out);
      case CoordinatorMessage m -> onShard(m, deliver.from(), now, out);
      default -> {}
    }
  }

  /// A commit is authorized and dated only now, as if it had arrived later.
  private void startDueCommits(Now now, Effects out) {
    for (CommitBatcher.Waiting due : batcher.takeDue(now)) {
      if (knowsTime) {
        onRequest(due.commit(), due.client(), now, out);
      }
    }
  }

  private void onRequest(ClientMessage.Request request, NodeId client, Now now, Effects out) {
    // Look up the author first. Another thread forgets the login when the client disconnects, so a
    // later lookup could leave an authorized commit without its author.
    String author = authorOf(request, client);
    Optional<Complaint> refusal =
        gate.refusal(client, request)
            .or(() -> refusalOfStages(request, client))
            .or(() -> refusalInFederation(request))
            .or(() -> refusalOfLargeValue(request))
            .or(() -> refusalOfLane(request))
            .or(() -> unreachable.refusal(request, client));
    if (refusal.isPresent()) {
      Timestamp clock = hlc.peek(now.wallMicros());
      out.send(client, ClientMessage.Refused.of(request.id(), refusal.get(), 0, clock));
      return;
    }
    crossings.onRequest(request, client, now);
    switch (request) {
      case ClientMessage.Hello m ->
          out.send(
              client,
              new ClientMessage.Welcome(
                  m.id(),
                  hlc.tick(now.wallMicros()),
                  region,
                  router.map().epoch(),
                  !client.equals(NodeId.DIRECTORY_CLIENT),
                  gate.userName(client),
                  false,
                  hints.map(source -> source.hints(router.map(), gate.mayReadAll(client))),
                  gate.organization(),
                  gate.organization() == 0
                      && !client.equals(NodeId.DIRECTORY_CLIENT)
                      && !client.equals(NodeId.REAPER_CLIENT),
                  gate.epoch(clusterIdentity.getAsLong()),
                  whyCutOff().isPresent(),
                  // A federation has no upgrade to finish.
                  isFederated || isInUse.test(Feature.NEWEST_VERSION)
                      ? ClientMessage.Welcome.NEWEST_VERSION
                      : 0));
      case ClientMessage.Read m -> {
        if (client.equals(NodeId.DIRECTORY_CLIENT)) {
          search.began(now);
        }
        fetches.on(turns.route(m, client), client, epochMark(client), now, out);
      }
      case ClientMessage.KeepTurns m -> turns.renew(m.renewal(), client, out);
      case ClientMessage.Commit m -> {
        if (admits(m, m.timeoutMicros(), client, now, out)) {
          commits.on(m, client, author, now, out);
        }
      }
      case ClientMessage.Execute m -> {
        if (admits(m, m.timeoutMicros(), client, now, out)) {
          programs.on(m, client, author, now, out);
        }
      }
      case ClientMessage.Resolve m -> {
        if (programs.knows(m.token().txn())) {
          programs.on(m, client, now, out);
        } else {
          commits.on(m, client, now, out);
        }
      }
      case ClientMessage.OfStages m -> stages.on(m, client, now, out);
      case ClientMessage.Poll m -> watches.on(m, client, now, out);
      case ClientMessage.KeepSnapshot m -> keeper.on(m, now, out);
      case ClientMessage.OfDirectory m ->
          procedures.apply(m, client).ifPresent(reply -> out.send(client, reply));
    }
  }

  private EpochMark epochMark(NodeId client) {
    return EpochMark.of(gate.epochId(client));
  }

  /// Returns the user that the ledger records for a request, or an empty name (rule T28).
  private String authorOf(ClientMessage.Request request, NodeId client) {
    boolean mayWrite =
        request instanceof ClientMessage.Commit || request instanceof ClientMessage.Execute;
    return mayWrite && isInUse.test(Feature.LEDGER) ? gate.author(client) : "";
  }

  /// Refuses stages to shards that cannot have them. A client asks only once a coordinator has
  /// reported the cluster version, which this one may still have to learn.
  private Optional<Complaint> refusalOfStages(ClientMessage.Request request, NodeId client) {
    if (!(request instanceof ClientMessage.OfStages
        || (request instanceof ClientMessage.Commit commit && commit.isStaged()))) {
      return Optional.empty();
    }
    if (isFederated || client.equals(NodeId.DIRECTORY_CLIENT)) {
      return Optional.of(
          Complaint.overLimit("a transaction must fit into one commit here: split it"));
    }
    return isInUse.test(Feature.NEWEST_VERSION)
        ? Optional.empty()
        : Optional.of(
            new Complaint(
                ErrorReason.UNAVAILABLE,
                "large transactions need a finished upgrade: run `meridian admin upgrade finish`"));
  }

  /// Refuses a request that a federation's shards cannot apply.
  private Optional<Complaint> refusalInFederation(ClientMessage.Request request) {
    return isFederated && (needsExpiry(request) || RangeDeletionChecks.deletesRange(request))
        ? Optional.of(
            Complaint.invalid(
                "expiring keys and range deletions are not supported in a federation: delete keys one by one"))
        : Optional.empty();
  }

  /// Refuses a value that a server of the previous release could not read.
  private Optional<Complaint> refusalOfLargeValue(ClientMessage.Request request) {
    return request instanceof ClientMessage.Commit commit
            && (isFederated || !isInUse.test(Feature.VERSION_6))
        ? Complaint.aboutUnportableValue(commit.writes(), isFederated)
        : Optional.empty();
  }

  /// Refuses a lane that a voter might ignore (rule K20).
  private Optional<Complaint> refusalOfLane(ClientMessage.Request request) {
    return request instanceof ClientMessage.Commit commit
            && commit.lane().isPresent()
            && (isFederated || !isInUse.test(Feature.VERSION_6))
        ? Optional.of(
            Complaint.invalid(
                isFederated
                    ? "etcd's API is not supported in a federation: use an ordinary cluster"
                    : "etcd's API needs the newest cluster version: run `meridian admin upgrade finish`"))
        : Optional.empty();
  }

  private boolean admits(
      ClientMessage.Request request, long timeoutMicros, NodeId client, Now now, Effects out) {
    Optional<ClientMessage.Refused> refusal = shedder.admit(request, timeoutMicros, client, now);
    refusal.ifPresent(reply -> out.send(client, reply));
    return refusal.isEmpty();
  }

  private static boolean needsExpiry(ClientMessage.Request request) {
    return (request instanceof ClientMessage.Commit commit
            && Loops.any(Write.unlessBlock(commit.writes()), Write::setsLifetime))
        || (request instanceof ClientMessage.Execute execute
            && execute.call().program().expiresKeys())
        || (request instanceof ClientMessage.CreateProcedure create
            && create.procedure().program().expiresKeys());
  }

  private void onLeaderless(
      LeaderlessMessage.ToCoordinator message, NodeId from, Now now, Effects out) {
    switch (message) {
      case LeaderlessMessage.Proven m -> collector.on(m, now, out);
      case LeaderlessMessage.ProposalRefused m -> collector.on(m, now, out);
      case LeaderlessMessage.QuorumReadReply m -> fetches.on(m, from, now, out);
      case LeaderlessMessage.QuorumReadRefused m -> fetches.on(m, from, now, out);
    }
  }

  private void onShard(CoordinatorMessage message, NodeId from, Now now, Effects out) {
    switch (message) {
      case CoordinatorMessage.Voted m -> collector.on(m, from, now, out);
      case CoordinatorMessage.Status m -> collector.on(m, now, out);
      case CoordinatorMessage.WhatBecameOf m -> {
        commits.on(m, from, out);
        collector.on(m, from, now, out);
      }
      case CoordinatorMessage.NotLeader m -> {
        if (m.txn().isPresent()) {
          collector.on(m, from, now, out);
        } else {
          fetches.on(m, from, now, out);
        }
      }
      case CoordinatorMessage.Busy m -> collector.on(m, now);
      case CoordinatorMessage.ReadReply m -> {
        if (m.shard().equals(ShardId.DIRECTORY)) {
          search.answered();
        }
        fetches.on(m, from, now, out);
      }
      case CoordinatorMessage.PromisedTo m -> fetches.on(m, from, now, out);
      case CoordinatorMessage.ReadRefused m -> fetches.on(m, from, now, out);
      case CoordinatorMessage.ReadAtVote m -> {
        collector.on(m, now, out);
        fetches.on(m, now, out);
      }
      case CoordinatorMessage.ReadQueued m -> fetches.on(m, this::hidesHolders, now, out);
      case CoordinatorMessage.ReadTooOld m -> fetches.on(m, from, now, out);
      case CoordinatorMessage.ChangesReply m -> watches.on(m, from, now, out);
      case CoordinatorMessage.ChangesRefused m -> watches.on(m, from, now, out);
      case CoordinatorMessage.FromStage m -> stages.on(m, from, out);
      case CoordinatorMessage.MapReply m -> router.learn(m.map());
    }
  }

  @Override
  public void finish(Now now, Effects out) {
    int first = out.sendsAhead().size();
    startDueCommits(now, out);
    fetches.finish(now, out);
    reviewReplies(first, now, out);
    batcher.endTurn(now, out);
  }

  @Override
  public Timestamp clock(Now now) {
    return hlc.tick(now.wallMicros());
  }
}
