package meridian.simulate.control;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.Message;
import dev.meridian.v1.EmptyResponse;
import dev.meridian.v1.Failure;
import dev.meridian.v1.GrantRequest;
import dev.meridian.v1.LockRequest;
import dev.meridian.v1.LockResponse;
import dev.meridian.v1.RenewalResponse;
import dev.meridian.v1.UnlockRequest;
import meridian.client.Database;
import meridian.gateway.kv.SimulatedGateway;
import meridian.model.NodeId;

/// A gateway of one simulated node, which runs a test's calls one at a time.
record ScriptedGateway(ScriptedClient client, SimOperator operator) {
  ScriptedGateway(ControlCluster cluster, SimOperator operator, NodeId node) {
    this(new ScriptedClient(cluster, node), operator);
    client.call(operator, Database::epoch); // a gateway connects before it serves a caller
  }

  <T> T call(Message.Builder request, Class<T> expected) {
    Message response = client.call(operator, db -> SimulatedGateway.call(db, request.build()));
    return assertInstanceOf(expected, response, response::toString);
  }

  String failure(Message.Builder request) {
    return call(request, Failure.class).getReason();
  }

  /// Returns a claim with a new lease, which has not been sent.
  LockRequest.Builder claim(String key) {
    String lease = call(GrantRequest.newBuilder().setTtl("1h"), RenewalResponse.class).getLease();
    return LockRequest.newBuilder().setKey(key).setLease(lease).setClaim("c");
  }

  LockResponse lock(LockRequest.Builder claim) {
    return call(claim, LockResponse.class);
  }

  void unlock(LockRequest.Builder claim) {
    call(
        UnlockRequest.newBuilder()
            .setKey(claim.getKey())
            .setLease(claim.getLease())
            .setClaim(claim.getClaim()),
        EmptyResponse.class);
  }
}
