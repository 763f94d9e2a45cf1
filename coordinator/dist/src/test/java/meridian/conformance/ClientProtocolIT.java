package meridian.conformance;

import static meridian.conformance.Driver.assertFails;
import static meridian.conformance.ScriptedGateway.DISCONNECT;
import static meridian.conformance.ScriptedGateway.failure;
import static meridian.conformance.ScriptedGateway.response;
import static meridian.conformance.ScriptedGateway.success;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.conformance.Driver.Failed;
import meridian.conformance.Driver.Handle;
import meridian.launch.ChildProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Checks how the clients treat responses that a real cluster produces only rarely.
@Timeout(900)
class ClientProtocolIT {
  private static final String LONG_LEASE =
      "'lease':'l','validMillis':'900000','renewAfterMillis':'50'";

  private interface Script {
    void run(Driver driver, ScriptedGateway gateway, Handle db) throws Exception;
  }

  private static void each(Script script) {
    Driver.each(
        driver -> {
          try (var gateway = new ScriptedGateway()) {
            script.run(driver, gateway, driver.connect(gateway.addresses()));
          }
        });
  }

  @Test
  void aWriteInDoubtIsRepeatedWithItsIdAndItsFirstEpoch() {
    each(
        (_, gateway, db) -> {
          gateway.on("add", DISCONNECT);
          Handle add = db.begin("add", "key", "k", "number", "1");
          Tasks.await("a repeat", () -> gateway.values("add", "firstEpoch").contains("first"));
          Set<String> id = gateway.values("add", "requestId");
          gateway.on("put", success("'epoch':'second'"));
          db.put("k", "v");
          gateway.on(
              "add",
              response(502, "<html>\n"),
              response(200, "{}\n"),
              response(200, "{'session':'s1','value':'1"),
              success("'value':'7'"));
          assertEquals("7", add.result().asString());
          assertEquals(1, id.size());
          assertEquals(id, gateway.values("add", "requestId"));
          assertEquals(Set.of("first"), gateway.values("add", "firstEpoch"));
          assertEquals(Set.of("s1"), gateway.values("add", "session"));

          gateway.on("delete", DISCONNECT, success("'version':'1'"));
          db.call("delete", "key", "k");
          assertTrue(gateway.values("delete", "firstEpoch").contains("second"));
        });
  }

  @Test
  void allCopiesOfAPutNameTheSameRecentVersion() {
    each(
        (_, gateway, db) -> {
          gateway.on("delete", success("'version':'5'"));
          db.call("delete", "key", "k");
          gateway.on("put", DISCONNECT);
          Handle put = db.begin("put", "key", "k", "value", "v");
          Tasks.await("a repeat", () -> gateway.values("put", "firstEpoch").contains("first"));
          gateway.on("add", success("'value':'1','version':'6'"));
          db.call("add", "key", "k", "number", "1");
          gateway.on("put", DISCONNECT, success("'version':'7'"));
          put.result();
          assertEquals(Set.of("5"), gateway.values("put", "recentVersion"));
          assertFalse(gateway.requests("add").getFirst().body().has("recentVersion"));
        });
  }

  @Test
  void onlyATransactionAsksForSeenTokens() {
    each(
        (_, gateway, db) -> {
          gateway.on("get", success("'rows':[],'found':[false],'seen':[]"));
          db.get("k");
          assertTrue(gateway.requests("get").getLast().body().has("omitSeen"));
          db.transact(tx -> tx.get("k"));
          assertFalse(gateway.requests("get").getLast().body().has("omitSeen"));
        });
  }

