package meridian.validation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.ImportBlock;
import meridian.entry.LeaderlessState;
import meridian.entry.LogEntry;
import meridian.entry.Stage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.model.WriteBlock;
import meridian.state.KeyOwnership;
import meridian.state.ProgramEffects;
import meridian.state.RangeTombstones;
import meridian.state.ReadTimestampFloors;
import meridian.state.ShardState;
import meridian.state.StagedRows;
import meridian.state.VersionStore;
import meridian.storage.CorruptRecord;
import meridian.storage.RangeTombstone;
import meridian.storage.ShardMetadata;
import meridian.storage.Version;
import meridian.storage.VersionBlock;

/// A leader's view of its whole log: the shard state, overlaid with the effects of the unapplied
/// entries. A new entry can be chosen only together with all earlier ones (rule P1), so a vote may
/// rely on entries that are not chosen yet. Ordinary reads and status replies use only the shard
/// state.
public final class LogTail {
  /// The last unapplied entry of each transaction.
  private final NavigableMap<TxnId, LogEntry> entries = new TreeMap<>();

  /// The newest unapplied version of each key.
  private final UnappliedVersions writes = new UnappliedVersions();

  /// The range deletions in the unapplied part of the log.
  private final RangeTombstones tombstones = new RangeTombstones();

  /// The newest unapplied version of each key that a migration has copied here. A log inherited
  /// from the previous leader may have later transactions on those keys, whose effects depend on
  /// the copied values (rule H2). Only a candidate that recovers fast-path votes validates against
  /// these versions (rule B2); a leader waits until they are applied.
  private final UnappliedVersions copies = new UnappliedVersions();

  /// Programs that were run in the unapplied part of the log, with the slot that ran them.
  private final NavigableMap<TxnId, Long> ranPrograms = new TreeMap<>();

  /// The effects of unapplied programs by transaction, so that applying need not run them again.
  private final NavigableMap<TxnId, ProgramEffects> effects = new TreeMap<>();

  /// The counters with unapplied additions whose values are unknown until a damaged version is
  /// repaired.
  private final NavigableMap<Key, CorruptRecord> damagedCounters = new TreeMap<>();

  /// Undecided transactions, applied or not: prepared in the log and without a decision in it.
  private final LockTable locks = new LockTable();

  private final StageLocks stages;

  /// For each unapplied installation of staged rows, the slot that its versions have.
  private final NavigableMap<Long, Long> installSlots = new TreeMap<>();

  /// The transactions whose outcome is logged but not applied. A YES vote on a transaction that
  /// conflicts with one of them must not count on the fast path: the next leader may lack that
  /// outcome, and could then not repeat the vote (rule L3). Present only if the ballot has a fast
  /// path.
  private final Optional<LockTable> ending;

  /// The bytes that unapplied commits will add to the shard's per-range read timestamps, by slot
  /// and in total.
  private final NavigableMap<Long, Long> floorBytesBySlot = new TreeMap<>();

  private long floorBytesUnapplied;

  /// The size of the unapplied entries.
  private long bytes;

  private final ShardState shardState;

  /// The horizon slot at the end of the log. Earlier reads cannot be validated, since their
  /// versions may be collected.
  private long horizonSlot;

  /// The horizon at the end of the log: the state is not readable at earlier timestamps.
  private Timestamp horizon;

  /// The largest watermark and ClosedTimestamp in the log, and the largest timestamp of anything in
  /// it.
  private Timestamp watermark;

  private Timestamp closedTimestamp;
  private Timestamp tsMax;

  /// The shard's keys as of the end of the log.
  private KeyOwnership ownership;

  private boolean hasLifetimes;
  private long attachSlot;
  private Optional<LeaderlessState> leaderless;

  public LogTail(ShardState shardState) {
    this(shardState, false);
  }

  /// Creates a view of the applied state, with the locks of its prepared transactions.
  ///
  /// @param fast whether the ballot has a fast path
  public LogTail(ShardState shardState, boolean fast) {
    this(shardState, fast, shardState.prepared().values());
  }

