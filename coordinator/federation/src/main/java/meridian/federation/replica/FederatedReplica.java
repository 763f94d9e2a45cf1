package meridian.federation.replica;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.LogEntry;
import meridian.federation.agreement.Agreement;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.archive.Archive;
import meridian.federation.archive.ArchiveMessage;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Evidence;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.entry.PeerSubmission;
import meridian.federation.entry.Request;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Server;
import meridian.federation.membership.SigningDomain;
import meridian.federation.transfer.HandoverCheck;
import meridian.federation.transfer.Manifest;
import meridian.federation.transfer.ManifestStore;
import meridian.federation.transfer.PieceReply;
import meridian.federation.transfer.Query;
import meridian.federation.transfer.RangeRepair;
import meridian.federation.transfer.StateRecovery;
import meridian.federation.transfer.StateTransfer;
import meridian.federation.validate.ChainIndex;
import meridian.federation.validate.ReconfigurationState;
import meridian.federation.validate.Validator;
import meridian.federation.validate.ValidatorState;
import meridian.ledger.format.Signer;
import meridian.model.AbortReason;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.CorruptRecord;
import meridian.storage.EmptyStateReader;
import meridian.storage.ShardMetadata;
import meridian.storage.StateExtent;
import meridian.storage.StateReader;
import meridian.storage.records.BufferedRecords;

/// One replica of a federated shard. When its stored state is damaged or incomplete, it stops,
/// restores the state from its peers, and starts again from its disk. [#state] and [#agreement]
/// then return new objects.
public final class FederatedReplica {
  private static final long POLL_DAMAGE_MICROS = 10_000_000;

  /// Observes the applied state.
  public interface Listener {
    /// Called right after a command is applied, and again if a restart replays it.
    void applied(LogEntry entry, Effects out);
  }

  private final SigningDomain domain;
  private final Configuration first;
  private final BufferedRecords records;
  private final StateReader reader;
  private final MemoryBudget budget;
  private final Listener listener;
  private final ReplicaHost host;
  private final ManifestStore manifests;
  private final StateTransferSources sources;
  private RunningReplica running;
  private boolean isStarted;

  /// Whether the replica has a new key and no state, and so waits for [#transferState].
  private boolean isNew;

  private Optional<StateRecovery> recovery = Optional.empty();

  /// Damage that has stopped the replica, until its repair has ended.
  private Optional<StateExtent> stoppedBy = Optional.empty();

  /// Present from a stalled repair of such damage until the next one has ended.
  private Optional<DamagedCatchUp> catchUp = Optional.empty();

  /// Whether damage calls for a transfer. If that stalls before it has erased the state, the
  /// replica serves the intact rest again.
  private boolean isDamaged;

  private long pollDamageAtMicros;

  /// Damage that a read has met. The replica keeps running until it can repair that.
  private Optional<StateExtent> foundByRead = Optional.empty();

  /// The configuration whose replicas supply the state during a transfer; empty otherwise.
  private Optional<Configuration> transferFrom = Optional.empty();

  /// @param first the federation's first configuration; the chain holds the later ones
  public FederatedReplica(
      SigningDomain domain,
      Configuration first,
      ShardId shard,
      NodeId self,
      Signer signer,
      BufferedRecords records,
      StateReader reader,
      MemoryBudget budget,
      Listener listener) {
    this.domain = domain;
    this.first = first;
    this.sources = new StateTransferSources(first, new ConfigurationLog(records));
    this.records = records;
    this.reader = reader;
    this.budget = budget;
    this.listener = listener;
    this.host = new ReplicaHost(shard, self, signer, records, budget);
    this.manifests = new ManifestStore(records, reader, shard);
    this.running = load();
    this.isNew = appliedHeight() == 0 && !first.hasVoter(self, signer.publicKey());
  }

  private RunningReplica load() {
    ShardId shard = host.shard();
    manifests.latestHeader().ifPresent(sources::applied);
    host.committed(host.blocks().lastHeight())
        .ifPresent(last -> sources.applied(last.block().header()));
    Optional<Manifest> stored = manifests.load(first);
    if (stored.isEmpty() && transferFrom.isEmpty()) {
      transferFrom = manifests.latestConfiguration().or(() -> Optional.of(first));
    }
    Manifest manifest =
        stored.orElseGet(
            () -> new Manifest(Manifest.INCOMPLETE, ValidatorState.genesis(first, shard)));
    // Use an empty reader for an incomplete state: the store may be unreadable, and its contents
    // are not needed.
    var state =
        new ShardState(
            shard,
            new VersionStore(shard, stored.isPresent() ? reader : new EmptyStateReader()),
            manifest.tables());
    isStarted = false;
    // The records of a vote that is still unsigned may have been discarded (rule A8).
    host.signing().clear();

    long collectedSlot =
        stored.flatMap(_ -> reader.tables(shard)).map(ShardMetadata::horizonSlot).orElse(0L);
    var replica =
        new RunningReplica(
            first,
            new Validator(domain, state, new ChainIndex(records, shard), manifest.validator()),
            records,
            manifests,
            new SnapshotHorizon(records, state, collectedSlot),
            host,
            budget,
            listener);
    if (catchUp.isPresent()) {
      replica.makePassive();
    }
    return replica;
  }

