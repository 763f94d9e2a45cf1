package meridian.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.entry.LogEntry;
import meridian.model.Invariant;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.DiskSpaceLevel;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.storage.LogArchive;
import meridian.storage.LogWrite;

/// Runs phase 2 of one ballot at its leader: replicates the log to each follower, tracks their
/// progress, and determines the chosen slots. A slot is chosen when a majority holds this ballot's
/// log up to it. Slots of earlier ballots are chosen only together with the barrier.
public final class Leader {
  private static final int ENTRIES_PER_ACCEPT_MAX = 512;
  private static final long ANNOUNCE_MICROS_MIN = 2_000;
  private static final long BYTES_PER_ACCEPT_MAX = 1024 * 1024;

  /// The time allowed for a full-sized `Accept` on a slow link.
  private static final long ACCEPT_MICROS_MAX = 500_000;

  private static final int ENTRIES_IN_FLIGHT_MAX = 8_192;

  /// The maximum number of `Accept` messages per step for a follower that is catching up. Reading
  /// more entries from disk at once would delay the node's clients.
  private static final int PACED_ACCEPTS_PER_STEP_MAX = 2;

  /// The replication progress of one follower.
  private static final class Progress {
    /// Whether the follower's votes count. Those of a future or previous member do not (rule N4).
    final boolean isMember;

    /// The follower holds this ballot's log up to here, durably. Never decreases.
    long match;

    /// The first slot that the follower is not known to have, even as a staged entry. In contrast,
    /// `match` restarts from 0 in each ballot, regardless of the follower's log.
    long wanted;

    /// The next slot to send. The entries from `wanted` up to this slot are in flight.
    long next;

    /// When the follower last answered in this ballot, and the newest probe that it has answered.
    long heardMicros;

    long probe;

    /// When a large message from the follower's server was last arriving, which may delay its
    /// answers (rule P10).
    long excusedMicros = Long.MIN_VALUE;

    /// When the follower last reported that nobody uses its replica (rule B14).
    long unusedMicros = Long.MIN_VALUE;

    final FollowerLag lag = new FollowerLag();
    final CatchUpFlowControl pacing = new CatchUpFlowControl();
    final EntryLossDetector receipt = new EntryLossDetector();

    /// Whether the follower last asked for truncated entries. It then receives a snapshot, possibly
    /// from another replica, and will need the log from the snapshot's slot on.
    boolean needsSnapshot;

    /// The follower needs a snapshot for earlier slots, even if the log has them.
    long slotMin;

    /// Whether damage has destroyed the follower's tentative votes. It then promises only to this
    /// leader, if at all (rule M2).
    boolean lacksVotes;

    /// Whether the follower, after losing its tentative votes, has granted a pre-vote for this
    /// leader's next ballot.
    boolean wouldPromise;

    /// Until when the follower's log counts as damaged, because it has sent `AskStanding`. It then
    /// makes no promises, regardless of its earlier acknowledgements.
    long damagedUntilMicros;

    /// The free disk space that the follower has reported.
    DiskSpaceLevel room = DiskSpaceLevel.ENOUGH;

    /// The last slot that was announced to the follower as chosen.
    long told;

    /// Entries up to this slot are sent with their content, because the follower has missed a
    /// message.
    long wholeThrough;

    long sentMicros;

    /// When entries were last resent, so that one loss does not cause several retransmissions.
    long resentMicros;

    /// The probe number sent with the last retransmission. Followers echo it, so an answer with a
    /// lower number predates that retransmission.
    long probeResent;

    Progress(boolean isMember) {
      this.isMember = isMember;
    }

    /// Returns the first slot that the follower will request, if the log is available from
    /// `slotFirst` on. During a state transfer that is `slotFirst`, since the leader does not know
    /// the snapshot's slot.
    long slotNeeded(long slotFirst) {
      return needsSnapshot ? slotFirst : wanted >= slotFirst ? wanted : Long.MAX_VALUE;
    }

    boolean isDamaged(Now now) {
      return now.monotonicMicros() < damagedUntilMicros;
    }

    boolean mayPromise(Now now) {
      return !lacksVotes && !isDamaged(now);
    }
  }