  /// A view of the applied state that takes constant time to build. The caller checks for
  /// conflicts.
  public static LogTail withoutLocks(ShardState shardState) {
    return new LogTail(shardState, false, List.of());
  }

  private LogTail(
      ShardState shardState, boolean fast, Collection<ShardMetadata.Prepared> prepared) {
    this.leaderless = shardState.leaderless();
    this.shardState = shardState;
    this.stages = new StageLocks(shardState);
    this.ownership = shardState.ownership();
    this.hasLifetimes = shardState.hasLifetimes();
    this.ending = fast ? Optional.of(new LockTable()) : Optional.empty();
    this.horizonSlot = shardState.horizonSlot();
    this.horizon = shardState.horizon();
    this.watermark = shardState.watermark();
    this.closedTimestamp = shardState.closedTimestamp();
    this.tsMax = Timestamp.max(shardState.ctsMax(), shardState.closedTimestamp());
    prepared.forEach(p -> locks.add(p.part()));
  }

  /// Adds the effects of an appended entry, or of one member of a batch.
  ///
  /// @return the part whose locks the entry has released, if any
  public Optional<TxnPart> appended(LogEntry entry) {
    bytes += entry.sizeBytes();
    leaderless = LeaderlessState.after(leaderless, entry);
    switch (entry.command()) {
      case Command.Prepare p -> {
        entries.put(p.part().txn(), entry);
        locks.add(p.part());
        tsMax = Timestamp.max(tsMax, p.ts());
        stages.logged().voted(p.part());
      }
      case Command.OnePhase o -> {
        entries.put(o.part().txn(), entry);
        ending.ifPresent(table -> table.add(o.part()));
        stages.logged().voted(o.part());
        write(o.part(), new Decision.Commit(o.ts(), o.inputs()), entry.slot());
      }
      case Command.CommitBatch batch -> throw batch.unexpected();
      case Command.Fence f -> entries.put(f.txn(), entry);
      case Command.Decide d -> {
        TxnPart part = undecided(d.txn()).orElseThrow();
        entries.put(d.txn(), entry);
        locks.remove(d.txn());
        ending.ifPresent(table -> table.add(part));
        if (d.decision() instanceof Decision.Commit commit) {
          write(part, commit, entry.slot());
        } else {
          stages.logged().aborted(part);
        }
        return Optional.of(part);
      }
      case Command.ClosedTimestamp t -> {
        closedTimestamp = Timestamp.max(closedTimestamp, t.limit());
        tsMax = Timestamp.max(tsMax, closedTimestamp);
      }
      case Command.Collect c -> {
        watermark = Timestamp.max(watermark, c.watermark());
        horizonSlot = Math.max(horizonSlot, c.horizonSlot());
        horizon = Timestamp.max(horizon, c.horizon());
      }
      case Command.OfStage step -> {
        if (step instanceof Command.InstallStage rows) {
          install(rows, entry.slot());
        }
        stages.appended(step, entry.slot());
      }
      case Command.Barrier b -> {}
      case Command.Configure c -> {}
      case Command.OfLedger _, Command.OfLeaderless _ -> {}
      case Command.Sweep _, Command.Seal _, Command.Trim _ -> {}
      case Command.Attach attach -> {
        attachSlot = entry.slot();
        hasLifetimes |= attach.parcel().hasLifetimes();
      }
      case Command.Remap r -> ownership = KeyOwnership.of(shardState.shard(), Optional.of(r.map()));
      case Command.Import i -> copy(i.rows(), entry.slot());
    }
    return Optional.empty();
  }

  private void install(Command.InstallStage step, long slot) {
    Stage.Committed commit = stages.logged().get(step.stage()).committed().orElseThrow();
    installSlots.put(slot, commit.slot());
    if (!(step.rows() instanceof WriteBlock block
        && writes.tryPut(VersionBlock.committed(block, commit.ts(), commit.slot())))) {
      for (Write row : step.rows()) {
        writes.put(row.key(), StagedRows.versionOf(row, commit));
        hasLifetimes |= row.setsLifetime();
      }
    }
  }

