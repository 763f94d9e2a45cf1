package meridian.participant.stage;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.entry.Stage;
import meridian.model.AbortReason;
import meridian.model.NodeId;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.LeaderTask;
import meridian.participant.group.RebuiltShardReadGuard;
import meridian.participant.vote.StageVotes;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.storage.Feature;
import meridian.validation.LogTail;
import meridian.validation.StageLocks;

/// Answers the requests about stages at a leader, logs their blocks in order, and drops those whose
/// clients have gone (rules L40 to L42, L47). It lasts for one ballot.
public final class StageHandler implements LeaderTask {
  /// The size of all queued blocks above which a stage may queue only one.
  private static final long QUEUED_BYTES_MAX = 16 * 1024 * 1024;

  private static final AbortReason RELEASED =
      AbortReason.of(AbortReason.Kind.RECOVERED, "its staged writes were released");

  private static final AbortReason EXPIRED =
      AbortReason.of(
          AbortReason.Kind.RECOVERED,
          "the shard heard nothing of it for 10 seconds, and dropped its writes: run it again");

  private static final AbortReason FORGOTTEN =
      AbortReason.of(AbortReason.Kind.TOO_OLD, "the shard no longer has its writes: run it again");

  /// Clients do not retry this kind by themselves (rule M33).
  private static final AbortReason DAMAGED =
      AbortReason.of(
          AbortReason.Kind.DEADLINE,
          CoordinatorMessage.ReadRefused.DAMAGED + ": " + CoordinatorMessage.ReadRefused.REMEDY);

  /// A request whose answer waits until a slot is applied.
  private record Awaiting(long slot, TxnId stage, NodeId from, long id) {}

  private final Group group;
  private final ShardState shardState;
  private final Voter voter;
  private final StageLocks locks;
  private final StageLeases leases;
  private final BlockAdmitter admitter;
  private final NavigableMap<TxnId, BlockQueue> queues = new TreeMap<>();
  private final List<Awaiting> awaiting = new ArrayList<>();

  public StageHandler(Group group, ShardState shardState, Voter voter, StageLeases leases) {
    this.group = group;
    this.shardState = shardState;
    this.voter = voter;
    this.locks = voter.tail().stages();
    this.leases = leases;
    this.admitter = new BlockAdmitter(group, shardState, voter);
  }

  @Override
  public void start(Effects out) {
    leases.begin(group.logBallot(), group.log());
  }

  /// Handles a request. This replica must be the active leader.
  ///
  /// @throws meridian.storage.CorruptRecord if a record is damaged; the sender then asks again
  public void on(ParticipantMessage.ToStage m, NodeId from, Timestamp clock, Now now, Effects out) {
    TxnId id = m.stage();
    Optional<StageAnswer> answer = gone(id).or(() -> obstacle(id, clock));
    if (answer.isEmpty()) {
      leases.renew(id, now);
      answer =
          switch (m.request()) {
            case StageRequest.Block block ->
                receive(new BlockQueue.Request(block, from, m.id()), id, clock, now, out);
            case StageRequest.Read read -> Optional.of(read(id, read));
            case StageRequest.Renew _ -> Optional.of(state(id));
            case StageRequest.Release _ -> release(id, from, m.id(), out);
          };
    }
    answer.ifPresent(known -> send(from, m.id(), known, out));
  }

  /// Returns the answer for a stage that the applied state shows as ended (rule L40).
  private Optional<StageAnswer> gone(TxnId id) {
    Optional<Stage> stage = shardState.stages().find(id);
    if (stage.isPresent()) {
      return stage.get().committed().map(_ -> new StageAnswer.Gone(Command.InstallStage.COMMITTED));
    }
    Optional<AbortReason> reason =
        shardState
            .versions()
            .outcome(id)
            .map(end -> end.decision() instanceof Decision.Abort(var why) ? why : FORGOTTEN);
    // A new leader may not have applied the first block of a stage that is older than its
    // watermark.
    boolean isTooOld = !id.begin().isAfter(shardState.watermark()) && !locks.contains(id);
    return reason.or(() -> Optional.of(FORGOTTEN).filter(_ -> isTooOld)).map(StageAnswer.Gone::new);
  }

  /// Returns why no request about a stage can be served now.
  private Optional<StageAnswer> obstacle(TxnId id, Timestamp clock) {
    if (!group.isInUse(Feature.VERSION_6)) {
      return Optional.of(retry("the upgrade of the cluster is not finished"));
    }
    Optional<Stage> stage = locks.logged().find(id);
    if (stage.isPresent()) {
      return Optional.of(retry("the shard was rebuilt"))
          .filter(_ -> StageVotes.predatesRebuild(stage.get(), group));
    }
    if (id.begin().isAfter(clock.plusMillis(group.currentSettings().aheadMillisMax()))) {
      return Optional.of(retry("its id is ahead of this node's clock: set the clocks"));
    }
    return Optional.of(retry("its end is not applied yet")).filter(_ -> !mayOpen(id));
  }

