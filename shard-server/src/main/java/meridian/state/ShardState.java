package meridian.state;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.entry.ImportBlock;
import meridian.entry.LeaderlessState;
import meridian.entry.LogEntry;
import meridian.entry.Parcel;
import meridian.entry.Stage;
import meridian.entry.Stages;
import meridian.model.AbortReason;
import meridian.model.BatchedProgram;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.StageRequest;
import meridian.model.TimedBlock;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.model.WriteBlock;
import meridian.program.Inputs;
import meridian.storage.CorruptRecord;
import meridian.storage.RangeTombstone;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.VersionBlock;

/// A shard's state as of the last applied slot. It is a function of the chosen log, and so is equal
/// on all replicas that have applied the same slot.
public final class ShardState {
  private final ShardId shard;
  private final VersionStore versions;
  private final PartialStateReplay replay;
  private final TombstoneExtents extents = new TombstoneExtents();

  /// The last slot applied and the ballot that put the entry there.
  private long slot;

  private Ballot origin;

  private Ballot barrier;
  private Electorate electorate;

  /// The transactions that this shard has voted YES on, and that have no decision yet.
  private final NavigableMap<TxnId, ShardMetadata.Prepared> prepared = new TreeMap<>();

  private final ReadTimestampFloors floors = new ReadTimestampFloors();

  /// The largest applied closed timestamp. `ctsMax` is the largest timestamp of any transaction
  /// prepared or committed here.
  private Timestamp closedTimestamp;

  private Timestamp ctsMax;

  /// Unknown transactions that began at or before this time are refused permanently. Never
  /// decreases.
  private Timestamp watermark;

  private final SortedMap<ShardId, Timestamp> resolved;

  /// Versions overwritten at or before this slot may be gone. Never decreases.
  private long horizonSlot;

  /// The state is readable at this and any later timestamp. Never decreases. It may be higher than
  /// on other replicas after a repair from a peer that had collected more; nothing in the log
  /// depends on it.
  private Timestamp horizon;

  private long wholeFromSlot;

  /// The keys whose additions the next entry skips.
  private final Set<Key> lostCounters = new TreeSet<>();

  private KeyOwnership ownership;

  private boolean hasLifetimes;
  private long attachedSeal;
  private long attachedSlot;
  private Optional<ChainRecorder> chain;
  private Optional<LeaderlessState> leaderless;

  public ShardState(ShardId shard, VersionStore versions, ShardMetadata tables) {
    this.shard = shard;
    this.versions = versions;
    this.replay = new PartialStateReplay(versions);
    tables.tombstones().forEach(versions.tombstones()::add);
    versions.staged().restore(tables.stages());
    this.slot = tables.slot();
    this.origin = tables.origin();
    this.barrier = tables.barrier();
    this.electorate = tables.electorate();
    tables.prepared().forEach(p -> prepared.put(p.part().txn(), p));
    tables.floors().forEach(floor -> floors.raise(floor.range(), floor.ts()));
    this.closedTimestamp = tables.closedTimestamp();
    this.ctsMax = tables.ctsMax();
    this.watermark = tables.watermark();
    this.resolved = new TreeMap<>(tables.resolved());
    this.horizonSlot = tables.horizonSlot();
    this.horizon = tables.horizon();
    this.wholeFromSlot = tables.wholeFromSlot();
    this.ownership = KeyOwnership.of(shard, tables.map());
    this.hasLifetimes = tables.hasLifetimes();
    this.attachedSeal = tables.attachedSeal();
    this.attachedSlot = tables.attachedSlot();
    this.chain = tables.chain().map(ChainRecorder::new);
    this.leaderless = tables.leaderless();
  }

  /// Returns the shard's metadata for a flush or a snapshot: all state except versions and
  /// outcomes.
  public ShardMetadata tables() {
    return new ShardMetadata(
        slot,
        origin,
        barrier,
        electorate,
        List.copyOf(prepared.values()),
        floors.toList(),
        closedTimestamp,
        ctsMax,
        watermark,
        resolved,
        horizonSlot,
        horizon,
        wholeFromSlot,
        map(),
        hasLifetimes,
        versions.tombstones().stream().toList(),
        attachedSeal,
        attachedSlot,
        chain.map(ChainRecorder::state),
        leaderless,
        stages().all());
  }

