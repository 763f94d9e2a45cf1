package meridian.gateway.etcd.call;

import java.util.Optional;
import meridian.client.Database;
import meridian.txn.ClientMessage.EtcdReply;
import meridian.txn.ClientMessage.EtcdRequest;

/// One call or stream, as its handler sees it. Thread-safe.
public interface Call {
  /// The caller's connection, with the caller's rights. What it reads counts against the gateway's
  /// memory until the call ends.
  Database database();

  /// The user who has logged in, if any.
  Optional<String> user();

  /// Renews leases. Unlike other requests, that works after the caller's token has expired.
  default EtcdReply renew(EtcdRequest renewal) {
    return LeaseRequests.run(this, renewal);
  }

  /// Counts memory against the gateway's budget until the call ends.
  ///
  /// @param bytes negative to give memory back
  /// @throws EtcdException if the budget is exhausted
  void charge(long bytes);

  /// Whether the call has ended: its caller has gone, the gateway stops, or it has been answered.
  boolean hasEnded();

  /// Runs an action once the call has ended, or at once if it has. The action must not block.
  void whenEnded(Runnable action);
}
