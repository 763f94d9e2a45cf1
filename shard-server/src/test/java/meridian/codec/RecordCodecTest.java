package meridian.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.Message;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.paxos.PaxosMessage.Accept;
import meridian.storage.ShardMetadata;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.wire.BadMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RecordCodecTest {
  private static final int SAMPLES = 500;
  private static final Ballot BALLOT = new Ballot(3, new NodeId(2));

  private final Samples samples = new Samples(new Random(42));

  @Test
  void everyCommandComesBackFromItsEntry() throws BadMessage {
    for (Class<?> command : Samples.leavesOf(Command.class)) {
      for (int i = 0; i < SAMPLES; i++) {
        var entry = new LogEntry(i + 1, BALLOT, (Command) samples.of(command));
        assertEquals(entry, RecordCodec.decodeEntry(RecordCodec.encode(entry)));
      }
    }
  }

  @Test
  void everythingStoredComesBackAsItWasAndFollowsTheContract() throws Exception {
    for (int i = 0; i < SAMPLES; i++) {
      var tables = samples.of(ShardMetadata.class);
      byte[] bytes = RecordCodec.encode(tables);
      assertEquals(tables, RecordCodec.decodeTables(bytes));
      assertArrayEquals(Contracts.parse("Tables", bytes).toByteArray(), bytes);

      var record = samples.of(TxnRecord.class);
      bytes = RecordCodec.encode(record);
      assertEquals(record, RecordCodec.decodeTxnRecord(bytes));
      assertArrayEquals(Contracts.parse("TxnRecord", bytes).toByteArray(), bytes);

      var version = samples.of(Version.class);
      bytes = RecordCodec.encode(version);
      assertEquals(version, RecordCodec.decodeVersion(bytes));
      assertArrayEquals(Contracts.parse("Version", bytes).toByteArray(), bytes);
    }
    assertEquals(
        ShardMetadata.empty(), RecordCodec.decodeTables(RecordCodec.encode(ShardMetadata.empty())));
  }

  @Test
  void aShortTrailerIsReadAndWrittenBackInFull() throws Exception {
    Message empty = Contracts.parse("Tables", RecordCodec.encode(ShardMetadata.empty()));
    byte[] entry = RecordCodec.encode(new LogEntry(1, BALLOT, samples.of(Command.class)));
    Object origin = Contracts.field(Contracts.parse("LogEntry", entry), "origin");
    for (String name : List.of("origin", "origin_with_lifetimes")) {
      var field = empty.getDescriptorForType().findFieldByName(name);
      ShardMetadata read =
          RecordCodec.decodeTables(empty.toBuilder().setField(field, origin).build().toByteArray());
      assertEquals(BALLOT, read.origin());
      assertEquals(name.equals("origin_with_lifetimes"), read.hasLifetimes());

      Message written = Contracts.parse("Tables", RecordCodec.encode(read));
      assertEquals(origin, Contracts.field(written, "with_tombstones", "origin"));
      assertEquals(
          read.hasLifetimes(), Contracts.field(written, "with_tombstones", "has_lifetimes"));
    }
  }

  @Test
  @Tag("slow")
  void aRecordThatIsCutShortIsNeverTakenForAWholeOne() {
    for (int i = 0; i < SAMPLES; i++) {
      var entry = samples.of(LogEntry.class);
      assertNoPrefixDecodes(RecordCodec.encode(entry), RecordCodec::decodeEntry);
      var tables = samples.of(ShardMetadata.class);
      assertNoPrefixDecodes(RecordCodec.encode(tables), RecordCodec::decodeTables);
      var record = samples.of(TxnRecord.class);
      assertNoPrefixDecodes(RecordCodec.encode(record), RecordCodec::decodeTxnRecord);
      var version = samples.of(Version.class);
      assertNoPrefixDecodes(RecordCodec.encode(version), RecordCodec::decodeVersion);
    }
  }

  @Test
  void anEmptyValueIsNotADeletion() throws BadMessage {
    var empty = new Version(Timestamp.ofMillis(1), 1, Optional.of(meridian.model.Value.EMPTY));
    var deleted = new Version(Timestamp.ofMillis(1), 1, Optional.empty());
    assertEquals(empty, RecordCodec.decodeVersion(RecordCodec.encode(empty)));
    assertEquals(deleted, RecordCodec.decodeVersion(RecordCodec.encode(deleted)));
  }

  @Test
  void anEntryIsEncodedOnceForTheLogAndAllFollowers() {
    var entry = new LogEntry(1, BALLOT, new Command.ClosedTimestamp(Timestamp.ofMillis(9)));
    assertSame(RecordCodec.encode(entry), RecordCodec.encode(entry));
  }

  @Test
  void anEntryThatHasArrivedIsStoredAsItWasSent() throws BadMessage {
    var entry = new LogEntry(1, BALLOT, new Command.ClosedTimestamp(Timestamp.ofMillis(9)));
    var accept = new Accept(new ShardId(1), BALLOT, 1, 0, BALLOT, List.of(entry), 1, 0, 0);
    var arrived = (Accept) MessageCodec.decode(MessageCodec.encode(accept));
    assertArrayEquals(RecordCodec.encode(entry), RecordCodec.encode(arrived.entries().getFirst()));
  }

  private interface Decoder {
    Object decode(byte[] bytes) throws BadMessage;
  }

  private static void assertNoPrefixDecodes(byte[] bytes, Decoder decoder) {
    for (int length = 0; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThrows(BadMessage.class, () -> decoder.decode(cut));
    }
  }
}
