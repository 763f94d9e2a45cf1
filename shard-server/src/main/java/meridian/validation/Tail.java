package meridian.validation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.log.Command;
import meridian.log.Decision;
import meridian.log.LeaderlessState;
import meridian.log.LogEntry;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.state.Floors;
import meridian.state.Ownership;
import meridian.state.ProgramEffects;
import meridian.state.RangeTombstones;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.CorruptRecord;
import meridian.storage.RangeTombstone;
import meridian.storage.Tables;
import meridian.storage.Version;

/// What a leader's log says beyond what is applied. A leader votes on the whole of its log: what it
/// appends can be chosen only together with everything before it (rule P1), so an entry may rely on
/// earlier ones that are not chosen yet. What others are shown comes from the shard state alone.
public final class Tail {
  /// What the unapplied part of the log says of a transaction, by its last entry there.
  private final NavigableMap<TxnId, LogEntry> entries = new TreeMap<>();

  /// The newest version that the unapplied part of the log gives a key.
  private final NavigableMap<Key, Version> writes = new TreeMap<>();

  /// The range deletions in the unapplied part of the log.
  private final RangeTombstones tombstones = new RangeTombstones();

  /// The newest unapplied copy of each inherited key. A new leader's log may go on with
  /// transactions on those keys (rule H2). A leader casts no vote on their keys before they are
  /// applied, but a candidate validates reads against them (rule B2).
  private final NavigableMap<Key, Version> copies = new TreeMap<>();

  /// Programs that were run in the unapplied part of the log, with the slot that ran them.
  private final NavigableMap<TxnId, Long> ranPrograms = new TreeMap<>();

  /// What they came to, by slot, so that nobody runs them again when that is applied.
  private final NavigableMap<Long, ProgramEffects> effects = new TreeMap<>();

  /// Counters among them whose value cannot be told before what is stored has been repaired.
  private final NavigableMap<Key, CorruptRecord> untold = new TreeMap<>();

  /// Undecided transactions, applied or not: prepared in the log and without a decision in it.
  private final LockTable locks = new LockTable();

  /// Transactions that have ended in the log, and their end is not applied: whatever conflicts with
  /// them may not be voted for on the fast path yet (rule L3). Kept where there is a fast path.
  private final Optional<LockTable> ending;

  /// What the commits in the unapplied part of the log will add to the floors: by slot, and in all.
  private final NavigableMap<Long, Long> floorBytesBySlot = new TreeMap<>();

  private long floorBytesUnapplied;

  /// The size of the unapplied entries.
  private long bytes;

  private final ShardState shardState;

  /// What was read before this slot cannot be validated any more, once the whole log is applied:
  /// versions from then may be gone.
  private long horizonSlot;

  /// As of earlier timestamps the state cannot be told, once the whole log is applied.
  private Timestamp horizon;

  /// The largest watermark and ClosedTimestamp in the log, and the largest timestamp of anything in
  /// it.
  private Timestamp watermark;

  private Timestamp closedTimestamp;
  private Timestamp tsMax;

  /// Once the whole log is applied.
  private Ownership ownership;

  private boolean hasLifetimes;
  private Optional<LeaderlessState> leaderless;

  public Tail(ShardState shardState) {
    this(shardState, false);
  }

  /// @param fast whether the ballot has a fast path
  public Tail(ShardState shardState, boolean fast) {
    this(shardState, fast, shardState.prepared().values());
  }

  /// A view of the applied state that takes constant time to build. The caller checks for
  /// conflicts.
  public static Tail withoutLocks(ShardState shardState) {
    return new Tail(shardState, false, List.of());
  }

