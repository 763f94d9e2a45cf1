package meridian.federation.proxy;

import java.util.List;
import java.util.stream.Stream;
import meridian.federation.entry.MemberTxnIds;
import meridian.model.BatchedProgram;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.state.ShardState;

/// Recognizes the transaction ids that an organization used before it was removed and readmitted
/// under another member number. Shards tag each id with the member number, so such an id would
/// otherwise look unused, and its commit could be repeated or reported as aborted (rule U5).
///
/// Checking the applied state is sufficient. By the time a replica accepts requests under the new
/// number, its chain can include no further request under a former one.
record FormerTxnIds(List<Integer> numbers) {
  boolean overlap(TxnPart part, ShardState state) {
    return !numbers.isEmpty() && idsOf(part).anyMatch(id -> contain(id, state));
  }

  boolean contain(TxnId txn, ShardState state) {
    return numbers.stream().anyMatch(number -> isUsed(MemberTxnIds.tag(txn, number), state));
  }

  private static boolean isUsed(TxnId txn, ShardState state) {
    return state.versions().outcome(txn).isPresent()
        || state.prepared().values().stream()
            .filter(
                prepared ->
                    MemberTxnIds.memberOf(prepared.part().txn()) == MemberTxnIds.memberOf(txn))
            .flatMap(prepared -> idsOf(prepared.part()))
            .anyMatch(txn::equals);
  }

  private static Stream<TxnId> idsOf(TxnPart part) {
    return Stream.concat(Stream.of(part.txn()), part.programs().stream().map(BatchedProgram::txn));
  }
}
