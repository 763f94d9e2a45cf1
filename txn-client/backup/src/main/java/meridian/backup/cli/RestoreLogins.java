package meridian.backup.cli;

import meridian.client.Address;
import meridian.client.Login;
import meridian.txn.MetadataRow;

/// Makes and removes the [TemporaryAdministrator]. It needs the servers' code, which depends on
/// this module, so the command finds the implementation with `ServiceLoader`.
public interface RestoreLogins {
  /// Returns a login with a random password.
  Login generate(String user);

  /// Returns the row of an administrator, as a backup would have it.
  MetadataRow administrator(Login login);

  /// Removes a user, as the administrator whose login the address has.
  ///
  /// @throws meridian.backup.BackupException if the user may still exist
  void remove(String user, Address cluster);
}
