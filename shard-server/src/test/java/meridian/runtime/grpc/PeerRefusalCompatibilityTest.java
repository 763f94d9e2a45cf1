package meridian.runtime.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import meridian.model.NodeId;
import meridian.runtime.PeerRefusal;
import meridian.runtime.PeerRefusal.Reason;
import org.junit.jupiter.api.Test;

/// Servers of release 0.5.0 send and match only texts. Do not change the expected words.
class PeerRefusalCompatibilityTest {
  private static final PeerRefusal DUPLICATE = Handshake.runningTwice(new NodeId(1));

  @Test
  void refusalsKeepTheirReleasedWords() {
    assertEquals(
        "n1 is running twice: stop the process that was started last", DUPLICATE.message());
    assertEquals("were started with different cluster files", Handshake.OTHER_FILE);
    assertEquals("another node of its server has answered", Handshake.OTHER_NODE.message());
  }

  @Test
  void theTextDecidesWithoutATrailer() {
    for (PeerRefusal refusal :
        List.of(
            DUPLICATE,
            Handshake.OTHER_NODE,
            new PeerRefusal(Reason.OTHER_CLUSTER_FILE, "n1 and n2 " + Handshake.OTHER_FILE),
            new PeerRefusal(
                Reason.NEEDS_FOUNDER,
                "start n2 with --cluster and --node, on an empty disk if necessary"),
            PeerRefusal.other("a probe opens no stream"))) {
      assertEquals(refusal, PeerRefusalCodec.decode(Optional.empty(), refusal.message()));
    }
  }

  @Test
  void theTrailerDecidesWhateverTheText() {
    for (Reason reason : Reason.values()) {
      assertEquals(
          reason,
          PeerRefusalCodec.decode(Optional.of(reason.name()), DUPLICATE.message()).reason());
    }
    assertEquals(
        Reason.OTHER, PeerRefusalCodec.decode(Optional.of("LATER"), DUPLICATE.message()).reason());
  }
}