  /// Whether the whole log knows nothing of an id, and never did (rule L40).
  private boolean mayOpen(TxnId id) {
    LogTail tail = voter.tail();
    return !locks.contains(id)
        && id.begin().isAfter(tail.watermark())
        && tail.undecided(id).isEmpty()
        && !tail.isOver(id);
  }

  /// Describes a stage as the applied state has it.
  private StageAnswer state(TxnId id) {
    if (!group.barrierChosen()) {
      // The answer would promise a lease, although the next leader may not learn of this term.
      return retry("its leader is not established yet");
    }
    long slot = RebuiltShardReadGuard.marked(shardState.slot(), group.logBallot());
    return gone(id)
        .or(
            () ->
                shardState
                    .stages()
                    .find(id)
                    .map(one -> new StageAnswer.Stored(one.receipt(), slot)))
        .orElseGet(() -> retry("its first block is not stored yet"));
  }

  private StageAnswer read(TxnId id, StageRequest.Read read) {
    return shardState
        .stages()
        .find(id)
        .filter(stage -> stage.blocks() >= read.blocks() && shardState.isComplete())
        .<StageAnswer>map(
            stage ->
                StagePages.read(
                    shardState.versions().staged(), stage, read, group.currentSettings().budgets()))
        .orElseGet(() -> retry("the blocks to read are not stored yet"));
  }

  private Optional<StageAnswer> release(TxnId id, NodeId from, long request, Effects out) {
    if (locks.logged().find(id).filter(stage -> !stage.isOpen()).isPresent()) {
      return Optional.of(retry("its commit is not decided yet"));
    }
    awaiting.add(new Awaiting(drop(id, RELEASED, out), id, from, request));
    return Optional.empty();
  }

  private long drop(TxnId id, AbortReason reason, Effects out) {
    discardQueue(id);
    return voter.append(new Command.DropStage(id, reason), out);
  }

  /// Queues a block that directly follows the last one known (rule L41).
  private Optional<StageAnswer> receive(
      BlockQueue.Request request, TxnId id, Timestamp clock, Now now, Effects out) {
    StageRequest.Block block = request.block();
    int logged = locks.logged().find(id).map(Stage::blocks).orElse(0);
    Optional<String> complaint = BlockChecks.complaint(block);
    if (complaint.isPresent()) {
      var reason = AbortReason.of(AbortReason.Kind.INVALID, complaint.get());
      return Optional.of(new StageAnswer.Refused(block.number(), reason, false));
    }
    if (block.number() <= logged) {
      return repeated(request, id);
    }
    if (block instanceof StageRequest.Rollback rollback && rollback.keep() <= logged) {
      // The queued blocks could wait for a lock, although the client has given them up.
      if (Optional.ofNullable(queues.get(id))
          .filter(queue -> queue.requests.getFirst().block().number() < block.number())
          .isPresent()) {
        discardQueue(id);
      }
    }
    BlockQueue queue = queues.getOrDefault(id, new BlockQueue(id));
    if (queue.repeat(request)) {
      return Optional.of(new StageAnswer.Queued());
    }
    int last = queue.requests.isEmpty() ? logged : queue.requests.getLast().block().number();
    boolean follows =
        block instanceof StageRequest.Rollback(int number, _, int keep)
            ? keep <= last && last < number
            : block.number() == last + 1;
    if (!follows || !hasRoomIn(queue)) {
      return Optional.of(retry(follows ? "too many blocks wait" : "an earlier block is missing"));
    }
    queue.requests.add(request);
    queues.put(id, queue);
    if (queue.requests.size() == 1) {
      advance(queue, clock, now, out);
    }
    return Optional.<StageAnswer>of(new StageAnswer.Queued())
        .filter(_ -> !queue.requests.isEmpty());
  }

  private Optional<StageAnswer> repeated(BlockQueue.Request request, TxnId id) {
    int applied = shardState.stages().find(id).map(Stage::blocks).orElse(0);
    if (request.block().number() <= applied) {
      return Optional.of(state(id));
    }
    var later = new Awaiting(group.log().slotLast(), id, request.from(), request.id());
    if (awaiting.stream().filter(one -> one.stage.equals(id)).count()
        < 4 * StageRequest.WINDOW_BLOCKS) {
      awaiting.add(later);
    }
    return Optional.of(new StageAnswer.Queued());
  }

