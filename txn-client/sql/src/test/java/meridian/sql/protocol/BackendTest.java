package meridian.sql.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.Local;
import meridian.sql.engine.session.Quota;
import meridian.sql.engine.session.StatementMemory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Drives a backend on the caller's thread. The gateway's tests compare its answers with
/// PostgreSQL's.
@Tag("slow")
class BackendTest {
  @AutoClose private final Local store = new Local(1_000);
  private final MemoryChannel channel = new MemoryChannel();

  private Backend start() {
    return Backend.start(
        store.database(),
        Map.of("user", "ada", "database", ""),
        Backend.Options.standard().withHeldPortals(),
        channel);
  }

  private String ask(Backend backend, String... messages) {
    channel.add(messages);
    return channel.answerAll(backend);
  }

  @Test
  void aStepSendsLittleOfAnEndlessResultAndACancellationBetweenStepsEndsIt() {
    String endless = "select generate_series(1, 1000000000000)";
    try (Backend backend = start()) {
      for (String sql : List.of(endless, "copy (" + endless + ") to stdout")) {
        channel.add("Q" + sql + "\0");
        for (int i = 0; i < 3; i++) {
          channel.sent.clear();
          assertTrue(backend.step());
          int bytes = channel.sent.stream().mapToInt(message -> message.length).sum();
          assertTrue(bytes > 0 && bytes < 100_000, bytes + " bytes");
        }
        backend.cancel();
        assertTrue(channel.answerAll(backend).endsWith("EZ"));
        assertEquals("57014", backend.lastError().orElseThrow().state());
      }
    }
  }

  @Test
  void copyReturnsWhileItLacksDataAndAcceptsRowsInAnyPieces() {
    try (Backend backend = start()) {
      assertEquals("CZG", ask(backend, "Qcreate table t(s text)\0", "Qcopy t from stdin\0"));

      String data = ("x".repeat(99_999) + "\n").repeat(60);
      for (int at = 0; at < data.length(); at += 777) {
        assertEquals("", ask(backend, "d" + data.substring(at, Math.min(at + 777, data.length()))));
        assertTrue(backend.isBusy());
      }
      assertEquals("CZ", ask(backend, "c"));
      assertFalse(backend.isBusy());
      assertEquals(
          "T" + "D".repeat(60) + "CZ", ask(backend, "Qselect from t where length(s) = 99999\0"));
    }
  }

  @Test
  void aHeldPortalOutlivesSyncAndTheErrorsOfOtherStatements() {
    String two = "Ep\0\0\0\0\2";
    try (Backend backend = start()) {
      assertEquals(
          "12DDsZ",
          ask(backend, "P\0select generate_series(1, 3)\0\0\0", "Bp\0\0\0\0\0\0\0\0", two, "S"));
      assertEquals("EZ", ask(backend, "Qselect 1 / 0\0"));
      assertEquals("DCZ", ask(backend, two, "S"));
      assertEquals("3EZ", ask(backend, "CPp\0", two, "S"));
    }
  }

  @Test
  void aParameterMayBeDeclaredWithAUsersType() {
    try (Backend backend = start()) {
      ask(backend, "Qcreate type mood as enum ('sad', 'ok')\0", "Ps\0select $1::mood\0\0\0");
      assertEquals("tTZ", ask(backend, "DSs\0", "S"));
      var oid = new StringBuilder();
      for (int i = 7; i < 11; i++) {
        oid.append((char) Byte.toUnsignedInt(channel.sent.getFirst()[i]));
      }
      String parse = "P\0select $1\0\0\1" + oid;
      String bind = "B\0\0\0\0\0\1\0\0\0\2%s\0\0";
      assertEquals("12DCZ", ask(backend, parse, bind.formatted("ok"), "E\0\0\0\0\0", "S"));
      assertEquals("EZ", ask(backend, bind.formatted("no"), "S"));
      assertEquals("22P02", backend.lastError().orElseThrow().state());
    }
  }

  private String pipeline(Backend backend, String sql, String... arguments) {
    channel.add("P\0" + sql + "\0\0\0");
    for (String value : arguments) {
      channel.add("B\0\0\0\0\0\1\0\0\0" + (char) value.length() + value + "\0\0", "E\0\0\0\0\0");
    }
    return ask(backend, "S");
  }

  @Test
  void theChangesOfAPipelineShareTheirRequestsAndKeepTheirOwnAnswers() {
    try (Backend backend = start()) {
      ask(
          backend,
          "Qcreate table t(id int primary key, n int check (n < 3))\0",
          "Qinsert into t select generate_series(1, 99), 0\0");
      String update = "update t set n = n + 1 where id = $1 returning n";
      assertEquals("12DC2C2DCZ", pipeline(backend, update, "1", "0", "1"));
      store.resetRequests();
      String[] ids = IntStream.range(10, 90).mapToObj(String::valueOf).toArray(String[]::new);
      assertEquals("1" + "2DC".repeat(80) + "Z", pipeline(backend, update, ids));
      assertTrue(store.requests().matches("\\d read, 1 commit"), store.requests());

      assertEquals("12DC2EZ", pipeline(backend, update, "2", "1", "3"));
      assertEquals("23514", backend.lastError().orElseThrow().state());
      assertEquals("12DC2DCEZ", pipeline(backend, update, "2", "3", "x", "4"));
      assertEquals("TCZ", ask(backend, "Qselect from t where id between 2 and 9 and n > 0\0"));
    }
  }

  @Test
  void changesThatHaveRunAheadOfAnAbandonedBatchCannotCommit() {
    try (Backend backend = start()) {
      ask(backend, "Qcreate table t(id int)\0", "Qbegin\0");
      var second =
          new FrontendMessage.Bind("", "", List.of(), List.of(new byte[] {'2'}), List.of());
      backend.expectBatch(() -> Stream.of(second));
      assertEquals("12CZ", pipeline(backend, "insert into t values ($1)", "1"));
      backend.endBatch();
      assertEquals("EZCZTCZ", ask(backend, "Qcommit\0", "Qrollback\0", "Qtable t\0"));
    }
  }

  @Test
  void copyChargesOnlyAnIncompleteRowToTheQuota() {
    var reserved = new AtomicLong();
    var quota =
        new Quota(
            9,
            bytes -> {
              reserved.addAndGet(bytes);
              return () -> reserved.addAndGet(-bytes);
            });
    var options =
        new Backend.Options(
            0,
            InstantSource.system(),
            StatementMemory.standard(),
            quota,
            Map.of(),
            false,
            Observer.NONE);
    try (Backend backend =
        Backend.start(store.database(), Map.of("user", "ada", "database", ""), options, channel)) {
      ask(backend, "Qcreate table t(s text)\0", "Qcopy t from stdin\0");
      long idle = reserved.get();
      ask(backend, "d" + "row\n".repeat(10_000) + "begun");
      assertEquals(idle, reserved.get());
      ask(backend, "d" + "x".repeat(500_000));
      assertTrue(reserved.get() > idle + 500_000);
      assertEquals("CZ", ask(backend, "d\n\\.\nignored", "d too", "c"));
      assertEquals(0, reserved.get());
      assertEquals("TDCZ", ask(backend, "Qselect from t where length(s) = 500005\0"));
    }
  }
}
