package meridian.participant.leaderless.model;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import meridian.participant.leaderless.model.ModelMessage.Promise;

/// A replica's Paxos log. Elections know nothing of leaderless votes.
final class ModelReplica {
  final int id;
  final ModelVoter voter;
  final ModelLeader leader;
  boolean isDown;
  boolean leads;
  int promised;
  int logBallot;
  ModelLog log;
  ModelLog applied;

  private final ModelShard shard;

  /// The promises that this replica has collected as a candidate.
  private final Map<Integer, Promise> promises = new TreeMap<>();

  ModelReplica(ModelShard shard, int id) {
    this.shard = shard;
    this.id = id;
    this.log = shard.oracle.chosen;
    this.applied = log;
    this.voter = new ModelVoter(shard, this);
    this.leader = new ModelLeader(shard, this);
  }

  void on(ModelMessage message, int from) {
    switch (message) {
      case ModelMessage.PreAccept m -> voter.onPreAccept(m.subject());
      case ModelMessage.PreAcceptReply m -> voter.onReply(m.subject(), from);
      case ModelMessage.CommitNotice m -> voter.commits.onNotice(m.subject());
      case ModelMessage.Report m -> leader.onReport(m, from);
      case ModelMessage.Prepare m -> onPrepare(m.ballot(), from);
      case Promise m -> onPromise(m, from);
      case ModelMessage.Accept m -> onAccept(m, from);
    }
  }

  void campaign() {
    if (isDown) {
      return;
    }
    do {
      promised++;
    } while (promised % shard.size != id);
    leads = false;
    promises.clear();
    promises.put(id, new Promise(promised, logBallot, log));
    shard.broadcast(id, new ModelMessage.Prepare(promised));
  }

  private void onPrepare(int ballot, int from) {
    if (ballot > promised) {
      promised = ballot;
      leads = false;
      shard.send(id, from, new Promise(ballot, logBallot, log));
    }
  }

  private void onPromise(Promise promise, int from) {
    if (promises.isEmpty()
        || promise.ballot() != promised
        || promises.get(id).ballot() != promised) {
      return;
    }
    promises.put(from, promise);
    if (promises.size() >= shard.majority) {
      log =
          Collections.max(
                  promises.values(),
                  Comparator.comparingInt(Promise::logBallot)
                      .thenComparingInt(one -> one.log().length))
              .log();
      promises.clear();
      lead();
    }
  }

  void lead() {
    leads = true;
    logBallot = promised;
    leader.reset();
    ModelLog barrier = log.next();
    barrier.releaseClaims();
    shard.oracle.ballotBegun(promised, barrier.length);
    store(barrier, "barrier", promised);
  }

  void replicate() {
    shard.broadcast(id, new ModelMessage.Accept(promised, log));
  }

  private void onAccept(ModelMessage.Accept accept, int from) {
    if (accept.ballot() < promised) {
      return;
    }
    promised = accept.ballot();
    leads = false;
    if (promised != logBallot || accept.log().length > log.length) {
      logBallot = promised;
      store(accept.log(), "log of ballot", promised);
    }
    voter.report().ifPresent(report -> shard.send(id, from, report));
  }

  void store(ModelLog next, String what, int number) {
    shard.trace(id, "stores", what, number, "through slot", next.length);
    log = next;
    voter.logChanged();
    shard.oracle.accepted(this);
  }

  /// Applies some or all of the chosen entries that this replica holds.
  void apply(boolean all) {
    ModelLog chosen = log.commonPrefix(shard.oracle.chosen);
    if (chosen.length > applied.length) {
      applied =
          all ? chosen : chosen.upTo(shard.random.nextInt(applied.length + 1, chosen.length + 1));
      shard.trace(id, "applies", applied.length);
      voter.logChanged();
    }
  }

  void restart() {
    shard.trace(id, isDown ? "stops" : "restarts");
    leads = false;
    promises.clear();
    if (shard.chance(30)) {
      applied = applied.upTo(shard.random.nextInt(applied.length + 1));
    }
    voter.restart();
  }

  void stop() {
    isDown = true;
    restart();
  }
}
