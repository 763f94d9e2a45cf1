package meridian.backup.cli;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import meridian.backup.BackupException;
import meridian.backup.format.Backup;
import meridian.client.Address;
import meridian.client.Login;
import meridian.txn.MetadataRow;

/// The user as whom a restore goes on once it has given an open cluster its first users. Those must
/// precede the keys, but they end an anonymous connection, and a backup has only the hashes of
/// their passwords. This user's password never leaves the process.
final class TemporaryAdministrator implements AutoCloseable {
  private final Login login;
  private final Address address;
  private final PrintWriter err;

  TemporaryAdministrator(Backup backup, Address cluster, PrintWriter err) {
    this.login = logins().generate(name(backup));
    this.address = new Address(cluster.endpoints(), cluster.tls(), Optional.of(login));
    this.err = err;
  }

  /// Removes the user that a killed restore of the same backup has left, if there is one.
  ///
  /// @param rows the cluster's metadata
  static void removeLeftOver(Backup backup, List<MetadataRow> rows, Address cluster) {
    if (rows.stream().anyMatch(row -> row.name().equals("user " + name(backup)))) {
      logins().remove(name(backup), cluster);
    }
  }

  /// The name depends only on the backup, so that a resumed restore knows it.
  private static String name(Backup backup) {
    return "restore-" + backup.timestamp().millis();
  }

  private static RestoreLogins logins() {
    return ServiceLoader.load(RestoreLogins.class).findFirst().orElseThrow();
  }

  /// Returns the row to restore together with the backup's users.
  MetadataRow row() {
    err.printf(
        "note: this restore enables authentication, and continues as the temporary user %s. To resume it after a failure, log in as one of the backup's administrators%n",
        login.user());
    err.flush();
    return logins().administrator(login);
  }

  /// The cluster's address with this user's login.
  Address address() {
    return address;
  }

  @Override
  public void close() {
    try {
      logins().remove(login.user(), address);
    } catch (BackupException failure) {
      err.printf(
          "warning: %s: run `meridian admin user remove %s`%n", failure.getMessage(), login.user());
      err.flush();
    }
  }
}
