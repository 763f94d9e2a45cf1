package meridian.gateway.kv;

import static meridian.gateway.access.Eventually.eventually;
import static meridian.gateway.kv.PipelineClient.get;
import static meridian.gateway.kv.PipelineClient.message;
import static meridian.gateway.kv.PipelineClient.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import dev.meridian.v1.Failure;
import dev.meridian.v1.PipelineRequest.Operation;
import dev.meridian.v1.PipelineResponse.Result;
import dev.meridian.v1.ScanRequest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.InMemoryTransport;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.http.PortLimits;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The Pipeline call, on an in-memory store.
@Timeout(60)
class PipelineTest {
  private final InMemoryTransport transport = InMemoryTransport.ofTwoRegions();
  private final CallerConnectionPool callers =
      new CallerConnectionPool((_, _) -> Meridian.connect(transport, Options.defaults()));
  private final MessageBudget budget = new MessageBudget(4 << 20);

  private TestPort port(int calls, Duration transfer) throws IOException {
    return new TestPort(callers, budget, new PortLimits(9, calls, calls, transfer));
  }

  private TestPort port() throws IOException {
    return port(16, Duration.ofSeconds(60));
  }

  private void awaitFreeBudget() throws Exception {
    eventually(
        () -> {
          try (var probe = budget.reserve()) {
            return probe.grow(budget.limitBytes());
          }
        });
  }

  @Test
  void everyOperationHasAResultOfItsCallsType() {
    for (var field : Operation.getDescriptor().getOneofs().getFirst().getFields()) {
      Rpc rpc = Rpc.of((Message) Operation.getDefaultInstance().getField(field));
      assertEquals(
          rpc.method.getOutputType(),
          Result.getDescriptor().findFieldByNumber(field.getNumber()).getMessageType());
    }
  }

  @Test
  void operationsBeyondTheLimitWaitAndFailuresAffectOnlyTheirOwn() throws Exception {
    try (var port = port();
        var pipeline = new PipelineClient(port)) {
      Buffer puts =
          message(
              IntStream.range(0, 100)
                  .mapToObj(i -> put(i, "k" + i, "v" + i))
                  .toArray(Operation[]::new));
      pipeline.send(puts.getBuffer(0, 3)).await();
      pipeline.send(puts.getBuffer(3, puts.length()));
      assertEquals(
          LongStream.range(0, 100).boxed().toList(),
          pipeline.take(100).stream().filter(Result::hasPut).map(Result::getId).toList());
      pipeline.send(message());
      pipeline.send(
          message(
              Operation.getDefaultInstance(),
              put(1, "sql\025x", "reserved"),
              get(2, "k7"),
              Operation.newBuilder()
                  .setId(3)
                  .setScan(ScanRequest.newBuilder().setPrefix("k9"))
                  .build()));
      pipeline.end();
      List<Result> results = pipeline.take(4);
      assertEquals("INVALID_ARGUMENT", results.get(0).getError().getReason());
      assertEquals("PERMISSION_DENIED", results.get(1).getError().getReason());
      assertEquals("v7", results.get(2).getGet().getRows(0).getValue());
      assertEquals(11, results.get(3).getScan().getRowsCount());
      assertEquals("OK", pipeline.status());
      port.client.fails(404, "requires gRPC", "pipeline", "{}");
    }
  }

  @Test
  void aBadMessageEndsTheStreamAfterTheEarlierResults() throws Exception {
    try (var port = port()) {
      assertEndsWith(
          port, "INVALID_ARGUMENT", new byte[] {0, 0, 0, 0, 2, 7 << 3, 1}); // unknown field
      assertEndsWith(port, "INVALID_ARGUMENT", new byte[] {1, 0, 0, 0, 0}); // compressed
      assertEndsWith(port, "INVALID_ARGUMENT", new byte[] {0, 0, 0, 9, 0}); // incomplete
      assertEndsWith(port, "LIMIT_EXCEEDED", new byte[] {0, -1, -1, -1, -1});
      assertEquals(List.of("1"), port.client.values("before", "after"));
    }
  }

  private static void assertEndsWith(TestPort port, String reason, byte[] bad) throws Exception {
    try (var pipeline = new PipelineClient(port)) {
      pipeline.send(
          message(put(1, "before", "1"))
              .appendBytes(bad)
              .appendBuffer(message(put(2, "after", "2"))));
      pipeline.end();
      assertEquals(reason, pipeline.status());
      assertTrue(pipeline.take(1).getFirst().hasPut());
    }
  }

