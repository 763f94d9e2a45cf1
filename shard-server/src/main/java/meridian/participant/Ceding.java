package meridian.participant;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import meridian.commit.ParticipantMessage;
import meridian.ledger.Ledger;
import meridian.log.Command;
import meridian.model.Cessions;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;

/// How a leader gives keys to an heir:
///
/// 1. It copies their versions into the heir's log, while clients go on (rules H2, H3).
/// 2. It closes the keys, waits until nothing is undecided on them, and sends the rest (rule H4).
/// 3. It logs the cession. Once that is applied it tells the heir (rules H5, H6).
///
/// Until step 3 it may withdraw the plan instead (rule H10).
///
/// It lasts for one ballot and one cession. The next leader goes on from step 1 or step 3.
final class Ceding {
  /// Keys that could not be ceded within this time are opened again, for as long.
  private static final long CLOSED_MICROS_MAX = 3_000_000;

  /// How often the heir is told of a cession until the directory has recorded it.
  private static final long TELL_MICROS = 2_000_000;

  /// An heir that has not answered for this long may have been rebuilt without the copy.
  private static final long ACCEPTED_MICROS_MAX = 1_000_000;

  private final Group group;
  private final Ledger ledger;
  private final Voter voter;
  private final RandomGenerator random;
  private final HeirCall call;
  private Optional<KeyCopy> copy = Optional.empty();

  /// Whether the last piece left nothing to send.
  private boolean hasCaughtUp;

  private boolean isClosed;

  /// When closed keys are opened, or from when on open ones may be closed.
  private long turnMicros;

  /// When the heir is to be told of the cession again; empty before the first time.
  private OptionalLong tellMicros = OptionalLong.empty();

  /// The heir's leader that accepted the last request.
  private Optional<NodeId> acceptedBy = Optional.empty();

  private long acceptedMicros;

  /// Whether the plan may be from before a rebuild. The heir then has copies of commits that the
  /// shard has lost, and they would reappear with the cession (rule N11).
  private boolean wasInDoubt;

  /// When the heir last had all that it was sent, and the cutoff was near.
  private OptionalLong progressMicros = OptionalLong.empty();

  Ceding(Group group, Ledger ledger, Voter voter, RandomGenerator random) {
    this.group = group;
    this.ledger = ledger;
    this.voter = voter;
    this.random = random;
    this.call = new HeirCall(group);
  }

  /// A commit was applied.
  void written(TxnPart part, Timestamp ts) {
    copy.ifPresent(running -> running.written(part, ts));
  }

  void on(ParticipantMessage.HeirReply m, Now now) {
    boolean wasAsking = !call.isIdle();
    call.on(m, now);
    if (wasAsking && call.isIdle()) {
      // Another leader may be the survivor of a rebuild, and lack earlier pieces (rule N11).
      if (acceptedBy.filter(last -> !last.equals(m.leader())).isPresent()) {
        copy = Optional.empty();
        hasCaughtUp = false;
      }
      acceptedBy = Optional.of(m.leader());
      acceptedMicros = now.monotonicMicros();
    }
  }

  /// Whether the heir has accepted a request of this leader.
  boolean isCopyAccepted() {
    return acceptedBy.isPresent();
  }

  /// Goes on; only while each `Remap` in the log is applied.
  ///
  /// @param isInDoubt whether the heir may own the keys already
  /// @throws meridian.storage.CorruptRecord if a version to be copied is stored damaged
  void tick(ShardMap map, boolean isInDoubt, Timestamp clock, Now now, Effects out) {
    call.tick(now, out);
    wasInDoubt |= isInDoubt;
    boolean awaitsHeir = isInDoubt && !isCopyAccepted();
    Cessions cessions = map.cessions();
    if (cessions.plan().isPresent()) {
      cessions
          .plan()
          .filter(plan -> plan.from().equals(ledger.shard()))
          .ifPresent(
              plan -> {
                if (isToBeWithdrawn(cessions, isInDoubt, clock, now)) {
                  end(map.withdrawn(), out);
                } else if (awaitsHeir) {
                  probeHeir(cessions, clock, now, out);
                } else {
                  copy(map, plan, clock, now, out);
                }
              });
    } else if (awaitsHeir) {
      probeHeir(group.recordedMap().cessions(), clock, now, out);
    } else if (isHeirToBeTold(cessions, now)) {
      tellMicros = OptionalLong.of(now.monotonicMicros() + TELL_MICROS);
      cessions
          .last()
          .filter(made -> made.from().equals(ledger.shard()) && !made.isWithdrawnSplit())
          .ifPresent(made -> tell(map, made, now, out));
    }
  }

