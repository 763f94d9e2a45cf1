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
/// @param millis when it was requested. A later change of that user overrides it
public record PasswordReset(Path data, User administrator, String by, long millis) {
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
                  System.getProperty("user.name") + " at " + Instant.now(),
                  "millis",
                  System.currentTimeMillis())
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
                    json.getString("by"),
                    json.getLong("millis", Long.MAX_VALUE)));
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
            String name = administrator.name();
            Users after;
            try {
              after =
                  store.change(
                      users ->
                          store.hasChangedSince(name, millis)
                              ? users
                              : users.withAdministrator(administrator));
            } catch (Users.BadChange invalid) {
              throw new ChangeRefusedException(String.valueOf(invalid.getMessage()));
            }
            boolean isStored =
                after.find(name).map(User::password).equals(Optional.of(administrator.password()));
            events.accept(
                (isStored
                        ? "the password of %s was reset offline by %s"
                        : "the offline reset of %s by %s is discarded: that user has changed since")
                    .formatted(name, by));
            DataDirectory.deleteFile(data, FILE);
            store.setPendingReset(Optional.empty());
          }
        });
  }
}
