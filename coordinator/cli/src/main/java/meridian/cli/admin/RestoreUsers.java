package meridian.cli.admin;

import meridian.admin.AdminException;
import meridian.admin.Routes;
import meridian.admin.UserRequest;
import meridian.backup.BackupException;
import meridian.backup.cli.RestoreLogins;
import meridian.client.Address;
import meridian.client.Login;
import meridian.exit.ExitCode;
import meridian.server.auth.Secrets;
import meridian.server.auth.UserRows;
import meridian.txn.MetadataRow;

/// Provides the temporary administrator of a restore, and removes it through the admin API.
public final class RestoreUsers implements RestoreLogins {
  @Override
  public Login generate(String user) {
    return new Login(user, Secrets.generate());
  }

  @Override
  public MetadataRow administrator(Login login) {
    return UserRows.administrator(login.user(), login.password());
  }

  @Override
  public void remove(String user, Address cluster) {
    try (var admin = RestoreSplitter.connect(cluster)) {
      admin.send(Routes.REMOVE_USER, new UserRequest.Remove(user));
    } catch (AdminException failure) {
      throw new BackupException(
          ExitCode.UNAVAILABLE, "cannot remove the temporary user (" + failure.getMessage() + ")");
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new BackupException(ExitCode.UNAVAILABLE, "the temporary user was not removed");
    }
  }
}
