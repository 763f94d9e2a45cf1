package meridian.shard;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import meridian.node.Now;

/// Which replicas of a node get a tick, and which are told that a turn has ended. Telling all of
/// them each time would be most of the work of a node with hundreds of idle replicas.
///
/// A replica gets the first tick after each of its inputs. All replicas get a tick together in
/// rounds, so that their heartbeats share a frame. The more they are, the rarer the rounds.
///
/// @param <R> a replica
final class Attention<R> {
  private static final long ROUND_MICROS_A_REPLICA = 250;

  /// So many get every tick.
  private static final int FEW = 20;

  private final Set<R> unticked = new LinkedHashSet<>();
  private final Set<R> unfinished = new LinkedHashSet<>();

  /// The interval of time in which the last round was.
  private long round = -1;

  /// A replica gets an input.
  R stepped(R replica) {
    unticked.add(replica);
    unfinished.add(replica);
    return replica;
  }

  void closed(R replica) {
    unticked.remove(replica);
    unfinished.remove(replica);
  }

  /// Who gets this tick.
  ///
  /// @param tickIfIdle returns true for a replica that needs no more than it has done
  List<R> takeDueForTick(Collection<R> all, long roundMicrosMax, Now now, Predicate<R> tickIfIdle) {

    long roundMicros = Math.min(roundMicrosMax, ROUND_MICROS_A_REPLICA * all.size());
    long interval = now.monotonicMicros() / Math.max(1, roundMicros);
    List<R> due = new ArrayList<>(interval == round && all.size() > FEW ? unticked : all);
    due.removeIf(tickIfIdle);
    round = interval;
    unticked.clear();
    unfinished.addAll(due);
    return due;
  }

  /// Who has had an input or a tick in this turn.
  List<R> takeUnfinished() {
    List<R> due = List.copyOf(unfinished);
    unfinished.clear();
    return due;
  }
}
