package meridian.backup.csv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CsvReaderTest {
  /// Each record as `line:field|field`, with `-` for NULL, or as `line:problem`.
  private static List<String> read(InputStream in) throws IOException {
    try (var csv = new CsvReader(in)) {
      var rows = new ArrayList<>(List.of(String.join("|", csv.header())));
      for (var row = csv.next(); row.isPresent(); row = csv.next()) {
        String fields =
            row.get().fields().stream().map(f -> f.orElse("-")).collect(Collectors.joining("|"));
        rows.add(row.get().line() + ":" + row.get().problem().orElse(fields));
      }
      return rows;
    }
  }

  private static List<String> read(String text) throws IOException {
    return read(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
  }

  private static String refusal(String text) {
    return String.valueOf(assertThrows(MalformedCsvException.class, () -> read(text)).getMessage());
  }

  @Test
  void aLongFileMayHaveLinesAboveItsHeader() throws IOException {
    for (String end : List.of("\r\n", "\n", "\r")) {
      for (String above : List.of("Prices", "sep=;", "")) {
        // The lengths lie around the 64,000 characters that the reader looks ahead.
        for (int length = 63_980; length < 64_010; length++) {
          String value = "x".repeat(length);
          String file = String.join(end, above, "a;b", "1;" + value, "");
          var in = new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8));
          try (var csv = new CsvReader(in, CsvOptions.NONE, names -> names.contains("a"))) {
            CsvReader.Row row = csv.next().orElseThrow();
            assertEquals(3, row.line());
            assertEquals(value, row.fields().getLast().orElseThrow());
          }
        }
      }
    }
  }

  @Test
  void keepsSpacesLineBreaksAndTheDifferenceBetweenNullAndEmpty() throws IOException {
    assertEquals(
        List.of("a|b", "2: x|y ", "4:one\r\ntwo|", "7:-|5\" disk", "8:#|-"),
        read("a,b\r\n x,y \r\n\r\n\"one\r\ntwo\",\"\"\n  \n,5\" disk\r#,"));
  }

  @Test
  void theHeaderDecidesTheDialect() throws IOException {
    assertEquals(List.of("a,b|c", "2:1,5|x"), read("\"a,b\";c\n1,5;x\n"));
    assertEquals(List.of("a|b", "2:1|x, y"), read("a, b\n1, \"x, y\"\n"));
    assertEquals(List.of("a|b", "2:-|x"), read("a\tb\n\tx\n"));
    assertEquals(List.of("a|b", "3:1|2"), read("sep=|\na|b\n1|2\n"));
    assertEquals(List.of("a|b", "2:1|2", "3:1|2"), read("a,b,\n1,2,\n1,2\n"));
  }

  @Test
  void aByteOrderMarkDeterminesTheEncoding() throws IOException {
    for (String charset : List.of("UTF-8", "UTF-16BE", "UTF-16LE", "UTF-32BE", "UTF-32LE")) {
      assertEquals(
          List.of("a|b", "2:é|😀"),
          read(new ByteArrayInputStream("\uFEFFa;b\né;😀".getBytes(Charset.forName(charset)))),
          charset);
    }
  }

  @Test
  void anotherEncodingWithoutAMarkNeedsTheOption() throws IOException {
    for (String charset : List.of("UTF-16BE", "UTF-16LE", "UTF-32BE", "UTF-32LE")) {
      for (String text : List.of("a;b\n1;2", "\"a\";\"b\"\r\n1;2")) {
        byte[] bytes = text.getBytes(Charset.forName(charset));
        var refused =
            assertThrows(MalformedCsvException.class, () -> read(new ByteArrayInputStream(bytes)));
        assertTrue(refused.getMessage().matches("line 1: .*--encoding.*"), refused.getMessage());

        var named =
            new CsvOptions(
                Optional.of(Charset.forName(charset)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        try (var csv = new CsvReader(new ByteArrayInputStream(bytes), named, _ -> true)) {
          assertEquals(List.of("a", "b"), csv.header());
        }
      }
    }
  }

  @Test
  void titlesAreSkippedAndLinesKeepTheirNumbers() throws IOException {
    byte[] text = "Café, 2024\r\n;\r\nkey;value\r\né;1\r\n".getBytes(StandardCharsets.ISO_8859_1);
    var options =
        new CsvOptions(
            Optional.of(StandardCharsets.ISO_8859_1),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    try (var csv =
        new CsvReader(new ByteArrayInputStream(text), options, names -> names.contains("key"))) {
      assertEquals(
          new CsvReader.Row(4, List.of(Optional.of("é"), Optional.of("1")), Optional.empty()),
          csv.next().orElseThrow());
      assertTrue(csv.titleNotice().orElseThrow().endsWith("skipped: Café, 2024"));
    }
  }

  /// `1,5,` could be the number 1,5 and a NULL.
  @Test
  void aRecordWithOtherFieldsThanTheHeaderIsNamed() throws IOException {
    List<String> rows = read("a,b\n1,5,\n1\n");
    assertTrue(rows.get(1).startsWith("2:it has 3 fields, not 2: quote"), rows::toString);
    assertEquals("3:it has 1 fields, not 2", rows.get(2));
  }

  @Test
  void aStrayQuoteIsRefusedWithItsLine() {
    String stray = refusal("id,s\n1,\"open\n2,b\n3,\"c\"\n");
    assertTrue(stray.startsWith("line 2: text follows a closing quote in line 4"), stray);
    assertTrue(refusal("id\ts\n1\ta\n4\t\"Big\" box\n").startsWith("line 3: text follows"));
    assertEquals("line 3: a quote is opened and never closed", refusal("a,b\n1,2\n\"x,3\n4,5\n"));
  }

  @Test
  void anEndlessRecordIsRefusedInBoundedMemory() {
    var endless =
        new InputStream() {
          @Override
          public int read() {
            return 'x';
          }
        };
    var start = new ByteArrayInputStream("a,b\n1,\"".getBytes(StandardCharsets.UTF_8));
    var error =
        assertThrows(
            MalformedCsvException.class,
            () -> read(new java.io.SequenceInputStream(start, endless)));
    assertTrue(String.valueOf(error.getMessage()).startsWith("line 2: the record has more than"));
  }
}
