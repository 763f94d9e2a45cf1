package meridian.codec;

import static meridian.wire.ModelCodec.node;
import static meridian.wire.ModelCodec.nodes;
import static meridian.wire.ModelCodec.shard;
import static meridian.wire.ModelCodec.shards;
import static meridian.wire.ModelCodec.ts;
import static meridian.wire.ModelCodec.unknownCase;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.entry.LeaderlessVote;
import meridian.entry.LogEntry;
import meridian.entry.Parcel;
import meridian.entry.Tentative;
import meridian.model.HiddenKeys;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.wire.BadMessage;
import meridian.wire.LifetimeCodec;
import meridian.wire.ModelCodec;
import meridian.wire.ProgramCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and decodes the records of `record.proto`, for stores and for the messages that carry
/// them. Thread-safe.
public final class RecordCodec {
  private static final EncodedEntryCache ENTRIES = new EncodedEntryCache();

  /// One reusable writer per thread: records are small and numerous, and calls never nest.
  private static final ThreadLocal<WireWriter> WRITERS = ThreadLocal.withInitial(WireWriter::new);

  private RecordCodec() {}

  /// Returns the encoded entry. The array may be shared, so the caller must not modify it.
  public static byte[] encode(LogEntry entry) {
    byte[] known = ENTRIES.find(entry);
    if (known != null) {
      return known;
    }
    byte[] bytes = encode(entry, RecordCodec::entryFields);
    ENTRIES.remember(entry, bytes);
    return bytes;
  }

  public static LogEntry decodeEntry(byte[] bytes) throws BadMessage {
    return WireReader.readAll(bytes, RecordCodec::entryFields);
  }

  public static byte[] encode(Tentative tentative) {
    return encode(tentative, RecordCodec::tentative);
  }

  public static Tentative decodeTentative(byte[] bytes) throws BadMessage {
    return WireReader.readAll(bytes, RecordCodec::tentative);
  }

  public static byte[] encode(ShardMetadata tables) {
    return encode(tables, RecordCodec::tables);
  }

  /// Decodes stored shard metadata. The limit on the number of elements in a message is not applied
  /// here: this release bounds the metadata's size (rule M8), but an earlier one may have stored
  /// more.
  public static ShardMetadata decodeTables(byte[] bytes) throws BadMessage {
    return WireReader.readStored(bytes, RecordCodec::tables);
  }

  public static byte[] encode(TxnRecord txnRecord) {
    return encode(txnRecord, RecordCodec::txnRecord);
  }

  public static TxnRecord decodeTxnRecord(byte[] bytes) throws BadMessage {
    return WireReader.readAll(bytes, RecordCodec::txnRecord);
  }

  public static byte[] encode(Version version) {
    return encode(version, RecordCodec::version);
  }

  public static Version decodeVersion(byte[] bytes) throws BadMessage {
    return WireReader.readAll(bytes, RecordCodec::version);
  }

  private static <T> byte[] encode(T thing, WireWriter.Body<T> body) {
    WireWriter out = WRITERS.get();
    out.reset();
    body.write(out, thing);
    return out.toByteArray();
  }

