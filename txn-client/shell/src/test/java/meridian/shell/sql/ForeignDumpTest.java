package meridian.shell.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.exit.ExitCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests loading dumps written by `pg_dump` 15 and sqlite3 3.40. `shop.sql` is the source of the
/// PostgreSQL dump.
@Tag("slow")
class ForeignDumpTest {
  private static final String POSTGRES = "SET client_encoding = 'UTF8';\n";
  private static final String PG_DUMP = "SELECT pg_catalog.set_config('search_path', '', false);\n";
  private static final String SQLITE = "PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n";

  private TestShell sql;

  @BeforeEach
  void open() {
    sql = new TestShell(false);
  }

  @AfterEach
  void close() {
    sql.close();
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = ForeignDumpTest.class.getResourceAsStream(name)) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /// The rows of a query as CSV, without the header.
  private String rows(String query) throws IOException {
    return sql.run(query).split("\n", 2)[1];
  }

  private void assertRefused(String script, String cause) throws IOException {
    String said = sql.failure(script);
    assertTrue(said.contains(cause), said);
  }

  @Test
  void aDumpOfAGatewayKeepsThePlacement() throws IOException {
    sql.run(
        "create tablespace eu with (regions = 'belgium');"
            + PG_DUMP
            + """
            SET default_tablespace = eu;
            CREATE TABLE public.audit (id integer NOT NULL);
            SET default_tablespace = '';
            CREATE TABLE public.products (id integer NOT NULL)
            WITH (replicated='true');
            CREATE TABLE public.users (home text NOT NULL, id integer NOT NULL, email text)
            WITH (tablespace_column=home, primary_key=users_pkey, key_column=home, key_column=id);
            INSERT INTO public.users VALUES ('eu', 1, 'ada');
            SET default_tablespace = pg_default;
            ALTER TABLE ONLY public.users ADD CONSTRAINT users_email_key UNIQUE (email);
            """);
    String schema = sql.run(".schema");
    for (String clause :
        List.of(
            ") TABLESPACE eu",
            "(replicated = true)",
            "(tablespace_column = 'home')",
            "USING INDEX TABLESPACE pg_default")) {
      assertTrue(schema.contains(clause), schema);
    }
    assertRefused(PG_DUMP + "SET default_tablespace = asia;", "asia");
  }

  @Test
  void aMissingTablespaceEndsTheLoad() throws Exception {
    try (var patient = new TestShell(true)) {
      String said =
          patient.failure(PG_DUMP + "SET default_tablespace = eu;\nCREATE TABLE public.t (n int);");
      assertTrue(said.contains("--no-tablespaces"), said);
      assertTrue(patient.run(".tables").contains("no tables yet"));
    }
  }

  @Test
  void aStatementWithAnEffectIsNeverSkipped() throws IOException {
    sql.run(PG_DUMP + "SELECT pg_catalog.set_config('TimeZone', 'Asia/Tokyo', false);");
    assertEquals("Asia/Tokyo\n", rows("show timezone"));
    assertRefused("ALTER DATABASE postgres SET timezone = 'Asia/Tokyo';", "ALTER DATABASE");
    sql.run(PG_DUMP + "CREATE TABLE public.t (n int) WITH (fillfactor='70', replicated='true');");
    assertTrue(sql.run(".schema").contains("(replicated = true)"));
  }

  @Test
  void copyHasTheOptionsOfAGateway() throws IOException {
    sql.run(
        POSTGRES
            + """
            CREATE TABLE town(id int, name varchar(20));
            INSERT INTO town VALUES (1, N'Leith ');
            COPY town (id, name) FROM stdin DELIMITER '|';
            2|Ghent
            \\.
            COPY town FROM stdin WITH (FORMAT csv, HEADER, NULL 'none');
            id,name
            3,"Saint
            John, NB"
            4,none
            \\.
            INSERT INTO town SELECT 5, N'Ayr ';
            """);
    assertEquals(
        "[Leith]\n[Ghent]\n\"[Saint\nJohn, NB]\"\n\n[Ayr]\n",
        rows("select '[' || name || ']' from town order by id"));
    assertRefused("COPY town FROM stdin (FORMAT binary);\n\\.\n", "binary");
    assertRefused("COPY town FROM stdin (DELIMITER);\n\\.\n", "delimiter");
  }

