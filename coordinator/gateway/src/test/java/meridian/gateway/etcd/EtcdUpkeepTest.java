package meridian.gateway.etcd;

import static meridian.gateway.access.Eventually.eventually;
import static meridian.gateway.etcd.EtcdServerTest.fails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.meridian.etcd.AlarmMember;
import dev.meridian.etcd.AlarmRequest;
import dev.meridian.etcd.AlarmResponse;
import dev.meridian.etcd.AlarmType;
import dev.meridian.etcd.AuthenticateRequest;
import dev.meridian.etcd.AuthenticateResponse;
import dev.meridian.etcd.MemberListRequest;
import dev.meridian.etcd.MemberListResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.backup.EtcdCopies;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.EtcdException;
import meridian.model.EtcdSpace;
import meridian.model.Value;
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
  void aReaderSufficesForMembersAndHistoryAndAfterAnImport(@TempDir Path folder) throws Exception {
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

        Database importer = db.withReservedKeys();
        importer.transact(
            tx -> {
              EtcdCopies.close(tx, Value.EMPTY);
            });
        assertEquals(
            EtcdSpace.IS_CLOSED, assertThrows(EtcdException.class, () -> other.get("a")).text());
        eventually(() -> health(etcd.url(1)) == 503);
        importer.transact(
            tx -> {
              EtcdCopies.open(tx, 1, Optional.empty());
            });
        eventually(() -> health(etcd.url(1)) == 200);
        assertEquals(0, other.get("a").getCount());
      }
    }
  }

  private static int health(String url) {
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var request = HttpRequest.newBuilder(URI.create(url + "/health")).build();
      return http.sendAsync(request, HttpResponse.BodyHandlers.discarding()).join().statusCode();
    }
  }

  private static List<AlarmMember> alarms(TestClient client, AlarmRequest.Builder request) {
    return client
        .call("Maintenance/Alarm", request.build(), AlarmResponse.getDefaultInstance())
        .getAlarmsList();
  }

  private static boolean isRefusedForSpace(TestClient client) {
    try {
      client.put("early", "x");
      return false;
    } catch (EtcdException refused) {
      return refused.is(EtcdError.NO_SPACE);
    }
  }

  @Test
  void aFullDiskRefusesPutsAndStillServesReads(@TempDir Path folder) throws Exception {
    Files.writeString(folder.resolve("server.yaml"), "tuning: {disk-headroom: 100000GiB}");
    try (var etcd = new TestEtcd(folder, 1)) {
      TestClient client = etcd.connect(0);
      // A new shard learns of the full disk only with the server's next report.
      eventually(() -> isRefusedForSpace(client));
      fails(EtcdError.NO_SPACE, () -> client.put("a", "x"));
      assertEquals(0, client.get("a").getCount());

      etcd.addGateway();
      TestClient other = etcd.connect(1);
      var list = AlarmRequest.newBuilder();
      eventually(() -> !alarms(other, list).isEmpty());
      AlarmMember alarm = alarms(other, list).getFirst();
      assertEquals(AlarmType.NOSPACE, alarm.getAlarm());
      var disarm = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE);
      assertEquals(List.of(alarm), alarms(client, disarm.setMemberID(alarm.getMemberID())));
      eventually(() -> alarms(other, list).isEmpty());
    }
  }
}
