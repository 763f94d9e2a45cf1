package meridian.gateway.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.grpc.common.GrpcStatus;
import meridian.gateway.http.GrpcFraming;
import org.junit.jupiter.api.Test;

class GrpcEncodingTest {
  @Test
  void aStatusMessageKeepsItsPunctuation() {
    assertEquals(
        "a/b:%205%25,%C3%A9%0D%0A",
        GrpcFraming.failure(GrpcStatus.INTERNAL, "a/b: 5%,é\r\n").get("grpc-message"));
  }
}
