package meridian.runtime.grpc;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import meridian.identity.Greeting;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.node.ClockStamp;
import meridian.runtime.Meter;
import meridian.runtime.Meters;
import meridian.runtime.Wan;
import meridian.wire.WireWriter;

/// The sending half of a stream to another node. It packs messages into frames, and sends each
/// after the emulated network delay. Frames stay in order even if the delay decreases.
final class PeerLink {
  /// The limit on bytes held back for an emulated delay.
  private static final long WAITING_BYTES_MAX = 32L * 1024 * 1024;

  private record Delayed(byte[] frame, int messages, long dueNanos) {}

  private final NodeId self;
  private final NodeId peer;
  private final long life;
  private final RegionId here;
  private final RegionId there;
  private final FrameStream stream;
  private final Wan wan;
  private final EventLoop loop;
  private final Meters meters;

  private final WireWriter frame = new WireWriter();

  /// Messages in `frame`, and the sender's clocks at the last of them.
  private int messages;

  private ClockStamp stamp = ClockStamp.NONE;
  private final ArrayDeque<Delayed> delayed = new ArrayDeque<>();
  private long delayedBytes;

  /// When the most recently delayed frame is due.
  private long dueNanosLast = Long.MIN_VALUE;

  private Greeting greeting;
  private Greeting told;
  private boolean isAdmitted;
  private boolean awaitsPong;

  /// Whether a large ping is unanswered. It holds back the later ones, so they can be small.
  private boolean isProbing;

  private long heardNanos = System.nanoTime();

  /// Creates the link for a stream on which hellos have been exchanged.
  ///
  /// @param us this node's hello, as sent on this stream
  PeerLink(
      PeerFrame.Hello us,
      PeerFrame.Hello them,
      FrameStream stream,
      Wan wan,
      EventLoop loop,
      Meters meters) {
    this.self = us.node();
    this.peer = them.node();
    this.life = them.life();
    this.greeting = them.greeting();
    this.told = us.greeting();
    this.here = us.region();
    this.there = them.region();
    this.stream = stream;
    this.wan = wan;
    this.loop = loop;
    this.meters = meters;
  }

  NodeId peer() {
    return peer;
  }

  long life() {
    return life;
  }

  /// The other side's last greeting on this stream.
  Greeting greeting() {
    return greeting;
  }

  void greeted(Greeting again) {
    greeting = again;
  }

  /// This node's last greeting on this stream.
  Greeting told() {
    return told;
  }

  /// Sends an updated greeting. A greeting must not be lost, so the stream is aborted if it cannot
  /// be queued.
  void sendGreeting(PeerFrame.Hello us) {
    told = us.greeting();
    if (!stream.offer(PeerFrame.ofHello(us))) {
      abort("it does not keep up");
    }
  }

  /// Whether messages may pass, in either direction.
  boolean isAdmitted() {
    return isAdmitted;
  }

  void admit(boolean admitted) {
    isAdmitted = admitted;
  }

  RegionId region() {
    return there;
  }

  /// Buffers a message until the next `flush` at the latest. Returns true if it starts a new frame,
  /// which the caller must flush.
  boolean add(ClockStamp now, Message message) {
    int before = frame.size();
    PeerFrame.add(frame, message);
    int size = frame.size() - before;
    boolean isTooLarge = size > PeerFrame.MESSAGE_BYTES_MAX;
    if (isTooLarge || !stream.hasSpaceFor(size)) {
      frame.truncate(before);
      meters.add(isTooLarge ? Meter.DROPPED_TOO_LARGE : Meter.DROPPED_QUEUE_FULL, 1);
      return false;
    }
    messages++;
    stamp = now;
    if (frame.size() >= PeerFrame.FLUSH_BYTES) {
      flush();
      return false;
    }
    return messages == 1;
  }

  void flush() {
    if (messages > 0) {
      PeerFrame.finish(frame, stamp);
      transmit(frame.toByteArray(), messages);
      frame.reset();
      messages = 0;
    }
  }

  /// Sends a frame without messages, subject to the emulated delay and partitions.
  void sendControl(byte[] control) {
    transmit(control, 0);
  }

  /// @param isLarge whether the ping must arrive only if the link carries large packets
  void ping(boolean isLarge) {
    if (isLarge && !isProbing && !wan.isCut(self, peer)) {
      isProbing = true;
      stream.probeLargePackets();
    }
    awaitsPong = true;
    sendControl(PeerFrame.ofPing(System.nanoTime() | 1));
  }

  void onPong() {
    awaitsPong = false;
    isProbing = false;
  }

  boolean awaitsPong() {
    return awaitsPong;
  }

  /// Records that data has arrived from the peer.
  void heard() {
    heardNanos = System.nanoTime();
  }

  /// Returns the nanoseconds since data last arrived from the peer.
  long silenceNanos() {
    return System.nanoTime() - heardNanos;
  }

  /// Returns the delay that the emulated network adds to frames from the peer.
  long emulatedDelayNanos() {
    return wan.oneWayNanos(there, here);
  }

  /// Aborts the stream.
  void cancel() {
    stream.cancel();
    delayed.clear();
  }

  /// Aborts the stream and notifies its owner, which may reconnect.
  void abort(String why) {
    isAdmitted = false;
    delayed.clear();
    stream.abort(why);
  }

  private void transmit(byte[] bytes, int count) {
    if (wan.isCut(self, peer)) {
      meters.add(Meter.DROPPED_PARTITIONED, count);
      return;
    }
    long delayNanos = wan.oneWayNanos(here, there);
    if (delayNanos == 0 && delayed.isEmpty()) {
      write(bytes, count);
    } else if (delayedBytes + bytes.length > WAITING_BYTES_MAX) {
      meters.add(Meter.DROPPED_QUEUE_FULL, count);
    } else {
      delay(bytes, count, delayNanos);
    }
  }

  private void delay(byte[] bytes, int count, long delayNanos) {
    long due = System.nanoTime() + delayNanos;
    dueNanosLast = delayed.isEmpty() ? due : Math.max(due, dueNanosLast);
    delayed.add(new Delayed(bytes, count, dueNanosLast));
    delayedBytes += bytes.length;
    if (delayed.size() == 1) {
      awaitFirst();
    }
  }

  private void awaitFirst() {
    long waitNanos = Math.max(0, delayed.getFirst().dueNanos - System.nanoTime());
    var _ = loop.schedule(this::releaseDue, waitNanos, TimeUnit.NANOSECONDS);
  }

  private void releaseDue() {
    long now = System.nanoTime();
    while (!delayed.isEmpty() && delayed.getFirst().dueNanos <= now) {
      Delayed next = delayed.removeFirst();
      delayedBytes -= next.frame.length;
      if (wan.isCut(self, peer)) {
        meters.add(Meter.DROPPED_PARTITIONED, next.messages);
      } else {
        write(next.frame, next.messages);
      }
    }
    if (!delayed.isEmpty()) {
      awaitFirst();
    }
  }

  private void write(byte[] bytes, int count) {
    if (!stream.offer(bytes)) {
      meters.add(Meter.DROPPED_QUEUE_FULL, count);
      return;
    }
    meters.add(Meter.FRAMES_SENT, 1);
    meters.add(Meter.MESSAGES_SENT, count);
    meters.add(Meter.BYTES_SENT, bytes.length);
  }
}
