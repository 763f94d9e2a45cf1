package meridian.federation.node;

import static meridian.federation.membership.TestFederation.memberSigner;
import static meridian.federation.membership.TestFederation.signer;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.testbed.SlowLink;
import meridian.ledger.format.Encoder;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.node.ClockStamp;
import meridian.node.Envelope;
import meridian.node.Input;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Server 4 gets a new disk behind slow links (rules V6, D9).
@Tag("slow")
class SlowLinkRecoveryTest {
  private static final ShardId S1 = new ShardId(1);
  private static final int VALUES = 50;
  private static final int VALUE_BYTES = 100_000;
  private static final int SECONDS_MAX = 600;

  private final SimulatedFederation federation =
      new SimulatedFederation(TestFederation.configuration(4), false);
  private final Map<Long, SlowLink> linksFrom = new TreeMap<>();

  @Test
  void aTransferFinishesOverOneSlowLinkWhileAServerIsDown() {
    replaceFourthDisk();
    limit(60_000, (from, to) -> from == 1 && to == 4);
    rekey();
    federation.machine(3).crash();
    assertEventually("state", () -> replica(4).isAvailable());
    assertEventually("commits", this::commitsResume);
  }

  @Test
  void aTransferFinishesOverThreeSlowLinks() {
    replaceFourthDisk();
    limit(60_000, (_, to) -> to == 4);
    rekey();
    assertEventually("state", () -> replica(4).isAvailable());
  }

  @Test
  void fetchingTheArchiveDoesNotHaltAShardThatNeedsTheNewDisk() {
    replaceFourthDisk();
    limit(500_000, (_, to) -> to == 4);
    rekey();
    assertEventually("state", () -> replica(4).isAvailable());
    federation.machine(3).crash();
    long longest = 0;
    int seconds = 0;
    for (int halted = 0; seconds < SECONDS_MAX; seconds++) {
      long height = replica(1).appliedHeight();
      federation.run(1_000);
      halted = replica(1).appliedHeight() == height ? halted + 1 : 0;
      longest = Math.max(longest, halted);
      if (halted == 0 && replica(4).archive().backlog() == 0) {
        break;
      }
    }
    String result =
        "longest halt %d s; archive backlog %d after %d s and %d MB"
            .formatted(longest, replica(4).archive().backlog(), seconds, carriedMegabytes());
    assertTrue(longest < 30, result);
  }

  private FederatedReplica replica(int server) {
    return federation.node(server).replica(S1).orElseThrow();
  }

  private boolean commitsResume() {
    return replica(1).agreement().applied().header().time().millis()
        > federation.now().millis() - 2_000;
  }

  private void replaceFourthDisk() {
    for (int i = 0; i < VALUES; i++) {
      federation.put(1, "v".repeat(VALUE_BYTES), "a" + i);
    }
    federation.replaceDisk(4, signer(14));
  }

  private void rekey() {
    var domain = federation.node(1).identity().domain();
    var rekey = Rekey.sign(domain, new NodeId(4), signer(14), federation.now(), memberSigner(4));
    var submit =
        new ReplicaMessage.Submit(
            ShardId.DIRECTORY, true, List.of(Value.wrap(Encoder.encode(rekey::write))));
    federation
        .machine(1)
        .arrive(new Input.Deliver(new NodeId(2), ClockStamp.NONE, EnvelopeCodec.wrap(submit)));
    while (replica(1).agreement().view().configuration() == 0) {
      federation.run(10);
    }
    federation.run(50);
  }

  private void limit(long bytesPerSecond, BiPredicate<Long, Long> isSlow) {
    federation
        .world()
        .network()
        .tamper(
            (from, to, message) -> {
              if (!(message instanceof Envelope envelope)
                  || !isSlow.test(from.number(), to.number())) {
                return List.of(0L);
              }
              long now = federation.world().nowMicros();
              return linksFrom
                  .computeIfAbsent(from.number(), _ -> new SlowLink(bytesPerSecond))
                  .send(envelope.body(), now)
                  .stream()
                  .mapToObj(due -> due - now)
                  .toList();
            });
  }

  private long carriedMegabytes() {
    return linksFrom.values().stream().mapToLong(SlowLink::carriedBytes).sum() / 1_000_000;
  }

  private void assertEventually(String what, BooleanSupplier condition) {
    int seconds = 0;
    for (; seconds < SECONDS_MAX && !condition.getAsBoolean(); seconds++) {
      federation.run(1_000);
    }
    String result =
        "%s: %s after %d s; %d MB on the slow links for %d MB of data"
            .formatted(
                what,
                condition.getAsBoolean(),
                seconds,
                carriedMegabytes(),
                VALUES * VALUE_BYTES / 1_000_000);
    assertTrue(condition.getAsBoolean(), result);
  }
}