  @Test
  void aScriptMayDeclareItsEncoding() throws IOException {
    String script =
        """
        -- Córdoba
        SET client_encoding = 'LATIN1';
        CREATE TABLE city(id int, name text);
        INSERT INTO city VALUES (1, 'Umeå');
        COPY city FROM stdin;
        2\tSão Tomé
        \\.
        """;
    assertEquals(
        ExitCode.OK, sql.exitCode(script.getBytes(StandardCharsets.ISO_8859_1)), sql::errors);
    assertEquals("Umeå\nSão Tomé\n", rows("select name from city order by id"));
    byte[] marked = "INSERT INTO city VALUES (4, 'Łódź');".getBytes(StandardCharsets.UTF_16);
    assertEquals(ExitCode.OK, sql.exitCode(marked), sql::errors);
    assertEquals("Łódź\n", rows("select name from city where id = 4"));
    byte[] undeclared =
        "INSERT INTO city VALUES (3, 'Umeå');".getBytes(StandardCharsets.ISO_8859_1);
    assertEquals(ExitCode.IO, sql.exitCode(undeclared));
    assertTrue(sql.errors().contains("line 1: the text is not UTF-8: declare"), sql::errors);
  }

  @Test
  void copyIsAtomic() throws Exception {
    String copy = "COPY t FROM stdin;\n1\n2\n1\n3\n\\.\n";
    try (var patient = new TestShell(true)) {
      patient.run("create table t(n int primary key)");
      assertTrue(patient.failure(copy).contains("error: line 4: "), patient::errors);
      patient.failure(
          "INSERT INTO t VALUES (9); BEGIN; INSERT INTO t VALUES (8);\n" + copy + "COMMIT;");
      assertEquals("n\n9\n", patient.run("select n from t"));
    }
  }

  @Test
  void anActionIsNotSkippedWithAChangeOfOwner() throws IOException {
    sql.run(POSTGRES + "create table t(a int); alter table only public.t add b int, add c int;");
    sql.run(POSTGRES + "alter table t alter c set statistics 9, owner to ada;");
    sql.failure(POSTGRES + "alter table t add exclude (c with =), owner to ada;");
    sql.run(POSTGRES + "alter table t add unique (c), owner to ada;");
    assertRefused("insert into t(c) values (1), (1)", "23505");
  }

  @Test
  void aUniqueKeyStaysDeferrable() throws IOException {
    sql.run(
        PG_DUMP
            + """
            CREATE TABLE public.t (a int);
            ALTER TABLE ONLY public.t ADD CONSTRAINT k UNIQUE (a) DEFERRABLE INITIALLY DEFERRED;
            """);
    sql.run("begin; insert into t values (1), (1); delete from t; commit");
    assertRefused("insert into t values (1), (1)", "23505");
  }

  @Test
  void aForeignKeyMayReferenceAUniqueIndex() throws IOException {
    sql.run(
        """
        PRAGMA foreign_keys=OFF;
        BEGIN TRANSACTION;
        CREATE TABLE p(a int, b int, c int);
        CREATE TABLE t(a int REFERENCES p(a), b int, c int);
        CREATE UNIQUE INDEX pa ON p(a);
        CREATE UNIQUE INDEX pbc ON p(b, c);
        COMMIT;
        """);
    String add = POSTGRES + "ALTER TABLE ONLY public.t ADD FOREIGN KEY ";
    sql.run(add + "(c, b) REFERENCES public.p(c, b);");
    assertTrue(sql.failure(add + "(c) REFERENCES public.p(c);").contains("42830"));
    assertTrue(sql.failure("insert into t(a) values (1)").contains("23503"));
    assertTrue(sql.failure("insert into t(b, c) values (1, 2)").contains("23503"));
  }

  @Test
  void theOldSpellingOfCurrentDateIsUnderstood() throws IOException {
    sql.run(POSTGRES + "CREATE TABLE t (id int, d date DEFAULT ('now'::text)::date NOT NULL);");
    assertTrue(sql.run(".schema t").contains("DEFAULT ('now'::text)::date"));
    assertEquals("t\n", rows("insert into t(id) values (1) returning d = current_date"));
  }

