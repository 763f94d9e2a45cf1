package meridian.identity;

import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.model.NodeId;
import meridian.storage.Feature;
import meridian.storage.StoreUnusable;

/// Decides which peers a node exchanges messages with, and whether the node may run at all.
///
/// The caller reports greetings and lost connections. After each call it sends [#greeting] to all
/// connected peers if that has changed, rechecks [#verdict] for each of them, and stops the node if
/// there is a [#dismissal]. State is made durable before a greeting reports it.
public final class Gatekeeper {
  /// Persists the gatekeeper's state. Each change is durable when its method returns.
  public interface Store {
    /// Stores nothing; for a coordinator, which has no disk.
    Store NONE =
        new Store() {
          @Override
          public void keep(GatekeeperState memory) {}

          @Override
          public void use(Feature feature) {}
        };

    void keep(GatekeeperState memory);

    void use(Feature feature);
  }

  /// A node's role according to the cluster file.
  ///
  /// @param founders the servers of the cluster file
  /// @param holdsSoleReplica whether the file gives this node the only replica of a shard
  /// @param groups the members that the file gives each shard
  public record ConfiguredRole(
      NodeId self,
      SortedSet<NodeId> founders,
      boolean holdsSoleReplica,
      List<List<NodeId>> groups) {
    public ConfiguredRole(NodeId self, SortedSet<NodeId> founders, boolean holdsSoleReplica) {
      this(self, founders, holdsSoleReplica, List.of());
    }
  }

  private final ConfiguredRole seat;
  private final NodeId self;
  private final boolean isNew;
  private final Store store;
  private final FeatureNegotiation features;
  private final OldCopyDetector copies = new OldCopyDetector();
  private final SplitBrainDetector splitBrain = new SplitBrainDetector();
  private final MovedServers moved;
  private final Set<Feature> requested = EnumSet.noneOf(Feature.class);
  private GatekeeperState memory;
  private Greeting greeting;
  private int greetedFeatures;
  private int rebuilds;
  private boolean mayKeepNumber;
  private Optional<NodeRejectedException> dismissal = Optional.empty();

  /// All servers known to this node, including retired ones.
  private final SortedSet<NodeId> servers;

  /// The current greetings of connected servers that are not refused.
  private final SortedMap<NodeId, Greeting> peers = new TreeMap<>();

  /// The founders (the servers of the cluster file) whose last greeting named another cluster.
  private final SortedSet<NodeId> foreign = new TreeSet<>();

  /// The connected standalone coordinators that finishing the upgrade would lock out.
  private final SortedSet<NodeId> outdatedCoordinators = new TreeSet<>();

  /// Creates a gatekeeper from a node's stored state.
  ///
  /// @param memory the result of [GatekeeperState#atStart], already durable
  /// @param noted the features that this node has used before
  public Gatekeeper(ConfiguredRole seat, GatekeeperState memory, Set<Feature> noted, Store store) {
    this.seat = seat;
    this.self = seat.self();
    this.isNew = self.isServer() && !memory.identity().isConfirmed();
    this.store = store;
    this.moved = new MovedServers(self);
    this.features = new FeatureNegotiation(noted, isNew, store::use);
    this.memory = memory;
    this.greeting = Greeting.of(noted, isNew, memory.identity());
    this.servers = new TreeSet<>(seat.founders());
    reevaluate();
  }

  /// Creates the gatekeeper of a standalone coordinator, which adopts the cluster of the first
  /// server that it meets.
  public static Gatekeeper ofCoordinator(NodeId self, SortedSet<NodeId> founders) {
    return new Gatekeeper(
        new ConfiguredRole(self, founders, false),
        new GatekeeperState(NodeIdentity.blank(self.number())),
        EnumSet.noneOf(Feature.class),
        Store.NONE);
  }