  /// The heir accepts an empty piece only if it has not taken the keys, and even with a full disk
  /// (rules N11, N22). Its horizon ends snapshots of lost commits (rule N14).
  private void probeHeir(Cessions planned, Timestamp clock, Now now, Effects out) {
    if (call.isIdle() && planned.plan().isPresent()) {
      send(new Command.Import(List.of(), clock), planned, now, out);
    }
  }

  private void send(Command.Import piece, Cessions planned, Now now, Effects out) {
    Cessions.Plan plan = planned.plan().orElseThrow();
    call.ask(
        new ParticipantMessage.CopyKeys(
            plan.heir(), plan.from(), random.nextLong(), planned.count(), piece, group.leading()),
        now,
        out);
  }

  /// An heir that has answered may lose the cession in a rebuild before it reports it (rule N11).
  private boolean isHeirToBeTold(Cessions logged, Now now) {
    return tellMicros.isEmpty()
        || (call.isIdle()
            && now.monotonicMicros() >= tellMicros.getAsLong()
            && group.recordedMap().cessions().count() < logged.count());
  }

  /// While a plan stands the shard collects no versions, so that deleting keys frees no space. A
  /// stalled plan may hold versions back for as long again as they are kept in any case.
  private boolean isToBeWithdrawn(Cessions logged, boolean isInDoubt, Timestamp clock, Now now) {
    if (progressMicros.isEmpty() || (call.isIdle() && isCutoffNear(clock))) {
      progressMicros = OptionalLong.of(now.monotonicMicros());
    }
    Cessions told = group.map().cessions();
    // A rebuild may have lost the cession (rule N9). A withdrawal would dissolve a live heir.
    if (told.stage() > logged.stage()
        && !group.map().isDissolved(logged.plan().orElseThrow().heir())) {
      return false;
    }
    Cessions newest = told.stage() == logged.stage() ? told : logged;
    return switch (newest.plan().orElseThrow().withdrawal()) {
      case NEVER -> false;
      case IF_STALLED -> !isInDoubt && (wasInDoubt || isStalled(now));
      // The heir of a merge is not dissolved, so it would keep keys that it has taken (rule N11).
      case REQUESTED -> !(isInDoubt && newest.plan().orElseThrow().isMerge());
    };
  }

  private boolean isStalled(Now now) {
    return now.monotonicMicros() - progressMicros.getAsLong()
        > 1_000 * group.closing().snapshotMillis();
  }

  /// Logs how the plan ends. The log decides between a cession and a withdrawal.
  private void end(ShardMap map, Effects out) {
    voter.append(new Command.Remap(map), out);
    voter.close(KeyRange.NONE, out);
  }

  private void copy(ShardMap map, Cessions.Plan plan, Timestamp clock, Now now, Effects out) {
    KeyCopy running = copy.orElseGet(() -> new KeyCopy(ledger, plan.keys()));
    copy = Optional.of(running);
    if (now.monotonicMicros() >= turnMicros && (isClosed || mayClose(clock))) {
      isClosed = !isClosed;
      turnMicros = now.monotonicMicros() + CLOSED_MICROS_MAX;
      voter.close(isClosed ? plan.keys() : KeyRange.NONE, out);
    }
    // What closed keys still get goes in one piece: a second would wait for the first.
    if (!call.isIdle() || (isClosed && !voter.isDrained())) {
      return;
    }
    // An empty piece shows whether the heir still has the same leader (rule N11).
    boolean isAnswerOld = now.monotonicMicros() - acceptedMicros > ACCEPTED_MICROS_MAX;
    if (!running.isDone() || (isClosed && isAnswerOld)) {
      Command.Import piece = running.next();
      hasCaughtUp = running.isDone();
      send(piece, map.cessions(), now, out);
    } else if (isClosed && isCutoffNear(clock)) {
      end(map.ceded(voter.tail().beginMax()), out);
    }
  }

  private boolean mayClose(Timestamp clock) {
    return hasCaughtUp && call.isIdle() && isCutoffNear(clock);
  }

  /// Nobody could write the keys until the cutoff (rule H6). A refused transaction from a wrong
  /// clock can put it far ahead, even while the keys are closed.
  private boolean isCutoffNear(Timestamp clock) {
    return voter.tail().beginMax().isBefore(clock.plusMillis(Limits.AHEAD_MILLIS_MAX));
  }

  private void tell(ShardMap map, Cessions.Made made, Now now, Effects out) {
    Timestamp floor = Timestamp.max(ledger.ctsMax(), ledger.tsLimit());
    ShardId heir = map.owner(made.keys().start()).id();
    call.ask(
        new ParticipantMessage.KeysCeded(
            heir, made.from(), random.nextLong(), map, floor, group.leading()),
        now,
        out);
  }
}