  /// Handles a message of an authenticated, but possibly Byzantine, server.
  public void on(NodeId from, ReplicaMessage message, Now now, Effects out) {
    if (message instanceof ReplicaMessage.StateReply state) {
      recovery.ifPresent(current -> current.receive(from, state.reply()));
    } else if (message instanceof ReplicaMessage.Archival(_, ArchiveMessage.Pruned(long kept))
        && isRunning()
        && sources.havePruned(from, kept, validatorState().head().header())) {
      transferState(knownConfiguration());
    } else if (message instanceof ReplicaMessage.FetchState(_, Query.StillBefore query, _)) {
      host.send(
          from,
          new ReplicaMessage.StateReply(
              host.shard(), PieceReply.answer(query, isStillBefore(from, query.configuration()))));
    } else if (message instanceof ReplicaMessage.Consensus(_, AgreementMessage.Status status)
        && recovery.orElse(null) instanceof StateTransfer transfer) {
      transfer.onStatus(from, status, now).ifPresent(reply -> host.send(from, reply));
    }
    step(now, out, () -> running.receive(from, message, now));
  }

  /// A later disk confirms nothing, since it cannot know what its predecessor has applied.
  private boolean isStillBefore(NodeId asker, int configuration) {
    return sources.confirms(asker, configuration) && isVoterIn(configuration);
  }

  /// Sends the submitted requests, runs the timers, and lets a leader propose. Call it after each
  /// batch of inputs, and at least every 50 ms.
  public void endTurn(Now now, Effects out) {
    host.beginStep(now, out);
    if (!host.isFlushing()) {
      recover(now);
    }
    // The archive runs in a separate step, so that every applied block is already stored.
    if (isStarted) {
      step(now, out, () -> running.archive().tick(now));
    }
    step(now, out, () -> running.advance(now));
  }

  /// Reports a round trip to a server of another member.
  public void measured(NodeId peer, long roundTripMicros) {
    running.measured(peer, roundTripMicros);
  }

  /// Returns the leaders that were recently replaced for being slow (rule V11).
  public List<NodeId> slowLeaders() {
    return running.slowLeaders().replacedLeaders();
  }

  /// Requests a view change to replace the leader.
  public void depose(Now now, Effects out) {
    step(now, out, () -> running.agreement().requestViewChange(now));
  }

  SnapshotHorizon snapshotHorizon() {
    return running.horizon();
  }

  SigningQueue signing() {
    return host.signing();
  }

  long tipHeight() {
    return running.validator().tipHeight();
  }

  /// Runs an action unless the replica is stopped, and releases its records and messages.
  void step(Now now, Effects out, Runnable action) {
    host.beginStep(now, out);
    if (!isRecovering()) {
      try {
        isStarted = isStarted || running.start(now);
        if (isStarted) {
          action.run();
        }
      } catch (CorruptRecord damage) {
        host.discard();
        damaged(damage);
      }
    }
    sources.applied(validatorState().head().header());
    if (isRecovering()) {
      budget.release(host.shard());
    }
    host.release();
  }

  private void recover(Now now) {
    if (isRunning()) {
      catchUp.ifPresentOrElse(current -> advance(current, now), () -> pollDamage(now));
    }
    if (isRunning()) {
      Optional<StateExtent> found = catchUp.map(DamagedCatchUp::damage).or(() -> foundByRead);
      recovery =
          running.flushAtCheckpoint().map(at -> repair(at.checkpoint(), at.manifest(), found));
      return;
    }
    if (recovery.isEmpty() && stoppedBy.isPresent()) {
      recovery =
          manifests
              .load(first)
              .filter(_ -> !needsState())
              .map(stored -> repair(RangeRepair.checkpointOf(stored), stored, stoppedBy));
      if (recovery.isEmpty()) {
        stoppedBy = Optional.empty();
        isDamaged = true;
      }
    }
    if (recovery.isEmpty() && (transferFrom.isPresent() || isDamaged)) {
      isDamaged = false;
      catchUp = Optional.empty();
      recovery = Optional.of(transfer(chooseSources(), now));
    }
    if (recovery.isEmpty()) {
      return;
    }
    StateRecovery current = recovery.get();
    StateTransfer.Progress progress =
        sources.haveChanged() ? StateTransfer.Progress.STALLED : current.advance(now);
    if (progress != StateTransfer.Progress.RUNNING) {
      if (current instanceof StateTransfer) {
        if (progress == StateTransfer.Progress.FINISHED) {
          transferFrom = Optional.empty();
          isNew = false;
        }
        sources.transferEnded(progress == StateTransfer.Progress.STALLED, host.self(), now);
      }
      endRepair(progress);
      foundByRead = Optional.empty();
      budget.receivedPieces().release(host.shard());
      recovery = Optional.empty();
      pollDamageAtMicros = now.monotonicMicros() + POLL_DAMAGE_MICROS;
      running = load();
    }
  }