  @Test
  @Tag("slow")
  void aShutdownWaitsForAnUnknownOutcome() throws Exception {
    try (var port = port();
        var onOtherLoop = new PipelineClient(port);
        var pipeline = new PipelineClient(port)) {
      for (int endpoint = 0; endpoint < 2; endpoint++) {
        transport.lose(endpoint, _ -> false, ClientMessage.Ended.class::isInstance);
      }
      var lost = put(1, "a", "1").toBuilder();
      lost.getPutBuilder().setTimeout("500ms");
      pipeline.send(message(lost.build(), Operation.newBuilder().setId(2).build()));
      assertEquals(2, pipeline.take(1).getFirst().getId());
      Thread draining = Thread.ofPlatform().start(() -> port.server.drain(Duration.ofSeconds(30)));
      Failure error = pipeline.take(1).getFirst().getError();
      assertEquals("OUTCOME_UNKNOWN", error.getReason());
      assertTrue(error.hasOutcomeToken());
      assertEquals("UNAVAILABLE", pipeline.status());
      assertEquals("UNAVAILABLE", onOtherLoop.status());
      onOtherLoop.response().request().connection().close();
      pipeline.response().request().connection().close();
      draining.join();
    }
  }

  @Test
  @Tag("slow")
  void aCallerThatDoesNotReadIsSlowedDownWithoutErrors() throws Exception {
    String value = "x".repeat(50_000);
    int messages = 120; // together larger than the budget
    try (var port = port();
        var pipeline = new PipelineClient(port)) {
      assertTrue(pipeline.call(put(0, "large", value)).hasPut());

      pipeline.response().pause();
      List<Future<Void>> sent = new ArrayList<>();
      for (int i = 0; i < messages; i++) {
        sent.add(pipeline.send(message(get(i, "large"), put(i, "k" + i, value))));
      }
      assertThrows(TimeoutException.class, () -> sent.getLast().await(1, TimeUnit.SECONDS));
      assertTrue(pipeline.unaryGet() > 0, "other calls of the connection continue");
      assertEquals(List.of(), port.client.values("k" + (messages - 1)));
      pipeline.response().resume();
      pipeline.end();
      assertEquals("OK", pipeline.status());
      assertEquals(
          List.of(), pipeline.take(2 * messages).stream().filter(Result::hasError).toList());
      awaitFreeBudget();
    }
  }

  @Test
  void aDisconnectFreesTheStreamsSlotAndMemory() throws Exception {
    try (var port = port(1, Duration.ofSeconds(60))) {
      try (var first = new PipelineClient(port);
          var second = new PipelineClient(port)) {
        assertEquals("UNAVAILABLE", second.status());
        assertTrue(first.call(put(0, "large", "x".repeat(100_000))).hasPut());
        first.response().pause();
        first.send(message(get(1, "large"), put(2, "b", "x".repeat(100_000)))).await();
        first.response().request().reset().await();
      }
      eventually(
          () -> {
            try (var next = new PipelineClient(port)) {
              next.end();
              return next.status().equals("OK");
            }
          });
      awaitFreeBudget();
    }
  }

  @Test
  void anIncompleteMessageTimesOut() throws Exception {
    try (var port = port(16, Duration.ofMillis(300));
        var pipeline = new PipelineClient(port)) {
      pipeline.send(message(get(1, "a")).getBuffer(0, 7));
      assertEquals("UNAVAILABLE", pipeline.status());
    }
  }

  @Test
  void aPipelineLeavesSlotsForOthersAndReturnsItsOwn() {
    var admission = new CallAdmission(16, 1);
    assertEquals(9, fill(admission));
    for (int remaining = 8; remaining >= 0; remaining--) {
      admission.endOperation(remaining);
    }
    assertEquals(
        List.of(9, 5, 3, 2, 1, 1), Stream.generate(() -> fill(admission)).limit(6).toList());
    assertEquals(CallAdmission.PIPELINE_DEPTH_MAX, fill(new CallAdmission(1_024, 1)));
  }

  private static int fill(CallAdmission admission) {
    int running = 0;
    while (admission.tryStartOperation(running)) {
      running++;
    }
    return running;
  }
}
