package meridian.identity;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.model.NodeId;

/// Tracks the servers that may serve apart from this node: those at its `--join` addresses before
/// it has a cluster, and those that a recovery has given up (rules I7, I10).
public final class SplitBrainDetector {
  /// The server that has answered a probe.
  public record Answer(NodeId server, Greeting greeting) {}

  /// The result of the last probe of each address.
  private final SortedMap<String, Optional<Answer>> probes = new TreeMap<>();

  /// The servers that have greeted from a rival epoch since this node started.
  private final SortedSet<NodeId> rivals = new TreeSet<>();

  /// The addresses of the servers that have asked to join before this one had a cluster.
  private final Set<String> joining = new TreeSet<>();

  private int finishedEpoch;
  private int runningEpoch;

  /// Records the number of the last epoch whose recovery the cluster map shows as finished.
  public void finished(int epoch) {
    finishedEpoch = epoch;
  }

  /// Records that an operator is carrying out the recovery of an epoch.
  void resume(Epoch epoch) {
    runningEpoch = epoch.number();
  }

  RecoveryProgress progress(Epoch epoch) {
    return finishedEpoch >= epoch.number()
        ? RecoveryProgress.FINISHED
        : new RecoveryProgress(epoch.number() - finishedEpoch, runningEpoch != epoch.number());
  }

  /// Processes the greeting of a server of this cluster.
  void onGreeting(Epoch own, NodeId peer, Greeting theirs) {
    Epoch other = theirs.identity().epoch();
    if (other.isRivalOf(own)) {
      rivals.add(peer);
    } else if (other.equals(own) && theirs.recovery().isRunning()) {
      resume(own);
    }
  }

  public void onProbe(String address, Optional<Answer> answer) {
    probes.put(address, answer);
  }

  /// Discards the result for an address that is no longer probed.
  public void forget(String address) {
    probes.remove(address);
  }

  boolean isRival(NodeId server) {
    return rivals.contains(server);
  }

  JoinProbes joinProbes(NodeIdentity own) {
    return own.isBlank()
        ? new JoinProbes(probes.containsValue(Optional.empty()), initRefusal(true).isPresent())
        : JoinProbes.NONE;
  }

  void onJoinRequest(String address) {
    if (joining.size() < NodeId.SERVER_MAX) {
      joining.add(address);
    }
  }

  /// Names a server that may have data, since it has not asked to join. Its silence proves nothing:
  /// it may still be starting.
  Optional<String> awaitedJoinRequest(List<String> servers) {
    return servers.stream()
        .filter(address -> !joining.contains(address))
        .findFirst()
        .map(
            address ->
                "the server at %s has not asked to join, and may have data: start it"
                    .formatted(address));
  }

  /// Returns why a new cluster might not be the only one.
  Optional<String> initRefusal(boolean ignoresUnreachable) {
    for (var probe : probes.entrySet()) {
      if (probe.getValue().isEmpty() && !ignoresUnreachable) {
        return Optional.of(
            "the --join address %s does not answer, and may have a server with data: start it. For a new deployment, add --ignore-unreachable"
                .formatted(probe.getKey()));
      } else if (probe
          .getValue()
          .filter(answer -> !answer.greeting().identity().isBlank())
          .isPresent()) {
        return Optional.of("the server at %s belongs to a cluster".formatted(probe.getKey()));
      }
    }
    return Optional.empty();
  }

  /// Returns an error message while a server of this cluster serves another history.
  Optional<String> conflict(NodeId self, NodeIdentity own) {
    for (var probe : probes.entrySet()) {
      Optional<Answer> other =
          probe.getValue().filter(answer -> servesApart(own, answer.greeting()));
      if (other.isPresent()) {
        return Optional.of(
            "%s and %s at %s were recovered separately, and have different data: stop the servers of one side, and move their data directories away"
                .formatted(self, other.get().server(), probe.getKey()));
      }
    }
    return Optional.empty();
  }

  /// Whether a server of an earlier epoch has retired all survivors of a later one. It then had a
  /// majority after that recovery began, so only an operator can choose between their data.
  static boolean hasOutlived(NodeIdentity server, Epoch later) {
    return server.epoch().number() < later.number()
        && later.survivors().stream().allMatch(server.roster()::isRetired);
  }

  private static boolean servesApart(NodeIdentity own, Greeting theirs) {
    Epoch other = theirs.identity().epoch();

    return theirs.roster().cluster() == own.roster().cluster()
        && theirs.recovery().isFinished()
        && (other.isRivalOf(own.epoch()) || hasOutlived(theirs.identity(), own.epoch()));
  }
}
