package meridian.simulate.explore;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.txn.ClientMessage;

/// Checks the invariants of every state.
///
/// - All replicas apply the same entry in each slot.
/// - A log holds at most one vote on a transaction.
/// - The outcome and commit timestamp reported to a client match the logs.
/// - A reported commit is in every log with a higher ballot than its votes, at or below the
///   reported timestamp, so that every later leader knows it.
/// - A majority of each participant holds a reported commit, in their logs or as tentative votes.
/// - For a reported abort, a majority of some participant has logged a NO vote. Later leaders
///   therefore cannot prepare the transaction in all participants, which would commit it (rule C3).
/// - Transactions are strictly serializable: a reader commits before a transaction that overwrites
///   what it read, and a transaction commits after one whose write it read or overwrote.
final class SafetyOracle {
  private final Scenario scenario;
  private final List<TxnId> txns;
  private final List<ShardId> shards;

  /// The participants of each transaction.
  private final List<List<ShardId>> participants = new ArrayList<>();

  SafetyOracle(Scenario scenario) {
    this.scenario = scenario;
    this.txns = scenario.txns();
    this.shards = scenario.shards();
    for (int txn = 0; txn < txns.size(); txn++) {
      int number = txn;
      participants.add(shards.stream().filter(shard -> takesPart(number, shard)).toList());
    }
  }

  /// Records the entries that a server has applied.
  ///
  /// @throws TransitionSystem.InvariantViolation if another server has applied a different entry in
  ///   the same slot
  ObservedResults chosen(ObservedResults told, ServerReplicaViews holdings) {
    return told.remembered(
        holdings,
        () -> {
          ObservedResults after = told;
          for (ReplicaView held : holdings.shards()) {
            after = chosen(after, shards.indexOf(held.shard()), held.chosen());
          }
          return after;
        });
  }

  private static ObservedResults chosen(ObservedResults told, int shard, List<LogEntry> applied) {
    List<LogEntry> known = told.chosen(shard);
    int common = Math.min(known.size(), applied.size());
    for (int i = 0; i < common; i++) {
      if (!known.get(i).equals(applied.get(i))) {
        throw new TransitionSystem.InvariantViolation(
            "two entries are chosen in one slot: " + known.get(i) + " and " + applied.get(i));
      }
    }
    return applied.size() > known.size() ? told.withChosen(shard, applied) : told;
  }

  /// Returns the invariant violation in a state, if any. Most checks depend only on one server and
  /// the observations so far, and are cached.
  Optional<String> violation(GlobalState state) {
    ObservedResults told = state.told();
    long[] backed = new long[state.inboxes().length];
    for (int server = 0; server < backed.length; server++) {
      ServerReplicaViews holdings = state.locals()[server].holdings();
      ObservedResults.Judgement judgement = told.judged(holdings, () -> judgement(told, holdings));
      if (judgement.complaint().isPresent()) {
        return judgement.complaint();
      }
      backed[server] = judgement.backed();
    }
    return backing(told, backed)
        .or(() -> told.judged(() -> checkCommitTimestamps(told).or(() -> order(told))));
  }

  private ObservedResults.Judgement judgement(ObservedResults told, ServerReplicaViews holdings) {
    long backed = 0;
    for (ReplicaView held : holdings.shards()) {
      Optional<String> complaint = violation(told, held);
      if (complaint.isPresent()) {
        return new ObservedResults.Judgement(complaint, 0);
      }
      int shard = shards.indexOf(held.shard());
      for (int txn = 0; txn < txns.size(); txn++) {
        boolean backs =
            told.outcome(txn).orElse(null) instanceof Outcome.Aborted
                ? held.refuses(txns.get(txn), told.proof(txn, shard))
                : held.backs(txns.get(txn), told.proof(txn, shard));
        backed |= backs ? bit(txn, shard) : 0;
      }
    }
    return new ObservedResults.Judgement(Optional.empty(), backed);
  }

  private long bit(int txn, int shard) {
    return 1L << (txn * shards.size() + shard);
  }