  public Greeting greeting() {
    // Features are only ever added, so their number tells whether they have changed.
    if (!greeting.identity().equals(own())
        || !greeting.history().equals(copies.shown())
        || !greeting.recovery().equals(splitBrain.progress(epoch()))
        || greeting.rebuilds() != rebuilds
        || !greeting.moved().equals(moved.announced())
        || !greeting.probes().equals(splitBrain.joinProbes(own()))
        || greetedFeatures != features.inUse().size()) {
      greetedFeatures = features.inUse().size();
      greeting =
          Greeting.of(features.inUse(), isNew, own())
              .with(
                  copies.shown(),
                  splitBrain.progress(epoch()),
                  rebuilds,
                  splitBrain.joinProbes(own()),
                  moved.announced());
    }
    return greeting;
  }

  /// Returns why this node must stop, or empty if it may run.
  public Optional<NodeRejectedException> dismissal() {
    return dismissal;
  }

  /// Returns why this server's disk is still unconfirmed, or empty if it is confirmed.
  public Optional<String> obstacle() {
    return self.isServer() && !own().isConfirmed()
        ? Optional.of(confirmation().obstacle(own()))
        : Optional.empty();
  }

  /// Proposes a new cluster, unless one exists or a server of the cluster file is absent (rule I7).
  ///
  /// @param ignoresUnreachable whether to proceed although a `--join` address does not answer
  /// @param empty the addresses of further servers, which must have asked to join
  /// @return why there is no cluster yet, or empty if this server belongs to one
  public Optional<String> initialize(boolean ignoresUnreachable, List<String> empty) {
    Optional<String> refusal =
        splitBrain
            .initRefusal(ignoresUnreachable)
            .or(() -> splitBrain.awaitedJoinRequest(empty))
            .or(() -> confirmation().initRefusal(ignoresUnreachable));
    if (own().isBlank() && refusal.isPresent()) {
      return refusal;
    }
    if (self.isServer() && dismissal.isEmpty()) {
      keep(memory.with(confirmation().proposing(own())));
      reevaluate();
    }
    return self.isServer() ? obstacle() : Optional.of("a coordinator cannot create a cluster");
  }

  /// Lets this empty disk take a lost one's number instead of joining under a new one. That is
  /// necessary if the cluster cannot replace the disk, because a shard has not started (rule I7).
  public void allowKeepingNumber() {
    mayKeepNumber = true;
  }

  /// Records the address on which this server listens, if the map lists another (rule N18).
  public void announceAddress(Optional<String> address) {
    moved.setOwn(address);
    moved.update(admitted(), peers);
  }

  /// The servers to dial at another address than the map's, according to admitted peers.
  public SortedMap<NodeId, String> movedServers() {
    return moved.learned();
  }

  /// Returns the history to store next, or empty if it must not advance yet (rule I9).
  ///
  /// @param seconds the time since the last call
  public Optional<DiskHistory> nextHistory(int seconds) {
    return copies.endsProbation(seconds, admitted().size(), absent().size())
        ? Optional.of(copies.next())
        : Optional.empty();
  }

  public OldCopyDetector copies() {
    return copies;
  }

  public SplitBrainDetector splitBrain() {
    return splitBrain;
  }

  /// Returns an error message while this node must turn clients away, because another part of its
  /// cluster serves different data (rule I10).
  public Optional<String> conflict() {
    return splitBrain.conflict(self, own());
  }

  public Epoch epoch() {
    return own().epoch();
  }

  private NodeIdentity own() {
    return memory.identity();
  }

  private Roster roster() {
    return own().roster();
  }

  // ---- peers

  /// Decides whether to exchange messages with a peer, given its last greeting passed to
  /// [#onGreeting].
  public AdmissionVerdict verdict(NodeId peer, Greeting theirs) {
    return dismissal
        .map(why -> self + " is stopping: " + why.getMessage())
        .or(() -> SupportWindow.refusal(self, peer, theirs))
        .or(() -> refusalReason(peer, theirs))
        .<AdmissionVerdict>map(AdmissionVerdict.Refuse::new)
        .orElseGet(() -> admission(peer, theirs.identity()));
  }

