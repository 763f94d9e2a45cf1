package meridian.federation.replica;

import java.util.List;
import java.util.Optional;
import meridian.entry.LogEntry;
import meridian.federation.agreement.Agreement;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.agreement.PbftReplica;
import meridian.federation.archive.Archive;
import meridian.federation.archive.ArchiveMessage;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommittedBlock;
import meridian.federation.entry.Approval;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.entry.PeerSubmission;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.entry.Rekey;
import meridian.federation.entry.Request;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Peers;
import meridian.federation.transfer.ManifestStore;
import meridian.federation.transfer.StateServer;
import meridian.federation.validate.BlockEffects;
import meridian.federation.validate.Eligibility;
import meridian.federation.validate.ReconfigurationState;
import meridian.federation.validate.Validator;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.storage.CorruptRecord;
import meridian.storage.records.BufferedRecords;

/// The volatile parts of a replica. They are built from the disk at each start, and after each
/// repair or state transfer.
final class RunningReplica {
  private final Validator validator;
  private final ReplicaHost host;
  private final FederatedReplica.Listener listener;
  private final SubmissionPool pool;
  private final RequestSubmitter own;
  private final BatchingPolicy batching;
  private final HeaderTree headers;
  private final ConfigurationLog configurations;
  private final ProposedMoves moves;
  private final ReceiptRelay relays;
  private final StateFlusher keeper;
  private final StateServer server;
  private final FastPath fastPath;
  private final Archive archive;
  private final SlowLeaderDetector slowLeaders;
  private final Agreement agreement;
  private final SnapshotHorizon horizon;

  /// Whether the replica only applies certified blocks, since its state is damaged (rule D18).
  private boolean isPassive;

  private boolean isReplaying;

  RunningReplica(
      Configuration first,
      Validator validator,
      BufferedRecords records,
      ManifestStore manifests,
      SnapshotHorizon horizon,
      ReplicaHost host,
      MemoryBudget budget,
      FederatedReplica.Listener listener) {
    this.validator = validator;
    this.host = host;
    this.listener = listener;
    this.pool = new SubmissionPool(validator, budget);
    budget.register(host.shard(), pool);
    this.batching = new BatchingPolicy(host.self(), host.signing());
    this.own = new RequestSubmitter(validator, pool, batching, host);
    this.headers = new HeaderTree(records, host.shard());
    this.configurations = new ConfigurationLog(records);
    this.moves = new ProposedMoves(validator, records);
    this.relays = new ReceiptRelay(validator, pool, headers, host, budget);
    this.horizon = horizon;
    this.keeper = new StateFlusher(validator, manifests, horizon, host, budget.unflushed());
    this.server = new StateServer(validator, records, budget.servedPieces());
    this.fastPath = new FastPath(validator, records, host);
    this.archive =
        new Archive(
            ChainHead.genesis(first, host.shard()),
            records,
            new ReplicaArchiveHost(first, validator, records, manifests, host, budget.archives()));
    var application =
        new ShardApplication(
            validator,
            pool,
            own,
            batching,
            fastPath.voter(),
            keeper,
            host,
            this::agreement,
            this::apply);
    this.slowLeaders = application.slowLeaders();
    this.agreement =
        new PbftReplica(
            validator.admission().committee().domain(),
            host.self(),
            host.signer(),
            validator.applied().head(),
            application,
            host,
            budget.blocks());
  }

  /// Restricts the replica to applying certified blocks. Call it before [#start].
  void makePassive() {
    isPassive = true;
    validator.tolerateDamage();
  }

  /// Replays the stored blocks, and returns whether the replay has finished. If a state transfer
  /// has installed a state far behind those blocks (rule D11), the replay must pause for flushes,
  /// and so takes several calls.
  boolean start(Now now) {
    if (!isReplaying) {
      headers.startAt(validator.applied().head());
    } else if (keeper.isFull()) {
      keeper.tick(server.collectionLimit(), now);
      return false;
    }
    isReplaying = !agreement.start(host.blocks().recover(), now);
    return !isReplaying;
  }

  void receive(NodeId from, ReplicaMessage message, Now now) {
    if (isPassive && !isHandledWithoutState(message)) {
      return;
    }
    switch (message) {
      case ReplicaMessage.Consensus(_, AgreementMessage.FetchChain _),
          ReplicaMessage.Archival(_, ArchiveMessage.Fetch _)
          when !host.mayServe(from) -> {}
      case ReplicaMessage.Archival archival -> archive.receive(from, archival.message(), now);
      case ReplicaMessage.Consensus(_, AgreementMessage.FetchChain(long height))
          when !host.blocks().has(height) ->
          archive.serveChain(from, height, now);
      case ReplicaMessage.Consensus consensus -> {
        if (!keeper.isFull()) {
          agreement.receive(from, consensus.message(), now);
        }
      }
      case ReplicaMessage.Fast fast -> fastPath.receive(from, fast.message(), agreement, now);
      case ReplicaMessage.Submit submit -> pool.receive(from, submit, now);
      case ReplicaMessage.Relay relay -> relays.receive(from, relay);
      case ReplicaMessage.FetchState fetch ->
          server.onQuery(from, fetch.query(), fetch.wantsBody());
      case ReplicaMessage.StateReply _ -> {}
    }
  }