  private Tail(ShardState shardState, boolean fast, Collection<Tables.Prepared> prepared) {
    this.leaderless = shardState.leaderless();
    this.shardState = shardState;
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

  /// Takes note of an entry that was appended.
  ///
  /// @return the part whose locks it released, if it did
  public Optional<TxnPart> appended(LogEntry entry) {
    bytes += entry.sizeBytes();
    leaderless = LeaderlessState.after(leaderless, entry);
    switch (entry.command()) {
      case Command.Prepare p -> {
        entries.put(p.part().txn(), entry);
        locks.add(p.part());
        tsMax = Timestamp.max(tsMax, p.ts());
      }
      case Command.OnePhase o -> {
        entries.put(o.part().txn(), entry);
        ending.ifPresent(table -> table.add(o.part()));
        write(o.part(), new Decision.Commit(o.ts(), o.inputs()), entry.slot());
      }
      case Command.Fence f -> entries.put(f.txn(), entry);
      case Command.Decide d -> {
        TxnPart part = undecided(d.txn()).orElseThrow();
        entries.put(d.txn(), entry);
        locks.remove(d.txn());
        ending.ifPresent(table -> table.add(part));
        if (d.decision() instanceof Decision.Commit commit) {
          write(part, commit, entry.slot());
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
      case Command.Barrier b -> {}
      case Command.Configure c -> {}
      case Command.OfLedger _, Command.OfLeaderless _ -> {}
      case Command.Sweep s -> {}
      case Command.Remap r -> ownership = Ownership.of(shardState.shard(), Optional.of(r.map()));
      case Command.Import i -> {
        for (Command.Import.Row row : i.rows()) {
          copies.merge(
              row.key(),
              new Version(row.ts(), entry.slot(), row.value(), row.lifetime()),
              Tail::newer);
          hasLifetimes |= !row.lifetime().isNone();
        }
      }
    }
    return Optional.empty();
  }

  /// A copy replaces only an older version (rule H3).
  private static Version newer(Version held, Version copy) {
    return copy.ts().isAfter(held.ts()) ? copy : held;
  }

  /// The piece without the rows of which this log has a version as new. After a transfer or a
  /// repair, a replica may lack the deletion that would make it ignore such a row (rule H3).
  ///
  /// @throws CorruptRecord if the newest version of one of its keys is stored damaged
  public Command.Import withoutRepeats(Command.Import piece) {
    return new Command.Import(piece.rows().stream().filter(this::isNew).toList(), piece.horizon());
  }

  private boolean isNew(Command.Import.Row row) {
    Version unapplied = copies.get(row.key());
    return (unapplied == null || row.ts().isAfter(unapplied.ts()))
        && latestSince(row.key(), row.ts()).isEmpty();
  }

  private void write(TxnPart part, Decision.Commit commit, long slot) {
    Timestamp ts = commit.ts();
    tsMax = Timestamp.max(tsMax, ts);
    long floorBytes = Floors.sizeBytes(part.reads());
    floorBytesBySlot.put(slot, floorBytes);
    floorBytesUnapplied += floorBytes;
    part.programs().forEach(program -> ranPrograms.put(program.txn(), slot));
    ProgramEffects all = ProgramEffects.of(part, commit.inputs());
    if (part.hasPrograms()) {
      effects.put(slot, all);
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
      untold.remove(write.key());
      damage.ifPresent(damaged -> untold.put(write.key(), damaged));
      writes.put(write.key(), ShardState.written(write, before, ts, slot));
      hasLifetimes |= write.setsLifetime();
    }
    part.deletedRanges().forEach(range -> tombstones.add(new RangeTombstone(range, ts, slot)));
  }

  /// An entry was applied: the shard state speaks for it from now on.
  public void applied(LogEntry entry) {
    bytes -= entry.sizeBytes();
    if (entry.command() instanceof Command.OfTxn step) {
      LogEntry last = entries.get(step.txn());
      if (last != null && last.slot() <= entry.slot()) {
        entries.remove(step.txn());
        ending.ifPresent(table -> table.remove(step.txn()));
      }
    } else if (entry.command() instanceof Command.Import piece) {
      for (Command.Import.Row row : piece.rows()) {
        copies.remove(row.key(), new Version(row.ts(), entry.slot(), row.value(), row.lifetime()));
      }
    }
  }

  /// What the programs came to that an unapplied slot runs, if it does.
  public Optional<ProgramEffects> effects(long slot) {
    return Optional.ofNullable(effects.get(slot));
  }

  /// The writes of an applied part are in the shard state.
  public void settled(TxnPart part, long slot) {
    effects.remove(slot);
    tombstones.removeIf(tombstone -> tombstone.slot() <= slot);
    floorBytesUnapplied -= Objects.requireNonNullElse(floorBytesBySlot.remove(slot), 0L);
    part.programs().forEach(program -> ranPrograms.remove(program.txn(), slot));
    for (Write write : part.writes()) {
      Version pending = writes.get(write.key());
      if (pending != null && pending.slot() <= slot) {
        writes.remove(write.key());
        untold.remove(write.key());
      }
    }
  }

  /// The last unapplied entry about a transaction.
  public Optional<LogEntry> about(TxnId txn) {
    return Optional.ofNullable(entries.get(txn));
  }

  /// The part of a transaction that is prepared in the log and undecided in it.
  public Optional<TxnPart> undecided(TxnId txn) {
    return locks.part(txn);
  }

  /// The timestamp of the vote on a transaction that is undecided in the log.
  public Timestamp votedAt(TxnId txn) {
    return about(txn)
        .map(entry -> ((Command.Prepare) entry.command()).ts())
        .orElseGet(() -> Optional.ofNullable(shardState.prepared().get(txn)).orElseThrow().ts());
  }

  /// How a transaction was decided in the unapplied part of the log.
  public Optional<Decision> decision(TxnId txn) {
    return about(txn)
        .flatMap(
            entry ->
                switch (entry.command()) {
                  case Command.Decide d -> Optional.of(d.decision());
                  case Command.Fence f -> Optional.of(new Decision.Abort(f.reason()));
                  case Command.OnePhase o -> Optional.of(new Decision.Commit(o.ts()));
                  case Command.Prepare p -> Optional.empty();
                  case Command.OfGroup g -> Optional.empty();
                });
  }

  /// Whether a program is part of something that the log has, and of which the shard state does not
  /// tell how it ended.
  public boolean isInBatch(TxnId program) {
    return locks.hasProgram(program) || ranPrograms.containsKey(program);
  }

  /// Whether the log knows how a program ended: it was run with a batch, or refused.
  public boolean isOver(TxnId program) {
    return ranPrograms.containsKey(program)
        || about(program).isPresent()
        || shardState.versions().outcome(program).isPresent();
  }

  /// The newest version of a key in the whole log.
  ///
  /// @throws CorruptRecord if it is stored damaged, or adds to one that is
  public Optional<Version> latest(Key key) {
    ensureTold(key);
    Version pending = writes.get(key);
    return masked(key, pending != null ? Optional.of(pending) : appliedOrCopied(key));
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
    Version copy = copies.get(key);
    return copy == null ? applied : Optional.of(newer(applied.orElse(copy), copy));
  }

  /// The newest version of a key in the whole log, if it is from this timestamp or later.
  ///
  /// @throws CorruptRecord if it is stored damaged, unless it is older in any case
  public Optional<Version> latestSince(Key key, Timestamp ts) {
    if (tombstones.coversSince(key, ts)) {
      return latest(key).filter(version -> !version.ts().isBefore(ts));
    }
    Version pending = writes.get(key);
    return pending != null
        ? Optional.of(pending).filter(version -> !version.ts().isBefore(ts))
        : shardState.latestSince(key, ts);
  }

  private void ensureTold(Key key) {
    CorruptRecord damaged = untold.get(key);
    if (damaged != null) {
      throw damaged;
    }
  }

  /// The newest version that the unapplied part of the log gives a key. Of a counter only its slot
  /// and timestamp are certain.
  public Optional<Version> unapplied(Key key) {
    return Optional.ofNullable(writes.get(key));
  }

  /// Visits the newest versions in a range, in no order between the applied and the unapplied.
  public void scan(KeyRange range, VersionStore.Visitor reader) {
    VersionStore.Visitor visitor = masking(reader);
    if (scanUnapplied(range, visitor)) {
      shardState.scan(
          range, false, (key, version) -> writes.containsKey(key) || visitor.visit(key, version));
    }
  }

  /// The same for a validation: within a budget, and with the unapplied copies. It may also visit
  /// the version that a copy replaces.
  ///
  /// @return the key from which to go on, if the budget has ended the scan
  public Optional<Key> scan(KeyRange range, ScanBudget budget, VersionStore.Visitor reader) {
    VersionStore.Visitor visitor = masking(reader);
    if (!scanUnapplied(range, visitor)) {
      return Optional.empty();
    }
    // Copies are visited as far as the applied keys, so that each step pays only for its own part.
    Optional<Key> copiesEnd =
        LockTable.within(copies, range).keySet().stream().skip(budget.keysLeft()).findFirst();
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

  /// @return whether the visitor wants more
  private boolean scanUnapplied(KeyRange range, VersionStore.Visitor visitor) {
    for (var entry : LockTable.within(writes, range).entrySet()) {
      ensureTold(entry.getKey());
      if (!visitor.visit(entry.getKey(), entry.getValue())) {
        return false;
      }
    }
    return true;
  }

  /// A page of a snapshot names a slot before the copies that are newer than it (rule S1).
  ///
  /// @return whether the visitor wants more
  private boolean scanCopies(KeyRange range, ScanBudget budget, VersionStore.Visitor visitor) {
    for (Key key : LockTable.within(copies, range).keySet()) {
      Version newest = latest(key).orElseThrow();
      budget.visited(key, newest);
      if (!visitor.visit(key, newest)) {
        return false;
      }
    }
    return true;
  }

  /// Whether something undecided or unapplied writes within a range: what is applied may not be the
  /// last word on it.
  public boolean isUnsettled(KeyRange range) {
    return locks.writesIn(range)
        || (range.isPoint()
            ? writes.containsKey(range.start())
            : !LockTable.within(writes, range).isEmpty())
        || (!tombstones.isEmpty()
            && tombstones.stream().anyMatch(tombstone -> tombstone.range().overlaps(range)));
  }

  /// Whether everything in the log that conflicts with a part is over and applied, hence chosen;
  /// beside what holds a lock.
  public boolean isOver(TxnPart part) {
    return ending.orElseThrow().conflicts(part).isEmpty();
  }

  /// No transaction or program that has ended in this log began later.
  public Timestamp beginMax() {
    return Stream.of(
            entries.keySet().stream(),
            ranPrograms.keySet().stream(),
            shardState.versions().youngest().stream())
        .flatMap(txns -> txns.map(TxnId::begin))
        .reduce(watermark, Timestamp::max);
  }

  /// Whether this log has ever stored a value with a lifetime.
  public boolean hasLifetimes() {
    return hasLifetimes;
  }

  /// Present if the log ends within a leaderless period.
  public Optional<LeaderlessState> leaderless() {
    return leaderless;
  }

  public Ownership ownership() {
    return ownership;
  }

  public long horizonSlot() {
    return horizonSlot;
  }

  /// What is logged, and what this replica has lost beyond that, which others may not have.
  public Timestamp horizon() {
    return Timestamp.max(horizon, shardState.horizon());
  }

  /// The most bytes that the floors take in the tables of any slot of this log.
  public long floorBytes() {
    return shardState.floorBytes() + floorBytesUnapplied;
  }

  public long bytes() {
    return bytes;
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