  @Test
  void aPgDumpLoadsWithItsValuesConstraintsAndSequences() throws IOException {
    assertEquals("", sql.run(resource("shop-copy.sql")));
    String notices = sql.errors();
    assertTrue(notices.contains("skipped GRANT SELECT"), notices);
    assertFalse(notices.contains("skipped CREATE INDEX"), notices);

    assertEquals(
        "\"one\r\ntwo\tthree \\ \\N\"\n\"\"\n\"x\n\\.\n.quit\n-- public.y; 😀\"\n",
        rows("select lines from address order by id"));
    assertEquals(
        "0x00,6.00,,\naxe,0.00,NaN,\\x\nsaw,23.99,1.1,\\x00ff5c\n",
        rows("select sku, gross, weight, photo from product order by sku"));
    assertEquals(
        "t,2024-03-31 01:30:00.25+00,\"{\"\"a\"\": [1, \"\"x\\ny\"\"]}\"\n",
        rows("select is_active, joined, settings from customer where id = 1"));
    assertEquals(
        "07:30:00.5,51.05\n,-Infinity\n,1e-300\n",
        rows("select opens, latitude from warehouse order by id"));
    assertEquals("12\n", rows("select lines from revenue where total = 599.7"));

    assertEquals("3\n", rows("insert into customer(email) values ('c@d') returning id"));
    assertEquals("t\n", rows("insert into address(customer) values (3) returning id > 3"));
    assertEquals(
        "t\n",
        rows(
            "insert into \"Order\"(customer, placed) values (1, now()) returning id > 1020 and id % 10 = 0"));
    assertEquals("501\n", rows("select nextval('invoice_number')"));
    assertRefused("insert into customer(email) values ('c@d')", "23505");
    assertRefused("insert into customer(email) values ('c')", "customer_email_check");
    assertRefused("update address set kind = 'other'", "address_kind_check");
    assertRefused("insert into review(sku) values ('none')", "review_sku_fkey");
    sql.run(".check");
  }

  @Test
  void copyAndInsertsAndADumpOfTheirResultGiveTheSameDatabase() throws Exception {
    sql.run(resource("shop-copy.sql"));
    String dump = sql.run(".dump");
    for (String script : List.of(resource("shop-inserts.sql"), dump)) {
      try (var other = new TestShell(false)) {
        other.run(script);
        // Rows are dumped in storage order, which depends on how they were loaded, so compare
        // sorted lines.
        assertEquals(sorted(dump), sorted(other.run(".dump")));
      }
    }
  }

  @Test
  void aDumpWithItsDatabaseLoadsOnlyIntoThatOneWhileItIsEmpty() throws IOException {
    String dump =
        "DROP DATABASE IF EXISTS chinook;\nCREATE DATABASE chinook;\n\\c chinook;\ncreate table t(n int);";
    assertRefused(dump, "database chinook: select it with --database");
    assertEquals(ExitCode.OK, sql.shell().run("alter database postgres rename to chinook"));
    sql.run(dump);
    assertEquals("0\n", rows("select count(*) from t"));
    assertRefused(dump, "chinook is not empty");
  }

  @Test
  void aScriptStopsWhereItSelectsAnotherDatabase() throws Exception {
    try (var keepsGoing = new TestShell(true)) {
      keepsGoing.run("create table t(n int);");
      assertEquals(ExitCode.OK, keepsGoing.shell().run("create database trial"));
      for (String target :
          List.of("trial", "trial;", "\"trial\" ada", "-reuse-previous=on \"dbname='trial'\"")) {
        String error = keepsGoing.failure("\\connect " + target + "\ndrop table t;");
        assertTrue(error.contains("database trial: select it with --database"), error);
      }
      keepsGoing.run("\\connect postgres\ndrop table t;");
    }
  }

  private static List<String> sorted(String dump) {
    return dump.lines().map(line -> line.replaceFirst("[,;]$", "")).sorted().toList();
  }

  @Test
  void anSqliteDumpLoads() throws IOException {
    sql.run(resource("music-sqlite.sql"));
    assertEquals(
        "AC/DC,0.1234567890123,\\x00ff,t\n\"one\r\ntwo \\n it's\",Infinity,\\x74657874,f\n",
        rows("select name, rating, photo, active from Artist order by ArtistId"));
    assertEquals(
        "0.99,5000000000,2\n", rows("select price, bytes, twice from track where album = 1"));
    assertEquals("First; [best],AC/DC\n", rows("select * from titles order by 1 limit 1"));
    assertEquals("8\n", rows("insert into Artist(name) values ('new') returning ArtistId"));
    assertEquals(
        "t\n", rows("insert into Album(Title, ArtistId) values ('', 8) returning AlbumId > 4"));
    assertRefused("insert into Album(Title, ArtistId) values ('', 7)", "23503");
    sql.run("delete from Album where AlbumId = 4");
    assertEquals("1\n", rows("select count(*) from track"));
  }

