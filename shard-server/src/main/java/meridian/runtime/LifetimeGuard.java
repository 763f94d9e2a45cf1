package meridian.runtime;

import java.util.List;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.model.Complaint;
import meridian.model.Key;
import meridian.model.LeaseSpace;
import meridian.model.Message;
import meridian.model.UserSpace;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// Withholds keys with a deadline or lease from releases that predate expiry (rule X16). They would
/// copy or rewrite such a key as a permanent one, and a read does not reveal its purpose.
public final class LifetimeGuard {
  private LifetimeGuard() {}

  /// What such a client receives in place of a message.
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

  /// A full backup finds keys that no application has written.
  private static String origin(Key key) {
    return key.startsWith(LeaseSpace.ROOT) || key.startsWith(UserSpace.RECEIPTS.root())
        ? " (the cluster's record of a lease, lock or request id)"
        : "";
  }

  /// The refusal that such a coordinator receives in place of a message, if any. What a vote has
  /// read passes: it serves programs, which keep lifetimes (rule X5), and read-only requests.
  public static Optional<CoordinatorMessage.ReadRefused> forEarlierCoordinator(Message message) {
    if (message instanceof CoordinatorMessage.ReadReply reply
        && firstWithLifetime(reply.pages()).isPresent()) {
      return Optional.of(
          new CoordinatorMessage.ReadRefused(
              reply.shard(),
              reply.id(),
              "a key has a deadline or lease, which this coordinator's release would drop:"
                  + " upgrade the coordinator to 0.3.0 or later"));
    }
    return Optional.empty();
  }

  private static Optional<Key> firstWithLifetime(List<Reading.Page> pages) {
    return pages.stream()
        .flatMap(page -> page.rows().stream())
        .filter(row -> !row.lifetime().isNone())
        .map(Reading.Row::key)
        .findFirst();
  }
}
