package meridian.e2e;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.meridian.etcd.CompactionRequest;
import dev.meridian.etcd.CompactionResponse;
import dev.meridian.etcd.Compare;
import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.DeleteRangeResponse;
import dev.meridian.etcd.LeaseGrantRequest;
import dev.meridian.etcd.LeaseGrantResponse;
import dev.meridian.etcd.LeaseKeepAliveRequest;
import dev.meridian.etcd.LeaseKeepAliveResponse;
import dev.meridian.etcd.LeaseLeasesRequest;
import dev.meridian.etcd.LeaseLeasesResponse;
import dev.meridian.etcd.LeaseRevokeRequest;
import dev.meridian.etcd.LeaseRevokeResponse;
import dev.meridian.etcd.LeaseTimeToLiveRequest;
import dev.meridian.etcd.LeaseTimeToLiveResponse;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.PutResponse;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RangeResponse;
import dev.meridian.etcd.RequestOp;
import dev.meridian.etcd.TxnRequest;
import dev.meridian.etcd.TxnResponse;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import meridian.gateway.etcd.TestClient;

/// Generates valid and invalid requests of etcd's API, with the revisions of a real etcd.
final class RandomEtcdRequests {
  record Request(String method, Message message, Message responseType) {}

  /// Fewer than 13, since etcd's sort keeps ties in key order only for so few.
  private static final List<ByteString> KEYS =
      Stream.of("\0", "a", "a\0", "b/1", "b/2", "g", "h", "o\377", "p", "z", "\377\377")
          .map(TestClient::bytes)
          .toList();

  private static final ByteString OPEN_END = KEYS.getFirst();
  private static final long FAR_AHEAD = 1_000;

  private final Random random;
  private long current;

  /// Whether puts may require an existing key. Deletions then have an end: etcd lets one without
  /// precede such a put in a transaction, and crashes.
  private boolean mayKeepOld;

  RandomEtcdRequests(long seed) {
    random = new Random(seed);
  }

  boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  Request next(long currentRevision) {
    current = currentRevision;
    mayKeepOld = oneIn(2);
    int kind = random.nextInt(100);
    if (kind < 25) {
      return new Request("KV/Range", range(), RangeResponse.getDefaultInstance());
    } else if (kind < 48) {
      return new Request("KV/Put", put(), PutResponse.getDefaultInstance());
    } else if (kind < 54) {
      return new Request("KV/DeleteRange", delete(), DeleteRangeResponse.getDefaultInstance());
    } else if (kind < 88) {
      return new Request("KV/Txn", txn(0), TxnResponse.getDefaultInstance());
    } else if (kind < 90) {
      var compaction = CompactionRequest.newBuilder().setRevision(revision()).build();
      return new Request("KV/Compact", compaction, CompactionResponse.getDefaultInstance());
    }
    return leaseCall();
  }

  private Request leaseCall() {
    long id = lease();
    return switch (random.nextInt(8)) {
      case 0, 1, 2 ->
          new Request(
              "Lease/LeaseGrant",
              LeaseGrantRequest.newBuilder()
                  .setID(id)
                  .setTTL(oneIn(20) ? Long.MAX_VALUE : 100_000)
                  .build(),
              LeaseGrantResponse.getDefaultInstance());
      case 3 ->
          new Request(
              "Lease/LeaseRevoke",
              LeaseRevokeRequest.newBuilder().setID(id).build(),
              LeaseRevokeResponse.getDefaultInstance());
      case 4 ->
          new Request(
              "Lease/LeaseKeepAlive",
              LeaseKeepAliveRequest.newBuilder().setID(id).build(),
              LeaseKeepAliveResponse.getDefaultInstance());
      case 5 ->
          new Request(
              "Lease/LeaseLeases",
              LeaseLeasesRequest.getDefaultInstance(),
              LeaseLeasesResponse.getDefaultInstance());
      default ->
          new Request(
              "Lease/LeaseTimeToLive",
              LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(!oneIn(4)).build(),
              LeaseTimeToLiveResponse.getDefaultInstance());
    };
  }

