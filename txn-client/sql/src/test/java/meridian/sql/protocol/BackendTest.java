package meridian.sql.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import meridian.sql.Local;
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
      // The first rows are read before the end, because they exceed the size of the largest row.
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
}
