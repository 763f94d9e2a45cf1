package meridian.simulate.cluster;

import meridian.codec.MessageCodec;
import meridian.model.Invariant;
import meridian.model.Message;
import meridian.model.WriteBlock;
import meridian.simulate.kernel.SimCodec;
import meridian.wire.BadMessage;
import meridian.wire.WireReader;

/// The production codec, with a round-trip check on a sample of the messages.
public final class CheckedMessageCodec implements SimCodec {
  private static final long MESSAGES_PER_PROOF = 16;

  private long messages;
  private int blockRowsMin = WriteBlock.ROWS_MIN;

  /// Decodes even a single put as a [WriteBlock], so that small workloads take the paths of bulk
  /// data.
  public void useTinyBlocks() {
    blockRowsMin = 1;
  }

  @Override
  public byte[] encode(Message message) {
    byte[] bytes = MessageCodec.encode(message);
    if (messages++ % MESSAGES_PER_PROOF == 0) {
      Message decoded = decode(bytes);
      Invariant.check(decoded.equals(message), "encoded %s, decoded %s", message, decoded);
    }
    return bytes;
  }

  @Override
  public Message decode(byte[] bytes) {
    try {
      return WireReader.readWithBlocks(bytes, blockRowsMin, MessageCodec::read);
    } catch (BadMessage bad) {
      throw new IllegalStateException("what was encoded cannot be decoded", bad);
    }
  }
}
