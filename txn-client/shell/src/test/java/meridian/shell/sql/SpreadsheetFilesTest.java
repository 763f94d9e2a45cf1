package meridian.shell.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.shell.RecordedOutput;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a file with formatted values loads if they are unambiguous. If not, the error names
/// the option that resolves the ambiguity.
class SpreadsheetFilesTest {
  @TempDir private Path folder;
  private TestShell sql;
  private int files;

  @BeforeEach
  void create() throws Exception {
    sql = new TestShell(false);
    sql.run(
        "create table t(id serial primary key, i int, n numeric, d date,"
            + " ts timestamp, tm time, s text)");
  }

  @AfterEach
  void close() {
    sql.close();
  }

  /// @param lines the file's lines, separated by `~`
  private String command(String lines, String options) throws IOException {
    sql.run("delete from t");
    Path file = Files.writeString(folder.resolve(files++ + ".csv"), lines.replace('~', '\n'));
    return "\\copy t from " + file + " " + options;
  }

  private void gives(String rows, String lines, String options) throws IOException {
    stores(rows, command(lines, options));
  }

  private void stores(String rows, String command) throws IOException {
    String query = "\nselect concat_ws(' ', i, n, d, ts, tm, s) r from t order by id";
    assertEquals("r~" + rows + "~", sql.run(command + query).replace('\n', '~'));
  }

  private void refuses(String cause, String lines, String options) throws IOException {
    assertTrue(sql.failure(command(lines, options)).contains(cause), sql::errors);
  }

  private void said(String notice) {
    assertTrue(sql.errors().contains(notice), sql::errors);
  }

  @Test
  void titlesAreSkippedAndDataIsNot() throws IOException {
    gives("1 a", "Sales, by month;~;~# From: a~i;s~1;a", "");
    said("the header is line 4");
    refuses("--header-line 2", "# 2,b~i,s~1,a", "");
    refuses("line 4: 'x'", "Sales~~i,s~x,a", "");
    refuses("--header-line 2", "2,b~i,s~1,a", "");
    gives("1 a", "2,b~i,s~1,a", "--header-line 2");
    gives("1 a~1 Total", "s,i~a,1~Total,1", "");
    said("line 3 looks like a row of totals");
  }

  @Test
  void aColumnShowsItsDecimalMark() throws IOException {
    gives("1.234~12.5~1234.5", "n;s~1,234;~12,5;~1\u202f234,5;", "");
    said("'1,234' in column n is read as 1.234");
    gives("12000 1234~1 1234.50", "i;n~12.000;1.234~1;1.234,50 €", "");
    gives("-1234.50~-2~-3~-4~15", "n~\"($1,234.50)\"~-$2~3-~−4~１５", "");
    gives("1.234", "n~1.234", "");
    gives("-1234.5", "n~－１，２３４．５", "");
    gives("0.01234", "n;s~1,234E-2;", "");
    gives("0.123~1234.5~1234.5~0.015~7", "n;s~0,123;~1'234,5;~1’234,5;~1,5E-2;~+7;", "");
  }

  @Test
  void ambiguousNumbersNeedAnOption() throws IOException {
    refuses("--decimal point for 1234, or --decimal comma for 1.234", "n;s~1,234;", "");
    gives("1234", "n;s~1,234;", "--decimal point");
    gives("1.234~1234", "n;s~1,234;~1.234;", "--decimal comma");
    refuses("'1.234' in column n is ambiguous", "n;s~1.234;~3,45;", "");
    refuses("'48.137' in column n is ambiguous", "n;i~48.137;1.000.000", "");
    refuses("another decimal mark", "n;s~1.5;~2,5;", "");
    refuses("another decimal mark", "n~1.5", "--decimal comma");
    refuses("currency", "n~$1~€1", "");
    for (String text :
        new String[] {
          "5%",
          "1€50",
          "(-1)",
          "1 2",
          "1,23,4",
          "2²",
          "$",
          "1,,234",
          "1234,567,890",
          "1E9E9",
          "+-1",
          "∞"
        }) {
      refuses("is not a number", "n;s~" + text + ";", "");
    }
  }

  @Test
  void aColumnShowsTheOrderOfItsDates() throws IOException {
    gives("2021-03-04~2024-01-31", "d~04.03.2021~31.01.2024", "");
    gives("2021-04-03 00:05:00~2024-01-31 14:30:00", "ts~4/3/2021 12:05 AM~1/31/2024 2:30 PM", "");
    gives("2021-03-04~2021-09-05", "d~4-Mar-2021~\"Sept 5, 2021\"", "");
    gives("2024-01-31 2024-01-31 14:30:00", "d,ts~2024-01-31 00:00,2024-01-31 2:30 PM", "");
    gives("12:30:00", "tm~12:30 pm", "");
  }