  private AdmissionVerdict admission(NodeId peer, NodeIdentity theirs) {
    if (!own().isConfirmed() || !theirs.isConfirmed()) {
      return new AdmissionVerdict.Wait(
          (own().isConfirmed() ? peer : self) + " is not confirmed yet");
    }
    if (isOfOtherEpoch(theirs)) {
      return new AdmissionVerdict.Wait(peer + " is not in the same epoch yet");
    }
    return theirs.roster().cluster() == roster().cluster()
        ? AdmissionVerdict.ADMIT
        : new AdmissionVerdict.Wait(peer + " has not taken the cluster's identity yet");
  }

  private Optional<String> refusalReason(NodeId peer, Greeting theirs) {
    NodeIdentity identity = theirs.identity();
    if (isForeign(identity)) {
      return Optional.of(
          ("%s and %s belong to different clusters that were created from the same file (%s and"
                  + " %s): stop the one that is left from the old cluster")
              .formatted(self, peer, roster().name(), identity.roster().name()));
    } else if (isOfOtherEpoch(identity)) {
      return epoch()
          .refusalReason(self, peer, identity.epoch())
          .map(
              why ->
                  theirs.recovery().isSuspended() && identity.epoch().fences(self, epoch())
                      ? peer
                          + " is in an interrupted recovery: finish that, or start it with an empty data directory"
                      : why);
    } else if (copies.isOldCopy(theirs)) {
      return Optional.of(peer + " runs on an old copy of its data directory: stop it");
    } else if (roster().isRetired(peer) && identity.isConfirmed()) {
      return Optional.of(peer + " is retired: stop it");
    } else if (identity.isConfirmed()
        && roster().hasIdentity()
        && roster().excludes(peer, identity.disk())) {
      return Optional.of(peer + " runs on a disk that another one has replaced: stop it");
    }
    return features.refusalReason(peer, theirs);
  }

  private boolean isOfOtherEpoch(NodeIdentity theirs) {
    return own().isConfirmed() && theirs.isConfirmed() && !theirs.epoch().equals(epoch());
  }

  /// Whether a peer belongs to another cluster, and so could overwrite this one's data (rule I4).
  private boolean isForeign(NodeIdentity theirs) {
    return !own().isBlank()
        && !theirs.isBlank()
        && theirs.roster().cluster() != roster().cluster()
        && !theirs.roster().sharesAncestor(roster());
  }

  /// Processes a peer's greeting, on a new stream or an open one.
  ///
  /// @throws StoreUnusable if the store fails; the caller must then close the stream
  public void onGreeting(NodeId peer, Greeting theirs) {
    if (self.isServer() && own().isBlank() && peer.isServer()) {
      dismissal = dismissal.or(() -> SupportWindow.firstStartRefusal(peer, theirs));
    }
    if (SupportWindow.refusal(self, peer, theirs).isPresent()) {
      return;
    }
    if (!peer.isServer()
        && !theirs.knows(Feature.NEWEST_VERSION)
        && refusalReason(peer, theirs).isEmpty()) {
      outdatedCoordinators.add(peer);
    }
    if (!peer.isServer() || dismissal.isPresent()) {
      return;
    }
    if (isForeign(theirs.identity())) {
      noteForeign(peer);
    } else {
      foreign.remove(peer);
      followEpoch(theirs);
      splitBrain.onGreeting(epoch(), peer, theirs);
      compareHistories(theirs);
      // A coordinator keeps its first epoch, so that must not be an abandoned one.
      if (self.isServer() || !theirs.recovery().isSuspended()) {
        keep(memory.with(learned(peer, theirs.identity())));
      }
      peers.put(peer, theirs);
    }
    try {
      reevaluate();
    } catch (StoreUnusable diskFailed) {
      peers.remove(peer);
      throw diskFailed;
    }
  }

  /// Processes a greeting from a server other than the one expected at a dialled address. No stream
  /// is opened, but the greeting can reveal that the cluster was replaced. This may be the only
  /// contact with that server: it is never dialled if its number is retired in this cluster.
  public void onUnexpectedGreeting(NodeId peer, Greeting theirs) {
    if (isForeign(theirs.identity())) {
      noteForeign(peer);
      dismissal = dismissal.or(this::dismissalOfMember);
    }
  }

