package meridian.gateway.etcd.watch;

import static meridian.gateway.etcd.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.meridian.etcd.AuthenticateRequest;
import dev.meridian.etcd.AuthenticateResponse;
import dev.meridian.etcd.Event;
import dev.meridian.etcd.LeaseGrantRequest;
import dev.meridian.etcd.LeaseGrantResponse;
import dev.meridian.etcd.LeaseRevokeRequest;
import dev.meridian.etcd.LeaseRevokeResponse;
import dev.meridian.etcd.LeaseTimeToLiveRequest;
import dev.meridian.etcd.LeaseTimeToLiveResponse;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.WatchCreateRequest;
import dev.meridian.etcd.WatchRequest;
import dev.meridian.etcd.WatchResponse;
import java.nio.file.Path;
import java.util.List;
import meridian.gateway.etcd.TestClient;
import meridian.gateway.etcd.TestEtcd;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.EtcdException;
import meridian.model.EtcdSpace;
import meridian.rights.Grant;
import meridian.rights.Right;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// ada may write `ada/`, and bob may read it.
@Tag("slow")
class WatchAndLeaseRightsTest {
  private static final String SECRET = "correct-horse";

  private static TestEtcd etcd;
  private static TestClient root;
  private static TestClient ada;
  private static TestClient bob;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    etcd = new TestEtcd(folder, 1);
    var keys = EtcdSpace.stored(bytes("ada/").toByteArray());
    etcd.server().node().addUser("root", SECRET, true, List.of());
    etcd.server().node().addUser("ada", SECRET, false, List.of(new Grant(Right.WRITE, keys)));
    etcd.server().node().addUser("bob", SECRET, false, List.of(new Grant(Right.READ, keys)));
    root = login("root");
    ada = login("ada");
    bob = login("bob");
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  @Test
  void aWatchNeedsTheRightToReadEvenIfAnotherUserHasAFeed() {
    try (var allowed = watch(root, "secret");
        var denied = watch(ada, "secret")) {
      assertFalse(allowed.take().getCanceled());
      WatchResponse refusal = denied.take();
      assertTrue(refusal.getCreated() && refusal.getCanceled());
      assertEquals(WatchService.DENIED, refusal.getCancelReason());
    }
  }

  @Test
  void aReaderSeesTheExpiryOfAnotherUsersLease() {
    try (var stream = watch(bob, "ada/session")) {
      assertFalse(stream.take().getCanceled());
      attach(ada, "ada/session", 3);
      assertEquals(Event.EventType.PUT, stream.take().getEvents(0).getType());
      assertEquals(Event.EventType.DELETE, stream.take().getEvents(0).getType());
    }
  }

  @Test
  void aLeaseGivesNoAccessToItsKeys() {
    long id = attach(root, "leased-secret", 600);
    var revoke = LeaseRevokeRequest.newBuilder().setID(id).build();
    var list = LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build();
    isDenied(() -> ada.call("Lease/LeaseRevoke", revoke, LeaseRevokeResponse.getDefaultInstance()));
    isDenied(
        () ->
            ada.call("Lease/LeaseTimeToLive", list, LeaseTimeToLiveResponse.getDefaultInstance()));
    assertEquals(1, root.get("leased-secret").getCount());
  }

  private static void isDenied(Executable call) {
    assertEquals(
        EtcdError.PERMISSION_DENIED.text(), assertThrows(EtcdException.class, call).text());
  }

  private static long attach(TestClient client, String key, long ttl) {
    var grant = LeaseGrantRequest.newBuilder().setTTL(ttl).build();
    long id =
        client.call("Lease/LeaseGrant", grant, LeaseGrantResponse.getDefaultInstance()).getID();
    client.put(PutRequest.newBuilder().setKey(bytes(key)).setLease(id));
    return id;
  }

  private static TestClient.Stream<WatchResponse> watch(TestClient client, String key) {
    var create = WatchCreateRequest.newBuilder().setKey(bytes(key));
    return client
        .open("Watch/Watch", WatchResponse.getDefaultInstance())
        .send(WatchRequest.newBuilder().setCreateRequest(create).build());
  }

  private static TestClient login(String name) {
    var request = AuthenticateRequest.newBuilder().setName(name).setPassword(SECRET).build();
    TestClient client = etcd.connect(0);
    var type = AuthenticateResponse.getDefaultInstance();
    return client.with("token", client.call("Auth/Authenticate", request, type).getToken());
  }
}
