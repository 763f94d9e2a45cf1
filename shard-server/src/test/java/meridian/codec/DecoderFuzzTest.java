package meridian.codec;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.client.Endpoint;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.SequencerMessage;
import meridian.ledger.StateMessage;
import meridian.log.LogEntry;
import meridian.log.Tentative;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.paxos.PaxosMessage;
import meridian.program.Procedure;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.runtime.grpc.PeerFrames;
import meridian.storage.Tables;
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

/// Gives the decoders damaged copies of valid input. Each must return or refuse in its stated way,
/// and allocate little. A seed decides all input of one round.
///
/// `-Dmeridian.fuzz.seconds=3600` goes on for that long; `-Dmeridian.fuzz.seed=N` begins there.
class DecoderFuzzTest {
  private static final int ROUNDS = 30;
  private static final int INPUTS_A_ROUND = 40;

  /// Far above what loading classes takes, and below what an unchecked length would.
  private static final long ALLOCATED_BYTES_MAX = 16L << 20;

  private static final String STEPS =
      "require get from >= 5 else from ++ \" is poor\"\nadd from 0 - 5\nput \"b\" (get \"a\" ++ \"x\")";
  private static final String PROCEDURE = "pay(from text) { " + STEPS + " }";
  private static final List<byte[]> EDGES =
      Stream.of(
              "00",
              "01",
              "7f",
              "80",
              "ff",
              "ffffff7f",
              "ffffffff07",
              "ffffffff0f",
              "ffffffffffffffffff01")
          .map(HexFormat.of()::parseHex)
          .toList();
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private interface Decoder {
    void decode(byte[] bytes) throws BadMessage;
  }

  /// @param refusal the only thing that it may throw
  private record Target(
      String name, Value valid, Decoder decoder, Class<? extends Exception> refusal) {}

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
    ClientFrame.addHello(frame, samples.of(NodeId.class), new RegionId("oregon"));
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
                    RecordCodec.encode(samples.of(Tables.class)),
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
    long first = Long.getLong("meridian.fuzz.seed", 1);
    long end =
        System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("meridian.fuzz.seconds", 0));
    for (long seed = first; seed < first + ROUNDS || System.nanoTime() < end; seed++) {
      long now = seed;
      assertTimeoutPreemptively(Duration.ofMinutes(1), () -> round(now), "seed " + seed);
      if (seed % 200 == 0) {
        System.out.println("passed the seeds " + first + " to " + seed);
      }
    }
  }

  private static void round(long seed) throws BadMessage {
    var chance = new SplittableRandom(seed);
    for (Target target : targets(new Samples(chance))) {
      byte[] read = target.valid.toByteArray();
      target.decoder.decode(read);
      for (int i = 0; i < INPUTS_A_ROUND; i++) {
        byte[] input = damage(read, chance);
        // What was read is damaged further, which leads past the first checks.
        if (isRead(target, input, seed) && input.length > 0) {
          read = input;
        }
      }
    }
  }

  private static boolean isRead(Target target, byte[] input, long seed) {
    Supplier<String> what =
        () -> "seed %d, %s: %s".formatted(seed, target.name, HexFormat.of().formatHex(input));
    long before = THREADS.getCurrentThreadAllocatedBytes();
    boolean isRead = true;
    try {
      target.decoder.decode(input);
    } catch (BadMessage | RuntimeException | Error thrown) {
      if (!target.refusal.isInstance(thrown)) {
        throw new AssertionError(what.get(), thrown);
      }
      isRead = false;
    }
    assertTrue(THREADS.getCurrentThreadAllocatedBytes() - before < ALLOCATED_BYTES_MAX, what);
    return isRead;
  }

  private static byte[] damage(byte[] bytes, SplittableRandom chance) {
    byte[] edge = EDGES.get(chance.nextInt(EDGES.size()));
    if (bytes.length == 0) {
      return edge;
    }
    int at = chance.nextInt(bytes.length);
    int from = chance.nextInt(bytes.length);
    byte[] piece = Arrays.copyOfRange(bytes, from, from + 1 + chance.nextInt(16));
    return switch (chance.nextInt(8)) {
      case 0 -> Arrays.copyOf(bytes, at);
      case 1 -> splice(bytes, at, piece.length, new byte[0]);
      case 2 -> splice(bytes, at, 0, piece);
      case 3 -> splice(bytes, at, piece.length, piece);
      case 4 -> splice(bytes, at, 1, edge);
      case 5 -> splice(bytes, at, edge.length, edge);
      default -> splice(bytes, at, 1, new byte[] {(byte) (bytes[at] ^ (1 << chance.nextInt(8)))});
    };
  }

  private static byte[] splice(byte[] bytes, int at, int removed, byte[] added) {
    int rest = Math.max(0, bytes.length - at - removed);
    return ByteBuffer.allocate(at + added.length + rest)
        .put(bytes, 0, at)
        .put(added)
        .put(bytes, bytes.length - rest, rest)
        .array();
  }
}