  static void entries(WireWriter out, int field, List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      if (entry.sizeBytes() > EncodedEntryCache.SIZE_KEPT_MAX) {
        out.message(field, entry, RecordCodec::entryFields);
      } else {
        out.bytesAlways(field, encode(entry));
      }
    }
  }

  /// Decodes an entry within a message, and caches its bytes because most entries are stored next.
  static LogEntry entry(WireReader in) throws BadMessage {
    if (in.remaining() > EncodedEntryCache.SIZE_KEPT_MAX) {
      return entryFields(in);
    }
    byte[] bytes = in.rest();
    LogEntry entry = entryFields(in);
    ENTRIES.remember(entry, bytes);
    return entry;
  }

  static void ballot(WireWriter out, Ballot ballot) {
    out.number(1, ballot.round());
    node(out, 2, ballot.leader());
  }

  static Ballot ballot(WireReader in) throws BadMessage {
    return new Ballot(in.natural(1), node(in, 2));
  }

  static void tentative(WireWriter out, Tentative tentative) {
    out.message(1, tentative.tag(), RecordCodec::ballot);
    if (tentative.proposal().isEmpty()) {
      out.message(2, tentative.part(), ModelCodec::part);
    } else {
      out.message(
          3,
          new LeaderlessVote(tentative.part(), tentative.proposal().get()),
          LeaderlessRecordCodec::vote);
    }
  }

  static Tentative tentative(WireReader in) throws BadMessage {
    Ballot tag = in.message(1, RecordCodec::ballot);
    if (in.has(2)) {
      return new Tentative(tag, in.message(2, ModelCodec::part));
    }
    LeaderlessVote vote = in.message(3, LeaderlessRecordCodec::vote);
    return new Tentative(tag, vote.part(), Optional.of(vote.proposal()));
  }

  static Electorate electorate(WireReader in, int field) throws BadMessage {
    return new Electorate(nodes(in, field));
  }

  private static void entryFields(WireWriter out, LogEntry entry) {
    out.number(1, entry.slot());
    out.message(2, entry.origin(), RecordCodec::ballot);
    out.message(3, entry.command(), RecordCodec::command);
  }

  private static LogEntry entryFields(WireReader in) throws BadMessage {
    return new LogEntry(
        in.natural(1), in.message(2, RecordCodec::ballot), in.message(3, RecordCodec::command));
  }

  private static void command(WireWriter out, Command command) {
    switch (command) {
      case Command.Barrier barrier -> out.message(1, barrier, RecordCodec::barrier);
      case Command.Prepare prepare -> out.message(2, prepare, RecordCodec::prepare);
      case Command.Fence fence -> out.message(3, fence, RecordCodec::fence);
      case Command.Decide decide -> out.message(4, decide, RecordCodec::decide);
      case Command.CommitBatch batch
          when Loops.any(batch.members(), member -> !Command.CommitBatch.isPlainCommit(member)) ->
          out.message(40, batch, RecordCodec::commitGroup);
      case Command.CommitBatch batch -> out.message(26, batch, RecordCodec::commitBatch);
      case Command.OnePhase onePhase -> out.message(5, onePhase, RecordCodec::onePhase);
      case Command.ClosedTimestamp limit -> out.fixedAlways(6, limit.limit().packed());
      case Command.Collect collect -> out.message(7, collect, RecordCodec::collect);
      case Command.Configure configure ->
          out.message(8, configure.next(), RecordCodec::configuration);
      case Command.Remap remap -> out.message(9, remap.map(), ModelCodec::shardMap);
      case Command.Import piece -> out.message(10, piece, MigrationCodec::piece);
      case Command.Sweep sweep -> out.message(20, sweep, TombstoneCodec::sweep);
      case Command.Seal seal -> LedgerCodec.write(out, 23, body -> Parcel.writeSeal(seal, body));
      case Command.Attach attach -> LedgerCodec.write(out, 24, attach.parcel()::write);
      case Command.Trim trim -> out.message(25, trim.keys(), ModelCodec::range);
      case Command.OfStage step -> out.message(50, step, StageRecordCodec::command);
      case Command.OfLeaderless step -> out.message(22, step, LeaderlessRecordCodec::command);
      case Command.OfLedger step ->
          LedgerCodec.write(out, 21, body -> LedgerCodec.command(body, step));
    }
  }

  private static Command command(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 1 -> in.message(1, RecordCodec::barrier);
      case 2 -> in.message(2, RecordCodec::prepare);
      case 3 -> in.message(3, RecordCodec::fence);
      case 4 -> in.message(4, RecordCodec::decide);
      case 5 -> in.message(5, RecordCodec::onePhase);
      case 6 -> new Command.ClosedTimestamp(ts(in, 6));
      case 7 -> in.message(7, RecordCodec::collect);
      case 8 -> new Command.Configure(in.message(8, RecordCodec::configuration));
      case 9 -> new Command.Remap(in.message(9, ModelCodec::shardMap));
      case 10 -> in.message(10, MigrationCodec::piece);
      case 20 -> in.message(20, TombstoneCodec::sweep);
      case 21 -> LedgerCodec.read(in, 21, LedgerCodec::command);
      case 22 -> in.message(22, LeaderlessRecordCodec::command);
      case 23 -> LedgerCodec.read(in, 23, Parcel::readSeal);
      case 24 -> new Command.Attach(LedgerCodec.read(in, 24, Parcel::read));
      case 25 -> new Command.Trim(in.message(25, ModelCodec::range));
      case 50 -> in.message(50, StageRecordCodec::command);
      case 26 -> in.message(26, RecordCodec::commitBatch);
      case 40 -> in.message(40, RecordCodec::commitGroup);
      default -> throw unknownCase(in);
    };
  }

  static void configuration(WireWriter out, Configuration configuration) {
    out.number(1, configuration.number());
    nodes(out, 2, configuration.members());
    nodes(out, 3, configuration.before());
  }

  static Configuration configuration(WireReader in) throws BadMessage {
    return new Configuration(in.smallNatural(1), nodes(in, 2), nodes(in, 3));
  }

  private static void barrier(WireWriter out, Command.Barrier barrier) {
    out.message(1, barrier.ballot(), RecordCodec::ballot);
    nodes(out, 2, barrier.electorate().members());
    out.optional(3, barrier.map(), ModelCodec::shardMap);
  }

  private static Command.Barrier barrier(WireReader in) throws BadMessage {
    return new Command.Barrier(
        in.message(1, RecordCodec::ballot),
        electorate(in, 2),
        in.optional(3, ModelCodec::shardMap));
  }

  private static void prepare(WireWriter out, Command.Prepare prepare) {
    out.message(1, prepare.part(), ModelCodec::part);
    ts(out, 2, prepare.ts());
  }

  private static Command.Prepare prepare(WireReader in) throws BadMessage {
    return new Command.Prepare(in.message(1, ModelCodec::part), ts(in, 2));
  }

  private static void fence(WireWriter out, Command.Fence fence) {
    out.message(1, fence.txn(), ModelCodec::txnId);
    shards(out, 2, fence.participants());
    node(out, 3, fence.coordinator());
    out.message(4, fence.reason(), ModelCodec::reason);
  }

  private static Command.Fence fence(WireReader in) throws BadMessage {
    return new Command.Fence(
        in.message(1, ModelCodec::txnId),
        shards(in, 2),
        node(in, 3),
        in.message(4, ModelCodec::reason));
  }

  private static void decide(WireWriter out, Command.Decide decide) {
    out.message(1, decide.txn(), ModelCodec::txnId);
    out.message(2, decide.decision(), RecordCodec::decision);
  }

  private static Command.Decide decide(WireReader in) throws BadMessage {
    return new Command.Decide(
        in.message(1, ModelCodec::txnId), in.message(2, RecordCodec::decision));
  }

  private static void commitBatch(WireWriter out, Command.CommitBatch batch) {
    out.list(1, batch.members(), (to, member) -> decide(to, (Command.Decide) member));
  }

  private static Command.CommitBatch commitBatch(WireReader in) throws BadMessage {
    return batchOf(in.<Command.OfTxn>list(1, RecordCodec::decide));
  }

  private static void commitGroup(WireWriter out, Command.CommitBatch batch) {
    out.list(1, batch.members(), RecordCodec::command);
  }

  private static Command.CommitBatch commitGroup(WireReader in) throws BadMessage {
    return batchOf(in.list(1, RecordCodec::member));
  }

  private static Command.OfTxn member(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 2 -> in.message(2, RecordCodec::prepare);
      case 3 -> in.message(3, RecordCodec::fence);
      case 4 -> in.message(4, RecordCodec::decide);
      case 5 -> in.message(5, RecordCodec::onePhase);
      default -> throw unknownCase(in);
    };
  }

  private static Command.CommitBatch batchOf(List<Command.OfTxn> members) throws BadMessage {
    try {
      return new Command.CommitBatch(members);
    } catch (IllegalArgumentException invalid) {
      throw new BadMessage(String.valueOf(invalid.getMessage()));
    }
  }

  private static void onePhase(WireWriter out, Command.OnePhase onePhase) {
    out.message(1, onePhase.part(), ModelCodec::part);
    ts(out, 2, onePhase.ts());
    ProgramCodec.inputs(out, 3, onePhase.inputs());
  }

  private static Command.OnePhase onePhase(WireReader in) throws BadMessage {
    return new Command.OnePhase(
        in.message(1, ModelCodec::part), ts(in, 2), ProgramCodec.inputs(in, 3));
  }

  private static void collect(WireWriter out, Command.Collect collect) {
    ts(out, 1, collect.watermark());
    resolved(out, 2, collect.resolved());
    out.number(3, collect.horizonSlot());
    ts(out, 4, collect.horizon());
  }

  private static Command.Collect collect(WireReader in) throws BadMessage {
    return new Command.Collect(ts(in, 1), resolved(in, 2), in.natural(3), ts(in, 4));
  }

  private record ResolvedThrough(ShardId shard, Timestamp through) {}

  private static void resolved(WireWriter out, int field, SortedMap<ShardId, Timestamp> resolved) {
    for (var entry : resolved.entrySet()) {
      var one = new ResolvedThrough(entry.getKey(), entry.getValue());
      out.message(field, one, RecordCodec::resolvedThrough);
    }
  }

  private static SortedMap<ShardId, Timestamp> resolved(WireReader in, int field)
      throws BadMessage {
    SortedMap<ShardId, Timestamp> resolved = new TreeMap<>();
    for (ResolvedThrough one : in.list(field, RecordCodec::resolvedThrough)) {
      resolved.put(one.shard(), one.through());
    }
    return resolved;
  }

  private static void resolvedThrough(WireWriter out, ResolvedThrough one) {
    shard(out, 1, one.shard());
    ts(out, 2, one.through());
  }

  private static ResolvedThrough resolvedThrough(WireReader in) throws BadMessage {
    return new ResolvedThrough(shard(in, 1), ts(in, 2));
  }

  static void decision(WireWriter out, Decision decision) {
    switch (decision) {
      case Decision.Commit commit when commit.isPlain() -> out.fixedAlways(1, commit.ts().packed());
      case Decision.Commit commit -> out.message(3, commit, RecordCodec::ran);
      case Decision.Abort abort -> out.message(2, abort.reason(), ModelCodec::reason);
    }
  }

  static Decision decision(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 1 -> new Decision.Commit(ts(in, 1));
      case 2 -> new Decision.Abort(in.message(2, ModelCodec::reason));
      case 3 -> in.message(3, RecordCodec::ran);
      default -> throw unknownCase(in);
    };
  }

  private static void ran(WireWriter out, Decision.Commit commit) {
    ts(out, 1, commit.ts());
    ProgramCodec.inputs(out, 2, commit.inputs());
    out.optional(3, commit.end(), ProgramCodec::end);
  }

  private static Decision.Commit ran(WireReader in) throws BadMessage {
    return new Decision.Commit(
        ts(in, 1), ProgramCodec.inputs(in, 2), in.optional(3, ProgramCodec::end));
  }

  static void txnRecord(WireWriter out, TxnRecord txnRecord) {
    out.message(1, txnRecord.txn(), ModelCodec::txnId);
    shards(out, 2, txnRecord.participants());
    out.message(3, txnRecord.decision(), RecordCodec::decision);
  }

  static TxnRecord txnRecord(WireReader in) throws BadMessage {
    var txn = in.message(1, ModelCodec::txnId);
    List<ShardId> participants = shards(in, 2);
    return new TxnRecord(txn, in.message(3, RecordCodec::decision), participants);
  }

  static void version(WireWriter out, Version version) {
    ts(out, 1, version.ts());
    out.number(2, version.slot());
    if (version.value().isPresent()) {
      LifetimeCodec.value(out, 3, 5, version.value().get(), version.lifetime());
    } else {
      out.flag(4, true);
    }
  }

  static Version version(WireReader in) throws BadMessage {
    Timestamp ts = ts(in, 1);
    long slot = in.natural(2);
    return switch (in.field()) {
      case 3 -> new Version(ts, slot, Optional.of(ModelCodec.value(in, 3)));
      case 4 -> ModelCodec.present(in, 4, new Version(ts, slot, Optional.empty()));
      case 5 ->
          in.message(
              5,
              LifetimeCodec.expiring(
                  (value, lifetime) -> new Version(ts, slot, Optional.of(value), lifetime)));
      default -> throw unknownCase(in);
    };
  }

  static void row(WireWriter out, SnapshotRow row) {
    out.bytes(1, row.key().unsafeBytes());
    out.list(2, row.versions(), RecordCodec::version);
  }

  static SnapshotRow row(WireReader in) throws BadMessage {
    return new SnapshotRow(storedKey(in, 1), in.list(2, RecordCodec::version));
  }

  /// Reads a key of the store, which is longer than others if it is hidden.
  static Key storedKey(WireReader in, int field) throws BadMessage {
    int sizeMax = Limits.KEY_BYTES_MAX + 1;
    Key key = Key.wrap(in.bytes(field, sizeMax + HiddenKeys.PREFIX_BYTES, "a key"));
    if (key.size() > sizeMax && !HiddenKeys.contains(key)) {
      throw new BadMessage("a key of %s bytes, the limit is %s".formatted(key.size(), sizeMax))
          .inField(field);
    }
    return key;
  }

  static void tables(WireWriter out, ShardMetadata tables) {
    out.number(1, tables.slot());
    out.message(2, tables.barrier(), RecordCodec::ballot);
    nodes(out, 3, tables.electorate().members());
    out.list(4, tables.prepared(), RecordCodec::prepared);
    out.list(5, tables.floors(), RecordCodec::floor);
    ts(out, 6, tables.closedTimestamp());
    ts(out, 7, tables.ctsMax());
    ts(out, 8, tables.watermark());
    resolved(out, 9, tables.resolved());
    out.number(10, tables.horizonSlot());
    out.number(11, tables.wholeFromSlot());
    out.optional(12, tables.map(), ModelCodec::shardMap);
    ts(out, 13, tables.horizon());
    new ShardMetadataTrailer(
            tables.origin(),
            tables.hasLifetimes(),
            tables.tombstones(),
            tables.chain(),
            tables.leaderless(),
            tables.attachedSeal(),
            tables.attachedSlot(),
            tables.stages())
        .write(out);
  }

  static ShardMetadata tables(WireReader in) throws BadMessage {
    long slot = in.natural(1);
    Ballot barrier = in.message(2, RecordCodec::ballot);
    var electorate = electorate(in, 3);
    var prepared = in.list(4, RecordCodec::prepared);
    var floors = in.list(5, RecordCodec::floor);
    Timestamp closedTimestamp = ts(in, 6);
    Timestamp ctsMax = ts(in, 7);
    Timestamp watermark = ts(in, 8);
    var resolved = resolved(in, 9);
    long horizonSlot = in.natural(10);
    long wholeFromSlot = in.natural(11);
    var map = in.optional(12, ModelCodec::shardMap);
    Timestamp horizon = ts(in, 13);
    ShardMetadataTrailer end = ShardMetadataTrailer.read(in);
    return new ShardMetadata(
        slot,
        end.origin(),
        barrier,
        electorate,
        prepared,
        floors,
        closedTimestamp,
        ctsMax,
        watermark,
        resolved,
        horizonSlot,
        horizon,
        wholeFromSlot,
        map,
        end.hasLifetimes(),
        end.tombstones(),
        end.attachedSeal(),
        end.attachedSlot(),
        end.chain(),
        end.leaderless(),
        end.stages());
  }

  private static void prepared(WireWriter out, ShardMetadata.Prepared prepared) {
    out.number(1, prepared.slot());
    out.message(2, prepared.part(), ModelCodec::part);
    ts(out, 3, prepared.ts());
  }

  private static ShardMetadata.Prepared prepared(WireReader in) throws BadMessage {
    return new ShardMetadata.Prepared(in.natural(1), in.message(2, ModelCodec::part), ts(in, 3));
  }

  private static void floor(WireWriter out, ShardMetadata.Floor floor) {
    out.message(1, floor.range(), ModelCodec::range);
    ts(out, 2, floor.ts());
  }

  private static ShardMetadata.Floor floor(WireReader in) throws BadMessage {
    return new ShardMetadata.Floor(in.message(1, ModelCodec::range), ts(in, 2));
  }
}
