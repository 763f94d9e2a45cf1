package meridian.gateway.etcd.port;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import meridian.gateway.access.CallerCredentials;
import meridian.txn.ClientMessage.Tickets;

/// The callers' tickets that a server has accepted, each with the lasting one that replaces it in
/// the gateway's own logins. All tokens of a user thereby share one connection, and a stream
/// outlives the token with which it began, as in etcd. Thread-safe.
final class KnownTickets {
  private static final int COUNT_MAX = 10_000;

  private record Known(CallerCredentials lasting, long endMillis) {}

  private final SequencedMap<CallerCredentials, Known> known = new LinkedHashMap<>();
  private final LongSupplier monotonicMillis;

  KnownTickets(LongSupplier monotonicMillis) {
    this.monotonicMillis = monotonicMillis;
  }

  /// Returns the caller to log in as, unless a server must check its ticket first.
  Optional<Caller> substitute(Caller caller) {
    return caller.hasTicket()
        ? find(caller.credentials()).map(lasting -> new Caller(lasting, caller.address()))
        : Optional.of(caller);
  }

  private synchronized Optional<CallerCredentials> find(CallerCredentials presented) {
    return Optional.ofNullable(known.get(presented))
        .filter(ticket -> monotonicMillis.getAsLong() < ticket.endMillis())
        .map(Known::lasting);
  }

  /// Records a server's answer to the holder of a ticket, and returns the caller to log in as.
  synchronized Caller add(Caller holder, Tickets answer) {
    Caller lasting =
        holder.withPassword(holder.credentials().user().orElseThrow(), answer.lasting());
    long endMillis = monotonicMillis.getAsLong() + answer.millisLeft();
    known.putLast(holder.credentials(), new Known(lasting.credentials(), endMillis));
    if (known.size() > COUNT_MAX) {
      known.pollFirstEntry();
    }
    return lasting;
  }
}
