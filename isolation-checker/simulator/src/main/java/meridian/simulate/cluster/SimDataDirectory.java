package meridian.simulate.cluster;

import io.vertx.core.json.JsonObject;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import meridian.config.MapFile;
import meridian.directory.ClusterMap;
import meridian.identity.DiskHistory;
import meridian.identity.Gatekeeper;
import meridian.identity.GatekeeperState;
import meridian.identity.NodeIdentity;
import meridian.identity.NodeRejectedException;
import meridian.identity.Roster;
import meridian.ledger.format.Ed25519Signer;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.simulate.kernel.SeededRandom;
import meridian.storage.Feature;
import meridian.storage.LogStore;

/// A simulated data directory: the stores, and the files ROSTER, PROGRESS, FORMAT, MAP and JOINED.
public final class SimDataDirectory implements Gatekeeper.Store {
  private static final long EARLIER_CLUSTER = 2;

  private final SimStores stores;
  private final Set<Feature> features = EnumSet.noneOf(Feature.class);
  private final Map<Long, Signer> ledgerKeys = new TreeMap<>();
  private Optional<NodeIdentity> joined = Optional.empty();
  private boolean isOfEarlierRelease;
  private Optional<String> rosterFile = Optional.empty();
  private Optional<String> progressFile = Optional.empty();
  private Optional<String> mapFile = Optional.empty();
  private Optional<NodeRejectedException> rejection = Optional.empty();

  public SimDataDirectory() {
    this(false);
  }

  private SimDataDirectory(boolean isCached) {
    this.stores = new SimStores(isCached);
  }

  /// Returns the volume of a server that has just joined.
  static SimDataDirectory joined(NodeIdentity identity) {
    SimDataDirectory volume = new SimDataDirectory();
    volume.joined = Optional.of(identity);
    return volume;
  }

  /// Returns the volume that a node has when the run begins.
  public static SimDataDirectory initial(
      NodeId id, SortedSet<NodeId> founders, ClusterProfile profile, boolean isCached) {
    SimDataDirectory volume = new SimDataDirectory(isCached);
    volume.isOfEarlierRelease = profile != ClusterProfile.CURRENT;
    volume.features.addAll(profile.storedFeatures());
    if (founders.contains(id) && volume.features.contains(Feature.IDENTITIES)) {
      SortedMap<NodeId, Roster.Disk> disks = new TreeMap<>();
      founders.forEach(one -> disks.put(one, new Roster.Disk(1, true, one.number())));
      var roster = new Roster(EARLIER_CLUSTER, disks);
      volume.keep(new GatekeeperState(new NodeIdentity(id.number(), 0, true, roster)));
    }
    return volume;
  }

  /// Creates a server's [Gatekeeper] from the stored files.
  public Gatekeeper open(Gatekeeper.ConfiguredRole role, LogStore log, SeededRandom chance) {
    boolean hasTakenPart =
        isOfEarlierRelease
            || !log.recovered().isEmpty()
            || log.recoveredClockBound().isAfter(Timestamp.ZERO);
    GatekeeperState memory =
        GatekeeperState.atStart(
            role.self(), memory(), features, hasTakenPart, joined, chance.nextLong() | 1);
    keep(memory);
    var gatekeeper = new Gatekeeper(role, memory, features, this);
    // Runs with fixed servers cannot replace one, and keeping the number is the harder case.
    gatekeeper.allowKeepingNumber();
    gatekeeper
        .copies()
        .stored(DiskHistory.atStart(progressFile, chance.split("run").nextLong() | 1));
    return gatekeeper;
  }

  /// Stores the next mark by which peers recognize older copies of this directory, and returns it.
  public DiskHistory recordProgress(Gatekeeper gatekeeper) {
    DiskHistory next = gatekeeper.copies().next();
    progressFile = Optional.of(next.encode());
    gatekeeper.copies().stored(next);
    return next;
  }

  /// Returns a copy of the files that a [Gatekeeper] reads.
  public SimDataDirectory snapshot() {
    var copy = new SimDataDirectory();
    copy.features.addAll(features);
    copy.rosterFile = rosterFile;
    copy.progressFile = progressFile;
    return copy;
  }

  public SimStores stores() {
    return stores;
  }

  private Optional<GatekeeperState> memory() {
    return rosterFile.map(GatekeeperState::decode);
  }

  /// Returns the ledger signing key, which is unique to this disk.
  public Signer ledgerKey() {
    return ledgerKeys.computeIfAbsent(
        identity().orElseThrow().disk(),
        disk -> new Ed25519Signer(new Hash(disk, 0, 0, 0).bytes()));
  }

  /// The identity in the ROSTER file.
  public Optional<NodeIdentity> identity() {
    return memory().map(GatekeeperState::identity);
  }

  @Override
  public void keep(GatekeeperState memory) {
    rosterFile = Optional.of(memory.encode());
  }

  @Override
  public void use(Feature feature) {
    features.add(feature);
  }

  ClusterMap loadMap(ClusterMap first) {
    return mapFile.map(text -> MapFile.read(new JsonObject(text), first)).orElse(first);
  }

  void storeMap(ClusterMap map) {
    mapFile = Optional.of(MapFile.write(map).encode());
  }

  /// Returns why the cluster rejected the last process that ran on this volume, if it did.
  public Optional<NodeRejectedException> dismissal() {
    return rejection;
  }

  void setDismissal(Optional<NodeRejectedException> why) {
    rejection = why;
  }
}
