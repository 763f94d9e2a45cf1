package meridian.codec;

import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.SequencerMessage;
import meridian.ledger.LedgerMessage;
import meridian.model.Message;
import meridian.paxos.PaxosMessage;
import meridian.paxos.ServerMessage;
import meridian.state.StateMessage;
import meridian.txn.ClientMessage;
import meridian.wire.BadMessage;
import meridian.wire.ClientCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and decodes all messages of nodes, coordinators and clients, as `NodeMessage` of
/// `node.proto`. Thread-safe.
public final class MessageCodec {
  private static final int CLIENT = 9;
  private static final int LEDGER = 80;
  private static final int LEADERLESS = 95;

  private MessageCodec() {}

  public static byte[] encode(Message message) {
    WireWriter out = new WireWriter();
    write(out, message);
    return out.toByteArray();
  }

  /// Decodes one complete message.
  ///
  /// @throws BadMessage if the bytes are not a valid message
  public static Message decode(byte[] bytes) throws BadMessage {
    return WireReader.readAll(bytes, MessageCodec::read);
  }

  /// Writes the one field of a `NodeMessage`.
  public static void write(WireWriter out, Message message) {
    switch (message) {
      case PaxosMessage paxos -> PaxosCodec.write(out, paxos);
      case ServerMessage server -> ServerCodec.write(out, server);
      case StateMessage state -> StateCodec.write(out, state);
      case ParticipantMessage participant -> ParticipantCodec.write(out, participant);
      case CoordinatorMessage coordinator -> CoordinatorCodec.write(out, coordinator);
      case SequencerMessage sequencer -> SequencerCodec.write(out, sequencer);
      case LedgerMessage ledger ->
          LedgerCodec.write(out, LEDGER, body -> LedgerCodec.message(body, ledger));
      case LeaderlessMessage leaderless ->
          out.message(LEADERLESS, leaderless, LeaderlessCodec::write);
      case ClientMessage client -> out.message(CLIENT, client, ClientCodec::write);
      default -> throw new IllegalArgumentException("not a message of this protocol: " + message);
    }
  }

  /// Reads the one field of a `NodeMessage`.
  public static Message read(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 3, 5, 6, 8, 40, 41, 42, 43, 44, 45, 46, 47, 48, 49, 70, 71, 75, 77, 78, 79, 150 ->
          ParticipantCodec.read(in);
      case 4, 7, 50, 51, 52, 53, 54, 55, 56, 57, 58, 72, 73, 76, 151 -> CoordinatorCodec.read(in);
      case 24, 25, 26, 38, 110, 111 -> StateCodec.read(in);
      case 60, 61, 62, 63 -> SequencerCodec.read(in);
      case 85, 86, 87, 88, 89 -> ServerCodec.read(in);
      case LEDGER -> LedgerCodec.read(in, LEDGER, LedgerCodec::message);
      case LEADERLESS -> in.message(LEADERLESS, LeaderlessCodec::read);
      case CLIENT -> in.message(CLIENT, ClientCodec::read);
      default -> PaxosCodec.read(in);
    };
  }
}
