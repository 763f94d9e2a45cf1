package meridian.control;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.directory.ChangeRefusedException;
import meridian.directory.FeedRows;
import meridian.model.ChangeFeed;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.rights.Right;
import meridian.rights.User;
import meridian.rights.Users;
import meridian.storage.Feature;
import meridian.txn.ClientMessage;

/// Creates, advances and drops change feeds. Methods wait for the directory.
public final class FeedAdmin {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][\\w.-]{0,63}");

  /// How far in the future a feed position may be. Far exceeds any permitted clock skew.
  private static final long AHEAD_MILLIS_MAX = 10_000;

  private final ControlPlaneHost host;

  public FeedAdmin(ControlPlaneHost host) {
    this.host = host;
  }

  /// Answers a client whose rights were checked.
  ///
  /// @param user the client's user; empty in a cluster without users
  public ClientMessage.FeedReply answer(ClientMessage.FeedRequest request, String user, Users users)
      throws ChangeRefusedException {
    ChangeFeed feed = request.feed();
    return new ClientMessage.FeedReply(
        request.id(),
        switch (request.action()) {
          case FIND -> find(feed.name());
          case CREATE -> {
            create(feed);
            yield find(feed.name());
          }
          case CONFIRM -> {
            confirm(feed, user, users);
            yield Optional.empty();
          }
          case DROP -> {
            drop(feed);
            yield Optional.empty();
          }
        });
  }

  /// The cluster's time, which may differ from this machine's.
  public Timestamp now() {
    return host.directory().now();
  }

  public List<ChangeFeed> list() {
    return host.directory().read(ReadOptions.STRICT, FeedRows::all);
  }

  public Optional<ChangeFeed> find(String name) throws ChangeRefusedException {
    checkName(name);
    return host.directory().read(ReadOptions.STRICT, tx -> FeedRows.find(tx, name));
  }

  /// Creates a feed, unless it exists with the same keys and retention.
  ///
  /// @param feed the feed to create. With position zero it begins at the commit of its creation; a
  ///   past position protects only history that has not been collected
  public void create(ChangeFeed feed) throws ChangeRefusedException {
    check(feed);
    if (feed.keepMillis() < ChangeFeed.KEEP_MILLIS_MIN
        || feed.keepMillis() > ChangeFeed.KEEP_MILLIS_MAX) {
      throw new ChangeRefusedException(
          "a feed keeps history for 1 minute to 7 days: choose a time in that range");
    }
    enable();
    host.directory()
        .<ChangeRefusedException>transact(
            tx -> {
              Optional<ChangeFeed> existing = FeedRows.find(tx, feed.name());
              checkPosition(feed);
              if (existing.isEmpty()) {
                if (FeedRows.all(tx).size() >= ChangeFeed.COUNT_MAX) {
                  throw new ChangeRefusedException(
                      ErrorReason.LIMIT_EXCEEDED,
                      "the cluster has %s feeds, which is the limit: drop one"
                          .formatted(ChangeFeed.COUNT_MAX));
                }
                FeedRows.put(tx, feed, Optional.of(""));
              } else if (!existing.get().at(feed.position()).equals(feed)) {
                throw new ChangeRefusedException(
                    "the feed %s exists with other keys or another retention: drop it, or choose another name"
                        .formatted(feed.name()));
              }
            });
  }

  /// Advances a feed to the given position. It never moves back.
  public void confirm(ChangeFeed feed) throws ChangeRefusedException {
    confirm(feed, "", Users.NONE);
  }

  /// The first user to confirm a feed owns it. Another reader would make the owner skip changes, so
  /// only an administrator of its keys, who could drop it, may also confirm it (rule W20).
  private void confirm(ChangeFeed feed, String user, Users users) throws ChangeRefusedException {
    check(feed);
    host.directory()
        .<ChangeRefusedException>transact(
            tx -> {
              ChangeFeed stored = stored(tx, feed);
              checkPosition(feed);
              Optional<String> owner = FeedRows.owner(tx, feed.name());
              Optional<String> next =
                  user.isEmpty() || owner.isEmpty()
                      ? owner
                      : Optional.of(ownerAfter(owner.get(), stored, user, users));
              boolean advances = feed.position().isAfter(stored.position());
              if (advances || !next.equals(owner)) {
                FeedRows.put(tx, advances ? stored.at(feed.position()) : stored, next);
              }
            });
  }

  private static String ownerAfter(String owner, ChangeFeed feed, String user, Users users)
      throws ChangeRefusedException {
    Optional<User> holder = users.withId(owner);
    boolean isAllowed =
        users
            .find(user)
            .filter(
                own ->
                    holder.isEmpty()
                        || holder.get().equals(own)
                        || own.may(Right.ADMIN, feed.keys()))
            .isPresent();
    if (!isAllowed) {
      throw new ChangeRefusedException(
          ErrorReason.PERMISSION_DENIED,
          "user %s may not confirm the feed %s, which another user reads: give each reader its own feed"
              .formatted(user, feed.name()));
    }
    return holder.isPresent() ? owner : users.idOf(user).orElseThrow();
  }

  public void drop(ChangeFeed feed) throws ChangeRefusedException {
    checkName(feed.name());
    host.directory()
        .<ChangeRefusedException>transact(
            tx -> {
              FeedRows.delete(tx, stored(tx, feed).name());
            });
  }

  /// Returns the stored feed, which must cover the same keys as the request, since rights were
  /// checked only for those.
  private static ChangeFeed stored(ReadTransaction tx, ChangeFeed requested)
      throws ChangeRefusedException {
    return FeedRows.find(tx, requested.name())
        .filter(stored -> stored.keys().equals(requested.keys()))
        .orElseThrow(() -> notFound(requested.name()));
  }

  public static ChangeRefusedException notFound(String name) {
    return new ChangeRefusedException(
        ErrorReason.NOT_FOUND,
        "there is no feed %s: see `meridian admin feed list`".formatted(name));
  }

  private void enable() throws ChangeRefusedException {
    if (host.isInUse(Feature.FEEDS)) {
      return;
    }
    if (host.self().isEmpty()) {
      throw new ChangeRefusedException(
          "a standalone coordinator cannot create the first feed: connect to a server");
    }
    host.begin(Feature.FEEDS);
  }

  private void check(ChangeFeed feed) throws ChangeRefusedException {
    checkName(feed.name());
    KeyRange keys = feed.keys();
    if (keys.isEmpty()
        || keys.start().size() > Limits.KEY_BYTES_MAX
        || keys.end().map(Key::size).orElse(0) > Limits.KEY_BYTES_MAX + 1) {
      throw new ChangeRefusedException(
          "a feed needs a nonempty range between keys of at most %s bytes"
              .formatted(Limits.KEY_BYTES_MAX));
    }
  }

  /// Refuses a feed position in the future. Call only after a directory read: the directory client
  /// learns the cluster's time from replies, and on a standalone coordinator it may have received
  /// none yet.
  private void checkPosition(ChangeFeed feed) throws ChangeRefusedException {
    if (feed.position().millis() > now().millis() + AHEAD_MILLIS_MAX) {
      throw new ChangeRefusedException(
          "the position %s is in the future: use the timestamp of a revision"
              .formatted(feed.position()));
    }
  }

  private static void checkName(String name) throws ChangeRefusedException {
    if (!NAME.matcher(name).matches()) {
      throw new ChangeRefusedException(
          "a feed's name has 1 to 64 letters, digits, '_', '.' or '-', and begins with a letter or digit");
    }
  }
}
