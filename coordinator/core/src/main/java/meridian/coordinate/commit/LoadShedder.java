package meridian.coordinate.commit;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.CommitWindow;
import meridian.txn.QueueingDelay;

/// Refuses new commits and programs while the cluster has a standing queue of them (rule C21). A
/// refused request has certainly had no effect, whereas one that times out in a queue has an
/// unknown outcome, and its recovery adds to the load.
public final class LoadShedder {
  /// With no more requests in flight than this, none is refused.
  static final int LIGHT_LOAD = 64;

  /// A queueing delay above this shows overload.
  private static final long CONGESTED_MICROS = 20_000;

  /// How long overload is assumed to last after it was observed, so that the queue does not refill
  /// as soon as it has drained.
  private static final long MEMORY_MICROS = 2_000_000;

  /// Beyond this queueing delay, each client gets only an equal share of the capacity.
  private static final long SHARED_MICROS = 100_000;

  /// The smallest capacity that clients share, so that a short stall of the cluster refuses no
  /// patient client.
  static final int SHARED_MIN = 256;

  /// A delay that shedding does not end may be a longer round trip, as after a leader has moved.
  /// For a part of each such period, only a light load is then admitted, which measures the
  /// baseline again.
  private static final long BASELINE_PERIOD_MICROS = 6_000_000;

  /// An older request is assumed to wait for an unavailable shard or a lock, and no longer counts.
  private static final long AGE_MICROS_MAX = 5_000_000;

  private record Id(NodeId client, long request) {}

  /// The arrival times of the requests in flight, oldest first.
  private final SequencedMap<Id, Long> inFlight = new LinkedHashMap<>();

  private final Map<NodeId, Integer> perClient = new LinkedHashMap<>();
  private final QueueingDelay delay = new QueueingDelay();
  private long congestedUntilMicros = Long.MIN_VALUE;
  private long shed;

  /// Returns the refusal for a request, or else counts it as in flight.
  public Optional<ClientMessage.Refused> admit(
      ClientMessage.Request request, long timeoutMicros, NodeId client, Now now) {
    var id = new Id(client, request.id());
    if (client.equals(NodeId.DIRECTORY_CLIENT)
        || client.equals(NodeId.REAPER_CLIENT)
        || !CommitWindow.isSheddable(request)
        || inFlight.containsKey(id)) {
      return Optional.empty();
    }
    if (inFlight.size() > LIGHT_LOAD
        && now.monotonicMicros() < congestedUntilMicros
        && isExcess(client, timeoutMicros, now)) {
      shed++;
      String why =
          "the cluster is overloaded, with %d transactions in progress at this coordinator: reduce the load, or allow more time"
              .formatted(inFlight.size());
      return Optional.of(
          new ClientMessage.Refused(
              request.id(),
              ClientMessage.Code.RESOURCE_EXHAUSTED,
              why,
              SHARED_MICROS,
              Timestamp.ZERO));
    }
    inFlight.put(id, now.monotonicMicros());
    perClient.merge(client, 1, Integer::sum);
    return Optional.empty();
  }

  private boolean isExcess(NodeId client, long timeoutMicros, Now now) {
    boolean wouldTimeOut = inFlight.size() > delay.capacity(timeoutMicros / 2);
    boolean measuresBaseline =
        delay.micros() > SHARED_MICROS
            && delay.capacity(SHARED_MICROS) < SHARED_MIN
            && Math.floorMod(now.monotonicMicros(), BASELINE_PERIOD_MICROS)
                < BASELINE_PERIOD_MICROS / 4;
    long capacity =
        measuresBaseline ? LIGHT_LOAD / 2 : Math.max(SHARED_MIN, delay.capacity(SHARED_MICROS));
    boolean exceedsShare =
        inFlight.size() > capacity
            && perClient.getOrDefault(client, 0) > capacity / perClient.size();
    return wouldTimeOut || exceedsShare;
  }

  /// Observes a message that the coordinator sends.
  public void sent(Effects.Send send, Now now) {
    if (send.message() instanceof ClientMessage.Refused refused) {
      remove(new Id(send.to(), refused.id()));
    } else if (send.message() instanceof ClientMessage.Ended ended) {
      OptionalLong arrived = remove(new Id(send.to(), ended.id()));
      long nowMicros = now.monotonicMicros();
      // A timeout may come from an unavailable shard, and does not measure the queue.
      if (arrived.isPresent()
          && !(ended.outcome() instanceof Outcome.Unknown)
          && arrived.getAsLong() < nowMicros
          && delay.add(nowMicros - arrived.getAsLong(), inFlight.size() <= LIGHT_LOAD, nowMicros)
          && delay.micros() > CONGESTED_MICROS) {
        congestedUntilMicros = nowMicros + MEMORY_MICROS;
      }
    }
  }

  public void tick(Now now) {
    while (!inFlight.isEmpty()
        && now.monotonicMicros() - inFlight.firstEntry().getValue() > AGE_MICROS_MAX) {
      remove(inFlight.firstEntry().getKey());
    }
  }

  /// Returns the number of refused requests.
  public long shed() {
    return shed;
  }

  private OptionalLong remove(Id id) {
    Long arrivedMicros = inFlight.remove(id);
    if (arrivedMicros == null) {
      return OptionalLong.empty();
    }
    perClient.computeIfPresent(id.client(), (_, count) -> count == 1 ? null : count - 1);
    return OptionalLong.of(arrivedMicros);
  }
}
