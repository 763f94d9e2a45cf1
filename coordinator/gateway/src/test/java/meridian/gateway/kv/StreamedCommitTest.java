package meridian.gateway.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StreamedCommitTest extends TwoGateways {
  private static final String VALUE = "v".repeat(700_000);

  /// Together they exceed both a request and a transaction's buffer.
  private static final int PUTS = 30;

  @Test
  void aLargeCommitIsAppliedOnce() {
    String add = "{'writes': [{'add': {'key': 'once', 'delta': 1}}]}\n";
    String body = "{'requestId': 'r1'}\n" + add + puts("a/") + add;
    assertFalse(streaming(api).ok("commit", body).getBoolean("replayed"));
    assertTrue(streaming(other).ok("commit", body).getBoolean("replayed"));
    streaming(api).fails(400, "a different request", "commit", body + add);
    assertEquals(List.of("2"), api.values("once"));
    assertEquals(PUTS, count("a/"));
  }

  @Test
  void aLateFailureLeavesNothing() {
    api.ok("put", "{'key': 'text', 'value': 'no number'}");
    String add = "{'writes': [{'add': {'key': 'text', 'delta': 1}}]}";
    for (String head : List.of("{}\n", "{'requestId': 'r2'}\n")) {
      streaming(api).fails(412, "not a number", "commit", head + puts("b/") + add);
      assertEquals(0, count("b/"));
    }
    api.ok("put", "{'key': 'b/0', 'value': 'not locked'}");
  }

  @Test
  void theReadsOfAllLinesAreValidated() {
    JsonArray seen = api.ok("scan", "{'prefix': 'c/'}").getJsonArray("seen");
    String body = "{}\n{'unchanged': " + seen + "}\n" + puts("c/");
    streaming(api).ok("commit", body);
    streaming(api).fails(409, "has changed", "commit", body);
  }

  @Test
  void itValidatesMoreThanOneOperationCanRead() {
    streaming(api).ok("commit", "{}\n" + puts("f/a") + puts("f/b") + puts("f/c") + puts("f/d"));
    var seen = new JsonArray();
    String after = "";
    do {
      var page = api.ok("scan", "{'prefix': 'f/', 'after': '" + after + "'}");
      seen.addAll(page.getJsonArray("seen"));
      after = page.getString("next", "");
    } while (!after.isEmpty());
    String writes = "{'writes': [{'deleteRange': {'prefix': 'f/'}}]}";
    streaming(api).ok("commit", "{}\n{'unchanged': " + seen + "}\n" + writes);
    assertEquals(0, count("f/"));
  }

  @Test
  void malformedLinesAreRefused() {
    String put = "{'writes': [{'put': {'key': 'd/', 'value': ''}}]}\n";
    JsonArray seen = api.ok("scan", "{'prefix': 'd/'}").getJsonArray("seen");
    JsonClient lines = streaming(api);
    lines.fails(400, "the body is empty", "commit", "\n");
    lines.fails(400, "the first line has writes", "commit", put + puts("d/"));
    lines.fails(400, "to the first line", "commit", "{}\n" + put + "{'requestId': 'x'}");
    lines.fails(400, "send it before them", "commit", "{}\n" + put + "{'unchanged': " + seen + "}");
    lines.fails(400, "JSON", "commit", "{}\n" + put + "{'writes': [");
    lines.fails(413, "split it", "commit", "{}\n" + put + " ".repeat(17 << 20));
    assertEquals(0, count("d/"));
  }

  @Test
  void aBodyThatEndsEarlyCommitsNothing() throws IOException {
    String body = "{}\n{\"writes\": [{\"put\": {\"key\": \"e/\", \"value\": \"\"}}]}\n";
    String head =
        "POST /v1/commit HTTP/1.1\r\nHost: localhost\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n"
            .formatted(JsonEncoding.STREAM, body.length() + 1);
    try (var socket = new Socket("127.0.0.1", URI.create(api.base()).getPort())) {
      socket.getOutputStream().write((head + body).getBytes(StandardCharsets.UTF_8));
      socket.shutdownOutput();
      var _ = socket.getInputStream().readAllBytes();
    }
    streaming(api).ok("commit", "{}\n" + puts("g/"));
    assertEquals(0, count("e/"));
  }

  private static JsonClient streaming(JsonClient client) {
    return client.with("content-type", JsonEncoding.STREAM);
  }

  private static String puts(String prefix) {
    return IntStream.range(0, PUTS)
        .mapToObj(
            i ->
                "{'writes': [{'put': {'key': '%s', 'value': '%s'}}]}\n"
                    .formatted(prefix + i, VALUE))
        .collect(Collectors.joining());
  }

  private int count(String prefix) {
    return Integer.parseInt(api.ok("count", "{'prefix': '" + prefix + "'}").getString("count"));
  }
}
