package meridian.state;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.log.Ballot;
import meridian.log.Command;
import meridian.log.Decision;
import meridian.log.Electorate;
import meridian.log.LeaderlessState;
import meridian.log.LogEntry;
import meridian.model.BatchedProgram;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.Inputs;
import meridian.storage.CorruptRecord;
import meridian.storage.RangeTombstone;
import meridian.storage.Tables;
import meridian.storage.TxnRecord;
import meridian.storage.Version;

/// A shard's state as of the last slot applied: a function of the chosen log, so the same on every
/// replica that has applied as much.
public final class ShardState {
  private final ShardId shard;
  private final VersionStore versions;
  private final Replay replay;
  private final TombstoneExtents extents = new TombstoneExtents();

  /// The last slot applied and the ballot that put the entry there.
  private long slot;

  private Ballot origin;

  private Ballot barrier;
  private Electorate electorate;

  /// Transactions that voted YES here and have no decision yet.
  private final NavigableMap<TxnId, Tables.Prepared> prepared = new TreeMap<>();

  private final Floors floors = new Floors();

  /// The largest ClosedTimestamp applied; everything that was prepared or committed here is at or
  /// below ctsMax.
  private Timestamp closedTimestamp;

  private Timestamp ctsMax;

  /// Unknown transactions that began at or before this are fenced for ever. Never decreases.
  private Timestamp watermark;

  private final SortedMap<ShardId, Timestamp> resolved;

  /// Versions overwritten at or before this slot may be gone. Never decreases.
  private long horizonSlot;

  /// As of this timestamp, and of any later one, every version is still there. Never decreases. A
  /// replica may be ahead of others in it, if it has taken a repair from one that had collected
  /// more; nothing in the log depends on it.
  private Timestamp horizon;

  private long wholeFromSlot;
  private Ownership ownership;

  private boolean hasLifetimes;
  private Optional<ChainRecorder> chain;
  private Optional<LeaderlessState> leaderless;

  public ShardState(ShardId shard, VersionStore versions, Tables tables) {
    this.shard = shard;
    this.versions = versions;
    this.replay = new Replay(versions);
    tables.tombstones().forEach(versions.tombstones()::add);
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
    this.ownership = Ownership.of(shard, tables.map());
    this.hasLifetimes = tables.hasLifetimes();
    this.chain = tables.chain().map(ChainRecorder::new);
    this.leaderless = tables.leaderless();
  }

  /// Everything but versions and outcomes, for a flush or a snapshot.
  public Tables tables() {
    return new Tables(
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
        chain.map(ChainRecorder::state),
        leaderless);
  }

  /// Applies the next entry.
  ///
  /// @throws meridian.storage.CorruptRecord if a counter that it adds to is stored damaged; nothing
  ///   has changed then
  public void apply(LogEntry entry) {
    apply(entry, Optional.empty());
  }

  /// Applies the next entry.
  ///
  /// @param ran what the programs come to that it runs, if they were run before
  public void apply(LogEntry entry, Optional<ProgramEffects> ran) {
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
    leaderless = LeaderlessState.after(leaderless, entry);
    if (chain.isPresent()) {
      chain.get().applied(entry.command(), this);
    }
  }

  /// Only `putAll` can meet damage, so each command calls it before it changes anything else.
  private void execute(Command command, Optional<ProgramEffects> ran) {
    switch (command) {
      case Command.Barrier b -> {
        barrier = b.ballot();
        electorate = b.electorate();
        ownership = Ownership.of(shard, b.map().or(this::map));
      }
      case Command.Prepare p -> prepare(p);
      case Command.Fence f ->
          versions.remember(
              new TxnRecord(f.txn(), new Decision.Abort(f.reason()), f.participants()));
      case Command.Decide d -> decide(d, ran);
      case Command.OnePhase o -> commit(o.part(), new Decision.Commit(o.ts(), o.inputs()), ran);
      case Command.ClosedTimestamp t -> {
        closedTimestamp = Timestamp.max(closedTimestamp, t.limit());
        floors.dropThrough(closedTimestamp);
      }
      case Command.Collect c -> collect(c);
      case Command.Remap r -> ownership = Ownership.of(shard, Optional.of(r.map()));
      case Command.Import i -> {
        versions.putAll(i.rows(), Command.Import.Row::key, this::versionOf);
        i.rows().forEach(row -> ctsMax = Timestamp.max(ctsMax, row.ts()));
        hasLifetimes |= i.rows().stream().anyMatch(row -> !row.lifetime().isNone());
        i.rows().forEach(row -> extents.written(row.key()));
        lose(i.horizon());
      }
      case Command.StartChain start when chain.isEmpty() ->
          chain = Optional.of(ChainRecorder.start(shard, ownership.keys().orElse(start.keys())));
      case Command.OfLedger _, Command.OfLeaderless _ -> {}
      case Command.Sweep s -> sweep(s);
      case Command.Configure c -> {} // The replica keeps it, with its ballots.
    }
  }