  /// Processes the greeting of a server that probes this one's address, and opens no stream.
  public void onProbedBy(NodeId peer, Greeting theirs) {
    if (!isForeign(theirs.identity())
        && !SplitBrainDetector.hasOutlived(own(), theirs.identity().epoch())) {
      stopIfFenced(theirs);
    }
  }

  /// Enters a peer's later epoch, or is fenced by it. A suspended recovery takes no server away
  /// from peers with which it may be serving (rule I10).
  private void followEpoch(Greeting theirs) {
    Epoch other = theirs.identity().epoch();
    if (!own().isConfirmed() || !other.adopts(self, epoch())) {
      stopIfFenced(theirs);
    } else if (!theirs.recovery().isSuspended() || other.survivors().containsAll(admitted())) {
      enter(other);
    }
  }

  /// The fence is durable, or two old servers could serve clients again after each restart (rule
  /// I8).
  private void stopIfFenced(Greeting theirs) {
    if (own().isConfirmed() && theirs.fences(self, epoch())) {
      dismissal = Optional.of(NodeRejectedException.fenced(self)); // even if the disk is full
      keep(memory.fenced(true));
    }
  }

  private void enter(Epoch next) {
    List.of(Feature.CONFIGURATIONS, Feature.EPOCHS).forEach(features::use);
    keep(memory.with(own().in(next)));
  }

  /// Begins the next epoch, which fences all nodes but its survivors.
  ///
  /// @return the reason for a refusal, or empty on success
  public Optional<String> beginEpoch(Epoch next) {
    if (!next.adopts(self, epoch())) {
      return Optional.of("another recovery has just begun");
    }
    enter(next);
    splitBrain.resume(next);
    retired(others().stream().filter(other -> !next.survivors().contains(other)).toList());
    return Optional.empty();
  }

  /// Lets an unfinished recovery fence servers again after a restart (rule I10).
  ///
  /// @param hasConsent whether the operator gives up what those servers have committed since
  /// @return the reason for a refusal, or empty on success
  public Optional<String> resumeRecovery(boolean hasConsent) {
    if (splitBrain.progress(epoch()).isSuspended() && !hasConsent) {
      return Optional.of(
          "the survivors have restarted since this recovery was interrupted. If the fenced servers have served since, they have newer commits: stop %s instead. If they are still lost, use `meridian admin recover` and add --resume"
              .formatted(self));
    }
    splitBrain.resume(epoch());
    return Optional.empty();
  }

  /// Returns why the connected servers cannot take part in a recovery, or empty if they can.
  public Optional<String> recoveryRefusal() {
    return absent().stream()
        .filter(splitBrain::isRival)
        .findFirst()
        .map(
            rival ->
                "%1$s was recovered separately, and may have newer data: stop %2$s. To give up %1$s instead, stop it and restart %2$s"
                    .formatted(rival, self))
        .or(this::conflict)
        .or(() -> enableRefusal(Feature.EPOCHS, absent()));
  }

  private void compareHistories(Greeting theirs) {
    if (!isOfOtherEpoch(theirs.identity())) {
      copies.onGreeting(theirs);
      if (copies.isExposedBy(theirs, own().disk())) {
        dismissal = Optional.of(NodeRejectedException.oldCopy(self));
        keep(memory.oldCopy(true)); // The next start may not reach this peer.
      }
    }
  }

  private void noteForeign(NodeId peer) {
    if (seat.founders().contains(peer)) {
      foreign.add(peer);
    }
  }

  /// Records that the last stream to a peer has closed.
  public void onDisconnected(NodeId peer) {
    outdatedCoordinators.remove(peer);
    if (peers.remove(peer) != null) {
      reevaluate();
    }
  }

