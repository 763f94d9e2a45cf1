package meridian.participant.leaderless.model;

import static meridian.participant.leaderless.model.ModelShard.KEYS;
import static meridian.participant.leaderless.model.ModelShard.has;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import meridian.participant.leaderless.model.ModelMessage.Subject;

/// What a replica knows of commits that are not applied everywhere. Lost in a restart.
final class ModelCommits {
  private final ModelShard shard;
  private final ModelReplica replica;
  private final Set<Subject> unapplied = new LinkedHashSet<>();
  private final Map<Integer, Subject> lastAppliedWriters = new TreeMap<>();

  ModelCommits(ModelShard shard, ModelReplica replica) {
    this.shard = shard;
    this.replica = replica;
  }

  void onNotice(Subject subject) {
    if (replica.voter.holds(subject)) {
      unapplied.add(subject);
    }
  }

  void voteDropped(Subject subject) {
    unapplied.remove(subject);
    ModelTxn txn = shard.txns.get(subject.txn());
    for (int key = 0; key < KEYS; key++) {
      if (txn.isOnePhase
          && has(txn.writes, key)
          && replica.applied.voteTs[txn.id] == subject.ts()) {
        lastAppliedWriters.put(key, subject);
      }
    }
  }

  void clear() {
    unapplied.clear();
    lastAppliedWriters.clear();
  }

  List<Subject> predecessorsOf(ModelTxn txn) {
    List<Subject> earlier =
        unapplied.stream().filter(other -> has(txn.conflicts, other.txn())).toList();
    List<Subject> named = new ArrayList<>(earlier);
    lastAppliedWriters.forEach(
        (key, writer) -> {
          if (has(txn.reads | txn.writes, key) && writer.ts() > replica.applied.closedTs) {
            named.add(writer);
          }
        });
    earlier.forEach(other -> named.removeAll(other.predecessors()));
    return named.stream().distinct().toList();
  }

  boolean hasPredecessorsOf(Subject subject) {
    return shard.breaks(ModelFlaw.O18_MISSING_PREDECESSOR)
        || subject.predecessors().stream()
            .allMatch(one -> replica.voter.holds(one) || replica.applied.hasVote(one.txn()));
  }

  /// Returns the held votes that a proposal follows, directly or not, oldest first.
  List<Subject> ancestorsOf(Subject subject) {
    List<Subject> found =
        new ArrayList<>(shard.breaks(ModelFlaw.O18_UNNAMED_PREDECESSOR) ? unapplied : List.of());
    for (Subject predecessor : subject.predecessors()) {
      if (replica.voter.holds(predecessor)) {
        found.add(predecessor);
        found.addAll(ancestorsOf(predecessor));
      }
    }
    found.sort(Comparator.comparingInt(Subject::ts));
    return found;
  }

  boolean contains(ModelTxn txn) {
    return unapplied.stream().anyMatch(subject -> subject.txn() == txn.id);
  }

  int newestVersion(int key) {
    return unapplied.stream()
        .filter(subject -> has(shard.txns.get(subject.txn()).writes, key))
        .mapToInt(Subject::ts)
        .max()
        .orElse(replica.applied.versionTs[key]);
  }
}
