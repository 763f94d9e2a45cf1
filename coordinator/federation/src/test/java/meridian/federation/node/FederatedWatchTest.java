package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.TestFederation;
import meridian.model.ChangeCursor;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.WatchSpec;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Poll;
import org.junit.jupiter.api.Test;

class FederatedWatchTest {
  private static final Configuration FIRST = TestFederation.configuration(4, Key.utf8("m"));

  private final SimulatedFederation federation = new SimulatedFederation(FIRST);
  private ChangeCursor cursor = ChangeCursor.after(federation.now().minusMillis(1));
  private long cluster;

  @Test
  void anotherMemberSeesAWholeTransactionWithinASecond() {
    federation.put(1, "paid", "a", "z");
    Timestamp deadline = federation.now().plusMillis(1_000);
    assertEquals(List.of("paid", "paid"), next(4));
    assertTrue(federation.now().isBefore(deadline));
  }

  @Test
  void aWatchResumesAtAnotherMemberBesideALyingLeader() {
    federation.put(1, "first", "a", "z");
    assertEquals(List.of("first", "first"), next(4));
    federation.lie(2, ByzantineFault.TWINS);
    federation.put(1, "second", "a", "z");
    assertEquals(List.of("second", "second"), next(3));
  }

  @Test
  void aWatchContinuesAfterAStateTransfer() {
    federation.put(1, "first", "a");
    assertEquals(List.of("first"), next(4));
    federation.node(4).replica(new ShardId(1)).orElseThrow().transferState(FIRST);
    federation.put(1, "second", "a");
    federation.put(1, "third", "a");
    federation.run(2_000);
    assertEquals(List.of("second", "third"), next(4));
  }

  @Test
  void aLongBacklogIsScannedInTheBackground() {
    federation.put(
        1, "old", IntStream.range(1_000, 4_000).mapToObj(i -> "a" + i).toArray(String[]::new));
    assertEquals(3_000, next(4).size());
  }

  @Test
  void aTokenOfAnotherFederationIsRefused() {
    federation.put(1, "first", "a");
    next(4);
    ClientMessage.Reply reply = poll(new SimulatedFederation(FIRST.withRules(2)), 4);
    assertTrue(reply.toString().contains("from another cluster"), reply::toString);
  }

  private List<String> next(int server) {
    var reply = assertInstanceOf(ClientMessage.Changes.class, poll(federation, server));
    cursor = reply.page().through();
    cluster = reply.cluster();
    return reply.page().changes().stream()
        .map(change -> change.value().orElseThrow().toUtf8())
        .toList();
  }

  private ClientMessage.Reply poll(SimulatedFederation target, int server) {
    var spec = new WatchSpec(KeyRange.ALL, false, true);
    return target.ask(
        server, id -> new Poll(id, spec, Poll.Stage.CONTINUE, cursor, cluster, 5_000_000));
  }
}
