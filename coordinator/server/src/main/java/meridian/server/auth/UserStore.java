package meridian.server.auth;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.control.PeriodicTask;
import meridian.directory.CachedDirectoryValue;
import meridian.directory.PolledDirectoryValue;
import meridian.model.Key;
import meridian.rights.User;
import meridian.rights.Users;

/// Stores the cluster's users in the directory, and caches them on this node. Every node polls
/// twice per second, and a change takes effect on a node once it has read it.
public final class UserStore {
  /// A change of users.
  public interface Change extends PolledDirectoryValue.Change<Users, Users.BadChange> {}

  private final CachedDirectoryValue<Users> rows;
  private final Supplier<Database> directory;
  private final Optional<BooleanSupplier> areThereUsers;
  private volatile Optional<User> pendingReset = Optional.empty();

  /// @param directory connects to the directory's keys
  /// @param areThereUsers whether the cluster has any, as far as this node knows
  public UserStore(Supplier<Database> directory, BooleanSupplier areThereUsers) {
    this(directory, Optional.of(areThereUsers));
  }

  /// Returns the store of a federation, which never has users.
  public static UserStore withoutUsers(Supplier<Database> directory) {
    return new UserStore(directory, Optional.empty());
  }

  private UserStore(Supplier<Database> directory, Optional<BooleanSupplier> areThereUsers) {
    this.rows =
        new CachedDirectoryValue<>(UserRows.CHANGES, new UserRows(), directory, System::nanoTime);
    this.directory = directory;
    this.areThereUsers = areThereUsers;
  }

  public PeriodicTask chore() {
    return new PeriodicTask(
        "user-sync",
        CachedDirectoryValue.INTERVAL,
        () -> {
          if (areThereUsers()) {
            var _ = read();
          }
        });
  }

  /// Whether the cluster has users, and therefore requires authentication.
  public boolean areThereUsers() {
    return areThereUsers.isPresent() && areThereUsers.get().getAsBoolean();
  }

  boolean canHaveUsers() {
    return areThereUsers.isPresent();
  }

  /// Returns the cached users; empty until this node has read them after startup.
  public Optional<Users> users() {
    return rows.current();
  }

  /// Reads the users from the directory now.
  public Users read() {
    return rows.refresh();
  }

  /// Returns the time since the user list was last refreshed; empty if it has not been read since
  /// startup.
  public Optional<Duration> timeSinceRefresh() {
    return rows.sinceRefresh();
  }

  /// Changes the users, and returns once the change is committed and in effect on this node.
  ///
  /// @throws Users.BadChange if the change is invalid; nothing has changed then
  /// @throws MeridianException if the directory cannot be reached
  public Users change(Change change) throws Users.BadChange {
    return rows.change(change);
  }

  /// Reads from the directory whether a user of this name has ever been removed.
  public boolean wasRemoved(String name) {
    return database().get(Key.tuple(UserRows.REMOVAL, name), ReadOptions.STRICT).isPresent();
  }

  /// Reads from the directory whether a user was changed or removed after a time.
  boolean hasChangedSince(String name, long millis) {
    return database()
        .read(
            ReadOptions.STRICT,
            tx ->
                Stream.of(UserRows.USER, UserRows.REMOVAL)
                    .flatMap(tag -> tx.getEntry(Key.tuple(tag, name)).stream())
                    .anyMatch(row -> row.version().orElseThrow().millis() > millis));
  }

  /// Returns the connection to the directory.
  public Database database() {
    return directory.get();
  }

  /// The administrator of a [PasswordReset] that the directory does not have yet.
  Optional<User> pendingReset() {
    return pendingReset;
  }

  void setPendingReset(Optional<User> administrator) {
    pendingReset = administrator;
  }
}
