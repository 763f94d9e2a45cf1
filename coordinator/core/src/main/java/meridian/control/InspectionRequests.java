package meridian.control;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.directory.ChangeRefusedException;
import meridian.entry.SurvivorVotes;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.state.StateMessage.Inspect;
import meridian.state.StateMessage.Inspection;

/// Sends [Inspect] requests to replicas, and collects their answers. Thread-safe.
final class InspectionRequests {
  private static final Duration POLL = Duration.ofMillis(10);
  private static final int POLLS_PER_SEND = 100;
  private static final int POLLS_MAX = 500;

  /// The fields of an [Inspect], and its receiver.
  record Question(
      NodeId server,
      ShardId shard,
      Optional<TxnId> after,
      List<TxnId> wanted,
      Optional<SurvivorVotes> others,
      boolean asksForVotes) {
    static Question summary(NodeId server, ShardId shard) {
      return commits(server, shard, Optional.empty());
    }

    static Question commits(NodeId server, ShardId shard, Optional<TxnId> after) {
      return new Question(server, shard, after, List.of(), Optional.empty(), false);
    }

    static Question votes(NodeId server, ShardId shard) {
      return new Question(server, shard, Optional.empty(), List.of(), Optional.empty(), true);
    }

    static Question missing(
        NodeId server, ShardId shard, List<TxnId> wanted, Optional<SurvivorVotes> others) {
      return new Question(server, shard, Optional.empty(), wanted, others, false);
    }

    private Inspect message(long id) {
      return new Inspect(shard, id, after, wanted, others, asksForVotes);
    }
  }

  private final Map<Long, SortedMap<ShardId, Inspection>> open = new HashMap<>();
  private long lastId;

  /// Asks concurrently, with at most one question per shard.
  ///
  /// @throws ChangeRefusedException unless all replicas answer
  SortedMap<ShardId, Inspection> ask(ControlPlaneHost host, List<Question> questions)
      throws ChangeRefusedException {
    long id = begin(host.wallTime().toEpochMilli());
    try {
      for (int polls = 0; ; polls++) {
        SortedMap<ShardId, Inspection> answers = answers(id);
        List<Question> left =
            questions.stream().filter(one -> !answers.containsKey(one.shard())).toList();
        if (left.isEmpty()) {
          return answers;
        }
        if (polls == POLLS_MAX) {
          throw ChangeRefusedException.temporary(
              "%s has not described its replica of %s"
                  .formatted(left.getFirst().server(), left.getFirst().shard()));
        }
        if (polls % POLLS_PER_SEND == 0) {
          left.forEach(one -> host.send(one.server(), one.message(id)));
        }
        host.sleep(POLL);
      }
    } finally {
      end(id);
    }
  }

  synchronized void add(Inspection answer) {
    Optional.ofNullable(open.get(answer.id()))
        .ifPresent(answers -> answers.put(answer.shard(), answer));
  }

  /// Ids follow the clock, so that answers to an earlier process are ignored.
  private synchronized long begin(long nowMillis) {
    lastId = Math.max(lastId + 1, nowMillis);
    open.put(lastId, new TreeMap<>());
    return lastId;
  }

  private synchronized SortedMap<ShardId, Inspection> answers(long id) {
    return new TreeMap<>(open.getOrDefault(id, Collections.emptySortedMap()));
  }

  private synchronized void end(long id) {
    open.remove(id);
  }
}
