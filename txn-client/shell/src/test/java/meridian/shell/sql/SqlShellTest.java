package meridian.shell.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.ReadOptions;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.exit.ExitCode;
import meridian.model.ClusterEpoch;
import meridian.shell.AnsiStyle;
import meridian.shell.ClusterCommands;
import meridian.shell.ShellError;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.TableDefinition;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqlShellTest {
  private final InMemoryTransport transport =
      new InMemoryTransport(new FakeStore(100, "m"), "oregon");
  private final Database database = Meridian.connect(transport, Options.defaults());
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private SqlShell shell;

  @BeforeEach
  void open() {
    shell = shell(false);
    run(
        "create table city(id int primary key, name varchar(20), area decimal(8,2));"
            + "insert into city values (1,'Zoë',1.5),(2,null,-2),(3,'a, \"b\"\n|',0)");
  }

  private SqlShell shell(boolean keepsGoing) {
    return new SqlShell(
        ShellSession.Login.anonymous(database),
        ClusterCommands.NONE,
        RowOutputMode.TABLE,
        new AnsiStyle(false),
        false,
        keepsGoing,
        new PrintWriter(out),
        new PrintWriter(err));
  }

  @AfterEach
  void close() {
    shell.close();
    database.close();
  }

  private String run(String text) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    assertEquals(ExitCode.OK, shell.run(text), err::toString);
    return out.toString();
  }

  @Test
  void printsRowsInEveryFormat() {
    String query = "select * from city order by id;";
    assertEquals(
        """
        id  name        area
        --  ---------  -----
         1  Zoë         1.50
         2  NULL       -2.00
         3  a, "b"\\n|   0.00
        """,
        run(query));
    assertEquals(
        """
        id,name,area
        1,Zoë,1.50
        2,,-2.00
        3,"a, ""b""
        |",0.00
        """,
        run(".mode csv\n" + query));
    assertEquals(
        """
        [{"id":1,"name":"Zoë","area":1.50},
         {"id":2,"name":null,"area":-2.00},
         {"id":3,"name":"a, \\"b\\"\\n|","area":0.00}]
        """,
        run(".mode json\n" + query));
    assertEquals("{\"n\":3}\n", run(".mode jsonl\nselect count(*) n from city;"));
    assertEquals(
        "{\"count\":3,\"max(id) + 1\":4,\"b\":2}\n",
        run("select count(*), max(id) + 1, 2 b from city"));
    assertEquals("[]\n", run(".mode json\nselect * from city where id > 9;"));
    assertEquals(
        "  id = 2\nname = NULL\n", run("\\f line\nselect id, name from city where id = 2"));
    assertEquals(
        """
        |  id | name |
        | --: | ---- |
        |   1 | Zoë  |
        """,
        run(".mode markdown\nselect id, name from city where id = 1"));
  }

  @Test
  void anUnnamedExpressionIsLabelledWithItsOwnText() {
    assertEquals("{\"1+1\":2}\n", run(".mode jsonl\nselect distinct 1+1;"));
    assertEquals("{\"1+1\":2}\n", run("select distinct on (area > 9) 1+1 from city"));
    assertEquals("{\"1+1\":2}\n", run("select 1+1 union select 2"));
    assertEquals("{\"(array[1,2])[1] + 1\":2,\"2+2\":4}\n", run("select (array[1,2])[1] + 1, 2+2"));
    assertEquals(
        "{\"count(*)\":3,\"count(name)\":2}\n", run("select count(*), count(name) from city"));
    assertEquals("{\"1 is distinct from 2\":true}\n", run("select 1 is distinct from 2"));
  }

  @Test
  void showsWhatTablesAreAndWhere(@TempDir Path folder) throws IOException {
    assertTrue(run(".tables").contains("city  table"), out::toString);
    assertEquals(
        """
        CREATE TABLE city (
            id integer NOT NULL,
            name character varying(20),
            area numeric(8,2),
            CONSTRAINT city_pkey PRIMARY KEY (id)
        );
        """,
        run("\\d city"));
    Path file = folder.resolve("it's out.csv");
    run(".mode csv\n.output '" + file.toString().replace("'", "''") + "'\nselect id from city;");
    assertEquals("", out.toString());
    assertEquals("", run(".output"));
    assertEquals("id\n1\n2\n3\n", Files.readString(file));
    Path script = Files.writeString(folder.resolve("more.sql"), "\uFEFFselect 1 one;\n.mode\n");
    assertEquals("one\n1\ncsv\n", run(".read " + script));
  }

  @Test
  void saysWhatIsWrongAndWhereAndEndsThere() throws IOException {
    var script = "select 1;\nselect\n  nonsense from\n  city;\nselect 2;";
    assertEquals(
        ExitCode.FAILED, shell.runScript(new ByteArrayInputStream(script.getBytes(UTF_8)), ""));
    assertTrue(
        err.toString().startsWith("error: line 2: column \"nonsense\" does not exist"),
        err::toString);
    assertTrue(!out.toString().contains("2\n"), out::toString);

    err.getBuffer().setLength(0);
    assertEquals(ExitCode.USAGE, shell.run("select 1 frm city where"));
    assertTrue(err.toString().contains("\n  select 1 frm city where\n"), err::toString);
    assertEquals(ExitCode.USAGE, shell.run(".nonsense"));
    assertEquals(ExitCode.IO, shell.run(".read /no/such/file"));
    assertEquals(
        ExitCode.USAGE,
        shell.runScript(new ByteArrayInputStream("select 'a\n".getBytes(UTF_8)), ""));
    assertEquals(ExitCode.FAILED, shell.run("insert into city values (1, 'b', 1)"));
    assertEquals("n\n-\n3\n", run("select count(*) n from city"));
  }

  @Test
  void goesOnAfterAnErrorWhereItIsTold() {
    try (SqlShell patient = shell(true)) {
      assertEquals(ExitCode.FAILED, patient.run("select 1/0; select 7 seven"));
      assertTrue(out.toString().contains("seven"), out::toString);
    }
  }

  @Test
  @Tag("slow")
  void importsAFileAndGoesOnWhereItStopped(@TempDir Path folder) throws IOException {
    var text = new StringBuilder("\uFEFFname,ID\r\n\"a, \"\"b\"\"\n\",10\r\n,11\r\n\"\",12\r\n");
    for (int i = 13; i < 2_500; i++) {
      text.append("x").append(i == 1_700 ? "far too long for this column" : "").append(',');
      text.append(i).append('\n');
    }
    Path file = Files.writeString(folder.resolve("it's.csv"), text);
    String quoted = "'" + file.toString().replace("'", "''") + "'";

    assertEquals(ExitCode.FAILED, shell.run(".import --resumable " + quoted + " city"));
    assertTrue(err.toString().contains("line 1693: value too long"), err::toString);
    assertTrue(run("select count(*) n from city").endsWith("1693\n"));
    assertEquals(ExitCode.OK, shell.run("\\copy city from " + quoted + " --skip"));
    assertTrue(err.toString().contains("resuming after the first 1690 rows"), err::toString);
    assertTrue(err.toString().contains("799 rows imported, 1 left out"), err::toString);
    assertTrue(run("select count(*) n from city").endsWith("2492\n"));
    assertEquals(
        "name\n\"a, \"\"b\"\"\n\"\n\n\"\"\n",
        run(".mode csv\nselect name from city where id in (10, 11, 12) order by id"));
    assertEquals(ExitCode.FAILED, shell.run(".import " + quoted + " city"), "it is in already");
    Path other = Files.writeString(folder.resolve("b.csv"), "id,nam\n1,x\n");
    assertEquals(ExitCode.FAILED, shell.run(".import " + other + " city"));
    assertTrue(err.toString().contains("and city has id, name, area"), err::toString);
  }

  /// Covers an import into a recreated table, from a single-column file with some empty values.
  @Test
  void importsEveryRowThatIsNotThere(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("n.csv"), "n\r\n1\r\n\r\nx\r\n2\r\n");
    run("create table numbers(n int)");
    assertEquals(ExitCode.FAILED, shell.run(".import --resumable " + file + " numbers"));
    run("drop table numbers; create table numbers(n int)");
    assertEquals(ExitCode.OK, shell.run(".import --skip " + file + " numbers"));
    assertEquals("n\n1\n2\n\n", run(".mode csv\nselect n from numbers order by n nulls last"));

    Path german = Files.writeString(folder.resolve("de.csv"), "id;\"name\"\n\n7;a,b\n\n");
    assertEquals(ExitCode.OK, shell.run(".import " + german + " city"), err::toString);
    assertEquals("name\n\"a,b\"\n", run("select name from city where id = 7"));
  }

  @Test
  @Tag("slow")
  void anImportBetweenOtherRowsFindsTheOneThatIsThereAlready(@TempDir Path folder)
      throws IOException {
    run("create table n(id int primary key, old boolean)");
    run("insert into n select 2 * x, true from generate_series(1, 2500) x");
    var text = new StringBuilder("id\n");
    for (int id = 1; id < 5_000; id += 2) {
      text.append(id == 3_001 ? 3_000 : id).append('\n');
    }
    Path file = Files.writeString(folder.resolve("odd.csv"), text);
    assertEquals(ExitCode.OK, shell.run(".import --skip " + file + " n"), err::toString);
    assertEquals("a,b\n4999,2500\n", run(".mode csv\nselect count(*) a, count(old) b from n"));
  }

  @Test
  void anImportKeepsDefaultsAndConstraints(@TempDir Path folder) throws IOException {
    run(
        "create table staff(id int primary key, boss int references staff, since date, pay decimal(5, 2) check (pay > 0), team int default 7)");
    Path file =
        Files.writeString(
            folder.resolve("staff.csv"),
            "id,boss,since,pay\n1,,2020-02-29,1.5\n2,1,,2\n3,9,,2\n4,2,,-1\n2,1,,3\n5,2,soon,1\n");
    assertEquals(ExitCode.OK, shell.run(".import --skip " + file + " staff"), err::toString);
    assertEquals(
        "id,boss,since,pay,team\n1,,2020-02-29,1.50,7\n2,1,,2.00,7\n",
        run(".mode csv\nselect * from staff"));
  }

  /// Simulates Ctrl-C while rows are being printed.
  @Test
  void stopsPrintingWhenItIsTold() {
    var stopping =
        new StringWriter() {
          @Override
          public void write(String text, int from, int length) {
            super.write(text, from, length);
            shell.cancel();
          }
        };
    shell.close();
    shell =
        new SqlShell(
            ShellSession.Login.anonymous(database),
            ClusterCommands.NONE,
            RowOutputMode.CSV,
            new AnsiStyle(false),
            false,
            false,
            new PrintWriter(stopping),
            new PrintWriter(err));
    assertEquals(ExitCode.ABORTED, shell.run("select x as n from generate_series(1, 1000) x"));
    assertEquals("n\n", stopping.toString());
  }

  @Test
  void importsBytesAndJsonAsWhatTheyAre(@TempDir Path folder) throws IOException {
    run("create table kinds(id int primary key, j json, b bytea, u uuid)");
    String uuid = "8a51c6a4-0000-4000-8000-00000000cafe";
    String rows = "ID,J,B,U\n1,\"{\"\"a\"\":[1]}\",0x00ff," + uuid + "\n2,,,\n";
    Path file = Files.writeString(folder.resolve("kinds.csv"), rows);
    assertEquals(ExitCode.OK, shell.run(".import " + file + " kinds"), err::toString);
    assertEquals(
        rows.replace("0x", "\\x"),
        run(".mode csv\nselect id \"ID\", j \"J\", b \"B\", u \"U\" from kinds order by id"));
    assertEquals(
        "{\"j\":{\"a\":[1]},\"u\":\"" + uuid + "\"}\n",
        run(".mode jsonl\nselect j, u from kinds where id = 1"));
  }

  @Test
  void dumpsAndChecks() {
    assertEquals("city: 3 rows, all well\n", run(".check"));
    String dump = run(".dump");
    assertTrue(
        dump.contains("INSERT INTO public.city (id, name, area) VALUES\n(1, 'Zoë', 1.50),"), dump);
    run("drop table city;" + dump);
    assertEquals(dump, run(".dump city"));
  }

  @Test
  void marksThePlaceOfASyntaxErrorInItsLine() {
    assertEquals(ExitCode.USAGE, shell.run("select id\nfrom city\nwhere '\\' = = 1"));
    assertTrue(err.toString().contains("\n  where '\\' = = 1\n              ^"), err::toString);
  }

  @Test
  void aTableThatIsCopiedToAFileComesBackTheSame(@TempDir Path folder) {
    String before = run("select * from city");
    Path file = folder.resolve("city.csv");
    run("\\copy city to " + file + "\ndelete from city;\n.import --csv " + file + " city");
    assertEquals(before, run("select * from city"));
  }

  @Test
  void anImportThatAnotherHasOvertakenStops(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("n.csv"), "id\n");
    var city = (TableDefinition) MetaCommands.named(shell.catalog(), "city");
    var transaction = new LoadTransaction(shell.sql());
    var late = new ImportProgress(transaction, city, file, ImportOptions.of(false));
    new ImportProgress(transaction, city, file, ImportOptions.of(false)).advance(() -> 5);
    assertThrows(ShellError.class, () -> late.advance(() -> shell.run("delete from city")));
    assertTrue(run("select count(*) n from city").endsWith("3\n"));
  }

  /// Simulates Ctrl-C during the first commit with the given number of writes. That commit is
  /// dropped, as are any resends before the shell reacts.
  private void cancelAtCommitOf(int writes) {
    var cancelled = new AtomicLong(-1);
    transport.lose(
        0,
        request -> {
          if (request instanceof ClientMessage.Commit commit
              && commit.writes().size() == writes
              && cancelled.compareAndSet(-1, commit.id())) {
            shell.cancel();
          }
          return request instanceof ClientMessage.Commit && request.id() == cancelled.get();
        },
        reply -> false);
  }

  @Test
  void anImportThatIsCancelledAfterItsLastRowIsNotToBeRepeated(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("n.csv"), "n\n1\n2\n");
    run("create table numbers(n int primary key)");
    cancelAtCommitOf(1);
    assertNotEquals(ExitCode.OK, shell.run(".import --resumable " + file + " numbers"));
    assertTrue(err.toString().contains("all rows are imported; do not import"), err::toString);
  }

  @Test
  void anImportThatIsCancelledWhileItCommitsReportsNoWrongOutcome(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("n.csv"), "n\n1\n2\n");
    run("create table numbers(n int primary key)");
    var isCancelled = new AtomicBoolean();
    transport.lose(
        0,
        _ -> false,
        reply -> {
          boolean cancels = reply instanceof ClientMessage.Ended && !isCancelled.getAndSet(true);
          if (cancels) {
            shell.cancel();
          }
          return cancels;
        });
    int code = shell.run(".import " + file + " numbers");
    assertTrue(isCancelled.get());
    assertTrue(code == ExitCode.OK || code == ExitCode.OUTCOME_UNKNOWN, err::toString);
    assertTrue(run("select count(*) n from numbers").endsWith("2\n"));
  }

  @Test
  void anImportGoesOnAfterCtrlC(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("n.csv"), "n\n" + "1\n".repeat(5_010));
    run("create table numbers(n int)");
    cancelAtCommitOf(11);
    assertNotEquals(ExitCode.OK, shell.run(".import --resumable " + file + " numbers"));
    assertTrue(err.toString().contains("at least 5000 rows are imported"), err::toString);
    run(".import " + file + " numbers");
    assertTrue(run("select count(*) n from numbers").endsWith("5010\n"));
  }

  @Test
  void anImportReadsItsKeysAsOneRange(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("n.csv"), "n\n" + "1\n".repeat(2_500));
    run("create table numbers(n int); select * from numbers"); // loads its statistics
    var sent = Collections.synchronizedMap(new LinkedHashMap<Long, String>());
    transport.lose(
        0,
        request -> {
          // On a slow machine the client also sends `Hello`, and resends requests.
          if (!(request instanceof ClientMessage.Hello)) {
            sent.put(request.id(), request.getClass().getSimpleName());
          }
          return false;
        },
        reply -> false);
    run(".import " + file + " numbers");
    // The import reads the table definitions and its saved progress. COPY checks the table's
    // stamp, takes a snapshot and reads the keys; then the rows commit.
    assertEquals("Read Read " + "Read Read Read Commit", String.join(" ", sent.values()));
  }

  @Test
  void aScriptStopsAfterARecoveryThatLowersTheCatalogVersion() {
    Catalog surviving = database.read(ReadOptions.STRICT, Catalog::read);
    CatalogFence.raise(database, new ClusterEpoch(0, 1, 900), List.of());
    shell.close();
    shell = shell(false);
    run("select * from city;");
    database
        .withReservedKeys()
        .transact(
            tx -> {
              surviving.write(tx, Catalog.read(tx));
            });
    CatalogFence.raise(database, new ClusterEpoch(0, 1, 7), List.of());

    assertEquals(ExitCode.FAILED, shell.run("select 1;\ninsert into city(id) values (4);"));
    assertTrue(err.toString().contains("recovered meanwhile"), err::toString);
  }

  @Test
  void aScriptStopsAfterARecovery() {
    CatalogFence.raise(database, new ClusterEpoch(0, 1, 0), List.of());
    assertEquals(
        ExitCode.FAILED,
        shell.run("select 1;\ninsert into city(id) values (4);\ninsert into city(id) values (5);"));
    assertTrue(err.toString().contains("recovered meanwhile"), err::toString);
    assertEquals("n\n4\n", run(".mode csv\nselect max(id) n from city;"));
  }

  @Test
  void printsEachValueAsPsqlDoes() {
    assertEquals(
        "a,b,c,d,e,f\nt,\\x00ff,\"{1,NULL}\",1e-300,1 day 02:00:00,\"{\"\"a\"\": 1}\"\n",
        run(
            ".mode csv\nselect true a, '\\x00ff'::bytea b, array[1, null] c, 1e-300::float8 d,"
                + " interval '1 day 2 hours' e, '{\"a\":1}'::jsonb f"));
    assertEquals("{\"j\":[1, 2]}\n", run(".mode jsonl\nselect E'[1,\\n2]'::json j"));
    assertEquals("1\tZoë\n", run("copy (select id, name from city where id = 1) to stdout"));
  }

  @Test
  void showsNoticesAndTheDetailsOfAnError() {
    run("do $$begin raise notice 'hello'; end$$");
    assertEquals("notice: hello\n", err.toString());
    assertEquals(ExitCode.FAILED, shell.run("insert into city values (1)"));
    assertTrue(err.toString().contains("(23505)\ndetail: Key (id)=(1)"), err::toString);
  }

  @Test
  void aFailedTransactionAcceptsOnlyItsEnd() {
    assertEquals(ExitCode.FAILED, shell.run("begin; delete from city; select 1 / 0"));
    assertEquals(ExitCode.FAILED, shell.run("select 1"));
    assertTrue(err.toString().contains("hint: end it with ROLLBACK"), err::toString);
    assertEquals("n\n3\n", run("rollback;\n.mode csv\nselect count(*) n from city"));
  }

  @Test
  void ctrlCEndsAComputation() throws Exception {
    var code = CompletableFuture.supplyAsync(() -> shell.run("do $$begin loop end loop; end$$"));
    while (!code.isDone()) {
      shell.cancel();
      Thread.onSpinWait();
    }
    assertEquals(ExitCode.ABORTED, code.get());
    assertEquals("error: canceling statement due to user request (57014)\n", err.toString());
  }
}