  /// The part that ends with a command, when that is the next to be applied.
  public Optional<TxnPart> settledBy(Command command) {
    return switch (command) {
      case Command.OnePhase o -> Optional.of(o.part());
      case Command.Decide d ->
          Optional.ofNullable(prepared.get(d.txn())).map(Tables.Prepared::part);
      case Command.Prepare p -> Optional.empty();
      case Command.Fence f -> Optional.empty();
      case Command.OfGroup g -> Optional.empty();
    };
  }

  /// A version may come again, from the next leader of the shard that cedes (rule H3).
  private Optional<Version> versionOf(Command.Import.Row row) {
    if (slot <= wholeFromSlot) {
      return replay.of(row, slot);
    }
    return versions.latestSince(row.key(), row.ts()).isEmpty()
        ? Optional.of(new Version(row.ts(), slot, row.value(), row.lifetime()))
        : Optional.empty();
  }

  /// Each deletion keeps the slot of its tombstone, so that no read becomes invalid (rule X13).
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
    Tables.Prepared before =
        prepared.put(p.part().txn(), new Tables.Prepared(slot, p.part(), p.ts()));
    Invariant.check(before == null, "%s: prepared twice: %s and %s", shard, before, p);
    ctsMax = Timestamp.max(ctsMax, p.ts());
  }

  private void decide(Command.Decide d, Optional<ProgramEffects> ran) {
    Tables.Prepared p =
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
    }
    prepared.remove(d.txn());
  }

  private void commit(TxnPart part, Decision.Commit commit, Optional<ProgramEffects> ran) {
    ProgramEffects effects = ran.orElseGet(() -> ProgramEffects.of(part, commit.inputs()));
    install(part, effects.writes(), commit.ts());
    if (chain.isPresent()) {
      chain.get().committed(part, commit, effects);
    }
    // Nobody else wants the inputs of a shard's own programs.
    Inputs kept = part.isOnlyParticipant() ? Inputs.NONE : commit.inputs();
    versions.remember(
        new TxnRecord(part.txn(), new Decision.Commit(commit.ts(), kept), part.participants()));
    // How a program ended is remembered under its own id (rule Q5).
    for (int i = 0; i < effects.ends().size(); i++) {
      BatchedProgram program = part.programs().get(i);
      if (program.participants().contains(shard)) {
        Decision.Commit ended =
            new Decision.Commit(commit.ts(), Inputs.NONE, Optional.of(effects.ends().get(i)));
        versions.remember(new TxnRecord(program.txn(), ended, program.participants()));
      }
    }
  }

  private void install(TxnPart part, List<Write> writes, Timestamp ts) {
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
      return replay.of(write, ts, slot);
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

  /// The order of a key's versions is that of their slots. One that is stored damaged cannot be
  /// held to it, and is about to be overwritten.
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
      // A peer has it whole.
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

  /// What a write leaves behind, given what was there.
  public static Optional<Value> result(Write write, Optional<Value> before) {
    return switch (write) {
      case Write.Put put -> Optional.of(put.value());
      case Write.Delete _, Write.DeleteRange _ -> Optional.empty();
      case Write.Add add -> Optional.of(Value.number(sum(before, add.delta()).orElse(add.delta())));
      case Write.Computed computed ->
          throw new IllegalArgumentException("unevaluated write: " + computed);
    };
  }

  /// The sum, or nothing if the value is no number or the sum does not fit.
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
    lose(c.horizon());
    versions.tombstones().collect(horizonSlot);
    c.resolved().forEach((from, through) -> resolved.merge(from, through, Timestamp::max));
  }

  /// Whether every other participant has settled all that is as old as a transaction.
  boolean isSettledElsewhere(TxnRecord record, Predicate<ShardId> isDissolved) {
    return record.participants().stream()
        .filter(participant -> !participant.equals(shard) && !isDissolved.test(participant))
        .map(participant -> resolved.getOrDefault(participant, Timestamp.ZERO))
        .noneMatch(through -> through.isBefore(record.txn().begin()));
  }

  /// How far every transaction that began is settled here: newcomers are fenced, and none is
  /// undecided (rule G3).
  public Timestamp resolvedThrough() {
    Timestamp through = watermark;
    for (TxnId txn : prepared.keySet()) {
      if (!txn.begin().isAfter(through)) {
        return new Timestamp(Math.max(0, txn.begin().packed() - 1));
      }
    }
    return through;
  }

  /// Up to which timestamp nothing is undecided here, and nothing will be: a vote is above every
  /// limit before it (rule K2).
  public Timestamp closedThrough() {
    Timestamp through = closedTimestamp;
    for (Tables.Prepared one : prepared.values()) {
      if (!one.ts().isAfter(through)) {
        through = new Timestamp(one.ts().packed() - 1);
      }
    }
    return through;
  }

  /// Whether the state can be read: a snapshot still being pieced together cannot.
  public boolean isWhole() {
    return slot >= wholeFromSlot;
  }

  public long slot() {
    return slot;
  }

  /// The last barrier applied, and the electorate of its ballot.
  public Ballot barrier() {
    return barrier;
  }

  public Electorate electorate() {
    return electorate;
  }

  /// What committed readers of a key have seen (rule K1).
  public Timestamp floorAt(Key key) {
    return floors.at(key);
  }

  public NavigableMap<TxnId, Tables.Prepared> prepared() {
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

  /// Whatever began at or before this and is not known here is forgotten.
  public Timestamp watermark() {
    return watermark;
  }

  public boolean hasManyFloors() {
    return floors.areMany();
  }

  /// About how many bytes the floors take in the tables.
  public long floorBytes() {
    return floors.sizeBytes();
  }

  public long horizonSlot() {
    return horizonSlot;
  }

  /// As of when, and of any later time, the state can be read.
  public Timestamp horizon() {
    return horizon;
  }

  /// What was overwritten before a timestamp may be gone.
  public void lose(Timestamp before) {
    horizon = Timestamp.max(horizon, before);
  }

  /// Rows of later slots are about to be added: until those are applied too, the state is not to be
  /// read.
  public void pieceTogether(long wholeFrom) {
    wholeFromSlot = Math.max(wholeFromSlot, wholeFrom);
    versions.pieceTogether();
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

  /// Present once the shard keeps a ledger.
  public Optional<ChainRecorder> chain() {
    return chain;
  }

  /// Present during a leaderless period.
  public Optional<LeaderlessState> leaderless() {
    return leaderless;
  }

  public Ownership ownership() {
    return ownership;
  }

  /// A hash of the whole state, for comparing replicas that have applied the same slot and have the
  /// same horizon.
  ///
  /// @throws meridian.storage.CorruptRecord if a version is stored damaged
  public long digest() {
    return digest(horizon);
  }

  /// A hash of the state as whoever reads at a timestamp or later can tell it: with the value that
  /// a key had then, and every version and deletion since.
  ///
  /// @param from no earlier than the horizon; with the largest there is, the newest values count
  ///   alone
  /// @throws meridian.storage.CorruptRecord if a version on the way is stored damaged
  public long digest(Timestamp from) {
    return new StateDigest(this).from(from);
  }

  /// The newest versions in a range, deletions included, up to a visitor's wish.
  public void scan(KeyRange range, boolean reverse, VersionStore.Visitor visitor) {
    versions.scan(range, reverse, visitor);
  }

  /// The versions in a range that were the newest at a timestamp, deletions included.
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
