package meridian.gateway.etcd;

import static meridian.gateway.access.Eventually.eventually;
import static meridian.gateway.etcd.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.AuthStatusRequest;
import dev.meridian.etcd.AuthStatusResponse;
import dev.meridian.etcd.CompactionRequest;
import dev.meridian.etcd.CompactionResponse;
import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.DeleteRangeResponse;
import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.LeaseGrantRequest;
import dev.meridian.etcd.LeaseGrantResponse;
import dev.meridian.etcd.LeaseRevokeRequest;
import dev.meridian.etcd.LeaseRevokeResponse;
import dev.meridian.etcd.MemberListRequest;
import dev.meridian.etcd.MemberListResponse;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RangeResponse;
import dev.meridian.etcd.RequestOp;
import dev.meridian.etcd.ResponseHeader;
import dev.meridian.etcd.TxnRequest;
import dev.meridian.etcd.Unsupported;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Transaction;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.EtcdException;
import meridian.model.ChangeFeed;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.server.etcd.History;
import meridian.txn.Projection;
import meridian.txn.Reading;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Tests two gateways on a real server. `EtcdDifferentialTest` compares their answers with etcd's.
@Tag("slow")
class EtcdServerTest {
  @TempDir private static Path folder;
  private static TestEtcd etcd;
  private static TestClient first;
  private static TestClient second;

