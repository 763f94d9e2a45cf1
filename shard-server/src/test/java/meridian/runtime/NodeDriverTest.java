package meridian.runtime;

import static meridian.runtime.ScriptedNode.BREAK;
import static meridian.runtime.ScriptedNode.OTHER;
import static meridian.runtime.ScriptedNode.SELF;
import static meridian.runtime.ScriptedNode.SEND;
import static meridian.runtime.ScriptedNode.SEND_AND_GO_ON;
import static meridian.runtime.ScriptedNode.SHARD;
import static meridian.runtime.ScriptedNode.WRITE_AND_FLUSH;
import static meridian.runtime.ScriptedNode.WRITE_AND_SEND;
import static meridian.runtime.ScriptedNode.WRITE_AND_SEND_AHEAD;
import static meridian.runtime.ScriptedNode.WRITE_AND_SEND_TO_SELF;
import static meridian.runtime.ScriptedNode.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import meridian.model.NodeId;
import meridian.node.ClockStamp;
import meridian.node.DiskSpaceLevel;
import meridian.node.Input;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.vertx.EventLoops;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the node driver with a [ScriptedNode] and a [GatedLog].
class NodeDriverTest {
  private static final NodeId CLIENT = new NodeId(1L << 40);
  private static final Input NONE = new Input.RoomLeft(DiskSpaceLevel.NONE);
  private static final Input SCARCE = new Input.RoomLeft(DiskSpaceLevel.SCARCE);
  private static final Input ENOUGH = new Input.RoomLeft(DiskSpaceLevel.ENOUGH);

  private final Vertx vertx = Vertx.vertx();
  private final Context loop = EventLoops.newContext(vertx);
  private final GatedLog log = new GatedLog();
  private final RecordingState state = new RecordingState();
  private final RecordingOutbox outgoing = new RecordingOutbox();
  private final ScriptedNode node = new ScriptedNode();
  private final Meters meters = new Meters();
  private final AtomicLong freeBytes = new AtomicLong(Long.MAX_VALUE);
  private final AtomicBoolean lacksFiles = new AtomicBoolean();
  private final BlockingQueue<Throwable> fatal = new LinkedBlockingQueue<>();
  private final NodeDriver driver =
      new NodeDriver(
          SELF,
          node,
          outgoing,
          loop,
          new NodeClock(),
          meters,
          new NodeDriver.Settings(5, 10, 1_000_000, 1),
          Optional.of(new Disk(log, state, freeBytes::get, lacksFiles::get, 1_000)),
          fatal::add);

  @AfterEach
  void close() throws Exception {
    log.letEnd(1_000);
    driver.close().await(10, TimeUnit.SECONDS);
    vertx.close().await(10, TimeUnit.SECONDS);
  }

  @Test
  void aSendWithoutAnythingUnsyncedLeavesAtOnce() throws InterruptedException {
    driver.start();
    deliver(SEND);
    assertEquals(SEND, outgoing.next());
  }

  @Test
  void aSendLeavesOnlyWhenTheWritesOfItsStepAreDurable() throws InterruptedException {
    driver.start();
    deliver(WRITE_AND_SEND);
    log.awaitBegun();
    letTheLoopRun();
    assertTrue(outgoing.isEmpty(), "it left while the commit was under way");

    log.letEnd(1);
    assertEquals(WRITE_AND_SEND, outgoing.next());
    assertEquals(1, log.done().size());
  }

  @Test
  void aSendOfALaterStepWithoutWritesWaitsForEarlierWrites() throws InterruptedException {
    driver.start();
    deliver(WRITE_AND_SEND);
    log.awaitBegun();
    deliver(SEND);
    letTheLoopRun();
    assertTrue(outgoing.isEmpty(), "it left before what it may depend on was durable");

    log.letEnd(1);
    assertEquals(WRITE_AND_SEND, outgoing.next());
    assertEquals(SEND, outgoing.next());
  }

