package meridian.login;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.control.Chore;
import meridian.directory.Watch;
import meridian.directory.Watched;
import meridian.rights.Users;

/// The users of a cluster, kept among the directory's keys. Every node looks twice a second whether
/// something has changed: then it has effect there.
public final class UserStore {
  /// A change of users.
  public interface Change extends Watched.Change<Users, Users.BadChange> {}

  private final Watch<Users> rows;
  private final Supplier<Database> directory;
  private final BooleanSupplier areThereUsers;

  /// @param directory connects to the directory's keys
  /// @param areThereUsers whether the cluster has any, as far as this node knows
  public UserStore(Supplier<Database> directory, BooleanSupplier areThereUsers) {
    this.rows = new Watch<>(UserRows.CHANGES, new UserRows(), directory, System::nanoTime);
    this.directory = directory;
    this.areThereUsers = areThereUsers;
  }

  public Chore chore() {
    return new Chore(
        "user-sync",
        Watch.INTERVAL,
        () -> {
          if (areThereUsers()) {
            var _ = read();
          }
        });
  }

  /// Whether the cluster has users. From then on nobody else is let in.
  public boolean areThereUsers() {
    return areThereUsers.getAsBoolean();
  }

  /// The users, if this node has heard of them since it started.
  public Optional<Users> users() {
    return rows.current();
  }

  /// Reads the users from the directory now.
  Users read() {
    return rows.look();
  }

  /// How long ago the directory has said who the users are, if it has since this node started.
  public Optional<Duration> sinceHeard() {
    return rows.sinceHeard();
  }

  /// Changes users, and returns when that is committed and has effect here.
  ///
  /// @throws Users.BadChange if it cannot be done; then nothing has changed
  /// @throws MeridianException if the directory cannot be reached
  public Users change(Change change) throws Users.BadChange {
    return rows.change(change);
  }

  /// Reaches the directory's keys.
  public Database database() {
    return directory.get();
  }
}