  private void pollDamage(Now now) {
    if (now.monotonicMicros() >= pollDamageAtMicros) {
      pollDamageAtMicros = now.monotonicMicros() + POLL_DAMAGE_MICROS;
      running.damageFoundByPeers().ifPresent(this::readFailed);
      if (foundByRead.isPresent() || !reader.damage(host.shard()).isEmpty()) {
        running.requestCheckpoint(now);
      }
    }
  }

  private void advance(DamagedCatchUp current, Now now) {
    switch (current.advance(running, now)) {
      case RUNNING -> {}
      case STALLED -> isDamaged = true;
      case ISOLATED -> {
        catchUp = Optional.empty();
        running = load(); // It serves the intact rest again.
      }
    }
  }

  /// If the replica cannot run, and peers no longer have its stored state, lets it catch up to a
  /// state that they have (rule D18). A transfer is the last resort.
  private void endRepair(StateTransfer.Progress progress) {
    Optional<StateExtent> remaining =
        stoppedBy
            .or(() -> catchUp.map(DamagedCatchUp::damage))
            .filter(_ -> progress == StateTransfer.Progress.STALLED);
    int attempts = catchUp.map(DamagedCatchUp::attempt).orElse(0);
    isDamaged = remaining.isPresent() && attempts == DamagedCatchUp.ATTEMPTS_MAX;
    catchUp =
        remaining.filter(_ -> !isDamaged).map(damage -> new DamagedCatchUp(damage, attempts + 1));
    stoppedBy = Optional.empty();
  }

  private StateRecovery repair(Timestamp checkpoint, Manifest stored, Optional<StateExtent> found) {
    return new RangeRepair(
        chooseSources(),
        host.self(),
        checkpoint,
        stored.tables(),
        found,
        reader,
        host,
        keys -> running.horizon().repairs(keys, stored.tables().horizon()));
  }

  private Committee chooseSources() {
    return committeeOf(sources.choose(knownConfiguration()));
  }

  private Committee committeeOf(Configuration configuration) {
    return new Committee(domain, configuration, host.shard());
  }

  private StateTransfer transfer(Committee committee, Now now) {
    int since = committee.configuration().number();
    while (since > 0 && !isVoterIn(since)) {
      since--;
      // If this server has been removed, go back to the last configuration in which it was a voter.
      // Its shard may still be in that configuration, and need its vote to switch to the next one.
    }
    while (since > 0 && isVoterIn(since - 1)) {
      since--;
    }
    sources.transferBegan(now);
    Optional<Integer> fallback = sources.fallback();
    return new StateTransfer(
        fallback
            .flatMap(change -> sources.configuration(change - 1))
            .map(this::committeeOf)
            .orElse(committee),
        fallback.map(this::handoverCheck),
        since,
        host.self(),
        reader,
        records,
        host,
        now);
  }

  /// Returns a new check that the shard has not completed the change to a logged configuration.
  public HandoverCheck handoverCheck(int configuration) {
    return new HandoverCheck(
        sources.changesFrom(configuration).stream().map(this::committeeOf).toList());
  }

  private boolean isVoterIn(int number) {
    return sources
        .configuration(number)
        .filter(found -> found.hasVoter(host.self(), host.signer().publicKey()))
        .isPresent();
  }

  /// Fetches the current state, confirmed by f + 1 peers, instead of replaying the chain (rule D3).
  /// The replica then lacks the earlier blocks.
  ///
  /// @param current an authentic configuration; it or an earlier one must contain this server's key
  public void transferState(Configuration current) {
    isNew = false;
    transferFrom = Optional.of(current);
  }

  /// Informs the replica of a configuration that the caller has verified. The replica then fetches
  /// state only from the newest known members, and also accepts missed blocks from them.
  public void learn(Configuration configuration) {
    sources.learn(configuration);
    running.agreement().learn(configuration);
  }