  @Test
  void aSendDoesNotLeaveWithAnEarlierCommit() throws InterruptedException {
    driver.start();
    deliver(WRITE_AND_SEND);
    log.awaitBegun();
    deliver(WRITE_AND_SEND + 1);
    log.letEnd(1);
    assertEquals(WRITE_AND_SEND, outgoing.next());
    log.awaitBegun();
    letTheLoopRun();
    assertTrue(outgoing.isEmpty(), "it left with the commit before its own");

    log.letEnd(1);
    assertEquals(WRITE_AND_SEND + 1, outgoing.next());
  }

  @Test
  void whatIsSentAheadDoesNotWait() throws InterruptedException {
    driver.start();
    deliver(WRITE_AND_SEND_AHEAD);
    assertEquals(WRITE_AND_SEND_AHEAD, outgoing.next());
    assertEquals(0, log.done().size());
  }

  @Test
  void steppingGoesOnDuringACommitAndAllThatGathersIsOneCommit() throws InterruptedException {
    driver.start();
    deliver(WRITE_AND_SEND);
    log.awaitBegun();
    for (int i = 1; i <= 5; i++) {
      deliver(WRITE_AND_SEND + i);
      letTheLoopRun();
    }
    assertEquals(6, node.steps());
    assertEquals(0, log.done().size());

    log.letEnd(2);
    for (int i = 0; i <= 5; i++) {
      assertEquals(WRITE_AND_SEND + i, outgoing.next());
    }
    assertEquals(List.of(1, 5), log.done().stream().map(List::size).toList());
    assertEquals(2, meters.snapshot().get(Meter.SYNCS));
    assertEquals(6, meters.snapshot().get(Meter.LOG_WRITES));
  }

  @Test
  void aSendToOneselfComesBackAfterTheCommit() throws InterruptedException {
    driver.start();
    deliver(WRITE_AND_SEND_TO_SELF);
    log.awaitBegun();
    letTheLoopRun();
    assertEquals(1, node.steps());

    log.letEnd(1);
    assertEquals(SEND, outgoing.next()); // requested by the message to itself
    assertEquals(2, node.steps());
  }

  @Test
  void whatAMessageToOneselfBringsOnLeavesInTheSameFrame() throws InterruptedException {
    driver.start();

    deliver(SEND_AND_GO_ON);

    assertEquals(List.of(SEND_AND_GO_ON, SEND), outgoing.frames.poll(10, TimeUnit.SECONDS));
  }

  @Test
  void aNodeThatGoesOnTalkingToItselfHoldsNoFrameBack() throws InterruptedException {
    driver.start();

    deliver(-100);

    assertEquals(List.of(-100L, -99L), outgoing.frames.poll(10, TimeUnit.SECONDS));
  }

  @Test
  void aFlushWaitsForTheLogAndIsReportedBack() throws InterruptedException {
    driver.start();
    deliver(WRITE_AND_FLUSH);
    log.awaitBegun();
    letTheLoopRun();
    assertTrue(state.flushed.isEmpty(), "the state ran ahead of the log");

    log.letEnd(1);
    assertEquals(new Input.Flushed(SHARD, 0), node.awaitNews());
    assertEquals(1, state.flushed.size());
  }

  @Test
  void afterAFailedCommitNothingIsSentAnyMore() throws InterruptedException {
    driver.start();
    deliver(WRITE_AND_SEND);
    log.awaitBegun();
    var dead = new UncheckedIOException(new IOException("the disk is gone"));
    log.failWith(dead);
    log.letEnd(1);

    assertSame(dead, fatal.poll(10, TimeUnit.SECONDS));
    deliver(SEND);
    deliver(WRITE_AND_SEND_AHEAD);
    letTheLoopRun();
    assertTrue(outgoing.isEmpty());
    assertEquals(1, node.steps());
  }

  @Test
  void aStepThatThrowsStopsTheNodeForGood() throws InterruptedException {
    driver.start();
    deliver(WRITE_AND_SEND);
    log.awaitBegun();
    deliver(WRITE_AND_SEND + 1);
    deliver(BREAK);
    assertNotNull(fatal.poll(10, TimeUnit.SECONDS));

    log.letEnd(1);
    log.awaitBegun(); // the first commit has been reported by now
    deliver(SEND);
    letTheLoopRun();
    assertTrue(outgoing.isEmpty(), "it spoke after it was found wrong about itself");
    assertTrue(fatal.isEmpty(), "reported twice");
  }

