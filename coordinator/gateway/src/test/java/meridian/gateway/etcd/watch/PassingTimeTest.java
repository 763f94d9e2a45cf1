package meridian.gateway.etcd.watch;

import static meridian.gateway.etcd.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.meridian.etcd.LeaseGrantRequest;
import dev.meridian.etcd.LeaseGrantResponse;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.WatchCreateRequest;
import dev.meridian.etcd.WatchRequest;
import dev.meridian.etcd.WatchResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.PermanentException;
import meridian.gateway.etcd.TestClient;
import meridian.gateway.etcd.TestEtcd;
import meridian.model.ErrorReason;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.server.etcd.History;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Servers collect old versions only after they have run for a minute.
@Tag("extended")
class PassingTimeTest {
  @Test
  void aClockJumpEndsNeitherALeaseNorTheHistory(@TempDir Path folder) throws Exception {
    try (var etcd = new TestEtcd(folder, 0)) {
      Database db = etcd.server().node().server().reaper();
      // The horizon can only move to a sample before the feed, and a shard that applies commits
      // takes one each second.
      LongSupplier commit = () -> db.withReservedKeys().put(EtcdSpace.MARK, Value.EMPTY).millis();
      long firstMillis = commit.getAsLong();
      await(() -> commit.getAsLong() > firstMillis + 1_000);
      etcd.addGateway();
      await(() -> db.feeds().find(History.FEED).isPresent());
      TestClient client = etcd.connect(0);
      var grant = LeaseGrantRequest.newBuilder().setID(1).setTTL(300).build();
      client.call("Lease/LeaseGrant", grant, LeaseGrantResponse.getDefaultInstance());
      var put = PutRequest.newBuilder().setKey(bytes("z")).setLease(1);
      long revision = client.put(put).getHeader().getRevision();

      etcd.server().node().server().clock().setWallOffsetMicros(600_000_000);
      long clock = leaseClock(db);
      await(() -> leaseClock(db) > clock + 2_000);
      assertEquals(1, client.get("z").getCount());

      await(() -> hasCollected(db));
      var create = WatchCreateRequest.newBuilder().setKey(bytes("z")).setStartRevision(1);
      var stream = client.open("Watch/Watch", WatchResponse.getDefaultInstance());
      stream.send(WatchRequest.newBuilder().setCreateRequest(create).build()).take();
      WatchResponse history = stream.take();
      assertEquals(1, history.getEventsCount(), history::toString);
      assertEquals(revision, history.getEvents(0).getKv().getModRevision());
    }
  }

  private static long leaseClock(Database db) {
    return db.get(EtcdLeaseRows.CLOCK).orElseThrow().asNumber().orElseThrow();
  }

  private static boolean hasCollected(Database db) {
    // The coordinator would answer a repeated range from its buffer.
    KeyRange key = KeyRange.point(EtcdSpace.stored(bytes("z" + db.now()).toByteArray()));
    try (var _ = db.watch(key, From.after(EtcdSpace.timestamp(0)))) {
      return false;
    } catch (PermanentException refused) {
      assertEquals(ErrorReason.SNAPSHOT_TOO_OLD, refused.errorReason());
      return true;
    }
  }

  private static void await(BooleanSupplier condition) {
    long startNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - startNanos < Duration.ofSeconds(140).toNanos());
      LockSupport.parkNanos(1_000_000_000);
    }
  }
}
