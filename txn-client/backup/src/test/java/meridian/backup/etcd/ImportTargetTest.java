package meridian.backup.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import meridian.backup.Row;
import meridian.backup.Stores;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.exit.ExitCode;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LaneBlocks;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import meridian.txn.Entry;
import org.junit.jupiter.api.Test;

class ImportTargetTest {
  private static final Key KEY = Key.utf8("a/1");

  private static ImportTarget claim(Database db, String prefix) {
    var target = new ImportTarget(db, new ImportScope(Key.utf8(prefix), false));
    target.claim(false, found -> found.orElse(ImportState.begin("c", 1)));
    return target;
  }

  private static void apply(ImportTarget target, long revision) {
    var writes = new PendingWrites(target.scope());
    writes.add(new Row(KEY, Optional.of(Value.number(revision))));
    target.commit(writes, target.state().at(revision));
  }

  @Test
  void aSupersededRunWritesNothing() {
    try (Database db = Stores.open()) {
      ImportTarget first = claim(db, "a/");
      apply(first, 2);
      assertEquals(2, claim(db, "a/").state().revision());
      assertThrows(ImportTarget.SupersededException.class, () -> apply(first, 3));
      assertEquals(Optional.of(Value.number(2)), db.get(KEY));
    }
  }

  @Test
  void onlyDisjointImportsCoexist() {
    try (Database db = Stores.open()) {
      claim(db, "a/");
      claim(db, "b/");
      Stores.assertExit(ExitCode.CANNOT_CREATE, () -> claim(db, ""));
      Stores.assertExit(ExitCode.CANNOT_CREATE, () -> claim(db, "a/b"));
    }
  }

  @Test
  void anImportForTheEtcdApiCoexistsWithOneOfOrdinaryKeys() {
    try (Database db = Stores.open()) {
      claim(db, "");
      var target = new ImportTarget(db, new ImportScope(Key.EMPTY, true));
      target.claim(false, _ -> ImportState.begin("c", 9));
      assertTrue(db.get(EtcdSpace.CLOSED).isPresent());
      target.finish();
      assertEquals(Optional.empty(), db.get(EtcdSpace.CLOSED));
      assertEquals(Optional.of(Value.number(9)), db.get(EtcdSpace.COMPACTION));
    }
  }

  @Test
  void anImportForTheEtcdApiWaitsForTheWritesUnderWay() {
    try (Database db = Stores.open()) {
      Timestamp end = claimLane(db, 0);
      var target = new ImportTarget(db, new ImportScope(Key.EMPTY, true));
      target.claim(false, _ -> ImportState.begin("c", 9));
      Entry closed = db.scan(KeyRange.point(EtcdSpace.CLOSED)).list().getFirst();
      assertTrue(closed.version().orElseThrow().isAfter(end));
    }
  }

  @Test
  void anImportForTheEtcdApiIsRefusedWhileClientsWrite() {
    try (Database db = Stores.open()) {
      var target = new ImportTarget(db, new ImportScope(Key.EMPTY, true));
      Function<Optional<ImportState>, ImportState> overtaken =
          _ -> {
            claimLane(db.newSession(), 1);
            return ImportState.begin("c", 9);
          };
      Stores.assertExit(ExitCode.CANNOT_CREATE, () -> target.claim(false, overtaken));
      assertEquals(Optional.empty(), db.get(EtcdSpace.CLOSED));
    }
  }

  private static Timestamp claimLane(Database db, int block) {
    Timestamp end = db.now().plusMillis(300);
    db.withReservedKeys().put(LaneBlocks.row(block), Value.number(end.packed()));
    return end;
  }

  @Test
  void forgettingAFinishedImportLeavesTheKeysOfTheEtcdApi() {
    try (Database db = Stores.open()) {
      var scope = new ImportScope(Key.EMPTY, true);
      var target = new ImportTarget(db, scope);
      target.claim(false, _ -> ImportState.begin("c", 9));
      target.load(write -> write.accept(new Row(scope.stored(KEY), Optional.of(Value.EMPTY))));
      target.finish();
      assertTrue(target.forget());
      assertTrue(db.get(scope.stored(KEY)).isPresent());
    }
  }

  @Test
  void aLostCommitStopsTheRun() {
    try (Database db = Stores.open()) {
      ImportTarget target = claim(db, "a/");
      Value earlier = target.state().encode();
      apply(target, 2);
      db.put(target.scope().stateKey(), earlier);
      Stores.assertExit(ExitCode.GONE, () -> apply(target, 3));
    }
  }

  @Test
  void aCommitWithAnUnknownOutcomeIsRecognized() {
    var transport = new InMemoryTransport(new FakeStore(7), "oregon");
    try (Database db = Meridian.connect(transport, Options.defaults())) {
      ImportTarget target = claim(db.withTimeout(Duration.ofMillis(600)), "a/");
      // Replies are lost from a writing commit until the read that begins the next transaction.
      // The client may reopen its silent stream meanwhile, and reads only after a welcome.
      var isDeaf = new AtomicBoolean();
      transport.lose(
          0,
          request -> {
            if (request instanceof ClientMessage.Commit commit) {
              isDeaf.set(!commit.writes().isEmpty());
            } else if (request instanceof ClientMessage.Read) {
              isDeaf.set(false);
            }
            return false;
          },
          reply -> isDeaf.get() && !(reply instanceof ClientMessage.Welcome));
      apply(target, 2);
      assertEquals(1, target.stored().orElseThrow().commits());
      assertEquals(Optional.of(Value.number(2)), db.get(KEY));
    }
  }
}