  /// Returns this node's identity merged with the roster of a server of the same cluster.
  private NodeIdentity learned(NodeId peer, NodeIdentity theirs) {
    if (theirs.isBlank()) {
      return own();
    }
    if (own().isBlank()) {
      return !self.isServer() && theirs.isConfirmed()
          ? new NodeIdentity(own().disk(), 0, true, theirs.roster(), theirs.epoch())
          : own();
    }
    if (!theirs.epoch().equals(epoch())) {
      return own(); // Servers of another epoch may have retired this one.
    }
    Roster other = theirs.roster();
    if (!other.hasIdentity()) {
      return roster().hasIdentity() ? own() : own().with(noted(roster(), peer, other));
    }
    // Two servers that finish an upgrade concurrently each create a cluster identity. The lower one
    // wins.
    boolean adopts = !roster().hasIdentity() || other.cluster() < roster().cluster();
    return own().with(adopts ? other.merged(notOverruledBy(other)) : roster().merged(other));
  }

  /// Returns this node's roster without the records that `other` overrules. If this roster has no
  /// cluster identity yet, `other` overrules it for every server that `other` lists, except this
  /// server and retired ones. Records from before the identity may be stale and would then lock out
  /// a healthy server, whereas `other` was built from current handshakes (rule I5).
  private Roster notOverruledBy(Roster other) {
    Roster kept = roster();
    for (NodeId server : other.disks().keySet()) {
      if (!kept.hasIdentity() && !server.equals(self) && !kept.isRetired(server)) {
        kept = kept.without(server);
      }
    }
    return kept;
  }

  /// Returns `own` updated with the peer's disk and with the retirements in the peer's roster. Used
  /// before the cluster has an identity. Until then a peer with a different disk is recorded rather
  /// than rejected, because such a cluster does not track the replacement of disks.
  private static Roster noted(Roster own, NodeId peer, Roster other) {
    Roster noted = own;
    for (var entry : other.disks().entrySet()) {
      NodeId server = entry.getKey();
      if (other.isRetired(server) || (server.equals(peer) && !noted.isRetired(peer))) {
        noted = noted.with(server, entry.getValue());
      }
    }
    return noted;
  }

  /// Re-evaluates, from the peers' current greetings, whether this disk is confirmed, whether the
  /// node must stop, and which features to enable.
  private void reevaluate() {
    dropRefused();
    while (dismissal.isEmpty() && self.isServer() && !own().isConfirmed()) {
      dismissal = confirmation().dismissal(own());
      NodeIdentity next = dismissal.isEmpty() ? confirmation().next(own()) : own();
      if (next.equals(own())) {
        return;
      }
      if (next.isConfirmed() && !next.roster().hasReplacedDisk(self)) {
        // Record these first: after a restart, a confirmed server no longer counts as new.
        features.enableForNewCluster(others(), peers);
      }
      keep(memory.with(next));
      dropRefused();
    }
    dismissal = dismissal.or(this::dismissalOfMember);
    if (dismissal.isEmpty() && own().isConfirmed()) {
      learnFromAdmitted();
    }
    moved.update(admitted(), peers);
  }

  private void dropRefused() {
    peers.entrySet().removeIf(peer -> refusalReason(peer.getKey(), peer.getValue()).isPresent());
  }

  private DiskConfirmation confirmation() {
    return new DiskConfirmation(
        self, seat.founders(), seat.holdsSoleReplica(), seat.groups(), mayKeepNumber, peers);
  }

