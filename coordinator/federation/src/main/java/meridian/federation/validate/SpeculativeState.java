package meridian.federation.validate;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.federation.block.Header;
import meridian.federation.entry.Announcement;
import meridian.federation.entry.Arrival;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.entry.Entry;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.PeerMessage;
import meridian.federation.entry.PeerSubmission;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Configuration;
import meridian.federation.sending.ArrivalRules;
import meridian.federation.sending.Channels;
import meridian.federation.sending.OutboxRules;
import meridian.ledger.format.Hash;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.state.ReadTimestampFloors;
import meridian.state.ShardState;
import meridian.storage.ShardMetadata;
import meridian.validation.LogTail;

/// A shard's state after the blocks that are validated but not applied. It executes entries without
/// checking them. No result depends on how many of the blocks are applied, or replicas would
/// disagree on verdicts (rule J1).
final class SpeculativeState {
  static final long CLOSED_LAG_MILLIS = 300;
  static final long CLOSE_MILLIS = 100;

  /// A finished block, with the state after it.
  record Executed(
      BlockEffects effects,
      SubmissionVerifier admission,
      Retention retention,
      LockFairnessTracker locks,
      ReconfigurationState governance,
      QuotaUsage usage,
      PruningConsent pruning,
      Channels channels,
      SettlementProgress settlement) {}

  private final ShardState state;
  private final ChainIndex index;
  private final LogTail tail;
  private final LiveVersionScanner live;
  private final BoundedReadTimestamps reads = new BoundedReadTimestamps();
  private final Retention retention;
  private final LockFairnessTracker locks;
  private final ReconfigurationState governance;
  private final QuotaUsage usage;
  private final Channels channels;
  private final WorkMeter work = new WorkMeter();
  private final Deque<Executed> unapplied = new ArrayDeque<>();
  private final Set<TxnId> ended = new LinkedHashSet<>();
  private final Map<Key, ChainIndex.Row> indexed = new LinkedHashMap<>();
  private BlockEffects open = BlockEffects.empty();
  private Optional<Configuration> next = Optional.empty();
  private PruningConsent pruning;
  private SubmissionVerifier admission;
  private SettlementProgress settlement;
  private Timestamp time;
  private boolean opensView;
  private long height;
  private long slot;

  SpeculativeState(
      ShardState state, ChainIndex index, ValidatorState applied, SubmissionVerifier admission) {
    ShardMetadata tables = state.tables();
    tables.floors().forEach(floor -> reads.raise(floor.range(), floor.ts()));
    this.state = state;
    this.index = index;
    this.tail = new LogTail(state);
    this.live = new LiveVersionScanner(state, tail);
    this.retention = applied.retention().copy();
    this.locks = applied.locks().copy();
    this.governance = applied.governance().copy();
    this.usage = applied.usage().copy();
    this.pruning = applied.pruning();
    this.channels =
        applied.channels().copyFor(admission.committee().configuration(), state.shard());
    this.admission = admission;
    this.settlement =
        SettlementProgress.of(
            state.shard(), tables.watermark(), tables.resolved(), locks.undecided());
    this.time = applied.head().header().time();
    this.height = applied.head().height();
    this.slot = state.slot();
  }

  /// Starts a block. A block without entries may be abandoned without calling [#end].
  void begin(Timestamp blockTime, boolean isNewViewBlock) {
    opensView = isNewViewBlock;
    time = blockTime;
    work.reset();
  }

  /// Executes a valid entry, and returns the receipt that follows it.
  Optional<Receipt> execute(Entry entry) {
    switch (entry.submission()) {
      case SignedRequest signed -> {
        switch (signed.request()) {
          case Request.OfTxn request -> {
            return vote(request, entry.verdict().orElseThrow());
          }
          case Request.Note note -> addToIndex(ChainIndex.note(note.hash()), List.of());
          case Request.Retain request -> retain(signed.server(), request);
          case Request.Prune request ->
              pruning = pruning.with(signed.server(), request, admission.committee());
        }
      }
      case Submission.Decide decide -> decide(decide.txn(), entry.verdict().orElseThrow());
      case Submission.Fence fence -> {
        Receipt cause = fence.cause().receipt();
        var request = new Request.Cancel(cause.txn(), cause.participants());
        return entry.verdict().isPresent()
            ? vote(request, VerdictRules.ORPHANED)
            : receipt(request, Hash.ZERO, VerdictRules.ORPHANED);
      }
      case PeerSubmission submission -> receive(submission, entry);
      case Announcement _ -> throw new IllegalArgumentException("an announcement is no submission");
      case Submission.Settled settled when tracksActivity() ->
          governance.activity().report(settled.proof().header());
      case Submission.Settled settled -> retention.report(settled.proof().header());
      case ConfigurationChange change ->
          next = governance.execute(change, admission.committee().configuration(), time);
    }
    return Optional.empty();
  }

