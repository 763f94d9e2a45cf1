package meridian.txn;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.model.AbortReason;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.txn.ClientMessage.FromStage;
import meridian.txn.ClientMessage.ToStage;

/// The client's side of one shard's stage. It numbers the blocks, and keeps each until the shard
/// has stored it.
final class Stage {
  private record Sent(StageContent content, StageCalls.Call call) {}

  /// How long after a request the lease certainly lasts, although clocks run at different rates.
  private static final long CONFIRMED_MICROS = StageRequest.LEASE_MILLIS * 900;

  private final Stages all;
  private final StageCalls calls;
  private final ShardId shard;
  private final TxnId id;
  private final Queue<StageContent> unsent = new ArrayDeque<>();
  private final NavigableMap<Integer, Sent> sent = new TreeMap<>();

  /// For each batch that has written here, the last block before it.
  private final NavigableMap<Long, Integer> blocksBefore = new TreeMap<>();

  /// The last number that a block has had. No number is used twice (rule L41).
  private int numbered;

  /// Whether a rollback is in flight. A block that overtook it could only be dropped.
  private boolean isRollingBack;

  private Optional<Write.Staged> receipt = Optional.empty();

  /// A read that shows this slot follows all holds.
  private long heldSlot;

  private long confirmedMicros;
  private Optional<StageCalls.Call> renewal = Optional.empty();

  Stage(Stages all, StageCalls calls, ShardId shard, TxnId id) {
    this.all = all;
    this.calls = calls;
    this.shard = shard;
    this.id = id;
  }

  ShardId shard() {
    return shard;
  }

  Optional<Write.Staged> receipt() {
    return receipt;
  }

  long heldSlot() {
    return heldSlot;
  }

  boolean isIdle() {
    return unsent.isEmpty() && sent.isEmpty();
  }

  /// Whether the stage's locks cannot have lapsed by a time.
  boolean isConfirmedAt(long micros) {
    return receipt.isEmpty() || micros < confirmedMicros + CONFIRMED_MICROS;
  }

  /// Sends its share of a batch. All earlier batches must have been stored.
  void append(long batch, List<StageContent> blocks) {
    if (Loops.any(blocks, block -> !block.writes().isEmpty())) {
      blocksBefore.putIfAbsent(batch, numbered);
    }
    unsent.addAll(blocks);
    sendUnsent();
  }

  /// Discards the writes of a batch and all later ones, which must have been stored.
  void undoFrom(long batch) {
    Map.Entry<Long, Integer> first = blocksBefore.ceilingEntry(batch);
    if (first != null) {
      int keep = first.getValue();
      blocksBefore.tailMap(batch, true).clear();
      rollBack(keep);
    }
  }

  /// Gives up the blocks that are not known to be stored. The rollback or the release also removes
  /// them from the leader's queue.
  void withdraw() {
    if (isIdle() || isRollingBack) {
      return;
    }
    sent.values().forEach(block -> block.call().cancel());
    sent.clear();
    unsent.clear();
    receipt.ifPresentOrElse(stored -> rollBack(stored.blocks()), () -> all.release(this));
  }

  void read(List<StageRequest.Range> ranges, Consumer<List<StageAnswer.Page>> then) {
    var request = new StageRequest.Read(receipt.orElseThrow().blocks(), ranges);
    var _ =
        calls.send(
            number -> new ToStage(number, shard, id, request, 0),
            reply -> {
              if (answer(reply) instanceof StageAnswer.Rows(var pages) && !pages.isEmpty()) {
                then.accept(pages);
              } else {
                fail(reply);
              }
            });
  }

