package meridian.client.fake;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.Procedure;
import meridian.program.ProgramBatch;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Commit;
import meridian.txn.ClientMessage.Ended;
import meridian.txn.ClientMessage.Execute;
import meridian.txn.ClientMessage.RangeResult;
import meridian.txn.ClientMessage.ShardRead;
import meridian.txn.Projection;
import meridian.txn.RangeSizes;
import meridian.txn.Reading;
import meridian.txn.Reading.Page;
import meridian.txn.Reading.Range;
import meridian.txn.Reading.Row;

/// An in-memory store with simulated shards, which any number of [FakeCoordinator]s serve. It keeps
/// every outcome and version, and is strictly serializable because it runs one operation at a time.
/// It is not thread-safe.
public final class FakeStore {
  private record Version(long slot, Timestamp ts, Optional<Value> value) {}

  private ShardMap map;
  private final int pageRowsMax;

  private boolean countsDeletedKeys;
  private boolean estimatesSizes;

  /// Every version of each key, the oldest first.
  private final NavigableMap<Key, List<Version>> versions = new TreeMap<>();

  private final NavigableMap<TxnId, Outcome> outcomes = new TreeMap<>();
  private final Map<TxnId, Ended> executed = new HashMap<>();
  private final FakeProcedures procedures = new FakeProcedures();

  /// The last slot with each commit timestamp.
  private final NavigableMap<Timestamp, Long> slots = new TreeMap<>(Map.of(Timestamp.ZERO, 0L));

  private long slot;
  private Timestamp last = Timestamp.ZERO;

  /// @param splits the first keys of all shards but the first
  public FakeStore(int pageRowsMax, String... splits) {
    this.pageRowsMax = pageRowsMax;
    this.map = map(1, 1, splits);
  }

  /// Makes a page end after as many deleted keys as it may have rows, as a shard's does.
  public FakeStore countingDeletedKeys() {
    countsDeletedKeys = true;
    return this;
  }

  /// Makes requests for sizes get a summary, instead of the rows that release 0.5.0 sends.
  public FakeStore estimatingSizes() {
    estimatesSizes = true;
    return this;
  }

  /// Replaces all shards by others with new numbers, as splits and merges do.
  public ShardMap recut(String... splits) {
    map = map(map.epoch() + 1, map.shards().getLast().id().number() + 1, splits);
    return map;
  }

  private static ShardMap map(long epoch, int firstNumber, String... splits) {
    var shards = new ArrayList<ShardMap.Shard>();
    Key start = Key.EMPTY;
    for (String split : splits) {
      shards.add(shard(firstNumber + shards.size(), KeyRange.of(start, Key.utf8(split))));
      start = Key.utf8(split);
    }
    shards.add(shard(firstNumber + shards.size(), KeyRange.from(start)));
    return new ShardMap(epoch, shards);
  }

  public long slot() {
    return slot;
  }

  /// The slot that a read as of a timestamp sees. All later commits get later timestamps.
  long closeAt(Timestamp at) {
    last = Timestamp.max(last, at);
    return slots.headMap(at, true).lastEntry().getValue();
  }

  /// A timestamp that no commit exceeds.
  Timestamp ceiling() {
    return last;
  }

  FakeProcedures procedures() {
    return procedures;
  }

  /// Creates a procedure directly, as another client would.
  public ClientMessage create(Procedure procedure) {
    return procedures.answer(new ClientMessage.CreateProcedure(1, procedure));
  }

  public ShardMap map() {
    return map;
  }

  public NavigableMap<TxnId, Outcome> outcomes() {
    return outcomes;
  }

  /// What a key holds now.
  public Optional<Value> value(Key key) {
    return valueAsOf(key, slot).flatMap(Version::value);
  }

  /// Sets a value outside of any transaction.
  public void set(String key, String value) {
    apply(List.of(new Write.Put(Key.utf8(key), Value.utf8(value))), last.next());
  }

  /// Reads a range as of a slot, a page per shard until one is full.
  public RangeResult read(Range range, long asOf) {
    if (estimatesSizes && range.projection() == Projection.Plain.SIZES) {
      return sizes(range.keys());
    }
    var pages = new ArrayList<Page>();
    KeyRange left = range.keys();
    int wanted = range.limit() == 0 ? Integer.MAX_VALUE : range.limit();
    List<ShardMap.Shard> shards = map.overlapping(range.keys());
    for (ShardMap.Shard shard : range.reverse() ? shards.reversed() : shards) {
      Page page = page(shard, left.intersect(shard.range()), wanted, range.reverse(), asOf);
      pages.add(page);
      wanted -= page.rows().size();
      left = without(left, page.covered(), range.reverse());
      if (page.rest().isPresent() || wanted == 0) {
        break;
      }
    }
    return new RangeResult(pages, left.isEmpty() ? Optional.empty() : Optional.of(left));
  }

