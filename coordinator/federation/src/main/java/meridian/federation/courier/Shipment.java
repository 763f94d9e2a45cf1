package meridian.federation.courier;

import java.util.List;
import meridian.federation.entry.PeerMessage;
import meridian.federation.entry.ProvenAnnouncement;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.membership.CodecSupport;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;

/// What a server sends to a server of a peer federation. It proves itself, whoever carries it.
///
/// @param configurations consecutive ones of the sender, which the peer has not acknowledged
/// @param messages the announced batch
public record Shipment(
    List<ProvenConfiguration> configurations,
    ProvenAnnouncement proven,
    List<PeerMessage> messages) {
  /// The size limit, which fits the largest configuration and the largest batch.
  public static final int BYTES_MAX = 3 * 1024 * 1024;

  /// The configurations of a shipment end with the one that reaches this size, or this number.
  static final int CONFIGURATION_BYTES_TARGET = 512 * 1024;

  static final int CONFIGURATIONS_MAX = 256;

  public Shipment {
    configurations = List.copyOf(configurations);
    messages = List.copyOf(messages);
  }

  /// @throws InvalidChain if the bytes are malformed
  public static Shipment decode(byte[] bytes) {
    CodecSupport.require(bytes.length <= BYTES_MAX, "a shipment is too large");
    return Decoder.decode(
        bytes,
        in ->
            new Shipment(
                in.list(CONFIGURATIONS_MAX, ProvenConfiguration::readFields),
                ProvenAnnouncement.read(in),
                PeerMessage.readBatch(in)));
  }

  public byte[] encode() {
    var out = new Encoder().list(configurations, ProvenConfiguration::writeFields);
    proven.write(out);
    return out.list(messages, PeerMessage::write).toBytes();
  }
}