  /// Applies the next entry.
  ///
  /// @throws meridian.storage.CorruptRecord if a counter that it adds to is damaged; nothing has
  ///   changed then
  public void apply(LogEntry entry) {
    apply(entry, _ -> Optional.empty());
  }

  /// Applies the next entry.
  ///
  /// @param ran gives the effects of a transaction's programs, if the leader has already computed
  ///   them
  public void apply(LogEntry entry, Function<TxnId, Optional<ProgramEffects>> ran) {
    Invariant.check(
        entry.slot() == slot + 1, "%s: applying slot %s after %s", shard, entry.slot(), slot);
    slot = entry.slot();
    try {
      execute(entry.command(), ran);
    } catch (CorruptRecord damaged) {
      slot--;
      throw damaged;
    }
    origin = entry.origin();
    lostCounters.clear();
    leaderless = LeaderlessState.after(leaderless, entry);
    if (chain.isPresent()) {
      chain.get().applied(entry.command(), this);
    }
  }

  /// Applies a command to the state. Only `putAll` can fail on a damaged record, so each command
  /// calls it before changing anything else.
  private void execute(Command command, Function<TxnId, Optional<ProgramEffects>> ran) {
    switch (command) {
      case Command.Barrier b -> {
        barrier = b.ballot();
        electorate = b.electorate();
        ownership = KeyOwnership.of(shard, b.map().or(this::map));
      }
      case Command.Prepare p -> prepare(p);
      case Command.Fence f ->
          versions.remember(
              new TxnRecord(f.txn(), new Decision.Abort(f.reason()), f.participants()));
      case Command.Decide d -> decide(d, ran.apply(d.txn()));
      // No member adds to a counter, so none can fail after another has been applied (rule G8).
      case Command.CommitBatch batch -> {
        for (Command member : batch.members()) {
          execute(member, ran);
          chain.ifPresent(recorder -> recorder.applied(member, this));
        }
      }
      case Command.OnePhase o -> {
        stages().voted(o.part());
        commit(o.part(), new Decision.Commit(o.ts(), o.inputs()), ran.apply(o.txn()));
      }
      case Command.OfStage step -> stage(step);
      case Command.ClosedTimestamp t -> {
        closedTimestamp = Timestamp.max(closedTimestamp, t.limit());
        floors.dropThrough(closedTimestamp);
      }
      case Command.Collect c -> collect(c);
      case Command.Remap r -> {
        attachedSeal =
            r.map().migrations().count() == ownership.migrations().count() ? attachedSeal : 0;
        ownership = KeyOwnership.of(shard, Optional.of(r.map()));
      }
      case Command.Seal _ -> {} // The replica stores the parcel.
      case Command.Attach(Parcel parcel) -> attach(parcel);
      // The replica's next flush discards the versions.
      case Command.Trim(KeyRange keys) ->
          versions
              .tombstones()
              .removeIf(one -> ownership.isIncoming(one) && keys.covers(one.range()));
      case Command.Import i -> {
        if (!(i.rows() instanceof ImportBlock block && tryInstall(block.timed()))) {
          versions.putAll(i.rows(), Command.Import.Row::key, this::versionOf);
          i.rows().forEach(row -> ctsMax = Timestamp.max(ctsMax, row.ts()));
          hasLifetimes |= i.rows().stream().anyMatch(row -> !row.lifetime().isNone());
          i.rows().forEach(row -> extents.written(row.key()));
        }
        raiseHorizon(i.horizon());
      }
      case Command.StartChain start when chain.isEmpty() ->
          chain = Optional.of(ChainRecorder.start(shard, ownership.keys().orElse(start.keys())));
      case Command.OfLedger _, Command.OfLeaderless _ -> {}
      case Command.Sweep s -> sweep(s);
      case Command.Configure c -> {} // The Paxos replica stores the configuration with its ballots.
    }
  }

  /// Applies a change of a stage. It reads no version, so damage cannot make it fail.
  private void stage(Command.OfStage command) {
    AbortReason end = Command.InstallStage.COMMITTED;
    if (command instanceof Command.InstallStage step) {
      install(step.rows(), stages().get(step.stage()).committed().orElseThrow());
    } else if (command instanceof Command.DropStage drop) {
      end = drop.reason();
    }
    stages().apply(command, slot);
    Optional<Stage> stage = stages().find(command.stage());
    if (stage.isEmpty()) { // The outcome keeps a delayed block from opening it again (rule L40).
      versions.remember(new TxnRecord(command.stage(), new Decision.Abort(end), List.of(shard)));
    } else if (command instanceof Command.StageBlock(_, _, StageRequest.Append block)) {
      versions.staged().store(stage.get(), block, slot);
    }
  }

