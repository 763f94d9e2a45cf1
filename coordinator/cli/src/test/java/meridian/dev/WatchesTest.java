package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Meridian;
import meridian.client.PermanentException;
import meridian.client.Revision;
import meridian.client.Watch;
import meridian.config.ClusterFile;
import meridian.model.Change;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.paxos.FastPathSettings;
import meridian.runtime.Cluster;
import meridian.shell.ShellCommand;
import meridian.txn.WatchToken;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// The public API of watches, against one server with several shards.
@Timeout(120)
class WatchesTest {
  private static final Value ONE = Value.number(1);
  private static final Value TWO = Value.number(2);

  private static DevCluster cluster;
  private static Database db;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    var member = new Cluster.Member(new NodeId(1), new RegionId("oregon"), "127.0.0.1", 0);
    var plan =
        new DevPlan(
            ClusterFile.create("watches", List.of(member), 3, 1),
            folder,
            Optional.empty(),
            FastPathSettings.OFF);
    cluster = DevCluster.start(plan, Throwable::printStackTrace);
    assertEquals(List.of(), cluster.awaitLeaders(30_000));
    db = connect();
  }

  @AfterAll
  static void stop() {
    db.close();
    cluster.close();
  }

  @Test
  void aTransactionOfSeveralShardsIsOneRevision() {
    Optional<Timestamp> put = Optional.of(db.put(key("a"), ONE));
    try (Watch watch = db.watch(KeyRange.ALL, From.now().withOldValues())) {
      Timestamp ts =
          db.execute(new Batch().delete(key("a")).put(key("z"), TWO, Duration.ofHours(1)))
              .commitTimestamp()
              .orElseThrow();
      assertEquals(
          List.of(
              new Change(key("a"), ts, Optional.empty(), Optional.of(ONE), Lifetime.none(), put),
              new Change(
                  key("z"),
                  ts,
                  Optional.of(TWO),
                  Optional.empty(),
                  new Lifetime.Deadline(ts.plusMillis(3_600_000)))),
          nextChanges(watch).changes());
    }
  }

  @Test
  void requestedProgressFollowsTheChangesWithoutTheIdleWait() {
    try (Watch watch = db.watch(prefix("progress/"), From.now())) {
      long startNanos = System.nanoTime();
      for (int round = 0; round < 20; round++) {
        Timestamp changed = db.put(key("progress/a"), ONE);
        assertEquals(changed, nextChanges(watch).timestamp());
        while (watch.poll().isPresent()) {
          // The last call leaves an idle poll at the coordinator.
        }
        Timestamp elsewhere = db.put(key("unwatched"), ONE);
        watch.requestProgress(elsewhere);
        Revision progress;
        do {
          progress = watch.next();
          assertEquals(List.of(), progress.changes());
        } while (progress.timestamp().isBefore(elsewhere));
      }
      // Unrequested progress takes at least a second in each round.
      assertTrue(System.nanoTime() - startNanos < Duration.ofSeconds(15).toNanos());
      assertThrows(PermanentException.class, () -> watch.requestProgress(Timestamp.MAX));
    }
  }

  @Test
  void aTokenResumesAfterItsRevisionInAnyPartOfItsRange() {
    Timestamp before = db.put(key("resume/a"), ONE);
    db.add(key("resume/a"), 1);
    Timestamp last = db.delete(key("resume/a"));
    try (Watch first = db.watch(prefix("resume/"), From.after(before))) {
      Revision added = nextChanges(first);
      assertEquals(Optional.of(TWO), added.changes().getFirst().value());
      assertEquals(added.token(), first.token());
      try (Watch second = db.watch(KeyRange.point(key("resume/a")), From.after(added.token()))) {
        assertEquals(last, nextChanges(second).timestamp());
      }
    }
  }

  @Test
  void aSnapshotResumesBetweenItsPartsAndARangeDeletionIsOneRevision() {
    Batch batch = new Batch();
    IntStream.range(0, 5_000).forEach(i -> batch.put(key("rows/" + i), ONE));
    db.batch(batch);
    Revision part;
    try (Watch watch = db.watch(prefix("rows/"), From.snapshot())) {
      part = watch.next();
    }
    assertFalse(part.isComplete());
    List<Key> rows = new ArrayList<>(keys(part));
    try (Watch watch = db.watch(prefix("rows/"), From.after(part.token()))) {
      Batch deletions = new Batch();
      IntStream.range(0, 5_000).forEach(i -> deletions.delete(key("rows/" + i)));
      db.batch(deletions);
      while (!part.isComplete()) {
        part = watch.next();
        assertTrue(part.isSnapshot());
        rows.addAll(keys(part));
      }
      assertEquals(5_000, rows.size());
      Revision deletion = nextChanges(watch);
      assertEquals(rows, keys(deletion));
      assertTrue(deletion.changes().stream().allMatch(Change::isDeletion));
    }
  }

  @Test
  void manySubscribersGetEveryChange() throws Exception {
    var received = new LinkedBlockingQueue<Change>();
    List<Watch> watches =
        Stream.generate(() -> db.watchAsync(prefix("fan/"), From.now()))
            .limit(200)
            .toList()
            .stream()
            .map(CompletableFuture::join)
            .toList();
    var ends =
        watches.stream()
            .map(watch -> watch.subscribe(revision -> received.addAll(revision.changes())))
            .toList();
    for (int round = 0; round < 3; round++) {
      Timestamp ts = db.put(key("fan/a"), ONE);
      for (int i = 0; i < watches.size(); i++) {
        assertEquals(ts, received.take().timestamp());
      }
    }
    watches.forEach(Watch::close);
    ends.forEach(CompletableFuture::join);
    assertTrue(received.isEmpty());
  }

  @Test
  void theShellPrintsOneHeaderAndATokenThatResumes() {
    Timestamp start = db.put(key("shell/a"), ONE);
    Timestamp put = db.put(key("shell/a"), TWO);
    Timestamp deleted = db.delete(key("shell/a"));
    List<String> csv = shell("csv", "watch shell/ after " + start + " old limit 2");
    assertEquals(
        List.of(
            "timestamp,type,key,value,old",
            put + ",put,shell/a,2,1",
            deleted + ",delete,shell/a,,2"),
        csv.stream().map(line -> line.substring(0, line.lastIndexOf(','))).toList());
    String token = csv.get(1).substring(csv.get(1).lastIndexOf(',') + 1);
    assertEquals(
        List.of(deleted + "  delete shell/a"),
        shell("table", "watch shell/ limit 1 after " + token));
  }

  @Test
  void closingEndsAWait() {
    Watch orphan;
    CompletableFuture<Void> ended;
    try (Database other = connect()) {
      Watch watch = other.watch(prefix("idle/"), From.snapshot());
      assertTrue(watch.next().isComplete());
      assertEquals(
          List.of(), watch.poll(Duration.ofMillis(1)).map(Revision::changes).orElse(List.of()));
      var reader = CompletableFuture.runAsync(() -> watch.forEach(revision -> {}));
      watch.close();
      reader.join();
      orphan = other.watch(prefix("idle/"), From.now());
      ended = orphan.subscribe(revision -> {});
    }
    assertInstanceOf(
        PermanentException.class, assertThrows(RuntimeException.class, ended::join).getCause());
    assertRefused("closed", orphan::next);
  }

  @Test
  void aBadStartIsRefusedWithItsReason() {
    KeyRange range = prefix("bad/");
    try (Watch watch = db.watch(range, From.now())) {
      WatchToken own = WatchToken.parse(watch.token());
      assertNotEquals(0, own.cluster());
      String foreign = new WatchToken(~own.cluster(), range, own.cursor(), false).format();
      assertRefused("another cluster", () -> db.watch(range, From.after(foreign)));
      assertRefused("is for the keys", () -> db.watch(KeyRange.ALL, From.after(watch.token())));
      assertRefused("damaged", () -> From.after(watch.token() + "A"));
      assertRefused("in the past", () -> db.watch(range, From.after(Timestamp.MAX)));
      assertRefused("empty", () -> db.watch(KeyRange.NONE, From.now()));
    }
  }

  private static List<String> shell(String format, String command) {
    var out = new StringWriter();
    String address = cluster.members().getFirst().address().toString();
    assertEquals(
        0,
        new CommandLine(new ShellCommand())
            .setOut(new PrintWriter(out))
            .execute("-c", address, "-o", format, "-e", command));
    return out.toString().lines().toList();
  }

  private static void assertRefused(String reason, Executable call) {
    String message = String.valueOf(assertThrows(PermanentException.class, call).getMessage());
    assertTrue(message.contains(reason), message);
  }

  private static Revision nextChanges(Watch watch) {
    return Stream.generate(watch::next)
        .filter(revision -> !revision.changes().isEmpty())
        .findFirst()
        .orElseThrow();
  }

  private static List<Key> keys(Revision revision) {
    return revision.changes().stream().map(Change::key).toList();
  }

  private static Database connect() {
    return Meridian.connect(cluster.members().getFirst().address().toString());
  }

  private static KeyRange prefix(String text) {
    return KeyRange.prefix(key(text));
  }

  private static Key key(String text) {
    return Key.utf8(text);
  }
}
