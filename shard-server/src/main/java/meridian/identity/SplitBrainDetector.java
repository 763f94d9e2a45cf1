package meridian.identity;

import java.util.Optional;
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

  /// The servers of earlier epochs that were running while the recovery was suspended.
  private final SortedSet<NodeId> returned = new TreeSet<>();

  private int finishedEpoch;
  private int runningEpoch;

  /// Records the number of the last epoch whose recovery the cluster map shows as finished.
  public void finished(int epoch) {
    finishedEpoch = epoch;
  }

  /// Records that an operator is carrying out the recovery of an epoch.
  void resume(Epoch epoch) {
    runningEpoch = epoch.number();
    returned.clear();
  }

  RecoveryPhase phase(Epoch epoch) {
    if (finishedEpoch >= epoch.number()) {
      return RecoveryPhase.FINISHED;
    }
    return runningEpoch == epoch.number() ? RecoveryPhase.RUNNING : RecoveryPhase.SUSPENDED;
  }

  /// Processes the greeting of a server of this cluster.
  void onGreeting(Epoch own, NodeId peer, Greeting theirs) {
    Epoch other = theirs.identity().epoch();
    if (other.isRivalOf(own)) {
      rivals.add(peer);
    } else if (other.equals(own) && theirs.recovery() == RecoveryPhase.RUNNING) {
      resume(own);
    } else if (phase(own) == RecoveryPhase.SUSPENDED
        && theirs.identity().isConfirmed()
        && own.fences(peer, other)) {
      returned.add(peer);
    }
  }

  void onProbe(String address, Optional<Answer> answer) {
    probes.put(address, answer);
  }

  /// Discards the result for an address that is no longer probed.
  public void forget(String address) {
    probes.remove(address);
  }

  boolean isRival(NodeId server) {
    return rivals.contains(server);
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

  /// Returns why continuing a suspended recovery may lose more than its plan has shown.
  Optional<String> resumeRefusal(Epoch own) {
    return phase(own) != RecoveryPhase.SUSPENDED || returned.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ("%s have run since this recovery was interrupted, and may have newer commits. If they serve, start %s with"
                    + " empty data directories instead. To give them up, add --accept-lost-keys")
                .formatted(returned, own.survivors()));
  }

  /// Returns an error message while a server of this cluster serves another history.
  Optional<String> conflict(NodeId self, NodeIdentity own) {
    for (var probe : probes.entrySet()) {
      Optional<Answer> other =
          probe.getValue().filter(answer -> servesApart(own, answer.greeting()));
      if (other.isPresent()) {
        return Optional.of(
            "%s and %s at %s were recovered separately, and have different data: stop the servers of one side"
                .formatted(self, other.get().server(), probe.getKey()));
      }
    }
    return Optional.empty();
  }

  /// A server of an earlier epoch is fenced when it dials a survivor, which it never does once it
  /// has retired them all.
  private static boolean servesApart(NodeIdentity own, Greeting theirs) {
    Epoch other = theirs.identity().epoch();
    boolean escapesFence =
        other.number() < own.epoch().number()
            && own.epoch().survivors().stream().allMatch(theirs.roster()::isRetired);
    return theirs.roster().cluster() == own.roster().cluster()
        && theirs.recovery() == RecoveryPhase.FINISHED
        && (other.isRivalOf(own.epoch()) || escapesFence);
  }
}
