package meridian.gateway.etcd.watch;

import static meridian.gateway.etcd.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.CompactionRequest;
import dev.meridian.etcd.CompactionResponse;
import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.DeleteRangeResponse;
import dev.meridian.etcd.Event;
import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.WatchCancelRequest;
import dev.meridian.etcd.WatchCreateRequest;
import dev.meridian.etcd.WatchProgressRequest;
import dev.meridian.etcd.WatchRequest;
import dev.meridian.etcd.WatchResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.gateway.etcd.TestClient;
import meridian.gateway.etcd.TestEtcd;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Timestamp;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Watches at one gateway what is written at another.
@Tag("slow")
class WatchServiceTest {
  private static TestEtcd etcd;
  private static TestClient writer;
  private static TestClient watcher;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    etcd = new TestEtcd(folder, 2);
    writer = etcd.connect(0);
    watcher = etcd.connect(1);
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  @Test
  void eventsCarryTheStoredKeysAndTheirPredecessors() {
    try (var stream = watch(key("events").setPrevKv(true))) {
      writer.put("events", "1");
      KeyValue first = writer.get("events").getKvs(0);
      writer.put("events", "2");
      KeyValue second = writer.get("events").getKvs(0);
      long deleted = delete("events", "");
      assertEquals(
          List.of(
              Event.newBuilder().setKv(first).build(),
              Event.newBuilder().setKv(second).setPrevKv(first).build(),
              Event.newBuilder()
                  .setType(Event.EventType.DELETE)
                  .setKv(KeyValue.newBuilder().setKey(bytes("events")).setModRevision(deleted))
                  .setPrevKv(second)
                  .build()),
          events(stream, 3));
    }
  }

  @Test
  void aWatchStartsAtItsRevisionAndARevisionOfSeveralShardsIsOneResponse() {
    writer.put("f-shard", "");
    long start = writer.put("g-shard", "").getHeader().getRevision();
    delete("f-shard", "g-share");
    WatchCreateRequest.Builder both = key("f-shard").setRangeEnd(bytes("g-share"));
    try (var all = watch(both.setStartRevision(start));
        var deletions = watch(both.addFilters(WatchCreateRequest.FilterType.NOPUT))) {
      List<Event> events = events(all, 3);
      assertEquals(start, events.getFirst().getKv().getModRevision());
      assertFalse(events.getLast().hasPrevKv());
      assertEquals(events.subList(1, 3), deletions.take().getEventsList());
    }
  }

