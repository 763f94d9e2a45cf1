package meridian.federation.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.validate.BlockEffects;
import meridian.federation.validate.Validator;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.node.Now;
import meridian.storage.ShardMetadata;

/// Exchanges certified votes (receipts) with other shards, so that no transaction stays undecided
/// (rule Z3). It uses cluster-sending (Hellings and Sadoghi): instead of broadcasting, a replica
/// sends only to its own organization's replica of the receiving shard.
final class ReceiptRelay {
  private static final long ASK_MICROS = 1_000_000;

  /// The age of a vote from which another shard may soon need it for a fence (rule Z4).
  private static final long ORPHAN_MILLIS = 4_000;

  /// Each block header states the time up to which this shard has decided all transactions.
  /// Whenever that time passes a multiple of this interval, the shard sends the certified header to
  /// the other shards. They can then delete the votes that they retain for this shard (rule Z5).
  private static final long HEAD_MILLIS = 150_000;

  private final Validator validator;
  private final SubmissionPool pool;
  private final ReplicaHost host;
  private final ReceiptInbox inbox;
  private final ReceiptProver prover;

  /// The member number of each shard's last known leader.
  private final Map<ShardId, Integer> leaders = new TreeMap<>();

  private Optional<CommitProof> lastProof = Optional.empty();
  private long headPeriod;
  private long askAtMicros;

  /// For each member, the last transaction whose receipts were requested again.
  private final Map<Integer, TxnId> askedThrough = new TreeMap<>();

  ReceiptRelay(
      Validator validator,
      SubmissionPool pool,
      HeaderTree headers,
      ReplicaHost host,
      MemoryBudget budget) {

    this.validator = validator;
    this.pool = pool;
    this.host = host;
    this.prover = new ReceiptProver(validator.index(), headers, host, budget);
    this.inbox = new ReceiptInbox(validator, pool, budget);
    budget.register(host.shard(), inbox);
  }

  void applied(CommittedBlock committed, BlockEffects effects) {
    prover.applied(committed.proof());
    lastProof = Optional.of(committed.proof());
    effects.ended().forEach(inbox::drop);
    SortedMap<ShardId, List<ProvenReceipt>> outgoing = new TreeMap<>();
    for (ProvenReceipt proven : ProvenReceipt.allIn(committed)) {
      inbox.decideIfPossible(proven.receipt().txn(), host.now());
      proven
          .receipt()
          .participants()
          .forEach(shard -> outgoing.computeIfAbsent(shard, _ -> new ArrayList<>()).add(proven));
    }
    outgoing.keySet().removeIf(shard -> !isSenderFor(shard));
    outgoing.forEach(this::relay);
    long period = committed.block().header().settled().millis() / HEAD_MILLIS;
    if (period > headPeriod) {
      headPeriod = period;
      announce(Optional.of(committed.proof()));
    }
  }

  /// Whether this replica relays receipts to the shard `receiver`. Only 2f + 1 members relay: the
  /// one that leads that shard, and the next 2f in the configuration. With up to f faulty replicas
  /// in each of the two shards, at least one honest sender then reaches an honest receiver.
  private boolean isSenderFor(ShardId receiver) {
    List<Member> members = configuration().members();
    Optional<Member> leader = configuration().member(leaders.getOrDefault(receiver, 0));
    if (leader.isEmpty() || own().isEmpty()) {
      return true;
    }
    int rank =
        Math.floorMod(members.indexOf(own().get()) - members.indexOf(leader.get()), members.size());
    return rank <= 2 * configuration().faultsMax();
  }

  void receive(NodeId from, ReplicaMessage.Relay relay) {
    if (own().filter(member -> member.serverOf(relay.source()).id().equals(from)).isEmpty()) {
      return;
    }
    if (relay.source().equals(ShardId.DIRECTORY)) {
      send(relay.source(), List.of(), List.of(), lastProof);
      return;
    }
    leaders.put(relay.source(), relay.leader());
    relay.receipts().forEach(proven -> inbox.receive(proven, host.now()));
    relay.head().ifPresent(head -> pool.addProof(0, new Submission.Settled(head), host.now()));
    relay.wanted().forEach(txn -> prover.request(txn, List.of(relay.source())));
  }

  /// Asks a shard, on behalf of shard 0, for the proof of its last block (rule D21).
  void requestHead(ShardId shard) {
    send(shard, List.of(), List.of(), Optional.empty());
  }

