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
import meridian.log.Ballot;
import meridian.log.Configuration;
import meridian.log.LogEntry;
import meridian.model.Invariant;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.node.Room;
import meridian.storage.LogArchive;
import meridian.storage.LogWrite;

/// Phase 2 of one ballot, at its leader: sends every follower the log from where it is, counts who
/// holds what, and knows what is chosen. A slot is chosen when a majority holds the log of this
/// ballot up to it; slots of earlier ballots are chosen together with the barrier, never by
/// themselves.
public final class Leader {
  private static final int ENTRIES_PER_ACCEPT_MAX = 512;
  private static final long NEWS_MICROS_MIN = 2_000;
  private static final long BYTES_PER_ACCEPT_MAX = 1024 * 1024;

  /// What a slow line may take for the largest of usual messages.
  private static final long ACCEPT_MICROS_MAX = 500_000;

  private static final int ENTRIES_IN_FLIGHT_MAX = 8_192;

  /// To read more from the disk in one step would hold up the node's clients.
  private static final int PACED_ACCEPTS_PER_STEP_MAX = 2;

  /// What the leader knows of one follower.
  private static final class Progress {
    /// Whether its votes count: a copy that is being made, or a member before, is none (rule N4).
    final boolean isMember;

    /// The follower holds this ballot's log up to here, durably. Never decreases.
    long match;

    /// The first slot that the follower is not known to have, if only staged. `match` starts from 0
    /// with each ballot, however much the follower has of the log.
    long wanted;

    /// The next slot to send. What is between `wanted` and this is under way.
    long next;

    /// When the follower was last heard of in this ballot, and the newest probe it has answered.
    long heardMicros;

    long probe;

    /// When a large message last excused its silence (rule P10).
    long excusedMicros = Long.MIN_VALUE;

    final Lag lag = new Lag();
    final Pacing pacing = new Pacing();
    final Receipt receipt = new Receipt();

    /// Whether it last asked for entries that are cut. It then gets the state, perhaps from another
    /// replica, and will want the log from the slot of that state on.
    boolean needsSnapshot;

    /// Whether damage took its tentative votes. It then promises only to this leader, if at all
    /// (rule M2).
    boolean lacksVotes;

    /// Whether it has said since that it would promise this leader's next ballot.
    boolean wouldPromise;

    /// Until when its log counts as damaged, since it has asked for this leader's standing. It then
    /// promises nothing, whatever it has acknowledged before.
    long damagedUntilMicros;

    /// On its disk, by its word.
    Room room = Room.ENOUGH;

    /// Up to where it was told what is chosen, and when anything was last sent.
    long told;

    /// Up to here entries are sent whole: it has missed something.
    long wholeThrough;

    long sentMicros;

    /// When entries were last sent again, so that one loss is not made up for many times.
    long resentMicros;

    /// The probe that those entries carried. An answer with an earlier one says nothing about them.
    long probeResent;

    Progress(boolean isMember) {
      this.isMember = isMember;
    }

    /// The first slot that it is going to ask for, of a log that can be sent from `slotFirst` on.
    /// The leader does not know the slot of the state that it receives.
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
  private final Archive archive;
  private final Spread spread;
  private final Map<NodeId, Progress> followers = new TreeMap<>();

  /// This replica's own vote: durable up to here.
  private long selfMatch;

  /// The newest probe given out, and the newest that a majority has answered.
  private long probe;

  private long probeConfirmed;
  private boolean probeWaits;
  private ShownSlot shown = ShownSlot.NONE;

  private List<NodeId> fullAndNeeded = List.of();