  @Test
  void withoutSpaceTheBatchIsKeptAndTheNodeIsToldUntilThereIsSome() throws InterruptedException {
    driver.start();
    log.failWith(new LogStore.NoSpace("full"));
    log.letEnd(2);
    deliver(WRITE_AND_SEND);
    List<LogWrite> batch = log.awaitBegun();
    assertEquals(NONE, node.awaitNews());
    assertEquals(batch, log.awaitBegun());
    assertEquals(batch, log.awaitBegun());
    letTheLoopRun();
    assertTrue(outgoing.isEmpty());

    log.recover();
    log.letEnd(1);
    assertEquals(WRITE_AND_SEND, outgoing.next());
    assertEquals(ENOUGH, node.awaitNewsBut(NONE));
    assertEquals(List.of(batch), log.done());
    assertTrue(fatal.isEmpty());
  }

  @Test
  void aWriteThatLacksSpaceAlthoughBytesAreFreePointsToInodes() throws InterruptedException {
    freeBytes.set(900 << 20);
    driver.start();
    log.failWith(new LogStore.NoSpace("full"));
    log.letEnd(1);
    deliver(WRITE_AND_SEND);
    while (driver.diskStatus().orElseThrow().freeBytes() == 0) {
      assertEquals(NONE, node.awaitNews());
    }
    assertEquals(NONE, node.awaitNews());
    String trouble = driver.diskStatus().orElseThrow().trouble();
    assertTrue(trouble.contains("900 MiB are free: check its inodes"), trouble);
    log.recover();
  }

  @Test
  void spareFilesAreLeftForDeletions() throws InterruptedException {
    var last = new Input.RoomLeft(DiskSpaceLevel.LAST);
    lacksFiles.set(true);
    driver.start();
    assertEquals(last, node.awaitNews());
    String trouble = driver.diskStatus().orElseThrow().trouble();
    assertTrue(trouble.contains("check its inodes"), trouble);
    lacksFiles.set(false);
    assertEquals(ENOUGH, node.awaitNewsBut(last));
  }

  @Test
  void aFlushWithoutSpaceIsTriedAgain() throws InterruptedException {
    state.refusals.set(3);
    driver.start();
    log.letEnd(1);
    deliver(WRITE_AND_FLUSH);
    Input last = new Input.RoomLeft(DiskSpaceLevel.LAST);
    assertEquals(last, node.awaitNews());
    var news = List.of(node.awaitNewsBut(last), node.awaitNewsBut(last));
    assertTrue(news.contains(new Input.Flushed(SHARD, 0)), news::toString);
    assertTrue(news.contains(ENOUGH), news::toString);
  }

  @Test
  void theNodeIsToldThatTheDiskIsFullWhileThereIsStillHeadroom() throws InterruptedException {
    freeBytes.set(999);
    driver.start();
    assertEquals(SCARCE, node.awaitNews());
    freeBytes.set(1_250);
    assertEquals(ENOUGH, node.awaitNewsBut(SCARCE));
  }

  /// A sync hangs, although the disk has space and reports no error.
  @Test
  void theNodeIsToldThatTheDiskDoesNotAnswer() throws InterruptedException {
    driver.start();
    deliver(WRITE_AND_SEND);
    log.awaitBegun();
    assertEquals(new Input.RoomLeft(DiskSpaceLevel.SILENT), node.awaitNews());
    log.letEnd(1);
    assertEquals(ENOUGH, node.awaitNewsBut(new Input.RoomLeft(DiskSpaceLevel.SILENT)));
  }

  /// The node may have missed the first notification during its delayed start.
  @Test
  void theNodeIsToldAgainWhileTheDiskIsFull() throws InterruptedException {
    freeBytes.set(999);
    driver.start();
    assertEquals(SCARCE, node.awaitNews());
    assertEquals(SCARCE, node.awaitNews());
  }

