package meridian.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

class LogFormatTest {
  @Test
  void anEventIsOneLineEvenWithAStackTrace() {
    LogRecord event = new LogRecord(Level.SEVERE, "user {0}");
    event.setParameters(new Object[] {"a\n\"b\""});
    event.setThrown(new IllegalStateException("broken"));
    String text = new LogFormat(false).format(event);
    String json = new LogFormat(true).format(event);
    assertEquals(2, (text + json).lines().count());
    assertTrue(
        text.contains(" ERROR user a | \"b\": java.lang.IllegalStateException: broken | at "),
        text);
    assertEquals("user a\n\"b\"", new JsonObject(json).getString("message"));
    assertEquals("ERROR", new JsonObject(json).getString("level"));
  }
}
