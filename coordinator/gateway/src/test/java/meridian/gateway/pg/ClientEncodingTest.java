package meridian.gateway.pg;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import meridian.sql.Local;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.postgres.Postgres;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// [WireClient] shows each byte as a character of LATIN1.
class ClientEncodingTest {
  private static byte[] latin1(String text) {
    return text.getBytes(ISO_8859_1);
  }

  @Test
  void statementsParametersRowsAndCopyAreConverted() throws Exception {
    try (var gateway = new TestGateway();
        Connection unicode = gateway.connect();
        var client = WireClient.login(gateway)) {
      client.ask("create table city(id serial, name text)");
      assertEquals(
          "C SET, S client_encoding LATIN1, Z I", client.ask("set client_encoding = 'iso-8859-1'"));
      client.send('Q', latin1("insert into city(name) values ('Córdoba') returning name é"), "");
      List<String> answers = client.answers();
      assertTrue(answers.getFirst().startsWith("T é:"), answers::toString);
      assertEquals("D Córdoba", answers.get(1));
      for (boolean isBinary : List.of(false, true)) {
        client.request("> P - insert into city(name) values ($1) returning name");
        client.bind("", "", isBinary, List.of(latin1("Umeå")), isBinary);
        assertEquals("1, 2, D Umeå, C INSERT 0 1, Z I", client.ask("> E - 0 | S"));
      }
      client.request("copy city(name) from stdin");
      client.send('d', (Object) latin1("São Tom\\303\\251\n")); // an escape is a byte of UTF-8
      client.ask("> c");
      client.request("copy city(name) from stdin (encoding 'WIN1252')");
      client.send('d', (Object) new byte[] {(byte) 0x80, '\n'});
      client.ask("> c");
      assertEquals(
          "Córdoba;Umeå;Umeå;São Tomé;€", Local.rows(unicode, "select name from city order by id"));
      assertTrue(
          client
              .ask("copy (select name from city where id = 4) to stdout")
              .contains("d São Tomé\n"));
      assertEquals("E 22P05, Z I", client.ask("select name from city where id = 5"));
      assertEquals(
          "D 1, C SELECT 1, Z I",
          client.ask("select length(array[name]::text) - 2 from city where id = 5"));
      client.request("> P - select $1::text[], length(($1::text[])[1])");
      byte[] array = latin1("\0\0\0\1\0\0\0\0\0\0\0\31\0\0\0\1\0\0\0\1\0\0\0\2åé");
      client.bind("", "", true, List.of(array), true);
      assertEquals(
          "1, 2, D " + new String(array, ISO_8859_1) + " \0\0\0\2, C SELECT 1, Z I",
          client.ask("> E - 0 | S"));
      assertEquals("E 0A000, Z I", client.ask("set client_encoding = SJIS"));
    }
  }

  @Test
  void aLabelIsRefusedInsteadOfAltered() throws Exception {
    try (var gateway = new TestGateway();
        Connection unicode = gateway.connect();
        var client = WireClient.login(gateway)) {
      Local.each(unicode, "create table price(\"€\" int)");
      client.ask("set client_encoding = LATIN1");
      assertEquals("E 22P05, Z I", client.ask("select * from price"));
    }
  }

  @Test
  @Tag("slow")
  void everyByteIsTheSameCharacterAsInPostgres() throws Exception {
    assumeTrue(Postgres.programs().isPresent(), "PostgreSQL is not installed");
    var differences = new ArrayList<String>();
    try (var server = new Postgres(Postgres.programs().orElseThrow());
        Connection postgres = server.connect()) {
      for (ClientEncoding encoding : ClientEncoding.values()) {
        for (int code = 0x80; code <= 0xff; code++) {
          var bytes = new byte[] {(byte) code};
          String query = "select convert_from('\\x%x', '%s')".formatted(code, encoding);
          if (!outcome(() -> encoding.decode(bytes))
              .equals(outcome(() -> Local.rows(postgres, query)))) {
            differences.add(query);
          }
        }
      }
    }
    assertEquals(List.of(), differences);
  }

  private interface Conversion {
    String run() throws SQLException;
  }

  private static String outcome(Conversion conversion) {
    try {
      return conversion.run();
    } catch (SQLException refused) {
      return refused.getSQLState();
    } catch (SqlError refused) {
      return refused.state();
    }
  }
}