  private void receive(PeerSubmission submission, Entry entry) {
    long bytes = entry.encode().size();
    if (submission instanceof Arrival arrival && entry.verdict().isPresent()) {
      switch (entry.verdict().get()) {
        case Decision.Commit commit -> {
          TxnPart part = arrivals().partOf(arrival, slot);
          log(new Command.OnePhase(part, commit.ts(), commit.inputs()));
          markEnded(part.txn());
        }
        // The member whose lock is in the way pays for the repetition.
        case Decision.Abort no ->
            usage.charge(MemberTxnIds.memberOf(no.reason().holder().orElseThrow()), bytes, time);
      }
      work.add(LockConflictFinder.costOfScan(tail.locks()) + PeerMessage.BATCH_MAX);
    }
    arrivals()
        .execute(
            submission,
            entry.verdict(),
            bytes,
            (member, share) -> usage.charge(member, share, time));
  }

  private void retain(NodeId server, Request.Retain request) {
    retention.claim(server, request);
    if (request.checkpoint()) {
      open.checkpoints().put(server, request.issued());
    }
  }

  private Optional<Receipt> vote(Request.OfTxn request, Decision verdict) {
    return switch (verdict) {
      case Decision.Commit yes -> accept((Request.Vote) request, yes);
      case Decision.Abort no -> {
        NodeId coordinator =
            request instanceof Request.Vote(TxnPart part) ? part.coordinator() : NodeId.NONE;
        log(new Command.Fence(request.txn(), request.participants(), coordinator, no.reason()));
        markEnded(request.txn());
        if (request instanceof Request.Vote(TxnPart part) && no.reason().holder().isPresent()) {
          // Find the conflict again: the leader chooses the key in the abort reason, so it is
          // untrusted.
          LockConflictFinder.oldest(tail.locks(), part)
              .ifPresent(
                  lock ->
                      locks.refused(part, lock.getKey(), lock.getValue(), time, configuration()));
        }
        yield receipt(request, Hash.ZERO, no);
      }
    };
  }

  private Optional<Receipt> accept(Request.Vote request, Decision.Commit yes) {
    TxnPart part = request.part();
    locks.accepted(part, time, configuration());
    outboxes().voted(part);
    if (part.isOnlyParticipant()) {
      log(new Command.OnePhase(part, yes.ts(), yes.inputs()));
      markEnded(part.txn());
      committed(part, yes.ts());
      outboxes().decided(part.txn(), tail);
      return Optional.empty();
    }
    log(new Command.Prepare(part, yes.ts()));
    locks.locked(part, time);
    return receipt(request, Receipt.planOf(part), yes);
  }

  private Optional<Receipt> receipt(Request.OfTxn request, Hash plan, Decision vote) {
    if (request.participants().size() == 1) {
      return Optional.empty();
    }
    addToIndex(ChainIndex.receipt(request.txn()), request.participants());
    return Optional.of(new Receipt(request.txn(), request.participants(), plan, vote));
  }

  private void decide(TxnId txn, Decision decision) {
    TxnPart part = tail.undecided(txn).orElseThrow();
    log(new Command.Decide(txn, decision));
    markEnded(txn);
    locks.released(txn, time);
    outboxes().decided(txn, tail);
    if (decision instanceof Decision.Commit commit) {
      committed(part, commit.ts());
    }
  }

  private void committed(TxnPart part, Timestamp ts) {
    locks.committed(part, configuration());
    part.reads().forEach(read -> reads.raise(read.range(), ts));
    for (BatchedProgram program : part.programs()) {
      if (program.participants().contains(state.shard())) {
        markEnded(program.txn());
      }
    }
    tail.effects(part.txn()).ifPresent(work::ran);
  }

  private void markEnded(TxnId txn) {
    ended.add(txn);
    open.ended().add(txn);
  }

  private void addToIndex(Key name, List<ShardId> participants) {
    var row = new ChainIndex.Row(name, height + 1, participants);
    indexed.put(name, row);
    open.indexed().add(row);
  }

  private void log(Command command) {
    var entry = new LogEntry(++slot, Ballot.ZERO, command);
    tail.appended(entry);
    open.log().add(entry);
  }

  /// Ends the block. The closed timestamp and garbage collection follow from its time, so a leader
  /// cannot choose them (rule J5).
  ///
  /// @return the timestamp through which the shard has settled its transactions
  Timestamp end() {
    Timestamp closed = time.minusMillis(CLOSED_LAG_MILLIS);
    if (!closed.isBefore(tail.closedTimestamp().plusMillis(CLOSE_MILLIS))) {
      close(closed);
    }
    // If the tracked read timestamps take too much memory, advance the closed timestamp to the
    // highest of them, which makes them all redundant. Reads at future timestamps would otherwise
    // be tracked for seconds.
    if (reads.exceedsLimit(admission.committee().configuration())) {
      close(Timestamp.max(floors().max(), tail.closedTimestamp()));
    }
    retention.collect(time, slot, tail.tsMax()).ifPresent(this::collect);
    // Recompute `settlement` if this block has decided a transaction that it lists as undecided. A
    // replica that restarts after this block computes it afresh, and all replicas must have the
    // same value to reach the same verdicts (rule J1).
    if (open.ended().stream().anyMatch(settlement.undecided()::contains)) {
      settle(settlement.elsewhere());
    }
    locks.expire(time);
    live.blockEnded();
    admission = next.map(admission::succeededBy).orElse(admission);
    channels.open(configuration(), shard());
    next = Optional.empty();
    unapplied.add(
        new Executed(
            open.withComputedBytes(work.computedBytes()),
            admission,
            retention.copy(),
            locks.copy(),
            governance.copy(),
            usage.copy(),
            pruning,
            channels.copyFor(configuration(), shard()),
            settlement));
    open = BlockEffects.empty();
    height++;
    opensView = false;
    return Timestamp.min(tail.watermark(), locks.decidedThrough());
  }

