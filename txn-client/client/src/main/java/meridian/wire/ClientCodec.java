package meridian.wire;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.model.ClusterEpoch;
import meridian.model.Isolation;
import meridian.model.Lane;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.AccessChanged;
import meridian.txn.ClientMessage.ChangeAccess;
import meridian.txn.ClientMessage.Code;
import meridian.txn.ClientMessage.Commit;
import meridian.txn.ClientMessage.CreateProcedure;
import meridian.txn.ClientMessage.Ended;
import meridian.txn.ClientMessage.Execute;
import meridian.txn.ClientMessage.Executed;
import meridian.txn.ClientMessage.FindProcedure;
import meridian.txn.ClientMessage.Hello;
import meridian.txn.ClientMessage.KeepSnapshot;
import meridian.txn.ClientMessage.ListProcedures;
import meridian.txn.ClientMessage.MetadataPage;
import meridian.txn.ClientMessage.ProcedureFound;
import meridian.txn.ClientMessage.ProceduresListed;
import meridian.txn.ClientMessage.RangeResult;
import meridian.txn.ClientMessage.Read;
import meridian.txn.ClientMessage.ReadDone;
import meridian.txn.ClientMessage.ReadMetadata;
import meridian.txn.ClientMessage.Refused;
import meridian.txn.ClientMessage.RemoveProcedure;
import meridian.txn.ClientMessage.Resolve;
import meridian.txn.ClientMessage.RestoreMetadata;
import meridian.txn.ClientMessage.ShardRead;
import meridian.txn.ClientMessage.Welcome;
import meridian.txn.Crossing;

/// Encodes and decodes the messages of `client.proto`.
public final class ClientCodec {
  private static final Code[] CODES = Code.values();

  /// The flags of a Welcome without which a client of release 0.5.0 withholds some requests.
  private static final List<Integer> CAPABILITIES = List.of(6, 7, 8, 9, 12, 13);

  private ClientCodec() {}

  public static byte[] encode(ClientMessage message) {
    WireWriter out = new WireWriter();
    write(out, message);
    return out.toByteArray();
  }

  public static ClientMessage decode(byte[] bytes) throws BadMessage {
    return WireReader.readAll(bytes, ClientCodec::read);
  }

  /// Writes the fields of a `ClientMessage`.
  public static void write(WireWriter out, ClientMessage message) {
    switch (message) {
      case Hello hello -> out.message(1, hello, ClientCodec::hello);
      case Read read -> out.message(2, read, ClientCodec::readRequest);
      case Commit commit -> out.message(3, commit, ClientCodec::commit);
      case Resolve resolve -> out.message(4, resolve, ClientCodec::resolve);
      case KeepSnapshot keep -> out.message(9, keep, ClientCodec::keepSnapshot);
      case Execute execute -> out.message(10, execute, ClientCodec::execute);
      case FindProcedure find -> out.message(11, find, ProcedureCodec::find);
      case ListProcedures list -> out.message(12, list, ProcedureCodec::list);
      case CreateProcedure create -> out.message(13, create, ProcedureCodec::create);
      case RemoveProcedure remove -> out.message(14, remove, ProcedureCodec::remove);
      case ProcedureFound found -> out.message(15, found, ProcedureCodec::found);
      case ProceduresListed listed -> out.message(16, listed, ProcedureCodec::listed);
      case ChangeAccess change -> out.message(17, change, AccessCodec::request);
      case AccessChanged changed -> out.message(18, changed, AccessCodec::reply);
      case ReadMetadata read -> out.message(19, read, MetadataCodec::read);
      case RestoreMetadata restore -> out.message(20, restore, MetadataCodec::restore);
      case MetadataPage page -> out.message(21, page, MetadataCodec::page);
      case ClientMessage.FeedRequest feed -> out.message(40, feed, FeedCodec::request);
      case ClientMessage.FeedReply feed -> out.message(41, feed, FeedCodec::reply);
      case ClientMessage.Poll poll -> out.message(30, poll, WatchCodec::poll);
      case ClientMessage.Changes changes -> out.message(31, changes, WatchCodec::changes);
      case ClientMessage.KeepTurns keep -> out.message(32, keep, ClientCodec::keepTurns);
      case ClientMessage.Queued queued -> out.message(33, queued, ClientCodec::queued);
      case ClientMessage.Locate m -> out.message(50, m, StageCallCodec::locate);
      case ClientMessage.Located m -> out.message(51, m, StageCallCodec::located);
      case ClientMessage.ToStage m -> out.message(52, m, StageCallCodec::toStage);
      case ClientMessage.FromStage m -> out.message(53, m, StageCallCodec::fromStage);
      case ClientMessage.AskTickets m -> out.message(60, m.id(), (ask, id) -> ask.number(1, id));
      case ClientMessage.Tickets m -> out.message(61, m, EtcdCodec::tickets);
      case ClientMessage.EtcdRequest m -> out.message(62, m, EtcdCodec::request);
      case ClientMessage.EtcdReply m -> out.message(63, m, EtcdCodec::reply);
      case Welcome welcome -> out.message(5, welcome, ClientCodec::welcome);
      case ReadDone done -> out.message(6, done, ClientCodec::readDone);
      case Ended ended -> out.message(7, ended, ClientCodec::ended);
      case Refused refused -> out.message(8, refused, ClientCodec::refused);
    }
  }