  /// Whom the leadership is being handed to, and until when that is tried.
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
      Spread spread,
      Map<NodeId, PaxosMessage.Promise> promises,
      Now now) {
    this.shard = shard;
    this.configuration = configuration;
    this.timing = timing;
    this.ballot = ballot;
    this.barrierSlot = barrierSlot;
    this.acceptor = acceptor;
    this.archive = new Archive(shard, acceptor.log(), disk);
    this.spread = spread;
    List<NodeId> others = new ArrayList<>(configuration.members());
    // Members before keep what they have until this configuration is settled (rule N6).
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

  /// Sends its log to a node that is to become a member, too.
  public void copyTo(NodeId node) {
    if (!follows(node) && !node.equals(ballot.leader())) {
      Progress copy = new Progress(false);
      copy.wanted = acceptor.log().slotFirst();
      copy.next = copy.wanted;
      followers.put(node, copy);
    }
  }

  /// Whoever is sent the log and is no member.
  public List<NodeId> copies() {
    return followers.entrySet().stream()
        .filter(follower -> !follower.getValue().isMember)
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Sends a node that is no member nothing more.
  public void dropCopy(NodeId node) {
    if (copies().contains(node)) {
      followers.remove(node);
    }
  }

  /// Whether a node is sent the log.
  public boolean follows(NodeId node) {
    return followers.containsKey(node);
  }

  /// Whether a node that is sent the log has been heard of lately.
  public boolean hears(NodeId node, Now now) {
    Progress progress = followers.get(node);
    return progress != null
        && progress.heardMicros > now.monotonicMicros() - 2 * timing.suspectMicros();
  }

  /// How many slots a node that is sent the log does not hold yet.
  public long lagOf(NodeId node) {
    Progress progress = followers.get(node);
    return acceptor.log().slotLast() - (progress == null ? 0 : progress.match);
  }

  /// Whether nobody else has a vote.
  boolean isAlone() {
    return configuration.members().size() == 1;
  }

  private Stream<Progress> members() {
    return followers.values().stream().filter(follower -> follower.isMember);
  }

  public long barrierSlot() {
    return barrierSlot;
  }

  /// Whether the barrier is chosen, and with it everything the ballot started from.
  public boolean barrierChosen() {
    return acceptor.chosenThrough() >= barrierSlot;
  }

  /// Asks a majority to confirm this leader, with the next messages that leave.
  ///
  /// @return the number that `StateMachine.confirmed` will reach
  public long probe() {
    if (!probeWaits) {
      probe++;
      probeWaits = true;
    }
    return probe;
  }

  /// Some replica has applied a slot, perhaps in a higher ballot. One beyond this log says nothing
  /// about the entries that this leader appends later.
  public void shown(long slot) {
    if (slot <= acceptor.log().slotLast()
        && slot > Math.max(shown.slot(), acceptor.chosenThrough())) {
      shown = new ShownSlot(slot, probe());
    }
  }

  /// Takes such a slot as chosen once a majority has confirmed this leader (rule M15).
  void chooseShown() {
    acceptor.choose(shown.chosenThrough(probeConfirmed));
  }

  /// Whether a follower is up, as far as is known, and holds nearly all of the log: all but a few
  /// entries, or all but the most recent (rule N10).
  public boolean isReady(NodeId node, Now now) {
    Progress progress = followers.get(node);
    return progress != null
        && progress.match > 0
        && !progress.isDamaged(now)
        && progress.heardMicros >= now.monotonicMicros() - timing.suspectMicros()
        && (lacksFewEntries(progress) || progress.lag.isWithin(timing.suspectMicros(), now));
  }

  /// A few large entries may reach into the archive, which the next ballot lacks (rule M13).
  private boolean lacksFewEntries(Progress progress) {
    return acceptor.log().slotLast() - progress.match <= timing.lagEntriesMax()
        && !isCatchingUp(progress)
        && !progress.pacing.isOn();
  }

  /// A follower tells how much room its disk has (rule F1).
  void hasRoom(NodeId follower, Room room) {
    Optional.ofNullable(followers.get(follower)).ifPresent(progress -> progress.room = room);
  }

  /// Whether a follower's disk has room enough to lead, as far as is known.
  public boolean hasRoom(NodeId node) {
    Progress progress = followers.get(node);
    return progress != null && progress.room == Room.ENOUGH;
  }

  /// Followers without whom there is no majority, and who have the last of their room left for what
  /// makes room; nobody, as a rule.
  public List<NodeId> fullAndNeeded() {
    return fullAndNeeded;
  }

  /// The last slot that may be cut without leaving behind a follower who is up and needs the log.
  public long cutThroughMax(Now now) {
    long since = now.monotonicMicros() - timing.suspectMicros();
    return slotNeededBy(f -> f.heardMicros >= since) - 1;
  }

  /// The log is about to be cut through a slot: keeps on the disk what followers need of it. One
  /// that is catching up may be silent for longer, since it would lose all its work (rule M13).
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
        .anyMatch(one -> isCatchingUp(one.getValue()) && hears(one.getKey(), now));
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

  /// The coordinator has sent the part in this slot to the electorate, too (rule E6).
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

  /// This replica's own vote is durable.
  ///
  /// @return whether more is chosen now
  boolean selfAccepted(long slot) {
    selfMatch = Math.max(selfMatch, slot);
    return choose();
  }

  /// A follower holds the log up to a slot (0: it follows, but has not got as far as the barrier).
  ///
  /// @return whether more is chosen now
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
        // It has dropped all entries that came during its transfer (rule M12).
        follower.next = follower.match + 1;
        follower.wholeThrough = Math.max(follower.wholeThrough, acceptor.log().slotLast());
      }
      follower.needsSnapshot = false;
      follower.wanted = Math.max(follower.wanted, follower.match + 1);
      follower.next = Math.max(follower.next, follower.wanted);
    }
    return choose();
  }

  /// A follower wants entries from an earlier slot on.
  ///
  /// @return whether they are cut, so that it needs a snapshot
  boolean behind(NodeId from, long slotWanted, long probeSeen, Now now) {
    Progress follower = heard(from, probeSeen, now);
    long wanted = Math.min(slotWanted, acceptor.log().slotLast() + 1);
    // It has dropped all entries that came during its transfer, so none is under way (rule M12).
    boolean wasInTransfer = follower.needsSnapshot;
    follower.needsSnapshot = wanted < slotFirst();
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
    boolean mayBeQueued = wanted < follower.next && sinceMicros < underWayMicros(follower);
    boolean isEarly =
        probeSeen < follower.probeResent || sinceMicros < timing.heartbeatMicros() / 4;
    boolean again = mayBeQueued || (wanted < follower.next && isEarly);
    if (isDropped) {
      follower.pacing.dropped(wanted);
    } else if (mayBeQueued && !follower.receipt.covers(wanted)) {
      follower.receipt.request(probe(), follower.next);
    }
    if (!again || wasInTransfer || isDropped) {
      // Below `match` if its log was damaged since.
      follower.wanted = wanted;
      sendAgain(follower);
      follower.resentMicros = now.monotonicMicros();
    }
    return false;
  }

  private void sendAgain(Progress follower) {
    follower.receipt.cancel();
    follower.probeResent = ++probe;
    follower.next = Math.max(slotFirst(), follower.wanted);
    follower.wholeThrough = acceptor.log().slotLast();
  }

  private Progress heard(NodeId from, long probeSeen, Now now) {
    Progress follower =
        Invariant.present(followers.get(from), "%s: %s is no follower", shard, from);
    follower.heardMicros = now.monotonicMicros();
    follower.probe = Math.max(follower.probe, probeSeen);
    return follower;
  }

  /// The newest probe that a majority has answered, this leader among it.
  ///
  /// @return that number if it is new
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

  /// Whether a majority, this leader among it, has been heard of lately. A leader that hears nobody
  /// stands down, so that its heartbeats do not keep others from electing one who can be heard.
  boolean hasQuorum(Now now) {
    long since = now.monotonicMicros() - 2 * timing.suspectMicros();
    return isMajorityWith(f -> Math.max(f.heardMicros, f.excusedMicros) >= since);
  }

  /// A follower's answers may be queued behind a large message (rule P10).
  void excuse(NodeId node, Now now) {
    Optional.ofNullable(followers.get(node))
        .filter(f -> now.monotonicMicros() - f.heardMicros <= timing.transferMicrosMax())
        .ifPresent(f -> f.excusedMicros = now.monotonicMicros());
  }

  /// A follower shows that its log is damaged or lost (rule N10).
  void hasDamage(NodeId follower, Now now) {
    long until = now.monotonicMicros() + timing.suspectMicros();
    Optional.ofNullable(followers.get(follower)).ifPresent(f -> f.damagedUntilMicros = until);
  }

  /// A follower has asked for a new ballot.
  void lacksVotes(NodeId follower) {
    Optional.ofNullable(followers.get(follower)).ifPresent(progress -> progress.lacksVotes = true);
  }

  /// A follower would promise this leader's next ballot.
  ///
  /// @return whether it has asked for one, and so did not answer the canvass for this ballot
  boolean wouldPromise(NodeId node) {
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

  /// Whether this leader and the members of which something holds are a majority. Each tick asks.
  private boolean isMajorityWith(Predicate<Progress> holds) {
    int count = 1;
    for (Progress follower : followers.values()) {
      count += follower.isMember && holds.test(follower) ? 1 : 0;
    }
    return count >= configuration.majority();
  }

  /// Whether a majority without one of the followers has been heard of just now.
  boolean hasQuorumWithout(NodeId node, Now now) {
    return configuration.members().stream()
                .filter(member -> !member.equals(node) && isReady(member, now))
                .count()
            + 1
        >= configuration.majority();
  }

  /// Names the followers for which the server's heartbeat replaces this leader's next one. Nobody
  /// answers that, so a follower that lacks an entry, or whose last answer is getting old, still
  /// gets an `Accept` (rule B10).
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

  /// Time has passed: heartbeats, and what has been under way for too long.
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
              && lateMicros > underWayMicros(follower);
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
    return isMajorityWith(f -> f.room != Room.LAST && f.heardMicros >= sinceMicros)
        ? List.of()
        : followers.entrySet().stream()
            .filter(f -> f.getValue().isMember && f.getValue().room == Room.LAST)
            .map(Map.Entry::getKey)
            .toList();
  }

  /// For how long what is under way to a follower may be so because it is large. To send it again
  /// before that would only add to it.
  private long underWayMicros(Progress follower) {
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

  /// Sends each follower what it lacks. Accepts need not wait for this leader's own disk: its own
  /// vote is counted only when that is durable, and a leader that forgets them comes back in
  /// another ballot.
  ///
  /// @param quietly whether only entries are worth a message, not how far the log is chosen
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
    // With nothing under way that could carry the news, a follower hears at once, so that reads
    // near by are not older than they must be.
    long settled = configuration.majority() == 2 ? selfMatch : follower.match;
    boolean idle =
        settled == log.slotLast() && now.monotonicMicros() - follower.sentMicros >= NEWS_MICROS_MIN;
    boolean news = follower.told < tellable() && (idle || !quietly);
    boolean silent = now.monotonicMicros() - follower.sentMicros >= timing.heartbeatMicros();
    if (!spoke && (news || silent || probeWaits)) {
      sendAccept(to, follower, List.of(), now, out);
    }
  }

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

  /// Up to which slot followers can be told that what they hold is chosen. Where two votes decide,
  /// this leader's own is all that they need to know (rule P6).
  private long tellable() {
    return configuration.majority() == 2
        ? Math.max(selfMatch, acceptor.chosenThrough())
        : acceptor.chosenThrough();
  }

  private void sendAccept(
      NodeId to, Progress follower, List<LogEntry> entries, Now now, Effects out) {
    Log log = acceptor.log();
    // A heartbeat joins on where the follower should be, so that a loss shows in the answer.
    // A follower that asks for cut entries may hold them without knowing that they are chosen. It
    // learns that from a heartbeat that joins on where the log begins (rule M5).
    boolean probesCut = entries.isEmpty() && follower.needsSnapshot;
    long prev = (probesCut ? slotFirst() : Math.max(follower.next, slotFirst())) - 1;
    List<Long> bare = prev < follower.wholeThrough ? List.of() : spread.bare(entries, to);
    follower.told = tellable();
    follower.sentMicros = now.monotonicMicros();
    out.send(
        to,
        new PaxosMessage.Accept(
            shard,
            ballot,
            barrierSlot,
            prev,
            archive.originOf(prev),
            Spread.strip(entries, bare),
            bare,
            log.slotLast(),
            selfMatch,
            acceptor.chosenThrough(),
            probe));
  }
}
