package meridian.sql.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import meridian.sql.Local;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.copy.CopyFormat;
import meridian.sql.copy.CopyReader;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Damaged input yields a value or an SQL error. `InputFuzzTest` covers the forms of values.
class WireFuzzTest {
  private static final long SEED = Long.getLong("meridian.fuzz.seed", 1);
  private static final byte[] SPECIAL = "\0\1\t\r\n\\\"{},.-+:e09N ".getBytes(UTF_8);

  private final Random random = new Random(SEED);

  private interface Decoder {
    void decode(byte[] input);
  }

  private void fuzz(byte[] valid, int rounds, Decoder decoder) {
    decoder.decode(valid);
    for (int round = 0; round < rounds; round++) {
      byte[] input = damaged(valid);
      try {
        decoder.decode(input);
      } catch (SqlError refused) {
        assertTrue(refused.state().matches("(08|0A|22|42|54|55)..."), refused.toString());
      } catch (RuntimeException | AssertionError bug) {
        throw new AssertionError(
            "seed " + SEED + ", input " + HexFormat.of().formatHex(input), bug);
      }
    }
  }

  private byte[] damaged(byte[] valid) {
    byte[] input =
        Arrays.copyOf(
            valid, random.nextInt(4) == 0 ? random.nextInt(valid.length + 3) : valid.length);
    for (int left = random.nextInt(4); left > 0 && input.length > 0; left--) {
      input[random.nextInt(input.length)] =
          random.nextBoolean() ? (byte) random.nextInt() : SPECIAL[random.nextInt(SPECIAL.length)];
    }
    return input;
  }

  @Test
  void messages() {
    fuzz("\0\3\0\0user\0ada\0\0".getBytes(UTF_8), 500, StartupPacket::decode);
    for (String message :
        List.of(
            "Qselect\0",
            "Ps\0q\0\0\1\0\0\0\27",
            "Bp\0s\0\0\1\0\1\0\1\0\0\0\2ab\0\0",
            "DSs\0",
            "Ep\0\0\0\0\1")) {
      fuzz(
          message.substring(1).getBytes(UTF_8),
          500,
          body -> FrontendMessage.decode(message.charAt(0), body, ClientEncoding.UTF8));
    }
  }

  @Test
  @Tag("slow")
  void aBackendAnswersEachDamagedRequestAndStaysUsable() {
    List<List<String>> requests =
        List.of(
            List.of("Qcopy t(a, b) from stdin (format csv, null 'x')\0", "d1,x\n2,\"{b}\"\n", "c"),
            List.of("Qcopy t to stdout (format binary)\0"),
            List.of("Qset local a.b to -1; select set_config('a.b', 'c', true) as d\0"),
            List.of("Qdeclare c cursor for table t; fetch forward 10 in c; close c\0"),
            List.of("Qprepare p(int) as select $1; execute p(1); deallocate p\0"),
            List.of("Qbegin read only, deferrable; savepoint s; rollback to s; commit\0"),
            List.of(
                "P\0select a, $2 from t where a < $1\0\0\2\0\0\0\27\0\0\3\361",
                "Bp\0\0\0\1\0\1\0\2\0\0\0\4\0\0\0\7\0\0\0\31"
                    + "\0\0\0\1\0\0\0\0\0\0\0\31\0\0\0\1\0\0\0\1\0\0\0\1\351\0\1\0\1",
                "DS\0",
                "DPp\0",
                "Ep\0\0\0\0\1",
                "Ep\0\0\0\0\0",
                "CPp\0"));
    var channel = new MemoryChannel();
    try (var store = new Local(1_000);
        Backend backend =
            Backend.start(
                store.database(),
                Map.of("user", "ada", "database", "", "client_encoding", "LATIN1"),
                Backend.Options.standard(),
                channel)) {
      channel.add("Qcreate table t(a int, b text[])\0");
      assertEquals("CZ", channel.answerAll(backend));
      for (List<String> request : requests) {
        for (int i = 0; i < request.size(); i++) {
          int position = i;
          String valid = request.get(i);
          byte[] body = valid.substring(1).getBytes(ISO_8859_1);
          fuzz(
              body,
              100,
              input -> {
                var messages = new ArrayList<>(request);
                messages.set(position, valid.charAt(0) + new String(input, ISO_8859_1));
                messages.forEach(channel::add);
                channel.add("c", "S");
                String answers = channel.answerAll(backend);
                assertTrue(answers.endsWith("Z"), answers);
                assertFalse(
                    Arrays.equals(input, body) && answers.contains("E"),
                    () -> valid + backend.lastError());
                channel.add("Qrollback\0", "Qdiscard all\0");
                assertTrue(channel.answerAll(backend).endsWith("ZCZ"));
              });
        }
      }
    }
  }

  @Test
  void copyData() {
    for (CopyFormat format : List.of(CopyFormat.TEXT, CopyFormat.CSV, CopyFormat.BINARY)) {
      for (int round = 0; round < 200; round++) {
        byte[] field = damaged(SPECIAL);
        var out = new ByteArrayOutputStream();
        out.writeBytes(format.header());
        out.writeBytes(format.row(List.of(Optional.of(field), Optional.empty())));
        out.writeBytes(format.trailer());
        byte[] data = out.toByteArray();
        List<Optional<byte[]>> fields = read(format, data);
        assertArrayEquals(field, fields.getFirst().orElseThrow());
        assertEquals(List.of(Optional.empty()), fields.subList(1, fields.size()));
        fuzz(data, 5, input -> read(format, input));
      }
    }
  }

  @Test
  void anEndlessRowIsRefused() {
    var reader = new CopyReader(CopyFormat.CSV, 1, () -> Optional.of(ByteBuffer.allocate(8_192)));
    assertEquals("54000", assertThrows(SqlError.class, reader::next).state());
  }

  /// Reads rows of two columns from messages of one byte.
  private static List<Optional<byte[]>> read(CopyFormat format, byte[] data) {
    var rest = ByteBuffer.wrap(data);
    var reader =
        new CopyReader(
            format,
            2,
            () ->
                rest.hasRemaining()
                    ? Optional.of(ByteBuffer.wrap(new byte[] {rest.get()}))
                    : Optional.empty());
    var fields = new ArrayList<Optional<byte[]>>();
    for (var row = reader.next(); row.isPresent(); row = reader.next()) {
      fields.addAll(row.get());
    }
    return fields;
  }
}
