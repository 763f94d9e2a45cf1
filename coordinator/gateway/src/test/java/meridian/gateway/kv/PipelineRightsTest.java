package meridian.gateway.kv;

import static meridian.gateway.access.Eventually.eventually;
import static meridian.gateway.kv.PipelineClient.get;
import static meridian.gateway.kv.PipelineClient.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import meridian.client.Login;
import meridian.gateway.access.TestServer;
import meridian.model.Key;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.server.auth.UserChanges;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class PipelineRightsTest {
  private static final String SECRET = "correct-horse";

  private static Map<String, String> login(String secret) {
    return Map.of("authorization", new Login("ada", secret).authorization());
  }

  @Test
  void eachOperationHasTheCallersCurrentRights(@TempDir Path folder) throws Exception {
    try (var server = new TestServer(folder);
        var port = new TestPort(server.callers())) {
      eventually(
          () -> port.client.post("put", "{'key': 'secret', 'value': '1'}").statusCode() == 200);
      server.node().addUser("root", SECRET, true, List.of());
      server
          .node()
          .addUser("ada", SECRET, false, List.of(new Grant(Right.WRITE, Key.utf8("cart/"))));
      try (var ada = new PipelineClient(port, login(SECRET));
          var other = new PipelineClient(port, login("wrong"))) {
        assertEquals("UNAUTHENTICATED", other.status());
        assertTrue(ada.call(put(1, "cart/1", "pear")).hasPut());
        assertEquals("PERMISSION_DENIED", ada.call(get(2, "secret")).getError().getReason());
        assertEquals("PERMISSION_DENIED", ada.call(put(3, "secret", "2")).getError().getReason());
        server.node().directory().store().change(UserChanges.password("ada", "battery-staple"));
        eventually(
            () -> ada.call(get(4, "cart/1")).getError().getReason().equals("UNAUTHENTICATED"));
        assertEquals("UNAUTHENTICATED", ada.status());
      }
    }
  }
}