  private static boolean isHandledWithoutState(ReplicaMessage message) {
    return message instanceof ReplicaMessage.Archival
        || message instanceof ReplicaMessage.Consensus(_, AgreementMessage.Status _)
        || message instanceof ReplicaMessage.Consensus(_, AgreementMessage.FetchChain _)
        || message instanceof ReplicaMessage.Consensus(_, AgreementMessage.ChainReply _);
  }

  void advance(Now now) {
    if (isPassive) {
      agreement.catchUp(now);
      keeper.tick(server.collectionLimit(), now);
      return;
    }
    pool.dropExpired(now);
    own.send(agreement, now, sent -> fastPath.submitted(sent, agreement.leader()));
    slowLeaders.tick(agreement, now);
    agreement.tick(now);
    fastPath.advance(agreement, pool, own, now);
    relays.tick(agreement.leader(), now);
    server.tick(
        now, (peer, reply) -> host.send(peer, new ReplicaMessage.StateReply(host.shard(), reply)));
    keeper.tick(server.collectionLimit(), now);
  }

  /// Asks the shard to log a checkpoint from which to repair the state (rule D15).
  void requestCheckpoint(Now now) {
    Timestamp issued = host.clock();
    var request = new Request.Retain(issued, Timestamp.ZERO, true);
    if (isPassive) {
      host.submit(agreement.committee(), request);
    } else if (own.submit(request, now).isPresent()) {
      return;
    }
    keeper.awaitCheckpoint(issued, now);
  }

  /// Makes the applied state the checkpoint of a repair. Peers have it while it is recent.
  void freeze() {
    keeper.freezeApplied();
  }

  Optional<CorruptRecord> damageFoundByPeers() {
    return server.damage();
  }

  Optional<StateFlusher.Frozen> flushAtCheckpoint() {
    return keeper.flushFrozen();
  }

  void submit(ConfigurationChange change, Now now) {
    if (!isPassive && change instanceof Rekey rekey) {
      requestHeads(rekey);
    }
    if (!isPassive
        && validator.eligibility(change) == Eligibility.READY
        && pool.find(change.id()).isEmpty()
        && validator.admission().admits(change)) {
      moves.admitted(change);
      pool.addProof(authorOf(change), change, now);
      host.send(List.of(agreement.leader()), true, pool.find(change.id()).stream().toList());
    }
  }

  /// Obtains the proofs that a key change needs: that its server's shards commit (rule D21).
  private void requestHeads(Rekey rekey) {
    ReconfigurationState governance = validator.applied().governance();
    Configuration current = validator.applied().head().configuration();
    if (governance.isDue(rekey, current, host.clock()) && validator.admission().admits(rekey)) {
      governance
          .activity()
          .unconfirmed(rekey.server(), current, host.clock())
          .forEach(relays::requestHead);
    }
  }

  void submit(PeerSubmission submission, Now now) {
    if (validator.eligibility(submission) == Eligibility.READY
        && pool.find(submission.id()).isEmpty()) {
      // Each peer has a queue of its own, under a number that no member has.
      Peers peers = validator.admission().committee().configuration().peers();
      pool.addProof(-1 - peers.ids().headMap(submission.peer()).size(), submission, now);
      host.send(List.of(agreement.leader()), true, pool.find(submission.id()).stream().toList());
    }
  }

  /// Returns the number of the member that issued the change, or 0 for a configuration that shard 0
  /// has committed. The change is queued under that number, so that it cannot displace other
  /// members' submissions.
  private int authorOf(ConfigurationChange change) {
    return switch (change) {
      case Approval approval -> approval.member();
      case Rekey rekey ->
          agreement.committee().configuration().memberOf(rekey.server()).orElseThrow().number();
      case ProvenConfiguration _ -> 0;
    };
  }

  private void apply(CommittedBlock committed, ChainHead head) {
    BlockEffects effects = validator.apply(head, this::report);
    headers.append(head);
    moves.applied(committed.block());
    if (head.header().endsConfiguration()) {
      ProvenConfiguration.in(committed).ifPresent(configurations::append);
      own.configurationChanged();
    }
    pool.applied(head.header());
    fastPath.applied();
    relays.applied(committed, effects);
    server.applied(effects, host.now());
    horizon.applied(validator.state(), host.now());
    keeper.applied(head.header(), effects);
  }

  private void report(LogEntry entry) {
    if (!isPassive) {
      listener.applied(entry, host.out());
    }
  }

  SnapshotHorizon horizon() {
    return horizon;
  }

  ProposedMoves moves() {
    return moves;
  }

  Archive archive() {
    return archive;
  }

  Validator validator() {
    return validator;
  }

  Agreement agreement() {
    return agreement;
  }

  FastPath fastPath() {
    return fastPath;
  }

  void measured(NodeId peer, long roundTripMicros) {
    batching.measured(peer, roundTripMicros);
    slowLeaders.measured(peer, roundTripMicros, agreement.committee());
  }

  SlowLeaderDetector slowLeaders() {
    return slowLeaders;
  }

  RequestSubmitter own() {
    return own;
  }
}