  private void copy(List<Command.Import.Row> rows, long slot) {
    if (rows instanceof ImportBlock block && copies.tryPut(new VersionBlock(block.timed(), slot))) {
      return;
    }
    for (Command.Import.Row row : rows) {
      var version = new Version(row.ts(), slot, row.value(), row.lifetime());
      copies.put(row.key(), newer(copies.get(row.key()).orElse(version), version));
      hasLifetimes |= !row.lifetime().isNone();
    }
  }

  /// Returns the newer of two versions. A migrated copy replaces only an older version, so that a
  /// resent chunk restores no old value (rule H3).
  private static Version newer(Version held, Version copy) {
    return copy.ts().isAfter(held.ts()) ? copy : held;
  }

  /// Returns a migration's chunk without the rows for which this log has a version at least as new.
  /// Replicas skip such rows when they apply the chunk, but that alone is not enough. After a
  /// transfer or a repair, a replica may lack the key's newer deletion, and would restore the
  /// deleted value (rule H3).
  ///
  /// @throws CorruptRecord if the newest version of one of its keys is damaged
  public Command.Import withoutRepeats(Command.Import piece) {
    if (piece.rows() instanceof ImportBlock block
        && !copies.hasAnyIn(block.puts().span())
        && !mayHaveSince(block.puts(), block.timed().oldest())) {
      return piece;
    }
    return new Command.Import(piece.rows().stream().filter(this::isNew).toList(), piece.horizon());
  }

  private boolean isNew(Command.Import.Row row) {
    Version unapplied = copies.get(row.key()).orElse(null);
    return (unapplied == null || row.ts().isAfter(unapplied.ts()))
        && latestSince(row.key(), row.ts()).isEmpty();
  }

  private void write(TxnPart part, Decision.Commit commit, long slot) {
    Timestamp ts = commit.ts();
    stages.logged().committed(part, ts, slot);
    tsMax = Timestamp.max(tsMax, ts);
    long floorBytes = ReadTimestampFloors.sizeBytes(part.reads());
    floorBytesBySlot.merge(slot, floorBytes, Long::sum);
    floorBytesUnapplied += floorBytes;
    part.programs().forEach(program -> ranPrograms.put(program.txn(), slot));
    ProgramEffects all = ProgramEffects.of(part, commit.inputs());
    if (part.hasPrograms()) {
      effects.put(part.txn(), all);
    }
    if (all.writes() instanceof WriteBlock block
        && writes.tryPut(VersionBlock.committed(block, ts, slot))) {
      return;
    }
    for (Write write : all.writes()) {
      Optional<Version> before = Optional.empty();
      Optional<CorruptRecord> damage = Optional.empty();
      if (write instanceof Write.Add) {
        try {
          before = latest(write.key());
        } catch (CorruptRecord damaged) {
          damage = Optional.of(damaged);
        }
      }
      damagedCounters.remove(write.key());
      damage.ifPresent(damaged -> damagedCounters.put(write.key(), damaged));
      writes.put(write.key(), ShardState.written(write, before, ts, slot));
      hasLifetimes |= write.setsLifetime();
    }
    part.deletedRanges().forEach(range -> tombstones.add(new RangeTombstone(range, ts, slot)));
  }

  /// Drops an applied entry, whose effects are now in the shard state.
  public void applied(LogEntry entry) {
    bytes -= entry.sizeBytes();
    if (entry.command() instanceof Command.OfTxn step) {
      LogEntry last = entries.get(step.txn());
      if (last != null && last.slot() <= entry.slot()) {
        entries.remove(step.txn());
        ending.ifPresent(table -> table.remove(step.txn()));
      }
    } else if (entry.command() instanceof Command.Import piece) {
      copies.applied(entry.slot(), piece.rows(), Command.Import.Row::key);
    } else if (entry.command() instanceof Command.OfStage step) {
      stages.applied(step);
      if (step instanceof Command.InstallStage installed) {
        long slot = Objects.requireNonNull(installSlots.remove(entry.slot()));
        writes.applied(slot, installed.rows(), Write::key);
      }
    }
  }