  @Test
  void aFullInboxDropsWhatNodesSayAndHoldsUpClients() throws InterruptedException {
    List<Boolean> crowded = new ArrayList<>();
    driver.start();
    driver.pause();
    onLoop(() -> driver.onBackpressure(crowded::add));
    onLoop(
        () -> {
          for (int i = 0; i < 1_000; i++) {
            driver.deliverFromNode(OTHER, ClockStamp.NONE, message(SEND + i), 10);
          }
          driver.deliverFromClient(CLIENT, message(SEND + 999), 10);
        });
    assertEquals(List.of(true), crowded);
    long dropped = meters.snapshot().get(Meter.DROPPED_INBOX_FULL);
    assertEquals(989, dropped, "of 1000");

    driver.resume();
    long last = 0;
    for (int i = 0; i < 1_000 - dropped + 1; i++) {
      last = outgoing.next();
    }
    assertEquals(SEND + 999, last, "the client's message was not dropped");
    letTheLoopRun();
    assertEquals(List.of(true, false), crowded);
  }

  @Test
  void whileTheLogIsFarBehindNothingIsStepped() throws InterruptedException {
    driver.start();
    deliver(WRITE_AND_SEND);
    log.awaitBegun();
    node.writesEach = 30_000;
    deliver(WRITE_AND_SEND + 1);
    deliver(WRITE_AND_SEND + 2);
    letTheLoopRun();
    assertEquals(2, node.steps(), "effects pile up");

    log.letEnd(3);
    for (int i = 0; i <= 2; i++) {
      assertEquals(WRITE_AND_SEND + i, outgoing.next());
    }
  }

  @Test
  void theNodeHearsOfTimePassing() throws InterruptedException {
    driver.start();
    node.ticked.take();
    node.ticked.take();
    assertFalse(node.broken);
  }

  /// If the tick came first, a node that was descheduled for a while would consider its peers
  /// silent.
  @Test
  void whatHasArrivedIsHeardBeforeTheTimeThatHasPassed() throws Exception {
    driver.start();
    node.ticked.take();
    driver.pause();
    onLoop(() -> {}); // from here on it is paused
    vertx.timer(20, TimeUnit.MILLISECONDS).await(10, TimeUnit.SECONDS); // a tick becomes due
    node.ticked.clear();
    int steps = node.steps();
    for (int i = 0; i < 3; i++) {
      deliver(SEND + i);
    }
    driver.resume();
    node.ticked.take();
    assertEquals(steps + 3, node.stepsAtTick, "it was told that time had passed first");
  }

  private void deliver(long ask) throws InterruptedException {
    onLoop(() -> driver.deliverFromNode(OTHER, ClockStamp.NONE, message(ask), 10));
  }

  /// Waits until the event loop has run its queued tasks and their follow-up tasks.
  private void letTheLoopRun() throws InterruptedException {
    for (int i = 0; i < 5; i++) {
      onLoop(() -> {});
    }
  }

  private void onLoop(Runnable action) throws InterruptedException {
    var done = new CompletableFuture<Void>();
    loop.runOnContext(
        go -> {
          action.run();
          done.complete(null);
        });
    try {
      done.get(10, TimeUnit.SECONDS);
    } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aNodeGetsTheTurnsThatItRequestsWithoutTicks() throws InterruptedException {
    node.tickIntervalMicrosMax = TimeUnit.HOURS.toMicros(1);
    node.wakeUps.set(20);
    driver.start();
    assertTrue(node.lastWakeUp.await(10, TimeUnit.SECONDS));
  }

  @Test
  void anIdleNodeGetsFrequentTicksAgainAfterAnInput() throws InterruptedException {
    node.tickIntervalMicrosMax = TimeUnit.HOURS.toMicros(1);
    driver.start();
    assertNotNull(node.ticked.poll(10, TimeUnit.SECONDS));
    letTheLoopRun();
    node.ticked.clear();
    assertNull(node.ticked.poll(50, TimeUnit.MILLISECONDS));
    node.tickIntervalMicrosMax = 0;
    deliver(SEND);
    assertNotNull(node.ticked.poll(10, TimeUnit.SECONDS));
  }
}