  /// Drops the replies that a peer sent under a key that is now retired.
  public void forget(NodeId peer) {
    recovery.ifPresent(current -> current.forget(peer));
    sources.forget(peer);
    running.archive().forget(peer);
    running.fastPath().notes().forget(peer);
  }

  /// Returns the replica's configuration. A state transfer can put it ahead of the server's
  /// [ConfigurationLog].
  public Configuration knownConfiguration() {
    return transferFrom.orElse(running.validator().admission().committee().configuration());
  }

  /// Returns the configuration whose servers this replica needs beside the newest ones.
  public Optional<Configuration> configurationInUse() {
    return needsState() ? Optional.empty() : Optional.of(agreement().committee().configuration());
  }

  /// Returns the number of the oldest configuration whose departed members this replica may have to
  /// reach. If its transfer stalls, the shard may have halted in any, and they may need this
  /// replica's answer to resume (rule D17).
  public int oldestConfigurationNeeded() {
    return configurationInUse()
        .map(Configuration::number)
        .orElse(sources.hasStalled() ? 0 : Integer.MAX_VALUE);
  }

  /// Whether the replica waits for a state transfer, or is in one.
  public boolean needsState() {
    return isNew || transferFrom.isPresent();
  }

  /// Queues an untrusted change if the next block could take it. The caller repeats it until it has
  /// taken effect.
  public void submit(ConfigurationChange change, Now now, Effects out) {
    step(now, out, () -> running.submit(change, now));
  }

  /// Queues what a peer federation has sent, if the next block could take it. The caller repeats it
  /// until it has taken effect.
  public void submit(PeerSubmission submission, Now now, Effects out) {
    step(now, out, () -> running.submit(submission, now));
  }

  /// Returns the pending approvals and past key changes as of the last applied block.
  public ReconfigurationState governance() {
    return running.validator().applied().governance();
  }

  /// Returns servers with the addresses that pending approvals give them (rule D12).
  public List<Server> proposedMoves() {
    return running.moves().trustedBy(host.self());
  }

  /// Returns the validator's state as of the last applied block.
  public ValidatorState validatorState() {
    return running.validator().applied();
  }

  /// Stops the replica until it has repaired damage that it cannot work around (rule D16).
  public void damaged(CorruptRecord damage) {
    if (!isRecovering()) {
      stoppedBy = Optional.of(damage.extent());
    }
  }

  /// Schedules the repair of damage that has failed only a read.
  public void readFailed(CorruptRecord damage) {
    foundByRead = Optional.of(damage.extent());
  }

  /// Reports that this shard's flush is durable.
  public void flushed() {
    host.flushed();
    state().versions().flushed();
  }

  /// Queues a request of this server, unless it is queued already.
  ///
  /// @return the reason if the request is refused. A refusal is not a NO vote: an earlier copy may
  ///   still take effect
  public Optional<AbortReason> submit(Request request, Now now) {
    return isAvailable()
        ? running.own().submit(request, now)
        : Optional.of(
            AbortReason.of(AbortReason.Kind.OVERLOADED, "the replica is restoring its state"));
  }

  /// Keeps a snapshot readable until the claim expires (rule G5).
  public void keep(Timestamp snapshot, Now now) {
    running.horizon().keep(snapshot, now);
    running.own().keep(snapshot, now);
  }

  /// Returns the oldest timestamp at which these keys can be read. It trails the chain's (rule
  /// D19).
  public Timestamp horizon(KeyRange keys) {
    return running.horizon().oldestReadable(keys);
  }

  /// Whether [#state] and [#agreement] may be used to serve requests.
  public boolean isAvailable() {
    return isRunning() && catchUp.isEmpty();
  }

  private boolean isRunning() {
    return isStarted && !isRecovering();
  }

  private boolean isRecovering() {
    return isDamaged || stoppedBy.isPresent() || recovery.isPresent() || needsState();
  }

  public ShardState state() {
    return running.validator().state();
  }

  public long appliedHeight() {
    return running.validator().applied().head().height();
  }

  /// Returns the agreement protocol. Callers may use only its read-only methods. Returns a
  /// committed block that is not archived yet. This server's copy may not be durable.
  public Optional<CommittedBlock> committed(long height) {
    return host.committed(height);
  }

  public Agreement agreement() {
    return running.agreement();
  }

  public Archive archive() {
    return running.archive();
  }

  /// How many wrong shares or segments each peer has sent since this server started.
  public SortedMap<NodeId, Long> wrongShares() {
    return new TreeMap<>(host.wrongShares());
  }

  public FastPath fastPath() {
    return running.fastPath();
  }

  public List<Evidence> evidence() {
    return host.evidence();
  }
}