  /// Returns the effects of the programs of an unapplied commit, if it runs any.
  public Optional<ProgramEffects> effects(TxnId txn) {
    return Optional.ofNullable(effects.get(txn));
  }

  /// Drops the pending writes of an applied part, which are now in the shard state.
  public void settled(TxnPart part, long slot) {
    effects.remove(part.txn());
    tombstones.removeIf(tombstone -> tombstone.slot() <= slot);
    floorBytesUnapplied -= Objects.requireNonNullElse(floorBytesBySlot.remove(slot), 0L);
    part.programs().forEach(program -> ranPrograms.remove(program.txn(), slot));
    writes.applied(slot, part.staged().isPresent() ? List.of() : part.writes(), Write::key);
    if (!damagedCounters.isEmpty()) {
      damagedCounters.keySet().removeIf(key -> !writes.containsKey(key));
    }
  }

  /// The last unapplied entry about a transaction.
  public Optional<LogEntry> lastEntryOf(TxnId txn) {
    return Optional.ofNullable(entries.get(txn));
  }

  /// The part of a transaction that is prepared in the log and undecided in it.
  public Optional<TxnPart> undecided(TxnId txn) {
    return locks.part(txn);
  }

  /// The timestamp of the vote on a transaction that is undecided in the log.
  public Timestamp votedAt(TxnId txn) {
    return lastEntryOf(txn)
        .map(entry -> ((Command.Prepare) entry.command()).ts())
        .orElseGet(() -> Optional.ofNullable(shardState.prepared().get(txn)).orElseThrow().ts());
  }

  /// How a transaction was decided in the unapplied part of the log.
  public Optional<Decision> decision(TxnId txn) {
    return lastEntryOf(txn)
        .flatMap(
            entry ->
                switch (entry.command()) {
                  case Command.Decide d -> Optional.of(d.decision());
                  case Command.Fence f -> Optional.of(new Decision.Abort(f.reason()));
                  case Command.OnePhase o -> Optional.of(new Decision.Commit(o.ts()));
                  case Command.CommitBatch batch -> throw batch.unexpected();
                  case Command.Prepare p -> Optional.empty();
                  case Command.OfGroup g -> Optional.empty();
                });
  }

  /// Returns whether a program belongs to a logged batch that is undecided, or whose commit is not
  /// applied yet.
  public boolean isInBatch(TxnId program) {
    return locks.hasProgram(program) || ranPrograms.containsKey(program);
  }

  /// Returns whether the log has a program's outcome: it has run in a batch, or was refused.
  public boolean isOver(TxnId program) {
    return ranPrograms.containsKey(program)
        || lastEntryOf(program).isPresent()
        || shardState.versions().outcome(program).isPresent();
  }

  /// Returns the newest version of a key in the whole log.
  ///
  /// @throws CorruptRecord if it is damaged, or is an addition to a damaged version
  public Optional<Version> latest(Key key) {
    checkCounterReadable(key);
    Optional<Version> pending = writes.get(key);
    return masked(key, pending.isPresent() ? pending : appliedOrCopied(key));
  }

  private Optional<Version> masked(Key key, Optional<Version> newest) {
    return newest.map(version -> tombstones.mask(key, version, Timestamp.MAX));
  }

  private VersionStore.Visitor masking(VersionStore.Visitor visitor) {
    return (key, version) -> visitor.visit(key, tombstones.mask(key, version, Timestamp.MAX));
  }

  /// The range deletions in the unapplied part of the log.
  public RangeTombstones tombstones() {
    return tombstones;
  }

  /// Whether the unapplied part of the log imports a version of a key.
  public boolean hasUnappliedCopy(Key key) {
    return copies.containsKey(key);
  }

  public boolean hasUnappliedCopyIn(KeyRange range) {
    return copies.hasAnyIn(range);
  }

  /// Whether the log has an unapplied attachment, whose versions this view lacks. Until it is
  /// applied, the leader changes neither keys nor members (rule H18).
  public boolean isAttaching() {
    return attachSlot > shardState.slot();
  }

