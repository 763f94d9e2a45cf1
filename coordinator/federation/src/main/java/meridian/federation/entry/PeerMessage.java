package meridian.federation.entry;

import java.util.ArrayList;
import java.util.List;
import meridian.federation.membership.CodecSupport;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.PeerKeys;
import meridian.model.Value;

/// A message between federations.
///
/// @param name the end of its key in the outbox, which the sender's rights have allowed
public record PeerMessage(Key name, Value body) {
  /// The most messages in a batch.
  public static final int BATCH_MAX = 1_000;

  /// A batch ends with the message that reaches this size.
  public static final int BATCH_BYTES_TARGET = 256 * 1024;

  public static Hash digest(List<PeerMessage> batch) {
    return Hash.of(new Encoder().list(batch, PeerMessage::write).toBytes());
  }

  public int sizeBytes() {
    return name.size() + body.size();
  }

  public static List<PeerMessage> readBatch(Decoder in) {
    List<PeerMessage> batch = new ArrayList<>();
    long bytes = 0;
    for (int left = in.count(BATCH_MAX); left > 0; left--) {
      CodecSupport.require(bytes < BATCH_BYTES_TARGET, "a batch of messages is too large");
      batch.add(new PeerMessage(readName(in), in.value()));
      bytes += batch.getLast().sizeBytes();
    }
    return batch;
  }

  public static Key readName(Decoder in) {
    return Key.wrap(in.bytes(PeerKeys.NAME_BYTES_MAX));
  }

  public void write(Encoder out) {
    out.key(name).value(body);
  }
}