  @Test
  void onlyAStoredFailureEndsTheDoubt() {
    each(
        (_, gateway, db) -> {
          for (var refusal :
              List.of(
                  failure("PERMISSION_DENIED", "'retry':'never'"),
                  failure("CONDITION_FAILED", "'retry':'restart'"),
                  failure("OUTCOME_UNKNOWN", "'retry':'never','epoch':'second'"))) {
            gateway.on("commit", DISCONNECT, failure("UNAVAILABLE", "'retry':'resend'"), refusal);
            var runs = new AtomicInteger();
            assertFails("UNKNOWN", () -> db.transact(tx -> tx.add("k", runs.incrementAndGet())));
            assertEquals(1, runs.get());
          }
          gateway.on(
              "commit", DISCONNECT, failure("LOCK_LOST", "'retry':'never','outcome':'aborted'"));
          assertFails("LOCK_LOST", () -> db.transact(tx -> tx.put("k", "v")));
          assertTrue(gateway.values("commit", "firstEpoch").contains("second"));
        });
  }

  @Test
  void aTimeoutIsAnUnknownOutcomeOnlyForAWrite() {
    each(
        (driver, gateway, _) ->
            Tasks.await(
                "a write that is sent within its timeout",
                () -> {
                  try {
                    Handle db = driver.connect(gateway.addresses(), "timeout", 1);
                    Handle put = db.begin("put", "key", "k", "value", "v");
                    assertFails("UNAVAILABLE", () -> db.get("k"));
                    throw assertThrows(Failed.class, put::result);
                  } catch (Failed failed) {
                    assertTrue(
                        failed.reason.equals("UNKNOWN") || gateway.requests("put").isEmpty(),
                        failed::getMessage);
                    return failed.reason.equals("UNKNOWN");
                  }
                }));
  }

  @Test
  void aWatchResumesAfterItsLastWholeLineAndLeavesASilentGateway() {
    String line =
        "{'token':'t%1$s','version':'%1$s','snapshot':false,'partial':false,'changes':[]}\n";
    each(
        (_, gateway, db) -> {
          gateway.on(
              "watch",
              request -> {
                switch (request.field("after")) {
                  case "" -> response(200, "{'token':'t0'}\n").to(request);
                  case "t0" -> response(200, line.formatted(1) + "{'token':'t9'").to(request);
                  case "t1" ->
                      request.stream(200, line.formatted(2) + "{'token':'t2','heartbeat':true}\n");
                  default -> failure("SNAPSHOT_TOO_OLD", "'retry':'restart'").to(request);
                }
              });
          Handle watch = db.open("watch", "key", "k");
          assertEquals("1", watch.call("nextRevision").path("version").asString());
          assertEquals("2", watch.call("nextRevision").path("version").asString());
          assertFails("SNAPSHOT_TOO_OLD", () -> watch.call("nextRevision"));
          assertEquals(Set.of("", "t0", "t1", "t2"), gateway.values("watch", "after"));
          assertEquals(
              2,
              gateway.requests("watch").stream()
                  .map(ScriptedGateway.Request::port)
                  .distinct()
                  .count());
        });
  }

  @Test
  void aLeaseCountsFromItsRequestAndEndsWithoutAResponse() {
    var grant = success("'lease':'l','validMillis':'500','renewAfterMillis':'100'");
    each(
        (_, gateway, db) -> {
          gateway.on("grant", grant);
          Handle lease = db.open("lease", "ttl", 2);
          lease.call("awaitLost");
          assertFalse(lease.isHeld());

          gateway.on("keepalive", success(LONG_LEASE));
          gateway.on(
              "grant",
              request -> {
                Thread.sleep(600);
                grant.to(request);
              });
          assertFalse(db.open("lease", "ttl", 2).isHeld());

          gateway.on("grant", grant);
          Tasks.await(
              "a renewal that extends a lease",
              () -> {
                Handle renewed = db.open("lease", "ttl", 2);
                Thread.sleep(600);
                return renewed.isHeld();
              });
        });
  }