  /// The bytes of the shard's range tombstones if a part and all undecided ones commit.
  public long tombstoneBytesWith(TxnPart part) {
    Stream<KeyRange> committed =
        Stream.concat(shardState.versions().tombstones().stream(), tombstones.stream())
            .map(RangeTombstone::range);
    return Stream.of(committed, locks.deletedRanges(), part.deletedRanges().stream())
        .flatMapToLong(ranges -> ranges.mapToLong(RangeTombstone::sizeBytes))
        .sum();
  }

  private Optional<Version> appliedOrCopied(Key key) {
    Optional<Version> applied = shardState.latest(key);
    Version copy = copies.get(key).orElse(null);
    return copy == null ? applied : Optional.of(newer(applied.orElse(copy), copy));
  }

  /// Returns the newest version of a key in the whole log, if it is from this timestamp or later.
  ///
  /// @throws CorruptRecord if it is damaged, unless it is known to be older without a read
  public Optional<Version> latestSince(Key key, Timestamp ts) {
    if (tombstones.coversSince(key, ts)) {
      return latest(key).filter(version -> !version.ts().isBefore(ts));
    }
    Optional<Version> pending = writes.get(key);
    return pending.isPresent()
        ? pending.filter(version -> !version.ts().isBefore(ts))
        : shardState.latestSince(key, ts);
  }

  /// Returns false only if [#latestSince] is empty for all keys of a block.
  boolean mayHaveSince(WriteBlock puts, Timestamp ts) {
    return tombstones.overlapsSince(puts.span(), ts)
        || writes.hasAnyIn(puts.span())
        || shardState.versions().mayHaveSince(puts, ts);
  }

  private void checkCounterReadable(Key key) {
    CorruptRecord damaged = damagedCounters.get(key);
    if (damaged != null) {
      throw damaged;
    }
  }

  /// Returns the newest unapplied version of a key. For a counter, only the slot and timestamp are
  /// reliable.
  public Optional<Version> unapplied(Key key) {
    return writes.get(key);
  }

  /// Visits the newest versions in a range. Applied and unapplied versions are not merged in key
  /// order.
  public void scan(KeyRange range, VersionStore.Visitor reader) {
    VersionStore.Visitor visitor = masking(reader);
    if (scanUnapplied(range, visitor)) {
      shardState.scan(
          range, false, (key, version) -> writes.containsKey(key) || visitor.visit(key, version));
    }
  }

  /// Visits the newest versions in a range for a validation, within a budget and including the
  /// unapplied copies. It may also visit the version that a copy replaces.
  ///
  /// @return the key at which to resume, if the budget has ended the scan
  public Optional<Key> scan(KeyRange range, ScanBudget budget, VersionStore.Visitor reader) {
    VersionStore.Visitor visitor = masking(reader);
    if (!scanUnapplied(range, visitor)) {
      return Optional.empty();
    }
    // End the scans of migrated copies and of applied versions at the same key, so that a step is
    // charged only for its own part of the range.
    Optional<Key> copiesEnd =
        StreamSupport.stream(copies.within(range).spliterator(), false)
            .skip(budget.keysLeft())
            .findFirst()
            .map(Map.Entry::getKey);
    KeyRange part = new KeyRange(range.start(), copiesEnd.or(range::end));
    List<Key> refused = new ArrayList<>(1);
    Optional<Key> resumeAt =
        scanApplied(
                part, budget, (key, version) -> visitor.visit(key, version) || !refused.add(key))
            .or(() -> copiesEnd);
    KeyRange passed = new KeyRange(range.start(), resumeAt.or(range::end));
    return refused.isEmpty() && scanCopies(passed, budget, visitor) ? resumeAt : Optional.empty();
  }

  private Optional<Key> scanApplied(
      KeyRange range, ScanBudget budget, VersionStore.Visitor visitor) {
    List<Key> unvisited = new ArrayList<>(1);
    shardState.scan(
        range,
        false,
        budget.metering(
            (key, version) -> {
              if (budget.isSpent()) {
                unvisited.add(key);
                return false;
              }
              budget.visited(key, version);
              return writes.containsKey(key) || visitor.visit(key, version);
            }));
    return unvisited.stream().findFirst();
  }

