package meridian.gateway.etcd.lease;

import static meridian.gateway.etcd.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.meridian.etcd.LeaseGrantRequest;
import dev.meridian.etcd.LeaseGrantResponse;
import dev.meridian.etcd.LeaseKeepAliveRequest;
import dev.meridian.etcd.LeaseKeepAliveResponse;
import dev.meridian.etcd.LeaseLeasesRequest;
import dev.meridian.etcd.LeaseLeasesResponse;
import dev.meridian.etcd.LeaseRevokeRequest;
import dev.meridian.etcd.LeaseRevokeResponse;
import dev.meridian.etcd.LeaseStatus;
import dev.meridian.etcd.LeaseTimeToLiveRequest;
import dev.meridian.etcd.LeaseTimeToLiveResponse;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.WatchCreateRequest;
import dev.meridian.etcd.WatchRequest;
import dev.meridian.etcd.WatchResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.gateway.etcd.TestClient;
import meridian.gateway.etcd.TestEtcd;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.EtcdException;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LeaseServiceTest {
  private static TestEtcd etcd;
  private static TestClient client;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    etcd = new TestEtcd(folder, 1);
    client = etcd.connect(0);
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  @Test
  void grantsHaveEtcdsLimitsAndErrors() {
    assertEquals(2, grant(0, -5).getTTL());
    assertEquals(-7, grant(-7, 9_000_000_000L).getID());
    assertTrue(timeToLive(-7).getTTL() > 8_999_999_900L);
    assertFails(EtcdError.LEASE_EXISTS, () -> grant(-7, 10));
    assertFails(EtcdError.LEASE_TTL_TOO_LARGE, () -> grant(0, 9_000_000_001L));
    assertTrue(
        client
            .call(
                "Lease/LeaseLeases",
                LeaseLeasesRequest.getDefaultInstance(),
                LeaseLeasesResponse.getDefaultInstance())
            .getLeasesList()
            .contains(LeaseStatus.newBuilder().setID(-7).build()));
    revoke(-7);
    assertFails(EtcdError.LEASE_NOT_FOUND, () -> revoke(-7));
    assertEquals(-1, timeToLive(-7).getTTL());
  }

  @Test
  void aRevocationDeletesTheAttachedKeysAtOneRevision() {
    long id = grant(0, 600).getID();
    List.of("a-revoked", "h-kept", "z-revoked").forEach(key -> attach(key, id));
    client.put("h-kept", "detached");
    LeaseTimeToLiveResponse lease = timeToLive(id);
    assertEquals(List.of(bytes("a-revoked"), bytes("z-revoked")), lease.getKeysList());
    assertEquals(600, lease.getGrantedTTL());
    long revision = revoke(id);
    for (String key : List.of("a-revoked", "z-revoked")) {
      var before = RangeRequest.newBuilder().setKey(bytes(key)).setRevision(revision - 1);
      assertEquals(1, client.range(before).getCount());
      assertEquals(0, client.get(key).getCount());
    }
    assertEquals(1, client.get("h-kept").getCount());
    assertFails(EtcdError.LEASE_NOT_FOUND, () -> attach("a-revoked", id));
  }

  @Test
  void aLeaseEndsOneTimeToLiveAfterItsLastRenewal() throws InterruptedException {
    long id = grant(0, 3).getID();
    attach("expiring", id);
    try (var renewals = keepAlive();
        var watch = client.open("Watch/Watch", WatchResponse.getDefaultInstance())) {
      var create = WatchCreateRequest.newBuilder().setKey(bytes("expiring"));
      assertTrue(
          watch
              .send(WatchRequest.newBuilder().setCreateRequest(create).build())
              .take()
              .getCreated());
      long renewedNanos = 0;
      for (int i = 0; i < 10; i++) {
        Thread.sleep(500);
        renewedNanos = System.nanoTime();
        assertEquals(3, renewals.send(renewal(id)).take().getTTL());
      }
      assertEquals(0, watch.take().getEvents(0).getKv().getVersion());
      assertTrue(System.nanoTime() - renewedNanos >= Duration.ofSeconds(3).toNanos());
      assertEquals(0, renewals.send(renewal(id)).take().getTTL());
    }
  }

  @Test
  void renewalsAreAnsweredInOrderBeforeTheStreamEnds() {
    long id = grant(0, 600).getID();
    try (var renewals = keepAlive()) {
      for (int i = 0; i < 2_000; i++) {
        renewals.send(renewal(i % 2 == 0 ? id : i));
      }
      renewals.end();
      for (int i = 0; i < 2_000; i++) {
        LeaseKeepAliveResponse response = renewals.take();
        assertEquals(i % 2 == 0 ? id : i, response.getID());
        assertEquals(i % 2 == 0 ? 600 : 0, response.getTTL());
      }
      renewals.awaitEnd();
    }
  }

  @Test
  void aLeaseTooLargeForAnOrdinaryCommitEndsAtOneRevision() {
    long id = grant(0, 600).getID();
    String prefix = "large/" + "x".repeat(3_000);
    int count = Limits.TXN_BYTES_MAX / prefix.length();
    try (Database db = Meridian.connect(etcd.server().uri())) {
      for (int part = 0; part < 4; part++) {
        int first = part;
        var _ =
            db.revisions()
                .write(
                    tx -> {
                      for (int i = first; i < count; i += 4) {
                        Key key = EtcdSpace.stored(bytes(prefix + i).toByteArray());
                        tx.put(key, EtcdValue.created(id, ByteBuffer.allocate(0)).encode());
                        tx.put(EtcdLeaseRows.attached(id, key), Value.EMPTY);
                      }
                      return true;
                    });
      }
    }
    long revision = revoke(id);
    var all =
        RangeRequest.newBuilder()
            .setKey(bytes("large/"))
            .setRangeEnd(bytes("large0"))
            .setCountOnly(true);
    assertEquals(0, client.range(all.setRevision(revision)).getCount());
    assertEquals(count, client.range(all.setRevision(revision - 1)).getCount());
  }

  private static void assertFails(EtcdError error, Executable call) {
    assertEquals(error.text(), assertThrows(EtcdException.class, call).text());
  }

  private static LeaseGrantResponse grant(long id, long ttl) {
    return client.call(
        "Lease/LeaseGrant",
        LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build(),
        LeaseGrantResponse.getDefaultInstance());
  }

  private static long revoke(long id) {
    var request = LeaseRevokeRequest.newBuilder().setID(id).build();
    return client
        .call("Lease/LeaseRevoke", request, LeaseRevokeResponse.getDefaultInstance())
        .getHeader()
        .getRevision();
  }

  private static LeaseTimeToLiveResponse timeToLive(long id) {
    return client.call(
        "Lease/LeaseTimeToLive",
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build(),
        LeaseTimeToLiveResponse.getDefaultInstance());
  }

  private static void attach(String key, long id) {
    client.put(PutRequest.newBuilder().setKey(bytes(key)).setLease(id));
  }

  private static TestClient.Stream<LeaseKeepAliveResponse> keepAlive() {
    return client.open("Lease/LeaseKeepAlive", LeaseKeepAliveResponse.getDefaultInstance());
  }

  private static LeaseKeepAliveRequest renewal(long id) {
    return LeaseKeepAliveRequest.newBuilder().setID(id).build();
  }
}
