package meridian.backup.cli;

import java.io.PrintWriter;
import java.util.HexFormat;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.ThreadLocalRandom;
import meridian.backup.BackupException;
import meridian.client.Address;
import meridian.client.Login;
import meridian.txn.MetadataRow;

/// The user as whom a restore goes on once it has given an open cluster its first users. Those must
/// precede the keys, but they end an anonymous connection, and a backup has only the hashes of
/// their passwords. This user's password never leaves the process.
final class TemporaryAdministrator implements AutoCloseable {
  private final RestoreLogins logins =
      ServiceLoader.load(RestoreLogins.class).findFirst().orElseThrow();
  private final Login login =
      logins.generate(
          "restore-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt()));
  private final Address address;
  private final PrintWriter err;

  TemporaryAdministrator(Address cluster, PrintWriter err) {
    this.address = new Address(cluster.endpoints(), cluster.tls(), Optional.of(login));
    this.err = err;
  }

  /// Returns the row to restore together with the backup's users.
  MetadataRow row() {
    err.printf(
        "note: this restore enables authentication, and continues as the temporary user %s. To resume it after a failure, log in as one of the backup's administrators%n",
        login.user());
    err.flush();
    return logins.administrator(login);
  }

  /// The cluster's address with this user's login.
  Address address() {
    return address;
  }

  @Override
  public void close() {
    try {
      logins.remove(address);
    } catch (BackupException failure) {
      err.printf(
          "warning: %s: run `meridian admin user remove %s`%n", failure.getMessage(), login.user());
      err.flush();
    }
  }
}
