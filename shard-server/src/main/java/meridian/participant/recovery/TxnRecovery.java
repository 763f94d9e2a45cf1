package meridian.participant.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.QueryOrFence;
import meridian.commit.TxnStatus;
import meridian.model.AbortReason;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.Settings;
import meridian.participant.vote.Leadership;
import meridian.participant.vote.StatusReplies;
import meridian.participant.vote.TxnLookup;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;
import meridian.storage.ShardMetadata;

/// Finishes transactions without their coordinators (rules R1, R3). It answers queries about this
/// shard's votes, and queries the other participants about the transactions left undecided here.
public final class TxnRecovery {
  /// A coordinator or shard that waits for this shard's vote to be chosen.
  private record Asker(NodeId node, ShardId shard) implements Comparable<Asker> {
    @Override
    public int compareTo(Asker other) {
      int byNode = node.compareTo(other.node);
      return byNode != 0 ? byNode : shard.compareTo(other.shard);
    }
  }

  private final ShardId shard;
  private final Group group;
  private final ShardState shardState;
  private final TxnLookup lookup;
  private final StatusReplies statuses;
  private final Leadership leadership;
  private final OrphanResolver orphans;

  /// The pending queries about transactions whose votes are logged but not chosen yet.
  private final NavigableMap<TxnId, List<Asker>> askers = new TreeMap<>();

  public TxnRecovery(
      ShardId shard,
      Settings settings,
      Group group,
      ShardState shardState,
      TxnLookup lookup,
      StatusReplies statuses,
      Leadership leadership,
      RandomGenerator random) {
    this.shard = shard;
    this.group = group;
    this.shardState = shardState;
    this.lookup = lookup;
    this.statuses = statuses;
    this.leadership = leadership;
    this.orphans = new OrphanResolver(shard, settings, group, lookup, random);
  }

  public void follow() {
    askers.clear();
    orphans.follow();
  }

  // ---- answering

  public void on(ParticipantMessage.QueryOrFence m, NodeId from, Effects out) {
    if (m.asker().equals(shard)) {
      onStaleVote(m, out);
      return;
    }
    if (isAbandonedByCoordinator(m, from)) {
      orphans.expedite(m.txn());
    }
    Asker asker = new Asker(from, m.asker());
    // Answer only from chosen entries (rule R1): an entry that is merely accepted may still be
    // replaced.
    Optional<TxnStatus> chosen = lookup.chosen(m.txn());
    if (chosen.isPresent()) {
      sendStatus(asker, m.txn(), chosen.get(), out);
      return;
    }
    if (shardState.prepared().containsKey(m.txn())) {
      return; // The programs' inputs are not available yet. The sender retries.
    }
    if (leadership.active().isEmpty()) {
      if (m.asker().equals(QueryOrFence.COORDINATOR)) {
        out.send(
            from,
            new CoordinatorMessage.NotLeader(shard, group.promised(), Optional.of(m.txn()), 0));
      }
      return;
    }
    Voter leading = leadership.active().get();
    // Do not log a NO when another shard asks about a transaction that is still being validated.
    // Otherwise a transaction whose validation outlasts the recovery timeout would be aborted on
    // every attempt. Waiting is safe, since this leader votes by the transaction's deadline even if
    // the coordinator has died (rule S12).
    boolean isVoteComing =
        !m.asker().equals(QueryOrFence.COORDINATOR) && leading.hasLongValidation(m.txn());
    // Nor log a NO for a program in an undecided batch, which may still run it. The query is
    // answered when the batch ends (rule Q6).
    if (!isVoteComing
        && leading.tail().lastEntryOf(m.txn()).isEmpty()
        && !leading.tail().isInBatch(m.txn())) {
      if (!m.txn().begin().isAfter(shardState.watermark())) {
        sendStatus(asker, m.txn(), new TxnStatus.Forgotten(), out);
        return;
      }
      if (m.asker().equals(QueryOrFence.COORDINATOR) && isOutdated(m, leading)) {
        group.sendMap(from, out);
        return;
      }
      if (awaitsMigrationKnownTo(m, leading)) {
        return; // The coordinator asks again.
      }
      AbortReason reason = whyFenced(m);
      leading.fence(m.txn(), m.participants(), NodeId.NONE, reason, out);
    }
    List<Asker> waiting = askers.computeIfAbsent(m.txn(), t -> new ArrayList<>());
    if (!waiting.contains(asker)) {
      waiting.add(asker);
    }
  }

  /// Whether a prepared transaction's coordinator queries other shards than its participants, as it
  /// does after a migration or its own restart. Their votes may not decide the transaction: after a
  /// merge, the keys stay locked until a participant fences the merge's source (rule H8).
  private boolean isAbandonedByCoordinator(ParticipantMessage.QueryOrFence m, NodeId from) {
    ShardMetadata.Prepared undecided = shardState.prepared().get(m.txn());
    return undecided != null
        && leadership.active().isPresent()
        && from.equals(undecided.part().coordinator())
        && !m.participants().equals(undecided.part().participants());
  }