  private final ShardId shard;
  private final Configuration configuration;
  private final Timing timing;
  private final Ballot ballot;
  private final long barrierSlot;
  private final Acceptor acceptor;
  private final CatchUpLog archive;
  private final EntryContentElision spread;
  private final Map<NodeId, Progress> followers = new TreeMap<>();

  /// The slot up to which the leader's own log is durable.
  private long selfMatch;

  /// The last slot for which clients of the followers are known to wait.
  private long awaitedSlot;

  /// The newest probe issued, and the newest that a majority has answered. A probe is a number that
  /// followers echo to confirm this leader.
  private long probe;

  private long probeConfirmed;
  private boolean probeWaits;
  private PeerAppliedSlot shown = PeerAppliedSlot.NONE;

  private List<NodeId> fullAndNeeded = List.of();

  /// The target of a leadership handover, and the deadline of that attempt.
  private Optional<NodeId> successor = Optional.empty();

  private long successorDueMicros;
  private boolean takeOverSent;

  Leader(
      ShardId shard,
      Configuration configuration,
      Timing timing,
      Ballot ballot,
      long barrierSlot,
      Acceptor acceptor,
      LogArchive disk,
      EntryContentElision spread,
      Map<NodeId, PaxosMessage.Promise> promises,
      Now now) {
    this.shard = shard;
    this.configuration = configuration;
    this.timing = timing;
    this.ballot = ballot;
    this.barrierSlot = barrierSlot;
    this.acceptor = acceptor;
    this.archive = new CatchUpLog(shard, acceptor.log(), disk);
    this.spread = spread;
    List<NodeId> others = new ArrayList<>(configuration.members());
    // Previous members keep their replicas until this configuration has chosen a barrier, since an
    // election may need them (rule N6).
    others.addAll(configuration.before());
    others.removeIf(ballot.leader()::equals);
    for (NodeId node : new TreeSet<>(others)) {
      Progress follower = new Progress(configuration.isMember(node));
      follower.heardMicros = now.monotonicMicros();
      PaxosMessage.Promise promise = promises.get(node);
      long known = promise == null ? barrierSlot - 1 : promise.chosenThrough();
      follower.wanted = Math.max(acceptor.log().slotFirst(), Math.min(barrierSlot, known + 1));
      follower.next = follower.wanted;
      followers.put(node, follower);
    }
  }

  public Ballot ballot() {
    return ballot;
  }

  /// Starts replicating the log to a future member, which has no vote.
  ///
  /// @param slotMin the first slot that it can apply without a snapshot
  public void copyTo(NodeId node, long slotMin) {
    if (!replicatesTo(node) && !node.equals(ballot.leader())) {
      Progress copy = new Progress(false);
      copy.slotMin = slotMin;
      copy.wanted = Math.max(slotMin, acceptor.log().slotFirst());
      copy.next = copy.wanted;
      followers.put(node, copy);
    }
  }