  @Test
  void unsupportedFeaturesAreNamed() throws IOException {
    sql.run("create table t(a text)");
    assertRefused(POSTGRES + "CREATE POLICY own ON public.t;", "POLICY is not");
    assertRefused(
        POSTGRES + "CREATE PROCEDURE f() LANGUAGE plperl AS $_$ a; $$ b; $_$;",
        "plperl is not supported");
    assertRefused(
        POSTGRES + "CREATE UNIQUE INDEX i ON public.t USING btree (soundslike(a));", "soundslike");
    assertRefused(POSTGRES + "CREATE TABLE u (a int) INHERITS (t);", "INHERITS");
    assertRefused("SET client_encoding = 'SJIS';", "--encoding=UTF8");
    assertRefused("SET standard_conforming_strings = off;", "backslashes");
    assertRefused("COPY other.t FROM stdin;\n\\.\n", "other");
    assertRefused(SQLITE + "CREATE TABLE v(a, b text);", "a column without a type (a)");
  }

  @Test
  void aPgDumpMayHaveSchemasEnumsAndArrays() throws IOException {
    sql.run(
        POSTGRES
            + """
   CREATE SCHEMA app;
   CREATE TYPE app.mood AS ENUM ('sad', 'ok');
   CREATE TABLE app.t (id integer NOT NULL, m app.mood, n integer[], s text[] DEFAULT '{}'::text[]);
   ALTER TABLE app.t ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (SEQUENCE NAME app.ids START WITH 1);
   COPY app.t (id, m, n, s) FROM stdin;
   7\tok\t{1,2}\t{"a b",NULL}
   \\.
   SELECT pg_catalog.setval('app.ids', 7, true);
   CREATE UNIQUE INDEX one ON app.t USING btree (m) WHERE (m = 'ok'::app.mood);
   """);
    assertEquals("2,a b\n", rows("select n[2], s[1] from app.t where m > 'sad'"));
    assertEquals("8\n", rows("insert into app.t(m) values ('sad') returning id"));
    assertRefused("insert into app.t(m) values ('ok')", "23505");
  }

  @Test
  void aPgDumpIgnoresTheSessionsSearchPathAndSkipsAnUnsupportedIndex() throws IOException {
    sql.run(
        "create schema app; create table t(n int); create table app.t(n int); set search_path to app, public;\n"
            + PG_DUMP
            + "DROP TABLE public.t; CREATE TABLE public.u (j jsonb); CREATE INDEX b ON public.u USING spgist (((j ->> 'x'::text)));");
    assertTrue(sql.errors().contains("skipped CREATE INDEX b"));
    assertEquals("0\n", rows("select count(*) from t, u"));
  }

  @Test
  void aRowOfCopyMayReferenceAMuchLaterOne() throws IOException {
    sql.run("create table t(id int primary key, up int references t)");
    sql.run(
        IntStream.rangeClosed(1, BulkInsert.ROWS_MAX + 1)
            .mapToObj(id -> id + "\t" + (BulkInsert.ROWS_MAX + 1) + "\n")
            .collect(Collectors.joining("", "COPY t FROM stdin;\n", "\\.\n")));
    assertEquals("5001\n", rows("select count(*) from t"));
  }

  @Test
  void sqliteNamesAndTruthValuesKeepTheirMeaning() throws IOException {
    sql.run(
        SQLITE
            + """
            CREATE TABLE [Log](user TEXT, "Order" INT, ok BOOLEAN DEFAULT (1), day DATE DEFAULT '');
            INSERT INTO Log VALUES('ada',1.0,1,'');
            INSERT INTO Log VALUES(X'626f62',-2,0,'2024-01-31 00:00:00');
            CREATE UNIQUE INDEX one ON Log(lower(user) DESC) WHERE ok == 1;
            CREATE INDEX nocase ON Log(user COLLATE NOCASE);
            CREATE VIEW Who AS SELECT user, `order` FROM LOG WHERE ok = 0;
            COMMIT;
            """);
    assertTrue(sql.errors().contains("skipped CREATE INDEX nocase"), sql::errors);
    assertEquals("bob,-2\n", rows("select * from who"));
    assertRefused("insert into log values ('ADA')", "23505");
  }

