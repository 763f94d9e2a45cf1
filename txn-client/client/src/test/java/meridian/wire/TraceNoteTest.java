package meridian.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import meridian.model.Span;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;

class TraceNoteTest {
  private static final ClientMessage MESSAGE = new ClientMessage.Hello(7);
  private static final List<TraceNote> NOTES =
      List.of(new TraceNote("context", List.of(new Span(1, "sync log", "n1", "oregon", 2, 3))));

  private static byte[] frame() {
    WireWriter out = new WireWriter();
    ClientFrame.add(out, MESSAGE, NOTES);
    return out.toByteArray();
  }

  @Test
  void aReaderThatKnowsNoNotesSeesTheSameMessage() throws BadMessage {
    assertEquals(new Traced(MESSAGE, NOTES), ClientFrame.decode(frame()).traced(MESSAGE));
    assertEquals(
        List.of(MESSAGE), WireReader.readAll(frame(), in -> in.list(2, ClientCodec::read)));
  }

  @Test
  void damagedNotesCauseNoOtherExceptionThanBadMessage() {
    SplittableRandom random = new SplittableRandom(1);
    int rejected = 0;
    for (int i = 0; i < 2_000; i++) {
      byte[] bytes = frame();
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      try {
        var _ = ClientFrame.decode(bytes);
      } catch (BadMessage expected) {
        rejected++;
      }
    }
    assertTrue(rejected > 0);
  }
}
