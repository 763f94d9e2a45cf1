package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.Election;
import meridian.client.From;
import meridian.client.Lease;
import meridian.client.Lock;
import meridian.client.Meridian;
import meridian.client.OpenTransaction;
import meridian.client.PermanentException;
import meridian.client.RetriableException;
import meridian.client.Watch;
import meridian.config.ClusterFile;
import meridian.model.Change;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.paxos.FastPathSettings;
import meridian.program.Program;
import meridian.program.Syntax;
import meridian.runtime.Cluster;
import meridian.shell.ShellCommand;
import meridian.txn.Entry;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Expiry, leases and locks on a real server.
@Timeout(60)
class ExpiryAndLeasesTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final Value ONE = Value.number(1);

  private static DevCluster cluster;
  private static String address;
  private static Database db;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    var member = new Cluster.Member(new NodeId(1), new RegionId("oregon"), "127.0.0.1", 0);
    cluster =
        DevCluster.start(
            new DevPlan(
                ClusterFile.create("expiry", List.of(member), 2, 1),
                folder,
                Optional.empty(),
                FastPathSettings.OFF),
            Throwable::printStackTrace);
    assertEquals(List.of(), cluster.awaitLeaders(30_000));
    address = cluster.members().getFirst().address().toString();
    db = Meridian.connect(address);
  }

  @AfterAll
  static void stop() {
    db.close();
    cluster.close();
  }

  private static Change nextChange(KeyRange keys, Timestamp after) {
    try (Watch watch = db.watch(keys, From.after(after))) {
      return Stream.generate(watch::next)
          .flatMap(next -> next.changes().stream())
          .findFirst()
          .orElseThrow();
    }
  }

  private static void refused(String words, Executable action) {
    String message = String.valueOf(assertThrows(PermanentException.class, action).getMessage());
    assertTrue(message.contains(words), message);
  }

  @Test
  void aWatcherSeesTheExpiryAsADeletion() {
    Key key = Key.utf8("session");
    Timestamp written = db.put(key, ONE, Duration.ofMillis(100));
    Change change = nextChange(KeyRange.point(key), written);
    assertEquals(Optional.empty(), change.value());
    assertFalse(change.timestamp().isBefore(written.plusMillis(100)));
  }

  @Test
  void additionsKeepADeadlineAndAPutRemovesIt() {
    Key key = Key.utf8("rate");
    Program program =
        Program.parse("add \"rate\" 1; if get \"rate\" = 1 { expire \"rate\" in 5m }");
    assertEquals(program, Program.parse(program.toString()));
    Timestamp first = db.execute(program).commitTimestamp().orElseThrow();
    db.execute(program);
    db.transaction(tx -> tx.add(key, 1));
    assertEquals(4, db.add(key, 1));
    assertEquals(
        Optional.of(new Lifetime.Deadline(first.plusMillis(LONG.toMillis()))), db.lifetime(key));
    assertTrue(db.compareAndSet(key, Optional.of(Value.number(4)), ONE));
    assertEquals(Optional.of(Lifetime.none()), db.lifetime(key));
    assertTrue(db.batch(new Batch().require(key, Optional.of(ONE)).put(key, ONE, LONG)));
    assertTrue(db.lifetime(key).flatMap(Lifetime::deadline).isPresent());
  }

  @Test
  void durationsOutOfRangeAndWeakLevelsAreRefused() {
    Key key = Key.utf8("refused");
    for (Duration ttl :
        List.of(Duration.ZERO, Duration.ofNanos(-1), Duration.ofSeconds(Long.MAX_VALUE))) {
      refused("1 ms to 10 years", () -> db.put(key, ONE, ttl));
      refused("1 ms to 10 years", () -> db.execute(Program.of(Syntax.expire(key, ttl))));
      refused("2 s to 10 years", () -> db.leases().grant(ttl));
    }
    refused(
        "use serializable",
        () ->
            db.at(Isolation.SNAPSHOT)
                .transact(
                    tx -> {
                      tx.requireLock(key, 1);
                    }));
  }

  @Test
  void aRevokedLeaseTakesAllItsKeysButNoneThatWasOverwritten() {
    Lease lease = db.leases().grant(LONG);
    db.transact(
        tx -> {
          IntStream.range(0, 1_100).forEach(i -> tx.put(Key.tuple("many", i), ONE, lease));
        });
    Key kept = Key.tuple("many", 7);
    db.put(kept, ONE);
    lease.close();
    assertEquals(List.of(kept), db.scan(KeyRange.tuple("many")).stream().map(Entry::key).toList());
    assertFalse(lease.isAlive());
    refused("was revoked", () -> db.put(kept, ONE, lease));
  }

  @Test
  void theLockOfADeadHolderPassesOnAndFencesItsWrites() {
    Key key = Key.utf8("lock");
    Lock stale;
    try (Database dead = Meridian.connect(address)) {
      stale = dead.lock(key, dead.leases().grant(Duration.ofSeconds(2)));
    }
    try (Lease lease = db.leases().grant(LONG);
        Lock lock = db.lock(key, lease);
        OpenTransaction paused = db.begin()) {
      assertTrue(lock.token() > stale.token());
      refused(
          "is not held",
          () ->
              db.transact(
                  tx -> {
                    tx.require(stale);
                  }));
      paused.require(lock);
      paused.put(Key.utf8("fenced"), ONE);
      db.leases().revoke(lease.id());
      assertThrows(RetriableException.class, paused::commit);
    }
  }

  @Test
  void candidatesLeadInTheOrderOfTheirCampaigns() {
    Key key = Key.utf8("leader");
    Election election = db.election(key);
    try (Lease lease = db.leases().grant(LONG)) {
      Lock leader = election.campaign(Value.number(0), lease);
      assertEquals(Optional.empty(), db.tryLock(key, lease, Duration.ofMillis(20)));
      List<CompletableFuture<Lock>> waiting = new ArrayList<>();
      Timestamp queued = db.seen();
      for (Value name : List.of(ONE, Value.number(2))) {
        waiting.add(
            CompletableFuture.supplyAsync(
                () -> election.campaign(name, lease), Thread::startVirtualThread));
        queued = nextChange(KeyRange.prefix(key), queued).timestamp();
      }
      for (int i = 0; i < waiting.size(); i++) {
        assertEquals(Optional.of(Value.number(i)), election.leader());
        leader.close();
        leader = waiting.get(i).join();
      }
      leader.close();
      assertEquals(List.of(), db.scan(KeyRange.prefix(key)).list());
    }
  }

  @Test
  void aShellHoldsItsLeasesAndLocksUntilItEnds() {
    var said = new StringWriter();
    int code =
        new CommandLine(new ShellCommand())
            .setOut(new PrintWriter(said))
            .setErr(new PrintWriter(said))
            .execute(
                "-c",
                address,
                "-e",
                "put sh/a 1 expires 2h; ttl sh/a; lease grant 1m; lease show; put sh/b 1 lease; ttl sh/b;"
                    + " lock sh/l; begin; require sh/l; put sh/c 1; commit; unlock sh/l; lock sh/l wait 1s");
    assertEquals(0, code, said::toString);
    assertTrue(
        said.toString().matches("(?s).*expires in 7[0-9]{6} ms.*expires with lease.*"),
        said::toString);
    assertEquals(
        List.of("sh/a", "sh/c"),
        db.scan(KeyRange.prefix(Key.utf8("sh/"))).stream().map(row -> row.key().toUtf8()).toList());
  }

  @Test
  void oneReaperPassEndsManyLeasesAndALargeOne() {
    List<Lease> leases;
    try (Database dead = Meridian.connect(address)) {
      leases = Stream.generate(() -> dead.leases().grant(LONG)).limit(20).toList();
    }
    Timestamp granted = db.put(Key.utf8("granted"), ONE, LONG);
    db.withReservedKeys()
        .transact(
            tx -> {
              IntStream.range(0, 1_100)
                  .forEach(i -> tx.put(Key.tuple("reaped", i), ONE, leases.get(Math.min(i, 19))));
              leases.forEach(lease -> tx.delete(LeaseSpace.keepAlive(lease.id())));
            });
    // The reaper reads applied state, so first confirm that the lease has expired.
    assertEquals(Optional.empty(), db.leases().deadline(leases.getFirst().id()));
    db.leases().reap(KeyRange.ALL);
    try (Watch watch = db.watch(KeyRange.tuple("reaped"), From.after(granted))) {
      long deleted = 0;
      while (deleted < 1_100) {
        deleted += watch.next().changes().stream().filter(one -> one.value().isEmpty()).count();
      }
    }
    assertEquals(List.of(), db.scan(KeyRange.tuple("reaped")).list());
  }

  @Test
  void aFailedRequirementPreventsTheCommitEvenIfItIsCaught() {
    Key key = Key.utf8("unfenced");
    try (OpenTransaction tx = db.begin()) {
      tx.put(key, ONE);
      refused("is not held", () -> tx.requireLock(Key.utf8("free"), 1));
      refused("is not held", tx::commit);
    }
    assertEquals(Optional.empty(), db.get(key));
  }
}
