package meridian.shell.sql;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.client.fake.FakeServer;
import meridian.client.fake.FakeStore;
import meridian.exit.ExitCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Tests CSV import and export in the formats that users and other programs use.
class CsvFilesTest {
  private static final String HEADER = "id,name,price,born,photo,weight\n";

  @TempDir private Path folder;
  private TestShell sql;
  private int files;

  @BeforeEach
  void create() throws Exception {
    sql = new TestShell(false);
    sql.run(
        "create table t(id int primary key, name text, price decimal(8, 2), born date,"
            + " photo bytea, weight double precision)");
  }

  @AfterEach
  void close() {
    sql.close();
  }

  private String importing(String text) throws IOException {
    return ".import " + Files.writeString(folder.resolve(files++ + ".csv"), text) + " t";
  }

  @Test
  void ordinaryFormsGiveTheSameRows() throws IOException {
    for (String text :
        List.of(
            HEADER + "12,a,1.5,2021-03-04,\\x00ff,\n",
            HEADER + "12.0,a, 15e-1 ,2021/3/4,0x00ff,\"\"\n   \n,,,,,\n",
            "id, name, price, born, photo\n12, \"a\", 1.5, 2021-03-04, \\x00ff\n",
            "ID;NAME;PRICE;BORN;PHOTO;\n12;a;1.50;20210304;\\x00FF;\n",
            "more," + HEADER + "x,12,a,1.5,2021-03-04,\\x00ff,\n")) {
      assertEquals(
          HEADER + "12,a,1.50,2021-03-04,\\x00ff,\n",
          sql.run("delete from t;\n" + importing(text) + "\nselect * from t;"),
          text);
    }
    assertTrue(sql.errors().contains("no writable column 'more': it is skipped"), sql::errors);
    sql.run(importing("\"id\",\"name\"\n\"1\",\"\"\n"));
    assertTrue(sql.errors().contains("line 2: \"\" is an empty text"), sql::errors);
  }

  @Test
  void ambiguousInputIsRefusedWithItsLineAndCause() throws IOException {
    Map.of(
            "id,born\n1,04-03-21\n", "line 2: '04-03-21' in column born is not an unambiguous date",
            "id,name\n1,\"open\n2,b\n3,\"c\"\n", "line 2: text follows a closing quote in line 4",
            "id,weight\n1,5d\n", "line 2: '5d' in column weight is not a number",
            "id;price\n1;1.234\n", "line 2: '1.234' in column price is ambiguous",
            "id;price\n1.000;1\n", "line 2: '1.000' in column id is ambiguous",
            "id,born\n1,2021-03-04 10:00\n", "line 2: '2021-03-04 10:00' in column born has a time",
            "id\n1.5\n", "line 2: '1.5' in column id is not an integer",
            "id,photo\n1,\\x0\n", "line 2: '\\x0' in column photo is ambiguous",
            "id,ID\n1,2\n", "names column ID twice",
            "Report\nid\n1\n", "add --header-line 2")
        .forEach(
            (text, cause) -> {
              String said = assertDoesNotThrow(() -> sql.failure(importing(text)));
              assertTrue(said.contains(cause), said);
            });
    assertEquals("n\n0\n", sql.run("select count(*) n from t"));
  }

  @Test
  void anImportIsAtomicUnlessItIsResumable() throws IOException {
    sql.run("create table n(id int primary key)");
    String rows =
        IntStream.rangeClosed(1, 7_000)
            .mapToObj(id -> id == 6_500 ? "bad" : Integer.toString(id))
            .collect(Collectors.joining("\n", "id\n", "\n"));
    String command = "\\copy n from " + Files.writeString(folder.resolve("n.csv"), rows);
    assertTrue(sql.failure(command).contains("line 6501: 'bad'"), sql::errors);
    assertEquals("n\n0\n", sql.run("select count(*) n from n"));
    sql.failure(command + " --resumable");
    assertEquals("n\n6499\n", sql.run("select count(*) n from n"));
    sql.run(command + " --skip");
    assertTrue(sql.errors().contains("500 rows imported, 1 left out"), sql::errors);
    assertEquals("n\n6999\n", sql.run("select count(*) n from n"));
  }

  @Test
  @Tag("slow")
  void withoutStagesAnImportBeyondOneCommitStoresNothing() throws IOException {
    sql.run("create table wide(a text); create index on wide(a)");
    // The second file fits only without its index.
    for (int count : List.of(12_000, 6_000)) {
      Path file = folder.resolve(count + ".csv");
      Files.writeString(file, "a\n" + ("x".repeat(1_000) + "\n").repeat(count));
      assertTrue(
          sql.failure(".import --skip " + file + " wide").contains("the limit is"), sql::errors);
      assertEquals("n\n0\n", sql.run("select count(*) n from wide"));
    }
  }

  @Test
  void aRowOfNullsSurvivesWhereTheTableAllowsOne() throws IOException {
    Path file = folder.resolve("nulls.csv");
    sql.run("create table n(a int, b int); insert into n values (null, null);");
    sql.run("\\copy n to %1$s\n\\copy n from %1$s".formatted(file));
    assertEquals("a,b\n,\n,\n", sql.run("select * from n"));
  }

  @Test
  void copyWritesBytesAsPostgresDoes() throws IOException {
    Path file = folder.resolve("bytes.csv");
    sql.run("create table b(id int primary key, v bytea)");
    sql.run("insert into b values (1, '\\x00ff'), (2, ''), (3, null)");
    sql.run("\\copy b to %1$s\ndelete from b;\n\\copy b from %1$s".formatted(file));
    assertEquals(List.of("id,v", "1,\\x00ff", "2,\\x", "3,"), Files.readAllLines(file));
    assertEquals("id,v\n1,\\x00ff\n2,\\x\n3,\n", sql.run("select * from b order by id"));
  }

  @Test
  void spreadsheetModeGuardsTextsAndLeavesNumbers() throws IOException {
    String query = "select '=1+1' \"@a\", ' +x' b, '-2' c, -2 d, 'a;=b' e, null f";
    assertEquals("@a,b,c,d,e,f\n=1+1,\" +x\",-2,-2,a;=b,\n", sql.run(query));
    assertEquals(
        "\"'@a\",\"b\",\"c\",\"d\",\"e\",\"f\"\n\"'=1+1\",\"' +x\",\"'-2\",-2,\"a;=b\",\n",
        sql.run(".mode spreadsheet\n" + query));
  }

  @Test
  void filesAndCommandsRunInTheOrderGiven() throws IOException {
    Path schema = Files.writeString(folder.resolve("a.sql"), "create table o(n int);");
    Path more = Files.writeString(folder.resolve("b.sql"), "update o set n = 10 * n;");
    var out = new StringWriter();
    try (var server = new FakeServer(new FakeStore(10), "oregon", 0)) {
      int code =
          new CommandLine(new SqlCommand())
              .setOut(new PrintWriter(out))
              .setErr(new PrintWriter(out))
              .execute(
                  "--connect=127.0.0.1:" + server.port(),
                  "--format=csv",
                  "--file=" + schema,
                  "--command=insert into o values (7)",
                  "--file=" + more,
                  "--command=select n from o");
      assertEquals(ExitCode.OK, code, out::toString);
    }
    assertEquals("n\n70\n", out.toString());
  }
}
