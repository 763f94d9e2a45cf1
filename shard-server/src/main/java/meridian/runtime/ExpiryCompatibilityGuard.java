package meridian.runtime;

import java.util.List;
import java.util.Optional;
import meridian.model.Complaint;
import meridian.model.Key;
import meridian.model.LeaseSpace;
import meridian.model.UserSpace;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// Withholds keys with a deadline or lease from releases that predate expiry (rule X16). Such a
/// release would make the key permanent if it copied or rewrote it. The server cannot tell whether
/// a reader intends to do so, and therefore refuses the read itself.
public final class ExpiryCompatibilityGuard {
  private ExpiryCompatibilityGuard() {}

  /// Returns the message to send to a client that predates expiry: a refusal if it contains a key
  /// with a lifetime.
  public static ClientMessage forEarlierClient(ClientMessage message) {
    if (message instanceof ClientMessage.ReadDone done) {
      for (ClientMessage.RangeResult result : done.results()) {
        Optional<Key> key = firstWithLifetime(result.pages());
        if (key.isPresent()) {
          String why =
              ("the key %s%s has a deadline or lease, which this client's release would drop:"
                      + " upgrade the client, or run `meridian backup` and `export` from release 0.3.0 or later")
                  .formatted(key.get(), origin(key.get()));
          return ClientMessage.Refused.of(done.id(), Complaint.invalid(why), 0, done.clock());
        }
      }
    }
    return message;
  }

  /// Returns a note for the error message if the key is internal. A full backup reads such keys,
  /// although no application has written them.
  private static String origin(Key key) {
    return key.startsWith(LeaseSpace.ROOT) || key.startsWith(UserSpace.RECEIPTS.root())
        ? " (the cluster's record of a lease, lock or request id)"
        : "";
  }

  private static Optional<Key> firstWithLifetime(List<Reading.Page> pages) {
    return pages.stream()
        .flatMap(page -> page.rows().stream())
        .filter(row -> !row.lifetime().isNone())
        .map(Reading.Row::key)
        .findFirst();
  }
}