  /// Renews the lease, unless an earlier renewal is still under way.
  void renew() {
    if (renewal.isPresent() || (receipt.isEmpty() && sent.isEmpty())) {
      return;
    }
    renewal =
        Optional.of(
            calls.sendPatiently(
                number -> new ToStage(number, shard, id, new StageRequest.Renew(), 0),
                reply -> {
                  if (answer(reply) instanceof StageAnswer.Stored) {
                    confirm(renewal.orElseThrow());
                    renewal = Optional.empty();
                    all.advance();
                  } else {
                    fail(reply);
                  }
                }));
  }

  /// Asks the shard to drop the stage. If that fails, its lease ends it (rule L47).
  void release(TxnRetryLoop run) {
    sent.values().forEach(block -> block.call().cancel());
    renewal.ifPresent(StageCalls.Call::cancel);
    new StageRelease(run.session().requests(), shard, id).send();
  }

  private void sendUnsent() {
    while (!unsent.isEmpty()
        && !isRollingBack
        && sent.size() < StageRequest.WINDOW_BLOCKS
        && all.isOpen()) {
      StageContent block = unsent.remove();
      List<Observed> reads = new ArrayList<>();
      block.reads().forEach(read -> reads.add(read.observed()));
      block.holds().forEach(range -> reads.add(new Observed(range, Observed.AT_VOTE)));
      send(all.appending(++numbered, reads, block.writes()), block);
    }
  }

  private void rollBack(int keep) {
    isRollingBack = true;
    send(new StageRequest.Rollback(++numbered, all.owner(), keep), StageContent.NONE);
  }

  private void send(StageRequest.Block block, StageContent content) {
    int generation = content.reads().isEmpty() ? 0 : content.reads().getFirst().generation();
    StageCalls.Call call =
        calls.send(
            number -> new ToStage(number, shard, id, block, generation),
            reply -> onAnswer(block.number(), reply));
    sent.put(block.number(), new Sent(content, call));
  }

  private void onAnswer(int number, ClientMessage.Reply reply) {
    switch (answer(reply)) {
      case StageAnswer.Stored stored when stored.receipt().blocks() >= number -> {
        confirm(requireNonNull(sent.get(number)).call());
        onStored(stored);
      }
      case StageAnswer.Refused refused when refused.hasMoved() && !isRollingBack -> onMoved(number);
      default -> fail(reply);
    }
  }

  private void onStored(StageAnswer.Stored stored) {
    receipt = Optional.of(stored.receipt());
    Map<Integer, Sent> done = sent.headMap(stored.receipt().blocks(), true);
    for (Sent block : done.values()) {
      block.call().cancel();
      heldSlot = block.content().holds().isEmpty() ? heldSlot : stored.slot();
    }
    done.clear();
    isRollingBack = false;
    sendUnsent();
    all.advance();
  }

  /// Takes back everything that is not known to be stored, so that it can be divided again. A
  /// delayed copy of it may still be logged, which the rollback or the release undoes (rule L61).
  private void onMoved(int number) {
    if (!requireNonNull(sent.get(number)).content().reads().isEmpty()) {
      calls.fail(
          AbortReason.of(
              AbortReason.Kind.TOO_OLD,
              shard + " has changed since it was read: run the transaction again"));
      return;
    }
    sent.values().forEach(block -> all.takeBack(block.content()));
    unsent.forEach(all::takeBack);
    withdraw();
    all.advance();
  }

  private void confirm(StageCalls.Call call) {
    confirmedMicros = Math.max(confirmedMicros, call.sentMicros());
  }

  private void fail(ClientMessage.Reply reply) {
    calls.fail(
        switch (answer(reply)) {
          case StageAnswer.Refused refused -> refused.reason();
          case StageAnswer.Gone(AbortReason reason) -> reason;
          default -> AbortReason.of(AbortReason.Kind.INVALID, "unexpected reply: " + reply);
        });
  }

  private static StageAnswer answer(ClientMessage.Reply reply) {
    return reply instanceof FromStage from
        ? from.answer()
        : new StageAnswer.Gone(
            AbortReason.of(AbortReason.Kind.INVALID, "unexpected reply: " + reply));
  }
}
