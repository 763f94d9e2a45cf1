package meridian.coordinate;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.model.Hlc;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Now;

/// Makes transactions of programs (rule Q1), and remembers the programs of those under way.
final class Batches {
  private final NodeId self;
  private final Hlc hlc;
  private final Router router;
  private final Canvass canvass;
  private final CoordinatorLimits patience;
  private final Contention contention;
  private final NavigableMap<TxnId, List<PendingProgram>> underWay = new TreeMap<>();

  Batches(
      NodeId self,
      Hlc hlc,
      Router router,
      Canvass canvass,
      CoordinatorLimits patience,
      Contention contention) {
    this.self = self;
    this.hlc = hlc;
    this.router = router;
    this.canvass = canvass;
    this.patience = patience;
    this.contention = contention;
  }

  /// A program of one shard goes alone, under its own id (rule Q9).
  TwoPhaseCommit ofOneShard(TwoPhaseCommit.Owner owner, PendingProgram program, Now now) {
    return begin(owner, program.txn(), List.of(program), now);
  }

  TwoPhaseCommit ofSeveralShards(
      TwoPhaseCommit.Owner owner, List<PendingProgram> programs, Now now) {
    TxnId oldest = programs.stream().map(PendingProgram::txn).min(TxnId::compareTo).orElseThrow();
    // As old as its oldest program, and never used again (rule Q8). No client has such a number.
    TxnId id = new TxnId(oldest.begin(), ~self.number(), hlc.unique(now.wallMicros()).packed(), 0);
    return begin(owner, id, programs, now);
  }

  /// Forgets a batch.
  ///
  /// @return its programs; none if no batch has this id
  List<PendingProgram> remove(TxnId id) {
    return Optional.ofNullable(underWay.remove(id)).orElse(List.of());
  }

  private TwoPhaseCommit begin(
      TwoPhaseCommit.Owner owner, TxnId id, List<PendingProgram> programs, Now now) {
    Timestamp after = Timestamp.ZERO;
    long dueMicros = 0;
    NodeId origin = programs.getFirst().origin();
    boolean isShared = programs.stream().anyMatch(program -> !program.origin().equals(origin));
    for (PendingProgram program : programs) {
      program.isShared = isShared;
      program.attempts++;
      program.batchSize = programs.size();
      after = Timestamp.max(after, program.after);
      dueMicros = Math.max(dueMicros, program.dueMicros());
    }
    ProgramParts parts = new ProgramParts(programs, router);
    List<ShardId> participants = parts.participants();
    Timestamp ts = Timestamp.max(canvass.proposed(participants, now), after.next());
    Timestamp deadline = ts.plusMillis(Math.max(0, dueMicros - now.monotonicMicros()) / 1_000);
    contention.sent();
    underWay.put(id, programs);
    return TwoPhaseCommit.of(
        owner,
        new Outcome.Token(id, participants, programs.getFirst().token.anchor()),
        parts.of(id, ts, deadline, self),
        0,
        dueMicros + patience.finishMicros());
  }
}
