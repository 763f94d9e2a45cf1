package meridian.backup.etcd.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RangeResponse;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Scans a model of etcd, which counts all keys of each requested range.
@Tag("slow")
class EtcdScanTest {
  private static final int KEYS = 200_000;
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  enum Shape {
    SEQUENTIAL,
    BINARY,
    CLUSTERED,
    EXTREME_BYTES
  }

  private final Random random = new Random(1);
  private List<ByteString> keys;
  private long counted;
  private int requests;

  private ByteString key(Shape shape, int i) {
    return switch (shape) {
      case SEQUENTIAL -> ByteString.copyFromUtf8("k/" + i);
      case CLUSTERED ->
          ByteString.copyFromUtf8(
              "/tenant/" + (i % 40) + "/registry/pods/" + Long.toHexString(random.nextLong()));
      case BINARY, EXTREME_BYTES -> {
        var bytes = new byte[random.nextInt(1, 60)];
        for (int at = 0; at < bytes.length; at++) {
          bytes[at] = (byte) -random.nextInt(shape == Shape.BINARY ? 256 : 2);
        }
        yield ByteString.copyFrom(bytes);
      }
    };
  }

  /// Without windows, etcd would count each key over 50 times.
  @ParameterizedTest
  @EnumSource
  void aScanReturnsEachKeyOnceAndMakesEtcdCountFew(Shape shape) {
    keys = IntStream.range(0, KEYS).mapToObj(i -> key(shape, i)).distinct().sorted(ORDER).toList();
    assertScans(keys, EtcdClient.ZERO, EtcdClient.ZERO);
    assertTrue(counted < 20L * KEYS, "counted " + counted);
    assertTrue(requests < 1_000, requests + " requests");
    assertScans(keys.subList(7, 50_000), keys.get(7), keys.get(50_000));
  }

  private void assertScans(List<ByteString> expected, ByteString start, ByteString end) {
    var scan = new EtcdScan(this::range, RangeRequest.newBuilder().setKey(start).setRangeEnd(end));
    for (ByteString key : expected) {
      assertEquals(key, ByteString.copyFrom(scan.next().orElseThrow().key().toByteArray()));
    }
    assertEquals(Optional.empty(), scan.next());
  }

  private RangeResponse range(RangeRequest request) {
    int end =
        request.getRangeEnd().equals(EtcdClient.ZERO) ? keys.size() : index(request.getRangeEnd());
    List<ByteString> range = keys.subList(index(request.getKey()), end);
    counted += range.size();
    requests++;
    var response =
        RangeResponse.newBuilder()
            .setCount(range.size())
            .setMore(range.size() > request.getLimit());
    range.stream()
        .limit(request.getLimit())
        .forEach(key -> response.addKvs(KeyValue.newBuilder().setKey(key)));
    return response.build();
  }

  private int index(ByteString key) {
    int found = Collections.binarySearch(keys, key, ORDER);
    return found < 0 ? -found - 1 : found;
  }
}
