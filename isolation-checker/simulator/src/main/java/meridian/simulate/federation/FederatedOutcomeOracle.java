package meridian.simulate.federation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.federation.entry.MemberTxnIds;
import meridian.model.BatchedProgram;
import meridian.model.Invariant;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.program.Inputs;
import meridian.simulate.oracle.ClientOutcomeChecks;

/// Checks atomicity, and the outcomes reported to clients, against the chains. A fast vote is
/// reported before any chain has it, so the checks run at the end.
final class FederatedOutcomeOracle implements ClientOutcomeChecks {
  private record Place(TxnId txn, ShardId shard) {}

  private record Effect(
      List<ShardId> participants, List<BatchedProgram> programs, Timestamp ts, Inputs inputs) {}

  private record Claim(TxnId txn, boolean isCommitted) {}

  private final FederatedCluster cluster;
  private final Map<Place, TxnPart> prepared = new LinkedHashMap<>();
  private final Map<Place, Effect> effects = new LinkedHashMap<>();
  private final Set<Place> programsRun = new LinkedHashSet<>();

  /// The client-assigned ids of the honest members' transactions and programs that took effect.
  private final Set<TxnId> committed = new TreeSet<>();

  private final Set<TxnId> strayed = new TreeSet<>();
  private final List<Claim> claims = new ArrayList<>();
  private final List<Set<TxnId>> requests = new ArrayList<>();

  FederatedOutcomeOracle(FederatedCluster cluster) {
    this.cluster = cluster;
  }

  void applied(ShardId shard, Command command) {
    switch (command) {
      case Command.Prepare prepare -> prepared.put(new Place(prepare.txn(), shard), prepare.part());
      case Command.OnePhase single ->
          commit(single.part(), new Decision.Commit(single.ts(), single.inputs()));
      case Command.Decide decide -> {
        TxnPart part =
            Invariant.present(
                prepared.remove(new Place(decide.txn(), shard)),
                "atomicity: %s has not prepared %s",
                shard,
                decide);
        if (decide.decision() instanceof Decision.Commit commit) {
          cluster.count(FederatedCoveragePoint.CROSS_SHARD_COMMITS);
          commit(part, commit);
        }
      }
      case Command.Collect _ -> cluster.count(FederatedCoveragePoint.GARBAGE_COLLECTIONS);
      case Command.CommitBatch batch -> throw batch.unexpected();
      case Command.Fence _, Command.OfGroup _ -> {}
    }
  }

  private void commit(TxnPart part, Decision.Commit commit) {
    var place = new Place(part.txn(), part.shard());
    Invariant.check(
        effects.put(
                place,
                new Effect(part.participants(), part.programs(), commit.ts(), commit.inputs()))
            == null,
        "atomicity: %s commits twice",
        place);
    for (BatchedProgram program : part.programs()) {
      cluster.count(FederatedCoveragePoint.PROGRAMS);
      Invariant.check(
          programsRun.add(new Place(program.txn(), part.shard())),
          "atomicity: %s runs twice",
          program.txn());
    }
    if (cluster.plan().isHonest(MemberTxnIds.memberOf(part.txn()))) {
      committed.add(MemberTxnIds.untag(part.txn()));
      part.programs().forEach(program -> committed.add(MemberTxnIds.untag(program.txn())));
    } else {
      cluster.count(FederatedCoveragePoint.BYZANTINE_COMMITS);
    }
  }

  /// Returns a check that the transactions which hold locks now have released them.
  Supplier<Optional<String>> heldLocks() {
    List<Place> holders = List.copyOf(prepared.keySet());
    return () ->
        holders.stream()
            .filter(prepared::containsKey)
            .findFirst()
            .map(place -> place + " keeps its locks");
  }

  /// Runs all checks. No transaction may still hold locks.
  void check() {
    effects.forEach(
        (place, effect) -> {
          for (ShardId shard : effect.participants) {
            Invariant.check(
                effect.equals(effects.get(new Place(place.txn, shard))),
                "atomicity: %s has committed, but not equally in %s",
                place,
                shard);
          }
        });
    committed.removeAll(strayed);
    for (Claim claim : claims) {
      Invariant.check(
          committed.contains(claim.txn) == claim.isCommitted,
          "outcomes: the chains contradict a client's %s",
          claim);
    }
    for (Set<TxnId> attempts : requests) {
      Invariant.check(
          attempts.stream().filter(committed::contains).count() <= 1,
          "outcomes: one request has taken effect several times: %s",
          attempts);
    }
  }

  @Override
  public void takesEffectOnce(Set<TxnId> attempts) {
    requests.add(attempts);
  }

  @Override
  public void strayed(TxnId id) {
    strayed.add(id);
  }

  @Override
  public void checkClient(TxnId id, boolean isCommitted) {
    claims.add(new Claim(id, isCommitted));
  }
}
