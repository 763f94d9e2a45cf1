package meridian.gateway.etcd;

import static meridian.gateway.access.Eventually.eventually;
import static meridian.gateway.etcd.EtcdServerTest.fails;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.meridian.etcd.AuthenticateRequest;
import dev.meridian.etcd.AuthenticateResponse;
import dev.meridian.etcd.MemberListRequest;
import dev.meridian.etcd.MemberListResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.gateway.etcd.call.EtcdError;
import meridian.model.EtcdSpace;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.server.etcd.History;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what needs a cluster in a state of its own.
@Tag("slow")
class EtcdUpkeepTest {
  @Test
  void aReaderSufficesForMembersAndHistory(@TempDir Path folder) throws Exception {
    try (var etcd = new TestEtcd(folder, 0)) {
      etcd.server().node().addUser("root", "root-secret", true, List.of());
      etcd.server()
          .node()
          .addUser("bob", "bob-secret", false, List.of(new Grant(Right.READ, EtcdSpace.KEYS)));
      etcd.addGateway();
      etcd.addGateway();
      var login = AuthenticateRequest.newBuilder().setName("bob").setPassword("bob-secret").build();
      String token =
          etcd.connect(0)
              .call("Auth/Authenticate", login, AuthenticateResponse.getDefaultInstance())
              .getToken();
      etcd.connect(0).with("token", token).get("a");
      TestClient other = etcd.connect(1).with("token", token);
      eventually(
          () ->
              other
                      .call(
                          "Cluster/MemberList",
                          MemberListRequest.getDefaultInstance(),
                          MemberListResponse.getDefaultInstance())
                      .getMembersCount()
                  == 2);
      try (Database db =
          Meridian.connect(etcd.server().uri().replace("//", "//root:root-secret@"))) {
        eventually(() -> db.feeds().find(History.FEED).isPresent());
      }
    }
  }

  @Test
  void aFullDiskRefusesPutsAndStillServesReads(@TempDir Path folder) throws Exception {
    Files.writeString(folder.resolve("server.yaml"), "tuning: {disk-headroom: 100000GiB}");
    try (var etcd = new TestEtcd(folder, 1)) {
      TestClient client = etcd.connect(0);
      fails(EtcdError.NO_SPACE, () -> client.put("a", "x"));
      assertEquals(0, client.get("a").getCount());
    }
  }
}