  /// Checks that a majority supports each reported outcome: in every participant for a commit, and
  /// in at least one for an abort.
  private Optional<String> backing(ObservedResults told, long[] backed) {
    for (int txn = 0; txn < txns.size(); txn++) {
      int unbacked = 0;
      for (ShardId shard : participants.get(txn)) {
        unbacked += isBacked(bit(txn, shards.indexOf(shard)), backed) ? 0 : 1;
      }
      boolean holds =
          switch (told.outcome(txn).orElse(null)) {
            case null -> true;
            case Outcome.Committed committed -> unbacked == 0;
            case Outcome.Aborted aborted -> unbacked < participants.get(txn).size();
            case Outcome.Unknown unknown -> true;
          };
      if (!holds) {
        return Optional.of(
            "a client was told that %s is %s, and no majority stands behind it"
                .formatted(
                    name(txn),
                    told.outcome(txn).get() instanceof Outcome.Aborted ? "aborted" : "committed"));
      }
    }
    return Optional.empty();
  }

  private boolean isBacked(long bit, long[] backed) {
    int backing = 0;
    for (long server : backed) {
      backing += (server & bit) != 0 ? 1 : 0;
    }
    return backing >= scenario.servers().size() / 2 + 1;
  }

  private boolean takesPart(int txn, ShardId shard) {
    Scenario.ClientRequest wish = scenario.wishes().get(txn);
    ShardMap map = scenario.layout().map();
    return wish.reads(map).stream().anyMatch(read -> read.shard().equals(shard))
        || wish.writes().stream().anyMatch(key -> map.owner(key).id().equals(shard));
  }

  private Optional<String> violation(ObservedResults told, ReplicaView held) {
    int shard = shards.indexOf(held.shard());
    for (int txn = 0; txn < txns.size(); txn++) {
      if (held.votes(txns.get(txn)) > 1) {
        return Optional.of("a log holds two votes on " + name(txn));
      }
      Optional<String> complaint =
          switch (told.outcome(txn).orElse(null)) {
            case null -> Optional.empty();
            case Outcome.Committed committed -> committed(told, held, shard, txn, committed.ts());
            case Outcome.Aborted aborted -> aborted(held, txn);
            case Outcome.Unknown unknown -> Optional.empty();
          };
      if (complaint.isPresent()) {
        return complaint;
      }
    }
    return Optional.empty();
  }

  private Optional<String> committed(
      ObservedResults told, ReplicaView held, int shard, int txn, Timestamp cts) {
    Optional<LogEntry> vote = held.vote(txns.get(txn));
    Ballot proof = told.proof(txn, shard);
    if (vote.isEmpty()) {
      // A leaderless vote has ballot zero, and may be missing from the log while the shard is
      // leaderless. Afterwards it must be logged, so that a later leader cannot lose the commit
      // (rule O9).
      boolean mayFollow = proof.equals(Ballot.ZERO) && held.isLeaderless();
      return held.logBallot().isAbove(proof) && !mayFollow
          ? Optional.of(
              "a client was told that "
                  + name(txn)
                  + " is committed, and the log of ballot "
                  + held.logBallot()
                  + " does not know of it")
          : Optional.empty();
    }
    boolean agrees =
        switch (vote.get().command()) {
          case Command.Prepare p -> !p.ts().isAfter(cts);
          case Command.OnePhase o -> o.ts().equals(cts);
          case Command.Fence f -> false;
          default -> throw new IllegalStateException("no vote: " + vote);
        };
    // Tolerate a mismatch in the log of a lower ballot, whose entry may never have been chosen.
    return agrees || held.logBallot().isBelow(proof)
        ? Optional.empty()
        : Optional.of(
            "a client was told that "
                + name(txn)
                + " is committed at "
                + cts
                + ", and a log says "
                + held.entries());
  }

  private Optional<String> aborted(ReplicaView held, int txn) {
    return ReplicaView.committed(held.chosen(), txns.get(txn)).isPresent()
        ? Optional.of(
            "a client was told that " + name(txn) + " is aborted, and a log has it committed")
        : Optional.empty();
  }

