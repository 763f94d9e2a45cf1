package meridian.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.admin.SqlActivity;
import meridian.model.NodeId;
import org.junit.jupiter.api.Test;

class SqlRoutesTest {
  @Test
  void aCancellationWaitsOnlyUntilItsSessionIsFound() {
    Promise<SqlActivity> silent = Promise.promise();
    Promise<SqlActivity> owner = Promise.promise();
    var answer =
        SqlRoutes.firstWithSession(
            List.of(
                silent.future(),
                Future.succeededFuture(SqlActivity.warning("down")),
                owner.future()));
    assertFalse(answer.isComplete());
    var session =
        new SqlActivity.Session(
            1,
            "",
            "",
            "",
            "",
            "",
            "",
            "",
            "",
            0,
            Optional.empty(),
            Optional.empty(),
            0,
            0,
            Optional.empty());
    owner.complete(new SqlActivity(List.of(session), List.of(), List.of()));
    assertEquals(List.of(session), answer.result().sessions());
  }

  @Test
  void aSilentServerWithoutAConnectionBecomesAWarningSoon() throws Exception {
    Future<SqlActivity> silent = Promise.<SqlActivity>promise().future();
    Future<SqlActivity> connected = SqlRoutes.orWarning(new NodeId(2), true, silent);
    SqlActivity warning =
        SqlRoutes.orWarning(new NodeId(3), false, silent).await(4, TimeUnit.SECONDS);
    assertTrue(warning.warnings().getFirst().contains("any gateways of n3 are missing"));
    assertFalse(connected.isComplete());
  }
}