  private void close(Timestamp limit) {
    log(new Command.ClosedTimestamp(limit));
    floors().dropThrough(limit);
  }

  private void collect(Command.Collect collect) {
    log(collect);
    settle(collect.resolved());
  }

  private void settle(SortedMap<ShardId, Timestamp> elsewhere) {
    settlement =
        SettlementProgress.of(state.shard(), tail.watermark(), elsewhere, locks.undecided());
  }

  /// Applies the oldest unapplied block to the shard's state.
  Executed apply(Consumer<LogEntry> observer, Optional<LostCounters> lost) {
    Executed block = unapplied.remove();
    live.stateChanged();
    for (LogEntry entry : block.effects.log()) {
      Optional<TxnPart> settled = state.settledBy(entry.command());
      state.apply(
          entry,
          txn ->
              lost.isPresent()
                  ? lost.get().knownEffects(entry.command(), tail.effects(txn))
                  : tail.effects(txn));
      tail.applied(entry);
      settled.ifPresent(part -> tail.settled(part, entry.slot()));
      observer.accept(entry);
    }
    block.effects.ended().forEach(ended::remove);
    for (ChainIndex.Row row : block.effects.indexed()) {
      index.put(row);
      indexed.remove(row.name(), row);
    }
    return block;
  }

  /// Whether the shard can still vote on an id; it votes only once, which prevents replays (rule
  /// J2). The watermark is checked first, because replicas differ in the outcomes that they retain
  /// below it.
  boolean isUnused(TxnId txn) {
    return txn.begin().isAfter(tail.watermark())
        && !ended.contains(txn)
        && !tail.locks().contains(txn)
        && state.versions().outcome(txn).isEmpty();
  }

  /// Whether the chain contains the named file hash (note), or the named cross-shard vote (receipt)
  /// and a participant may still need it. Rows above the current height are ignored, because after
  /// a restart the stored index may cover blocks that have not been replayed yet.
  boolean isIndexed(Key name) {
    return Optional.ofNullable(indexed.get(name))
        .or(() -> index.get(name).filter(row -> row.height() <= height))
        .filter(row -> !row.isSettled(settlement))
        .isPresent();
  }

  long computedBytes() {
    long bytes = 0;
    for (Executed block : unapplied) {
      bytes += block.effects.computedBytes();
    }
    return bytes;
  }

  ShardId shard() {
    return state.shard();
  }

  /// Returns the height of the last finished block.
  long height() {
    return height;
  }

  Timestamp time() {
    return time;
  }

  /// Whether the current block is a new-view block. It repeats earlier fast votes, so checks whose
  /// results may have changed since then do not apply (rule Y4).
  boolean opensView() {
    return opensView;
  }

  LogTail tail() {
    return tail;
  }

  LiveVersionScanner live() {
    return live;
  }

  ReadTimestampFloors floors() {
    return reads.floors();
  }

  SubmissionVerifier admission() {
    return admission;
  }

  Configuration configuration() {
    return admission.committee().configuration();
  }

  QuotaRules quotas() {
    return new QuotaRules(configuration(), shard(), usage, time);
  }

  OutboxRules outboxes() {
    return new OutboxRules(configuration(), channels, time);
  }

  ArrivalRules arrivals() {
    return new ArrivalRules(configuration(), channels, time);
  }

  PruningConsent pruning() {
    return pruning;
  }

  Retention retention() {
    return retention;
  }

  LockFairnessTracker locks() {
    return locks;
  }

  SettlementProgress settlement() {
    return settlement;
  }

  WorkMeter work() {
    return work;
  }

  /// Whether the certified header of another shard tells this one something new.
  boolean accepts(Header other) {
    return tracksActivity()
        ? governance.activity().accepts(other, configuration(), time)
        : retention.advancesSettlement(other);
  }

  private boolean tracksActivity() {
    return shard().equals(ShardId.DIRECTORY) && configuration().guardsKeyChanges();
  }

  boolean accepts(ConfigurationChange change) {
    return governance.accepts(change, admission.committee().configuration(), time);
  }

  /// Returns the configuration that the last entry has enacted, if any. The current block then
  /// accepts no more entries.
  Optional<Configuration> nextConfiguration() {
    return next;
  }
}
