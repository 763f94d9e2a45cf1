package meridian.identity;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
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
/// @param moved the new addresses of the node and of its peers, if the map lists others (rule N18)
public record Greeting(
    SortedSet<String> known,
    SortedSet<String> inUse,
    boolean isNew,
    NodeIdentity identity,
    DiskHistory history,
    RecoveryProgress recovery,
    int rebuilds,
    JoinProbes probes,
    SortedMap<NodeId, String> moved) {
  /// The labels of all features that this release supports.
  static final SortedSet<String> ALL =
      Collections.unmodifiableSortedSet(labels(EnumSet.allOf(Feature.class)));

  public Greeting {
    known = Collections.unmodifiableSortedSet(new TreeSet<>(known));
    inUse = Collections.unmodifiableSortedSet(new TreeSet<>(inUse));
    moved = Collections.unmodifiableSortedMap(new TreeMap<>(moved));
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
        JoinProbes.NONE,
        new TreeMap<>());
  }

  Greeting with(
      DiskHistory other,
      RecoveryProgress phase,
      int count,
      JoinProbes found,
      SortedMap<NodeId, String> addresses) {
    return new Greeting(known, inUse, isNew, identity, other, phase, count, found, addresses);
  }

  /// Returns the greeting of a node of this release.
  public static Greeting of(Set<Feature> inUse, boolean isNew, NodeIdentity identity) {
    return new Greeting(ALL, labels(inUse), isNew, identity);
  }

  public boolean knows(Feature feature) {
    return known.containsAll(feature.labels());
  }

  public boolean uses(Feature feature) {
    return inUse.containsAll(feature.labels());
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
    return features.stream()
        .flatMap(feature -> feature.labels().stream())
        .collect(Collectors.toCollection(TreeSet::new));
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
