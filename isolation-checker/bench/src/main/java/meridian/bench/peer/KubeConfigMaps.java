package meridian.bench.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import meridian.bench.BenchmarkException;

/// Creates and lists ConfigMaps in protobuf, as Kubernetes' controllers do. With JSON, the API
/// server's encoding would hide the store's share of the time. Secrets would not do, because the
/// API server keeps all of them in its memory, even without a watch cache. Thread-safe.
public final class KubeConfigMaps {
  private static final String PROTOBUF = "application/vnd.kubernetes.protobuf";

  /// Precedes each message, which is an envelope of a type (field 1) and an object (field 2).
  private static final ByteString MAGIC = ByteString.copyFromUtf8("k8s\0");

  private static final ByteString TYPE = message(text("v1"), text("ConfigMap"));

  private static final int BINARY_DATA = 3;

  private final KubeApiProcess server;
  private final int valueBytes;
  private final AtomicLong count = new AtomicLong();

  public KubeConfigMaps(KubeApiProcess server, int valueBytes) {
    this.server = server;
    this.valueBytes = valueBytes;
  }

  /// Creates a ConfigMap with a random value. Consecutive ones have distant names.
  public void create() {
    long number = count.getAndIncrement();
    byte[] value = new byte[valueBytes];
    new SplittableRandom(number).nextBytes(value);
    ByteString metadata = message(text("s%016x".formatted(Long.reverse(number))));
    ByteString data =
        UnknownFieldSet.newBuilder()
            .mergeLengthDelimitedField(BINARY_DATA, message(text("k"), ByteString.copyFrom(value)))
            .build()
            .toByteString();
    byte[] body = MAGIC.concat(message(TYPE, message(metadata).concat(data))).toByteArray();
    try {
      var _ =
          send(
              server
                  .request("configmaps")
                  .header("Content-Type", PROTOBUF)
                  .POST(BodyPublishers.ofByteArray(body)));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
  }

  /// Lists all ConfigMaps in pages, and fails unless they are as many as were created.
  public void list(int pageSize) throws BenchmarkException, IOException, InterruptedException {
    long listed = 0;
    String next = "";
    do {
      String path =
          "configmaps?limit=%d&continue=%s"
              .formatted(pageSize, URLEncoder.encode(next, StandardCharsets.UTF_8));
      UnknownFieldSet page = inner(send(server.request(path)), 2);
      listed += field(page, 2).size();
      next = field(inner(page, 1), 3).stream().findFirst().orElse(ByteString.EMPTY).toStringUtf8();
    } while (!next.isEmpty());
    if (listed != count.get()) {
      throw new BenchmarkException("%d of %d objects were listed".formatted(listed, count.get()));
    }
  }

  /// Returns the envelope of the response.
  private UnknownFieldSet send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    HttpResponse<byte[]> response =
        server.send(request.header("Accept", PROTOBUF), BodyHandlers.ofByteArray());
    ByteString body = ByteString.copyFrom(response.body());
    if (response.statusCode() / 100 != 2) {
      throw new IOException(
          "kube-apiserver answered %d: %s"
              .formatted(response.statusCode(), body.toStringUtf8().replaceAll("[^ -~]+", " ")));
    }
    return UnknownFieldSet.parseFrom(body.substring(MAGIC.size()));
  }

  private static List<ByteString> field(UnknownFieldSet message, int number) {
    return message.getField(number).getLengthDelimitedList();
  }

  private static UnknownFieldSet inner(UnknownFieldSet message, int number) throws IOException {
    return UnknownFieldSet.parseFrom(field(message, number).getFirst());
  }

  /// Returns a message with these fields, numbered from 1.
  private static ByteString message(ByteString... fields) {
    var message = UnknownFieldSet.newBuilder();
    for (int i = 0; i < fields.length; i++) {
      message.mergeLengthDelimitedField(i + 1, fields[i]);
    }
    return message.build().toByteString();
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