  /// Handles an elector's report of a stale tentative vote (rule E5). If the log lacks the
  /// transaction, the leader logs a NO, which releases the vote. A transaction that waits for a
  /// lock will be logged anyway.
  private void onStaleVote(ParticipantMessage.QueryOrFence m, Effects out) {
    if (leadership.active().isEmpty()) {
      return;
    }
    Voter leading = leadership.active().get();
    boolean isKnown = lookup.isChosen(m.txn()) || leading.tail().lastEntryOf(m.txn()).isPresent();
    if (!isKnown
        && !isOutdated(m, leading)
        && !leading.isWaiting(m.txn())
        && m.txn().begin().isAfter(leading.tail().watermark())) {
      String why = "it was received solely by a follower of " + shard;
      leading.fence(
          m.txn(),
          m.participants(),
          NodeId.NONE,
          AbortReason.of(AbortReason.Kind.RECOVERED, why),
          out);
    }
  }

  /// Returns whether the requester's map lacks a migration of this shard. This shard must then not
  /// log a NO, because the migration's target may commit the transaction (rule H7). Only
  /// coordinators need this check. A requesting shard has already voted with this shard as a
  /// participant, so the transaction cannot commit without this shard.
  ///
  /// A rebuild may end a plan differently than the lost members did, so a coordinator may also know
  /// a different migration with the same number (rule N11).
  private static boolean isOutdated(ParticipantMessage.QueryOrFence m, Voter leading) {
    Migrations logged = leading.tail().ownership().migrations();
    boolean isOtherEnd = m.lastMigration().isPresent() && !m.lastMigration().equals(logged.last());
    return m.migrations() < logged.count() || (m.migrations() == logged.count() && isOtherEnd);
  }

  /// Returns whether this shard is the target of a migration that the requester considers finished,
  /// but that is still only planned in this log. A rebuild of the source may yet undo the
  /// migration, and commit the transaction there (rule N11).
  private boolean awaitsMigrationKnownTo(ParticipantMessage.QueryOrFence m, Voter leading) {
    Migrations logged = leading.tail().ownership().migrations();
    return m.migrations() > logged.count()
        && logged.plan().filter(plan -> plan.target().equals(shard)).isPresent();
  }

  /// Returns the abort reason for a transaction that a query fences.
  private AbortReason whyFenced(ParticipantMessage.QueryOrFence m) {
    String when =
        m.asker().equals(QueryOrFence.COORDINATOR)
            ? "its coordinator gave up"
            : m.asker() + " asked";
    return AbortReason.of(
        AbortReason.Kind.RECOVERED,
        "it was unfinished and had not reached " + shard + " when " + when);
  }

  /// Sends a status to a requester. Even a rebuilt shard reports its votes on migrated keys to
  /// other shards. Its lost members may have committed the transaction, and any other answer would
  /// abort the requester's part (rule N21).
  private void sendStatus(Asker asker, TxnId txn, TxnStatus status, Effects out) {
    if (asker.shard().equals(QueryOrFence.COORDINATOR)) {
      statuses.send(asker.node(), txn, status, out);
    } else {
      out.send(
          asker.node(), new ParticipantMessage.StatusReport(asker.shard(), shard, txn, status));
    }
  }

  /// Answers the pending queries about a transaction whose vote is chosen, or about a program whose
  /// batch has ended. If the status is not available yet, the requesters retry.
  public void chosen(TxnId txn, Effects out) {
    List<Asker> waiting = askers.remove(txn);
    if (waiting != null) {
      lookup
          .chosenIfReadable(txn)
          .ifPresent(status -> waiting.forEach(asker -> sendStatus(asker, txn, status, out)));
    }
  }

  // ---- asking

  /// Returns whether a request repeats a prepared part without its content. A coordinator sends
  /// such a reminder in reply to `WhatBecameOf`, to postpone recovery while a large part may still
  /// be in transit to another shard (rule R4).
  public boolean isReminder(ParticipantMessage.PrepareTxn m) {
    ShardMetadata.Prepared undecided = shardState.prepared().get(m.part().txn());
    return undecided != null && undecided.part().bare().equals(m.part());
  }

  public void postpone(TxnId txn) {
    orphans.postpone(txn);
  }

  public void on(ParticipantMessage.StatusReport m, Effects out) {
    ShardMetadata.Prepared undecided = shardState.prepared().get(m.txn());
    // Ignore an answer that cannot be acted on now, so that the query is repeated.
    if (undecided == null) {
      return;
    }
    leadership
        .active()
        .filter(leading -> leading.tail().decision(m.txn()).isEmpty())
        .ifPresent(
            leading -> orphans.on(m, undecided).ifPresent(d -> leading.decide(m.txn(), d, out)));
  }

  /// Resolves the transactions that have been undecided for too long. This replica must be the
  /// leader.
  public void tick(Voter leading, Now now, Effects out) {
    NavigableMap<TxnId, ShardMetadata.Prepared> undecided = new TreeMap<>(shardState.prepared());
    undecided.keySet().removeIf(txn -> leading.tail().decision(txn).isPresent());
    orphans
        .tick(undecided, now, out)
        .forEach((txn, decision) -> leading.decide(txn, decision, out));
  }
}