  /// Stores rows of a committed stage, which the leader has found to be their keys' newest.
  private void install(List<Write> rows, Stage.Committed commit) {
    if (rows instanceof WriteBlock puts
        && versions.tryPutNewest(VersionBlock.committed(puts, commit.ts(), commit.slot()))) {
      extents.written(VersionBlock.committed(puts, commit.ts(), commit.slot()));
    } else {
      versions.putAll(rows, Write::key, row -> Optional.of(StagedRows.versionOf(row, commit)));
      rows.forEach(row -> extents.written(row.key()));
      hasLifetimes = hasLifetimes || Loops.any(rows, Write::setsLifetime);
    }
    chain.ifPresent(recorder -> recorder.installed(rows, commit));
  }

  /// Takes over a parcel, whose versions the replica has already put into its store.
  private void attach(Parcel parcel) {
    attachedSeal = parcel.slot();
    attachedSlot = slot;
    versions.attached(parcel.newest());
    versions.tombstones().attach(parcel, slot);
    ctsMax = Timestamp.max(ctsMax, parcel.newest());
    hasLifetimes |= parcel.hasLifetimes();
    raiseHorizon(parcel.horizon());
  }

  /// Returns the parcel of a seal that has just been applied. It omits the memtable that is being
  /// flushed, so the store must take it after that flush and before the next.
  public StateFlush.Effect.Seals seal(Command.Seal seal) {
    var parcel =
        new Parcel(
            seal, slot, ctsMax, horizon, hasLifetimes, versions.tombstones().within(seal.keys()));
    return new StateFlush.Effect.Seals(parcel, versions.unflushed(seal.keys()));
  }

  /// See [ShardMetadata#attachedSlot].
  public long attachedSlot() {
    return attachedSlot;
  }

  /// See [ShardMetadata#attachedSeal].
  public long attachedSeal() {
    return attachedSeal;
  }

  /// Returns whether a range has a version, which may be a deletion.
  ///
  /// @throws meridian.storage.CorruptRecord if its start is damaged
  public boolean hasAnyKeyIn(KeyRange range) {
    List<Key> found = new ArrayList<>(1);
    versions.scan(range, false, (key, _) -> !found.add(key));
    return !found.isEmpty();
  }

  /// Returns the part that a command commits or aborts. The command must be the next to be applied.
  public Optional<TxnPart> settledBy(Command command) {
    return switch (command) {
      case Command.OnePhase o -> Optional.of(o.part());
      case Command.Decide d ->
          Optional.ofNullable(prepared.get(d.txn())).map(ShardMetadata.Prepared::part);
      case Command.CommitBatch batch -> throw batch.unexpected();
      case Command.Prepare p -> Optional.empty();
      case Command.Fence f -> Optional.empty();
      case Command.OfGroup g -> Optional.empty();
    };
  }

  /// Returns the version to store for a migrated row. Returns empty if the key has a version at
  /// least as new, since the source's next leader may resend rows (rule H3).
  private Optional<Version> versionOf(Command.Import.Row row) {
    if (slot <= wholeFromSlot) {
      return replay.of(row, slot);
    }
    return versions.latestSince(row.key(), row.ts()).isEmpty()
        ? Optional.of(new Version(row.ts(), slot, row.value(), row.lifetime()))
        : Optional.empty();
  }

  /// Stores the per-key deletions of a range tombstone. Each keeps the tombstone's slot, so that
  /// the sweep invalidates no transaction's read (rule X13).
  private void sweep(Command.Sweep sweep) {
    Version deletion = versions.tombstones().of(sweep).deletion();
    versions.putAll(
        sweep.keys(),
        key -> key,
        key ->
            slot > wholeFromSlot
                ? Optional.of(deletion)
                : replay.of(new Write.Delete(key), deletion.ts(), deletion.slot()));
    versions.tombstones().swept(sweep, slot);
    if (sweep.unswept().isEmpty()) {
      extents.swept(sweep.range(), deletion.ts());
    }
  }

