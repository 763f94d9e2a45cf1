package meridian.gateway.etcd.call;

import meridian.rights.User;
import meridian.server.etcd.EtcdRequestHandler;
import meridian.txn.ClientMessage.EtcdReply;
import meridian.txn.ClientMessage.EtcdRequest;

/// Runs a call's requests on the rows of leases. A server must do that for a user (rule X37). An
/// anonymous caller is admitted only where there are no users, and so needs no such detour.
public final class LeaseRequests {
  private LeaseRequests() {}

  public static EtcdReply run(Call call, EtcdRequest request) {
    return call.user().isPresent()
        ? call.database().send(request)
        : new EtcdRequestHandler(call.database(), User.UNRESTRICTED).answer(request);
  }
}