  private RangeRequest range() {
    return RangeRequest.newBuilder()
        .setKey(oneIn(3) ? OPEN_END : key())
        .setRangeEnd(oneIn(3) ? OPEN_END : end())
        .setLimit(oneIn(2) ? random.nextInt(-1, 5) : oneIn(20) ? Long.MAX_VALUE - 1 : 0)
        .setRevision(oneIn(5) ? revision() : 0)
        .setSortOrderValue(oneIn(2) ? random.nextInt(3) : 0)
        .setSortTargetValue(oneIn(2) ? random.nextInt(5) : 0)
        .setSerializable(oneIn(5))
        .setKeysOnly(oneIn(5))
        .setCountOnly(oneIn(10))
        .setMinModRevision(oneIn(10) ? revision() : 0)
        .setMaxModRevision(oneIn(10) ? revision() : 0)
        .setMinCreateRevision(oneIn(10) ? revision() : 0)
        .setMaxCreateRevision(oneIn(10) ? revision() : 0)
        .build();
  }

  private PutRequest put() {
    boolean keepsValue = mayKeepOld && oneIn(6);
    boolean keepsLease = mayKeepOld && oneIn(6);
    return PutRequest.newBuilder()
        .setKey(key())
        .setValue(keepsValue && !oneIn(10) ? ByteString.EMPTY : value())
        .setLease(oneIn(keepsLease ? 10 : 4) ? lease() : 0)
        .setIgnoreValue(keepsValue)
        .setIgnoreLease(keepsLease)
        .setPrevKv(oneIn(2))
        .build();
  }

  private DeleteRangeRequest delete() {
    ByteString end = oneIn(2) ? end() : ByteString.EMPTY;
    return DeleteRangeRequest.newBuilder()
        .setKey(key())
        .setRangeEnd(mayKeepOld && end.equals(OPEN_END) ? ByteString.EMPTY : end)
        .setPrevKv(oneIn(2))
        .build();
  }

  private TxnRequest txn(int depth) {
    var txn = TxnRequest.newBuilder();
    Stream.generate(this::compare).limit(random.nextInt(3)).forEach(txn::addCompare);
    Stream.generate(() -> operation(depth)).limit(random.nextInt(4)).forEach(txn::addSuccess);
    Stream.generate(() -> operation(depth)).limit(random.nextInt(3)).forEach(txn::addFailure);
    if (oneIn(50)) {
      var read =
          RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key())).build();
      Stream.generate(() -> read).limit(random.nextInt(122, 130)).forEach(txn::addSuccess);
    }
    return txn.build();
  }

  private RequestOp operation(int depth) {
    var operation = RequestOp.newBuilder();
    if (!oneIn(200)) {
      switch (random.nextInt(depth < 2 ? 8 : 7)) {
        case 0, 1, 2 -> operation.setRequestRange(range());
        case 3, 4, 5 -> operation.setRequestPut(put());
        case 6 -> operation.setRequestDeleteRange(delete());
        default -> operation.setRequestTxn(txn(depth + 1));
      }
    }
    return operation.build();
  }

  private Compare compare() {
    int target = random.nextInt(5);
    var compare =
        Compare.newBuilder()
            .setKey(key())
            .setRangeEnd(oneIn(4) ? end() : ByteString.EMPTY)
            .setResultValue(random.nextInt(oneIn(30) ? 5 : 4))
            .setTargetValue(oneIn(50) ? 5 : target);
    switch (oneIn(20) ? random.nextInt(6) : target) {
      case 0 -> compare.setVersion(random.nextInt(4));
      case 1 -> compare.setCreateRevision(oneIn(3) ? 0 : revision());
      case 2 -> compare.setModRevision(oneIn(3) ? 0 : revision());
      case 3 -> compare.setValue(value());
      case 4 -> compare.setLease(oneIn(2) ? 0 : lease());
      default -> {}
    }
    return compare.build();
  }

  private ByteString key() {
    return oneIn(200) ? ByteString.EMPTY : KEYS.get(random.nextInt(KEYS.size()));
  }

  private ByteString end() {
    return oneIn(3) ? ByteString.EMPTY : oneIn(100) ? TestClient.bytes("h".repeat(5_000)) : key();
  }

  private ByteString value() {
    if (oneIn(1_000)) {
      return ByteString.copyFrom(
          new byte[List.of(1_100_000, 1_600_000, 2_200_000).get(random.nextInt(3))]);
    }
    return TestClient.bytes(List.of("", "1", "2", "22", "\377").get(random.nextInt(5)));
  }

  private long lease() {
    return List.of(1L, 2L, Long.MAX_VALUE, -7L).get(random.nextInt(4));
  }

  /// Never the next revision, which only etcd's dense numbers let a client predict.
  private long revision() {
    return oneIn(12)
        ? current + FAR_AHEAD
        : oneIn(20) ? -2 : Math.max(1, current - random.nextInt(20));
  }
}