  /// Checks that logged commit timestamps equal those reported to clients.
  private Optional<String> checkCommitTimestamps(ObservedResults told) {
    for (int txn = 0; txn < txns.size(); txn++) {
      if (told.outcome(txn).orElse(null) instanceof Outcome.Committed committed) {
        for (int shard = 0; shard < shards.size(); shard++) {
          Optional<Timestamp> end = ReplicaView.committed(told.chosen(shard), txns.get(txn));
          if (end.filter(ts -> !ts.equals(committed.ts())).isPresent()) {
            return Optional.of(name(txn) + " is committed at two timestamps: " + end + committed);
          }
        }
      }
    }
    return Optional.empty();
  }

  /// Checks that commit timestamps agree with the dependencies between readers and writers.
  private Optional<String> order(ObservedResults told) {
    for (int reader = 0; reader < txns.size(); reader++) {
      for (int writer = 0; writer < txns.size(); writer++) {
        Optional<Timestamp> read = committed(told, reader);
        Optional<Timestamp> written = committed(told, writer);
        if (reader != writer && read.isPresent() && written.isPresent()) {
          Optional<String> complaint =
              order(told, reader, writer, read.get().isBefore(written.get()));
          if (complaint.isPresent()) {
            return complaint;
          }
        }
      }
    }
    return Optional.empty();
  }

  private Optional<String> order(
      ObservedResults told, int reader, int writer, boolean readerFirst) {
    for (ClientMessage.ShardRead read :
        scenario.wishes().get(reader).reads(scenario.layout().map())) {
      List<LogEntry> log = told.chosen(shards.indexOf(read.shard()));
      boolean overwrites =
          scenario.wishes().get(writer).writes().stream()
              .anyMatch(key -> read.observed().range().contains(key));
      OptionalLong readAt = slotRead(read, log, txns.get(reader));
      if (overwrites && readAt.isPresent()) {
        List<LogEntry> seen = log.subList(0, (int) Math.min(log.size(), readAt.getAsLong()));
        boolean sawIt = ReplicaView.committed(seen, txns.get(writer)).isPresent();
        if (sawIt == readerFirst) {
          return Optional.of(
              "%s has %s what %s wrote in %s, and is committed %s it"
                  .formatted(
                      name(reader),
                      sawIt ? "seen" : "not seen",
                      name(writer),
                      read.shard(),
                      readerFirst ? "below" : "above"));
        }
      }
    }
    return Optional.empty();
  }

  /// Returns the slot that a read observed; empty if the chosen log does not determine it yet.
  private static OptionalLong slotRead(
      ClientMessage.ShardRead read, List<LogEntry> log, TxnId reader) {
    if (!read.observed().isAtVote()) {
      return OptionalLong.of(read.observed().slot());
    }
    return ReplicaView.vote(log, reader).stream().mapToLong(LogEntry::slot).findFirst();
  }

  /// Returns a transaction's commit timestamp, as reported to its client or found in a chosen log.
  private Optional<Timestamp> committed(ObservedResults told, int txn) {
    if (told.outcome(txn).orElse(null) instanceof Outcome.Committed committed) {
      return Optional.of(committed.ts());
    }
    for (int shard = 0; shard < shards.size(); shard++) {
      Optional<Timestamp> ts = ReplicaView.committed(told.chosen(shard), txns.get(txn));
      if (ts.isPresent()) {
        return ts;
      }
    }
    return Optional.empty();
  }

  static String name(int txn) {
    return "T" + (txn + 1);
  }

  /// Returns the commit timestamp if the entry commits the transaction.
  static Optional<Timestamp> commit(LogEntry entry, TxnId txn) {
    return switch (entry.command()) {
      case Command.Decide d
          when d.txn().equals(txn) && d.decision() instanceof Decision.Commit commit ->
          Optional.of(commit.ts());
      case Command.OnePhase o when o.part().txn().equals(txn) -> Optional.of(o.ts());
      case Command.CommitBatch _ ->
          entry.unbatched().stream().flatMap(member -> commit(member, txn).stream()).findAny();
      default -> Optional.empty();
    };
  }
}