  @BeforeAll
  static void start() throws Exception {
    etcd = new TestEtcd(folder, 2);
    first = etcd.connect(0);
    second = etcd.connect(1);
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  static void fails(EtcdError error, Executable call) {
    assertEquals(error.text(), assertThrows(EtcdException.class, call).text());
  }

  private static HttpResponse<String> post(String path, String body) throws Exception {
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var request =
          HttpRequest.newBuilder(URI.create(etcd.url(0) + path))
              .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  /// Each of clientv3's contenders for a mutex puts its own key, and reads all the others.
  @Test
  void manyContendersForALockAllGetAnAnswer() {
    var owner =
        RangeRequest.newBuilder()
            .setKey(TestClient.bytes("mutex/"))
            .setRangeEnd(TestClient.bytes("mutex0"))
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            .setSortOrder(RangeRequest.SortOrder.ASCEND)
            .build();
    Function<Integer, Long> contend =
        number -> {
          var txn = TxnRequest.newBuilder();
          txn.addSuccessBuilder()
              .getRequestPutBuilder()
              .setKey(TestClient.bytes("mutex/" + number));
          txn.addSuccessBuilder().setRequestRange(owner.toBuilder().setLimit(1));
          return (number % 2 == 0 ? first : second)
              .txn(txn)
              .getResponses(1)
              .getResponseRange()
              .getCount();
        };
    List<Long> counts =
        IntStream.range(0, 150)
            .boxed()
            .gather(Gatherers.mapConcurrent(150, contend))
            .sorted()
            .toList();
    assertEquals(LongStream.rangeClosed(1, 150).boxed().toList(), counts);
  }

  @Test
  void aLargeRangeArrivesWholeAndItsKeysNeedNoValues() {
    String value = "v".repeat(100_000);
    for (int i = 10; i < 40; i++) {
      first.put("large/" + i, value + i);
    }
    var all =
        RangeRequest.newBuilder()
            .setKey(TestClient.bytes("large/"))
            .setRangeEnd(TestClient.bytes("large0"))
            .setLimit(29);
    RangeResponse whole = second.range(all);
    assertEquals(List.of(30L, true), List.of(whole.getCount(), whole.getMore()));
    assertEquals(
        IntStream.range(10, 39).mapToObj(i -> value + i).toList(),
        whole.getKvsList().stream().map(kv -> kv.getValue().toStringUtf8()).toList());
    assertEquals(
        whole.getKvsList().stream().map(kv -> kv.toBuilder().clearValue().build()).toList(),
        second.range(all.setKeysOnly(true)).getKvsList());

    try (Database db = Meridian.connect(etcd.server().uri())) {
      KeyRange keys = KeyRange.prefix(EtcdSpace.stored(all.getKey().toByteArray()));
      var headers = new Reading.Range(keys, 0, false, Projection.Plain.HEADERS);
      var rows = db.revisions().read(true, tx -> tx.stretch(headers).rows()).value();
      assertEquals(EtcdValue.HEADER_BYTES, rows.getFirst().value().size());
    }
  }

  @Test
  void theWritesOfOneKeyOnAConnectionDoNotAbortEachOther() throws Exception {
    Key key = EtcdSpace.stored(new byte[] {'q'});
    var attempts = new AtomicInteger();
    Function<Transaction, Boolean> rewrite =
        tx -> {
          attempts.incrementAndGet();
          var _ = tx.get(key);
          tx.put(key, EtcdValue.created(0, ByteBuffer.allocate(0)).encode());
          return true;
        };
    try (Database db = Meridian.connect(etcd.server().uri());
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Callable<Long> write =
          () -> db.newSession().revisions().write(Optional.of(key), rewrite).revision();
      for (var revision : threads.invokeAll(Collections.nCopies(32, write))) {
        assertNotEquals(0, revision.get());
      }
    }
    assertEquals(32, attempts.get());
  }

  @Test
  void aLeaseSparesAKeyThatOnlyAStaleRowAttaches() {
    var grant = LeaseGrantRequest.newBuilder().setID(77).setTTL(600).build();
    first.call("Lease/LeaseGrant", grant, LeaseGrantResponse.getDefaultInstance());
    first.put("s", "kept");
    try (Database db = Meridian.connect(etcd.server().uri())) {
      db.withReservedKeys()
          .put(EtcdLeaseRows.attached(77, EtcdSpace.stored(new byte[] {'s'})), Value.EMPTY);
    }
    var revoke = LeaseRevokeRequest.newBuilder().setID(77).build();
    first.call("Lease/LeaseRevoke", revoke, LeaseRevokeResponse.getDefaultInstance());
    assertEquals(1, first.get("s").getCount());
  }

  @Test
  void gatewaysShareTheClusterIdAndListEachOther() throws Exception {
    ResponseHeader one = first.get("x").getHeader();
    ResponseHeader other = second.get("x").getHeader();
    assertNotEquals(0, one.getClusterId());
    assertEquals(one.getClusterId(), other.getClusterId());
    assertNotEquals(one.getMemberId(), other.getMemberId());
    Set<String> expected =
        Set.of(one.getMemberId() + etcd.url(0), other.getMemberId() + etcd.url(1));
    eventually(
        () ->
            first
                .call(
                    "Cluster/MemberList",
                    MemberListRequest.getDefaultInstance(),
                    MemberListResponse.getDefaultInstance())
                .getMembersList()
                .stream()
                .map(member -> member.getID() + member.getClientURLs(0))
                .collect(Collectors.toSet())
                .equals(expected));
  }

  @Test
  void concurrentPutsOfOneKeyAllCount() throws Exception {
    List<Callable<Long>> puts = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      TestClient client = i % 2 == 0 ? first : second;
      puts.add(() -> client.put("hot", "v").getHeader().getRevision());
    }
    List<Long> revisions;
    try (var threads = Executors.newFixedThreadPool(8)) {
      revisions =
          threads.invokeAll(puts).stream().map(put -> put.resultNow()).sorted().distinct().toList();
    }
    KeyValue kv = first.get("hot").getKvs(0);
    assertEquals(40, revisions.size());
    assertEquals(
        List.of(40L, revisions.getFirst(), revisions.getLast()),
        List.of(kv.getVersion(), kv.getCreateRevision(), kv.getModRevision()));
  }

  @Test
  void aListingPagesThroughOneRevisionOnAnyGateway() {
    for (int batch = 0; batch < 12; batch++) {
      var txn = TxnRequest.newBuilder();
      for (int i = 0; i < 100; i++) {
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(bytes("list/%04d".formatted(100 * batch + i)))
            .setValue(ByteString.copyFrom(new byte[1_000]));
      }
      first.txn(txn);
    }
    var request = RangeRequest.newBuilder().setKey(bytes("list/")).setRangeEnd(bytes("list0"));
    RangeResponse whole = second.range(request);
    var delete =
        DeleteRangeRequest.newBuilder().setKey(request.getKey()).setRangeEnd(request.getRangeEnd());
    assertEquals(
        1_200,
        first
            .call("KV/DeleteRange", delete.build(), DeleteRangeResponse.getDefaultInstance())
            .getDeleted());
    assertEquals(0, second.range(request).getCount());

    List<KeyValue> paged = new ArrayList<>();
    request.setRevision(whole.getHeader().getRevision()).setLimit(250);
    for (TestClient client : List.of(first, first, second, second, first)) {
      RangeResponse page = client.range(request);
      assertEquals(1_200 - paged.size(), page.getCount());
      paged.addAll(page.getKvsList());
      assertEquals(paged.size() < 1_200, page.getMore());
      request.setKey(paged.getLast().getKey().concat(bytes("\0")));
    }
    assertEquals(whole.getKvsList(), paged);
  }

  @Test
  void anOversizedOrMalformedRequestChangesNothing() {
    var put = PutRequest.newBuilder().setKey(bytes("big"));
    ByteString largest = ByteString.copyFrom(new byte[(3 << 19) - 100]);
    first.put(put.setValue(largest));
    fails(
        EtcdError.REQUEST_TOO_LARGE,
        () -> first.put(put.setValue(ByteString.copyFrom(new byte[3 << 19]))));
    for (int size : List.of(3 << 20, 17 << 20)) {
      ByteString huge = ByteString.copyFrom(new byte[size]);
      var refusal = assertThrows(EtcdException.class, () -> first.put(put.setValue(huge)));
      assertEquals(GrpcStatus.RESOURCE_EXHAUSTED, refusal.status());
    }
    var cut =
        first
            .open("KV/Put", RangeResponse.getDefaultInstance())
            .sendBytes(new byte[] {10, 3, 'b', 'i', 'g', 18, 9})
            .end();
    assertEquals(GrpcStatus.INTERNAL, assertThrows(EtcdException.class, cut::take).status());

    var txn =
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put.clearValue()));
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("k".repeat(4_001)));
    assertTrue(
        assertThrows(EtcdException.class, () -> first.txn(txn))
            .text()
            .contains("the limit is 4000"));
    // etcd 3.5 crashes on this, and later releases refuse it.
    var unsortable = RangeRequest.newBuilder().setKey(bytes("big")).setSortTargetValue(9);
    fails(EtcdError.INVALID_SORT_OPTION, () -> first.range(unsortable));
    assertEquals(largest, second.get("big").getKvs(0).getValue());
    assertEquals(0, first.get("k".repeat(9_000)).getCount());
  }

  @Test
  void theAuthStatusHasBothRevisions() {
    long revision = first.put("auth-status", "").getHeader().getRevision();
    AuthStatusResponse status =
        first.call(
            "Auth/AuthStatus",
            AuthStatusRequest.getDefaultInstance(),
            AuthStatusResponse.getDefaultInstance());
    assertEquals(1, status.getAuthRevision());
    assertTrue(status.getHeader().getRevision() >= revision);
  }

  @Test
  void theDeepestTransactionThatEtcdAcceptsRuns() {
    var txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("deep"));
    List<TxnRequest> levels = new ArrayList<>(List.of(txn.build()));
    IntStream.range(0, 128)
        .forEach(
            _ ->
                levels.add(
                    TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestTxn(levels.getLast()))
                        .build()));
    fails(EtcdError.TOO_MANY_OPS, () -> first.txn(levels.getLast().toBuilder()));
    first.call("KV/Txn", levels.get(127), Unsupported.getDefaultInstance());
    assertEquals(1, first.get("deep").getKvs(0).getVersion());
  }

  @Test
  void jsonHasEtcdsForm() throws Exception {
    var put =
        new JsonObject(
            post("/v3/kv/put", "{'key': 'anNvbg==', 'value': 'MQ==', 'lease': null, 'x': [{}]}")
                .body());
    String revision = put.getJsonObject("header").getString("revision");
    var txn =
        post(
            "/v3/kv/txn",
            "{'compare': [{'key': 'anNvbg==', 'target': 'MOD', 'result': 0, 'mod_revision': %s}], 'success': [{'requestRange': {'key': 'anNvbg=='}}]}"
                .formatted(revision));
    assertEquals(
        "[{'key':'anNvbg==','create_revision':'R','mod_revision':'R','version':'1','value':'MQ=='}]"
            .replace('\'', '"')
            .replace("\"R\"", '"' + revision + '"'),
        new JsonObject(txn.body())
            .getJsonArray("responses")
            .getJsonObject(0)
            .getJsonObject("response_range")
            .getJsonArray("kvs")
            .encode());

    var refused = post("/v3/kv/range", "");
    assertEquals(400, refused.statusCode());
    String text = EtcdError.EMPTY_KEY.text();
    assertEquals(
        JsonObject.of("error", text, "code", 3, "message", text), new JsonObject(refused.body()));
    assertEquals(400, post("/v3/kv/put", "{'key': 5").statusCode());
    assertEquals(404, post("/v2/keys", "{}").statusCode());
    assertEquals("3.5.16", new JsonObject(post("/version", "").body()).getString("etcdserver"));
  }

  @Test
  void anUnsupportedMethodNamesItsCommand() {
    var nothing = Unsupported.getDefaultInstance();
    var refusal =
        assertThrows(
            EtcdException.class, () -> first.call("Maintenance/Snapshot", nothing, nothing));
    assertEquals(GrpcStatus.UNIMPLEMENTED, refusal.status());
    assertTrue(refusal.text().contains("`meridian backup`"), refusal.text());
    assertEquals(
        GrpcStatus.UNIMPLEMENTED,
        assertThrows(EtcdException.class, () -> first.call("KV/RangeStream", nothing, nothing))
            .status());
  }

  @Test
  void historyIsRetainedFromJustBeforeTheCompaction() throws Exception {
    try (Database database = Meridian.connect(etcd.server().uri())) {
      eventually(() -> database.feeds().find(History.FEED).isPresent());
      long revision = first.put("kept", "1").getHeader().getRevision();
      first.put("kept", "2");
      var compaction = CompactionRequest.newBuilder().setRevision(revision).build();
      first.call("KV/Compact", compaction, CompactionResponse.getDefaultInstance());

      var read = RangeRequest.newBuilder().setKey(bytes("kept"));
      assertEquals(bytes("1"), second.range(read.setRevision(revision)).getKvs(0).getValue());
      fails(EtcdError.COMPACTED, () -> second.range(read.setRevision(revision - 1)));
      History.retain(database);
      assertEquals(
          Optional.of(EtcdSpace.timestamp(revision - 1)),
          database.feeds().find(History.FEED).map(ChangeFeed::position));
    }
  }
}
