package meridian.backup.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.Stores;
import meridian.backup.store.BackupLocation;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.Transport;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A shard is rebuilt after a backup has read it, and before the backup ends.
class RebuiltShardTest {
  private static final KeyRange REBUILT = KeyRange.of(Key.utf8("p"), Key.utf8("z"));

  @TempDir private Path folder;

  /// Refuses reads of the middle shard once a read has begun in the last one.
  private static final class Rebuilding implements Transport {
    private final Transport store = new InMemoryTransport(new FakeStore(7, "p", "z"), "oregon");
    private Optional<Events> events = Optional.empty();
    private boolean isRebuilt;

    @Override
    public int endpoints() {
      return 1;
    }

    @Override
    public void start(long incarnation, Events to) {
      events = Optional.of(to);
      store.start(incarnation, to);
    }

    @Override
    public void open(int endpoint) {
      store.open(endpoint);
    }

    @Override
    public void send(int endpoint, ClientMessage.Request request) {
      if (request instanceof ClientMessage.Read read && read.at().isAfter(Timestamp.ZERO)) {
        Key start = read.ranges().getFirst().keys().start();
        isRebuilt |= start.compareTo(REBUILT.end().orElseThrow()) >= 0;
        if (isRebuilt && REBUILT.contains(start)) {
          var refusal =
              new ClientMessage.Refused(
                  read.id(),
                  ClientMessage.Refused.Code.TOO_OLD,
                  "the state is gone: s2 was rebuilt",
                  0,
                  Timestamp.ZERO);
          Thread.startVirtualThread(() -> events.orElseThrow().onReplies(0, List.of(refusal)));
          return;
        }
      }
      store.send(endpoint, request);
    }

    @Override
    public void close() {
      store.close();
    }
  }

  @Test
  void theBackupIsNeitherFinishedNorResumed() throws IOException {
    try (Database database = Meridian.connect(new Rebuilding(), Options.defaults())) {
      Stores.put(database, Stores.random(1, 500));
      for (int run = 0; run < 2; run++) {
        var failure = assertThrows(BackupException.class, () -> Stores.backUp(database, folder));
        assertEquals(ExitCode.GONE, failure.exitCode());
        assertFalse(ManifestFile.read(BackupLocation.of(folder)).isFinished());
      }
    }
  }
}