  /// Reads the fields of a `ClientMessage`.
  public static ClientMessage read(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 1 -> in.message(1, ClientCodec::hello);
      case 2 -> in.message(2, ClientCodec::readRequest);
      case 3 -> in.message(3, ClientCodec::commit);
      case 4 -> in.message(4, ClientCodec::resolve);
      case 5 -> in.message(5, ClientCodec::welcome);
      case 6 -> in.message(6, ClientCodec::readDone);
      case 7 -> in.message(7, ClientCodec::ended);
      case 8 -> in.message(8, ClientCodec::refused);
      case 9 -> in.message(9, ClientCodec::keepSnapshot);
      case 10 -> in.message(10, ClientCodec::execute);
      case 11 -> in.message(11, ProcedureCodec::find);
      case 12 -> in.message(12, ProcedureCodec::list);
      case 13 -> in.message(13, ProcedureCodec::create);
      case 14 -> in.message(14, ProcedureCodec::remove);
      case 15 -> in.message(15, ProcedureCodec::found);
      case 16 -> in.message(16, ProcedureCodec::listed);
      case 17 -> in.message(17, AccessCodec::request);
      case 18 -> in.message(18, AccessCodec::reply);
      case 19 -> in.message(19, MetadataCodec::read);
      case 20 -> in.message(20, MetadataCodec::restore);
      case 21 -> in.message(21, MetadataCodec::page);
      case 40 -> in.message(40, FeedCodec::request);
      case 41 -> in.message(41, FeedCodec::reply);
      case 30 -> in.message(30, WatchCodec::poll);
      case 31 -> in.message(31, WatchCodec::changes);
      case 32 -> in.message(32, ClientCodec::keepTurns);
      case 33 -> in.message(33, ClientCodec::queued);
      case 50 -> in.message(50, StageCallCodec::locate);
      case 51 -> in.message(51, StageCallCodec::located);
      case 52 -> in.message(52, StageCallCodec::toStage);
      case 53 -> in.message(53, StageCallCodec::fromStage);
      case 60 -> in.message(60, ask -> new ClientMessage.AskTickets(ask.number(1)));
      case 61 -> in.message(61, EtcdCodec::tickets);
      case 62 -> in.message(62, EtcdCodec::request);
      case 63 -> in.message(63, EtcdCodec::reply);
      default -> throw ModelCodec.unknownCase(in);
    };
  }

  private static void hello(WireWriter out, Hello hello) {
    out.number(1, hello.id());
  }

  private static Hello hello(WireReader in) throws BadMessage {
    return new Hello(in.number(1));
  }

  private static void readRequest(WireWriter out, Read read) {
    out.number(1, read.id());
    out.list(2, read.ranges(), ModelCodec::readRange);
    ModelCodec.mode(out, 3, read.mode());
    out.number(4, read.timeoutMicros());
    ModelCodec.ts(out, 5, read.at());
    out.flag(6, read.allowsStale());
    out.optional(7, read.claim(), TurnCodec::claim);
    out.flag(8, read.needsProof());
  }

  private static Read readRequest(WireReader in) throws BadMessage {
    return new Read(
        in.number(1),
        in.list(2, ModelCodec::readRange),
        ModelCodec.mode(in, 3),
        in.number(4),
        ModelCodec.ts(in, 5),
        in.flag(6),
        in.optional(7, TurnCodec::claim),
        in.flag(8));
  }

  private static void keepTurns(WireWriter out, ClientMessage.KeepTurns keep) {
    out.number(1, keep.id());
    out.message(2, keep.renewal(), TurnCodec::renewal);
  }

  private static ClientMessage.KeepTurns keepTurns(WireReader in) throws BadMessage {
    return new ClientMessage.KeepTurns(in.number(1), in.message(2, TurnCodec::renewal));
  }

  private static void queued(WireWriter out, ClientMessage.Queued queued) {
    out.number(1, queued.id());
    out.message(2, queued.waiting(), TurnCodec::queued);
  }

  private static ClientMessage.Queued queued(WireReader in) throws BadMessage {
    return new ClientMessage.Queued(in.number(1), in.message(2, TurnCodec::queued));
  }

  private static void commit(WireWriter out, Commit commit) {
    out.number(1, commit.id());
    out.message(2, commit.txn(), ModelCodec::txnId);
    out.list(3, commit.reads(), ClientCodec::shardRead);
    WriteBlockCodec.writes(out, 4, commit.writes());
    ModelCodec.ts(out, 5, commit.after());
    out.number(6, commit.timeoutMicros());
    ModelCodec.isolation(out, 7, commit.isolation());
    ModelCodec.ts(out, 8, commit.snapshot());
    ModelCodec.lane(out, 9, commit.lane());
    commit.snapshotEpochId().ifPresent(id -> out.fixedAlways(15, id));
  }

  private static Commit commit(WireReader in) throws BadMessage {
    long id = in.number(1);
    TxnId txn = in.message(2, ModelCodec::txnId);
    List<ShardRead> reads = in.list(3, ClientCodec::shardRead);
    List<Write> writes = WriteBlockCodec.writes(in, 4);
    Timestamp after = ModelCodec.ts(in, 5);
    long timeoutMicros = in.number(6);
    Isolation isolation = ModelCodec.isolation(in, 7);
    Timestamp snapshot = ModelCodec.ts(in, 8);
    Optional<Lane> lane = ModelCodec.lane(in, 9);
    Optional<Long> epochId = in.has(15) ? Optional.of(in.fixed(15)) : Optional.empty();
    return new Commit(
        id, txn, reads, writes, after, timeoutMicros, isolation, snapshot, epochId, lane);
  }

  private static void shardRead(WireWriter out, ShardRead read) {
    ModelCodec.shard(out, 1, read.shard());
    out.number(2, read.generation());
    out.message(3, read.observed(), ModelCodec::observed);
  }

  private static ShardRead shardRead(WireReader in) throws BadMessage {
    return new ShardRead(
        ModelCodec.shard(in, 1), in.smallNatural(2), in.message(3, ModelCodec::observed));
  }

  private static void resolve(WireWriter out, Resolve resolve) {
    out.number(1, resolve.id());
    out.message(2, resolve.token(), ModelCodec::token);
    out.number(3, resolve.timeoutMicros());
  }

  private static Resolve resolve(WireReader in) throws BadMessage {
    return new Resolve(in.number(1), in.message(2, ModelCodec::token), in.number(3));
  }

  public static void execute(WireWriter out, Execute execute) {
    out.number(1, execute.id());
    out.message(2, execute.txn(), ModelCodec::txnId);
    out.bytes(3, ProgramCodec.encode(execute.call()).unsafeBytes());
    ModelCodec.ts(out, 4, execute.after());
    out.number(5, execute.timeoutMicros());
  }

  public static Execute execute(WireReader in) throws BadMessage {
    return new Execute(
        in.number(1),
        in.message(2, ModelCodec::txnId),
        ProgramCodec.decode(Value.wrap(in.bytes(3, Limits.PROGRAM_BYTES_MAX, "a program"))),
        ModelCodec.ts(in, 4),
        in.number(5));
  }

  private static void keepSnapshot(WireWriter out, KeepSnapshot keep) {
    out.number(1, keep.id());
    ModelCodec.ts(out, 2, keep.at());
  }

  private static KeepSnapshot keepSnapshot(WireReader in) throws BadMessage {
    return new KeepSnapshot(in.number(1), ModelCodec.ts(in, 2));
  }

  private static void welcome(WireWriter out, Welcome welcome) {
    out.number(1, welcome.id());
    ModelCodec.ts(out, 2, welcome.clock());
    out.text(3, welcome.region().name());
    out.number(4, welcome.mapEpoch());
    out.flag(5, welcome.runsPrograms());
    CAPABILITIES.forEach(field -> out.flag(field, true));
    out.text(14, welcome.user());
    out.flag(15, welcome.isLearner());
    out.optional(20, welcome.hints(), HintsCodec::write);
    out.number(21, welcome.organization());
    out.flag(30, welcome.knowsTurns());
    out.fixed(31, welcome.epoch().cluster());
    out.number(32, welcome.epoch().number());
    out.fixed(33, welcome.epoch().id());
    out.flag(34, welcome.isCutOff());
    out.number(35, welcome.clusterVersion());
  }

  private static Welcome welcome(WireReader in) throws BadMessage {
    long id = in.number(1);
    Timestamp clock = ModelCodec.ts(in, 2);
    var region = new RegionId(in.text(3));
    long mapEpoch = in.natural(4);
    boolean runsPrograms = in.flag(5);
    for (int field : CAPABILITIES) {
      if (!in.flag(field)) {
        throw new BadMessage(
            "the server's release is too old for this client: upgrade the cluster first");
      }
    }
    return new Welcome(
        id,
        clock,
        region,
        mapEpoch,
        runsPrograms,
        in.text(14),
        in.flag(15),
        in.optional(20, HintsCodec::read),
        in.smallNatural(21),
        in.flag(30),
        new ClusterEpoch(in.fixed(31), in.smallNatural(32), in.fixed(33)),
        in.flag(34),
        in.smallNatural(35));
  }

  private static void readDone(WireWriter out, ReadDone done) {
    out.number(1, done.id());
    out.list(2, done.results(), ClientCodec::rangeResult);
    out.flag(3, done.strong());
    ModelCodec.ts(out, 4, done.clock());
    ModelCodec.ts(out, 5, done.at());
    ModelCodec.ts(out, 6, done.revealed());
    out.flag(7, done.isQuiet());
    TurnCodec.answer(out, 8, done.turns());
    out.fixed(15, done.epochId());
    out.optional(16, done.crossing(), ClientCodec::crossing);
    done.mapEpoch().ifPresent(epoch -> out.numberAlways(17, epoch));
  }

  private static ReadDone readDone(WireReader in) throws BadMessage {
    return new ReadDone(
        in.number(1),
        in.list(2, ClientCodec::rangeResult),
        in.flag(3),
        ModelCodec.ts(in, 4),
        ModelCodec.ts(in, 5),
        ModelCodec.ts(in, 6),
        in.flag(7),
        TurnCodec.answer(in, 8),
        in.fixed(15),
        in.optional(16, ClientCodec::crossing),
        in.has(17) ? OptionalLong.of(in.number(17)) : OptionalLong.empty());
  }

  private static void crossing(WireWriter out, Crossing crossing) {
    out.number(1, crossing.trips());
    out.bytes(2, crossing.key().unsafeBytes());
    out.number(3, crossing.micros());
  }

  private static Crossing crossing(WireReader in) throws BadMessage {
    return new Crossing(in.smallNatural(1), ModelCodec.key(in, 2), in.natural(3));
  }

  private static void rangeResult(WireWriter out, RangeResult result) {
    out.list(1, result.pages(), ModelCodec::page);
    out.optional(2, result.rest(), ModelCodec::range);
  }

  private static RangeResult rangeResult(WireReader in) throws BadMessage {
    return new RangeResult(in.list(1, ModelCodec::page), in.optional(2, ModelCodec::range));
  }

  public static void ended(WireWriter out, Ended ended) {
    out.number(1, ended.id());
    out.message(2, ended.txn(), ModelCodec::txnId);
    out.message(3, ended.outcome(), ModelCodec::outcome);
    ModelCodec.shards(out, 4, ended.participants());
    ModelCodec.ts(out, 5, ended.clock());
    out.optional(6, ended.executed(), ClientCodec::executed);
    out.fixed(15, ended.epochId());
    out.optional(16, ended.crossing(), ClientCodec::crossing);
  }

  public static Ended ended(WireReader in) throws BadMessage {
    return new Ended(
        in.number(1),
        in.message(2, ModelCodec::txnId),
        in.message(3, ModelCodec::outcome),
        ModelCodec.shards(in, 4),
        ModelCodec.ts(in, 5),
        in.optional(6, ClientCodec::executed),
        in.fixed(15),
        in.optional(16, ClientCodec::crossing));
  }

  private static void executed(WireWriter out, Executed executed) {
    out.message(1, executed.end(), ProgramCodec::end);
    out.number(2, executed.attempts());
    out.number(3, executed.batch());
    out.number(4, executed.sequencer().number());
    out.flag(5, executed.isFinal());
  }

  private static Executed executed(WireReader in) throws BadMessage {
    return new Executed(
        in.message(1, ProgramCodec::end),
        in.smallNatural(2),
        in.smallNatural(3),
        new NodeId(in.number(4)),
        in.flag(5));
  }

  private static void refused(WireWriter out, Refused refused) {
    out.number(1, refused.id());
    out.choice(2, refused.code());
    out.text(3, refused.message());
    out.number(4, refused.retryAfterMicros());
    ModelCodec.ts(out, 5, refused.clock());
    out.choice(6, refused.reason());
    out.message(7, refused.detail(), RefusalDetailCodec::write);
  }

  private static Refused refused(WireReader in) throws BadMessage {
    long id = in.number(1);
    ClientMessage.Code code = in.choice(2, CODES);
    String message = in.text(3);
    return new Refused(
        id,
        code,
        message,
        in.number(4),
        ModelCodec.ts(in, 5),
        ModelCodec.errorReason(in, 6).orElseGet(code::defaultReason),
        in.optional(7, RefusalDetailCodec::read)
            .orElseGet(() -> PreviousReleaseRefusals.detailOf(message)));
  }
}
