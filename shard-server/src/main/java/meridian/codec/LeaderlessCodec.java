package meridian.codec;

import meridian.commit.LeaderlessMessage;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and decodes `LeaderlessMessage` of `node.proto`.
final class LeaderlessCodec {
  private LeaderlessCodec() {}

  static void write(WireWriter out, LeaderlessMessage message) {
    switch (message) {
      case LeaderlessMessage.Propose m -> out.message(1, m, LeaderlessCodec::propose);
      case LeaderlessMessage.PreAccept m -> out.message(2, m, LeaderlessCodec::preAccept);
      case LeaderlessMessage.PreAcceptReply m -> out.message(3, m, LeaderlessCodec::preAcceptReply);
      case LeaderlessMessage.ReportRequest m -> out.message(4, m, LeaderlessCodec::reportRequest);
      case LeaderlessMessage.VoteReport m -> out.message(5, m, LeaderlessCodec::voteReport);
      case LeaderlessMessage.QuorumRead m -> out.message(6, m, LeaderlessCodec::quorumRead);
      case LeaderlessMessage.Proven m -> out.message(7, m, LeaderlessCodec::proven);
      case LeaderlessMessage.ProposalRefused m ->
          out.message(8, m, LeaderlessCodec::proposalRefused);
      case LeaderlessMessage.QuorumReadReply m ->
          out.message(9, m, LeaderlessCodec::quorumReadReply);
      case LeaderlessMessage.QuorumReadRefused m ->
          out.message(10, m, LeaderlessCodec::quorumReadRefused);
      case LeaderlessMessage.CommitNotice m -> out.message(11, m, LeaderlessCodec::commitNotice);
    }
  }