  private void prepare(Command.Prepare p) {
    ShardMetadata.Prepared before =
        prepared.put(p.part().txn(), new ShardMetadata.Prepared(slot, p.part(), p.ts()));
    Invariant.check(before == null, "%s: prepared twice: %s and %s", shard, before, p);
    ctsMax = Timestamp.max(ctsMax, p.ts());
    stages().voted(p.part());
  }

  private void decide(Command.Decide d, Optional<ProgramEffects> ran) {
    ShardMetadata.Prepared p =
        Invariant.present(
            prepared.get(d.txn()), "%s: decided at slot %s and not prepared: %s", shard, slot, d);
    if (d.decision() instanceof Decision.Commit commit) {
      Invariant.check(
          !commit.ts().isBefore(p.ts()),
          "%s: %s prepared at %s, committed at %s",
          shard,
          d.txn(),
          p.ts(),
          commit.ts());
      commit(p.part(), commit, ran);
    } else {
      versions.remember(new TxnRecord(d.txn(), d.decision(), p.part().participants()));
      stages().aborted(p.part());
    }
    prepared.remove(d.txn());
  }

  private void commit(TxnPart part, Decision.Commit commit, Optional<ProgramEffects> ran) {
    ProgramEffects effects = ran.orElseGet(() -> ProgramEffects.of(part, commit.inputs()));
    install(part, effects.writes(), commit.ts());
    stages().committed(part, commit.ts(), slot);
    part.staged().ifPresent(stage -> floors.raise(stage.keys(), commit.ts()));
    if (chain.isPresent()) {
      chain.get().committed(part, commit, effects);
    }
    // No other shard needs the inputs of single-shard programs.
    Inputs kept = part.isOnlyParticipant() ? Inputs.NONE : commit.inputs();
    versions.remember(
        new TxnRecord(part.txn(), new Decision.Commit(commit.ts(), kept), part.participants()));
    // Store each program's outcome under its own id, so that a resent program does not run twice
    // (rule Q5).
    for (int i = 0; i < effects.ends().size(); i++) {
      BatchedProgram program = part.programs().get(i);
      if (program.participants().contains(shard)) {
        Decision.Commit ended =
            new Decision.Commit(commit.ts(), Inputs.NONE, Optional.of(effects.ends().get(i)));
        versions.remember(new TxnRecord(program.txn(), ended, program.participants()));
      }
    }
  }

  /// Stores a block as a whole, and returns true, unless its rows need individual checks.
  private boolean tryInstall(TimedBlock rows) {
    var block = new VersionBlock(rows, slot);
    if (slot <= wholeFromSlot || !versions.tryPut(block)) {
      return false;
    }
    extents.written(block);
    ctsMax = Timestamp.max(ctsMax, rows.newest());
    return true;
  }

  private void install(TxnPart part, List<Write> all, Timestamp ts) {
    boolean isInstalled =
        all instanceof WriteBlock block && tryInstall(new TimedBlock(block, ts.packed()));
    List<Write> writes = isInstalled ? List.of() : List.copyOf(all);
    versions.putAll(writes, Write::key, write -> versionOf(write, ts, part.txn()));
    for (KeyRange range : part.deletedRanges()) {
      versions.tombstones().add(new RangeTombstone(range, ts, slot));
      extents.deleted(range, ts);
      floors.raise(range, ts);
    }
    for (Write write : writes) {
      extents.written(write.key());
    }
    hasLifetimes = hasLifetimes || Loops.any(writes, Write::setsLifetime);
    ctsMax = Timestamp.max(ctsMax, ts);
    for (Observed read : part.reads()) {
      floors.raise(read.range(), ts);
    }
  }

  private Optional<Version> versionOf(Write write, Timestamp ts, TxnId txn) {
    if (slot <= wholeFromSlot) {
      return lostCounters.contains(write.key()) ? Optional.empty() : replay.of(write, ts, slot);
    }
    Optional<Version> before = Optional.empty();
    if (write instanceof Write.Add add) {
      before = versions.latest(write.key());
      Invariant.check(
          sum(before.flatMap(Version::value), add.delta()).isPresent(),
          "%s: %s adds %s to %s",
          shard,
          txn,
          add,
          before);
    }
    checkOrder(write.key(), ts, txn);
    return Optional.of(written(write, before, ts, slot));
  }

