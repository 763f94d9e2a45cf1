package meridian.shell.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import meridian.sql.catalog.ExpiryPolicy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests loading dumps that the shell of release 0.5.0 has written. `kinds` was defined in that
/// shell, and `gateway` is the schema of the compatibility fixtures, defined through psql.
@Tag("slow")
class FormerDumpTest {
  private static final Pattern OMISSION =
      Pattern.compile("(?ms)^error: line \\d+: (.*?) cannot be translated");

  private final TestShell sql = new TestShell(false);

  @AfterEach
  void close() {
    sql.close();
  }

  private static String dump(String name) throws IOException {
    try (InputStream in =
        FormerDumpTest.class.getResourceAsStream("release-0.5.0-" + name + ".sql")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /// Loads a dump, and returns what has been left out. There must be no other error.
  private List<String> load(String name) throws IOException {
    String said = sql.failure(dump(name));
    List<String> omissions = OMISSION.matcher(said).results().map(one -> one.group(1)).toList();
    assertEquals(
        omissions.size(), said.lines().filter(line -> line.startsWith("error:")).count(), said);
    return omissions;
  }

  private String rows(String query) throws IOException {
    return sql.run(query).split("\n", 2)[1];
  }

  private void assertDumpsAgain() throws IOException {
    String dump = sql.run(".dump");
    try (var other = new TestShell(false)) {
      other.run(dump + ".check");
      assertEquals(dump.lines().sorted().toList(), other.run(".dump").lines().sorted().toList());
    }
  }

  @Test
  void valuesAndDefinitionsKeepTheirMeaning() throws IOException {
    List<String> omissions = load("kinds");
    assertEquals(1, omissions.size(), omissions::toString);
    assertTrue(omissions.getFirst().matches("(?s)the constraint .*SELECT.* of session"));
    assertEquals(
        """
        100,"it's
        \\é;😀","a  ",1.1,1e-300,\\x00ff,2024-02-29,"{1,NULL}","{""a b"",NULL,""q\\""\\\\""}",{sad},10.0.0.1/8
        105,nul\0 half\uD800,,Infinity,-Infinity,\\x,0045-03-15 BC,{},{},,::1
        """,
        rows("select id, t, c, r, d, bytes, day, ints, texts, ms, ip from kinds order by id"));
    assertEquals(
        "t,t,\"é\n\"\n",
        rows("select df = 1e100, tz = '2024-03-30 23:30:00.25Z', j->>'a' from kinds where ok"));
    assertEquals("STRASSE,1970\n", rows("select shout, decade from Artist where ArtistId = 1"));
    assertEquals("Straße,1,oklow\n", rows("select * from app.counts"));
    assertEquals("high,ok,1973,x\n", rows("select level, k, y, tag from titles where k > 'sad'"));
    assertEquals("2\n", rows("table totals"));
    assertEquals(
        "9,by INSERT\n", rows("insert into artist(name) values ('n') returning artistid, note"));
    assertEquals(
        "9,9,-11\n", rows("insert into app.album(title) values ('') returning id, ticket, num"));
    assertEquals("t\n", rows("update session set artist = 2 returning touched is not null"));
    assertTrue(sql.failure("insert into app.album(artist) values (77)").contains("23503"));
    assertTrue(
        sql.failure("insert into artist(name, born) values ('o', '1899-01-01')").contains("23514"));
    assertEquals(1, ExpiryPolicy.all(sql.shell().catalog().stored()).size());
    assertDumpsAgain();
  }

  @Test
  void onlyFunctionsOfH2AreLeftOut() throws IOException {
    List<String> omissions = load("gateway");
    assertEquals(List.of(), omissions.stream().filter(one -> !one.contains("p_h2_")).toList());
    assertEquals(
        "4,5,2\n",
        rows("select (select count(*) from p_types), count(*), p_double(1) from p_sale"));
    assertEquals("2024/02/29\n", rows("select f from p_h2_columns limit 1"));
    sql.run(".check");
    assertDumpsAgain();
  }

  @Test
  void aDumpOfRelease3KeepsItsValues() throws IOException {
    sql.run(
        """
        CREATE TABLE t(
          d TIMESTAMP,
          g INTEGER GENERATED ALWAYS AS ((EXTRACT(YEAR FROM "d") / 10) * 10)
        );
        INSERT INTO t(d) VALUES
        (TIMESTAMP '2027-01-01 00:00:01.5');
        CREATE VIEW v(g, s) AS
        SELECT "g", EXTRACT(SECOND FROM "d") AS "s" FROM "t";
        """);
    assertEquals("2020,1\n", rows("select * from v"));
  }

  @Test
  void nanosecondsAndTheTextOfJsonSurviveBothKindsOfDump() throws IOException {
    sql.run(
        """
        CREATE TABLE t(
          at TIMESTAMP(9),
          j JSON,
          g CHARACTER VARYING GENERATED ALWAYS AS (CAST("j" AS CHARACTER VARYING))
        );
        INSERT INTO t(at, j) VALUES
        (TIMESTAMP '2027-01-01 00:00:01.123456789', JSON '{"b":1,"a":1E2}');
        """);
    try (var other = new TestShell(false)) {
      other.run(sql.run(".dump"));
      for (TestShell shell : List.of(sql, other)) {
        assertEquals(
            "at,g\n2027-01-01 00:00:01.123456789,{b:1 a:1E2}\n",
            shell.run("select at, translate(g, ',\"', ' ') g from t"));
      }
    }
  }

  @Test
  void aScriptForPostgresIsNotTakenForADump() throws IOException {
    sql.run(
        """
        CREATE TYPE "Role" AS ENUM ('USER');
        CREATE TABLE "Post"(
          id INTEGER NOT NULL,
          j JSON
        );
        CREATE TABLE a(
          id INTEGER PRIMARY KEY,
          j JSON
        );
        CREATE TABLE b(
          name text,
          j JSON
        );
        CREATE TABLE c(
          n INTEGER CHECK (n > 0),
          j JSON
        );
        """);
    assertEquals("", sql.errors());
    String schema = sql.run(".schema");
    assertTrue(schema.contains("\"Role\"") && schema.contains("\"Post\""), schema);
    assertFalse(schema.contains("jsonb"), schema);
  }
}
