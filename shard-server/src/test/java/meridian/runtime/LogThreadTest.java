package meridian.runtime;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import meridian.log.Ballot;
import meridian.log.Command;
import meridian.log.LogEntry;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.LogWrite;
import org.junit.jupiter.api.Test;

/// The writes that wait for a slow log take bounded memory (rule M7).
class LogThreadTest {
  private static final class Silent implements LogThread.Listener {
    @Override
    public void durable(long through) {}

    @Override
    public void outOfSpace(boolean full) {}

    @Override
    public void failed(Throwable why) {}
  }

  @Test
  void importedRowsCountAsWaitingBytes() {
    LogThread thread = new LogThread("log", new GatedLog(), new Meters(), 1, new Silent());
    Value value = Value.wrap(new byte[1024 * 1024]);
    var row = new Command.Import.Row(Key.utf8("k"), Timestamp.ZERO, Optional.of(value));
    var entry = new LogEntry(1, Ballot.ZERO, new Command.Import(List.of(row), Timestamp.ZERO));
    LogWrite append = new LogWrite.Append(new ShardId(1), entry);
    thread.add(Collections.nCopies(60, append), 1);
    assertFalse(thread.isBehind());
    thread.add(Collections.nCopies(10, append), 2);
    assertTrue(thread.isBehind());
  }
}
