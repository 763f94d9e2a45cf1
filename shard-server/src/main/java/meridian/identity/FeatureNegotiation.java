package meridian.identity;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import meridian.model.NodeId;
import meridian.storage.Feature;

/// Tracks the features that a node uses, and decides when a cluster can enable one.
///
/// Once a server uses a feature, every node that learns of this uses it too, permanently; each
/// records it on disk first. The cluster version rises when all servers support the new one: at
/// once in a new cluster, and otherwise when the operator finishes the upgrade. Until then servers
/// of this and the previous release run side by side.
final class FeatureNegotiation {
  /// `AUTOMATION` comes last, since it shows after a crash that the others were recorded.
  private static final List<Feature> OF_NEW_CLUSTERS =
      List.of(Feature.NEWEST_VERSION, Feature.LOAD_FOLLOWING, Feature.AUTOMATION);

  private final boolean isNew;
  private final Consumer<Feature> note;
  private final Set<Feature> inUse = EnumSet.noneOf(Feature.class);

  /// The last greeting of each server that was admitted since the start.
  private final SortedMap<NodeId, Greeting> heard = new TreeMap<>();

  /// Creates a tracker that starts with the features already recorded on disk.
  ///
  /// @param note records durably that a feature is in use
  FeatureNegotiation(Set<Feature> noted, boolean isNew, Consumer<Feature> note) {
    this.isNew = isNew;
    this.note = note;
    inUse.addAll(noted);
    // Opening the stores has recorded these.
    inUse.addAll(Feature.listedIn(new TreeSet<>(Feature.OLDEST_VERSION.labels())));
  }

  Set<Feature> inUse() {
    return Collections.unmodifiableSet(inUse);
  }

  /// Returns why a peer cannot be admitted, if either node lacks a feature that the other uses.
  Optional<String> refusalReason(NodeId node, Greeting theirs) {
    List<String> lacking = lacking(theirs);
    if (!lacking.isEmpty()) {
      return Optional.of(outdated(node.toString(), lacking));
    }
    List<String> unknown =
        theirs.inUse().stream().filter(label -> !Greeting.ALL.contains(label)).toList();
    return unknown.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%1$s uses %2$s, which this release does not know: run the release that %1$s runs"
                .formatted(node, unknown));
  }

  /// The features in use that a node does not know.
  List<String> lacking(Greeting theirs) {
    return inUse.stream()
        .flatMap(feature -> feature.labels().stream())
        .filter(label -> !theirs.known().contains(label))
        .sorted()
        .toList();
  }

  static String outdated(String node, List<String> lacking) {
    return "%s runs a release that does not know %s, which this cluster uses: upgrade it"
        .formatted(node, lacking);
  }

  /// Records an admitted server's greeting, and adopts the features that it uses.
  void heard(NodeId server, Greeting theirs) {
    heard.put(server, theirs);
    Feature.listedIn(theirs.inUse()).forEach(this::use);
  }

  /// Enables the supported features at once if all servers are new: there is no upgrade to wait
  /// for.
  ///
  /// @param others all servers but this one
  /// @param connected the greetings of connected servers, including unconfirmed ones: the cluster
  ///   may already serve clients while one of its servers awaits confirmation (rule I2)
  void enableForNewCluster(Collection<NodeId> others, Map<NodeId, Greeting> connected) {
    if (!isNew) {
      return;
    }
    Map<NodeId, Greeting> all = new TreeMap<>(connected);
    all.values().removeIf(greeting -> greeting.identity().isConfirmed());
    all.putAll(heard);
    if (!all.keySet().containsAll(others)) {
      return;
    }
    for (Feature feature : OF_NEW_CLUSTERS) {
      if (all.values().stream().allMatch(one -> isReady(one, feature))) {
        use(feature);
      }
    }
  }

  /// Enables the supported features of a new cluster whose servers may have restarted.
  ///
  /// @param known the features that each of the other servers supports
  void finishCreation(Collection<SortedSet<String>> known) {
    OF_NEW_CLUSTERS.stream()
        .filter(feature -> known.stream().allMatch(labels -> labels.containsAll(feature.labels())))
        .forEach(this::use);
  }

  private static boolean isReady(Greeting server, Feature feature) {
    return server.knows(feature) && (server.isNew() || server.uses(feature));
  }

  /// Returns why a feature cannot be enabled yet, or empty if it can.
  ///
  /// @param others the servers that have to support it
  /// @param known the features that each server supported when last admitted, even before a restart
  Optional<String> enableRefusal(
      Feature feature, Collection<NodeId> others, SortedMap<NodeId, SortedSet<String>> known) {
    if (inUse.contains(feature)) {
      return Optional.empty();
    }
    List<NodeId> unheard = others.stream().filter(other -> !known.containsKey(other)).toList();
    if (!unheard.isEmpty()) {
      return Optional.of(unheard(unheard));
    }
    List<NodeId> old =
        others.stream()
            .filter(
                other ->
                    !known
                        .getOrDefault(other, Collections.emptySortedSet())
                        .containsAll(feature.labels()))
            .toList();
    return old.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s does not know '%s' yet: upgrade it first".formatted(names(old), feature.label()));
  }

  static String unheard(List<NodeId> servers) {
    return ("this server has not heard from %s: start it and try again, or if it is lost, start a"
            + " new server with --join and --replaces %s")
        .formatted(names(servers), servers.getFirst());
  }

  private static String names(List<NodeId> servers) {
    return String.join(", ", servers.stream().map(NodeId::toString).toList());
  }

  void use(Feature feature) {
    if (!inUse.contains(feature)) {
      note.accept(feature);
      inUse.add(feature);
    }
  }
}
