package meridian.gateway.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import meridian.gateway.access.CallerConnectionPool;
import meridian.sql.Local;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ReplayTest {
  private static final String INCREMENT = "update counter set n = n + 1";
  private static final String COMMITTED = "C COMMIT, Z I";
  private static final String ABORTED = "E 40001, Z I";

  private final Local store = new Local(1_000);
  private final TestGateway gateway =
      new TestGateway(new CallerConnectionPool((_, _) -> store.database()));
  private final WireClient client = WireClient.login(gateway);
  private final Connection other = store.connect();

  ReplayTest() throws Exception {
    Local.each(
        other,
        "create table counter(id int primary key, n int)",
        "insert into counter values (1, 0)",
        "create table log(id serial primary key, note text)");
  }

  @AfterEach
  void close() throws Exception {
    client.close();
    other.close();
    gateway.close();
  }

  private String commitAfterConflict() throws Exception {
    Local.each(other, "update counter set n = n + 10");
    return client.ask("commit");
  }

  private String counter() throws SQLException {
    return Local.rows(other, "select n from counter");
  }

  @Test
  void aTransactionWithTheSameAnswersCommitsOnce() throws Exception {
    client.ask("begin; " + INCREMENT);
    client.ask("> Q copy log(note) from stdin | d a\\n | c");
    assertEquals(COMMITTED, commitAfterConflict());
    assertEquals("11", counter());
    assertEquals("1 a", Local.rows(other, "select * from log"));
  }

  @Test
  @Tag("slow")
  void theStatementTimeoutEndsACommitWithAnUnknownOutcome() throws Exception {
    client.ask("set statement_timeout = '10min'; begin; " + INCREMENT);
    client.ask("set statement_timeout = '2s'");
    store.transport().lose(0, _ -> false, ClientMessage.Ended.class::isInstance);
    // Without the timeout, the commit would wait for a minute.
    assertEquals("E 08007, Z I", assertTimeout(Duration.ofSeconds(30), () -> client.ask("commit")));
    store.transport().lose(0, _ -> false, _ -> false);
    assertEquals("1", counter());
    assertEquals("D 1, C SELECT 1, Z I", client.ask("select n from counter"));
  }

  @Test
  @Tag("slow")
  void theStatementTimeoutEndsAWaitForDefinitions() throws Exception {
    client.ask("set statement_timeout = '10min'; begin; savepoint opened");
    client.ask("set statement_timeout = '2s'");
    store.transport().lose(0, ClientMessage.Read.class::isInstance, _ -> false);
    assertEquals(
        "E 57014, Z E", assertTimeout(Duration.ofSeconds(30), () -> client.ask("table absent")));
  }

  @Test
  void aReplayIgnoresDroppedSequences() throws Exception {
    client.ask("create table gone(a serial, b serial)");
    client.ask("drop table gone");
    client.ask("begin; " + INCREMENT);
    assertEquals(COMMITTED, commitAfterConflict());
  }

  @Test
  void bytesAreStoredAsTextInTheirOutputForm() throws Exception {
    client.ask("create table files(id int primary key, body bytea)");
    client.ask("insert into files values (1, 'ab')");
    assertEquals("E 42883, Z I", client.ask("select string_agg(body, ''::text) from files"));
    assertEquals(
        "D \\x6162, C SELECT 1, Z I", client.ask("select string_agg(body, '') from files"));
    Local.each(other, "insert into log(note) select body from files");
    client.ask("alter table files alter body type text");
    assertEquals("\\x6162 \\x6162", Local.rows(other, "select note, body from log, files"));
  }

  @Test
  void aLengthCountsCharactersAndJsonbComparesByValue() throws Exception {
    client.ask("create table short(v varchar(1))");
    client.ask("create table docs(id int primary key, j jsonb); insert into docs values (1, '10')");
    assertEquals("C INSERT 0 1, Z I", client.ask("insert into short values (chr(128512))"));
    assertEquals(
        "D 10 10, C SELECT 1, Z I",
        client.ask(
            "select max(greatest(j, '9')::text), mode() within group (order by j) from docs"));
  }

  @Test
  void aChangedRowOrCountAborts() throws Exception {
    for (String read :
        List.of(
            "update counter set n = 0 where n = 0",
            "select n from counter",
            "copy counter to stdout",
            "declare c cursor for select n from counter")) {
      client.ask("begin; " + read + "; " + INCREMENT);
      assertEquals(ABORTED, commitAfterConflict(), read);
    }
    assertEquals("40", counter());
  }

  @Test
  void anErrorFromOutdatedReadsIsAConflict() throws Exception {
    for (String replay : List.of("on", "off")) {
      client.ask("set meridian.replay = " + replay);
      client.ask("begin; " + INCREMENT + " returning n");
      Local.each(other, INCREMENT, "insert into log(id) select n from counter");
      assertEquals("E 40001, Z E", client.ask("insert into log(id) values (" + counter() + ")"));
      client.ask("rollback");
    }
  }

  @Test
  void anErrorThatCurrentDataAlsoGivesIsReported() throws Exception {
    client.ask("begin; " + INCREMENT + "; savepoint s");
    Local.each(other, INCREMENT);
    assertEquals("E 23505, Z E", client.ask("insert into counter values (1, 0)"));
    assertEquals("1", counter());
    client.ask("rollback to s");
    assertEquals(COMMITTED, client.ask("commit"));
    assertEquals("2", counter());
  }

  @Test
  void theStatementTimeoutIsTheDeadlineOfTheStore() throws Exception {
    var allowedMicros = new AtomicLong();
    store
        .transport()
        .lose(
            0,
            request -> {
              if (request instanceof ClientMessage.Commit commit) {
                allowedMicros.set(commit.timeoutMicros());
              }
              return false;
            },
            _ -> false);
    for (var limit : Map.of("'30s'", 30, "'5min'", 60, "0", 60).entrySet()) {
      client.ask("set statement_timeout = " + limit.getKey());
      client.ask(INCREMENT);
      assertEquals(limit.getValue() - 5, allowedMicros.get() / 1e6, 5, limit.getKey());
    }
  }

  @Test
  void anErrorIsAnAnswer() throws Exception {
    client.ask("begin; savepoint s; select 1 / n from counter");
    client.ask("rollback to s; " + INCREMENT);
    assertEquals(ABORTED, commitAfterConflict());
    client.ask(
        "begin; savepoint s; insert into log(note) values ('undone'); insert into counter values (1, 0)");
    client.ask("rollback to s; " + INCREMENT);
    assertEquals(COMMITTED, commitAfterConflict());
    assertEquals("21", counter());
    assertEquals("", Local.rows(other, "select * from log"));
  }

  @Test
  void sequencesAndTheTimeRepeat() throws Exception {
    client.ask("insert into log(note) values ('before')");
    client.ask("begin; select now(), lastval(); " + INCREMENT);
    for (int i = 0; i < 10; i++) {
      client.ask("insert into log(note) values ('a'), ('b'), ('c') returning id");
    }
    assertEquals(COMMITTED, commitAfterConflict());
    assertEquals(
        "D 32, C INSERT 0 1, Z I",
        client.ask("insert into log(note) values ('after') returning id"));
    assertEquals("32", Local.rows(other, "select count(*) from log"));
  }

  @Test
  void someTransactionsAreNotReplayed() throws Exception {
    for (String statement :
        List.of(
            "set local meridian.replay = off",
            "create table more(a int)",
            "select setval('log_id_seq', 7)",
            "select length('" + "x".repeat(1 << 20) + "')")) {
      client.ask("begin; " + INCREMENT + "; " + statement);
      assertTrue(commitAfterConflict().startsWith("E 40001"));
    }
    assertEquals("40", counter());
  }

  @Test
  void eachStatementIsReplayedWithItsSettings() throws Exception {
    String note = "; insert into log(note) select to_timestamp(0)::text";
    client.ask("begin; " + INCREMENT + note + "; set time zone 'Asia/Tokyo'" + note);
    assertEquals(COMMITTED, commitAfterConflict());
    assertEquals(
        "1970-01-01 00:00:00+00;1970-01-01 09:00:00+09",
        Local.rows(other, "select note from log order by id"));
  }

  @Test
  void aSettingThatComesFromDataIsAnAnswer() throws Exception {
    client.ask(
        "begin; do $$ begin perform set_config('app.n', n::text, true) from counter; end $$");
    client.ask("insert into log(note) values (current_setting('app.n'))");
    assertEquals(ABORTED, commitAfterConflict());
  }

  @Test
  void parametersFollowATypeChangeByAnotherConnection() throws Exception {
    String insert = "P - insert into event values ($1) | ";
    String run = "B - - 2024-01-01T10:30 | E - 0 | S";
    for (String messages :
        List.of(
            insert + run,
            insert + "D S - | " + run,
            "P - begin | B - - | E - 0 | " + insert + run)) {
      client.ask("drop table if exists event; create table event(at date)");
      Local.each(other, "alter table event alter column at type timestamp");
      client.ask("> " + messages);
      client.ask("commit");
      assertEquals("2024-01-01 10:30:00", Local.rows(other, "select at from event"), messages);
    }
    Local.each(other, "alter table counter alter column n type bigint");
    client.ask("> P - update counter set n = $1 | B - - 5000000000 | E - 0 | S");
    assertEquals("5000000000", counter());
  }

  @Test
  void aReplayDecodesParametersForTheNewType() throws Exception {
    client.ask("begin");
    client.ask("> P - update counter set n = $1 | B - - 007 | E - 0 | S");
    Local.each(other, "alter table counter alter column n type text");
    assertEquals(COMMITTED, client.ask("commit"));
    assertEquals("007", counter());
  }

  @Test
  void restartIdentityInvalidatesTheValuesOfOtherConnections() throws Exception {
    Local.each(other, "insert into log(note) values ('old')");
    client.ask("truncate log restart identity");
    Local.each(other, "insert into log(note) values ('new')");
    assertEquals("1 new", Local.rows(other, "select * from log"));
  }

  @Test
  void aRestartWithinATransactionIsRolledBackWithoutAWarning() throws Exception {
    String restart = "alter sequence log_id_seq restart with ";
    assertEquals("C ALTER SEQUENCE, Z I", client.ask(restart + 5));
    assertEquals("C BEGIN, C ALTER SEQUENCE, Z T", client.ask("begin; " + restart + 1));
    assertEquals(
        "C ROLLBACK, D 5, C SELECT 1, Z I", client.ask("rollback; select nextval('log_id_seq')"));
  }

  @Test
  @Tag("slow")
  void anUnknownOutcomeIsNeverReplayed() throws Exception {
    client.ask("set statement_timeout = '2s'; begin; " + INCREMENT);
    store.transport().lose(0, _ -> false, ClientMessage.Ended.class::isInstance);
    assertEquals("E 08007, Z I", client.ask("commit"));
    store.transport().lose(0, _ -> false, _ -> false);
    assertEquals("1", counter());
  }

  @Test
  void aCommittedStatementIsNotReportedAsFailed() throws Exception {
    client.ask("set client_encoding = LATIN1");
    assertEquals("E 08007, Z I", client.ask(INCREMENT + " returning chr(8364)"));
    assertEquals("1", counter());
  }

  @Test
  void aStatementWhoseResultHasChangedIsRefusedBeforeItCommits() throws Exception {
    client.ask("> P p " + INCREMENT + " returning * | D S p | S");
    Local.each(other, "alter table counter add more int");
    assertEquals("E 0A000, Z I", client.ask("> B - p | E - 0 | S"));
    assertEquals("0", counter());
  }
}