  private boolean hasRoomIn(BlockQueue queue) {
    return queue.requests.isEmpty()
        ? queues.size() < BlockAdmitter.STAGES_MAX
        : queue.requests.size() < StageRequest.WINDOW_BLOCKS
            && queues.values().stream().mapToLong(BlockQueue::sizeBytes).sum() < QUEUED_BYTES_MAX;
  }

  /// Logs the blocks of a queue until one must wait.
  private void advance(BlockQueue queue, Timestamp clock, Now now, Effects out) {
    while (!queue.requests.isEmpty()) {
      BlockQueue.Request request = queue.requests.getFirst();
      if (!locks
          .logged()
          .find(queue.stage)
          .map(Stage::isOpen)
          .orElseGet(() -> mayOpen(queue.stage))) {
        send(request.from(), request.id(), retry("it accepts no blocks now"), out);
        break;
      }
      switch (admit(queue, clock, now, out)) {
        case BlockAdmitter.Wait _ -> {
          return;
        }
        case BlockAdmitter.Admit(StageRequest.Block block) -> {
          var command = new Command.StageBlock(queue.stage, StageVotes.rebuilds(group), block);
          long slot = voter.append(command, out);
          awaiting.add(new Awaiting(slot, queue.stage, request.from(), request.id()));
          queue.requests.removeFirst();
          queue.reset(locks);
        }
        case BlockAdmitter.Refuse(AbortReason reason, boolean hasMoved) -> {
          if (hasMoved) {
            group.sendMap(request.from(), out);
          }
          var refusal = new StageAnswer.Refused(request.block().number(), reason, hasMoved);
          queue.requests.forEach(
              one ->
                  send(
                      one.from(),
                      one.id(),
                      one.equals(request) ? refusal : retry("an earlier block was refused"),
                      out));
          queue.requests.clear();
        }
      }
    }
    discardQueue(queue.stage);
  }

  /// Tries a queue's first block. After damage, the queue is discarded, so that it neither keeps
  /// its locks nor stops the other queues; its client sends the blocks again.
  private BlockAdmitter.Verdict admit(BlockQueue queue, Timestamp clock, Now now, Effects out) {
    try {
      return admitter.admit(queue, queues.values(), clock, now, out);
    } catch (CorruptRecord damaged) {
      if (group.isUnrepairable(damaged.extent())) {
        return new BlockAdmitter.Refuse(DAMAGED, false);
      }
      discardQueue(queue.stage);
      throw damaged;
    }
  }

  private void discardQueue(TxnId id) {
    Optional.ofNullable(queues.remove(id))
        .ifPresent(
            queue -> {
              queue.requests.clear();
              queue.reset(locks);
            });
  }

  @Override
  public void tick(Timestamp clock, Now now, Effects out) {
    admitter.tick(now);
    if (!group.mayPropose() || (locks.isEmpty() && leases.isEmpty())) {
      return;
    }
    expire(now, out);
    for (BlockQueue queue : List.copyOf(queues.values())) {
      advance(queue, clock, now, out);
    }
  }

  /// Drops the open stages whose leases have ended, or that a rebuild may have damaged.
  private void expire(Now now, Effects out) {
    for (Stage stage : locks.logged().all()) {
      if (!stage.isOpen() || !leases.contains(stage.id())) {
        leases.renew(stage.id(), now);
      }
      if (stage.isOpen() && StageVotes.predatesRebuild(stage, group)) {
        drop(stage.id(), RebuiltShardReadGuard.LOST, out);
      }
    }
    for (TxnId id : leases.takeEnded(now)) {
      discardQueue(id);
      locks.logged().find(id).ifPresent(_ -> drop(id, EXPIRED, out));
    }
  }

  @Override
  public void applied(LogEntry entry, Optional<TxnPart> settled, Effects out) {
    for (var waiting = awaiting.iterator(); waiting.hasNext(); ) {
      Awaiting one = waiting.next();
      if (one.slot <= entry.slot()) {
        waiting.remove();
        try {
          send(one.from, one.id, state(one.stage), out);
        } catch (CorruptRecord damaged) {
          // The entry is applied, so this must not fail. The sender asks again.
        }
      }
    }
  }

  private StageAnswer retry(String why) {
    return new StageAnswer.Retry(group.self(), why);
  }

  private void send(NodeId to, long id, StageAnswer answer, Effects out) {
    out.send(to, new CoordinatorMessage.FromStage(shardState.shard(), id, answer));
  }
}
