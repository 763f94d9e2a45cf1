package meridian.gateway.pg.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import meridian.gateway.pg.command.PgCommandParser;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.copy.CopyFormat;
import meridian.sql.copy.CopyReader;
import meridian.sql.syntax.Node;
import org.junit.jupiter.api.Test;

/// Damaged input yields a value or an SQLException, and accepted values survive a round trip.
class WireFuzzTest {
  private static final long SEED = Long.getLong("meridian.fuzz.seed", 1);
  private static final ZoneId ZONE = ZoneId.of("Europe/Paris");
  private static final byte[] SPECIAL = "\0\1\t\r\n\\\"{},.-+:e09N ".getBytes(UTF_8);

  private final Random random = new Random(SEED);

  private interface Decoder {
    void decode(byte[] input) throws SQLException;
  }

  private void fuzz(byte[] valid, int rounds, Decoder decoder) throws SQLException {
    decoder.decode(valid);
    for (int round = 0; round < rounds; round++) {
      byte[] input = damaged(valid);
      try {
        decoder.decode(input);
      } catch (SQLException refused) {
        assertTrue(refused.getSQLState().matches("(08|0A|22|42|54|55)..."), refused.toString());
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
  void messages() throws SQLException {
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
  void commands() throws SQLException {
    for (String text :
        List.of(
            "copy t(a, b) from stdin (format csv, null 'x')",
            "set local a.b to -1, 'c'",
            "fetch forward 10 in c",
            "prepare p(int) as select 1",
            "select set_config(a, b, c) as d",
            "begin read only, deferrable")) {
      fuzz(
          text.getBytes(UTF_8),
          300,
          input -> {
            for (List<Node> statement :
                WrittenStatement.parse(WireInput.text(input, ClientEncoding.UTF8))) {
              PgCommandParser.parse(statement);
            }
          });
    }
  }

  @Test
  void values() throws SQLException {
    for (PgType type : PgType.values()) {
      String text =
          switch (type) {
            case BOOL -> "true";
            case INET -> "2001:db8::1.2.3.4/64";
            case CIDR -> "192.0.2.0/24";
            case BYTEA -> "a\\001";
            case FLOAT4, FLOAT8, NUMERIC -> "-123.45e2";
            case DATE, TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ -> "2024-02-29 12:30:45.678+05:30";
            case INTERVAL -> "3 days 04:05:06.7";
            case UUID -> "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11";
            case JSON, JSONB -> "[1.5, {}, null]";
            default -> "1234";
          };
      fuzzValue(text, type.oid());
      if (type != PgType.INT2VECTOR && type != PgType.OIDVECTOR) {
        fuzzValue("{\"" + text + "\",NULL}", type.arrayOid());
      }
    }
  }

  private void fuzzValue(String text, int type) throws SQLException {
    for (Format format : Format.values()) {
      fuzz(
          format.encode(TextInput.parse(text, type, ZONE), type, ZONE).orElseThrow(),
          100,
          input -> {
            Optional<byte[]> once =
                format.encode(format.decode(Optional.of(input), type, ZONE), type, ZONE);
            Optional<byte[]> twice = format.encode(format.decode(once, type, ZONE), type, ZONE);
            assertArrayEquals(once.orElseThrow(), twice.orElseThrow(), format + " " + type);
          });
    }
  }

  @Test
  void copyData() throws SQLException {
    for (CopyFormat format : List.of(CopyFormat.TEXT, CopyFormat.CSV, CopyFormat.BINARY)) {
      for (int round = 0; round < 200; round++) {
        byte[] field = damaged(SPECIAL);
        byte[] data =
            new WireOutput()
                .bytes(format.header())
                .bytes(format.row(List.of(Optional.of(field), Optional.empty())))
                .bytes(format.trailer())
                .toBytes();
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
    assertEquals("54000", assertThrows(SQLException.class, reader::next).getSQLState());
  }

  /// Reads rows of two columns from messages of one byte.
  private static List<Optional<byte[]>> read(CopyFormat format, byte[] data) throws SQLException {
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
