package meridian.coordinate.program;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.coordinate.routing.Router;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;

/// Divides a batch of programs into one transaction part for each shard that owns any of their
/// keys.
final class ProgramParts {
  private final Router router;
  private final List<BatchedProgram> code;
  private final List<String> authors;
  private final SortedMap<ShardId, SortedSet<Key>> reads = new TreeMap<>();
  private final SortedMap<ShardId, SortedSet<Key>> writes = new TreeMap<>();

  ProgramParts(List<PendingProgram> programs, Router router) {
    this.router = router;
    this.code = programs.stream().map(program -> program.code).toList();
    this.authors =
        Loops.any(programs, program -> !program.author.isEmpty())
            ? Loops.map(programs, program -> program.author)
            : List.of();
    for (PendingProgram program : programs) {
      program.call.footprint().reads().forEach(key -> note(key, reads));
      program.call.footprint().writes().forEach(key -> note(key, writes));
    }
  }

  private void note(Key key, SortedMap<ShardId, SortedSet<Key>> keys) {
    keys.computeIfAbsent(router.map().owner(key).id(), shard -> new TreeSet<>()).add(key);
  }

  List<ShardId> participants() {
    SortedSet<ShardId> all = new TreeSet<>(reads.keySet());
    all.addAll(writes.keySet());
    return List.copyOf(all);
  }

  /// Returns the part that each participant votes on.
  List<TxnPart> of(TxnId id, Timestamp ts, Timestamp deadline, NodeId coordinator) {
    List<ShardId> participants = participants();
    return participants.stream()
        .map(
            shard ->
                TxnPart.of(
                        id,
                        shard,
                        ts,
                        deadline,
                        coordinator,
                        participants,
                        reads.getOrDefault(shard, new TreeSet<>()).stream()
                            .map(key -> new Observed(KeyRange.point(key), Observed.AT_VOTE))
                            .toList(),
                        writes.getOrDefault(shard, new TreeSet<>()).stream()
                            .<Write>map(Write.Computed::new)
                            .toList())
                    .running(code))
        .map(part -> authors.isEmpty() ? part : part.withAuthors(authors))
        .toList();
  }
}
