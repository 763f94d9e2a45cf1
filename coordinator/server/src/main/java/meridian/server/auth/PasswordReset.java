package meridian.server.auth;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import meridian.control.PeriodicTask;
import meridian.directory.CachedDirectoryValue;
import meridian.directory.ChangeRefusedException;
import meridian.rights.User;
import meridian.rights.Users;
import meridian.storage.lmdb.DataDirectory;

/// An administrator's new password, left in a stopped server's data directory. The server accepts
/// it at once, since recovering the directory shard needs a login. It stores the password for the
/// whole cluster as soon as that shard answers.
///
/// @param by the operating system's user who asked for it, and when
public record PasswordReset(Path data, User administrator, String by) {
  private static final String FILE = "PASSWORD_RESET";

  /// Leaves a reset in a data directory, whose lock the caller holds.
  ///
  /// @throws IllegalArgumentException if the name or the password is invalid
  public static void request(Path data, String name, String password) {
    try {
      User user =
          UserChanges.add(name, password, true, List.of())
              .apply(Users.NONE)
              .find(name)
              .orElseThrow();
      DataDirectory.writeSecretFile(
          data,
          FILE,
          JsonObject.of(
                  "name",
                  name,
                  "password",
                  user.password(),
                  "by",
                  System.getProperty("user.name") + " at " + Instant.now())
              .encode());
    } catch (Users.BadChange invalid) {
      throw new IllegalArgumentException(invalid.getMessage(), invalid);
    }
  }

  public static Optional<PasswordReset> pendingIn(Path data) {
    return DataDirectory.readFile(data, FILE)
        .map(JsonObject::new)
        .map(
            json ->
                new PasswordReset(
                    data,
                    new User(
                        json.getString("name"), json.getString("password"), true, new TreeSet<>()),
                    json.getString("by")));
  }

  /// Returns the task that audits the reset, and stores it in the directory shard.
  ///
  /// @param events records a line in the server's log and the cluster's events
  public PeriodicTask begin(UserStore store, AuditLog audit, Consumer<String> events) {
    store.setPendingReset(Optional.of(administrator));
    audit.logEvent(
        "password-reset", administrator.name(), data.toString(), JsonObject.of("by", by));
    return new PeriodicTask(
        "password-reset",
        CachedDirectoryValue.INTERVAL,
        () -> {
          if (store.pendingReset().isPresent()) {
            try {
              store.change(users -> users.withAdministrator(administrator));
            } catch (Users.BadChange invalid) {
              throw new ChangeRefusedException(String.valueOf(invalid.getMessage()));
            }
            events.accept(
                "the password of %s was reset offline by %s".formatted(administrator.name(), by));
            DataDirectory.deleteFile(data, FILE);
            store.setPendingReset(Optional.empty());
          }
        });
  }
}
