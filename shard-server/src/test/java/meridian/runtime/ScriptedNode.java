package meridian.runtime;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.commit.CoordinatorMessage.PromisedTo;
import meridian.commit.ParticipantMessage.MapRequest;
import meridian.entry.Ballot;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.ClockStamp;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.storage.LogWrite;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;

/// A node that interprets the number in each message as a command.
final class ScriptedNode implements Node {
  static final NodeId SELF = new NodeId(1);
  static final NodeId OTHER = new NodeId(2);
  static final ShardId SHARD = new ShardId(3);

  // The message numbers that select the node's actions.
  static final long SEND = 1_000;
  static final long WRITE_AND_SEND = 2_000;
  static final long WRITE_AND_SEND_AHEAD = 3_000;
  static final long WRITE_AND_SEND_TO_SELF = 4_000;
  static final long WRITE_AND_FLUSH = 5_000;
  static final long BREAK = 6_000;

  /// Sends a message, and then sends `SEND` to the node itself. A lower number sends itself the
  /// next higher one.
  static final long SEND_AND_GO_ON = -1;

  final BlockingQueue<Input> news = new LinkedBlockingQueue<>();
  final BlockingQueue<Input> ticked = new LinkedBlockingQueue<>(2);
  volatile int writesEach = 1;
  volatile boolean broken;
  volatile long tickIntervalMicrosMax;

  /// How many further turns the node requests.
  final AtomicInteger wakeUps = new AtomicInteger();

  final CountDownLatch lastWakeUp = new CountDownLatch(1);

  volatile int stepsAtTick;
  private volatile int steps;

  static Message message(long number) {
    return new PromisedTo(SHARD, number, Ballot.ZERO);
  }

  int steps() {
    return steps;
  }

  Input awaitNews() throws InterruptedException {
    Input next = news.poll(10, TimeUnit.SECONDS);
    assertNotNull(next, "the node was not told");
    return next;
  }

  /// Waits for the next input that differs from `known`.
  Input awaitNewsBut(Input known) throws InterruptedException {
    Input next = awaitNews();
    while (next.equals(known)) {
      next = awaitNews();
    }
    return next;
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
  public void step(Input input, Now now, Effects out) {
    switch (input) {
      case Input.Deliver(NodeId from, ClockStamp sent, PromisedTo request) -> {
        steps++;
        obey(request.id(), request, out);
      }
      case Input.Deliver other -> broken = true;
      case Input.Tick tick -> {
        stepsAtTick = ticked.isEmpty() ? steps : stepsAtTick;
        ticked.offer(tick);
      }
      case Input.Mapped mapped -> {}
      case Input.Measured measured -> {}
      case Input.Receiving receiving -> {}
      case Input.Down down -> {}
      case Input.Flushed flushed -> news.add(flushed);
      case Input.RoomLeft left -> news.add(left);
    }
  }

  private void obey(long ask, Message message, Effects out) {
    if (ask <= SEND_AND_GO_ON) {
      out.send(OTHER, message);
      out.send(SELF, message(ask == SEND_AND_GO_ON ? SEND : ask + 1));
    } else if (ask < WRITE_AND_SEND) {
      out.send(OTHER, message);
    } else if (ask < WRITE_AND_SEND_AHEAD) {
      write(ask, out);
      out.send(OTHER, message);
    } else if (ask < WRITE_AND_SEND_TO_SELF) {
      write(ask, out);
      out.send(OTHER, new MapRequest(SHARD, ask));
    } else if (ask < WRITE_AND_FLUSH) {
      write(ask, out);
      out.send(SELF, message(SEND));
    } else if (ask < BREAK) {
      write(ask, out);
      out.flush(new StateFlush(SHARD, List.of(), List.of(), List.of(), ShardMetadata.empty()));
    } else {
      throw new IllegalStateException("broken as asked");
    }
  }

  private void write(long ask, Effects out) {
    for (int i = 0; i < writesEach; i++) {
      out.write(new LogWrite.Cut(SHARD, ask));
    }
  }

  @Override
  public void finish(Now now, Effects out) {
    if (wakeUps.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      out.wakeAfter(300);
    } else {
      lastWakeUp.countDown();
    }
  }

  @Override
  public Timestamp clock(Now now) {
    return Timestamp.ofMicros(now.wallMicros());
  }

  @Override
  public long tickIntervalMicrosMax(Now now) {
    return tickIntervalMicrosMax;
  }
}
