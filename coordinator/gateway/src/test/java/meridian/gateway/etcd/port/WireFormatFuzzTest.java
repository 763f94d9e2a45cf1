package meridian.gateway.etcd.port;

import static meridian.gateway.etcd.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import dev.meridian.etcd.Compare;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import meridian.fuzz.Fuzzer;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.http.CallMemoryBudget;
import meridian.model.Value;
import meridian.txn.InvalidRequest;
import org.junit.jupiter.api.Test;

class WireFormatFuzzTest {
  @Test
  void aDamagedRequestIsParsedOrRefused() {
    var txn = TxnRequest.newBuilder();
    txn.addCompareBuilder()
        .setKey(bytes("\377"))
        .setTarget(Compare.CompareTarget.MOD)
        .setModRevision(0);
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("k")).setLease(-1).setPrevKv(true);
    txn.addFailureBuilder()
        .getRequestTxnBuilder()
        .addSuccessBuilder()
        .getRequestRangeBuilder()
        .setSortOrder(RangeRequest.SortOrder.DESCEND);
    List<Fuzzer.Target> targets = new ArrayList<>();
    for (WireFormat format : List.of(new GrpcFormat(), new JsonFormat(false))) {
      byte[] valid = format.encode(txn.build());
      assertEquals(txn.build(), decode(format, valid));
      targets.add(
          new Fuzzer.Target(
              format.toString(),
              Value.wrap(valid),
              damaged -> decode(format, damaged),
              EtcdException.class));
    }
    Fuzzer.run(_ -> targets);
  }

  private static Message decode(WireFormat format, byte[] body) {
    try (var memory = new CallMemoryBudget(MessageBudget.ofHeap())) {
      return format.decode(body, TxnRequest.getDefaultInstance(), memory);
    } catch (InvalidRequest refused) {
      throw EtcdException.of(refused);
    }
  }
}