  @Test
  void aDumpThatIsCutOffFails() throws IOException {
    sql.run("create table t(n int)");
    assertRefused("COPY t FROM stdin;\n1\n23", "ends without \\.");
    assertEquals("", rows("select n from t"));
    assertRefused(SQLITE + "INSERT INTO t VALUES(4);\n", "ends before its COMMIT");
  }

  @Test
  void aBadRowIsNamedByItsLineAndEndsTheLoadThere() throws IOException {
    sql.run("create table t(n int primary key); insert into t values (1)");
    assertRefused(
        "COPY t (n) FROM stdin;\n7\n2\nx\n3\n\\.\ndrop table t;",
        "line 4: invalid input syntax for type integer: \"x\"");
    assertRefused(
        POSTGRES
            + "INSERT INTO t VALUES (4);\nINSERT INTO t VALUES (5), (1);\nINSERT INTO t VALUES (6);",
        "error: line 3: ");
    assertEquals("1\n4\n", rows("select n from t"));
  }

  @Test
  void neitherDataNorTheBodyOfATriggerRunsAsStatements() throws Exception {
    try (var patient = new TestShell(true)) {
      patient.run("create table t(n int); insert into t values (1)");
      String said =
          patient.failure(
              "COPY missing FROM stdin;\ndelete from t;\n\\.\n"
                  + SQLITE
                  + "CREATE TRIGGER x AFTER INSERT ON t BEGIN\nselect case when 1 then 2 end;\n"
                  + "delete from t;\nEND;\nINSERT INTO t VALUES(2);\nCOMMIT;\n");
      assertTrue(said.contains("TRIGGER is not supported"), said);
      assertEquals("n\n1\n2\n", patient.run("select n from t order by n"));
    }
  }

  @Test
  void copyDecodesItsEscapes() throws IOException {
    sql.run("create table t(a text, b text, c text)");
    sql.run("COPY t FROM stdin;\n\\303\\xa9\\b\\v\\q\\\\N\t\\N\t\n\\.\n");
    assertEquals(
        "1\n", rows("select count(*) from t where a = 'é\b\013q\\N' and b is null and c = ''"));
    assertRefused("COPY t(a) FROM stdin;\n\\377\n\\.\n", "22021");
    assertRefused("COPY t(a, b) FROM stdin;\na\\\tb\n\\.\n", "22P04");
  }

  @Test
  void theExpressionsThatPgDumpPrintsKeepTheirMeaning() throws IOException {
    sql.run(
        PG_DUMP
            + """
            CREATE TABLE public.t (x text COLLATE pg_catalog."C", d date,
                made timestamp without time zone DEFAULT timezone('utc'::text, now()),
                CONSTRAINT c CHECK (("left"(t.x, 1) <> '/'::text)));
            CREATE VIEW public.v AS SELECT NULL::interval AS span;
            CREATE OR REPLACE VIEW public.v AS
             SELECT (t.made - t.made) AS span, (t.d + '7 days'::interval day) AS due,
                (t.d + '01:30:00'::interval hour to minute) AS late,
                (t.x ~~ like_escape('a!%'::text, '!'::text)) AS matches,
                "substring"(t.x, '[a-z]+'::text) AS word
               FROM public.t;
            COMMENT ON COLUMN public.v.due IS 'a week later';
            CREATE STATISTICS public.s ON x, d FROM public.t;
            INSERT INTO public.t(x, d) VALUES ('a%', '2024-01-01');
            """);
    assertEquals(
        "2024-01-08 00:00:00,2024-01-01 01:30:00,t,a\n",
        rows("select due, late, matches, word from v"));
  }