  private RangeResult sizes(KeyRange keys) {
    var pieces = new ArrayList<RangeSizes.Piece>();
    for (Key key : within(keys).keySet()) {
      value(key).ifPresent(value -> pieces.add(RangeSizes.Piece.ofRow(key, value.size())));
    }
    // So few pieces make the client divide them again.
    Optional<Reading.Summary> sizes = Optional.of(new RangeSizes(pieces).inPieces(4));
    ShardId shard = map.owner(keys.start()).id();
    var page = new Page(shard, 1, slot, keys, List.of(), Optional.empty(), sizes);
    return new RangeResult(List.of(page), Optional.empty());
  }

  /// When a range was last changed as of a slot, deletions included.
  public Timestamp newest(KeyRange range, long asOf) {
    // Each page of a scan asks this, so streams would dominate the time of large tests.
    Timestamp newest = Timestamp.ZERO;
    for (List<Version> ofKey : within(range).values()) {
      for (int i = ofKey.size() - 1; i >= 0; i--) {
        if (ofKey.get(i).slot() <= asOf) {
          newest = Timestamp.max(newest, ofKey.get(i).ts());
          break;
        }
      }
    }
    return newest;
  }

  /// Commits a transaction unless its reads have changed. A repeated id always gets the first
  /// outcome.
  public Outcome commit(Commit commit, Timestamp now) {
    Outcome known = outcomes.get(commit.txn());
    if (known != null) {
      return known;
    }
    Outcome outcome = decide(commit, now);
    outcomes.put(commit.txn(), outcome);
    return outcome;
  }

  /// Runs a program. A repeated id always gets the first reply.
  public Ended execute(Execute execute, Timestamp now) {
    return executed.computeIfAbsent(execute.txn(), id -> run(execute, now));
  }

  /// Returns a program's result, if it has run.
  Optional<ClientMessage.Executed> executed(TxnId txn) {
    return Optional.ofNullable(executed.get(txn)).flatMap(Ended::executed);
  }

  private Ended run(Execute execute, Timestamp now) {
    if (outcomes.get(execute.txn()) instanceof Outcome.Aborted fenced) {
      return new Ended(execute.id(), execute.txn(), fenced, List.of(), now, Optional.empty());
    }
    Map<Key, Optional<Value>> held = new HashMap<>();
    execute.call().footprint().reads().forEach(key -> held.put(key, value(key)));
    ProgramBatch batch = ProgramBatch.run(List.of(execute.call()), held);
    Timestamp ts = Timestamp.max(Timestamp.max(last, execute.after()).next(), now);
    List<Write> writes = new ArrayList<>();
    batch
        .written()
        .forEach(
            (key, value) ->
                writes.add(
                    value
                        .<Write>map(v -> new Write.Put(key, v))
                        .orElseGet(() -> new Write.Delete(key))));
    apply(writes, ts);
    Outcome outcome = new Outcome.Committed(ts);
    outcomes.put(execute.txn(), outcome);
    List<ShardId> shards =
        execute.call().footprint().keys().stream()
            .map(key -> map.owner(key).id())
            .distinct()
            .sorted()
            .toList();
    var how = new ClientMessage.Executed(batch.ends().getFirst(), 1, 1);
    return new Ended(execute.id(), execute.txn(), outcome, shards, now, Optional.of(how));
  }

  /// Returns a transaction's outcome. An unknown transaction is aborted, so that it cannot commit
  /// later.
  public Outcome fence(TxnId txn) {
    return outcomes.computeIfAbsent(
        txn,
        id -> new Outcome.Aborted(AbortReason.of(AbortReason.Kind.RECOVERED, "nobody knew of it")));
  }

  /// The shards that a commit concerns.
  public List<ShardId> participants(Commit commit) {
    var shards = new TreeSet<ShardId>();
    commit.reads().forEach(read -> shards.add(read.shard()));
    commit.writes().forEach(write -> shards.add(map.owner(write.key()).id()));
    return List.copyOf(shards);
  }