  /// Checks that a key's timestamps increase with their slots. A damaged version cannot be checked,
  /// and is about to be overwritten.
  private void checkOrder(Key key, Timestamp ts, TxnId txn) {
    try {
      versions
          .latestSince(key, ts)
          .ifPresent(
              v ->
                  Invariant.check(
                      false,
                      "%s: key %s written at %s after %s by %s",
                      shard,
                      key,
                      ts,
                      v.ts(),
                      txn));
    } catch (CorruptRecord damaged) {
      // Skip the check. A peer has an intact copy of the damaged version.
    }
  }

  /// The version that a committed write adds. An addition keeps the lifetime (rule X5).
  public static Version written(Write write, Optional<Version> before, Timestamp ts, long slot) {
    Lifetime lifetime =
        write instanceof Write.Put put
            ? put.lifetime().committedAt(ts)
            : before.map(Version::lifetime).orElse(Lifetime.none());
    return new Version(ts, slot, result(write, before.flatMap(Version::value)), lifetime);
  }

  /// Returns a key's value after a write, given its previous value.
  public static Optional<Value> result(Write write, Optional<Value> before) {
    return switch (write) {
      case Write.Put put -> Optional.of(put.value());
      case Write.Delete _, Write.DeleteRange _ -> Optional.empty();
      case Write.Add add -> Optional.of(Value.number(sum(before, add.delta()).orElse(add.delta())));
      case Write.Computed _, Write.Staged _ ->
          throw new IllegalArgumentException("unevaluated write: " + write);
    };
  }

  /// Returns the sum, or empty if the value is not a number or the sum overflows.
  public static OptionalLong sum(Optional<Value> before, long delta) {
    OptionalLong base = before.map(Value::asNumber).orElse(OptionalLong.of(0));
    if (base.isEmpty()) {
      return OptionalLong.empty();
    }
    long sum = base.getAsLong() + delta;
    boolean overflows = ((base.getAsLong() ^ sum) & (delta ^ sum)) < 0;
    return overflows ? OptionalLong.empty() : OptionalLong.of(sum);
  }

  private void collect(Command.Collect c) {
    watermark = Timestamp.max(watermark, c.watermark());
    horizonSlot = Math.max(horizonSlot, c.horizonSlot());
    raiseHorizon(c.horizon());
    versions.tombstones().collect(horizonSlot);
    c.resolved().forEach((from, through) -> resolved.merge(from, through, Timestamp::max));
  }

  /// Returns whether the shard has handed off all its keys and dropped all its outcomes, so that no
  /// participant still needs it (rule H9).
  public boolean mayDissolve() {
    try {
      return ownership.migratedRange().equals(Optional.of(KeyRange.ALL))
          && isComplete()
          && ownership.migrations().areBefore(watermark)
          && versions.outcomes(Optional.empty(), watermark, 1).isEmpty();
    } catch (CorruptRecord damaged) {
      return false;
    }
  }

  /// Returns the begin time up to which all transactions are settled here: none is undecided, and
  /// unknown ones are refused (rule G3).
  public Timestamp resolvedThrough() {
    Timestamp through = watermark;
    for (TxnId txn : prepared.keySet()) {
      if (!txn.begin().isAfter(through)) {
        return new Timestamp(Math.max(0, txn.begin().packed() - 1));
      }
    }
    return through;
  }

  /// Returns the timestamp up to which no transaction is undecided here, or ever will be: every
  /// later vote is above the closed timestamp (rule K2).
  public Timestamp closedThrough() {
    Timestamp through = closedTimestamp;
    for (ShardMetadata.Prepared one : prepared.values()) {
      if (!one.ts().isAfter(through)) {
        through = new Timestamp(one.ts().packed() - 1);
      }
    }
    for (Stage stage : stages().all()) { // Its rows are not in the ledger yet (rule L55).
      if (stage.phase() instanceof Stage.Committed commit && !commit.ts().isAfter(through)) {
        through = new Timestamp(commit.ts().packed() - 1);
      }
    }
    return through;
  }

  public Stages stages() {
    return versions.staged().stages();
  }

  /// Returns whether the state is complete, and so readable. It is partial until the log has caught
  /// up with the rows from a transfer or a repair.
  public boolean isComplete() {
    return slot >= wholeFromSlot;
  }