  /// Returns the non-voting followers.
  public List<NodeId> copies() {
    return followers.entrySet().stream()
        .filter(follower -> !follower.getValue().isMember)
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Stops replicating to a non-voting follower.
  public void dropCopy(NodeId node) {
    if (copies().contains(node)) {
      followers.remove(node);
    }
  }

  /// Returns whether this leader replicates its log to a node.
  public boolean replicatesTo(NodeId node) {
    return followers.containsKey(node);
  }

  /// Returns whether a follower has answered recently.
  public boolean hasRecentContact(NodeId node, Now now) {
    Progress progress = followers.get(node);
    return progress != null
        && progress.heardMicros > now.monotonicMicros() - 2 * timing.suspectMicros();
  }

  /// Returns how many slots a follower has yet to acknowledge.
  public long lagOf(NodeId node) {
    Progress progress = followers.get(node);
    return acceptor.log().slotLast() - (progress == null ? 0 : progress.match);
  }

  /// Returns whether the leader is the only voting member.
  boolean isAlone() {
    return configuration.members().size() == 1;
  }

  private Stream<Progress> members() {
    return followers.values().stream().filter(follower -> follower.isMember);
  }

  public long barrierSlot() {
    return barrierSlot;
  }

  /// Returns whether this leader's first entry (its barrier) is chosen, and with it all entries
  /// inherited from earlier ballots.
  public boolean barrierChosen() {
    return acceptor.chosenThrough() >= barrierSlot;
  }

  /// Asks a majority to confirm this leader, with the next outgoing messages.
  ///
  /// @return the probe number that [StateMachine#confirmed] will reach
  public long probe() {
    if (!probeWaits) {
      probe++;
      probeWaits = true;
    }
    return probe;
  }

  /// Records that another replica has applied a slot, possibly in a higher ballot. A slot beyond
  /// this log is ignored: it proves nothing about the entries that this leader appends later.
  public void shown(long slot) {
    if (slot <= acceptor.log().slotLast()
        && slot > Math.max(shown.slot(), acceptor.chosenThrough())) {
      shown = new PeerAppliedSlot(slot, probe());
    }
  }

  /// Marks the slot from [#shown] as chosen, once a majority has confirmed this leader. Waiting for
  /// votes on that slot could deadlock: a follower may need a state transfer before it can vote,
  /// and this leader may have to apply the slot before it can send its state (rule M15).
  void chooseShown() {
    acceptor.choose(shown.chosenThrough(probeConfirmed));
  }

  /// Returns whether a follower is responsive and nearly caught up: it lacks only a few entries, or
  /// only very recent ones (rule N10).
  public boolean isReady(NodeId node, Now now) {
    Progress progress = followers.get(node);
    return progress != null
        && progress.match > 0
        && !progress.isDamaged(now)
        && progress.heardMicros >= now.monotonicMicros() - timing.suspectMicros()
        && (lacksFewEntries(progress) || progress.lag.isWithin(timing.suspectMicros(), now));
  }

  /// Returns whether a follower lacks only a few entries, all of them in memory. Even a few large
  /// entries may extend into the on-disk archive, which the next ballot does not inherit (rule
  /// M13).
  private boolean lacksFewEntries(Progress progress) {
    return acceptor.log().slotLast() - progress.match <= timing.lagEntriesMax()
        && !isCatchingUp(progress)
        && !progress.pacing.isOn();
  }

  /// Records a follower's free disk space (rule F1).
  void hasRoom(NodeId follower, DiskSpaceLevel room) {
    Optional.ofNullable(followers.get(follower)).ifPresent(progress -> progress.room = room);
  }

  /// Returns whether a follower has enough disk space to lead, according to its last report.
  public boolean hasRoom(NodeId node) {
    Progress progress = followers.get(node);
    return progress != null && progress.room == DiskSpaceLevel.ENOUGH;
  }

  /// Returns the followers that the majority needs, but whose remaining disk space is reserved for
  /// deletions. The list is normally empty.
  public List<NodeId> fullAndNeeded() {
    return fullAndNeeded;
  }

  /// Returns the last slot that can be truncated without dropping entries that a live follower
  /// needs.
  public long cutThroughMax(Now now) {
    long since = now.monotonicMicros() - timing.suspectMicros();
    return slotNeededBy(f -> f.heardMicros >= since) - 1;
  }

  /// Archives the entries that followers need, before the log is truncated through a slot. A
  /// follower that is catching up is allowed a longer silence, since it would lose all its progress
  /// (rule M13).
  LogWrite.Cut archive(long slotThrough, Now now) {
    long since = now.monotonicMicros() - timing.suspectMicros();
    long longSince = now.monotonicMicros() - timing.transferMicrosMax();
    return archive.cut(
        slotThrough, slotNeededBy(f -> f.heardMicros >= (isCatchingUp(f) ? longSince : since)));
  }

  /// Whether a live follower is receiving the state or archived entries. The next ballot would lack
  /// the archive, so that follower would have to start again (rule M13).
  public boolean hasFollowerCatchingUp(Now now) {
    return followers.entrySet().stream()
        .anyMatch(one -> isCatchingUp(one.getValue()) && hasRecentContact(one.getKey(), now));
  }

  private boolean isCatchingUp(Progress follower) {
    return follower.needsSnapshot || follower.wanted < acceptor.log().slotFirst();
  }

  private long slotNeededBy(Predicate<Progress> isUp) {
    return followers.values().stream()
        .filter(isUp)
        .mapToLong(f -> f.slotNeeded(slotFirst()))
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /// The first slot that this leader can send, from its log or from its archive.
  long slotFirst() {
    return archive.slotFirst();
  }

  /// Whether leadership is being handed over: then nothing new is to be proposed.
  public boolean isHandingOver() {
    return successor.isPresent();
  }

  /// Notes that the coordinator has also sent the part in this slot to the electors, so its content
  /// need not be sent to them again (rule E6).
  void spread(long slot) {
    spread.add(acceptor.log().get(slot));
  }

  void handOver(NodeId to, Now now) {
    if (followers.containsKey(to)) {
      successor = Optional.of(to);
      takeOverSent = false;
      successorDueMicros = now.monotonicMicros() + timing.suspectMicros();
    }
  }

  /// Records that the leader's own log is durable up to a slot.
  ///
  /// @return whether more slots are chosen now
  boolean selfAccepted(long slot) {
    selfMatch = Math.max(selfMatch, slot);
    return choose();
  }

  /// Records that a follower holds the log up to a slot. Slot 0 means that it follows, but has not
  /// reached the barrier.
  ///
  /// @return whether more slots are chosen now
  boolean accepted(NodeId from, long slot, long probeSeen, Now now) {
    Progress follower = heard(from, probeSeen, now);
    Invariant.check(
        slot <= acceptor.log().slotLast(),
        "%s: %s holds slot %s of %s, the last is %s",
        shard,
        from,
        slot,
        ballot,
        acceptor.log().slotLast());
    follower.match = Math.max(follower.match, slot);
    follower.lag.acknowledged(follower.match, acceptor.log().slotLast(), now);
    if (slot > 0) {
      if (follower.needsSnapshot) {
        // The follower has dropped all entries that arrived during its state transfer, so resend
        // them (rule M12).
        follower.next = follower.match + 1;
        follower.wholeThrough = Math.max(follower.wholeThrough, acceptor.log().slotLast());
      }
      follower.needsSnapshot = false;
      follower.wanted = Math.max(follower.wanted, follower.match + 1);
      follower.next = Math.max(follower.next, follower.wanted);
    }
    return choose();
  }

  /// Handles a follower's request for entries from an earlier slot on.
  ///
  /// @return whether to offer it a snapshot now, because those entries are truncated
  boolean behind(NodeId from, long slotWanted, long probeSeen, Now now) {
    Progress follower = heard(from, probeSeen, now);
    long wanted = Math.min(slotWanted, acceptor.log().slotLast() + 1);
    // A follower drops all entries that arrive during its state transfer, so none counts as in
    // flight (rule M12).
    boolean wasInTransfer = follower.needsSnapshot;
    follower.needsSnapshot = wanted < slotFirst(follower);
    if (follower.needsSnapshot) {
      boolean due = now.monotonicMicros() - follower.resentMicros > timing.resendMicros();
      if (due) {
        follower.resentMicros = now.monotonicMicros();
      }
      return due;
    }
    long sinceMicros = now.monotonicMicros() - follower.resentMicros;
    boolean isDropped =
        follower.receipt.showsLoss(wanted, probeSeen) && sinceMicros >= timing.resendMicros();
    boolean mayBeQueued = wanted < follower.next && sinceMicros < inFlightMicros(follower);
    boolean isEarly =
        probeSeen < follower.probeResent || sinceMicros < timing.heartbeatMicros() / 4;
    boolean again = mayBeQueued || (wanted < follower.next && isEarly);
    if (isDropped) {
      follower.pacing.dropped(wanted);
    } else if (mayBeQueued && !follower.receipt.covers(wanted)) {
      follower.receipt.request(probe(), follower.next);
    }
    if (!again || wasInTransfer || isDropped) {
      // `wanted` may be below `match`, if damage has destroyed entries that the follower had
      // acknowledged.
      follower.wanted = wanted;
      sendAgain(follower);
      follower.resentMicros = now.monotonicMicros();
    }
    return false;
  }

  private long slotFirst(Progress follower) {
    return Math.max(slotFirst(), follower.slotMin);
  }

  private void sendAgain(Progress follower) {
    follower.receipt.cancel();
    follower.probeResent = ++probe;
    follower.next = Math.max(slotFirst(follower), follower.wanted);
    follower.wholeThrough = acceptor.log().slotLast();
  }

  private Progress heard(NodeId from, long probeSeen, Now now) {
    Progress follower =
        Invariant.present(followers.get(from), "%s: %s is no follower", shard, from);
    follower.heardMicros = now.monotonicMicros();
    follower.probe = Math.max(follower.probe, probeSeen);
    return follower;
  }

  /// Finds the newest probe that a majority, including this leader, has answered.
  ///
  /// @return its number, if it has advanced since the last call
  Optional<Long> confirmed() {
    if (probe <= probeConfirmed) {
      return Optional.empty();
    }
    if (configuration.majority() > 1 && !Loops.anyValue(followers, f -> f.probe > probeConfirmed)) {
      return Optional.empty();
    }
    long[] answered = members().mapToLong(f -> f.probe).sorted().toArray();
    // With this leader, the top (majority - 1) followers make a majority.
    long newest =
        answered.length == 0 ? probe : answered[answered.length - (configuration.majority() - 1)];
    if (newest <= probeConfirmed) {
      return Optional.empty();
    }
    probeConfirmed = newest;
    return Optional.of(newest);
  }

  private boolean choose() {
    long[] matches = new long[configuration.members().size()];
    int i = 0;
    for (Progress follower : followers.values()) {
      if (follower.isMember) {
        matches[i++] = follower.match;
      }
    }
    matches[i] = selfMatch;
    java.util.Arrays.sort(matches);
    long held = matches[matches.length - configuration.majority()];
    if (held < barrierSlot || held <= acceptor.chosenThrough()) {
      return false;
    }
    acceptor.choose(held);
    spread.chosen(held);
    return true;
  }

  /// Returns whether a majority, including this leader, has answered recently. Otherwise the leader
  /// steps down, so that its heartbeats do not prevent the election of a reachable one.
  boolean hasQuorum(Now now) {
    long since = now.monotonicMicros() - 2 * timing.suspectMicros();
    return isMajorityWith(f -> Math.max(f.heardMicros, f.excusedMicros) >= since);
  }

  /// Tolerates a follower's silence, since its answers may be queued behind a large message (rule
  /// P10).
  void tolerateSilence(NodeId node, Now now) {
    Optional.ofNullable(followers.get(node))
        .filter(f -> now.monotonicMicros() - f.heardMicros <= timing.transferMicrosMax())
        .ifPresent(f -> f.excusedMicros = now.monotonicMicros());
  }

  /// Records that a follower's log is damaged or lost, so that no membership change counts on its
  /// promise (rule N10).
  void markDamaged(NodeId follower, Now now) {
    long until = now.monotonicMicros() + timing.suspectMicros();
    Optional.ofNullable(followers.get(follower)).ifPresent(f -> f.damagedUntilMicros = until);
  }

  /// Records that a follower has lost its tentative votes, and has asked for a new ballot.
  void markVotesLost(NodeId follower) {
    Optional.ofNullable(followers.get(follower)).ifPresent(progress -> progress.lacksVotes = true);
  }

  /// Records that a follower would promise this leader's next ballot.
  ///
  /// @return whether it has asked for a new ballot. If not, its reply is a late pre-vote for the
  ///   current one
  boolean recordPreVote(NodeId node) {
    Optional<Progress> asker = Optional.ofNullable(followers.get(node)).filter(f -> f.lacksVotes);
    asker.ifPresent(follower -> follower.wouldPromise = true);
    return asker.isPresent();
  }

  /// Whether a majority is up that would promise this leader's next ballot.
  boolean canRenew(Now now) {
    long since = now.monotonicMicros() - timing.suspectMicros();
    return isMajorityWith(f -> f.heardMicros >= since && (f.mayPromise(now) || f.wouldPromise));
  }

  /// Whether a majority is up that could promise another ballot.
  boolean canBeSucceeded(Now now) {
    long since = now.monotonicMicros() - 2 * timing.suspectMicros();
    return isMajorityWith(f -> f.heardMicros >= since && f.mayPromise(now));
  }

  /// Returns whether this leader and the members that satisfy a predicate are a majority. It runs
  /// on every tick.
  private boolean isMajorityWith(Predicate<Progress> holds) {
    int count = 1;
    for (Progress follower : followers.values()) {
      count += follower.isMember && holds.test(follower) ? 1 : 0;
    }
    return count >= configuration.majority();
  }

  /// Returns whether a majority is responsive and caught up without the given follower.
  boolean hasQuorumWithout(NodeId node, Now now) {
    return configuration.members().stream()
                .filter(member -> !member.equals(node) && isReady(member, now))
                .count()
            + 1
        >= configuration.majority();
  }

  /// Lists the followers for which the server's shared heartbeat replaces this leader's next one. A
  /// shared heartbeat is not answered, so a follower that lacks an entry, or has not answered
  /// recently, still gets an `Accept` (rule B10).
  public void shareHeartbeat(Now now, Consumer<NodeId> recipients) {
    long answeredSince =
        now.monotonicMicros() - timing.suspectMicros() + 2 * timing.heartbeatMicros();
    for (Map.Entry<NodeId, Progress> entry : followers.entrySet()) {
      Progress follower = entry.getValue();
      if (follower.wanted > acceptor.log().slotLast() && follower.heardMicros >= answeredSince) {
        follower.sentMicros = now.monotonicMicros();
        recipients.accept(entry.getKey());
      }
    }
  }

  /// Records that a follower hears this leader, and that nobody uses its replica. This is neither a
  /// vote nor a confirmation for strict reads (rule B14).
  public void heardUnused(NodeId node, Now now) {
    Progress follower = followers.get(node);
    if (follower != null && follower.isMember) {
      follower.heardMicros = now.monotonicMicros();
      follower.unusedMicros = now.monotonicMicros();
    }
  }

  public boolean areFollowersUnused(Now now) {
    long since = now.monotonicMicros() - timing.suspectMicros();
    return !Loops.anyValue(followers, follower -> follower.unusedMicros < since);
  }

  /// Schedules the retransmission of overdue entries, ends a handover that has timed out, and
  /// checks for full disks.
  void tick(Now now) {
    archive.tick();
    for (Progress follower : followers.values()) {
      long lateMicros =
          now.monotonicMicros()
              - Math.max(follower.sentMicros, follower.resentMicros)
              - timing.resendMicros();
      boolean stuck =
          follower.next > follower.wanted
              && lateMicros > 0
              && lateMicros > inFlightMicros(follower);
      if (stuck) {
        sendAgain(follower);
        follower.resentMicros = now.monotonicMicros();
      }
    }
    if (successor.isPresent() && now.monotonicMicros() > successorDueMicros) {
      successor = Optional.empty();
    }
    fullAndNeeded = fullAndNeeded(now.monotonicMicros() - timing.suspectMicros());
  }

  private List<NodeId> fullAndNeeded(long sinceMicros) {
    return isMajorityWith(f -> f.room != DiskSpaceLevel.LAST && f.heardMicros >= sinceMicros)
        ? List.of()
        : followers.entrySet().stream()
            .filter(f -> f.getValue().isMember && f.getValue().room == DiskSpaceLevel.LAST)
            .map(Map.Entry::getKey)
            .toList();
  }

  /// Returns how long the entries in flight to a follower may take because of their size. Resending
  /// them sooner would only lengthen the queue.
  private long inFlightMicros(Progress follower) {
    Log log = acceptor.log();
    long bytes =
        follower.pacing.bytesBetween(follower.wanted, Math.min(follower.next, log.slotFirst()));
    for (long slot = Math.max(follower.wanted, log.slotFirst());
        slot < follower.next && slot <= log.slotLast();
        slot++) {
      bytes += log.sizeBytes(slot);
    }
    return bytes / BYTES_PER_ACCEPT_MAX * ACCEPT_MICROS_MAX;
  }

  /// Tells the followers that a slot is chosen as soon as that is known, without waiting for a
  /// message that could carry the news (rule W8).
  public void announceWhenChosen(long slot) {
    awaitedSlot = slot;
  }

  /// Sends each follower the entries that it lacks. An `Accept` need not wait for the leader's own
  /// disk: the leader's vote counts only once it is durable, and a leader that loses the entries in
  /// a crash can lead again only in another ballot.
  ///
  /// @param quietly whether to avoid messages that only announce chosen slots
  void send(Now now, boolean quietly, Effects out) {
    for (Map.Entry<NodeId, Progress> entry : followers.entrySet()) {
      sendTo(entry.getKey(), entry.getValue(), now, quietly, out);
    }
    probeWaits = false;
    NodeId target = successor.orElse(NodeId.NONE);
    Progress follower = followers.get(target);
    if (follower != null && !takeOverSent && follower.match == acceptor.log().slotLast()) {
      out.send(target, new PaxosMessage.TakeOver(shard, ballot));
      takeOverSent = true;
    }
  }

  private void sendTo(NodeId to, Progress follower, Now now, boolean quietly, Effects out) {
    Log log = acceptor.log();
    if (follower.needsSnapshot) {
      follower.pacing.stop();
    } else if (follower.next < log.slotFirst()) {
      follower.pacing.start();
    }
    boolean spoke = follower.pacing.isOn() && sendPaced(to, follower, now, out);
    while (!follower.pacing.isOn()
        && follower.next >= log.slotFirst()
        && follower.next <= log.slotLast()
        && follower.next - follower.wanted <= ENTRIES_IN_FLIGHT_MAX) {
      List<LogEntry> entries =
          log.from(follower.next, ENTRIES_PER_ACCEPT_MAX, BYTES_PER_ACCEPT_MAX);
      sendAccept(to, follower, entries, now, out);
      follower.next += entries.size();
      spoke = true;
    }
    // If no upcoming message could announce the chosen slots, send one immediately, so that
    // follower reads are as fresh as possible.
    long settled = configuration.majority() == 2 ? selfMatch : follower.match;
    boolean idle =
        settled == log.slotLast()
            && now.monotonicMicros() - follower.sentMicros >= ANNOUNCE_MICROS_MIN;
    boolean isAwaited = follower.told < awaitedSlot && awaitedSlot <= announceableSlot();
    boolean news = follower.told < announceableSlot() && (idle || !quietly || isAwaited);
    boolean silent = now.monotonicMicros() - follower.sentMicros >= timing.heartbeatMicros();
    if (!spoke && (news || silent || probeWaits)) {
      sendAccept(to, follower, List.of(), now, out);
    }
  }

  /// Sends entries to a follower that is catching up, as far as flow control allows.
  ///
  /// @return whether any entries were sent
  private boolean sendPaced(NodeId to, Progress follower, Now now, Effects out) {
    int sent = 0;
    while (sent < PACED_ACCEPTS_PER_STEP_MAX
        && follower.next >= slotFirst()
        && follower.next <= acceptor.log().slotLast()
        && follower.next - follower.wanted <= ENTRIES_IN_FLIGHT_MAX
        && follower.pacing.hasRoom(follower.wanted, follower.next)) {
      List<LogEntry> entries =
          archive.from(follower.next, ENTRIES_PER_ACCEPT_MAX, BYTES_PER_ACCEPT_MAX);
      if (entries.isEmpty()) {
        break;
      }
      sendAccept(to, follower, entries, now, out);
      follower.pacing.sent(entries);
      follower.next += entries.size();
      sent++;
    }
    if (follower.next > acceptor.log().slotLast()) {
      follower.pacing.stop();
    }
    return sent > 0;
  }

  /// Returns the slot up to which followers can treat the entries that they hold as chosen. If two
  /// votes are a majority, this includes every slot that is durable at the leader, since the
  /// follower's own vote is the second (rule P6).
  private long announceableSlot() {
    return configuration.majority() == 2
        ? Math.max(selfMatch, acceptor.chosenThrough())
        : acceptor.chosenThrough();
  }

  private void sendAccept(
      NodeId to, Progress follower, List<LogEntry> entries, Now now, Effects out) {
    Log log = acceptor.log();
    // A heartbeat names the slot that the follower should have reached, so that its answer reveals
    // any loss. A follower that asks for truncated entries may hold them without knowing that they
    // are chosen. It learns that from a heartbeat that names the start of the leader's log (rule
    // M5).
    boolean probesCut = entries.isEmpty() && follower.needsSnapshot;
    long prev = Math.max(probesCut ? 0 : follower.next, slotFirst(follower)) - 1;
    List<Long> bare = prev < follower.wholeThrough ? List.of() : spread.bare(entries, to);
    follower.told = announceableSlot();
    follower.sentMicros = now.monotonicMicros();
    out.send(
        to,
        new PaxosMessage.Accept(
            shard,
            ballot,
            barrierSlot,
            prev,
            archive.originOf(prev),
            EntryContentElision.strip(entries, bare),
            bare,
            log.slotLast(),
            selfMatch,
            acceptor.chosenThrough(),
            probe));
  }
}