  private Outcome decide(Commit commit, Timestamp now) {
    for (ShardRead read : commit.reads()) {
      Optional<Key> changed = changedSince(read);
      if (changed.isPresent()) {
        return new Outcome.Aborted(
            AbortReason.at(AbortReason.Kind.READ_CONFLICT, changed.get(), ""));
      }
    }
    for (Write write : commit.writes()) {
      if (write instanceof Write.Add add && total(add).isEmpty()) {
        return new Outcome.Aborted(
            AbortReason.at(AbortReason.Kind.INVALID, add.key(), "its value is not a number"));
      }
    }
    Timestamp ts = Timestamp.max(Timestamp.max(last, commit.after()).next(), now);
    apply(commit.writes(), ts);
    return new Outcome.Committed(ts);
  }

  private void apply(List<Write> writes, Timestamp ts) {
    slot++;
    last = Timestamp.max(last, ts);
    slots.put(last, slot);
    for (KeyRange range : Write.deletedRanges(writes)) {
      versions.entrySet().stream()
          .filter(row -> range.contains(row.getKey()))
          .forEach(row -> row.getValue().add(new Version(slot, ts, Optional.empty())));
    }
    for (Write write : Write.ofSingleKeys(writes)) {
      Optional<Value> value =
          switch (write) {
            case Write.Put put -> Optional.of(put.value());
            case Write.Delete delete -> Optional.empty();
            case Write.DeleteRange range -> throw new AssertionError(range);
            case Write.Computed _, Write.Staged _ -> throw new AssertionError(write);
            case Write.Add add -> total(add);
          };
      versions
          .computeIfAbsent(write.key(), key -> new ArrayList<>())
          .add(new Version(slot, ts, value));
    }
  }

  private Optional<Value> total(Write.Add add) {
    Value base = value(add.key()).orElse(Value.number(0));
    return base.asNumber().isPresent()
        ? Optional.of(Value.number(base.asNumber().getAsLong() + add.delta()))
        : Optional.empty();
  }

  private NavigableMap<Key, List<Version>> within(KeyRange range) {
    NavigableMap<Key, List<Version>> rest = versions.tailMap(range.start(), true);
    return range.isEmpty()
        ? new TreeMap<>()
        : range.end().map(end -> rest.headMap(end, false)).orElse(rest);
  }

  private Optional<Key> changedSince(ShardRead read) {
    KeyRange range = read.observed().range();
    return within(range).entrySet().stream()
        .filter(entry -> entry.getValue().getLast().slot() > read.observed().slot())
        .map(java.util.Map.Entry::getKey)
        .findFirst();
  }

  private Page page(ShardMap.Shard shard, KeyRange range, int wanted, boolean reverse, long asOf) {
    Deque<Row> rows = new ArrayDeque<>();
    int most = Math.min(wanted, pageRowsMax);
    Deque<Key> deleted = new ArrayDeque<>();
    for (Key key : (reverse ? within(range).descendingMap() : within(range)).keySet()) {
      if (rows.size() == most || deleted.size() == pageRowsMax) {
        break;
      }
      Optional<Version> version = range.contains(key) ? valueAsOf(key, asOf) : Optional.empty();
      if (version.isPresent() && version.get().value().isPresent()) {
        rows.add(new Row(key, version.get().value().get(), version.get().ts()));
      } else if (version.isPresent() && countsDeletedKeys) {
        deleted.add(key);
      }
    }
    KeyRange covered = range;
    if (rows.size() == most || deleted.size() == pageRowsMax) {
      Key end = rows.size() == most ? rows.getLast().key() : deleted.getLast();
      covered =
          reverse
              ? new KeyRange(end, range.end())
              : new KeyRange(range.start(), Optional.of(end.next()));
    }
    KeyRange rest = without(range, covered, reverse);
    return new Page(
        shard.id(),
        shard.generation(),
        asOf,
        covered,
        List.copyOf(rows),
        rest.isEmpty() ? Optional.empty() : Optional.of(rest));
  }

  private Optional<Version> valueAsOf(Key key, long asOf) {
    return versions.getOrDefault(key, List.of()).reversed().stream()
        .filter(version -> version.slot() <= asOf)
        .findFirst();
  }

  private static KeyRange without(KeyRange range, KeyRange covered, boolean reverse) {
    if (reverse) {
      return new KeyRange(range.start(), Optional.of(covered.start()));
    }
    return covered
        .end()
        .map(end -> new KeyRange(end, range.end()))
        .orElse(KeyRange.of(Key.EMPTY, Key.EMPTY));
  }

  private static ShardMap.Shard shard(int number, KeyRange range) {
    return new ShardMap.Shard(new ShardId(number), range, 1, List.of(new NodeId(1)));
  }
}