  @Test
  void ambiguousDatesNeedAnOption() throws IOException {
    refuses("--dates dmy or --dates mdy", "d~4/3/2021", "");
    refuses("line 2", "d~4/3/2021~13/1/2021~1/13/2021", "");
    gives("2021-04-03", "d~4/3/2021", "--dates mdy");
    refuses("order mdy", "d~13/3/2021", "--dates mdy");
    refuses("line 2", "d~30.02.2021", "");
    refuses("--first-year", "d~4/3/21", "--dates dmy");
    gives("2049-03-04~1950-03-04", "d~4/3/49~4-Mar-50", "--dates dmy --first-year 1950");
    refuses("--dates excel", "d~44259", "");
    gives("2021-03-04 2024-01-31 14:30:00", "d,ts~44259,45322.6041666667", "--dates excel");
    gives("2025-03-05", "d~44259", "--dates excel1904");
  }

  @Test
  void aResumedImportKeepsTheNotationOfItsFirstRows() throws IOException {
    String command = command("d~31/1/2024~never~2/1/2024", "--resumable");
    sql.failure(command);
    stores("2024-01-31~2024-01-02", command + " --skip");
  }

  @Test
  void aResumedImportRefusesOptionsThatChangeItsEarlierRows() throws IOException {
    String command =
        command("n;s~" + "1.234;~".repeat(BulkInsert.ROWS_MAX) + "1.234,5;", "--resumable");
    sql.failure(command);
    sql.failure(command + " --decimal comma");
    said("line 2, column n was read as '1.234', and would now be '1234'");

    command = command("i,s~1,NA~NA,a~2,", "--resumable");
    sql.failure(command);
    sql.failure(command + " --null NA");
    said("would now be NULL");
    stores("1~a~2", "delete from t;\n" + command + " --null NA");

    command = command("d,i~1/2/2024,1~1/3/2024,NA", "--resumable");
    sql.failure(command + " --dates dmy");
    sql.failure(command + " --dates mdy --null NA");
    stores("1 2024-02-01~2024-03-01", command + " --dates dmy --null NA");
  }

  @Test
  void anImportIntoAnEmptiedTableStartsAtTheFirstRow() throws IOException {
    String command = command("i~1~x~3", "--resumable");
    sql.failure(command);
    stores("1~3", "truncate t;\n" + command + " --skip");
  }

  @Test
  void aDashForZeroCentsIsNoSign() throws IOException {
    for (String prices : new String[] {"1,50;~12,-", "1.50;~€ 12.-", "1.50;~50¢"}) {
      refuses("is not a number", "n;s~" + prices + ";", "");
    }
  }

  @Test
  void onlyAValidDateWithTheSameSeparatorShowsTheOrder() throws IOException {
    refuses("--dates dmy", "d~01.02.2024~1/13/2024", "");
    refuses("--dates dmy", "d~01/02/2024~01/99/2024", "");
  }

  @Test
  void missingValuesAndEncodingsHaveOptions() throws IOException {
    refuses("--null NA", "i,n~1,NA", "");
    gives("1~2 NA~3", "i,n,s~1,NA,NA~2,,\"NA\"~3,,", "--null NA");
    Path file = Files.writeString(folder.resolve("w.csv"), "s\né€", Charset.forName("cp1252"));
    sql.failure("delete from t;\n.import " + file + " t");
    said("--encoding windows-1252");
    stores("é€", ".import --encoding windows-1252 " + file + " t");
    stores("é€~é€", "\\copy t from " + file + " csv header encoding 'WIN1252'");
    refuses("--decimal cannot be 'x'", "i~1", "--decimal x");
  }

  @Test
  void theOptionsOfCopyAreAppliedOrRefused() throws IOException {
    gives("1 a", "i|s~1|a", "with (format csv, header true, delimiter '|', null '', quote '\"');");
    gives("1 a", "i,s~1,a", "DELIMITER ',' CSV HEADER");
    gives("1 a", "i\ts~1\ta", "(format 'csv', delimiter E'\\t', header)");
    for (String option : new String[] {"null 'a'", "where i > 1", "quote ''''", "(format text)"}) {
      refuses("does not support", "i,s~1,a", option);
    }
    sql.failure("\\copy t to " + folder.resolve("out.csv") + " delimiter ';'");
  }

  @Test
  void everyFormatPrintsItsRecordedOutput() throws Exception {
    var printed = new StringBuilder();
    try (var recorded = new TestShell(false)) {
      recorded.run(
          """
          CREATE TABLE t (id INT PRIMARY KEY, "=a|b" TEXT, n DOUBLE PRECISION, ok BOOLEAN, b BYTEA, j JSON);
          INSERT INTO t VALUES (-1, ' x,"y"|' || CHR(10), 'NaN', TRUE, '\\x00ff', JSON '{"k":[1]}');
          INSERT INTO t (id, "=a|b") VALUES (2, ''), (3, '=表'), (40, 'z ');
          """);
      for (RowOutputMode mode : RowOutputMode.values()) {
        printed.append(
            recorded.run(
                ".mode "
                    + mode
                    + "\nSELECT * FROM t ORDER BY id;\nSELECT id + 1 FROM t WHERE FALSE;\n.tables\n"));
      }
    }
    RecordedOutput.assertEquals("sql.txt", printed.toString());
  }
}
