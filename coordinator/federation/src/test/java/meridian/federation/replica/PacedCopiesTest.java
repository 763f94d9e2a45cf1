package meridian.federation.replica;

import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.local;
import static meridian.federation.validate.TestParts.number;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import meridian.federation.replica.TestReplicas.Packet;
import meridian.model.Key;
import meridian.model.Value;
import meridian.model.Write;
import org.junit.jupiter.api.Test;

/// One large transaction among servers that each take in 100 bytes per millisecond (rule V5).
class PacedCopiesTest {
  private static final int BYTES = 125_000;
  private static final long TRANSIT_MICROS = 1_250_000;

  private record Delayed(Packet packet, long dueMicros) {}

  private final TestReplicas net = new TestReplicas(List.of(S1));
  private final List<Delayed> inTransit = new ArrayList<>();
  private final long[] busyUntilMicros = new long[5];
  private int copies;

  @Test
  void aLargeTransactionCommitsWithFewCopies() {
    net.submit(
        local(
            net.id(1),
            List.of(),
            new Write.Add(Key.utf8("a"), 1),
            new Write.Put(Key.utf8("a1"), Value.wrap(new byte[BYTES]))));
    for (int tick = 0;
        tick < 400 && copies < 45 && number(net.replica(1, S1).state(), "a") == 0;
        tick++) {
      long micros = net.now().monotonicMicros();
      net.drops = _ -> false;
      inTransit.stream()
          .filter(one -> one.dueMicros <= micros)
          .forEach(one -> net.send(one.packet));
      inTransit.removeIf(one -> one.dueMicros <= micros);
      net.drops = packet -> packet.from() != packet.to() && delay(packet, micros);
      net.run(50);
    }
    assertEquals(1, number(net.replica(1, S1).state(), "a"));
    assertTrue(copies < 45, copies + " copies");
  }

  private boolean delay(Packet packet, long micros) {
    if (ReplicaCodec.encode(packet.message()).length > BYTES) {
      copies++;
      busyUntilMicros[packet.to()] =
          Math.max(micros, busyUntilMicros[packet.to()]) + TRANSIT_MICROS;
    }
    return inTransit.add(new Delayed(packet, busyUntilMicros[packet.to()]));
  }
}
