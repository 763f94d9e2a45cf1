package meridian.codec;

import static meridian.wire.ModelCodec.node;
import static meridian.wire.ModelCodec.shard;
import static meridian.wire.ModelCodec.shards;
import static meridian.wire.ModelCodec.ts;
import static meridian.wire.ModelCodec.unknownCase;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.CopyKeys;
import meridian.commit.ParticipantMessage.Decided;
import meridian.commit.ParticipantMessage.KeepPast;
import meridian.commit.ParticipantMessage.KeysMigrated;
import meridian.commit.ParticipantMessage.LoadReport;
import meridian.commit.ParticipantMessage.MapRequest;
import meridian.commit.ParticipantMessage.PinLeader;
import meridian.commit.ParticipantMessage.PrepareTxn;
import meridian.commit.ParticipantMessage.QueryOrFence;
import meridian.commit.ParticipantMessage.ReadRequest;
import meridian.commit.ParticipantMessage.Resolved;
import meridian.commit.ParticipantMessage.StatusReport;
import meridian.commit.ParticipantMessage.TargetReply;
import meridian.commit.ParticipantMessage.WhoLeads;
import meridian.commit.Participants;
import meridian.commit.TxnStatus;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.ProgramCodec;
import meridian.wire.TurnCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and decodes the messages to participants, as cases of `NodeMessage`.
final class ParticipantCodec {
  private ParticipantCodec() {}

  static void write(WireWriter out, ParticipantMessage message) {
    switch (message) {
      case PrepareTxn prepare -> out.message(3, prepare, ParticipantCodec::prepareTxn);
      case Decided decided -> out.message(5, decided, ParticipantCodec::decided);
      case ReadRequest request -> out.message(6, request, ParticipantCodec::readRequest);
      case Resolved resolved -> out.message(8, resolved, ParticipantCodec::resolved);
      case QueryOrFence query -> out.message(40, query, ParticipantCodec::queryOrFence);
      case StatusReport report -> out.message(41, report, ParticipantCodec::statusReport);
      case MapRequest request -> out.message(42, request, ParticipantCodec::mapRequest);
      case WhoLeads question -> out.message(43, question, ParticipantCodec::whoLeads);
      case LoadReport report -> out.message(44, report, ParticipantCodec::loadReport);
      case PinLeader pin -> out.message(45, pin, ParticipantCodec::pinLeader);
      case ParticipantMessage.ChangesRequest m -> out.message(70, m, ChangesCodec::request);
      case ParticipantMessage.CloseWanted m -> out.message(71, m, ChangesCodec::closeWanted);
      case KeepPast keep -> out.message(46, keep, ParticipantCodec::keepPast);
      case ParticipantMessage.RenewTurns m -> out.message(75, m, ParticipantCodec::renewTurns);
      case CopyKeys copy -> out.message(47, copy, MigrationCodec::copyKeys);
      case ParticipantMessage.ToStage m -> out.message(150, m, StageMessageCodec::toStage);
      case ParticipantMessage.AttachKeys m -> out.message(77, m, MigrationCodec::attachKeys);
      case ParticipantMessage.ParcelStored m -> out.message(78, m, MigrationCodec::parcelStored);
      case ParticipantMessage.KeysCopied m -> out.message(79, m, MigrationCodec::keysCopied);
      case KeysMigrated ceded -> out.message(48, ceded, MigrationCodec::keysMigrated);
      case TargetReply reply -> out.message(49, reply, MigrationCodec::targetReply);
    }
  }

