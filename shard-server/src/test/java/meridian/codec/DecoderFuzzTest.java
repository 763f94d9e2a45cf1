package meridian.codec;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import meridian.client.Endpoint;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.SequencerMessage;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;
import meridian.fuzz.Fuzzer;
import meridian.fuzz.Fuzzer.Decoder;
import meridian.fuzz.Fuzzer.Target;
import meridian.ledger.LedgerMessage;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.paxos.PaxosMessage;
import meridian.paxos.ServerMessage;
import meridian.program.Procedure;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.runtime.grpc.PeerFrames;
import meridian.state.StateMessage;
import meridian.storage.ShardMetadata;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.tls.Identity;
import meridian.txn.ClientMessage;
import meridian.wire.BadMessage;
import meridian.wire.ClientFrame;
import meridian.wire.ProcedureCodec;
import meridian.wire.ProgramCodec;
import meridian.wire.WireWriter;
import org.junit.jupiter.api.Test;

/// Feeds corrupted frames, messages, records and programs to their decoders.
class DecoderFuzzTest {
  private static final String STEPS =
      "require get from >= 5 else from ++ \" is poor\"\nadd from 0 - 5\nput \"b\" (get \"a\" ++ \"x\")";
  private static final String PROCEDURE = "pay(from text) { " + STEPS + " }";

  private static Target wire(String name, byte[] valid, Decoder decoder) {
    return new Target(name, Value.wrap(valid), decoder, BadMessage.class);
  }

  private static Target text(String name, String valid, Consumer<String> parser) {
    return new Target(
        name,
        Value.utf8(valid),
        bytes -> parser.accept(new String(bytes, StandardCharsets.UTF_8)),
        IllegalArgumentException.class);
  }

  private static List<Target> targets(Samples samples) {
    WireWriter frame = new WireWriter();
    ClientFrame.addHello(frame, samples.of(NodeId.class), new RegionId("oregon"), "1.2.3");
    ClientFrame.add(frame, samples.of(ClientMessage.class));
    Procedure procedure = Procedure.parse(PROCEDURE);
    List<Target> all =
        new ArrayList<>(
            List.of(
                wire("client frame", frame.toByteArray(), ClientFrame::decode),
                wire(
                    "log entry",
                    RecordCodec.encode(samples.of(LogEntry.class)),
                    RecordCodec::decodeEntry),
                wire(
                    "vote",
                    RecordCodec.encode(samples.of(Tentative.class)),
                    RecordCodec::decodeTentative),
                wire(
                    "tables",
                    RecordCodec.encode(samples.of(ShardMetadata.class)),
                    RecordCodec::decodeTables),
                wire(
                    "outcome",
                    RecordCodec.encode(samples.of(TxnRecord.class)),
                    RecordCodec::decodeTxnRecord),
                wire(
                    "version",
                    RecordCodec.encode(samples.of(Version.class)),
                    RecordCodec::decodeVersion),
                wire(
                    "program",
                    ProgramCodec.encode(samples.of(ProgramCall.class)).toByteArray(),
                    bytes -> ProgramCodec.decode(Value.wrap(bytes))),
                wire(
                    "procedure",
                    ProcedureCodec.encode(procedure).toByteArray(),
                    bytes -> ProcedureCodec.decode(Value.wrap(bytes))),
                new Target(
                    "tuple",
                    Value.wrap(Key.tuple("visit", -7L, "größer", 1L << 40).toByteArray()),
                    bytes -> Key.wrap(bytes).toTuple(),
                    IllegalArgumentException.class),
                text("program text", STEPS, Program::parse),
                text("procedure text", PROCEDURE, Procedure::parse),
                text(
                    "transaction id",
                    new TxnId(Timestamp.ofMillis(5), -7, 3, 1).toString(),
                    TxnId::parse),
                text("address", "meridian://[::1]:7101,db:7102?ca=a", Endpoint::parseAll),
                text("identity", "meridian:shop/node/north%20east/1", Identity::parse)));
    for (Class<? extends Message> family :
        List.of(
            PaxosMessage.class,
            StateMessage.class,
            ParticipantMessage.class,
            CoordinatorMessage.class,
            SequencerMessage.class,
            LedgerMessage.class,
            ServerMessage.class,
            ClientMessage.class)) {
      all.add(
          wire(
              family.getSimpleName(),
              MessageCodec.encode(samples.of(family)),
              MessageCodec::decode));
    }
    for (byte[] valid : PeerFrames.ofEachKind(samples.of(PaxosMessage.class))) {
      all.add(wire("peer frame", valid, PeerFrames::decode));
    }
    return all;
  }

  @Test
  void damagedInputIsReadOrRefused() {
    Fuzzer.run(chance -> targets(new Samples(chance)));
  }
}