  private Optional<NodeRejectedException> dismissalOfMember() {
    if (memory.isFenced()) {
      return Optional.of(NodeRejectedException.fenced(self));
    } else if (memory.isOldCopy()) {
      return Optional.of(NodeRejectedException.oldCopy(self));
    } else if (roster().isRetired(self)) {
      return Optional.of(
          new NodeRejectedException(
              NodeRejectedException.Reason.RETIRED,
              ("%s is retired, and its data directory can be deleted. To use this machine again,"
                      + " start it with --join and an empty data directory.")
                  .formatted(self)));
    } else if (roster().excludes(self, own().disk())) {
      return Optional.of(
          new NodeRejectedException(
              NodeRejectedException.Reason.SUPERSEDED,
              ("%1$s has been started with another disk since this data directory was last used, so"
                      + " this one must not be used again. Start %1$s with the newer one, or with an"
                      + " empty one.")
                  .formatted(self)));
    } else if (!self.isServer() && 2 * foreign.size() > seat.founders().size()) {
      // Only a coordinator stops. A server may hold the only copy of the old cluster's data.
      return Optional.of(
          new NodeRejectedException(
              NodeRejectedException.Reason.OTHER_CLUSTER,
              ("The servers %s now belong to another cluster than the one that this coordinator has"
                      + " served (%s). Start the coordinator again to serve the new cluster.")
                  .formatted(foreign, roster().name())));
    }
    return Optional.empty();
  }

  private void learnFromAdmitted() {
    if (roster().hasIdentity()) {
      features.use(Feature.IDENTITIES);
    }
    GatekeeperState next = memory;
    for (NodeId peer : admitted()) {
      Greeting theirs = peers.get(peer);
      if (theirs != null) {
        next = next.knowing(peer, theirs.known());
        features.heard(peer, theirs);
        copies.onAdmitted(theirs);
        noteRebuilds(theirs.rebuilds());
      }
    }
    if (isCreating(memory) && !isCreating(next)) {
      features.finishCreation(next.known().values());
    }
    keep(next);
    // A replacement disk is new even if its cluster is in the middle of an upgrade.
    if (!roster().hasReplacedDisk(self)) {
      features.enableForNewCluster(others(), peers);
    }

    enableRequested();
  }

  /// Whether this server has founded its cluster, and has yet to admit another founder. Unlike
  /// `isNew`, this survives a restart (rule I2).
  private boolean isCreating(GatekeeperState state) {
    return seat.founders().contains(self)
        && roster().disk(self).filter(disk -> disk.generation() == 1).isPresent()
        && !features.inUse().contains(Feature.AUTOMATION)
        && seat.founders().stream()
            .filter(founder -> !founder.equals(self) && !roster().isRetired(founder))
            .anyMatch(founder -> !state.known().containsKey(founder));
  }

  private List<NodeId> admitted() {
    return peers.entrySet().stream()
        .filter(
            peer ->
                admission(peer.getKey(), peer.getValue().identity()).equals(AdmissionVerdict.ADMIT))
        .map(peer -> peer.getKey())
        .toList();
  }

  private void keep(GatekeeperState next) {
    if (!next.equals(memory)) {
      store.keep(next);
      memory = next;
    }
  }

  // ---- the cluster's map

  /// Records the serial of a rebuild that began no epoch, which peers then hear before any later
  /// message (rule N33).
  public void noteRebuilds(int serial) {
    rebuilds = Math.max(rebuilds, serial);
  }

  /// Adds the servers that the shard map lists.
  public void servers(Collection<NodeId> more) {
    servers.addAll(more);
  }

  /// Records the servers that the shard map lists as retired.
  public void retired(Collection<NodeId> gone) {
    Roster roster = roster();
    for (NodeId server : gone) {
      roster = roster.with(server, Roster.Disk.RETIRED);
    }
    keep(memory.with(own().with(roster)));
    reevaluate();
  }

  /// Returns why a server may not join, if its release lacks a feature that the cluster uses.
  public Optional<String> joinRefusal(Greeting theirs) {
    List<String> lacking = features.lacking(theirs);
    return lacking.isEmpty()
        ? Optional.empty()
        : Optional.of(FeatureNegotiation.outdated("the new server", lacking));
  }

  /// Records that the server at an address has asked to join, and so has no data.
  public void onJoinRequest(String address) {
    if (own().isBlank()) {
      splitBrain.onJoinRequest(address);
    }
  }

  /// Records the disk of a new server that has joined through this one.
  ///
  /// @return the cluster's identity, to be sent to the new server
  public long joined(NodeId server, long disk) {
    long cluster = roster().cluster();
    keep(
        memory.with(
            own().with(roster().merged(NodeIdentity.member(server, disk, cluster).roster()))));
    return cluster;
  }

