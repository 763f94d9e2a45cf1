package meridian.simulate.federation.byzantine;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.entry.TxnFormats;
import meridian.federation.fast.FastMessage.FastRequest;
import meridian.federation.replica.ReplicaMessage;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.InvalidChain;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.RequestResults;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.ProgramCall;
import meridian.simulate.kernel.SeededRandom;
import meridian.wire.ProgramCodec;

/// Submits transactions whose parts are missing, inconsistent, repeated or forbidden.
final class RogueCoordinator implements Attack {
  private enum Trick {
    VALID_PAYMENT,
    ORPHAN,
    TWO_AMOUNTS,
    TWO_SHARD_LISTS,
    HALF_PAYMENT,
    FALSE_CALLER,
    THEFT,
    FOREIGN_RESULT,
    CANCELLATION,
    CONFLICTS,
    REUSED_PROGRAM,
    REPLAY,
    CORRUPTION
  }

  private final AttackContext attacker;
  private final SeededRandom chance;
  private final ShardId first = new ShardId(1);
  private final ShardId last;
  private final List<ShardId> both;
  private final List<TxnPart> earlier = new ArrayList<>();

  RogueCoordinator(AttackContext attacker) {
    this.attacker = attacker;
    this.chance = attacker.chance();
    this.last = attacker.node().configuration().shards().getLast();
    this.both = List.of(first, last);
  }

  /// Tries to cancel others' transactions, and to use their ids.
  @Override
  public boolean admits(NodeId from, Message message) {
    if (message instanceof ReplicaMessage.Submit submit
        && !submit.submissions().isEmpty()
        && chance.percent(10)
        && Decoder.decode(submit.submissions().getFirst().unsafeBytes(), Submission::read)
            instanceof SignedRequest signed
        && signed.request() instanceof Request.Vote(TxnPart part)
        && !part.participants().isEmpty()
        && !from.equals(attacker.self())) {
      attacker.broadcast(
          attacker.submission(
              chance.pick(both), new Request.Cancel(part.txn(), part.participants())));
      submit(
          increment(
              MemberTxnIds.tag(part.txn(), attacker.member().number()), first, List.of(first)));
    }
    return true;
  }

  @Override
  public void tick(Timestamp now) {
    if (chance.percent(30)) {
      attacker.count(AttackKind.ROGUE_COORDINATOR);
      Timestamp claimed =
          chance.percent(15) ? now.minusMillis(2_000).plusMillis(chance.between(0, 5_000)) : now;
      parts(chance.pick(List.of(Trick.values())), attacker.newTxn(claimed)).forEach(this::submit);
    }
  }

  private List<TxnPart> parts(Trick trick, TxnId txn) {
    String name = attacker.member().name();
    BatchedProgram pay = program(txn, name, 1, both);
    return switch (trick) {
      case VALID_PAYMENT -> payment(txn, pay);
      case ORPHAN -> {
        earlier.add(increment(txn, last, both));
        yield List.of(increment(txn, first, both));
      }
      case TWO_AMOUNTS ->
          List.of(running(txn, first, pay), running(txn, last, program(txn, name, 9, both)));
      case TWO_SHARD_LISTS ->
          List.of(increment(txn, first, both), increment(txn, last, List.of(last)));
      case HALF_PAYMENT -> List.of(running(txn, last, program(txn, name, 1, List.of(last))));
      case FALSE_CALLER -> payment(txn, program(txn, "another", 1, both));
      case THEFT ->
          List.of(
              part(
                  txn,
                  first,
                  List.of(first),
                  List.of(),
                  new Write.Add(SharedKeys.ACCOUNTS.getFirst(), 1)));
      case FOREIGN_RESULT -> {
        Key key =
            RequestResults.key(
                chance.pick(attacker.node().configuration().members()).organization(), "", "1");
        Write write = chance.flip() ? new Write.Delete(key) : new Write.Put(key, Value.EMPTY);
        yield List.of(part(txn, last, List.of(last), List.of(), write));
      }
      case CANCELLATION -> {
        attacker.broadcast(
            attacker.submission(
                last,
                new Request.Cancel(
                    chance.flip() ? txn : pay.txn(), chance.flip() ? both : List.of(last))));
        yield payment(txn, pay);
      }
      case CONFLICTS ->
          Stream.of(txn, txn, txn.nextAttempt())
              .map(id -> increment(id, first, List.of(first)))
              .toList();
      case REUSED_PROGRAM -> {
        earlier.addAll(payment(attacker.newTxn(txn.begin()), pay));
        earlier.add(increment(pay.txn(), last, both));
        yield payment(txn, pay);
      }
      case REPLAY -> earlier.reversed().stream().limit(12).filter(_ -> chance.flip()).toList();
      case CORRUPTION -> payment(txn, pay).stream().map(this::corrupt).toList();
    };
  }

  private TxnPart corrupt(TxnPart part) {
    try {
      TxnPart other =
          Decoder.decode(
              attacker.corrupt(Encoder.encode(out -> TxnFormats.writePart(part, out))),
              TxnFormats::readPart);
      return both.contains(other.shard()) ? other : part;
    } catch (InvalidChain malformed) {
      return part;
    }
  }

  /// Submits a transaction part inconsistently: some replicas get it as a request, and some are
  /// asked for a fast vote.
  private void submit(TxnPart part) {
    earlier.add(part);
    var request = new Request.Vote(part);
    for (NodeId replica : attacker.committee(part.shard()).replicas()) {
      if (chance.percent(85)) {
        attacker.send(replica, attacker.submission(part.shard(), request));
      }
      if (chance.percent(70)) {
        attacker.send(
            replica,
            new ReplicaMessage.Fast(
                part.shard(), new FastRequest(attacker.sign(part.shard(), request))));
      }
    }
  }

  private static BatchedProgram program(
      TxnId batch, String caller, long amount, List<ShardId> shards) {
    ProgramCall call =
        SharedKeys.payment(
            caller, SharedKeys.ACCOUNTS.getFirst(), SharedKeys.ACCOUNTS.getLast(), amount);
    return new BatchedProgram(batch.nextAttempt(), shards, ProgramCodec.encode(call.inBatches()));
  }

  private List<TxnPart> payment(TxnId txn, BatchedProgram program) {
    return List.of(running(txn, first, program), running(txn, last, program));
  }

  private TxnPart running(TxnId txn, ShardId shard, BatchedProgram program) {
    Key key = keyIn(shard, SharedKeys.ACCOUNTS);
    return part(
            txn,
            shard,
            program.participants(),
            List.of(new Observed(KeyRange.point(key), Observed.AT_VOTE)),
            new Write.Computed(key))
        .running(List.of(program));
  }

  private TxnPart increment(TxnId txn, ShardId shard, List<ShardId> participants) {
    return part(
        txn,
        shard,
        participants,
        List.of(),
        new Write.Add(keyIn(shard, SharedKeys.UNPROTECTED), chance.between(1, 99)));
  }

  private Key keyIn(ShardId shard, List<Key> keys) {
    return shard.equals(first) ? keys.getFirst() : keys.getLast();
  }

  private TxnPart part(
      TxnId txn, ShardId shard, List<ShardId> participants, List<Observed> reads, Write write) {
    return TxnPart.of(
        txn, shard, txn.begin(), txn.begin(), attacker.self(), participants, reads, List.of(write));
  }
}