  void tick(NodeId leader, Now now) {
    int leading = configuration().memberOf(leader).map(Member::number).orElse(0);
    if (!Objects.equals(leaders.put(host.shard(), leading), leading)) {
      announce(Optional.empty());
    }
    if (now.monotonicMicros() >= askAtMicros) {
      askAtMicros = now.monotonicMicros() + ASK_MICROS;
      inbox.expire(now);
      requestOverdueReceipts(now);
    }
    prover.advance(now).forEach(this::relay);
  }

  /// Requests the receipts of each member's overdue transactions, round-robin, so that those
  /// waiting for an unavailable shard do not block the others.
  private void requestOverdueReceipts(Now now) {
    SortedMap<Integer, NavigableSet<TxnId>> overdue = new TreeMap<>();
    for (TxnId txn : validator.applied().locks().overdue(host.clock())) {
      // Nobody repeats the receipts of a decision that has found its queue full (rule Z13).
      inbox.decideIfPossible(txn, now);
      if (lacksReceipts(txn)) {
        overdue.computeIfAbsent(MemberTxnIds.memberOf(txn), _ -> new TreeSet<>()).add(txn);
      }
    }
    overdue.forEach(
        (member, all) -> {
          TxnId last = askedThrough.getOrDefault(member, all.last());
          List<TxnId> some =
              Stream.concat(all.tailSet(last, false).stream(), all.headSet(last, true).stream())
                  .limit(ReplicaMessage.ITEMS_MAX)
                  .toList();
          askedThrough.put(member, some.getLast());
          requestReceipts(some);
        });
  }

  /// Whether an overdue transaction may have lost receipts. In an overloaded shard, most only wait
  /// for a block, and proving their votes again would delay that further (rule Z13).
  private boolean lacksReceipts(TxnId txn) {
    return validator.locks().contains(txn)
        && !pool.hasDecision(txn)
        && !missingVoters(txn).isEmpty()
        && (isSenderFor(host.shard()) || mayBeOrphaned(txn));
  }

  /// Returns the other participants whose receipts this replica lacks.
  private List<ShardId> missingVoters(TxnId txn) {
    return prepared(txn).part().participants().stream()
        .filter(shard -> !shard.equals(host.shard()) && !inbox.has(txn, shard))
        .toList();
  }

  private boolean mayBeOrphaned(TxnId txn) {
    return prepared(txn).ts().plusMillis(ORPHAN_MILLIS).isBefore(host.clock());
  }

  private ShardMetadata.Prepared prepared(TxnId txn) {
    return Objects.requireNonNull(validator.state().prepared().get(txn));
  }

  private void requestReceipts(List<TxnId> txns) {
    SortedMap<ShardId, List<TxnId>> wanted = new TreeMap<>();
    for (TxnId txn : txns) {
      List<ShardId> missing = missingVoters(txn);
      // A participant that has voted asks for this shard's receipt itself.
      if (mayBeOrphaned(txn)) {
        prover.request(txn, missing);
      }
      missing.forEach(shard -> wanted.computeIfAbsent(shard, _ -> new ArrayList<>()).add(txn));
    }
    wanted.forEach((shard, some) -> send(shard, List.of(), some, Optional.empty()));
  }

  private void announce(Optional<CommitProof> head) {
    if (!host.shard().equals(ShardId.DIRECTORY)) {
      configuration().shards().stream()
          .filter(shard -> !shard.equals(ShardId.DIRECTORY))
          .forEach(shard -> send(shard, List.of(), List.of(), head));
    }
  }

  private void relay(ShardId shard, List<ProvenReceipt> receipts) {
    ReplicaCodec.split(receipts, ProvenReceipt::sizeBytes)
        .forEach(some -> send(shard, some, List.of(), Optional.empty()));
  }

  private void send(
      ShardId shard, List<ProvenReceipt> receipts, List<TxnId> wanted, Optional<CommitProof> head) {
    ShardId source = host.shard();
    if (!shard.equals(source)) {
      var relay =
          new ReplicaMessage.Relay(
              shard, source, leaders.getOrDefault(source, 0), receipts, wanted, head);
      own().ifPresent(member -> host.send(member.serverOf(shard).id(), relay));
    }
  }

  private Optional<Member> own() {
    return configuration().memberOf(host.self());
  }

  private Configuration configuration() {
    return validator.applied().head().configuration();
  }
}