  @Test
  void aCastToAnArrayOfTextsKeepsItsMeaning() throws IOException {
    sql.run(
        PG_DUMP
            + """
            CREATE TABLE public.t (tags text[] DEFAULT '{a}'::text[], n integer[]);
            CREATE VIEW public.v AS
             SELECT cardinality((t.tags || '{b,c}'::text[])) AS size,
                array_to_string('{a,b}'::text[], '-'::text) AS joined,
                jsonb_typeof((to_jsonb((t.n)::text[]) -> 0)) AS kind
               FROM public.t;
            INSERT INTO public.t(n) VALUES ('{1}');
            """);
    assertEquals("3,a-b,string\n", rows("select size, joined, kind from v"));
  }

  @Test
  void aFunctionMayBeNamedTimezone() throws IOException {
    sql.run(
        PG_DUMP
            + "CREATE FUNCTION public.timezone(a integer, b integer) RETURNS integer"
            + " LANGUAGE sql AS $$select a + b$$;");
    assertEquals("3\n", rows("select public.timezone(1, 2)"));
  }

  @Test
  void theQuestionMarksOfJsonbOperatorsAreNoParameters() throws IOException {
    sql.run(
        PG_DUMP
            + """
            CREATE TABLE public.t (j jsonb, CONSTRAINT c CHECK ((j ? 'a'::text)));
            CREATE VIEW public.v AS
             SELECT (t.j ?| ARRAY['a'::text, 'b'::text]) AS has_any,
                (t.j ?& ARRAY['a'::text, 'b'::text]) AS has_all,
                ' ? '::text AS mark
               FROM public.t;
            INSERT INTO public.t VALUES ('{"a": 1}');
            """);
    assertEquals("1,0,3\n", rows("select has_any::int, has_all::int, length(mark) from v"));
  }

  @Test
  void aPgDumpWithAllNamesInQuotesLoads() throws IOException {
    sql.run(
        PG_DUMP
            + """
            CREATE TABLE "public"."t" ("id" integer NOT NULL, "text" "text" DEFAULT 'a'::"text",
                "j" "jsonb" DEFAULT '{"a": 1}'::"jsonb", "date" "date" DEFAULT "now"());
            CREATE SEQUENCE "public"."s" START WITH 7;
            ALTER TABLE ONLY "public"."t" ALTER COLUMN "id"
                SET DEFAULT "nextval"('"public"."s"'::"regclass");
            CREATE INDEX "i" ON "public"."t" USING "btree" ("text");
            """);
    assertEquals("7,a,1\n", rows("insert into t default values returning id, text, j->>'a'"));
  }

  @Test
  void aFloatOfSqliteLosesTheDigitsThatOnlyItsDumpHas() throws IOException {
    sql.run(
        SQLITE
            + """
            CREATE TABLE a(n numeric, d decimal(30, 20));
            INSERT INTO a VALUES(0.10000000000000000555,19.989999999999998436);
            COMMIT;
            """);
    assertEquals("1\n", rows("select count(*) from a where n = 0.1 and d = 19.99"));
  }

  @Test
  void expressionsOfSqliteLoadWithAWarning() throws IOException {
    sql.run(
        SQLITE
            + """
            CREATE TABLE plain(s text);
            CREATE TABLE a(q int, g int generated always as (cast(q / 2.0 as integer)) stored);
            CREATE VIEW v AS select s from plain where s like 'a';
            COMMIT;
            """);
    String notices = sql.errors();
    assertTrue(notices.contains("check CREATE TABLE a("), notices);
    assertTrue(notices.contains("check CREATE VIEW v"), notices);
    assertFalse(notices.contains("check CREATE TABLE plain"), notices);
  }

  @Test
  void sqliteDefaultsAndBooleanChecksKeepTheirMeaning() throws IOException {
    sql.run(
        SQLITE
            + """
            CREATE TABLE a(id integer primary key, ok BOOLEAN default 0, n int, s text default "x",
              made text default (datetime('now')), seen text default current_timestamp,
              CHECK (ok IN (0, 1)), CHECK (n IN (0, 1)));
            COMMIT;
            """);
    sql.run("set time zone 'Asia/Tokyo'; insert into a(n) values (1);");
    assertEquals(
        "f,x,19,t,t\n",
        rows(
            "select ok, s, length(made), made = seen, abs(extract(epoch from made::timestamp)"
                + " - extract(epoch from current_timestamp)) < 600 from a"));
    assertRefused(
        SQLITE + "CREATE TABLE b(s text COLLATE NOCASE);", "COLLATE NOCASE is not supported");
  }
}
