package meridian.gateway.etcd.lock;

import static meridian.gateway.etcd.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.CampaignRequest;
import dev.meridian.etcd.CampaignResponse;
import dev.meridian.etcd.LeaderKey;
import dev.meridian.etcd.LeaderRequest;
import dev.meridian.etcd.LeaderResponse;
import dev.meridian.etcd.LeaseGrantRequest;
import dev.meridian.etcd.LeaseGrantResponse;
import dev.meridian.etcd.LockRequest;
import dev.meridian.etcd.LockResponse;
import dev.meridian.etcd.ProclaimRequest;
import dev.meridian.etcd.ProclaimResponse;
import dev.meridian.etcd.ResignRequest;
import dev.meridian.etcd.ResignResponse;
import dev.meridian.etcd.UnlockRequest;
import dev.meridian.etcd.UnlockResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import meridian.gateway.etcd.TestClient;
import meridian.gateway.etcd.TestEtcd;
import meridian.gateway.etcd.call.EtcdException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LocksAndElectionsTest {
  private static final long FIRST = 0xa;
  private static final long SECOND = 0xb;

  private static TestEtcd etcd;
  private static TestClient client;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    etcd = new TestEtcd(folder, 1);
    client = etcd.connect(0);
    for (long id : new long[] {FIRST, SECOND}) {
      client.call(
          "Lease/LeaseGrant",
          LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build(),
          LeaseGrantResponse.getDefaultInstance());
    }
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  @Test
  void aLockWaitsForEveryOlderKeyOfItsName() {
    client.put("order/z-of-a-client-library", "");
    client.put("order/y-of-a-client-library", "");
    try (var waiting = lock("order", FIRST)) {
      awaitVersion("order/a", 1);
      unlock(bytes("order/y-of-a-client-library"));
      client.put("order/0-later", "");
      long released = unlock(bytes("order/z-of-a-client-library"));
      LockResponse held = waiting.take();
      assertEquals(bytes("order/a"), held.getKey());
      assertTrue(held.getHeader().getRevision() >= released);
    }
  }

  @Test
  void aCancelledWaiterLeavesTheQueue() {
    lock("cancel", FIRST).take();
    try (var _ = lock("cancel", SECOND)) {
      awaitVersion("cancel/b", 1);
    }
    awaitVersion("cancel/b", 0);
    assertEquals(1, client.get("cancel/a").getCount());
  }

  @Test
  void aCancelledCallLeavesTheKeyOfItsRepetition() {
    ByteString held = lock("repeat", FIRST).take().getKey();
    var original = lock("repeat", SECOND);
    awaitVersion("repeat/b", 1);
    try (var repeated = lock("repeat", SECOND)) {
      awaitVersion("repeat/b", 2);
      original.close();
      LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
      unlock(held);
      assertEquals(bytes("repeat/b"), repeated.take().getKey());
    }
  }

  @Test
  void aWaiterWhoseKeyIsGoneDoesNotGetTheLock() {
    ByteString held = lock("gone", FIRST).take().getKey();
    try (var waiting = lock("gone", SECOND)) {
      awaitVersion("gone/b", 1);
      unlock(bytes("gone/b"));
      unlock(held);
      assertEquals(
          "mutex: session is expired", assertThrows(EtcdException.class, waiting::take).text());
    }
  }

  @Test
  void aLockWithoutALeaseGetsOne() {
    String key = lock("unleased", 0).take().getKey().toStringUtf8();
    assertEquals(key, "unleased/" + Long.toHexString(client.get(key).getKvs(0).getLease()));
  }

  @Test
  void anObserverSeesEachLeaderAndProclamation() {
    var name = LeaderRequest.newBuilder().setName(bytes("vote")).build();
    LeaderResponse type = LeaderResponse.getDefaultInstance();
    assertEquals(
        "election: no leader",
        assertThrows(EtcdException.class, () -> client.call("Election/Leader", name, type)).text());
    try (var observer = client.open("Election/Observe", type).send(name).end()) {
      LeaderKey first = campaign(FIRST, "first").take().getLeader();
      assertEquals(bytes("first"), observer.take().getKv().getValue());
      var second = campaign(SECOND, "second");
      awaitVersion("vote/b", 1);
      proclaim(first, "still first");
      client.call(
          "Election/Resign",
          ResignRequest.newBuilder().setLeader(first).build(),
          ResignResponse.getDefaultInstance());
      assertEquals(bytes("vote/b"), second.take().getLeader().getKey());
      assertEquals(bytes("still first"), observer.take().getKv().getValue());
      assertEquals(client.call("Election/Leader", name, type).getKv(), observer.take().getKv());
      assertEquals(
          "election: not leader",
          assertThrows(EtcdException.class, () -> proclaim(first, "late")).text());
    }
  }

  private static TestClient.Stream<LockResponse> lock(String name, long lease) {
    return client
        .open("Lock/Lock", LockResponse.getDefaultInstance())
        .send(LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build())
        .end();
  }

  private static long unlock(ByteString key) {
    var request = UnlockRequest.newBuilder().setKey(key).build();
    return client
        .call("Lock/Unlock", request, UnlockResponse.getDefaultInstance())
        .getHeader()
        .getRevision();
  }

  private static TestClient.Stream<CampaignResponse> campaign(long lease, String value) {
    var request = CampaignRequest.newBuilder().setName(bytes("vote")).setLease(lease);
    return client
        .open("Election/Campaign", CampaignResponse.getDefaultInstance())
        .send(request.setValue(bytes(value)).build())
        .end();
  }

  private static void proclaim(LeaderKey leader, String value) {
    client.call(
        "Election/Proclaim",
        ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes(value)).build(),
        ProclaimResponse.getDefaultInstance());
  }

  /// @param version 0 for an absent key
  private static void awaitVersion(String key, long version) {
    long startNanos = System.nanoTime();
    while (client.get(key).getKvsList().stream().mapToLong(kv -> kv.getVersion()).sum()
        != version) {
      assertTrue(System.nanoTime() - startNanos < Duration.ofSeconds(30).toNanos(), key);
      LockSupport.parkNanos(10_000_000);
    }
  }
}
