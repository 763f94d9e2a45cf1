package meridian.harness.etcd;

import dev.meridian.etcd.WatchCreateRequest;
import dev.meridian.etcd.WatchProgressRequest;
import dev.meridian.etcd.WatchRequest;
import dev.meridian.etcd.WatchResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import meridian.checker.Level;
import meridian.harness.etcd.EtcdHistory.Delivery;
import meridian.harness.etcd.EtcdHistory.Event;
import meridian.harness.etcd.EtcdHistory.Watch;

/// Records a watch of all keys. Like etcd's clients, it resumes after the last revision that it has
/// received, on any server.
final class ResumingWatch implements AutoCloseable {
  private final EtcdWorkload workload;
  private final AtomicLong through = new AtomicLong();
  private Optional<EtcdPort.Call<WatchResponse>> call = Optional.empty();
  private volatile boolean isCancelled;

  ResumingWatch(EtcdWorkload workload) {
    this.workload = workload;
  }

  /// The last revision that was received.
  long through() {
    return through.get();
  }

  /// Starts the watch, unless it is running.
  void resume() {
    if (!isCancelled && call.filter(open -> !open.hasEnded()).isPresent()) {
      return;
    }
    close();
    isCancelled = false;
    long start = through.accumulateAndGet(workload.origin(), Math::max) + 1;
    var watch = new Watch(start, new ConcurrentLinkedQueue<>());
    workload.history.watches().add(watch);
    call =
        Optional.of(
            workload.port.stream(
                "Watch/Watch",
                WatchResponse.getDefaultInstance(),
                response -> record(watch, response)));
    send(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(EtcdWorkload.START)
                    .setRangeEnd(EtcdWorkload.END)
                    .setStartRevision(start)
                    .setPrevKv(true)
                    .setProgressNotify(true)));
  }

  void requestProgress() {
    send(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
  }

  private void send(WatchRequest.Builder request) {
    call.ifPresent(open -> open.send(request.build(), false));
  }

  private void record(Watch watch, WatchResponse response) {
    if (response.getCompactRevision() != 0) {
      workload.findings.add(
          Level.READ_COMMITTED,
          "a watch from revision %d was told of a compaction at %d, although there was none"
              .formatted(watch.start(), response.getCompactRevision()));
    }
    if (response.getCanceled()) {
      isCancelled = true;
    }
    if (response.getCanceled() || response.getCreated()) {
      return;
    }
    // With events, the header has the store's revision, which may be ahead of undelivered ones.
    long revision =
        response.getEventsCount() == 0
            ? response.getHeader().getRevision()
            : response.getEventsList().getLast().getKv().getModRevision();
    List<Event> events =
        response.getEventsList().stream()
            .filter(event -> workload.owns(event.getKv()))
            .map(ResumingWatch::event)
            .toList();
    watch.deliveries().add(new Delivery(revision, events, System.nanoTime()));
    through.accumulateAndGet(revision, Math::max);
  }

  private static Event event(dev.meridian.etcd.Event event) {
    return new Event(
        event.getKv().getModRevision(),
        event.getKv().getKey().toStringUtf8(),
        Optional.of(event.getPrevKv()).filter(_ -> event.hasPrevKv()).map(EtcdWorkload::entry),
        Optional.of(event.getKv())
            .filter(_ -> event.getType() == dev.meridian.etcd.Event.EventType.PUT)
            .map(EtcdWorkload::entry));
  }

  @Override
  public void close() {
    call.ifPresent(EtcdPort.Call::close);
    call = Optional.empty();
  }
}
