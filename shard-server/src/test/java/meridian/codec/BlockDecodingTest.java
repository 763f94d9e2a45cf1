package meridian.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.entry.Command;
import meridian.entry.ImportBlock;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.model.WriteBlock;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;
import org.junit.jupiter.api.Test;

/// A server that decodes blocks must read every input like one that does not (rule M23).
class BlockDecodingTest {
  private static final Timestamp TS = new Timestamp(7);
  private static final List<Write.Put> PUTS =
      Loops.map(
          List.of("", "b", "bc"), text -> new Write.Put(Key.utf8("k" + text), Value.utf8(text)));

  @Test
  void alteredWritesDecodeAlike() {
    var shard = new ShardId(1);
    var part =
        TxnPart.of(
            new TxnId(TS, 1, 1, 0),
            shard,
            TS,
            TS,
            NodeId.NONE,
            List.of(shard),
            List.of(),
            List.copyOf(PUTS));
    assertInstanceOf(
        WriteBlock.class, compareAlterations(part, ModelCodec::part, ModelCodec::part).writes());
  }

  @Test
  void alteredMigrationChunksDecodeAlike() {
    var chunk =
        new Command.Import(
            Loops.map(PUTS, put -> new Command.Import.Row(put.key(), TS, Optional.of(put.value()))),
            TS);
    assertInstanceOf(
        ImportBlock.class,
        compareAlterations(chunk, MigrationCodec::piece, MigrationCodec::piece).rows());
  }

  /// Tries every truncation and every flipped bit, and returns the decoded original.
  private static <T> T compareAlterations(
      T original, WireWriter.Body<T> writer, WireReader.Body<T> reader) {
    byte[] bytes = encode(original, writer);
    for (int at = 0; at < bytes.length; at++) {
      compare(Arrays.copyOf(bytes, at), writer, reader);
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        byte[] altered = bytes.clone();
        altered[at] ^= (byte) (1 << bit);
        compare(altered, writer, reader);
      }
    }
    return decode(bytes, 1, reader).orElseThrow();
  }

  private static <T> void compare(
      byte[] bytes, WireWriter.Body<T> writer, WireReader.Body<T> reader) {
    Optional<T> rows = decode(bytes, Integer.MAX_VALUE, reader);
    Optional<T> block = decode(bytes, 1, reader);
    assertEquals(rows, block);
    assertEquals(block, rows);
    assertEquals(rows.hashCode(), block.hashCode());
    rows.ifPresent(
        valid -> assertArrayEquals(encode(valid, writer), encode(block.orElseThrow(), writer)));
  }

  private static <T> byte[] encode(T thing, WireWriter.Body<T> writer) {
    var out = new WireWriter();
    writer.write(out, thing);
    return out.toByteArray();
  }

  private static <T> Optional<T> decode(byte[] bytes, int blockRowsMin, WireReader.Body<T> reader) {
    try {
      return Optional.of(WireReader.readWithBlocks(bytes, blockRowsMin, reader));
    } catch (BadMessage refused) {
      return Optional.empty();
    }
  }
}