  @Test
  void aLockKeepsItsClaimAndLearnsOfItsLossFromARenewal() {
    each(
        (_, gateway, db) -> {
          gateway.on("grant", success(LONG_LEASE));
          gateway.on("keepalive", success(LONG_LEASE));
          gateway.on(
              "campaign",
              DISCONNECT,
              success("'acquired':false"),
              success("'acquired':true,'token':'9007199254740993'"));
          Handle lock = db.open("campaign", "key", "k", "value", "v", "ttl", 1000);
          assertEquals("9007199254740993", lock.call("token").asString());
          assertEquals(1, gateway.values("campaign", "claim").size());
          assertTrue(lock.isHeld());
          gateway.on(
              "keepalive",
              request -> {
                boolean namesLock =
                    request.body().at("/locks/0/token").asString().equals("9007199254740993");
                (namesLock ? failure("LOCK_LOST", "'retry':'never'") : success(LONG_LEASE))
                    .to(request);
              });
          lock.call("awaitLost");
          assertFalse(lock.isHeld());
        });
  }

  @Test
  void unsafeAddressesAreRefused() {
    each(
        (driver, gateway, _) -> {
          String local = gateway.addresses().split(",", -1)[0];
          // This address leads to the scripted gateway too, but is not a loopback address.
          String other = local.replace("127.0.0.1", "0.0.0.0");
          for (String address :
              List.of(
                  "",
                  "http://" + other,
                  "meridian://" + local,
                  "ada:secret@" + local,
                  local + "/v1")) {
            assertFails("INVALID_ARGUMENT", () -> driver.connect(address));
          }
          assertFails("INVALID_ARGUMENT", () -> driver.connect(local, "user", "ada"));
          // The client insists on TLS, which the scripted gateway lacks.
          assertFails("UNAVAILABLE", () -> driver.connect(other, "timeout", 1));
        });
  }

  @Test
  void aMissingAwaitDoesNotCommitHalfOfATransaction() throws Exception {
    try (var gateway = new ScriptedGateway()) {
      gateway.on("commit", success("'version':'1'"));
      run(
          Language.TYPESCRIPT,
          "main.mjs",
          gateway,
          """
    import assert from "node:assert";
    import { Client } from "meridian-client";
    const db = await Client.connect(process.env.GATEWAYS);
    await assert.rejects(db.transact((tx) => {
      tx.add("alice", -1);
      tx.getNumber("bob").then((balance) => tx.put("bob", balance + 1n), () => {});
    }), /await them all/);
    await db.close();
    """);
      assertEquals(List.of(), gateway.requests("commit"));
    }
  }

  @Test
  void goroutinesLoseNoWritesAndCannotOutliveTheirTransaction() throws Exception {
    try (var gateway = new ScriptedGateway()) {
      announceReads(gateway);
      run(
          Language.GO,
          "main.go",
          gateway,
          """
    package main
    import ("context"; "fmt"; "os"; "strings"; "meridian.dev/meridian")
    func main() {
      ctx := context.Background()
      db, err := meridian.Connect(ctx, os.Getenv("GATEWAYS"), meridian.Config{})
      if err != nil { panic(err) }
      err = db.Transact(ctx, func(tx *meridian.Tx) error {
        done := make(chan bool)
        for i := 0; i < 8; i++ {
          go func() { for j := 0; j < 2000; j++ { tx.Add("k", 1) }; done <- true }()
        }
        for i := 0; i < 8; i++ { <-done }
        return nil
      })
      if err != nil { panic(err) }
      err = db.Transact(ctx, func(tx *meridian.Tx) error {
        tx.Add("alice", -1)
        go tx.Get(ctx, "bob")
        _, err := db.Leader(ctx, "k")
        return err
      })
      if !strings.Contains(fmt.Sprint(err), "wait for them all") { panic(fmt.Sprint(err)) }
    }
    """);
      assertEquals(1, gateway.values("commit", "requestId").size());
      assertEquals(16_000, gateway.requests("commit").getFirst().body().path("writes").size());
    }
  }