  @Test
  void requestedProgressCoversWritesOfOtherKeysAtOtherGateways() {
    try (var stream = watch(key("progress"))) {
      long startNanos = System.nanoTime();
      for (int round = 0; round < 20; round++) {
        long watched = writer.put("progress", "").getHeader().getRevision();
        long other = writer.put("another", "").getHeader().getRevision();
        stream.send(
            WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
        assertEquals(watched, stream.take().getEvents(0).getKv().getModRevision());
        WatchResponse progress = stream.take();
        assertEquals(-1, progress.getWatchId());
        assertTrue(progress.getHeader().getRevision() >= other);
      }
      // Unrequested progress takes over a second.
      assertTrue(System.nanoTime() - startNanos < 15_000_000_000L);
    }
  }

  @Test
  void anEventIsPublishedBeforeItIsSent() {
    writer.get("another"); // A gateway's first request raises the mark too.
    try (var stream = watch(key("unpublished"));
        Database db = Meridian.connect(etcd.server().uri())) {
      // The next timestamp after this one is that of a revision.
      db.saw(new Timestamp(Timestamp.ofMillis(db.now().millis() + 500).packed() - 1));
      // This is what a gateway leaves that fails between its commit and the publication.
      Timestamp committed =
          db.withReservedKeys()
              .put(
                  EtcdSpace.stored(bytes("unpublished").toByteArray()),
                  EtcdValue.created(0, ByteBuffer.allocate(0)).encode());
      long revision = stream.take().getEvents(0).getKv().getModRevision();
      assertEquals(EtcdSpace.revision(committed), revision);
      assertTrue(writer.get("another").getHeader().getRevision() >= revision);
    }
  }

  @Test
  void aRestoredKeyIsNoEventButCancelsTheWatch() {
    try (var stream = watch(key("restored"));
        Database db = Meridian.connect(etcd.server().uri())) {
      var copy = new EtcdValue(7, 7, 1, 0, ByteBuffer.allocate(0));
      db.saw(db.now().plusMillis(100));
      Timestamp committed =
          db.withReservedKeys()
              .put(EtcdSpace.stored(bytes("restored").toByteArray()), copy.encode());
      WatchResponse response = stream.take();
      assertEquals(List.of(), response.getEventsList());
      assertTrue(response.getCanceled());
      assertTrue(response.getCompactRevision() > EtcdSpace.revision(committed));
    }
  }

  @Test
  void aWatchMayStartAtTheCompactionAndNotBefore() {
    long revision = writer.put("compacted", "").getHeader().getRevision();
    writer.call(
        "KV/Compact",
        CompactionRequest.newBuilder().setRevision(revision).build(),
        CompactionResponse.getDefaultInstance());
    try (var at = watch(key("compacted").setStartRevision(revision));
        var before = watch(key("compacted").setStartRevision(revision - 1))) {
      assertEquals(revision, at.take().getEvents(0).getKv().getModRevision());
      WatchResponse refusal = before.take();
      assertTrue(refusal.getCanceled());
      assertEquals(revision, refusal.getCompactRevision());
    }
  }

  @Test
  void aRefusedOrCancelledWatchLeavesItsStreamOpen() {
    try (var stream = watch(key("cancelled"))) {
      stream.send(create(key("z").setRangeEnd(bytes("a"))));
      assertEquals("mvcc: watcher range is empty", stream.take().getCancelReason());
      stream.send(
          WatchRequest.newBuilder()
              .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(0))
              .build());
      assertTrue(stream.take().getCanceled());
      // The JSON routes close their side of the stream too.
      stream.send(create(key("cancelled"))).end();
      assertEquals(1, stream.take().getWatchId());
      writer.put("cancelled", "");
      assertEquals(1, stream.take().getWatchId());
    }
  }

  @Test
  void aBacklogLargerThanTheQueueArrivesWholeAndInOrder() {
    var put = PutRequest.newBuilder().setKey(bytes("backlog"));
    put.setValue(ByteString.copyFrom(new byte[500_000]));
    List<Long> revisions = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      revisions.add(writer.put(put).getHeader().getRevision());
    }
    try (var stream = watch(key("backlog").setStartRevision(revisions.getFirst()))) {
      assertEquals(
          revisions,
          events(stream, 24).stream().map(event -> event.getKv().getModRevision()).toList());
    }
  }

  private static long delete(String key, String end) {
    var request = DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
    return writer
        .call("KV/DeleteRange", request.build(), DeleteRangeResponse.getDefaultInstance())
        .getHeader()
        .getRevision();
  }

  private static WatchCreateRequest.Builder key(String key) {
    return WatchCreateRequest.newBuilder().setKey(bytes(key));
  }

  private static WatchRequest create(WatchCreateRequest.Builder request) {
    return WatchRequest.newBuilder().setCreateRequest(request).build();
  }

  private static TestClient.Stream<WatchResponse> watch(WatchCreateRequest.Builder request) {
    var stream = watcher.open("Watch/Watch", WatchResponse.getDefaultInstance());
    WatchResponse created = stream.send(create(request)).take();
    assertTrue(created.getCreated() && !created.getCanceled(), created::toString);
    return stream;
  }

  private static List<Event> events(TestClient.Stream<WatchResponse> stream, int count) {
    List<Event> events = new ArrayList<>();
    while (events.size() < count) {
      events.addAll(stream.take().getEventsList());
    }
    return events;
  }
}