  static ParticipantMessage read(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 3 -> in.message(3, ParticipantCodec::prepareTxn);
      case 5 -> in.message(5, ParticipantCodec::decided);
      case 6 -> in.message(6, ParticipantCodec::readRequest);
      case 8 -> in.message(8, ParticipantCodec::resolved);
      case 40 -> in.message(40, ParticipantCodec::queryOrFence);
      case 41 -> in.message(41, ParticipantCodec::statusReport);
      case 42 -> in.message(42, ParticipantCodec::mapRequest);
      case 43 -> in.message(43, ParticipantCodec::whoLeads);
      case 44 -> in.message(44, ParticipantCodec::loadReport);
      case 45 -> in.message(45, ParticipantCodec::pinLeader);
      case 46 -> in.message(46, ParticipantCodec::keepPast);
      case 47 -> in.message(47, MigrationCodec::copyKeys);
      case 48 -> in.message(48, MigrationCodec::keysMigrated);
      case 49 -> in.message(49, MigrationCodec::targetReply);
      case 77 -> in.message(77, MigrationCodec::attachKeys);
      case 78 -> in.message(78, MigrationCodec::parcelStored);
      case 79 -> in.message(79, MigrationCodec::keysCopied);
      case 70 -> in.message(70, ChangesCodec::request);
      case 71 -> in.message(71, ChangesCodec::closeWanted);
      case 75 -> in.message(75, ParticipantCodec::renewTurns);
      case 150 -> in.message(150, StageMessageCodec::toStage);
      default -> throw unknownCase(in);
    };
  }

  private static void prepareTxn(WireWriter out, PrepareTxn prepare) {
    out.message(1, prepare.part(), ModelCodec::part);
    out.flag(2, prepare.fast());
  }

  private static PrepareTxn prepareTxn(WireReader in) throws BadMessage {
    return new PrepareTxn(in.message(1, ModelCodec::part), in.flag(2));
  }

  private static void decided(WireWriter out, Decided decided) {
    shard(out, 1, decided.shard());
    out.message(2, decided.txn(), ModelCodec::txnId);
    out.message(3, decided.decision(), RecordCodec::decision);
  }

  private static Decided decided(WireReader in) throws BadMessage {
    return new Decided(
        shard(in, 1), in.message(2, ModelCodec::txnId), in.message(3, RecordCodec::decision));
  }

  private static void readRequest(WireWriter out, ReadRequest request) {
    shard(out, 1, request.shard());
    out.number(2, request.generation());
    out.number(3, request.id());
    out.list(4, request.ranges(), ModelCodec::readRange);
    ModelCodec.mode(out, 5, request.mode());
    ts(out, 6, request.at());
    out.flag(7, request.witnessed());
    out.optional(8, request.claim(), TurnCodec::claim);
    out.flag(9, request.needsProof());
    out.flag(20, request.isGroup());
  }

  private static ReadRequest readRequest(WireReader in) throws BadMessage {
    return new ReadRequest(
        shard(in, 1),
        in.smallNatural(2),
        in.number(3),
        in.list(4, ModelCodec::readRange),
        ModelCodec.mode(in, 5),
        ts(in, 6),
        in.flag(7),
        in.optional(8, TurnCodec::claim),
        in.flag(9),
        in.flag(20));
  }

  private static void renewTurns(WireWriter out, ParticipantMessage.RenewTurns renew) {
    shard(out, 1, renew.shard());
    out.message(2, renew.renewal(), TurnCodec::renewal);
  }

  private static ParticipantMessage.RenewTurns renewTurns(WireReader in) throws BadMessage {
    return new ParticipantMessage.RenewTurns(shard(in, 1), in.message(2, TurnCodec::renewal));
  }

  private static void keepPast(WireWriter out, KeepPast keep) {
    shard(out, 1, keep.shard());
    ts(out, 2, keep.at());
  }

  private static KeepPast keepPast(WireReader in) throws BadMessage {
    return new KeepPast(shard(in, 1), ts(in, 2));
  }

  private static void whoLeads(WireWriter out, WhoLeads question) {
    shard(out, 1, question.shard());
    out.number(2, question.id());
  }

  private static WhoLeads whoLeads(WireReader in) throws BadMessage {
    return new WhoLeads(shard(in, 1), in.number(2));
  }

  private static void loadReport(WireWriter out, LoadReport report) {
    shard(out, 1, report.shard());
    out.number(2, report.requests());
    out.list(3, List.copyOf(report.roundTripMicros().entrySet()), ParticipantCodec::roundTrip);
  }

  private static LoadReport loadReport(WireReader in) throws BadMessage {
    ShardId shard = shard(in, 1);
    long requests = in.natural(2);
    SortedMap<NodeId, Long> roundTrips = new TreeMap<>();
    for (Map.Entry<NodeId, Long> entry : in.list(3, ParticipantCodec::roundTrip)) {
      roundTrips.put(entry.getKey(), entry.getValue());
    }
    return new LoadReport(shard, requests, roundTrips);
  }

  private static void roundTrip(WireWriter out, Map.Entry<NodeId, Long> entry) {
    node(out, 1, entry.getKey());
    out.number(2, entry.getValue());
  }

  private static Map.Entry<NodeId, Long> roundTrip(WireReader in) throws BadMessage {
    return Map.entry(node(in, 1), in.natural(2));
  }

  private static void pinLeader(WireWriter out, PinLeader pin) {
    shard(out, 1, pin.shard());
    node(out, 2, pin.leader());
  }

  private static PinLeader pinLeader(WireReader in) throws BadMessage {
    return new PinLeader(shard(in, 1), node(in, 2));
  }

  private static void resolved(WireWriter out, Resolved resolved) {
    shard(out, 1, resolved.shard());
    shard(out, 2, resolved.from());
    ts(out, 3, resolved.through());
    ts(out, 4, resolved.closed());
  }

  private static Resolved resolved(WireReader in) throws BadMessage {
    return new Resolved(shard(in, 1), shard(in, 2), ts(in, 3), ts(in, 4));
  }

  private static void queryOrFence(WireWriter out, QueryOrFence query) {
    shard(out, 1, query.shard());
    out.message(2, query.txn(), ModelCodec::txnId);
    shards(out, 3, query.participants());
    out.signed(4, query.asker().number());
    out.number(5, query.migrations());
    out.optional(6, query.lastMigration(), ModelCodec::migration);
  }

  private static QueryOrFence queryOrFence(WireReader in) throws BadMessage {
    ShardId shard = shard(in, 1);
    TxnId txn = in.message(2, ModelCodec::txnId);
    List<ShardId> participants = shards(in, 3);
    long asker = in.signed(4);
    if (asker < -1 || asker > Integer.MAX_VALUE) {
      throw new BadMessage("invalid shard number: " + asker).inField(4);
    }
    return new QueryOrFence(
        shard,
        txn,
        participants,
        new ShardId((int) asker),
        in.smallNatural(5),
        in.optional(6, ModelCodec::migration));
  }

  private static void statusReport(WireWriter out, StatusReport report) {
    shard(out, 1, report.shard());
    shard(out, 2, report.from());
    out.message(3, report.txn(), ModelCodec::txnId);
    out.message(4, report.status(), ParticipantCodec::status);
  }

  private static StatusReport statusReport(WireReader in) throws BadMessage {
    return new StatusReport(
        shard(in, 1),
        shard(in, 2),
        in.message(3, ModelCodec::txnId),
        in.message(4, ParticipantCodec::status));
  }

  static void status(WireWriter out, TxnStatus status) {
    switch (status) {
      case TxnStatus.Prepared prepared -> prepared(out, prepared);
      case TxnStatus.Settled settled -> out.message(2, settled.decision(), RecordCodec::decision);
      case TxnStatus.Forgotten forgotten -> out.flag(3, true);
    }
  }

  static TxnStatus status(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 1 -> withInitialShards(in, new TxnStatus.Prepared(ts(in, 1)));
      case 2 -> new TxnStatus.Settled(in.message(2, RecordCodec::decision));
      case 3 -> ModelCodec.present(in, 3, new TxnStatus.Forgotten());
      case 4 -> withInitialShards(in, in.message(4, ParticipantCodec::preparedWith));
      default -> throw unknownCase(in);
    };
  }

  /// Encodes a prepared status. If every participant is one of the cluster's initial shards, the
  /// participant list goes in field 5, and otherwise in field 3 of the nested message. The choice
  /// of the field thus encodes `areInitial`.
  private static void prepared(WireWriter out, TxnStatus.Prepared prepared) {
    Participants division = prepared.division();
    if (prepared.inputs().isEmpty() && division.areInitial()) {
      out.fixedAlways(1, prepared.ts().packed());
    } else {
      out.message(4, prepared, ParticipantCodec::preparedWith);
    }
    shards(out, 5, division.areInitial() ? division.shards() : List.of());
  }

  private static TxnStatus.Prepared withInitialShards(WireReader in, TxnStatus.Prepared read)
      throws BadMessage {
    return read.division().areInitial()
        ? new TxnStatus.Prepared(read.ts(), read.inputs(), new Participants(shards(in, 5), true))
        : read;
  }

  private static void preparedWith(WireWriter out, TxnStatus.Prepared prepared) {
    ts(out, 1, prepared.ts());
    ProgramCodec.inputs(out, 2, prepared.inputs());
    shards(out, 3, prepared.division().areInitial() ? List.of() : prepared.division().shards());
  }

  private static TxnStatus.Prepared preparedWith(WireReader in) throws BadMessage {
    return new TxnStatus.Prepared(
        ts(in, 1), ProgramCodec.inputs(in, 2), new Participants(shards(in, 3), false));
  }

  private static void mapRequest(WireWriter out, MapRequest request) {
    shard(out, 1, request.shard());
    out.number(2, request.id());
  }

  private static MapRequest mapRequest(WireReader in) throws BadMessage {
    return new MapRequest(shard(in, 1), in.number(2));
  }
}
