package meridian.shell.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.atomic.AtomicLong;
import meridian.sql.engine.Steps;
import org.junit.jupiter.api.Test;

class ProgressLineTest {
  /// Returns the output for 12 seconds of progress reports, one every 400 ms.
  private static String shown(boolean isTerminal) {
    var text = new StringWriter();
    var nanos = new AtomicLong();
    var line = new ProgressLine(new PrintWriter(text), isTerminal, nanos::get);
    for (int rows = 1; rows <= 30; rows++) {
      nanos.addAndGet(400_000_000);
      line.report(new Steps.Progress("indexing t(a)", rows));
    }
    line.clear();
    return text.toString();
  }

  @Test
  void aLogGetsALineEveryTenSeconds() {
    assertEquals("indexing t(a): 25\n", shown(false));
  }

  @Test
  void aTerminalGetsOneLineThatIsErasedAtTheEnd() {
    String text = shown(true).replaceAll(" +\r", "\r");
    assertTrue(text.startsWith("\rindexing t(a): 3\rindexing t(a): 6\r"), text);
    assertTrue(text.endsWith(": 30\r\r"), text);
  }
}