  static LeaderlessMessage read(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 1 -> in.message(1, LeaderlessCodec::propose);
      case 2 -> in.message(2, LeaderlessCodec::preAccept);
      case 3 -> in.message(3, LeaderlessCodec::preAcceptReply);
      case 4 -> in.message(4, LeaderlessCodec::reportRequest);
      case 5 -> in.message(5, LeaderlessCodec::voteReport);
      case 6 -> in.message(6, LeaderlessCodec::quorumRead);
      case 7 -> in.message(7, LeaderlessCodec::proven);
      case 8 -> in.message(8, LeaderlessCodec::proposalRefused);
      case 9 -> in.message(9, LeaderlessCodec::quorumReadReply);
      case 10 -> in.message(10, LeaderlessCodec::quorumReadRefused);
      case 11 -> in.message(11, LeaderlessCodec::commitNotice);
      default -> throw ModelCodec.unknownCase(in);
    };
  }

  private static void propose(WireWriter out, LeaderlessMessage.Propose m) {
    out.message(1, m.part(), ModelCodec::part);
  }

  private static LeaderlessMessage.Propose propose(WireReader in) throws BadMessage {
    return new LeaderlessMessage.Propose(in.message(1, ModelCodec::part));
  }

  private static void preAccept(WireWriter out, LeaderlessMessage.PreAccept m) {
    out.message(1, m.part(), ModelCodec::part);
    out.message(2, m.period(), LeaderlessRecordCodec::period);
    out.list(3, m.predecessors(), LeaderlessRecordCodec::subject);
  }

  private static LeaderlessMessage.PreAccept preAccept(WireReader in) throws BadMessage {
    return new LeaderlessMessage.PreAccept(
        in.message(1, ModelCodec::part),
        in.message(2, LeaderlessRecordCodec::period),
        in.list(3, LeaderlessRecordCodec::subject));
  }

  private static void preAcceptReply(WireWriter out, LeaderlessMessage.PreAcceptReply m) {
    ModelCodec.shard(out, 1, m.shard());
    out.message(2, m.subject(), LeaderlessRecordCodec::subject);
    out.flag(3, m.hasVoted());
  }

  private static LeaderlessMessage.PreAcceptReply preAcceptReply(WireReader in) throws BadMessage {
    return new LeaderlessMessage.PreAcceptReply(
        ModelCodec.shard(in, 1), in.message(2, LeaderlessRecordCodec::subject), in.flag(3));
  }

  private static void reportRequest(WireWriter out, LeaderlessMessage.ReportRequest m) {
    ModelCodec.shard(out, 1, m.shard());
  }

  private static LeaderlessMessage.ReportRequest reportRequest(WireReader in) throws BadMessage {
    return new LeaderlessMessage.ReportRequest(ModelCodec.shard(in, 1));
  }

  private static void voteReport(WireWriter out, LeaderlessMessage.VoteReport m) {
    ModelCodec.shard(out, 1, m.shard());
    out.message(2, m.ballot(), RecordCodec::ballot);
    out.number(3, m.slot());
    out.list(4, m.votes(), LeaderlessRecordCodec::vote);
  }

  private static LeaderlessMessage.VoteReport voteReport(WireReader in) throws BadMessage {
    return new LeaderlessMessage.VoteReport(
        ModelCodec.shard(in, 1),
        in.message(2, RecordCodec::ballot),
        in.natural(3),
        in.list(4, LeaderlessRecordCodec::vote));
  }

  private static void quorumRead(WireWriter out, LeaderlessMessage.QuorumRead m) {
    ModelCodec.shard(out, 1, m.shard());
    out.number(2, m.generation());
    out.number(3, m.id());
    out.bytes(4, m.key().unsafeBytes());
    out.flag(5, true); // without it, a replica of release 0.5.0 waits for the log
  }

  private static LeaderlessMessage.QuorumRead quorumRead(WireReader in) throws BadMessage {
    return new LeaderlessMessage.QuorumRead(
        ModelCodec.shard(in, 1), in.smallNatural(2), in.number(3), ModelCodec.key(in, 4));
  }

  private static void proven(WireWriter out, LeaderlessMessage.Proven m) {
    ModelCodec.shard(out, 1, m.shard());
    out.message(2, m.subject(), LeaderlessRecordCodec::subject);
  }

  private static LeaderlessMessage.Proven proven(WireReader in) throws BadMessage {
    return new LeaderlessMessage.Proven(
        ModelCodec.shard(in, 1), in.message(2, LeaderlessRecordCodec::subject));
  }

  private static void proposalRefused(WireWriter out, LeaderlessMessage.ProposalRefused m) {
    ModelCodec.shard(out, 1, m.shard());
    out.message(2, m.txn(), ModelCodec::txnId);
    out.flag(3, m.isLeaderless());
  }

  private static LeaderlessMessage.ProposalRefused proposalRefused(WireReader in)
      throws BadMessage {
    return new LeaderlessMessage.ProposalRefused(
        ModelCodec.shard(in, 1), in.message(2, ModelCodec::txnId), in.flag(3));
  }

  private static void quorumReadReply(WireWriter out, LeaderlessMessage.QuorumReadReply m) {
    out.message(1, m.period(), LeaderlessRecordCodec::period);
    out.number(2, m.members());
    out.message(3, m.reply(), CoordinatorCodec::readReply);
    out.flag(4, m.isUnlogged());
  }

  private static LeaderlessMessage.QuorumReadReply quorumReadReply(WireReader in)
      throws BadMessage {
    return new LeaderlessMessage.QuorumReadReply(
        in.message(1, LeaderlessRecordCodec::period),
        in.smallNatural(2),
        in.message(3, CoordinatorCodec::readReply),
        in.flag(4));
  }

  private static void quorumReadRefused(WireWriter out, LeaderlessMessage.QuorumReadRefused m) {
    ModelCodec.shard(out, 1, m.shard());
    out.number(2, m.id());
    out.flag(3, m.isLeaderless());
  }

  private static LeaderlessMessage.QuorumReadRefused quorumReadRefused(WireReader in)
      throws BadMessage {
    return new LeaderlessMessage.QuorumReadRefused(
        ModelCodec.shard(in, 1), in.number(2), in.flag(3));
  }

  private static void commitNotice(WireWriter out, LeaderlessMessage.CommitNotice m) {
    ModelCodec.shard(out, 1, m.shard());
    out.message(2, m.subject(), LeaderlessRecordCodec::subject);
  }

  private static LeaderlessMessage.CommitNotice commitNotice(WireReader in) throws BadMessage {
    return new LeaderlessMessage.CommitNotice(
        ModelCodec.shard(in, 1), in.message(2, LeaderlessRecordCodec::subject));
  }
}
