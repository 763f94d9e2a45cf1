package meridian.backup.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import meridian.backup.BackupException;
import meridian.backup.BatchWriter;
import meridian.backup.Stores;
import meridian.backup.TextInput;
import meridian.backup.csv.CsvOptions;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TextTest {
  /// Strings that text formats and other programs tend to alter.
  private static final List<String> ODD =
      List.of(
          "",
          " ",
          " a ",
          "0x",
          "0xzz",
          "0x00",
          "a,b",
          "\"",
          "\"\"",
          "'",
          "#a",
          "\n",
          "\r\n",
          "a\rb",
          "\t",
          "\u0000",
          "\uFEFF",
          "null",
          "-1",
          "1e3",
          "=1+1",
          "\\",
          "\\N",
          ";",
          "Grüezi 🌍",
          "x".repeat(Limits.VALUE_BYTES_MAX));

  private final StringWriter said = new StringWriter();

  @ParameterizedTest
  @EnumSource
  void everyRowSurvivesTheWayThereAndBack(TextFormat format) throws IOException {
    var all = new TreeMap<>(Stores.random(5, 300));
    for (String odd : ODD) {
      all.put(Key.utf8("v" + odd.substring(0, Math.min(9, odd.length()))), Value.utf8(odd));
      if (!odd.isEmpty() && odd.length() < 99) {
        all.put(Key.utf8(odd), Value.EMPTY);
      }
    }
    var text = new ByteArrayOutputStream();
    try (RowPrinter printer = format.printer(text)) {
      for (var row : all.entrySet()) {
        printer.print(TextRow.of(row.getKey(), row.getValue()));
      }
    }
    assertEquals(all, read(format, text.toByteArray(), false));
  }

  @ParameterizedTest
  @EnumSource
  void badRowsAreNamed(TextFormat format) throws IOException {
    String text =
        switch (format) {
          case JSONL ->
              """
              {"key":"a","value":"1"}
              {"key":"b"}
              {"key":"","value":"1"}
              {"key":"abc","value":"1","hex":"key"}
              {"key":"e"
              {"key":"f","value":6}
              """;
          case CSV ->
              """
              note,key,value,hex
              ,b
              ,,1,
              ,abc,1,key
              ,e,1,,1
              "two
              lines",f,6,
              ,a,1,
              """;
        };
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    var good = new TreeMap<Key, Value>();
    good.put(Key.utf8("a"), Value.utf8("1"));
    good.put(Key.utf8("f"), Value.utf8("6"));
    assertEquals(good, read(format, bytes, true));
    for (int row = 2; row <= 5; row++) {
      assertTrue(said.toString().contains("row " + row + " is bad: "), said::toString);
    }
    assertTrue(said.toString().contains("4 bad rows were skipped"), said::toString);

    var first = assertThrows(BackupException.class, () -> read(format, bytes, false));
    assertEquals(ExitCode.DATA, first.exitCode());
    assertTrue(String.valueOf(first.getMessage()).startsWith("row 2 is bad: "));
  }

  @ParameterizedTest
  @EnumSource
  void filesAreReadAsSpreadsheetsAndWindowsSaveThem(TextFormat format) throws IOException {
    List<String> files =
        switch (format) {
          case JSONL -> List.of("\uFEFF{\"key\":\"a\",\"value\":\"1,5\"}\r\n \r\n");
          case CSV ->
              List.of(
                  "\uFEFFkey;value\r\na;1,5\r\n\r\n",
                  "key\tvalue\r\na\t1,5",
                  "KEY, Value\na, \"1,5\"\n,\n  \n",
                  "\"key\",\"value\"\n\na,\"1,5\"\n");
        };
    for (String file : files) {
      assertEquals(
          Map.of(Key.utf8("a"), Value.utf8("1,5")),
          read(format, file.getBytes(StandardCharsets.UTF_8), false),
          file);
    }
  }

  @Test
  void aStreamThatFailsWithinARowIsReportedAsSuch() throws IOException {
    OutputStream to = OutputStream.nullOutputStream();
    List<RowPrinter> printers =
        List.of(new Csv.Printer(to, false, false), new JsonLines.Printer(to));
    to.close();
    var row = new TextRow("a", "x".repeat(100_000), "", "");
    for (RowPrinter printer : printers) {
      assertThrows(IOException.class, () -> printer.print(row));
    }
  }

  @Test
  void aKeyKeepsItsLeadingSpaces() throws IOException {
    byte[] text = "key,value\r\na,1\r\n a,2\r\n".getBytes(StandardCharsets.UTF_8);
    assertEquals(
        Map.of(Key.utf8("a"), Value.utf8("1"), Key.utf8(" a"), Value.utf8("2")),
        read(TextFormat.CSV, text, false));
  }

  @Test
  void formulasAreGuardedOnRequest() throws IOException {
    var text = new ByteArrayOutputStream();
    try (var printer = new Csv.Printer(text, true, false)) {
      printer.print(new TextRow("@a", "=1+1", ""));
    }
    assertTrue(text.toString(StandardCharsets.UTF_8).endsWith("\"'@a\",\"'=1+1\",\"\"\n"));
  }

  @Test
  void aValueThatIsNotTextIsOneBadRowOfCsv() throws IOException {
    String text = "key,value\na,1\nb,Zürich\nc,3\n";
    assertEquals(2, read(TextFormat.CSV, text.getBytes(StandardCharsets.ISO_8859_1), true).size());
    assertTrue(said.toString().contains("row 3 is bad: it is not UTF-8"), said::toString);
    assertEquals(3, read(TextFormat.CSV, text.getBytes(StandardCharsets.UTF_16), false).size());
  }

  @Test
  void jsonLinesAreUtf8OrHaveAMarkOrANamedEncoding() throws IOException {
    String text = "{\"key\":\"a\",\"value\":\"1\"}\r\n{\"key\":\"b\",\"value\":\"Zürich\"}\r\n";
    var rows = Map.of(Key.utf8("a"), Value.utf8("1"), Key.utf8("b"), Value.utf8("Zürich"));
    for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE")) {
      assertEquals(
          rows,
          read(TextFormat.JSONL, ("\uFEFF" + text).getBytes(Charset.forName(charset)), false));
    }

    byte[] latin1 = text.getBytes(StandardCharsets.ISO_8859_1);
    assertEquals(1, read(TextFormat.JSONL, latin1, true).size());
    assertTrue(said.toString().contains("row 2 is bad: " + TextInput.WRONG_ENCODING));
    assertEquals(Map.of(), read(TextFormat.JSONL, text.getBytes(StandardCharsets.UTF_16LE), true));
    assertTrue(said.toString().contains("row 1 is bad: " + TextInput.WRONG_ENCODING));

    var named =
        new CsvOptions(
            Optional.of(StandardCharsets.ISO_8859_1),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    try (RowParser parser = TextFormat.JSONL.parser(new ByteArrayInputStream(latin1), named)) {
      parser.next();
      assertEquals(
          Optional.of(new RowParser.Parsed.Good(new TextRow("b", "Zürich", ""))), parser.next());
    }
  }

  @Test
  void aLineThatIsCutOffIsABadRow() throws IOException {
    String text = "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"b\"";
    assertEquals(1, read(TextFormat.JSONL, text.getBytes(StandardCharsets.UTF_8), true).size());
    assertTrue(said.toString().contains("before its object is closed"), said::toString);
  }

  @Test
  void aKeyOfSqlIsABadRow() throws IOException {
    String text = "key,value,hex\nsqlite,1,\n73716c150100,2,key\n";
    assertEquals(1, read(TextFormat.CSV, text.getBytes(StandardCharsets.UTF_8), true).size());
    assertTrue(said.toString().contains("belongs to SQL"), said::toString);
  }

  /// The first commit is lost and sent again, so a later one would overtake it.
  @Test
  void theLastRowOfAKeyStays() {
    var transport = new InMemoryTransport(new FakeStore(7), "oregon");
    try (Database db = Meridian.connect(transport, Options.defaults())) {
      var isLost = new CompletableFuture<Boolean>();
      transport.lose(
          0,
          request -> request instanceof ClientMessage.Commit && isLost.complete(true),
          reply -> false);
      var writer = new BatchWriter(db);
      Stores.put(writer, Key.utf8("a"), Value.EMPTY);
      for (int i = 1; i < BatchWriter.BATCH_ROWS; i++) {
        Stores.put(writer, Key.utf8("b" + i), Value.EMPTY);
      }
      isLost.join();
      Stores.put(writer, Key.utf8("a"), Value.utf8("last"));
      writer.finish();
      assertEquals(Optional.of(Value.utf8("last")), db.get(Key.utf8("a")));
    }
  }

  private Map<Key, Value> read(TextFormat format, byte[] text, boolean skipsBad)
      throws IOException {
    var rows = new TreeMap<Key, Value>();
    try (RowParser parser = format.parser(new ByteArrayInputStream(text), CsvOptions.NONE)) {
      new ImportRun(parser, skipsBad, new PrintWriter(said, true))
          .run("read", row -> rows.put(row.key(), row.value().orElseThrow()));
    }
    return rows;
  }
}
