package meridian.federation.node;

import static meridian.federation.validate.TestParts.CONFIGURATION;
import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.increment;
import static meridian.federation.validate.TestParts.local;
import static meridian.federation.validate.TestParts.number;
import static meridian.federation.validate.TestParts.part;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.Request;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.testbed.SlowLink;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Envelope;
import meridian.node.Input;
import meridian.node.Now;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests request batching (rule V8) while other members keep the blocks full. Member 2 leads.
@Tag("slow")
class BusyLeaderTest {
  private static final long LINK_BYTES_PER_SECOND = 25_000_000;
  private static final long SYNC_MICROS = 5_000;
  private static final Value LARGE = Value.wrap(new byte[530_000]);

  private final SimulatedFederation federation = new SimulatedFederation(CONFIGURATION, false);
  private final Map<Long, SlowLink> links = new TreeMap<>();

  @ParameterizedTest
  @ValueSource(longs = {2_000, 30_000})
  void fullBlocksDoNotStarveTheLeadersOwnRequests(long roundTripMicros) {
    federation
        .world()
        .network()
        .tamper(
            (from, to, message) ->
                message instanceof Envelope envelope ? delay(from, to, envelope) : List.of(0L));
    for (int peer : List.of(1, 3, 4)) {
      federation.machine(2).arrive(new Input.Measured(new NodeId(peer), roundTripMicros));
    }
    federation.run(1_000);
    loadFor(250);
    assertEquals(Optional.empty(), submit(increment(id(2), "a")));
    long height = replica(2).appliedHeight();
    loadFor(1_000);
    assertEquals(
        1,
        number(replica(2).state(), "a"),
        "after %d blocks".formatted(replica(2).appliedHeight() - height));
  }

  private List<Long> delay(NodeId from, NodeId to, Envelope envelope) {
    long now = federation.world().nowMicros();
    return links
        .computeIfAbsent(10 * from.number() + to.number(), _ -> new SlowLink(LINK_BYTES_PER_SECOND))
        .send(envelope.body(), now)
        .stream()
        .mapToObj(due -> due - now + (envelope.waitsForDisk() ? SYNC_MICROS : 0))
        .toList();
  }

  private void loadFor(long millis) {
    for (long left = millis; left > 0; left -= 25) {
      for (int member : List.of(1, 3, 4)) {
        var _ = submit(local(id(member), List.of(), new Write.Put(Key.utf8("a1"), LARGE)));
      }
      federation.run(25);
    }
  }

  private TxnId id(int member) {
    return MemberTxnIds.tag(federation.newTxn(), member);
  }

  private Optional<AbortReason> submit(TxnPart part) {
    var now = new Now(federation.world().nowMicros(), 1_000 * federation.now().millis());
    return replica(MemberTxnIds.memberOf(part.txn())).submit(new Request.Vote(part), now);
  }

  private FederatedReplica replica(int server) {
    return federation.node(server).replica(S1).orElseThrow();
  }
}
