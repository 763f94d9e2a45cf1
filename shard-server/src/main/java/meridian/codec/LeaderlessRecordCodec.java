package meridian.codec;

import meridian.entry.Command;
import meridian.entry.LeaderlessState;
import meridian.entry.LeaderlessVote;
import meridian.entry.Period;
import meridian.entry.Proposal;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and decodes the records of `record.proto` that only leaderless shards write.
final class LeaderlessRecordCodec {
  private LeaderlessRecordCodec() {}

  static void command(WireWriter out, Command.OfLeaderless command) {
    switch (command) {
      case Command.BeginLeaderless _ -> out.flag(1, true);
      case Command.EndLeaderless _ -> out.flag(2, true);
      case Command.ClaimAll _ -> out.flag(3, true);
      case Command.ClaimTxn claim -> out.message(4, claim, LeaderlessRecordCodec::claimTxn);
      case Command.ClaimPast claim -> out.message(5, claim, LeaderlessRecordCodec::claimPast);
      case Command.ReleaseClaims release -> out.message(6, release.txn(), ModelCodec::txnId);
    }
  }

  static Command.OfLeaderless command(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 1 -> ModelCodec.present(in, 1, new Command.BeginLeaderless());
      case 2 -> ModelCodec.present(in, 2, new Command.EndLeaderless());
      case 3 -> ModelCodec.present(in, 3, new Command.ClaimAll());
      case 4 -> in.message(4, LeaderlessRecordCodec::claimTxn);
      case 5 -> in.message(5, LeaderlessRecordCodec::claimPast);
      case 6 -> new Command.ReleaseClaims(in.message(6, ModelCodec::txnId));
      default -> throw ModelCodec.unknownCase(in);
    };
  }

  static void period(WireWriter out, Period period) {
    out.number(1, period.configuration());
    out.number(2, period.slot());
  }

  static Period period(WireReader in) throws BadMessage {
    return new Period(in.smallNatural(1), in.natural(2));
  }

  static void subject(WireWriter out, LeaderlessVote.Subject subject) {
    out.message(1, subject.txn(), ModelCodec::txnId);
    out.fixed(2, subject.hash());
    ModelCodec.ts(out, 3, subject.ts());
    out.message(4, subject.period(), LeaderlessRecordCodec::period);
    ModelCodec.node(out, 5, subject.proposer());
  }

  static LeaderlessVote.Subject subject(WireReader in) throws BadMessage {
    return new LeaderlessVote.Subject(
        in.message(1, ModelCodec::txnId),
        in.fixed(2),
        ModelCodec.ts(in, 3),
        in.message(4, LeaderlessRecordCodec::period),
        ModelCodec.node(in, 5));
  }

  private static void proposal(WireWriter out, Proposal proposal) {
    out.message(1, proposal.period(), LeaderlessRecordCodec::period);
    ModelCodec.node(out, 2, proposal.proposer());
    out.flag(3, proposal.isProven());
    out.list(4, proposal.predecessors(), LeaderlessRecordCodec::subject);
  }

  private static Proposal proposal(WireReader in) throws BadMessage {
    return new Proposal(
        in.message(1, LeaderlessRecordCodec::period),
        ModelCodec.node(in, 2),
        in.flag(3),
        in.list(4, LeaderlessRecordCodec::subject));
  }

  static void vote(WireWriter out, LeaderlessVote vote) {
    out.message(1, vote.part(), ModelCodec::part);
    out.message(2, vote.proposal(), LeaderlessRecordCodec::proposal);
  }

  static LeaderlessVote vote(WireReader in) throws BadMessage {
    return new LeaderlessVote(
        in.message(1, ModelCodec::part), in.message(2, LeaderlessRecordCodec::proposal));
  }

  private static void claimTxn(WireWriter out, Command.ClaimTxn claimTxn) {
    out.message(1, claimTxn.txn(), ModelCodec::txnId);
    out.list(2, claimTxn.reads(), ModelCodec::range);
    out.list(3, claimTxn.writes(), ModelCodec::range);
  }

  private static Command.ClaimTxn claimTxn(WireReader in) throws BadMessage {
    return new Command.ClaimTxn(
        in.message(1, ModelCodec::txnId),
        in.list(2, ModelCodec::range),
        in.list(3, ModelCodec::range));
  }

  private static void claimPast(WireWriter out, Command.ClaimPast claimPast) {
    ModelCodec.ts(out, 1, claimPast.closed());
    ModelCodec.ts(out, 2, claimPast.watermark());
    out.number(3, claimPast.horizonSlot());
  }

  private static Command.ClaimPast claimPast(WireReader in) throws BadMessage {
    return new Command.ClaimPast(ModelCodec.ts(in, 1), ModelCodec.ts(in, 2), in.natural(3));
  }

  private static void logged(WireWriter out, LeaderlessState.LoggedClaim logged) {
    out.number(1, logged.slot());
    out.message(2, logged.claim(), LeaderlessRecordCodec::claimTxn);
  }

  private static LeaderlessState.LoggedClaim logged(WireReader in) throws BadMessage {
    return new LeaderlessState.LoggedClaim(
        in.natural(1), in.message(2, LeaderlessRecordCodec::claimTxn));
  }

  static void state(WireWriter out, LeaderlessState state) {
    out.message(1, state.period(), LeaderlessRecordCodec::period);
    out.flag(2, state.isEnding());
    out.message(3, state.past(), LeaderlessRecordCodec::claimPast);
    out.list(4, state.claims(), LeaderlessRecordCodec::logged);
  }

  static LeaderlessState state(WireReader in) throws BadMessage {
    return new LeaderlessState(
        in.message(1, LeaderlessRecordCodec::period),
        in.flag(2),
        in.message(3, LeaderlessRecordCodec::claimPast),
        in.list(4, LeaderlessRecordCodec::logged));
  }
}
