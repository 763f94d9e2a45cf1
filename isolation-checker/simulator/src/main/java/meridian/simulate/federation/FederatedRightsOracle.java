package meridian.simulate.federation;

import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.model.BatchedProgram;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.RequestResults;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.ProgramCall;
import meridian.program.RecordedCalls;
import meridian.simulate.federation.byzantine.SharedKeys;
import meridian.wire.BadMessage;
import meridian.wire.ProgramCodec;

/// Checks, independently of the validator, that no logged request uses another member's transaction
/// id or writes keys without the right to do so (rules J2, J3).
record FederatedRightsOracle(FederatedCluster cluster) {
  void check(Configuration configuration, SignedRequest signed) {
    Member member = configuration.memberOf(signed.server()).orElseThrow();
    if (signed.request() instanceof Request.OfTxn request) {
      checkId(member, request.txn());
    }
    if (signed.request() instanceof Request.Vote(TxnPart part)) {
      for (Write write : part.writes()) {
        Invariant.check(
            write instanceof Write.Computed
                || mayWrite(member, write.key())
                || (write instanceof Write.Delete && isAbandonedResult(configuration, write.key())),
            "rights: %s writes %s",
            member.name(),
            write.key());
      }
      part.programs().forEach(program -> checkProgram(member, program));
    }
  }

  private void checkProgram(Member member, BatchedProgram program) {
    checkId(member, program.txn());
    ProgramCall call = decode(program);
    boolean isAgreed =
        (call.program().steps().equals(SharedKeys.PAY_PROGRAM.steps())
                || call.program().steps().equals(RecordedCalls.steps(SharedKeys.PAY_PROGRAM)))
            && Value.utf8(member.name())
                .equals(call.arguments().getOrDefault("caller", Value.EMPTY));
    if (isAgreed) {
      cluster.count(FederatedCoveragePoint.AGREED_PROCEDURE_CALLS);
    }
    for (Key key : call.footprint().writes()) {
      Invariant.check(
          mayWrite(member, key) || (isAgreed && SharedKeys.ACCOUNTS.contains(key)),
          "rights: a program of %s writes %s",
          member.name(),
          key);
    }
  }

  private static void checkId(Member member, TxnId txn) {
    Invariant.check(
        MemberTxnIds.memberOf(txn) == member.number(),
        "rights: %s uses the id %s",
        member.name(),
        txn);
  }

  private static boolean mayWrite(Member member, Key key) {
    return member.writable().stream().anyMatch(key::startsWith)
        || RequestResults.of(member.organization()).contains(key);
  }

  private static boolean isAbandonedResult(Configuration configuration, Key key) {
    return RequestResults.ALL.contains(key)
        && configuration.members().stream().noneMatch(member -> mayWrite(member, key));
  }

  private static ProgramCall decode(BatchedProgram program) {
    try {
      return ProgramCodec.decode(program.code());
    } catch (BadMessage malformed) {
      throw new IllegalStateException("a chain holds a malformed program", malformed);
    }
  }
}