  public long slot() {
    return slot;
  }

  /// Returns the ballot of the last applied barrier, which is a leader's first entry.
  public Ballot barrier() {
    return barrier;
  }

  public Electorate electorate() {
    return electorate;
  }

  /// Returns the largest timestamp of a committed read of a key, which later writes must exceed
  /// (rule K1).
  public Timestamp floorAt(Key key) {
    return floors.at(key);
  }

  public NavigableMap<TxnId, ShardMetadata.Prepared> prepared() {
    return prepared;
  }

  public VersionStore versions() {
    return versions;
  }

  public TombstoneExtents extents() {
    return extents;
  }

  public Timestamp closedTimestamp() {
    return closedTimestamp;
  }

  public Timestamp ctsMax() {
    return ctsMax;
  }

  /// Returns the watermark. An unknown transaction that began at or before it counts as forgotten.
  public Timestamp watermark() {
    return watermark;
  }

  public boolean hasManyFloors() {
    return floors.areMany();
  }

  /// Returns the approximate size of the per-range read timestamps ([ReadTimestampFloors]) in the
  /// shard's metadata record.
  public long floorBytes() {
    return floors.sizeBytes();
  }

  public long horizonSlot() {
    return horizonSlot;
  }

  /// Returns the oldest timestamp at which the state can be read.
  public Timestamp horizon() {
    return horizon;
  }

  /// Raises the horizon, because versions overwritten before this timestamp may be missing.
  public void raiseHorizon(Timestamp before) {
    horizon = Timestamp.max(horizon, before);
  }

  /// Marks the state as partial before rows of later slots are stored. It must not be read until
  /// slot `wholeFrom` is applied.
  public void markPartialUntil(long wholeFrom) {
    wholeFromSlot = Math.max(wholeFromSlot, wholeFrom);
    versions.markPartial();
  }

  /// Lets the next entry skip its additions to some keys. The store must have marked their results
  /// as lost, and the state must be partial until that entry (rule M40).
  public void skipAdditions(List<Key> keys) {
    lostCounters.addAll(keys);
    keys.forEach(versions::lost);
  }

  public long wholeFromSlot() {
    return wholeFromSlot;
  }

  public Optional<ShardMap> map() {
    return ownership.map();
  }

  /// Whether the shard has ever stored a value with a lifetime.
  public boolean hasLifetimes() {
    return hasLifetimes;
  }

  /// Returns the recorder of the shard's ledger chain, or empty if the shard keeps no ledger.
  public Optional<ChainRecorder> chain() {
    return chain;
  }

  /// Returns the state of the current leaderless period, or empty if the shard is leader-based.
  public Optional<LeaderlessState> leaderless() {
    return leaderless;
  }

  public KeyOwnership ownership() {
    return ownership;
  }

  /// Returns a hash of the whole state, for comparing replicas that have applied the same slot and
  /// have the same horizon.
  ///
  /// @throws meridian.storage.CorruptRecord if a version is damaged
  public long digest() {
    return digest(horizon);
  }

  /// Returns a hash of the state that is visible at or after a timestamp: each key's value at that
  /// time, and every version and deletion since.
  ///
  /// @param from no earlier than the horizon; with the maximum timestamp, only the newest values
  ///   count
  /// @throws meridian.storage.CorruptRecord if a scanned version is damaged
  public long digest(Timestamp from) {
    return new StateDigest(this).from(from);
  }

  /// Visits the newest versions in a range, including deletions, until the visitor returns false.
  public void scan(KeyRange range, boolean reverse, VersionStore.Visitor visitor) {
    versions.scan(range, reverse, visitor);
  }

  /// Visits the versions in a range as of a timestamp, including deletions.
  public void scanAsOf(
      KeyRange range, boolean reverse, Timestamp at, VersionStore.PastVisitor visitor) {
    versions.scanAsOf(range, reverse, at, visitor);
  }

  /// The newest version of a key.
  public Optional<Version> latest(Key key) {
    return versions.latest(key);
  }

  /// The newest version of a key, if it is from this timestamp or later.
  public Optional<Version> latestSince(Key key, Timestamp ts) {
    return versions.latestSince(key, ts);
  }

  public ShardId shard() {
    return shard;
  }
}
