package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import meridian.federation.membership.Quotas;
import meridian.federation.membership.TestFederation;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.ClockStamp;
import meridian.node.Input;
import meridian.program.Procedure;
import meridian.program.ProgramCall;
import meridian.simulate.kernel.Observer;
import meridian.txn.ClientMessage;
import meridian.txn.Session;
import meridian.txn.SessionConfig;
import meridian.txn.SessionOutput;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Test;

/// Rule J10 as a client session sees it. Server 11 has a replica of the exhausted shard, and server
/// 1 has none.
class QuotaClientTest {
  private static final int QUOTA = 32_768;
  private static final NodeId CLIENT = new NodeId(1L << 41);
  private static final TxnOptions PATIENT = TxnOptions.within(50_000_000);

  private final SimulatedFederation federation =
      new SimulatedFederation(
          TestFederation.withServerPerShard(Key.utf8("m"))
              .withRules(2)
              .withQuotas(new Quotas(new TreeMap<>(Map.of("org1", (long) QUOTA)))));
  private final Session session =
      new Session(SessionConfig.of(1), CLIENT.number(), new SplittableRandom(1));
  private final Queue<ClientMessage.Reply> replies = new ArrayDeque<>();
  private final List<TxnEnd> ends = new ArrayList<>();
  private boolean losesNextOutcome;

  QuotaClientTest() {
    session.tick(federation.world().nowMicros());
    federation
        .world()
        .observe(
            new Observer() {
              @Override
              public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
                if (to.equals(CLIENT)) {
                  replies.add((ClientMessage.Reply) message);
                }
              }
            });
  }

  @Test
  void transactionsFailPromptly() {
    transactionsFailAt(11);
  }

  @Test
  void transactionsFailPromptlyWithoutAReplica() {
    transactionsFailAt(1);
  }

  private void transactionsFailAt(int server) {
    federation.put(1, "x".repeat(QUOTA), "a");
    put(1, "a");
    put(1, "b", "z");
    await(server, 2).forEach(QuotaClientTest::assertRefused);
    assertEquals(List.of(), federation.get(2, "b", "z"));
  }

  @Test
  void programsFailPromptly() {
    programsFailAt(11);
  }

  @Test
  void programsFailPromptlyWithoutAReplica() {
    programsFailAt(1);
  }

  private void programsFailAt(int server) {
    federation.put(1, "x".repeat(QUOTA), "a");
    var program = Procedure.parse("pay(x text, y text) { add x 1; add y 1 }").program();
    for (String other : List.of("c", "z", "z", "z", "z")) {
      session.execute(
          PATIENT,
          ProgramCall.of(program, Map.of("x", Value.utf8("b"), "y", Value.utf8(other))),
          result -> ends.add(result.transaction().end()));
    }
    await(server, 5).forEach(QuotaClientTest::assertRefused);
  }

  @Test
  void strictReadsOfSeveralShardsFailPromptly() {
    strictReadsOfSeveralShardsFailAt(11);
  }

  @Test
  void strictReadsOfSeveralShardsFailPromptlyWithoutAReplica() {
    strictReadsOfSeveralShardsFailAt(1);
  }

  private void strictReadsOfSeveralShardsFailAt(int server) {
    federation.put(1, "x".repeat(QUOTA), "a");
    session.transact(
        PATIENT.reading(TxnOptions.Reads.STRICT),
        attempt -> attempt.getAll(List.of(Key.utf8("b"), Key.utf8("z")), _ -> attempt.commit()),
        result -> ends.add(result.end()));
    assertRefused(await(server, 1).getFirst());
  }

  @Test
  void putsThatWereAlreadyAdmittedFailPromptly() {
    List.of("a", "b", "c").forEach(key -> put(QUOTA, key));
    assertInstanceOf(TxnEnd.Committed.class, await(11, 3).getFirst());
    ends.subList(1, 3).forEach(QuotaClientTest::assertRefused);
    assertEquals(1, federation.get(2, "a", "b", "c").size());
  }

  @Test
  void aRefusedResendDoesNotHideTheCommit() {
    losesNextOutcome = true;
    put(QUOTA, "a");
    assertInstanceOf(TxnEnd.Committed.class, await(11, 1).getFirst());
  }

  private void put(int bytes, String... keys) {
    session.transact(
        PATIENT,
        attempt -> {
          List.of(keys).forEach(key -> attempt.put(Key.utf8(key), Value.wrap(new byte[bytes])));
          attempt.commit();
        },
        result -> ends.add(result.end()));
  }

  private List<TxnEnd> await(int server, int count) {
    for (int millis = 0; millis < 1_500 && ends.size() < count; millis++) {
      session.tick(federation.world().nowMicros());
      while (!replies.isEmpty()) {
        deliver(replies.remove());
      }
      for (SessionOutput output : session.takeOutputs()) {
        switch (output) {
          case SessionOutput.Open _ -> session.onUp(0);
          case SessionOutput.Send send ->
              federation
                  .machine(server)
                  .arrive(new Input.Deliver(CLIENT, ClockStamp.NONE, send.request()));
        }
      }
      federation.run(1);
    }
    assertEquals(count, ends.size(), ends::toString);
    return ends;
  }

  private void deliver(ClientMessage.Reply reply) {
    if (losesNextOutcome && reply instanceof ClientMessage.Ended) {
      losesNextOutcome = false;
      session.onDown(0);
    } else {
      session.onReply(0, reply);
    }
  }

  private static void assertRefused(TxnEnd end) {
    var aborted = assertInstanceOf(TxnEnd.Aborted.class, end);
    assertEquals(ErrorReason.RESOURCE_EXHAUSTED, aborted.errorReason(), end::toString);
    assertTrue(aborted.reason().detail().contains("org1 has used its quota"), end::toString);
  }
}
