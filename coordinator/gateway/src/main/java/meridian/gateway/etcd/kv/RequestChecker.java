package meridian.gateway.etcd.kv;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RequestOp;
import dev.meridian.etcd.TxnRequest;
import java.util.List;
import meridian.gateway.etcd.call.EtcdError;

/// Refuses the requests that etcd refuses before it reads anything, in the same order.
final class RequestChecker {
  /// etcd's default for `--max-request-bytes`, which applies to requests that may write.
  static final int WRITE_BYTES_MAX = 3 << 19;

  /// etcd's default for `--max-txn-ops`. Nested transactions share it.
  static final int OPERATIONS_MAX = 128;

  private RequestChecker() {}

  static void check(RequestOp request) {
    check(request, OPERATIONS_MAX);
    if (request.hasRequestTxn()) {
      var _ = BranchWrites.of(request.getRequestTxn().getSuccessList());
      var _ = BranchWrites.of(request.getRequestTxn().getFailureList());
    }
  }

  private static void check(RequestOp request, int operationsLeft) {
    switch (request.getRequestCase()) {
      case REQUEST_RANGE -> check(request.getRequestRange());
      case REQUEST_PUT -> check(request.getRequestPut());
      case REQUEST_DELETE_RANGE -> requireKey(request.getRequestDeleteRange().getKey());
      case REQUEST_TXN -> check(request.getRequestTxn(), operationsLeft);
      case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
    }
  }

  private static void check(RangeRequest range) {
    requireKey(range.getKey());
    refuseIf(
        range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
            || range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED,
        EtcdError.INVALID_SORT_OPTION);
  }

  private static void check(PutRequest put) {
    requireKey(put.getKey());
    refuseIf(put.getIgnoreValue() && !put.getValue().isEmpty(), EtcdError.VALUE_PROVIDED);
    refuseIf(put.getIgnoreLease() && put.getLease() != 0, EtcdError.LEASE_PROVIDED);
  }

  private static void check(TxnRequest txn, int operationsLeft) {
    int operations =
        Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
    refuseIf(operations > operationsLeft, EtcdError.TOO_MANY_OPS);
    txn.getCompareList().forEach(compare -> requireKey(compare.getKey()));
    for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      branch.forEach(operation -> check(operation, operationsLeft - operations));
    }
  }

  private static void requireKey(ByteString key) {
    refuseIf(key.isEmpty(), EtcdError.EMPTY_KEY);
  }

  static void refuseIf(boolean isWrong, EtcdError error) {
    if (isWrong) {
      throw error.exception();
    }
  }
}
