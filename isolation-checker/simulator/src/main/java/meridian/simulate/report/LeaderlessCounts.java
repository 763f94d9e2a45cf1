package meridian.simulate.report;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.commit.LeaderlessMessage;
import meridian.entry.Command;
import meridian.entry.Period;
import meridian.entry.Tentative;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Node;
import meridian.shard.ShardReplica;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.kernel.Observer;
import meridian.simulate.oracle.ReplicaStateOracle;
import meridian.storage.LogWrite;

/// Counts the events that show whether runs have exercised the leaderless protocol.
public final class LeaderlessCounts implements Observer {
  public enum Event {
    PERIODS,
    PROOFS,
    PROOFS_WITHOUT_A_LEADER,
    PROOFS_WITH_PREDECESSORS,
    CLAIMS_OF_TRANSACTIONS,
    DOUBTS,
    PERIODS_ENDED_IN_DOUBT,
    QUORUM_READS;

    public String label() {
      return "leaderless: " + this;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private record Read(NodeId coordinator, long id, Period period) {}

  private record Member(NodeId node, ShardId shard) {}

  private final SimulatedCluster cluster;
  private final Map<Read, Set<NodeId>> answers = new LinkedHashMap<>();
  private final Set<Member> inDoubt = new LinkedHashSet<>();

  public LeaderlessCounts(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /// A table of all events, if the counts are those of leaderless runs.
  public static String report(Map<String, Long> counts) {
    return counts.containsKey(Event.PERIODS.label())
        ? Stream.of(Event.values())
            .map(
                event ->
                    String.format(
                        Locale.ROOT, "  %8d %s%n", counts.getOrDefault(event.label(), 0L), event))
            .collect(Collectors.joining("", "leaderless:\n", ""))
        : "";
  }

  private void count(Event event) {
    cluster.world().tally().count(event.label());
  }

  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    if (message instanceof LeaderlessMessage.Proven m) {
      count(Event.PROOFS);
      if (cluster
          .replicas()
          .noneMatch(one -> one.shard().id().equals(m.shard()) && one.group().barrierChosen())) {
        count(Event.PROOFS_WITHOUT_A_LEADER);
      }
    } else if (message instanceof LeaderlessMessage.QuorumReadReply m) {
      Set<NodeId> replicas =
          answers.computeIfAbsent(new Read(to, m.reply().id(), m.period()), _ -> new TreeSet<>());
      if (replicas.add(from) && replicas.size() == m.members() / 2 + 1) {
        count(Event.QUORUM_READS);
      }
    }
  }

  @Override
  public void durable(NodeId machine, List<LogWrite> batch) {
    for (LogWrite write : batch) {
      if (write instanceof LogWrite.Vote(_, Tentative vote)
          && vote.proposal()
              .filter(one -> one.isProven() && !one.predecessors().isEmpty())
              .isPresent()) {
        count(Event.PROOFS_WITH_PREDECESSORS);
      }
      if (write instanceof LogWrite.Append append
          && append.entry().origin().leader().equals(machine)) {
        switch (append.entry().command()) {
          case Command.BeginLeaderless _ -> count(Event.PERIODS);
          case Command.ClaimTxn _ -> count(Event.CLAIMS_OF_TRANSACTIONS);
          case Command.ClaimAll _ when inDoubt.contains(new Member(machine, append.shard())) ->
              count(Event.PERIODS_ENDED_IN_DOUBT);
          default -> {}
        }
      }
    }
  }

  @Override
  public void stepped(NodeId machine, Node node) {
    for (ShardReplica replica : ReplicaStateOracle.shards(node)) {
      var member = new Member(machine, replica.shard().id());
      if (!replica.participant().leaderless().isInDoubt()) {
        inDoubt.remove(member);
      } else if (inDoubt.add(member)) {
        count(Event.DOUBTS);
      }
    }
  }
}
