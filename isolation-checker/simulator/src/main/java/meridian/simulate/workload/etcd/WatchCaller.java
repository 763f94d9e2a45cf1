package meridian.simulate.workload.etcd;

import com.google.protobuf.Message;
import dev.meridian.etcd.WatchCreateRequest;
import dev.meridian.etcd.WatchProgressRequest;
import dev.meridian.etcd.WatchRequest;
import dev.meridian.etcd.WatchResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.client.MeridianException;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.call.Requests;
import meridian.gateway.etcd.call.Responses;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.kernel.EventCounters;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.EtcdOracle;

/// A client of etcd that opens streams of watches, and asks for their progress. A watch often
/// resumes where an earlier one has ended.
final class WatchCaller {
  private static final long SECONDS = 1_000_000;

  /// The id in a response that concerns all watches of a stream.
  private static final long ALL_WATCHES = -1;

  private record Creation(EtcdOracle.Start start, WatchCreateRequest request) {}

  private final SimEtcdGateway gateway;
  private final EtcdOracle oracle;
  private final EventCounters tally;
  private final SeededRandom chance;
  private long resumeAt;

  WatchCaller(SimEtcdGateway gateway, SimulatedCluster cluster, SeededRandom chance) {
    this.gateway = gateway;
    this.oracle = cluster.oracles().etcd();
    this.tally = cluster.world().tally();
    this.chance = chance;
  }

  /// Runs one stream.
  void step() {
    gateway.await(chance.between(1, SECONDS / 4), () -> false);
    SimEtcdGateway.SimCall call = gateway.begin(Duration.ofSeconds(3));
    var stream = new Stream();
    try {
      Requests<Message> requests = gateway.open("Watch/Watch", call, stream);
      for (long id = chance.between(1, 2); id > 0 && stream.isOpen(); id--) {
        stream.create(id, requests);
      }
      for (long left = chance.between(1, 6); left > 0 && stream.isOpen(); left--) {
        gateway.await(chance.between(1, SECONDS), () -> !stream.isOpen());
        stream.requestProgress(requests);
      }
    } catch (EtcdException | MeridianException failure) {
      stream.fail(failure);
    } finally {
      stream.complete();
      call.end();
    }
  }

  private final class Stream implements Responses<Message> {
    private final ArrayDeque<Creation> creations = new ArrayDeque<>();
    private final SortedMap<Long, EtcdOracle.Watch> watches = new TreeMap<>();
    private Optional<EtcdOracle.Start> progressRequest = Optional.empty();
    private boolean hasEnded;

    boolean isOpen() {
      return !hasEnded && gateway.isWorking();
    }

    void create(long id, Requests<Message> requests) {
      char start = chance.flip() ? 'a' : EtcdWorkload.someLetter(chance);
      WatchCreateRequest request =
          WatchCreateRequest.newBuilder()
              .setWatchId(id)
              .setKey(EtcdWorkload.key(start))
              .setRangeEnd(EtcdWorkload.someEnd(start, chance))
              .setPrevKv(chance.flip())
              .setProgressNotify(chance.flip())
              .setStartRevision(chance.flip() ? resumeAt : 0)
              .build();
      creations.add(new Creation(oracle.start(), request));
      requests.onRequest(WatchRequest.newBuilder().setCreateRequest(request).build());
    }

    /// Ends the stream if no answer comes, since a late one could not be told from the next.
    void requestProgress(Requests<Message> requests) {
      if (isOpen() && !watches.isEmpty()) {
        progressRequest = Optional.of(oracle.start());
        requests.onRequest(
            WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
        gateway.await(5 * SECONDS, () -> hasEnded || progressRequest.isEmpty());
        hasEnded |= progressRequest.isPresent();
      }
    }

    @Override
    public void send(Message message) {
      if (hasEnded) {
        return;
      }
      var response = (WatchResponse) message;
      long revision = response.getHeader().getRevision();
      if (response.getCreated()) {
        Creation asked = creations.remove();
        if (!response.getCanceled()) {
          watches.put(
              response.getWatchId(), oracle.watching(asked.start(), asked.request(), revision));
        }
      } else if (response.getCanceled()) {
        watches.remove(response.getWatchId());
        resumeAt = 0;
      } else if (response.getEventsCount() > 0) {
        watch(response).received(response.getEventsList());
        tally.count(EtcdWorkload.EVENTS, response.getEventsCount());
      } else if (response.getWatchId() != ALL_WATCHES) {
        watch(response).progressed(revision);
      } else {
        oracle.covered(progressRequest.orElseThrow(), revision);
        progressRequest = Optional.empty();
        watches.values().forEach(watch -> watch.progressed(revision));
        tally.count(EtcdWorkload.PROGRESS);
      }
    }

    private EtcdOracle.Watch watch(WatchResponse response) {
      return Optional.ofNullable(watches.get(response.getWatchId())).orElseThrow();
    }

    @Override
    public long queuedBytes() {
      return 0;
    }

    @Override
    public void whenDrained(Runnable action) {
      action.run();
    }

    @Override
    public void complete() {
      hasEnded = true;
      watches.values().forEach(watch -> resumeAt = watch.through() + 1);
    }

    @Override
    public void fail(Throwable failure) {
      if (!(failure instanceof EtcdException || failure instanceof MeridianException)) {
        throw new IllegalStateException("no fault explains the end of a watch", failure);
      }
      complete();
    }
  }
}