  /// The other servers that are not retired.
  public List<NodeId> others() {
    SortedSet<NodeId> all = new TreeSet<>(servers);
    all.addAll(roster().disks().keySet());
    return all.stream().filter(one -> !one.equals(self) && !roster().isRetired(one)).toList();
  }

  /// Whether this server and its admitted peers are a majority of all servers.
  public boolean reachesMajority() {
    return 2 * absent().size() <= others().size();
  }

  /// The other servers that are not admitted now.
  public List<NodeId> absent() {
    List<NodeId> admitted = admitted();
    return others().stream().filter(other -> !admitted.contains(other)).toList();
  }

  // ---- features

  /// Returns why a feature cannot be enabled yet, or empty if it can.
  public Optional<String> enableRefusal(Feature feature) {
    return enableRefusal(feature, List.of());
  }

  private Optional<String> enableRefusal(Feature feature, Collection<NodeId> lost) {
    if (!own().isConfirmed()) {
      return Optional.of(self + " is not confirmed yet: start the other servers, and try again");
    }
    List<NodeId> others = others().stream().filter(other -> !lost.contains(other)).toList();
    return features.enableRefusal(feature, others, memory.known());
  }

  /// Enables a feature, if all servers support it.
  ///
  /// @param lost servers that are being replaced, and so need not support it
  /// @return the reason for a refusal, or empty on success
  public Optional<String> enable(Feature feature, Collection<NodeId> lost) {
    Optional<String> complaint = enableRefusal(feature, lost);
    if (complaint.isEmpty()) {
      features.use(feature);
    }
    return complaint;
  }

  /// Starts to use a feature as soon as all servers support it.
  public void request(Feature feature) {
    requested.add(feature);
    enableRequested();
  }

  private void enableRequested() {
    requested.removeIf(feature -> enable(feature, List.of()).isEmpty());
  }

  /// Enables a feature without checking that the other servers support it, since they may be lost.
  public void forceEnable(Feature feature) {
    features.use(feature);
  }

  /// Finishes an upgrade of all servers: raises the cluster version, and gives the cluster an
  /// identity if it has none. The identity is tied to the current disks, so that no server of a
  /// lost cluster can adopt it (rule I5).
  ///
  /// @return the reason for a refusal, or empty on success
  public Optional<String> finishUpgrade() {
    UpgradeState state = upgradeState();
    Optional<String> complaint = state.obstacle();
    if (complaint.isEmpty()) {
      if (!roster().hasIdentity()) {
        // Add the disks of all connected peers first. If this server's own disk was only just
        // confirmed, it has not recorded theirs yet.
        Roster current = roster();
        for (var peer : peers.entrySet()) {
          current = noted(current, peer.getKey(), peer.getValue().roster());
        }
        keep(memory.with(own().with(new Roster(Long.reverse(own().disk()), current.disks()))));
      }
      state.pending().forEach(features::use);
    }
    return complaint;
  }

  /// What [#finishUpgrade] would do now.
  public UpgradeState upgradeState() {
    Set<Feature> wanted = EnumSet.of(Feature.IDENTITIES, Feature.NEWEST_VERSION);
    // The first roster needs each server's current disk, so all servers must be connected.
    List<NodeId> absent = absent();
    Optional<String> complaint =
        roster().hasIdentity() || absent.isEmpty()
            ? wanted.stream().flatMap(one -> enableRefusal(one).stream()).findFirst()
            : Optional.of(FeatureNegotiation.unheard(absent));
    wanted.removeAll(features.inUse());
    if (complaint.isEmpty() && !wanted.isEmpty() && !outdatedCoordinators.isEmpty()) {
      complaint =
          Optional.of(
              "the standalone coordinators %s run release %s: upgrade or stop them first"
                  .formatted(outdatedCoordinators, SupportWindow.PREVIOUS_RELEASE));
    }
    return new UpgradeState(memory.known(), absent, List.copyOf(wanted), complaint);
  }
}
