package meridian.gateway.activity;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import meridian.admin.AdminException;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.SqlActivity;
import meridian.admin.SqlRequest;
import meridian.gateway.access.CallerCredentials;
import meridian.model.ErrorReason;
import meridian.sql.syntax.SqlError;

/// The cluster's SQL activity as one user may see and cancel it. The servers check the user's
/// rights at each request. If they cannot, the view has only that user's sessions on this gateway.
public record ActivityView(
    ClusterLink link, String user, CallerCredentials credentials, String address) {
  public SqlActivity show(boolean statements) {
    return ask(
        Routes.SQL_ACTIVITY,
        new SqlRequest.Show(statements, false),
        new SqlRequest.Question(Optional.of(user), statements, Optional.empty()));
  }

  public SqlActivity cancel(int pid, boolean terminate) {
    var cancel = new SqlRequest.Cancel(pid, terminate, false);
    return ask(
        Routes.SQL_CANCEL,
        cancel,
        new SqlRequest.Question(Optional.of(user), false, Optional.of(cancel)));
  }

  private <Q extends SqlRequest> SqlActivity ask(
      Route<Q, SqlActivity> route, Q request, SqlRequest.Question fallback) {
    var headers = new TreeMap<>(credentials.forwardedFrom(address).headers());
    credentials.login().ifPresent(login -> headers.put("authorization", login.authorization()));
    try {
      return link.send(route, request, headers);
    } catch (AdminException failure) {
      if (failure.reason() == ErrorReason.UNAUTHENTICATED && credentials.user().isPresent()) {
        throw new SqlError("28000", String.valueOf(failure.getMessage()));
      }
      return SqlActivity.merge(
          List.of(
              link.activity().answer(fallback),
              SqlActivity.warning(
                  "only your own sessions on this gateway are included: " + failure.getMessage())));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new SqlError("57014", "interrupted");
    }
  }
}
