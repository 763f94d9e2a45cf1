package meridian.login;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.model.Key;
import meridian.model.Value;
import meridian.rights.User;
import meridian.rights.Users;

/// The users of a cluster, kept among the directory's keys. Every node looks twice a second whether
/// something has changed: then it has effect there.
public final class UserStore implements AutoCloseable {
  /// A change of users.
  public interface Change {
    Users apply(Users before) throws Users.BadChange;
  }

  private static final System.Logger LOG = System.getLogger("meridian.users");

  /// Counts the changes, so that a look costs one key.
  private static final Key CHANGES = Key.tuple("users");

  private static final long LOOK_MILLIS = 500;

  /// What a look has found.
  private record Seen(Users users, Optional<Value> changes) {}

  private final Supplier<Database> directory;
  private final BooleanSupplier areThereUsers;
  private final Thread watch = Thread.ofVirtual().name("meridian-users").unstarted(this::watch);
  private volatile Optional<Seen> seen = Optional.empty();

  /// When the users of `seen` were known to be those of the cluster.
  private volatile long heardNanos;

  private volatile boolean isClosed;

  /// @param directory connects to the directory's keys
  /// @param areThereUsers whether the cluster has any, as far as this node knows
  public UserStore(Supplier<Database> directory, BooleanSupplier areThereUsers) {
    this.directory = directory;
    this.areThereUsers = areThereUsers;
  }

  public void start() {
    watch.start();
  }

  /// Whether the cluster has users. From then on nobody else is let in.
  boolean areThereUsers() {
    return areThereUsers.getAsBoolean();
  }

  /// The users, if this node has heard of them since it started.
  public Optional<Users> users() {
    return seen.map(Seen::users);
  }

  /// How long ago the directory has said who the users are, if it has since this node started.
  public Optional<Duration> sinceHeard() {
    return seen.map(any -> Duration.ofNanos(System.nanoTime() - heardNanos));
  }

  /// Changes users, and returns when that is committed and has effect here.
  ///
  /// @throws Users.BadChange if it cannot be done; then nothing has changed
  /// @throws MeridianException if the directory cannot be reached
  public Users change(Change change) throws Users.BadChange {
    Users after =
        database()
            .<Users, Users.BadChange>transact(
                tx -> {
                  Users before = read(tx);
                  Users now = change.apply(before);
                  for (User user : now.byName().values()) {
                    if (!before.find(user.name()).equals(Optional.of(user))) {
                      tx.put(UserRows.key(user.name()), UserRows.encode(user));
                    }
                  }
                  for (String name : before.byName().keySet()) {
                    if (now.find(name).isEmpty()) {
                      tx.delete(UserRows.key(name));
                    }
                  }
                  tx.add(CHANGES, 1);
                  return now;
                });
    look();
    return after;
  }

  private static Users read(ReadTransaction tx) {
    var users = new TreeMap<String, User>();
    tx.scan(UserRows.ALL).stream()
        .map(row -> UserRows.decode(row.value()))
        .forEach(user -> users.put(user.name(), user));
    return new Users(users);
  }

  private void look() {
    Database from = database();
    long asked = System.nanoTime();
    Optional<Value> changes = from.get(CHANGES);
    Seen now =
        seen.filter(known -> known.changes().equals(changes))
            .orElseGet(
                () -> from.read(ReadOptions.STRICT, tx -> new Seen(read(tx), tx.get(CHANGES))));
    heardNanos = asked;
    take(now);
  }

  /// Two threads may look at the same time, and what was read later counts.
  private synchronized void take(Seen now) {
    if (seen.isEmpty() || number(now) >= number(seen.get())) {
      seen = Optional.of(now);
    }
  }

  private static long number(Seen seen) {
    return seen.changes().map(count -> count.asNumber().orElseThrow()).orElse(0L);
  }

  private void watch() {
    while (!isClosed) {
      try {
        if (areThereUsers()) {
          look();
        }
      } catch (MeridianException unreachable) {
        LOG.log(Level.DEBUG, "the directory does not answer: {0}", unreachable.getMessage());
      } catch (RuntimeException unreadable) {
        // Those known before stay, and the next look may do better.
        LOG.log(Level.WARNING, "the users cannot be read: {0}", unreadable.toString());
      }
      try {
        Thread.sleep(LOOK_MILLIS);
      } catch (InterruptedException closed) {
        return;
      }
    }
  }

  /// Reaches the directory's keys.
  public Database database() {
    return directory.get();
  }

  @Override
  public void close() {
    isClosed = true;
    watch.interrupt();
  }
}
