package meridian.identity;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import meridian.model.NodeId;
import meridian.storage.Feature;

/// A node's description of itself, sent when a stream opens and whenever it changes.
///
/// @param known labels of the features that the node supports
/// @param inUse labels of the features that it uses
/// @param isNew whether it took part in no cluster before this start
/// @param rebuilds the highest rebuild serial that it has read or heard of (rule N33)
public record Greeting(
    SortedSet<String> known,
    SortedSet<String> inUse,
    boolean isNew,
    NodeIdentity identity,
    DiskHistory history,
    RecoveryProgress recovery,
    int rebuilds,
    JoinProbes probes) {
  /// The labels of all features that this release supports.
  static final SortedSet<String> ALL =
      Collections.unmodifiableSortedSet(labels(EnumSet.allOf(Feature.class)));

  /// Features that a coordinator need not know. They are hidden from an older one, which would
  /// refuse a server that names them.
  private static final Set<Feature> OPTIONAL_FOR_COORDINATORS =
      EnumSet.of(
          Feature.COMPUTED_TUPLES,
          Feature.REBUILD_MARKS,
          Feature.STATE_BLOCKS,
          Feature.SORTED_RUNS,
          Feature.COPY_WINDOWS,
          Feature.COMPLETE_SWEEPS,
          Feature.TURNS,
          Feature.LARGE_CLUSTERS,
          Feature.FEEDS,
          Feature.LEADERLESS,
          Feature.LEADERLESS_DEPENDENCIES,
          Feature.LEADER_GATHERING,
          Feature.IDLE_SHARDS,
          Feature.LOAD_FOLLOWING,
          Feature.SEGMENT_LOG,
          Feature.LEDGER,
          Feature.AUTHORS,
          Feature.EXPIRY,
          Feature.SIBLINGS,
          Feature.WATCHES,
          Feature.RANGE_DELETION);

  public Greeting {
    known = Collections.unmodifiableSortedSet(new TreeSet<>(known));
    inUse = Collections.unmodifiableSortedSet(new TreeSet<>(inUse));
  }

  public Greeting(
      SortedSet<String> known, SortedSet<String> inUse, boolean isNew, NodeIdentity identity) {
    this(
        known,
        inUse,
        isNew,
        identity,
        DiskHistory.NONE,
        RecoveryProgress.FINISHED,
        0,
        JoinProbes.NONE);
  }

  Greeting with(DiskHistory other, RecoveryProgress phase, int count, JoinProbes found) {
    return new Greeting(known, inUse, isNew, identity, other, phase, count, found);
  }

  /// Returns the greeting of a node of this release.
  public static Greeting of(Set<Feature> inUse, boolean isNew, NodeIdentity identity) {
    return new Greeting(ALL, labels(inUse), isNew, identity);
  }

  /// Adapts this greeting for a node of a release without cluster identities. A coordinator of that
  /// release refuses any server that names an unknown feature, so the features that cannot affect a
  /// coordinator are omitted. The omission does not let in a server of that release: this node
  /// refuses it if one of those features is in use.
  public Greeting forEarlierRelease() {
    SortedSet<String> rest = new TreeSet<>(inUse);
    rest.remove(Feature.IDENTITIES.label());
    rest.removeAll(labels(OPTIONAL_FOR_COORDINATORS));
    if (!uses(Feature.MIGRATIONS)) {
      rest.remove(Feature.WITHDRAWALS.label());
      rest.remove(Feature.MERGE_WITHDRAWALS.label());
    }
    return new Greeting(known, rest, isNew, NodeIdentity.LEGACY);
  }

  /// Adapts this greeting for a peer, omitting optional features that the peer does not know.
  /// `MERGE_WITHDRAWALS` counts as optional until migrations are in use, since it cannot affect a
  /// coordinator before then.
  public Greeting forPeer(Greeting theirs) {
    if (theirs.identity().isLegacy()) {
      return forEarlierRelease();
    }
    SortedSet<String> rest = new TreeSet<>(inUse);
    String label = Feature.MERGE_WITHDRAWALS.label();
    if (!uses(Feature.MIGRATIONS) && !theirs.known().contains(label)) {
      rest.remove(label);
    }
    labels(OPTIONAL_FOR_COORDINATORS).stream()
        .filter(optional -> !theirs.known().contains(optional))
        .forEach(rest::remove);
    return new Greeting(known, rest, isNew, identity, history, recovery, rebuilds, probes);
  }

  public boolean knows(Feature feature) {
    return known.contains(feature.label());
  }

  public boolean uses(Feature feature) {
    return inUse.contains(feature.label());
  }

  /// Whether a node of an earlier epoch must stop. A suspended recovery fences no node, but the
  /// finished ones before it still do (rule I10).
  boolean fences(NodeId node, Epoch its) {
    Epoch own = identity.epoch();
    return own.fences(node, its)
        && (!recovery.isSuspended() || its.number() < own.number() - recovery.openEpochs());
  }

  Roster roster() {
    return identity.roster();
  }

  static SortedSet<String> labels(Set<Feature> features) {
    return features.stream().map(Feature::label).collect(Collectors.toCollection(TreeSet::new));
  }

  /// Joins feature labels with commas, for a message or a file.
  public static String join(Set<String> labels) {
    return String.join(",", labels);
  }

  /// Parses the output of [#join].
  public static SortedSet<String> split(String labels) {
    SortedSet<String> all = new TreeSet<>(Arrays.asList(labels.split(",", -1)));
    all.remove("");
    return all;
  }
}
