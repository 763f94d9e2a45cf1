package meridian.gateway.kv;

import com.google.protobuf.Message;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.gateway.access.CallerCredentials;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.http.CallMemoryBudget;
import meridian.txn.InvalidRequest;

/// Gives the simulator the gateway's calls, whose handlers are private to this package.
public final class SimulatedGateway {
  private SimulatedGateway() {}

  /// Executes a call that has one response, and returns that or a `Failure`.
  public static Message call(Database database, Message request) {
    Rpc rpc = Rpc.of(request);
    try (var allowance = new CallMemoryBudget(new MessageBudget(MessageBudget.MESSAGE_BYTES_MAX))) {
      var service = new KeyValueService(database, CallerCredentials.ANONYMOUS, allowance);
      return rpc.waits()
          ? new LockCallHandler(service.session(request)).acquire(request, () -> true)
          : service.execute(request);
    } catch (CallFailure | InvalidRequest | MeridianException failure) {
      return CallFailure.of(failure, rpc.isWrite()).toMessage();
    }
  }
}