  @Test
  void pythonRefusesWritesThatItWouldLoseOrMisread() throws Exception {
    try (var gateway = new ScriptedGateway()) {
      announceReads(gateway);
      run(
          Language.PYTHON,
          "main.py",
          gateway,
          """
    import ctypes, os, threading, unittest
    import meridian_client as meridian
    db = meridian.Client(os.environ["GATEWAYS"])
    fails = unittest.TestCase().assertRaisesRegex
    def transfer(tx):
        tx.add("alice", -1)
        fails(TypeError, "convert it", tx.put, "k", ctypes.c_int64(1))
        if os.fork() == 0:
            fails(meridian.MeridianError, "its process", tx.add, "bob", 1)
            os._exit(0)
        assert os.wait()[1] == 0
        threading.Thread(target=tx.get, args=["bob"], daemon=True).start()
        db.leader("k")
    fails(meridian.MeridianError, "wait for them all", db.transact, transfer)
    """);
      assertEquals(List.of(), gateway.requests("commit"));
    }
  }

  /// Leaves `get` unanswered, and answers `leader` once a `get` has arrived.
  private static void announceReads(ScriptedGateway gateway) {
    var reading = new CountDownLatch(1);
    gateway.on("commit", success("'version':'1'"));
    gateway.on("get", _ -> reading.countDown());
    gateway.on(
        "leader",
        request -> {
          reading.await();
          success("'epoch':'first'").to(request);
        });
  }

  @Test
  void aForkedChildResumesAWatchOnItsOwnConnection() throws Exception {
    try (var gateway = new ScriptedGateway()) {
      gateway.on(
          "watch",
          request ->
              request.stream(
                  200,
                  "{'token':'t0'}\n"
                      + "{'token':'t1','version':'%s','snapshot':false,'partial':false,'changes':[]}\n"
                          .formatted(request.field("after").isEmpty() ? 1 : 2)));
      run(
          Language.PYTHON,
          "main.py",
          gateway,
          """
    import meridian_client as meridian, os
    watch = meridian.Client(os.environ["GATEWAYS"]).watch("k")
    if os.fork() == 0:
        os._exit(next(watch).version != 2)
    assert os.wait()[1] == 0 and next(watch).version == 1
    """);
      assertEquals(Set.of("", "t0"), gateway.values("watch", "after"));
    }
  }

  @Test
  void aForkedChildNeitherHoldsNorEndsALease() throws Exception {
    try (var gateway = new ScriptedGateway()) {
      List.of("grant", "keepalive", "revoke")
          .forEach(call -> gateway.on(call, success(LONG_LEASE)));
      run(
          Language.PYTHON,
          "main.py",
          gateway,
          """
    import meridian_client as meridian, os
    db = meridian.Client(os.environ["GATEWAYS"])
    lease = db.lease()
    if os.fork() == 0:
        held = lease.held
        db.close()
        os._exit(held)
    assert os.wait()[1] == 0 and lease.held
    """);
      assertEquals(List.of(), gateway.requests("revoke"));
    }
  }

  @Test
  void anAbandonedWatchClosesItsConnection() throws Exception {
    try (var gateway = new ScriptedGateway()) {
      gateway.on("watch", request -> request.stream(200, "{'token':'t0'}\n"));
      run(
          Language.PYTHON,
          "main.py",
          gateway,
          """
    import gc, os
    import meridian_client as meridian
    db = meridian.Client(os.environ["GATEWAYS"])
    before = len(os.listdir("/dev/fd"))
    for _ in range(10):
        db.watch("k")
    gc.collect()
    assert len(os.listdir("/dev/fd")) <= before
    """);
    }
  }

  /// Runs a program that must succeed, for behavior that only one language has.
  private static void run(Language language, String file, ScriptedGateway gateway, String code)
      throws Exception {
    Installation installation =
        Installation.all().stream()
            .filter(one -> one.language() == language)
            .findFirst()
            .orElseThrow();
    Path folder = Files.createTempDirectory(installation.folder(), "program");
    Files.writeString(folder.resolve(file), code);
    ProcessBuilder command = installation.buildAndRun(folder.getFileName().toString());
    command.environment().put("GATEWAYS", gateway.addresses());
    try (var child = ChildProcess.start(command, folder.resolve("log"))) {
      assertEquals(0, child.process().waitFor(), child::logTail);
    }
  }
}
