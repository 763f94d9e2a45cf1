package meridian.participant.stage;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.model.StageRequest;
import meridian.model.TxnId;
import meridian.node.Now;
import meridian.paxos.Log;

/// Measures for how long a leader has heard nothing of each stage (rule L47).
///
/// It outlives a term, because a leader begins a new ballot for each change of its electorate or
/// members. If each of those began a full lease, a dead client could keep its locks forever.
public final class StageLeases {
  /// When each stage and queue was last heard of, as a value of [#ledMicros].
  private final NavigableMap<TxnId, Long> heardMicros = new TreeMap<>();

  /// A clock that stops between terms, since no client can renew a lease then.
  private long ledMicros;

  /// The monotonic time to which [#ledMicros] has been advanced in this term.
  private OptionalLong countedMicros = OptionalLong.empty();

  private Optional<Ballot> ballot = Optional.empty();

  /// Begins a term. The leases continue only if its log directly continues the previous term's. Any
  /// other leader that has renewed a lease in between has a chosen barrier there.
  void begin(Ballot next, Log log) {
    long inherited = log.slotLast();
    while (log.holds(inherited) && log.matches(inherited, next)) {
      inherited--;
    }
    if (ballot.isEmpty() || !log.matches(inherited, ballot.get())) {
      heardMicros.clear();
    }
    ballot = Optional.of(next);
    countedMicros = OptionalLong.empty();
  }

  boolean isEmpty() {
    return heardMicros.isEmpty();
  }

  boolean contains(TxnId stage) {
    return heardMicros.containsKey(stage);
  }

  void renew(TxnId stage, Now now) {
    advanceTo(now);
    heardMicros.put(stage, ledMicros);
  }

  /// Removes the leases that have ended, and returns their stages.
  List<TxnId> takeEnded(Now now) {
    advanceTo(now);
    List<TxnId> ended =
        heardMicros.entrySet().stream()
            .filter(heard -> ledMicros - heard.getValue() >= 1_000 * StageRequest.LEASE_MILLIS)
            .map(Map.Entry::getKey)
            .toList();
    ended.forEach(heardMicros::remove);
    return ended;
  }

  private void advanceTo(Now now) {
    long micros = now.monotonicMicros();
    ledMicros += micros - countedMicros.orElse(micros);
    countedMicros = OptionalLong.of(micros);
  }
}
