package meridian.federation.replica;

import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.number;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import meridian.federation.replica.TestReplicas.Packet;
import meridian.federation.testbed.SlowLink;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One transaction whose transit takes longer than the largest view timeout (rules V6, V7).
@Tag("slow")
class OversizedRequestTest {
  private static final long BYTES_PER_SECOND = 60_000;
  private static final int VALUES = 6;
  private static final long TIMEOUT_MILLIS = 60_000;
  private static final int SECONDS = 150;
  private static final int HEALTHY_SECONDS_MIN = 60;
  private static final int TICKS_PER_SECOND = 20;

  private record Delayed(Packet packet, long dueMicros) {}

  private final TestReplicas net = new TestReplicas(List.of(S1));
  private final PriorityQueue<Delayed> inTransit =
      new PriorityQueue<>(Comparator.comparingLong(Delayed::dueMicros));
  private final Map<List<Integer>, SlowLink> links = new HashMap<>();

  @Test
  void commitsResumeWhenAllLinksAreSlow() {
    assertResumes(_ -> true, _ -> false);
  }

  @Test
  void commitsResumeWhenOneLinkIsSlowAndAServerIsDown() {
    assertResumes(
        packet -> packet.from() * packet.to() == 2,
        packet -> packet.from() == 4 || packet.to() == 4);
    assertEquals(1, number(net.replica(2, S1).state(), "a"));
  }

  private void assertResumes(Predicate<Packet> isSlow, Predicate<Packet> isLost) {
    List<Write> writes = new ArrayList<>(List.of(new Write.Add(Key.utf8("a"), 1)));
    for (int i = 0; i < VALUES; i++) {
      writes.add(new Write.Put(Key.utf8("a" + i), Value.wrap(new byte[500_000])));
    }
    TxnId txn = net.id(1);
    Timestamp deadline = txn.begin().plusMillis(TIMEOUT_MILLIS);
    net.submit(
        TxnPart.of(txn, S1, txn.begin(), deadline, NodeId.NONE, List.of(S1), List.of(), writes));
    int healthyTicks = 0;
    for (int tick = 0; tick < TICKS_PER_SECOND * SECONDS; tick++) {
      long micros = net.now().monotonicMicros();
      net.drops = _ -> false;
      while (!inTransit.isEmpty() && inTransit.peek().dueMicros <= micros) {
        net.send(inTransit.remove().packet);
      }
      net.drops =
          packet ->
              packet.from() != packet.to()
                  && (isLost.test(packet) || (isSlow.test(packet) && delay(packet, micros)));
      net.run(1_000 / TICKS_PER_SECOND);
      net.delivered.clear();
      healthyTicks = lagMillis() < 2_000 ? healthyTicks + 1 : 0;
    }
    int healthySeconds = healthyTicks / TICKS_PER_SECOND;
    assertTrue(
        healthySeconds >= HEALTHY_SECONDS_MIN, "healthy for the last " + healthySeconds + " s");
  }

  private long lagMillis() {
    return net.now().wallMicros() / 1_000
        - net.replica(2, S1).agreement().applied().header().time().millis();
  }

  private boolean delay(Packet packet, long micros) {
    links
        .computeIfAbsent(List.of(packet.from(), packet.to()), _ -> new SlowLink(BYTES_PER_SECOND))
        .send(ReplicaCodec.encode(packet.message()), micros)
        .ifPresent(due -> inTransit.add(new Delayed(packet, due)));
    return true;
  }
}