  /// Visits the unapplied writes in a range.
  ///
  /// @return false if the visitor has stopped the scan
  private boolean scanUnapplied(KeyRange range, VersionStore.Visitor visitor) {
    for (var entry : writes.within(range)) {
      checkCounterReadable(entry.getKey());
      if (!visitor.visit(entry.getKey(), entry.getValue())) {
        return false;
      }
    }
    return true;
  }

  /// Visits the unapplied versions that a migration has copied here. One that is newer than a
  /// transaction's snapshot invalidates its read, like any other write (rule S1).
  ///
  /// @return false if the visitor has stopped the scan
  private boolean scanCopies(KeyRange range, ScanBudget budget, VersionStore.Visitor visitor) {
    for (var copied : copies.within(range)) {
      Key key = copied.getKey();
      Version newest = latest(key).orElseThrow();
      budget.visited(key, newest);
      if (!visitor.visit(key, newest)) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether a transaction with writes is undecided, so that its commit may exceed
  /// [#tsMax].
  public boolean hasUndecidedWriter() {
    return locks.inOrderOfAge().stream().anyMatch(part -> !part.writes().isEmpty());
  }

  /// Returns the transactions of a table that conflict with a part, each with one key. A stage
  /// counts with its keys instead of its span. Otherwise a transaction that waits for an
  /// unavailable shard would stop all others between its first and last key (rule L45).
  public NavigableMap<TxnId, Key> conflicts(LockTable table, TxnPart part) {
    NavigableMap<TxnId, Key> found = table.conflicts(part);
    if (!stages.isEmpty()) {
      found.keySet().removeIf(txn -> areApart(part, table.part(txn).orElseThrow()));
    }
    return found;
  }

  private boolean areApart(TxnPart one, TxnPart other) {
    return stages.spares(one, other) || stages.spares(other, one);
  }

  /// Returns whether a range has undecided or unapplied writes, so that its applied state may be
  /// outdated.
  public boolean isUnsettled(KeyRange range) {
    return locks.writesIn(range, writer -> !stages.spares(writer, range))
        || stages.isCommittingIn(range)
        || writes.hasAnyIn(range)
        || (!tombstones.isEmpty()
            && tombstones.stream().anyMatch(tombstone -> tombstone.range().overlaps(range)));
  }

  /// Returns whether all logged outcomes of transactions that conflict with a part are applied, and
  /// so chosen. It ignores transactions that still hold locks.
  public boolean isOver(TxnPart part) {
    return ending.orElseThrow().conflicts(part).isEmpty();
  }

  /// Returns an upper bound for the begin times of all transactions and programs that have ended in
  /// this log.
  public Timestamp beginMax() {
    return Stream.of(
            entries.keySet().stream(),
            ranPrograms.keySet().stream(),
            shardState.versions().newestOutcomeId().stream())
        .flatMap(txns -> txns.map(TxnId::begin))
        .reduce(watermark, Timestamp::max);
  }

  /// Whether this log has ever stored a value with a lifetime.
  public boolean hasLifetimes() {
    return hasLifetimes;
  }

  /// Returns the state of the leaderless period that is open at the end of the log, if any.
  public Optional<LeaderlessState> leaderless() {
    return leaderless;
  }

  public KeyOwnership ownership() {
    return ownership;
  }

  public long horizonSlot() {
    return horizonSlot;
  }

  /// Returns the later of the logged horizon and this replica's own, which a repair may have raised
  /// above that of other replicas.
  public Timestamp horizon() {
    return Timestamp.max(horizon, shardState.horizon());
  }

  /// Returns an upper bound for the size of the per-range read timestamps in the shard's metadata,
  /// at any slot up to the end of this log.
  public long floorBytes() {
    return shardState.floorBytes() + floorBytesUnapplied;
  }

  public long bytes() {
    return bytes;
  }

  public StageLocks stages() {
    return stages;
  }

  public LockTable locks() {
    return locks;
  }

  public Timestamp watermark() {
    return watermark;
  }

  public Timestamp closedTimestamp() {
    return closedTimestamp;
  }

  public Timestamp tsMax() {
    return tsMax;
  }
}
