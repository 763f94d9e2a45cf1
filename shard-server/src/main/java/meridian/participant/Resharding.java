package meridian.participant;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import meridian.commit.ParticipantMessage;
import meridian.ledger.Ledger;
import meridian.log.Command;
import meridian.log.Decision;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;

/// A leader's part in splits and merges, for one ballot. It logs the plan that the directory has
/// for its shard. From then on the two shards need nobody else.
final class Resharding {
  private final Group group;
  private final Ledger ledger;
  private final Voter voter;
  private final RandomGenerator random;
  private final Inheriting inheriting;
  private final LostCessions lost;
  private Ceding ceding;
  private List<Leftovers> leftovers;

  Resharding(Group group, Ledger ledger, Voter voter, RandomGenerator random) {
    this.group = group;
    this.ledger = ledger;
    this.voter = voter;
    this.random = random;
    this.inheriting = new Inheriting(group, ledger, voter);
    this.ceding = new Ceding(group, ledger, voter, random);
    this.leftovers = Leftovers.of(ledger);
    this.lost = new LostCessions(group, ledger);
  }

  /// Whether another shard may own some of this shard's keys (rule N11).
  boolean isInDoubt() {
    return lost.isInDoubt(ceding.isCopyAccepted());
  }

  /// Whether the logged end of a plan stands, or an operator has given the heir up (rule N22).
  boolean mayReportEnd() {
    return !isInDoubt() || lost.isHeirGivenUp();
  }

  /// Logs what a request asks of an heir, and returns whether it could.
  boolean take(ParticipantMessage.ToHeir m, NodeId from, Effects out) {
    boolean mayLackCession = lost.awaitsMap() || lost.missing().isPresent();
    return group.mayPropose() && !mayLackCession && inheriting.take(m, from, out);
  }

  void on(ParticipantMessage.HeirReply m, Now now) {
    ceding.on(m, now);
  }

  /// @param settled the part that ended with the command, if one did
  void applied(Command command, Optional<TxnPart> settled, Effects out) {
    if (command instanceof Command.OnePhase done) {
      ceding.written(done.part(), done.ts());
    } else if (command instanceof Command.Decide(var _, Decision.Commit commit)) {
      ceding.written(settled.orElseThrow(), commit.ts());
    } else if (command instanceof Command.Remap(ShardMap map)) {
      leftovers = Leftovers.of(ledger);
      ceding =
          map.cessions().plan().isPresent() ? new Ceding(group, ledger, voter, random) : ceding;
    }
    inheriting.reply(out);
  }

  /// @throws meridian.storage.CorruptRecord if a version to be copied or deleted is stored damaged
  void tick(Timestamp clock, Now now, Effects out) {
    if (!group.mayPropose()
        || !ledger.isWhole()
        || !voter.tail().ownership().cessions().equals(ledger.ownership().cessions())) {
      return;
    }
    // By an old map, it could end a plan that has ended otherwise, or finish a copy that it must
    // withdraw (rule N11).
    if (lost.awaitsMap()) {
      return;
    }
    Optional<ShardMap> missing =
        isInDoubt() ? lost.missing().or(() -> lost.renew(clock)) : Optional.empty();
    // The node's map may be past a plan that a rebuilt heir has lost. Without the plan, that heir
    // would never answer a ceding shard in doubt (rule N11).
    Optional<ShardMap> planned = withPlan(group.map()).or(() -> withPlan(group.recordedMap()));
    if (missing.isPresent()) {
      lost.cutoff(missing.get()).ifPresent(cutoff -> forgetOutcomes(cutoff, clock, out));
      // The limit replaces the floor that the ceding shard had sent (rule H5).
      voter.append(new Command.TsLimit(clock), out);
      voter.append(new Command.Remap(missing.get()), out);
      voter.close(KeyRange.NONE, out);
      ceding = new Ceding(group, ledger, voter, random);
    } else if (planned.isPresent()) {
      voter.append(new Command.Remap(planned.get()), out);
    } else if (isNews(group.map()) && isMergeWithdrawn()) {
      voter.append(new Command.Remap(group.map().withoutPlan()), out);
    } else if (ledger.ownership().cessions().stage() > 0) {
      ceding.tick(ledger.map().orElseThrow(), isInDoubt(), clock, now, out);
      if (group.hasMemoryForEntries()) {
        leftovers.forEach(some -> some.tick(voter, now, out));
      }
    }
  }

  /// The map, if it has a plan for this shard that is to be logged.
  private Optional<ShardMap> withPlan(ShardMap map) {
    boolean isConcerned =
        map.cessions().plan().filter(plan -> plan.concerns(ledger.shard())).isPresent();
    return isConcerned && isNews(map) ? Optional.of(map) : Optional.empty();
  }

  private boolean isNews(ShardMap map) {
    return map.cessions().stage() > ledger.ownership().cessions().stage() && !lost.isHiddenBy(map);
  }

  /// Raises the watermark over every transaction whose outcome a lost cession makes uncertain. Up
  /// to the cutoff, the heir may have writes that this log lacks (rules L2, N11). This log may also
  /// have writes that the heir lacks (rule N21).
  private void forgetOutcomes(Timestamp cutoff, Timestamp clock, Effects out) {
    Timestamp latest =
        ledger.prepared().keySet().stream()
            .map(TxnId::begin)
            .reduce(voter.tail().beginMax(), Timestamp::max);
    // A transaction that was refused for its clock may have begun at any time.
    Timestamp logged = Timestamp.min(latest, clock.plusMillis(group.closing().aheadMillisMax()));
    voter.append(
        new Command.Collect(Timestamp.max(cutoff, logged), new TreeMap<>(), 0, Timestamp.ZERO),
        out);
  }

  /// Whether this shard awaits a merge, and a later map shows it without those keys. The ceding
  /// shard stops telling it once it takes part in another plan (rule H11).
  private boolean isMergeWithdrawn() {
    ShardId self = ledger.shard();
    return ledger.ownership().cessions().plan().filter(p -> p.heir().equals(self)).isPresent()
        && group.map().find(self).filter(shard -> shard.range().equals(group.keys())).isPresent();
  }
}
